package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Entry is a journal entry with information derived from the rest of the history, such as the state of the case before
// the entry.
type Entry struct {
	// Entry has only the effects that still stand. For example, it is a blank placeholder if it was taken back.
	*journal.Entry
	// Recorded is the entry as it was written, for a display of the journal.
	Recorded *journal.Entry
	// IsUndone is true if a later entry has cancelled this one, by taking it back, or by reopening or voiding the case.
	IsUndone bool
	// Before is a partial copy of the case just before the entry. It omits field values, documents, the counts of
	// states and events, and most child cases; see [History.snapshot]. Read the pauses of its timers with
	// [sla.Timer.PausesSince].
	Before *casefile.Case
	// Machine is the version of the procedure that the case ran under just before the entry.
	Machine *procedure.Machine
	// DayCalendar is the working calendar that applied when the entry was written. It lacks any later corrections.
	DayCalendar *calendar.Calendar
	// Transition is the procedure's definition of the transition that the entry makes, or nil if there is none.
	Transition *procedure.Transition
	// Refuted is true if the entry records an expiry or a warning that no longer holds, for example because the
	// calendar was corrected.
	Refuted bool
	// Settles is true if the entry resolves the case, so that no office has any work left. See [History.Resolved].
	Settles bool
	// Reissues is true if the entry withdraws an incorrect result that was waiting for collection, so that the office
	// has work to do again.
	Reissues bool
	// IsRevokedRequest is true if the entry is the placeholder of a request for documents that the applicant had seen
	// before it was taken back.
	IsRevokedRequest bool
	// AttestedBy says whose word the entry rests on, such as the applicant's or only the office's. It is "" if the
	// entry was undone and has been replaced by a blank placeholder.
	AttestedBy journal.Attester
	// Route says how the entry passed the case on, such as by sending it back.
	Route Route
	// WasBarred is the result of [History.IsBarred] just before the entry.
	WasBarred bool
	// IsProgress is true if the entry advances the case. Examples are a new document or value, an action by the
	// applicant, the answer of a child case, and the first visit to a state. Granting more time is not progress.
	IsProgress bool
}

// Route classifies how a case passed from one assignee to the next. It is used to tell normal progress from
// buck-passing.
type Route uint8

// The ways in which a case can pass to its next assignee.
const (
	// Designed means the normal path: the case was opened, or took a transition that does not send it back. It is also
	// the value for entries that do not pass the case on.
	Designed Route = iota
	// SentBack means that the case took a transition marked sends_back, or that an incorrect result was withdrawn to be
	// issued again.
	SentBack
	// Forwarded means that the case was passed to another unit and stayed in the same step.
	Forwarded
	// Relieved means that the case moved because the district's configuration changed, as when a unit is abolished or
	// loses a role. Nobody is blamed for passing the case on, even if an officer forwarded it by hand.
	Relieved
)

// IsDetour reports whether the case was sent back or forwarded to another unit, instead of advancing.
func (r Route) IsDetour() bool { return r == SentBack || r == Forwarded }

// IsReturn reports whether the case was sent back for more work.
func (r Route) IsReturn() bool { return r == SentBack }

// IsArrival reports whether e enters a state, reopens the case, or gives the case to a different unit, officer or
// outside office.
func (e *Entry) IsArrival() bool {
	was, is := &e.Before.Assignee, &e.Assignee
	isOtherAssignee := is.Unit != was.Unit || is.Officer != was.Officer || is.Office != was.Office
	return e.Kind.ChangesState() || e.Kind == journal.Reopened || isOtherAssignee
}

// IsReturnToWait reports whether e rolls the case back to waiting for one of its child cases. This happens when a child
// case was ended by mistake, and the case had already acted on that ending.
func (e *Entry) IsReturnToWait() bool {
	return e.Kind == journal.Reopened && e.Child.ID != "" && e.Actor != journal.Parent
}

// IsActivity reports whether e shows that the case has not been forgotten. It is used to detect idle cases. A change of
// state or assignee counts, and so does an officer's work on the case. Entries that only comment on or correct earlier
// entries do not count as work.
func (e *Entry) IsActivity() bool {
	isOfficersWork := e.ByOfficer() && !e.Kind.IsAnnotation() && !e.Kind.IsCorrection()
	return isOfficersWork || e.IsArrival()
}

