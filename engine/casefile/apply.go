package casefile

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// FoldError says that an entry does not follow from the case: a gap, a step
// back in time, or something the case does not have. The case is then not to
// be used any further.
type FoldError struct {
	Case   string
	Seq    int64 // of the entry
	Reason string
}

// Error names the case, the entry and the fault.
func (e *FoldError) Error() string {
	return fmt.Sprintf("case %q entry %d: %s", e.Case, e.Seq, e.Reason)
}

// Apply folds e into c: the only way a case changes. It copies results and
// evaluates nothing, keeps no part of e, and allocates only where the case
// learns something new (values, documents, children, a first move, a first use of a name).
// The error is a *FoldError.
func Apply(c *Case, e *Entry) error {
	if why := misfit(c, e); why != "" {
		return &FoldError{Case: c.ID, Seq: e.Seq, Reason: why}
	}
	if e.Kind == TakenBack {
		c.takeBack(e)
		return nil
	}
	c.keepMove(e)
	if e.Kind == Opened {
		c.open(e)
	}
	if e.Kind.IsAnnotation() {
		c.Seq, c.At = e.Seq, e.At
		return nil
	}
	if e.Kind != RefusedByPolicy {
		c.learn(e)
	}
	if why := c.turn(e); why != "" {
		return &FoldError{Case: c.ID, Seq: e.Seq, Reason: why}
	}
	switch e.Kind {
	case Opened, Moved, Observed:
		c.enter(e)
	case Claimed, Released, Assigned, Forwarded:
		c.hold(e)
	case Supplied:
		c.Supplied, c.Wait = true, ""
	case HandedBack:
		c.ask(e)
	case Suspended:
		c.Suspension = e.Suspension
		c.Suspension.By = nil
	case Resumed:
		c.Suspension = Suspension{}
	case ChildEnded, Notified:
		c.hear(e)
	case NotTaken:
		c.memory.fire(e)
		if e.Actor == Parent {
			c.memory.bidden = ""
		}
	case Expired, Warned, TargetMissed:
		c.mark(e)
	case Lifted:
		c.lift(e)
	case RefusedByPolicy:
		c.memory.policy = append(c.memory.policy, pairOf(e.Handover.From, e.Handover.To))
	case Recomputed:
		c.Calendar, c.Suspension.Due = e.Calendar, e.Suspension.Due
		c.hold(e)
	case Reorganised:
		c.hold(e)
	}
	c.remember(e)
	c.Seq, c.At = e.Seq, e.At
	return nil
}

// misfit says why e cannot follow, "" when it can.
func misfit(c *Case, e *Entry) string {
	switch {
	case e.Seq != c.Seq+1:
		return fmt.Sprintf("follows entry %d", c.Seq)
	case e.At.Before(c.At):
		return "lies before the entry ahead of it"
	case (e.Kind == Opened) != (e.Seq == 1) || (e.Kind == Opened) != (e.Opening != nil):
		return "an opening is entry 1 and no other"
	case e.Kind == Opened && c.ID != "" && (c.ID != e.Opening.Case || c.District != e.Opening.District):
		return "opens another case"
	case !e.Kind.known():
		return fmt.Sprintf("kind %q is not known", e.Kind)
	case c.Ended() && e.Kind != ChildEnded && e.Kind != Notified && !e.Kind.IsAnnotation() && e.Kind != Observed:
		return "the case has ended"
	case e.Kind.ChangesState() && e.To == "":
		return "leads nowhere"
	}
	return misfitOf(c, e)
}

