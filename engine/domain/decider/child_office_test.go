package decider

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// boundary is a procedure in which the district in a field measures a plot, and a registry then gives its opinion.
const boundary = `
language: 1
procedure: boundary
version: 1
title: Ranh giới | Boundary
legal: {basis: [A law]}
roles: {desk: Quầy | Desk, signer: Người ký | Signer, registry: Sổ bộ | Registry, expert: Chuyên viên | Expert}
documents: {sketch: Sơ đồ | Sketch}
data: {place: {type: district, title: Nơi có đất | Place}}
loop_policy: {at_most: 1, refuse: Thôi | Stop}
open: {title: Nộp | File, by: [desk], needs: [place, "sketch?"], to: prepare}
states:
  prepare:
    owner: desk
    duty: Soạn | Prepare
    within: 1 working day
    transitions:
      send: {title: Gửi | Send, to: measure}
  measure:
    at: place
    owner: desk
    duty: Đo | Measure
    within: 4 working hours
    steps:
      survey: {owner: expert, within: 3 working hours, duty: Đo đạc | Survey, needs: ["sketch?"]}
      approve: {owner: signer, within: 1 working hour, duty: Duyệt | Approve}
    transitions:
      measured: {title: Đã đo | Measured, needs: ["sketch?"], to: consult}
      give_back: {title: Trả | Give back, needs: [reason, "sketch?"], sends_back: true, to: prepare}
      fetch: {title: Lấy về | Fetch, by: [signer], to: prepare}
  consult:
    owner: desk
    duty: Chờ | Wait
    waits_for: child
    within: 5 working days
    opens:
      books: {at: registry, within: 2 working days, silence: agrees}
    transitions:
      heard: {title: Đã có ý kiến | Heard, after: all children, to: done}
  done: {title: Xong | Done, outcome: done}
`

// atOffice returns a case of a procedure like boundary, which was sent to a place at 09:00 on Monday 2 March 2026.
func atOffice(tb testing.TB, text, place string) *world {
	tb.Helper()
	w := newWorld(tb, text)
	w.do(tb, "2026-03-02 08:00", "dao "+journal.EventOpen+" sketch place="+place)
	w.do(tb, "2026-03-02 09:00", "dao send")
	return w
}

// lastRequest returns the case of the last request, which is not opened yet, and the command that opens it.
func (w *world) lastRequest(tb testing.TB) (*world, *Command) {
	tb.Helper()
	var req journal.ChildRequest
	for _, e := range w.journal {
		if n := len(e.ChildRequests); n > 0 {
			req = e.ChildRequests[n-1]
		}
	}

	child := &world{m: w.m.Request(req.Name), cal: w.cal, org: w.org}
	child.c = &casefile.Case{
		ID: req.ID, District: req.District, Parent: journal.CaseRef{Case: w.c.ID, District: w.c.District},
		Limit: req.Limit, Balance: req.Balance, AtDesk: req.AtDesk, Askers: req.Askers,
	}
	cmd := &Command{Event: journal.EventOpen, Actor: journal.Parent, Unit: req.Unit, Documents: req.Documents}
	for _, fieldValue := range req.Data {
		cmd.Inputs = append(cmd.Inputs, fieldValue.Input())
	}
	return child, cmd
}

// openLastRequest opens the last request at the time of its case's last entry.
func (w *world) openLastRequest(tb testing.TB) *world {
	tb.Helper()
	child, cmd := w.lastRequest(tb)
	if err := child.send(tb, cmd, w.c.At); err != nil {
		tb.Fatal(err)
	}
	return child
}

// hearFrom delivers the end of a request, with its documents and its reason.
func (w *world) hearFrom(tb testing.TB, when string, child *world) {
	tb.Helper()
	c, last := child.c, child.journal[len(child.journal)-1]
	w.hearEnd(tb, when, &ChildEnd{
		Case: c.ID, State: c.State, Outcome: c.Outcome, At: last.At, Data: c.Data, Documents: c.Documents, Reason: last.Reason,
	})
}

