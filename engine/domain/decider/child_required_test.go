package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// market is a licence for a stall. The fire office is asked about gas, and the roads office about every stall.
const market = `
language: 1
procedure: market
version: 1
title: Sạp chợ | Stall
legal: {basis: [Thử]}
roles: {desk: Một cửa | Desk, signer: Lãnh đạo | Signer, fire: Phòng cháy | Fire, agency: Đường bộ | Roads}
documents: {layout: Sơ đồ | Layout}
data:
  gas: {type: boolean, title: Dùng gas | Uses gas}
  width: {type: integer, title: Bề rộng | Width}
  opens_on: {type: date, title: Ngày mở | Opening day}
timers:
  legal: {title: Thời hạn | Limit, basis: [Thử], within: 30 working days, starts: [study, decide], stops: [collect]}
open: {title: Nộp | File, by: [desk], needs: [gas, width, opens_on], issues: receipt, to: study}
states:
  study:
    owner: desk
    duty: Xem | Study
    within: 2 working days
    transitions:
      consult: {title: Hỏi | Consult, needs: ["layout?"], to: wait}
  wait:
    owner: desk
    duty: Chờ | Wait
    waits_for: child
    within: 20 working days
    opens:
      fire: {at: fire, within: until opens_on, when: data.gas}
      roads:
        at: agency
        within: [{when: data.width > 5, within: 1 month}, {within: 3 working days}]
        with: {layout: layout}
    transitions:
      answered: {title: Đủ | Answered, after: all children, to: decide}
      rework: {title: Làm lại | Rework, needs: [reason], sends_back: true, to: study}
  decide:
    owner: signer
    duty: Quyết | Decide
    within: 2 working days
    transitions:
      note_gas: {title: Ghi | Note, needs: [gas]}
      suspend: {title: Dừng | Suspend, needs: [reason, "gas?"], suspends: 30 days}
      grant: {title: Cấp | Grant, needs: ["gas?"], issues: result, to: collect}
      doubt: {title: Trình từ chối | Propose a refusal, to: refusing}
      rework: {needs: [reason], sends_back: true, to: study}
  refusing:
    owner: signer
    duty: Từ chối | Refuse
    within: 2 working days
    transitions:
      note_gas: {needs: [gas]}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
      reconsider: {title: Xét lại | Reconsider, needs: [reason], sends_back: true, to: decide}
  collect:
    owner: desk
    duty: Trả | Hand over
    waits_for: applicant
    within: Lúc nào cũng được | Any time
    transitions:
      note_gas: {needs: [gas]}
      give_result: {title: Trả | Hand over, to: granted}
      reissue: {title: Làm lại kết quả | Reissue, needs: [reason], sends_back: true, to: decide}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
`

// consultedStall is a stall with some values that asks for its opinions at 10:00 on Monday 2 March 2026.
func consultedStall(t *testing.T, values string) *world {
	t.Helper()
	w := newWorld(t, market)
	w.do(t, "2026-03-02 09:00", "dao open "+values)
	w.do(t, "2026-03-02 10:00", "dao consult layout=1")
	return w
}

// undecidedStall is a stall without gas, to which the roads office has agreed.
func undecidedStall(t *testing.T) *world {
	t.Helper()
	w := consultedStall(t, "gas=false width=3 opens_on=2026-03-20")
	w.answer(t, "2026-03-02 11:00", "roads", procedure.Done)
	w.stands(t, "decide", "roads")
	return w
}

// answer delivers the end of the current request with a name.
func (w *world) answer(t *testing.T, when, name string, outcome procedure.Outcome) {
	t.Helper()
	state := map[procedure.Outcome]string{procedure.Done: "agreed", procedure.Refused: "objected"}[outcome]
	end := &ChildEnd{Case: casefile.CurrentAmong(w.c.Children, name).ID, State: state, Outcome: outcome, At: at(when)}
	if err := w.send(t, &Command{Event: journal.EventChildEnded, End: end}, at(when)); err != nil {
		t.Fatal(err)
	}
}

