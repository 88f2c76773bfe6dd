package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// Row is the time of one step. All its visits add up, so a return, a forward or a reassignment renews no allowance. A
// step gets a new row only when its timer gives it new time. Each wait for others has a row of its own, and so have
// each gap, the time that a parent grants to an overdue step, and the desk's time after the recall of a step.
type Row struct {
	// Step is "" for a gap. The steps that get the rest of the total share one row, which has the name of the first.
	Step string
	// Spans point into Account.Spans. There is at least one.
	Spans []*Span
	// Requests are those that belong to a wait for requests.
	Requests []*Request

	// Used is the time of the spans.
	Used time.Duration
	// Allowed is the time that the step's timer gave the visits, but see keepOverrun. It is meaningful only if
	// HasBudget is set.
	Allowed time.Duration
	// HasBudget is false for a wait for requests, and without any time limit.
	HasBudget bool
	// Overrun is the time used beyond the allowance. In a wait for requests it can be more than Used, if the case has
	// waited for one of them before.
	Overrun time.Duration
	// Charges divide Excess, and add up to it exactly.
	Charges Charges
	// OverAt is when the excess began, to the minute. It is zero if there is none.
	OverAt time.Time

	getsRest bool // Allowed is the rest of the total
	// regained is the part of Allowed that an extension gave after the excess had begun.
	regained time.Duration
}

// IsAsked reports whether the row is a wait for requests.
func (r *Row) IsAsked() bool { return r.Spans[0].Reason == Asked }

// rowKey identifies a row. A wait sets visit and reason, the remainder of a step sets visit, a gap sets gap, and
// any other row sets round and either step and first, or isRest.
type rowKey struct {
	step   string
	first  *StateVisit
	isRest bool
	round  int

	visit  *StateVisit
	reason Reason

	gap gapKey
}

// gapKey identifies a gap, which rulings may have split into several spans.
type gapKey struct {
	isGap bool
	start int // the index of its first span
}

// addRows puts every span but those of waiting into its row.
func (a *Breakdown) addRows() {
	rows := map[rowKey]*Row{}
	gapStart := 0
	for i := range a.Spans {
		span := &a.Spans[i]
		if i > 0 && !span.isSameGap(&a.Spans[i-1]) {
			gapStart = i
		}
		if span.Reason == Waiting { // the time is nobody's, so it must not use up the allowance of a step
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
		// A gap has no visit, and a working step keeps the row of its own work.
		if span.Visit != nil && !span.AwaitsLateOffice() {
			span.Visit.Row = row
		}
	}
}

// RowOf returns the row of one of the account's spans, or nil for one of waiting. A visit that has waited for another
// office may have several rows.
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

// keyOf returns the key of a span's row. A ruling changes whose time a span is, but not its row.
func keyOf(span *Span, gapStart int) rowKey {
	visit := span.Visit
	reason := span.Unruled.Reason

	switch {
	case visit == nil:
		return rowKey{gap: gapKey{isGap: true, start: gapStart}}
	case reason == Outside || reason == Asked: // the other office did not choose to be asked again
		return rowKey{visit: visit, reason: reason}
	case span.ProlongsWait(): // it shares no allowance with any step
		return rowKey{visit: visit, reason: reason}
	case !visit.splitAt.IsZero():
		return rowKey{visit: visit}
	case visit.isRest:
		return rowKey{isRest: true, round: visit.round}
	}
	return rowKey{step: visit.Step, first: visit.first, round: visit.round}
}

// chargeRows finds the excess of each row, and divides it. It goes in order, because the allowance of a row may depend
// on the earlier ones.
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

// setBudget sets the time that a row was allowed, if it has any limit.
func (a *Breakdown) setBudget(row *Row, earlier []*Row) {
	last := row.Spans[len(row.Spans)-1]
	// No time is allowed for a gap, for prolonging a wait, or to an office past its date, so all of it is excess.
	if last.Visit == nil || last.ProlongsWait() || last.AwaitsLateOffice() {
		row.HasBudget = true
		return
	}

	// A later visit was given only what the earlier ones had left, so what they spent in this row is added back.
	for _, span := range row.Spans {
		if !span.Visit.Due.IsZero() {
			row.Allowed = max(row.Allowed, row.spentBefore(span.Visit)+span.Visit.allowed)
			row.HasBudget = true
		}
	}

	// Work that has no limit of its own must still be done by the applicant's due date. Otherwise a case could be
	// shelved in such a step at nobody's cost. Without such a date there is no total, and so no rest to give.
	isUnlimitedWork := !row.HasBudget && last.Wait == ""
	row.getsRest = last.Visit.total != nil && (last.Visit.isRest || isUnlimitedWork)
	if row.getsRest {
		row.Allowed = a.restOfTotal(last.Visit.total, last, earlier)
		row.HasBudget = true

		// A later return to an earlier step must not take away time that these steps were shown, and have kept to.
		if last.Visit.first != nil && !last.To.After(last.Visit.total.Due) {
			row.Allowed = max(row.Allowed, row.Used)
		}
	}

	// A request for an overdrawn step has a minute only because a timer cannot have less.
	if a.history.Case.Balance.IsOverdrawn() && row.Allowed <= time.Minute {
		row.Allowed = 0
	}
}

// spentBefore returns how much of the row's allowance was spent before one of its visits.
func (r *Row) spentBefore(visit *StateVisit) time.Duration {
	opening := r.Spans[0].Visit.balance
	spentElsewhere := min(opening.Used, opening.Allowed)
	return time.Duration(visit.balance.Spent()-spentElsewhere) * time.Minute
}

// restOfTotal returns the total, less what earlier steps used of it within their allowances. Their excess is not taken
// off, so that their delay does not shorten the rest. last is the last span of the row that gets the rest.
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
		// The excess of a wait for requests may include the time of earlier waits, and taken is then negative. That
		// gives their time back, but only as far as it was taken off this total.
		if row.IsAsked() {
			taken = max(taken, -takenByWaits)
			takenByWaits += taken
		}
		rest -= taken
	}

	// A wait such as a public posting is in no row, but it is a step, and may have used some of the total. If it has a
	// limit, its spans together are taken off only up to that, like those of a row. A gap has no visit, and is no step.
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

