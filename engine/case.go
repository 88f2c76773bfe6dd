package engine

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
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

// HolderTime is the working time for which somebody had a case: a unit, or an officer
// who had claimed it there.
type HolderTime struct {
	Unit, Officer string
	UnitTitle     i18n.Text
	// Worked is the time in which they owed work, Waited that in which the case waited
	// for somebody else, or rested.
	Worked, Waited time.Duration
}

// HolderTimes splits the working time of a case among those who had it, in the order in
// which they first did. All parts add up to whole, exactly: the working time since the
// opening, until now or the end.
func (e *Engine) HolderTimes(ctx context.Context, district, id string) (parts []HolderTime, whole time.Duration, err error) {
	c, _, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, 0, err
	}
	d, err := e.node.Districts.Recent(ctx, district)
	if err != nil {
		return nil, 0, wrap(err)
	}
	now, err := e.Now(ctx)
	if err != nil {
		return nil, 0, err
	}
	var ledger casefile.Ledger
	for entry, err := range e.Journal(ctx, district, id, 0) {
		if err != nil {
			return nil, 0, err
		}
		ledger.Step(&entry)
		h := entry.Holder
		if !h.IsZero() && !slices.ContainsFunc(parts, func(p HolderTime) bool { return p.Unit == h.Unit && p.Officer == h.Officer }) {
			p := HolderTime{Unit: h.Unit, Officer: h.Officer, UnitTitle: bilingual(h.Unit, h.Unit)}
			if u := d.Timeline.At(entry.At.Add(calendar.Tick)).Unit(h.Unit); u != nil {
				p.UnitTitle = u.Title
			}
			parts = append(parts, p)
		}
	}
	if now.Before(c.At) {
		now = c.At
	}
	cal := d.Calendar(c.Calendar)
	shares := ledger.Shares(cal, now)
	parts = slices.DeleteFunc(parts, func(p HolderTime) bool { // who had it by a move taken back never had it
		return !slices.ContainsFunc(shares, func(s casefile.Share) bool { return p.Unit == s.Unit && p.Officer == s.Officer })
	})
	for _, s := range shares {
		p := &parts[slices.IndexFunc(parts, func(p HolderTime) bool { return p.Unit == s.Unit && p.Officer == s.Officer })]
		if s.Wait != "" {
			p.Waited += s.Work
		} else {
			p.Worked += s.Work
		}
	}
	return parts, ledger.Total(cal, now), nil
}
