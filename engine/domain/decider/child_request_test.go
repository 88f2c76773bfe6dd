package decider

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

const banner = `language: 1
procedure: banner
version: 1
title: Treo băng rôn | Banner
legal: {basis: [Quy chế]}
roles: {desk: Một cửa | Desk, signer: Lãnh đạo | Signer, fire: Phòng cháy | Fire, agency: Điện lực | Power}
data:
  lit: {type: boolean, title: Có đèn | Lit}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Quy chế], within: 30 working days}
open: {title: Nộp | File, by: [desk], needs: [lit], to: consult}
states:
  consult:
    owner: desk
    duty: Chờ ý kiến | Wait
    waits_for: child
    within: 25 working days
    opens:
      safety: {at: fire, within: 4 working days, silence: agrees}
      power: {at: agency, within: 4 working days, when: data.lit}
    transitions:
      halt: {title: Tạm dừng | Halt, needs: [reason], suspends: 20 days}
      heard: {title: Có ý kiến | Heard, after: all children, to: sign}
  sign:
    owner: signer
    duty: Ký | Sign
    within: 2 working days
    transitions:
      allow: {title: Cho phép | Allow, when: "!('refused' in outcomes)", issues: result, to: allowed}
      deny: {title: Từ chối | Deny, to: denied}
  allowed: {title: Được phép | Allowed, outcome: done}
  denied: {title: Bị từ chối | Denied, outcome: refused}
`

// askingSafety returns a case that asked for the opinion safety on Monday 2 March 2026, and that opinion. It is due on
// Friday the 6th at 17:00.
func askingSafety(t *testing.T) (w, safety *world) {
	w = newWorld(t, banner)
	w.do(t, "2026-03-02 09:00", "duc open lit=false")
	return w, w.newestRequest(t)
}

// newestRequest opens the request that the case has made last.
func (w *world) newestRequest(t *testing.T) *world {
	t.Helper()
	for _, e := range slices.Backward(w.journal) {
		if len(e.ChildRequests) == 0 {
			continue
		}
		req := e.ChildRequests[len(e.ChildRequests)-1]
		_, name := procedure.SplitRequest(req.Procedure)
		machines[req.Procedure] = w.m.Request(name)
		return w.openChild(t, &e, req)
	}
	t.Fatal("the case has made no request")
	return nil
}

// deliver delivers to a request the nth change, such as a suspension, that its parent case has sent it. The first is
// number 1.
func (w *world) deliver(t *testing.T, when string, nth int, request *world) {
	t.Helper()
	var sent []*Command
	for _, e := range w.journal {
		for _, notice := range e.Notices {
			if notice.ID == request.c.ID && notice.Change != "" {
				sent = append(sent, &Command{
					Event: string(notice.Change), Actor: journal.Parent, Sender: Sender{w.c.ID, e.Seq}, SentAt: e.EffectiveAt(),
					Request: journal.RequestChange{Due: e.Request.Due},
				})
			}
		}
	}
	if err := request.send(t, sent[nth-1], at(when)); err != nil {
		t.Fatal(err)
	}
}

// hear delivers the end of a request to its parent case.
func (w *world) hear(t *testing.T, when string, request *world) {
	t.Helper()
	ending := request.journal[request.c.EndingSeq()-1]
	end := &ChildEnd{
		Case: request.c.ID, State: ending.To, Outcome: ending.Outcome, At: ending.EffectiveAt(),
		IsSilent: ending.IsSilence, Followed: ending.Child.Followed,
	}
	if err := w.send(t, &Command{Event: journal.EventChildEnded, End: end}, at(when)); err != nil {
		t.Fatal(err)
	}
}

func (w *world) isIn(t *testing.T, state string, children int) {
	t.Helper()
	if w.c.State != state || len(w.c.Children) != children {
		t.Fatalf("the case is in %s with %d children, want %s with %d", w.c.State, len(w.c.Children), state, children)
	}
}

