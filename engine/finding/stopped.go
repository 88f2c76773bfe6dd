package finding

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// clockStopped finds an act that keeps a case from becoming late without settling it: a pause, a withdrawal or a void
// ("dừng xử lý" minutes before the due date in one-stop systems). Each act gives at most one finding. Waits for the
// applicant are left to improperSupplement. It cannot know whether the ground for an act was good.
type clockStopped struct {
	left     int            // the percentage of a clock at which it is nearly out
	voidLeft int            // the same for a void, because a real mistake is noticed soon
	times    int            // the fewest pauses that are reported for their number
	longest  calendar.Limit // of a suspension for which the procedure sets no limit
}

// The conditions of clockStopped.
var (
	pausedAtDeadline    = i18n.T("{holder} paused the case on {from}, when «{timer}» had nearly run out")
	pausedRepeatedly    = i18n.T("{holder} paused the case again on {from}; that makes {count} pauses")
	pausedForLong       = i18n.T("{holder} paused the case on {from} without an end date; by {to} the pause had lasted {lost} of working time")
	sentToSilentProgram = i18n.T("The case was sent {count} times to a program that did not answer, most recently by {holder} on {from}")
	withdrawnAtDeadline = i18n.T("{holder} recorded on {from} that the applicant withdrew, when «{timer}» had only {lost} of working time left")
	voidedLate          = i18n.T("{holder} asked on {to} to void the case, after «{timer}» had run for {lost} of working time; it is no duplicate, and no case has replaced it")
)

func (d clockStopped) find(s *search) {
	var suspensions []int64
	for i := range s.Entries {
		e := &s.Entries[i]
		switch {
		case e.Kind == casefile.Voided:
			d.findVoid(s, e)
		case !e.ByOfficer():
		case e.Kind == casefile.Suspended:
			suspensions = append(suspensions, e.Seq)
			d.findPause(s, e, suspensions)
		case e.Wait != "" && e.Wait != procedure.WaitsForApplicant && e.Wait != procedure.WaitsForProgram:
			d.findPause(s, e, []int64{e.Seq})
		}
	}
	d.findUnanswered(s)
	d.findWithdrawal(s)
}

// findPause finds a pause that lasts too long, comes when a clock is nearly out, or is one too many. pauses are the
// entries that count towards the last condition, including e.
func (d clockStopped) findPause(s *search, e *history.Entry, pauses []int64) {
	f := Finding{Count: len(pauses), Cites: []int64{e.Seq}, From: e.EffectiveAt(), Timer: d.stoppedClock(s, e), Parties: []Party{s.actor(e)}}
	if f.Count >= d.times {
		f.Condition = pausedRepeatedly
		f.Cites = slices.Clone(pauses)
		f.Since = e.At
	}
	if f.Timer != "" {
		f.Condition = pausedAtDeadline
		f.Since = e.At
	}
	if e.Kind == casefile.Suspended && d.reportLongPause(s, e, f) {
		return
	}
	if !f.Condition.IsZero() {
		s.report(e, f)
	}
}

// reportLongPause reports f if the suspension that e began has no limit and lasted too long, and returns whether it did.
// The finding is renewed each time the pause has doubled, so that it is not forgotten, and once more when it ends. Time in
// which the desk was vacant does not count.
func (d clockStopped) reportLongPause(s *search, e *history.Entry, f Finding) bool {
	x := s.spanUntil(e, func(end *history.Entry) bool { return end.Kind == casefile.Resumed || end.IsArrival() })
	if !x.state.Suspended() || !x.state.Suspension.Due.IsZero() {
		return false
	}
	vacancies := s.Register.Organisation().Vacancies(e.Holder.Unit, e.Holder.Role, f.From, x.end)
	for l := d.longest; ; l.N *= 2 {
		at := s.expiry(l, f.From, &x, vacancies)
		if at.IsZero() {
			break
		}
		f.Since = calendar.Sooner(f.Since, at)
		f.To = at
	}
	if f.To.IsZero() {
		return false
	}
	at := f.To
	if x.to != nil {
		at = x.to.At
		f.To = x.end
		f.Cites = append(f.Cites, x.to.Seq)
	}
	f.Condition = pausedForLong
	f.Lost = runningTime(s.Calendar, f.From, f.To, vacancies)
	s.add(at, f)
	return true
}

// spanUntil returns the span from an entry to the next one that ends it.
func (s *search) spanUntil(from *history.Entry, ends func(*history.Entry) bool) span {
	for i := int(from.Seq); i < len(s.Entries); i++ {
		if e := &s.Entries[i]; ends(e) {
			return span{from: from, to: e, end: e.EffectiveAt(), state: e.Before}
		}
	}
	return span{from: from, end: s.Until, state: s.Case}
}

