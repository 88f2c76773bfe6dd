package decider

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// TestEnteringReceiptDocumentsAndOfficeClosuresLateGivesSameDueDatesAsPromptEntry enters random histories of each shipped procedure twice. The first time, every fact
// is typed when it happens. The second time, the receipt, the applicant's documents and the closures are typed late, and the
// case is voided and replaced. Every timer must end with the same due date and the same lateness.
func TestEnteringReceiptDocumentsAndOfficeClosuresLateGivesSameDueDatesAsPromptEntry(t *testing.T) {
	histories := 1000
	if !testenv.Full() {
		histories = 6
	}
	setChecks(t, histories)
	for _, m := range catalogueMachines(t) {
		t.Run(m.Name, func(t *testing.T) {
			rapid.Check(t, func(r *rapid.T) {
				delays := delay(rapid.IntRange(1, int(allDelays)).Draw(r, "delays"))
				difference, err := enterTwice(t, r, m, delays)
				if err != nil {
					r.Skip(err) // which does not count as one of the histories
				}
				if difference != "" {
					r.Fatalf("the same facts give another result when entered late:\n%s", difference)
				}
			})
		})
	}
}

// delay is a set of ways in which facts are entered late.
type delay int

const (
	lateReceipt delay = 1 << iota
	lateDocuments
	lateClosures
	voidAndReplace
	allDelays = 1<<iota - 1
)

// errOtherHistory means that the two cases did not go the same way, for a reason that the rules accept.
var errOtherHistory = errors.New("a time limit made the histories differ")

// fact is a command with the time at which it happened, and the time at which the slow office types it.
type fact struct {
	cmd        Command
	at, typed  time.Time
	state      string // after the command
	isSupply   bool   // the command ends a wait for the applicant
	child      int    // the position of the child whose end the command delivers
	isEnded    bool
	isPaused   bool   // a timer is paused after the command
	pathToHere []fact // the transitions that bring a replacement to the state; nil if the case cannot be replaced
	isExtended bool   // the command extends a limit or sets its date
}

// office is a world that keeps the history of its calendars.
type office struct {
	*world
	tb       testing.TB
	recorded []time.Time
	cals     []*calendar.Calendar
}

func newOffice(tb testing.TB, m *procedure.Machine, closed []string) *office {
	w := &world{m: m, org: timeline(tb, everyRole(m)), c: &casefile.Case{ID: "case-1", District: "d1"}}
	return &office{world: w, tb: tb, recorded: []time.Time{{}}, cals: []*calendar.Calendar{closedOn(tb, closed)}}
}

// closedOn is like weekdays, but caches its calendars, because building one takes longer than playing a history.
func closedOn(tb testing.TB, closed []string) *calendar.Calendar {
	key := strings.Join(closed, " ")
	if closedCalendars[key] == nil {
		closedCalendars[key] = weekdays(tb, closed...)
	}
	return closedCalendars[key]
}

var closedCalendars = map[string]*calendar.Calendar{}

func (o *office) CalendarAt(at time.Time) *calendar.Calendar {
	n, _ := slices.BinarySearchFunc(o.recorded, at, time.Time.Compare)
	return o.cals[n-1]
}

func (o *office) Calendar(version string) *calendar.Calendar {
	return o.cals[slices.IndexFunc(o.cals, func(c *calendar.Calendar) bool { return c.Version() == version })]
}

// close records a calendar with the given closures.
func (o *office) close(at time.Time, closed []string) {
	org, err := o.org.With(o.org.Latest().Position()+1, at, calendar.Vietnam.Zone(), nil)
	if err != nil {
		o.tb.Fatal(err)
	}
	o.org = org
	o.recorded = append(o.recorded, at)
	o.cals = append(o.cals, closedOn(o.tb, closed))
}

