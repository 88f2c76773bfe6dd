package today

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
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

// WritePage writes the report as one self-contained HTML file.
func (m *Report) WritePage(w io.Writer, lang i18n.Lang) error {
	builder := &pageBuilder{m: m, lang: lang}
	return writeTemplate(w, "page.html", lang, builder.build())
}

// pageBuilder builds a reportPage.
type pageBuilder struct {
	m    *Report
	lang i18n.Lang
}

// reportPage is the model of page.html.
type reportPage struct {
	Place, Day, Clock     string
	Lists                 int    // the number of days that have lists
	First, Previous       string // the first of these days, and the last but one
	Stale                 string // the day of the latest list, unless that is today
	Late                  bool
	Doubts                []string
	IsListDoubted         bool // only the worklists and the message are shown
	MayMissDueCases       bool
	Headline              []string
	Notes                 []string // problems found in the lists
	Worklists             []worklist
	Collapsed             worklistGroup        // the worklists that do not fit on the sheet
	Overdue, DueSoon      int                  // cases that need a letter of apology, or soon may
	AskedTwice, AskedOnce collapsible[caseRow] // requests for further papers
	Waiting               collapsible[caseRow]
	Documents, Unpaid     int       // how many of Waiting wait for papers, and for payment
	New, Ended, Gone      []caseRow // since the previous list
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

// worklist holds the urgent cases of an officer or a unit.
type worklist struct {
	Name, Unit string // Unit is "" if Name is the unit's
	Rows       collapsible[caseRow]
}

// worklistGroup is several worklists and the total of their cases.
type worklistGroup struct {
	Worklists []worklist
	Len       int
}

// caseRow is a case in any section of the page. Each section sets only the fields
// it shows.
type caseRow struct {
	Code, Number, Title string
	Class               string // late, now, next
	When                string // "quá hạn 64 giờ", "từ 23/12"
	Due                 string
	Origin              string // where it became late, if not with its holder, or why it is listed before its due
	From, To            Holder
	Days                int    // days without a change
	Evidence            string // for a finding
	AwaitsPayment       bool
}

// changeGroup is one kind of change since the previous list.
type changeGroup struct {
	Kind  string // signs, returned, still, moved
	Total int
	Above int // how many of Total already appear further up
	Rows  collapsible[caseRow]
}

// progressIndex is the estimated score under Decision 766. AtStake is what the cases
// that are nearly due would cost.
type progressIndex struct {
	Points, AtStake string
	Total           int
	Costs           []indexCost
}

// indexCost is one reason for lost points, with the cases concerned.
type indexCost struct {
	Kind, Points string
	Cases        []caseRow
}

func (b *pageBuilder) build() reportPage {
	daily := b.m
	today := daily.Today()
	page := reportPage{
		Place:           daily.PlaceName(),
		Day:             view.LongDate(today).In(b.lang),
		Clock:           daily.AsOf.Format("15:04"),
		Lists:           len(daily.Days),
		First:           b.date(daily.Days[0]),
		Late:            len(daily.Overdue) > 0,
		Overdue:         len(daily.Overdue),
		DueSoon:         len(daily.FinishToday) + len(daily.FinishNext),
		Message:         daily.ChatMessage(b.lang),
		Index:           b.index(),
		Doubts:          daily.doubtTexts(b.lang, sheetRows),
		IsListDoubted:   daily.DoubtsList(),
		MayMissDueCases: daily.mayMissDueCases(),
		AskedTwice:      collapse(b.rows(daily.SecondSupplement), columnRows),
		AskedOnce:       collapse(b.rows(daily.NextIsSecond), columnRows),
	}

	if latest := daily.Days[len(daily.Days)-1]; latest != today {
		page.Stale = b.date(latest)
	}
	// Headline has two or three phrases. The page takes the overdue cases and the most urgent of the others, so it
	// mentions the next working day only if nothing must be finished today.
	for _, text := range daily.Headline()[:2] {
		page.Headline = append(page.Headline, text.In(b.lang))
	}
	for _, note := range daily.Notes {
		page.Notes = append(page.Notes, note.In(b.lang))
	}

	expandedRows := b.addWorklists(&page)
	b.addWaiting(&page)
	if len(daily.Days) > 1 { // changes need an earlier list
		previous := daily.Days[len(daily.Days)-2]
		page.Previous = i18n.Weekday(previous.Weekday()).In(b.lang) + " " + b.date(previous)
		b.addChanges(&page, max(minChangeRows, sheetRows-expandedRows))
	}
	return page
}

// addWorklists adds the worklists in their order, and collapses all from the first one that does not fit.
func (b *pageBuilder) addWorklists(page *reportPage) (expandedRows int) {
	for _, w := range b.m.Worklists() {
		list := b.worklist(w)
		fits := expandedRows+len(list.Rows.Open) <= allWorklistRows
		if !fits || len(page.Collapsed.Worklists) > 0 {
			page.Collapsed.Worklists = append(page.Collapsed.Worklists, list)
			page.Collapsed.Len += list.Rows.Len()
			continue
		}

		page.Worklists = append(page.Worklists, list)
		expandedRows += len(list.Rows.Open)
	}
	return expandedRows
}

func (b *pageBuilder) date(d calendar.Date) string { return view.ShortDate(d).In(b.lang) }

// row returns the row for a case, from the latest list.
func (b *pageBuilder) row(code string) caseRow {
	row := caseRow{Code: code, Number: Number(code)}
	if latest := b.m.Latest(code); latest != nil {
		row.Title = cmp.Or(latest.Procedure, latest.Field)
		row.To = Holder{Unit: latest.Unit, Officer: latest.Officer}
		row.AwaitsPayment = latest.Condition == AwaitingPayment
	}
	return row
}

func (b *pageBuilder) rows(codes []string) []caseRow {
	list := make([]caseRow, len(codes))
	for i, code := range codes {
		list[i] = b.row(code)
	}
	return list
}

// worklist returns the rows of the urgent cases of an officer or a unit.
func (b *pageBuilder) worklist(w Worklist) worklist {
	classes := [...]string{view.Overdue: "late", view.DueToday: "now", view.DueTomorrow: "next"}

	rows := make([]caseRow, len(w.Rows))
	for i, urgent := range w.Rows {
		row := b.row(urgent.Code)
		row.Class = classes[urgent.Urgency]
		row.When = urgent.When(b.m).In(b.lang)
		row.Due = b.date(urgent.Due.Date)
		// The time of day tells the officer by when to finish, which is of no use once the deadline has passed: When
		// then says how late the case is. Clock is 0 if the list gives no time of day.
		if minutes := urgent.Due.Clock; urgent.Urgency != view.Overdue && minutes > 0 {
			row.Due = fmt.Sprintf("%02d:%02d %s", minutes/60, minutes%60, row.Due)
		}

		row.Origin = urgent.Origin.In(b.lang)
		// A case that is due on a day off, or by the time the office opens, must be finished on an earlier day. Its row
		// then says "today" beside a later date, which would look like a mistake without this explanation.
		if urgent.Urgency == view.DueToday && urgent.Due.Date > b.m.Today() {
			row.Origin = i18n.T("today is the last working day before that").In(b.lang)
		}
		rows[i] = row
	}

	list := worklist{Name: w.Name().In(b.lang), Rows: collapse(rows, worklistRows)}
	if w.Officer != "" { // otherwise Name is the unit already, or a heading for cases with no named holder
		list.Unit = w.Unit
	}
	return list
}

// addWaiting adds the cases that wait for their applicant, the longest wait first, as
// far as the lists show.
func (b *pageBuilder) addWaiting(page *reportPage) {
	type wait struct {
		code  string
		since calendar.Date
	}
	var waits []wait
	for _, code := range b.m.Waiting {
		snapshots := b.m.Snapshots(code)
		i := len(snapshots) - 1
		if snapshots[i].Condition == AwaitingDocuments {
			page.Documents++
		} else {
			page.Unpaid++
		}

		// Go back to the first list of the current wait.
		for i > 0 && snapshots[i-1].Condition == snapshots[i].Condition {
			i--
		}
		waits = append(waits, wait{code, snapshots[i].Day})
	}
	slices.SortStableFunc(waits, func(x, y wait) int { return cmp.Compare(x.since, y.since) })

	rows := make([]caseRow, len(waits))
	for i, w := range waits {
		rows[i] = b.row(w.code)
		switch {
		case len(b.m.Days) == 1: // a single list does not show since when
		case w.since == b.m.Days[0]: // it was waiting in the first list already, so the wait may be older
			rows[i].When = i18n.T("since before %s", b.date(w.since)).In(b.lang)
		default:
			rows[i].When = i18n.T("since %s", b.date(w.since)).In(b.lang)
		}
	}
	page.Waiting = collapse(rows, columnRows)
}

// index returns the estimated score, with the reasons for which points were lost, and the cases of each.
func (b *pageBuilder) index() progressIndex {
	score := b.m.Index
	dueSoon := len(b.m.FinishToday) + len(b.m.FinishNext)
	index := progressIndex{
		Points:  render.FormatPoints(score.Tenths(), b.lang),
		Total:   score.Total,
		AtStake: render.FormatPoints(score.Cost(dueSoon), b.lang),
	}

	addCost := func(kind string, codes []string) {
		if len(codes) > 0 {
			points := render.FormatPoints(score.Cost(len(codes)), b.lang)
			index.Costs = append(index.Costs, indexCost{Kind: kind, Points: points, Cases: b.rows(codes)})
		}
	}
	addCost("open", score.LateOpen)
	addCost("ended", score.LateEnded)
	addCost("gone", score.LateGone) // late when last seen in progress, and now off the lists or with the applicant
	addCost("second", score.Second) // documents were requested more than once, which the index counts as late
	return index
}

// addChanges adds the changes since the previous list: findings, then returned, stalled
// and moved cases. The groups share room expanded rows.
func (b *pageBuilder) addChanges(page *reportPage, room int) {
	page.New = b.rows(b.m.New)
	for _, code := range b.m.Closed {
		// A case that has just dropped out of the list is not known to have ended, so it is counted apart.
		if b.m.Latest(code) == nil {
			page.Gone = append(page.Gone, b.row(code))
		} else {
			page.Ended = append(page.Ended, b.row(code))
		}
	}

	changed := b.m.Changes()
	var signs, returned, stalled, moved []caseRow
	for _, sign := range changed.Signs {
		row := b.row(sign.Code)
		row.Evidence = sign.Evidence().In(b.lang)
		signs = append(signs, row)
	}
	for _, move := range changed.Returned {
		returned = append(returned, b.changedRow(move.Code, move.From, 0))
	}
	for _, stall := range changed.Stalled {
		stalled = append(stalled, b.changedRow(stall.Code, Holder{}, stall.Days))
	}
	for _, move := range changed.Moved {
		moved = append(moved, b.changedRow(move.Code, move.From, 0))
	}

	groups := []struct {
		kind  string
		above int
		rows  []caseRow
	}{
		{"signs", 0, signs},
		{"returned", changed.ReturnedAbove, returned},
		{"still", changed.StalledAbove, stalled},
		{"moved", 0, moved},
	}
	for i, group := range groups {
		// Each group gets an equal share of the remaining room, rounded up. The room can be overdrawn, because collapse
		// leaves a single row beyond the share expanded.
		groupsLeft := len(groups) - i
		share := max(0, room+groupsLeft-1) / groupsLeft
		rows := collapse(group.rows, share)
		room -= len(rows.Open)
		// A group without rows keeps its heading if it counts cases that are shown further up.
		if total := len(group.rows) + group.above; total > 0 {
			page.Changes = append(page.Changes, changeGroup{group.kind, total, group.above, rows})
		}
	}
}

// changedRow returns the row for a case that moved from a holder, or has been
// unchanged for some days.
func (b *pageBuilder) changedRow(code string, from Holder, days int) caseRow {
	row := b.row(code)
	row.From = from
	row.Days = days
	return row
}

// UnreadableFile is a file that could not be read as a list of cases.
type UnreadableFile struct {
	File    string
	Columns []string  // the headings that were found; empty if there is no table
	Reason  i18n.Text // shown if Columns is empty
}

// WriteUnreadable writes the page that replaces the daily report when a file cannot be read. It
// shows the columns found and needed, and how to map an unknown one.
func WriteUnreadable(w io.Writer, u UnreadableFile, l i18n.Lang) error {
	return writeTemplate(w, "unreadable.html", l, struct {
		File, Why string
		Columns   []string
	}{u.File, u.Reason.In(l), u.Columns})
}
