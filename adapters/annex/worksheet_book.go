package annex

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// workbook returns the worksheet as an .xlsx file for the user to edit, with colours and drop-down lists. Its headings
// and keywords are in Vietnamese if lang is Vietnamese, and otherwise in English.
func (w *Worksheet) workbook(lang i18n.Lang) ([]byte, error) {
	translate := glossary.english
	if lang.Known() == i18n.VI {
		translate = glossary.vietnamese
	}

	records := w.Records()
	sheet := render.TextSheet{Name: translate(sheetWords, "worksheet"), Columns: w.markLayout(translate)}
	// Add the columns of the imported document. In rows whose kind is KindColumns, the user picks from a drop-down list
	// what each column contains.
	meanings := translateAll(w.meaningChoices(), meaningWords, translate)
	for column := range len(records[0]) - len(markColumns) {
		sheet.Columns = append(sheet.Columns, render.TextColumn{
			Width: w.columnWidth(column),
			// A long text may be merged with the empty cells to its right. Stop at a time column, because the user may
			// need to enter a time there.
			StopsSpans: w.hasTimesIn(column),
			RowChoices: meanings,
		})
	}

	for i, record := range records[1:] {
		translateMarks(record, translate)
		record[kindColumn] = translate(kindWords, record[kindColumn])
		sheet.Rows = append(sheet.Rows, rowLayout(w.Rows[i], record))
	}

	var out bytes.Buffer
	if err := sheet.Write(&out); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// markLayout returns the titles, widths and drop-down lists for the first columns of the .xlsx worksheet, which
// [markColumns] lists. In these columns the user says what each row is, and who performs it. The translate function
// puts a keyword into the worksheet's language.
func (w *Worksheet) markLayout(translate func(glossary, string) string) []render.TextColumn {
	var kinds []string
	for _, kind := range slices.Concat(Kinds, []Kind{KindColumns, KindActor}) {
		kinds = append(kinds, string(kind))
	}

	// These two lists are only suggestions, because the user may enter another office or division.
	offices := []string{commune}
	owners := []string{
		desk, procedure.RankOfficer, procedure.RankHead, procedure.RankSigner, procedure.RankClerk, forApplicant, forDate,
	}
	for _, r := range w.Rows {
		offices = addChoice(offices, r.At)
		owners = addChoice(owners, r.Owner)
	}

	layouts := map[string]render.TextColumn{
		"line":     {Width: 6},
		"key":      {Width: 14, IsHidden: true}, // a hash is of no use to the user
		"kind":     {Width: 17, Choices: translateAll(kinds, kindWords, translate), IsClosed: true},
		"at":       {Width: 16, Choices: translateAll(offices, officeWords, translate)},
		"owner":    {Width: 21, Choices: translateAll(owners, ownerWords, translate)},
		"decides":  {Width: 8, Choices: []string{tick}},
		"issues":   {Width: 12},
		"checked":  {Width: 9, Choices: []string{tick}},
		"question": {Width: 32},
	}
	if w.isOfList() { // hide the marks that only describe steps
		for _, name := range []string{"kind", "at", "owner", "decides", "issues"} {
			layouts[name] = render.TextColumn{Width: layouts[name].Width, IsHidden: true}
		}
		layouts["question"] = render.TextColumn{Width: 48}
	}

	var columns []render.TextColumn
	for _, name := range markColumns {
		column := layouts[name]
		column.Title = translate(headingWords, name)
		columns = append(columns, column)
	}
	return columns
}

// meaningChoices returns the drop-down list from which the user chooses what a column contains, such as "duty" or
// "time". The list has the standard values, followed by the other values that the worksheet already uses.
func (w *Worksheet) meaningChoices() []string {
	meanings := []string{MeansNumber, MeansDuty, MeansActor, MeansTime, MeansTime + ":remote", MeansNothing}
	for _, r := range w.Rows {
		if r.Kind != KindColumns {
			continue
		}
		for _, meaning := range r.Cells {
			meanings = addChoice(meanings, meaning)
		}
	}
	return meanings
}

// addChoice appends a choice to a drop-down list, and returns the list. It skips an empty or duplicate choice. It also
// stops at 30 choices, to keep the list readable.
func addChoice(choices []string, choice string) []string {
	const most = 30
	if choice == "" || len(choices) >= most || slices.Contains(choices, choice) {
		return choices
	}
	return append(choices, choice)
}

func translateAll(words []string, g glossary, translate func(glossary, string) string) []string {
	translated := make([]string, len(words))
	for i, word := range words {
		translated[i] = translate(g, word)
	}
	return translated
}

// columnWidth returns the display width, in characters, for one column of the imported document. The width is based on
// the average length of that column's text in the step rows. Other rows are ignored, because their text can span
// several columns.
func (w *Worksheet) columnWidth(column int) int {
	const least, most = 12, 48
	var steps, letters int
	for _, r := range w.Rows {
		if r.Kind == KindStep {
			steps++
			letters += utf8.RuneCountInString(r.Cell(column))
		}
	}

	if steps == 0 { // no step was recognised, so any column may hold long text
		return most * 2 / 3
	}
	average := letters / steps
	return min(max(average*5/4, least), most)
}

// hasTimesIn reports whether any table in the worksheet uses the given column for time limits. The column is an index
// into Row.Cells.
func (w *Worksheet) hasTimesIn(column int) bool {
	return slices.ContainsFunc(w.Rows, func(r Row) bool {
		_, isTime := classOf(r.Cell(column))
		return r.Kind == KindColumns && isTime
	})
}

// rowLayout returns a row of the .xlsx worksheet with the given cells, styled according to r.Kind. A row with an open
// question is always yellow, so that the user can find it.
func rowLayout(r Row, cells []string) render.TextRow {
	layout := render.TextRow{Cells: cells}
	switch r.Kind {
	case KindTitle:
		layout.IsBold = true
		layout.Tint = render.TintBlue
	case KindHeading:
		layout.IsBold = true
		layout.Tint = render.TintGrey
	case KindColumns: // the user chooses the meaning of each column here
		layout.HasChoices = true
		layout.Tint = render.TintGrey
	case KindPhase, KindTotal:
		layout.IsBold = true
	}
	if r.Question != "" {
		layout.Tint = render.TintYellow
	}

	// Do not merge cells in these kinds of row, because the user may have to fill in an empty cell. In other rows, a
	// long text may be merged with the empty cells after it.
	isTabular := slices.Contains([]Kind{KindStep, KindAlternative, KindHeading, KindColumns, KindProcedure}, r.Kind)
	if !isTabular {
		layout.SpansFrom = len(markColumns)
	}
	return layout
}
