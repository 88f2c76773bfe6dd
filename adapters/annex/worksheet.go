package annex

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Worksheet is an editable copy of an annex. It holds the original cells, together with the importer's guess at what
// each row and column means. The user corrects wrong guesses in the worksheet, and then imports the worksheet instead
// of the annex.
//
// The worksheet of a catalogue sheet has only rows of [KindHeading] and [KindProcedure].
type Worksheet struct {
	// Rows begins with the [KindActor] rows, which give the office and role of each party that performs a step. The
	// rows of the annex follow. Directly below each table heading is a [KindColumns] row, which says what each column
	// means.
	Rows []Row
}

// Row is one row of a [Worksheet]. Cells holds text from the imported document. The fields from Kind to IsChecked,
// called marks, say how to interpret that text, and the user can correct them.
//
// An actor is a text that says who performs a step, such as "Chair of the commune". The importer adds an actor row
// ([KindActor]) for each actor, to map it to an office and a role.
type Row struct {
	// Line is the position in the imported document, counted from 1: a spreadsheet row, or a paragraph or table row in
	// Word. It is 0 if the user added the row. An actor row has the line of the first step that uses the actor.
	Line int
	// Key is a hash of the row's original words and time limits, without its number. It does not change when Cells is
	// corrected, so a later import can recognise the row. It is "" for a row that is not in the document.
	Key string
	// Kind says what the row is, such as a title or a step. If Kind is "", [Read] guesses it.
	Kind Kind
	// At is an office, such as "commune" or "thue" (tax office). Its use depends on the kind of row:
	//
	//   - In an actor row, it is where the actor works. "" means the office that runs the procedure.
	//   - In a step, it overrides the actor's office.
	//   - In a title, it is the office that runs a provincial procedure.
	//   - In a row of a catalogue sheet, it is the level of government: "commune" or "province".
	At string
	// Owner is a role within the office. An actor row sets it, and a step can override it. For a waiting period, it
	// instead says what the case waits for: "applicant" or "date".
	Owner string
	// Decides marks the one step that signs the final result. No result can be handed over before this step.
	Decides bool
	// Issues is the title of an intermediate document that the step gives to the applicant, or "".
	Issues string
	// IsChecked means that the user accepts the row as it is, despite any doubts raised in Question.
	IsChecked bool
	// Question holds what the importer still needs to ask the user about the row. [Read] sets it, and ignores its
	// previous value.
	Question string
	// Cells holds the document's cells. In a row of [KindColumns], it holds the meaning of each column. In an actor
	// row, Cells[0] is the text that names who acts.
	Cells []string
}

// Kind classifies a [Row] of a worksheet, for example as a title, a step or a note.
type Kind string

// The kinds of row in a [Worksheet]. Rows of KindColumns and KindActor are added by the importer. The other kinds
// classify the rows of the imported document.
const (
	KindTitle       Kind = "title"       // begins a procedure, or a variant of a procedure
	KindHeading     Kind = "heading"     // holds the column headings for the rows below it
	KindPhase       Kind = "phase"       // introduces a group of steps, and adds no time of its own
	KindStep        Kind = "step"        // a task that somebody performs
	KindAlternative Kind = "alternative" // a task that is performed instead of the step above it
	KindWait        Kind = "wait"        // a waiting period that does not count towards the total time
	KindTotal       Kind = "total"       // states the total time of a procedure, or of a part of it
	KindNote        Kind = "note"        // any other text
	KindColumns     Kind = "columns"     // gives the meaning of each column of the heading above it
	KindActor       Kind = "actor"       // maps a text that names who acts to an office and a role
	KindProcedure   Kind = "procedure"   // a row of a catalogue sheet
)

// Kinds lists the kinds that a row from an annex can have. It omits [KindColumns] and [KindActor], whose rows the
// importer adds.
var Kinds = []Kind{KindTitle, KindHeading, KindPhase, KindStep, KindAlternative, KindWait, KindTotal, KindNote}

// Values for the cells in a row of [KindColumns]. They say what each column of a table contains: the step's number, its
// description (duty), who performs it (actor), its time limit, or nothing to import. A column of time limits for one
// class of districts is marked with the name of the class, as in "time:remote".
const (
	MeansNumber  = "number"
	MeansDuty    = "duty"
	MeansActor   = "actor"
	MeansTime    = "time"
	MeansNothing = "-"
)

// Values of [Row.Owner] in a row of [KindWait]. They say what the case waits for.
const (
	forApplicant = string(procedure.WaitsForApplicant)
	forDate      = string(procedure.WaitsForDate)
)

// markColumns lists the names of the columns that a worksheet file has before the cells of the imported document. They
// correspond to the fields of [Row].
var markColumns = []string{"line", "key", "kind", "at", "owner", "decides", "issues", "checked", "question"}

// tick is the text for true in the worksheet's "decides" and "checked" columns.
const tick = "x"

