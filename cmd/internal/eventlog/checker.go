package eventlog

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// observedEvent is one event of a foreign log, mapped to the names of a procedure. A zero
// field means that the log has no such information, and the checker skips that check.
type observedEvent struct {
	Activity string    // the log's own name for the event, for the report
	At       time.Time // zero if the log has no time
	// Events are the moves that it may stand for; the first one that the current state has is
	// used. State is the state afterwards. If both are empty, the activity is unmapped.
	Events []string
	State  string
	// Person is the actor, for not_by.
	Person string
	// Roles are the actor's roles, which may include procedure.ByApplicant and
	// procedure.ByParent. They are checked only if HasRoles is set, even if there are none.
	Roles    []string
	HasRoles bool
	// Unit is the unit that worked on the case until this event, for the report.
	Unit string
	// Given, Documents and Lacks are the event's inputs, as in casefile.Command.
	Given     []casefile.Input
	Documents []casefile.Document
	Lacks     []string
}

// checker runs the cases of a foreign log through Decide and Apply and counts the deviations.
// It holds only the current case and the report, however many cases there are. It is not safe
// for concurrent use.
type checker struct {
	m     *procedure.Machine
	cal   *calendar.Calendar
	org   *organisation.Timeline
	needs []string // needs that the log can show
	tally *tally

	c       casefile.Case     // the current case
	event   observedEvent     // the current event
	at      time.Time         // its instant
	index   int               // its index in the case
	missed  []string          // timed moves that fell due before it and that the log has not made
	buf     casefile.Decision // reused for firing timers and forcing
	scratch casefile.Decision // the result of the latest try
}

// newChecker returns a checker for a procedure. needs lists the documents and fields (or
// procedure.NeedReason and procedure.NeedLacks) that the log records; other needs are not
// checked. It is an error if the procedure does not declare one of them.
func newChecker(machine *procedure.Machine, cal *calendar.Calendar, needs []string) (*checker, error) {
	for _, need := range needs {
		if !isKnownNeed(machine, need) {
			return nil, fmt.Errorf("replay: procedure %s has no field or document %q", machine.Name, need)
		}
	}

	org, err := standInOrganisation(machine)
	if err != nil {
		return nil, err
	}
	return &checker{m: machine, cal: cal, org: org, needs: slices.Clone(needs), tally: newTally(machine)}, nil
}

// CheckCase checks one case, given its events in chronological order. Deviations go into the
// report; an error means that the check itself failed.
func (k *checker) CheckCase(id string, events []observedEvent) error {
	k.c = casefile.Case{ID: id, District: "log"}
	k.tally.begin(id)
	for i := range events {
		k.index = i
		k.event = events[i]
		if err := k.checkEvent(); err != nil {
			return fmt.Errorf("replay: case %q event %d %q: %w", id, i+1, events[i].Activity, err)
		}
	}
	k.tally.end(&k.c)
	return nil
}

// checkEvent checks and counts the current event.
func (k *checker) checkEvent() error {
	event := &k.event
	k.tally.totals.Events++

	// An event cannot be checked if the mapping lacks its activity, or if working time cannot be counted up to it. It
	// is then counted, and leaves the case as it is.
	switch {
	case len(event.Events) == 0 && event.State == "":
		k.tally.countUnmapped(event.Activity)
		return nil
	case event.At.IsZero():
		k.tally.count(&k.tally.totals.Undated)
		return nil
	case !k.cal.Covers(k.cal.DateOf(event.At)):
		k.tally.count(&k.tally.totals.OutsideCalendar)
		return nil
	}
	k.tally.checked = true

	stateBefore := k.c.State
	// The time of a case must not go back, so an event that precedes the latest entry gets the time of that entry. This
	// is a precaution, because Translate has sorted the events.
	k.at = calendar.Later(calendar.Truncate(event.At), k.c.At)
	if err := k.fireTimers(); err != nil {
		return err
	}
	k.tally.chargeTime(k.cal, &k.c, k.at, event.Unit)

	kind, reason, err := k.judge()
	if err != nil {
		return err
	}
	// An event has at most one deviation. A timed move that was missed comes first, because any other deviation may
	// merely be its consequence. If this event makes that move itself, judge has taken it off the list.
	if len(k.missed) > 0 {
		kind = DeviationTimedMoveMissed
		reason = i18n.Verbatim(k.missed[0])
	}

	if kind != "" {
		k.tally.countDeviation(kind, DeviatingEvent{
			Event: k.index + 1, Activity: event.Activity, At: k.at, State: stateBefore, Reason: reason,
		})
	}
	return nil
}

