package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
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
	// Back is when the officer who has claimed it returns from leave; zero when
	// they are there, or nobody has.
	Back time.Time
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
	Next []Next

	// Watched is set if an official system has the dossier, and nil for our own cases.
	Watched *Watched

	// Why says for what reason the case is among somebody's work, where that was asked
	// for; For is then the officer for whom they stand in, if it is another's.
	Why Why
	// Asked: a finding waits then for an answer of theirs.
	Asked bool
	For   string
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

// Next is an event that the procedure offers now.
type Next struct {
	Event string
	Title i18n.Text
	// By are those who may make it: roles, or holder, applicant, parent; of
	// built-in events also head (of the holding unit), officer (any that the
	// procedure binds) and maker (of the last move).
	By []string
	// ByTitles are their titles, in the same order.
	ByTitles []i18n.Text
	// Needs are what it must carry; Optional ones end in "?".
	Needs []string
	// Onward reports that the state leads on by it towards the result: not back, not to
	// papers that lack, not out without one. The first such is the usual next move.
	Onward bool
	// Ends are the titles of the final states to which it leads without a result, none if
	// the case may stay open or get one.
	Ends []i18n.Text
	// For is whom the person who asked acts for, "" themselves; Fields are those of
	// its form, and Refusal says why it is impossible, nil if it is not. Only
	// Engine.Options tells them.
	For     string
	Fields  []casefile.Field
	Refusal *casefile.Refusal
}

var unknownDue = say("chưa có hạn: lịch chưa tới ngày đó", "no due yet: the calendar does not reach it")

// age counts the days since a case was first received, by the dates of its
// district.
func age(c *casefile.Case, cal *calendar.Calendar, now time.Time) int {
	if c.Ended() {
		now = c.Visit.Stopped
	}
	return max(0, int(cal.DateOf(now)-cal.DateOf(c.Received())))
}

