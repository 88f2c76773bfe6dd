package replay

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// ObservedEvent is one event of a foreign log, said in the words of a procedure. A
// field at its zero value means that the log says nothing of it, and nothing
// is then checked.
type ObservedEvent struct {
	Activity string    // as the log calls it, for the report
	At       time.Time // zero: the log gives no instant
	// Events are the moves it may stand for: the first that the present state
	// has is meant. State is where the case stands afterwards. With neither the
	// activity is unmapped.
	Events []string
	State  string
	// Person is who did it, compared by not_by. Roles are what roles of the
	// procedure they had, procedure.ByApplicant and procedure.ByParent among
	// them; they count when Acts is set, also when there is none.
	Person   string
	Roles    []string
	HasRoles bool
	// Unit is who worked on the case until this event, for the report.
	Unit string
	// What it carried, as casefile.Command has it.
	Given     []casefile.Input
	Documents []casefile.Document
	Lacks     []string
}

// Checker runs the cases of a foreign log through Decide and Apply, one case
// at a time, and keeps count of what does not fit. It holds one case and a
// report, whatever the number of cases. Not safe for concurrent use.
type Checker struct {
	m     *procedure.Machine
	cal   *calendar.Calendar
	org   *organisation.Timeline
	needs []string // needs that the log can show
	tally *tally

	c       casefile.Case // the present case
	event   ObservedEvent // the present event
	at      time.Time     // its instant
	index   int           // its place in the case
	missed  []string      // timed moves that fell due before it and that the log has not made
	buf     casefile.Decision
	scratch casefile.Decision
}

// NewChecker makes a checker. Needs are the names of documents and fields (or
// procedure.NeedReason, procedure.NeedLacks) that observed events carry when they
// happened; others are not asked for. The error names what the procedure does
// not have.
func NewChecker(m *procedure.Machine, cal *calendar.Calendar, needs []string) (*Checker, error) {
	for _, n := range needs {
		if n != procedure.NeedReason && n != procedure.NeedLacks && m.Field(n) == nil && m.Document(n) == nil {
			return nil, fmt.Errorf("replay: %s needs no %q", m.Name, n)
		}
	}
	org, err := standInOrganisation(m)
	if err != nil {
		return nil, err
	}
	return &Checker{m: m, cal: cal, org: org, needs: slices.Clone(needs), tally: newTally(m)}, nil
}

// CheckCase checks one case, its events in the order in which they happened. The
// error is a fault of this package or of what it calls, not a finding.
func (k *Checker) CheckCase(id string, events []ObservedEvent) error {
	k.c = casefile.Case{ID: id, District: "log"}
	k.tally.begin(id)
	for i := range events {
		k.index, k.event = i, events[i]
		if err := k.checkEvent(); err != nil {
			return fmt.Errorf("replay: case %q event %d %q: %w", id, i+1, events[i].Activity, err)
		}
	}
	k.tally.end(&k.c)
	return nil
}

// checkEvent takes in one event.
func (k *Checker) checkEvent() error {
	s := &k.event
	k.tally.totals.Events++
	switch {
	case len(s.Events) == 0 && s.State == "":
		k.tally.countUnmapped(s.Activity)
		return nil
	case s.At.IsZero():
		k.tally.count(&k.tally.totals.Undated)
		return nil
	case !k.cal.Covers(k.cal.DateOf(s.At)):
		k.tally.count(&k.tally.totals.OutsideCalendar)
		return nil
	}
	k.at = calendar.Truncate(s.At)
	if k.at.Before(k.c.At) {
		k.at = k.c.At
	}
	k.tally.checked = true
	before := k.c.State
	if err := k.settle(); err != nil {
		return err
	}
	k.tally.chargeTime(k.cal, &k.c, k.at, s.Unit)
	kind, why, err := k.judge()
	if err != nil {
		return err
	}
	if len(k.missed) > 0 {
		kind, why = TimedMoveMissed, verbatim(k.missed[0])
	}
	if kind != "" {
		k.tally.countDeviation(kind, DeviatingEvent{Case: k.c.ID, Event: k.index + 1, Activity: s.Activity, At: k.at, State: before, Reason: why})
	}
	return nil
}