// enter decides a command, or sweeps if it is nil. It returns errOtherHistory if a time limit moved the case.
func (o *office) enter(cmd *Command, now time.Time) error {
	err := DecideIn(o.m, o, o.org, o.c, cmd, now, &o.buf)
	if _, isRefusal := errors.AsType[*casefile.Refusal](err); err != nil && !isRefusal {
		o.tb.Fatal(err)
	}
	state := o.m.State(o.c.State)
	o.applyEntries(o.tb)
	for i := range o.buf.Entries {
		e := &o.buf.Entries[i]
		if e.Actor == journal.Engine && (e.IsTransition() || e.Kind == journal.Resumed || e.Kind == journal.NotTaken) && isTimed(state, e) {
			return errOtherHistory
		}
		if e.To != "" {
			state = o.m.State(e.To)
		}
	}
	return err
}

// isTimed reports whether the passing of time, and not a child or the applicant, caused an automatic entry.
func isTimed(from *procedure.State, e *journal.Entry) bool {
	trans := from.Transition(e.Event)
	return trans == nil || trans.After == nil || trans.After.Kind <= procedure.TriggerExpiryOf
}

// correctWith asks for a correction as the officer who opened the case, and has it confirmed.
func (o *office) correctWith(event string, stated, now time.Time) error {
	reason := []journal.Input{{Name: procedure.NeedReason, Commitment: committed("x")}}
	if err := o.enter(&Command{ID: "id", Event: event, Actor: o.journal[0].Actor, Stated: stated, Inputs: reason}, now); err != nil {
		return err
	}
	if o.c.Pending == nil {
		return nil
	}
	return o.enter(&Command{ID: "id", Event: journal.EventConfirm, Actor: Confirmers(o.m, o.org, o.c, now)[0]}, now)
}

// replace voids the case, opens its replacement and brings that to the same state.
func (o *office) replace(path []fact, voided, opened time.Time) error {
	if err := o.correctWith(journal.EventVoid, time.Time{}, voided); err != nil {
		return err
	}
	if err := o.enter(nil, opened); err != nil {
		return err
	}
	var past casefile.PredecessorBuilder
	for i := range o.journal {
		if err := past.Step(&o.journal[i]); err != nil {
			o.tb.Fatal(err)
		}
	}
	next := &casefile.Case{ID: "case-2", District: "d1", Follows: o.c.ID, Predecessor: past.Predecessor(o.m.Name)}
	o.world = &world{m: o.m, org: o.org, c: next}
	for i := range path {
		if err := o.enter(&path[i].cmd, opened); err != nil || o.c.State != path[i].state {
			return fmt.Errorf("%w: the replacement cannot repeat %s: %v", errOtherHistory, path[i].cmd.Event, err)
		}
	}
	return nil
}

// enterTwice draws a history, enters it promptly and with delays, and describes how the timers differ.
// The error means that the history cannot be compared.
func enterTwice(tb testing.TB, r *rapid.T, m *procedure.Machine, delays delay) (difference string, err error) {
	closures := [][]string{{"2026-03-03"}, {"2026-03-09", "2026-03-10"}, {"2026-03-04", "2026-03-05", "2026-03-06", "2026-03-16"}, {"2026-04-01", "2026-04-02"}}
	closed := rapid.SampledFrom(closures).Draw(r, "closed")
	prompt := newOffice(tb, m, closed)
	facts, err := prompt.drawFacts(r, delays)
	if err != nil {
		return "", err
	}
	end := calendar.Later(facts[len(facts)-1].typed, prompt.c.At).Add(drawWait(r) + time.Second)
	if err := prompt.enter(nil, end); err != nil {
		return "", err
	}
	slow := newOffice(tb, m, closed)
	if delays&lateClosures != 0 {
		slow = newOffice(tb, m, nil)
	}
	if err := slow.enterLate(r, facts, delays, closed, end); err != nil {
		refusal, isRefusal := errors.AsType[*casefile.Refusal](err)
		if isRefusal && !slices.Contains([]casefile.Code{casefile.CodeGuard, casefile.CodeTimer, casefile.CodePastDate}, refusal.Code) { // these may read the time
			return fmt.Sprintf("the slow office is refused: %v\n%s", err, slow.story()), nil
		}
		return "", err
	}
	want, got := prompt.describeTimers(delays), slow.describeTimers(delays)
	if want == got {
		return "", nil
	}
	return fmt.Sprintf("entered promptly:\n%s%s\nentered late:\n%s%s", want, prompt.story(), got, slow.story()), nil
}

