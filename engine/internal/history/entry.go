package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// Entry is a journal entry together with its meaning for the case.
type Entry struct {
	*casefile.Entry
	// Before is the case just before the entry, without values, papers, children and counts.
	Before *casefile.Case
	// Machine is the version that Before is pinned to.
	Machine *procedure.Machine
	// DayCalendar is the calendar in force on the entry's day. It may have been corrected
	// since.
	DayCalendar *calendar.Calendar
	// Move is the procedure's definition of the move. It is nil for other kinds of entry.
	Move *procedure.Move
	// Refuted is set if a later entry lifts this one.
	Refuted bool
	// Settles is set if no office owes work on the case from this entry on.
	Settles bool
	// Route is how the entry passed the case on.
	Route Route
	// HasFacts is set if the entry brings a paper or a field value, or comes from the
	// applicant. A reason is not a fact, nor is a value that accompanies a return.
	HasFacts bool
	// IsProgress is set if the entry brings facts, a child's answer, a state that the case
	// has never been in, or work that needs no paper. Granting more time is not progress. A
	// case that circulates without progress has merely been passed around.
	IsProgress bool
}

// Route is how a case gets from one holder to the next.
type Route uint8

// The routes.
const (
	// Designed is the opening, or a move that the procedure regards as progress.
	Designed Route = iota
	// SentBack is a move marked sends_back.
	SentBack
	// Forwarded is a forward to another unit.
	Forwarded
	// Corrected is a move marked sends_back out of a review state, where one person checks
	// another's work (not_by, the four-eyes principle).
	Corrected
	// Relieved means that the district took this work away from the unit, as when units are
	// abolished overnight. The case leaves by the reorganisation itself or by a forward;
	// nobody passed the buck.
	Relieved
)

// IsDetour reports whether the case was passed on or back without advancing.
func (r Route) IsDetour() bool { return r.IsDeflection() || r == Corrected }

// IsDeflection reports whether the case was passed on or back by somebody who should
// have worked on it.
func (r Route) IsDeflection() bool { return r == SentBack || r == Forwarded }

// IsReturn reports whether the move is marked sends_back.
func (r Route) IsReturn() bool { return r == SentBack || r == Corrected }

// IsArrival reports whether the entry begins a visit or brings the case to another
// holder.
func (e *Entry) IsArrival() bool {
	was, is := &e.Before.Holder, &e.Holder
	return e.Kind.ChangesState() || e.Kind == casefile.Reopened || is.Unit != was.Unit || is.Officer != was.Officer
}

// IsReturnToWait reports whether the entry takes the case back to where a child's false ending had reached it.
func (e *Entry) IsReturnToWait() bool {
	return e.Kind == casefile.Reopened && e.Child.ID != "" && e.Actor != casefile.Parent
}

// IsActivity reports whether the entry shows that the case is not forgotten: it is an
// arrival, or an officer made it. A correction does not show that.
func (e *Entry) IsActivity() bool {
	return e.ByOfficer() && !e.Kind.IsAnnotation() && !e.Kind.IsCorrection() || e.IsArrival()
}

// ChangesTurn reports whether the turn passes between the applicant and the office
// within a state: the requested papers are complete, or were handed back.
func (e *Entry) ChangesTurn() bool {
	return e.Kind == casefile.Supplied || e.Kind == casefile.HandedBack
}

// RequestsSupplement reports whether the entry asks the applicant for papers.
func (e *Entry) RequestsSupplement() bool {
	return slices.Contains(e.Issued, procedure.SupplementRequest)
}

// isReview reports whether the purpose of a state is to check the work of others.
func isReview(s *procedure.State) bool {
	return slices.ContainsFunc(s.Moves, func(m *procedure.Move) bool { return len(m.NotBy) > 0 })
}

// classify fills in the meaning of an entry that has not been applied yet.
func (h *History) classify(e *Entry) {
	if e.Kind.IsAnnotation() || e.Kind.IsCorrection() {
		return
	}
	byApplicant := e.Actor == casefile.Applicant || e.For == casefile.Applicant
	e.Move = h.moveOf(e)
	e.HasFacts = len(e.Documents) > 0
	switch e.Kind {
	case casefile.Opened, casefile.ChildEnded:
		e.IsProgress = true
	case casefile.Forwarded:
		e.Route = Forwarded
		if c := h.Case; !slices.Contains(h.Register.Organisation().At(e.At).BoundUnits(c.Procedure, c.Holder.Role), c.Holder.Unit) {
			e.Route = Relieved
		}
	case casefile.Reorganised, casefile.Recomputed:
		e.Route = Relieved
	case casefile.Stayed:
		e.HasFacts = e.HasFacts || byApplicant || len(e.Data) > 0
		e.IsProgress = len(e.TimerChanges) == 0
	case casefile.Observed: // an observer cannot know why the case moved
		e.Route, e.HasFacts = Forwarded, e.HasFacts || byApplicant
		if e.Handover.ReturnNumber > 0 {
			e.Route = SentBack
		}
	case casefile.Moved:
		returns := false
		if e.Move != nil {
			e.Route, returns = routeOf(h.Machine.State(h.Case.State), e.Move, e.Branch)
		}
		e.HasFacts = e.HasFacts || byApplicant || !returns && len(e.Data) > 0
		e.IsProgress = !returns && !slices.ContainsFunc(h.Case.StateCounts, func(t casefile.Tally) bool { return t.Name == e.To })
	}
	e.IsProgress = e.IsProgress || e.HasFacts
}