// hearDecline tells the case that the district of its last request has not taken it.
func (w *world) hearDecline(tb testing.TB, when string) {
	tb.Helper()
	id := w.c.Children[len(w.c.Children)-1].ID
	w.hearEnd(tb, when, &ChildEnd{Case: id, Outcome: procedure.Cancelled, At: w.c.At, IsDeclined: true})
}

func (w *world) hearEnd(tb testing.TB, when string, end *ChildEnd) {
	tb.Helper()
	if err := w.send(tb, &Command{Event: journal.EventChildEnded, End: end}, at(when)); err != nil {
		tb.Fatal(err)
	}
}

// expectSameAgain decides each command in the journal again, as an audit does, and expects the same entries.
func (w *world) expectSameAgain(tb testing.TB) {
	tb.Helper()
	opening := w.journal[0].Opening
	again := &world{m: w.m, cal: w.cal, org: w.org}
	again.c = &casefile.Case{ID: opening.Case, District: opening.District, Applicant: opening.Applicant, Parent: opening.Parent}
	again.c.Limit = opening.Limit

	for len(again.journal) < len(w.journal) {
		next := &w.journal[len(again.journal)]
		if err := again.send(tb, CommandOf(w.m, again.c, next), next.At); err != nil || len(again.buf.Entries) == 0 {
			tb.Fatalf("entry %d is not decided again: %v", next.Seq, err)
		}
	}
	if !slices.EqualFunc(again.bytes, w.bytes, bytes.Equal) {
		tb.Errorf("decided again:\n%+v\nwant\n%+v", again.journal, w.journal)
	}
}

func TestAnswerOfExternalOfficeAdvancesCaseFromStateDelegatedToThatOffice(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	sent := w.journal[1]
	if sent.Assignee.Office != (journal.Office{Name: "place", District: "hill"}) || sent.Handover != (journal.Handover{From: "desk", To: "hill:place"}) {
		t.Errorf("holder %+v, handover %+v", sent.Assignee, sent.Handover)
	}
	w.refused(t, "2026-03-02 09:10", "dao measured", casefile.CodeNotYours)

	office := w.openLastRequest(t)
	surveying := office.cmd("han survey")
	surveying.Documents = []journal.Document{{Name: "sketch", Commitment: committed("measured")}}
	if err := office.send(t, surveying, at("2026-03-02 10:00")); err != nil {
		t.Fatal(err)
	}
	office.do(t, "2026-03-02 11:00", "le approve")

	// The visit is due at 14:00. The answer was given in time, although it arrives on the next day.
	w.hearFrom(t, "2026-03-03 08:00", office)
	transition := w.journal[len(w.journal)-1]
	if transition.Event != "measured" || !transition.EffectiveAt().Equal(at("2026-03-02 11:00")) || !transition.Assignee.Office.IsZero() {
		t.Errorf("the case makes %+v", transition)
	}
	if got := journal.FindDocument(w.c.Documents, "sketch"); got.Commitment != committed("measured") {
		t.Error("the office's sketch has not reached the case")
	}
	w.expectSameAgain(t)
}

func TestRepeatedReturnsByExternalOfficeAreCountedButNeverRefused(t *testing.T) {
	for _, place := range []string{"hill", procedure.OtherDistrict} {
		w := atOffice(t, boundary, place)
		for n, hour := range []string{"09", "10", "11"} {
			when := "2026-03-02 " + hour + ":30"
			if place == procedure.OtherDistrict {
				w.do(t, when, "dao give_back reason=no")
			} else {
				office := w.openLastRequest(t)
				office.do(t, when, "han give_back reason=no")
				w.hearFrom(t, when, office)
			}

			// The office's copy of the sketch is nothing new.
			transition := w.journal[len(w.journal)-1]
			if transition.To != "prepare" || transition.Handover.ReturnNumber != n+1 || transition.Reason != committed("no") || transition.Documents != nil {
				t.Fatalf("%s, return %d: %+v", place, n+1, transition)
			}
			w.do(t, when, "dao send")
		}
		w.expectSameAgain(t)
	}
}