// stands checks the state of the case, and the names of all the requests that it has made.
func (w *world) stands(t *testing.T, state, requests string) {
	t.Helper()
	var names []string
	for _, child := range w.c.Children {
		names = append(names, child.Name)
	}
	if got := strings.Join(names, " "); w.c.State != state || got != requests {
		t.Fatalf("the case is in %s and has asked %q, want %s and %q", w.c.State, got, state, requests)
	}
}

// correctGas records by a confirmed correction that the stall uses gas.
func (w *world) correctGas(t *testing.T, when string) {
	t.Helper()
	w.do(t, when, "dao "+journal.EventCorrect+" gas=true reason=typo")
	confirmer := "head"
	if w.c.Assignee.Unit == "leaders" {
		confirmer = "le"
	}
	w.do(t, when, confirmer+" "+journal.EventConfirm)
}

func TestCorrectingFieldDuringConsultationRequestsNewlyRequiredOpinionInSameState(t *testing.T) {
	w := consultedStall(t, "gas=false width=3 opens_on=2026-03-20")
	if w.c.Requires(w.m, nil, "fire") || !w.c.Requires(w.m, nil, "roads") {
		t.Error("only the roads office is required for a stall without gas")
	}

	w.correctGas(t, "2026-03-02 14:00")
	w.stands(t, "wait", "roads fire")
	w.answer(t, "2026-03-03 09:00", "roads", procedure.Done)
	w.stands(t, "wait", "roads fire")
	w.answer(t, "2026-03-03 10:00", "fire", procedure.Done)
	w.stands(t, "decide", "roads fire")

	if visits := casefile.CountOf(w.c.StateCounts, "wait"); visits != 1 {
		t.Errorf("the case has entered its wait %d times", visits)
	}
}

func TestOpinionIsNotRequestedBeforeCaseReachesConsultationState(t *testing.T) {
	w := newWorld(t, market)
	w.do(t, "2026-03-02 09:00", "dao open gas=false width=3 opens_on=2026-03-20")
	w.correctGas(t, "2026-03-02 09:30")
	w.stands(t, "study", "")
}

func TestCaseReturnsToConsultationStateWhenFieldChangeRequiresAnotherOpinion(t *testing.T) {
	for name, learn := range map[string]func(*world){
		"by a correction": func(w *world) { w.correctGas(t, "2026-03-02 14:00") },
		"by a move":       func(w *world) { w.do(t, "2026-03-02 14:00", "le note_gas gas=true") },
	} {
		w := undecidedStall(t)
		learn(w)
		w.stands(t, "wait", "roads fire")

		back := &w.journal[len(w.journal)-1]
		if back.Actor != journal.Engine || back.Assignee.Unit != "desk" || back.Handover.ReturnNumber != 0 {
			t.Errorf("%s: last entry = %+v; want it by the engine, to desk, and not counted as a return", name, back)
		}
		w.answer(t, "2026-03-03 10:00", "fire", procedure.Done)
		w.stands(t, "decide", "roads fire")
		w.do(t, "2026-03-03 11:00", "le grant")
	}
}

func TestTransitionCannotBothRequireOpinionAndIssueResult(t *testing.T) {
	w := undecidedStall(t)
	refusal := w.refused(t, "2026-03-02 14:00", "le grant gas=true", casefile.CodeRequired)
	if !slices.Equal(refusal.Names, []string{"fire"}) {
		t.Errorf("the refusal names %v", refusal.Names)
	}
	w.stands(t, "decide", "roads")
}

func TestSuspendedCaseRequestsOpinionsWhenItResumes(t *testing.T) {
	w := undecidedStall(t)
	w.do(t, "2026-03-02 14:00", "le suspend gas=true reason=x")
	w.stands(t, "decide", "roads")
	w.do(t, "2026-03-03 14:00", "le resume")
	w.stands(t, "wait", "roads fire")
}

func TestOpinionThatBecomesRequiredAfterResultIsRequestedOnlyOnReissue(t *testing.T) {
	w := undecidedStall(t)
	w.do(t, "2026-03-02 14:00", "le grant")
	w.do(t, "2026-03-02 15:00", "dao note_gas gas=true")
	w.stands(t, "collect", "roads")

	w.do(t, "2026-03-02 16:00", "dao reissue reason=gas")
	w.stands(t, "wait", "roads fire")
}

