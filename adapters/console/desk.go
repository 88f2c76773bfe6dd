package console

import (
	"cmp"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/thread"
	"github.com/motcua/motcua/engine/watch"
)

// How many rows a page of the desk has. Whoever has more sees first what is urgent.
const (
	heldRows    = 40
	poolRows    = 20
	waitingRows = 60
)

// Heights of a row's thread in pixels: of what is late or due today, and of the rest.
const tallRowHeight, flatRowHeight = 46, 32

// deskPage is somebody's work: by the time left, on one axis.
type deskPage struct {
	layout
	Notice     *banner
	CanReceive bool // they receive new cases
	Held       int
	Late       int
	Longest    string // by how much the first is late
	Today      int

	Questions int

	AxisHeader template.HTML
	Lists      []deskList // what they hold, then what waits in their units
	Asked      []caseRow  // in which a finding waits for their answer, the first of so many Questions
	Waiting    int
	WaitGroups []waitGroup
	CanSelect  bool        // there are cases enough to do something to many at once
	Bulk       *bulkForm   // then their rows have boxes instead of moves
	Team       []colleague // whom the officer leads
}

// deskList is a list on the desk. Earlier and Later are the addresses of its other parts.
type deskList struct {
	Pool                 bool
	Title                string
	Days                 []dayGroup
	PreviousURL, NextURL string
	Before, Remaining    int // how many cases these have
}

// dayGroup is a day by which something is due.
type dayGroup struct {
	Class string // past, now, next, or none for no date
	Day   string
	Name  string
	Rows  []caseRow
}

// caseRow is a case on the desk.
type caseRow struct {
	URL, Number, Anchor    string
	Applicant, Title, Duty string
	Class                  string // late, today, later
	Tall                   bool
	Left, Clock            string
	Thread                 template.HTML
	Moves                  []moveButton
	Form                   *moveForm
	CheckboxValue          string // the case and its sequence, where many are chosen
	System, SystemURL      string // of a dossier that is only watched
}

// waitGroup are cases that wait for the same thing.
type waitGroup struct {
	For  string
	Rows []caseRow
	More int
}

func (req *request) showDesk() error { return req.renderDesk(http.StatusOK, nil, nil) }

// renderDesk writes the desk. open is the form that stands open on it, if not the one that
// the address names.
func (req *request) renderDesk(status int, notice *banner, open *moveForm) error {
	work, err := req.Page(req.ctx(), engine.Query{District: req.user.District, Mine: req.user.Officer, Brief: true})
	if err != nil {
		return err
	}
	b := &deskBuilder{request: req, axis: thread.DeskAxis(req.home.Calendar, req.now), open: open, names: view.Names{People: req.home.Names, Offset: req.home.Calendar.Offset()}}
	page := deskPage{layout: req.newLayout(req.say("Việc của tôi", "My work"), "/"), Notice: notice, CanReceive: len(req.openable) > 0, AxisHeader: template.HTML(b.axis.Header(req.lang))}
	if page.Notice == nil {
		if page.Notice, err = req.successBanner(); err != nil {
			return err
		}
	}
	var held, pool, waiting []engine.Case
	for _, c := range work.Cases {
		if c.NeedsAnswer {
			page.Questions++
		}
		if c.NeedsAnswer && len(page.Asked) < waitingRows {
			r, err := req.newCaseRow(&c)
			if err != nil {
				return err
			}
			r.URL += "?do=" + engine.AnswerFinding + "#do"
			page.Asked = append(page.Asked, r)
		}
		switch c.Why {
		case engine.WhyAsked: // with others now
		case engine.WhyWaiting, engine.WhyVacant, engine.WhyAbsent:
			waiting = append(waiting, c)
		case engine.WhyUnclaimed:
			pool = append(pool, c)
		default:
			held = append(held, c)
		}
	}
	for _, tasks := range [][]engine.Case{held, pool} { // by the dates that are shown, then as they came
		slices.SortFunc(tasks, func(a, b engine.Case) int {
			x, y := workingDue(&a, req.now), workingDue(&b, req.now)
			return cmp.Or(cmp.Compare(btoi(x.IsZero()), btoi(y.IsZero())), x.Compare(y), cmp.Compare(a.Number, b.Number))
		})
	}
	today := req.home.Calendar.DateOf(req.now)
	for i := range held {
		switch due := workingDue(&held[i], req.now); {
		case due.IsZero():
		case due.Before(req.now):
			if page.Late++; page.Longest == "" {
				page.Longest = view.TimeLeft(req.home.Calendar, due, req.now).In(req.lang)
			}
		case view.DueDate(req.home.Calendar, due) == today:
			page.Today++
		}
	}
	page.Held = len(held)
	for _, list := range []struct {
		name  string
		tasks []engine.Case
		rows  int
	}{{"held", held, heldRows}, {"pool", pool, poolRows}} {
		if len(list.tasks) == 0 {
			continue
		}
		l, err := b.buildList(list.name, list.tasks, list.rows)
		if err != nil {
			return err
		}
		if l.Title = req.say("Đang giữ", "Held"); list.name == "pool" {
			l.Pool, l.Title = true, req.poolTitle(pool)
		}
		page.Lists = append(page.Lists, l)
	}
	page.CanSelect = len(held)+len(pool) > 1
	if page.Team, err = req.team(); err != nil {
		return err
	}
	if page.CanSelect && (req.r.URL.Query().Has("many") || req.r.URL.Path == "/many") {
		if page.Bulk, err = req.newBulkForm(page.Team, slices.Concat(held, pool)); err != nil {
			return err
		}
	}
	page.Waiting = len(waiting)
	if page.WaitGroups, err = b.waitGroups(waiting); err != nil {
		return err
	}
	return req.render(status, "desk.html", page)
}