func TestInvalidAskExtendOrRecallOfRequestIsRefused(t *testing.T) {
	w, _ := askingSafety(t)
	for line, want := range map[string]casefile.Code{
		"han request.ask power":                  casefile.CodeNotYours,
		"duc request.ask nobody 2026-03-09":      casefile.CodeNeeds,
		"duc request.ask d2:Mrs.Lan 2026-03-09":  casefile.CodeNeeds,
		"duc request.ask north 2099-01-05":       casefile.CodeTimer,
		"duc request.ask power 2026-03-09":       casefile.CodeNeeds,
		"duc request.extend safety 2026-03-06":   casefile.CodeTimer,
		"duc request.extend safety 2099-01-05":   casefile.CodeTimer,
		"duc request.extend power 2026-03-09":    casefile.CodeNoSuchTransition,
		"head request.recall safety":             casefile.CodeRequired,
		"duc request.recall power":               casefile.CodeNoSuchTransition,
		"applicant request.ask north 2026-03-09": casefile.CodeNotYours,
	} {
		w.manage(t, "2026-03-03 09:00", line, want)
	}
}

func TestCaseAdvancesOnceItsLastUnansweredOpinionRequestIsRecalled(t *testing.T) {
	w, safety := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask power", "")
	safety.do(t, "2026-03-03 09:00", "phuc agree")
	w.hear(t, "2026-03-03 09:00", safety)
	w.isIn(t, "consult", 2)

	w.manage(t, "2026-03-03 10:00", "head request.recall power", "")
	w.isIn(t, "sign", 2)
}

func TestAdHocConsultedOfficeGetsAtLeastFiveWorkingDaysToAnswer(t *testing.T) {
	for given, want := range map[string]string{
		"":           "2026-03-09 17:00",
		"2026-02-27": "2026-03-09 17:00",
		"2026-03-06": "2026-03-09 17:00",
		"2026-03-10": "2026-03-10 17:00",
	} {
		w, _ := askingSafety(t)
		w.manage(t, "2026-03-02 10:00", "duc request.ask north "+given, "")
		w.newestRequest(t).due(t, "answer", want)
	}
}

// askNorth has an officer ask the unit north, which answers at once.
func (w *world) askNorth(t *testing.T, when, officer, answer string) {
	t.Helper()
	w.manage(t, when, officer+" request.ask north", "")
	north := w.newestRequest(t)
	north.do(t, when, "hoa "+answer)
	w.hear(t, when, north)
}

func TestAdHocConsultedOfficeBlocksApprovalUntilItAgrees(t *testing.T) {
	w, safety := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask north", "")
	north := w.newestRequest(t)
	safety.do(t, "2026-03-03 09:00", "phuc agree")
	w.hear(t, "2026-03-03 09:00", safety)
	w.isIn(t, "consult", 2)

	north.do(t, "2026-03-03 10:00", "hoa object reason=ugly")
	w.hear(t, "2026-03-03 10:00", north)
	w.refused(t, "2026-03-03 10:00", "lam allow", casefile.CodeGuard)

	w.manage(t, "2026-03-03 11:00", "lam request.ask north", "")
	w.manage(t, "2026-03-03 11:00", "lam request.recall north", "")
	w.refused(t, "2026-03-03 11:00", "lam allow", casefile.CodeGuard)

	w.askNorth(t, "2026-03-04 09:00", "lam", "agree")
	w.do(t, "2026-03-04 10:00", "lam allow")
}

func TestConsultationFormStillListsAdHocOfficeThatObjected(t *testing.T) {
	w, _ := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask elsewhere:board", "")
	end := &ChildEnd{Case: w.c.Children[1].ID, State: "objected", Outcome: procedure.Refused, At: w.c.At}
	w.hearEnd(t, "2026-03-02 11:00", end)

	d := env{m: w.m, org: w.org, c: w.c, view: w.org.At(w.c.At)}
	choices := d.adviserChoices()
	if !slices.ContainsFunc(choices, func(choice Choice) bool { return choice.Value == "elsewhere:board" }) {
		t.Errorf("the form offers only %+v", choices)
	}
}

func TestAnswerToAdHocConsultationDoesNotTriggerAfterAnyChildTransition(t *testing.T) {
	const first = "first: {title: Ý kiến đầu | First answer, after: any child, to: sign}\n      "
	w := newWorld(t, strings.Replace(banner, "heard:", first+"heard:", 1))
	w.do(t, "2026-03-02 09:00", "duc open lit=false")
	w.askNorth(t, "2026-03-02 10:00", "duc", "agree")

	w.isIn(t, "consult", 2)
	if got := (&casefile.Facts{Case: w.c}).Outcomes(); len(got) > 0 {
		t.Errorf("Outcomes() = %v, want none", got)
	}
}

