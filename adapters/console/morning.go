package console

import (
	"cmp"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/thread"
	"github.com/motcua/motcua/engine/watch"
)

// How many rows stand open, so that an ordinary ward fits on one sheet of A4.
// The rest is folded: opened on a screen, counted on paper.
const (
	worklistRows    = 5  // of one officer
	allWorklistRows = 10 // of the first list
	sheetRows       = 16 // of the whole sheet
	minChangeRows   = 5  // of the changes, however long the first list is
	columnRows      = 3  // of a short column
)

// RenderMorning writes what the daily lists tell as a page: one file that loads
// nothing. Every language but English is Vietnamese.
func RenderMorning(w io.Writer, m *watch.Morning, l i18n.Lang) error {
	b := &morningBuilder{m: view.NewMorning(m), lang: l, axis: thread.ListAxis(m.Calendar, m.Days, m.AsOf)}
	return execute(w, "morning.html", l, b.build())
}

// morningBuilder makes the view of a morning.
type morningBuilder struct {
	m       view.Morning
	lang    i18n.Lang
	axis    *thread.Axis
	hasGaps bool // a thread shows days without a list
}

// morningPage is all that the page shows, in words and drawings.
type morningPage struct {
	Place, Day, Clock     string
	Lists                 int    // days of which there are lists
	First, Previous       string // the first of them, and the one before today's
	Stale                 string // the day of the latest list, if that is not today
	Late                  bool
	Headline              []string
	Notes                 []string // for whoever made the lists
	AxisHeader            template.HTML
	HasGaps               bool
	Worklists             []worklist
	Collapsed             worklistGroup // beyond the sheet
	Overdue, DueSoon      int           // letters of apology: of what is late, of what may become so
	AskedTwice, AskedOnce collapsible[dossierRow]
	Waiting               collapsible[dossierRow]
	Papers, Unpaid        int // what those that wait for have to bring
	Since                 view.MorningChanges
	Changes               []changeGroup
	Message               string
	Index                 progressIndex
}

// collapsible is a list of which the first rows stand open.
type collapsible[T any] struct{ Open, Collapsed []T }

// Len is how many rows there are.
func (f collapsible[T]) Len() int { return len(f.Open) + len(f.Collapsed) }

// collapse folds what is over a number of rows, but never one row alone: the line
// that counts it takes the same room.
func collapse[T any](rows []T, open int) collapsible[T] {
	if len(rows) <= open+1 {
		open = len(rows)
	}
	return collapsible[T]{rows[:open], rows[open:]}
}

// worklist is an officer, or a unit, with what is to be finished there.
type worklist struct {
	Name, Unit string // Unit is "" where the name is that of the unit
	Rows       collapsible[dossierRow]
}

// worklistGroup are several of them, with the sum of their dossiers.
type worklistGroup struct {
	Worklists []worklist
	Len       int
}

// dossierRow is a dossier in any of the lists; what a list does not show is "".
type dossierRow struct {
	Code, Number, Title string
	Class               string // late, now, next
	When                string // "trễ 8 ngày", "từ 23/12"
	Due                 string
	From, To            watch.Holder
	Days                int    // unchanged
	Evidence            string // of a sign to check
	AwaitsPayment       bool
	Thread              template.HTML
}

// changeGroup is one kind of change since the last list.
type changeGroup struct {
	Kind  string // signs, returned, still, moved
	Total int
	Above int // of them stand further up already
	Rows  collapsible[dossierRow]
}

type progressIndex struct {
	Points, AtStake string
	Total           int
	Costs           []indexCost
}

// indexCost is one reason why dossiers cost points.
type indexCost struct {
	Kind, Points string
	Codes        []string
}

