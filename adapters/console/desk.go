package console

import (
	"cmp"
	"errors"
	"html/template"
	"maps"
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
	HasNoWork  bool // the user's post has no work list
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
	For   string
	Rows  []caseRow
	More  int                // cases beyond waitingRows
	cases []*view.ListedCase // those of Rows
}

func (req *request) showDesk() error {
	notice, err := req.deskBanner()
	if err != nil {
		return err
	}
	return req.renderDesk(http.StatusOK, notice, nil)
}

// deskBanner confirms the action that the query of a redirect describes, with the button that
// undoes it. It returns nil if there is none.
func (req *request) deskBanner() (*banner, error) {
	q := req.r.URL.Query()
	if n, err := strconv.Atoi(q.Get("recorded")); err == nil {
		return &banner{Text: req.say("Đã ghi %d hồ sơ.", "Recorded for %d case(s).", n)}, nil
	}
	if q.Get("done") == "" {
		return nil, nil
	}
	c, err := req.client.Case(req.ctx(), q.Get("done"))
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrInvalid) {
		return nil, nil // an outdated URL just shows no banner
	}
	notice := req.doneBanner(&c)
	if notice == nil {
		return nil, err
	}
	seq, _ := strconv.ParseInt(q.Get("seq"), 10, 64) // doneBanner has checked it
	undo := findOption(c.Next, engine.TakeBack)
	if c.Journal[seq-1].Event == engine.Claim {
		undo = findOption(c.Next, engine.Release)
	} else if seq != c.Seq { // it would take back a later move
		undo = nil
	}
	if undo != nil && undo.Possible {
		notice.Undo = new(newMoveButton(&c.Case, undo))
		notice.Undo.From = "desk"
	}
	return notice, nil
}

// renderDesk renders the desk. If open is not nil, that form is shown instead of the one
// that the URL names.
func (req *request) renderDesk(status int, notice *banner, open *moveForm) error {
	work, err := req.client.Cases(req.ctx(), engine.Query{Mine: req.user.Officer})
	hasNoWork := errors.Is(err, engine.ErrDenied) // their post, such as an administrator's, has no work list
	if err != nil && !hasNoWork {
		return err
	}
	b := &deskBuilder{request: req, axis: view.DeskAxis(req.cal, req.now), open: open}
	page := deskPage{
		layout: req.newLayout(req.say("Việc của tôi", "My work"), "/"), Notice: notice, HasNoWork: hasNoWork,
		CanReceive: req.canReceive(), AxisHeader: template.HTML(b.axis.Header(req.lang)),
	}
	held, pool, waiting, asked := req.sortWork(work.Cases)
	page.Held, page.Waiting, page.Questions, page.CanSelect = len(held), len(waiting), len(asked), len(held)+len(pool) > 1
	req.countUrgent(&page, held)

	heldList, shownHeld := b.pageOf("held", held, heldRows)
	poolList, shownPool := b.pageOf("pool", pool, poolRows)
	heldList.Title = req.say("Đang giữ", "In hand")
	poolList.Title, poolList.Pool = req.poolTitle(pool), true
	asked = firstN(asked, waitingRows)
	var shownWaiting []*view.ListedCase
	page.WaitGroups, shownWaiting = b.groupWaiting(waiting)
	if err := req.complete(slices.Concat(shownHeld, shownPool), true); err != nil {
		return err
	}
	if err := req.complete(slices.Concat(asked, shownWaiting), false); err != nil {
		return err
	}

	if err := errors.Join(b.addList(&page, heldList, shownHeld), b.addList(&page, poolList, shownPool)); err != nil {
		return err
	}
	b.addWaitingRows(page.WaitGroups)
	for _, c := range asked {
		r := req.newCaseRow(c)
		r.URL += "?do=" + engine.AnswerFinding + "#do"
		page.Asked = append(page.Asked, r)
	}
	if page.Team, err = req.teamWorkload(); err != nil {
		return err
	}
	if page.CanSelect && (req.r.URL.Query().Has("many") || req.r.URL.Path == "/many") {
		page.Bulk = req.newBulkForm(page.Team, slices.Concat(shownHeld, shownPool))
	}
	return req.render(status, "desk.html", page)
}

// sortWork sorts the user's work into the lists of the desk. Cases that are held or in the pool
// are ordered by the displayed due date, then by number. A case that is asked about may be in
// another list too.
func (req *request) sortWork(work []view.ListedCase) (held, pool, waiting, asked []*view.ListedCase) {
	for i := range work {
		c := &work[i]
		if c.Asked {
			asked = append(asked, c)
		}
		switch *c.Why {
		case view.WhyAsked: // someone else holds it now
		case view.WhyWaiting, view.WhyVacant, view.WhyAbsent:
			waiting = append(waiting, c)
		case view.WhyUnclaimed:
			pool = append(pool, c)
		default:
			held = append(held, c)
		}
	}
	for _, cases := range [][]*view.ListedCase{held, pool} {
		slices.SortFunc(cases, func(a, b *view.ListedCase) int {
			x, y := a.DueAt(req.now), b.DueAt(req.now)
			return cmp.Or(cmp.Compare(btoi(x.IsZero()), btoi(y.IsZero())), x.Compare(y), cmp.Compare(a.Number, b.Number))
		})
	}
	return held, pool, waiting, asked
}