// misfitOf is misfit for what an entry refers to.
func misfitOf(c *Case, e *Entry) string {
	switch e.Kind {
	case TakenBack:
		if l := &c.memory.done; e.TakesBack != l.seq || l.final {
			return "takes back what is final"
		} else if l.before == nil || !l.before.Started() {
			return ErrNeedsJournal.Error()
		}
	case Suspended, Resumed:
		if c.Suspended() != (e.Kind == Resumed) {
			return "the case is suspended, or it is not"
		}
	case ChildEnded:
		if ch := c.Child(e.Child.ID); ch == nil || !ch.Open() {
			return "no such child is open"
		}
	case Notified:
		if e.Child.ID != c.Parent.Case && c.Child(e.Child.ID) == nil {
			return "neither parent nor child"
		}
	case Expired, Warned, TargetMissed:
		if t := c.Timer(e.Deadline.Timer); t == nil || !t.Active || t.Run != e.Deadline.Run {
			return "no such timer is on"
		}
	case Lifted:
		if c.memory.find(e.Deadline.Lifts) < 0 {
			return "lifts nothing"
		}
	}
	return ""
}

// open takes over what only an opening carries.
func (c *Case) open(e *Entry) {
	o := e.Opening
	c.ID, c.District = o.Case, o.District
	c.Procedure, c.Version, c.Identity, c.Wording = o.Procedure, o.Version, o.Identity, o.Wording
	c.Applicant, c.Parent, c.Follows, c.Predecessor = o.Applicant, o.Parent, o.Follows, o.Predecessor
	c.Tightened = append(c.Tightened[:0], o.Tightened...)
	c.Opened, c.Calendar = e.At, e.Calendar
	c.reserve()
}

// learn keeps the last value of each field and document.
func (c *Case) learn(e *Entry) {
	for i := range e.Data {
		c.Data = put(c.Data, e.Data[i].Name, e.Data[i], nameOfDatum)
	}
	for i := range e.Documents {
		c.Documents = put(c.Documents, e.Documents[i].Name, e.Documents[i], nameOfDocument)
		if at := slices.Index(c.Lacks, e.Documents[i].Name); at >= 0 {
			c.Lacks = slices.Delete(c.Lacks, at, at+1)
		}
	}
}

// ask begins a wait, or goes on with it, for the papers that an entry lacks.
func (c *Case) ask(e *Entry) {
	c.Wait, c.Supplied, c.Lacks = e.Wait, false, c.Lacks[:0]
	if c.memory.asked = e.Wait == procedure.WaitsForApplicant && len(e.Lacks) > 0; c.memory.asked {
		c.Lacks = append(c.Lacks, e.Lacks...)
	}
}

// hear records what became of a child, or of the parent.
func (c *Case) hear(e *Entry) {
	if e.Child.ID == c.Parent.Case && e.Kind == Notified {
		c.Notified, c.memory.bidden = true, e.Child.Event
		return
	}
	ch := c.Child(e.Child.ID)
	if e.Kind == Notified {
		ch.Replied = true
		return
	}
	ch.EndedSeq, ch.EndState, ch.Outcome, ch.EndedAt = e.Seq, e.Child.State, e.Child.Outcome, e.Child.EndedAt
}

// enter begins a visit, or ends the case.
func (c *Case) enter(e *Entry) {
	m := &c.memory
	c.State, c.Outcome = e.To, e.Outcome
	c.ask(e)
	c.Suspension = Suspension{} // an observed case may leave one
	c.StateCounts = count(c.StateCounts, e.To)
	c.Visits++
	m.visit = e.Seq
	m.fired, m.policy, m.bidden = m.fired[:0], m.policy[:0], ""
	m.forget(c)
	for i := range e.ChildRequests {
		o := &e.ChildRequests[i]
		c.Children = append(c.Children, Child{
			ID: o.ID, Name: o.Name, Procedure: o.Procedure, District: o.District, Unit: o.Unit, State: e.To,
		})
	}
	if m.final = ""; c.Ended() {
		m.final = c.Holder.Unit
	}
	c.hold(e)
}

