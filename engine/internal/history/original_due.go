package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// OriginalDue is what has become of the earliest due date that a matter was ever given.
type OriginalDue struct {
	Due time.Time
	// Status is "" if a transfer has passed the promise on in time, so that the receiver is judged by it.
	Status        casefile.OriginalDueStatus
	Postponements []Postponement
}

// Postponement is the working time by which an entry has moved the legal date.
type Postponement struct {
	Entry      int64
	Time       time.Duration
	AttestedBy journal.Attester
	// To is the new legal date. It is zero if no date has been set since, as during a wait.
	To time.Time
	// IsInherited reports that an earlier case moved the date. Entry is then the opening of this case.
	IsInherited bool
	// IsAll marks an ending without a result or a refusal. Its Time is all that the matter had.
	IsAll bool
}

// timeToEndWait is the working time that an officer has to end a wait for a date, which usually runs out at the close.
const timeToEndWait = 8 * time.Hour

// gravity ranks the statuses of a first promise that was missed.
var gravity = map[casefile.OriginalDueStatus]int{
	casefile.OriginalDueConfirmed:   1,
	casefile.OriginalDueUnconfirmed: 2,
	casefile.OriginalDueLate:        3,
}

// OriginalDue returns the first promise that the case has missed, or else its latest. It returns nil for a child, and
// for a case that has had no due date. It reads no relatives.
func (h *History) OriginalDue() (shown *OriginalDue) {
	if h.Case.Parent.Case != "" {
		return nil
	}

	for _, given := range h.ledger.OriginalDues {
		// An inherited deadline that has not started here binds only until the case has one of its own.
		timer := h.Case.DeclaredTimer(given.Timer)
		if timer == nil && len(h.Case.Timers) > 0 {
			continue
		}
		if promise := h.judgeOriginalDue(given, timer); shown == nil || promise.precedes(shown) {
			shown = promise
		}
	}
	return shown
}

// OriginalDueStatus returns the status of [History.OriginalDue], or "" if there is none.
func (h *History) OriginalDueStatus() casefile.OriginalDueStatus {
	if promise := h.OriginalDue(); promise != nil {
		return promise.Status
	}
	return ""
}

// CountedOriginalDue is [History.OriginalDueStatus] for a table of statuses, or "" if that status counts in another
// case of the application. Lateness counts where the application does, and every other status where the promise does.
func (h *History) CountedOriginalDue() casefile.OriginalDueStatus {
	status := h.OriginalDueStatus()
	countsHere := h.Case.AnswersForOriginalDue()
	if status == casefile.OriginalDueLate {
		countsHere = h.Case.CountsAsApplication()
	}
	if !countsHere {
		return ""
	}
	return status
}

// TimeGainedAsChild returns the working time beyond its first due date for which a punctual child has only the word of
// its own office. It is 0 for any other case.
func (h *History) TimeGainedAsChild() (gain time.Duration) {
	if h.Case.Parent.Case == "" {
		return 0
	}

	for _, given := range h.ledger.OriginalDues {
		timer := h.Case.DeclaredTimer(given.Timer)
		if timer == nil || h.hasMissed(timer) {
			continue
		}

		// If the timer has not run again since a wait, no legal date shows that wait.
		end, last := h.endOfWork(timer)
		last.Time = h.Calendar.Between(given.LegalDate(), end)

		needed := h.Calendar.Between(given.Due, end)
		for _, postponement := range append(postponementsOf(&given, h.Calendar), last) {
			if postponement.AttestedBy != journal.AttestedByOffice || h.isImposed(&h.Entries[postponement.Entry-1]) {
				needed -= postponement.Time
			}
		}
		gain = max(gain, needed)
	}
	return gain
}

// isImposed reports whether an entry of a child only follows its parent or the calendar.
func (h *History) isImposed(e *Entry) bool {
	isFromParent := e.Actor == journal.Parent || e.Child.ID == h.Case.Parent.Case
	wasSuspendedByParent := e.Before != nil && e.Before.Suspension.Event == journal.EventParentSuspended
	return isFromParent || wasSuspendedByParent || e.Kind == journal.Recomputed
}

