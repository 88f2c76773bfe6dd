package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
)

// addLiftings adds a case to the finding of each calendar correction that made it punctual after it had become overdue.
// One correction is one act, so it has one finding, which names whoever entered it. A closure that was recorded in advance
// lifts nothing. The survey cannot know when a closure was decided, only when it was recorded.
func (s *Survey) addLiftings(h *history.History) {
	for i := range h.Entries {
		e := &h.Entries[i]
		if !liftsLateness(h, e) {
			continue
		}
		f := s.closureFinding(h.Case.District, e)
		if f == nil || slices.ContainsFunc(f.Cites, func(c Citation) bool { return c.Case == h.Case.ID }) {
			continue
		}
		f.Count++
		f.Cites = append(f.Cites, Citation{h.Case.ID, e.Seq})
		f.From = calendar.Sooner(f.From, e.Deadline.Due)
	}
}

// closureFinding returns the finding about the calendar correction that caused e, and starts one if needed. It returns
// nil if the framework does not look for moved due dates.
func (s *Survey) closureFinding(district string, e *history.Entry) *OfficeFinding {
	by, at := s.Register.CalendarAuthor(e.At)
	for _, f := range s.closures {
		if f.At.Equal(at) {
			return f
		}
	}
	framework := s.Register.Framework(e.Register)
	if framework == nil {
		return nil
	}
	for _, c := range framework.cases {
		if _, ok := c.detector.(dueMoved); !ok {
			continue
		}
		f := &OfficeFinding{
			Indicator: c.indicator.ID, Framework: framework.version, Parameters: c.indicator.Parameters,
			Condition: liftedByCalendar, At: at, To: at, District: district, CasesOf: district, Unit: unitOfOfficer(s.Register, by, at, ""),
		}
		f.OtherActor = outsider(by)
		if f.OtherActor.IsZero() {
			f.Officer = by
		}
		s.closures = append(s.closures, f)
		return f
	}
	return nil
}

// liftsLateness reports whether a corrected calendar withdraws, with e, the overdue record of a case clock, and the run
// is then no longer late.
func liftsLateness(h *history.History, e *history.Entry) bool {
	if e.Kind != casefile.Lifted || e.Deadline.Class != casefile.Overdue {
		return false
	}
	t := e.Before.Clock(e.Deadline.Timer)
	if t == nil || wasLiftedBefore(h, e) {
		return false
	}
	if slices.ContainsFunc(h.Recounts, func(r history.Recount) bool { return r.Lifted == e.Entry }) {
		return !h.IsLate(t.Name, e.Deadline.Run)
	}
	// A record is also lifted when a child's end is reported late, or a value is corrected.
	isCause := func(x history.Entry) bool { return x.Kind == casefile.Recomputed && x.At.Equal(e.At) }
	return t.Due.After(e.EffectiveAt()) && slices.ContainsFunc(h.Entries[:e.Seq], isCause)
}

// wasLiftedBefore reports whether a recount had lifted the same record as e, before a reopening brought it back.
func wasLiftedBefore(h *history.History, e *history.Entry) bool {
	return slices.ContainsFunc(h.Recounts, func(r history.Recount) bool {
		return r.Lifted != nil && r.Lifted.Seq < e.Seq && r.Lifted.Deadline.Lifts == e.Deadline.Lifts
	})
}
