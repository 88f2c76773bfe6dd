package describe

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// IsCirculating reports whether the cases of a group are open and in a loop.
func IsCirculating(g store.Group) bool {
	return g.Outcome == "" && slices.ContainsFunc(strings.Fields(g.Found), finding.IsLoop)
}

// IsCirculating reports whether the case is open and in a loop. It needs History.
func (c *Case) IsCirculating() bool {
	return !c.File.Ended() && slices.ContainsFunc(c.Found(), func(f finding.Finding) bool { return finding.IsLoop(f.Indicator) })
}

// Count adds up the counts of a ward, which must be grouped by their findings. It also returns
// since when the first of its overdue cases has been late, or zero.
func (d *District) Count(counts []store.Count) (doc view.DistrictCount, lateSince time.Time) {
	doc = view.DistrictCount{District: d.Register.District, Title: d.Title()}
	for i := range counts {
		n, cases := &counts[i], int(counts[i].Cases)
		doc.Cases += cases
		doc.Overdue += int(n.Late)
		addSettled(&doc.Punctuality, n)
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
		if CompareTimes(n.LateSince, lateSince) < 0 {
			lateSince = n.LateSince
		}
	}
	return doc, lateSince
}

func addSettled(p *view.Punctuality, n *store.Count) {
	p.Settled += int(n.Settled)
	p.OnTime += int(n.Settled - n.SettledLate)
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

// Highlight describes the case with its way through the units. It needs History.
func (c *Case) Highlight() view.Highlight {
	doc := view.Highlight{Case: c.Summary(), Timeline: c.Timeline(), Calendar: c.Calendar()}
	var units []string
	for _, hold := range c.History.Holds[history.Units] {
		if !slices.Contains(units, hold.Holder) {
			units = append(units, hold.Holder)
		}
	}
	doc.Units = mapSlice(units, c.UnitTitle)
	return doc
}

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
	doc := overdueSince(c.Highlight(), first.Due, c.Now)
	doc.Limit, doc.LimitTitle = first.Timer, title.In(c.Lang)
	if line, due := doc.Timeline.Segments, doc.DueAt(c.Now); len(line) > 0 && !due.IsZero() {
		line[len(line)-1].Due = due // which may be that of a clock
	}
	return doc
}

// Overdue describes a dossier that its lists show as overdue at an instant.
func (d *Dossier) Overdue(now time.Time) view.OverdueCase {
	detail := d.Detail(now)
	units := mapSlice(detail.Timeline.Lanes, func(l view.TimelineLane) string { return l.Title })
	return overdueSince(view.Highlight{Case: detail.Case, Units: units, Timeline: detail.Timeline, Calendar: d.Calendar()}, deref(detail.Due), now)
}

