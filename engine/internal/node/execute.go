package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Retries is how often a command is decided again that others overtook between load and
// commit.
const Retries = 64

// ErrOvertaken: others changed the case faster than it could be decided, as
// often as Retries allows.
var ErrOvertaken = errors.New("overtaken too often")

// Request is one command put to one case at one instant.
type Request struct {
	District string
	Case     uuid.UUID
	// Row is the case as it was just read, nil when it is to be.
	Row *store.Row
	// At is when it is decided, over all tries; a case whose last instant is later
	// is decided at that.
	At time.Time
	// Prepare makes the command, once the procedure of the case is known. It is
	// asked once. Nil: a sweep.
	Prepare func(*procedure.Machine, *calendar.Calendar) (*casefile.Command, error)
	// Keep says what lies beside the entry that the command makes; its Seq is
	// filled in. Nil: nothing.
	Keep func(*casefile.Entry) []store.PrivateValue
	// Open says how the case is to be opened, of a Procedure in the version in
	// force; nil for a case that exists.
	Open      *casefile.Case
	Procedure string
	// Number is that of a part of another case. Other cases are counted.
	Number store.Number
	// Whole: its bytes are not enough, and the case is folded from its journal.
	Whole bool
	// Fence is that of the lease under which a sweep is made, else 0.
	Fence int64
}

// Result is what became of a request.
type Result struct {
	// Entries are the new ones, settled ones included. Made is the place of the
	// command's own among them, -1 if it made none.
	Entries []casefile.Entry
	Made    int
	// After is the case with Entries applied, Machine its procedure; nil when
	// nothing was written.
	After   *casefile.Case
	Machine *procedure.Machine
	// Wake is when something falls due next by itself; zero for never.
	Wake time.Time
	// Number is that of the case.
	Number store.Number
	// First is the entry the command made when it was accepted before.
	First *store.Record
	// Refusal: the command was refused; Entries were settled before it.
	Refusal *casefile.Refusal
}

// Execute loads a case, prepares the command, has it decided, and commits what
// comes of it; all of that again whenever somebody else was faster. A refused
// command is no error but a Result with a Refusal.
func (n *Node) Execute(ctx context.Context, r Request) (Result, error) {
	give, err := n.caseLocks.lock(ctx, store.Key{District: r.District, Case: r.Case})
	if err != nil {
		return Result{}, err
	}
	defer give()
	return (&attempt{Node: n, Request: r}).run(ctx)
}

// attempt is one request under way.
type attempt struct {
	*Node
	Request
	command *casefile.Command // once prepared
	buf     casefile.Decision
	// look: the store has to be asked how the case stands, for what was known of it
	// was not the last.
	look bool
}

func (a *attempt) run(ctx context.Context) (Result, error) {
	for range 2 + Retries { // the first may only have shown that it has to be read
		c, err := a.load(ctx)
		if err != nil {
			return Result{}, err
		}
		res, again, err := a.try(ctx, c)
		if err != nil || !again {
			return res, err
		}
		if err := ctx.Err(); err != nil {
			return Result{}, fmt.Errorf("%w: %w", store.ErrUnavailable, err)
		}
	}
	return Result{}, fmt.Errorf("case %s: %w", a.Case, ErrOvertaken)
}

// try decides once and commits. again: what it was decided on has changed.
func (a *attempt) try(ctx context.Context, c *loaded) (res Result, again bool, err error) {
	if a.Prepare != nil && a.command == nil {
		if a.command, err = a.Prepare(c.machine, c.calendar); err != nil {
			return res, false, err
		}
	}
	now := afterLastRecord(c.district, a.At)
	refused := casefile.DecideIn(c.machine, c.district, c.district.Timeline, c.Case, a.command, now, &a.buf)
	if refused != nil || len(a.buf.Entries) == 0 {
		if again, err = a.doubt(ctx, c, refused, &res); again || err != nil || res.First != nil {
			return res, again, err
		}
	}
	if refused != nil && !errors.As(refused, &res.Refusal) {
		return Result{}, false, refused
	}
	res.Wake = a.buf.Wake
	if res.Made = made(a.buf.Entries, a.command); len(a.buf.Entries) == 0 {
		return res, false, nil
	}
	out, err := a.commit(ctx, c, res.Made) // which gives c its number
	switch {
	case err != nil:
		return Result{}, false, err
	case out.Kind == store.Replayed:
		return Result{First: &out.First, Made: -1}, false, nil
	case out.Kind == store.Conflict:
		a.look = true
		_, err := a.Districts.Refresh(ctx, a.District)
		return Result{}, true, err
	}
	res.Entries, res.After, res.Machine, res.Number = a.buf.Entries, a.buf.After(), c.machine, c.number
	return res, false, nil
}