// hold puts the case into the hands of the entry's holder.
func (c *Case) hold(e *Entry) {
	c.Holder = e.Holder
	if h := e.Holder; !h.IsZero() {
		c.memory.desks = put(c.memory.desks, h.Role, desk{h.Role, h.Unit}, func(d *desk) string { return d.role })
	}
	if h := e.Handover; h.From != h.To {
		c.memory.pass(h, e.Seq)
	}
}

// remember keeps who made which event, and from when on a caller is stale and
// a child's end may take effect.
func (c *Case) remember(e *Entry) {
	m := &c.memory
	person := isPerson(e.Actor)
	if e.Kind == Moved || e.Kind == Stayed || e.Kind == Suspended || e.Kind == Observed {
		if e.Event != "" {
			c.EventCounts = count(c.EventCounts, e.Event)
		}
		if person {
			m.did(e.Event, e.Actor)
		}
		if isPerson(e.For) {
			m.did(e.Event, e.For)
		}
		if !person {
			m.fire(e)
		}
	}
	if person || e.Kind.ChangesState() || e.Kind == Reorganised {
		m.firm = e.Seq
	}
	if person || e.Kind.ChangesState() || e.Kind == Stayed || e.Kind == Resumed || e.Kind == Supplied ||
		e.Kind == Recomputed || e.Kind == Reorganised || e.Kind == Notified {
		if at := e.EffectiveAt(); at.After(m.floor) {
			m.floor = at
		}
	}
}

// isPerson reports whether an actor is an officer or the applicant.
func isPerson(actor string) bool { return actor != Engine && actor != Parent }

// ByOfficer reports whether an officer made the entry.
func (e *Entry) ByOfficer() bool { return isPerson(e.Actor) && e.Actor != Applicant }

// did keeps that a person made an event.
func (m *memory) did(event, person string) {
	for i := range m.deeds {
		if m.deeds[i].event == event && m.deeds[i].person == person {
			return
		}
	}
	m.deeds = append(m.deeds, deed{event, person})
}

// fire uses up an automatic move in this visit. One that changed the state has
// no visit left to be used up in.
func (m *memory) fire(e *Entry) {
	if e.Kind == Stayed || e.Kind == NotTaken {
		m.fired = append(m.fired, fired{event: e.Event, child: e.Child.ID, timer: e.Deadline.Timer, due: e.Deadline.Due})
	}
}

// mark keeps what passed, and that it need not be said again.
func (c *Case) mark(e *Entry) {
	t := c.Timer(e.Deadline.Timer)
	switch e.Kind {
	case Expired:
		t.Expired = true
	case TargetMissed:
		t.TargetMissed = true
	}
	c.memory.marks = append(c.memory.marks, mark{seq: e.Seq, at: e.EffectiveAt(), kind: e.Kind, DeadlineEvent: e.Deadline, limit: t.Limit})
}

// lift takes a mark back, so that it can be said again.
func (c *Case) lift(e *Entry) {
	m := &c.memory
	i := m.find(e.Deadline.Lifts)
	k := m.marks[i]
	m.marks = append(m.marks[:i], m.marks[i+1:]...)
	t := c.Timer(k.Timer)
	if t == nil || !t.Active || t.Run != k.Run {
		return
	}
	switch k.kind {
	case Expired:
		t.Expired = false
	case TargetMissed:
		t.TargetMissed = false
	}
}

// find is the place of a mark by its entry, or -1.
func (m *memory) find(seq int64) int {
	for i := range m.marks {
		if m.marks[i].seq == seq {
			return i
		}
	}
	return -1
}

// forget drops the marks that nothing can lift or ask for any more: those of
// ended visits, and the warnings and targets of ended runs. Expiries of clocks
// stay, as guards ask for them.
func (m *memory) forget(c *Case) {
	kept := m.marks[:0]
	for _, k := range m.marks {
		t := c.Timer(k.Timer)
		present := t != nil && t.Active && t.Run == k.Run
		if present || k.kind == Expired && k.Timer != procedure.VisitClock {
			kept = append(kept, k)
		}
	}
	m.marks = kept
}