// precedes reports whether a case shows p rather than other. A miss must not hide a graver one.
func (p *OriginalDue) precedes(other *OriginalDue) bool {
	switch {
	case gravity[p.Status] != gravity[other.Status]:
		return gravity[p.Status] > gravity[other.Status]
	case gravity[p.Status] > 0:
		return p.Due.Before(other.Due)
	}
	return p.Due.After(other.Due)
}

// judgeOriginalDue judges the first promise of one deadline. timer is nil if that has not started in this case.
func (h *History) judgeOriginalDue(given journal.OriginalDue, timer *sla.Timer) *OriginalDue {
	legal := given.LegalDate()
	end, last := h.endOfWork(timer)
	isLate := timer != nil && h.hasMissed(timer)

	isPassedOn := h.Case.IsTransferred() && !h.Case.Origin.HadOriginalDue && !h.Case.AnswersForOriginalDue()
	if isPassedOn && !isLate && !end.After(given.Due) {
		return &OriginalDue{Due: given.Due}
	}

	// Under a later calendar, days off that were declared afterwards would shrink the miss. It serves only if that of
	// the opening ends too soon.
	cal := h.Entries[0].DayCalendar
	if _, err := cal.OpenDays(given.Due, calendar.Later(legal, end)); err != nil {
		cal = h.Calendar
	}

	promise := &OriginalDue{Due: given.Due, Postponements: postponementsOf(&given, cal)}
	for i, postponement := range promise.Postponements {
		promise.Postponements[i].IsInherited = postponement.Entry == 1 && !postponement.To.After(h.inheritedDate(given.Timer))
		if postponement.Entry == 1 && h.wasRestartedByPromptTransfer(timer) {
			promise.Postponements[i].AttestedBy = journal.AttestedByProcedure
		}
	}
	switch {
	case last.IsAll:
		last.Time = cal.Between(h.Case.Received(), calendar.Later(legal, end))
		promise.Postponements = append(promise.Postponements, last)
	case end.After(legal) && !isLate: // the timer has not run again since a wait, so no new date shows that wait
		last.Time = cal.Between(legal, end)
		last.AttestedBy = cmp.Or(given.NextAttester, last.AttestedBy)
		promise.Postponements = append(promise.Postponements, last)
	}

	isWithin := !last.IsAll && !end.After(given.Due)
	switch {
	case isLate:
		promise.Status = casefile.OriginalDueLate
	case isWithin && h.Resolved.IsZero():
		promise.Status = casefile.OriginalDuePending
	case isWithin:
		promise.Status = casefile.OriginalDueKept
	case promise.isCovered(cal.Between(given.Due, end)):
		promise.Status = casefile.OriginalDueConfirmed
	default:
		promise.Status = casefile.OriginalDueUnconfirmed
	}
	return promise
}

// inheritedDate returns the last legal date that a deadline had in the earlier cases, or zero if it had none.
func (h *History) inheritedDate(timer string) time.Time {
	for _, promise := range h.Case.Predecessor.OriginalDues {
		if promise.Timer == timer {
			return promise.LegalDate()
		}
	}
	return time.Time{}
}

// wasRestartedByPromptTransfer reports whether a deadline had gained time only by prompt transfers when the case
// arrived. That is not known of a refiling, whose promise is older than the application.
func (h *History) wasRestartedByPromptTransfer(timer *sla.Timer) bool {
	c := h.Case
	isPrompt := c.CameByTransfer() && c.Origin.Case != "" && !c.Origin.HadOriginalDue
	isRefiling := c.Received().Before(c.Origin.Received)
	return isPrompt && !isRefiling && timer != nil && timer.FirstStarted.Equal(c.Arrived)
}

// postponementsOf measures the moves of a legal date.
func postponementsOf(given *journal.OriginalDue, cal *calendar.Calendar) (all []Postponement) {
	from := given.Due
	for _, move := range given.Postponements {
		if !move.WaitDue.IsZero() && cal.Between(move.WaitDue, move.WaitEnded) > timeToEndWait {
			move.AttestedBy = journal.AttestedByOffice
		}
		all = append(all, Postponement{
			Entry: move.Entry, Time: cal.Between(from, move.To), AttestedBy: move.AttestedBy, To: move.To,
		})
		from = move.To
	}
	return all
}

