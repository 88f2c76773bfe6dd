package behaviour

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

var wrongName = engine.Command{Input: map[string]any{engine.KeyReason: "The name is misspelt"}}

// numbered returns a command whose input gives the result its official number.
func numbered(number string) engine.Command {
	return engine.Command{Input: map[string]any{"result_number": number}}
}

// sign takes the case from its first step to the clerk.
func (c *beesCase) sign() {
	c.T.Helper()
	for _, step := range [][2]string{{"cuc", "examine"}, {"dao", "consult"}, {"binh", "review"}, {"an", "sign"}} {
		c.do(step[0], step[1], engine.Command{})
	}
}

// signAnother opens another case at a time, and takes it to the clerk.
func (c *beesCase) signAnother(at time.Time) *beesCase {
	c.T.Helper()
	opening := engine.Opening{Procedure: "bees", Command: engine.Command{Actor: "dao", At: at}}
	opened, err := c.OpenCase(c.T.Context(), opening)
	testcity.Must(c.T, err)

	other := &beesCase{City: c.City, id: opened.Number, now: at}
	other.sign()
	return other
}

// seal sends the clerk's transition "seal", which stamps the result, and returns its error.
func (c *beesCase) seal(cmd engine.Command) error {
	cmd.Actor = "em"
	cmd.Event = "seal"
	cmd.At = c.now
	return testcity.ErrOf(c.Do(c.T.Context(), c.id, cmd))
}

func TestReissuingWrongResultSendsCaseBackWithNewDueDate(t *testing.T) {
	c := openBees(t, beesFile)
	firstDue := *c.read().Result.RunningDue()
	c.sign()
	c.do("em", "seal", numbered("7/GP"))

	c.now = c.now.AddDate(0, 0, 7)
	v := c.do("dao", "reissue", wrongName)
	if v.State != "examine" || testcity.Deref(v.Assignee.Officer) != "cuc" {
		t.Errorf("the case is in %s with %s", v.State, v.Assignee.Label())
	}
	if v.Resolved != nil || v.Decided != nil || !testcity.Deref(v.Result.RunningDue()).Equal(firstDue.AddDate(0, 0, 7)) {
		t.Errorf("the case was settled %v and decided %v, and is due %v", v.Resolved, v.Decided, v.Result.RunningDue())
	}

	c.now = c.now.Add(time.Hour)
	c.sign()
	v = c.do("em", "seal", numbered("7/GP"))
	if !testcity.Deref(v.Resolved).Equal(c.now) || !testcity.Deref(v.Decided).Equal(c.now) {
		t.Errorf("the case was settled %v and decided %v", v.Resolved, v.Decided)
	}
	if len(v.Findings) > 0 {
		t.Errorf("the findings are %+v", v.Findings)
	}
	c.CheckAudit()
}

func TestApplicantCannotDownloadOldResultOnceReissueStarts(t *testing.T) {
	c := openBeesWith(t, beesFile+"online: true\n", new(memory.Attachments))
	portal := &view.Service{Name: "portal", Procedures: []string{"bees"}, ForApplicants: true}
	keeper := applicant.WithLogin(c.Engine, portal, "keeper")
	filed, err := keeper.Apply(t.Context(), applicant.Application{District: "ward", Procedure: "bees"})
	testcity.Must(t, err)
	c.id = c.CaseOf("ward", filed.Number).ID
	c.do("dao", "accept", engine.Command{})

	wantOffered := func(when string, want int) {
		t.Helper()
		seen := seenBy(t, keeper, filed.Number)
		files := slices.DeleteFunc(seen.Papers, func(p applicant.Paper) bool { return p.Kind != applicant.FileKind })
		if isReady := seen.Status == applicant.Ready; len(files) != want || isReady != (want > 0) {
			t.Errorf("%s, the applicant has %+v, and the case is %s", when, files, seen.Status)
		}
	}
	issue := func(text string) {
		file, err := c.Upload(t.Context(), strings.NewReader(text))
		testcity.Must(t, err)
		c.sign()
		c.do("em", "seal", engine.Command{Input: map[string]any{"signed": file.ID}})
	}

	issue("A licence for Hao")
	wantOffered("after the first result", 1)
	c.do("dao", "reissue", wrongName)
	wantOffered("after the reissue", 0)
	issue("A licence for Hoa")
	wantOffered("after the second result", 1)
}