func TestReconsideredRefusalReturnsCaseToConsultationIfRequiredOpinionIsMissing(t *testing.T) {
	w := undecidedStall(t)
	w.do(t, "2026-03-02 14:00", "le doubt")
	w.do(t, "2026-03-02 15:00", "le note_gas gas=true")
	w.stands(t, "refusing", "roads fire")

	w.do(t, "2026-03-02 16:00", "le reconsider reason=x")
	w.stands(t, "wait", "roads fire")
}

func TestRepeatedConsultationAsksOfficeAgainOnlyIfItObjectedOrFilesChanged(t *testing.T) {
	for _, x := range []struct {
		name    string
		outcome procedure.Outcome // of the roads office; "" if it has not answered
		layout  string
		want    string
	}{
		{"open", "", "", "fire roads"},
		{"agreed", procedure.Done, "", "fire roads"},
		{"objected", procedure.Refused, "", "fire roads roads"},
		{"open, with a new layout", "", "new", "fire roads roads"},
		{"agreed, with a new layout", procedure.Done, "new", "fire roads roads"},
	} {
		t.Run(x.name, func(t *testing.T) {
			w := consultedStall(t, "gas=true width=3 opens_on=2026-03-20")
			if x.outcome != "" {
				w.answer(t, "2026-03-02 11:00", "roads", x.outcome)
			}
			w.do(t, "2026-03-02 14:00", "dao rework reason=x")

			again := w.cmd("dao consult")
			if x.layout != "" {
				again.Documents = []journal.Document{{Name: "layout", Commitment: committed(x.layout)}}
			}
			if err := w.send(t, again, at("2026-03-02 15:00")); err != nil {
				t.Fatal(err)
			}
			w.stands(t, "wait", x.want)
		})
	}
}

func TestOpinionDueDateIsComputedFromFieldsOfRequestingCase(t *testing.T) {
	for _, x := range []struct{ values, name, due string }{
		{"width=3 opens_on=2026-03-20", "roads", "2026-03-05 17:00"},
		{"width=6 opens_on=2026-03-20", "roads", "2026-04-03 00:00"}, // the end of 2 April
		{"width=3 opens_on=2026-03-20", "fire", "2026-03-20 17:00"},
		{"width=3 opens_on=2026-03-02", "fire", "2026-03-02 17:00"},
	} {
		t.Run(x.values+" "+x.name, func(t *testing.T) {
			w := consultedStall(t, "gas=true "+x.values)
			asking := &w.journal[len(w.journal)-1]
			i := slices.IndexFunc(asking.ChildRequests, func(req journal.ChildRequest) bool { return req.Name == x.name })
			req := asking.ChildRequests[i]
			machines[req.Procedure] = w.m.Request(x.name)

			opinion := w.openChild(t, asking, req)
			opinion.due(t, "answer", x.due)
			opinion.due(t, sla.StepTimer, x.due)
			if expected := w.c.Child(req.ID).Due; !expected.Equal(opinion.c.StepTimer.Due) {
				t.Errorf("the parent expects the answer at %v", expected)
			}
			opinion.sweep(t, "2026-05-04 09:00") // no warning fails on such a limit
		})
	}
}

func TestResubmittedCaseRecordsUnresolvedObjectionsOfEarlierCase(t *testing.T) {
	w := consultedStall(t, "gas=true width=3 opens_on=2026-03-20")
	w.answer(t, "2026-03-02 11:00", "roads", procedure.Done)
	w.answer(t, "2026-03-02 14:00", "fire", procedure.Refused)

	var past casefile.PredecessorBuilder
	for i := range w.journal {
		if err := past.Step(&w.journal[i]); err != nil {
			t.Fatal(err)
		}
	}
	next := newWorld(t, market)
	next.c.ID = "case-2"
	next.c.Follows = w.c.ID
	next.c.Predecessor = past.Predecessor("market")
	opening := next.do(t, "2026-03-04 09:00", "dao open gas=false width=3 opens_on=2026-03-20")

	recorded := &opening.Opening.Predecessor
	want := journal.Opinion{ID: w.c.Children[0].ID, Name: "fire", District: "d1", Unit: "fire", At: at("2026-03-02 14:00")}
	if !slices.Equal(recorded.Objections, []journal.Opinion{want}) || !past.Matches(opening, next.cal) {
		t.Errorf("the opening records %+v", recorded.Objections)
	}

	recorded.Objections = nil
	if past.Matches(opening, next.cal) {
		t.Error("an opening that hides the objection matches the earlier journal")
	}
}