func (b *morningBuilder) build() morningPage {
	m := b.m
	today := m.Today()
	page := morningPage{
		Place: m.PlaceName(), Day: view.LongDate(today).In(b.lang), Clock: m.AsOf.Format("15:04"),
		Lists: len(m.Days), First: b.date(m.Days[0]),
		Late: len(m.Overdue) > 0, AxisHeader: template.HTML(b.axis.Header(b.lang)),
		Overdue: len(m.Overdue), DueSoon: len(m.DueToday) + len(m.DueTomorrow),
		Message: m.Message(b.lang), Index: b.index(),
	}
	if latest := m.Days[len(m.Days)-1]; latest != today {
		page.Stale = b.date(latest)
	}
	for _, t := range m.Headline()[:2] {
		page.Headline = append(page.Headline, t.In(b.lang))
	}
	for _, n := range m.Notes {
		page.Notes = append(page.Notes, n.In(b.lang))
	}
	open := 0
	for _, w := range m.Worklists() {
		list := b.worklist(w)
		if len(page.Collapsed.Worklists) > 0 || open+len(list.Rows.Open) > allWorklistRows {
			page.Collapsed.Worklists = append(page.Collapsed.Worklists, list)
			page.Collapsed.Len += list.Rows.Len()
			continue
		}
		page.Worklists, open = append(page.Worklists, list), open+len(list.Rows.Open)
	}
	page.AskedTwice = collapse(b.dossiers(m.SecondSupplement), columnRows)
	page.AskedOnce = collapse(b.dossiers(m.NextIsSecond), columnRows)
	b.addWaiting(&page)
	if len(m.Days) > 1 {
		last := m.Days[len(m.Days)-2]
		page.Previous = i18n.Weekday(last.Weekday()).In(b.lang) + " " + b.date(last)
		b.addChanges(&page, max(minChangeRows, sheetRows-open))
	}
	page.HasGaps = b.hasGaps
	return page
}

func (b *morningBuilder) date(d calendar.Date) string { return view.ShortDate(d).In(b.lang) }

// dossier says what today's list has of a dossier.
func (b *morningBuilder) dossier(code string) dossierRow {
	page := dossierRow{Code: code, Number: watch.Number(code)}
	if d := b.m.Latest(code); d != nil {
		page.Title, page.To, page.AwaitsPayment = cmp.Or(d.Procedure, d.Field), watch.Holder{Unit: d.Unit, Officer: d.Officer}, d.Condition == watch.AwaitingPayment
	}
	return page
}

func (b *morningBuilder) dossiers(codes []string) []dossierRow {
	list := make([]dossierRow, len(codes))
	for i, code := range codes {
		list[i] = b.dossier(code)
	}
	return list
}

func (b *morningBuilder) worklist(w view.Worklist) worklist {
	rows := make([]dossierRow, len(w.Rows))
	for i, r := range w.Rows {
		d := b.dossier(r.Code)
		d.Class = [...]string{view.Overdue: "late", view.DueToday: "now", view.DueTomorrow: "next"}[r.Urgency]
		d.When, d.Due, d.Thread = r.When(b.m).In(b.lang), b.date(r.Due.Date), b.drawThread(r.Code)
		if r.Urgency == view.DueToday && r.Due.Clock > 0 {
			d.Due = fmt.Sprintf("%02d:%02d %s", r.Due.Clock/60, r.Due.Clock%60, d.Due)
		}
		rows[i] = d
	}
	page := worklist{Name: w.Name().In(b.lang), Rows: collapse(rows, worklistRows)}
	if w.Officer != "" {
		page.Unit = w.Unit
	}
	return page
}

// addWaiting puts first what has waited for the applicant the longest, as far as
// the lists show.
func (b *morningBuilder) addWaiting(page *morningPage) {
	type wait struct {
		code  string
		since calendar.Date
	}
	var waits []wait
	for _, code := range b.m.Waiting {
		snapshots := b.m.Snapshots(code)
		i := len(snapshots) - 1
		if snapshots[i].Condition == watch.AwaitingPapers {
			page.Papers++
		} else {
			page.Unpaid++
		}
		for i > 0 && snapshots[i-1].Condition == snapshots[i].Condition {
			i--
		}
		waits = append(waits, wait{code, snapshots[i].Day})
	}
	slices.SortStableFunc(waits, func(a, b wait) int { return cmp.Compare(a.since, b.since) })
	rows := make([]dossierRow, len(waits))
	for i, w := range waits {
		rows[i] = b.dossier(w.code)
		switch {
		case len(b.m.Days) == 1:
		case w.since == b.m.Days[0]:
			rows[i].When = say(b.lang, "từ trước %s", "since before %s", b.date(w.since))
		default:
			rows[i].When = say(b.lang, "từ %s", "since %s", b.date(w.since))
		}
	}
	page.Waiting = collapse(rows, columnRows)
}

