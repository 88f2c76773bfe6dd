package casefile

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/procedure"
)

// command decides the command at now, once all that fell due is settled: one
// entry, or a refusal.
func (d *decider) command(now time.Time) error {
	if done, err := d.delivered(now); done {
		return err
	}
	d.look(now)
	mv, err := d.admit(now)
	if err != nil {
		return err
	}
	if mv == nil {
		return d.builtin(now)
	}
	who := d.cmd.For
	if d.waive&WaiveBy == 0 {
		if who, err = d.entitled(mv.By, now); err != nil {
			return err
		}
	}
	if err := d.unhindered(mv, who); err != nil {
		return err
	}
	e := d.draft(now, Moved)
	d.sign(e, who)
	refused := d.declared(e, mv)
	if refused == nil {
		return nil
	}
	if d.plan.refused.ReturnNumber == 0 {
		d.drop()
		return refused
	}
	if err := d.cite(e); err != nil {
		return err
	}
	return refused
}

// sign puts the command's marks on the draft.
func (d *decider) sign(e *Entry, who string) {
	e.Event, e.Actor, e.For = d.cmd.Event, d.cmd.Actor, who
	e.Command, e.Digest, e.Channel = d.cmd.ID, d.cmd.Digest, d.cmd.Channel
}

// declared finishes the draft of a move that the file declares: what it
// carries, the branch, the unit, the loop policy, then the effects.
func (d *decider) declared(e *Entry, mv *procedure.Move) error {
	d.plan = plan{}
	if err := d.checkInput(e, mv); err != nil {
		return err
	}
	if err := d.choose(mv, e, e.At); err != nil {
		return err
	}
	if err := d.branchNeeds(); err != nil {
		return err
	}
	d.plan.units, d.plan.auto = d.cmd.Units, d.cmd.Actor == Parent
	if d.plan.to == nil && (d.cmd.Unit != "" || len(d.cmd.Units) > 0) {
		return d.refuse(CodeNameTheUnit, wordsNoUnit)
	}
	if d.plan.to != nil {
		if err := d.assignHolder(d.cmd.Unit); err != nil {
			return err
		}
		if err := d.police(); err != nil {
			return err
		}
	}
	if !d.c.Started() {
		d.opening(e)
	}
	return d.take(e)
}

// opening turns the draft into the first entry of the journal.
func (d *decider) opening(e *Entry) {
	e.Kind = Opened
	e.Opening = &Opening{
		Case: d.c.ID, District: d.c.District,
		Procedure: d.m.Name, Version: d.m.Version, Identity: d.m.Identity, Wording: d.m.Wording,
		Applicant: d.c.Applicant, Parent: d.c.Parent, Follows: d.c.Follows, Predecessor: d.c.Predecessor,
		Tightened: d.tightened(),
	}
	d.tight = e.Opening.Tightened // the first dues read it
}

// take gives the draft the effects of the planned move, in the order of the
// language, and commits it.
func (d *decider) take(e *Entry) error {
	p := &d.plan
	e.Branch = p.n
	e.Issued = append(append(e.Issued, p.move.Issues...), p.branch.Issues...)
	if err := d.followDates(e); err != nil {
		return err
	}
	if err := d.extend(e); err != nil {
		return err
	}
	if err := d.promise(e); err != nil {
		return err
	}
	switch {
	case p.move.Suspends != nil:
		if err := d.suspend(e); err != nil {
			return err
		}
	case p.to == nil:
		e.Kind = Stayed
	default:
		if err := d.arrive(e); err != nil {
			return err
		}
	}
	return d.commit(e)
}

