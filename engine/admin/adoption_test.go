package admin_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// letterFile returns a version of a short procedure. Its last step belongs to the role signer.
func letterFile(version int, signer string) source.File {
	return source.File{Name: "letter.yaml", Text: fmt.Appendf(nil, `language: 1
procedure: letter
version: %d
title: Thư | Letter
legal: {basis: [Luật]}
roles: {%s}
open: {title: Nộp | File, by: desk, to: work}
states:
  work: {owner: desk, duty: Soạn | Draft, within: %d working days, transitions: {pass: {title: Trình | Pass, to: sign}}}
  sign: {owner: %s, duty: Ký | Sign, within: 1 working day, transitions: {sign: {title: Ký | Sign, to: done}}}
  done: {title: Xong | Done, outcome: done}
`, version, "desk: Một cửa | Desk, "+signer+": Người ký | Signatory", 10-version, signer)}
}

// commune returns the file of a ward that runs the letter. Quan administers it, and so does the province's Van.
func commune(name string) string {
	return `language: 1
district: ` + name + `
calendar: weekdays
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk], chi: [boss], quan: [administrator]}}
roles: {desk: desk, boss: desk, administrator: [desk, "province:office"]}
procedures: [letter]
`
}

// testProvince has the independent wards a, b and c on version 1 of the letter. Versions 2 and 3 are published.
type testProvince struct{ *City }

func newProvince(t testing.TB, s store.Store) testProvince {
	p := testProvince{AnotherNode(t, s, nil)}
	p.Client = p.InDistrict("")
	Must(t, p.Advance(t.Context(), Monday))
	p.publish(letterFile(1, "boss"))
	p.Load("language: 1\ndistrict: province\ncalendar: weekdays\nunits: {office: {title: Sở, officers: {van: [administrator]}}}\nroles: {administrator: office}")
	for _, name := range []string{"a", "b", "c"} {
		p.Load(commune(name))
	}
	p.publish(letterFile(2, "boss"), letterFile(3, "boss"))
	return p
}

func virtualProvince(t testing.TB) testProvince {
	return newProvince(t, memory.New(memory.Config{Virtual: true}))
}

func (p testProvince) publish(files ...source.File) {
	p.T.Helper()
	Must(p.T, ErrOf(admin.For(p.Client).Publish(p.T.Context(), files...)))
}

// adopt adopts a version of the letter, or the calendar, which must succeed.
func (p testProvince) adopt(a admin.Adoption) admin.Effect {
	p.T.Helper()
	if a.Calendar == nil {
		a.Procedure = "letter"
	}
	doc, err := admin.For(p.Client).Adopt(p.T.Context(), a)
	Must(p.T, err)
	return doc
}

// expect checks the versions of the letter in the wards, such as "a1 b2".
func (p testProvince) expect(want string) {
	p.T.Helper()
	catalogue, err := p.Procedures(p.T.Context())
	Must(p.T, err)
	var got []string
	for _, version := range catalogue.Procedures {
		for _, district := range version.Districts {
			if version.Procedure == "letter" {
				got = append(got, fmt.Sprint(district, version.Version))
			}
		}
	}
	slices.Sort(got)
	if strings.Join(got, " ") != want {
		p.T.Fatalf("in force: %v, want %s", got, want)
	}
}

func (p testProvince) file(ward string) {
	p.T.Helper()
	Must(p.T, ErrOf(p.InDistrict(ward).OpenCase(p.T.Context(), engine.Opening{Procedure: "letter", Command: engine.Command{Actor: "an"}})))
}

// dayAfter returns the date n days after Monday.
func dayAfter(n int) calendar.Date { return calendar.DateOf(Monday.AddDate(0, 0, n).Date()) }

func (p testProvince) skipTo(n int) {
	p.T.Helper()
	Must(p.T, p.Advance(p.T.Context(), Monday.AddDate(0, 0, n)))
}

// edited returns a text with each of the pairs of old and new replaced.
func edited(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }

func wantText(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in:\n%s", part, text)
		}
	}
}

// refuseList checks that a commune's file is refused with another list of procedures.
func (p testProvince) refuseList(file, procedures, want string) {
	p.T.Helper()
	_, err := p.TryLoad(edited(file, "[letter]", procedures), admin.LoadOptions{})
	if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), want) {
		p.T.Errorf("got %v, want ErrInvalid with %q", err, want)
	}
}

// A file that adopts "whole" without its child procedure "part" is refused. If "part" is withdrawn after such a file
// was scheduled, the file takes effect without "whole".
func TestDistrictFileCannotAdoptVersionWithoutItsChildProcedure(t *testing.T) {
	p := virtualProvince(t)
	p.publish(decided("part", 1, "1/QĐ", "by: desk,", "by: parent,"))
	p.publish(decided("whole", 1, "2/QĐ",
		"duty: Ký | Sign,", "duty: Ký | Sign, waits_for: child, opens: {part: {procedure: part}},",
		"title: Ký | Sign, to:", "title: Ký | Sign, after: all children, to:"))
	p.refuseList(commune("a"), "[letter, whole]", "“part”, which would not be in force")

	p.Load(edited(commune("a"), "[letter]", "[letter, part]"))
	planned := edited(commune("a"), "[letter]", "[letter, part, whole]", "chi:", "cam:")
	Must(t, ErrOf(p.TryLoad(planned, admin.LoadOptions{On: dayAfter(1)})))
	ward := admin.For(p.InDistrict("a"))
	Must(t, ErrOf(ward.Adopt(t.Context(), admin.Adoption{Procedure: "part", Withdraw: true})))
	p.skipTo(2)

	exported, err := ward.DistrictFile(t.Context())
	Must(t, err)
	if !strings.Contains(exported.File, "cam:") || strings.Contains(exported.File, "whole") {
		t.Errorf("want the new officer without the new procedure:\n%s", exported.File)
	}
}