func TestAnswerToAdHocConsultationIsAttestedByOwnOfficeRatherThanIndependently(t *testing.T) {
	w, _ := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask elsewhere:board", "")
	if got := w.c.AttesterOfAnswer(&w.c.Children[1]); got != journal.AttestedByOffice {
		t.Errorf("its answer is vouched for by %s, want %s", got, journal.AttestedByOffice)
	}
}

func TestACaseWaitsForARequiredOpinionThatIsAskedForAgain(t *testing.T) {
	w, safety := askingSafety(t)
	safety.do(t, "2026-03-03 09:00", "phuc agree")
	w.hear(t, "2026-03-03 09:00", safety)

	w.manage(t, "2026-03-03 10:00", "lam request.ask safety", "")
	w.isIn(t, "consult", 2)
}

// The case is suspended from Tuesday evening to Thursday evening, which costs the opinion two whole days.
func TestSuspendingCaseExtendsOpinionRequestsDueDateEquallyEvenIfNoticeArrivesLate(t *testing.T) {
	for name, arrivals := range map[string][]string{
		"at once": {"2026-03-03 18:00", "2026-03-05 18:00"},
		"late":    {"2026-03-06 16:00", "2026-03-06 16:30"},
	} {
		t.Run(name, func(t *testing.T) {
			w, safety := askingSafety(t)
			w.do(t, "2026-03-03 18:00", "duc halt reason=court")
			w.do(t, "2026-03-05 18:00", "duc resume")

			w.deliver(t, arrivals[0], 1, safety)
			safety.refused(t, arrivals[0], "phuc agree", casefile.CodeSuspended)
			safety.refused(t, arrivals[0], "phuc resume", casefile.CodeNotYours)
			w.deliver(t, arrivals[1], 2, safety)
			w.deliver(t, "2026-03-06 16:45", 1, safety) // repeated
			safety.due(t, "answer", "2026-03-10 17:00")
			if due := w.c.Children[0].Due; !due.Equal(at("2026-03-10 17:00")) {
				t.Errorf("the case expects the answer by %v", due)
			}

			safety.sweep(t, "2026-03-11 08:00")
			w.hear(t, "2026-03-11 08:00", safety)
			w.isIn(t, "sign", 1)
		})
	}
}

func TestSuspensionDeliveredAfterItsResumptionIsIgnored(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-03 18:00", "duc halt reason=court")
	w.do(t, "2026-03-05 18:00", "duc resume")
	w.deliver(t, "2026-03-06 08:00", 2, safety)
	w.deliver(t, "2026-03-06 08:01", 1, safety)

	// The office's time limit was never paused, so its silence does not count as agreement.
	safety.sweep(t, "2026-03-09 08:00")
	w.hear(t, "2026-03-09 08:00", safety)
	w.isIn(t, "consult", 2)
}

func TestOfficeIsAskedAgainIfRequestTimesOutBeforeSuspensionArrives(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-06 16:00", "duc halt reason=court")
	w.deliver(t, "2026-03-09 08:00", 1, safety)
	w.hear(t, "2026-03-09 08:00", safety)
	w.isIn(t, "consult", 1)

	w.do(t, "2026-03-10 09:00", "duc resume")
	w.isIn(t, "consult", 2)
	w.newestRequest(t).due(t, "answer", "2026-03-16 17:00")
}

