package admin_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

const standardOwner = `language: 1
district: province
calendar: weekdays
units: {office: {title: Office, level: province, officers: {van: [administrator]}}}
roles: {administrator: office}
wards:
  units:
    desk: {title: Desk, level: commune}
  roles: {desk: desk, boss: desk, administrator: desk}
`

const threeDayWeek = `sessions: [{days: mon-wed, hours: ["08:00-12:00", "13:00-17:00"]}]` + "\n"

func followingWard(name string) string {
	return "language: 1\ndistrict: " + name + `
province: province
units:
  desk: {head: an, officers: {an: [desk], chi: [boss], quan: [administrator]}}
`
}

// newStandard returns a province whose members a and b run version 1 of the letter. Versions 2 and 3 are published.
func newStandard(t *testing.T) (testProvince, *storetest.Faulty) {
	db := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	p := nodeOn(t, db)
	p.skipTo(0)
	p.publish(letterFile(1, "boss"), letterFile(2, "boss"), letterFile(3, "boss"))
	p.Load(standardOwner)
	p.Load(followingWard("a"))
	p.adopt(admin.Adoption{Version: 1})
	p.Load(followingWard("b"))
	return p, db
}

func nodeOn(t *testing.T, db store.Store) testProvince {
	p := testProvince{AnotherNode(t, db, nil)}
	p.Client = p.InDistrict("")
	return p
}

// sleepUntil moves the clock to a day, without any background work.
func (p testProvince) sleepUntil(day int) {
	Must(p.T, p.Store.Advance(p.T.Context(), Monday.AddDate(0, 0, day)))
}

// expectLetter opens a case, and checks its version and the day on which its first step is due.
func (p testProvince) expectLetter(ward string, version, dueDay int) {
	p.T.Helper()
	opening := engine.Opening{Procedure: "letter", Command: engine.Command{Actor: "an"}}
	opened, err := p.InDistrict(ward).OpenCase(p.T.Context(), opening)
	Must(p.T, err)

	row := p.Row(ward, opened.Case)
	if due := row.StepTimer.Due.Format(time.DateOnly); row.Version != version || due != dayAfter(dueDay).String() {
		p.T.Errorf("%s: version %d, due on %s; want version %d, due on %s", ward, row.Version, due, version, dayAfter(dueDay))
	}
}

func (p testProvince) positionOf(district string) int64 {
	found, err := p.Store.Districts(p.T.Context(), district)
	Must(p.T, err)
	return found[0].ConfigLog
}

func TestNewWardRunsProvincesProceduresAndItsSingleDistrictBackupPassesAudit(t *testing.T) {
	p, _ := newStandard(t)
	p.expectLetter("b", 1, 11)

	exported, err := admin.For(p.InDistrict("b")).DistrictFile(t.Context())
	Must(t, err)
	for _, file := range []string{exported.File, followingWard("b"), standardOwner} {
		if loaded := p.Load(file); loaded.Records != 0 || len(loaded.Warnings) != 0 {
			t.Errorf("loading again gives %+v for:\n%s", loaded, file)
		}
	}

	alone := testProvince{p.MustBackUp(backup.Options{District: "b"})}
	alone.expectLetter("b", 1, 11)
	alone.Load(edited(followingWard("b"), "chi:", "cam:"))
	alone.CheckAudit()
}

func TestProcedureVersionPilotedInOneWardCanBeRolledOutToAllAndWithdrawnOnlyFromAll(t *testing.T) {
	p, _ := newStandard(t)
	p.adopt(admin.Adoption{Version: 2, Districts: []string{"a"}})
	p.Load(followingWard("m") + "continues: [a]\n")
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(2)})
	p.expect("b1 m2")

	restored := nodeOn(t, p.MustBackUp(backup.Options{}).Store)
	for _, node := range []testProvince{p, restored} {
		node.skipTo(2)
		node.expect("b2 m2")
	}

	inOneWard := admin.Adoption{Procedure: "letter", Version: 2, Withdraw: true, Districts: []string{"b"}}
	wantText(t, fmt.Sprint(ErrOf(admin.For(p.Client).Adopt(t.Context(), inOneWard))), "withdrawn only from all wards")
	p.adopt(admin.Adoption{Version: 2, Withdraw: true})
	p.expect("b1 m1")
	p.CheckAudit()
}

