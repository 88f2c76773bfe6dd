package behaviour

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
)

const boothProcedure = `language: 1
procedure: booth
version: 1
title: Booth
legal: {basis: [Law]}
roles: {one_stop: Desk}
data:
  name: {type: string, personal: true, title: Name}
  number: {type: personal_number, personal: true, title: Number}
documents: {plan: Plan, photo: Photo}
timers: {legal: {title: Limit, basis: [Law], within: 4 working days}}
open: {title: Submit, by: [one_stop], needs: [name, "number?", "plan?"], issues: receipt, to: check}
states:
  check:
    owner: one_stop
    duty: Check
    within: 4 working days
    transitions:
      add: {title: Add, needs: ["plan?", "photo?"]}
      sign: {title: Sign, issues: result, to: done}
      refuse: {title: Refuse, needs: [reason], issues: refusal, to: refused}
      withdraw: {title: Withdraw, needs: [reason], to: withdrawn}
      not_competent: {title: Not ours, needs: [reason], to: sent}
      lapse: {title: Lapse, after: expiry, to: lapsed}
  done: {title: Issued, outcome: done}
  refused: {title: Refused, outcome: refused}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
  sent: {title: Sent on, outcome: transferred}
  lapsed: {title: Lapsed, outcome: lapsed}
`

var vendor = filer{id: "login-7", number: "001090012345", name: "Hà Văn Tư"}

// booths has the wards east, west and hill of the province north, and the ward far of another.
type booths struct {
	*City
	faulty *storetest.Faulty
}

func newBooths(t *testing.T, text string) booths {
	s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := AnotherNode(t, s, nil)
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	for _, ward := range []string{"east", "west", "hill", "far"} {
		file := Replaced(officeFile(ward, "commune"), "officers: {mai:", "head: mai, officers: {mai:")
		if ward == "far" {
			file = Replaced(file, "north", "south")
		}
		c.Load(file)
		adoptIn(c, ward, text)
	}
	Must(t, c.Advance(t.Context(), Monday))
	return booths{c, s}
}

func (f filer) booth() engine.Opening {
	o := f.opening()
	o.Procedure, o.Actor = "booth", "mai"
	return o
}

// open opens a case, and checks that the earlier cases in its case chain belong to the districts in chain, which are
// separated by spaces.
func (k booths) open(ward string, o engine.Opening, chain string) engine.Result {
	k.T.Helper()
	opened, err := k.InDistrict(ward).OpenCase(k.T.Context(), o)
	Must(k.T, err)
	var districts []string
	for _, earlier := range entryOf(opened).Opening.Predecessor.EarlierCases {
		districts = append(districts, earlier.District)
	}
	if got := strings.Join(districts, " "); got != chain {
		k.T.Errorf("the trail of %s is %q, want %q", opened.Number, got, chain)
	}
	return opened
}

// do sends a command to the case of an earlier result, an hour after that result. It then delivers the messages between
// cases.
func (k booths) do(of engine.Result, event string, input map[string]any) engine.Result {
	k.T.Helper()
	cmd := engine.Command{Event: event, Actor: "mai", Input: input, At: of.At.Add(time.Hour)}
	done, err := k.InDistrict(of.District).Do(k.T.Context(), of.Case, cmd)
	Must(k.T, err)
	Must(k.T, k.RunOnce(k.T.Context()))
	return done
}

func (k booths) refusedInEast() engine.Result {
	return k.do(k.open("east", vendor.booth(), ""), "refuse", anyReason)
}