// fireTimers applies what fell due until the event, and lists in k.missed the timed moves that
// the engine would have made by then.
func (k *checker) fireTimers() error {
	k.missed = nil
	if !k.c.Started() || k.c.Ended() {
		return nil // no timer is running
	}

	// The case must follow the log, so an automatic move that falls due is only recorded as NotTaken.
	if err := k.decide(nil, waiveAll, &k.buf); err != nil {
		return err
	}
	timedMoveFellDue := slices.ContainsFunc(k.buf.Entries, func(e casefile.Entry) bool {
		return e.Kind == casefile.NotTaken && k.isTimed(e.Event)
	})
	if timedMoveFellDue {
		if err := k.listMissedMoves(); err != nil {
			return err
		}
	}
	return k.apply(&k.buf)
}

// listMissedMoves adds to k.missed the timed moves that the engine would have made until the event. A timed move is
// used up either way, but it was missed only if its guard was true. To find that out, the timers are decided again
// with timed moves allowed. That decision is never applied.
func (k *checker) listMissedMoves() error {
	if err := k.decide(nil, waiveAll&^casefile.WaiveTimed, &k.scratch); err != nil {
		return err
	}

	for i := range k.scratch.Entries {
		entry := &k.scratch.Entries[i]
		isMove := entry.Kind == casefile.Moved || entry.Kind == casefile.Stayed || entry.Kind == casefile.Suspended
		if isMove && entry.Actor == casefile.Engine && k.isTimed(entry.Event) {
			k.missed = append(k.missed, entry.Event)
		}
	}
	return nil
}

// catchUp reports whether event is a missed timed move, and takes it off that list: the log
// makes the move itself, when or after it fell due.
func (k *checker) catchUp(event string) bool {
	i := slices.Index(k.missed, event)
	if i >= 0 {
		k.missed = slices.Delete(k.missed, i, i+1)
	}
	return i >= 0
}

