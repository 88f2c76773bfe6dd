package annex

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// workbook returns the worksheet as an .xlsx file. In any language but Vietnamese it has the English words.
func (w *Worksheet) workbook(lang i18n.Lang) ([]byte, error) {
	translate := glossary.english
	if lang.Known() == i18n.VI {
		translate = glossary.vietnamese
	}

	records := w.Records()
	sheet := render.TextSheet{Name: translate(sheetWords, "worksheet"), Columns: w.markLayout(translate)}
	// The annex's own columns follow those of the marks. A row of KindColumns offers the meanings in each of them.
	meanings := translateAll(w.meaningChoices(), meaningWords, translate)
	for column := range len(records[0]) - len(markColumns) {
		sheet.Columns = append(sheet.Columns, render.TextColumn{
			Width:      w.columnWidth(column),
			StopsSpans: w.hasTimesIn(column), // a wait or a note may need a time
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

// markLayout returns the columns of markColumns, in which a row is classified, with their widths and choices.
func (w *Worksheet) markLayout(translate func(glossary, string) string) []render.TextColumn {
	var kinds []string
	for _, kind := range slices.Concat(Kinds, []Kind{KindColumns, KindActor}) {
		kinds = append(kinds, string(kind))
	}

	// The officer may name another office or division, so those lists only suggest.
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
		"key":      {Width: 14, IsHidden: true}, // it means nothing to a person
		"kind":     {Width: 17, Choices: translateAll(kinds, kindWords, translate), IsClosed: true},
		"at":       {Width: 16, Choices: translateAll(offices, officeWords, translate)},
		"owner":    {Width: 21, Choices: translateAll(owners, ownerWords, translate)},
		"decides":  {Width: 8, Choices: []string{tick}},
		"issues":   {Width: 12},
		"checked":  {Width: 9, Choices: []string{tick}},
		"question": {Width: 32},
	}
	var columns []render.TextColumn
	for _, name := range markColumns {
		column := layouts[name]
		column.Title = translate(headingWords, name)
		columns = append(columns, column)
	}
	return columns
}

// meaningChoices returns the usual meanings of a column, and the others that the worksheet has.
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

// addChoice adds a choice to a list, unless it is empty or there already, or the list is longer than anybody reads.
func addChoice(choices []string, choice string) []string {
	const most = 30
	if choice == "" || len(choices) >= most || slices.Contains(choices, choice) {
		return choices
	}
	return append(choices, choice)
}

// translateAll returns the words as translate gives them.
func translateAll(words []string, g glossary, translate func(glossary, string) string) []string {
	translated := make([]string, len(words))
	for i, word := range words {
		translated[i] = translate(g, word)
	}
	return translated
}

// columnWidth returns the width of one of the annex's columns, in characters. It follows the average text of the steps,
// within limits. Other rows do not count, because their text can span columns.
func (w *Worksheet) columnWidth(column int) int {
	const least, most = 12, 48
	var steps, letters int
	for _, r := range w.Rows {
		if r.Kind == KindStep {
			steps++
			letters += utf8.RuneCountInString(r.cell(column))
		}
	}

	if steps == 0 { // no heading was found, and any column may have sentences
		return most * 2 / 3
	}
	average := letters / steps
	return min(max(average*5/4, least), most)
}

// hasTimesIn reports whether one of the annex's columns has times under any heading.
func (w *Worksheet) hasTimesIn(column int) bool {
	return slices.ContainsFunc(w.Rows, func(r Row) bool {
		_, isTime := classOf(r.cell(column))
		return r.Kind == KindColumns && isTime
	})
}

// rowLayout returns a row with the look of its kind. A row with an open question is yellow whatever its kind, so that
// the officer finds it.
func rowLayout(r Row, cells []string) render.TextRow {
	layout := render.TextRow{Cells: cells}
	switch r.Kind {
	case KindTitle:
		layout.IsBold = true
		layout.Tint = render.TintBlue
	case KindHeading:
		layout.IsBold = true
		layout.Tint = render.TintGrey
	case KindColumns: // the officer chooses the meaning of each column here
		layout.HasChoices = true
		layout.Tint = render.TintGrey
	case KindPhase, KindTotal:
		layout.IsBold = true
	}
	if r.Question != "" {
		layout.Tint = render.TintYellow
	}

	// In these rows each cell has the meaning of its column, and an empty one may have to be filled in. In the others,
	// a long text may be merged with the empty cells after it.
	isTabular := slices.Contains([]Kind{KindStep, KindAlternative, KindHeading, KindColumns}, r.Kind)
	if !isTabular {
		layout.SpansFrom = len(markColumns)
	}
	return layout
}
