package decider

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// errCalendar means that the calendar passed in is not the version under which the open
// case was counted.
var errCalendar = errors.New("decider: the case uses a different calendar version")

// Decision is the result of Decide and a reusable buffer. Its contents are valid until
// the next Decide into it. The zero value is ready for use. It is not safe for
// concurrent use.
//
// The entries must be durable before their ChildRequests and Notices are acted on.
type Decision struct {
	// Entries holds the entries of due timers, then the command's one entry, then the entries that
	// the command triggered at the same time. It is empty if nothing happened.
	Entries []journal.Entry
	// Wake is the time at which the next timer fires, or zero. It is derived and not part of any
	// entry.
	Wake time.Time
	// Candidates is set if the command leaves the case to a unit that could assign it automatically. It has the eligible
	// officers, sorted by id. To assign the case, decide again with one of them as [Command.Assignee].
	Candidates []string

	after   casefile.Case // the case after Entries
	decider decider
}

// After returns the case with Entries applied. It belongs to the buffer: Clone it to
// keep it.
func (buf *Decision) After() *casefile.Case { return &buf.after }

// begin resets the buffer, and returns a decider that works on a copy of the case in basis.
func (buf *Decision) begin(basis env) *decider {
	buf.Entries = buf.Entries[:0]
	buf.Wake = time.Time{}
	buf.Candidates = nil
	buf.after.CopyFrom(basis.c)

	d := &buf.decider
	d.env = basis
	d.c = &buf.after
	d.out = buf
	d.draftLimits = nil
	return d
}

// appendEntry appends an empty entry, reusing the slices of an earlier decision.
func (buf *Decision) appendEntry() *journal.Entry {
	n := len(buf.Entries)
	if n < cap(buf.Entries) {
		buf.Entries = buf.Entries[:n+1]
	} else {
		buf.Entries = append(buf.Entries, journal.Entry{})
	}

	e := &buf.Entries[n]
	*e = journal.Entry{
		Data:          e.Data[:0],
		Documents:     e.Documents[:0],
		Lacks:         e.Lacks[:0],
		Issued:        e.Issued[:0],
		ChildRequests: e.ChildRequests[:0],
		Notices:       e.Notices[:0],
		TimerChanges:  e.TimerChanges[:0],
		Evidence:      e.Evidence[:0],
		Suspension:    journal.Suspension{By: e.Suspension.By[:0]},
	}
	return e
}

// Decide fires every timer that is due at or before now, each at its own time, then decides cmd and
// puts the resulting entries into buf. A nil cmd only fires timers. Decide modifies neither c nor
// cmd.
//
// m is the procedure the case is pinned to, and cal is the calendar version the case is counted
// under. org is read as of each entry's own time. now is truncated to microseconds and raised to
// the time of the last entry if it is earlier.
//
// Decide suits a case that has one calendar all its life. Use [DecideIn] in a district whose register changes.
//
// If the error is a *Refusal, buf holds the timers' entries and, after the first CodeLoopPolicy for
// a pair of units in a visit, a RefusedByPolicy entry. After any other error, such as
// [ErrNotRelated] or one about a wrong calendar, buf must not be used.
func Decide(
	m *procedure.Machine, cal *calendar.Calendar, org *organisation.Timeline,
	c *casefile.Case, cmd *Command, now time.Time, buf *Decision,
) error {
	return decide(env{m: m, cal: cal, org: org, c: c, cmd: cmd}, now, buf)
}

// DecideIn is Decide for a district whose register changes. It first takes the case through each
// record made since its last entry: it fires timers up to the record, writes entries if the
// record affects the case, and continues under the new calendar and organisation. The journal is
// therefore the same no matter who brings the case up to date, or when.
func DecideIn(
	m *procedure.Machine, calendars casefile.Calendars, org *organisation.Timeline,
	c *casefile.Case, cmd *Command, now time.Time, buf *Decision,
) error {
	return DecideUnder(journal.RulesEdition, m, calendars, org, c, cmd, now, buf)
}

// DecideUnder is DecideIn under a given edition of the rules. An audit uses it to replay an entry under the
// edition that the entry records. It returns an error for one outside [journal.FirstRulesEdition] to [journal.RulesEdition].
func DecideUnder(
	edition int, m *procedure.Machine, calendars casefile.Calendars, org *organisation.Timeline,
	c *casefile.Case, cmd *Command, now time.Time, buf *Decision,
) error {
	if edition < journal.FirstRulesEdition || edition > journal.RulesEdition {
		return fmt.Errorf("decider: this program does not have rules edition %d", edition)
	}
	cal := calendarOf(calendars, c, now)
	if cal == nil {
		return fmt.Errorf("%w: %q is not in the configuration log", errCalendar, c.Calendar)
	}
	return decide(env{edition: edition, m: m, cal: cal, calendars: calendars, org: org, c: c, cmd: cmd}, now, buf)
}

// calendarOf returns the calendar that the case is counted under or would be opened under, or nil.
func calendarOf(calendars casefile.Calendars, c *casefile.Case, now time.Time) *calendar.Calendar {
	if c.Started() {
		return calendars.Calendar(c.Calendar)
	}
	return calendars.CalendarAt(now)
}

