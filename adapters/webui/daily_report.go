package webui

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Limits on the expanded rows, so that an ordinary district fits on one A4 sheet. Further rows are
// collapsed: they can be expanded on screen, and are only counted in print.
const (
	worklistRows    = 5  // in one officer's worklist
	allWorklistRows = 10 // in all worklists together
	sheetRows       = 16 // on the whole sheet
	minChangeRows   = 5  // kept for the changes, however long the worklists are
	columnRows      = 3  // in a narrow column
)

// RenderDailyReport writes the daily report as one self-contained HTML file. Any language other
// than English means Vietnamese.
func RenderDailyReport(w io.Writer, m *externallist.DailyReport, l i18n.Lang) error {
	return execute(w, "daily_report.html", l, newDailyReportPage(view.NewDailyReport(m), l, false))
}

// newDailyReportPage builds the digest. If a server shows it, dossiers link to their pages, and the overview around it
// has the urgent dossiers and the message.
func newDailyReportPage(m view.DailyReport, l i18n.Lang, isServed bool) dailyReportPage {
	b := &dailyReportBuilder{m: m, lang: l, isServed: isServed}
	return b.build()
}

// dailyReportBuilder builds a dailyReportPage.
type dailyReportBuilder struct {
	m        view.DailyReport
	lang     i18n.Lang
	isServed bool
}

// dailyReportPage is the model of daily_report.html.
type dailyReportPage struct {
	Place, Day, Clock     string
	Lists                 int    // the number of days that have lists
	First, Previous       string // the first of these days, and the last but one
	Stale                 string // the day of the latest list, unless that is today
	Late, IsServed        bool
	Doubts                []string
	IsListDoubted         bool // only the worklists and the message are shown
	Headline              []string
	Notes                 []string // problems found in the lists
	Worklists             []worklist
	Collapsed             worklistGroup                // the worklists that do not fit on the sheet
	Overdue, DueSoon      int                          // dossiers that need a letter of apology, or soon may
	AskedTwice, AskedOnce collapsible[externalCaseRow] // requests for further papers
	Waiting               collapsible[externalCaseRow]
	Documents, Unpaid     int               // how many of Waiting wait for papers, and for payment
	New, Ended, Gone      []externalCaseRow // since the previous list
	Changes               []changeGroup
	Message               string
	Index                 progressIndex
}

// collapsible is a list of which only the first rows are expanded.
type collapsible[T any] struct{ Open, Collapsed []T }

// Len returns the total number of rows.
func (c collapsible[T]) Len() int { return len(c.Open) + len(c.Collapsed) }

// collapse collapses the rows after the first open ones. It never collapses a single
// row, because the summary line would take as much room.
func collapse[T any](rows []T, open int) collapsible[T] {
	if len(rows) <= open+1 {
		open = len(rows)
	}
	return collapsible[T]{rows[:open], rows[open:]}
}

// worklist holds the urgent dossiers of an officer or a unit.
type worklist struct {
	Name, Unit string // Unit is "" if Name is the unit's
	Rows       collapsible[externalCaseRow]
}

// worklistGroup is several worklists and the total of their dossiers.
type worklistGroup struct {
	Worklists []worklist
	Len       int
}

// externalCaseRow is a dossier in any section of the page. Each section sets only the fields
// it shows.
type externalCaseRow struct {
	Code, Number, Title string
	URL                 string // "" in a file
	Class               string // late, now, next
	When                string // "trễ 8 ngày", "từ 23/12"
	Due                 string
	Origin              string // where it became late, if not with its holder, or why it is listed before its due
	From, To            externallist.Holder
	Days                int    // days without a change
	Evidence            string // for a finding
	AwaitsPayment       bool
}

// changeGroup is one kind of change since the previous list.
type changeGroup struct {
	Kind  string // signs, returned, still, moved
	Total int
	Above int // how many of Total already appear further up
	Rows  collapsible[externalCaseRow]
}

// progressIndex is the estimated score under Decision 766. AtStake is what the dossiers
// that are nearly due would cost.
type progressIndex struct {
	Points, AtStake string
	Total           int
	Costs           []indexCost
}

