package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// clockStopped finds an act that keeps a case from becoming late without settling it: a pause, a withdrawal or a void
// ("dừng xử lý" minutes before the due date in one-stop systems). Each act gives at most one finding. It ignores waits
// for the applicant: improperSupplement judges a request for documents, and an honest request for a fee often comes
// late, when the work is done. It cannot know whether the ground for an act was good.
type clockStopped struct {
	left     int            // the percentage of a timer at which it is nearly out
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
		case e.Kind == casefile.Voided: // it is judged by its request, whoever made this entry
			d.findVoid(s, e)
		case !e.ByOfficer(): // a pause by the engine, a program or the applicant is no officer's choice of timing
		case e.Kind == casefile.Suspended:
			suspensions = append(suspensions, e.Seq)
			d.findPause(s, e, suspensions)
		case e.Wait != "" && e.Wait != procedure.WaitsForApplicant && e.Wait != procedure.WaitsForProgram:
			// A wait for a program is left to findUnanswered. Other waits are steps of the procedure, so each is judged
			// alone, and they do not add up as suspensions do.
			d.findPause(s, e, []int64{e.Seq})
		}
	}

	d.findUnanswered(s)
	d.findWithdrawal(s)
}

// findPause finds a pause that lasts too long, comes when a timer is nearly out, or is one too many. pauses are the
// entries that count towards the last condition, including this one.
func (d clockStopped) findPause(search *search, entry *history.Entry, pauses []int64) {
	found := Finding{
		Count:   len(pauses),
		Cites:   []int64{entry.Seq},
		From:    entry.EffectiveAt(),
		Timer:   d.stoppedTimer(search, entry),
		Parties: []Party{search.actor(entry)},
	}

	// An act gives one finding, so each condition that is met replaces the one before it. Since is set for longPause,
	// whose finding comes later but has then been true since this entry.
	if found.Count >= d.times {
		found.Condition = pausedRepeatedly
		found.Cites = slices.Clone(pauses)
		found.Since = entry.At
	}
	if found.Timer != "" {
		found.Condition = pausedAtDeadline
		found.Since = entry.At
	}

	// Only a suspension is judged by its length. The other pauses are waits in a state of the procedure.
	if entry.Kind == casefile.Suspended {
		if long, isLong := d.longPause(search, entry, found); isLong {
			search.add(long.At, long)
			return
		}
	}
	if !found.Condition.IsZero() {
		search.report(entry, found)
	}
}

// longPause completes a finding, with its At, if the suspension that an entry began has no limit and lasted too long.
// The finding is renewed each time the pause has doubled, so that it is not forgotten, and once more when it ends. Time
// in which the desk was vacant does not count.
//
// Every entry that lifts a suspension ends the pause, so the test of Suspended is a precaution.
func (d clockStopped) longPause(s *search, began *history.Entry, f Finding) (long Finding, isLong bool) {
	pause := s.spanUntil(began, endsPause)
	// A suspension with a due date has a limit from the procedure, and d.longest is only for those without one.
	if !pause.state.Suspended() || !pause.state.Suspension.Due.IsZero() {
		return Finding{}, false
	}

	vacancies := s.account().Periods(f.From, pause.end, isUnusable)
	first, last := s.doublingExpiries(d.longest, f.From, &pause, vacancies)
	if first.IsZero() {
		return Finding{}, false
	}

	f.Condition = pausedForLong
	f.Since = calendar.Sooner(f.Since, first)
	f.At = last
	f.To = last
	if pause.to != nil {
		f.At = pause.to.At
		f.To = pause.end
		f.Cites = append(f.Cites, pause.to.Seq)
	}
	f.Lost = runningTime(s.Calendar, f.From, f.To, vacancies)
	return f, true
}

// endsPause reports whether an entry resumes a case, or changes its state or its holder. A change of officer within the
// unit does not count, or it could hide a long suspension.
func endsPause(e *history.Entry) bool {
	isAssignment := e.Kind == casefile.Claimed || e.Kind == casefile.Released || e.Kind == casefile.Assigned
	return e.Kind == casefile.Resumed || (e.IsArrival() && !isAssignment)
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

// stoppedTimer returns the name of a timer that an entry stops and that became nearly out while the unit held the case,
// or "". A unit that received the case with the timer already nearly out had no choice of timing.
func (d clockStopped) stoppedTimer(s *search, e *history.Entry) string {
	units := s.unitsBefore(e.Seq)
	if len(units) == 0 {
		return "" // e is the opening
	}

	received := units[len(units)-1].At
	for _, timer := range timersStoppedBy(e) {
		if timer.Expired || !isNearlyOut(e.DayCalendar, timer, e.EffectiveAt(), d.left) {
			continue
		}
		if !isNearlyOut(e.DayCalendar, timer, received, d.left) {
			return timer.Name
		}
	}
	return ""
}

// timersStoppedBy returns the deadlines that an entry stops or pauses, as they were before it.
func timersStoppedBy(e *history.Entry) (timers []*sla.Timer) {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		timer := e.Before.DeclaredTimer(change.Timer)
		isDeadline := timer != nil && !e.Machine.IsPeriod(timer.Name)
		if isDeadline && (change.Kind == sla.Pause || change.Kind == sla.Stop) {
			timers = append(timers, timer)
		}
	}
	return timers
}

