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

// Case describes a case for people: who holds it, what they owe, by when, and what can be
// done next. It is a copy, which the caller may change.
type Case struct {
	// Number is the case number that people use, such as "000.00.16.H29-261201-0001". A
	// child case has its parent's number followed by ".1", ".2" and so on.
	Number    string
	ID        string
	District  string
	Procedure string
	Version   int
	Identity  string
	Title     i18n.Text // of the procedure
	// DistrictTitle is the district's id if it has no title.
	DistrictTitle i18n.Text
	Opened        time.Time
	Parent        casefile.CaseRef
	Follows       string
	// Recognised is set if the engine inferred Follows from the applicant. The earlier case
	// may then be another matter.
	Recognised bool
	// Received is when the case was first received: its own opening, or that of the first
	// case of the same procedure that it follows. Age is the number of days from then until
	// now or the case's end. If no list gives the date for a watched dossier, Received is
	// zero and Age counts from the first list that names it.
	Received time.Time
	Age      int

	// Offset is the district's local time.
	Offset calendar.Offset

	// Seq and At are the sequence and instant of the last entry.
	Seq int64
	At  time.Time

	State      string
	StateTitle i18n.Text
	// Outcome and Ended are zero while the case is open. Entries may still follow the end.
	Outcome string
	Ended   time.Time
	// Holder is zero once the case has ended.
	Holder casefile.Holder
	// UnitTitle and RoleTitle are the titles of the holder's unit and role.
	UnitTitle, RoleTitle i18n.Text
	// OfficerName is the display name of the officer who has claimed the case, if known.
	OfficerName string
	// Vacant is set if nobody in the unit has the role, so the head must find someone.
	Vacant bool
	// OfficerBackAt is when the officer who has claimed the case returns from leave. It is
	// zero if they are not on leave, or nobody has claimed it.
	OfficerBackAt time.Time
	// Duty is what the holder owes. Due is the limit of this step alone. Target is the
	// district's own tighter limit for it, or zero.
	Duty   i18n.Text
	Due    time.Time
	Target time.Time
	// Earliest is the earliest running date of this visit or any clock: the one to work to.
	// EarliestOf is its clock, or procedure.VisitClock. EarliestOwn is set if it is the
	// district's own target, which makes nobody overdue.
	Earliest    time.Time
	EarliestOf  string
	EarliestOwn bool
	// Limit is the earliest date that the procedure sets; it differs from Earliest only if
	// EarliestOwn. LimitOf is its clock.
	Limit   time.Time
	LimitOf string
	// Wait says why there is no due: a stated wait or a suspension. An open case has either
	// a due or a wait.
	Wait i18n.Text
	// WaitsFor is whom the state waits for, or "" while the owner has work to do.
	WaitsFor  procedure.WaitsFor
	Suspended bool
	// Overdue is set if an office is late, in this visit or on an active clock.
	Overdue bool

	Clocks   []Clock
	Children []casefile.Child
	// Next are the events that are possible now, the usual one first. Guards and missing
	// input may still refuse them.
	Next []Option

	// Watched is set for a dossier of an official system, and nil for our own cases.
	Watched *Watched

	// Why, NeedsAnswer and For are set only by a query with Mine. Why is the reason that the
	// case is among the officer's work.
	Why Why
	// NeedsAnswer is set if a finding waits for their answer. For is the officer they stand
	// in for, if the case is that officer's.
	NeedsAnswer bool
	For         string
}

// Clock is a time limit of a case that has been started at least once.
type Clock struct {
	Name  string
	Title i18n.Text
	On    bool
	Run   int
	// Paused is set while the clock is paused and so has no due.
	Paused bool
	// Overdue is set if the due has passed and the expiry was not lifted.
	Overdue bool
	// First is the due of the first run without any pause, Due the one in force, Target the
	// district's tighter one, and Promised the date of an apology. Each may be zero.
	First, Due, Target, Promised time.Time
}

var unknownDue = bilingual("chưa có hạn: lịch chưa tới ngày đó", "no due date yet: it falls beyond the calendar")

// ageInDays returns the number of local dates since a case was first received.
func ageInDays(c *casefile.Case, cal *calendar.Calendar, now time.Time) int {
	if c.Ended() {
		now = c.Visit.Stopped
	}
	return max(0, int(cal.DateOf(now)-cal.DateOf(c.Received())))
}

