package annex

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// ordinary is the class of the times that apply where no class of districts has its own.
const ordinary = ""

// entry is a row of a worksheet whose cells have been read by the meanings of their columns.
type entry struct {
	*Row
	index   int    // in Worksheet.Rows
	heading *entry // the heading above it, or itself if it is one; nil before the first

	number   string            // such as "3", "3.1" or "b", without "Bước" and final marks
	hasLabel bool              // the number is written like "Bước 3" or "B3"
	duty     string            // what is done; also the text of a title, a phase, a wait or a note
	actor    string            // who acts, as written
	times    map[string]string // as printed, by class
	limits   map[string]limit  // what those times say

	columns  *entry            // in a heading, the row of KindColumns under it
	units    map[string]string // in a heading, the unit that it gives the times of each class, or ""
	proposal proposal          // in an actor, what the dictionary makes of it
}

// The forms of a row's number.
//
//i18n:keep vocabulary
var (
	// stepLabel matches the beginning of "Bước 1", "B1" and "Bước 3.2: Thẩm định".
	stepLabel = pattern(`(?i)^(?:bước|b) ?0*(\d+(?:\.\d+|[a-z]\b)*)[ .:)–-]*`)
	// plainNumber matches a cell such as "1", "3.2", "3a", "II." or "a)".
	plainNumber = pattern(`^(?:\d{1,3}(?:[. ]\d{1,2}){0,4}[a-z]?|[IVX]{1,4}|[a-zA-Eđ])[.)]?$`)
	// leadingNumber matches a text that begins with its number, as "2.1. Cấp lại" and "b) Cấp lại" do.
	leadingNumber = pattern(`^(?:(\d{1,3}(?:\.\d{1,2}){0,4})(?:[.):] ?| )\D|([a-zđ])[.)] )`)
	// columnNumber matches a cell of the row "(1) (2) (3)" that some tables have under their heading.
	columnNumber = pattern(`^\(?[\dA-F]\)?$`)
)

// isLabel reports whether a cell holds nothing but the number of a row.
func isLabel(cell string) bool {
	return plainNumber().MatchString(cell) || (cell != "" && stepLabel().FindString(cell) == cell)
}

// entries reads the rows of the annex, which are all but those of KindActor and KindColumns.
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
			// The guess puts a row of KindColumns under each heading. Should it be missing, an empty one stands in, and
			// no column has a meaning.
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

// hasColumnsUnder reports whether the row after row i is of KindColumns.
func (w *Worksheet) hasColumnsUnder(i int) bool {
	return i+1 < len(w.Rows) && w.Rows[i+1].Kind == KindColumns
}

// isParagraph reports whether the row stands outside the columns: it has no heading, or a text only in its first cell,
// as a paragraph between two tables has, and a row that spans its table.
func (e *entry) isParagraph() bool {
	return e.heading == nil || len(trimCells(e.Cells)) == 1
}

// readCells sets the number, the duty, the actor and the times.
func (e *entry) readCells() {
	if e.isParagraph() {
		e.duty = strings.Join(e.filled(), " ")
	} else {
		e.readColumns()
	}

	// A table without a column of numbers has them before its duties.
	if label := stepLabel().FindStringSubmatch(e.duty); label != nil && !e.hasLabel {
		e.number = label[1]
		e.hasLabel = true
		e.duty = e.duty[len(label[0]):]
	}
	if lead := leadingNumber().FindStringSubmatch(e.duty); lead != nil && e.number == "" && e.actor == "" {
		e.number = lead[1] + lead[2]
	}
}

// readColumns reads each cell by the meaning of its column.
func (e *entry) readColumns() {
	e.times = map[string]string{}
	e.limits = map[string]limit{}

	var besideNumbers, duties, actors, others []string
	for column, text := range e.Cells {
		meaning := e.heading.columns.cell(column)
		class, isTime := classOf(meaning)

		switch {
		case text == "": // it must not enter e.limits, so that limitIn can fall back on the ordinary time
		case isTime:
			e.times[class] = text
			e.limits[class] = readLimit(text, e.heading.units[class])
		case meaning == MeansNumber && isLabel(text):
			e.readNumber(text)
		case meaning == MeansNumber: // a title or a phase often begins in the column of numbers, and spans the next
			besideNumbers = append(besideNumbers, text)
		case meaning == MeansDuty:
			duties = append(duties, text)
		case meaning == MeansActor && strings.ContainsFunc(text, unicode.IsLetter): // a dash or a number names nobody
			actors = append(actors, text)
		default:
			others = append(others, text)
		}
	}
	e.duty = strings.Join(slices.Concat(besideNumbers, duties), " ")
	e.actor = strings.Join(actors, ", ")

	// A row that has its only words in an unused column would otherwise seem empty.
	if e.duty == "" && e.actor == "" && len(e.times) == 0 {
		e.duty = strings.Join(others, " ")
	}
}

