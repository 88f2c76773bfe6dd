package annex

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// ordinary is the map key for the default time limits. Other keys name a class of districts, such as remote communes,
// that has its own column of time limits.
const ordinary = ""

// entry is a parsed row of a worksheet, such as a title, a step or a note. It is unrelated to journal entries.
//
// A table can have extra columns of time limits for classes of districts, such as remote communes. The maps times,
// limits and units are therefore keyed by class. The default column has the key "".
type entry struct {
	*Row
	index   int    // the row's index in Worksheet.Rows
	heading *entry // the nearest header row at or above this row, or nil

	number   string            // such as "3", "3.1" or "b", without "Bước" (step) or final punctuation
	hasLabel bool              // the number is written like "Bước 3" or "B3"
	duty     string            // the step's task; for other kinds of row, the row's text
	actor    string            // who does the step, as written
	times    map[string]string // the text of each time limit
	limits   map[string]limit  // the parsed time limits

	columns  *entry            // header rows only: the row that gives each column's meaning
	units    map[string]string // header rows only: the unit of each time column, or ""
	proposal proposal          // rows of KindActor only: the suggested office and role
}

// Patterns for the ways in which a table numbers its rows and columns. "Bước" is Vietnamese for "step".
//
//i18n:keep vocabulary
var (
	// stepLabel matches the beginning of "Bước 1", "B1" and "Bước 3.2: Thẩm định".
	stepLabel = pattern(`(?i)^(?:bước|b) ?0*(\d+(?:\.\d+|[a-z]\b)*)[ .:)–-]*`)
	// plainNumber matches a cell such as "1", "3.2", "3a", "II." or "a)".
	plainNumber = pattern(`^(?:\d{1,3}(?:[. ]\d{1,2}){0,4}[a-z]?|[IVX]{1,4}|[a-zA-Eđ])[.)]?$`)
	// leadingNumber matches a text that begins with a list number, such as "2.1. Cấp lại" or "b) Cấp lại".
	leadingNumber = pattern(`^(?:(\d{1,3}(?:\.\d{1,2}){0,4})(?:[.):] ?| )\D|([a-zđ])[.)] )`)
	// columnNumber matches a cell of the row "(1) (2) (3)" that some tables have under their heading.
	columnNumber = pattern(`^\(?[\dA-F]\)?$`)
)

// isLabel reports whether cell contains only a row number, such as "3.1" or "Bước 2" (step 2).
func isLabel(cell string) bool {
	return plainNumber().MatchString(cell) || (cell != "" && stepLabel().FindString(cell) == cell)
}

// entries parses the rows of the worksheet, interpreting each row's cells according to the nearest header row above it.
// It omits the rows of KindActor and KindColumns, which the importer added to the original document.
func (w *Worksheet) entries() []*entry {
	var entries []*entry
	var heading *entry
	for i := range w.Rows {
		current := &entry{Row: &w.Rows[i], index: i, heading: heading}
		switch current.Kind {
		case KindActor, KindColumns:
			continue
		case KindHeading:
			heading = current
			heading.heading = heading
			// Worksheet.guess puts a row of KindColumns under each header row. If that row is missing, use an empty
			// row, so that no column has a meaning.
			heading.columns = &entry{Row: &Row{}}
			if w.hasColumnsUnder(i) {
				heading.columns = &entry{Row: &w.Rows[i+1], index: i + 1}
			}
			heading.readUnits()
		default:
			current.readCells()
		}
		entries = append(entries, current)
	}
	return entries
}

// hasColumnsUnder reports whether row i is followed by a row of KindColumns, which gives the meaning of each column.
func (w *Worksheet) hasColumnsUnder(i int) bool {
	return i+1 < len(w.Rows) && w.Rows[i+1].Kind == KindColumns
}

// isParagraph reports whether e is free text rather than a table row with columns. That is so if no header row precedes
// e, or if only its first cell has text.
func (e *entry) isParagraph() bool {
	return e.heading == nil || len(trimCells(e.Cells)) == 1
}

// readCells parses the row's cells, and fills in its step number, task (duty), responsible person (actor) and time
// limits.
func (e *entry) readCells() {
	if e.isParagraph() {
		e.duty = strings.Join(e.filled(), " ")
	} else {
		e.readColumns()
	}

	// In a table without a number column, the step number is at the start of the task.
	if label := stepLabel().FindStringSubmatch(e.duty); label != nil && !e.hasLabel {
		e.number = label[1]
		e.hasLabel = true
		e.duty = e.duty[len(label[0]):]
	}
	if lead := leadingNumber().FindStringSubmatch(e.duty); lead != nil && e.number == "" && e.actor == "" {
		e.number = lead[1] + lead[2]
	}
}

// readColumns fills in e's fields from its cells. The row e.heading.columns says what each column contains: the step
// number, the task (duty), the responsible person (actor) or a time limit.
func (e *entry) readColumns() {
	e.times = map[string]string{}
	e.limits = map[string]limit{}

	var besideNumbers, duties, actors, others []string
	for column, text := range e.Cells {
		meaning := e.heading.columns.Cell(column)
		class, isTime := classOf(meaning)

		switch {
		case text == "": // keep empty cells out of e.limits, so that limitIn falls back on the default limit
		case isTime:
			e.times[class] = text
			e.limits[class] = readLimit(text, e.heading.units[class])
		case meaning == MeansNumber && isLabel(text):
			e.readNumber(text)
		case meaning == MeansNumber: // a title or subheading often starts in the number column
			besideNumbers = append(besideNumbers, text)
		case meaning == MeansDuty:
			duties = append(duties, text)
		case meaning == MeansActor && strings.ContainsFunc(text, unicode.IsLetter): // ignore a dash or a number
			actors = append(actors, text)
		default:
			others = append(others, text)
		}
	}
	e.duty = strings.Join(slices.Concat(besideNumbers, duties), " ")
	e.actor = strings.Join(actors, ", ")

	// Fall back on the ignored columns, because otherwise a row with text only there would seem empty.
	if e.duty == "" && e.actor == "" && len(e.times) == 0 {
		e.duty = strings.Join(others, " ")
	}
}

