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

// eachSpan calls look for the span from each entry that isBoundary accepts to the next,
// and for the last span if the case is open.
func (s *search) eachSpan(isBoundary func(*history.Entry) bool, look func(x span)) {
	var x span
	first := max(0, int(s.skip)-1)
	for first > 0 && !isBoundary(&s.Entries[first]) {
		first--
	}
	for i := first; i < len(s.Entries); i++ {
		if e := &s.Entries[i]; isBoundary(e) {
			if x.from != nil {
				x.to = e
				x.end = e.At
				x.state = e.Before
				look(x)
			}
			x = span{from: e}
		}
	}
	if x.from != nil && !s.Case.Ended() {
		x.end, x.state = s.Until, s.Case
		look(x)
	}
}

// longSpan returns a finding, with its At, if a span lasts as long as the limit l and beyond allowedUntil.
// The finding is renewed each time the span has doubled, so that a case left alone for
// months is not forgotten, and once more by the entry that ends it. Only the last
// version stands. Time in which the desk was vacant does not count.
func (s *search) longSpan(x span, l calendar.Limit, allowedUntil time.Time, pauses []calendar.Pause) (Finding, bool) {
	from := x.from.EffectiveAt()
	since := time.Time{}
	at := time.Time{}
	after := l
	allowedUntil = calendar.Later(allowedUntil, x.from.At) // a finding cannot precede its proof
	if !s.hasCome(allowedUntil, &x) || s.expiry(l, from, &x, pauses).IsZero() {
		return Finding{}, false
	}
	pauses = joinPauses(pauses, s.spanVacancies(&x, from))
	for {
		expires := s.expiry(l, from, &x, pauses)
		if expires.IsZero() {
			break
		}
		if at = calendar.Later(expires, allowedUntil); since.IsZero() {
			since = at
		}
		l.N *= 2
	}
	if at.IsZero() {
		return Finding{}, false
	}
	f := Finding{Cites: []int64{x.from.Seq}, At: at, Since: since, From: from, To: at, Parties: []Party{s.idleParty(&x, after, from, pauses)}}
	if x.to != nil {
		f.Cites = append(f.Cites, x.to.Seq)
		f.At = x.to.At
		f.To = x.to.EffectiveAt()
	}
	if officer := f.Parties[0].Officer; officer != "" { // who does not answer for days of leave
		pauses = joinPauses(pauses, s.Register.Organisation().Absences(officer, f.From, f.To))
	}
	f.Lost = runningTime(s.Calendar, f.From, f.To, pauses)
	return f, true
}

// spanVacancies returns the periods of a span, since an instant, in which nobody
// in the holding unit could work on the case.
func (s *search) spanVacancies(x *span, since time.Time) []calendar.Pause {
	h := &x.state.Holder
	return s.Register.Organisation().Vacancies(h.Unit, h.Role, since, x.end, s.Case.Askers...)
}

// idleParty returns the unit that left a case alone for as long as a limit. Its officer
// is named only if they were present for that long.
func (s *search) idleParty(x *span, l calendar.Limit, since time.Time, pauses []calendar.Pause) Party {
	p := x.holder()
	away := s.Register.Organisation().Absences(p.Officer, since, x.end)
	if len(away) > 0 && s.expiry(l, since, x, joinPauses(pauses, away)).IsZero() {
		p.Officer = ""
	}
	return p
}

// holder returns the holder at the end of the span.
func (x *span) holder() Party {
	return Party{Part: Held, Unit: x.state.Holder.Unit, Officer: x.state.Holder.Officer}
}

// pauses returns the periods in which the holder owed nothing. Once the awaited papers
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
func (s *search) allowedUntil(x *span) time.Time {
	m := s.Machine
	if x.to != nil {
		m = x.to.Machine
	}
	due := s.answerableFrom(m, x.state)
	if due.IsZero() {
		return time.Time{}
	}
	if due.Before(x.end) {
		for _, v := range s.spanVacancies(x, x.state.Visit.Started) {
			if v.From.Before(due) && !v.To.Before(due) {
				left := calendar.Limit{N: max(1, int64(s.Calendar.Between(v.From, due)/time.Minute)), Unit: calendar.WorkingMinute}
				if later, _, err := s.Calendar.Due(left, v.To, nil); err == nil {
					return later.Add(calendar.Tick)
				}
			}
		}
	}
	return due.Add(calendar.Tick)
}