// countUrgent counts the held cases that are late or due today. They are sorted by due date.
func (req *request) countUrgent(page *deskPage, held []*view.ListedCase) {
	today := req.cal.DateOf(req.now)
	for _, c := range held {
		switch due := c.DueAt(req.now); {
		case c.IsLateAt(req.now):
			if page.Late++; page.Longest == "" {
				page.Longest = view.TimeLeft(req.cal, due, req.now).In(req.lang)
			}
		case !due.IsZero() && req.cal.DueDate(due) == today:
			page.Today++
		}
	}
}

// complete adds the applicants to the cases that the desk shows and, with details, their moves
// and threads. The work list leaves these out, because each costs a read.
func (req *request) complete(cases []*view.ListedCase, details bool) error {
	if len(cases) == 0 {
		return nil
	}
	q := engine.Query{Applicants: true, Details: details}
	for _, c := range cases {
		q.IDs = append(q.IDs, c.ID)
	}
	doc, err := req.client.Cases(req.ctx(), q)
	for i := range doc.Cases {
		full := &doc.Cases[i]
		c := cases[slices.Index(q.IDs, full.ID)]
		if c.Applicant = full.Applicant; details {
			c.Case, c.Next, c.Timeline = full.Case, full.Next, full.Timeline // the moves belong to this sequence
		}
	}
	return err
}

// poolTitle returns the heading of the unclaimed cases.
func (req *request) poolTitle(pool []*view.ListedCase) string {
	var units []string
	for _, c := range pool {
		if !slices.Contains(units, c.Holder.UnitTitle) {
			units = append(units, c.Holder.UnitTitle)
		}
	}
	return req.say("Chưa phân công tại %s: %d hồ sơ", "Not claimed at %s: %d", strings.Join(units, ", "), len(pool))
}

// deskBuilder builds the rows of a deskPage.
type deskBuilder struct {
	*request
	axis *view.TimelineAxis
	open *moveForm
}

// pageOf returns one page of a list, without its rows, and the cases on it. The query parameter
// with the list's name holds the offset.
func (b *deskBuilder) pageOf(name string, cases []*view.ListedCase, pageSize int) (l deskList, shown []*view.ListedCase) {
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
	return l, cases[from:until]
}

// addList adds a list with the rows of its cases, grouped by due date, unless there are none.
func (b *deskBuilder) addList(page *deskPage, l deskList, cases []*view.ListedCase) error {
	last := calendar.Date(-1)
	for _, c := range cases {
		row, day := b.buildRow(c)
		if row.Form != nil && b.open == nil {
			given, err := b.loadDraft(c.ID, row.Form.Event)
			if err == nil {
				err = b.loadForm(row.Form, c.ID, "", given)
			}
			if err != nil {
				return err
			}
		}
		if day != last {
			l.Days, last = append(l.Days, b.newDayGroup(day)), day
		}
		group := &l.Days[len(l.Days)-1]
		group.Rows = append(group.Rows, row)
	}
	if len(cases) > 0 {
		page.Lists = append(page.Lists, l)
	}
	return nil
}