func TestAdoptionWarnsOfChildCaseThatWouldGoToAnotherUnit(t *testing.T) {
	p := virtualProvince(t)
	p.publish(decided("part", 1, "1/QĐ", "by: desk,", "by: parent,"))
	p.publish(decided("whole", 1, "2/QĐ",
		"duty: Ký | Sign,", "duty: Ký | Sign, waits_for: child, opens: {part: {procedure: part, at: boss}},",
		"title: Ký | Sign, to:", "title: Ký | Sign, after: all children, to:"))
	p.Load(edited(commune("a"), "[letter]", "[letter, part]", "boss: desk", "boss: board",
		"units:\n", "units:\n  board: {title: Ban | Board, officers: {cam: [boss]}}\n"))

	doc, err := admin.For(p.InDistrict("a")).Adopt(t.Context(), admin.Adoption{Procedure: "whole", Version: 1})
	Must(t, err)
	wantText(t, render.Text(doc, i18n.EN), "meant for the unit “board”, but would go to “desk”")
}

func TestAdoptedProcedureVersionAppliesOnlyToNewCasesAndStaysAfterDistrictFileReload(t *testing.T) {
	p := virtualProvince(t)
	p.file("a")
	wantText(t, render.Text(p.adopt(admin.Adoption{Version: 2}), i18n.EN),
		"New cases in a, b, c:\n  Letter, in force from now: version 2 instead of version 1\n",
		"Open cases of Letter that stay on a version other than 2: 1")
	p.file("a")
	p.file("b")
	for _, file := range []string{commune("a"), edited(commune("a"), "procedures: [letter]", "")} {
		if l := p.Load(file); l.Records != 0 || len(l.Warnings) != 0 {
			t.Errorf("%d records, %v", l.Records, l.Warnings)
		}
	}
	p.refuseList(commune("a"), "{letter: {version: 1}}", "version 2 of “letter” was adopted by hand")
	p.expect("a2 b2 c2")
	p.CheckAudit()
}

// Whichever write fails, repeating the call adopts the version in the remaining wards.
func TestInterruptedAdoptIsCompletedByRetry(t *testing.T) {
	for call := 1; call <= 3; call++ {
		faulty := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
		p := newProvince(t, faulty)
		p.publish(source.File{Name: "note.yaml", Text: []byte(edited(string(letterFile(1, "boss").Text), "letter", "note"))})
		a := admin.Adoption{Procedure: "note", Version: 1} // new to all wards
		faulty.Inject(storetest.Fault{Op: "Append", Call: call})
		_, err := admin.For(p.Client).Adopt(t.Context(), a)
		if !errors.Is(err, errs.ErrUnavailable) {
			t.Fatal(err)
		}
		Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), a)))
		if got := p.runs("a") + p.runs("b") + p.runs("c"); got != "note1note1note1" {
			t.Errorf("call %d: in force: %s", call, got)
		}
		p.CheckAudit()
	}
}

// decided returns a version of a procedure like the letter, which names the legal decision that issued it.
func decided(name string, version int, decision string, more ...string) source.File {
	text := edited(string(letterFile(version, "boss").Text), append(more, "letter", name, "Thư | Letter", name, "[Luật]", "[Luật], decision: "+decision)...)
	return source.File{Name: name + ".yaml", Text: []byte(text)}
}

// runs returns what a district runs besides the letter, such as "x1 y2".
func (p testProvince) runs(district string) string {
	d, err := p.InDistrict(district).District(p.T.Context())
	Must(p.T, err)
	var list []string
	for _, run := range d.Procedures {
		if run.Procedure != "letter" {
			list = append(list, fmt.Sprint(run.Procedure, run.Version))
		}
	}
	return strings.Join(list, " ")
}

func TestProceduresIssuedByOneLegalDecisionAreAdoptedAndWithdrawnTogether(t *testing.T) {
	faulty := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	p := newProvince(t, faulty)
	adopt := func(a admin.Adoption, want string) (admin.Effect, error) {
		t.Helper()
		doc, err := admin.For(p.Client).Adopt(t.Context(), a)
		if got := p.runs("a") + "," + p.runs("b"); got != want {
			t.Fatalf("%+v: in force: %s, want %s: %v", a, got, want, err)
		}
		return doc, err
	}
	const first = "1/QĐ ngày 02/03/2026"
	files := []source.File{decided("x", 1, first), decided("yy", 1, first), decided("z", 1, first, "legal:", "level: province\nlegal:")}
	_, err := adopt(admin.Adoption{Files: append(files, decided("w", 1, "9/QĐ", "boss", "chair"))}, ",")
	wantText(t, fmt.Sprint(err), "nothing was recorded", "“chair”")

	p.publish(files...)
	Must(t, ErrOf(adopt(admin.Adoption{Decision: "1/qd", On: dayAfter(2)}, ",")))
	Must(t, ErrOf(adopt(admin.Adoption{Decision: "1/QĐ", Withdraw: true}, ",")))
	p.skipTo(3)
	faulty.Inject(storetest.Fault{Op: "Append", Call: 2})
	_, err = adopt(admin.Adoption{Decision: first}, "x1 yy1,")
	wantText(t, fmt.Sprint(err), "recorded for only 1 of the 3 provinces or districts")
	doc, _ := adopt(admin.Adoption{Decision: first}, "x1 yy1,x1 yy1")
	wantText(t, render.Text(doc, i18n.EN), "These procedures affect no district: z")

	// A later decision amends x, in two versions. Adopting the first again leaves x alone.
	p.publish(decided("x", 2, "2/QĐ"), decided("x", 3, "2/QĐ"), decided("v", 1, "2/QĐ"))
	Must(t, ErrOf(adopt(admin.Adoption{Decision: "2/QĐ", On: dayAfter(5)}, "x1 yy1,x1 yy1")))
	p.skipTo(6)
	doc, _ = adopt(admin.Adoption{Decision: first, Withdraw: true}, "v1 x3,v1 x3")
	wantText(t, render.Text(doc, i18n.EN), "These procedures are not changed in districts that already have a later version: x")
	Must(t, ErrOf(adopt(admin.Adoption{Decision: first}, "v1 x3 yy1,v1 x3 yy1")))
	Must(t, ErrOf(adopt(admin.Adoption{Decision: "2/QĐ", Withdraw: true}, "x1 yy1,x1 yy1")))
	Must(t, ErrOf(adopt(admin.Adoption{Procedure: "z", Districts: []string{"b"}}, "x1 yy1,x1 yy1 z1")))

	p.publish(decided("u", 1, "1/QĐ ngày 01/03/2027"))
	_, err = adopt(admin.Adoption{Decision: "1/QĐ", Withdraw: true}, "x1 yy1,x1 yy1 z1")
	wantText(t, fmt.Sprint(err), "several decisions have this number")
	p.CheckAudit()
}

