package annex

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Worksheet holds the cells of an annex, and says what each row and column is.
type Worksheet struct {
	// Rows begins with the actors. The rows of the annex follow, with a row of KindColumns directly under each heading.
	Rows []Row
}

// Row is a row of a [Worksheet]: its marks, and then the cells of the annex.
type Row struct {
	// Line is the row's line in the annex, from 1, or 0 in a row that the officer added. For an actor it is that of
	// its first use. In a workbook a line is a row of the sheet, and in a Word file a paragraph or a row of a table.
	Line int
	// Key is a hash of the words and times that were published, without the row's number. It stays when the cells are
	// corrected, and is "" in a row that the annex does not have.
	Key string
	// Kind says what the row is. If it is "", [Read] guesses it.
	Kind Kind
	// At is the office of an actor: "commune", a name such as "thue", or "" for the procedure's own. In a step it is an
	// exception from the step's actor. In a title it names the own office of a province's procedure.
	At string
	// Owner is the role of an actor in its office, or in a step an exception from that. In a wait it is "applicant" or
	// "date".
	Owner string
	// Decides marks the one step of a procedure before which no result leaves.
	Decides bool
	// Issues is the title of the intermediate result that a step gives the applicant, or "".
	Issues string
	// IsChecked accepts the row as it stands, which closes its doubts.
	IsChecked bool
	// Question has the open questions about the row. [Read] sets it, and never reads it.
	Question string
	// Cells are those of the annex. A row of KindColumns has their meanings, and an actor has its words in the first.
	Cells []string
}

// Kind says what a [Row] is.
type Kind string

// The kinds of row. The import adds the rows of the last two.
const (
	KindTitle       Kind = "title"       // begins a procedure, or one of its cases
	KindHeading     Kind = "heading"     // names the columns of the rows below it
	KindPhase       Kind = "phase"       // heads some steps, and has no time beyond theirs
	KindStep        Kind = "step"        // somebody's work
	KindAlternative Kind = "alternative" // is done instead of the step above it
	KindWait        Kind = "wait"        // time outside the total, in which no office works
	KindTotal       Kind = "total"       // states the time of a procedure, or of a part
	KindNote        Kind = "note"        // any other text
	KindColumns     Kind = "columns"     // gives each column of the heading above it a meaning
	KindActor       Kind = "actor"       // gives the office and the role for one wording of who acts
)

// Kinds lists the kinds that a row of the annex can have.
var Kinds = []Kind{KindTitle, KindHeading, KindPhase, KindStep, KindAlternative, KindWait, KindTotal, KindNote}

// The meanings of a column. The times of a class of districts have MeansTime, a colon and the name of the class.
const (
	MeansNumber  = "number"
	MeansDuty    = "duty"
	MeansActor   = "actor"
	MeansTime    = "time"
	MeansNothing = "-"
)

// The owners of a wait.
const (
	forApplicant = string(procedure.WaitsForApplicant)
	forDate      = string(procedure.WaitsForDate)
)

// markColumns are the names of the columns before those of the annex.
var markColumns = []string{"line", "key", "kind", "at", "owner", "decides", "issues", "checked", "question"}

// tick is the text of a mark that is set.
const tick = "x"

// cell returns the text in a column of the annex, or "" if the row is shorter.
func (r *Row) cell(column int) string {
	if column >= len(r.Cells) {
		return ""
	}
	return r.Cells[column]
}

// filled returns the cells that have a text.
func (r *Row) filled() []string {
	return slices.DeleteFunc(slices.Clone(r.Cells), func(text string) bool { return text == "" })
}

// Records returns the worksheet as rows of text, all of one width. The first has the names of the columns.
func (w *Worksheet) Records() [][]string {
	width := 0
	for _, r := range w.Rows {
		width = max(width, len(r.Cells))
	}
	ticks := map[bool]string{true: tick}

	records := [][]string{slices.Concat(markColumns, make([]string, width))}
	for _, r := range w.Rows {
		line := ""
		if r.Line != 0 {
			line = strconv.Itoa(r.Line)
		}
		marks := []string{line, r.Key, string(r.Kind), r.At, r.Owner, ticks[r.Decides], r.Issues, ticks[r.IsChecked], r.Question}
		records = append(records, slices.Concat(marks, r.Cells, make([]string, width-len(r.Cells))))
	}
	return records
}