func TestDeskRecordsExternalOfficesStepWhenNoRequestToItIsOpen(t *testing.T) {
	declined := atOffice(t, boundary, "hill")
	declined.hearDecline(t, "2026-03-02 09:00")

	for name, w := range map[string]*world{
		"declined":     declined,
		"other":        atOffice(t, boundary, procedure.OtherDistrict),
		"unbound":      atOffice(t, strings.Replace(boundary, "at: place", "at: registry", 1), "hill"),
		"confidential": atOffice(t, boundary+"confidential: true\n", "hill"),
	} {
		if w.c.OpenStepsRequest() != nil || w.c.Assignee.Office.IsZero() {
			t.Errorf("%s: children %+v, holder %+v", name, w.c.Children, w.c.Assignee)
		}
		w.do(t, "2026-03-02 10:00", "dao measured")
		w.expectSameAgain(t)
	}
}

func TestFetchingCaseBackFromExternalOfficeRecallsRequestToIt(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	office := w.openLastRequest(t)

	fetched := w.do(t, "2026-03-02 09:30", "le fetch")
	if want := []journal.ChildNotice{{ID: office.c.ID, District: "hill"}}; !slices.Equal(fetched.Notices, want) {
		t.Errorf("notices %+v", fetched.Notices)
	}
	w.refused(t, "2026-03-02 09:31", "le "+journal.EventTakeBack, casefile.CodeFinal)

	// An answer that crosses the recall triggers no transition, although the case is at that office again.
	office.do(t, "2026-03-02 09:32", "han give_back reason=no")
	w.do(t, "2026-03-02 09:33", "dao send")
	w.hearFrom(t, "2026-03-02 09:34", office)
	if w.c.State != "measure" || w.c.OpenStepsRequest() == nil {
		t.Errorf("state %s, children %+v", w.c.State, w.c.Children)
	}
}

func TestCorrectingCasesDistrictFieldRecallsDelegatedStepsAndSendsThemToNewDistrict(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	first := w.c.OpenStepsRequest().ID

	w.do(t, "2026-03-02 09:30", "duc "+journal.EventCorrect+" place=valley reason=slip")
	if w.c.Pending != nil {
		w.do(t, "2026-03-02 09:30", "dao "+journal.EventConfirm)
	}

	last := w.journal[len(w.journal)-1]
	if len(last.Notices) != 1 || last.Notices[0].ID != first || w.c.Assignee.Party() != "valley:place" {
		t.Errorf("after correcting the place: notices %+v, holder %v; want one notice to %v, holder valley:place", last.Notices, w.c.Assignee.Party(), first)
	}
	if request := w.c.OpenStepsRequest(); request == nil || request.District != "valley" {
		t.Errorf("children %+v", w.c.Children)
	}
	w.expectSameAgain(t)
}

// The world reuses one buffer for all decisions, as the engine and an audit do.
func TestCommandRefusedForBadUnitLeavesNothingInReusedDecisionBuffer(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	w.refused(t, "2026-03-02 09:10", "le fetch unit.measure=north", casefile.CodeNameTheUnit)

	w.sweep(t, "2026-03-02 09:20")
	if len(w.journal) != 2 {
		t.Errorf("the journal has %s", w.kinds(len(w.journal)))
	}
}

func TestRecalledRequestDoesNotBlockDeskFromRecordingStepAfterDistrictFieldIsCorrected(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	again := w.cmd("dao " + journal.EventRequestAsk + " reason=lost")
	again.Request.Name = "measure"
	if err := w.send(t, again, at("2026-03-02 09:10")); err != nil {
		t.Fatal(err)
	}

	// The first request has been recalled, but its end has not arrived.
	w.do(t, "2026-03-02 09:30", "duc "+journal.EventCorrect+" place=other reason=slip")
	if w.c.Pending != nil {
		w.do(t, "2026-03-02 09:30", "dao "+journal.EventConfirm)
	}
	w.do(t, "2026-03-02 10:00", "dao measured")
}