// Decision N issues version N of x. The first also has a procedure of the province, which no district runs.
func TestHighestProcedureVersionAmongAdoptedAndUnwithdrawnLegalDecisionsIsInForce(t *testing.T) {
	type step struct {
		do     string // adopt or withdraw a decision, or wait
		n, day int
		runs   string
	}
	for name, steps := range map[string][]step{
		"a schedule is replaced, and returns": {
			{"adopt", 2, 5, "x1"}, {"adopt", 3, 5, "x1"}, {"withdraw", 3, 0, "x1"}, {"wait", 0, 6, "x2"},
		},
		"the earlier of two schedules is withdrawn": {
			{"adopt", 2, 3, "x1"}, {"adopt", 3, 5, "x1"}, {"withdraw", 2, 0, "x1"}, {"wait", 0, 4, "x1"}, {"wait", 0, 6, "x3"},
		},
		"a scheduled amendment outlasts a withdrawal":  {{"adopt", 2, 5, "x1"}, {"withdraw", 1, 0, ""}, {"wait", 0, 6, "x2"}},
		"an amendment outlasts a scheduled withdrawal": {{"adopt", 2, 3, "x1"}, {"withdraw", 1, 5, "x1"}, {"wait", 0, 6, "x2"}},
		"a scheduled withdrawal is called off":         {{"withdraw", 1, 5, "x1"}, {"adopt", 1, 0, "x1"}, {"wait", 0, 6, "x1"}},
		"a lower version changes nothing":              {{"adopt", 3, 0, "x3"}, {"adopt", 2, 0, "x3"}, {"withdraw", 3, 0, "x2"}},
		"no return to a withdrawn decision":            {{"adopt", 2, 0, "x2"}, {"withdraw", 1, 0, "x2"}, {"withdraw", 2, 0, ""}},
	} {
		t.Run(name, func(t *testing.T) {
			p := virtualProvince(t)
			p.publish(decided("x", 1, "1/QĐ"), decided("z", 1, "1/QĐ", "legal:", "level: province\nlegal:"), decided("x", 2, "2/QĐ"), decided("x", 3, "3/QĐ"))
			for _, s := range append([]step{{"adopt", 1, 0, "x1"}}, steps...) {
				if s.do == "wait" {
					p.skipTo(s.day)
				} else {
					a := admin.Adoption{Decision: fmt.Sprint(s.n, "/QĐ"), Withdraw: s.do == "withdraw", On: dayAfter(s.day)}
					Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), a)))
				}
				if got := p.runs("a"); got != s.runs {
					t.Fatalf("after %+v, in force: %q", s, got)
				}
			}
			p.CheckAudit()
		})
	}
}

func TestRejectedAdoptDoesNotPublishProcedureFile(t *testing.T) {
	p := virtualProvince(t)
	_, err := admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: []source.File{letterFile(4, "chair")}})
	wantText(t, fmt.Sprint(err), "nothing was recorded")
	Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: []source.File{letterFile(4, "boss")}})))
	p.expect("a4 b4 c4")
}

func TestAdoptRejectsTwoProceduresWithSameCodeAndGovernmentLevelUnlessMarkedAsVariant(t *testing.T) {
	p := virtualProvince(t)
	coded := func(name, level string) source.File {
		return decided(name, 1, "1/QĐ", "legal:", "code: \"1.000001\"\nlevel: "+level+"\nlegal:")
	}
	adopt := func(isVariant bool, files ...source.File) error {
		return ErrOf(admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: files, IsVariant: isVariant, Districts: []string{"a"}}))
	}
	wantText(t, fmt.Sprint(adopt(false, coded("x", "commune"), coded("yy", "commune"))), "“yy” has the same code (1.000001) as “x”")
	Must(t, adopt(false, coded("x", "commune")))
	wantText(t, fmt.Sprint(adopt(false, coded("yy", "commune"))), "“yy” has the same code (1.000001) as “x”")
	Must(t, adopt(false, coded("z", "province")))
	Must(t, adopt(true, coded("yy", "commune")))
}

func TestAdoptRejectsChangeLeavingParentProcedureWithoutCompatibleChildProcedure(t *testing.T) {
	p := virtualProvince(t)
	part := func(version int, field string) source.File {
		return decided("part", version, "1/QĐ", "open: {title: Nộp | File, by: desk,",
			"data: {"+field+": {type: boolean, title: F}}\nopen: {title: Nộp | File, by: parent, needs: [\""+field+"?\"],")
	}
	whole := func(version int, field string) source.File {
		return decided("whole", version, "2/QĐ",
			"duty: Ký | Sign,", "duty: Ký | Sign, waits_for: child, opens: {part: {procedure: part, with: {"+field+": true}}},",
			"title: Ký | Sign, to:", "title: Ký | Sign, after: all children, to:")
	}
	adopt := func(files ...source.File) error {
		return ErrOf(admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: files}))
	}
	Must(t, adopt(decided("whole", 1, "2/QĐ")))
	p.publish(part(1, "old"))
	wantText(t, fmt.Sprint(adopt(whole(2, "old"))), "version 2 of “whole” opens child cases of “part”, which would not be in force")
	Must(t, adopt(part(1, "old")))
	Must(t, adopt(whole(2, "old")))
	wantText(t, fmt.Sprint(adopt(part(2, "new"))), "version 2 of “whole” cannot open a child case under version 2 of “part”")
	p.publish(part(2, "new"))
	wantText(t, fmt.Sprint(adopt(whole(3, "new"))), "version 3 of “whole” cannot open a child case under version 1 of “part”")
	Must(t, adopt(whole(3, "new"), part(2, "new")))
	_, err := admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Procedure: "part", Withdraw: true, On: dayAfter(3)})
	wantText(t, fmt.Sprint(err), "would not be in force")
}