// decide checks that the procedure and, for an open case, the calendar are those of the case. It then makes the
// decision in buf.
func decide(basis env, now time.Time, buf *Decision) error {
	d := buf.begin(basis)

	c := basis.c
	if c.Started() && c.RulesHash != basis.m.RulesHash {
		return fmt.Errorf("decider: case %q is pinned to procedure %s, not %s", c.ID, c.RulesHash, basis.m.RulesHash)
	}
	// Another calendar would contradict the due dates of running timers. An ended case has none that run.
	if c.Started() && !c.Ended() && c.Calendar != basis.cal.Version() {
		return fmt.Errorf("%w: %s, not %s", errCalendar, c.Calendar, basis.cal.Version())
	}
	if !matchesProcedure(basis.m, c) {
		return fmt.Errorf("decider: case %q does not fit procedure %q", c.ID, basis.m.Name)
	}

	// No entry may be earlier than the previous one, even if the caller's clock is behind.
	return d.run(calendar.Later(calendar.Truncate(now), c.At))
}

// matchesProcedure reports whether the procedure declares the case's state and timers, and the moves on which the case
// depends in that state. It also checks that a pending request is for a known correction. It is a safeguard against a
// case folded from a forged journal.
func matchesProcedure(m *procedure.Machine, file *casefile.Case) bool {
	if !file.Started() {
		return true
	}

	// The decider relies on these look-ups to succeed.
	state := m.State(file.State)
	if state == nil {
		return false
	}
	if file.Suspended() {
		transition := file.SuspendingTransition(state)
		if transition == nil || transition.Suspends == nil {
			return false
		}
	}
	// Once the requested documents have arrived, the timers follow the state to which the supplement move leads.
	if file.Supplied && m.SupplementTransition(state) == nil {
		return false
	}

	if file.Pending != nil && !journal.AsksForCorrection(file.Pending.Event) {
		return false
	}
	for timer := range file.TimersAndPeriods {
		if m.Timer(timer.Name) == nil {
			return false
		}
	}
	// ParentTransition is the move that the parent's end has called for, while the child has yet to take it.
	return file.Fold.ParentTransition == "" || state.Transition(file.Fold.ParentTransition) != nil
}

// decider makes one decision: it drafts entries, and emits or drops them. It lives inside the Decision, so deciding
// again into the same buffer allocates nothing.
type decider struct {
	env
	out *Decision // receives the entries

	facts       casefile.Facts            // what guards see for the entry being drafted
	draftLimits *[]journal.TightenedLimit // the district's limits of the opening or migration being drafted, or nil
	scratch     sla.Timer                 // backs the result of draftTimer
}

// run takes the case through the new records of the register, fires the due timers, decides the command, and fires
// whatever the command made due. A refusal also lists what the actor may do instead.
func (d *decider) run(now time.Time) error {
	if err := d.followConfigLog(now); err != nil {
		return err
	}
	if err := d.fireTimers(now); err != nil {
		return err
	}
	if d.cmd == nil {
		return nil
	}

	entriesBefore := len(d.out.Entries)
	result := d.decideCommand(now)
	refusal, isRefusal := errors.AsType[*casefile.Refusal](result)
	if result != nil && !isRefusal {
		return result
	}

	// The command's entry may make a timer due at once. Even a refusal can have an entry: RefusedByPolicy.
	if len(d.out.Entries) > entriesBefore {
		if err := d.fireTimers(now); err != nil {
			return err
		}
	}

	if isRefusal {
		d.listAllowed(refusal, now)
	}
	return result
}

// draft appends a new entry with the engine as actor and the current holder. The caller
// completes it and then calls emit or drop.
func (d *decider) draft(at time.Time, kind journal.Kind) *journal.Entry {
	d.setView(at)

	e := d.out.appendEntry()
	e.Seq = d.c.Seq + 1
	e.At = at
	e.Kind = kind
	e.Rules = cmp.Or(d.edition, journal.RulesEdition)
	e.ConfigLog = d.view.Position()
	e.Calendar = d.cal.Version()
	e.Assignee = d.c.Assignee
	return e
}

// drop discards the latest draft.
func (d *decider) drop() { d.out.Entries = d.out.Entries[:len(d.out.Entries)-1] }

// emit applies a finished draft to the working copy. It first refreshes the division and level of the holder, unless
// the draft has a destination state, whose holder has just been worked out.
func (d *decider) emit(e *journal.Entry) error {
	if e.To == "" {
		e.Assignee = d.withUnitDetails(e.Assignee)
	}
	if d.m.Confidential {
		d.nameReaders(e)
	}

	d.draftLimits = nil // the case has them from now on
	return casefile.Apply(d.c, e)
}

// Waiver is a set of checks to skip in a decision that only previews a command.
type Waiver uint8

const (
	// WaiveBy lets any actor make any declared move.
	WaiveBy Waiver = 1 << iota
	// WaiveNeeds does not require the input that a move needs.
	WaiveNeeds
)

// DecideWaiving is Decide with some checks waived, to preview an incomplete command. Its entries must not be stored.
func DecideWaiving(
	m *procedure.Machine, cal *calendar.Calendar, org *organisation.Timeline,
	c *casefile.Case, cmd *Command, now time.Time, waive Waiver, buf *Decision,
) error {
	return decide(env{m: m, cal: cal, org: org, waive: waive, c: c, cmd: cmd}, now, buf)
}
