package casefile

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// ErrCalendar says that Decide was given another calendar version than the
// open case counts by. Only EventRecompute may bring a new one, after a sweep with
// the old.
var ErrCalendar = errors.New("casefile: the case counts by another calendar version")

// Decide settles what fell due at or before now, each at its own instant, then
// reports in buf what cmd would do to c; nil is a sweep. It changes neither c
// nor cmd and reads nothing else: under one rules edition the same arguments
// give the same Decision on every machine, in every year.
//
// m must be the procedure the case is pinned to, cal the district's calendar in
// the version the case counts by, org the district's organisation, read as of
// each entry's own instant. now is cut to microseconds and lifted to the case's
// last instant if behind.
//
// It is for a case that has one calendar all its life, as of a foreign log; in a
// district whose register grows use [DecideIn].
//
// The error is a *Refusal, beside which the settled entries (and of a
// loop_policy one RefusedByPolicy) are in buf; or ErrCalendar, ErrNotRelated or
// a fault of the arguments or of this package, beside which nothing in buf is
// to be used.
func Decide(m *procedure.Machine, cal *calendar.Calendar, org *organisation.Timeline, c *Case, cmd *Command, now time.Time, buf *Decision) error {
	return decide(m, cal, nil, org, c, cmd, now, 0, buf)
}

func decide(m *procedure.Machine, cal *calendar.Calendar, calendars Calendars, org *organisation.Timeline, c *Case, cmd *Command, now time.Time, waive Waiver, buf *Decision) error {
	d := buf.begin(c)
	if c.Started() && c.Identity != m.Identity {
		return fmt.Errorf("casefile: case %q is pinned to procedure %s, not %s", c.ID, c.Identity, m.Identity)
	}
	recompute := cmd != nil && cmd.Event == EventRecompute
	if c.Started() && !c.Ended() && !recompute && c.Calendar != cal.Version() {
		return fmt.Errorf("%w: %s, not %s", ErrCalendar, c.Calendar, cal.Version())
	}
	if !fits(m, c) {
		return fmt.Errorf("casefile: case %q does not fit procedure %q", c.ID, m.Name)
	}
	d.m, d.cal, d.calendars, d.org, d.cmd, d.waive = m, cal, calendars, org, cmd, waive
	if now = calendar.Truncate(now); now.Before(c.At) {
		now = c.At
	}
	return d.run(now, recompute)
}

// fits reports whether the procedure has what the case stands in. Only a case
// read from bytes that were tampered with does not.
func fits(m *procedure.Machine, c *Case) bool {
	if !c.Started() {
		return true
	}
	s := m.State(c.State)
	if s == nil || c.Suspended() && (s.Move(c.Suspension.Event) == nil || s.Move(c.Suspension.Event).Suspends == nil) {
		return false
	}
	if c.Supplied && m.SupplementMove(s) == nil {
		return false
	}
	for i := range c.Clocks {
		if m.Clock(c.Clocks[i].Name) == nil {
			return false
		}
	}
	return c.memory.bidden == "" || s.Move(c.memory.bidden) != nil
}

// decider is one decision under way. It lives in the Decision, so that
// deciding again into the same buffer allocates nothing.
type decider struct {
	m   *procedure.Machine
	cal *calendar.Calendar
	// calendars are those of the register, nil where only cal ever counts.
	calendars Calendars
	org       *organisation.Timeline
	cmd       *Command
	waive     Waiver
	out       *Decision

	c     *Case              // working copy: c with the entries so far
	view  *organisation.View // as of the instant being decided
	facts facts              // of the entry being composed
	plan  plan               // likewise
	tight []TightenedLimit   // of an opening being composed
	timer Timer              // scratch of pending
}

// begin empties the buffer and sets up a decision about c.
func (b *Decision) begin(c *Case) *decider {
	d := &b.work
	b.Entries, b.Wake = b.Entries[:0], time.Time{}
	b.after.copy(c)
	d.out, d.c, d.tight = b, &b.after, nil
	return d
}

// run settles, decides the command and settles what that armed.
func (d *decider) run(now time.Time, recompute bool) error {
	if !recompute {
		if err := d.follow(now); err != nil {
			return err
		}
		if err := d.settle(now); err != nil {
			return err
		}
	}
	if d.cmd == nil {
		return nil
	}
	n := len(d.out.Entries)
	refused := d.command(now)
	var r *Refusal
	if refused != nil && !errors.As(refused, &r) {
		return refused
	}
	if len(d.out.Entries) > n || recompute {
		if err := d.settle(now); err != nil {
			return err
		}
	}
	if r != nil {
		d.advise(r, now)
	}
	return refused
}