// readNumber sets e.number from cell, which must satisfy isLabel. A row can have several numbered cells. An explicit
// step label such as "Bước 2" (step 2) takes priority. Otherwise the last cell wins, because columns further right
// number smaller parts of the procedure.
func (e *entry) readNumber(cell string) {
	label := stepLabel().FindStringSubmatch(cell)
	switch {
	case e.hasLabel:
	case label != nil:
		e.number = label[1]
		e.hasLabel = true
	default:
		e.number = strings.ReplaceAll(strings.TrimLeft(strings.TrimRight(cell, ".)"), "0"), " ", ".")
	}
}

// columnTitle returns the title of the column that holds the time limits for a class of districts, such as remote
// communes. It returns "" if there is no such column. The receiver must be a header row.
func (e *entry) columnTitle(class string) string {
	for column, meaning := range e.columns.Cells {
		if found, isTime := classOf(meaning); isTime && found == class {
			return e.Cell(column)
		}
	}
	return ""
}

// readUnits reads the unit of each time column, such as days or hours, from the header row e, and stores it in e.units.
// A column whose title gives no unit inherits the unit of the default time column.
func (e *entry) readUnits() {
	// One header cell can span several time columns, and only the first of them then has its text. If the default time
	// column has no title, use the first header cell that mentions time.
	title := e.columnTitle(ordinary)
	if spanning := slices.IndexFunc(e.Cells, timeHeading().MatchString); title == "" && spanning >= 0 {
		title = e.Cells[spanning]
	}

	e.units = map[string]string{ordinary: unitOfHeading(title)}
	for _, class := range e.classes() {
		e.units[class] = cmp.Or(unitOfHeading(e.columnTitle(class)), e.units[ordinary])
	}
}

// classes returns the classes of districts for which a table has an extra column of time limits. For example, a table
// may allow more time in remote communes, which form the class "remote". The receiver must be the table's header row.
func (e *entry) classes() (classes []string) {
	for _, meaning := range e.columns.Cells {
		if class, isTime := classOf(meaning); isTime && class != ordinary {
			classes = append(classes, class)
		}
	}
	return classes
}

// text returns a description of the row: its task, or else its responsible person, or else all its cells.
func (e *entry) text() string { return cmp.Or(e.duty, e.actor, strings.Join(e.filled(), " ")) }

// time returns the text in the row's default time column.
func (e *entry) time() string { return e.times[ordinary] }

// limitIn returns the row's time limit for a class of districts, such as remote communes. If the class's own cell is
// empty, it returns the default limit.
func (e *entry) limitIn(class string) limit {
	if own, isPrinted := e.limits[class]; isPrinted {
		return own
	}
	return e.limits[ordinary]
}

// minutes returns the number of minutes that the row's default time limit contributes to the procedure's total.
func (e *entry) minutes() int64 { return e.limits[ordinary].counted }

// isWork reports whether the row is a step, or an alternative that is done instead of the step above it.
func (e *entry) isWork() bool { return e.Kind == KindStep || e.Kind == KindAlternative }

// isPageFurniture reports whether the row is only a page number, or a row of column numbers such as "(1) (2) (3)". Such
// rows belong to the page layout and say nothing about the procedure.
func (e *entry) isPageFurniture() bool {
	texts := e.filled()
	if len(texts) == 1 {
		return e.isParagraph() && bareNumber().MatchString(texts[0])
	}
	saysMore := func(text string) bool { return !columnNumber().MatchString(text) }
	return len(texts) > 2 && !slices.ContainsFunc(texts, saysMore)
}

// posting matches "niêm yết" (displaying a public notice) and the rest of the text.
//
//i18n:keep vocabulary
var posting = pattern(`(?i)niêm yết.*`)

// isPosting reports whether the row's text mentions displaying a public notice.
func (e *entry) isPosting() bool { return posting().MatchString(e.duty) }

// postingLength returns how long a public notice must be displayed, according to the row's text. It returns zero if the
// row mentions no notice or no duration.
//
// It prefers a duration that follows the words for the notice. For example, "within 2 days, display a notice for 15
// days" gives 15 days.
func (e *entry) postingLength() amount {
	if !e.isPosting() {
		return amount{}
	}
	return cmp.Or(firstAmount(posting().FindString(e.duty), ""), firstAmount(e.duty, ""))
}

// waitLength returns the duration of the waiting period that the row describes, or zero if the row gives none. Unlike
// waitLengthIn, it always uses the default column of time limits.
func (e *entry) waitLength() amount { return e.waitLengthIn(ordinary) }

// waitLengthIn returns the duration of the waiting period that the row describes, or zero if the row gives none. The
// class parameter selects the column of time limits for a class of districts, such as remote communes. If that cell is
// empty, the default column is used.
//
// If the cell gives no duration, the row's text may still give one, as in "display a public notice for 15 days".
func (e *entry) waitLengthIn(class string) amount {
	cell := cmp.Or(e.times[class], e.time())
	if cell == "" {
		return e.postingLength()
	}
	unit := e.heading.units[class]
	return cmp.Or(firstAmount(cell, cmp.Or(unit, days)).under(unit), e.postingLength())
}