// Cell returns r.Cells[column], or "" if the row has too few cells.
func (r *Row) Cell(column int) string {
	if column >= len(r.Cells) {
		return ""
	}
	return r.Cells[column]
}

// filled returns the row's non-empty cells.
func (r *Row) filled() []string {
	return slices.DeleteFunc(slices.Clone(r.Cells), func(text string) bool { return text == "" })
}

// Records returns the worksheet as rows of text, all of the same length. The first record holds the column names. Each
// further record holds the fields of one [Row], ending with its Cells.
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
		marks := []string{
			line, r.Key, string(r.Kind), r.At, r.Owner, ticks[r.Decides], r.Issues, ticks[r.IsChecked], r.Question,
		}
		records = append(records, slices.Concat(marks, r.Cells, make([]string, width-len(r.Cells))))
	}
	return records
}

// ParseWorksheet parses records in the format that [Worksheet.Records] returns. It skips the first record, which holds
// the column names, and any record that has neither a kind nor cells. It ignores the column of questions.
//
// It returns an error if there are too many records or a cell is invalid. The error identifies an invalid cell as a
// spreadsheet does, such as "C7", where records[0] is row 1.
func ParseWorksheet(records [][]string) (*Worksheet, error) {
	if len(records) > maxRows {
		return nil, officefile.ErrLarge
	}

	hasKind := func(kind Kind) bool {
		return slices.ContainsFunc(records, func(record []string) bool {
			return len(record) > kindColumn && Kind(record[kindColumn]) == kind
		})
	}
	isOfList := hasKind(KindProcedure) && !hasKind(KindStep)

	sheet := &Worksheet{}
	stepRow := 0     // the spreadsheet row of the current procedure's most recent step
	decidingRow := 0 // the spreadsheet row of the current procedure's deciding step
	for i := 1; i < len(records); i++ {
		parser := newRowParser(records[i], i+1, isOfList)
		parsed := parser.row()

		if parsed.Kind == KindStep {
			stepRow = parser.number
		}

		// Only one step of a procedure may be marked as deciding (signing the result). A KindAlternative row belongs to
		// the step above it, so both rows may carry the mark. The mark has no effect on other kinds of row.
		decides := parsed.Decides && (parsed.Kind == KindStep || parsed.Kind == KindAlternative)
		switch {
		case parsed.Kind == KindTitle, parsed.Kind == "": // a row without a kind may later be recognised as a title
			stepRow = 0
			decidingRow = 0
		case decides && decidingRow != 0 && decidingRow != stepRow:
			parser.refuse("decides", i18n.T("both this row and row %d are marked as the step that decides the case, but a procedure has only one such step; add the procedure title if one is missing between them, or restore the order by sorting on the column “line”", decidingRow))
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

// rowParser parses and validates one record of a worksheet file.
type rowParser struct {
	number int      // the row number that a spreadsheet program shows
	marks  []string // the leading cells, one for each of markColumns
	cells  []string // the remaining cells, without trailing empty cells
	err    error    // describes the first invalid cell, or is nil

	isOfList bool // the worksheet is that of a catalogue sheet
}

func newRowParser(record []string, number int, isOfList bool) *rowParser {
	texts := make([]string, len(markColumns))
	for column, text := range record[:min(len(record), len(markColumns)+maxColumns)] {
		switch {
		case column < len(markColumns):
			texts[column] = cleanCell(text)
		case isOfList: // keep the whole cell with its lines, because each line may name a document
			texts = append(texts, strings.TrimSpace(unguardLines(text)))
		default:
			texts = append(texts, cleanCell(text))
		}
	}

	marks, cells := texts[:len(markColumns)], texts[len(markColumns):]
	return &rowParser{number: number, marks: marks, cells: trimCells(cells), isOfList: isOfList}
}

// unguardLines removes from each line of cell the apostrophes that [formulaGuard] matches.
func unguardLines(cell string) string {
	var text strings.Builder
	for line := range strings.Lines(cell) {
		text.WriteString(formulaGuard().ReplaceAllString(line, "$1$2"))
	}
	return text.String()
}

// trimCells returns cells without its trailing empty strings.
func trimCells(cells []string) []string {
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

// row converts the record to a [Row]. If a cell is invalid, the method sets p.err, which the caller must check.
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
	isListed := p.isOfList && parsed.Kind == KindProcedure
	if parsed.Kind != "" && !isAdded && !isListed && !slices.Contains(Kinds, parsed.Kind) {
		p.refuse("kind", i18n.T("“%s” is not a kind of row; choose another, or leave the cell empty", p.excerpt("kind")))
	}
	if parsed.At != "" && !isName(parsed.At) {
		p.refuse("at", i18n.T("“%s” is not a valid office name; write “commune”, or a lower-case name without spaces or accents, such as van_phong_dang_ky", p.excerpt("at")))
	}
	p.checkOwner(parsed.Kind, parsed.Owner)
	if parsed.Kind == KindColumns {
		p.checkMeanings()
	}
	return parsed
}

// mark returns the record's cell in the named column, which must be one of markColumns.
func (p *rowParser) mark(column string) string { return p.marks[slices.Index(markColumns, column)] }

// excerpt returns the record's cell in the named column, shortened for an error message.
func (p *rowParser) excerpt(column string) string { return shorten(p.mark(column), 60) }

func (p *rowParser) line() int {
	if p.mark("line") == "" {
		return 0
	}
	line, err := strconv.ParseUint(p.mark("line"), 10, 31)
	if err != nil {
		p.refuse("line", i18n.T("“%s” is not the number of a line; leave the cell empty in a row that you add", p.excerpt("line")))
	}
	return int(line)
}

func (p *rowParser) isTicked(column string) bool {
	isTicked := strings.EqualFold(p.mark(column), tick)
	if !isTicked && p.mark(column) != "" {
		p.refuse(column, i18n.T("“%s” is not valid in this column; write x, or leave the cell empty", p.excerpt(column)))
	}
	return isTicked
}

// checkOwner validates a row's "owner" cell, and records any error in p.err. For a step, the cell holds a role such as
// "officer". For a waiting period, it says what ends the wait: "applicant" or "date". The cell may always be empty.
//
// Rows that ignore the cell, such as notes, accept any of these values. The user can therefore turn a step or a wait
// into a note without clearing the cell.
func (p *rowParser) checkOwner(kind Kind, owner string) {
	isOfWait := owner == forApplicant || owner == forDate
	needsRole := kind == KindStep || kind == KindAlternative || kind == KindActor

	switch {
	case owner == "":
	case kind == KindWait && !isOfWait:
		p.refuse("owner", i18n.T("a case can wait only for the applicant or for a date, not for “%s”", p.excerpt("owner")))
	case !isRole(owner) && (needsRole || !isOfWait):
		p.refuse("owner", i18n.T("“%s” is not a role; write one_stop, officer, head, signer or clerk, optionally followed by a division, as in officer@kinh_te", p.excerpt("owner")))
	}
}

// checkMeanings validates a row of [KindColumns], whose cells say what each column of a table contains. It records an
// error in p.err if a value is unknown, or if two columns claim to hold the same time limits.
func (p *rowParser) checkMeanings() {
	plain := []string{"", MeansNumber, MeansDuty, MeansActor, MeansTime, MeansNothing}
	for i, meaning := range p.cells {
		class, isTime := classOf(meaning)
		column := len(markColumns) + i

		switch {
		case isTime && slices.Contains(p.cells[:i], meaning):
			p.refuseAt(column, i18n.T("two columns of time limits are marked “%s”; mark this one with the class of districts that it applies to, such as time:mien_nui, or write “-” to ignore it", meaning))
		case slices.Contains(plain, meaning):
		case !isTime:
			p.refuseAt(column, i18n.T("“%s” is not a column type; write number, duty, actor, time, time:CLASS or -", shorten(meaning, 60)))
		case !isName(class):
			p.refuseAt(column, i18n.T("“%s” is not a valid name for a class of districts; write a name such as mien_nui", shorten(class, 60)))
		}
	}
}

// refuse records an error about the cell in the named column, which must be one of markColumns.
func (p *rowParser) refuse(column string, why i18n.Text) {
	p.refuseAt(slices.Index(markColumns, column), why)
}

// refuseAt sets p.err to an error about the cell in the given column, counted from 0. The error names the cell as a
// spreadsheet does, such as "C7". Only the first error is kept.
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

// classOf parses the keyword that says what a table's column holds. If the column holds time limits, it returns true
// and the class of districts to which they apply. For example, "time:remote" gives the class "remote", and "time" gives
// the default class [ordinary].
func classOf(meaning string) (class string, isTime bool) {
	if meaning == MeansTime {
		return ordinary, true
	}
	return strings.CutPrefix(meaning, MeansTime+":")
}

// nameForm matches an identifier in a procedure file, such as "kinh_te".
var nameForm = pattern(`^[a-z][a-z0-9]*(?:_[a-z0-9]+)*$`)

// maxNameLength is the maximum length of the name of an office, a division or a class of districts. It keeps a role
// such as "officer@NAME" within the limit of 64 characters.
const maxNameLength = 56

// isName reports whether text is a valid identifier for an office, a division or a class of districts. Ranks such as
// "officer" are reserved.
func isName(text string) bool {
	return len(text) <= maxNameLength && nameForm().MatchString(text) && !procedure.IsRank(text)
}

// isRole reports whether text is a valid role: "one_stop" (the front desk), a rank such as "officer", or a rank and a
// division such as "officer@kinh_te".
func isRole(text string) bool {
	rank, division, hasDivision := strings.Cut(text, "@")
	if hasDivision {
		return procedure.IsRank(rank) && isName(division)
	}
	return text == desk || procedure.IsRank(text)
}
