package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/view"
)

// IsMeasuredIn reports whether the process map of a period covers the times and the moves of the case. It needs History
// and Replacement.
func (c *Case) IsMeasuredIn(first, last calendar.Date) bool {
	// 0 is the day of a case that does not count yet, although a period that begins before 1970 has that day.
	isInPeriod := func(day calendar.Date) bool { return day != 0 && first <= day && day <= last }

	// Without the open cases, a step in which cases pile up would seem as quick as the few that get through it. Their
	// times run up to now, so they are added only to a period that includes today.
	isOpenInPeriod := !c.File.Ended() && isInPeriod(c.Calendar().DateOf(c.Now))
	return isOpenInPeriod || isInPeriod(c.CountsOn())
}

// Transition is a change of state, as a process map counts it. From is "" for an opening.
type Transition struct {
	From, To  string // the names of the states
	SendsBack bool   // the move is a return
}

// Transitions returns the opening of a case and its moves to other states. As in its account, the states have the names
// that its migrations have given them. A move that was taken back is not in a history. It needs History.
func (c *Case) Transitions() []Transition {
	h := c.History
	var transitions []Transition
	for i := range h.Entries {
		entry := &h.Entries[i]
		if migration := entry.Migration; migration != nil {
			for j := range transitions {
				transitions[j].From = migration.States.Rename(transitions[j].From)
				transitions[j].To = migration.States.Rename(transitions[j].To)
			}
		}

		stays := entry.To == "" || entry.To == entry.Before.State
		if entry.Kind.ChangesState() && !stays {
			transitions = append(transitions, Transition{From: entry.Before.State, To: entry.To, SendsBack: isReturn(entry)})
		}
	}
	return transitions
}

// HasTransition reports whether one of some moves fits ReportFilter.From, ReportFilter.To and ReportFilter.SentBack.
func HasTransition(transitions []Transition, query *view.Query) bool {
	return slices.ContainsFunc(transitions, func(transition Transition) bool {
		fromFits := query.Report.From == "" || query.Report.From == transition.From
		toFits := query.Report.To == "" || query.Report.To == transition.To
		return fromFits && toFits && (transition.SendsBack || !query.Report.SentBack)
	})
}

// isReturn reports whether an entry is a move that its procedure marks as sending the case back.
func isReturn(entry *history.Entry) bool {
	return entry.Route.IsReturn()
}

// OfficerPart is what one officer had to do with a visit.
type OfficerPart struct {
	Officer, Unit string        // their ids
	Held, Overrun time.Duration // how long they held the case, and how much of that is charged to them
	// HasFinished reports that they ended the visit, and IsReturn that they did so by sending the case back.
	HasFinished, IsReturn bool
	// At decides the period. It is the last instant of their last span or, if that is later, of the move that they
	// made.
	At time.Time
}

// PartsOf returns the part of each officer who held the case in a visit, or ended the visit.
func PartsOf(visit *attribution.StateVisit) []OfficerPart {
	var parts []OfficerPart
	indexOf := func(officer string) int {
		return slices.IndexFunc(parts, func(part OfficerPart) bool { return part.Officer == officer })
	}

	// An officer who held the case for two units has a holding for each, and these are merged into one part.
	for _, holding := range visit.Holdings {
		i := indexOf(holding.Officer.Officer)
		if i < 0 {
			i = len(parts)
			parts = append(parts, OfficerPart{Officer: holding.Officer.Officer, Unit: holding.Officer.Unit})
		}
		parts[i].Held += holding.Held
		parts[i].Overrun += holding.Overrun
		parts[i].At = calendar.Later(parts[i].At, holding.Until.Add(-calendar.Tick))
	}

	// Whoever ended the visit has a part in it, even without having held the case. A visit that is still running has no
	// end, and one that the applicant, a program, a parent case or the engine ended was finished by no officer.
	if end := visit.End; end != nil && end.ByOfficer() {
		i := indexOf(end.Actor)
		if i < 0 {
			i = len(parts)
			parts = append(parts, OfficerPart{Officer: end.Actor, Unit: end.Before.Assignee.Unit})
		}
		parts[i].At = calendar.Later(parts[i].At, end.At)
		parts[i].HasFinished = true
		parts[i].IsReturn = isReturn(end)
	}
	return parts
}
