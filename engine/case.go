package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Case is a case as people ask about it: who holds it, what they owe, by when,
// and what can be done next. It is a copy.
type Case struct {
	// Number is what people call the case, as "000.00.16.H29-261201-0001"; a part of
	// another case has the number of that one with ".1", ".2" behind it.
	Number    string
	ID        string
	District  string
	Procedure string
	Version   int
	Identity  string
	Title     i18n.Text // of the procedure
	// DistrictTitle is that of the district, its id if it has none.
	DistrictTitle i18n.Text
	Opened        time.Time
	Parent        casefile.CaseRef
	Follows       string
	// Recognised: nobody named the case it follows; it was found by the applicant,
	// and may be another matter.
	Recognised bool
	// Received is when the case was first received: its opening, or that of the
	// first of the cases of its procedure that it follows. Age is how many days ago
	// that was, at its end once it has ended. Zero: no list says when a watched dossier
	// was, and Age counts from the first that names it.
	Received time.Time
	Age      int

	// Offset is local time in its district.
	Offset calendar.Offset

	// Seq and At are those of the last entry.
	Seq int64
	At  time.Time

	State      string
	StateTitle i18n.Text
	// Outcome is "" while the case is open, and Ended zero. Entries may still follow the end.
	Outcome string
	Ended   time.Time
	// Holder is zero once the case has ended.
	Holder casefile.Holder
	// UnitTitle and RoleTitle name the unit and its role.
	UnitTitle, RoleTitle i18n.Text
	// OfficerName is how who has claimed it is called, "" where nobody knows.
	OfficerName string
	// Vacant: nobody in the unit has the role, so the head has to find somebody.
	Vacant bool
	// OfficerBackAt is when the officer who has claimed it returns from leave; zero when
	// they are there, or nobody has.
	OfficerBackAt time.Time
	// Duty is what the holder owes. Due is the limit of this step alone, Target the
	// district's own tighter allowance for it, zero when there is none.
	Duty   i18n.Text
	Due    time.Time
	Target time.Time
	// Earliest is the first date that runs, of this visit or a clock: the one to
	// work to. EarliestOf names it: procedure.VisitClock or the clock, and
	// EarliestOwn says that the district set it itself, so nobody is overdue by it.
	Earliest    time.Time
	EarliestOf  string
	EarliestOwn bool
	// Limit is the earliest of the dates that the procedure gives: Earliest, unless
	// that is the district's own. LimitOf names it in the same way.
	Limit   time.Time
	LimitOf string
	// Wait says why there is no due: a stated wait, or a suspension. An open case
	// has either a due or a wait.
	Wait i18n.Text
	// WaitsFor is whom the state waits for, "" when the owner works.
	WaitsFor  procedure.WaitsFor
	Suspended bool
	// Overdue: an office is late, in this visit or on a clock that still runs.
	Overdue bool

	Clocks   []Clock
	Children []casefile.Child
	// Next are the events possible now, the usual one first; guards and needs may still
	// say no.
	Next []Option

	// Watched is set if an official system has the dossier, and nil for our own cases.
	Watched *Watched

	// Why says for what reason the case is among somebody's work, where that was asked
	// for; For is then the officer for whom they stand in, if it is another's.
	Why Why
	// NeedsAnswer: a finding waits then for an answer of theirs.
	NeedsAnswer bool
	For         string
}

// Clock is a time limit of a case that was ever on.
type Clock struct {
	Name  string
	Title i18n.Text
	On    bool
	Run   int
	// Paused: it stands still and has no due.
	Paused bool
	// Overdue: its due has passed and was not lifted.
	Overdue bool
	// First is the due of the first run without any pause, Due the one in force,
	// Target the district's tighter one, Promised that of an apology. Zero: none.
	First, Due, Target, Promised time.Time
}

var unknownDue = bilingual("chưa có hạn: lịch chưa tới ngày đó", "no due yet: the calendar does not reach it")

// ageInDays counts the days since a case was first received, by the dates of its
// district.
func ageInDays(c *casefile.Case, cal *calendar.Calendar, now time.Time) int {
	if c.Ended() {
		now = c.Visit.Stopped
	}
	return max(0, int(cal.DateOf(now)-cal.DateOf(c.Received())))
}

