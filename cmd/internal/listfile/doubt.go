package listfile

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Patterns for what a list says about itself, in lower case. A bare number after "tổng" counts
// cases only if it is too small to be a sum of fees.
//
//i18n:keep vocabulary
var (
	totalLine = regexp.MustCompile(`(?:^|trong |/ ?|[(.,;] ?)tổng(?: cộng| số)?(?: hồ sơ| bản ghi)?(?: có| là)?[ :]*` +
		`(?:(\d{1,3}(?:[.,]?\d{3})?) (?:hồ sơ|bản ghi|dòng|kết quả|mục)|(\d{1,3})(?:[ )]|$))`)
	rangeLine = regexp.MustCompile(`hiển thị (?:từ )?\d+ ?(?:-|–|đến) ?\d+ ?(?:/|trên|của|trong) ?(\d{1,3}(?:[.,]?\d{3})?)`)
	pageLine  = regexp.MustCompile(`(?:^|[ (])trang:? (\d+) ?(?:/|trên|của) ?(\d+)`)
	madeLine  = regexp.MustCompile(`^\(?(?:(?:số liệu |tính )?đến|ngày xuất|xuất lúc|xuất ngày|thời điểm|thời gian xuất)`)
	monthDay  = regexp.MustCompile(`^(?:0?[1-9]|1[0-2])/(?:1[3-9]|2\d|3[01])/\d{2}`)
)

// evidence is what a file shows about its own reliability.
type evidence struct {
	rows     int   // rows of cases, including repeated and skipped ones
	totals   []int // the numbers of cases that the file states
	lastPage int   // the highest page number in the file
	pages    int   // the number of pages that the file states

	skipped        []string // the lines of the rows that seem to be cases, but have no code
	onHiddenSheets []string // the codes on hidden sheets

	hidden        map[string]bool // for each code that was read, whether it is only in hidden rows
	otherCase     []string        // codes whose rows disagree on the procedure or the receipt
	otherDue      []string        // codes whose rows disagree on the due date or on whether it runs
	otherHolder   []string        // codes whose rows disagree on the holder
	unreadableDue map[string]bool

	// The due dates, counted by how they are stored and by whether their day could be a month.
	lowCells, highCells, lowTexts, highTexts int
	hasMonthFirst                            bool // a due date such as 12/17/2026
}

// readRemark reads what a row that is not a case says about the list.
func (r *parser) readRemark(cells []string) {
	line := strings.TrimSpace(strings.Join(cells, " "))
	// A total, a page number and a date all have digits. They stand in a title or a footer, so a row that is too long
	// for either is not searched.
	if len(line) > 400 || !strings.ContainsAny(line, "0123456789") {
		return
	}
	line = strings.ToLower(officefile.Clean(line))

	number := func(s string) int {
		n, _ := strconv.Atoi(strings.NewReplacer(".", "", ",", "").Replace(s))
		return n
	}
	// A row adds at most one total, because isTotalWrong also adds them up.
	if match := totalLine.FindStringSubmatch(line); match != nil {
		r.seen.totals = append(r.seen.totals, number(match[1]+match[2])) // only one of the two groups matches
	} else if match := rangeLine.FindStringSubmatch(line); match != nil {
		r.seen.totals = append(r.seen.totals, number(match[1]))
	}

	if match := pageLine.FindStringSubmatch(line); match != nil {
		r.seen.lastPage = max(r.seen.lastPage, number(match[1]))
		r.seen.pages = number(match[2])
	}
	// Only the title says when the list was made. setDay compares that day with the file's.
	if isAboveHeader := r.layout == nil; isAboveHeader && madeLine.MatchString(line) {
		date, _, _ := findDate(line)
		r.list.made = cmp.Or(date, r.list.made) // a row with only a time of day leaves the date of an earlier one
	}
}