// doubt looks whether an answer can be believed that leads to no commit, which
// would have shown whether the case stood so. The case may have changed since this
// node left it. The command may have been accepted before, which is why it does
// not fit any more: then res gets its first entry. Or the register may have grown
// since it was read.
func (a *attempt) doubt(ctx context.Context, c *loaded, refused error, res *Result) (again bool, err error) {
	if !c.read {
		a.look = true
		return true, nil
	}
	if refused == nil {
		return false, nil
	}
	if a.command != nil && a.command.ID != "" {
		first, err := a.Store.Command(ctx, a.District, uuid.MustParse(a.command.ID))
		if err == nil {
			res.First, res.Made = &first, -1
			return false, nil
		}
		if !errors.Is(err, store.ErrNotFound) {
			return false, err
		}
	}
	now, err := a.Districts.Refresh(ctx, a.District)
	return now != c.district, err
}

// commit makes the decision durable, and remembers what it leaves.
func (a *attempt) commit(ctx context.Context, c *loaded, made int) (store.Outcome, error) {
	change := store.Change{Expect: c.Seq, Since: c.At, Register: c.district.Position, Fence: a.Fence}
	head := c.head
	for i := range a.buf.Entries {
		rec, err := record.EncodeEntry(head, &a.buf.Entries[i])
		if err != nil {
			return store.Outcome{}, err
		}
		head = rec.Hash
		change.Entries = append(change.Entries, rec)
	}
	var err error
	if change.Row, err = record.EncodeCase(a.buf.After(), head); err != nil {
		return store.Outcome{}, err
	}
	if c.Seq == 0 {
		if c.number = a.Number; c.number.Count == 0 {
			c.number.Series = c.district.Series(a.buf.Entries[0].At)
		}
	}
	change.Row.Wake, change.Row.Number = a.buf.Wake, c.number
	if made >= 0 && a.Keep != nil {
		change.Private = a.Keep(&a.buf.Entries[made])
		for i := range change.Private {
			change.Private[i].Seq = a.buf.Entries[made].Seq
		}
	}
	out, err := a.committer.commit(ctx, change)
	if err == nil && out.Kind == store.Won && c.Seq == 0 {
		c.number.Count = out.Count
		change.Row.Number = c.number
	}
	switch key := (store.Key{District: a.District, Case: a.Case}); {
	case err == nil && out.Kind == store.Won:
		a.cache.put(change.Row, a.LocalNow())
		a.wakeLoop(change.Row.Wake, a.written(&change, out.Position, a.buf.After(), a.buf.Entries))
	case err == nil && out.Kind == store.Conflict && c.own:
		a.cache.markShared(key, a.LocalNow())
	default:
		a.cache.remove(key)
	}
	return out, err
}

// made is the place of the entry that the command made, -1 for none.
func made(entries []casefile.Entry, cmd *casefile.Command) int {
	if cmd == nil {
		return -1
	}
	for i := range entries {
		if cmd.ID != "" && entries[i].Command == cmd.ID || cmd.ID == "" && delivered(&entries[i], cmd) {
			return i
		}
	}
	return -1
}

// delivered reports whether an entry records what the engine itself put to the
// case.
func delivered(e *casefile.Entry, cmd *casefile.Command) bool {
	switch e.Kind {
	case casefile.Opened, casefile.ChildEnded, casefile.Notified, casefile.Erased:
		return e.Event == cmd.Event
	}
	return false
}