// isCovered reports whether the deductions that are not the office's cover a miss.
func (p *OriginalDue) isCovered(miss time.Duration) bool {
	var confirmed time.Duration
	for _, postponement := range p.Postponements {
		isConfirmed := postponement.AttestedBy != journal.AttestedByOffice
		if postponement.IsAll {
			return isConfirmed
		}
		if isConfirmed {
			confirmed += postponement.Time
		}
	}
	return confirmed > 0 && confirmed >= miss // a miss after hours has no working time, but still needs a witness
}

// hasMissed reports whether a deadline has missed a legal date, even if it was restarted or extended since.
func (h *History) hasMissed(timer *sla.Timer) bool {
	return len(timer.Missed(h.Until)) > 0
}

// endOfWork returns when the work under a deadline ended, or Until if it is still owed. The deduction, which lacks its
// time, is the one that applies if no legal date reaches that far.
func (h *History) endOfWork(timer *sla.Timer) (time.Time, Postponement) {
	halt := h.lastEntry(func(e *Entry) bool { return timer != nil && e.halts(timer.Name) })
	hasStopped := timer != nil && !timer.Active
	ranLonger := func(other sla.Timer) bool { return other.Active || other.Stopped.After(timer.Stopped) }

	switch {
	case hasStopped && slices.ContainsFunc(h.Case.Timers, ranLonger):
		return timer.Stopped, halt.postponement()
	case h.isAbandoned():
		ending := h.lastEntry(func(e *Entry) bool { return e.Outcome != "" })
		return ending.EffectiveAt(), Postponement{Entry: ending.Seq, AttestedBy: ending.AttestedBy, IsAll: true}
	case hasStopped && !halt.interrupts(timer.Name):
		return timer.Stopped, halt.postponement()
	case !h.Resolved.IsZero():
		return h.Resolved, h.lastEntry(func(e *Entry) bool { return e.Settles }).postponement()
	}
	return h.Until, Postponement{Entry: halt.Seq, AttestedBy: journal.AttestedByOffice}
}

func (e *Entry) postponement() Postponement {
	return Postponement{Entry: e.Seq, AttestedBy: e.AttestedBy}
}

// lastEntry returns the last entry that matches, or else the opening.
func (h *History) lastEntry(matches func(*Entry) bool) *Entry {
	i := len(h.Entries) - 1
	for i > 0 && !matches(&h.Entries[i]) {
		i--
	}
	return &h.Entries[i]
}

// isAbandoned reports whether the case has ended without a result or a refusal, even one that nobody collected.
func (h *History) isAbandoned() bool {
	if h.Case.Voided {
		return true
	}
	if !h.Case.Ended() || isDecision(h.Case.Outcome) {
		return false
	}

	wasUncollected := h.Case.Outcome == procedure.Lapsed && h.Resolved.Before(h.Case.StepTimer.Stopped)
	wasIssued := slices.ContainsFunc(sinceLastReissue(h.Entries), func(e Entry) bool { return e.issuesDecision() })
	return !wasUncollected && !wasIssued
}

// halts reports whether the entry pauses or stops a timer.
func (e *Entry) halts(timer string) bool {
	return slices.ContainsFunc(e.TimerChanges, func(change sla.Change) bool {
		return change.Timer == timer && (change.Kind == sla.Pause || change.Kind == sla.Stop)
	})
}

// interrupts reports whether an entry that stops a timer only begins a wait, after which the timer can start again.
func (e *Entry) interrupts(timer string) bool {
	declared := e.Machine.Timer(timer)
	if e.Wait == "" || e.Settles || declared == nil {
		return false
	}

	isOrdinary := func(_ *procedure.State, trans *procedure.Transition) bool {
		return trans.Event != procedure.ReissueEvent
	}
	startsTimer := func(s *procedure.State) bool { return slices.Contains(declared.Starts, s.Name) }
	return slices.ContainsFunc(e.Machine.Ahead(cmp.Or(e.To, e.Before.State), isOrdinary), startsTimer)
}