func overdueSince(h view.Highlight, due, now time.Time) view.OverdueCase {
	return view.OverdueCase{Highlight: h, PassedAt: due, LateMinutes: int64(h.Calendar.Between(due, now) / time.Minute)}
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

// Activity is what the recently changed cases of a ward show. It holds only ids and numbers, so
// it may be kept for any caller in any language.
type Activity struct {
	// Circulating are the open cases that are in a loop, in the order of adding.
	Circulating []store.Key
	// Early has the earliest result of each unit.
	Early []EarlyResult

	margins map[string][]float64 // by procedure
	pairs   map[[2]string]*unitPair
}

// EarlyResult is a case that was settled well before its due.
type EarlyResult struct {
	store.Key
	Settled, Due time.Time
	Saved        time.Duration // working time
	unit         string        // that received the case
}

type unitPair struct {
	handovers, detours int
	cases              []store.Key
}

// A result is early if it came minSaved of working time before its due. It stays in an
// overview for earlyFor.
const (
	minSaved = 8 * time.Hour
	earlyFor = 7 * 24 * time.Hour
)

// NewActivity returns an activity without cases.
func NewActivity() *Activity {
	return &Activity{margins: map[string][]float64{}, pairs: map[[2]string]*unitPair{}}
}

// Add adds a case. It needs History.
func (a *Activity) Add(c *Case) {
	k, holds := store.Key{District: c.File.District, Case: uuid.MustParse(c.File.ID)}, c.History.Holds[history.Units]
	for i := 1; i < len(holds); i++ {
		units := sortedPair(holds[i-1].Holder, holds[i].Holder)
		pair := cmp.Or(a.pairs[units], &unitPair{})
		a.pairs[units], pair.cases = pair, slices.Compact(append(pair.cases, k))
		if pair.handovers++; holds[i].Route.IsDetour() {
			pair.detours++
		}
	}
	if c.IsCirculating() {
		a.Circulating = append(a.Circulating, k)
	}
	a.addResult(c, k)
}

func sortedPair(a, b string) [2]string { return [2]string{min(a, b), max(a, b)} }

// addResult adds the margin of a settled case. Settled and late mean the same as in a report.
func (a *Activity) addResult(c *Case, k store.Key) {
	h := c.History
	at, isLate := finding.SettledAt(h)
	if at.IsZero() {
		return
	}
	result, share := EarlyResult{Key: k, Settled: at, unit: h.Holds[history.Units][0].Holder}, 0.0
	if i := slices.IndexFunc(h.Case.Clocks, func(t casefile.Timer) bool { return !t.Active && t.Stopped.Equal(at) && !t.Due.IsZero() }); i >= 0 {
		clock := &h.Case.Clocks[i]
		if result.Due, result.Saved = clock.Due, h.Calendar.Between(at, clock.Due); clock.Due.Before(at) {
			result.Saved = -h.Calendar.Between(clock.Due, at)
		}
		share = float64(result.Saved) / float64(max(h.Calendar.Between(clock.Started, clock.Due), time.Hour))
	}
	if isLate {
		share = min(share, -0.01)
	} else {
		share = max(share, 0)
	}
	a.margins[h.Machine.Name] = append(a.margins[h.Machine.Name], share)
	if isLate || h.Case.Outcome == procedure.Refused || result.Saved < minSaved || c.Now.Sub(at) >= earlyFor {
		return
	}
	if i := slices.IndexFunc(a.Early, func(r EarlyResult) bool { return r.unit == result.unit }); i >= 0 {
		if a.Early[i].Saved >= result.Saved {
			return
		}
		a.Early = slices.Delete(a.Early, i, i+1)
	}
	a.Early = append(a.Early, result)
}

// CasesBetween returns the cases that went from one of two units to the other.
func (a *Activity) CasesBetween(unit, other string) []store.Key {
	return deref(a.pairs[sortedPair(unit, other)]).cases
}

// ComparedWard is what has been read of a ward that an overview shows in detail.
type ComparedWard struct {
	*District
	Activity *Activity
	Runs     []*procedure.Machine
	Counts   []store.Count // grouped by procedure
}

// Progress compares the procedures of which any of the wards has settled a case, those with the
// most first.
func Progress(wards []ComparedWard) []view.ProcedureProgress {
	rows, settled := []view.ProcedureProgress{}, map[string]int64{}
	for column, w := range wards {
		for i := range w.Counts {
			n := &w.Counts[i]
			if n.Settled == 0 {
				continue
			}
			at := indexOrLen(rows, func(r view.ProcedureProgress) bool { return r.Procedure == n.Procedure })
			if at == len(rows) {
				rows = append(rows, emptyProgress(wards, n.Procedure))
			}
			addSettled(&rows[at].Districts[column].Punctuality, n)
			settled[n.Procedure] += n.Settled
		}
	}
	slices.SortFunc(rows, func(a, b view.ProcedureProgress) int {
		return cmp.Or(cmp.Compare(settled[b.Procedure], settled[a.Procedure]), cmp.Compare(a.Title, b.Title), cmp.Compare(a.Procedure, b.Procedure))
	})
	return rows
}

// emptyProgress returns the row of a procedure without its counts.
func emptyProgress(wards []ComparedWard, name string) view.ProcedureProgress {
	row := view.ProcedureProgress{Procedure: name}
	for _, w := range wards {
		row.Districts = append(row.Districts, view.DistrictProgress{Margins: nonNil(w.Activity.margins[name])})
		if i := slices.IndexFunc(w.Runs, func(m *procedure.Machine) bool { return m.Name == name }); i >= 0 && row.Title == "" {
			row.Title = w.Runs[i].Title.In(w.Lang)
		}
	}
	row.Title = cmp.Or(row.Title, name)
	return row
}

// Pairs returns the pairs of units with more than one handover, those with the most detours first.
func Pairs(wards []ComparedWard) []view.UnitPair {
	pairs := []view.UnitPair{}
	for _, w := range wards {
		for _, units := range slices.SortedFunc(maps.Keys(w.Activity.pairs), comparePairs) {
			if p := w.Activity.pairs[units]; p.handovers > 1 {
				pairs = append(pairs, view.UnitPair{
					District: w.Register.District, Units: units, Titles: [2]string{w.UnitTitle(units[0]), w.UnitTitle(units[1])},
					Handovers: p.handovers, Detours: p.detours,
				})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b view.UnitPair) int {
		return cmp.Or(cmp.Compare(b.Detours, a.Detours), cmp.Compare(b.Handovers, a.Handovers))
	})
	return pairs
}
