package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// This file transfers a case to another district, which takes two decisions. First, the assignee's command ends the
// case and names its successor, the new case that will continue it. The engine then opens the successor in the other
// district. If that opening is refused, the engine reopens the first case. Nobody else can reopen a transferred case,
// so the two cases are never both open.

// obstacleToTransfer returns a message that explains why the open case c cannot be transferred to another district, or
// the zero Text if it finds no obstacle. checkTransfer makes further checks when the command is sent.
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

// wouldChargeAgain reports whether transferring the case to another district would make the applicant pay twice,
// because the new case starts again at the first step. The new case counts what was paid, so that is so only if the
// case has passed a payment step without recording an amount. Before edition 12, any fee after the opening counted.
func (d *env) wouldChargeAgain() bool {
	wasAskedToPay := slices.ContainsFunc(d.m.States, func(state *procedure.State) bool {
		return state.IsPayment() && casefile.CountOf(d.c.StateCounts, state.Name) > 0
	})
	if d.rules().KeepsCashBook() {
		hasPassed := wasAskedToPay && !d.m.State(d.c.State).IsPayment()
		return hasPassed && !d.c.HasPaid() && !d.c.Covers(d.c.Value(procedure.FeeDue))
	}
	return d.c.Fold.HasLaterFee || (wasAskedToPay && d.c.Visits > 1)
}

func (d *env) checkTransfer(now time.Time) error {
	if err := d.checkActive(now); err != nil {
		return err
	}
	if why := obstacleToTransfer(d.m, d.view, d.c); !why.IsZero() {
		return d.refuse(casefile.CodeFinal, why)
	}
	if d.wouldChargeAgain() {
		return d.refuse(casefile.CodeFinal, textFeeCharged)
	}
	if d.c.Pending != nil { // the correction would never reach the new case
		return d.refuse(casefile.CodePending, i18n.T("a correction must be confirmed or declined before the case is transferred"))
	}
	return nil
}

// checkDistrictIsNamed refuses a transfer that does not name the receiving district. It does not check that the
// district exists. Only the caller of Decide can do that, and it reports an invalid district in Command.FieldErrors.
func (d *env) checkDistrictIsNamed(time.Time) error {
	if d.cmd.District == "" && !casefile.HasKey(d.cmd.FieldErrors, journal.DistrictName) {
		return d.refuseMissing(journal.DistrictName)
	}
	return nil
}

// transferForm adds the field for the receiving district at the top of the form for a transfer. refused says why the
// actor may not transfer the case, or is nil. It is returned unchanged.
func (d *env) transferForm(o *Option, refused error, _ time.Time) error {
	field := Field{Name: journal.DistrictName, Title: labelDistrict, kind: valueField, Need: Required}
	field.Filled = d.cmd.District != ""
	o.Fields = slices.Insert(o.Fields, 0, field)
	return refused
}

// transfer ends the case by transferring it to another district. It completes the journal entry e and emits it. The
// entry holds the ID of the new case that the engine will open in the other district. The ID is deterministic, so that
// a retry cannot open a second case.
func (d *decider) transfer(e *journal.Entry) error {
	district := d.cmd.District
	e.Kind = journal.Transferred
	e.TransferredTo = journal.CaseRef{
		Case: childID(d.c.ID, journal.EventTransfer+" "+district, e.Seq), District: district,
	}
	e.BreaksOriginalDue = d.transferBreaksOriginalDue(e.At)
	d.recordDeparture(e, d.departureBy(e.Actor, e.For, byAssignee))
	return d.endInPlace(e, procedure.Transferred)
}

// These constants limit how long a district may keep a misdirected application before transferring it to another
// district. The limit is 8 working hours from the first receipt, or a quarter of the case's time limit if that is
// shorter.
//
// If the case is transferred in time, the receiving district is responsible for the original due date. An office
// therefore loses nothing in its statistics by passing an application on instead of refusing it.
const (
	promptTransferTime  = 8 * time.Hour
	promptTransferParts = 4
)

// transferBreaksOriginalDue reports whether transferring the case to another district at the given time is too late.
// This district then counts as having missed the due date that the applicant was first given.
//
// A transfer must be made within 8 working hours of the application's receipt, or within a quarter of the time limit if
// that is shorter. For example, a limit of 24 working hours allows 6.
func (d *env) transferBreaksOriginalDue(at time.Time) bool {
	received := cmp.Or(d.c.Origin.Received, d.c.CountsFrom())
	if len(d.c.Predecessor.OriginalDues) == 0 { // no earlier case gave a due date, so count from this case's receipt
		received = d.c.CountsFrom()
	}
	limit := d.originalDueLimit(received)
	if limit == 0 { // no due date has been given yet
		return false
	}
	return d.cal.Between(received, at) > min(promptTransferTime, limit/promptTransferParts)
}