// admit makes the first checks: the case is open and not suspended, the caller
// not stale, the event in the table and not automatic. It returns the declared
// move, or nil for a built-in command.
func (d *decider) admit(now time.Time) (*procedure.Move, error) {
	c, event := d.c, d.cmd.Event
	if !c.Started() {
		if event != EventOpen {
			return nil, d.refuse(CodeClosed, wordsNotOpened)
		}
		// What a case orders belongs to it, and is still opened where it lies.
		if by := d.view.ContinuedBy(); by != "" && d.cmd.Actor != Parent {
			return nil, d.refuse(CodeContinued, ContinuedReason(text(c.District, c.District), text(by, by)), by)
		}
		return d.m.Open, nil
	}
	if event == EventErase || event == EventAnswer {
		return nil, nil
	}
	if c.Ended() {
		return nil, d.refuse(CodeClosed, wordsEnded(d.m, c))
	}
	if c.Suspended() && event != EventResume && event != EventNote && event != EventTakeBack {
		return nil, d.refuse(CodeSuspended, wordsSuspended)
	}
	if x := d.cmd.Expect; x != 0 && (x < c.memory.firm || x > c.Seq) {
		return nil, d.refuse(CodeStale, wordsStale(c))
	}
	if event == EventTakeBack {
		return nil, d.revocable(now)
	}
	mv := d.m.State(c.State).Move(event)
	switch {
	case mv != nil && mv.Automatic():
		return nil, d.refuse(CodeAutomatic, wordsAutomatic(mv))
	case mv != nil:
		return mv, nil
	case event == EventResume && !c.Suspended(), event == EventHandBack && !c.Supplied, BuiltinTitles[event].IsZero():
		return nil, d.refuse(CodeNoSuchMove, wordsNoSuchMove(d.m, c, event))
	}
	return nil, nil
}

// unhindered checks that none of the persons made what the move is not_by, and
// that the event was not made as often as allowed.
func (d *decider) unhindered(mv *procedure.Move, who string) error {
	for _, k := range d.c.memory.deeds {
		mine := k.person == d.cmd.Actor || who != "" && k.person == who
		if mine && d.waive&WaiveNotBy == 0 && slices.Contains(mv.NotBy, k.event) {
			return d.refuseNaming(CodeSeparation, wordsSeparation(d.m, k), k.event)
		}
	}
	if n := tally(d.c.EventCounts, mv.Event); mv.AtMost > 0 && n >= int64(mv.AtMost) {
		return d.refuse(CodeAtMost, wordsAtMost(mv))
	}
	return nil
}

// plan is where a move leads: the branch taken and who will hold the case.
type plan struct {
	move   *procedure.Move
	branch *procedure.Branch
	n      int              // place of the branch, from 1; 0 without choose
	to     *procedure.State // nil stays
	holder Holder
	units  []ChildUnit // named for children
	auto   bool        // nobody is there to name a unit
	// refused is a return that the loop policy refuses, to be recorded.
	refused Handover
}

// choose evaluates the move's guard and takes the first branch whose guard is
// true. Each guard sees the destination it leads to as entered.
func (d *decider) choose(mv *procedure.Move, e *Entry, instant time.Time) error {
	d.plan = plan{move: mv, auto: mv.Automatic()}
	to := ""
	if len(mv.Branches) == 1 {
		to = mv.Branches[0].To
	}
	d.see(e, to, instant)
	if ok, err := d.holds(mv.When); err != nil || !ok {
		return d.guarded(mv, err)
	}
	for i := range mv.Branches {
		b := &mv.Branches[i]
		d.facts.to = b.To
		ok, err := d.holds(b.When)
		if err != nil {
			return d.guarded(mv, err)
		}
		if !ok {
			continue
		}
		if !b.Refuse.IsZero() {
			return d.refuse(CodeGuard, b.Refuse)
		}
		d.plan.branch = b
		if len(mv.Branches) > 1 {
			d.plan.n = i + 1
		}
		if b.To != "" {
			d.plan.to = d.m.State(b.To)
		}
		return nil
	}
	return d.guarded(mv, nil)
}

// holds evaluates a guard over the facts; none is true.
func (d *decider) holds(g *procedure.Guard) (bool, error) {
	if g == nil {
		return true, nil
	}
	return g.Eval(&d.facts)
}

