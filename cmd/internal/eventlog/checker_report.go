package eventlog

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// DeviationKind is the way in which an event of an imported log deviates from the procedure.
type DeviationKind string

// The kinds of deviation. An event has at most one.
const (
	DeviationNoSuchMove      DeviationKind = "no_such_move" // the state has no such move
	DeviationNotYours        DeviationKind = "not_yours"    // made in the wrong role
	DeviationSeparation      DeviationKind = "separation_of_duties"
	DeviationAtMost          DeviationKind = "at_most"     // made too often
	DeviationNeeds           DeviationKind = "needs"       // an input is missing, or a date or time limit is refused
	DeviationGuard           DeviationKind = "guard"       // a condition was false
	DeviationLoopPolicy      DeviationKind = "loop_policy" // one return too many between two units
	DeviationClosed          DeviationKind = "closed"      // after the end of the case
	DeviationTimedMoveMissed DeviationKind = "timed_move_missed"
)

// deviationKinds lists the kinds in report order.
var deviationKinds = []DeviationKind{
	DeviationNoSuchMove,
	DeviationGuard,
	DeviationAtMost,
	DeviationLoopPolicy,
	DeviationSeparation,
	DeviationNotYours,
	DeviationNeeds,
	DeviationClosed,
	DeviationTimedMoveMissed,
}

// deviationKindOf groups the engine's many codes of refusal into the few kinds that a report counts.
func deviationKindOf(r *casefile.Refusal) DeviationKind {
	switch r.Code {
	case casefile.CodeClosed:
		return DeviationClosed
	case casefile.CodeNotYours:
		return DeviationNotYours
	case casefile.CodeSeparation:
		return DeviationSeparation
	case casefile.CodeAtMost:
		return DeviationAtMost
	case casefile.CodeNeeds, casefile.CodePastDate, casefile.CodeClock:
		// The report has no kind of its own for a date or a time limit that is refused.
		return DeviationNeeds
	case casefile.CodeGuard, casefile.CodeGuardError:
		return DeviationGuard
	case casefile.CodeLoopPolicy:
		return DeviationLoopPolicy
	}
	// This includes the refusal of an automatic move, and of a move while the case is suspended.
	return DeviationNoSuchMove
}

// checkReport is what a Checker has found so far. Deviations are in a fixed order of kinds, States and
// OverLimit are in the order of the procedure, and the other lists are sorted by name.
type checkReport struct {
	Cases           int // all cases
	Events          int // all events, including those that could not be checked
	Fitting         int // cases that were opened and have no deviation
	Unchecked       int // cases of which no event could be checked
	Deviations      []Deviation
	Unmapped        []UnmappedActivity
	OutsideCalendar EventCount // events at times outside the calendar
	Undated         EventCount // events without a time
	States          []stateTotal
	Holders         []heldTotal
	Units           []unitTotal
	OverLimit       []clockTotal
	Late            EventCount // cases in which some clock ran out
}

// Deviation counts the deviations of one kind, and gives the first as an example.
type Deviation struct {
	Kind      DeviationKind    `json:"kind"`
	Count     int              `json:"count"` // events
	Cases     int              `json:"cases"` // cases with at least one
	FirstCase string           `json:"first_case"`
	First     DeviatingEvent   `json:"first"`
	Where     []DeviationPlace `json:"where"` // sorted by state and activity
}

// DeviatingEvent is one event that deviates.
type DeviatingEvent struct {
	Event    int       `json:"event"` // position in the case, from 1
	Activity string    `json:"activity"`
	At       time.Time `json:"at"`
	State    string    `json:"state"` // before the event; empty if the case was not open
	Reason   i18n.Text `json:"why"`
}

// DeviationPlace counts the deviations of one kind for one state and activity.
type DeviationPlace struct {
	State    string `json:"state"`
	Activity string `json:"activity"`
	Count    int    `json:"count"`
}

// UnmappedActivity counts an activity that the mapping does not cover.
type UnmappedActivity struct {
	Activity  string `json:"activity"`
	Count     int    `json:"count"`
	FirstCase string `json:"first_case"`
}