func TestRefiledCaseCannotBeReopenedUntilRefilingIsVoided(t *testing.T) {
	k := newBooths(t, boothProcedure)
	withdrawn := k.do(k.open("east", vendor.booth(), ""), "withdraw", anyReason)
	reopen := engine.Command{Event: engine.Reopen, Actor: "mai", Input: anyReason}
	refiling := vendor.booth()
	refiling.Follows = withdrawn.Case
	mistake := k.open("east", refiling, "east")
	if _, err := k.InDistrict("east").Do(t.Context(), withdrawn.Case, reopen); RefusalCode(err) == "" {
		t.Errorf("reopening a continued case: %v", err)
	}

	correct := func(of engine.Result, event string) {
		if entryOf(k.do(of, event, anyReason)).Kind == journal.CorrectionRequested {
			confirm := engine.Command{Event: engine.Confirm, Actor: "son"}
			Must(t, ErrOf(k.InDistrict(of.District).Do(t.Context(), of.Case, confirm)))
		}
	}
	correct(mistake, engine.Void)
	correct(withdrawn, engine.Reopen)
}

func TestOpeningCaseSucceedsWhileAnotherDistrictIsDown(t *testing.T) {
	for _, down := range []string{"north", "east"} {
		k := newBooths(t, boothProcedure)
		k.refusedInEast()
		k.faulty.Inject(storetest.Fault{District: down})
		k.open("west", vendor.booth(), "")
	}
}

func TestAnErasureNamesTheDistrictsThatStillHoldATransferredCopy(t *testing.T) {
	k := newBooths(t, boothProcedure)
	way := []engine.Result{k.open("east", vendor.booth(), "")}
	for i, ward := range []string{"west", "hill"} {
		sent := k.do(way[i], engine.Transfer, map[string]any{"district": ward, engine.KeyReason: "Not ours"})
		way = append(way, engine.Result{District: ward, Case: entryOf(sent).TransferredTo.Case, At: sent.At})
	}
	k.do(way[2], "refuse", anyReason)

	erasure := Erasure(engine.ActorApplicant)
	erasure.Actor = "mai"
	for _, step := range []struct {
		of      engine.Result
		remains string
	}{{way[1], "east, hill"}, {way[0], "hill"}, {way[2], ""}} {
		ward := k.InDistrict(step.of.District).InLanguage("en")
		erased, err := ward.Do(t.Context(), step.of.Case, erasure)
		Must(t, err)
		answer, err := ward.Describe(t.Context(), erased)
		Must(t, err)
		if shown := k.CaseOf(erased.District, erased.Case).CopiesAt; strings.Join(shown, ", ") != step.remains {
			t.Errorf("the case in %s shows copies at %q, want %q", erased.District, shown, step.remains)
		}
		_, rest, _ := strings.Cut(*answer.Warning, "a copy of its data remains at ")
		if named, _, _ := strings.Cut(rest, ";"); named != step.remains {
			t.Errorf("%s is told %q, want %q", step.of.District, *answer.Warning, step.remains)
		}
	}
	k.CheckAudit()
}

func TestErasedVoidedCaseListsDistrictsHoldingCopiesOfItsReplacement(t *testing.T) {
	k := newBooths(t, boothProcedure)
	voided := k.do(k.open("east", vendor.booth(), ""), engine.Void, anyReason)
	Must(t, ErrOf(k.InDistrict("east").Do(t.Context(), voided.Case, engine.Command{Event: engine.Confirm, Actor: "son"})))
	replacement := vendor.booth()
	replacement.Follows = voided.Case
	k.do(k.open("east", replacement, ""), engine.Transfer, map[string]any{"district": "west", engine.KeyReason: "Not ours"})

	erasure := Erasure(engine.ActorApplicant)
	erasure.Actor = "mai"
	Must(t, ErrOf(k.InDistrict("east").Do(t.Context(), voided.Case, erasure)))
	if shown := strings.Join(k.CaseOf("east", voided.Case).CopiesAt, ", "); shown != "east, west" {
		t.Errorf("the voided case shows copies at %q", shown)
	}
}