// item picks the limit of an allowance that the facts choose.
func (d *decider) item(a *procedure.Allowance) (int, procedure.Limit, error) {
	for i := range a.Limits {
		ok, err := d.holds(a.Limits[i].When)
		if err != nil {
			return 0, procedure.Limit{}, d.guarded(d.plan.move, err)
		}
		if ok {
			return i, a.Limits[i].Limit, nil
		}
	}
	return 0, procedure.Limit{}, nil
}

// guarded turns what a guard answered into the refusal of its move.
func (d *decider) guarded(mv *procedure.Move, err error) error {
	if err != nil {
		return d.refuse(CodeGuardError, wordsGuardError(fmt.Sprint(err)))
	}
	return d.refuse(CodeGuard, wordsGuard(mv))
}

// needs reports whether the planned move, or the branch taken, lists a name.
func (p *plan) needs(name string) bool {
	return listed(p.move.Needs, name) != nil || p.branch != nil && listed(p.branch.Needs, name) != nil
}

// issues reports whether the planned move or the branch taken issues a slip.
func (p *plan) issues(s procedure.IssuedDocument) bool {
	return slices.Contains(p.move.Issues, s) || slices.Contains(p.branch.Issues, s)
}

func listed(needs []procedure.Need, name string) *procedure.Need {
	for i := range needs {
		if needs[i].Name == name {
			return &needs[i]
		}
	}
	return nil
}

// facts are what the guards of one entry see: the case with the entry's data
// laid over its own and the destination's entry counted, as of the instant from
// which the entry holds. They implement procedure.Facts.
type facts struct {
	c       *Case
	e       *Entry    // the draft; nil when it brings nothing
	to      string    // destination; "" for a stay
	instant time.Time // expiries after it are not seen
}

// Has reports whether a field is known, personal ones included.
func (f *facts) Has(field string) bool { return f.datum(field) != nil }

// Value is the last value of a field that is not personal.
func (f *facts) Value(field string) procedure.Value {
	if d := f.datum(field); d != nil {
		return d.Value
	}
	return procedure.Value{}
}

func (f *facts) datum(field string) *Datum {
	if f.e != nil {
		if d := datumOf(f.e.Data, field); d != nil {
			return d
		}
	}
	return datumOf(f.c.Data, field)
}

func datumOf(list []Datum, field string) *Datum {
	for i := range list {
		if list[i].Name == field {
			return &list[i]
		}
	}
	return nil
}

// document is the last of a document, or nil.
func (f *facts) document(name string) *Document {
	if f.e != nil {
		if d := documentOf(f.e.Documents, name); d != nil {
			return d
		}
	}
	return documentOf(f.c.Documents, name)
}

func documentOf(list []Document, name string) *Document {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}
	return nil
}

// Visits is how often a state was entered, the destination included.
func (f *facts) Visits(state string) int64 {
	n := tally(f.c.StateCounts, state)
	if state == f.to {
		n++
	}
	return n
}

// Count is how often an event was made before this command.
func (f *facts) Count(event string) int64 { return tally(f.c.EventCounts, event) }

// Child is where the latest child of a name ended; empty until it has.
func (f *facts) Child(name string) (string, procedure.Outcome) {
	for i := len(f.c.Children) - 1; i >= 0; i-- {
		if ch := &f.c.Children[i]; ch.Name == name {
			return ch.EndState, ch.Outcome
		}
	}
	return "", ""
}

// Outcomes are those of the ended children, the latest of each name, in order
// of name.
func (f *facts) Outcomes() []procedure.Outcome {
	var latest []Child
	for i := range f.c.Children {
		latest = put(latest, f.c.Children[i].Name, f.c.Children[i], func(c *Child) string { return c.Name })
	}
	outcomes := make([]procedure.Outcome, 0, len(latest))
	for i := range latest {
		if !latest[i].Open() {
			outcomes = append(outcomes, latest[i].Outcome)
		}
	}
	return outcomes
}

// Overdue reports whether some run of a clock has an expiry not lifted.
func (f *facts) Overdue(clock string) bool {
	for i := range f.c.memory.marks {
		k := &f.c.memory.marks[i]
		if k.kind == Expired && k.Timer == clock && !k.at.After(f.instant) {
			return true
		}
	}
	return false
}