// drawWait returns a time between two facts, which is often long enough to miss a limit.
func drawWait(r *rapid.T) time.Duration {
	hours := rapid.SampledFrom([]int{0, 1, 3, 7, 24, 26, 50, 72, 100, 170, 240, 400}).Draw(r, "hours")
	return time.Duration(hours) * time.Hour
}

// drawFacts draws a history, and enters each fact when it happens.
func (o *office) drawFacts(r *rapid.T, delays delay) (facts []fact, err error) {
	typed := at("2026-03-02 08:00").Add(time.Duration(rapid.IntRange(0, 6*24).Draw(r, "received")) * time.Hour)
	received := typed
	var path []fact
	for n := rapid.IntRange(2, 14).Draw(r, "steps"); n > 0 && !o.c.Ended(); n-- {
		f := fact{cmd: o.drawCommand(r, typed)}
		f.at = typed.Add(drawWait(r) + time.Second)
		f.typed = f.at
		trans := o.transitionOf(&f.cmd)
		switch {
		case f.cmd.End != nil:
			f.cmd.End.At = f.at
			f.child = slices.IndexFunc(o.c.Children, func(ch casefile.Child) bool { return ch.ID == f.cmd.End.Case })
		case !o.c.Started():
			f.at, f.typed = received, received
			if delays&lateReceipt != 0 && journal.IsOfficer(f.cmd.Actor) {
				f.typed = received.Add(drawWait(r) + time.Hour)
			}
		case o.c.Visits == 1 && trans != nil && trans.MayIssue(procedure.Receipt):
			if len(facts) > 1 {
				continue // the desk accepts an application when it receives it, or not at all
			}
			f.at, f.typed = received, typed
		}
		isWaiting := o.c.Wait == procedure.WaitsForApplicant
		entered := len(o.journal)
		if err := o.enter(&f.cmd, f.at); errors.Is(err, errOtherHistory) {
			return nil, err
		} else if err != nil {
			typed = calendar.Later(typed, f.at)
			continue
		}
		f.isSupply = isWaiting && trans != nil && journal.IsOfficer(f.cmd.Actor) && (o.m.NextOpenState(trans) != nil || o.c.Supplied)
		if f.isSupply && delays&lateDocuments != 0 {
			f.typed = f.at.Add(drawWait(r))
		}
		path = o.noteOutcome(&f, path, o.journal[entered:])
		facts = append(facts, f)
		typed = f.typed
	}
	if len(facts) == 0 {
		return nil, errors.New("the case was not opened")
	}
	return facts, nil
}

// transitionOf returns the declared transition that a command names, or nil.
func (o *office) transitionOf(cmd *Command) *procedure.Transition {
	if !o.c.Started() {
		return o.m.Open
	}
	return o.m.State(o.c.State).Transition(cmd.Event)
}

// drawCommand returns the end of a child, a resumption or a transition. Most of the transitions leave the case open.
func (o *office) drawCommand(r *rapid.T, now time.Time) Command {
	h := history{world: o.world}
	if end := h.drawEnd(r, now); end != nil {
		return *end
	}
	transitions := []*procedure.Transition{o.m.Open}
	if o.c.Started() {
		transitions = slices.DeleteFunc(slices.Clone(o.m.State(o.c.State).Transitions), func(trans *procedure.Transition) bool { return !isManual(trans) })
	}
	ends := func(trans *procedure.Transition) bool {
		return trans.Branches[0].To != "" && o.m.NextOpenState(trans) == nil
	}
	if onward := slices.DeleteFunc(slices.Clone(transitions), ends); len(onward) > 0 && rapid.IntRange(0, 7).Draw(r, "end") < 7 {
		transitions = onward
	}
	if len(transitions) == 0 {
		return Command{ID: "id", Event: journal.EventClaim}
	}
	trans := rapid.SampledFrom(transitions).Draw(r, "move")
	if o.c.Suspended() {
		return Command{ID: "id", Event: journal.EventResume, Actor: o.drawActor(r, o.m.State(o.c.State).Transition(o.c.Suspension.Event))}
	}
	cmd := Command{ID: "id", Event: trans.Event, Actor: o.drawActor(r, trans)}
	if cmd.Actor == journal.Parent && !o.c.Started() {
		o.c.Parent = journal.CaseRef{Case: "case-0", District: "d1"}
	}
	branch := rapid.SampledFrom(trans.Branches).Draw(r, "branch")
	for _, n := range slices.Concat(trans.Needs, branch.Needs) {
		if f := o.m.Field(n.Name); !n.Optional || (f == nil || f.By != procedure.ByParent) && rapid.Bool().Draw(r, n.Name) {
			h.give(r, &cmd, n.Name, now.Add(20*24*time.Hour))
		}
	}
	if s := o.m.State(branch.To); s != nil && s.Owner != "" {
		cmd.Unit = s.Owner + "-1"
		for _, child := range s.Opens {
			if child.At != "" {
				cmd.Units = append(cmd.Units, ChildUnit{child.Name, child.At + "-1"})
			}
		}
	}
	return cmd
}