// originalDueLimit returns the processing time that was first promised to the applicant, measured in working time. It
// returns 0 if no due date has been given. If there are several timers it returns the longest time, because the others
// cover only part of the work.
//
// received is the time at which the office received the application. It is used as the start only if the case has no
// timers yet, but has inherited a due date from an earlier case.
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

	// The case continues an earlier case, and has no timers yet because the office has not accepted it. The earlier
	// case's original due date still applies.
	for _, original := range d.c.Predecessor.OriginalDues {
		if original.Due.After(received) {
			longest = max(longest, d.cal.Between(received, original.Due))
		}
	}
	return longest
}

// openSuccessor opens the new case in the receiving district after a transfer, with the data and documents in the
// command. It does not validate that input, because the transferred case has already accepted it. That case may have
// gained or lost values since it was opened, so the input need not match what an opening asks for.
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
		if input.Name == procedure.NeedReason { // the reason for the transfer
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

// takeOpeningTransition makes the procedure's opening transition for a case transferred from another district. It
// completes and emits the given journal entry. It refuses an opening that would end the case at once.
func (d *decider) takeOpeningTransition(draft *journal.Entry) error {
	transition, err := d.resolveOpening()
	if err != nil {
		return err
	}
	way, err := d.chooseRoute(transition, draft, draft.At)
	if err != nil {
		return err
	}
	if !way.hasNextStep() { // the applicant would be left without an open case
		return d.refuseFalseGuard(transition)
	}
	next, err := d.automaticTransition(way)
	if err != nil {
		return err
	}

	d.makeOpening(draft)
	return d.takeTransition(draft, next)
}

// countsFromArrival reports whether the case's deadlines count from its arrival in this district, and not from when the
// office accepts it. That applies to a case that was transferred from another district. draft is the journal entry
// being built, which may be the case's first.
func (d *env) countsFromArrival(draft *journal.Entry) bool {
	return d.c.CameByTransfer() || draft.OpensSuccessor()
}

// updateArrivalTimer starts, pauses, resumes or stops one of the procedure's timers when a transferred case enters a
// state. It appends the changes to e, the journal entry being built.
//
// After a transfer from another district, the timer may start on arrival, so that the new district gains no time by
// accepting the case late. This function is used instead of updateDeclaredTimer until the case reaches the point where
// the timer normally starts.
func (d *decider) updateArrivalTimer(e *journal.Entry, declared *procedure.Timer, to *procedure.State) error {
	timer := d.draftTimer(e, declared.Name)
	runsSinceArrival := timer.Active && timer.Run == 1 && timer.FromReception

	switch {
	case !d.c.Started() && d.startsOnArrival(declared, to):
		return d.startTimer(e, declared.Name, 1, &declared.Within, to)
	case runsSinceArrival && d.wouldFirstStart(declared, to): // data entered at acceptance may select another limit
		if err := d.chooseInheritedLimit(e, declared); err != nil {
			return err
		}
	// The case is entering a waiting state before the office has accepted it. Stop the timer explicitly, because the
	// procedure need not say what a timer does in states that come before its normal start.
	case runsSinceArrival && !to.Works():
		e.TimerChanges = append(e.TimerChanges, sla.Change{Timer: declared.Name, Kind: sla.Stop})
		return nil
	}
	return d.updateDeclaredTimer(e, declared, to)
}

// startsOnArrival reports whether a timer should start as soon as a case arrives by transfer from another district.
// Normally the timer would start only when the office accepts the case. Starting it on arrival keeps the new district
// from gaining time by accepting late.
//
// The given state is the one in which the case begins. The result is true only if:
//
//   - the timer may run in that state;
//   - the state has a transition that accepts the case by issuing a receipt;
//   - every such transition would start the timer.
func (d *decider) startsOnArrival(timer *procedure.Timer, first *procedure.State) (starts bool) {
	if !first.Works() || slices.Contains(timer.Stops, first.Name) || slices.Contains(timer.PausedIn, first.Name) {
		return false
	}
	if _, _, err := d.chooseLimit(&timer.Within); err != nil { // the limit depends on data entered at acceptance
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

// ReturnTransfer returns the command that undoes a transfer which the receiving district has refused. transfer
// identifies the [journal.Transferred] entry.
func ReturnTransfer(transfer Sender) *Command {
	return &Command{Event: journal.EventReopen, Actor: journal.Engine, Sender: transfer}
}

// undoTransfer reopens a transferred case after the receiving district refused to open the new case. The timers
// continue as if the case had never left. It does nothing if that transfer has already been undone, so the command can
// safely be repeated.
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
	textFeeCharged  = i18n.T("the case has passed its payment step, but records no amount, so the applicant would be charged again; record what was paid, or decide the case here")
	textInTransit   = i18n.T("the case has not reached the receiving district yet; erase its data once it has arrived")
	textTransferred = i18n.T("the case was transferred; only the district that has it now can correct it or transfer it back")
)