// see points the facts at the entry being composed.
func (d *decider) see(e *Entry, to string, instant time.Time) {
	d.facts = facts{c: d.c, e: e, to: to, instant: instant}
}

// arrive gives the draft the end of one visit and the begin of the next:
// clocks, the visit's limit, holder, children; or the end of the case.
func (d *decider) arrive(e *Entry) error {
	to := d.plan.to
	e.To, e.Outcome, e.Wait = to.Name, to.Outcome, to.WaitsFor
	e.Holder = d.plan.holder
	e.Handover = d.handover(e.Holder.Unit, d.plan.branch != nil && d.plan.branch.SendsBack)
	if err := d.tickAll(e, to); err != nil {
		return err
	}
	if to.Final() {
		if d.c.Visit.Active {
			e.TimerChanges = append(e.TimerChanges, TimerChange{Timer: procedure.VisitClock, Kind: TimerStop})
		}
		d.tell(e)
		return nil
	}
	if err := d.start(e, procedure.VisitClock, d.c.Visits+1, &to.Within, to); err != nil {
		return err
	}
	return d.order(e, to)
}

// tick gives a clock what entering a state does to it: stop beats pause beats
// start.
func (d *decider) tick(e *Entry, k *procedure.Clock, to *procedure.State) error {
	t := d.pending(e, k.Name)
	switch {
	case t.Active && (to.Final() || slices.Contains(k.Stops, to.Name)):
		e.TimerChanges = append(e.TimerChanges, TimerChange{Timer: k.Name, Kind: TimerStop})
		return nil
	case t.Active && slices.Contains(k.PausedIn, to.Name):
		return d.halt(e, t, to.Name)
	case t.Active:
		return d.proceed(e, t, to.Name)
	case to.Final() || slices.Contains(k.Stops, to.Name):
		return nil
	case slices.Contains(k.Starts, to.Name) || len(k.Starts) == 0 && !d.c.Started():
		return d.start(e, k.Name, t.Run+1, &k.Within, to)
	}
	return nil
}

// halt pauses a timer, as it stands after the draft's changes, unless it is.
func (d *decider) halt(e *Entry, t *Timer, state string) error {
	if t.Paused() {
		return nil
	}
	at := e.EffectiveAt()
	t.pause(at)
	return d.turn(e, t, TimerChange{Kind: TimerPause}, state, at)
}

// proceed ends a timer's pause, if there is one.
func (d *decider) proceed(e *Entry, t *Timer, state string) error {
	if !t.Paused() {
		return nil
	}
	at := e.EffectiveAt()
	t.run(at)
	return d.turn(e, t, TimerChange{Kind: TimerResume}, state, at)
}

// turn adds a turn whose dues follow from the timer as it leaves it.
func (d *decider) turn(e *Entry, t *Timer, u TimerChange, state string, at time.Time) (err error) {
	u.Timer = t.Name
	if u.Due, err = d.due(t, at); err != nil {
		return err
	}
	if u.Target, err = d.target(t, state); err != nil {
		return err
	}
	e.TimerChanges = append(e.TimerChanges, u)
	return nil
}

// start begins a run of a clock or a visit with its full allowance.
func (d *decider) start(e *Entry, name string, run int, a *procedure.Allowance, to *procedure.State) error {
	at := e.EffectiveAt()
	item, limit, err := d.item(a)
	if err != nil {
		return err
	}
	u := TimerChange{Timer: name, Kind: TimerStart, Run: run, Limit: limit, LimitIndex: item}
	if u.FirstDue, err = d.fullAt(limit, at, nil); err != nil {
		return err
	}
	t := d.pending(e, name)
	t.start(&u, at)
	u.Due = u.FirstDue
	if u.Target, err = d.target(t, to.Name); err != nil {
		return err
	}
	if run > 1 && name != procedure.VisitClock {
		u.FirstDue = time.Time{}
	}
	e.TimerChanges = append(e.TimerChanges, u)
	return nil
}