// ParseWorksheet is the inverse of [Worksheet.Records]. It skips the first record, those that have neither a kind nor
// a cell of the annex, and the doubts. It refuses too many records. Any other error names the cell at fault as a
// spreadsheet does, in which records[0] is row 1.
func ParseWorksheet(records [][]string) (*Worksheet, error) {
	if len(records) > maxRows {
		return nil, officefile.ErrLarge
	}

	sheet := &Worksheet{}
	stepRow := 0     // the spreadsheet's row of the last step so far, in the current procedure
	decidingRow := 0 // and that of its deciding step
	for i := 1; i < len(records); i++ {
		parser := newRowParser(records[i], i+1)
		parsed := parser.row()

		if parsed.Kind == KindStep {
			stepRow = parser.number
		}

		// The mark of an alternative counts as that of its step, so both may have one. In a row of another kind it
		// decides nothing.
		decides := parsed.Decides && (parsed.Kind == KindStep || parsed.Kind == KindAlternative)
		switch {
		case parsed.Kind == KindTitle, parsed.Kind == "": // a row without a kind may turn out to be a title
			stepRow = 0
			decidingRow = 0
		case decides && decidingRow != 0 && decidingRow != stepRow:
			parser.refuse("decides", i18n.T("row %d is already the deciding step, and a procedure can have only one; check whether a procedure title is missing between the two rows, or sort the rows by the column «line»", decidingRow))
		case decides:
			decidingRow = stepRow
		}
		if parser.err != nil {
			return nil, parser.err
		}

		if parsed.Kind != "" || len(parsed.Cells) > 0 {
			sheet.Rows = append(sheet.Rows, parsed)
		}
	}
	return sheet, nil
}

// rowParser reads one record of a worksheet.
type rowParser struct {
	number int      // of the row in a spreadsheet
	marks  []string // one for each of markColumns
	cells  []string // of the annex, up to the last that has a text
	err    error    // about the first cell that was refused
}

func newRowParser(record []string, number int) *rowParser {
	texts := make([]string, len(markColumns))
	for column, text := range record[:min(len(record), len(markColumns)+maxColumns)] {
		if column < len(markColumns) {
			texts[column] = cleanCell(text)
		} else {
			texts = append(texts, cleanCell(text))
		}
	}
	return &rowParser{number: number, marks: texts[:len(markColumns)], cells: trimCells(texts[len(markColumns):])}
}