// newCase shows c to people, with the words of m and the units of org, but for Next.
func newCase(m *procedure.Machine, org *organisation.View, names *Names, c *casefile.Case) Case {
	s, st := m.State(c.State), casefile.StatusOf(m, c)
	v := Case{
		ID: c.ID, District: c.District, Procedure: c.Procedure, Version: c.Version, Identity: c.Identity,
		Title: m.Title, DistrictTitle: names.District, Opened: c.Opened, Parent: c.Parent, Follows: c.Follows, Recognised: c.Predecessor.Inferred,
		Received: c.Received(), Seq: c.Seq, At: c.At,
		State: c.State, StateTitle: st.Title, Outcome: string(c.Outcome), Suspended: c.Suspended(),
		Children: slices.Clone(c.Children),
	}
	for i := range c.Clocks {
		v.Clocks = append(v.Clocks, newClock(m, &c.Clocks[i]))
	}
	if c.Ended() {
		v.Ended = c.Visit.Stopped
		return v
	}
	v.Holder, v.Duty, v.WaitsFor = st.Holder, st.Duty, c.Wait
	if u := org.Unit(c.Holder.Unit); u != nil {
		v.UnitTitle = u.Title
	}
	v.OfficerName = names.Officers[c.Holder.Officer].Name
	v.Vacant = len(org.OfficersInRole(c.Holder.Unit, c.Holder.Role)) == 0
	if r := m.Role(c.Holder.Role); r != nil {
		v.RoleTitle = r.Title
	}
	v.Earliest, v.EarliestOf, v.EarliestOwn = st.Due, st.DueTimer, st.IsTarget
	v.Limit, v.LimitOf = st.Limit, st.LimitTimer
	if c.Supplied {
		v.Due = st.Due
	} else if !c.Suspended() {
		v.Due = c.Visit.Due
	}
	if v.Due.IsZero() {
		v.Wait = waitReason(&st, c)
	} else {
		v.Target = c.Visit.Target
	}
	v.Overdue = c.Visit.Expired && s.Works()
	for i := range c.Clocks {
		v.Overdue = v.Overdue || c.Clocks[i].Active && c.Clocks[i].Expired
	}
	return v
}

func newClock(m *procedure.Machine, t *casefile.Timer) Clock {
	k := Clock{Name: t.Name, On: t.Active, Run: t.Run, Paused: t.Paused(), Overdue: t.Expired,
		First: t.FirstDue, Due: t.Due, Target: t.Target, Promised: t.Promised}
	if def := m.Clock(t.Name); def != nil {
		k.Title = def.Title
	}
	return k
}

// waitReason says why there is no due: in the words of the procedure, or ours.
func waitReason(st *casefile.Status, c *casefile.Case) i18n.Text {
	switch {
	case !st.NoDueReason.IsZero():
		return st.NoDueReason
	case !c.Suspended():
		return unknownDue
	case c.Suspension.Due.IsZero():
		return bilingual("tạm đình chỉ", "suspended")
	}
	at := c.Suspension.Due.UTC().Format(time.RFC3339)
	return bilingual("tạm đình chỉ đến "+at, "suspended until "+at)
}

// loadCase loads a case and its procedure.
func (e *Engine) loadCase(ctx context.Context, district, id string) (*casefile.Case, *procedure.Machine, error) {
	k, err := e.locateOwn(ctx, district, id)
	if err != nil {
		return nil, nil, err
	}
	row, err := e.loadRow(ctx, k)
	if err != nil {
		return nil, nil, err
	}
	c, m, err := e.node.Read(ctx, &row)
	return c, m, wrap(err)
}

// loadRow reads the row of a case, as of the instant that is asked about.
func (e *Engine) loadRow(ctx context.Context, k store.Key) (store.Row, error) {
	if err := e.project(ctx, k); err != nil {
		return store.Row{}, err
	}
	row, err := e.node.CaseRow(ctx, k)
	if err != nil {
		err = e.caseNotFound(ctx, k, err)
	}
	return row, err
}

// Case returns a case as it stands in the store. What fell due since its last entry
// shows once Run or Settle has fired it, and to whoever asks AsOf.
func (e *Engine) Case(ctx context.Context, district, id string) (Case, error) {
	if _, err := parseCaseID(id); err != nil {
		return e.watchedCase(ctx, district, id)
	}
	k, err := e.locate(ctx, district, id)
	if err != nil {
		return Case{}, err
	}
	row, err := e.loadRow(ctx, k)
	if err != nil {
		return Case{}, err
	}
	now, err := e.Now(ctx)
	if err != nil {
		return Case{}, err
	}
	c, m, err := e.node.Read(ctx, &row)
	if err != nil {
		return Case{}, wrap(err)
	}
	return e.fullCase(ctx, c, m, row.Number.String(), now)
}

// caseAt returns a case as it stood after an entry, with today's words and
// titles.
func (e *Engine) caseAt(ctx context.Context, district, id string, seq int64) (Case, error) {
	k, err := e.locate(ctx, district, id)
	if err != nil {
		return Case{}, err
	}
	c, err := e.node.Fold(ctx, k, seq)
	if err != nil {
		return Case{}, notFound(err, noCase(k.District, id))
	}
	row, err := e.node.CaseRow(ctx, k)
	if err != nil {
		return Case{}, wrap(err)
	}
	return e.fullCase(ctx, c.Case, c.Machine, row.Number.String(), c.Case.At)
}