func TestScheduledProcedureVersionTakesEffectOnItsDateWithoutUndoingStaffChanges(t *testing.T) {
	p := virtualProvince(t)
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(9)})
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(3)}) // in its place
	p.adopt(admin.Adoption{Version: 3, On: dayAfter(5)})
	p.adopt(admin.Adoption{Version: 3, Withdraw: true})
	p.Load(edited(commune("a"), "chi: [boss]", "chi: [boss], dao: [desk]"))
	Must(t, ErrOf(p.TryLoad(edited(commune("b"), "chi:", "cam:"), admin.LoadOptions{On: dayAfter(4)})))
	p.adopt(admin.Adoption{Version: 3, Districts: []string{"c"}, On: dayAfter(3)})
	p.skipTo(2)
	p.expect("a1 b1 c1")
	p.skipTo(10)
	p.expect("a2 b2 c3")
	for ward, officer := range map[string]string{"a": "dao", "b": "cam"} {
		if d, err := p.InDistrict(ward).District(t.Context()); err != nil || d.Units[0].Officers[officer] == nil {
			t.Errorf("%s has lost %s: %v", ward, officer, err)
		}
	}
	p.CheckAudit()
}

func TestAdoptNeverActivatesProcedureVersionBeforeItsEffectiveDate(t *testing.T) {
	p := virtualProvince(t)
	dated := letterFile(4, "chair")
	dated.Text = []byte(edited(string(dated.Text), "[Luật]", `[Luật], from: "`+dayAfter(7).String()+`"`))
	p.publish(dated)
	ready := edited(commune("a"), "chi: [boss]", "chi: [boss, chair]", "roles: {", "roles: {chair: desk, ")
	p.Load(ready)
	for on, why := range map[calendar.Date]string{dayAfter(6): "applies only from 09/03/2026", dayAfter(-1): "is in the past"} {
		_, err := admin.For(p.InDistrict("a")).Adopt(t.Context(), admin.Adoption{Procedure: "letter", On: on})
		wantText(t, fmt.Sprint(err), why)
	}
	wantText(t, render.Text(p.adopt(admin.Adoption{Districts: []string{"a"}}), i18n.EN), "in force from 09/03/2026")

	// A district file cannot block the adopted version by omitting a role that it needs, not even after another file
	// has dropped the procedure. A role without an officer does not block it either.
	refuse := func(file string, o admin.LoadOptions) {
		t.Helper()
		_, err := p.TryLoad(file, o)
		wantText(t, fmt.Sprint(err), "needs the role “chair”, but this file binds that role to no unit")
	}
	for _, o := range []admin.LoadOptions{{}, {DryRun: true}, {On: dayAfter(1)}} {
		refuse(commune("a"), o)
	}
	refuse(commune("m")+"continues: [a]\n", admin.LoadOptions{})
	p.Load(edited(ready, "[letter]", "[]"))
	refuse(commune("a"), admin.LoadOptions{})
	p.Load(ready)
	p.Load(edited(ready, "boss, chair", "boss"))
	p.skipTo(8)
	p.expect("a4 b1 c1")
}

func TestWithdrawingProcedureVersionRestoresPreviousVersionForNewCases(t *testing.T) {
	p := virtualProvince(t)
	p.adopt(admin.Adoption{Version: 3, Districts: []string{"a"}})
	p.adopt(admin.Adoption{Version: 3, Districts: []string{"b"}, On: dayAfter(2)})
	p.file("a")
	wantText(t, render.Text(p.adopt(admin.Adoption{Version: 3, Withdraw: true}), i18n.EN),
		"New cases in a:\n  Letter, in force from now: version 1 instead of version 3\n",
		"Open cases of Letter that stay on a version other than 1: 1")
	p.refuseList(commune("a"), "{letter: {version: 3}}", "withdrawn by hand")
	p.skipTo(3)
	p.expect("a1 b1 c1")

	p.adopt(admin.Adoption{Withdraw: true, Districts: []string{"b"}})
	wantText(t, strings.Join(p.Load(commune("b")).Warnings, ""), "“letter” was withdrawn")
	p.expect("a1 c1")
	p.CheckAudit()
}

func TestScheduledVersionRunsUntilDateOfItsWithdrawal(t *testing.T) {
	p := virtualProvince(t)
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(2)})
	p.wantAdopted(admin.Adoption{Procedure: "letter", Version: 2, Withdraw: true, On: dayAfter(4)},
		"Letter, from 04/03/2026: version 2 stays scheduled\n",
		"Letter, in force from 06/03/2026: version 1 instead of version 2\n")
	p.skipTo(3)
	p.expect("a2 b2 c2")
	p.skipTo(5)
	p.expect("a1 b1 c1")
}

func TestAdoptRequiresAdministratorOfTargetDistricts(t *testing.T) {
	p := virtualProvince(t)
	quan, van := p.As(view.Identity{District: "a", Officer: "quan"}), p.As(view.Identity{District: "province", Officer: "van"}).InDistrict("")
	for i, step := range []struct {
		who     *engine.Client
		what    admin.Adoption
		allowed bool
	}{
		{p.As(view.Identity{District: "a", Officer: "an"}), admin.Adoption{Version: 2}, false},
		{quan, admin.Adoption{Version: 2, Districts: []string{"b"}}, false},
		{quan.InDistrict(""), admin.Adoption{Version: 3}, true}, // only in his own ward
		{van, admin.Adoption{Version: 2}, true},
	} {
		step.what.Procedure = "letter"
		if _, err := admin.For(step.who).Adopt(t.Context(), step.what); step.allowed && err != nil || !step.allowed && !errors.Is(err, errs.ErrDenied) {
			t.Fatalf("step %d: %v", i, err)
		}
	}
	p.expect("a3 b2 c2")
	history, err := admin.For(p.InDistrict("b")).DistrictHistory(t.Context())
	if last := history.Changes[len(history.Changes)-1]; err != nil || last.By != "province:van" {
		t.Errorf("last change of DistrictHistory = %+v, %v; want one by province:van", last, err)
	}
}