// settle applies what fell due until the event, and lists in k.missed the timed moves that
// the engine would have made by then.
func (k *Checker) settle() error {
	k.missed = nil
	if !k.c.Started() || k.c.Ended() {
		return nil
	}
	if err := k.decide(nil, waiveAll, &k.buf); err != nil {
		return err
	}
	if slices.ContainsFunc(k.buf.Entries, func(e casefile.Entry) bool { return e.Kind == casefile.NotTaken && k.isTimed(e.Event) }) {
		// A timed move is used up either way, but it was missed only if its guard was true.
		if err := k.decide(nil, waiveAll&^casefile.WaiveTimed, &k.scratch); err != nil {
			return err
		}
		for i := range k.scratch.Entries {
			e := &k.scratch.Entries[i]
			moved := e.Kind == casefile.Moved || e.Kind == casefile.Stayed || e.Kind == casefile.Suspended
			if moved && e.Actor == casefile.Engine && k.isTimed(e.Event) {
				k.missed = append(k.missed, e.Event)
			}
		}
	}
	return k.apply(&k.buf)
}

// catchUp reports whether event is a missed timed move, and takes it off that list: the log
// makes the move itself, when or after it fell due.
func (k *Checker) catchUp(event string) bool {
	i := slices.Index(k.missed, event)
	if i >= 0 {
		k.missed = slices.Delete(k.missed, i, i+1)
	}
	return i >= 0
}

// isTimed reports whether the present state has a move of that name that time
// alone brings about.
func (k *Checker) isTimed(event string) bool {
	mv := k.move(k.c.State, event)
	if mv == nil || !mv.Automatic() {
		return false
	}
	switch mv.After.Kind {
	case procedure.TriggerAllChildren, procedure.TriggerAnyChild, procedure.TriggerSupplied:
		return false
	}
	return true
}

// move is the table's answer, nil also for a state that is not there.
func (k *Checker) move(state, event string) *procedure.Move {
	if event == procedure.OpenEvent && state == "" {
		return k.m.Open
	}
	if s := k.m.State(state); s != nil {
		return s.Move(event)
	}
	return nil
}

// waiveAll checks what the table and the guards say, and nothing else.
const waiveAll = casefile.WaiveBy | casefile.WaiveNotBy | casefile.WaiveNeeds | casefile.WaiveTimed

func (k *Checker) decide(cmd *casefile.Command, w casefile.Waiver, buf *casefile.Decision) error {
	return casefile.DecideObserved(k.m, k.cal, k.org, &k.c, cmd, k.at, w, buf)
}

// apply folds what was decided into the case, and counts what passed.
func (k *Checker) apply(d *casefile.Decision) error {
	for i := range d.Entries {
		e := &d.Entries[i]
		if err := casefile.Apply(&k.c, e); err != nil {
			return err
		}
		k.tally.countEntry(e, k.c.State)
	}
	return nil
}

// force puts the case where the log says it stands, by an observed entry.
func (k *Checker) force(event string) error {
	if !k.c.Started() {
		if opened, err := k.openAnyway(); err != nil || !opened {
			return err
		}
	}
	to, err := k.destination(event)
	if err != nil {
		return err
	}
	cmd := k.command(event)
	if to == "" {
		to = k.c.State
	}
	if to == k.c.State && !k.c.Suspended() {
		return k.recordStay(cmd)
	}
	if err := casefile.ForceState(k.m, k.cal, k.org, &k.c, cmd, to, k.at, &k.buf); err != nil {
		return err
	}
	return k.apply(&k.buf)
}

// recordStay records that the event happened, in the visit that goes on.
func (k *Checker) recordStay(cmd *casefile.Command) error {
	return casefile.Apply(&k.c, &casefile.Entry{
		Seq: k.c.Seq + 1, At: k.at, Kind: casefile.Observed, Event: cmd.Event, Actor: cmd.Actor,
		Rules: casefile.RulesEdition, Calendar: k.c.Calendar, Holder: k.c.Holder,
		To: k.c.State, Outcome: k.c.Outcome, Wait: k.c.Wait,
	})
}