// EventCount is a count with the first case that contributed to it.
type EventCount struct {
	Count     int    `json:"count"`
	FirstCase string `json:"first_case,omitempty"`
}

// stateTotal is the time that cases spent in a state, up to the last event of each case.
type stateTotal struct {
	State   string
	Cases   int // cases that were ever there
	Visits  int
	Ended   int // cases whose log ends there
	Elapsed time.Duration
	Open    time.Duration // the part of Elapsed within working hours
	Overdue int           // visits that outlasted their limit
}

// heldTotal is the working time during which a role held cases.
type heldTotal struct {
	Role    string
	Waiting procedure.WaitsFor // empty if the owner worked
	Open    time.Duration
}

// unitTotal is the working time that passed before the events of a unit. Unit is empty for
// events without one. A report has no UnitTime if the log never names a unit.
type unitTotal struct {
	Unit string
	Open time.Duration
}

// clockTotal counts the cases in which a clock ran out before their last event.
type clockTotal struct {
	Clock     string
	Cases     int
	FirstCase string
}

// A log can contain any number of distinct names. Each table keeps maxNames of them, and
// counts the rest under otherName.
const (
	maxNames  = 10_000
	otherName = "…"
)

// tally accumulates the report.
type tally struct {
	m          *procedure.Machine
	totals     checkReport // without its lists
	kinds      map[DeviationKind]*Deviation
	locations  map[locationKey]int
	activities map[string]*UnmappedActivity
	states     map[string]*stateTotal
	roles      map[heldKey]time.Duration
	units      map[string]time.Duration
	clocks     map[string]*clockTotal

	// The current case.
	id         string
	checked    bool
	last       time.Time // of the last event checked
	seenKinds  map[DeviationKind]bool
	seenStates map[string]bool
	seenClocks map[string]bool
}

type locationKey struct {
	kind            DeviationKind
	state, activity string
}

type heldKey struct {
	role    string
	waiting procedure.WaitsFor
}

func (a locationKey) compare(b locationKey) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.state, b.state), cmp.Compare(a.activity, b.activity))
}

func (a heldKey) compare(b heldKey) int {
	return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.waiting, b.waiting))
}

// newTally returns an empty tally. Every state and clock has a total from the start, so the report lists also those
// that no case reaches.
func newTally(machine *procedure.Machine) *tally {
	t := &tally{
		m:          machine,
		kinds:      map[DeviationKind]*Deviation{},
		locations:  map[locationKey]int{},
		activities: map[string]*UnmappedActivity{},
		states:     map[string]*stateTotal{},
		roles:      map[heldKey]time.Duration{},
		units:      map[string]time.Duration{},
		clocks:     map[string]*clockTotal{},
		seenKinds:  map[DeviationKind]bool{},
		seenStates: map[string]bool{},
		seenClocks: map[string]bool{},
	}

	for _, state := range machine.States {
		t.states[state.Name] = &stateTotal{State: state.Name}
	}
	for _, clock := range machine.Deadlines() {
		t.clocks[clock.Name] = &clockTotal{Clock: clock.Name}
	}
	return t
}

func (t *tally) begin(id string) {
	t.totals.Cases++
	t.id = id
	t.checked = false
	t.last = time.Time{}
	clear(t.seenKinds)
	clear(t.seenStates)
	clear(t.seenClocks)
}

func (t *tally) end(c *casefile.Case) {
	switch {
	case !t.checked:
		t.totals.Unchecked++
	case len(t.seenKinds) == 0 && c.Started():
		t.totals.Fitting++
	}
	if s := t.states[c.State]; s != nil {
		s.Ended++
	}
	if len(t.seenClocks) > 0 {
		t.count(&t.totals.Late)
	}
}

// count adds one to a, for the current case.
func (t *tally) count(a *EventCount) {
	if a.Count == 0 {
		a.FirstCase = t.id
	}
	a.Count++
}

func (t *tally) countUnmapped(activity string) {
	if t.activities[activity] == nil && len(t.activities) >= maxNames {
		activity = otherName
	}
	u := t.activities[activity]
	if u == nil {
		u = &UnmappedActivity{Activity: activity, FirstCase: t.id}
		t.activities[activity] = u
	}
	u.Count++
}