// indexCost is one reason for lost points, with the dossiers concerned.
type indexCost struct {
	Kind, Points string
	Cases        []externalCaseRow
}

func (b *dailyReportBuilder) build() dailyReportPage {
	m := b.m
	today := m.Today()
	page := dailyReportPage{
		Place: m.PlaceName(), Day: view.LongDate(today).In(b.lang), Clock: m.AsOf.Format("15:04"),
		Lists: len(m.Days), First: b.date(m.Days[0]),
		Late:    len(m.Overdue) > 0,
		Overdue: len(m.Overdue), DueSoon: len(m.FinishToday) + len(m.FinishNext),
		Message: render.ChatMessage(m, b.lang), Index: b.index(),
		Doubts: m.DoubtTexts(b.lang, sheetRows), IsListDoubted: m.DoubtsList(), IsServed: b.isServed,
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
		page.Worklists = append(page.Worklists, list)
		open = open + len(list.Rows.Open)
	}
	page.AskedTwice = collapse(b.externalCases(m.SecondSupplement), columnRows)
	page.AskedOnce = collapse(b.externalCases(m.NextIsSecond), columnRows)
	b.addWaiting(&page)
	if len(m.Days) > 1 {
		last := m.Days[len(m.Days)-2]
		page.Previous = i18n.Weekday(last.Weekday()).In(b.lang) + " " + b.date(last)
		b.addChanges(&page, max(minChangeRows, sheetRows-open))
	}
	return page
}

func (b *dailyReportBuilder) date(d calendar.Date) string { return view.ShortDate(d).In(b.lang) }

// externalCase returns the row for a dossier, from the latest list.
func (b *dailyReportBuilder) externalCase(code string) externalCaseRow {
	row := externalCaseRow{Code: code, Number: externallist.Number(code)}
	if b.isServed {
		row.URL = caseURL(code)
	}
	if d := b.m.Latest(code); d != nil {
		row.Title = cmp.Or(d.Procedure, d.Field)
		row.To = externallist.Holder{Unit: d.Unit, Officer: d.Officer}
		row.AwaitsPayment = d.Condition == externallist.AwaitingPayment
	}
	return row
}

func (b *dailyReportBuilder) externalCases(codes []string) []externalCaseRow {
	list := make([]externalCaseRow, len(codes))
	for i, code := range codes {
		list[i] = b.externalCase(code)
	}
	return list
}

func (b *dailyReportBuilder) worklist(w view.Worklist) worklist {
	rows := make([]externalCaseRow, len(w.Rows))
	for i, r := range w.Rows {
		d := b.externalCase(r.Code)
		d.Class = [...]string{view.Overdue: "late", view.DueToday: "now", view.DueTomorrow: "next"}[r.Urgency]
		d.When, d.Due = r.When(b.m).In(b.lang), b.date(r.Due.Date)
		if r.Urgency != view.Overdue && r.Due.Clock > 0 {
			d.Due = fmt.Sprintf("%02d:%02d %s", r.Due.Clock/60, r.Due.Clock%60, d.Due)
		}
		if d.Origin = r.Origin.In(b.lang); r.Urgency == view.DueToday && r.Due.Date > b.m.Today() {
			d.Origin = say(b.lang, "today is the last working day before that")
		}
		rows[i] = d
	}
	list := worklist{Name: w.Name().In(b.lang), Rows: collapse(rows, worklistRows)}
	if w.Officer != "" {
		list.Unit = w.Unit
	}
	return list
}

// addWaiting adds the dossiers that wait for their applicant, the longest wait first, as
// far as the lists show.
func (b *dailyReportBuilder) addWaiting(page *dailyReportPage) {
	type wait struct {
		code  string
		since calendar.Date
	}
	var waits []wait
	for _, code := range b.m.Waiting {
		snapshots := b.m.Snapshots(code)
		i := len(snapshots) - 1
		if snapshots[i].Condition == externallist.AwaitingDocuments {
			page.Documents++
		} else {
			page.Unpaid++
		}
		for i > 0 && snapshots[i-1].Condition == snapshots[i].Condition {
			i--
		}
		waits = append(waits, wait{code, snapshots[i].Day})
	}
	slices.SortStableFunc(waits, func(a, b wait) int { return cmp.Compare(a.since, b.since) })
	rows := make([]externalCaseRow, len(waits))
	for i, w := range waits {
		rows[i] = b.externalCase(w.code)
		switch {
		case len(b.m.Days) == 1:
		case w.since == b.m.Days[0]:
			rows[i].When = say(b.lang, "since before %s", b.date(w.since))
		default:
			rows[i].When = say(b.lang, "since %s", b.date(w.since))
		}
	}
	page.Waiting = collapse(rows, columnRows)
}