// findUnanswered finds a case that officers sent again and again to a program that did not answer. Honest retries in
// an outage look the same, so it reports them only once a timer has run out, or an officer has gone on without the
// answer. It cannot know whether the officer knew that the program was down.
func (d clockStopped) findUnanswered(search *search) {
	var (
		sent         *history.Entry // with which an officer gave the case to the program that has it
		unanswered   Finding        // about the attempts since the program last answered
		isUnreported bool           // unanswered has grown since it was last reported
		isLate       bool           // a timer has run out
	)

	for i := range search.Entries {
		entry := &search.Entries[i]
		// A late step is not enough: the retries matter once they have made the case itself late.
		if entry.IsOverdue() && entry.Deadline.Timer != sla.Step {
			isLate = true
		}

		isOfficersMove := entry.Kind == casefile.Moved && entry.ByOfficer()
		sendsToProgram := isOfficersMove && entry.Wait == procedure.WaitsForProgram
		// A move that takes the case back from the program merely ends an attempt, and the officer may try again. It takes a
		// further move, to somewhere else, to show that the officer does without the answer.
		goesOnWithout := isOfficersMove && !sendsToProgram && sent == nil

		// The next change of state ends an attempt. If the program made it, that is an answer, and the count starts
		// afresh. Otherwise the attempt counts as unanswered, unless the change ends the case, which then needs no answer.
		if sent != nil && entry.Kind.ChangesState() {
			if entry.Actor == casefile.Program {
				unanswered = Finding{}
			} else if entry.Outcome == "" {
				unanswered = search.unansweredAttempt(unanswered.Cites, sent, entry)
				isUnreported = true
			}
			sent = nil
		}
		if sendsToProgram {
			sent = entry
		}

		if isUnreported && unanswered.Count >= d.times && (isLate || goesOnWithout) {
			search.report(entry, unanswered)
			isUnreported = false
		}
	}
}

// unansweredAttempt returns the finding about one more attempt that a program did not answer. earlier are the entries
// that began the attempts before it.
func (s *search) unansweredAttempt(earlier []int64, sent, ended *history.Entry) Finding {
	cites := append(slices.Clone(earlier), sent.Seq)
	return Finding{
		Condition: sentToSilentProgram,
		Count:     len(cites),
		Cites:     cites,
		From:      sent.EffectiveAt(),
		To:        ended.EffectiveAt(),
		Parties:   []Party{s.actor(sent)},
	}
}

// findWithdrawal finds a withdrawal that an officer recorded with a timer nearly out. Lost is the time that was left.
// A withdrawal by the applicant does not count. Nor does one at the desk of another district, because no unit of this
// district answers for that desk. A timer that has already run out is ignored, because it is late in any case.
func (d clockStopped) findWithdrawal(s *search) {
	e := s.FinalEntry()
	if e == nil || e.Outcome != procedure.Withdrawn || !e.ByOfficer() || isByOtherDesk(e.Entry) {
		return
	}

	for i := range e.Before.Timers {
		timer := &e.Before.Timers[i]
		if !timer.Expired && isNearlyOut(e.DayCalendar, timer, e.EffectiveAt(), d.left) {
			s.report(e, Finding{
				Condition: withdrawnAtDeadline,
				From:      e.EffectiveAt(),
				To:        timer.Due,
				Timer:     timer.Name,
				Parties:   []Party{s.actor(e)},
			})
			return
		}
	}
}

// findVoid finds a case that was voided late, and not as a duplicate. What counts is when the void was asked for,
// however long the head took. The finding stands until another case replaces the voided one, which then counts from its
// receipt.
func (d clockStopped) findVoid(s *search, e *history.Entry) {
	if e.Correction.DuplicateOf != "" { // the matter goes on in the other case, so no deadline is evaded
		return
	}

	request := s.requestOf(e)
	for i := range request.Before.Timers {
		timer := &request.Before.Timers[i]
		// A timer that had stopped before the request is not stopped by the void, which therefore evades nothing there.
		if timer.Active && d.isTooLateToVoid(request.DayCalendar, timer, request.At) {
			s.report(e, Finding{
				Condition:     voidedLate,
				Cites:         []int64{request.Seq},
				From:          timer.Started,
				To:            request.At,
				Lost:          runningTime(s.Calendar, timer.Started, request.At, timer.Pauses),
				Timer:         timer.Name,
				Parties:       []Party{s.actor(e)},
				UntilReplaced: true,
			})
			return // an act gives one finding, however many timers it stops
		}
	}
}

// isTooLateToVoid reports whether too little of a timer is left. A pause defers the due date, so a paused timer is
// measured against the time that it had at first.
func (d clockStopped) isTooLateToVoid(cal *calendar.Calendar, timer *sla.Timer, at time.Time) bool {
	if !timer.Paused() || timer.FirstDue.IsZero() {
		return isNearlyOut(cal, timer, at, d.voidLeft)
	}

	all := cal.Between(timer.FirstStarted, timer.FirstDue)
	used := runningTime(cal, timer.Started, at, timer.Pauses)
	return isSpent(all-used, all, d.voidLeft)
}