// EffectiveAt is the instant from which an entry holds: Effective, or At.
func (e *Entry) EffectiveAt() time.Time {
	if e.Effective.IsZero() {
		return e.At
	}
	return e.Effective
}

// turn applies what an entry does to timers; it says what does not fit.
func (c *Case) turn(e *Entry) string {
	for i := range e.TimerChanges {
		u := &e.TimerChanges[i]
		t := c.Timer(u.Timer)
		if t == nil {
			if u.Kind != TimerStart {
				return "turns a timer that never started"
			}
			c.Clocks = put(c.Clocks, u.Timer, Timer{Name: u.Timer}, func(t *Timer) string { return t.Name })
			t = c.Clock(u.Timer)
		}
		if u.Kind != TimerStart && !t.Active {
			return "turns a timer that is not on"
		}
		if t.Expired && u.Kind != TimerStart && !u.DueAhead {
			c.memory.follow(t, u.Due)
		}
		t.turn(u, e.EffectiveAt())
	}
	return ""
}

// follow keeps the automatic moves of an expired timer used up when its due
// moves to an instant that has passed as well.
func (m *memory) follow(t *Timer, due time.Time) {
	for i := range m.fired {
		if m.fired[i].timer == t.Name && m.fired[i].due.Equal(t.Due) {
			m.fired[i].due = due
		}
	}
}

// turn applies one turn that takes effect at an instant.
func (t *Timer) turn(u *TimerChange, at time.Time) {
	switch u.Kind {
	case TimerStart:
		t.start(u, at)
		return
	case TimerStop:
		t.run(at)
		t.Active, t.Stopped = false, at
		return
	case TimerPromise:
		t.Promised = u.Promised
		return
	case TimerPause:
		t.pause(at)
	case TimerResume:
		t.run(at)
	case TimerExtend:
		t.Limit = u.Limit
	case TimerRecompute:
		if t.Run == 1 {
			t.FirstDue = u.FirstDue
		}
	}
	t.Due, t.Target = u.Due, u.Target
	if u.DueAhead {
		t.Expired = false
	}
}

// start begins a run; the promise and the first due of run 1 stay.
func (t *Timer) start(u *TimerChange, at time.Time) {
	pauses := t.Pauses[:0]
	if cap(pauses) == 0 {
		pauses = make([]calendar.Pause, 0, spare)
	}
	since, first := t.FirstStarted, t.FirstDue
	if u.Run == 1 || u.Timer == procedure.VisitClock {
		since, first = at, u.FirstDue
	}
	*t = Timer{
		Name: u.Timer, Active: true, Run: u.Run, Limit: u.Limit, LimitIndex: u.LimitIndex, Started: at, FirstStarted: since,
		Pauses: pauses, FirstDue: first, Due: u.Due, Target: u.Target, Promised: t.Promised,
	}
}

// pause opens a pause, or goes on with one that ended at this instant.
func (t *Timer) pause(at time.Time) {
	if n := len(t.Pauses); n > 0 && t.Pauses[n-1].To.Equal(at) {
		t.Pauses[n-1].To = time.Time{}
		return
	}
	t.Pauses = append(t.Pauses, calendar.Pause{From: at})
}

// run ends an open pause; one that covers nothing never was.
func (t *Timer) run(at time.Time) {
	n := len(t.Pauses)
	if n == 0 || !t.Pauses[n-1].To.IsZero() {
		return
	}
	if t.Pauses[n-1].From.Equal(at) {
		t.Pauses = t.Pauses[:n-1]
		return
	}
	t.Pauses[n-1].To = at
}

// spare is the room that an opened case keeps in the lists that ordinary moves
// lengthen, so that applying them allocates nothing.
const spare = 8

