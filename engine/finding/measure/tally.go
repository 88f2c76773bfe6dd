package measure

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
)

// Tally says what became of some cases. For each due, Carried + New is the sum
// of its Course.
type Tally struct {
	Carried int `json:"carried"` // open when the period began
	New     int `json:"new"`
	// First, Due and Promised judge by the first due, the one in force, and the
	// one promised in an apology, where there is one.
	First    Outcomes `json:"first"`
	Due      Outcomes `json:"due"`
	Promised Outcomes `json:"promised"`
	// Requests are the settled cases by how often the applicant was asked for a
	// supplement: never, once, more often.
	Requests [3]int `json:"requests"`
	// Timely are those that the index of Decision 766 takes for being in time, as Progress
	// says.
	Timely int `json:"timely"`
	// Worked is the working time from receipt to result of all settled cases.
	Worked time.Duration `json:"worked"`
	// Ages are the working days since each open case was first received: one that
	// was given back and filed again is as old as it is.
	Ages []int `json:"-"`
}

// Outcomes is where cases stand by one of their dues.
type Outcomes struct {
	// Early, InTime and Late were settled. Whoever withdraws a case that is late
	// already leaves it late.
	Early  int `json:"early"`
	InTime int `json:"in_time"`
	Late   int `json:"late"`
	// Unlimited were settled without any clock, as those turned down at the desk.
	Unlimited int `json:"unlimited"`
	// Stopped ended without an answer, and not late: withdrawn, lapsed,
	// cancelled, passed to another authority.
	Stopped int `json:"stopped"`
	// Within and Overdue are open.
	Within  int `json:"within"`
	Overdue int `json:"overdue"`
}

// Received is how many cases there were to settle.
func (t *Tally) Received() int { return t.Carried + t.New }

func (t *Tally) add(f *caseCount, from, to time.Time) {
	c := f.Case
	if c.Opened.Before(from) {
		t.Carried++
	} else {
		t.New++
	}
	settled, due := !f.Settled.IsZero(), f.judge(dueInForce, to)
	t.Due.add(settled, isAnswered(c), due)
	if due != late && f.requests < 2 {
		t.Timely++
	}
	if settled && !isAnswered(c) { // how it stood when it was given up, it stands by every due
		t.First.add(settled, false, due)
		t.Promised.add(settled, false, due)
		return
	}
	t.First.add(settled, true, f.judge(firstDue, to))
	t.Promised.add(settled, true, f.judge(promisedDue, to))
	if settled {
		t.Requests[min(f.requests, 2)]++
		t.Worked += f.Calendar.Between(c.Opened, f.Settled)
	} else if days, err := f.Calendar.OpenDays(c.Received(), to); err == nil {
		t.Ages = append(t.Ages, days)
	}
}

// isAnswered reports whether a settled case was given what it asked for, or told
// why not. One that waits to be collected has its answer.
func isAnswered(c *casefile.Case) bool {
	return c.Outcome == "" || c.Outcome == procedure.Done || c.Outcome == procedure.Refused
}

// Settled is how many were settled under a time limit.
func (c *Outcomes) Settled() int { return c.Early + c.InTime + c.Late }

// Open is how many wait for an office, or for somebody on its behalf.
func (c *Outcomes) Open() int { return c.Within + c.Overdue }

func (x *Outcomes) add(settled, answered bool, v verdict) {
	switch {
	case !settled && v == late:
		x.Overdue++
	case !settled:
		x.Within++
	case v == late:
		x.Late++
	case !answered:
		x.Stopped++
	case v == early:
		x.Early++
	case v == inTime:
		x.InTime++
	default:
		x.Unlimited++
	}
}

// dueKind is one of the dues by which a case can be judged.
type dueKind uint8

const (
	firstDue dueKind = iota
	dueInForce
	promisedDue
)

// verdict says how a time that has passed stands to its limit.
type verdict uint8

const (
	unlimited verdict = iota // there was none
	early
	inTime
	late
)

// SettledAt is when a case that people brought was settled under a time limit, zero if it
// was not, and whether that was after the due in force: as Sum.Filed counts it in
// Course.Settled and Course.Late.
func SettledAt(h *history.History) (at time.Time, overdue bool) {
	if h.Case.Parent.Case != "" {
		return time.Time{}, false
	}
	f := caseCount{History: h}
	for i := range h.Entries {
		f.add(&h.Entries[i])
	}
	v := f.judge(dueInForce, h.Until)
	if v != late && (v == unlimited || !isAnswered(h.Case)) {
		return time.Time{}, false
	}
	return h.Settled, v == late && !h.Settled.IsZero()
}

// judge holds a case against its clocks: late when one of them ran out; early
// when those that ran to the end stopped on a date before their due.
func (f *caseCount) judge(by dueKind, now time.Time) verdict {
	v, last := unlimited, time.Time{}
	for i := range f.Case.Clocks {
		k := &f.Case.Clocks[i]
		at := now
		if !k.Active {
			at = k.Stopped
		}
		one := f.judgeClock(k, by, at)
		switch {
		case one == late:
			return late
		case one == unlimited || at.Before(last):
		case at.After(last):
			v, last = one, at
		default:
			v = max(v, one)
		}
	}
	return v
}

// judgeClock holds one clock, which ran until an instant, against one of its dues.
func (f *caseCount) judgeClock(k *casefile.Timer, by dueKind, at time.Time) verdict {
	switch {
	case by == firstDue:
		return judgeTimer(k, k.FirstDue, f.Calendar, at)
	case by == promisedDue && !k.Promised.IsZero():
		return judgeTimer(k, k.Promised, f.Calendar, at)
	case slices.Contains(f.overdue, k.Name):
		return late
	case k.Due.IsZero() && !k.FirstDue.IsZero(): // it ended while it stood still
		return inTime
	}
	return judgeTimer(k, k.Due, f.Calendar, at)
}

// judgeTimer holds an instant against a due of a timer. A limit in hours is kept
// early by any time left, one in days by a day.
func judgeTimer(k *casefile.Timer, due time.Time, cal *calendar.Calendar, at time.Time) verdict {
	switch kind := k.Limit.Unit.Kind(); {
	case due.IsZero():
		return unlimited
	case at.After(due):
		return late
	case kind == calendar.OpenMinutes || kind == calendar.Elapsed:
		if at.Before(due) {
			return early
		}
	case cal.DateOf(at) < cal.DateOf(due.Add(-calendar.Tick)): // 24:00 belongs to the date it ends
		return early
	}
	return inTime
}