func TestReissuedResultRequiresFileAndNumberToBeEnteredAgain(t *testing.T) {
	c := openBees(t, beesFile)
	complete := numbered("7/GP")
	complete.Input["signed"] = engine.OnPaper
	c.sign()
	c.do("em", "seal", complete)
	c.do("dao", "reissue", wrongName)
	c.sign()

	for want, cmd := range map[string]engine.Command{
		"result_number signed": {},
		"result_number":        {Input: map[string]any{"signed": engine.OnPaper}},
		"signed":               numbered("7/GP"),
	} {
		refused, ok := errors.AsType[*errs.RefusedError](c.seal(cmd))
		if !ok || strings.Join(refused.Detail.Names, " ") != want {
			t.Fatalf("without %s, the move gave %v", want, refused)
		}
	}

	draft := engine.Command{Event: "seal"}
	doc, err := c.AsOfficer("ward", "em").Options(t.Context(), c.id, draft)
	testcity.Must(t, err)
	for _, field := range doc.Options[0].Form {
		if !field.Required {
			t.Errorf("the form has %+v", field)
		}
	}

	testcity.Must(t, c.seal(complete))
	c.CheckAudit()
}

func TestReissueCannotReuseFileOfWithdrawnResult(t *testing.T) {
	// Here the signer files the licence, and a later transition issues it.
	c := openBeesWith(t, `language: 1
procedure: bees
version: 1
title: Bees
legal: {basis: [Bylaw 1]}
roles: {one_stop: Desk, signer: Signer, clerk: Clerk}
documents: {licence: Licence}
open: {title: Receive, by: one_stop, to: sign}
states:
  sign: {owner: signer, duty: Sign, within: 1 ngày, transitions: {sign: {title: Sign, needs: ["licence?"], to: seal}}}
  seal:
    owner: clerk
    duty: Seal
    within: 1 ngày
    transitions:
      seal: {title: Seal, issues: [result, licence], to: collect}
      back: {title: Send back, needs: [reason], sends_back: true, to: sign}
  collect:
    owner: one_stop
    duty: Hand over
    waits_for: applicant
    within: At any time
    transitions:
      give: {title: Hand over, to: done}
      reissue: {title: Reissue, needs: [reason], sends_back: true, to: sign}
  done: {title: Done, outcome: done}
`, new(memory.Attachments))
	signFile := func(text string) {
		file, err := c.Upload(t.Context(), strings.NewReader(text))
		testcity.Must(t, err)
		c.do("an", "sign", engine.Command{Input: map[string]any{"licence": file.ID}})
	}

	signFile("A licence for Hao")
	c.do("em", "seal", engine.Command{})
	c.do("dao", "reissue", wrongName)
	c.do("an", "sign", engine.Command{})
	if code := testcity.RefusalCode(c.seal(engine.Command{})); code != "needs" {
		t.Fatalf("issuing the old file gave %q", code)
	}

	c.do("em", "back", wrongName)
	signFile("A licence for Hoa")
	testcity.Must(t, c.seal(engine.Command{}))
	c.CheckAudit()
}

func TestTakingBackReissueRestoresOriginalResult(t *testing.T) {
	c := openBees(t, beesFile)
	c.sign()
	settled := *c.do("em", "seal", engine.Command{}).Resolved

	c.now = c.now.Add(time.Hour)
	c.do("dao", "reissue", wrongName)
	v := c.do("dao", journal.EventTakeBack, engine.Command{})
	if !testcity.Deref(v.Resolved).Equal(settled) || len(v.Findings) > 0 {
		t.Errorf("the case was settled %v, and has the findings %+v", v.Resolved, v.Findings)
	}
}

