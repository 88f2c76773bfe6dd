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

// OriginalDue describes the due date that the applicant was first given, and whether the office met it. Pauses and
// extensions can postpone the legal due date, so a case can be legally on time and still miss its original due date. If
// the due date is ever brought forward, the sooner date counts as the original.
type OriginalDue struct {
	Timer string // the name of the timer that has this due date
	Due   time.Time
	// Status says whether the date was met. It is "" if the case was transferred to another district early enough for
	// that district to become responsible for the date.
	Status        casefile.OriginalDueStatus
	Postponements []Postponement
}

// Postponement describes one move of a case's legal due date to a later date, as caused by an extension or a wait for
// documents. Entry is the sequence number of the entry that caused it, and Time is the working time gained. AttestedBy
// says who can confirm that the cause was real, such as the applicant or only the office itself.
type Postponement struct {
	Entry      int64
	Time       time.Duration
	AttestedBy journal.Attester
	// To is the new legal due date. It is zero if no new date has been set, as during a wait.
	To time.Time
	// IsInherited is true if the date was moved in an earlier case that this case continues. Entry is then 1.
	IsInherited bool
	// IsAll is true if the case ended without a decision, as by withdrawal. Such an ending is treated as postponing all
	// of the work, so Time covers the whole period since the application was received.
	IsAll bool
}

// timeToEndWait is the working time that an officer may take to move a case on after a prescribed waiting period has
// ended. Such a period usually ends at closing time, so the officer cannot act at once.
const timeToEndWait = 8 * time.Hour

// severity ranks the statuses of a missed original due date, from least to most serious. A miss is Confirmed if it is
// explained by postponements that somebody other than the office confirms, and Unconfirmed if it rests on the office's
// word. It is Late if even the postponed due date was missed. The other statuses have rank 0.
var severity = map[casefile.OriginalDueStatus]int{
	casefile.OriginalDueConfirmed:   1,
	casefile.OriginalDueUnconfirmed: 2,
	casefile.OriginalDueLate:        3,
}