func TestOfficeIsAskedAgainIfReopenedRequestTimesOutDuringSuspension(t *testing.T) {
	for silentAt, wantChildren := range map[string]int{"2026-03-06 17:00": 3, "2026-03-10 10:00": 2} {
		w, safety := askingSafety(t)
		w.manage(t, "2026-03-02 10:00", "duc request.ask power", "") // keeps the case waiting
		arrives := func(when string, cmd *Command, seq int64) {
			cmd.Sender = Sender{Case: safety.c.ID, Seq: seq}
			if err := w.send(t, cmd, at(when)); err != nil {
				t.Fatal(err)
			}
		}

		agreement := &ChildEnd{Case: safety.c.ID, Outcome: procedure.Done, At: at("2026-03-03 09:00")}
		arrives("2026-03-03 09:00", &Command{Event: journal.EventChildEnded, End: agreement}, 2)
		w.do(t, "2026-03-04 09:00", "duc halt reason=court")
		w.do(t, "2026-03-10 09:00", "duc resume")

		// The office is asked again only if its silence came before the resumption.
		silence := &ChildEnd{Case: safety.c.ID, Outcome: procedure.Done, At: at(silentAt), IsSilent: true}
		arrives("2026-03-10 11:00", &Command{Event: journal.EventChildReopened}, 3)
		arrives("2026-03-10 11:00", &Command{Event: journal.EventChildEnded, End: silence}, 4)
		w.isIn(t, "consult", wantChildren)
	}
}

func TestRequestReopenedWhileParentCaseIsSuspendedIsSuspendedToo(t *testing.T) {
	w, safety := askingSafety(t)
	w.manage(t, "2026-03-02 10:00", "duc request.ask power", "") // keeps the case waiting
	safety.do(t, "2026-03-03 09:00", "phuc agree")
	w.hear(t, "2026-03-03 09:00", safety)
	w.do(t, "2026-03-03 10:00", "duc halt reason=court")

	safety.do(t, "2026-03-03 18:00", "phuc "+journal.EventReopen+" reason=slip")
	safety.do(t, "2026-03-03 18:00", "head "+journal.EventConfirm)
	reopened := &Command{Event: journal.EventChildReopened, Sender: Sender{Case: safety.c.ID, Seq: safety.c.Seq}}
	if err := w.send(t, reopened, at("2026-03-03 18:00")); err != nil {
		t.Fatal(err)
	}
	w.deliver(t, "2026-03-03 18:00", 1, safety)
	if !safety.c.Suspended() {
		t.Fatal("the request runs while its case is suspended")
	}

	// It was due on Friday, and gains Wednesday and Thursday.
	w.do(t, "2026-03-05 18:00", "duc resume")
	w.deliver(t, "2026-03-05 18:00", 2, safety)
	safety.due(t, "answer", "2026-03-10 17:00")
	w.expectSameAgain(t)
	safety.expectSameAgain(t)

	// It has followed both changes, so its silence counts and the office is not asked again.
	safety.sweep(t, "2026-03-11 08:00")
	w.hear(t, "2026-03-11 08:00", safety)
	w.isIn(t, "consult", 2)
}

func TestOfficeIsAskedAgainIfRequestTimesOutBeforeExtensionArrives(t *testing.T) {
	w, safety := askingSafety(t)
	w.manage(t, "2026-03-06 16:00", "duc request.extend safety 2026-03-13", "")
	w.deliver(t, "2026-03-09 08:00", 1, safety)
	w.hear(t, "2026-03-09 08:00", safety)
	w.isIn(t, "consult", 2)
}

func TestReopenedCaseAsksAgainIfRequestTimedOutBeforeExtensionArrived(t *testing.T) {
	const drop = "      drop: {title: Thôi | Drop, to: denied}\n"
	w := newWorld(t, strings.Replace(banner, "      halt:", drop+"      halt:", 1))
	w.do(t, "2026-03-02 09:00", "duc open lit=false")
	safety := w.newestRequest(t)
	w.manage(t, "2026-03-06 16:00", "duc request.extend safety 2026-03-13", "")
	w.do(t, "2026-03-06 16:30", "duc drop")
	w.deliver(t, "2026-03-09 08:00", 1, safety)
	w.hear(t, "2026-03-09 08:00", safety)

	w.do(t, "2026-03-09 09:00", "duc "+journal.EventReopen+" reason=slip")
	if w.c.Pending != nil {
		w.do(t, "2026-03-09 09:00", "dao "+journal.EventConfirm)
	}
	w.isIn(t, "consult", 2)
}