// ChangesTurn reports whether e switches who must act next, the applicant or the office, without changing the state.
// That happens when the last requested document arrives, and when the office rejects a supplied document.
func (e *Entry) ChangesTurn() bool {
	return e.Kind == journal.Supplied || e.Kind == journal.HandedBack
}

// classify sets entry.Transition, entry.Route and entry.IsProgress, which say how the entry passed the case on and
// whether it advanced the case. Call classify before applying the entry to h.Case.
func (h *History) classify(entry *Entry) {
	// Comments and corrections are not work on the case, so they neither pass it on nor advance it.
	if entry.Kind.IsAnnotation() || entry.Kind.IsCorrection() {
		return
	}
	// A step may be delegated to another office as a child case. The office's answer then produces two entries: the end
	// of the child case, and the transition that the office chose. Skip the first.
	if entry.Child.IsSteps {
		return
	}

	if h.isObservedTransition(entry) {
		classifyObserved(entry)
		return
	}

	// A transition that an officer enters on the applicant's behalf counts as the applicant's own.
	byApplicant := entry.Actor == journal.Applicant || entry.For == journal.Applicant
	entry.Transition = h.transitionOf(entry)
	hasFacts := len(entry.Documents) > 0

	// Other kinds, such as a claim or an expiry, keep the default route (Designed). They are progress only if they
	// bring a document.
	switch entry.Kind {
	case journal.Opened, journal.ChildEnded: // the case starts, or a child case has ended
		entry.IsProgress = true
	case journal.Forwarded:
		entry.Route = h.routeOfForward(entry.At)
	// These kinds record a change of configuration, which may change the assignee. No officer passed the case on, so
	// nobody must be blamed for it.
	case journal.Reorganised, journal.Recomputed:
		entry.Route = Relieved
	case journal.Stayed:
		// A transition within a state is progress even without new data, unless it changes a timer. Granting more time
		// is not in itself progress, and nor is a reminder.
		hasFacts = hasFacts || byApplicant || entry.HasInputValues()
		entry.IsProgress = len(entry.TimerChanges) == 0 && !entry.IsTimedReminder()
	case journal.Moved:
		// A case that bounces between units must not seem to advance. So if any branch of this transition sends the
		// case back, neither new values nor a new state count as progress. New values may merely say what is wrong, and
		// a new state may merely escalate the case to the unit's head.
		canReturn := false
		// Keep the default route if the procedure has no such transition or branch. That can happen in a forged
		// journal, which an audit may read before verifying it.
		if entry.Transition != nil && entry.Branch <= len(entry.Transition.Branches) {
			entry.Route, canReturn = routeOf(entry.Transition, entry.Branch)
		}
		if entry.Reissues {
			entry.Route = SentBack
			canReturn = true
		}
		bringsValues := !canReturn && entry.HasInputValues()
		hasFacts = hasFacts || byApplicant || bringsValues
		entry.IsProgress = !canReturn && !h.hasVisited(entry.To)
	}

	entry.IsProgress = entry.IsProgress || hasFacts
}

// isObservedTransition reports whether the entry is a transition that [History.Observe] created from another system's
// log. Such a history has no procedure.
func (h *History) isObservedTransition(entry *Entry) bool {
	return h.Machine == nil && entry.Kind == journal.Moved
}

// classifyObserved sets entry.Route and entry.IsProgress for a transition imported from another system's log. The log
// does not say why the case moved, so the transition counts as either forwarding the case or sending it back. Only an
// action by the applicant counts as progress.
func classifyObserved(entry *Entry) {
	entry.Route = Forwarded
	if entry.Handover.ReturnNumber > 0 {
		entry.Route = SentBack
	}

	entry.IsProgress = entry.Actor == journal.Applicant
}

// routeOfForward classifies an entry that forwards the case to another unit at the given time. It returns Relieved if
// the current unit no longer has the role that the step requires, and so had to give up the case. Otherwise it returns
// Forwarded.
func (h *History) routeOfForward(at time.Time) Route {
	assignee := &h.Case.Assignee
	unitsWithRole := h.Case.UnitsFor(h.Machine, h.ConfigLog.Organisation().At(at), assignee.Role)
	if slices.Contains(unitsWithRole, assignee.Unit) {
		return Forwarded
	}
	return Relieved
}

