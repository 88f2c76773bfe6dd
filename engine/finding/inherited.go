package finding

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// Inherited is lateness that arose before an open case came to its present holder, who answers
// only for their own time.
type Inherited struct {
	// From is the party that is responsible for the delay.
	From Party
	// Due is the due date that was missed. Received is when the present holder got the case, which
	// may be shortly before Due.
	Due, Received time.Time
	// IsHolderLate reports that the present holder has overrun the limit of their step too.
	IsHolderLate bool
}

// InheritedLateness returns where an open case became late. It is nil if the case is not late,
// or if the lateness is its present holder's own.
func InheritedLateness(h *History) *Inherited {
	s := search{History: h}
	clock, step := s.missedLimits()
	if clock == nil && step == nil {
		return nil
	}
	if clock != nil && s.wasLateInBacklog(clock) {
		return nil
	}
	came := s.lastHandover()
	missed := cmp.Or(clock, step)
	d := s.delayOf(missed)
	if d.unit == "" || s.isPresentHolder(d, came) {
		return nil
	}
	x := Inherited{From: d.party(), Due: missed.Deadline.Due, Received: came.EffectiveAt()}
	if d.isExcused {
		x.From.Officer = ""
	}
	x.IsHolderLate = step != nil && s.isPresentHolder(s.delayOf(step), came)
	return &x
}

// missedLimits returns the entries that record the first expiry of a clock that still runs, and
// the expiry of the current step. Either may be nil.
func (s *search) missedLimits() (clock, step *history.Entry) {
	if s.Case.Ended() {
		return nil, nil
	}
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.IsOverdue() {
			continue
		}
		switch t := s.Case.Timer(e.Deadline.Timer); {
		case !t.Expired:
		case e.Deadline.Timer == procedure.VisitClock:
			if e.Before.Visits == s.Case.Visits {
				step = e
			}
		case clock == nil && t.Active && t.Run == e.Deadline.Run:
			clock = e
		}
	}
	return clock, step
}

// lastHandover returns the entry that gave the case to its present holder. A claim is none: the
// officer could have taken the case ever since it came to their unit.
func (s *search) lastHandover() *history.Entry {
	for i := len(s.Entries) - 1; i > 0; i-- {
		e := &s.Entries[i]
		was, is := &e.Before.Holder, &e.Holder
		isTaken := !was.IsLocked() && !e.Assigns() && (was.Officer == "" || e.Kind == casefile.Claimed)
		isGivenToOfficer := is.Officer != was.Officer && !isTaken
		if is.Unit != was.Unit || is.Role != was.Role || isGivenToOfficer {
			return e
		}
	}
	return &s.Entries[0]
}

// isPresentHolder reports whether the party that is responsible for a delay is the holder to whom came gave the case.
// An officer is not their unit if they were assigned the case or have another role in it.
func (s *search) isPresentHolder(d delay, came *history.Entry) bool {
	h := &s.Case.Holder
	if officer := d.party().Officer; officer != "" {
		return officer == h.Officer
	}
	return d.unit == h.Unit && d.role == h.Role && !came.Assigns()
}