// isTimed reports whether event is an automatic move of the current state that time alone
// triggers.
func (k *checker) isTimed(event string) bool {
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

// move returns the move for an event in a state, or nil. The state "" has only the opening.
func (k *checker) move(state, event string) *procedure.Move {
	if event == procedure.OpenEvent && state == "" {
		return k.m.Open
	}
	if s := k.m.State(state); s != nil {
		return s.Move(event)
	}
	return nil
}

// waiveAll waives every check except the transitions and their guards.
const waiveAll = casefile.WaiveBy | casefile.WaiveNotBy | casefile.WaiveNeeds | casefile.WaiveTimed

func (k *checker) decide(cmd *casefile.Command, w casefile.Waiver, buf *casefile.Decision) error {
	return casefile.DecideObserved(k.m, k.cal, k.org, &k.c, cmd, k.at, w, buf)
}

// apply applies a decision to the case and counts its entries.
func (k *checker) apply(d *casefile.Decision) error {
	for i := range d.Entries {
		e := &d.Entries[i]
		if err := casefile.Apply(&k.c, e); err != nil {
			return err
		}
		k.tally.countEntry(e, k.c.State)
	}
	return nil
}

// force puts the case in the state where the log has it after event, by an observed entry. If that state is unknown,
// the case keeps its state. A case that has not been opened is opened first; if that is refused, force does nothing
// and returns nil.
func (k *checker) force(event string) error {
	// ForceState needs a case that has been opened.
	if !k.c.Started() {
		opened, err := k.openAnyway()
		if err != nil {
			return err
		}
		if !opened {
			return nil // a guard of the opening may need a value that this event lacks; the next event tries again
		}
	}

	to, err := k.destination(event)
	if err != nil {
		return err
	}
	if to == "" {
		to = k.c.State
	}

	// ForceState would restart the limit of the step, so a case that keeps its state only records the event.
	// A suspended case is forced all the same, because entering a state ends the suspension. If it stayed suspended,
	// its later moves would deviate too.
	cmd := k.command(event)
	if to == k.c.State && !k.c.Suspended() {
		return k.recordStay(cmd)
	}
	if err := casefile.ForceState(k.m, k.cal, k.org, &k.c, cmd, to, k.at, &k.buf); err != nil {
		return err
	}
	return k.apply(&k.buf)
}

// recordStay records that the event happened, and keeps the state and the holder. It bypasses k.apply, so the report
// counts no new visit.
func (k *checker) recordStay(cmd *casefile.Command) error {
	return casefile.Apply(&k.c, &casefile.Entry{
		Seq: k.c.Seq + 1, At: k.at, Kind: casefile.Observed, Event: cmd.Event, Actor: cmd.Actor,
		Rules: casefile.RulesEdition, Calendar: k.c.Calendar, Holder: k.c.Holder,
		To: k.c.State, Outcome: k.c.Outcome, Wait: k.c.Wait,
	})
}

// openAnyway opens a case whose log does not begin with a valid opening. It uses the inputs of
// the current event if they are acceptable. It reports false if an opening without inputs is refused too.
func (k *checker) openAnyway() (opened bool, err error) {
	withInputs := k.command(procedure.OpenEvent)
	withoutInputs := &casefile.Command{Event: procedure.OpenEvent}
	for _, cmd := range []*casefile.Command{withInputs, withoutInputs} {
		refused, err := k.try(cmd, waiveAll)
		if err != nil {
			return false, err
		}
		if refused == nil {
			return true, k.apply(&k.scratch)
		}
	}
	return false, nil
}

// destination returns the state of the case after event according to the log, or "" if that is
// unknown. event is "" if the log names only a state.
//
// A state named by the mapping takes precedence. Otherwise the event is taken to start from the current state if that
// has it, or else from any state that has it. If it can lead to only one state, that is the result. Failing that, if it
// can start from only one state, Decide chooses the branch, and a refusal leaves the result unknown.
func (k *checker) destination(event string) (string, error) {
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
	targets := k.targets(event, from)
	switch {
	case len(targets) == 1:
		return targets[0], nil
	case len(from) == 1:
		return k.simulate(event, from[0])
	}
	return "", nil // no state has the event, or several do and they disagree about where it leads
}

// targets returns the states that event can lead to from the given states, sorted.
func (k *checker) targets(event string, from []string) []string {
	var targets []string
	add := func(mv *procedure.Move, source string) {
		for i := range mv.Branches {
			if to, ok := k.m.Next(source, event, i); ok {
				targets = append(targets, cmp.Or(to, source))
			}
		}
	}
	if event == procedure.OpenEvent {
		add(k.m.Open, "")
	}
	for _, s := range from {
		add(k.m.State(s).Move(event), s)
	}
	slices.Sort(targets)
	return slices.Compact(targets)
}

// simulate returns the state that event would lead to if the case were in the state from and not suspended, or "" if
// the event would be refused. It leaves the case unchanged.
func (k *checker) simulate(event, from string) (string, error) {
	saved := k.c
	defer func() { k.c = saved }()
	k.c = *saved.Clone()

	// Decide may refuse the event in another state or during a suspension. Entering the state removes both obstacles.
	if k.c.State != from || k.c.Suspended() {
		if err := casefile.ForceState(k.m, k.cal, k.org, &k.c, &casefile.Command{}, from, k.at, &k.scratch); err != nil {
			return "", err
		}
		k.c = *k.scratch.After().Clone()
	}

	refused, err := k.try(k.command(event), waiveAll)
	if err != nil {
		return "", err
	}
	if refused != nil {
		return "", nil
	}
	return k.scratch.After().State, nil
}

// outsider is an actor without any role.
const outsider = "-"

// standInOrganisation returns the organisation under which a foreign log is replayed. Each
// role has one unit with one officer, both named after the role. The real actors matter only
// for not_by.
func standInOrganisation(m *procedure.Machine) (*organisation.Timeline, error) {
	f := organisation.File{}
	for _, r := range m.Roles {
		f.Units = append(f.Units, organisation.Unit{
			ID: r.Name, Title: r.Title,
			Officers: []organisation.Officer{{ID: r.Name, Roles: []string{r.Name}}},
		})
		f.Roles = append(f.Roles, organisation.Binding{Role: r.Name, Units: []string{r.Name}})
	}
	var empty *organisation.Timeline
	return empty.With(1, time.Time{}, calendar.Zone{}, f.Facts())
}

// resumeRoles returns the roles that may end the current suspension: those that may make the move which began it.
// They are spelled as the actors of a command; see standInOrganisation.
func (k *checker) resumeRoles() []string {
	mv := k.move(k.c.State, k.c.Suspension.Event)
	if mv == nil {
		return nil // the log resumes a case that is not suspended, so no role may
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
		default: // a role, whose stand-in officer has its name, or ByProgram, which is spelled like casefile.Program
			roles = append(roles, by)
		}
	}
	return roles
}