// drawActor returns an officer who may take a transition. If no officer may, it returns the actor who does.
func (o *office) drawActor(r *rapid.T, trans *procedure.Transition) string {
	person := rapid.SampledFrom([]string{"-b", "-a"}).Draw(r, "person")
	for _, by := range trans.By {
		if by == procedure.ByAssignee {
			return o.c.Assignee.Unit + person
		}
		if o.m.Role(by) != nil {
			return by + "-1" + person
		}
	}
	return trans.By[0]
}

// noteOutcome completes a fact from its entries. The parameter path holds the transitions that led to the former state,
// without loops. The result is the same kind of path to the new state.
func (o *office) noteOutcome(f *fact, path []fact, entries []journal.Entry) []fact {
	c := o.c
	f.state, f.isEnded = c.State, c.Ended()
	f.isPaused = slices.ContainsFunc(c.Timers, func(t sla.Timer) bool { return t.Paused() })
	hasMoved := false
	for i := range entries {
		hasMoved = hasMoved || entries[i].Kind.ChangesState()
		if e := &entries[i]; e.Kind == journal.Moved && e.ByOfficer() { // a replacement does not know which unit had the case before
			f.cmd.Unit = e.Assignee.Unit
		}
		for _, change := range entries[i].TimerChanges {
			f.isExtended = f.isExtended || change.Kind == sla.Extend || change.Kind == sla.Move
		}
	}
	if i := slices.IndexFunc(path, func(x fact) bool { return x.state == c.State }); i >= 0 {
		hasNewDate := slices.ContainsFunc(append(slices.Clip(path[i:]), *f), func(x fact) bool { return x.isExtended })
		path = slices.Clone(path[:i+1])
		path[i].isExtended = path[i].isExtended || hasNewDate && slices.ContainsFunc(c.Timers, func(t sla.Timer) bool { return t.Limit.Until != "" })
	} else if hasMoved {
		path = append(path, *f)
	}
	// Repeating an extension, or a transition that stops a running timer, would be a new act of the office.
	isAct := func(x fact) bool {
		isStopped := func(t sla.Timer) bool { return t.Active && slices.Contains(o.m.Timer(t.Name).Stops, x.state) }
		return x.isExtended || slices.ContainsFunc(c.Timers, isStopped)
	}
	// So is a void that cancels a refusal. The work is then owed again, as after a reopening.
	isRefused := slices.ContainsFunc(o.journal, func(e journal.Entry) bool { return slices.Contains(e.Issued, procedure.Refusal) })
	isReplaceable := !c.Ended() && !c.Fold.HasResult && checkVoid(c).IsZero() // a result allows only a duplicate
	if isReplaceable && !isRefused && len(c.Children) == 0 && !c.Suspended() && !c.Supplied && !slices.ContainsFunc(path, isAct) {
		f.pathToHere = path
	}
	return path
}