func TestRefusalSlipDoesNotShowDocumentNumberOfWithdrawnResult(t *testing.T) {
	for _, want := range []string{"", "3/TB"} {
		c := openBees(t, beesFile)
		c.sign()
		c.do("em", "seal", numbered("7/GP"))
		c.do("dao", "reissue", wrongName)
		c.do("cuc", "propose_refusal", wrongName)
		c.do("an", "sign_refusal", engine.Command{})

		checkpoint := engine.Command{Input: map[string]any{engine.KeyReason: "Too near a school"}}
		if want != "" {
			checkpoint.Input["result_number"] = want
		}
		c.do("em", "seal_refusal", checkpoint)

		slip, err := c.Slip(t.Context(), engine.SlipQuery{Case: c.id, Kind: view.SlipRefusal})
		testcity.Must(t, err)
		if slip.ResultNumber != want {
			t.Errorf("the refusal has the number %q, want %q", slip.ResultNumber, want)
		}

		logbook, err := c.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipLogbook, From: calendar.DateOf(2026, 3, 1), Until: calendar.DateOf(2026, 4, 1)})
		testcity.Must(t, err)
		notes := strings.Join(logbook.Cases[0].Notes, "; ")
		if !strings.Contains(notes, "Số đã thu hồi: 7/GP") || !strings.Contains(notes, want) {
			t.Errorf("the logbook notes %q, want the number %q, and 7/GP as withdrawn", notes, want)
		}
	}
}

func TestDuplicateResultNumberIsRefusedUnlessOfficerGivesReason(t *testing.T) {
	first := openBees(t, beesFile)
	first.sign()
	checkpointFirst := numbered("7/QĐ-UBND")
	checkpointFirst.ID = "first"
	testcity.Must(t, first.seal(checkpointFirst))

	second := first.signAnother(first.now)
	refused, ok := errors.AsType[*errs.RefusedError](second.seal(numbered(" 7 / qđ-ubnd")))
	if !ok || refused.Detail.Code != casefile.CodeNumberTaken || refused.Detail.Args["case"] != first.id {
		t.Fatalf("the second use gave %v", refused)
	}

	shared := numbered("7/QĐ-UBND")
	shared.Input[engine.KeyReason] = "One decision for both"
	testcity.Must(t, second.seal(shared))
	testcity.Must(t, first.seal(checkpointFirst)) // a retry

	// A reissued result keeps its number without another reason.
	first.do("dao", "reissue", wrongName)
	first.sign()
	testcity.Must(t, first.seal(numbered("7/QĐ-UBND")))

	if found := first.FindCases("ward", view.Query{Text: "7/QĐ-UBND"}); len(found) != 2 {
		t.Errorf("a search for the number finds %d cases", len(found))
	}
	first.CheckAudit()
}

func TestResultNumberFormAsksForReasonOnlyIfNumberIsAlreadyUsed(t *testing.T) {
	first := openBees(t, beesFile)
	first.sign()
	testcity.Must(t, first.seal(numbered("7/GP")))
	second := first.signAnother(first.now)

	for number, isTaken := range map[string]bool{"7/GP": true, "7/G": false, "17/GP": false} {
		draft := numbered(number)
		draft.Event = "seal"
		doc, err := first.AsOfficer("ward", "em").Options(t.Context(), second.id, draft)
		testcity.Must(t, err)

		option := doc.Options[0]
		isReason := func(f view.FormField) bool { return f.Name == engine.KeyReason }
		if option.Possible == isTaken || slices.ContainsFunc(option.Form, isReason) != isTaken {
			t.Errorf("with %s, the option is %+v", number, option)
		}
	}
}

