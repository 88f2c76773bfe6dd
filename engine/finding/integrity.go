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

// dueMoved finds an act that moves a due date and should be checked: an undue postponement, or the late entry of an
// application. A correction of the calendar concerns many cases, so a [Survey] reports it; see Survey.addLiftings.
type dueMoved struct {
	times int            // how often a run of a timer may be postponed, unless the procedure allows more
	apart calendar.Limit // the longest time from a receipt on paper to its entry
}

// The conditions of dueMoved.
var (
	postponedByCorrection  = i18n.T("{holder} made a correction[ to «{steps}»] that postponed «{timer}» from {from} to {to}")
	postponedAfterExpiry   = i18n.T("{holder} postponed «{timer}» from {from} to {to} after it had run out")
	postponedRepeatedly    = i18n.T("{holder} postponed «{timer}» again, from {from} to {to}; that makes {count} postponements")
	postponedWithoutGround = i18n.T("{holder} postponed «{timer}» from {from} to {to} without giving a reason")
	enteredLate            = i18n.T("{holder} received the application on {from} but entered it only on {to}, {lost} of working time later; its time limits run from the receipt")
	liftedByCalendar       = i18n.T("On {to}, {holder} corrected the calendar for past days, so these overdue cases no longer count as late")
)

func (d dueMoved) find(s *search) {
	d.findLateEntry(s)

	postponements := map[string][]int64{} // by timer, the entries that postponed its current run
	for i := range s.Entries {
		e := &s.Entries[i]
		for j := range e.TimerChanges {
			change := &e.TimerChanges[j]
			if change.Kind == sla.Start { // each run of a timer has its own count
				delete(postponements, change.Timer)
			}
			// A correction that leaves no added time has removed the extension. It no longer counts as a postponement,
			// so the move may be made again.
			if change.Kind == sla.CorrectExtension && change.Added == (calendar.Limit{}) {
				isRemoved := func(seq int64) bool { return seq == change.Extension }
				postponements[change.Timer] = slices.DeleteFunc(postponements[change.Timer], isRemoved)
			}
			if postpones(e, change) {
				d.findPostponement(s, e, change, postponements[change.Timer])
				postponements[change.Timer] = append(postponements[change.Timer], e.Seq)
			}
		}
	}
}

// decidingFields returns the titles of the values of an entry that a condition or a time limit reads.
func decidingFields(e *history.Entry) i18n.Text {
	var titles []i18n.Text
	for _, d := range e.Data {
		if field := e.Machine.Field(d.Name); field != nil && e.Machine.Reads(d.Name) {
			titles = append(titles, field.Title)
		}
	}
	return i18n.Join(titles, ", ")
}

// findPostponement finds a postponement by a correction, after the due date, too often, or without a ground where the
// procedure asks for one. earlier are the entries that postponed the same run. It cannot know whether a ground is good.
func (d dueMoved) findPostponement(
	search *search, entry *history.Entry, change *sla.Change, earlier []int64,
) {
	// An act gives one finding, even if it postpones several timers or also begins a pause.
	if search.isActReported(entry) {
		return
	}

	found := Finding{
		Count:   len(earlier) + 1,
		From:    change.OldDue,
		To:      change.Due,
		Timer:   change.Timer,
		Parties: []Party{search.actor(entry)},
	}
	// If several conditions are met, the finding states the first.
	switch {
	case change.Later: // set by a correction or a migration, and postpones has ruled out migrations
		found.Condition = postponedByCorrection
		found.Steps = decidingFields(entry)
	case entry.Before.DeclaredTimer(change.Timer).Expired && !search.isInTimeByReceipt(entry, change.Timer):
		found.Condition = postponedAfterExpiry
	case found.Count > max(d.times, atMost(entry)):
		found.Condition = postponedRepeatedly
	case lacksGround(entry):
		found.Condition = postponedWithoutGround
	default: // the postponement is timely, within the number allowed, and lacks no ground
		return
	}

	// The previous postponement is cited as evidence that this one is not the first.
	if len(earlier) > 0 {
		found.Cites = []int64{earlier[len(earlier)-1]}
	}
	// A due date can be zero, as while the timer is paused. The time of the act then stands in for both.
	if found.From.IsZero() || found.To.IsZero() {
		found.From = entry.EffectiveAt()
		found.To = entry.EffectiveAt()
	}
	search.report(entry, found)
}

