package finding

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
)

// span is the period between two consecutive entries of some kind.
type span struct {
	from  *history.Entry
	to    *history.Entry // nil while the span lasts
	end   time.Time
	state *casefile.Case // the case at the end of the span
}

// eachSpan calls visit for the span from each entry that isBoundary accepts to the next, and for the last span if the
// case is open. It leaves out the spans that end among the skipped entries.
func (s *search) eachSpan(isBoundary func(*history.Entry) bool, visit func(span)) {
	// The first span that matters may have begun among the skipped entries.
	first := max(0, int(s.skip)-1)
	for first > 0 && !isBoundary(&s.Entries[first]) {
		first--
	}

	var from *history.Entry
	for i := first; i < len(s.Entries); i++ {
		e := &s.Entries[i]
		if !isBoundary(e) {
			continue
		}
		if from != nil {
			visit(span{from: from, to: e, end: e.At, state: e.Before})
		}
		from = e
	}

	if from != nil && !s.Case.Ended() {
		visit(span{from: from, end: s.Until, state: s.Case})
	}
}

// longSpan returns a finding, with its At, if a span lasts as long as a limit and beyond allowedUntil.
// The finding is renewed each time the span has doubled, so that a case left alone for
// months is not forgotten, and once more by the entry that ends it. Only the last
// version stands. Time in which the desk was vacant does not count.
func (s *search) longSpan(
	period span, limit calendar.Limit, allowedUntil time.Time, pauses []calendar.Pause,
) (Finding, bool) {
	from := period.from.EffectiveAt()
	allowedUntil = calendar.Later(allowedUntil, period.from.At) // a finding cannot precede its proof
	// A vacancy can only postpone the expiry, so a span that is too short without vacancies needs no lookup of them.
	if !s.hasCome(allowedUntil, &period) || s.expiry(limit, from, &period, pauses).IsZero() {
		return Finding{}, false
	}

	pauses = joinPauses(pauses, s.spanVacancies(&period, from))
	first, last := s.doublingExpiries(limit, from, &period, pauses)
	if first.IsZero() {
		return Finding{}, false
	}

	renewed := calendar.Later(last, allowedUntil)
	f := Finding{
		Cites:   []int64{period.from.Seq},
		At:      renewed,
		Since:   calendar.Later(first, allowedUntil),
		From:    from,
		To:      renewed,
		Parties: []Party{s.idleParty(&period, limit, from, pauses)},
	}
	if period.to != nil {
		f.Cites = append(f.Cites, period.to.Seq)
		f.At = period.to.At
		f.To = period.to.EffectiveAt()
	}

	// An officer does not answer for days of leave.
	if officer := f.Parties[0].Officer; officer != "" {
		pauses = joinPauses(pauses, s.Register.Organisation().Absences(officer, f.From, f.To))
	}
	f.Lost = runningTime(s.Calendar, f.From, f.To, pauses)
	return f, true
}

// doublingExpiries doubles a limit for as long as it expires within a span. It returns the first and the last
// [search.expiry], which are zero if the limit itself does not expire.
func (s *search) doublingExpiries(
	limit calendar.Limit, from time.Time, period *span, pauses []calendar.Pause,
) (first, last time.Time) {
	for {
		expires := s.expiry(limit, from, period, pauses)
		if expires.IsZero() {
			return first, last
		}

		if first.IsZero() {
			first = expires
		}
		last = expires
		limit.N *= 2
	}
}

// spanVacancies returns the periods of a span, since an instant, in which nobody
// in the holding unit could work on the case.
func (s *search) spanVacancies(x *span, since time.Time) []calendar.Pause {
	h := &x.state.Holder
	return s.Register.Organisation().Vacancies(h.Unit, h.Role, since, x.end, s.Case.Askers...)
}

// idleParty returns the unit that left a case alone for as long as a limit. Its officer
// is named only if they were present for that long.
func (s *search) idleParty(period *span, limit calendar.Limit, since time.Time, pauses []calendar.Pause) Party {
	party := period.holder()
	absences := s.Register.Organisation().Absences(party.Officer, since, period.end)
	if len(absences) > 0 && s.expiry(limit, since, period, joinPauses(pauses, absences)).IsZero() {
		party.Officer = ""
	}
	return party
}

// holder returns the holder at the end of the span.
func (x *span) holder() Party {
	return Party{Part: Held, Unit: x.state.Holder.Unit, Officer: x.state.Holder.Officer}
}

// pauses returns the periods in which the holder owed nothing. Once the awaited documents
// are complete, the visit's limit stays paused but the holder's time runs.
func (x *span) pauses() []calendar.Pause {
	pauses := x.state.Visit.Pauses
	if x.state.Supplied && x.state.Visit.Paused() {
		return pauses[:len(pauses)-1]
	}
	return pauses
}

// isTouch reports whether an entry shows that the case is not forgotten.
func isTouch(e *history.Entry) bool { return e.IsActivity() || e.ChangesTurn() }

// allowedUntil returns when the step's limit expires, or zero if it has none. If it runs out at a
// vacant desk, the holder keeps what was left of it when the vacancy began.
func (s *search) allowedUntil(period *span) time.Time {
	machine := s.Machine
	if period.to != nil {
		machine = period.to.Machine // the case may have migrated since
	}

	due := s.answerableFrom(machine, period.state)
	if due.IsZero() {
		return time.Time{}
	}

	if due.Before(period.end) {
		due = s.dueAfterVacancy(period, due)
	}
	return due.Add(calendar.Tick)
}

// dueAfterVacancy postpones a due date that falls in a vacancy. The time that was left when the vacancy began counts
// from its end. Any other due date is returned as it is.
func (s *search) dueAfterVacancy(period *span, due time.Time) time.Time {
	for _, vacancy := range s.spanVacancies(period, period.state.Visit.Started) {
		containsDue := vacancy.From.Before(due) && !vacancy.To.Before(due)
		if !containsDue {
			continue
		}

		minutesLeft := int64(s.Calendar.Between(vacancy.From, due) / time.Minute)
		left := calendar.Limit{N: max(1, minutesLeft), Unit: calendar.WorkingMinute}
		if later, _, err := s.Calendar.Due(left, vacancy.To, nil); err == nil {
			return later
		}
	}
	return due
}
