package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// Row totals the time that a case spent in one step, compares it with the step's time budget, and says who is charged
// for any overrun.
//
// All visits to a step share one row, so returning, forwarding or reassigning the case does not renew the budget. A
// step gets a new row only when its timer gives it new time. Each of the following also has a row of its own:
//
//   - a wait for an outside body or for requests (child cases);
//   - a gap, which is time outside any step, as before an application was entered;
//   - the extra time that a parent case grants to an overdue step;
//   - the rest of a step that was delegated to another office, after a unit head has taken the work back.
type Row struct {
	// Step is the name of the state, or "" for a gap. Steps whose budget is the remainder of the case's total time
	// share one row, which is named after the first.
	Step string
	// Spans points into Breakdown.Spans. It is never empty.
	Spans []*Span
	// Requests is set only if the row is a wait for requests. A request that the case waited for several times is
	// listed only in the last such row.
	Requests []*Request

	// Used is the total working time of Spans.
	Used time.Duration
	// Allowed is the time budget. It comes from the step's timer, or is the remainder of the case's total time. It may
	// be lowered so that extending a late case does not erase the overrun. It is meaningful only if HasBudget is true.
	Allowed time.Duration
	// HasBudget is false for a wait for requests, and for a row with no time limit.
	HasBudget bool
	// Overrun is the time used beyond the budget. In a wait for requests, it comes from the requests' own overruns, and
	// can exceed Used if the case had waited for one of them before.
	Overrun time.Duration
	// Charges divides Overrun among the parties responsible. The charges add up to Overrun exactly.
	Charges Charges
	// OverAt is when the overrun began, to the minute. It is zero if there is no overrun.
	OverAt time.Time

	getsRest bool // Allowed is the remainder of the case's total time
	// regained is the part of Allowed that an extension granted after the overrun had begun.
	regained time.Duration
}

// IsAsked reports whether r is time spent waiting for other offices to answer requests (child cases).
func (r *Row) IsAsked() bool { return r.Spans[0].Reason == Asked }

// rowKey identifies the [Row] in which a span is totalled, so that spans with equal keys share a row. Which fields are
// set depends on the kind of row:
//
//   - An ordinary step sets step, first and round. The last two are copied from the [StateVisit], and change when the
//     step gets a new time budget.
//   - The steps that share the remainder of the case's total time set isRest and round.
//   - A wait for another office sets visit and reason.
//   - A step can be split in two, if a parent case extends it or a head takes it back from another office. The second
//     part sets only visit.
//   - Time outside any step sets gap.
type rowKey struct {
	step   string
	first  *StateVisit
	isRest bool
	round  int

	visit  *StateVisit
	reason Reason

	gap gapKey
}

// gapKey identifies a gap, so that its spans can be totalled in one [Row]. A gap is a period outside any step, such as
// the time before an application was entered. It consists of several spans if a unit head has excused or reassigned
// part of it.
type gapKey struct {
	isGap bool
	start int // the index of its first span
}

// addRows groups a.Spans into a.Rows, roughly one row per step, and totals each row's Used time. Spans whose Reason is
// Waiting, such as a wait for the applicant, belong to no row.
func (a *Breakdown) addRows() {
	rows := map[rowKey]*Row{}
	gapStart := 0
	for i := range a.Spans {
		span := &a.Spans[i]
		if i > 0 && !span.isSameGap(&a.Spans[i-1]) {
			gapStart = i
		}
		if span.Reason == Waiting { // nobody is responsible, so this time must not use up a step's budget
			continue
		}

		key := keyOf(span, gapStart)
		row := rows[key]
		if row == nil {
			row = &Row{Step: span.Step()}
			rows[key] = row
			a.Rows = append(a.Rows, row)
		}

		row.Spans = append(row.Spans, span)
		row.Used += span.Time
		// Link the visit (one stay in a state) to its row. Time outside any step has no visit. Time spent waiting for
		// another office's overdue opinion has a separate row, and the visit must keep pointing to the row of its own
		// work.
		if span.Visit != nil && !span.AwaitsLateOffice() {
			span.Visit.Row = row
		}
	}
}

