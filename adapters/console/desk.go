package console

import (
	"cmp"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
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
const tallRow, flatRow = 46, 32

// deskView is somebody's work: by the time left, on one axis.
type deskView struct {
	frameView
	Notice  *noticeView
	Counter bool // they receive new cases
	Held    int
	Late    int
	Longest string // by how much the first is late
	Today   int

	Questions int

	Head    template.HTML
	Lists   []listView // what they hold, then what waits in their units
	Asked   []rowView  // in which a finding waits for their answer, the first of so many Questions
	Waiting int
	Waits   []waitView
	Several bool            // there are cases enough to do something to many at once
	Many    *manyView       // then their rows have boxes instead of moves
	Team    []colleagueView // whom the officer leads
}

// listView is a list on the desk. Earlier and Later are the addresses of its other parts.
type listView struct {
	Pool           bool
	Title          string
	Leaves         []leafView
	Earlier, Later string
	Before, After  int // how many cases these have
}

// leafView is a day by which something is due.
type leafView struct {
	Class string // past, now, next, or none for no date
	Day   string
	Name  string
	Rows  []rowView
}

// rowView is a case on the desk.
type rowView struct {
	Address, Number, Anchor string
	Who, Title, Duty        string
	Class                   string // late, today, later
	Tall                    bool
	Left, Clock             string
	Thread                  template.HTML
	Moves                   []moveView
	Form                    *formView
	Pick                    string // the case and its sequence, where many are chosen
	System, Away            string // of a dossier that is only watched
}

// waitView are cases that wait for the same thing.
type waitView struct {
	For  string
	Rows []rowView
	More int
}

func (v *visit) desk() error { return v.showDesk(http.StatusOK, nil, nil) }

// showDesk writes the desk. open is the form that stands open on it, if not the one that
// the address names.
func (v *visit) showDesk(status int, notice *noticeView, open *formView) error {
	work, err := v.Page(v.ctx(), engine.Query{District: v.who.District, Mine: v.who.Officer, Brief: true})
	if err != nil {
		return err
	}
	d := &desk{visit: v, axis: thread.DeskAxis(v.home.Calendar, v.now), open: open, names: view.Names{People: v.home.Names, Offset: v.home.Calendar.Offset()}}
	page := deskView{frameView: v.frame(v.say("Việc của tôi", "My work"), "/"), Notice: notice, Counter: len(v.opens) > 0, Head: template.HTML(d.axis.Header(v.lang))}
	if page.Notice == nil {
		if page.Notice, err = v.done(); err != nil {
			return err
		}
	}
	var held, pool, waiting []engine.Case
	for _, t := range work.Cases {
		if t.NeedsAnswer {
			page.Questions++
		}
		if t.NeedsAnswer && len(page.Asked) < waitingRows {
			r, err := v.named(&t)
			if err != nil {
				return err
			}
			r.Address += "?do=" + engine.AnswerFinding + "#do"
			page.Asked = append(page.Asked, r)
		}
		switch t.Why {
		case engine.WhyAsked: // with others now
		case engine.WhyWaiting, engine.WhyVacant, engine.WhyAbsent:
			waiting = append(waiting, t)
		case engine.WhyUnclaimed:
			pool = append(pool, t)
		default:
			held = append(held, t)
		}
	}
	for _, tasks := range [][]engine.Case{held, pool} { // by the dates that are shown, then as they came
		slices.SortFunc(tasks, func(a, b engine.Case) int {
			x, y := dueOf(&a, v.now), dueOf(&b, v.now)
			return cmp.Or(cmp.Compare(btoi(x.IsZero()), btoi(y.IsZero())), x.Compare(y), cmp.Compare(a.Number, b.Number))
		})
	}
	today := v.home.Calendar.DateOf(v.now)
	for i := range held {
		switch due := dueOf(&held[i], v.now); {
		case due.IsZero():
		case due.Before(v.now):
			if page.Late++; page.Longest == "" {
				page.Longest = view.TimeLeft(v.home.Calendar, due, v.now).In(v.lang)
			}
		case view.DueDate(v.home.Calendar, due) == today:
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
		l, err := d.list(list.name, list.tasks, list.rows)
		if err != nil {
			return err
		}
		if l.Title = v.say("Đang giữ", "Held"); list.name == "pool" {
			l.Pool, l.Title = true, v.poolTitle(pool)
		}
		page.Lists = append(page.Lists, l)
	}
	page.Several = len(held)+len(pool) > 1
	if page.Team, err = v.team(); err != nil {
		return err
	}
	if page.Several && (v.r.URL.Query().Has("many") || v.r.URL.Path == "/many") {
		if page.Many, err = v.choices(page.Team, slices.Concat(held, pool)); err != nil {
			return err
		}
	}
	page.Waiting = len(waiting)
	if page.Waits, err = d.waits(waiting); err != nil {
		return err
	}
	return v.show(status, "desk.html", page)
}

// dueOf is the date to work to. One that the district set itself counts until it has
// passed: nobody is late by it.
func dueOf(c *engine.Case, now time.Time) time.Time {
	if c.EarliestOwn && c.Earliest.Before(now) {
		return c.Limit
	}
	return c.Earliest
}

// poolTitle says where cases wait for somebody to take them.
func (v *visit) poolTitle(pool []engine.Case) string {
	var units []string
	for i := range pool {
		if t := pool[i].UnitTitle.In(v.lang); !slices.Contains(units, t) {
			units = append(units, t)
		}
	}
	return v.say("Chưa phân công tại %s: %d hồ sơ", "Not claimed at %s: %d", strings.Join(units, ", "), len(pool))
}

// desk makes the rows of one page.
type desk struct {
	*visit
	axis  *thread.Axis
	open  *formView
	names view.Names
}

// list is the part of a list that the address asks for, under the days by which things
// are due.
func (d *desk) list(name string, tasks []engine.Case, most int) (l listView, err error) {
	q := d.r.URL.Query()
	from, _ := strconv.Atoi(q.Get(name)) // what is no number is the beginning
	from = min(max(0, from), max(0, len(tasks)-1))
	until := min(from+most, len(tasks))
	part := func(at int) string {
		q.Set(name, strconv.Itoa(at))
		return "/?" + q.Encode() + "#" + name
	}
	if l.Before = from; from > 0 {
		l.Earlier = part(max(0, from-most))
	}
	if l.After = len(tasks) - until; l.After > 0 {
		l.Later = part(until)
	}
	last := calendar.Date(-1)
	for i := range tasks[from:until] {
		t := &tasks[from+i]
		row, day, err := d.row(t)
		if err != nil {
			return l, err
		}
		if len(l.Leaves) == 0 || day != last {
			l.Leaves = append(l.Leaves, d.leaf(day))
			last = day
		}
		leaf := &l.Leaves[len(l.Leaves)-1]
		leaf.Rows = append(leaf.Rows, row)
	}
	return l, nil
}

// leaf is the day by which something is due, 0 for none.
func (d *desk) leaf(day calendar.Date) leafView {
	today := d.home.Calendar.DateOf(d.now)
	if day == 0 {
		return leafView{Name: d.say("không có hạn", "no date")}
	}
	_, month, n := day.Civil()
	l := leafView{Class: "next", Day: strconv.Itoa(n), Name: i18n.ShortWeekday(day.Weekday()).In(d.lang)}
	switch {
	case day < today:
		l.Class, l.Name = "past", d.say("đã qua", "past")
	case day == today:
		l.Class, l.Name = "now", d.say("hôm nay", "today")
	}
	if _, this, _ := today.Civil(); month != this {
		l.Name += d.say(", tháng "+strconv.Itoa(int(month)), ", "+month.String()[:3])
	}
	return l
}

// row shows a case with its usual move, and the day by which it is due.
func (d *desk) row(t *engine.Case) (rowView, calendar.Date, error) {
	r, err := d.named(t)
	if err != nil {
		return r, 0, err
	}
	cal, due, day := d.home.Calendar, dueOf(t, d.now), calendar.Date(0)
	r.Left, r.Class = d.say("không có hạn", "no date"), "later"
	if !due.IsZero() {
		day = view.DueDate(cal, due)
		r.Left = view.TimeLeft(cal, due, d.now).In(d.lang)
		switch today := day == cal.DateOf(d.now); {
		case due.Before(d.now):
			r.Class, r.Tall = "late", true
		case today:
			r.Class, r.Tall, r.Clock = "today", true, cal.Local(due).Format("15:04")
			if due.Equal(cal.Midnight(day + 1)) {
				r.Clock = "24:00"
			}
		}
	}
	if t.For != "" {
		r.Duty = d.say("Thay %s: %s", "For %s: %s", d.home.Names.Officer(t.For), lower(r.Duty))
	}
	var line thread.Thread
	if t.Watched != nil {
		line, _ = listed(cal, t.Watched.Seen, due, d.now)
	} else {
		h, err := d.History(d.ctx(), t.District, t.ID)
		if err != nil {
			return r, day, err
		}
		line = view.NewThread(h, &d.names, d.lang)
		now, err := d.Case(d.ctx(), t.District, t.ID)
		if err != nil {
			return r, day, err
		}
		t.Next = now.Next // of the few that are shown
		r.Moves, r.Form = d.moves(t)
		r.Pick = t.Number + " " + strconv.FormatInt(t.Seq, 10)
		if r.Form != nil && d.open == nil {
			if err := d.fill(r.Form, t, nil); err != nil {
				return r, day, err
			}
		}
	}
	if n := len(line.Segments); n > 0 {
		line.Segments[n-1].Due = due
	}
	height := flatRow
	if r.Tall {
		height = tallRow
	}
	line.Label = d.say("Đường đi hồ sơ %s, %s", "The way of case %s, %s", r.Number, r.Left)
	r.Thread = template.HTML(d.axis.Row(&line, height)) // the drawing escapes its words
	return r, day, nil
}

// named says which case it is, by who applied where that may be read.
func (v *visit) named(c *engine.Case) (r rowView, err error) {
	r = rowView{Address: caseAddress(c), Number: watch.Number(c.Number), Anchor: c.Number, Title: c.Title.In(v.lang), Duty: c.Duty.In(v.lang)}
	if c.Watched != nil {
		r.System = c.Watched.System
		r.Away = v.Systems[r.System]
		r.Duty = cmp.Or(c.StateTitle.In(v.lang), r.Duty)
		r.Who, err = v.listedApplicant(c)
	} else {
		r.Who, err = v.ApplicantName(v.ctx(), c.District, c.ID, v.who.Officer)
	}
	if r.Who != "" {
		r.Title = lower(r.Title)
	}
	return r, err
}

func caseAddress(c *engine.Case) string { return "/cases/" + url.PathEscape(c.Number) }

// moves are the usual move of a task and, where there is room, the next. One whose form
// is open gives it.
func (d *desk) moves(t *engine.Case) (moves []moveView, open *formView) {
	q, room := d.r.URL.Query(), 32
	for i := range t.Next {
		n := &t.Next[i]
		if t.Why == engine.WhyUnclaimed && n.Event != casefile.EventClaim || t.Why != engine.WhyUnclaimed && !offered(t, n) {
			continue
		}
		m := moveView{Event: n.Event, Title: brief(n.Title.In(d.lang)), Case: t.Number, Seq: t.Seq, For: t.For, From: "desk", Usual: len(moves) == 0 && (n.Onward || n.Event == casefile.EventClaim)}
		if len(n.Ends) > 0 || slices.ContainsFunc(n.Needs, func(need string) bool { return !strings.HasSuffix(need, "?") }) {
			q.Set("case", t.Number)
			q.Set("do", n.Event)
			m.Form = "/?" + q.Encode() + "#" + t.Number
		}
		if d.open != nil && d.open.Case == t.Number && d.open.Event == n.Event {
			open = d.open
		} else if d.open == nil && d.r.URL.Query().Get("case") == t.Number && d.r.URL.Query().Get("do") == n.Event {
			open = &formView{moveView: m}
		}
		if room -= utf8.RuneCountInString(m.Title); len(moves) == 0 || len(moves) == 1 && room >= 0 {
			moves = append(moves, m)
		}
	}
	return moves, open
}

// offered reports whether a move is among what the holder does; what every case knows is
// on its own page.
func offered(t *engine.Case, n *engine.Option) bool {
	return casefile.BuiltinTitles[n.Event].IsZero() && (slices.Contains(n.By, procedure.ByHolder) || slices.Contains(n.By, t.Holder.Role))
}

// waits groups what waits for others by what it waits for.
func (d *desk) waits(tasks []engine.Case) ([]waitView, error) {
	var waits []waitView
	for i := range tasks {
		c := &tasks[i]
		duty := cmp.Or(c.Duty, c.StateTitle).In(d.lang)
		if c.Why == engine.WhyVacant {
			duty = d.say("Khuyết người, cần phân công: ", "Vacant, somebody has to be named: ") + c.UnitTitle.In(d.lang)
		}
		if c.Why == engine.WhyAbsent {
			duty = d.say("%s đang nghỉ, có thể phân công người khác", "%s is away, somebody else can be named", c.OfficerName)
		}
		at := slices.IndexFunc(waits, func(w waitView) bool { return w.For == duty })
		if at < 0 {
			at, waits = len(waits), append(waits, waitView{For: duty})
		}
		if w := &waits[at]; len(w.Rows) == waitingRows {
			w.More++
			continue
		}
		r, err := d.named(c)
		if err != nil {
			return nil, err
		}
		if due := dueOf(c, d.now); !due.IsZero() {
			r.Left = view.TimeLeft(d.home.Calendar, due, d.now).In(d.lang)
		}
		waits[at].Rows = append(waits[at].Rows, r)
	}
	return waits, nil
}