// newDayGroup returns the empty group for a due date; 0 means no due date.
func (b *deskBuilder) newDayGroup(day calendar.Date) dayGroup {
	today := b.cal.DateOf(b.now)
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
func (b *deskBuilder) buildRow(c *view.ListedCase) (r caseRow, day calendar.Date) {
	r = b.newCaseRow(c)
	cal, due := b.cal, c.DueAt(b.now)
	r.Left, r.Class = b.say("không có hạn", "no due date"), "later"
	if !due.IsZero() {
		day = cal.DueDate(due)
		r.Left = view.TimeLeft(cal, due, b.now).In(b.lang)
		switch {
		case c.IsLateAt(b.now):
			r.Class, r.Tall = "late", true
		case day == cal.DateOf(b.now):
			r.Class, r.Tall, r.Clock = "today", true, cal.Local(due).Format("15:04")
			if due.Equal(cal.Midnight(day + 1)) {
				r.Clock = "24:00"
			}
		}
	}
	if c.For != nil {
		r.Duty = b.say("Thay %s: %s", "For %s: %s", c.ForName, uncapitalise(r.Duty))
	}
	if c.Watched == nil {
		r.Moves, r.Form = b.moveButtons(c)
		r.CheckboxValue = c.Number + " " + strconv.FormatInt(c.Seq, 10)
	}
	t := &c.Timeline
	if n := len(t.Segments); n > 0 {
		t.Segments[n-1].Due = due
	}
	height := flatRowHeight
	if r.Tall {
		height = tallRowHeight
	}
	t.Label = b.say("Đường đi hồ sơ %s, %s", "Timeline of case %s, %s", r.Number, r.Left)
	r.Thread = template.HTML(b.axis.Row(t, height)) // package view escapes its text
	return r, day
}

// newCaseRow returns the basic row of a case.
func (req *request) newCaseRow(c *view.ListedCase) caseRow {
	r := caseRow{
		URL: caseURL(c.Number), Number: watch.Number(c.Number), Anchor: c.Number,
		Applicant: c.Applicant, Title: c.Title, Duty: deref(c.Duty),
	}
	if w := c.Watched; w != nil {
		r.System, r.SystemURL, r.Applicant, r.Duty = w.System, req.Systems[w.System], w.Applicant, c.StateTitle
	}
	if r.Applicant != "" {
		r.Title = uncapitalise(r.Title)
	}
	return r
}

// moveButtons returns the buttons for the first possible move of a case and, if both titles fit,
// the second. If the form of one of its moves is open, that is returned too.
func (b *deskBuilder) moveButtons(c *view.ListedCase) (moves []moveButton, open *moveForm) {
	q, room := b.r.URL.Query(), 32
	for i := range c.Next {
		n := &c.Next[i]
		if !n.Possible || !belongsOnDesk(c, n) {
			continue
		}
		m := newMoveButton(&c.Case, n)
		m.From, m.Primary = "desk", len(moves) == 0 && (n.Onward || n.Event == engine.Claim)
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

// belongsOnDesk reports whether the row of a case has a button for a move: the claim of a case in
// the pool, or else one of the holder's own. The case page offers all others.
func belongsOnDesk(c *view.ListedCase, n *view.Option) bool {
	if *c.Why == view.WhyUnclaimed {
		return n.Event == engine.Claim
	}
	return casefile.BuiltinTitles[n.Event].IsZero() && (slices.Contains(n.By, procedure.ByHolder) || slices.Contains(n.By, deref(c.Holder).Role))
}

// waitsFor returns the heading of a waiting case's group.
func (b *deskBuilder) waitsFor(c *view.ListedCase) string {
	switch *c.Why {
	case view.WhyVacant:
		return b.say("Khuyết người, cần phân công: ", "Vacant, assign someone: ") + c.Holder.UnitTitle
	case view.WhyAbsent:
		return b.say("%s đang nghỉ, có thể phân công người khác", "%s is away; someone else can be assigned", b.home.OfficerName(*c.Holder.Officer))
	}
	return cmp.Or(deref(c.Duty), c.StateTitle)
}

// groupWaiting groups waiting cases by what they wait for. It returns the groups without their
// rows, and all cases that they show.
func (b *deskBuilder) groupWaiting(cases []*view.ListedCase) (groups []waitGroup, shown []*view.ListedCase) {
	for _, c := range cases {
		heading := b.waitsFor(c)
		at := slices.IndexFunc(groups, func(w waitGroup) bool { return w.For == heading })
		if at < 0 {
			at, groups = len(groups), append(groups, waitGroup{For: heading})
		}
		if w := &groups[at]; len(w.cases) == waitingRows {
			w.More++
		} else {
			w.cases, shown = append(w.cases, c), append(shown, c)
		}
	}
	return groups, shown
}

// addWaitingRows adds the rows to the groups of waiting cases.
func (b *deskBuilder) addWaitingRows(groups []waitGroup) {
	for i := range groups {
		for _, c := range groups[i].cases {
			r := b.newCaseRow(c)
			if due := c.DueAt(b.now); !due.IsZero() {
				r.Left = view.TimeLeft(b.cal, due, b.now).In(b.lang)
			}
			groups[i].Rows = append(groups[i].Rows, r)
		}
	}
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
	today := req.cal.DateOf(req.now)
	for _, u := range req.home.Units {
		if deref(u.Head) != req.user.Officer {
			continue
		}
		for _, id := range slices.Sorted(maps.Keys(u.Officers)) {
			member := colleague{ID: id, Name: req.home.OfficerName(id), Unit: u.Title}
			if l := req.home.LeaveOn(id, today); l != nil {
				_, month, day := l.To.Civil()
				member.Away = req.say("nghỉ đến %02d/%02d", "away until %d/%d", day, int(month))
			}
			held, err := req.client.Cases(req.ctx(), engine.Query{Unit: u.ID, Officer: id, Open: true})
			if err != nil {
				return nil, err
			}
			for i := range held.Cases {
				if c := &held.Cases[i]; c.WaitsFor == nil {
					member.Cases, member.Late = member.Cases+1, member.Late+btoi(c.Overdue)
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