// draft begins an entry at an instant, made by the engine, with the present
// holder. It is part of the decision once committed.
func (d *decider) draft(at time.Time, kind Kind) *Entry {
	d.look(at)
	e := d.out.grow()
	e.Seq, e.At, e.Kind = d.c.Seq+1, at, kind
	e.Rules, e.Register, e.Calendar = RulesEdition, d.view.Position(), d.cal.Version()
	e.Holder = d.c.Holder
	return e
}

// drop takes back a draft.
func (d *decider) drop() { d.out.Entries = d.out.Entries[:len(d.out.Entries)-1] }

// commit applies the draft to the working copy, its holder's unit described as
// it is now; that of a move was found so.
func (d *decider) commit(e *Entry) error {
	if e.To == "" {
		e.Holder = d.placed(e.Holder)
	}
	return Apply(d.c, e)
}

// grow appends an empty entry, using again the memory of an earlier one.
func (b *Decision) grow() *Entry {
	n := len(b.Entries)
	if n < cap(b.Entries) {
		b.Entries = b.Entries[:n+1]
	} else {
		b.Entries = append(b.Entries, Entry{})
	}
	e := &b.Entries[n]
	*e = Entry{
		Data: e.Data[:0], Documents: e.Documents[:0], Lacks: e.Lacks[:0], Issued: e.Issued[:0],
		ChildRequests: e.ChildRequests[:0], Notices: e.Notices[:0], TimerChanges: e.TimerChanges[:0], Cites: e.Cites[:0],
		Suspension: Suspension{By: e.Suspension.By[:0]},
	}
	return e
}

// Decision is what Decide found, as data, in a buffer that the caller may use
// again and again: its contents are valid until the next Decide into it. The
// zero Decision is ready for use. Not safe for concurrent use.
//
// Entries MUST be durable before the orders and notices in them are acted upon:
// Entry.Orders opens children, Entry.Notices tells them.
type Decision struct {
	// Entries are what was settled, then the command's one entry, then what fell
	// due by it at the same instant. Empty when nothing happened.
	Entries []Entry
	// Wake is the next instant at which something falls due by itself; zero
	// when nothing does. It is derived, and no part of any entry.
	Wake time.Time

	after Case // the case after Entries
	work  decider
}

// After is the case with Entries applied, in the buffer's own memory: Clone it
// to keep it.
func (d *Decision) After() *Case { return &d.after }

// Calendars are those that a district's register has put in force.
type Calendars interface {
	// CalendarAt is the last one recorded strictly before an instant, or nil.
	CalendarAt(time.Time) *calendar.Calendar
	// Calendar finds a recorded one by its version, or nil.
	Calendar(version string) *calendar.Calendar
}

// DecideIn is Decide in a district whose register grows. What was recorded since
// the case's last entry reaches it first, in order: all that fell due until then is
// settled as it stood, one entry says what the record changes for this case, and
// time goes on under the new state. So a journal is the same whoever brings a case
// up to date, and whenever.
func DecideIn(m *procedure.Machine, calendars Calendars, org *organisation.Timeline, c *Case, cmd *Command, now time.Time, buf *Decision) error {
	cal := calendars.Calendar(c.Calendar)
	if !c.Started() {
		cal = calendars.CalendarAt(now)
	}
	if cal == nil {
		return fmt.Errorf("%w: %q is not in the register", ErrCalendar, c.Calendar)
	}
	if cmd != nil && cmd.Event == EventRecompute {
		cmd = nil // the register brings it
	}
	return decide(m, cal, calendars, org, c, cmd, now, 0, buf)
}

// follow brings the case through what was recorded from its last entry on and
// before now.
func (d *decider) follow(now time.Time) error {
	if d.calendars == nil || !d.c.Started() {
		return nil
	}
	settled := false
	for r := d.org.NextChange(d.c.At); !r.IsZero() && r.Before(now) && !d.c.Ended(); r = d.org.NextChange(r.Add(calendar.Tick)) {
		at := r.Add(calendar.Tick)
		if wake := d.out.Wake; !settled || !wake.IsZero() && !wake.After(at) {
			if err := d.settle(at); err != nil {
				return err
			}
			settled = true
		}
		if d.c.Ended() {
			break
		}
		touched, err := d.enact(at)
		if err != nil {
			return err
		}
		settled = settled && !touched
	}
	return nil
}