// loaded is a case with all that deciding about it reads.
type loaded struct {
	*casefile.Case
	number   store.Number
	head     [32]byte // hash of the last entry; zero before the opening
	machine  *procedure.Machine
	calendar *calendar.Calendar
	district *register.State
	// read: it was read from the store for this decision. Else it is as this node
	// left it (own), as a sweep met it, or new, if nobody has changed it since.
	read, own bool
}

// load finds the case of the request, or makes the empty one to be opened.
func (a *attempt) load(ctx context.Context) (*loaded, error) {
	district, err := a.Districts.Get(ctx, a.District)
	if err != nil {
		return nil, err
	}
	row, own := a.cache.get(store.Key{District: a.District, Case: a.Case})
	read := a.look || !own && a.Row == nil
	switch {
	case read && a.Open != nil && !a.look: // its id is new, and so will the case be
		return a.empty(ctx, district)
	case read:
		row, err = a.CaseRow(ctx, a.District, a.Case)
	case !own:
		row, a.Row = *a.Row, nil
	}
	if errors.Is(err, store.ErrNotFound) && a.Open != nil {
		return a.empty(ctx, district)
	}
	if err != nil {
		return nil, err
	}
	open := a.open
	if a.Whole {
		open = a.refold
	}
	c, err := open(ctx, &row)
	if err != nil {
		return nil, err
	}
	c.read, c.own, c.district = read, own && !read, district
	if c.calendar = district.Calendar(c.Calendar); c.calendar == nil { // another node may have seen more of the register
		if c.district, err = a.Districts.Refresh(ctx, a.District); err != nil {
			return nil, err
		}
		c.calendar = c.district.Calendar(c.Calendar)
	}
	if c.calendar == nil {
		return nil, &store.CorruptError{District: a.District, Case: a.Case, Why: i18n.Textf("không có lịch %s trong sổ đăng ký của địa phương", "calendar %s is not in the district's register", c.Calendar)}
	}
	return c, nil
}

// empty is a case before its opening: of the version in force, counted by the
// calendar in force.
func (a *attempt) empty(ctx context.Context, district *register.State) (*loaded, error) {
	now := afterLastRecord(district, a.At)
	version := district.Timeline.At(now).Version(a.Procedure)
	if version == 0 { // perhaps it was recorded since
		var err error
		if district, err = a.Districts.Refresh(ctx, a.District); err != nil {
			return nil, err
		}
		now = afterLastRecord(district, a.At)
		version = district.Timeline.At(now).Version(a.Procedure)
	}
	cal := district.CalendarAt(now)
	if cal == nil {
		return nil, fmt.Errorf("%q had no calendar at %s: %w", a.District, now, ErrNoDistrict)
	}
	if version == 0 {
		return nil, fmt.Errorf("%q does not run %q: %w", a.District, a.Procedure, store.ErrNotFound)
	}
	machine, err := a.Machines.Find(ctx, a.Procedure, version)
	return &loaded{Case: a.Open.Clone(), machine: machine.Machine, calendar: cal, district: district, read: a.look}, err
}

// Options answers casefile.Forms for a request, which is not executed, and returns what
// it was answered for.
func (n *Node) Options(ctx context.Context, r Request) (*procedure.Machine, *casefile.Case, []casefile.Option, error) {
	if _, err := n.Districts.Refresh(ctx, r.District); err != nil {
		return nil, nil, nil, err
	}
	r.Whole = true // perhaps the last move can be taken back
	a := attempt{Node: n, Request: r, look: true}
	c, err := a.load(ctx)
	if err != nil {
		return nil, nil, nil, err
	}
	cmd, err := a.Prepare(c.machine, c.calendar)
	if err != nil {
		return nil, nil, nil, err
	}
	options, err := casefile.Forms(c.machine, c.district, c.district.Timeline, c.Case, cmd, afterLastRecord(c.district, a.At))
	return c.machine, c.Case, options, err
}