// poolTitle says where cases wait for somebody to take them.
func (req *request) poolTitle(pool []engine.Case) string {
	var units []string
	for i := range pool {
		if t := pool[i].UnitTitle.In(req.lang); !slices.Contains(units, t) {
			units = append(units, t)
		}
	}
	return req.say("Chưa phân công tại %s: %d hồ sơ", "Not claimed at %s: %d", strings.Join(units, ", "), len(pool))
}

// deskBuilder makes the rows of one page.
type deskBuilder struct {
	*request
	axis  *thread.Axis
	open  *moveForm
	names view.Names
}

// buildList is the part of a list that the address asks for, under the days by which things
// are due.
func (b *deskBuilder) buildList(name string, cases []engine.Case, pageSize int) (l deskList, err error) {
	q := b.r.URL.Query()
	from, _ := strconv.Atoi(q.Get(name)) // what is no number is the beginning
	from = min(max(0, from), max(0, len(cases)-1))
	until := min(from+pageSize, len(cases))
	pageURL := func(at int) string {
		q.Set(name, strconv.Itoa(at))
		return "/?" + q.Encode() + "#" + name
	}
	if l.Before = from; from > 0 {
		l.PreviousURL = pageURL(max(0, from-pageSize))
	}
	if l.Remaining = len(cases) - until; l.Remaining > 0 {
		l.NextURL = pageURL(until)
	}
	last := calendar.Date(-1)
	for i := range cases[from:until] {
		c := &cases[from+i]
		row, day, err := b.buildRow(c)
		if err != nil {
			return l, err
		}
		if len(l.Days) == 0 || day != last {
			l.Days = append(l.Days, b.newDayGroup(day))
			last = day
		}
		group := &l.Days[len(l.Days)-1]
		group.Rows = append(group.Rows, row)
	}
	return l, nil
}

// newDayGroup is the day by which something is due, 0 for none.
func (b *deskBuilder) newDayGroup(day calendar.Date) dayGroup {
	today := b.home.Calendar.DateOf(b.now)
	if day == 0 {
		return dayGroup{Name: b.say("không có hạn", "no date")}
	}
	_, month, n := day.Civil()
	l := dayGroup{Class: "next", Day: strconv.Itoa(n), Name: i18n.ShortWeekday(day.Weekday()).In(b.lang)}
	switch {
	case day < today:
		l.Class, l.Name = "past", b.say("đã qua", "past")
	case day == today:
		l.Class, l.Name = "now", b.say("hôm nay", "today")
	}
	if _, this, _ := today.Civil(); month != this {
		l.Name += b.say(", tháng "+strconv.Itoa(int(month)), ", "+month.String()[:3])
	}
	return l
}

