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
	"github.com/motcua/motcua/engine/watch"
)

// Row limits for the lists of the desk. The most urgent cases come first.
const (
	heldRows    = 40
	poolRows    = 20
	waitingRows = 60
)

// Heights of a row's thread in pixels: tall for cases that are late or due today.
const tallRowHeight, flatRowHeight = 46, 32

// deskPage is the user's work, ordered by the time left and drawn on one time axis.
type deskPage struct {
	layout
	Notice     *banner
	CanReceive bool // the user can open cases
	Held       int
	Late       int
	Longest    string // how late the most overdue case is
	Today      int

	Questions int // cases with a finding that awaits the user's answer

	AxisHeader template.HTML
	Lists      []deskList // the cases the user holds, then the unclaimed cases of their units
	Asked      []caseRow  // the first of the Questions
	Waiting    int
	WaitGroups []waitGroup
	CanSelect  bool        // there are enough cases for a bulk action
	Bulk       *bulkForm   // if set, rows have checkboxes instead of buttons
	Team       []colleague // the officers of the units that the user heads
}

// deskList is one page of a list on the desk.
type deskList struct {
	Pool                 bool
	Title                string
	Days                 []dayGroup
	PreviousURL, NextURL string
	Remaining            int // the number of cases after this page
}

// dayGroup holds the cases that are due on one day.
type dayGroup struct {
	Class string // past, now or next; "" if there is no due date
	Day   string
	Name  string
	Rows  []caseRow
}

// caseRow is a case in a list.
type caseRow struct {
	URL, Number, Anchor    string
	Applicant, Title, Duty string
	Class                  string // late, today, later
	Tall                   bool
	Left, Clock            string
	Thread                 template.HTML
	Moves                  []moveButton
	Form                   *moveForm
	CheckboxValue          string // the case number and sequence, for a bulk action
	System, SystemURL      string // set for a watched dossier
}

// waitGroup holds the cases that wait for the same thing.
type waitGroup struct {
	For  string
	Rows []caseRow
	More int // cases beyond waitingRows
}

func (req *request) showDesk() error { return req.renderDesk(http.StatusOK, nil, nil) }