func TestWardFileCannotOverrideSettingsDefinedByProvinceConfig(t *testing.T) {
	p, _ := newStandard(t)
	const annex = "  annex: {title: Annex, officers: {em: [boss]}}\n"
	for _, ward := range []string{followingWard("a"), followingWard("new")} {
		for key, file := range map[string]string{
			"calendar":   ward + "calendar: weekdays\n",
			"procedures": ward + "procedures: [letter]\n",
			"boss":       ward + annex + "roles: {boss: annex}\n",
			"head@boss":  ward + annex + "roles: {head@boss: annex}\n",
			"level":      edited(ward, "head:", "level: province, head:") + "  hall: {title: Hall, level: commune}\n",
		} {
			wantText(t, fmt.Sprint(ErrOf(p.TryLoad(file, admin.LoadOptions{}))), "the province sets the key "+key+" ")
		}
	}

	_, err := admin.For(p.AsOfficer("a", "quan")).Adopt(t.Context(), admin.Adoption{Procedure: "letter", Version: 2})
	if !errors.Is(err, errs.ErrDenied) {
		t.Errorf("an adoption by the ward = %v, want ErrDenied", err)
	}
}

func TestProvinceLevelProcedureRunsInDepartmentsButNotInWards(t *testing.T) {
	p, _ := newStandard(t)
	for _, name := range []string{"land", "tax"} {
		p.Load(edited(followingWard(name), "head:", "title: Desk, level: province, head:") + "roles: {desk: desk, boss: desk}\n")
	}
	for i, named := range [][]string{{"a", "land"}, nil} {
		file := decided("x", i+1, "1/QĐ", "legal:", "level: province\nlegal:")
		Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), admin.Adoption{Files: []source.File{file}, Districts: named})))
	}

	if got := p.runs("a") + "," + p.runs("land") + "," + p.runs("tax"); got != ",x2," {
		t.Errorf("in force: %s", got)
	}
	p.expect("a1 b1")
}

func TestProvinceConfigMustMapEveryProcedureRoleToUnitEvenIfUnstaffed(t *testing.T) {
	p, _ := newStandard(t)
	adoption := admin.Adoption{Files: []source.File{letterFile(4, "chair")}}
	doc, err := admin.For(p.Client).Adopt(t.Context(), adoption)
	if !errors.Is(err, errs.ErrInvalid) || len(doc.Unbound) != 1 || doc.Unbound[0].Role != "chair" {
		t.Fatalf("Adopt = %+v, %v; want the chair to be unbound", doc, err)
	}

	adoption.Bindings = map[string][]string{"chair": {"desk"}}
	Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), adoption)))
	p.expect("a4 b4")

	withoutWards, _, _ := strings.Cut(standardOwner, "wards:")
	for file, why := range map[string]string{standardOwner: "needs the role “chair”", withoutWards: "must keep the key “wards”"} {
		wantText(t, fmt.Sprint(ErrOf(p.TryLoad(file, admin.LoadOptions{}))), why)
	}
}

func TestOfficersAndCasesMoveToSuccessorWhenProvinceConfigReplacesUnit(t *testing.T) {
	p, _ := newStandard(t)
	p.file("a")
	p.Load(edited(standardOwner, "desk: {title: Desk,", "centre: {title: Centre, succeeds: [desk],", ": desk", ": centre"))

	row := p.Rows("a")[0]
	if row.Assignee.Unit != "centre" {
		t.Errorf("the holder is %+v, want the centre", row.Assignee)
	}
	Must(t, ErrOf(p.AsOfficer("a", "an").Do(t.Context(), row.ID, engine.Command{Event: "pass"})))
	p.CheckAudit()
}

func TestScheduledAdoptionAndWithdrawalTakeEffectWithoutBackgroundJob(t *testing.T) {
	p, db := newStandard(t)
	other := nodeOn(t, db)
	other.expectLetter("a", 1, 11)
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(1)})
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(2), Withdraw: true})

	p.sleepUntil(1)
	other.expectLetter("a", 2, 11)
	p.sleepUntil(2)
	other.expectLetter("a", 1, 15)
	other.expectLetter("b", 1, 15)
	p.CheckAudit()
}