// newCase fills the fields of a Case that need no calendar, except Number and Next.
func newCase(m *procedure.Machine, org *organisation.View, names *Names, c *casefile.Case) Case {
	s, status := m.State(c.State), casefile.StatusOf(m, c)
	v := Case{
		ID: c.ID, District: c.District, Procedure: c.Procedure, Version: c.Version, Identity: c.Identity,
		Title: m.Title, DistrictTitle: names.District, Opened: c.Opened, Parent: c.Parent,
		Follows: c.Follows, Recognised: c.Predecessor.Inferred, Received: c.Received(), Seq: c.Seq, At: c.At,
		State: c.State, StateTitle: status.Title, Outcome: string(c.Outcome), Suspended: c.Suspended(),
		Children: slices.Clone(c.Children),
	}
	for i := range c.Clocks {
		v.Clocks = append(v.Clocks, newClock(m, &c.Clocks[i]))
	}
	if c.Ended() {
		v.Ended = c.Visit.Stopped
		return v
	}
	v.Holder, v.Duty, v.WaitsFor = status.Holder, status.Duty, c.Wait
	if u := org.Unit(c.Holder.Unit); u != nil {
		v.UnitTitle = u.Title
	}
	v.OfficerName = names.Officers[c.Holder.Officer].Name
	v.Vacant = len(org.OfficersInRole(c.Holder.Unit, c.Holder.Role)) == 0
	if r := m.Role(c.Holder.Role); r != nil {
		v.RoleTitle = r.Title
	}
	v.Earliest, v.EarliestOf, v.EarliestOwn = status.Due, status.DueTimer, status.IsTarget
	v.Limit, v.LimitOf = status.Limit, status.LimitTimer
	if c.Supplied {
		v.Due = status.Due
	} else if !c.Suspended() {
		v.Due = c.Visit.Due
	}
	if v.Due.IsZero() {
		v.Wait = waitReason(&status, c)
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
	clock := Clock{Name: t.Name, On: t.Active, Run: t.Run, Paused: t.Paused(), Overdue: t.Expired,
		First: t.FirstDue, Due: t.Due, Target: t.Target, Promised: t.Promised}
	if def := m.Clock(t.Name); def != nil {
		clock.Title = def.Title
	}
	return clock
}

// waitReason says why a case has no due, in the procedure's own text if it has one.
func waitReason(status *casefile.Status, c *casefile.Case) i18n.Text {
	switch {
	case !status.NoDueReason.IsZero():
		return status.NoDueReason
	case !c.Suspended():
		return unknownDue
	case c.Suspension.Due.IsZero():
		return bilingual("tạm đình chỉ", "suspended")
	}
	at := c.Suspension.Due.UTC().Format(time.RFC3339)
	return bilingual("tạm đình chỉ đến "+at, "suspended until "+at)
}

// loadCase reads one of our own cases with its procedure.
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

// loadRow reads the row of a case, as of the engine's instant.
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

// Case returns a case by its id, or a watched dossier by its code. Whatever fell due since
// its last entry shows only after Run or Settle has fired it, or through [Engine.AsOf].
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

// caseAt returns a case as it was after an entry, with the current titles and display names.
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

// CaseAfter returns the case as it was after an answer's entry and the entries that the
// engine added at once, with the current titles and display names. Unless the answer is a
// replay, it uses the decision and does not read the case again.
func (e *Engine) CaseAfter(ctx context.Context, a Answer) (Case, error) {
	if a.after == nil { // a replay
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

// briefCase is fullCase without Next, which takes longer than all the rest.
func (e *Engine) briefCase(ctx context.Context, c *casefile.Case, m *procedure.Machine, number string, now time.Time) (Case, error) {
	reg, err := e.node.Districts.Get(ctx, c.District)
	if err != nil {
		return Case{}, wrap(err)
	}
	names, err := e.Names(ctx, c.District)
	if err != nil {
		return Case{}, err
	}
	org, cal := reg.Timeline.Latest(), reg.LatestCalendar()
	v := newCase(m, org, names, c)
	if !c.Ended() && c.Holder.Officer != "" {
		v.OfficerBackAt = casefile.BackAtWork(org, cal, c.Holder.Officer, now)
	}
	v.Number, v.Offset, v.Age = number, cal.Offset(), ageInDays(c, cal, now)
	return v, nil
}

// addNext sets v.Next.
func (e *Engine) addNext(ctx context.Context, c *casefile.Case, m *procedure.Machine, now time.Time, v *Case) error {
	if c.Ended() {
		return nil
	}
	reg, err := e.node.Districts.Get(ctx, c.District)
	if err != nil {
		return wrap(err)
	}
	names, err := e.Names(ctx, c.District)
	if err != nil {
		return err
	}
	v.Next = describeOptions(m, names, c, casefile.Options(m, reg.Timeline.Latest(), c, now))
	return e.sortOptions(ctx, m, c.State, v.Next)
}

// Followers returns the ids of the cases that follow a case.
func (e *Engine) Followers(ctx context.Context, district, id string) ([]string, error) {
	parsed, err := parseCaseID(id)
	if err != nil {
		return nil, err
	}
	logs, err := e.wardLogs(ctx, district)
	var followers []string
	for _, name := range logs {
		ids, err := e.store.Followers(ctx, name, parsed)
		if err != nil {
			return nil, wrap(err)
		}
		for _, id := range ids {
			followers = append(followers, id.String())
		}
	}
	return followers, err
}

// CaseNumbers returns the numbers of cases, by id. It looks in the whole ward that the
// district is part of, and leaves out ids that it does not find.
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

// caseNotFound explains a missing case. In the past, it says when the case was opened.
func (e *Engine) caseNotFound(ctx context.Context, k store.Key, err error) error {
	err = notFound(err, noCase(k.District, k.Case.String()))
	if e.present == nil || !errors.Is(err, ErrNotFound) {
		return err
	}
	c, presentErr := e.present.Case(ctx, k.District, k.Case.String())
	if presentErr != nil {
		return err
	}
	day := c.Offset.Local(c.Opened).Format("02/01/2006 15:04")
	return newError(ErrNotFound,
		"lúc đó chưa tiếp nhận hồ sơ «"+c.Number+"»: hồ sơ vào sổ "+day,
		"the case «"+c.Number+"» had not been received at that time: it was opened on "+day)
}