func TestStaleValueInOfficesAnswerDoesNotOverwriteCorrectedField(t *testing.T) {
	w := atOffice(t, strings.Replace(boundary, `needs: [reason, "sketch?"]`, `needs: [reason, "place?"]`, 1), "hill")
	office := w.openLastRequest(t)
	office.do(t, "2026-03-02 09:20", "han give_back reason=no")
	w.hearFrom(t, "2026-03-02 09:20", office)

	// The answer holds the place as it was sent, and the case has another one by now.
	request := &w.c.Children[0]
	changed := w.c.Clone()
	changed.Data = []journal.FieldValue{{Name: "place", Value: procedure.Value{Type: procedure.District, Text: "valley"}}}

	d := env{m: w.m, c: changed}
	input := d.inputOf(&alarm{child: request, transition: w.m.State("measure").Transition("give_back")})
	if len(request.Answer.Data) != 1 || len(input.Data) != 0 {
		t.Errorf("the answer has %+v, and the move brings %+v", request.Answer.Data, input.Data)
	}
}

func TestResendingCaseToOfficeRecallsEarlierRequestThatOfficeReopened(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	office := w.openLastRequest(t)
	office.do(t, "2026-03-02 09:20", "han give_back reason=no")
	w.hearFrom(t, "2026-03-02 09:20", office)
	w.reopenedBy(t, "2026-03-02 09:30", office)

	sent := w.do(t, "2026-03-02 09:40", "dao send")
	if want := []journal.ChildNotice{{ID: office.c.ID, District: "hill"}}; !slices.Equal(sent.Notices, want) {
		t.Errorf("notices %+v", sent.Notices)
	}
}

// reopenedBy tells the case that a request has undone its ending.
func (w *world) reopenedBy(tb testing.TB, when string, office *world) {
	tb.Helper()
	reopened := &Command{Event: journal.EventChildReopened, Sender: Sender{Case: office.c.ID, Seq: office.c.Seq + 1}}
	if err := w.send(tb, reopened, at(when)); err != nil {
		tb.Fatal(err)
	}
}

func TestCorrectingCasesDistrictFieldRecallsEarlierRequestThatOfficeReopened(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	correctPlace := func(when, place string) {
		w.do(t, when, "duc "+journal.EventCorrect+" reason=slip place="+place)
		if w.c.Pending != nil {
			w.do(t, when, "dao "+journal.EventConfirm)
		}
	}
	office := w.openLastRequest(t)
	office.do(t, "2026-03-02 09:20", "han give_back reason=no")
	w.hearFrom(t, "2026-03-02 09:20", office)

	correctPlace("2026-03-02 09:25", procedure.OtherDistrict)
	w.do(t, "2026-03-02 09:30", "dao send")
	w.reopenedBy(t, "2026-03-02 09:35", office)
	w.do(t, "2026-03-02 09:40", "dao "+journal.EventDecline+" reason=no")

	correctPlace("2026-03-02 09:45", "valley")
	got := w.journal[len(w.journal)-1].Notices
	if want := []journal.ChildNotice{{ID: office.c.ID, District: "hill"}}; !slices.Equal(got, want) {
		t.Errorf("notices %+v", got)
	}
}

func TestCaseFinishesOnLastOpinionEvenIfEarlierRequestForDelegatedStepsWasReopened(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	office := w.openLastRequest(t)
	office.do(t, "2026-03-02 10:00", "han survey")
	office.do(t, "2026-03-02 11:00", "le approve")
	w.hearFrom(t, "2026-03-02 11:00", office)
	w.reopenedBy(t, "2026-03-02 11:10", office)

	books := w.c.Children[1].ID
	w.hearEnd(t, "2026-03-02 11:20", &ChildEnd{Case: books, Outcome: procedure.Done, At: at("2026-03-02 11:20")})
	if w.c.State != "done" || !w.c.Children[0].IsRollbackPending() {
		t.Errorf("the case is in %s, with the steps %+v", w.c.State, w.c.Children[0])
	}
	w.expectSameAgain(t)
}

