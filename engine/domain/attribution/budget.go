package attribution

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file works out which time limit was in force during a span. Corrections of the calendar or of the case's data
// apply to the past, and so does an extension that came before the case was due. An extension of a late case applies
// only from when it was granted, so that it does not erase anybody's delay. A step's own date that is corrected into
// the past also applies only from then; see [recorder.redatesStep].

// extension records that a time limit was extended during a visit, and how much time the visit was allowed before.
type extension struct {
	at            time.Time
	allowedBefore time.Duration
}

// budgetDuring returns the budget of the step in which span was spent. The span's row must have one.
func (a *Breakdown) budgetDuring(span *Span) sla.Budget {
	row := span.row
	if !row.getsRest {
		return sla.Budget{Limit: row.limitDuring(span)}
	}

	cal, total := a.history.Calendar, row.totalDuring(span)
	return sla.Budget{
		IsRest:    true,
		Limit:     running(cal, total.Started, total.Due, total.PausesSince(total.Started)),
		TotalLeft: running(cal, span.From, calendar.Later(span.From, total.Due), total.PausesSince(span.From)),
	}
}

// totalDuring returns the case timer that was in force during one of r's spans. r must get the rest of the total.
func (r *Row) totalDuring(span *Span) *sla.Timer {
	total := cmp.Or(span.Visit.total, r.Spans[len(r.Spans)-1].Visit.total)
	isInForce := func(limit sla.PastLimit) bool {
		return isExtendedLate(&limit) && span.From.Before(whole(limit.Stopped))
	}
	if i := slices.IndexFunc(total.Past, isInForce); i >= 0 {
		return total.Past[i].Timer()
	}
	return total
}

// limitDuring returns the fixed limit of r's step during one of its spans: that of its longest turn so far.
// Call it for the spans in order of time.
func (r *Row) limitDuring(span *Span) time.Duration {
	for ; r.measured < len(r.Spans); r.measured++ {
		other := r.Spans[r.measured]
		r.longestTurn = max(r.longestTurn, other.limitOfTurn())
		if !other.From.Before(span.From) && r.longestTurn > 0 {
			break
		}
	}
	return r.longestTurn
}

// limitOfTurn returns the working time that the step timer allowed for the whole turn of s, or 0 if it never ran.
func (s *Span) limitOfTurn() time.Duration {
	if s.Visit.Due.IsZero() {
		return 0
	}

	// A visit's timer leaves out the time that was used before. Add that back, unless it belongs to an earlier row.
	opening := s.row.Spans[0].Visit.balance
	spent := s.Visit.balance.Spent() - min(opening.Used, opening.Allowed)
	return time.Duration(spent)*time.Minute + s.givenByTimer()
}

// givenByTimer returns the working time that the step timer allowed for the whole visit, as of s.
func (s *Span) givenByTimer() time.Duration {
	for _, granted := range s.Visit.extensions {
		if s.From.Before(whole(granted.at)) && s.Visit.total != nil && wasOverdueAt(s.Visit.total, granted.at) {
			return granted.allowedBefore
		}
	}
	return s.Visit.allowed
}

// wasOverdueAt reports whether the limit that total had just before the given time had run out by then.
func wasOverdueAt(total *sla.Timer, at time.Time) bool {
	due := total.Due
	if i := slices.IndexFunc(total.Past, func(limit sla.PastLimit) bool { return !limit.Stopped.Before(at) }); i >= 0 {
		due = total.Past[i].Due
	}
	return !due.IsZero() && at.After(due)
}

func isExtendedLate(limit *sla.PastLimit) bool { return limit.ExtendedBy != "" && limit.EndedLate() }

// splitAtLateExtensions cuts the spans wherever a late case was extended, so that one limit is in force in each.
func splitAtLateExtensions(spans []Span) []Span {
	for i := 0; i < len(spans); i++ {
		visit := spans[i].Visit
		if visit == nil || visit.total == nil {
			continue
		}

		var granted []time.Time
		for _, limit := range visit.total.Past {
			if isExtendedLate(&limit) {
				granted = append(granted, limit.Stopped)
			}
		}
		if len(granted) == 0 {
			continue
		}

		var parts []Span
		span := spans[i]
		for span.From, span.To = range split(span.From, span.To, granted) {
			parts = append(parts, span)
		}
		spans = slices.Replace(spans, i, i+1, parts...)
	}
	return spans
}
