package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/attribution"
)

// Owner is a unit, an officer, or an officer in a unit.
type Owner struct{ Unit, Officer string }

// matches reports whether the owner is a unit, or an officer in it. officer may be "".
func (o Owner) matches(unit, officer string) bool {
	return (o.Unit == "" || o.Unit == unit) && (o.Officer == "" || o.Officer == officer)
}

// Breakdown splits a case's working time in the period into the owner's and that of others. The three parts add up to the
// time of the case in the period, from its receipt to its result.
type Breakdown struct {
	// Worked is the time of which the owner is the party. For a unit it includes that of its officers.
	Worked time.Duration
	// Watched is the time for which the owner had the case, but which is no unit's: a wait, or time that was excused.
	Watched time.Duration
	// Others is all the rest.
	Others time.Duration

	District  string // the district whose log has the case
	Case      string
	Procedure string
	Open      bool
	Overdue   bool // a time limit of the whole case ran out, whoever held the case then
	// Responsible reports that the owner has a share in the lateness that is large enough for overdue to name it.
	Responsible bool
}

// addBreakdown adds the owner's account of a case, if they had it or were party to its time in the period.
func (s *Survey) addBreakdown(h *History) {
	if s.Owner == (Owner{}) { // the caller has asked for no accounts
		return
	}

	a := attribution.Of(h)
	isOwner := func(p attribution.Party) bool { return a.IsOwn(p) && s.Owner.matches(p.Unit, p.Officer) }
	split := Breakdown{
		District:  h.Case.District,
		Case:      h.Case.ID,
		Procedure: h.Case.Procedure,
		Open:      !h.Case.Ended(),
		Overdue:   a.IsLate(),
	}

	concernsOwner := false
	for i := range a.Spans {
		span := &a.Spans[i]
		if span.To.Before(s.From) {
			continue
		}

		// The history ends with the period, so only the start of a span can lie outside it.
		inPeriod := h.Calendar.Between(calendar.Later(span.From, s.From), span.To)
		// The holder on record does not show all of the owner's time: a unit's only officer in a role needs no claim, and a
		// vacancy is the time of the unit above. The unruled party shows that time even if a ruling has excused it.
		isWithOwner := s.Owner.matches(span.Assignee.Unit, span.Assignee.Officer) || isOwner(span.Unruled.Party)
		isUnitsTime := span.Party.WithoutOfficer().Kind == attribution.UnitParty
		switch {
		case isOwner(span.Party):
			split.Worked += inPeriod
		case isWithOwner && !isUnitsTime:
			split.Watched += inPeriod
		default:
			split.Others += inPeriod
		}
		concernsOwner = concernsOwner || isWithOwner || isOwner(span.Party)
	}
	if !concernsOwner {
		return
	}

	isOwnersShare := func(share attribution.Charge) bool { return isOwner(share.Party) }
	split.Responsible = slices.ContainsFunc(namedShares(a), isOwnersShare)
	s.Breakdowns = append(s.Breakdowns, split)
}