// trimCells returns the cells without the empty ones at the end.
func trimCells(cells []string) []string {
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

// row returns the record as a row. If it is not valid, p.err says why.
func (p *rowParser) row() Row {
	parsed := Row{
		Line:      p.line(),
		Key:       p.mark("key"),
		Kind:      Kind(strings.ToLower(p.mark("kind"))),
		At:        p.mark("at"),
		Owner:     p.mark("owner"),
		Decides:   p.isTicked("decides"),
		Issues:    p.mark("issues"),
		IsChecked: p.isTicked("checked"),
		Cells:     p.cells,
	}

	isAdded := parsed.Kind == KindColumns || parsed.Kind == KindActor
	if parsed.Kind != "" && !isAdded && !slices.Contains(Kinds, parsed.Kind) {
		p.refuse("kind", i18n.T("«%s» is not a kind of row; choose another, or leave the cell empty", p.excerpt("kind")))
	}
	if parsed.At != "" && !isName(parsed.At) {
		p.refuse("at", i18n.T("«%s» is not the name of an office; write commune, or a name such as van_phong_dang_ky", p.excerpt("at")))
	}
	p.checkOwner(parsed.Kind, parsed.Owner)
	if parsed.Kind == KindColumns {
		p.checkMeanings()
	}
	return parsed
}

// mark returns the text in one of markColumns.
func (p *rowParser) mark(column string) string { return p.marks[slices.Index(markColumns, column)] }

// excerpt returns a mark for a message.
func (p *rowParser) excerpt(column string) string { return shorten(p.mark(column), 60) }

func (p *rowParser) line() int {
	if p.mark("line") == "" {
		return 0
	}
	line, err := strconv.ParseUint(p.mark("line"), 10, 31)
	if err != nil {
		p.refuse("line", i18n.T("«%s» is not the number of a line; leave the cell empty in a row that you add", p.excerpt("line")))
	}
	return int(line)
}

func (p *rowParser) isTicked(column string) bool {
	isTicked := strings.EqualFold(p.mark(column), tick)
	if !isTicked && p.mark(column) != "" {
		p.refuse(column, i18n.T("«%s» is not valid in this column; write x, or leave the cell empty", p.excerpt(column)))
	}
	return isTicked
}

// checkOwner refuses an owner that a row of the kind cannot have. A kind that uses no owner tolerates both sorts, so
// that the officer can turn a step or a wait into a note by changing one cell.
func (p *rowParser) checkOwner(kind Kind, owner string) {
	isOfWait := owner == forApplicant || owner == forDate
	needsRole := kind == KindStep || kind == KindAlternative || kind == KindActor

	switch {
	case owner == "":
	case kind == KindWait && !isOfWait:
		p.refuse("owner", i18n.T("a case can wait only for the applicant or for a date, not for «%s»", p.excerpt("owner")))
	case !isRole(owner) && (needsRole || !isOfWait):
		p.refuse("owner", i18n.T("«%s» is not a role; write one_stop, officer, head, signer or clerk, or one with its division, such as officer@kinh_te", p.excerpt("owner")))
	}
}

// checkMeanings refuses an unknown meaning in a row of KindColumns, and a second column for the same times.
func (p *rowParser) checkMeanings() {
	plain := []string{"", MeansNumber, MeansDuty, MeansActor, MeansTime, MeansNothing}
	for i, meaning := range p.cells {
		class, isTime := classOf(meaning)
		column := len(markColumns) + i

		switch {
		case isTime && slices.Contains(p.cells[:i], meaning):
			p.refuseAt(column, i18n.T("an earlier column is already marked as «%s»; give this column its own class of districts, or write «-» to ignore it", meaning))
		case slices.Contains(plain, meaning):
		case !isTime:
			p.refuseAt(column, i18n.T("«%s» is not a column type; write number, duty, actor, time, time:CLASS or -", shorten(meaning, 60)))
		case !isName(class):
			p.refuseAt(column, i18n.T("«%s» is not a valid name for a class of districts; write a name such as mien_nui", shorten(class, 60)))
		}
	}
}

// refuse records what is wrong in one of markColumns.
func (p *rowParser) refuse(column string, why i18n.Text) {
	p.refuseAt(slices.Index(markColumns, column), why)
}

// refuseAt records what is wrong in a column of the record, which is counted from 0.
func (p *rowParser) refuseAt(column int, why i18n.Text) {
	if p.err != nil {
		return
	}

	letters := string(rune('A' + column%26))
	if column >= 26 {
		letters = string(rune('A'+column/26-1)) + letters
	}
	p.err = i18n.NewError("cell %s of the worksheet: %v", letters+strconv.Itoa(p.number), why)
}

// classOf reports whether a meaning is that of times, and returns their class, which is ordinary for MeansTime.
func classOf(meaning string) (class string, isTime bool) {
	if meaning == MeansTime {
		return ordinary, true
	}
	return strings.CutPrefix(meaning, MeansTime+":")
}

// nameForm matches a name of the procedure language.
var nameForm = pattern(`^[a-z][a-z0-9]*(?:_[a-z0-9]+)*$`)

// maxNameLength leaves room for a rank and "@" within the 64 letters of a role.
const maxNameLength = 56

// isName reports whether a text can name an office, a division or a class.
func isName(text string) bool {
	return len(text) <= maxNameLength && nameForm().MatchString(text) && !procedure.IsRank(text)
}

// isRole reports whether a text is the desk, a rank, or a rank in a division.
func isRole(text string) bool {
	rank, division, hasDivision := strings.Cut(text, "@")
	if hasDivision {
		return procedure.IsRank(rank) && isName(division)
	}
	return text == desk || procedure.IsRank(text)
}
