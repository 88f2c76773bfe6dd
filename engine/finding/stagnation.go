package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
)

// span is a time in which nothing of a kind happened to a case.
type span struct {
	from  *history.Entry
	to    *history.Entry // that ended it; nil while it lasts
	end   time.Time
	state *casefile.Case // as it stood at the end
}

// eachSpan are the times from each entry of a kind to the next.
func (s *search) eachSpan(kind func(*history.Entry) bool, look func(x span)) {
	var x span
	for i := range s.Entries {
		if e := &s.Entries[i]; kind(e) {
			if x.from != nil {
				x.to, x.end, x.state = e, e.At, e.Before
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

// reportIfLong finds a stretch that is as long as a limit, and longer than its holder may
// take anyway. It is said when that is so, again each time it has lasted twice as
// long, and once more by the entry that ends it, which proves how long it was: what
// is said last stands. So a case that is left alone for months is not forgotten. Time
// in which nobody there could work on it does not count.
func (s *search) reportIfLong(x span, l calendar.Limit, may time.Time, pauses []calendar.Pause) {
	from, since, at, after := x.from.EffectiveAt(), time.Time{}, time.Time{}, l
	if s.expiry(l, from, x.end, pauses).IsZero() {
		return
	}
	pauses = s.withVacancies(&x, from, pauses)
	may = later(may, x.from.At) // nothing is true before its proof is written
	for full := s.expiry(l, from, x.end, pauses); !full.IsZero() && !later(full, may).After(x.end); full = s.expiry(l, from, x.end, pauses) {
		if at = later(full, may); since.IsZero() {
			since = at
		}
		l.N *= 2
	}
	if at.IsZero() {
		return
	}
	f := Finding{Cites: []int64{x.from.Seq}, Since: since, From: from, To: at, Parties: []Party{s.idleParty(&x, after, from, pauses)}}
	if x.to != nil {
		f.To = x.to.EffectiveAt()
	}
	f.Lost = runningTime(s.Calendar, f.From, f.To, pauses)
	if x.to != nil {
		s.reportOngoing(x.to, f)
		return
	}
	s.supersede(&f)
	s.add(at, f)
}

// withVacancies adds to the pauses of a stretch the times since an instant in which nobody of
// the holding unit could work on the case.
func (s *search) withVacancies(x *span, since time.Time, pauses []calendar.Pause) []calendar.Pause {
	h := &x.state.Holder
	return joinPauses(pauses, s.Register.Organisation().Vacancies(h.Unit, h.Role, since, x.end))
}

// idleParty is who left a case alone since an instant for as long as a limit: a unit, and its
// officer if they were there for so long.
func (s *search) idleParty(x *span, l calendar.Limit, since time.Time, pauses []calendar.Pause) Party {
	p := x.holder()
	away := s.Register.Organisation().Absences(p.Officer, since, x.end)
	if len(away) > 0 && s.expiry(l, since, x.end, joinPauses(pauses, away)).IsZero() {
		p.Officer = ""
	}
	return p
}

// holder had the case at the end of a stretch.
func (x *span) holder() Party {
	return Party{Part: Held, Unit: x.state.Holder.Unit, Officer: x.state.Holder.Officer}
}

// pauses are the pauses in which the holder owed nothing. Once the papers are there
// that the visit waited for, its limit stands still, but not the holder's time.
func (x *span) pauses() []calendar.Pause {
	pauses := x.state.Visit.Pauses
	if x.state.Supplied && x.state.Visit.Paused() {
		return pauses[:len(pauses)-1]
	}
	return pauses
}

// isTouch reports whether the case is not forgotten at an entry.
func isTouch(e *history.Entry) bool { return e.IsActivity() || e.ChangesTurn() }

// allowedUntil is up to when the holder keeps to the limit of the step.
func (x *span) allowedUntil() time.Time {
	if x.state.Visit.Due.IsZero() {
		return time.Time{}
	}
	return x.state.Visit.Due.Add(calendar.Tick)
}

// idle: the holder owes work and for a time has not laid a hand on the case,
// though the step's own limit has passed as well (literature: no event for
// longer than a threshold, in business time). What is lost is the whole
// stillness. Waiting and suspended time does not count, and each holder starts
// afresh. It cannot know of work that leaves no entry, nor whether a remark was
// more than a way to look busy.
type idle struct{ after calendar.Limit }

func (d idle) find(s *search) {
	s.eachSpan(isTouch, func(x span) {
		if isWorkOwed(x.state) && !x.followsSupply() {
			s.reportIfLong(x, d.after, x.allowedUntil(), x.pauses())
		}
	})
}

// answeredUntouched: the papers that a case waited for are all there, and for a time nobody
// of the unit that has it since then has looked at them: the clock runs on for the
// applicant, who has done their part. Who takes the case on has looked; after that
// idle counts. It cannot know whether the papers lie in another system's inbox.
type answeredUntouched struct{ after calendar.Limit }

func (d answeredUntouched) find(s *search) {
	s.eachSpan(isTouch, func(x span) {
		if x.followsSupply() {
			s.reportIfLong(x, d.after, time.Time{}, x.pauses())
		}
	})
}

// followsSupply reports whether a stretch began with the last paper asked for.
func (x *span) followsSupply() bool { return x.from.Kind == casefile.Supplied && !x.state.Ended() }

// unclaimed: a unit has the case, and for a time nobody in it, though there are
// several who could. That is its head's business, not that of whoever is named in
// the end, and the step's limit is no excuse: naming somebody is the first thing
// to do. A committee names its secretary. It cannot know who was told by word of
// mouth.
type unclaimed struct{ after calendar.Limit }

func (d unclaimed) find(s *search) {
	came := func(e *history.Entry) bool { return e.IsArrival() || e.ChangesTurn() }
	s.eachSpan(came, func(x span) {
		if h := &x.state.Holder; !x.followsSupply() && !x.state.Ended() && x.state.Wait == "" && h.Officer == "" && s.countEligible(h, x.end.Add(-calendar.Tick)) > 1 {
			s.reportIfLong(x, d.after, time.Time{}, x.pauses())
		}
	})
}

// countEligible is how many officers of a unit could take a case, as it was manned at an
// instant.
func (s *search) countEligible(h *casefile.Holder, at time.Time) (n int) {
	if u := s.Register.Organisation().At(at).Unit(h.Unit); u != nil {
		for i := range u.Officers {
			if slices.Contains(u.Officers[i].Roles, h.Role) {
				n++
			}
		}
	}
	return n
}

// warningIgnored: a warning was given, and for a time the holder did nothing at
// all, not even take the case, though the step's own limit has passed as well.
// It is said once until somebody acts. It cannot know who read the warning.
type warningIgnored struct{ after calendar.Limit }

func (d warningIgnored) find(s *search) {
	s.eachSpan(isTouch, func(x span) {
		for i := x.from.Seq; i < int64(len(s.Entries)) && &s.Entries[i] != x.to; i++ {
			warned := &s.Entries[i]
			if warned.Kind != casefile.Warned || warned.Refuted || warned.Before.Wait != "" {
				continue
			}
			pauses := s.withVacancies(&x, warned.At, x.pauses())
			full := s.expiry(d.after, warned.At, x.end, pauses)
			if at := later(full, x.allowedUntil()); !full.IsZero() && !at.After(x.end) && isWorkOwed(x.state) {
				s.add(at, Finding{
					Cites: []int64{warned.Seq}, From: warned.At, To: at, Parties: []Party{s.idleParty(&x, d.after, warned.At, pauses)},
					Lost: runningTime(s.Calendar, warned.At, at, pauses),
				})
			}
			return
		}
	})
}

// parkedClock: an office made a clock stand still when it was nearly out, made
// the case rest again and again, or lets it rest without end (one-stop systems:
// "dừng xử lý" minutes before due; literature: clock stopping misuse). One early
// stop is lawful, and so is one that ends at the procedure's own limit. Waiting
// for the applicant is none: other indicators look at requests for papers. A unit
// that got the case with the clock nearly out has to do then what it has to do. It
// cannot know whether the ground was good.
type parkedClock struct {
	left, times int
	longest     calendar.Limit
}

func (d parkedClock) find(s *search) {
	var stops []int64
	for i := range s.Entries {
		e := &s.Entries[i]
		rests := e.Kind == casefile.Suspended
		if !e.ByOfficer() || !rests && (e.Wait == "" || e.Wait == procedure.WaitsForApplicant) {
			continue
		}
		f := Finding{Count: 1, From: e.EffectiveAt(), Timer: d.stoppedClock(s, e), Parties: []Party{holder(Held, e)}}
		if rests {
			f.Count += len(stops)
		}
		if f.Count >= d.times {
			f.Cites = slices.Clone(stops)
		}
		if f.Timer != "" || f.Count >= d.times {
			s.report(e, f)
		}
		if rests {
			stops = append(stops, e.Seq)
		}
	}
	ends := func(e *history.Entry) bool {
		return e.Kind == casefile.Suspended || e.Kind == casefile.Resumed || e.IsArrival()
	}
	s.eachSpan(ends, func(x span) {
		if x.from.Kind == casefile.Suspended && x.from.ByOfficer() && x.state.Suspension.Due.IsZero() {
			s.reportIfLong(x, d.longest, time.Time{}, nil)
		}
	})
}

// stoppedClock is the clock that an entry makes stand still, nearly out since the
// holding unit has the case.
func (d parkedClock) stoppedClock(s *search, e *history.Entry) string {
	units := s.unitsBefore(e.Seq)
	if len(units) == 0 {
		return "" // it is being opened
	}
	came := units[len(units)-1].At
	for i := range e.TimerChanges {
		u := &e.TimerChanges[i]
		k := e.Before.Clock(u.Timer)
		if k != nil && !k.Expired && (u.Kind == casefile.TimerPause || u.Kind == casefile.TimerStop) &&
			isNearlyOut(e.DayCalendar, k, e.EffectiveAt(), d.left) && !isNearlyOut(e.DayCalendar, k, came, d.left) {
			return u.Timer
		}
	}
	return ""
}

// lateWithdrawal: an officer recorded that the applicant withdraws, with a clock
// nearly out: the case leaves the figures before it is late. The holder gained by
// it and answers, whoever typed it. What is said to be lost is the time that was
// left. It cannot know whether the applicant wished it; a withdrawal of their own
// hand is none, nor one once the case was late.
type lateWithdrawal struct{ left int }

func (d lateWithdrawal) find(s *search) {
	e := s.FinalEntry()
	if e == nil || e.Outcome != procedure.Withdrawn || !e.ByOfficer() {
		return
	}
	for i := range e.Before.Clocks {
		if k := &e.Before.Clocks[i]; !k.Expired && isNearlyOut(e.DayCalendar, k, e.EffectiveAt(), d.left) {
			s.report(e, Finding{From: e.EffectiveAt(), To: k.Due, Timer: k.Name, Parties: []Party{holder(Held, e)}})
			return
		}
	}
}