// stoppedClock returns the name of a clock that an entry stops and that became nearly out while the unit held the case,
// or "". A unit that received the case with the clock already nearly out had no choice of timing.
func (d clockStopped) stoppedClock(s *search, e *history.Entry) string {
	units := s.unitsBefore(e.Seq)
	if len(units) == 0 {
		return "" // e is the opening
	}
	came := units[len(units)-1].At
	for _, k := range clocksStoppedBy(e) {
		if !k.Expired && isNearlyOut(e.DayCalendar, k, e.EffectiveAt(), d.left) && !isNearlyOut(e.DayCalendar, k, came, d.left) {
			return k.Name
		}
	}
	return ""
}

// clocksStoppedBy returns the clocks that an entry stops or pauses, as they were before it.
func clocksStoppedBy(e *history.Entry) (clocks []*casefile.Timer) {
	for i := range e.TimerChanges {
		u := &e.TimerChanges[i]
		k := e.Before.Clock(u.Timer)
		if k != nil && (u.Kind == casefile.TimerPause || u.Kind == casefile.TimerStop) {
			clocks = append(clocks, k)
		}
	}
	return clocks
}

// findUnanswered finds a case that officers sent again and again to a program that did not answer. Honest retries in
// an outage look the same, so it reports them only once a clock has run out, or an officer has gone on without the
// answer. It cannot know whether the officer knew that the program was down.
func (d clockStopped) findUnanswered(s *search) {
	var sent *history.Entry // with which an officer gave the case to the program that has it
	var f Finding           // about the times since the program last answered
	var isLate, isNew bool
	for i := range s.Entries {
		e := &s.Entries[i]
		isLate = isLate || e.IsOverdue() && e.Deadline.Timer != procedure.VisitClock
		isMove := e.Kind == casefile.Moved && e.ByOfficer()
		goesOn := isMove && sent == nil && e.Wait != procedure.WaitsForProgram
		if e.Kind.ChangesState() {
			if sent != nil && e.Actor == casefile.Program {
				f = Finding{}
			} else if sent != nil && e.Outcome == "" {
				cites := append(slices.Clone(f.Cites), sent.Seq)
				f = Finding{Condition: sentToSilentProgram, Count: len(cites), Cites: cites, From: sent.EffectiveAt(), To: e.EffectiveAt(), Parties: []Party{s.actor(sent)}}
				isNew = true
			}
			sent = nil
			if isMove && e.Wait == procedure.WaitsForProgram {
				sent = e
			}
		}
		if isNew && f.Count >= d.times && (isLate || goesOn) {
			s.report(e, f)
			isNew = false
		}
	}
}

// findWithdrawal finds a withdrawal that an officer recorded with a clock nearly out. Lost is the time that was left.
// A withdrawal by the applicant does not count, nor does one at the desk of another district, or one after the case
// became late.
func (d clockStopped) findWithdrawal(s *search) {
	e := s.FinalEntry()
	if e == nil || e.Outcome != procedure.Withdrawn || !e.ByOfficer() || isByOtherDesk(e.Entry) {
		return
	}
	for i := range e.Before.Clocks {
		k := &e.Before.Clocks[i]
		if !k.Expired && isNearlyOut(e.DayCalendar, k, e.EffectiveAt(), d.left) {
			s.report(e, Finding{Condition: withdrawnAtDeadline, From: e.EffectiveAt(), To: k.Due, Timer: k.Name, Parties: []Party{s.actor(e)}})
			return
		}
	}
}

// findVoid finds a case that was voided late, and not as a duplicate. What counts is when the void was asked for,
// however long the head took. The finding stands until another case replaces the voided one, which then counts from its
// receipt.
func (d clockStopped) findVoid(s *search, e *history.Entry) {
	if e.Correction.DuplicateOf != "" {
		return
	}
	asked := &s.Entries[cmp.Or(e.Correction.Request, e.Seq)-1]
	for i := range asked.Before.Clocks {
		k := &asked.Before.Clocks[i]
		if k.Active && d.isTooLateToVoid(asked.DayCalendar, k, asked.At) {
			s.report(e, Finding{
				Condition: voidedLate, Cites: []int64{asked.Seq}, From: k.Started, To: asked.At, Timer: k.Name,
				Lost: runningTime(s.Calendar, k.Started, asked.At, k.Pauses), Parties: []Party{s.actor(e)}, UntilReplaced: true,
			})
			return
		}
	}
}

// isTooLateToVoid reports whether too little of a clock is left. A paused clock has no due, and is measured
// against the time that it had at first.
func (d clockStopped) isTooLateToVoid(cal *calendar.Calendar, k *casefile.Timer, at time.Time) bool {
	if !k.Paused() || k.FirstDue.IsZero() {
		return isNearlyOut(cal, k, at, d.voidLeft)
	}
	all := cal.Between(k.FirstStarted, k.FirstDue)
	return isSpent(all-runningTime(cal, k.Started, at, k.Pauses), all, d.voidLeft)
}