// charge sets the excess of a row that is no wait for requests, and divides it.
func (r *Row) charge() {
	if r.HasBudget {
		r.Overrun = max(r.Used-r.Allowed, 0)
	}

	// Nobody in the unit could have used ruled or vacant time, so that takes the excess first. The time before a pass
	// comes next, because the receiver had to start again without it.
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

// Weights returns the time by which the excess of a step is divided: the ruled and vacant time of each party, its other
// time before the case was passed on, and the remainder. Only that has officers merged into their units.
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

// TimeOf returns the time of a party in the row, before the case was passed on and otherwise.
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

// addHoldings gives the visits their holdings, with the excess that officers have for passing the case on.
func (r *Row) addHoldings() {
	// An officer's earliest hours are the uncharged ones, as they are without a pass.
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
		if span.Reason == Ruled { // the officer has the holding, but not its time
			continue
		}

		holding.Held += span.Time
		if left, isCharged := uncharged[span.Party]; isCharged && span.isPassedOn {
			holding.Overrun += max(span.Time-left, 0)
			uncharged[span.Party] = max(left-span.Time, 0)
		}
	}
}

// chargeOfficers moves to each officer what they held beyond the whole allowance, in all visits since the last pass.
// The unit's part always covers that. The remainder stays with the unit, whose head decides who gets a case and when.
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

// holding returns the holding to which an officer's span belongs, and adds it to the visit if need be.
func (s *Span) holding() *Holding {
	visit, officer := s.Visit, s.Unruled.Party
	i := slices.IndexFunc(visit.Holdings, func(h Holding) bool { return h.Officer == officer })
	if i < 0 {
		i = len(visit.Holdings)
		visit.Holdings = append(visit.Holdings, Holding{Officer: officer})
	}
	return &visit.Holdings[i]
}

// startOfOverrun returns, to the minute, the instant after which the time of a row is excess, or zero if it has none.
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

		// The span has more working time than this, so the count ends within it. If Due fails, as for a span that
		// begins before the calendar does, the start of the span stands in.
		minutes := calendar.Limit{N: int64(left / time.Minute), Unit: calendar.WorkingMinute}
		at, _, _ := a.history.Calendar.Due(minutes, span.From, nil)
		return calendar.Later(at, span.From)
	}
	return time.Time{}
}