func TestMergedDistrictInheritsActiveAndScheduledProcedureVersions(t *testing.T) {
	p := virtualProvince(t)
	p.adopt(admin.Adoption{Version: 2, Districts: []string{"a"}})
	p.adopt(admin.Adoption{Version: 3, Districts: []string{"a"}, On: dayAfter(2)})
	merger := commune("m") + "continues: [a]\n"
	p.refuseList(merger, "{letter: {version: 1}}", "adopted by hand")
	p.Load(merger)
	p.expect("b1 c1 m2")
	p.skipTo(3)
	p.expect("b1 c1 m3")
	p.CheckAudit()
}

func TestAdoptingNewCalendarEditionKeepsDaysOffThatDistrictAddedItself(t *testing.T) {
	p := virtualProvince(t)
	own := commune("a") + `closures: [{date: "2026-03-04", title: Lễ hội | Festival}]` + "\n"
	p.Load(own)
	p.file("a")
	next := stormCalendar(t)
	england, _ := procedures.Calendar("england")
	wantText(t, fmt.Sprint(ErrOf(admin.For(p.InDistrict("a")).Adopt(t.Context(), admin.Adoption{Calendar: england}))), "a different time zone")
	p.adopt(admin.Adoption{Calendar: next, Districts: []string{"b"}, On: dayAfter(1)})
	wantText(t, render.Text(p.adopt(admin.Adoption{Calendar: next, Districts: []string{"a"}}), i18n.EN), "Open cases that are affected: 1")
	if l := p.Load(own); l.Records != 0 || len(l.Warnings) != 0 {
		t.Errorf("the file undoes it: %+v", l)
	}
	p.skipTo(1)
	wantText(t, render.Text(p.adopt(admin.Adoption{Calendar: next}), i18n.EN), "a, b: 0 changes", "c, province: 2 changes, in force from now")
	for ward, isOpen := range map[string]bool{"a": false, "b": true, "c": true} {
		if cal, err := p.InDistrict(ward).Calendar(t.Context(), ""); err != nil || cal.Hours(dayAfter(3)) != nil || (cal.Hours(dayAfter(2)) != nil) != isOpen {
			t.Errorf("Calendar of %s: error %v or wrong days; want day 3 closed, and day 2 open: %t", ward, err, isOpen)
		}
	}
	p.CheckAudit()
}

func TestAdoptRejectsCalendarThatAltersExistingEditionOrCoversFewerDates(t *testing.T) {
	p := virtualProvince(t)
	data := stormCalendar(t).Data()
	adopt := func(edition string) (admin.Effect, error) {
		data.Edition = edition
		cal, err := calendar.New(data)
		Must(t, err)
		return admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Calendar: cal})
	}
	_, err := adopt("1")
	wantText(t, fmt.Sprint(err), "a different calendar is already in force as edition “1”")

	data.From, data.To = calendar.DateOf(2026, 1, 1), calendar.DateOf(2026, 12, 31)
	_, err = adopt("0") // it sorts before the edition that ships
	Must(t, err)
	if l := p.Load(commune("a")); l.Records != 0 || len(l.Warnings) != 0 {
		t.Errorf("an unedited file: %+v", l)
	}

	p.file("a")
	data.To--
	wantText(t, fmt.Sprint(ErrOf(adopt("2"))), "must still cover 01/01/2026 to 31/12/2026")
}

func TestAdoptingCalendarOfOneYearSaysHowToKeepHolidaysOfOtherYears(t *testing.T) {
	p := virtualProvince(t)
	p.Load(commune("a") + `closures: [{date: "2028-03-06", title: Lễ hội | Festival}]` + "\n") // a ward keeps its own
	p.adopt(admin.Adoption{Calendar: stormCalendar(t)})
	data := stormCalendar(t).Data()
	data.Edition, data.Closures[0].Date = "3", calendar.DateOf(2027, 1, 1)
	adoption := func() admin.Adoption {
		cal, err := calendar.New(data)
		Must(t, err)
		return admin.Adoption{Calendar: cal, DryRun: true}
	}
	p.wantAdopted(adoption(), "has no holidays in 2026, unlike", "under “announced”")

	data.From = calendar.DateOf(2027, 1, 1)
	p.wantRefused(adoption(), "does not cover the date 02/03/2026", "under “announced”")
}

func TestAdoptingCalendarWarnsOfComingDaysOffThatBecomeWorkingDays(t *testing.T) {
	p := virtualProvince(t)
	data := stormCalendar(t).Data()
	closing := func(edition string, days ...int) admin.Adoption {
		data.Edition, data.Closures = edition, nil
		for _, day := range days {
			data.Closures = append(data.Closures, calendar.Closure{Date: dayAfter(day), Title: i18n.Verbatim("Tết")})
		}
		cal, err := calendar.New(data)
		Must(t, err)
		return admin.Adoption{Calendar: cal}
	}
	// Today is Monday 2 March 2026. Day -3 is past, day 5 is a Saturday, and day 1 stays closed.
	p.adopt(closing("2", -3, 1, 2, 3, 4, 5, 7, 8, 9))
	p.wantAdopted(closing("3", 1), "under “announced”",
		"Warning: the new calendar turns 6 coming days off into working days: 04/03/2026 (Tết), 05/03/2026 (Tết), "+
			"06/03/2026 (Tết), 09/03/2026 (Tết), 10/03/2026 (Tết), …\n")

	if text, _ := p.tryAdopt(closing("4", 1, 2)); strings.Contains(text, "Warning") {
		t.Errorf("a calendar that only adds a day off warns:\n%s", text)
	}
}

// In any order of adoptions, files with no higher version, planned files and passing days, a ward runs the
// highest version that was adopted.
func TestLoadingDistrictFileNeverDowngradesAdoptedProcedureVersion(t *testing.T) {
	for seed := range uint64(8) {
		p, r, today := virtualProvince(t), rand.New(rand.NewPCG(seed, 0)), 0
		want := 2
		p.adopt(admin.Adoption{Version: want})
		for range 15 {
			version := 1 + r.IntN(want)
			list := []string{"[]", "[letter]", fmt.Sprintf("{letter: {version: %d}}", version)}[r.IntN(3)]
			file := edited(commune("a"), "[letter]", list)
			switch action := r.IntN(4); {
			case action == 0:
				want = max(want, 1+r.IntN(3))
				p.adopt(admin.Adoption{Version: want})
			case action == 1:
				today++
				p.skipTo(today)
			case version < want && strings.Contains(list, "version"):
				p.refuseList(commune("a"), list, "adopted by hand")
			case action == 2:
				p.Load(file)
			default:
				Must(t, ErrOf(p.TryLoad(file, admin.LoadOptions{On: dayAfter(today + 1 + r.IntN(2))})))
			}
			p.expect(fmt.Sprintf("a%[1]d b%[1]d c%[1]d", want))
		}
		p.CheckAudit()
	}
}

