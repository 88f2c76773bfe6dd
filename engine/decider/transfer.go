package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// A transfer takes two decisions. The holder's command ends the case, and names its successor. The engine then opens
// that successor in the other district or, if it is refused there, reopens the first case. Nobody else can reopen it,
// so one of the two is open and never both.

// obstacleToTransfer returns why an open case cannot be transferred to any district, or a zero text.
func obstacleToTransfer(m *procedure.Machine, org *organisation.View, c *casefile.Case) i18n.Text {
	switch {
	case m.Confidential, c.Parent.Case != "":
		return i18n.T("a confidential case or a child case cannot be transferred")
	case c.Fold.HasResult, c.Fold.HasDecision, m.Settles(c.State):
		return i18n.T("a case cannot be transferred once it has a result or has been refused")
	case org.Province() == "":
		return i18n.T("the case cannot be transferred, because this district's configuration names no province")
	}
	return i18n.Text{}
}

// wouldChargeAgain reports whether a fee was charged or paid after the opening. A fixed fee may leave no amount in the
// case, but only a visit to the state that waits for it.
func (d *env) wouldChargeAgain() bool {
	wasAskedToPay := slices.ContainsFunc(d.m.States, func(state *procedure.State) bool {
		return state.IsPayment() && casefile.CountOf(d.c.StateCounts, state.Name) > 0
	})
	return d.c.Fold.HasLaterFee || (wasAskedToPay && d.c.Visits > 1)
}

func (d *env) checkTransfer(now time.Time) error {
	if err := d.checkActive(now); err != nil {
		return err
	}
	if why := obstacleToTransfer(d.m, d.view, d.c); !why.IsZero() {
		return d.refuse(casefile.CodeFinal, why)
	}
	if d.wouldChargeAgain() && !d.isBeforeEdition6() {
		return d.refuse(casefile.CodeFinal, textFeeCharged)
	}
	if d.c.Pending != nil { // the correction would never reach the successor
		return d.refuse(casefile.CodePending, i18n.T("a correction must be confirmed or declined before the case is transferred"))
	}
	return nil
}

// checkDistrictIsNamed refuses a transfer to nowhere. Only the caller can read other districts, so it reports a wrong
// one among Command.Faults.
func (d *env) checkDistrictIsNamed(time.Time) error {
	if d.cmd.District == "" && !casefile.HasKey(d.cmd.FieldErrors, journal.DistrictName) {
		return d.refuseMissing(journal.DistrictName)
	}
	return nil
}

func (d *env) transferForm(o *Option, refused error, _ time.Time) error {
	field := Field{Name: journal.DistrictName, Title: labelDistrict, kind: valueField, Need: Required}
	field.Filled = d.cmd.District != ""
	o.Fields = slices.Insert(o.Fields, 0, field)
	return refused
}

// transfer completes and emits the draft that ends the case. The id of its successor is derived, so that a repeated
// delivery opens one case.
func (d *decider) transfer(e *journal.Entry) error {
	district := d.cmd.District
	e.Kind = journal.Transferred
	e.TransferredTo = journal.CaseRef{Case: childID(d.c.ID, journal.EventTransfer+" "+district, e.Seq), District: district}
	e.BreaksOriginalDue = d.transferBreaksOriginalDue(e.At)
	d.recordDeparture(e, d.departureBy(e.Actor, e.For, byAssignee))
	return d.endInPlace(e, procedure.Transferred)
}

// A transfer is prompt within this working time of the first receipt, and within the first of this many equal parts of
// the time limit. An office that sees at once that a case is not its own must not score better by refusing it.
const (
	promptTransferTime  = 8 * time.Hour
	promptTransferParts = 4
)

// transferBreaksOriginalDue returns Entry.BreaksOriginalDue for a transfer at a given time.
func (d *env) transferBreaksOriginalDue(at time.Time) bool {
	if d.isBeforeEdition6() {
		return false
	}

	received := cmp.Or(d.c.Origin.Received, d.c.CountsFrom())
	if len(d.c.Predecessor.OriginalDues) == 0 { // a sender that promised nothing has used none of this case's time
		received = d.c.CountsFrom()
	}
	limit := d.originalDueLimit(received)
	if limit == 0 { // nothing has been promised yet
		return false
	}
	return d.cal.Between(received, at) > min(promptTransferTime, limit/promptTransferParts)
}

// originalDueLimit returns the longest working time that the application was promised to take, or 0. The shorter
// deadlines limit only a part of the work.
func (d *env) originalDueLimit(received time.Time) (longest time.Duration) {
	for i := range d.c.Timers {
		timer := &d.c.Timers[i]
		if due := cmp.Or(timer.FirstDue, timer.Due); !due.IsZero() {
			longest = max(longest, d.cal.Between(timer.FirstStarted, due))
		}
	}
	if len(d.c.Timers) > 0 || d.c.Origin.Case == "" {
		return longest
	}

	// A successor is bound by the first promise that it came with, even before it has been accepted.
	for _, promise := range d.c.Predecessor.OriginalDues {
		if promise.Due.After(received) {
			longest = max(longest, d.cal.Between(received, promise.Due))
		}
	}
	return longest
}

