package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// WaitSuspended is the value of Status.Wait and Share.Wait while a case is suspended.
const WaitSuspended = "suspended"

// Ledger charges the time of one case to the holder of each moment. Call Step with every entry of
// the journal, in order. The zero value is ready for use.
type Ledger struct {
	spans []span
	wait  string // of the current state
}

// span is an interval [from, to) charged to one share. to is zero while it lasts.
type span struct {
	Share
	seq      int64 // the entry that began it
	from, to time.Time
}

// Share is the time for which one holder had the case: working on it or, if Wait is set,
// waiting. Work is working time in the case's calendar.
type Share struct {
	Unit    string
	Role    string
	Officer string
	Wait    string // procedure.WaitsFor, WaitSuspended or WaitParent
	Work    time.Duration
	Elapsed time.Duration
}

// Step adds the next entry. A move that took effect before its entry changes the holder at its
// effective time.
func (l *Ledger) Step(e *Entry) {
	if e.Kind == Moved && !e.Gap.Holder.IsZero() {
		l.cut(e.Gap.From)
		l.spans = append(l.spans, spanOf(&e.Gap, e.Seq))
	}
	wait := l.wait
	switch e.Kind {
	case TakenBack:
		l.takeBack(e)
		return
	case ReceivedEarlier:
		if !e.Gap.Holder.IsZero() {
			l.spans = slices.Insert(l.spans, 0, spanOf(&e.Gap, 0))
		}
		return
	case Reopened:
		l.cut(e.Gap.From)
		l.spans = append(l.spans, spanOf(&e.Gap, e.Seq))
		wait = string(e.Wait)
		l.wait = wait
		if e.Gap.Wait == WaitSuspended {
			wait = WaitSuspended
		}
	case Opened, Moved, Observed, Supplied, HandedBack:
		wait = string(e.Wait)
		l.wait = wait
	case Suspended:
		wait = WaitSuspended
	case Claimed, Released, Assigned, Forwarded, Resumed, Voided:
	case Recomputed, Reorganised: // these may also happen during a suspension
		if n := len(l.spans); n > 0 {
			wait = l.spans[n-1].Wait
		}
	default:
		return
	}
	at := e.EffectiveAt()
	l.cut(at)
	if h := e.Holder; !h.IsZero() {
		l.spans = append(l.spans, span{Share{Unit: h.Unit, Role: h.Role, Officer: h.Officer, Wait: wait}, e.Seq, at, time.Time{}})
	}
}

// cut ends the charged time at an instant. Spans begin later only if a reopened case turns out to
// have been supplied before them.
func (l *Ledger) cut(at time.Time) {
	n := len(l.spans)
	for n > 0 && l.spans[n-1].from.After(at) {
		n--
	}
	l.spans = l.spans[:n]
	if n > 0 && (l.spans[n-1].to.IsZero() || l.spans[n-1].to.After(at)) {
		l.spans[n-1].to = at
	}
}

func spanOf(g *Gap, seq int64) span {
	return span{Share{Unit: g.Holder.Unit, Role: g.Holder.Role, Officer: g.Holder.Officer, Wait: g.Wait}, seq, g.From, g.To}
}

// takeBack charges the time since a move as if it had not been made.
func (l *Ledger) takeBack(e *Entry) {
	n := len(l.spans)
	for ; n > 0 && l.spans[n-1].seq >= e.TakesBack; n-- {
		l.spans[n-1] = span{}
	}
	l.spans = l.spans[:n]
	if n > 0 {
		l.spans[n-1].to = time.Time{}
	}
	l.wait = string(e.Wait)
}

// Shares returns the time charged until the given time, sorted by unit, role, officer and wait. The
// Work of all shares adds up to exactly Total.
func (l *Ledger) Shares(cal *calendar.Calendar, until time.Time) []Share {
	return l.Between(cal, time.Time{}, until)
}

// Between is Shares for the interval [from, to). With a due date as from, it tells who held the
// case while it was late, and for how long.
func (l *Ledger) Between(cal *calendar.Calendar, from, to time.Time) []Share {
	var shares []Share
	for _, s := range l.spans {
		if !s.to.IsZero() && !s.to.After(from) {
			continue
		}
		s.from = calendar.Later(s.from, from)
		from, to := s.clip(to)
		s.Work, s.Elapsed = cal.Between(from, to), to.Sub(from)
		i, known := slices.BinarySearchFunc(shares, s.Share, compareShares)
		if !known {
			shares = slices.Insert(shares, i, Share{Unit: s.Unit, Role: s.Role, Officer: s.Officer, Wait: s.Wait})
		}
		shares[i].Work += s.Work
		shares[i].Elapsed += s.Elapsed
	}
	return shares
}

// Total returns the working time of the case until the given time or its end, whichever is earlier.
// It leaves out the time between an end and a later event, which an imported event log may have.
func (l *Ledger) Total(cal *calendar.Calendar, until time.Time) time.Duration {
	var total time.Duration
	for i := 0; i < len(l.spans); {
		from, to := l.spans[i].clip(until)
		for i++; i < len(l.spans) && l.spans[i].from.Equal(l.spans[i-1].to); i++ {
			_, to = l.spans[i].clip(until)
		}
		total += cal.Between(from, to)
	}
	return total
}

// clip returns the span's bounds, cut off at until.
func (s *span) clip(until time.Time) (from, to time.Time) {
	from, to = s.from, s.to
	if to.IsZero() || to.After(until) {
		to = until
	}
	if from.After(until) {
		from = until
	}
	return from, to
}

func compareShares(a, b Share) int {
	return cmp.Or(cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Role, b.Role), cmp.Compare(a.Officer, b.Officer), cmp.Compare(a.Wait, b.Wait))
}

// Account splits the working time of a case from the point of view of one unit or
// officer.
type Account struct {
	Worked  time.Duration // they held the case and had a duty
	Watched time.Duration // they held the case while it was waiting or suspended
	Others  time.Duration // somebody else held it
}

// AccountOf returns the account of a unit, an officer, or an officer in a unit; ""
// matches any. The parts add up to exactly the Work of all shares, so a unit can show
// every hour that was not its own.
func AccountOf(shares []Share, unit, officer string) (a Account) {
	for i := range shares {
		s := &shares[i]
		switch {
		case (unit != "" && s.Unit != unit) || (officer != "" && s.Officer != officer):
			a.Others += s.Work
		case s.Wait != "":
			a.Watched += s.Work
		default:
			a.Worked += s.Work
		}
	}
	return a
}