// isInTimeByReceipt reports whether the limit that an entry replaced had not run out after all, because the receipt was
// later than the case then said.
func (s *search) isInTimeByReceipt(e *history.Entry, timer string) bool {
	postponesReceipt := func(later history.Entry) bool { return later.PostponesReceipt() }
	if !slices.ContainsFunc(s.Entries[e.Seq:], postponesReceipt) {
		return false
	}

	final := s.Case.DeclaredTimer(timer)
	wasInTime := func(past sla.PastLimit) bool { return past.Seq == e.Seq && !past.EndedLate() }
	return final != nil && slices.ContainsFunc(final.Past, wasInTime)
}

// isActReported reports whether what an entry does to the figures has a finding already: of the current indicator, or
// of a pause that the entry begins.
func (s *search) isActReported(e *history.Entry) bool {
	return slices.ContainsFunc(s.found, func(f Finding) bool {
		if f.Indicator == s.indicator.ID {
			return f.Seq == e.Seq
		}
		return f.Family == Figures && f.From.Equal(e.EffectiveAt()) && slices.Contains(f.Cites, e.Seq)
	})
}

// postpones reports whether a change gives a declared timer a later due, by an extension or
// a later date. A date set while the case waited only makes up for the time that the
// office lost. A migration is not the holder's doing; the audit reports it.
func postpones(e *history.Entry, change *sla.Change) bool {
	if change.Timer == sla.Step || e.Kind == casefile.ChildEnded || e.Kind == casefile.Migrated {
		return false
	}
	if e.Machine.IsPeriod(change.Timer) { // it is nobody's due date
		return false
	}
	if change.Later || change.Kind == sla.Extend {
		return true
	}

	setsLaterDate := change.Kind == sla.Move && !change.OldDue.IsZero() && change.Due.After(change.OldDue)
	return setsLaterDate && e.Before.Wait == ""
}

// lacksGround reports whether a move could have carried a ground but did not.
func lacksGround(e *history.Entry) bool {
	needsGround := e.Move != nil && len(e.Move.Needs) > 0
	hasGround := !e.Reason.IsZero() || len(e.Documents) > 0 || len(e.Data) > 0
	return needsGround && !hasGround
}

// findLateEntry finds an application that was entered later than a limit allows after its receipt on paper.
// The timers count the time in between, and whoever entered the application is answerable for it. Some
// delay is lawful: documents that come as the desk closes or on a closed day are entered on the next open
// day. It cannot know why an application was entered late: a system may have been down for days. The
// backlog that a district enters when it begins to use a procedure is not reported.
func (d dueMoved) findLateEntry(s *search) {
	// The two differ only if a correction has recorded an earlier receipt.
	received, entered := s.Case.Arrived, s.Case.Opened
	if !received.Before(entered) || s.isBacklog() {
		return
	}

	// The limit counts from the end of the day of receipt, and its last day counts in full.
	due, _, err := s.Calendar.Due(d.apart, s.endOf(s.Calendar.DateOf(received)), nil)
	if err != nil { // the calendar does not cover those days, so it cannot prove a delay
		return
	}
	if s.Calendar.DateOf(entered) <= s.Calendar.DueDate(due) {
		return
	}

	// If the receipt was corrected more than once, the last correction set the date, and so is the proof.
	stated := s.StatedReceipts()
	proof := stated[len(stated)-1]
	s.report(proof, Finding{
		Condition: enteredLate,
		Cites:     []int64{openingSeq},
		From:      received,
		To:        entered,
		Parties:   []Party{partyAtFault(proof)},
	})
}

// isBacklog reports whether the case was received before its district began to use the procedure, so that nobody
// answers for the time before its opening.
func (s *search) isBacklog() bool {
	return slices.ContainsFunc(s.StatedReceipts(), func(e *history.Entry) bool { return history.IsBacklogReceipt(e.Entry) })
}

// partyAtFault returns who made the mistake that an entry corrects.
func partyAtFault(e *history.Entry) Party {
	holder := e.AtFault()
	return Party{Part: Held, Unit: holder.Unit, Officer: holder.Officer}
}