func TestWardCatchingUpOnProvinceConfigKeepsOriginalChangeDatesAndAuthors(t *testing.T) {
	p, db := newStandard(t)
	p.file("b")
	van := admin.For(p.AsOfficer("province", "van"))
	db.Inject(storetest.Fault{District: "b"})
	p.Load(standardOwner + threeDayWeek)
	for day := 1; day <= 2; day++ {
		p.sleepUntil(day)
		Must(t, ErrOf(van.Adopt(t.Context(), admin.Adoption{Procedure: "letter", Version: day + 1})))
	}
	p.sleepUntil(4)
	db.Inject(storetest.Fault{})

	for _, ward := range []string{"a", "b"} {
		opened, err := p.InDistrict(ward).OpenCase(t.Context(), engine.Opening{
			Procedure: "letter", Received: dayAfter(1).String() + " 16:00",
			Command: engine.Command{Actor: "an", Input: map[string]any{engine.KeyReason: "Power cut"}},
		})
		Must(t, err)
		cal, err := p.InDistrict(ward).Calendar(t.Context(), "")
		Must(t, err)
		if version := p.Row(ward, opened.Case).Version; version != 2 || cal.Hours(dayAfter(3)) != nil {
			t.Errorf("%s: version %d, hours on Thursday %v; want version 2 and none", ward, version, cal.Hours(dayAfter(3)))
		}
	}

	history, err := admin.For(p.InDistrict("b")).DistrictHistory(t.Context())
	Must(t, err)
	if version := history.Changes[len(history.Changes)-2]; version.By != "province:van" {
		t.Errorf("the last version was recorded as %+v, want it by province:van", version)
	}
	p.MustBackUp(backup.Options{District: "b"}).CheckAudit()
}

func TestCaseTransferredToOutOfSyncWardGetsDueDateFromProvincesCurrentHours(t *testing.T) {
	p, db := newStandard(t)
	db.Inject(storetest.Fault{District: "b"})
	p.Load(standardOwner + threeDayWeek)
	p.sleepUntil(1)
	db.Inject(storetest.Fault{})

	sender := p.AsOfficer("a", "an")
	opened, err := sender.OpenCase(t.Context(), engine.Opening{Procedure: "letter"})
	Must(t, err)
	transfer := engine.Command{Event: engine.Transfer, Input: map[string]any{"district": "b", engine.KeyReason: "Not ours"}}
	Must(t, ErrOf(sender.Do(t.Context(), opened.Case, transfer)))
	p.skipTo(2)

	// Nine working days are three weeks of three days.
	successor := p.Row("b", p.Row("a", opened.Case).TransferredTo.Case)
	if due := successor.StepTimer.Due.Format(time.DateOnly); due != dayAfter(22).String() {
		t.Errorf("the successor is due on %s, want %s", due, dayAfter(22))
	}
	p.CheckAudit()
}

// enquiry opens a letter as its child, in another office.
const enquiry = `language: 1
procedure: enquiry
version: 1
title: Enquiry
legal: {basis: [Law]}
roles: {desk: Desk, writer: Writer}
open: {title: File, by: desk, to: wait}
states:
  wait:
    owner: desk
    duty: Await the letter
    waits_for: child
    within: 20 working days
    opens: {letter: {procedure: letter, at: writer}}
    transitions: {answered: {title: Answered, after: all children, to: done}}
  done: {title: Done, outcome: done}
`

func TestChildCaseInWardBackFromOutageUsesProvincesCurrentProcedureVersion(t *testing.T) {
	p, db := newStandard(t)
	for _, version := range []int{4, 5} {
		file := letterFile(version, "boss")
		file.Text = []byte(edited(string(file.Text), "by: desk", "by: parent"))
		p.publish(file)
	}
	p.adopt(admin.Adoption{Version: 4})
	p.publish(source.File{Name: "enquiry.yaml", Text: []byte(enquiry)})
	p.Load(edited(commune("asker"), "boss: desk", `writer: "b:desk"`, "[letter]", "[enquiry]"))
	p.Load(followingWard("b") + "answers: [asker]\n")
	p.adopt(admin.Adoption{Version: 5, On: dayAfter(1)})

	db.Inject(storetest.Fault{District: "b"})
	p.sleepUntil(1)
	opened, err := p.AsOfficer("asker", "an").OpenCase(t.Context(), engine.Opening{Procedure: "enquiry"})
	Must(t, err)
	p.sleepUntil(2)
	db.Inject(storetest.Fault{})

	// The request arrives before any background work has reconciled the ward.
	request := &scheduler.Message{From: record.CaseKey("asker", opened.Case), Entry: apicall.Unwrap(opened)}
	Must(t, ErrOf(apicall.Unwrap(p.Engine).Node.Scheduler.Relay().Deliver(t.Context(), request)))

	if child := p.Row("b", apicall.Unwrap(opened).ChildRequests[0].ID); child.Version != 5 {
		t.Errorf("the child has version %d, want 5", child.Version)
	}
	p.skipTo(3)
	p.CheckAudit()
}