// RowOf returns the row that contains span, which must point into a.Spans. It returns nil if the span's Reason is
// Waiting. The result can differ from span.Visit.Row, because a visit that waited for another office may have several
// rows.
func (a *Breakdown) RowOf(span *Span) *Row {
	for _, row := range a.Rows {
		if slices.Contains(row.Spans, span) {
			return row
		}
	}
	return nil
}

func (s *Span) isSameGap(other *Span) bool {
	return s.Correction == other.Correction && s.Entry == other.Entry && s.Unruled == other.Unruled
}

// keyOf returns the key of the [Row] in which a span is totalled.
//
// A span outside any step belongs to a gap, and gapStart must then be the index of that gap's first span. Otherwise
// gapStart is ignored. A unit head's decision to excuse or reassign the time does not affect the key.
func keyOf(span *Span, gapStart int) rowKey {
	visit := span.Visit
	reason := span.Unruled.Reason

	switch {
	case visit == nil:
		return rowKey{gap: gapKey{isGap: true, start: gapStart}}
	// Give each wait for another office its own row. Repeated waits must not share a time budget, because that office
	// did not choose to be asked again.
	case reason == Outside || reason == Asked:
		return rowKey{visit: visit, reason: reason}
	case span.ProlongsWait(): // shares no time budget with any step
		return rowKey{visit: visit, reason: reason}
	case !visit.splitAt.IsZero():
		return rowKey{visit: visit}
	case visit.isRest:
		return rowKey{isRest: true, round: visit.round}
	}
	return rowKey{step: visit.Step, first: visit.first, round: visit.round}
}

// chargeRows computes each row's time budget and overrun, and charges the overrun to the parties responsible. It
// processes the rows in order, because a row's budget may depend on earlier rows.
func (a *Breakdown) chargeRows() {
	for i, row := range a.Rows {
		if row.IsAsked() {
			a.chargeToRequests(row)
		} else {
			a.setBudget(row, a.Rows[:i])
			a.keepOverrun(row, a.Rows[:i])
			row.charge()
		}
		row.OverAt = a.startOfOverrun(row)
	}
}

// setBudget computes the time allowed for a row's step, and stores it in row.Allowed. It leaves row.HasBudget false if
// no time limit applies. The second argument lists the preceding rows, whose Overrun must already be set.
func (a *Breakdown) setBudget(row *Row, earlier []*Row) {
	last := row.Spans[len(row.Spans)-1]
	// Three kinds of row have a budget of zero, so that all of their time is overrun: time outside any step, a wait
	// that the case's own unit prolonged by asking for an extra opinion, and a wait for another office's overdue
	// opinion.
	if last.Visit == nil || last.ProlongsWait() || last.AwaitsLateOffice() {
		row.HasBudget = true
		return
	}

	// The case may have visited the step several times, and each visit's timer had only what the earlier visits left.
	// Add back what they spent, to get the budget of the whole row.
	for _, span := range row.Spans {
		if !span.Visit.Due.IsZero() {
			row.Allowed = max(row.Allowed, row.spentBefore(span.Visit)+span.Visit.allowed)
			row.HasBudget = true
		}
	}

	// Work with no limit of its own must still be done by the applicant's due date, so give it the remainder of the
	// case's total time. Otherwise a case could sit in such a step with nobody charged. total is nil if the case has no
	// due date.
	isUnlimitedWork := !row.HasBudget && last.Wait == ""
	row.getsRest = last.Visit.total != nil && (last.Visit.isRest || isUnlimitedWork)
	if row.getsRest {
		row.Allowed = a.restOfTotal(last.Visit.total, last, earlier)
		row.HasBudget = true

		// If the case later returns to an earlier step, the remainder can shrink after this row's work is done. Work
		// that was finished by the case's due date must not become an overrun in that way.
		if last.Visit.first != nil && !last.To.After(last.Visit.total.Due) {
			row.Allowed = max(row.Allowed, row.Used)
		}
	}

	// This case may be a request to carry out a step of its parent. If the parent had already exceeded that step's
	// budget, the request got one minute only because a timer cannot have less. Its real budget is zero.
	if a.history.Case.Balance.IsOverdrawn() && row.Allowed <= time.Minute {
		row.Allowed = 0
	}
}

