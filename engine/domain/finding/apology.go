package finding

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// missingApology is the detector for delays that were not announced to the applicant as the law requires. Under Decree
// 61/2018 art. 19.9, an office that will be late must apologise in writing at least a day before the due date, giving
// the reason and a new date. It may do so only once.
//
// The detector reports a missing, late or repeated apology, and merges these into one finding per case. No apology is
// required for a same-day limit, or if the limit is so short that no whole day lies between its start and its end.
type missingApology struct{}

// Message templates for the problems that the missingApology detector finds, such as a late case whose applicant got no
// apology. See Finding.Condition.
var (
	apologyOmitted     = i18n.T("The time limit “{timer}” ran out on {to}, and the applicant had no apology or new date; {holder} had to send them by {from}")
	apologyRepeated    = i18n.T("On {from}, the applicant was promised a new date for the result; on {to}, {holder} promised yet another date, but the law allows only one new date")
	apologyLate        = i18n.T("{holder} had to send an apology with a new date by {from}, but it was sent on {to}")
	apologiesBySeveral = i18n.T("Between {from} and {to}, the applicant should have had one timely apology, with a new date that was then met; this did not happen, and {holder} each had a part in that")
)

func (d missingApology) find(s *search) {
	for i := range s.Entries {
		d.findOmitted(s, &s.Entries[i])
	}
	s.eachPromise(d.findRepeated)
	s.eachPromise(d.findLate)
	s.mergeEpisode(apologiesBySeveral)
}

// findOmitted adds a finding if entry e records that a case timer expired, and the applicant had received no apology
// for the delay.
//
// It adds none if the procedure offered no way to apologise. Nor does it add one if nobody is to blame for the
// omission; see owedApology.
func (missingApology) findOmitted(s *search, e *history.Entry) {
	if !e.IsOverdue() || e.Deadline.Timer == sla.StepTimer || s.Case.ExpiredAwaitingVoid() {
		return
	}
	if s.Case.IsInternalDue(e.Deadline.Timer, e.Deadline.Due) { // the applicant was never given this date
		return
	}

	expiry := s.Expiry(e)
	timer := e.Before.DeclaredTimer(e.Deadline.Timer)
	if hasApologised(s.lastApology(expiry), timer) || !couldApologise(expiry) {
		return
	}

	cal, due := s.correctedDue(e, timer.Name, e.Deadline.Due)
	deadline := apologyDeadline(cal, timer, due)
	if owing, isOwed := s.owedApology(timer.Name, deadline, due, expiry); isOwed {
		s.report(e, Finding{Condition: apologyOmitted, From: deadline, To: due, Timer: timer.Name, Parties: []Party{owing}})
	}
}