func TestDelegatedStepGoesToRequestedUnitOnlyIfItHasRequiredRole(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	office, opening := w.lastRequest(t)
	office.c.AskedUnit = "south"
	if err := office.send(t, opening, w.c.At); err != nil || office.c.Assignee.Unit != "south" {
		t.Fatalf("%v, holder %+v", err, office.c.Assignee)
	}

	// Nobody in that unit signs, so the district's own binding decides.
	if next := office.do(t, "2026-03-02 10:00", "sinh survey"); next.Assignee.Unit != "leaders" {
		t.Errorf("holder %+v", next.Assignee)
	}
}

func TestDistrictRefusesDelegatedStepsIfItHasNoUnitForOneOfLaterSteps(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	office, opening := w.lastRequest(t)

	hill := district
	hill.Roles = []organisation.Binding{{Role: "expert", Units: []string{"north"}}}
	office.org = timeline(t, hill)
	if err := office.send(t, opening, w.c.At); !isRefusal(err) {
		t.Errorf("the opening gives %v", err)
	}
}

func TestOpinionRequestThatNoDistrictAcceptsIsAssignedToOwnDesk(t *testing.T) {
	// Two working days from Monday end on Wednesday.
	for why, wantState := range map[journal.DeskReason]string{journal.OfficeUnbound: "silent", journal.OfficeDeclined: "asked"} {
		w := atOffice(t, boundary, procedure.OtherDistrict)
		if why == journal.OfficeDeclined {
			bound := district
			bound.Roles = append(slices.Clone(bound.Roles), organisation.Binding{Role: "registry", Units: []string{"hill:books"}})
			w.org = timeline(t, bound)
		}
		w.do(t, "2026-03-02 10:00", "dao measured")
		if why == journal.OfficeDeclined {
			w.hearDecline(t, "2026-03-02 10:00")
		}
		w.expectSameAgain(t)

		opinion := w.openLastRequest(t)
		if c := opinion.c; w.c.State != "consult" || c.AtDesk != why || c.Assignee.Unit != "desk" || c.Assignee.Party() != ":registry" {
			t.Errorf("%s: the case is in %s, and the opinion is %+v", why, w.c.State, c)
		}
		opinion.sweep(t, "2026-03-05 08:00")
		if opinion.c.State != wantState {
			t.Errorf("%s: the opinion is in %s, want %s", why, opinion.c.State, wantState)
		}
		if why == journal.OfficeDeclined { // the officer who asked records the answer
			opinion.do(t, "2026-03-05 09:00", "dao agree")
		}
	}
}

// The board of the district hill objects, and is asked again, with time until 20 March. Its district declines the
// second request, so the desk must get the answer on paper.
func TestDeskKeepsTheDateAndTheValuesOfAFurtherOpinionThatAnObjectorDeclines(t *testing.T) {
	w, _ := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask hill:board", "")
	w.answer(t, "2026-03-02 11:00", "hill:board", procedure.Refused)
	w.manage(t, "2026-03-02 12:00", "duc request.ask hill:board 2026-03-20", "")
	w.hearDecline(t, "2026-03-02 13:00")
	// The requests are the opinion safety, the objection, the declined request, and its replacement at the desk.
	w.isIn(t, "consult", 4)
	declined, atDesk := w.c.Children[2], w.c.Children[3]
	if !atDesk.Due.Equal(inMarch("20 17:00")) || atDesk.Limit != declined.Limit {
		t.Errorf("the desk has %+v until %v, want %+v until 20 March", atDesk.Limit, atDesk.Due, declined.Limit)
	}
	if !slices.Equal(declined.SentData, w.c.Data) || !slices.Equal(atDesk.SentData, w.c.Data) {
		t.Errorf("the office got %+v and the desk %+v, want %+v", declined.SentData, atDesk.SentData, w.c.Data)
	}
}
