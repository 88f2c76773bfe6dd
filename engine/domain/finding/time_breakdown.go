package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
)

// Owner selects whose time a [Breakdown] reports: a unit, an officer, or an officer within one unit. An empty field
// matches any value.
type Owner struct{ Unit, Officer string }

// matches reports whether o selects the given unit and officer. officer is "" for the unit itself.
func (o Owner) matches(unit, officer string) bool {
	return (o.Unit == "" || o.Unit == unit) && (o.Officer == "" || o.Officer == officer)
}

// Breakdown shows how much of one case's working time was spent by a particular unit or officer, called the [Owner]. It
// covers the time from receiving the application to the result, as far as that lies within the reporting period.
// Worked, Watched and Others add up to that time.
type Breakdown struct {
	// Worked is the time attributed to the owner. For a unit, it includes the time of the unit's officers.
	Worked time.Duration
	// Watched is the time for which the owner had the case, but was not responsible for it. Examples are a wait for
	// the applicant, an excused delay and, for an officer, the wait for an opinion.
	Watched time.Duration
	// Others is the remaining time.
	Others time.Duration

	District  string // the district that stores the case
	Case      string
	Procedure string
	Open      bool
	Overdue   bool // the case as a whole missed a due date, whoever held it then
	// Responsible reports whether the owner caused enough of the delay to be named by the "overdue" detector.
	Responsible bool
}

// addBreakdown computes how much of a case's time in the reporting period was spent by s.Owner, a unit or an officer.
// It appends the result to s.Breakdowns. It does nothing if no owner is set, or if the owner was not involved in the
// case during the period.
func (s *Survey) addBreakdown(h *History) {
	if s.Owner == (Owner{}) {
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

		// The history ends with the period, so only the start of a span needs clipping.
		inPeriod := h.Calendar.Between(calendar.Later(span.From, s.From), span.To)
		// An officer can be responsible for a case without being its assignee, for example if nobody else has the role.
		// So also check Unruled.Party, which says who was responsible before any decision by a unit head to excuse the
		// delay.
		isWithOwner := s.Owner.matches(span.Assignee.Unit, span.Assignee.Officer) || isOwner(span.Unruled.Party)
		isUnitsTime := span.Party.WithoutOfficer().Kind == attribution.UnitParty
		switch {
		case isOwner(span.Party) && s.Owner.Officer != "" && !span.IsOfficersOwn(): // the wait for an opinion
			split.Watched += inPeriod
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
