package finding

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// missingApology finds a delay that was not announced as the law requires. Under Decree 61/2018 art. 19.9, an office
// that will be late must apologise in writing at least a day before, with the reason and a new date, and may do so only
// once. No apology is owed for a limit so short that no whole day lies between its start and end. All apologies of a
// case are one episode.
type missingApology struct{}

// The conditions of missingApology.
var (
	apologyOmitted     = i18n.T("«{timer}» ran out on {to} without an apology or a new date, which {holder} had to send by {from}")
	apologyRepeated    = i18n.T("The applicant was promised a new date on {from}, and {holder} promised another on {to}; the law allows only one")
	apologyLate        = i18n.T("{holder} had to send an apology with a new date by {from}, but it was sent on {to}")
	apologiesBySeveral = i18n.T("Between {from} and {to}, the applicant should have had a single apology, sent in time, with a new date that was kept. That did not happen; {holder} each had a part in it")
)

func (d missingApology) find(s *search) {
	for i := range s.Entries {
		d.findOmitted(s, &s.Entries[i])
	}
	s.eachPromise(d.findRepeated)
	s.eachPromise(d.findLate)
	s.mergeEpisode(apologiesBySeveral)
}

// findOmitted finds a timer that ran out without an apology although the procedure let the holder issue one. Nobody
// could issue one for a case that was not entered yet when it was owed.
func (missingApology) findOmitted(s *search, e *history.Entry) {
	if !e.IsOverdue() || e.Deadline.Timer == sla.StepTimer {
		return
	}

	expiry := s.Expiry(e)
	timer := e.Before.DeclaredTimer(e.Deadline.Timer)
	if hasApologised(s.lastApology(expiry), timer) || !couldApologise(expiry) {
		return
	}

	cal, due := s.correctedDue(e, timer.Name, e.Deadline.Due)
	deadline := apologyDeadline(cal, timer, due)
	if owing, isOwed := s.owedApology(timer.Name, deadline, expiry); isOwed {
		s.report(e, Finding{Condition: apologyOmitted, From: deadline, To: due, Timer: timer.Name, Parties: []Party{owing}})
	}
}

// findRepeated finds a second promised date within one run of a timer. A correction counts if it puts the date off,
// unless it only mends a typo.
func (missingApology) findRepeated(s *search, e *history.Entry, promise *sla.Change) {
	previous := s.lastApology(e)
	timer := e.Before.DeclaredTimer(promise.Timer)
	if !hasApologised(previous, timer) {
		return
	}

	isCorrectedToNoLater := e.Kind == journal.Corrected && !promise.Promised.After(timer.Promised)
	if isCorrectedToNoLater || history.MendsTypo(e.DayCalendar, e.Entry, previous.Entry) {
		return
	}

	s.report(e, Finding{
		Condition: apologyRepeated,
		Evidence:  []int64{previous.Seq},
		From:      previous.EffectiveAt(),
		Timer:     promise.Timer,
		Parties:   []Party{s.actor(e)},
	})
}

// findLate finds a first apology that came too late. Whoever owed it is answerable, and not whoever made up for that.
func (missingApology) findLate(s *search, e *history.Entry, promise *sla.Change) {
	timer := e.Before.DeclaredTimer(promise.Timer)
	if promise.Timely || hasApologised(s.lastApology(e), timer) {
		return
	}

	// A day that was closed afterwards, or a later time of receipt, may have made the apology timely.
	cal, due := s.correctedDue(e, promise.Timer, promise.Due)
	if cal.DateOf(e.At) < cal.DueDate(due) {
		return
	}

	deadline := apologyDeadline(cal, timer, due)
	if owing, isOwed := s.owedApology(promise.Timer, deadline, e); isOwed {
		s.report(e, Finding{Condition: apologyLate, From: deadline, Timer: promise.Timer, Parties: []Party{owing}})
	}
}