// CaseAfter returns the case as it stood after the entry of an answer and what followed from
// it at once, with today's words and titles.
func (e *Engine) CaseAfter(ctx context.Context, a Answer) (Case, error) {
	if a.after == nil { // the answer was given before
		last := a.Entry.Seq
		for entry, err := range e.Journal(ctx, a.District, a.Case, last) {
			if err != nil {
				return Case{}, err
			}
			if entry.Actor != casefile.Engine || !entry.At.Equal(a.Entry.At) {
				break
			}
			last = entry.Seq
		}
		return e.caseAt(ctx, a.District, a.Case, last)
	}
	return e.fullCase(ctx, a.after, a.machine, a.Number, a.after.At)
}

// fullCase describes a case with the current organisation and display names.
func (e *Engine) fullCase(ctx context.Context, c *casefile.Case, m *procedure.Machine, number string, now time.Time) (Case, error) {
	v, err := e.briefCase(ctx, c, m, number, now)
	if err == nil {
		err = e.addNext(ctx, c, m, now, &v)
	}
	return v, err
}

// briefCase is words without Next, which takes longer than all the rest.
func (e *Engine) briefCase(ctx context.Context, c *casefile.Case, m *procedure.Machine, number string, now time.Time) (Case, error) {
	d, err := e.node.Districts.Get(ctx, c.District)
	if err != nil {
		return Case{}, wrap(err)
	}
	names, err := e.Names(ctx, c.District)
	if err != nil {
		return Case{}, err
	}
	org, cal := d.Timeline.Latest(), d.LatestCalendar()
	v := newCase(m, org, names, c)
	if !c.Ended() && c.Holder.Officer != "" {
		v.OfficerBackAt = casefile.BackAtWork(org, cal, c.Holder.Officer, now)
	}
	v.Number, v.Offset, v.Age = number, cal.Offset(), ageInDays(c, cal, now)
	return v, nil
}

// addNext adds what can be done next.
func (e *Engine) addNext(ctx context.Context, c *casefile.Case, m *procedure.Machine, now time.Time, v *Case) error {
	if c.Ended() {
		return nil
	}
	d, err := e.node.Districts.Get(ctx, c.District)
	if err != nil {
		return wrap(err)
	}
	names, err := e.Names(ctx, c.District)
	if err != nil {
		return err
	}
	v.Next = describeOptions(m, names, c, casefile.Options(m, d.Timeline.Latest(), c, now))
	return e.sortOptions(ctx, m, c.State, v.Next)
}

// Followers returns the ids of the cases that follow one.
func (e *Engine) Followers(ctx context.Context, district, id string) ([]string, error) {
	parsed, err := parseCaseID(id)
	if err != nil {
		return nil, err
	}
	logs, err := e.wardLogs(ctx, district)
	var out []string
	for _, name := range logs {
		ids, err := e.store.Followers(ctx, name, parsed)
		if err != nil {
			return nil, wrap(err)
		}
		for _, id := range ids {
			out = append(out, id.String())
		}
	}
	return out, err
}

// CaseNumbers returns what people call cases of a district, or of one that it continues or that
// continues it, by id. Those that are not there are left out.
func (e *Engine) CaseNumbers(ctx context.Context, district string, ids ...string) (map[string]string, error) {
	logs, err := e.wardLogs(ctx, district)
	if err != nil {
		return nil, err
	}
	var keys []store.Key
	for _, id := range ids {
		if parsed, err := uuid.Parse(id); err == nil {
			for _, log := range logs {
				keys = append(keys, store.Key{District: log, Case: parsed})
			}
		}
	}
	return e.numbers(ctx, keys)
}

// numbers returns the numbers of the cases that exist, by id.
func (e *Engine) numbers(ctx context.Context, keys []store.Key) (map[string]string, error) {
	numbers := map[string]string{}
	for page := range slices.Chunk(keys, pageSize) {
		rows, err := e.store.Rows(ctx, page)
		if err != nil {
			return nil, wrap(err)
		}
		for i := range rows {
			if rows[i].Seq > 0 {
				numbers[rows[i].Case.String()] = rows[i].Number.String()
			}
		}
	}
	return numbers, nil
}

// caseNotFound says that a case is not there or, of an engine of the past, that it came later.
func (e *Engine) caseNotFound(ctx context.Context, k store.Key, err error) error {
	err = notFound(err, noCase(k.District, k.Case.String()))
	if e.present == nil || !errors.Is(err, ErrNotFound) {
		return err
	}
	c, later := e.present.Case(ctx, k.District, k.Case.String())
	if later != nil {
		return err
	}
	day := c.Opened.Add(time.Duration(c.Offset) * time.Minute).Format("02/01/2006 15:04")
	return newError(ErrNotFound,
		"lúc đó chưa tiếp nhận hồ sơ «"+c.Number+"»: hồ sơ vào sổ "+day,
		"the case «"+c.Number+"» was not yet received then: it was opened on "+day)
}