// OriginalDue returns the due date that the applicant was promised before any postponements, and whether the office met
// it. It returns nil for a child case, and for a case that has never had a due date. The related cases (h.Relatives)
// need not be loaded.
//
// A case with several timers has one original due date for each timer. OriginalDue then returns the missed date with
// the worst Status, as ranked by [severity]. If none was missed, it returns the date that falls last.
func (h *History) OriginalDue() (shown *OriginalDue) {
	if h.Case.Parent.Case != "" {
		return nil
	}

	for _, given := range h.ledger.OriginalDues {
		// A due date inherited from an earlier case may belong to a timer that has not started in this case. It applies
		// only until this case starts a timer of its own.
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

// OriginalDueStatus reports whether the office met the due date that the applicant was promised before any
// postponements. It returns the Status of [History.OriginalDue], or "" if the case has no such date.
func (h *History) OriginalDueStatus() casefile.OriginalDueStatus {
	if promise := h.OriginalDue(); promise != nil {
		return promise.Status
	}
	return ""
}

// CountedOriginalDue says, for statistics, whether the office met the due date that the applicant was first given. It
// returns [History.OriginalDueStatus], or "" if statistics must skip this case.
//
// An application that is transferred between districts has a case in each, but must count only once. Normally the last
// case counts. The status "late" counts instead in the first case that was already late when transferred. Any other
// status counts in the first case that was transferred too late for the receiver to be held to the date.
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

// TimeGainedAsChild measures how much extra time the office of a child case granted to itself. Audits use it to find
// such offices. The result is the working time used beyond the original due date, less any postponements that somebody
// else confirmed or imposed.
//
// For example, a child finishes 16 working hours after its original due date, and its parent had granted 8 of them. The
// result is 8 hours. A timer that missed even its postponed due date is ignored, because it is simply late. A case
// without a parent returns 0.
func (h *History) TimeGainedAsChild() (gain time.Duration) {
	if h.Case.Parent.Case == "" {
		return 0
	}

	for _, given := range h.ledger.OriginalDues {
		timer := h.Case.DeclaredTimer(given.Timer)
		if timer == nil || h.hasMissed(timer) {
			continue
		}

		// Count any work after the legal due date as a last postponement. Such work is not late if the timer is paused,
		// because a pause extends the date only once the timer resumes.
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

// isImposed reports whether an entry of a child case was caused by the parent case or by a correction of the calendar.
// If such an entry postpones a due date, the child's own office did not grant itself that time.
func (h *History) isImposed(e *Entry) bool {
	isFromParent := e.Actor == journal.Parent || e.Child.ID == h.Case.Parent.Case
	wasSuspendedByParent := e.Before != nil && e.Before.Suspension.Event == journal.EventParentSuspended
	return isFromParent || wasSuspendedByParent || e.Kind == journal.Recomputed
}

// precedes reports whether p should be shown instead of other. A case with several timers has several original due
// dates, but only one is shown. The more seriously missed date wins, as ranked by [severity]. Of two equally serious
// misses, the earlier date wins. If neither date was missed, the later date wins.
func (p *OriginalDue) precedes(other *OriginalDue) bool {
	switch {
	case severity[p.Status] != severity[other.Status]:
		return severity[p.Status] > severity[other.Status]
	case severity[p.Status] > 0:
		return p.Due.Before(other.Due)
	}
	return p.Due.After(other.Due)
}

// judgeOriginalDue works out whether the case met the original due date of one timer, which is the date promised before
// any postponements. The result holds the status, and the extensions and waits that postponed the legal due date.
//
// The given parameter records the original date and its postponements. The timer is nil if the date was inherited from
// an earlier case, and the timer has not started in this case.
//
// A case that is transferred soon after receipt passes the responsibility for the date to the receiving district. Its
// status is then "", unless it had already missed a due date.
func (h *History) judgeOriginalDue(given journal.OriginalDue, timer *sla.Timer) *OriginalDue {
	legal := given.LegalDate()
	end, last := h.endOfWork(timer)
	isLate := timer != nil && h.hasMissed(timer)

	isPassedOn := h.Case.IsTransferred() && !h.Case.Origin.HadOriginalDue && !h.Case.AnswersForOriginalDue()
	if isPassedOn && !isLate && !end.After(given.Due) {
		return &OriginalDue{Timer: given.Timer, Due: given.Due}
	}

	// Measure with the calendar from when the case was opened, because days off that were declared later would shrink
	// the delay. Use the latest calendar only if the first one does not cover the period.
	cal := h.Entries[0].DayCalendar
	if _, err := cal.OpenDays(given.Due, calendar.Later(legal, end)); err != nil {
		cal = h.Calendar
	}

	promise := &OriginalDue{Timer: given.Timer, Due: given.Due, Postponements: postponementsOf(&given, cal)}
	for i, postponement := range promise.Postponements {
		promise.Postponements[i].IsInherited = postponement.Entry == 1 &&
			!postponement.To.After(h.inheritedDate(given.Timer))
		if postponement.Entry == 1 && h.wasRestartedByPromptTransfer(timer) {
			promise.Postponements[i].AttestedBy = journal.AttestedByProcedure
		}
	}
	switch {
	case last.IsAll:
		last.Time = cal.Between(h.Case.Received(), calendar.Later(legal, end))
		promise.Postponements = append(promise.Postponements, last)
	// The work went past the legal due date without being late. This happens when the timer is paused, because a pause
	// extends the date only once the timer resumes. List the overrun as a last postponement.
	case end.After(legal) && !isLate:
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

// inheritedDate returns the last legal due date that the named timer had in the earlier cases that this case continues,
// as after a transfer. It returns zero if there is no such date.
func (h *History) inheritedDate(timer string) time.Time {
	for _, promise := range h.Case.Predecessor.OriginalDues {
		if promise.Timer == timer {
			return promise.LegalDate()
		}
	}
	return time.Time{}
}

// wasRestartedByPromptTransfer reports whether the timer started again from zero when the case arrived by a prompt
// transfer. A transfer between districts is prompt if it comes soon after the application was received. The restart
// postpones the due date, but counts as allowed by the procedure. If there were several transfers, all must have been
// prompt.
//
// The result is false if the application was filed again after an earlier one had ended, because its due date may then
// have moved for other reasons too.
func (h *History) wasRestartedByPromptTransfer(timer *sla.Timer) bool {
	c := h.Case
	isPrompt := c.CameByTransfer() && c.Origin.Case != "" && !c.Origin.HadOriginalDue
	isRefiling := c.Received().Before(c.Origin.Received)
	return isPrompt && !isRefiling && timer != nil && timer.FirstStarted.Equal(c.Arrived)
}

// postponementsOf converts the recorded moves of a timer's legal due date into a list of [Postponement] values. It
// measures each move in working time, using the given calendar.
//
// A move may come from a waiting period that the procedure prescribes. An officer must then resume the case within
// timeToEndWait of the period's end (WaitDue). If they take longer, the procedure no longer explains the move, so it is
// marked AttestedByOffice: only the office can confirm it.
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

// isCovered reports whether a missed original due date is explained by postponements that somebody other than the
// office confirms. The miss parameter is the working time by which the date was missed. For example, a miss of 8 hours
// is covered by a wait of 16 hours that the applicant confirmed.
//
// If the case ended without a decision, as by withdrawal, only the confirmation of that ending matters.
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
	return confirmed > 0 && confirmed >= miss // a miss outside office hours is 0, but still needs confirmation
}

// hasMissed reports whether the timer had missed a legal due date by h.Until, even if it was restarted or extended
// afterwards.
func (h *History) hasMissed(timer *sla.Timer) bool {
	return len(timer.Missed(h.Until)) > 0
}

// endOfWork returns the time at which the work that a timer measures ended, or h.Until if the work is not finished. The
// timer is nil if it never started in this case.
//
// The second result names the entry that paused or ended the work, and who can confirm that entry. Callers need it if
// the work ended after the legal due date without being late. That can happen because a pause extends the date only
// once the timer resumes. Callers then set its Time to the overrun, and list it as a last postponement.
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

// lastEntry returns the last entry for which matches returns true. If there is none, it returns the first entry.
func (h *History) lastEntry(matches func(*Entry) bool) *Entry {
	i := len(h.Entries) - 1
	for i > 0 && !matches(&h.Entries[i]) {
		i--
	}
	return &h.Entries[i]
}

// isAbandoned reports whether the case ended without a decision, for example because it was withdrawn or cancelled as a
// mistake. A case that lapsed only because nobody collected its result or refusal is not abandoned.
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

// halts reports whether e pauses or stops the named timer.
func (e *Entry) halts(timer string) bool {
	return slices.ContainsFunc(e.TimerChanges, func(change sla.Change) bool {
		return change.Timer == timer && (change.Kind == sla.Pause || change.Kind == sla.Stop)
	})
}

// interrupts reports whether an entry stops the named timer only temporarily. The caller must already know that the
// entry stops the timer.
//
// The stop is temporary if the entry begins a wait, and a later state of the procedure can start the timer again. The
// search for that state ignores reissues of an incorrect result, because they are not the normal course of a case.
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