func TestCaseReturnsToConsultationOnlyAfterApplicantSuppliesRequestedDocuments(t *testing.T) {
	text := strings.Replace(market, "      doubt:", `      request:
        {title: Yêu cầu | Ask, needs: [reason, lacks], issues: supplement_request, to: supplement}
      doubt:`, 1)
	text = strings.Replace(text, "  refusing:\n", `  supplement:
    owner: desk
    duty: Nhận | Receive
    waits_for: applicant
    within: 10 working days
    transitions:
      note_gas: {needs: [gas]}
      supplied: {title: Đã bổ sung | Supplied, needs: [layout], to: decide}
      lapse: {title: Quá hạn | Lapsed, after: expiry, to: refusing}
  refusing:
`, 1)
	w := newWorld(t, text)
	w.do(t, "2026-03-02 09:00", "dao open gas=false width=3 opens_on=2026-03-20")
	w.do(t, "2026-03-02 10:00", "dao consult layout=1")
	w.answer(t, "2026-03-02 11:00", "roads", procedure.Done)
	w.do(t, "2026-03-02 14:00", "le request reason=x lacks=layout")

	w.do(t, "2026-03-02 15:00", "dao note_gas gas=true")
	w.stands(t, "supplement", "roads fire")
	w.do(t, "2026-03-03 09:00", "dao supplied layout=1")
	w.stands(t, "wait", "roads fire")
}

func TestCaseReturnsToWaitForRequiredOpinionThatOfficeDeclinedToGive(t *testing.T) {
	w := undecidedStall(t)
	w.do(t, "2026-03-02 14:00", "le doubt")
	w.do(t, "2026-03-02 15:00", "le note_gas gas=true")
	w.hearDecline(t, "2026-03-02 15:00")

	w.do(t, "2026-03-02 16:00", "le reconsider reason=x")
	w.stands(t, "wait", "roads fire fire")
}

func TestMigrationIsRefusedIfItWouldSendCaseBackForNewOpinion(t *testing.T) {
	w := undecidedStall(t)
	stricter := machine(t, strings.Replace(market, "when: data.gas}", "when: data.width > 2}", 1))

	d := new(Decision).begin(env{m: stricter, cal: w.cal, org: w.org, c: w.c, cmd: &Command{}})
	e := d.draft(w.c.At, journal.Migrated)
	if err := d.migrateTimers(e, w.m, ""); err != nil {
		t.Fatal(err)
	}

	err := d.checkNothingFollows(e, stricter)
	if !isRefusal(err) || asRefusal(err).Args["obstacle"] != "moves_at_once" {
		t.Errorf("the check gives %v", err)
	}
}

func TestChangingPlaceAfterResultRequestsNewOpinionOnlyOnReissue(t *testing.T) {
	text := strings.NewReplacer(
		"  width: {", "  place: {type: district, title: Nơi bán | Place}\n  width: {",
		"needs: [gas, width, opens_on]", "needs: [gas, width, opens_on, place]",
		"fire: {at: fire, within", "near: {at: place, within: 9 working days}\n      fire: {at: fire, within",
		"      answered:", "      go_on: {title: Không chờ | Go on, to: decide}\n      answered:",
		"needs: [gas]}", `needs: [gas, "place?"]}`,
	).Replace(market)
	w := newWorld(t, text)
	w.do(t, "2026-03-02 09:00", "dao open gas=false width=3 opens_on=2026-03-20 place=hill")
	w.do(t, "2026-03-02 10:00", "dao consult layout=1")
	w.do(t, "2026-03-02 11:00", "dao go_on")
	w.do(t, "2026-03-02 14:00", "le grant")

	w.do(t, "2026-03-02 15:00", "dao note_gas gas=false place=dale")
	w.stands(t, "collect", "near roads")

	w.do(t, "2026-03-02 16:00", "dao reissue reason=place")
	w.stands(t, "wait", "near roads near")
}