// openSuccessor decides the opening of a transferred case's successor. Its input is not checked: the first case has
// accepted it, and may have gained or lost values since its own opening.
func (d *decider) openSuccessor(now time.Time) error {
	draft := d.draft(now, journal.Opened)
	draft.Event = journal.EventOpen
	draft.Data = append(draft.Data, d.cmd.Data...)
	draft.ExtraDocuments = slices.Clone(d.cmd.ExtraDocuments)
	for _, document := range d.cmd.Documents {
		draft.Documents = casefile.Upsert(draft.Documents, document.Name, document, casefile.NameOfDocument)
	}
	for _, document := range draft.Documents {
		draft.Unchanged = append(draft.Unchanged, document.Name)
	}
	for _, input := range d.cmd.Inputs {
		if input.Name == procedure.NeedReason { // why the case was transferred
			draft.Reason = input.Commitment
		}
	}
	d.recordClasses(draft)

	if err := d.takeOpeningTransition(draft); err != nil {
		d.drop()
		return err
	}
	return nil
}

// takeOpeningTransition completes and emits the draft of openSuccessor.
func (d *decider) takeOpeningTransition(draft *journal.Entry) error {
	transition, err := d.resolveOpening()
	if err != nil {
		return err
	}
	way, err := d.chooseRoute(transition, draft, draft.At)
	if err != nil {
		return err
	}
	if !way.hasNextStep() { // the applicant would be left without a case
		return d.refuseFalseGuard(transition)
	}
	next, err := d.automaticTransition(way)
	if err != nil {
		return err
	}

	d.makeOpening(draft)
	return d.takeTransition(draft, next)
}

// countsFromArrival reports whether a draft belongs to a successor that gains no time by being accepted later. One that
// release 0.5.0 opened has no origin, and counts from its acceptance.
func (d *env) countsFromArrival(draft *journal.Entry) bool {
	return (d.c.CameByTransfer() || draft.OpensSuccessor()) && d.c.Origin.Case != ""
}

// updateArrivalTimer is updateDeclaredTimer for a deadline whose declared start a successor has not reached.
func (d *decider) updateArrivalTimer(e *journal.Entry, declared *procedure.Timer, to *procedure.State) error {
	timer := d.draftTimer(e, declared.Name)
	runsSinceArrival := timer.Active && timer.Run == 1 && timer.FromReception

	switch {
	case !d.c.Started() && d.startsOnArrival(declared, to):
		return d.startTimer(e, declared.Name, 1, &declared.Within, to)
	case runsSinceArrival && d.wouldFirstStart(declared, to): // the acceptance may bring values that select the limit
		if err := d.chooseInheritedLimit(e, declared); err != nil {
			return err
		}
	case runsSinceArrival && !to.Works(): // a procedure need not list the waits that precede a timer's start
		e.TimerChanges = append(e.TimerChanges, sla.Change{Timer: declared.Name, Kind: sla.Stop})
		return nil
	}
	return d.updateDeclaredTimer(e, declared, to)
}

// startsOnArrival reports whether a timer can run in the first state, and every acceptance there would start it.
func (d *decider) startsOnArrival(timer *procedure.Timer, first *procedure.State) (starts bool) {
	if !first.Works() || slices.Contains(timer.Stops, first.Name) || slices.Contains(timer.PausedIn, first.Name) {
		return false
	}
	if _, _, err := d.chooseLimit(&timer.Within); err != nil { // it needs a value that only the acceptance brings
		return false
	}

	for _, transition := range first.Transitions {
		for _, branch := range transition.Branches {
			issuesReceipt := slices.Contains(slices.Concat(transition.Issues, branch.Issues), procedure.Receipt)
			if !issuesReceipt || branch.To == "" {
				continue
			}
			if !slices.Contains(timer.Starts, branch.To) {
				return false
			}
			starts = true
		}
	}
	return starts
}

// undoTransfer reopens a case whose successor was refused. Its timers count as if it had never left.
func (d *decider) undoTransfer(now time.Time) error {
	isRepeated := !d.c.IsTransferred() || d.c.EndingSeq() != d.cmd.Sender.Seq
	if isRepeated {
		return nil
	}

	before := d.c.BeforeEnding()
	draft := d.draft(now, journal.Reopened)
	draft.Event = journal.EventReopen
	draft.Correction = &journal.Correction{Event: journal.EventReopen}
	draft.Gap = d.gapSinceEnding(before, now)
	return d.restore(draft, before)
}

var (
	labelDistrict   = i18n.T("Receiving district")
	textFeeCharged  = i18n.T("a case whose fee has been charged or paid cannot be transferred, because the applicant would be charged again; decide it here")
	textInTransit   = i18n.T("the case has not reached the receiving district yet; erase its data once it has arrived")
	textTransferred = i18n.T("the case was transferred; only the district that has it now can correct it or transfer it back")
)
