package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// decideCommand dispatches d.cmd by its kind, which is one of:
//
//   - a migration to another version of the procedure;
//   - a message that the engine delivers to the case;
//   - a built-in command, such as claiming the case;
//   - a transition that the procedure declares.
//
// The caller must first fire any timers that are due.
//
// An accepted command emits journal entries, unless it is a message with no effect, such as a duplicate. A refused
// command normally emits none. But if it is refused because the case has been sent back too often, that refusal may be
// recorded.
func (d *decider) decideCommand(now time.Time) error {
	if d.cmd.Migration != nil {
		return d.migrate(now)
	}

	isDelivery, err := d.decideDelivery(now)
	if err != nil {
		return err
	}
	if isDelivery {
		return nil
	}

	d.setView(now)
	if err := d.excludeNamed(now); err != nil {
		return err
	}
	trans, err := d.resolveEvent(now)
	if err != nil {
		return err
	}
	if trans == nil {
		return d.decideBuiltin(now)
	}
	return d.decideTransition(trans, now)
}

// resolveEvent returns the transition that d.cmd.Event names in the case's current state, or nil if the event is a
// built-in command, such as a claim.
//
// It also makes the checks that come before authorisation and input. A transition is refused if the case has ended or
// is suspended, if the caller's view of the case is stale, if the state does not allow the event, or if the transition
// is automatic. A built-in command has its own checks, and may be allowed on an ended or suspended case.
func (d *env) resolveEvent(now time.Time) (*procedure.Transition, error) {
	// Check this first, because the other refusals would reveal details of a confidential case.
	if err := d.checkConfidential(); err != nil {
		return nil, err
	}
	if !d.c.Started() {
		return d.resolveOpening()
	}

	// Only built-in commands can be disabled, not a declared transition of the same name.
	event := d.cmd.Event
	if slices.Contains(d.cmd.Disabled, event) && !d.m.Allows(d.c.State, event) {
		return nil, d.refuse(casefile.CodeDisabled, textDisabled(event))
	}
	// The caller has seen more entries than the case has, so some were lost, as in a restore from a backup. Refuse
	// every command, even one that would tolerate newer entries.
	if d.cmd.Expect > d.c.Seq {
		return nil, d.refuse(casefile.CodeStale, textStale(d.c))
	}

	if b := d.builtin(); b != nil {
		return nil, d.checkBuiltin(b, now)
	}

	// After the hand-over, a reissue is a correction. Say so, because the usual refusal advises opening a new case, which
	// would leave the wrong result in force.
	if event == procedure.ReissueEvent && d.c.ReissuingState(d.m) != nil {
		return nil, d.refuse(casefile.CodeClosed, textAskToReissue)
	}
	if event == procedure.ReissueEvent && d.c.Outcome == procedure.Done {
		return nil, d.refuse(casefile.CodeClosed, textReopenToReissue)
	}

	// Likewise, papers that came in time belong to the lapsed case, and a new case would restart its time limits.
	if d.isSupplementAfterLapse(now) {
		return nil, d.refuse(casefile.CodeClosed, textReopenToSupply(d.m, d.c))
	}

	// The state machine decides whether the event is possible. If the case has ended or is suspended, give that as the
	// reason, because no other event would help the caller either.
	if !d.m.Allows(d.c.State, event) {
		return nil, cmp.Or(d.checkActive(now), d.refuseEvent())
	}

	trans := d.m.State(d.c.State).Transition(event)
	if err := d.checkMovable(trans, now); err != nil {
		return nil, err
	}
	// A service must report the failure on its lease instead, so that it cannot give up on another worker's attempt.
	givesUpTask := trans.IsFailure() && d.cmd.Actor == journal.Program && d.cmd.Service == ""
	if trans.Automatic() && !givesUpTask {
		return nil, d.refuse(casefile.CodeAutomatic, textAutomatic(trans))
	}
	return trans, nil
}

// checkMovable refuses a transition if the case has ended or is suspended, or if the caller's view of the case is
// stale.
//
// An application can be withdrawn even during a suspension.
func (d *env) checkMovable(trans *procedure.Transition, now time.Time) error {
	if d.m.Withdraws(trans) {
		return d.checkOpen(now)
	}
	return d.checkActive(now)
}

// resolveOpening returns the procedure's opening transition, for a case that has not been opened yet. It refuses any
// other event, and refuses the opening if the district cannot take the case.
func (d *env) resolveOpening() (*procedure.Transition, error) {
	if !d.m.Allows("", d.cmd.Event) {
		return nil, d.refuse(casefile.CodeClosed, textNotOpened)
	}

	// Once another district has taken this one over, for example in a merger, this district opens no more cases. The
	// exception is a child case that a parent requests.
	successor := d.view.ContinuedBy()
	if successor != "" && d.cmd.Actor != journal.Parent {
		reason := ContinuedReason(i18n.Verbatim(d.c.District), i18n.Verbatim(successor))
		return nil, d.refuse(casefile.CodeContinued, reason, successor)
	}

	// Another office may be opening this case to delegate some steps to this district. Each of those steps needs a unit
	// here.
	if d.m.IsSteps() {
		if err := d.checkUnitsForSteps(); err != nil {
			return nil, err
		}
	}
	return d.m.Open, nil
}

// checkExpect implements optimistic locking. It refuses the command if the case has changed significantly since
// d.cmd.Expect, the last entry that the caller saw. A person's action or a change of state is significant, but a
// warning or an expiry is not. An Expect of zero skips the check.
func (d *env) checkExpect() error {
	if seen := d.cmd.Expect; seen != 0 && seen < d.c.Fold.MinExpect {
		return d.refuse(casefile.CodeStale, textStale(d.c))
	}
	return nil
}

// stampCommand records in e which command caused it, who sent the command and how it arrived. onBehalfOf is the person
// whom the sender represents, or "".
func (d *env) stampCommand(e *journal.Entry, onBehalfOf string) {
	e.Event = d.cmd.Event
	e.Actor = d.cmd.Actor
	e.For = onBehalfOf
	e.Command = d.cmd.ID
	e.Digest = d.cmd.Digest
	e.Channel = d.cmd.Channel
	e.Service = d.cmd.Service
}

// flag emits an empty Flagged entry, to announce a finding: a suspicious pattern, such as a stalled case. Subscribers
// learn of findings only together with a new entry, so the engine asks for this entry when the mere passing of time
// produces a finding.
//
// It emits nothing if the case is not open, or has gained an entry since d.cmd.Expect. The newer entry then announces
// the finding, so several servers that notice the same finding write only one entry.
//
// Whether a Flagged entry is written depends on when background work runs, so no finding, due date or count may depend
// on it (law 5 in the documentation of package engine).
func (d *decider) flag(now time.Time) error {
	hasChanged := d.cmd.Expect != 0 && d.cmd.Expect != d.c.Seq
	isOpen := d.c.Started() && !d.c.Ended()
	if hasChanged || !isOpen {
		return nil
	}
	return d.emit(d.draft(now, journal.Flagged))
}