// openAnyway opens a case whose log does not begin with a proper opening; with
// what the event carries, if that can be read.
func (k *Checker) openAnyway() (bool, error) {
	refused, err := k.try(k.command(procedure.OpenEvent), waiveAll)
	if err == nil && refused != nil {
		refused, err = k.try(&casefile.Command{Event: procedure.OpenEvent}, waiveAll)
	}
	if err != nil || refused != nil {
		return false, err
	}
	return true, k.apply(&k.scratch)
}

// destination is where the log says the case stands after the event; empty
// when it does not say. It is the state that the mapping names. Else it is
// where the event leads from the present state if that has it, or from the
// states that have it: if they all lead to one state, there; if only one has
// it, where Decide says it leads from there; else nobody knows.
func (k *Checker) destination(event string) (string, error) {
	if k.event.State != "" || event == "" {
		return k.event.State, nil
	}
	var from []string
	if k.move(k.c.State, event) != nil {
		from = []string{k.c.State}
	} else {
		for _, s := range k.m.States {
			if s.Move(event) != nil {
				from = append(from, s.Name)
			}
		}
	}
	ends := k.targets(event, from)
	switch {
	case len(ends) == 1:
		return ends[0], nil
	case len(from) == 1:
		return k.simulate(event, from[0])
	}
	return "", nil
}

// targets lists the states to which an event leads from others, sorted.
func (k *Checker) targets(event string, from []string) []string {
	var ends []string
	branches := func(mv *procedure.Move, own string) {
		for _, b := range mv.Branches {
			if b.Refuse.IsZero() {
				ends = append(ends, cmp.Or(b.To, own))
			}
		}
	}
	if event == procedure.OpenEvent {
		branches(k.m.Open, "")
	}
	for _, s := range from {
		branches(k.m.State(s).Move(event), s)
	}
	slices.Sort(ends)
	return slices.Compact(ends)
}

// simulate lets Decide say where an event leads from a state.
func (k *Checker) simulate(event, from string) (string, error) {
	whole := k.c
	defer func() { k.c = whole }()
	k.c = *whole.Clone()
	cmd := k.command(event)
	if k.c.State != from || k.c.Suspended() {
		if err := casefile.ForceState(k.m, k.cal, k.org, &k.c, &casefile.Command{}, from, k.at, &k.scratch); err != nil {
			return "", err
		}
		k.c = *k.scratch.After().Clone()
	}
	refused, err := k.try(cmd, waiveAll)
	if err != nil || refused != nil {
		return "", err
	}
	return k.scratch.After().State, nil
}

// outsider is an actor who has no role at all.
const outsider = "-"

// standInOrganisation is the organisation in which a foreign log is read: one unit for
// each role, and in it one officer, both named like the role. Who really did
// what is compared apart, as persons.
func standInOrganisation(m *procedure.Machine) (*organisation.Timeline, error) {
	f := organisation.File{}
	for _, r := range m.Roles {
		f.Units = append(f.Units, organisation.Unit{
			ID: r.Name, Title: r.Title,
			Officers: []organisation.Officer{{ID: r.Name, Roles: []string{r.Name}}},
		})
		f.Roles = append(f.Roles, organisation.Binding{Role: r.Name, Units: []string{r.Name}})
	}
	var nothing *organisation.Timeline
	return nothing.With(1, time.Time{}, 0, f.Facts())
}

// resumeRoles are the roles that may end the present suspension.
func (k *Checker) resumeRoles() []string {
	mv := k.move(k.c.State, k.c.Suspension.Event)
	if mv == nil {
		return nil
	}
	var roles []string
	for _, by := range mv.By {
		switch by {
		case procedure.ByHolder:
			roles = append(roles, k.c.Holder.Role)
		case procedure.ByApplicant:
			roles = append(roles, casefile.Applicant)
		case procedure.ByParent:
			roles = append(roles, casefile.Parent)
		default:
			roles = append(roles, by)
		}
	}
	return roles
}
