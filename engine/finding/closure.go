package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
)

// addLiftings adds a case to the finding of each calendar correction that made it punctual after it had become overdue.
// One correction is one act, so it has one finding, which names whoever entered it. A closure that was recorded in
// advance lifts nothing. The survey cannot know when a closure was decided, only when it was recorded.
func (s *Survey) addLiftings(h *history.History) {
	isThisCase := func(c Citation) bool { return c.Case == h.Case.ID }
	for i := range h.Entries {
		e := &h.Entries[i]
		if !liftsLateness(h, e) {
			continue
		}
		f := s.closureFinding(h, e)
		if f == nil || slices.ContainsFunc(f.Cites, isThisCase) {
			continue
		}

		f.Count++
		f.Cites = append(f.Cites, Citation{Case: h.Case.ID, Seq: e.Seq})
		f.From = calendar.Sooner(f.From, e.Deadline.Due)
	}
}

// closureFinding returns the finding about the calendar correction that caused e, and starts one if needed. It returns
// nil if the framework does not look for moved due dates.
func (s *Survey) closureFinding(h *History, e *history.Entry) *OfficeFinding {
	// A correction is identified by when it was recorded, so the cases that it reaches share one finding.
	author, recorded := s.Register.CalendarAuthor(e.At)
	for _, f := range s.closures {
		if f.At.Equal(recorded) {
			return f
		}
	}

	framework := s.Register.Framework(e.Register)
	if framework == nil { // the register had no indicators by then, or this survey only counts cases
		return nil
	}
	indicator := framework.dueMovedIndicator()
	if indicator == nil {
		return nil
	}

	f := &OfficeFinding{
		Indicator:  indicator.ID,
		Framework:  framework.version,
		Parameters: indicator.Parameters,
		Condition:  liftedByCalendar,
		At:         recorded,
		To:         recorded,
		District:   h.Case.District,
		CasesOf:    h.Case.District,
		Unit:       h.UnitOfOfficer(author, recorded, ""),
		OtherActor: outsider(author),
	}
	// OtherActor is set for the operator or an officer of another district, who is then named only in the message.
	if f.OtherActor.IsZero() {
		f.Officer = author
	}

	s.closures = append(s.closures, f)
	return f
}

// dueMovedIndicator returns the first indicator that looks for moved due dates, or nil.
func (f *Framework) dueMovedIndicator() *Indicator {
	for _, c := range f.cases {
		if _, ok := c.detector.(dueMoved); ok {
			return c.indicator
		}
	}
	return nil
}

// liftsLateness reports whether a corrected calendar withdraws, with e, the overdue record of a declared timer, and the
// run is then no longer late.
func liftsLateness(h *history.History, e *history.Entry) bool {
	if e.Kind != casefile.Lifted || e.Deadline.Class != casefile.Overdue {
		return false
	}
	timer := e.Before.DeclaredTimer(e.Deadline.Timer)
	if timer == nil || wasLiftedBefore(h, e) {
		return false
	}

	isByRecount := slices.ContainsFunc(h.Recounts, func(r history.Recount) bool { return r.Lifted == e.Entry })
	if isByRecount {
		return !h.IsLate(timer.Name, e.Deadline.Run)
	}

	// A record is also lifted when a child's end is reported late, or a value is corrected.
	isCause := func(other history.Entry) bool { return other.Kind == casefile.Recomputed && other.At.Equal(e.At) }
	return timer.Due.After(e.EffectiveAt()) && slices.ContainsFunc(h.Entries[:e.Seq], isCause)
}

// wasLiftedBefore reports whether a recount had lifted the same record as e, before a reopening brought it back.
func wasLiftedBefore(h *history.History, e *history.Entry) bool {
	return slices.ContainsFunc(h.Recounts, func(r history.Recount) bool {
		return r.Lifted != nil && r.Lifted.Seq < e.Seq && r.Lifted.Deadline.Lifts == e.Deadline.Lifts
	})
}
