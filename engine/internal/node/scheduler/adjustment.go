package scheduler

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Adjustment is what a change of the register did to a case.
type Adjustment struct {
	District     string // whose log has the case
	Case, Number string
	From, To     casefile.Holder // equal if the holder stayed
	Dues         []MovedDue
	// Lifted are the time limits that the case had missed, and meets under the corrected calendar.
	Lifted         []MovedDue
	IsConfidential bool
	// Only a preview sets the rest. Leave is the new leave of the officer whom the case waits for,
	// and Blocked a move that nobody can make during it. IsVacant means that its unit loses the last
	// officer who may make one of its moves. Due is the case's next due then, or zero.
	Leave    *organisation.Leave
	Blocked  *procedure.Move
	IsVacant bool
	Due      time.Time
}

// MovedDue is a time limit that was counted again with another result.
type MovedDue struct {
	Clock    string    // or procedure.VisitClock
	Title    i18n.Text // empty for the visit
	From, To time.Time
}

// Adjustments returns what the register did to a case in those of its entries that are not before
// since. from held the case before the first entry.
func Adjustments(m *procedure.Machine, row *store.Row, from casefile.Holder, entries []casefile.Entry, since time.Time) (moved []Adjustment) {
	for i := range entries {
		e := &entries[i]
		if (e.Kind == casefile.Reorganised || e.Kind == casefile.Recomputed) && !e.At.Before(since) {
			a := Adjustment{District: row.District, Case: row.Case.String(), Number: row.Number.String(), From: from, To: e.Holder, Dues: movedDues(m, e)}
			a.Lifted = liftedDues(m, e, entries[i+1:])
			a.IsConfidential = m.Confidential
			if a.From != a.To || len(a.Dues)+len(a.Lifted) > 0 {
				moved = append(moved, a)
			}
		}
		from = e.Holder
	}
	return moved
}

// movedDues returns the dues of running timers that an entry moved from one instant to another.
func movedDues(m *procedure.Machine, e *casefile.Entry) (dues []MovedDue) {
	for _, t := range e.TimerChanges {
		if t.Kind != casefile.TimerRecompute || t.Due.Equal(t.OldDue) {
			continue
		}
		dues = append(dues, movedDue(m, &t))
	}
	return dues
}

// liftedDues returns the dues that an entry moved so far that the following entries lift their expiry, and do not
// record it again.
func liftedDues(m *procedure.Machine, e *casefile.Entry, following []casefile.Entry) (dues []MovedDue) {
	for _, t := range e.TimerChanges {
		isLifted := false
		for i := range following {
			x := &following[i]
			isOfRun := x.Deadline.Timer == t.Timer && (t.Kind != casefile.TimerRecount || x.Deadline.Run == t.Run)
			if !isOfRun || x.Deadline.Class != casefile.Overdue || !x.At.Equal(e.At) {
				continue
			}
			if t.Kind == casefile.TimerRecompute && isRecounted(e, &x.Deadline) {
				continue // the entry is about an earlier run
			}
			isLifted = x.Kind == casefile.Lifted
		}
		if isLifted {
			dues = append(dues, movedDue(m, &t))
		}
	}
	return dues
}

// isRecounted reports whether an entry recounts the finished run of a deadline.
func isRecounted(e *casefile.Entry, d *casefile.DeadlineEvent) bool {
	return slices.ContainsFunc(e.TimerChanges, func(t casefile.TimerChange) bool {
		return t.Kind == casefile.TimerRecount && t.Timer == d.Timer && t.Run == d.Run
	})
}

func movedDue(m *procedure.Machine, t *casefile.TimerChange) MovedDue {
	due := MovedDue{Clock: t.Timer, From: t.OldDue, To: t.Due}
	if k := m.Clock(t.Timer); k != nil {
		due.Title = k.Title
	}
	return due
}