// correctedDue returns the due date that a timer had at an entry, as postponed since by closures or by a corrected time
// of receipt, and the calendar that gave it.
func (s *search) correctedDue(e *history.Entry, timer string, due time.Time) (*calendar.Calendar, time.Time) {
	cal := e.DayCalendar
	for _, later := range s.Entries[e.Seq:] {
		if later.Kind != journal.Recomputed && !later.PostponesReceipt() {
			continue
		}
		// OldDue tells whether the change is about this due date, and not about one that a restart or an extension has
		// set since. A corrected calendar can also bring a running due date forward, as when a holiday becomes a
		// working day. That is ignored, because the holder is not to be judged by a date earlier than the one that they
		// were shown.
		for i := range later.TimerChanges {
			change := &later.TimerChanges[i]
			if change.Timer == timer && change.OldDue.Equal(due) && change.Due.After(due) {
				cal = later.DayCalendar
				due = change.Due
			}
		}
	}

	// The entries of a survey end with its period, so the closures that were entered later are only in Recounts. A
	// recount always postpones, so its direction needs no test.
	for _, recalculation := range s.Recalculations {
		if recalculation.Entry.At.After(s.Until) && recalculation.Timer == timer && recalculation.OldDue.Equal(due) {
			cal = s.ConfigLog.Calendar(recalculation.Entry.Calendar)
			due = recalculation.Due
		}
	}
	return cal, due
}

// eachPromise calls visit for each promised date.
func (s *search) eachPromise(visit func(*search, *history.Entry, *sla.Change)) {
	for i := range s.Entries {
		e := &s.Entries[i]
		for j := range e.TimerChanges {
			if change := &e.TimerChanges[j]; change.Kind == sla.Promise {
				visit(s, e, change)
			}
		}
	}
}

// owedApology returns who had to apologise for a timer by a deadline before e, and whether anybody had to. As a rule
// that is whoever could have done so for longest on the last day or, if nobody had working time for it then, the unit
// that held the case at the deadline. For a deadline in a gap, as while the case had ended by mistake, it is whoever is
// charged with the gap.
func (s *search) owedApology(name string, deadline time.Time, e *history.Entry) (Party, bool) {
	timer := e.Before.DeclaredTimer(name)
	// The deadline is zero if apologyDeadline finds that none is owed, as for a very short limit. An apology in the
	// voided case that this one replaces counts for it too. Without that case's journal, the account cannot tell whose
	// time it was, so nobody is named.
	if deadline.IsZero() || s.hasApologisedBeforeVoid(timer) || s.lacksVoidedCase() {
		return Party{}, false
	}

	// A deadline can lie before the opening if the timer counts from an earlier receipt, or was taken over from a
	// voided case. Nobody could apologise in this case then, but the holder of a voided one may have had to.
	if !deadline.After(s.Case.Opened) && !s.wasApologyOwedBeforeVoid(timer, deadline) {
		return Party{}, false
	}

	// If a migration has since brought the due date forward, nobody knew at the deadline that an apology was owed.
	if s.wasShortened(name, deadline, e) {
		return Party{}, false
	}

	// The account has no span at a deadline before its start, or after the case was settled. Nobody owed work then.
	a := s.breakdown()
	last := a.SpanBefore(deadline)
	if last == nil {
		return Party{}, false
	}

	// A span without a visit is a gap. One with a Wait is time in which the holder would have owed no work, and so no
	// apology. Here and below, IsOwn rules out time that is charged to no unit of this district, such as excused time.
	if last.Visit == nil {
		return partyOf(last.Party), a.IsOwn(last.Party) && last.Wait == ""
	}
	if owing, hadTime := s.longestAbleToApologise(deadline); hadTime {
		return partyOf(owing), a.IsOwn(owing)
	}

	// The holding unit answers only if its step offered an apology, and no ruling has excused that time.
	isExcused := last.Party.Kind == attribution.ExcusedParty
	return Party{Part: Held, Unit: last.Assignee.Unit}, offersApology(last) && !isExcused
}