// No case runs under a version before its date: not by an earlier receipt, and not as a child.
func TestCaseCannotRunUnderProcedureVersionBeforeItsEffectiveDate(t *testing.T) {
	p := virtualProvince(t)
	today := calendar.DateOf(Monday.Year(), Monday.Month(), Monday.Day())
	dated := func(name string, from calendar.Date, more ...string) source.File {
		return source.File{Name: name + ".yaml", Text: []byte(strings.NewReplacer(append(more,
			"letter", name, "[Luật]", fmt.Sprintf("[Luật], from: %q", from))...).Replace(string(letterFile(1, "boss").Text)))}
	}
	p.publish(dated("reply", today+30, "by: desk", "by: parent"), dated("ask", today+1, "duty: Soạn | Draft,",
		"duty: Soạn | Draft, waits_for: child, opens: {reply: {procedure: reply, at: desk}},", "Pass, to: sign", "Pass, after: all children, to: sign"))
	p.Load(strings.Replace(commune("a"), "[letter]", "[letter, ask, reply]", 1))
	Must(t, p.Advance(t.Context(), Monday.AddDate(0, 0, 1)))

	ward, reason := p.InDistrict("a"), map[string]any{engine.KeyReason: "Mất điện"}
	o := engine.Opening{Procedure: "ask", Received: today.String() + " 10:00", Command: engine.Command{Actor: "an", Input: reason}}
	_, early := ward.OpenCase(t.Context(), o)
	opened, err := ward.OpenCase(t.Context(), engine.Opening{Procedure: "ask", Command: engine.Command{Actor: "an"}})
	Must(t, err)
	reason[engine.KeyStated] = o.Received
	_, later := ward.Do(t.Context(), opened.Case, engine.Command{Event: engine.ReceivedEarlier, Actor: "an", Input: reason})
	for _, err := range []error{early, later} {
		if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "cannot be used for a case that was received on") {
			t.Errorf("an earlier receipt gives %v", err)
		}
	}
	Must(t, p.RunOnce(t.Context()))
	c, err := ward.Case(t.Context(), opened.Case)
	Must(t, err)
	if !strings.HasSuffix(opened.Number, "0001") || c.Children[0].Outcome != "" || len(p.Rows("a")) != 1 {
		t.Errorf("case %s has the child %+v", opened.Number, c.Children[0])
	}

	// The parent waits. The child is opened as its date begins, also by an engine that has just started.
	cal, err := ward.Calendar(t.Context(), "")
	Must(t, err)
	for _, c := range []*City{p.MustBackUp(backup.Options{}), p.City} {
		Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 33)))
		rows := c.Rows("a")
		i := slices.IndexFunc(rows, func(f *casefile.Case) bool { return f.Procedure == "reply" })
		if i < 0 || !c.Entries("a", rows[i].ID)[0].At.Equal(cal.Midnight(today+30)) {
			t.Errorf("the child is not opened at its date: %d", i)
		}
		c.CheckAudit()
	}
}

// After a merger, the cases of all former wards can migrate to the merged ward's version, whatever each ward had
// adopted before.
func TestCasesOfMergedWardsCanMigrateToProcedureVersionOfSuccessorWard(t *testing.T) {
	p := virtualProvince(t)
	named := func(ward string) string {
		return edited(commune(ward), "an: [desk], chi: [boss], quan: [administrator]",
			"an: {name: An, login: an.nv, roles: [desk]}, chi: {name: Chi, login: chi.lt, roles: [boss]}, quan: {name: Quân, login: quan.dv, roles: [administrator]}")
	}
	for _, ward := range []string{"a", "b", "c"} {
		p.Load(named(ward))
	}
	p.adopt(admin.Adoption{Version: 3, Districts: []string{"a"}})
	p.adopt(admin.Adoption{Version: 1, Districts: []string{"b"}})
	p.file("b")
	p.file("c")
	p.Load(named("m") + "continues: [a, b, c]\n")
	p.expect("m3")
	p.skipTo(1)
	migration := engine.Migration{Procedure: "letter", From: 1, To: 3, Reason: "wrong"}
	doc, err := p.As(view.Identity{District: "m", Officer: "quan"}).Migrate(t.Context(), migration)
	if Must(t, err); doc.Migrated != 2 {
		t.Errorf("Migrate says:\n%s\nwant 2 cases migrated", render.Text(doc, i18n.EN))
	}
	p.CheckAudit()
	p.MustBackUp(backup.Options{District: "m"})
}

func TestScheduledProcedureVersionStillTakesEffectAfterWardMovesToAnotherDatabase(t *testing.T) {
	p := virtualProvince(t)
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(3)})
	moved := nodeOn(t, p.MustBackUp(backup.Options{District: "a"}).Store)
	moved.skipTo(4)
	moved.expect("a2")
}