// reserve makes that room.
func (c *Case) reserve() {
	m := &c.memory
	c.StateCounts, c.EventCounts = slices.Grow(c.StateCounts, spare), slices.Grow(c.EventCounts, 2*spare)
	m.fired, m.marks = slices.Grow(m.fired, spare), slices.Grow(m.marks, spare)
	m.deeds, m.desks = slices.Grow(m.deeds, 4*spare), slices.Grow(m.desks, spare)
	m.paths, m.backs, m.policy = slices.Grow(m.paths, spare), slices.Grow(m.backs, spare), slices.Grow(m.policy, spare)
	if m.done.before != nil {
		m.done.before.reserve()
	}
	for i := range c.Clocks {
		c.Clocks[i].Pauses = slices.Grow(c.Clocks[i].Pauses, spare)
	}
	c.Visit.Pauses = slices.Grow(c.Visit.Pauses, spare)
}

// Clone returns a copy that shares nothing with c.
func (c *Case) Clone() *Case {
	var d Case
	d.copy(c)
	d.reserve()
	return &d
}

// copy makes c equal to o, in c's own memory.
func (c *Case) copy(o *Case) {
	tightened, clocks, visit := c.Tightened, c.Clocks, c.Visit.Pauses
	lacks := c.Lacks
	data, documents, entered, made, children := c.Data, c.Documents, c.StateCounts, c.EventCounts, c.Children
	m := c.memory
	*c = *o
	c.Tightened = append(tightened[:0], o.Tightened...)
	c.Data, c.Documents = append(data[:0], o.Data...), append(documents[:0], o.Documents...)
	c.Lacks = append(lacks[:0], o.Lacks...)
	c.StateCounts, c.EventCounts = append(entered[:0], o.StateCounts...), append(made[:0], o.EventCounts...)
	c.Children = append(children[:0], o.Children...)
	c.Visit.Pauses = append(visit[:0], o.Visit.Pauses...)
	c.Clocks = copyTimers(clocks, o.Clocks)
	c.memory.fired, c.memory.marks = append(m.fired[:0], o.memory.fired...), append(m.marks[:0], o.memory.marks...)
	c.memory.deeds, c.memory.desks = append(m.deeds[:0], o.memory.deeds...), append(m.desks[:0], o.memory.desks...)
	c.memory.paths, c.memory.backs = append(m.paths[:0], o.memory.paths...), append(m.backs[:0], o.memory.backs...)
	c.memory.policy = append(m.policy[:0], o.memory.policy...)
	c.memory.done.before = m.done.before.keep(o.memory.done.before)
}

// copyTimers is append(dst[:0], src...) in which each timer keeps the memory of
// its own pauses.
func copyTimers(dst, src []Timer) []Timer {
	dst = slices.Grow(dst[:0], len(src))[:len(src)]
	for i := range src {
		var pauses []calendar.Pause = dst[i].Pauses[:0]
		dst[i] = src[i]
		dst[i].Pauses = append(pauses, src[i].Pauses...)
	}
	return dst
}

// put replaces the item of that name in a list sorted by name, or inserts it
// where it belongs.
func put[T any](list []T, name string, item T, nameOf func(*T) string) []T {
	for i := range list {
		switch c := strings.Compare(nameOf(&list[i]), name); {
		case c == 0:
			list[i] = item
			return list
		case c > 0:
			return slices.Insert(list, i, item)
		}
	}
	return append(list, item)
}

func nameOfDatum(d *Datum) string       { return d.Name }
func nameOfDocument(d *Document) string { return d.Name }

// count adds one to the tally of a name.
func count(list []Tally, name string) []Tally {
	for i := range list {
		if list[i].Name == name {
			list[i].N++
			return list
		}
	}
	return put(list, name, Tally{name, 1}, func(t *Tally) string { return t.Name })
}

// tally is how often a name was counted.
func tally(list []Tally, name string) int64 {
	for i := range list {
		if list[i].Name == name {
			return list[i].N
		}
	}
	return 0
}