// addDue records how a due date is written.
func (e *evidence) addDue(raw string, due today.Moment) {
	if due.IsZero() {
		e.hasMonthFirst = e.hasMonthFirst || monthDay.MatchString(strings.TrimSpace(raw))
		return
	}

	_, _, day := due.Date.Civil()
	couldBeMonth := day <= 12
	switch isCell := isDateCell(raw); {
	case isCell && couldBeMonth:
		e.lowCells++
	case isCell:
		e.highCells++
	case couldBeMonth:
		e.lowTexts++
	default:
		e.highTexts++
	}
}

// isDateCell reports whether a date looks as if a spreadsheet has stored it as a date, and not as text. A spreadsheet
// then writes a serial number or, in XML, a form such as 2026-12-17T16:30.
func isDateCell(raw string) bool {
	if _, err := strconv.ParseFloat(raw, 64); err == nil {
		return true
	}
	return strings.Contains(raw, "T")
}

// addRepeated compares two rows of one code, of which b comes later. Within one table they may be the steps of a
// case. Otherwise one of them is an old copy, and nothing says which.
func (e *evidence) addRepeated(a, b *today.Case, isOneTable bool) {
	isOtherCase := isAnother(a.Procedure, b.Procedure) ||
		isAnother(a.Received.Date, b.Received.Date) ||
		isAnother(a.Filed.Date, b.Filed.Date)

	switch kind := a.Disagreement(b); {
	case isOtherCase:
		e.otherCase = append(e.otherCase, a.Code)
	case isOneTable && isNextStep(a, b):
		// The case has moved on, so the rows may differ.
	case kind == today.DoubtDue:
		e.otherDue = append(e.otherDue, a.Code)
	case kind == today.DoubtHolder:
		e.otherHolder = append(e.otherHolder, a.Code)
	}
}

// isAnother reports whether two cells are filled in, and differ.
func isAnother[T comparable](a, b T) bool {
	var empty T
	return a != b && a != empty && b != empty
}

// Statuses that tell where a row stands among the steps of its case, in lower case.
//
//i18n:keep vocabulary
var (
	firstStep    = regexp.MustCompile(`(?:mới|đã|chờ) tiếp nhận$|mới đăng ký$`)
	finishedStep = regexp.MustCompile(`hoàn thành$|đã xử lý xong$`) // may be said of one step, and not of the case
)

// isNextStep reports whether row b can be a later step of the case than row a. A step may extend the due date, but
// does not shorten or lose it. An open row follows a closed one only with another holder, and only if the closed row's
// status is empty or may be said of a single step. Otherwise, only a case that was waiting goes back to the reception.
func isNextStep(a, b *today.Case) bool {
	before := strings.ToLower(a.Status)
	after := strings.ToLower(b.Status)
	switch {
	case a.Due.After(b.Due):
		return false
	case !a.Condition.IsOpen() && b.Condition.IsOpen():
		return (before == "" || finishedStep.MatchString(before)) && (a.Unit != b.Unit || a.Officer != b.Officer)
	}
	return !firstStep.MatchString(after) || firstStep.MatchString(before) || a.Condition.IsWaiting()
}

// areDatesSwapped reports whether the due dates have been through a spreadsheet that puts the month first.
// It turns the dates that it can read its way into date cells, and leaves the others as text.
func (e *evidence) areDatesSwapped() bool {
	onlyLowAreCells := e.lowCells > 0 && e.highCells == 0
	onlyHighAreTexts := e.highTexts > 0 && e.lowTexts == 0
	return e.hasMonthFirst || (onlyLowAreCells && onlyHighAreTexts)
}

// isTotalWrong reports whether the file states totals and none of them, nor their sum, is the number
// of its rows or of its cases. Several smaller totals may be those of some units only.
func (e *evidence) isTotalWrong(cases int) bool {
	if len(e.totals) == 0 {
		return false
	}

	isRight := func(total int) bool { return total == e.rows || total == cases }
	sum := 0
	for _, total := range e.totals {
		sum += total
	}
	if isRight(sum) || slices.ContainsFunc(e.totals, isRight) {
		return false
	}
	return len(e.totals) == 1 || slices.Max(e.totals) > e.rows
}