func TestExtendedRequestCountsAsLateOnlyIfExtendedAfterDueDate(t *testing.T) {
	for granted, wasLate := range map[string]bool{"2026-03-06 16:00": false, "2026-03-09 09:00": true} {
		w, _ := askingSafety(t)
		w.manage(t, "2026-03-02 10:00", "duc request.ask power", "")
		power := w.newestRequest(t)

		w.manage(t, granted, "duc request.extend power 2026-03-13", "")
		w.deliver(t, "2026-03-09 10:00", 1, power)
		w.deliver(t, "2026-03-09 11:00", 1, power) // repeated
		power.due(t, "answer", "2026-03-13 17:00")
		power.due(t, sla.StepTimer, "2026-03-13 17:00")
		w.due(t, "legal", "2026-04-13 17:00")
		if power.c.IsOverdue(power.m) || power.c.HasMissedLimit() != wasLate {
			t.Errorf("granted at %s: the timer is %+v", granted, power.c.Timers[0])
		}
	}
}

func TestUndoingSuspensionResumesRequestsToOtherOffices(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-03 18:00", "duc halt reason=mistake")
	w.do(t, "2026-03-03 18:05", "duc take_back")
	w.deliver(t, "2026-03-03 18:06", 1, safety)
	w.deliver(t, "2026-03-03 18:06", 2, safety)
	safety.due(t, "answer", "2026-03-06 17:00")
}

func TestSuspendedOpinionRequestIsRecalledWhenParentCaseEnds(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-03 18:00", "duc halt reason=court")
	w.deliver(t, "2026-03-03 18:00", 1, safety)
	if err := safety.send(t, &Command{Event: journal.EventParentEnded, Actor: journal.Parent}, at("2026-03-04 09:00")); err != nil {
		t.Fatal(err)
	}
	safety.isIn(t, "recalled", 0)
}

func TestMigrationIsBlockedIfNewVersionLacksRequestThatIsStillOpen(t *testing.T) {
	w, _ := askingSafety(t)
	d := env{m: w.m, c: w.c}
	longer := machine(t, strings.Replace(banner, "30 working days", "31 working days", 1))
	renamed := machine(t, strings.Replace(banner, "safety:", "fire_safety:", 1))
	if !d.requestObstacle(longer).IsZero() || d.requestObstacle(renamed).IsZero() {
		t.Errorf("the obstacles are %q and %q", d.requestObstacle(longer).EN, d.requestObstacle(renamed).EN)
	}
}

func TestOfficeIsAskedAgainIfTimeoutBeatsExtensionAfterUndoneSuspension(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-03 18:00", "duc halt reason=mistake")
	w.do(t, "2026-03-03 18:05", "duc take_back")
	w.deliver(t, "2026-03-03 18:06", 1, safety)
	w.deliver(t, "2026-03-03 18:06", 2, safety)

	w.manage(t, "2026-03-06 16:00", "duc request.extend safety 2026-03-13", "")
	w.deliver(t, "2026-03-09 08:00", 3, safety)
	w.hear(t, "2026-03-09 08:00", safety)
	w.isIn(t, "consult", 2)
}

func TestOnlyManagerCanRecallDelegatedStepsAndDeskThenPerformsThem(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	w.manage(t, "2026-03-02 09:30", "duc request.recall measure", casefile.CodeNotYours)
	w.manage(t, "2026-03-02 09:30", "head request.recall measure", "")
	w.do(t, "2026-03-02 10:00", "dao measured")
	w.expectSameAgain(t)
}

func TestSupersededRequestStillClosesAfterCaseIsFetchedBackFromOffice(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	w.manage(t, "2026-03-02 09:30", "head request.ask measure", "")
	w.do(t, "2026-03-02 09:40", "le fetch")

	first := w.c.Children[0].ID
	w.hearEnd(t, "2026-03-02 10:00", &ChildEnd{Case: first, Outcome: procedure.Cancelled, At: w.c.At, Event: "recall"})
	if w.c.Child(first).Open() {
		t.Error("the case still waits for the request that it has replaced")
	}
	w.expectSameAgain(t)
}