// spentBefore returns how much of the row's time budget was already used when the given visit began. A case can visit a
// step several times, and those visits share one row and one budget. Time used before the row's first visit belongs to
// other rows, and is excluded.
func (r *Row) spentBefore(visit *StateVisit) time.Duration {
	opening := r.Spans[0].Visit.balance
	spentElsewhere := min(opening.Used, opening.Allowed)
	return time.Duration(visit.balance.Spent()-spentElsewhere) * time.Minute
}

// restOfTotal returns the time budget of a step that gets whatever remains of the case's total time. The arguments are
// the timer for the whole case, the last span of the step's row, and the preceding rows.
//
// Earlier overruns are not subtracted, so that one step's delay does not shorten another's budget. For example, if the
// total is 40 hours and an earlier step used 20 hours of a 16-hour budget, the result is 24 hours.
func (a *Breakdown) restOfTotal(total *sla.Timer, last *Span, earlier []*Row) time.Duration {
	cal := a.history.Calendar
	usedOfTotal := func(span *Span) time.Duration {
		return running(cal, calendar.Later(span.From, total.Started), span.To, total.Pauses)
	}

	rest := running(cal, total.Started, total.Due, total.Pauses)
	var takenByWaits time.Duration
	for _, row := range earlier {
		var used time.Duration
		for _, span := range row.Spans {
			used += usedOfTotal(span)
		}

		taken := min(used, row.Used-row.Overrun)
		// The overrun of a wait for requests (child cases) can exceed its length, because it may include time from
		// earlier waits. The value of taken is then negative, which returns that time to the budget. Return no more
		// than the earlier waits took.
		if row.IsAsked() {
			taken = max(taken, -takenByWaits)
			takenByWaits += taken
		}
		rest -= taken
	}

	// A waiting step, such as a public notice period, has no row but may still use some of the total. Subtract its time
	// too, up to its own limit if it has one. Skip gaps, which have no visit and are not steps.
	waited := map[*StateVisit]time.Duration{}
	for i := 0; &a.Spans[i] != last; i++ {
		span := &a.Spans[i]
		if span.Reason != Waiting || span.Visit == nil {
			continue
		}

		used := usedOfTotal(span)
		if !span.Visit.Due.IsZero() {
			used = min(used, span.Visit.allowed-waited[span.Visit])
		}
		waited[span.Visit] += used
		rest -= used
	}
	return max(rest, 0)
}

// charge sets r.Overrun to the time used beyond r's budget, and divides it among the parties responsible in r.Charges.
// It must not be used for a wait for requests; see [Breakdown.chargeToRequests].
func (r *Row) charge() {
	if r.HasBudget {
		r.Overrun = max(r.Used-r.Allowed, 0)
	}

	// Charge the overrun to three groups of time, in order. The first is time that a unit head excused or reassigned,
	// or when nobody was available to do the work. The second is time before the case was forwarded or released,
	// because the next assignee had that much less time. The third is the rest.
	unusable, passed, kept := r.Weights()
	first := min(r.Overrun, unusable.Total())
	second := min(r.Overrun-first, passed.Total())
	r.Charges.divide(first, unusable)
	r.Charges.divide(second, passed)
	r.Charges.divide(r.Overrun-first-second, kept)

	r.addHoldings()
	if r.HasBudget {
		r.chargeOfficers()
	}
}

// Weights returns how long each party had the case in r's step, for use in dividing up an overrun (time over budget).
// The time falls into three groups, and an overrun is charged to them in this order:
//
//   - unusable is time when nobody was available to do the work, or time that a unit head has excused or charged to a
//     unit.
//   - passed is any other time before the case was last forwarded or released in this step.
//   - kept is the rest. In this group, officers' time counts as their unit's; [Row.chargeOfficers] works out their part
//     later.
func (r *Row) Weights() (unusable, passed, kept Charges) {
	for _, span := range r.Spans {
		switch {
		case span.Reason == Ruled || span.Reason == Vacant:
			unusable.Add(span.Party, span.Time)
		case span.isPassedOn:
			passed.Add(span.Party, span.Time)
		default:
			kept.Add(span.Party.WithoutOfficer(), span.Time)
		}
	}
	return unusable, passed, kept
}

// TimeOf returns the working time that the given party spent in r's step, in two parts. The first part is the time
// before the case was last forwarded or released to somebody else within the step. The second is the time after that,
// or all the time if the case was never passed on.
func (r *Row) TimeOf(party Party) (passed, kept time.Duration) {
	for _, span := range r.Spans {
		switch {
		case span.Party != party:
		case span.isPassedOn:
			passed += span.Time
		default:
			kept += span.Time
		}
	}
	return passed, kept
}