// longestAbleToApologise returns the party that had the most working time, on the day of a deadline, in steps that let
// it apologise. Officers count together as their unit, and one is named only if they had more than half of its time.
func (s *search) longestAbleToApologise(deadline time.Time) (longest attribution.Party, hadTime bool) {
	// A deadline at midnight belongs to the day that it ends.
	midnight := s.Calendar.Midnight(s.Calendar.DateOf(deadline.Add(-calendar.Tick)))

	var able attribution.Charges
	for _, span := range s.breakdown().Spans {
		if span.Wait == "" && offersApology(&span) { // the time of a wait or a suspension is not the holder's to work in
			onLastDay := s.Calendar.Between(calendar.Later(span.From, midnight), calendar.Earliest(span.To, deadline))
			able.Add(partyToApologise(&span), onLastDay)
		}
	}
	if len(able) == 0 { // Add keeps no party without time, so the spans of other days leave nothing
		return attribution.Party{}, false
	}

	unit := slices.MaxFunc(able.WithoutOfficers(), func(a, b attribution.Charge) int { return cmp.Compare(a.Time, b.Time) })
	for _, own := range able {
		if own.Party.WithoutOfficer() == unit.Party && 2*own.Time > unit.Time {
			return own.Party, true
		}
	}
	return unit.Party, true
}

// partyToApologise returns whose time a span is, as far as an apology goes. A ruling that charges the time to a unit
// relieves the officer, but changes no holder, so the duty stays with the unit that had the case.
func partyToApologise(span *attribution.Span) attribution.Party {
	if span.Reason == attribution.Ruled && span.Party.Kind != attribution.ExcusedParty {
		return span.Unruled.Party.WithoutOfficer()
	}
	return span.Party
}

// offersApology reports whether the procedure offered an apology in a span.
func offersApology(span *attribution.Span) bool {
	return span.Visit != nil && span.Visit.State != nil && offers(span.Visit.State, procedure.Apology)
}

// couldApologise reports whether the procedure offered an apology just before an entry.
func couldApologise(e *history.Entry) bool {
	state := e.Machine.State(e.Before.State)
	return state != nil && offers(state, procedure.Apology)
}

// apologyDeadline returns the close of the last day on which an apology for a timer with
// that due is in time. It is zero if no apology is owed.
func apologyDeadline(cal *calendar.Calendar, timer *sla.Timer, due time.Time) time.Time {
	if due.IsZero() {
		return time.Time{}
	}

	oneDay := calendar.Limit{N: 1, Unit: calendar.WorkingDay}
	deadline, err := cal.BeforeDue(oneDay, due.Add(-calendar.Tick))
	if err != nil {
		return time.Time{}
	}
	if cal.DateOf(deadline) <= cal.DateOf(timer.Started) { // no whole day lies between the start and the due date
		return time.Time{}
	}
	return deadline
}

// wasShortened reports whether a migration brought the due of a timer forward between an instant and an
// entry. At that instant nobody knew that an apology was owed.
func (s *search) wasShortened(timer string, since time.Time, e *history.Entry) bool {
	shortens := func(change sla.Change) bool {
		return change.Timer == timer && change.Due.Before(change.OldDue)
	}
	return slices.ContainsFunc(s.Entries[:e.Seq-1], func(earlier history.Entry) bool {
		isMigration := earlier.Kind == journal.Migrated
		return isMigration && earlier.At.After(since) && slices.ContainsFunc(earlier.TimerChanges, shortens)
	})
}

// lastApology returns the last apology before an entry, or nil.
func (s *search) lastApology(before *history.Entry) *history.Entry {
	for i := before.Seq - 2; i >= 0; i-- {
		if e := &s.Entries[i]; slices.Contains(e.Issued, procedure.Apology) {
			return e
		}
	}
	return nil
}

// hasApologised reports whether the last apology was given in a timer's current run.
func hasApologised(last *history.Entry, t *sla.Timer) bool {
	return last != nil && !last.EffectiveAt().Before(t.Started)
}

// offers reports whether a person can issue the document in a state.
func offers(state *procedure.State, document procedure.IssuedDocument) bool {
	branchIssues := func(b procedure.Branch) bool { return slices.Contains(b.Issues, document) }
	return slices.ContainsFunc(state.Transitions, func(transition *procedure.Transition) bool {
		if transition.Automatic() {
			return false
		}
		return slices.Contains(transition.Issues, document) || slices.ContainsFunc(transition.Branches, branchIssues)
	})
}