func TestRedirectingDelegatedStepsReassignsCaseToNewDistrict(t *testing.T) {
	file := district
	registries := organisation.Binding{Role: "registry", Units: []string{"hill:books", "dale:books"}}
	file.Roles = append(slices.Clone(file.Roles), registries)
	w := newWorld(t, strings.Replace(boundary, "at: place", "at: registry", 1))
	w.org = timeline(t, file)
	w.do(t, "2026-03-02 08:00", "dao open place=hill")
	w.do(t, "2026-03-02 09:00", "dao send unit.measure=hill:books")

	again := w.cmd("head request.ask reason=misdirected")
	again.Request = journal.RequestChange{Name: "measure", Unit: "dale:books"}
	if err := w.send(t, again, at("2026-03-02 09:30")); err != nil {
		t.Fatal(err)
	}
	handover := w.journal[len(w.journal)-1].Handover
	if w.c.Assignee.Office.District != "dale" || handover != (journal.Handover{From: "hill:registry", To: "dale:registry"}) {
		t.Errorf("holder %+v, handover %+v", w.c.Assignee, handover)
	}
}

// The steps were due at 14:00, with one hour for the last. The extension to the close of that day adds three hours.
func TestExtendingDelegatedStepsAddsExtraTimeToCurrentStep(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	office := w.openLastRequest(t)
	w.manage(t, "2026-03-02 10:00", "head request.extend measure 2026-03-02", "")
	w.deliver(t, "2026-03-02 10:00", 1, office)
	office.due(t, sla.StepTimer, "2026-03-02 16:00")

	office.do(t, "2026-03-02 16:00", "han survey")
	office.due(t, sla.StepTimer, "2026-03-02 17:00")
	office.due(t, office.c.ResultTimer().Name, "2026-03-02 17:00")
	w.due(t, sla.StepTimer, "2026-03-02 14:00")
	if s := casefile.StatusOf(w.m, w.c); !s.Due.Equal(at("2026-03-02 17:00")) || !s.StepDue.Equal(s.Due) {
		t.Errorf("the asking case has the status %+v", s)
	}
}

// hearChange delivers to a child a change, such as a suspension, that its parent has just recorded in entry seq.
func (w *world) hearChange(t *testing.T, when, event string, seq int64) {
	t.Helper()
	cmd := &Command{Event: event, Actor: journal.Parent, Sender: Sender{w.c.Parent.Case, seq}, SentAt: at(when)}
	if err := w.send(t, cmd, at(when)); err != nil {
		t.Fatal(err)
	}
}

// The steps were due at 14:00. The office ends its first step at 15:00, and only then learns of the extension.
func TestExtensionDeliveredAfterDueDateClearsLatenessOfDelegatedSteps(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	office := w.openLastRequest(t)
	w.manage(t, "2026-03-02 10:00", "head request.extend measure 2026-03-02", "")
	office.do(t, "2026-03-02 15:00", "han survey")
	w.deliver(t, "2026-03-02 15:30", 1, office)

	office.due(t, office.c.ResultTimer().Name, "2026-03-02 17:00")
	if office.c.HasMissedLimit() {
		t.Errorf("the timer is %+v", office.c.ResultTimer())
	}
}

func TestAChildThatSuspendedItselfResumesNoSoonerThanItsParent(t *testing.T) {
	child := newWorld(t, banner)
	child.c.Parent = journal.CaseRef{Case: "parent", District: "d1"}
	child.do(t, "2026-03-02 09:00", "duc open lit=false")
	child.do(t, "2026-03-02 10:00", "duc halt reason=court")

	child.hearChange(t, "2026-03-03 09:00", journal.EventParentSuspended, 5)
	child.refused(t, "2026-03-04 09:00", "duc resume", casefile.CodeSuspended)

	// Its own twenty days ran out in March.
	child.hearChange(t, "2026-04-06 09:00", journal.EventParentResumed, 6)
	last := child.journal[len(child.journal)-1]
	if last.Kind != journal.Resumed || !last.EffectiveAt().Equal(at("2026-04-06 09:00")) {
		t.Errorf("the last entry is %+v", last)
	}
}

// hearOfReopening tells a request that its parent ended in entry seq, and was reopened in the next entry.
func (w *world) hearOfReopening(t *testing.T, when string, seq int64) {
	t.Helper()
	for i, event := range []string{journal.EventParentEnded, journal.EventParentReopened} {
		cmd := &Command{Event: event, Actor: journal.Parent, Sender: Sender{w.c.Parent.Case, seq + int64(i)}}
		if err := w.send(t, cmd, at(when)); err != nil {
			t.Fatal(err)
		}
	}
}