// findRepeated checks for a second apology for lateness. An apology promises the applicant a new due date, and the law
// allows only one. findRepeated adds a finding if entry e makes another such promise and the timer has not restarted in
// between.
//
// Correcting the promised date to a later one also counts as a second promise. A correction on the day of the apology
// does not, because it is taken to mend a typing mistake.
func (missingApology) findRepeated(s *search, e *history.Entry, promise *sla.Change) {
	previous := s.lastApology(e)
	timer := e.Before.DeclaredTimer(promise.Timer)
	if !hasApologised(previous, timer) {
		return
	}

	isCorrection := e.HasEffect(journal.ChangesExtension)
	isCorrectedToNoLater := isCorrection && !promise.Promised.After(timer.Promised)
	// A same-day case that needs verification gets a longer limit, and the letter that announces it admits no delay.
	isOtherLetter := timer.Limit.Unit == calendar.SameDay && !isCorrection && e.Event != previous.Event
	if isCorrectedToNoLater || isOtherLetter || history.MendsTypo(e.DayCalendar, e.Entry, previous.Entry) {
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

// findLate adds a finding if the applicant's first apology for a delay was sent after the deadline for apologising.
// Entry e issued the apology, and promise records the new date that it gave. The finding blames whoever should have
// apologised in time, who may not be the officer who finally did.
func (missingApology) findLate(s *search, e *history.Entry, promise *sla.Change) {
	timer := e.Before.DeclaredTimer(promise.Timer)
	if promise.Timely || hasApologised(s.lastApology(e), timer) {
		return
	}

	// The apology may have become timely in hindsight, if a holiday was declared afterwards or the time of receipt was
	// corrected.
	cal, due := s.correctedDue(e, promise.Timer, promise.Due)
	if cal.DateOf(e.At) < cal.DueDate(due) {
		return
	}

	deadline := apologyDeadline(cal, timer, due)
	if owing, isOwed := s.owedApology(promise.Timer, deadline, due, e); isOwed {
		s.report(e, Finding{Condition: apologyLate, From: deadline, Timer: promise.Timer, Parties: []Party{owing}})
	}
}

// correctedDue takes the due date that the named timer had at entry e, and applies any later corrections that postponed
// it. Examples are a holiday that was declared afterwards, and a corrected time of receipt. It returns the calendar
// that produced the corrected date, and the date itself.
func (s *search) correctedDue(e *history.Entry, timer string, due time.Time) (*calendar.Calendar, time.Time) {
	cal := e.DayCalendar
	for _, later := range s.Entries[e.Seq:] {
		if later.Kind != journal.Recomputed && !later.PostponesReceipt() {
			continue
		}
		// Compare OldDue to skip changes to a different due date, which a restart or an extension may have set since.
		// Also skip corrections that bring the date forward, as when a holiday becomes a working day: officers must not
		// be judged by an earlier date than they were shown.
		for i := range later.TimerChanges {
			change := &later.TimerChanges[i]
			if change.Timer == timer && change.OldDue.Equal(due) && change.Due.After(due) {
				cal = later.DayCalendar
				due = change.Due
			}
		}
	}

	// In a report on a past period, s.Entries stops at the end of that period. Later calendar corrections then appear
	// only in s.Recalculations. Those always postpone the date, so there is no need to check their direction.
	for _, recalculation := range s.Recalculations {
		if recalculation.Entry.At.After(s.Until) && recalculation.Timer == timer && recalculation.OldDue.Equal(due) {
			cal = s.ConfigLog.Calendar(recalculation.Entry.Calendar)
			due = recalculation.Due
		}
	}
	return cal, due
}

// eachPromise calls visit for each timer change in which an apology promised the applicant a new due date, in journal
// order.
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

// owedApology returns who is to blame for not apologising to the applicant for a delay, or false if nobody is. name
// identifies the timer concerned, due is its due date, and deadline is the last moment for apologising. e is the entry
// that revealed the omission: the timer's expiry or a late apology.
//
// The first of these rules that applies decides:
//
//   - If the case had no assignee at the deadline, as when it had been ended by mistake, blame whoever is held
//     responsible for that gap.
//   - Blame whoever had the most working time to apologise on the day of the deadline. An officer who then passed
//     the case on in time may have had no reason to expect a delay, so only their unit is blamed.
//   - If nobody had any such time, blame the unit that had the case at the deadline.
func (s *search) owedApology(name string, deadline, due time.Time, e *history.Entry) (Party, bool) {
	timer := e.Before.DeclaredTimer(name)
	// Blame nobody if:
	//
	//   - no apology is required (the deadline is zero)
	//   - this case replaces a voided case in which an apology was already sent
	//   - this case replaces a voided case whose journal is unavailable, so that its assignees are unknown
	if deadline.IsZero() || s.hasApologisedBeforeVoid(timer) || s.lacksVoidedCase() {
		return Party{}, false
	}

	// The deadline can precede the opening of the case, if the application was entered late or the timer continues from
	// a voided case. In that situation, blame somebody only if the apology was already owed in the voided case.
	if !deadline.After(s.Case.Opened) && !s.wasApologyOwedBeforeVoid(timer, deadline) {
		return Party{}, false
	}

	// If a migration has since brought the due date forward, nobody knew at the deadline that an apology was needed.
	if s.wasShortened(name, deadline, e) {
		return Party{}, false
	}

	// Nor did anybody know that while the limit was paused for a request that has since been taken back.
	if s.wasInRevokedWait(deadline) {
		return Party{}, false
	}

	// Find the span in which the deadline fell. There is none before the application was received or after the case was
	// resolved, when nobody had work to do.
	a := s.breakdown()
	last := a.SpanBefore(deadline)
	if last == nil {
		return Party{}, false
	}

	// A nil Visit means that the case had no assignee. Nobody is blamed if the case would have been waiting anyway.
	//
	// Only this district's own units can be blamed (IsOwn). IsOwn is also false if a unit head has excused the delay.
	if last.Visit == nil {
		return partyOf(last.Party), a.IsOwn(last.Party) && last.Wait == ""
	}
	if owing, hadTime := s.longestAbleToApologise(deadline); hadTime {
		if s.passedOnInTime(owing, due) {
			owing = owing.WithoutOfficer()
		}
		return partyOf(owing), a.IsOwn(owing)
	}

	// Blame the assigned unit only if its step offered an apology, and no head has excused that time.
	isExcused := last.Party.Kind == attribution.ExcusedParty
	return Party{Part: Held, Unit: last.Assignee.Unit}, offersApology(last) && !isExcused
}

// passedOnInTime reports whether holder no longer had the case at the given time, and was not late in any turn that
// began before then.
func (s *search) passedOnInTime(holder attribution.Party, at time.Time) bool {
	a := s.breakdown()
	last := a.SpanBefore(at)
	if last != nil && (last.Party == holder || last.Assignee.Officer == holder.Officer) {
		return false
	}
	return !slices.ContainsFunc(a.Spans, func(span attribution.Span) bool {
		return span.Party == holder && span.From.Before(at) && span.Turn != nil && span.Turn.Late() > 0
	})
}

// longestAbleToApologise returns the party that had the best opportunity to send the applicant an apology for delay. It
// looks at the day on which the apology was due, from midnight until the deadline. It counts only steps from which an
// apology can be sent.
//
// The result is the unit that had the case for the most working time. If one officer had more than half of that unit's
// time, the result is that officer. The hadTime result is false if nobody had any such time.
func (s *search) longestAbleToApologise(deadline time.Time) (longest attribution.Party, hadTime bool) {
	// A deadline at midnight belongs to the day that is ending.
	midnight := s.Calendar.Midnight(s.Calendar.DateOf(deadline.Add(-calendar.Tick)))

	var able attribution.Charges
	for _, span := range s.breakdown().Spans {
		if span.Wait == "" && offersApology(&span) { // nobody is expected to work on a waiting or suspended case
			onLastDay := s.Calendar.Between(calendar.Later(span.From, midnight), calendar.Earliest(span.To, deadline))
			able.Add(partyToApologise(&span), onLastDay)
		}
	}
	if len(able) == 0 { // Add drops parties with no time, so spans on other days add nothing
		return attribution.Party{}, false
	}

	unit := slices.MaxFunc(able.WithoutOfficers(), func(a, b attribution.Charge) int {
		return cmp.Compare(a.Time, b.Time)
	})
	for _, own := range able {
		if own.Party.WithoutOfficer() == unit.Party && 2*own.Time > unit.Time {
			return own.Party, true
		}
	}
	return unit.Party, true
}

// partyToApologise returns who had to apologise to the applicant for a delay during one period of the case. That is
// normally whoever is held responsible for the period.
//
// A unit head can shift the responsibility for a period to another unit afterwards. The duty to apologise does not move
// with it: the result is then the original unit, without an officer.
func partyToApologise(span *attribution.Span) attribution.Party {
	if span.Reason == attribution.Ruled && span.Party.Kind != attribution.ExcusedParty {
		return span.Unruled.Party.WithoutOfficer()
	}
	return span.Party
}

// offersApology reports whether the case's state during the given period allowed a person to issue an apology for a
// delay.
func offersApology(span *attribution.Span) bool {
	return span.Visit != nil && span.Visit.State != nil && offers(span.Visit.State, procedure.Apology)
}

// couldApologise reports whether the state that the case was in just before e has a transition by which a person can
// issue an apology for a delay.
func couldApologise(e *history.Entry) bool {
	state := e.Machine.State(e.Before.State)
	return state != nil && offers(state, procedure.Apology)
}

// apologyDeadline returns the latest time at which an office may apologise for a delay. An office that is going to miss
// a timer's due date must apologise in advance, by closing time on the previous working day. For a due date on Monday,
// that is normally closing time on Friday.
//
// It returns the zero time if no apology is required: there is no due date, the limit is "same day", or no whole
// working day lies between the timer's start and its due date. It also returns zero if the calendar does not cover the
// dates.
func apologyDeadline(cal *calendar.Calendar, timer *sla.Timer, due time.Time) time.Time {
	if due.IsZero() || timer.Limit.Unit == calendar.SameDay {
		return time.Time{}
	}

	oneDay := calendar.Limit{N: 1, Unit: calendar.WorkingDay}
	deadline, err := cal.BeforeDue(oneDay, due.Add(-calendar.Tick))
	if err != nil {
		return time.Time{}
	}
	if cal.DateOf(deadline) <= cal.DateOf(timer.Started) {
		return time.Time{}
	}
	return deadline
}

// LastDayToApologise returns the last day on which an apology for missing the named timer of c is in time. It returns 0
// if no apology is owed: m has no way to send one, one has been sent, the timer is not counting down to a date that the
// applicant was given, or its limit is too short.
func LastDayToApologise(cal *calendar.Calendar, m *procedure.Machine, c *casefile.Case, name string) calendar.Date {
	timer := c.DeclaredTimer(name)
	if timer == nil || !timer.Active || !timer.Promised.IsZero() || m.IsPeriod(name) || c.IsInternalDue(name, timer.Due) {
		return 0
	}

	hasApology := func(state *procedure.State) bool { return offers(state, procedure.Apology) }
	deadline := apologyDeadline(cal, timer, timer.Due)
	if deadline.IsZero() || !slices.ContainsFunc(m.States, hasApology) {
		return 0
	}
	return cal.DueDate(deadline)
}

// ApologyAhead returns [LastDayToApologise] for the applicant's due date, once it is time to think of an apology: the
// case has been warned of that date, or that day has come. Otherwise it returns 0.
func ApologyAhead(h *History) calendar.Date {
	timer := h.Case.ResultTimer()
	if timer == nil || !h.Resolved.IsZero() {
		return 0
	}

	day := LastDayToApologise(h.Calendar, h.Machine, h.Case, timer.Name)
	isWarning := func(e history.Entry) bool {
		return e.Kind == journal.Warned && !e.Refuted && e.Deadline.Timer == timer.Name && e.Deadline.Due.Equal(timer.Due)
	}
	if h.Calendar.DateOf(h.Until) < day && !slices.ContainsFunc(h.Entries, isWarning) {
		return 0
	}
	return day
}

// wasShortened reports whether migrating the case to another version of its procedure made the named timer's due date
// earlier. It considers only migrations after the given time and before entry e.
//
// The caller passes the deadline for apologising for a delay. If the due date was shortened only after that deadline,
// nobody could have known in time that an apology was needed.
func (s *search) wasShortened(timer string, since time.Time, e *history.Entry) bool {
	shortens := func(change sla.Change) bool {
		return change.Timer == timer && change.Due.Before(change.OldDue)
	}
	return slices.ContainsFunc(s.Entries[:e.Seq-1], func(earlier history.Entry) bool {
		isMigration := earlier.Kind == journal.Migrated
		return isMigration && earlier.At.After(since) && slices.ContainsFunc(earlier.TimerChanges, shortens)
	})
}

// wasInRevokedWait reports whether, at the given time, the case was waiting for documents that the office later said it
// did not need.
func (s *search) wasInRevokedWait(at time.Time) bool {
	return slices.ContainsFunc(s.Entries, func(e history.Entry) bool {
		if e.Kind != journal.TakenBack {
			return false
		}
		request := &s.Entries[e.TakesBack-1]
		return request.IsRevokedRequest && request.At.Before(at) && !e.At.Before(at)
	})
}

// lastApology searches backwards from the given entry, and returns the nearest earlier entry that issued an apology to
// the applicant. It returns nil if there is none.
func (s *search) lastApology(before *history.Entry) *history.Entry {
	for i := before.Seq - 2; i >= 0; i-- {
		if e := &s.Entries[i]; e.Issues(procedure.Apology) {
			return e
		}
	}
	return nil
}

// hasApologised reports whether the office has apologised to the applicant since timer t most recently started. last is
// the entry with the case's latest apology, or nil if there is none.
func hasApologised(last *history.Entry, t *sla.Timer) bool {
	return last != nil && !last.EffectiveAt().Before(t.Started)
}

// offers reports whether a person can issue the given document, such as an apology, while a case is in the given state.
// That is so if one of the state's manual transitions issues it, on any branch.
func offers(state *procedure.State, document procedure.IssuedDocument) bool {
	branchIssues := func(b procedure.Branch) bool { return slices.Contains(b.Issues, document) }
	return slices.ContainsFunc(state.Transitions, func(transition *procedure.Transition) bool {
		if transition.Automatic() {
			return false
		}
		return slices.Contains(transition.Issues, document) || slices.ContainsFunc(transition.Branches, branchIssues)
	})
}