// buildRow shows a case with its usual move, and the day by which it is due.
func (b *deskBuilder) buildRow(c *engine.Case) (caseRow, calendar.Date, error) {
	r, err := b.newCaseRow(c)
	if err != nil {
		return r, 0, err
	}
	cal, due, day := b.home.Calendar, workingDue(c, b.now), calendar.Date(0)
	r.Left, r.Class = b.say("không có hạn", "no date"), "later"
	if !due.IsZero() {
		day = view.DueDate(cal, due)
		r.Left = view.TimeLeft(cal, due, b.now).In(b.lang)
		switch today := day == cal.DateOf(b.now); {
		case due.Before(b.now):
			r.Class, r.Tall = "late", true
		case today:
			r.Class, r.Tall, r.Clock = "today", true, cal.Local(due).Format("15:04")
			if due.Equal(cal.Midnight(day + 1)) {
				r.Clock = "24:00"
			}
		}
	}
	if c.For != "" {
		r.Duty = b.say("Thay %s: %s", "For %s: %s", b.home.Names.Officer(c.For), uncapitalise(r.Duty))
	}
	var t thread.Thread
	if c.Watched != nil {
		t, _ = watchedThread(cal, c.Watched.Seen, due, b.now)
	} else {
		h, err := b.History(b.ctx(), c.District, c.ID)
		if err != nil {
			return r, day, err
		}
		t = view.NewThread(h, &b.names, b.lang)
		full, err := b.Case(b.ctx(), c.District, c.ID)
		if err != nil {
			return r, day, err
		}
		c.Next = full.Next // of the few that are shown
		r.Moves, r.Form = b.moveButtons(c)
		r.CheckboxValue = c.Number + " " + strconv.FormatInt(c.Seq, 10)
		if r.Form != nil && b.open == nil {
			if err := b.loadForm(r.Form, c, nil); err != nil {
				return r, day, err
			}
		}
	}
	if n := len(t.Segments); n > 0 {
		t.Segments[n-1].Due = due
	}
	height := flatRowHeight
	if r.Tall {
		height = tallRowHeight
	}
	t.Label = b.say("Đường đi hồ sơ %s, %s", "The way of case %s, %s", r.Number, r.Left)
	r.Thread = template.HTML(b.axis.Row(&t, height)) // the drawing escapes its words
	return r, day, nil
}

// newCaseRow says which case it is, by who applied where that may be read.
func (req *request) newCaseRow(c *engine.Case) (r caseRow, err error) {
	r = caseRow{URL: caseURL(c), Number: watch.Number(c.Number), Anchor: c.Number, Title: c.Title.In(req.lang), Duty: c.Duty.In(req.lang)}
	if c.Watched != nil {
		r.System = c.Watched.System
		r.SystemURL = req.Systems[r.System]
		r.Duty = cmp.Or(c.StateTitle.In(req.lang), r.Duty)
		r.Applicant, err = req.watchedApplicant(c)
	} else {
		r.Applicant, err = req.ApplicantName(req.ctx(), c.District, c.ID, req.user.Officer)
	}
	if r.Applicant != "" {
		r.Title = uncapitalise(r.Title)
	}
	return r, err
}