// An administrator cannot tell whether a confidential procedure has cases.
func TestCaseCountsShownToAdministratorDoNotRevealWhetherConfidentialCasesExist(t *testing.T) {
	answers := func(cases int) (told string, p testProvince) {
		p = virtualProvince(t)
		for version, signer := range []string{"boss", "chair", "chair"} { // the cases of version 2 can migrate to 3
			f := letterFile(version+1, signer)
			p.publish(source.File{Name: "secret.yaml", Text: []byte(edited(string(f.Text), "letter", "secret") + "confidential: true\n")})
		}
		ward := edited(commune("a"), "chi: [boss]", "chi: [boss, chair]", "roles: {", "roles: {chair: desk, ")
		on := func(version int) string {
			return edited(ward, "[letter]", fmt.Sprintf("{secret: {version: %d}}", version))
		}
		p.Load(on(2))
		open := func() {
			for range cases {
				Must(t, ErrOf(p.InDistrict("a").OpenCase(t.Context(), engine.Opening{Procedure: "secret", Command: engine.Command{Actor: "an"}})))
			}
			Must(t, p.RunOnce(t.Context()))
		}
		van := p.As(view.Identity{District: "province", Officer: "van"}).InDistrict("a").InLanguage(i18n.EN)
		note := func(doc any, err error) {
			Must(t, err)
			text, ok := render.TextOf(doc, i18n.EN)
			if !ok {
				t.Fatalf("%T has no text", doc)
			}
			told += text
		}
		load := func(text string, o admin.LoadOptions) {
			doc, err := admin.For(van).LoadDistricts(t.Context(), []source.File{DistrictFile(text)}, o)
			note(doc, err)
			told += fmt.Sprint(doc.Districts[0].Warnings)
		}
		open()
		load(on(1), admin.LoadOptions{})
		open()
		note(admin.For(van).Adopt(t.Context(), admin.Adoption{Procedure: "secret", Version: 3}))
		note(admin.For(van).Coverage(t.Context()))
		load(edited(on(3), "boss, chair", "chair", "boss: desk, ", ""), admin.LoadOptions{DryRun: true})
		note(admin.For(van).Adopt(t.Context(), admin.Adoption{Calendar: stormCalendar(t)}))
		p.skipTo(1)
		note(van.Migrate(t.Context(), engine.Migration{Procedure: "secret", From: 2, To: 3, Reason: "wrong"}))
		return told, p
	}
	none, _ := answers(0)
	some, p := answers(2)
	if wantText(t, some, "possibly some (the number is confidential)"); none != some {
		t.Errorf("without cases:\n%s\nwith:\n%s", none, some)
	}
	Must(t, p.RunOnce(t.Context()))
	migrated, err := p.InDistrict("a").Cases(t.Context(), view.Query{})
	if Must(t, err); len(migrated.Cases) != 4 || slices.ContainsFunc(migrated.Cases, func(c view.ListedCase) bool { return c.Version == 2 }) {
		t.Errorf("after the migration: %+v", migrated.Cases)
	}
}

// stormCalendar returns a second edition of the calendar, which closes the third day after Monday.
func stormCalendar(t testing.TB) *calendar.Calendar {
	base, _ := procedures.Calendar("weekdays")
	data := base.Data()
	data.Edition, data.Closures = "2", []calendar.Closure{{Date: dayAfter(3), Title: i18n.Verbatim("Bão")}}
	next, err := calendar.New(data)
	Must(t, err)
	return next
}

// A scheduled file with an older revision is refused like any other file. Once it takes effect, a scheduled file raises
// the district's revision.
func TestOlderDistrictFileRevisionIsRejectedWhenOrAfterSchedulingFile(t *testing.T) {
	p := virtualProvince(t)
	p.Load(commune("a") + "revision: 2\n")
	for _, o := range []admin.LoadOptions{{DryRun: true}, {On: dayAfter(1)}} {
		if _, err := p.TryLoad(commune("a")+"revision: 1\n", o); !errors.Is(err, errs.ErrConflict) {
			t.Errorf("loading an older revision with %+v = %v, want ErrConflict", o, err)
		}
	}
	Must(t, ErrOf(p.TryLoad(edited(commune("a"), "chi:", "cam:")+"revision: 3\n", admin.LoadOptions{On: dayAfter(1)})))
	p.skipTo(2)
	if _, err := p.TryLoad(commune("a")+"revision: 2\n", admin.LoadOptions{}); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("the older file undoes the planned one: %v", err)
	}
}

func TestScheduledDistrictFileDoesNotRevertCalendarChangedAfterScheduling(t *testing.T) {
	p := virtualProvince(t)
	base, err := os.ReadFile("../../procedures/calendars/weekdays.yaml")
	Must(t, err)
	load := func(text, closures string, on calendar.Date) {
		f := DistrictFile(text)
		f.Beside = func(name string) ([]byte, error) {
			return map[string][]byte{"weekdays": append(slices.Clip(base), closures...)}[name], nil
		}
		Must(t, ErrOf(admin.For(p.Client).LoadDistricts(t.Context(), []source.File{f}, admin.LoadOptions{On: on})))
	}
	load(commune("a"), "", 0)
	load(edited(commune("a"), "chi:", "cam:"), "", dayAfter(1))
	load(commune("a"), `closures: [{date: "2026-03-05", title: Bão | Storm, basis: [Thông báo]}]`, 0)
	p.skipTo(2)
	if cal, err := p.InDistrict("a").Calendar(t.Context(), ""); err != nil || cal.Hours(dayAfter(3)) != nil {
		t.Errorf("the day is open again: %v", err)
	}
}

func TestWardCannotRemoveProvinceAsAdministrator(t *testing.T) {
	p := virtualProvince(t)
	alone := edited(commune("a"), `[desk, "province:office"]`, "desk")
	for _, o := range []admin.LoadOptions{{}, {On: dayAfter(1)}} {
		_, err := admin.For(p.As(view.Identity{District: "a", Officer: "quan"})).LoadDistricts(t.Context(), []source.File{DistrictFile(alone)}, o)
		if !errors.Is(err, errs.ErrDenied) {
			t.Errorf("LoadDistricts without the province, with %+v = %v, want ErrDenied", o, err)
		}
	}
	p.Load(alone)
}

func TestAdoptPreviewValidatesDraftProcedureWithoutPublishingIt(t *testing.T) {
	p := virtualProvince(t)
	_, err := admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: []source.File{letterFile(4, "chair")}, DryRun: true})
	wantText(t, fmt.Sprint(err), "“chair”")
	if _, err := p.Procedure(t.Context(), "letter", 4); !errors.Is(err, errs.ErrNotFound) {
		t.Error(err)
	}
}