// hasVisited reports whether the case has ever been in the given state.
func (h *History) hasVisited(state string) bool {
	return slices.ContainsFunc(h.Case.StateCounts, func(t journal.Tally) bool { return t.Name == state })
}

// transitionOf returns the procedure's definition of the transition that e makes, or nil if there is none. Call it
// before applying e, because it looks up the event in the current state of h.Case.
func (h *History) transitionOf(e *Entry) *procedure.Transition {
	if h.Machine == nil {
		return nil
	}
	if e.Kind == journal.Opened {
		return h.Machine.Open
	}
	if e.Event == journal.EventRefer {
		return decider.Referral(h.Machine)
	}

	if state := h.Machine.State(h.Case.State); state != nil {
		return state.Transition(e.Event)
	}
	return nil
}

// routeOf classifies one branch of a transition. The route is SentBack if the branch sends the case back for more work,
// and otherwise Designed, meaning the normal path. Branches are numbered from 1, and 0 means the only branch.
//
// canReturn is true if any branch sends the case back. For example, a transition may send a case back twice, but take
// another branch to the unit's head the third time.
func routeOf(transition *procedure.Transition, branch int) (route Route, canReturn bool) {
	canReturn = slices.ContainsFunc(transition.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	taken := &transition.Branches[max(branch, 1)-1]

	if !taken.SendsBack {
		return Designed, canReturn
	}
	return SentBack, true
}

// IsOverdue reports whether e records that an office missed a due date. It returns false if the record no longer holds,
// as after a correction of the calendar.
func (e *Entry) IsOverdue() bool {
	return e.Kind == journal.Expired && e.Deadline.Class == journal.Overdue && !e.Refuted
}

// BackdatesStep reports whether e corrects the date on which the current step's limit depends, so that the step is due
// earlier, at a time that has passed. Its holder was never shown that due date.
func (e *Entry) BackdatesStep() bool {
	if e.Kind != journal.Corrected || !e.Before.StepTimer.Limit.IsDated() {
		return false
	}
	change := e.TimerChange(sla.StepTimer, sla.Correct)
	return change != nil && !change.Due.IsZero() && change.Due.Before(calendar.Earliest(e.At, e.Before.StepTimer.Due))
}

// Level selects whether a case's assignees are tracked by officer or by unit. It is an index into
// [History.HoldingPeriods].
type Level int

// A history tracks who had the case at two levels: which officer, and which unit.
const (
	Officers Level = iota
	Units
	NumLevels // the number of levels
)

// HoldingPeriod is a period during which one officer or one unit had a case. It ends when the next period begins.
type HoldingPeriod struct {
	// Seq is the sequence number of the entry that began the period.
	Seq int64
	// At is the time at which that entry took effect.
	At time.Time
	// Assignee is the ID of the officer or the unit, and Unit is always the ID of the unit. While an outside office has
	// the case, both fields hold its [journal.Office.ID].
	Assignee, Unit string
	// Route says how the case arrived.
	Route Route
	// HandoverSeq is the sequence number of the entry that handed the case over. It equals Seq, unless an officer took
	// the case from the unit's queue. It is then the entry that put the case in the queue.
	HandoverSeq int64
	// Return is set if the period began with another unit sending the case back. It is 1 for the first return between
	// these two units, 2 for the second, and so on. It is always 0 in an officer's period.
	Return int
	// ProgressSeq is the sequence number of the last entry that advanced the case, up to and including Seq.
	ProgressSeq int64
}

// IsAtOffice reports whether an outside office, rather than one of the district's own units, had the case during the
// period.
func (p *HoldingPeriod) IsAtOffice() bool {
	_, isOffice := journal.ParseOffice(p.Unit)
	return isOffice
}

// handover records which entry brought a case to a unit, and how the case arrived.
type handover struct {
	seq   int64
	route Route
}

// trackAssignees records in h.HoldingPeriods which officer and unit have the case after entry e. Call
// [History.classify] on e first.
func (h *History) trackAssignees(e *Entry) {
	if e.IsProgress {
		h.progressSeq = e.Seq
	}

	// Detect an officer (HeldBy) who moves or forwards the case of a colleague (TakenFrom) without claiming it first.
	// An ordinary claim leaves HeldBy empty. If an outside office had the case, the officer is only recording what that
	// office did, and never held the case.
	if e.TakenFrom != "" && e.HeldBy != "" && e.Before.Assignee.Office.IsZero() {
		h.beginTakeOver(e)
	}
	if e.IsArrival() {
		h.beginHoldingPeriods(e)
	}

	// If the case goes into a unit's queue, save in h.pool how it arrived, for example by being sent back. The officer
	// who claims it is treated as having received it that way. A case that stays with the officer who moved it counts
	// as queued too, if a colleague may still claim it.
	staysWithActor := e.Assignee.MayBeTakenOver() && e.Assignee.Officer == e.HeldBy
	isHandover := e.Kind.ChangesState() || e.Kind == journal.Forwarded
	switch {
	case isHandover && (e.Assignee.Officer == "" || staysWithActor):
		h.pool = handover{seq: e.Seq, route: e.Route}
	// An officer has the case, so the next officer does not get it from the queue.
	case isHandover || e.Assignee.IsLocked():
		h.pool = handover{}
	}
}

// beginTakeOver handles an entry in which an officer (e.HeldBy) acts on a colleague's case without claiming it first.
// It starts a [HoldingPeriod] for the acting officer, so that the action is attributed to them and not to the
// colleague.
//
// A case that is not reserved for the colleague can still count as being in the unit's queue. The new period then
// records how the case reached that queue, for example by being sent back.
func (h *History) beginTakeOver(e *Entry) {
	period := HoldingPeriod{
		Seq:         e.Seq,
		At:          e.EffectiveAt(),
		Assignee:    e.HeldBy,
		Unit:        e.Before.Assignee.Unit,
		HandoverSeq: e.Seq,
		ProgressSeq: h.progressSeq,
	}
	if h.pool.seq > 0 {
		period.Route = h.pool.route
		period.HandoverSeq = h.pool.seq
	}

	h.HoldingPeriods[Officers] = append(h.HoldingPeriods[Officers], period)
}

// beginHoldingPeriods records that the entry gives the case to a new officer, a new unit, or both. h.HoldingPeriods has
// one list for officers and one for units. Each list gets a new period if its assignee changes.
func (h *History) beginHoldingPeriods(entry *Entry) {
	// Work out whether the officer took the case from the unit's queue. If so, their period records how the case
	// reached that queue (h.pool). A transition or a forward normally hands the case over directly. In a log imported
	// from another system, however, taking a case from the queue also appears as a transition.
	isDirect := (entry.Kind == journal.Moved || entry.Kind == journal.Forwarded) && !h.isObservedTransition(entry)
	isFromPool := h.pool.seq > 0 && !isDirect

	// List an outside office as an officer too. If it sends the case back, the return is then attributed to it and not
	// to the previous officer.
	party := entry.Assignee
	if !party.Office.IsZero() {
		office := party.Office.ID()
		party = journal.Assignee{Officer: office, Unit: office}
	}

	for level, assignee := range [NumLevels]string{party.Officer, party.Unit} {
		periods := h.HoldingPeriods[level]
		isUnchanged := len(periods) > 0 && periods[len(periods)-1].Assignee == assignee
		// If there is no assignee at this level, as while the case is in a queue, let the last period continue. An
		// officer who takes the case back from the queue therefore starts no new period.
		if assignee == "" || isUnchanged {
			continue
		}

		next := HoldingPeriod{
			Seq:         entry.Seq,
			At:          entry.EffectiveAt(),
			Assignee:    assignee,
			Unit:        party.Unit,
			Route:       entry.Route,
			HandoverSeq: entry.Seq,
			Return:      entry.Handover.ReturnNumber,
			ProgressSeq: h.progressSeq,
		}
		if Level(level) == Officers {
			next.Return = 0 // returns are numbered only between units
			if isFromPool {
				next.Route = h.pool.route
				next.HandoverSeq = h.pool.seq
			}
		}
		h.HoldingPeriods[level] = append(periods, next)
	}
}

// IsTransitionForOffice reports whether an officer entered a transition on behalf of an outside office. This happens
// when another office has to do the current step, and an officer of the case's own district records the outcome.
func (e *Entry) IsTransitionForOffice() bool {
	isDeskTransition := e.Transition != nil && e.ByOfficer() && e.For != journal.Applicant
	return isDeskTransition && !e.Before.Assignee.Office.IsZero() &&
		e.Machine.State(e.Before.State).IsOfficeTransition(e.Transition)
}