// reopenAnswer undoes the answer of the safety office.
func (w *world) reopenAnswer(t *testing.T, when string) {
	t.Helper()
	w.do(t, when, "phuc "+journal.EventReopen+" reason=slip")
	w.do(t, when, "head "+journal.EventConfirm)
}

func TestRequestKeepsExtensionDeliveredBeforeOrAfterItIsReopened(t *testing.T) {
	for _, arrivesWhileEnded := range []bool{true, false} {
		w, safety := askingSafety(t)
		w.manage(t, "2026-03-03 09:00", "duc request.extend safety 2026-03-13", "")
		safety.do(t, "2026-03-03 09:10", "phuc agree")
		if arrivesWhileEnded {
			w.deliver(t, "2026-03-03 09:20", 1, safety)
		}
		safety.reopenAnswer(t, "2026-03-03 10:00")
		if !arrivesWhileEnded {
			w.deliver(t, "2026-03-03 10:30", 1, safety)
		}
		safety.due(t, "answer", "2026-03-13 17:00")

		seq := safety.c.Seq
		w.deliver(t, "2026-03-03 11:00", 1, safety)
		if safety.c.Seq != seq || safety.c.Fold.Followed.Count != 1 {
			t.Errorf("after the repeated extension: %s", safety.kinds(len(safety.journal)))
		}
		safety.expectSameAgain(t)
	}
}

func TestReopenedRequestIgnoresRepeatsOfParentNoticesReceivedWhileClosed(t *testing.T) {
	for _, event := range []string{journal.EventParentSuspended, journal.EventParentResumed, journal.EventParentEnded, journal.EventParentReopened} {
		_, safety := askingSafety(t)
		safety.do(t, "2026-03-03 09:00", "phuc agree")
		safety.hearChange(t, "2026-03-03 10:00", event, 5)
		safety.reopenAnswer(t, "2026-03-03 10:00")

		seq := safety.c.Seq
		safety.hearChange(t, "2026-03-03 10:00", event, 5)
		if safety.c.Seq != seq || safety.c.Suspended() || safety.c.Notified {
			t.Errorf("after %s: %s", event, safety.kinds(len(safety.journal)))
		}
		safety.expectSameAgain(t)
	}
}

func TestAnsweredRequestIsNotLeftSuspendedAfterParentCaseResumes(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-03 09:00", "duc halt reason=court")
	safety.do(t, "2026-03-03 09:10", "phuc agree")
	w.hear(t, "2026-03-03 09:10", safety)
	w.do(t, "2026-03-03 09:30", "duc resume")

	// Both notices are held up until after the reopening.
	safety.reopenAnswer(t, "2026-03-03 10:00")
	w.deliver(t, "2026-03-03 11:00", 1, safety)
	w.deliver(t, "2026-03-03 11:00", 2, safety)
	safety.do(t, "2026-03-03 14:00", "phuc agree")
	safety.expectSameAgain(t)
}

func TestChildCaseCanResumeWhenParentsResumptionNoticeArrivesAfterItsReopeningNotice(t *testing.T) {
	child := newWorld(t, banner)
	child.c.Parent = journal.CaseRef{Case: "parent", District: "d1"}
	child.do(t, "2026-03-02 09:00", "duc open lit=false")
	child.do(t, "2026-03-02 10:00", "duc halt reason=court")

	child.hearChange(t, "2026-03-03 09:00", journal.EventParentSuspended, 5)
	child.hearOfReopening(t, "2026-03-03 10:00", 7)
	child.hearChange(t, "2026-03-03 11:00", journal.EventParentResumed, 6)
	child.do(t, "2026-03-04 09:00", "duc resume")
}

// offersToAsk returns the names of the requests that an officer can choose in the form of "request.ask", and whether
// that command is offered at all.
func (w *world) offersToAsk(t *testing.T, when, officer string) (names []string, isOffered bool) {
	t.Helper()
	options, err := Forms(w.m, fixedCalendar{w.cal}, w.org, w.c, &Command{Actor: officer}, at(when))
	if err != nil {
		t.Fatal(err)
	}

	i := slices.IndexFunc(options, func(o Option) bool { return o.Event == journal.EventRequestAsk })
	if i < 0 {
		return nil, false
	}
	for _, choice := range options[i].Fields[0].Choices {
		names = append(names, choice.Value)
	}
	return names, true
}