func (b *morningBuilder) index() progressIndex {
	x := b.m.Index
	page := progressIndex{Points: view.FormatPoints(x.Tenths(), b.lang), Total: x.Total, AtStake: view.FormatPoints(x.Cost(len(b.m.DueToday)+len(b.m.DueTomorrow)), b.lang)}
	for _, c := range []struct {
		kind  string
		codes []string
	}{{"open", x.LateOpen}, {"ended", x.LateEnded}, {"second", x.Second}} {
		if len(c.codes) > 0 {
			page.Costs = append(page.Costs, indexCost{c.kind, view.FormatPoints(x.Cost(len(c.codes)), b.lang), c.codes})
		}
	}
	return page
}

// addChanges says what is different from the last list, in as many open rows as
// the sheet has room for: signs to check, what came back, what lies still, what
// moved.
func (b *morningBuilder) addChanges(page *morningPage, room int) {
	c := b.m.Changes()
	page.Since = c
	var signs, returned, still, moved []dossierRow
	for _, x := range c.Signs {
		d := b.changedDossier(x.Code, watch.Holder{}, 0)
		d.Evidence = view.Evidence(x).In(b.lang)
		signs = append(signs, d)
	}
	for _, x := range c.Returned {
		returned = append(returned, b.changedDossier(x.Code, x.From, 0))
	}
	for _, s := range c.Stalled {
		still = append(still, b.changedDossier(s.Code, watch.Holder{}, s.Days))
	}
	for _, x := range c.Moved {
		moved = append(moved, b.changedDossier(x.Code, x.From, 0))
	}
	parts := []struct {
		kind  string
		above int
		rows  []dossierRow
	}{{"signs", 0, signs}, {"returned", c.ReturnedAbove, returned}, {"still", c.StalledAbove, still}, {"moved", 0, moved}}
	for i, part := range parts {
		left := len(parts) - i
		rows := collapse(part.rows, max(0, room+left-1)/left) // a fair part of the room, rounded up
		room -= len(rows.Open)
		if total := len(part.rows) + part.above; total > 0 {
			page.Changes = append(page.Changes, changeGroup{part.kind, total, part.above, rows})
		}
	}
}

// changedDossier is a dossier that moved from somebody, or has not for some days.
func (b *morningBuilder) changedDossier(code string, from watch.Holder, days int) dossierRow {
	d := b.dossier(code)
	d.From, d.Days, d.Thread = from, days, b.drawThread(code)
	return d
}

// morningRowHeight is that of a thread in a list, in pixels.
const morningRowHeight = 34

// drawThread draws the way of a dossier as the lists show it.
func (b *morningBuilder) drawThread(code string) template.HTML {
	snapshots := b.m.Snapshots(code)
	if len(snapshots) == 0 {
		return ""
	}
	t, hasGaps := watchedThread(b.m.Calendar, snapshots, b.m.Deadline(snapshots[len(snapshots)-1].Due), b.m.AsOf)
	b.hasGaps = b.hasGaps || hasGaps
	t.Label = say(b.lang, "Đường đi hồ sơ ", "The way of ") + watch.Number(code) + ": " + laneTitles(t.Lanes)
	return template.HTML(b.axis.Row(&t, morningRowHeight)) // the drawing escapes its words
}

func laneTitles(lanes []thread.Lane) string {
	names := make([]string, len(lanes))
	for i, l := range lanes {
		names[i] = l.Title
	}
	return strings.Join(names, ", ")
}

// UnreadableFile is a file that was given for a list of dossiers and is none.
type UnreadableFile struct {
	File    string
	Columns []string  // what stands where headings would; none if there is no table
	Reason  i18n.Text // said where there are no columns to show
}

// RenderUnreadable writes the page that stands where the morning would: what was found,
// what is needed, and how to point at a column that was not known.
func RenderUnreadable(w io.Writer, u UnreadableFile, l i18n.Lang) error {
	return execute(w, "morning_unreadable.html", l, struct {
		File, Why string
		Columns   []string
	}{u.File, u.Reason.In(l), u.Columns})
}