// endOf returns the last instant of a date.
func (s *search) endOf(d calendar.Date) time.Time {
	return s.Calendar.Midnight(d + 1).Add(-calendar.Tick)
}

// refiled finds an ending that was not the end of the matter: the case was filed again, continued by another case of
// the same procedure, or reopened, or its result was reissued. An appeal is a different procedure. It cannot know whose
// fault the new work is.
type refiled struct {
	within calendar.Limit // the longest time from an ending to the next case
	left   int            // the percentage of a timer at which it is nearly out
}

// The conditions of refiled.
var (
	filedAgain           = i18n.T("The case was first received on {from}, ended by {holder} as withdrawn or refused, and filed again on {to}, which restarted the clock and put off its deadline; {lost} of working time has passed")
	filedAgainUnfinished = i18n.T("The case was first received on {from}, withdrawn or refused while {holder} had it, and filed again on {to}, which restarted the clock and put off its deadline; {lost} of working time has passed")
	continuedAfterResult = i18n.T("A case that {holder} had settled ended on {from}, and the same matter was filed again on {to}")
	endedByMistake       = i18n.T("{holder} ended the case by mistake on {from}, as «{steps}», and it had to be reopened on {to}")
	reopenedOnRequest    = i18n.T("The case ended on {from} without any act of an officer, and {holder} had it reopened on {to}")
	resultReissued       = i18n.T("The result was ready on {from}, and {holder} sent it back on {to} to be issued again")
)

func (d refiled) find(s *search) {
	if earlier := s.predecessor(d.within); earlier != nil {
		switch earlier.Outcome {
		case procedure.Done:
			f := Finding{Condition: continuedAfterResult, From: earlier.Ended, Parties: lastHolder(earlier)}
			s.report(&s.Entries[0], f)
		case procedure.Withdrawn, procedure.Refused:
			d.findRestart(s, earlier)
		}
	}

	for e := range s.reportable() {
		d.findReopening(s, e)
		d.findReissue(s, e)
	}
}

// findReissue finds a result that was withdrawn. Every one is reported, because an office could otherwise meet a due
// date with an unfinished result, and then get the whole time again. It names the officer who sent the result back,
// and so can say what was wrong with it.
func (refiled) findReissue(s *search, e *history.Entry) {
	if !e.Reissues {
		return
	}

	for _, result := range slices.Backward(s.Entries[:e.Seq-1]) {
		if result.Settles {
			f := Finding{Condition: resultReissued, Cites: []int64{result.Seq}, From: result.EffectiveAt()}
			f.Parties = []Party{s.actor(e)}
			s.report(e, f)
			return
		}
	}
}

// findReopening finds an ending that was undone, unless that ending only handed a finished result to the applicant. It
// names the officer who made the ending or, if none did, whoever asked for the reopening.
func (refiled) findReopening(s *search, e *history.Entry) {
	// The mistake of a parent or child is reported in that case. A mistaken hand-over cut no work short, because the
	// case was settled before it.
	isCausedByRelative := e.Child.ID != ""
	if e.Kind != casefile.Reopened || isCausedByRelative || s.UndoesHandOver(e) {
		return
	}

	ended := e.UndoneEndingAt()
	f := Finding{Condition: endedByMistake, Cites: []int64{e.TakesBack}, From: ended, Parties: []Party{partyAtFault(e)}}
	// Before is the case as it had ended, so its state names the ending. The test for nil is a precaution.
	if ending := e.Machine.State(e.Before.State); ending != nil {
		f.Steps = ending.Title
	}

	// A mistake that was undone quickly looks harmless, so the message says why it is reported.
	if e.At.Sub(ended) < time.Hour {
		f.Condition = i18n.T("%v. Hardly any time was lost; every reopening is listed, because the applicant may have been told that the case had ended", f.Condition)
	}
	// If the applicant or a timeout ended the case, for example, no officer can be said to have ended it by mistake.
	if !s.Entries[e.TakesBack-1].ByOfficer() {
		f.Condition = reopenedOnRequest
		f.Parties = []Party{s.actor(e)}
	}
	s.report(e, f)
}