// addHoldings records how long each officer held the case in r's step, in the Holdings of each visit to that step.
//
// An officer who passed the case on (forwarded or released it) may already be charged with some of the overrun (time
// over budget). addHoldings copies that charge from r.Charges to the officer's holdings. Call it before
// [Row.chargeOfficers], which adds other charges for officers.
func (r *Row) addHoldings() {
	// The uncharged map says how long each party had the case before passing it on, minus the party's charge. An
	// officer's hours count as overrun only once that much time has been used up.
	uncharged := map[Party]time.Duration{}
	for _, charge := range r.Charges {
		passed, _ := r.TimeOf(charge.Party)
		uncharged[charge.Party] = passed - charge.Time
	}

	for _, span := range r.Spans {
		if span.Unruled.Reason != Held {
			continue
		}
		holding := span.holding()
		holding.Until = span.To
		if span.Reason == Ruled { // a head excused or reassigned this time, so do not count it against the officer
			continue
		}

		holding.Held += span.Time
		if left, isCharged := uncharged[span.Party]; isCharged && span.isPassedOn {
			holding.Overrun += max(span.Time-left, 0)
			uncharged[span.Party] = max(left-span.Time, 0)
		}
	}
}

// chargeOfficers moves part of r's overrun (time over budget) from a unit to its officers. An officer is charged only
// for personally holding the case longer than the step's whole time budget. The unit keeps the rest, because its head
// decides who gets a case and when.
//
// For example, with a budget of 32 hours, one officer holds the case for 60 hours and another for 20. Of the 48 hours
// of overrun, the first officer is charged 28 and the unit keeps 20. The unit's charge never becomes negative.
//
// An officer's time is summed over all visits to the step since the case was last forwarded or released. However, an
// old edition of the engine's rules gave each visit the full time limit again. The sum restarts at such a visit
// (wasShownWholeLimit).
func (r *Row) chargeOfficers() {
	held := map[Party]time.Duration{}
	for i, span := range r.Spans {
		isNextVisit := i > 0 && span.Visit != r.Spans[i-1].Visit
		if isNextVisit && span.Visit.wasShownWholeLimit {
			clear(held)
		}
		if span.Reason != Held || span.isPassedOn {
			continue
		}

		held[span.Party] += span.Time
		overrun := min(max(held[span.Party]-r.Allowed, 0), span.Time)
		span.holding().Overrun += overrun
		r.Charges.Add(span.Party, overrun)
		r.Charges.Add(span.Party.WithoutOfficer(), -overrun)
	}
}

// holding returns the record of how long the span's officer held the case during s.Visit, one stay of the case in a
// state. If there is no such record yet, holding appends one to s.Visit.Holdings.
func (s *Span) holding() *Holding {
	visit, officer := s.Visit, s.Unruled.Party
	i := slices.IndexFunc(visit.Holdings, func(h Holding) bool { return h.Officer == officer })
	if i < 0 {
		i = len(visit.Holdings)
		visit.Holdings = append(visit.Holdings, Holding{Officer: officer})
	}
	return &visit.Holdings[i]
}

// startOfOverrun returns the time, to the minute, at which a step began to exceed its time budget. The row totals the
// step's time. The result is zero if the step has no overrun.
//
// Time that an extension granted after the overrun had begun (row.regained) does not postpone the result.
func (a *Breakdown) startOfOverrun(row *Row) time.Time {
	if row.Overrun == 0 {
		return time.Time{}
	}

	left := row.Used - row.Overrun - row.regained
	for _, span := range row.Spans {
		if span.Time <= left {
			left -= span.Time
			continue
		}
		if left < time.Minute { // the calendar cannot count less than a minute
			return span.From
		}

		// The span has more working time than left, so the budget runs out within it. If Due fails, as for a span that
		// begins before the calendar does, fall back to the start of the span.
		minutes := calendar.Limit{N: int64(left / time.Minute), Unit: calendar.WorkingMinute}
		at, _, _ := a.history.Calendar.Due(minutes, span.From, nil)
		return calendar.Later(at, span.From)
	}
	return time.Time{}
}