func TestChangingProvinceOfficeHoursKeepsWardsOwnPastOfficeHours(t *testing.T) {
	p, _ := newStandard(t)
	p.Load(followingWard("a") + threeDayWeek)
	p.skipTo(7)
	p.Load(followingWard("a"))
	p.skipTo(14)
	p.Load(standardOwner + threeDayWeek)

	cal, err := p.InDistrict("a").Calendar(t.Context(), "")
	Must(t, err)
	for thursday, want := range map[int]bool{-4: true, 3: false, 10: true, 17: false} {
		if isOpen := cal.Hours(dayAfter(thursday)) != nil; isOpen != want {
			t.Errorf("day %d is open: %t, want %t", thursday, isOpen, want)
		}
	}
}

func TestWardsGetCalendarAdoptedByProvinceAndKeepOwnDaysOff(t *testing.T) {
	p, _ := newStandard(t)
	p.Load(followingWard("a") + `closures: [{date: "2026-03-04", title: Storm}]`)
	p.adopt(admin.Adoption{Calendar: stormCalendar(t), On: dayAfter(1)})
	p.expectLetter("b", 1, 11)
	p.skipTo(1)
	p.Load(standardOwner)
	p.expectLetter("a", 1, 16)
	p.expectLetter("b", 1, 15)
	p.CheckAudit()
}

func TestBackgroundJobCompletesInterruptedProcedureRollout(t *testing.T) {
	for call := 2; call <= 4; call++ { // the first call changes the standard
		p, db := newStandard(t)
		db.Inject(storetest.Fault{Op: "Append", Call: call, Persistent: true})
		if doc := p.adopt(admin.Adoption{Version: 2}); doc.Districts[1].Status != admin.EffectBehind {
			t.Errorf("call %d: %+v, want b to be behind", call, doc.Districts)
		}
		p.expectLetter("b", 1, 11)

		db.Inject(storetest.Fault{})
		Must(t, nodeOn(t, db).RunOnce(t.Context()))
		p.expect("a2 b2")
		p.CheckAudit()
	}
}

func TestNodesSyncingProvinceConfigAtOnceWriteOnlyOneCopyToWard(t *testing.T) {
	p, db := newStandard(t)
	p.adopt(admin.Adoption{Version: 2, On: dayAfter(1)})
	p.sleepUntil(1)
	before := p.positionOf("a")

	nodes := []testProvince{p, nodeOn(t, db), nodeOn(t, db), nodeOn(t, db)}
	_, failures := Together(len(nodes), func(i int) (engine.Result, error) {
		return engine.Result{}, nodes[i].RunOnce(t.Context())
	})
	Must(t, errors.Join(failures...))
	if added := p.positionOf("a") - before; added != 2 {
		t.Errorf("%d records were added, want the version and the copy", added)
	}
}

func TestWardOpensCasesPromptlyWhileProvinceStorageHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, db := newStandard(t)
		db.Inject(storetest.Fault{District: "province", Hang: true})
		began := time.Now()
		for range 5 {
			p.expectLetter("a", 1, 11)
		}
		if waited := time.Since(began); waited > time.Second {
			t.Errorf("five openings took %v, want one wait of a second", waited)
		}
	})
}

func TestProvinceConfigIsReadWhenOpeningCaseButNotOnTransitions(t *testing.T) {
	p, db := newStandard(t)
	p.Load(commune("lone"))
	other := nodeOn(t, db)
	calls := func(node testProvince, ward string) (opening, transition []string) {
		clerk := node.AsOfficer(ward, "an")
		for range 2 { // the first round fills the caches
			db.Inject(storetest.Fault{})
			opened, err := clerk.OpenCase(t.Context(), engine.Opening{Procedure: "letter"})
			Must(t, err)
			opening = db.Calls()

			db.Inject(storetest.Fault{})
			Must(t, ErrOf(clerk.Do(t.Context(), opened.Case, engine.Command{Event: "pass"})))
			transition = db.Calls()
		}
		return opening, transition
	}

	for _, node := range []testProvince{p, other} {
		loneOpening, loneTransition := calls(node, "lone")
		opening, transition := calls(node, "a")
		if len(opening) != len(loneOpening)+1 || !slices.Equal(transition, loneTransition) {
			t.Errorf("a member calls %v and %v, and an independent ward %v and %v", opening, transition, loneOpening, loneTransition)
		}
	}
}