func TestConsultCommandIsNotOfferedIfThereIsNoOtherOfficeToAsk(t *testing.T) {
	withoutOpinion, _, _ := strings.Cut(boundary, "  consult:\n")
	w := newWorld(t, withoutOpinion+"  consult: {title: Xong | Done, outcome: done}\n")
	w.org = timeline(t, organisation.File{
		District: "d1",
		Units:    []organisation.Unit{{ID: "desk", Head: "dao", Officers: officers("dao:desk")}},
		Roles:    []organisation.Binding{{Role: "desk", Units: []string{"desk"}}},
	})
	w.do(t, "2026-03-02 08:00", "dao open place=hill")

	if names, isOffered := w.offersToAsk(t, "2026-03-02 09:00", "dao"); isOffered {
		t.Errorf("asking is offered, with the choices %q", names)
	}
}

func TestFormOffersToDelegateStepsOnlyOnceOfficeIsConfiguredForRole(t *testing.T) {
	w := atOffice(t, strings.Replace(boundary, "at: place", "at: registry", 1), "hill")
	if names, _ := w.offersToAsk(t, "2026-03-02 09:10", "head"); slices.Contains(names, "measure") {
		t.Errorf("before the binding, the choices are %q", names)
	}

	file := district
	file.Roles = append(slices.Clone(file.Roles), organisation.Binding{Role: "registry", Units: []string{"hill:books"}})
	w.org = timeline(t, file)
	if names, _ := w.offersToAsk(t, "2026-03-02 09:20", "head"); !slices.Contains(names, "measure") {
		t.Errorf("after the binding, the choices are %q", names)
	}

	w.manage(t, "2026-03-02 09:30", "head request.ask measure", "")
	if office := w.c.Assignee.Office; office.District != "hill" {
		t.Errorf("the case is at %+v", office)
	}
}

// The warning comes on Thursday at 17:00, a working day before the opinion is due.
func TestWarningAtInstantOfSuspensionStillStatesRequestsDueDate(t *testing.T) {
	w, safety := askingSafety(t)
	w.do(t, "2026-03-05 17:00", "duc halt reason=court")
	w.deliver(t, "2026-03-05 17:00", 1, safety)

	var dates []time.Time
	for _, e := range safety.journal {
		if e.Kind == journal.Warned {
			dates = append(dates, e.Deadline.Due)
		}
	}
	if len(dates) != 1 || !dates[0].Equal(at("2026-03-06 17:00")) {
		t.Errorf("the warnings are of %v, want one of Friday", dates)
	}
}

func TestSuccessorOfADissolvedUnitCanLiftItsObjection(t *testing.T) {
	w, _ := askingSafety(t)
	w.askNorth(t, "2026-03-02 10:00", "duc", "object reason=ugly")
	w.staff(t, "2026-03-02 11:00", theDesk, theLeaders, "works<north hoa:expert")

	ask := func(unit string) {
		w.manage(t, "2026-03-02 12:00", "duc request.ask "+unit, "")
		w.answer(t, "2026-03-02 12:00", w.c.Children[len(w.c.Children)-1].Name, procedure.Done)
	}
	if ask("leaders"); w.c.Objection("") == nil {
		t.Error("the agreement of an unrelated unit lifts the objection")
	}
	if ask("works"); w.c.Objection("") != nil {
		t.Error("the objection stands although the successor has agreed")
	}
}

func TestFormsOfferToExtendEveryOpenOpinionButToRecallOnlyAnOptionalOne(t *testing.T) {
	w, _ := askingSafety(t) // the opinion power is required only for a lit banner
	w.manage(t, "2026-03-02 10:00", "duc request.ask power", "")

	for event, want := range map[string][]string{
		journal.EventRequestExtend: {"safety", "power"},
		journal.EventRequestRecall: {"power"},
	} {
		form := w.forms(t, w.cmd("duc "+event), inMarch("02 11:00"))[0]
		if got := choicesOf(form, casefile.RequestName); !slices.Equal(got, want) {
			t.Errorf("%s offers %q, want %q", event, got, want)
		}
	}
}