// moveButtons are the usual move of a task and, where there is room, the next. One whose form
// is open gives it.
func (b *deskBuilder) moveButtons(c *engine.Case) (moves []moveButton, open *moveForm) {
	q, room := b.r.URL.Query(), 32
	for i := range c.Next {
		n := &c.Next[i]
		if c.Why == engine.WhyUnclaimed && n.Event != casefile.EventClaim || c.Why != engine.WhyUnclaimed && !isHolderMove(c, n) {
			continue
		}
		m := moveButton{Event: n.Event, Title: shortTitle(n.Title.In(b.lang)), Case: c.Number, Seq: c.Seq, For: c.For, From: "desk", Primary: len(moves) == 0 && (n.Onward || n.Event == casefile.EventClaim)}
		if len(n.Ends) > 0 || slices.ContainsFunc(n.Needs, func(need string) bool { return !strings.HasSuffix(need, "?") }) {
			q.Set("case", c.Number)
			q.Set("do", n.Event)
			m.FormURL = "/?" + q.Encode() + "#" + c.Number
		}
		if b.open != nil && b.open.Case == c.Number && b.open.Event == n.Event {
			open = b.open
		} else if b.open == nil && b.r.URL.Query().Get("case") == c.Number && b.r.URL.Query().Get("do") == n.Event {
			open = &moveForm{moveButton: m}
		}
		if room -= utf8.RuneCountInString(m.Title); len(moves) == 0 || len(moves) == 1 && room >= 0 {
			moves = append(moves, m)
		}
	}
	return moves, open
}

// isHolderMove reports whether a move is among what the holder does; what every case knows is
// on its own page.
func isHolderMove(c *engine.Case, n *engine.Option) bool {
	return casefile.BuiltinTitles[n.Event].IsZero() && (slices.Contains(n.By, procedure.ByHolder) || slices.Contains(n.By, c.Holder.Role))
}

// waitGroups groups what waits for others by what it waits for.
func (b *deskBuilder) waitGroups(cases []engine.Case) ([]waitGroup, error) {
	var groups []waitGroup
	for i := range cases {
		c := &cases[i]
		duty := cmp.Or(c.Duty, c.StateTitle).In(b.lang)
		if c.Why == engine.WhyVacant {
			duty = b.say("Khuyết người, cần phân công: ", "Vacant, somebody has to be named: ") + c.UnitTitle.In(b.lang)
		}
		if c.Why == engine.WhyAbsent {
			duty = b.say("%s đang nghỉ, có thể phân công người khác", "%s is away, somebody else can be named", c.OfficerName)
		}
		at := slices.IndexFunc(groups, func(w waitGroup) bool { return w.For == duty })
		if at < 0 {
			at, groups = len(groups), append(groups, waitGroup{For: duty})
		}
		if w := &groups[at]; len(w.Rows) == waitingRows {
			w.More++
			continue
		}
		r, err := b.newCaseRow(c)
		if err != nil {
			return nil, err
		}
		if due := workingDue(c, b.now); !due.IsZero() {
			r.Left = view.TimeLeft(b.home.Calendar, due, b.now).In(b.lang)
		}
		groups[at].Rows = append(groups[at].Rows, r)
	}
	return groups, nil
}

// colleague is how much somebody has whom the officer leads.
type colleague struct {
	ID, Name    string
	Unit        string // where the officer leads several
	Cases, Late int
	Away        string // until when
}

// team are the people of the units that the officer heads, who has the least first. What
// only waits for others is no work of theirs.
func (req *request) team() (team []colleague, err error) {
	today := req.home.Calendar.DateOf(req.now)
	for _, u := range req.home.Units {
		if u.Head != req.user.Officer {
			continue
		}
		for _, o := range u.Officers {
			member := colleague{ID: o.ID, Name: req.home.Names.Officer(o.ID), Unit: u.Title.In(req.lang)}
			for _, l := range req.home.Leave {
				if l.Officer == o.ID && l.From <= today && today <= l.To {
					_, month, day := l.To.Civil()
					member.Away = req.say("nghỉ đến %02d/%02d", "away until %d/%d", day, int(month))
				}
			}
			for c, err := range req.List(req.ctx(), engine.Query{District: req.home.Name, Unit: u.ID, Officer: o.ID, Open: true, Brief: true}) {
				if err != nil {
					return nil, err
				}
				if c.WaitsFor != "" {
					continue
				}
				if member.Cases++; c.Overdue {
					member.Late++
				}
			}
			team = append(team, member)
		}
	}
	if !slices.ContainsFunc(team, func(member colleague) bool { return member.Unit != team[0].Unit }) {
		for i := range team {
			team[i].Unit = ""
		}
	}
	slices.SortStableFunc(team, func(a, b colleague) int { return a.Cases - b.Cases })
	return team, nil
}