func TestMultiWardMigrationNeedsAuthorAuthorisedInAllWards(t *testing.T) {
	p := virtualProvince(t)
	for by, want := range map[string]error{"quan": errs.ErrInvalid, "a:quan": errs.ErrDenied, "province:van": nil} {
		migration := engine.Migration{Procedure: "letter", From: 1, To: 2, Reason: "wrong", By: by, DryRun: true}
		if _, err := p.Migrate(t.Context(), migration); !errors.Is(err, want) {
			t.Errorf("Migrate by %s = %v, want %v", by, err, want)
		}
	}
}

// In the short form of a procedure, the timer starts at the first step, whichever that is.
func TestMigrationLeavesCaseOnOldVersionIfNewVersionRemovesOrRenamesItsFirstStep(t *testing.T) {
	const (
		scan = "  scan: {owner: one_stop, within: 1 working day, duty: Số hóa | Scan}\n"
		work = "  work: {owner: one_stop, within: 2 working days, duty: Soạn | Draft}\n"
		ask  = "  ask: {owner: one_stop, pauses: true, duty: Hỏi | Ask}\n"
		sign = "  sign: {owner: signer, within: 1 working day, duty: Ký | Sign, decides: true}\n"
	)
	short := func(version int, steps string) source.File {
		return source.File{Name: "short.yaml", Text: fmt.Appendf(nil,
			"language: 1\nprocedure: short\nversion: %d\ntitle: Thư | Letter\nlegal: {basis: [Luật]}\nfollows: one-stop-3\nwithin: 5 working days\nsteps:\n%s",
			version, steps)}
	}
	for steps, want := range map[string]string{
		work + sign:              "1 case migrated; 1 stayed", // one must finish the scan
		scan + work + ask + sign: "2 cases migrated",
		strings.Replace(scan, "scan", "receive", 1) + work + sign: "has not been through an earlier step that the new version requires",
	} {
		p := virtualProvince(t)
		p.publish(short(1, scan+work+sign), short(2, steps))
		p.Load(edited(commune("a"),
			"[letter]", "{short: {version: 1}}",
			"[desk]", "[one_stop]",
			"[boss]", "[signer]",
			"desk: desk, boss:", "one_stop: desk, signer:",
		))
		ward, id := p.InDistrict("a"), ""
		for range 2 {
			opened, err := ward.OpenCase(t.Context(), engine.Opening{Procedure: "short", Command: engine.Command{Actor: "an"}})
			Must(t, err)
			id = opened.Case
		}
		p.skipTo(1)
		Must(t, ErrOf(ward.Do(t.Context(), id, engine.Command{Event: "scan", Actor: "an"})))
		due := p.Row("a", id).DeclaredTimer("legal").Due
		Must(t, ErrOf(admin.For(ward).Adopt(t.Context(), admin.Adoption{Procedure: "short", Version: 2})))
		doc, err := ward.Migrate(t.Context(), engine.Migration{Procedure: "short", From: 1, To: 2, Reason: "wrong steps"})
		Must(t, err)
		if wantText(t, render.Text(doc, "en"), want); !p.Row("a", id).DeclaredTimer("legal").Due.Equal(due) {
			t.Error("the due has moved")
		}
		Must(t, ErrOf(ward.Do(t.Context(), id, engine.Command{Event: "work", Actor: "an"})))
		p.CheckAudit()
	}
}

func TestAdoptingCommuneLevelProcedureSkipsProvincialDepartmentInsteadOfFailing(t *testing.T) {
	p := virtualProvince(t)
	p.Load(`language: 1
district: department
calendar: weekdays
units: {planning: {title: Quy hoạch, level: province, officers: {quy: [officer]}}}
roles: {officer: planning}
`)
	p.Load(Replaced(commune("b"), "head: an,", "level: commune, head: an,"))
	table := decided("x", 1, "1/QĐ", "legal:", "level: commune\nlegal:")
	Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: []source.File{table}})))
	if got := p.runs("a") + "," + p.runs("b") + "," + p.runs("department"); got != "x1,x1," {
		t.Errorf("in force: %s", got)
	}
}

func TestStoreFailureNeverAdoptsVersionWithoutItsChildProcedure(t *testing.T) {
	whole := decided("whole", 2, "2/QĐ", "duty: Ký | Sign,", "duty: Ký | Sign, waits_for: child, opens: {part: {procedure: part}},",
		"title: Ký | Sign, to:", "title: Ký | Sign, after: all children, to:")
	p := virtualProvince(t)
	Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: []source.File{decided("whole", 1, "2/QĐ")}})))
	p.publish(decided("part", 1, "1/QĐ", "by: desk,", "by: parent,"))

	for call := 1; ; call++ {
		faulty := storetest.NewFaulty(p.Store)
		node := AnotherNode(t, faulty, nil)
		faulty.Inject(storetest.Fault{Op: "ListDefinitions", Call: call})
		_, err := admin.For(node.InDistrict("")).Adopt(t.Context(), admin.Adoption{Files: []source.File{whole}, Districts: []string{"a"}})
		if err == nil {
			t.Fatalf("the version was adopted when read %d failed", call)
		}
		if !faulty.Fired() {
			wantText(t, err.Error(), "would not be in force")
			return
		}
	}
}

func TestAdoptErrorNamesBothFilesThatDeclareSameProcedureVersion(t *testing.T) {
	p := virtualProvince(t)
	twice := &source.DuplicateError{Procedure: "letter", Version: 4, Files: [2]string{"one.yaml", "two.yaml"}}
	node := OpenCity(t, engine.Config{
		Store:      p.Store,
		Procedures: func(string) ([]byte, error) { return nil, twice },
		Calendars:  procedures.Calendar,
	})
	_, err := admin.For(node.InDistrict("")).Adopt(t.Context(), admin.Adoption{Procedure: "letter", Version: 4})
	if !errors.Is(err, errs.ErrInvalid) {
		t.Fatal(err)
	}
	wantText(t, err.Error(), "one.yaml and two.yaml both declare letter")
}

func TestDistrictNotUsingProcedureDoesNotBlockRolloutOfNewVersion(t *testing.T) {
	p := virtualProvince(t)
	p.Load("language: 1\ndistrict: police\ncalendar: weekdays\nunits: {post: {title: Post, officers: {son: [officer]}}}\nroles: {officer: post}")
	p.adopt(admin.Adoption{Version: 2})
	p.expect("a2 b2 c2")
}