func (h *History) moveOf(e *Entry) *procedure.Move {
	if h.Machine == nil {
		return nil
	}
	if e.Kind == casefile.Opened {
		return h.Machine.Open
	}
	if s := h.Machine.State(h.Case.State); s != nil {
		return s.Move(e.Event)
	}
	return nil
}

// routeOf returns the route of a move's branch. returns is true if any branch of the
// move sends back, even if the one taken does not (as on a third return).
func routeOf(state *procedure.State, m *procedure.Move, branch int) (r Route, returns bool) {
	returns = slices.ContainsFunc(m.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	switch {
	case !m.Branches[max(branch, 1)-1].SendsBack:
		return Designed, returns
	case isReview(state):
		return Corrected, true
	}
	return SentBack, true
}

// IsOverdue reports whether the entry records that an office is late and has not been
// refuted.
func (e *Entry) IsOverdue() bool {
	return e.Kind == casefile.Expired && e.Deadline.Class == casefile.Overdue && !e.Refuted
}

// Level is the granularity at which holders are distinguished.
type Level int

// The levels.
const (
	Officers Level = iota
	Units
	Divisions
	NumLevels // the number of levels
)

// HoldingPeriod is a period in which one officer, unit or division had a case. It ends where the
// next hold begins.
type HoldingPeriod struct {
	// Seq is the entry that began the holding period, At the instant at which that entry took effect.
	Seq int64
	At  time.Time
	// Holder is the id of the officer, unit or division. Unit is the holding unit, and
	// UnitLevel its level in the administration, such as "commune".
	Holder, Unit, UnitLevel string
	// Route is how the case arrived. HandoverSeq is the entry that handed it over. It equals
	// Seq except for an officer who took the case from the unit's pool.
	Route       Route
	HandoverSeq int64
	// Return is the number of this return between two units as casefile counts it, or 0 if
	// the handover is not a return.
	Return int
	// ProgressSeq is the last entry with progress, up to and including Seq.
	ProgressSeq int64
}

// handover is the entry that brought a case to a unit, and its route.
type handover struct {
	seq   int64
	route Route
}

// trackHolders updates HoldingPeriods for an entry that has not been applied yet.
func (h *History) trackHolders(e *Entry) {
	if e.IsProgress {
		h.progressSeq = e.Seq
	}
	if e.TakenFrom != "" && e.HeldBy != "" {
		h.beginTakeOver(e)
	}
	if e.IsArrival() {
		h.beginHoldingPeriods(e)
	}
	// A case that stays with the officer who moved it was handed to nobody, so its next officer gets it by that move.
	staysWithMover := e.Holder.Returned && e.Holder.Officer == e.HeldBy
	isHandover := e.Kind.ChangesState() || e.Kind == casefile.Forwarded
	switch {
	case isHandover && (e.Holder.Officer == "" || staysWithMover):
		h.pool = handover{e.Seq, e.Route}
	case isHandover || e.Holder.IsLocked():
		h.pool = handover{}
	}
}

// beginTakeOver begins the holding period of an officer who moves a colleague's returned case, as if they had claimed it first.
// The move is then theirs, and not the colleague's.
func (h *History) beginTakeOver(e *Entry) {
	was := &e.Before.Holder
	x := HoldingPeriod{Seq: e.Seq, At: e.EffectiveAt(), Holder: e.HeldBy, Unit: was.Unit, UnitLevel: was.Level, HandoverSeq: e.Seq, ProgressSeq: h.progressSeq}
	if h.pool.seq > 0 {
		x.Route, x.HandoverSeq = h.pool.route, h.pool.seq
	}
	h.HoldingPeriods[Officers] = append(h.HoldingPeriods[Officers], x)
}

// beginHoldingPeriods begins a holding period at each level at which the entry names a new holder.
func (h *History) beginHoldingPeriods(e *Entry) {
	x := HoldingPeriod{
		Seq: e.Seq, At: e.EffectiveAt(), Unit: e.Holder.Unit, UnitLevel: e.Holder.Level,
		Route: e.Route, HandoverSeq: e.Seq, Return: e.Handover.ReturnNumber, ProgressSeq: h.progressSeq,
	}
	for l, holder := range [NumLevels]string{e.Holder.Officer, e.Holder.Unit, e.Holder.Division} {
		periods := h.HoldingPeriods[l]
		if holder == "" || len(periods) > 0 && periods[len(periods)-1].Holder == holder {
			continue
		}
		next := x
		if next.Holder = holder; Level(l) == Officers {
			next.Return = 0
			isDirect := e.Kind == casefile.Moved || e.Kind == casefile.Forwarded // the case skips the pool
			if h.pool.seq > 0 && !isDirect {
				next.Route, next.HandoverSeq = h.pool.route, h.pool.seq
			}
		}
		h.HoldingPeriods[l] = append(periods, next)
	}
}