func (t *tally) countDeviation(kind DeviationKind, f DeviatingEvent) {
	d := t.kinds[kind]
	if d == nil {
		d = &Deviation{Kind: kind, FirstCase: t.id, First: f}
		t.kinds[kind] = d
	}
	d.Count++
	if !t.seenKinds[kind] {
		t.seenKinds[kind] = true
		d.Cases++
	}
	key := locationKey{kind, f.State, f.Activity}
	if _, known := t.locations[key]; !known && len(t.locations) >= maxNames {
		key.activity = otherName
	}
	t.locations[key]++
}

// chargeTime charges the time since the last checked event to the case's state, role and unit, if the case is open.
func (t *tally) chargeTime(cal *calendar.Calendar, c *casefile.Case, now time.Time, unit string) {
	if !t.last.IsZero() && now.After(t.last) && c.Started() && !c.Ended() {
		open := cal.Between(t.last, now)
		s := t.states[c.State]
		s.Elapsed += now.Sub(t.last)
		s.Open += open
		t.roles[heldKey{c.Holder.Role, c.Wait}] += open
		if _, known := t.units[unit]; !known && len(t.units) >= maxNames {
			unit = otherName
		}
		t.units[unit] += open
	}
	t.last = now
}

// countEntry counts the visit or the overdue that an entry records. state is that of the case after the entry.
func (t *tally) countEntry(entry *casefile.Entry, state string) {
	if entry.Kind.ChangesState() {
		t.countVisit(entry.To)
		return
	}
	// Deadlines of other classes, such as reminders and the ends of waiting periods, do not make a case overdue.
	if entry.Kind != casefile.Expired || entry.Deadline.Class != casefile.Overdue {
		return
	}

	// A state counts each overdue visit, but a clock counts a case only once.
	switch timer := entry.Deadline.Timer; {
	case timer == procedure.VisitClock:
		t.states[state].Overdue++
	case !t.seenClocks[timer]:
		t.seenClocks[timer] = true
		clock := t.clocks[timer]
		if clock.Cases == 0 {
			clock.FirstCase = t.id
		}
		clock.Cases++
	}
}

func (t *tally) countVisit(state string) {
	s := t.states[state]
	s.Visits++
	if !t.seenStates[state] {
		t.seenStates[state] = true
		s.Cases++
	}
}

// Report returns the results so far, with the states and the clocks in the order of the procedure. They share no
// memory with the checker.
func (k *checker) Report() checkReport {
	tally := k.tally
	report := tally.totals
	for _, kind := range deviationKinds {
		if deviation := tally.kinds[kind]; deviation != nil {
			report.Deviations = append(report.Deviations, tally.withLocations(*deviation))
		}
	}
	for _, activity := range slices.Sorted(maps.Keys(tally.activities)) {
		report.Unmapped = append(report.Unmapped, *tally.activities[activity])
	}

	for _, state := range tally.m.States {
		report.States = append(report.States, *tally.states[state.Name])
	}
	for _, clock := range tally.m.Deadlines() {
		report.OverLimit = append(report.OverLimit, *tally.clocks[clock.Name])
	}

	for _, key := range slices.SortedFunc(maps.Keys(tally.roles), heldKey.compare) {
		report.Holders = append(report.Holders, heldTotal{key.role, key.waiting, tally.roles[key]})
	}
	for _, unit := range slices.Sorted(maps.Keys(tally.units)) {
		report.Units = append(report.Units, unitTotal{unit, tally.units[unit]})
	}
	if len(report.Units) == 1 && report.Units[0].Unit == "" { // no named unit has any time to compare
		report.Units = nil
	}
	return report
}

// withLocations returns d with Where filled in.
func (t *tally) withLocations(d Deviation) Deviation {
	for _, key := range slices.SortedFunc(maps.Keys(t.locations), locationKey.compare) {
		if key.kind == d.Kind {
			d.Where = append(d.Where, DeviationPlace{key.state, key.activity, t.locations[key]})
		}
	}
	return d
}