func TestResultNumberIsReusableAfterCorrectionOrInNextYear(t *testing.T) {
	first := openBees(t, beesFile)
	first.sign()
	testcity.Must(t, first.seal(numbered("7/GP")))

	correction := numbered("8/GP")
	correction.Input[engine.KeyReason] = "A slip"
	first.do("dao", engine.Correct, correction)
	first.do("an", engine.Confirm, engine.Command{})

	second := first.signAnother(first.now)
	if code := testcity.RefusalCode(second.seal(numbered("8/GP"))); code != "number_taken" {
		t.Errorf("the corrected number gave %q", code)
	}
	testcity.Must(t, second.seal(numbered("7/GP")))

	nextYear := first.signAnother(first.now.AddDate(1, 0, 0))
	testcity.Must(t, nextYear.seal(numbered("7/GP")))
}

func TestResultNumberCheckIgnoresCasesHiddenFromCaller(t *testing.T) {
	first := openBees(t, beesFile+"confidential: true\n")
	first.sign()
	testcity.Must(t, first.seal(numbered("7/GP")))

	// Lan joins after the first case has left the clerks, and so is none of its readers.
	_, err := first.TryLoad(testcity.Replaced(beesWard, "em: [clerk]", "em: [clerk], lan: [clerk]"), admin.LoadOptions{})
	testcity.Must(t, err)
	second := first.signAnother(first.now.Add(time.Hour))
	checkpoint := numbered("7/GP")
	checkpoint.Event = "seal"

	_, err = first.AsOfficer("ward", "em").Do(t.Context(), second.id, checkpoint)
	if code := testcity.RefusalCode(err); code != "number_taken" {
		t.Errorf("a reader of the first case got %v", err)
	}
	_, err = first.AsOfficer("ward", "lan").Do(t.Context(), second.id, checkpoint)
	testcity.Must(t, err)
}

func TestDuplicateResultNumberIsRefusedAcrossMergedDistricts(t *testing.T) {
	first := openBees(t, beesFile)
	first.sign()
	testcity.Must(t, first.seal(numbered("7/GP")))
	inherited := first.signAnother(first.now)

	first.Load(testcity.Replaced(beesWard, "district: ward", "district: town\ncontinues: [ward]"))
	first.Client = first.InDistrict("town")
	opened := first.signAnother(first.now.Add(time.Hour))
	inherited.now = opened.now
	if code := testcity.RefusalCode(opened.seal(numbered("7/GP"))); code != "number_taken" {
		t.Fatalf("a number from before the merger gave %q", code)
	}

	testcity.Must(t, opened.seal(numbered("8/GP")))
	if code := testcity.RefusalCode(inherited.seal(numbered("8/GP"))); code != "number_taken" {
		t.Errorf("in a case from before the merger, a later number gave %q", code)
	}
}

func TestCorrectionWarnsOfDuplicateResultNumber(t *testing.T) {
	first := openBees(t, beesFile)
	first.sign()
	testcity.Must(t, first.seal(numbered("7/GP")))
	second := first.signAnother(first.now)
	testcity.Must(t, second.seal(numbered("8/GP")))

	wantWarning := func(officer string, cmd engine.Command, want bool) {
		t.Helper()
		doc, err := first.AsOfficer("ward", officer).Options(t.Context(), second.id, cmd)
		testcity.Must(t, err)
		if text := doc.Options[0].Preview.String(); strings.Contains(text, first.id) != want {
			t.Errorf("the preview of %s %v is %q", cmd.Event, cmd.Input, text)
		}
	}

	wantWarning("dao", because(engine.Correct, "", time.Time{}, "result_number", "9/GP"), false)
	correction := because(engine.Correct, "", time.Time{}, "result_number", "7/GP")
	wantWarning("dao", correction, true)
	second.do("dao", engine.Correct, correction)
	wantWarning("an", engine.Command{Event: engine.Confirm}, true)
}
