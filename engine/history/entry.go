package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// Entry is an entry of the journal with what it meant for its case.
type Entry struct {
	*casefile.Entry
	// Before is the case as it stood before the entry, without values, papers,
	// children and counts.
	Before *casefile.Case
	// DayCalendar is the calendar of that day, which may have been corrected since.
	DayCalendar *calendar.Calendar
	// Move is what the procedure says of it, nil for anything but a move.
	Move *procedure.Move
	// Refuted: a later entry takes back what this one said.
	Refuted bool
	// Settles: no office owes work on the case from here on.
	Settles bool
	// Route is how the case went on by it.
	Route Route
	// HasFacts: a paper came, a fact with some progress, or the applicant. A reason is
	// no fact, nor is what comes with a return ("ask them").
	HasFacts bool
	// IsProgress: facts, the answer of a child, a state in which the case had never been,
	// or work that needs no paper. More time is none. A case that goes round without
	// news has only been passed.
	IsProgress bool
}

// Route is how a case gets from one holder to the next.
type Route uint8

// The ways.
const (
	// Designed: by a move that the procedure takes for progress, or the opening.
	Designed Route = iota
	// SentBack: by a move marked sends_back.
	SentBack
	// Forwarded: by a forward.
	Forwarded
	// Corrected: by a move marked sends_back too, but out of a state where the
	// procedure has one person look at the work of another (not_by): four eyes.
	Corrected
	// Relieved: from a unit that the district had relieved of this work, by the change
	// itself or by a forward, as when units are abolished overnight. Nobody passed
	// anything on.
	Relieved
)

// IsDetour reports whether the case was passed on or back, and brought no further.
func (w Route) IsDetour() bool { return w.IsDeflection() || w == Corrected }

// IsDeflection reports whether it was passed by somebody who was to work on it.
func (w Route) IsDeflection() bool { return w == SentBack || w == Forwarded }

// IsReturn reports whether a move marked sends_back was made.
func (w Route) IsReturn() bool { return w == SentBack || w == Corrected }

// IsArrival reports whether the entry begins a visit, or brings the case to another
// holder.
func (e *Entry) IsArrival() bool {
	was, is := &e.Before.Holder, &e.Holder
	return e.Kind.ChangesState() || is.Unit != was.Unit || is.Officer != was.Officer
}

// IsActivity reports whether the entry shows that the case is not forgotten: an
// officer made it, or it is an arrival.
func (e *Entry) IsActivity() bool { return e.ByOfficer() && !e.Kind.IsAnnotation() || e.IsArrival() }

// ChangesTurn reports whether, in the same state, the wait for the applicant's papers ends
// by the entry, or goes on: it is another's turn.
func (e *Entry) ChangesTurn() bool {
	return e.Kind == casefile.Supplied || e.Kind == casefile.HandedBack
}

// IsWork reports whether an officer did some of the work by it: brought the case
// further, or added something to it. Taking it, passing it on and remarks do not.
func (e *Entry) IsWork() bool {
	switch {
	case !e.ByOfficer():
		return false
	case e.Kind == casefile.Moved:
		return !e.Route.IsDetour() || len(e.Documents) > 0
	}
	return e.Kind == casefile.Opened || e.Kind == casefile.Stayed
}

// RequestsSupplement reports whether the entry asks the applicant for papers.
func (e *Entry) RequestsSupplement() bool {
	return slices.Contains(e.Issued, procedure.SupplementRequest)
}

// IsReview reports whether a state is there to look at what others did.
func IsReview(s *procedure.State) bool {
	return slices.ContainsFunc(s.Moves, func(m *procedure.Move) bool { return len(m.NotBy) > 0 })
}

// classify says what an entry means that is still to be applied.
func (h *History) classify(e *Entry) {
	if e.Kind.IsAnnotation() {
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
	case casefile.Observed: // why it moved, nobody knows who only looks at it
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

// routeOf is the way of a move. returns: the move is there to send back, though it
// may lead elsewhere the third time.
func routeOf(state *procedure.State, m *procedure.Move, branch int) (w Route, returns bool) {
	returns = slices.ContainsFunc(m.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	switch {
	case !m.Branches[max(branch, 1)-1].SendsBack:
		return Designed, returns
	case IsReview(state):
		return Corrected, true
	}
	return SentBack, true
}

// IsOverdue reports whether the entry says that an office is late, and that stands.
func (e *Entry) IsOverdue() bool {
	return e.Kind == casefile.Expired && e.Deadline.Class == casefile.Overdue && !e.Refuted
}

// Level says how holders are told apart.
type Level int

// The levels.
const (
	Officers Level = iota
	Units
	Divisions
	NumLevels // how many there are
)

// Hold is a time during which one officer, one unit or one division had a case. It
// ends where the next one begins.
type Hold struct {
	// Seq is the entry that began it, At the instant from which that holds.
	Seq int64
	At  time.Time
	// Holder is the id of the holder, Unit that of the unit or, of an officer, of
	// theirs. Rank is the unit's level in the administration, "commune".
	Holder, Unit, UnitLevel string
	// Route is how the case got here. By is the entry that handed it over: Seq, but
	// for an officer who took it from the pool of the unit.
	Route       Route
	HandoverSeq int64
	// Return is the number of this return between two units, as casefile counts
	// them; 0 when it is none.
	Return int
	// ProgressSeq is the last entry until then with which something new had come.
	ProgressSeq int64
	// Worked: something of substance was done here, before it was handed on.
	Worked bool
}

// handover is a handover.
type handover struct {
	seq   int64
	route Route
}

// trackHolders lines up who has the case after an entry that is still to be applied.
func (h *History) trackHolders(e *Entry) {
	if e.IsProgress {
		h.progressSeq = e.Seq
	}
	if n := len(h.Holds[Units]); n > 0 && e.IsWork() && e.Holder.Unit == h.Holds[Units][n-1].Holder {
		h.Holds[Units][n-1].Worked = true
	}
	if e.IsArrival() {
		h.beginHolds(e)
	}
	switch {
	case e.Holder.Officer != "":
		h.pool = handover{}
	case e.Kind.ChangesState() || e.Kind == casefile.Forwarded:
		h.pool = handover{e.Seq, e.Route}
	}
}

// beginHolds begins a hold at each level, unless it is nobody's or goes on.
func (h *History) beginHolds(e *Entry) {
	x := Hold{
		Seq: e.Seq, At: e.EffectiveAt(), Unit: e.Holder.Unit, UnitLevel: e.Holder.Level,
		Route: e.Route, HandoverSeq: e.Seq, Return: e.Handover.ReturnNumber, ProgressSeq: h.progressSeq,
	}
	for l, who := range [NumLevels]string{e.Holder.Officer, e.Holder.Unit, e.Holder.Division} {
		line := h.Holds[l]
		if who == "" || len(line) > 0 && line[len(line)-1].Holder == who {
			continue
		}
		next := x
		if next.Holder = who; Level(l) == Officers {
			next.Return = 0
			if h.pool.seq > 0 {
				next.Route, next.HandoverSeq = h.pool.route, h.pool.seq
			}
		}
		h.Holds[l] = append(line, next)
	}
}
