package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/view"
)

// IsMeasuredIn reports whether the case is included in the process map for a period. A process map is a report of how
// long cases spend in each step of a procedure. The period runs from first to last, inclusive.
//
// Each case is counted on one day, such as the day of its result; see [Case.CountsOn]. The case is included if the
// period contains that day. An open case is also included if the period contains today. c.History and c.Replacement
// must be set.
func (c *Case) IsMeasuredIn(first, last calendar.Date) bool {
	// Day 0 means "not counted yet", and is not a real date.
	isInPeriod := func(day calendar.Date) bool { return day != 0 && first <= day && day <= last }

	// Include open cases, so that the report shows the steps in which cases are stuck. Their times run up to now, so
	// include them only in a period that contains today.
	isOpenInPeriod := !c.File.Ended() && isInPeriod(c.Calendar().DateOf(c.Now))
	return isOpenInPeriod || isInPeriod(c.CountsOn())
}

// HasTransition reports whether any of a case's transitions matches the From, To and SentBack filters in query.Report.
// An empty From or To matches every state. If SentBack is set, the transition must have sent the case back.
func HasTransition(transitions []history.Transition, query *view.Query) bool {
	return slices.ContainsFunc(transitions, func(transition history.Transition) bool {
		fromFits := query.Report.From == "" || query.Report.From == transition.From
		toFits := query.Report.To == "" || query.Report.To == transition.To
		return fromFits && toFits && (transition.SendsBack || !query.Report.SentBack)
	})
}

// OfficerPart describes one officer's share of the work during a visit, which is one stay of a case in a state. Reports
// on the work of officers add up these parts.
type OfficerPart struct {
	Officer, Unit string // ids of the officer and their unit
	// Held is the working time for which the officer had the case. Overrun is the delay that is charged to them,
	// including any time that they lost by passing the buck.
	Held, Overrun time.Duration
	// HasFinished reports whether the officer ended the visit. IsReturn reports whether they did so by sending the case
	// back.
	HasFinished, IsReturn bool
	// At determines the reporting period in which the part is counted. It is the last instant at which the officer had
	// the case, or the time at which they ended the visit, whichever is later.
	At time.Time
}

// PartsOf returns each officer's share of the work during a visit. The result has one element for every officer who had
// the case during the visit, or who ended the visit.
func PartsOf(visit *attribution.StateVisit) []OfficerPart {
	var parts []OfficerPart
	partOf := func(officer, unit string) *OfficerPart {
		i := slices.IndexFunc(parts, func(part OfficerPart) bool { return part.Officer == officer })
		if i < 0 {
			i = len(parts)
			parts = append(parts, OfficerPart{Officer: officer, Unit: unit})
		}
		return &parts[i]
	}

	// A holding is the time for which an officer had the case in one unit. An officer who had it in two units has two
	// holdings, so merge them into one part.
	for _, holding := range visit.Holdings {
		part := partOf(holding.Officer.Officer, holding.Officer.Unit)
		part.Held += holding.Held
		part.Overrun += holding.Overrun
		part.At = calendar.Later(part.At, holding.Until.Add(-calendar.Tick))
	}

	// The officer who ended the visit gets a part even without having held the case. There is no such officer if the
	// visit is still running, or was ended by the applicant, a program, a parent case or the engine.
	if end := visit.End; end != nil && end.ByOfficer() {
		part := partOf(end.Actor, end.Before.Assignee.Unit)
		part.At = calendar.Later(part.At, end.At)
		part.HasFinished = true
		part.IsReturn = end.Route.IsReturn()
	}
	return parts
}