// enterLate enters the facts with the given delays, and sweeps the case at the end.
func (o *office) enterLate(r *rapid.T, facts []fact, delays delay, closed []string, end time.Time) error {
	after := func(label string, isPossible func(f *fact) bool) int {
		var possible []int
		for i := range facts {
			if isPossible(&facts[i]) {
				possible = append(possible, i)
			}
		}
		if len(possible) == 0 {
			return -1
		}
		return rapid.SampledFrom(possible).Draw(r, label)
	}
	isReceivedEarlier := facts[0].typed.After(facts[0].at)
	receipt := after("receipt", func(f *fact) bool { return isReceivedEarlier && !f.isEnded })
	closure := after("closure", func(*fact) bool { return delays&lateClosures != 0 })
	void := after("void", func(f *fact) bool { return delays&voidAndReplace != 0 && f.pathToHere != nil })
	if isReceivedEarlier && receipt < 0 {
		return errors.New("the case ended at its opening")
	}
	for i := range facts {
		f := &facts[i]
		cmd := f.cmd
		if f.isSupply && f.typed.After(f.at) {
			cmd.Stated = f.at
		}
		if cmd.End != nil { // a replacement gives its children other ids
			cmd.End = new(*cmd.End)
			cmd.End.Case = o.c.Children[f.child].ID
		}
		if err := o.enter(&cmd, f.typed); err != nil {
			// A replacement has not been through the loops, so a condition that counts them can choose another branch,
			// which the command's unit does not fit.
			refusal, isRefusal := errors.AsType[*casefile.Refusal](err)
			isReplaced := void >= 0 && i > void
			if isReplaced && isRefusal && refusal.Code == casefile.CodeNameTheUnit && len(o.transitionOf(&cmd).Branches) > 1 {
				return errOtherHistory
			}
			// Whether a reissue allows another apology depends on the due dates that the office knew.
			if isRefusal && refusal.Code == casefile.CodeAtMost && o.transitionOf(&cmd).MayIssue(procedure.Apology) {
				return errOtherHistory
			}
			return err
		}
		if o.c.State != f.state {
			return errOtherHistory
		}
		next := end
		if i+1 < len(facts) {
			next = calendar.Later(facts[i+1].at, f.typed)
		}
		if i == receipt {
			if err := o.correctWith(journal.EventReceivedEarlier, facts[0].at, f.typed); err != nil {
				return err
			}
		}
		if i == closure {
			o.close(f.typed, closed)
		}
		if i == void {
			if err := o.replaceBetween(f, next); err != nil {
				return err
			}
		}
	}
	return o.enter(nil, end)
}

// replaceBetween replaces the case after a fact and before the next one. The time between the void and the replacement
// counts, so there is none while a timer is paused.
func (o *office) replaceBetween(f *fact, next time.Time) error {
	voided := f.typed.Add(next.Sub(f.typed) / 2)
	opened := calendar.Earliest(next, voided.Add(48*time.Hour))
	if f.isPaused {
		opened = voided
	}
	return o.replace(f.pathToHere, voided, opened)
}

// describeTimers describes the properties of the timers that must not depend on when the facts were entered. For some
// runs it gives only the lateness: a run that ended in time keeps its old due date, and a replacement repeats the runs
// that have ended.
func (o *office) describeTimers(delays delay) string {
	var b strings.Builder
	known := casefile.Facts{Case: o.c, Instant: o.c.At}
	for _, timer := range o.m.Timers {
		fmt.Fprintf(&b, "%s: late %v", timer.Name, known.Overdue(timer.Name))
		if t := o.c.DeclaredTimer(timer.Name); t != nil && (t.Active || t.EndedLate() && delays&voidAndReplace == 0) {
			fmt.Fprintf(&b, ", due %v, expired %v", t.Due.In(local), t.Active && t.Expired)
		}
		b.WriteString("\n")
	}
	return b.String()
}

// story lists the entries of the case, for a failure's message.
func (o *office) story() string {
	var b strings.Builder
	for i := range o.journal {
		if e := &o.journal[i]; e.Kind != journal.Warned {
			fmt.Fprintf(&b, "  %s %s %s %s%s\n", e.At.In(local).Format("Mon 01-02 15:04:05"), e.Kind, e.Event, e.To, e.Deadline.Timer)
		}
	}
	return b.String()
}