// findRestart finds a case that was withdrawn or refused and then filed again, which restarts the timer. That is
// reported if the earlier case ended with little or none of its time left. However much was left, it is also reported
// if an officer ended it, it came back at once, and the new case got a later due date and runs past the earlier one.
// The finding covers the time since the first receipt.
func (d refiled) findRestart(s *search, earlier *casefile.Predecessor) {
	if earlier.Due.IsZero() { // no timer was running, so there was no due date that the new filing could put off
		return
	}

	opening := &s.Entries[0]
	cal := opening.DayCalendar
	f := s.restartFinding(earlier)
	left := cal.Between(earlier.Ended, earlier.Due)
	if isSpent(left, cal.Between(earlier.Since, earlier.Due), d.left) {
		s.report(opening, f)
		return
	}

	if passedAt := s.whenPastEarlierDue(earlier); !passedAt.IsZero() {
		f.Cites = []int64{openingSeq}
		f.To = opening.At
		f.Lost = s.Calendar.Between(f.From, passedAt)
		// An earlier receipt can date the new timer back, so that passedAt precedes the opening that proves the
		// finding.
		s.add(calendar.Later(passedAt, opening.At), f)
	}
}

// restartFinding begins the finding of a case that was filed again. It names the officer who ended the earlier case
// or, if none did, whoever last owed work on it.
func (s *search) restartFinding(earlier *casefile.Predecessor) Finding {
	f := Finding{Condition: filedAgainUnfinished, From: earlier.FirstOpened, Parties: lastHolder(earlier)}
	if unit := s.UnitOfOfficer(earlier.EndedBy, earlier.Ended, earlier.Unit); unit != "" {
		f.Condition = filedAgain
		f.Parties = []Party{{Part: Held, Unit: unit, Officer: earlier.EndedBy}}
	}

	if earlier.Namesake != "" {
		f.Condition = i18n.T("%v. The two cases were matched by the applicant's name alone, so they may belong to different people", f.Condition)
	}
	return f
}

// whenPastEarlierDue returns when the first run of a restarted timer outlasted the due date of the earlier case. It is
// zero if that has not happened, if the restart gained no time, or if [casefile.Predecessor.IsRestarted] is false.
func (s *search) whenPastEarlierDue(earlier *casefile.Predecessor) time.Time {
	opening := &s.Entries[0]
	cal := opening.DayCalendar
	run := s.firstRun(earlier.Timer)
	timer := run.state.DeclaredTimer(earlier.Timer)
	if timer == nil || !timer.FirstDue.After(earlier.Due) || !earlier.IsRestarted(cal, opening.At) {
		return time.Time{}
	}

	// The time that was left becomes a limit, so that the pauses of the new case do not use it up.
	minutesLeft := int64(cal.Between(timer.Started, earlier.Due) / time.Minute)
	limit := calendar.Limit{N: minutesLeft + 1, Unit: calendar.WorkingMinute}
	return s.expiry(limit, timer.Started, &run, timer.Pauses)
}

// firstRun returns the span from the opening until a timer is first stopped or extended.
func (s *search) firstRun(timer string) span {
	endsRun := func(change sla.Change) bool {
		return change.Timer == timer && (change.Kind == sla.Stop || change.Kind == sla.Extend)
	}
	return s.spanUntil(&s.Entries[0], func(e *history.Entry) bool { return slices.ContainsFunc(e.TimerChanges, endsRun) })
}

// predecessor returns the case of the same procedure that this one follows, if it ended
// within the limit before the opening, and otherwise nil.
func (s *search) predecessor(within calendar.Limit) *casefile.Predecessor {
	earlier := &s.Case.Predecessor
	if earlier.Ended.IsZero() {
		return nil
	}

	opening := &s.Entries[0]
	until, _, err := opening.DayCalendar.Due(within, earlier.Ended, nil)
	if err != nil {
		return nil
	}
	if opening.EffectiveAt().After(until) {
		return nil
	}
	return earlier
}

// lastHolder returns the last holder who owed work on an earlier case.
func lastHolder(earlier *casefile.Predecessor) []Party {
	return []Party{{Part: Held, Unit: earlier.Unit, Officer: earlier.Officer}}
}