// doubts returns the reasons to distrust the list or some of its cases. Swapped or unreadable dates and hidden rows are
// reported only for the cases in progress.
func (e *evidence) doubts(cases []today.Case) (all []today.Doubt) {
	// A stated total is the better evidence, so the page numbers count only if there is none.
	if e.isTotalWrong(len(cases)) {
		message := i18n.T("The list gives a total of %d cases but has %d rows. Export it again with all pages.", slices.Max(e.totals), e.rows)
		all = append(all, today.Doubt{Kind: today.DoubtList, Message: message})
	} else if e.lastPage < e.pages && len(e.totals) == 0 {
		message := i18n.T("The list ends with page %d of %d. Export it again with all pages.", e.lastPage, e.pages)
		all = append(all, today.Doubt{Kind: today.DoubtList, Message: message})
	}
	all = append(all, e.skippedRows()...)

	var swapped, unreadable, hidden []string
	for _, c := range cases {
		// These doubts are about what is overdue and with whom, and a due date runs only while the case is in progress.
		if c.Condition != today.InProgress {
			continue
		}
		// Swapping affects a date that is valid both ways, and one that could not be read with the day first.
		if _, ambiguous := c.Due.Swapped(); e.areDatesSwapped() && (ambiguous || e.unreadableDue[c.Code]) {
			swapped = append(swapped, c.Code)
		} else if e.unreadableDue[c.Code] && c.Due.IsZero() { // another row of the case may have given the date
			unreadable = append(unreadable, c.Code)
		}
		if e.hidden[c.Code] {
			hidden = append(hidden, c.Code)
		}
	}

	for _, doubt := range []today.Doubt{
		today.SwappedDates(swapped),
		{Kind: today.DoubtDue, Codes: unreadable, Message: i18n.T("The due date cannot be read. Look the due date up in the official system.")},
		{Kind: today.DoubtDue, Codes: e.otherCase, Message: i18n.T("Rows of one code disagree on the procedure or the receipt. Look it up in the official system.")},
		{Kind: today.DoubtDue, Codes: e.otherDue, Message: i18n.T("Rows of one code disagree on the due date or the status. Look it up in the official system.")},
		{Kind: today.DoubtHolder, Codes: e.otherHolder, Message: i18n.T("Rows of one code disagree on who has it. Look it up in the official system.")},
		{Kind: today.DoubtHolder, Codes: hidden, Message: i18n.T("Some rows are hidden or filtered out, and may be old. Show them or delete them.")},
	} {
		if len(doubt.Codes) > 0 {
			all = append(all, doubt)
		}
	}
	return all
}

// skippedRows returns the doubts about the rows that were not read.
func (e *evidence) skippedRows() (all []today.Doubt) {
	if n := len(e.skipped); n > 0 {
		lines := strings.Join(e.skipped[:min(n, maxWarnings)], ", ")
		if n > maxWarnings {
			lines += ", …"
		}
		message := i18n.T("%d {row was|rows were} skipped, because the case number is missing or the cells are misplaced. Check whether these lines are overdue: %s.", n, lines)
		all = append(all, today.Doubt{Kind: today.DoubtSkipped, Message: message})
	}

	isUnread := func(code string) bool {
		_, wasRead := e.hidden[code]
		return !wasRead
	}
	if slices.ContainsFunc(e.onHiddenSheets, isUnread) {
		message := i18n.T("A hidden sheet was skipped, and has cases that no other sheet has. Show the sheet or delete it.")
		all = append(all, today.Doubt{Kind: today.DoubtSkipped, Message: message})
	}
	return all
}

// setDay dates the list, and doubts it if its title gives another day.
func (l *List) setDay(day calendar.Date) {
	l.Day = day
	if l.made != 0 && l.made != day {
		message := i18n.T("The file is dated %s but the list's title says %s. Export a new list, or correct the date in the file's name.", view.FormatDate(day), view.FormatDate(l.made))
		l.Doubts = append(l.Doubts, today.Doubt{Kind: today.DoubtList, Message: message})
	}
}