func TestUploadIdenticalToEarlierFileOfCaseOrItsPredecessorIsMarkedUnchangedInJournal(t *testing.T) {
	k := newBooths(t, boothProcedure)
	withPlan := func() engine.Opening {
		o := vendor.booth()
		o.Input["plan"] = receive(k.City, "first").ID
		return o
	}
	refiling := withPlan()
	refiling.Follows = k.do(k.open("east", withPlan(), ""), "refuse", anyReason).Case
	refiled := k.open("east", refiling, "east")
	if entryOf(refiled).Opening.Predecessor.Previous().IsRenewed {
		t.Error("the same plan renews the application")
	}

	for i, step := range []struct {
		document, text string
		isUnchanged    bool
	}{{"plan", "second", false}, {"plan", "third", false}, {"plan", "second", true}, {"photo", "first", true}} {
		add := engine.Command{ID: string(rune('a' + i)), Event: "add", Actor: "mai"}
		add = WithInput(add, step.document, receive(k.City, step.text).ID)
		for range 2 { // a retry must not find its own file
			added, err := k.InDistrict("east").Do(t.Context(), refiled.Case, add)
			Must(t, err)
			if marks := entryOf(added).Unchanged; slices.Contains(marks, step.document) != step.isUnchanged {
				t.Errorf("%+v: the entry marks %q", step, marks)
			}
		}
	}
	k.CheckAudit()
}

func TestRepeatedPersonalValueIsMarkedUnchangedUnlessItWasErased(t *testing.T) {
	k := newBooths(t, Replaced(boothProcedure, `"photo?"]`, `"photo?", "name?"]`))
	opened := k.open("east", vendor.booth(), "")
	do := func(cmd engine.Command) []string {
		t.Helper()
		cmd.Actor = "mai"
		done, err := k.InDistrict("east").Do(t.Context(), opened.Case, cmd)
		Must(t, err)
		return entryOf(done).Unchanged
	}
	wantMark := func(name string, want bool) {
		t.Helper()
		if marks := do(WithInput(engine.Command{Event: "add"}, "name", name)); slices.Contains(marks, "name") != want {
			t.Errorf("%s: the entry marks %q", name, marks)
		}
	}

	wantMark(vendor.name, true)
	wantMark("Hà Văn Năm", false)
	wantMark(vendor.name, false)
	do(engine.Command{Event: engine.Erase, Input: map[string]any{engine.KeyField: "name", "reason": "Asked"}})
	wantMark(vendor.name, false)
	k.CheckAudit()
}

func TestIdenticalFileSentBackByAnotherOfficeIsMarkedUnchangedInJournal(t *testing.T) {
	c := emptyCity(t)
	c.Load(officeFile("survey", "province"))
	c.Load(officeFile("ward", "commune", `survey: ["survey:field"]`))
	table := Replaced(boundaryTable, "duty: Confirm", "needs: [map], duty: Confirm")
	adoptIn(c, "ward", Replaced(table, "duty: Prepare", "needs: [sketch], duty: Prepare")+"documents: {sketch: Sketch, map: Map}")
	Must(t, c.Advance(t.Context(), Monday))
	attach := func(district, id, event, actor, document string) {
		cmd := WithInput(engine.Command{Event: event, Actor: actor}, document, receive(c, "drawing").ID)
		Must(t, ErrOf(c.InDistrict(district).Do(t.Context(), id, cmd)))
		Must(t, c.RunOnce(t.Context()))
	}

	id := openBoundary(c, "ward")
	attach("ward", id, "prepare", "hung", "sketch")
	request := c.Row("ward", id).OpenStepsRequest().ID
	moveIn(c, "survey", request, "measure", "tam")
	attach("survey", request, "confirm", "thu", "map")

	entries := c.Entries("ward", id)
	for _, e := range entries[len(entries)-2:] { // the answer, and the transition that it triggered
		if !slices.Contains(e.Unchanged, "map") {
			t.Errorf("%s marks %q", e.Kind, e.Unchanged)
		}
	}
	c.CheckAudit()
}
