package annex

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// This file converts a catalogue sheet to a [Worksheet] and back. The worksheet has the headings and the rows that are
// eligible for import. It keeps only the columns that are read, in the order of their kinds, and always has those up to
// answerColumn. So codeColumn and answerColumn are also indexes into Row.Cells.

// addedHeadings holds the headings of the columns that a worksheet names itself. They must match headingStarts.
//
//i18n:keep stored
var addedHeadings = map[int]i18n.Text{
	codeColumn:   {VI: "Mã TTHC", EN: "Code"},
	feeColumn:    {VI: "Phí, lệ phí", EN: "Fee"},
	answerColumn: {VI: "Đề xuất thời hạn", EN: "Proposed limit"},
}

// addToWorksheet appends r to the report's worksheet, after its table's headings if r is the first row of that table.
// It returns r's index in Worksheet.Rows.
func (b *sheetBuilder) addToWorksheet(r *listedRow) int {
	var headings, cells []string
	for column, position := range r.table.columns {
		if position >= 0 || column <= answerColumn {
			heading := r.table.heading(column)
			if heading == "" || column == feeColumn { // the fees are converted, so their heading must not state a unit
				heading = addedHeadings[column].In(b.opts.Lang)
			}
			headings = append(headings, heading)
			cells = append(cells, roundStored(strings.Join(r.lines(column), "\n")))
		}
	}

	sheet := b.report.Worksheet
	if r.table != b.lastTable {
		b.lastTable = r.table
		sheet.Rows = append(sheet.Rows, Row{Line: r.table.line, Kind: KindHeading, Cells: headings})
	}
	added := Row{Line: r.Line, Kind: KindProcedure, IsChecked: r.isChecked, Cells: cells}
	if b.knowsLevelOf(r) { // record the level, because the captions that state it are not copied
		added.At = b.level
	}
	sheet.Rows = append(sheet.Rows, added)
	return len(sheet.Rows) - 1
}

// isOfList reports whether w was made from a catalogue sheet rather than from an annex.
func (w *Worksheet) isOfList() bool {
	return slices.ContainsFunc(w.Rows, func(r Row) bool { return r.Kind == KindProcedure })
}

func (w *Worksheet) hasQuestions() bool {
	return slices.ContainsFunc(w.Rows, func(r Row) bool { return r.Question != "" })
}

// list returns the catalogue sheet that w holds, with the user's answers.
func (w *Worksheet) list() *catalogueSheet {
	list := &catalogueSheet{}
	table := newListTable(officefile.Row{}) // a placeholder for rows above the first headings
	for _, r := range w.Rows {
		cells := officefile.Row{Line: r.Line, Cells: r.Cells}
		switch r.Kind {
		case KindNote:
			list.caption += strings.Join(r.Cells, " ")
		case KindHeading:
			table = newListTable(cells)
		case KindProcedure, "":
			listed := listedRow{Row: cells, table: table, section: listSection{level: r.At}, isChecked: r.IsChecked}
			list.rows = append(list.rows, listed)
		}
	}
	return list
}

// Answer writes the user's answer to a question about a time limit or code into each row of a catalogue sheet that the
// question concerns. w and question must come from the same [Report]. A time limit is imported only if isChecked is
// set; a code needs no check. Import the worksheet again for the answer to take effect.
func (w *Worksheet) Answer(question Question, answer string, isChecked bool) {
	for _, i := range question.Rows {
		if question.Code == QuestionCode {
			w.Rows[i].Cells[codeColumn] = cleanCell(answer)
		} else {
			w.Rows[i].setLimit(cleanCell(answer), isChecked)
		}
	}
}

func (r *Row) setLimit(answer string, isChecked bool) {
	r.Cells[answerColumn] = answer
	r.IsChecked = isChecked
}