func (b *dailyReportBuilder) index() progressIndex {
	x := b.m.Index
	index := progressIndex{
		Points: render.FormatPoints(x.Tenths(), b.lang), Total: x.Total,
		AtStake: render.FormatPoints(x.Cost(len(b.m.FinishToday)+len(b.m.FinishNext)), b.lang),
	}
	for _, c := range []struct {
		kind  string
		codes []string
	}{{"open", x.LateOpen}, {"ended", x.LateEnded}, {"gone", x.LateGone}, {"second", x.Second}} {
		if len(c.codes) > 0 {
			index.Costs = append(index.Costs, indexCost{c.kind, render.FormatPoints(x.Cost(len(c.codes)), b.lang), b.externalCases(c.codes)})
		}
	}
	return index
}

// addChanges adds the changes since the previous list: findings, then returned, stalled
// and moved dossiers. The groups share room expanded rows.
func (b *dailyReportBuilder) addChanges(page *dailyReportPage, room int) {
	c := b.m.Changes()
	if b.isServed { // it has no worklists that show these
		c.Stalled, c.StalledAbove = b.m.Stalled, 0
	}
	page.New = b.externalCases(b.m.New)
	for _, code := range b.m.Closed {
		if b.m.Latest(code) == nil {
			page.Gone = append(page.Gone, b.externalCase(code))
		} else {
			page.Ended = append(page.Ended, b.externalCase(code))
		}
	}
	var signs, returned, still, moved []externalCaseRow
	for _, x := range c.Signs {
		d := b.changedExternalCase(x.Code, externallist.Holder{}, 0)
		d.Evidence = view.Evidence(x).In(b.lang)
		signs = append(signs, d)
	}
	for _, x := range c.Returned {
		returned = append(returned, b.changedExternalCase(x.Code, x.From, 0))
	}
	for _, s := range c.Stalled {
		still = append(still, b.changedExternalCase(s.Code, externallist.Holder{}, s.Days))
	}
	for _, x := range c.Moved {
		moved = append(moved, b.changedExternalCase(x.Code, x.From, 0))
	}
	parts := []struct {
		kind  string
		above int
		rows  []externalCaseRow
	}{{"signs", 0, signs}, {"returned", c.ReturnedAbove, returned}, {"still", c.StalledAbove, still}, {"moved", 0, moved}}
	for i, part := range parts {
		left := len(parts) - i
		rows := collapse(part.rows, max(0, room+left-1)/left) // an equal share of the remaining room, rounded up
		room -= len(rows.Open)
		if total := len(part.rows) + part.above; total > 0 {
			page.Changes = append(page.Changes, changeGroup{part.kind, total, part.above, rows})
		}
	}
}

// changedExternalCase returns the row for a dossier that moved from a holder, or has been
// unchanged for some days.
func (b *dailyReportBuilder) changedExternalCase(code string, from externallist.Holder, days int) externalCaseRow {
	d := b.externalCase(code)
	d.From, d.Days = from, days
	return d
}

// UnreadableFile is a file that could not be read as a list of cases.
type UnreadableFile struct {
	File    string
	Columns []string  // the headings that were found; empty if there is no table
	Reason  i18n.Text // shown if Columns is empty
}

// RenderUnreadable writes the page that replaces the daily report when a file cannot be read. It
// shows the columns found and needed, and how to map an unknown one.
func RenderUnreadable(w io.Writer, u UnreadableFile, l i18n.Lang) error {
	return execute(w, "daily_report_unreadable.html", l, struct {
		File, Why string
		Columns   []string
	}{u.File, u.Reason.In(l), u.Columns})
}