// readNumber takes the number from a cell for which isLabel holds. Of several, a label such as "Bước 2" prevails, and
// otherwise the last, because the columns go from the procedure to its parts.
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

// columnTitle returns what a heading says above the times of a class, or "" if it has no such column.
func (e *entry) columnTitle(class string) string {
	for column, meaning := range e.columns.Cells {
		if found, isTime := classOf(meaning); isTime && found == class {
			return e.cell(column)
		}
	}
	return ""
}

// readUnits sets the units of a heading. A class whose column names none has that of the ordinary times.
func (e *entry) readUnits() {
	// Ordinary times without a title stand under a cell about the time that spans their column.
	title := e.columnTitle(ordinary)
	if spanning := slices.IndexFunc(e.Cells, timeHeading().MatchString); title == "" && spanning >= 0 {
		title = e.Cells[spanning]
	}

	e.units = map[string]string{ordinary: unitOfHeading(title)}
	for _, class := range e.classes() {
		e.units[class] = cmp.Or(unitOfHeading(e.columnTitle(class)), e.units[ordinary])
	}
}

// classes returns the classes of districts that have a column under a heading.
func (e *entry) classes() (classes []string) {
	for _, meaning := range e.columns.Cells {
		if class, isTime := classOf(meaning); isTime && class != ordinary {
			classes = append(classes, class)
		}
	}
	return classes
}

// text returns the duty or, if that is empty, whatever else the row says.
func (e *entry) text() string { return cmp.Or(e.duty, e.actor, strings.Join(e.filled(), " ")) }

// time returns the ordinary time as it is printed.
func (e *entry) time() string { return e.times[ordinary] }

// limitIn returns the limit of the row in a class, which is the ordinary one if the class's cell is empty.
func (e *entry) limitIn(class string) limit {
	if own, isPrinted := e.limits[class]; isPrinted {
		return own
	}
	return e.limits[ordinary]
}

// minutes returns what the row's ordinary time adds to a sum.
func (e *entry) minutes() int64 { return e.limits[ordinary].counted }

// isWork reports whether the row is a step or an alternative to one.
func (e *entry) isWork() bool { return e.Kind == KindStep || e.Kind == KindAlternative }

// isPageFurniture reports whether the row only numbers the page or the columns.
func (e *entry) isPageFurniture() bool {
	texts := e.filled()
	if len(texts) == 1 {
		return e.isParagraph() && bareNumber().MatchString(texts[0])
	}
	saysMore := func(text string) bool { return !columnNumber().MatchString(text) }
	return len(texts) > 2 && !slices.ContainsFunc(texts, saysMore)
}

// posting matches the words for a public posting, and all that follows them.
//
//i18n:keep vocabulary
var posting = pattern(`(?i)niêm yết.*`)

// isPosting reports whether the row speaks of a public posting.
func (e *entry) isPosting() bool { return posting().MatchString(e.duty) }

// postingLength returns the duration that the row's text gives a posting, or zero. One that follows the words for the
// posting comes first, because one before them may be the time within which to begin it.
func (e *entry) postingLength() amount {
	if !e.isPosting() {
		return amount{}
	}
	return cmp.Or(firstAmount(posting().FindString(e.duty), ""), firstAmount(e.duty, ""))
}

// waitLength returns the duration in the row's time cell, or else that of its posting, or zero.
func (e *entry) waitLength() amount { return e.waitLengthIn(ordinary) }

// waitLengthIn is like waitLength, for the time cell of a class.
func (e *entry) waitLengthIn(class string) amount {
	cell := cmp.Or(e.times[class], e.time())
	if cell == "" {
		return e.postingLength()
	}
	unit := e.heading.units[class]
	return cmp.Or(firstAmount(cell, cmp.Or(unit, days)).under(unit), e.postingLength())
}