// renderDesk renders the desk. If open is not nil, that form is shown instead of the one
// that the URL names.
func (req *request) renderDesk(status int, notice *banner, open *moveForm) error {
	work, err := req.Page(req.ctx(), engine.Query{District: req.user.District, Mine: req.user.Officer, Brief: true})
	if err != nil {
		return err
	}
	b := &deskBuilder{
		request: req, axis: view.DeskAxis(req.home.Calendar, req.now), open: open,
		names: view.Names{People: req.home.Names, Offset: req.home.Calendar.Offset()},
	}
	page := deskPage{
		layout: req.newLayout(req.say("Việc của tôi", "My work"), "/"), Notice: notice,
		CanReceive: len(req.openable) > 0, AxisHeader: template.HTML(b.axis.Header(req.lang)),
	}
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
		case engine.WhyAsked: // someone else holds it now
		case engine.WhyWaiting, engine.WhyVacant, engine.WhyAbsent:
			waiting = append(waiting, c)
		case engine.WhyUnclaimed:
			pool = append(pool, c)
		default:
			held = append(held, c)
		}
	}
	for _, cases := range [][]engine.Case{held, pool} { // by the displayed due date, then by number
		slices.SortFunc(cases, func(a, b engine.Case) int {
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
		case req.home.Calendar.DueDate(due) == today:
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
		if l.Title = req.say("Đang giữ", "In hand"); list.name == "pool" {
			l.Pool, l.Title = true, req.poolTitle(pool)
		}
		page.Lists = append(page.Lists, l)
	}
	page.CanSelect = len(held)+len(pool) > 1
	if page.Team, err = req.teamWorkload(); err != nil {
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

// poolTitle returns the heading of the unclaimed cases.
func (req *request) poolTitle(pool []engine.Case) string {
	var units []string
	for i := range pool {
		if t := pool[i].UnitTitle.In(req.lang); !slices.Contains(units, t) {
			units = append(units, t)
		}
	}
	return req.say("Chưa phân công tại %s: %d hồ sơ", "Not claimed at %s: %d", strings.Join(units, ", "), len(pool))
}

// deskBuilder builds the rows of a deskPage.
type deskBuilder struct {
	*request
	axis  *view.TimelineAxis
	open  *moveForm
	names view.Names
}

// buildList returns one page of a list, grouped by due date. The query parameter with
// the list's name holds the offset.
func (b *deskBuilder) buildList(name string, cases []engine.Case, pageSize int) (l deskList, err error) {
	q := b.r.URL.Query()
	from, _ := strconv.Atoi(q.Get(name)) // an invalid offset means the first page
	from = min(max(0, from), max(0, len(cases)-1))
	until := min(from+pageSize, len(cases))
	pageURL := func(at int) string {
		q.Set(name, strconv.Itoa(at))
		return "/?" + q.Encode() + "#" + name
	}
	if from > 0 {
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

// newDayGroup returns the empty group for a due date; 0 means no due date.
func (b *deskBuilder) newDayGroup(day calendar.Date) dayGroup {
	today := b.home.Calendar.DateOf(b.now)
	if day == 0 {
		return dayGroup{Name: b.say("không có hạn", "no due date")}
	}
	_, month, n := day.Civil()
	group := dayGroup{Class: "next", Day: strconv.Itoa(n), Name: i18n.ShortWeekday(day.Weekday()).In(b.lang)}
	switch {
	case day < today:
		group.Class, group.Name = "past", b.say("đã qua", "past")
	case day == today:
		group.Class, group.Name = "now", b.say("hôm nay", "today")
	}
	if _, this, _ := today.Civil(); month != this {
		group.Name += b.say(", tháng "+strconv.Itoa(int(month)), ", "+month.String()[:3])
	}
	return group
}

// buildRow returns the row of a case, with its buttons and thread, and its due date.
func (b *deskBuilder) buildRow(c *engine.Case) (caseRow, calendar.Date, error) {
	r, err := b.newCaseRow(c)
	if err != nil {
		return r, 0, err
	}
	cal, due, day := b.home.Calendar, workingDue(c, b.now), calendar.Date(0)
	r.Left, r.Class = b.say("không có hạn", "no due date"), "later"
	if !due.IsZero() {
		day = cal.DueDate(due)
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
	var t view.Timeline
	if c.Watched != nil {
		t, _ = watchedThread(cal, c.Watched.Seen, due, b.now)
	} else {
		h, err := b.History(b.ctx(), c.District, c.ID)
		if err != nil {
			return r, day, err
		}
		t = view.NewTimeline(h, &b.names, b.lang)
		full, err := b.Case(b.ctx(), c.District, c.ID)
		if err != nil {
			return r, day, err
		}
		c.Next = full.Next // the brief query omits the moves; load them only for visible rows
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
	t.Label = b.say("Đường đi hồ sơ %s, %s", "Timeline of case %s, %s", r.Number, r.Left)
	r.Thread = template.HTML(b.axis.Row(&t, height)) // package view escapes its text
	return r, day, nil
}

// newCaseRow returns the basic row of a case. It names the applicant if the user may see
// them.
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

// moveButtons returns the buttons for the first move of a case and, if both titles fit,
// the second. If the form of one of its moves is open, that is returned too.
func (b *deskBuilder) moveButtons(c *engine.Case) (moves []moveButton, open *moveForm) {
	q, room := b.r.URL.Query(), 32
	for i := range c.Next {
		n := &c.Next[i]
		if c.Why == engine.WhyUnclaimed && n.Event != casefile.EventClaim || c.Why != engine.WhyUnclaimed && !isHolderMove(c, n) {
			continue
		}
		m := moveButton{
			Event: n.Event, Title: shortTitle(n.Title.In(b.lang)), Case: c.Number, Seq: c.Seq, For: c.For,
			From: "desk", Primary: len(moves) == 0 && (n.Onward || n.Event == casefile.EventClaim),
		}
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

// isHolderMove reports whether a move is one of the holder's own. Built-in moves are
// offered only on the case page.
func isHolderMove(c *engine.Case, n *engine.Option) bool {
	return casefile.BuiltinTitles[n.Event].IsZero() && (slices.Contains(n.By, procedure.ByHolder) || slices.Contains(n.By, c.Holder.Role))
}

// waitGroups groups waiting cases by what they wait for.
func (b *deskBuilder) waitGroups(cases []engine.Case) ([]waitGroup, error) {
	var groups []waitGroup
	for i := range cases {
		c := &cases[i]
		duty := cmp.Or(c.Duty, c.StateTitle).In(b.lang)
		if c.Why == engine.WhyVacant {
			duty = b.say("Khuyết người, cần phân công: ", "Vacant, assign someone: ") + c.UnitTitle.In(b.lang)
		}
		if c.Why == engine.WhyAbsent {
			duty = b.say("%s đang nghỉ, có thể phân công người khác", "%s is away; someone else can be assigned", c.OfficerName)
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

// colleague is the workload of an officer in a unit that the user heads.
type colleague struct {
	ID, Name    string
	Unit        string // set only if the user heads several units
	Cases, Late int
	Away        string // says until when they are on leave
}

// teamWorkload returns the officers of the units that the user heads, the least loaded first.
// Waiting cases do not count as load.
func (req *request) teamWorkload() (team []colleague, err error) {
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