// view shows c to people, with the words of m and the units of org, but for Next.
func view(m *procedure.Machine, org *organisation.View, names *Names, c *casefile.Case) Case {
	s, st := m.State(c.State), casefile.StatusOf(m, c)
	v := Case{
		ID: c.ID, District: c.District, Procedure: c.Procedure, Version: c.Version, Identity: c.Identity,
		Title: m.Title, DistrictTitle: names.District, Opened: c.Opened, Parent: c.Parent, Follows: c.Follows, Recognised: c.Earlier.Found,
		Received: c.Received(), Seq: c.Seq, At: c.At,
		State: c.State, StateTitle: st.Title, Outcome: string(c.Outcome), Suspended: c.Suspended(),
		Children: slices.Clone(c.Children),
	}
	for i := range c.Clocks {
		v.Clocks = append(v.Clocks, clock(m, &c.Clocks[i]))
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
	v.Vacant = len(org.Able(c.Holder.Unit, c.Holder.Role)) == 0
	if r := m.Role(c.Holder.Role); r != nil {
		v.RoleTitle = r.Title
	}
	v.Earliest, v.EarliestOf, v.EarliestOwn = st.Due, st.Of, st.Own
	v.Limit, v.LimitOf = st.Limit, st.LimitOf
	if c.Supplied {
		v.Due = st.Due
	} else if !c.Suspended() {
		v.Due = c.Visit.Due
	}
	if v.Due.IsZero() {
		v.Wait = stated(&st, c)
	} else {
		v.Target = c.Visit.Target
	}
	v.Overdue = c.Visit.Expired && s.Works()
	for i := range c.Clocks {
		v.Overdue = v.Overdue || c.Clocks[i].On && c.Clocks[i].Expired
	}
	return v
}

func clock(m *procedure.Machine, t *casefile.Timer) Clock {
	k := Clock{Name: t.Name, On: t.On, Run: t.Run, Paused: t.Paused(), Overdue: t.Expired,
		First: t.First, Due: t.Due, Target: t.Target, Promised: t.Promised}
	if def := m.Clock(t.Name); def != nil {
		k.Title = def.Title
	}
	return k
}

// stated says why there is no due: in the words of the procedure, or ours.
func stated(st *casefile.Status, c *casefile.Case) i18n.Text {
	switch {
	case !st.Words.IsZero():
		return st.Words
	case !c.Suspended():
		return unknownDue
	case c.Suspension.Due.IsZero():
		return say("tạm đình chỉ", "suspended")
	}
	at := c.Suspension.Due.UTC().Format(time.RFC3339)
	return say("tạm đình chỉ đến "+at, "suspended until "+at)
}

// arrange puts what can be done, and what its forms ask for, into the order of the
// procedure's file, what leads on to the result first. What every case knows comes last.
func (e *Engine) arrange(ctx context.Context, m *procedure.Machine, state string, list []Next) error {
	if len(list) == 0 {
		return nil
	}
	known, err := e.node.Machines.Find(ctx, m.Name, m.Version)
	if err != nil {
		return wrap(err)
	}
	d := known.Definition
	moves := slices.Clone(d.Everywhere)
	if i := slices.IndexFunc(d.States, func(s procedure.StateDef) bool { return s.Name == state }); i >= 0 {
		moves = slices.Concat(d.States[i].Moves, moves)
	}
	place := func(event string) int {
		if i := slices.IndexFunc(moves, func(mv procedure.MoveDef) bool { return mv.Event == event }); i >= 0 {
			return i
		}
		return len(moves)
	}
	slices.SortStableFunc(list, func(a, b Next) int {
		if a.Onward != b.Onward {
			return map[bool]int{true: -1, false: 1}[a.Onward]
		}
		return cmp.Compare(place(a.Event), place(b.Event))
	})
	for i := range list {
		var mv procedure.MoveDef
		if at := place(list[i].Event); at < len(moves) {
			mv = moves[at]
		} else if list[i].Event == procedure.OpenEvent {
			mv = *d.Open
			name, err := e.appliedField(ctx, m)
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(mv.Needs, func(n procedure.Need) bool { return n.Name == name }); i >= 0 {
				mv.Needs = slices.Insert(slices.Clone(mv.Needs), i+1, m.Open.Contact...)
			}
		}
		needs := slices.Clone(mv.Needs)
		for _, b := range mv.Choose {
			needs = append(needs, b.Needs...)
		}
		wanted := func(f casefile.Field) int {
			if i := slices.IndexFunc(needs, func(n procedure.Need) bool { return n.Name == f.Name }); i >= 0 {
				return i
			}
			return len(needs)
		}
		slices.SortStableFunc(list[i].Fields, func(a, b casefile.Field) int { return cmp.Compare(wanted(a), wanted(b)) })
	}
	return nil
}

// next puts what can be done now into words.
func next(m *procedure.Machine, names *Names, c *casefile.Case, options []casefile.Option) (list []Next) {
	for _, o := range options {
		n := Next{Event: o.Event, Title: o.Title, By: slices.Clone(o.By), ByTitles: titles(m, names, c, o.By), For: o.For, Fields: o.Fields, Refusal: o.Refusal}
		for _, f := range n.Fields {
			for i := range f.Choices {
				if name := names.Officers[f.Choices[i].Value].Name; f.Kind == casefile.OfficerField && name != "" {
					f.Choices[i].Title = say(name, name)
				}
			}
		}
		n.leads(m, o.Move)
		for _, need := range o.Needs {
			if need.Optional {
				need.Name += "?"
			}
			n.Needs = append(n.Needs, need.Name)
		}
		list = append(list, n)
	}
	return list
}

// leads tells where a move takes a case. A built-in event is no move.
func (n *Next) leads(m *procedure.Machine, mv *procedure.Move) {
	if mv == nil {
		return
	}
	detour := slices.ContainsFunc(mv.Needs, func(need procedure.Need) bool { return need.Name == procedure.NeedLacks })
	goesOn := false // or ends well
	for i := range mv.Branches {
		b := &mv.Branches[i]
		if !b.Refuse.IsZero() {
			continue
		}
		to := m.State(b.To) // nil: the case stays where it is
		lost := to != nil && to.Final() && to.Outcome != procedure.Done
		if lost && !slices.Contains(n.Ends, to.Title) {
			n.Ends = append(n.Ends, to.Title)
		}
		goesOn = goesOn || !lost
		n.Onward = n.Onward || !detour && !b.SendsBack && to != nil && !lost
	}
	if goesOn {
		n.Ends = nil
	}
}

// titles says in words who by is.
func titles(m *procedure.Machine, names *Names, c *casefile.Case, by []string) []i18n.Text {
	out := make([]i18n.Text, len(by))
	for i, name := range by {
		switch r := m.Role(name); {
		case r != nil:
			out[i] = r.Title
		case name == procedure.ByApplicant:
			out[i] = say("người nộp hồ sơ", "the applicant")
		case name == procedure.ByParent:
			out[i] = say("hồ sơ mẹ", "the parent case")
		case name == casefile.ByOfficer:
			out[i] = say("công chức tham gia thủ tục", "any officer of the procedure")
		case name == casefile.ByMaker:
			out[i] = say("người vừa làm bước đó", "whoever made it")
		case name == casefile.ByHead:
			out[i] = say("trưởng đơn vị đang giữ", "the head of the holding unit")
		case c.Holder.Officer != "":
			out[i] = say("người đang giữ: "+names.Officer(c.Holder.Officer), "the holder: "+names.Officer(c.Holder.Officer))
		default:
			out[i] = say("đơn vị đang giữ", "the holding unit")
		}
	}
	return out
}

// Options answers what can be done now: to o.Case or, where that is empty, by opening a
// case of o.Procedure. Each answer has the form of its event, given what o fills in so
// far, and says why not where it is impossible; what the form does not ask for must be
// left out. Where o names an event, only that is answered; without an actor, persons are
// not checked. Nothing is written. o.ID and o.At are not read: an engine of AsOf answers
// for another instant.
func (e *Engine) Options(ctx context.Context, o Opening) ([]Next, error) {
	now, err := e.instant(ctx, time.Time{})
	if err != nil {
		return nil, err
	}
	x := &request{Engine: e, cmd: o.Command, opening: &o, now: now}
	r := node.Request{District: o.District, At: now, Prepare: x.prepare}
	if o.Case == "" {
		r.Open, r.Procedure = &casefile.Case{ID: r.Case.String(), District: o.District}, o.Procedure
	} else {
		k, err := e.movable(ctx, o.District, o.Case)
		if err == nil {
			err = e.reckon(ctx, k)
		}
		if err == nil && o.Event == casefile.EventErase && len(o.Lacks) == 1 {
			_, err = x.erasing(ctx, k, o.Lacks[0])
		}
		if err != nil {
			return nil, err
		}
		r.District, r.Case = k.District, k.Case
	}
	m, c, options, err := e.node.Options(ctx, r)
	if err != nil && r.Open != nil {
		return nil, x.notRun(ctx, err)
	}
	if err != nil {
		return nil, notFound(err, noCase(o.District, o.Case))
	}
	if o.Case != "" && (o.Event == "" || o.Event == AnswerFinding) {
		if options, err = x.answering(ctx, r, c, options); err != nil {
			return nil, err
		}
	}
	names, err := e.Names(ctx, r.District)
	if err != nil {
		return nil, err
	}
	list := next(m, names, c, options)
	for i := range list {
		if refusal := list[i].Refusal; refusal != nil {
			e.call(ctx, r.District, refusal)
		}
	}
	return list, e.arrange(ctx, m, c.State, list)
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
	c, _, err := e.read(ctx, district, id)
	if err != nil {
		return nil, 0, err
	}
	d, err := e.node.Districts.Lately(ctx, district)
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
			p := HolderTime{Unit: h.Unit, Officer: h.Officer, UnitTitle: say(h.Unit, h.Unit)}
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
	return parts, ledger.Whole(cal, now), nil
}