// enact writes what a record changes for the case, if it does: other dues by
// another calendar, another holder.
func (d *decider) enact(at time.Time) (touched bool, err error) {
	d.look(at)
	cal := d.calendars.CalendarAt(at)
	if cal == nil {
		return false, errors.New("casefile: the register has no calendar at " + at.String())
	}
	recount, h := cal.Version() != d.c.Calendar, d.heir()
	if !recount && h == d.c.Holder {
		return false, nil
	}
	d.cal = cal
	kind := Reorganised
	if recount {
		kind = Recomputed
	}
	e := d.draft(at, kind)
	e.Holder = h
	if !recount {
		return true, d.commit(e)
	}
	if err := d.recountAll(e); err != nil {
		return true, err
	}
	return true, d.undone()
}

// IsBehindRegister reports whether the register has changed for an open case by an
// instant: DecideIn would write so.
func IsBehindRegister(calendars Calendars, org *organisation.Timeline, c *Case, now time.Time) bool {
	d := decider{org: org, c: c}
	d.look(now)
	cal := calendars.CalendarAt(now)
	return !c.Ended() && (cal != nil && cal.Version() != c.Calendar || d.heir() != c.Holder)
}

// heir is who holds the case now that the register has changed. A right lasts as
// long as the post: what an officer had claimed who lost the role is their unit's
// again.
func (d *decider) heir() Holder {
	h := d.c.Holder
	if heirs := d.view.Successors(h.Unit); len(heirs) > 0 {
		h.Unit = d.takesOver(heirs)
		h = d.placed(h)
	}
	if h.Officer != "" && !d.view.HasRole(h.Officer, h.Unit, h.Role) {
		h.Officer = ""
	}
	return h
}

// takesOver is the unit that gets the case of one that is no more: where its
// officer has the role now, else the first to which the role is bound.
func (d *decider) takesOver(heirs []string) string {
	h := d.c.Holder
	for _, unit := range heirs {
		if h.Officer != "" && d.view.HasRole(h.Officer, unit, h.Role) {
			return unit
		}
	}
	for _, unit := range d.view.BoundUnits(d.c.Procedure, h.Role) {
		if slices.Contains(heirs, unit) {
			return unit
		}
	}
	return heirs[0]
}

// Waiver leaves out checks for which a foreign log has no attribute.
type Waiver uint8

const (
	// WaiveBy takes every actor for entitled.
	WaiveBy Waiver = 1 << iota
	// WaiveNotBy does not compare persons.
	WaiveNotBy
	// WaiveNeeds asks for nothing that a command should carry.
	WaiveNeeds
	// WaiveTimed uses timed moves up instead of taking them: each that falls due
	// is an entry NotTaken, Unobserved.
	WaiveTimed
)

// DecideObserved is Decide for the replay of a foreign log, with checks waived. No
// store accepts what it decides.
func DecideObserved(m *procedure.Machine, cal *calendar.Calendar, org *organisation.Timeline, c *Case, cmd *Command, now time.Time, waive Waiver, buf *Decision) error {
	return decide(m, cal, nil, org, c, cmd, now, waive, buf)
}

// ForceState settles, then puts a case where a foreign log says it stands, against
// the procedure: one entry Observed, by the command's actor under its event,
// into the state to. Clocks, visit and holder are as on an entry by a move. A
// case never opened is opened first by EventOpen, with everything waived.
func ForceState(m *procedure.Machine, cal *calendar.Calendar, org *organisation.Timeline, c *Case, cmd *Command, to string, now time.Time, buf *Decision) error {
	if err := decide(m, cal, nil, org, c, nil, now, WaiveTimed, buf); err != nil {
		return err
	}
	state := m.State(to)
	if state == nil || !c.Started() {
		return fmt.Errorf("casefile: no state %q to place case %q in, or it was never opened", to, c.ID)
	}
	d := &buf.work
	d.cmd = cmd
	if now = calendar.Truncate(now); now.Before(d.c.At) {
		now = d.c.At
	}
	d.look(now)
	d.plan = plan{to: state, auto: true}
	if err := d.assignHolder(cmd.Unit); err != nil {
		return err
	}
	e := d.draft(now, Observed)
	d.sign(e, cmd.For)
	if err := d.arrive(e); err != nil {
		d.drop()
		return err
	}
	if err := d.commit(e); err != nil {
		return err
	}
	return d.settle(now)
}
