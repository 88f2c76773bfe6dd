package describe

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Count adds up the counts of a ward, which must be grouped by their findings. Its results are
// those of all time.
func (d *District) Count(counts []store.Count) view.DistrictCount {
	doc := view.DistrictCount{District: d.Register.District, Title: d.Title()}
	for i := range counts {
		n, cases := &counts[i], int(counts[i].Cases)
		doc.Cases += cases
		doc.Overdue += int(n.Late)
		doc.Punctuality = doc.Plus(punctuality(n))
		switch procedure.Outcome(n.Outcome) {
		case "":
			doc.Open += cases
		case procedure.Done:
			doc.Done += cases
		case procedure.Refused:
			doc.Refused += cases
		case procedure.Withdrawn:
			doc.Withdrawn += cases
		default:
			doc.Other += cases
		}
		if IsCirculating(n.Group) {
			doc.Circulating += cases
		}
	}
	return doc
}

// Census counts, case by case, what the summaries of a ward do not tell.
type Census struct {
	Children                    int
	working, waiting, suspended int
	states                      map[[2]string]view.StateCount // by procedure and state
}

// Add counts a case.
func (n *Census) Add(c *view.Case) {
	if c.Parent != nil {
		n.Children++
	}
	switch {
	case c.Outcome != nil:
	case c.Suspended:
		n.suspended++
	case c.WaitsFor != nil:
		n.waiting++
	default:
		n.working++
	}
	if n.states == nil {
		n.states = map[[2]string]view.StateCount{}
	}
	key := [2]string{c.Procedure, c.State}
	s, known := n.states[key]
	if !known {
		s = view.StateCount{Procedure: c.Procedure, ProcedureTitle: c.Title, State: c.State, Title: c.StateTitle, Outcome: c.Outcome}
	}
	if s.Cases++; c.Overdue {
		s.Overdue++
	}
	n.states[key] = s
}

// Complete divides the open cases of a ward's count, and returns its counts by state.
func (n *Census) Complete(ward *view.DistrictCount) []view.StateCount {
	ward.Working, ward.Waiting, ward.Suspended = new(n.working), new(n.waiting), new(n.suspended)
	return mapSlice(slices.SortedFunc(maps.Keys(n.states), comparePairs), func(key [2]string) view.StateCount {
		s := n.states[key]
		s.District = ward.District
		return s
	})
}

func comparePairs(a, b [2]string) int { return slices.Compare(a[:], b[:]) }

// Overdue describes an overdue case by the limit that expired first among those still overdue.
// It needs History.
func (c *Case) Overdue() view.OverdueCase {
	var first casefile.DeadlineEvent // in the current visit, until a clock is earlier
	var clocks []casefile.DeadlineEvent
	for _, e := range casefile.WithoutTakenBack(c.Entries) {
		switch {
		case e.Kind.ChangesState():
			first = casefile.DeadlineEvent{}
		case e.Kind != casefile.Expired || e.Deadline.Class != casefile.Overdue:
		case e.Deadline.Timer == procedure.VisitClock:
			first = e.Deadline
		default:
			clocks = append(clocks, e.Deadline)
		}
	}
	title := bilingual("hạn của bước", "this step")
	for _, missed := range clocks {
		isRunning := func(k casefile.Timer) bool {
			return k.Name == missed.Timer && k.Run == missed.Run && k.Active && k.Expired
		}
		if slices.ContainsFunc(c.File.Clocks, isRunning) && CompareTimes(missed.Due, first.Due) < 0 {
			first, title = missed, c.Machine.Clock(missed.Timer).Title
		}
	}
	doc := overdueSince(c.Summary(), c.Calendar(), first.Due, c.Now)
	doc.Limit, doc.LimitTitle = first.Timer, title.In(c.Lang)
	return doc
}

// Overdue describes a dossier that its lists show as overdue at an instant.
func (d *Dossier) Overdue(now time.Time) view.OverdueCase {
	c := d.Summary()
	return overdueSince(c, d.Calendar(), deref(c.Due), now)
}

func overdueSince(c view.Case, cal *calendar.Calendar, due, now time.Time) view.OverdueCase {
	return view.OverdueCase{Case: c, Calendar: cal, PassedAt: due, LateMinutes: int64(cal.Between(due, now) / time.Minute)}
}

// Handovers counts how often a case changed hands, and how often that was a return.
func Handovers(journal []casefile.Entry) (handovers, returns int) {
	for _, e := range casefile.WithoutTakenBack(journal) {
		if e.Kind == casefile.RefusedByPolicy || e.Handover == (casefile.Handover{}) { // the case stayed where it was
			continue
		}
		if handovers++; e.Handover.ReturnNumber > 0 {
			returns++
		}
	}
	return handovers, returns
}
