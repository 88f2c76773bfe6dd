package render

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// Workbook writes an overview as an Excel file (.xlsx). Its sheets are the totals with their definitions, the workloads
// of a single district or else the table of districts, and the bottlenecks. If the overview has rows, the totals are
// followed by the periodic report by field and procedure, and by a row for each case. The first sheet names any
// districts that could not be read. Workbook fails if writing fails, or if a sheet has more rows than Excel allows.
func Workbook(out io.Writer, v report.City, lang i18n.Lang) error {
	p := NewPrinter(lang)
	sheets := []sheet{p.totalSheet(&v)}
	if v.Rows != nil {
		sheets = append(sheets, p.periodicSheet(v.Rows), p.caseSheet(v.Rows))
	}
	if len(v.Districts) == 1 {
		sheets = append(sheets, p.workloadSheet(&v))
	} else {
		sheets = append(sheets, p.districtSheet(&v))
	}
	sheets = append(sheets, p.bottleneckSheet(&v))
	return writeWorkbook(out, func(book *excelize.File) error { return addFigures(book, sheets) })
}

// totalSheet returns the first sheet: the totals, and notes on how they are counted.
func (p *Printer) totalSheet(city *report.City) sheet {
	sum := city.Total()
	totals := sheet{name: p.Tr("Totals"), bold: map[int]bool{1: true}}
	totals.rows = [][]any{
		p.countsHeading(p.cityScope(city) + ", " + city.Period.Title().In(p.Lang)),
		countsRow(p.Tr("Total"), &sum),
		nil,
		{p.Tr("Step late"), sum.StepLate},
		{p.Tr("In a loop"), sum.Looping},
		{p.Tr("As of ") + view.FormatTime(city.Until, city.Zone)},
		nil,
	}

	// After the definitions, the notes say why the figures may be incomplete: districts or journals could not be read.
	notes := mapSlice(city.Definitions(), func(t i18n.Text) string { return t.In(p.Lang) })
	if len(city.Missing) > 0 {
		notes = append(notes, strings.TrimSpace(missingText(city.Missing, p.Lang)))
	}
	if len(city.Damaged) > 0 {
		notes = append(notes, strings.TrimSpace(damagedText(city.Damaged, p.Lang)))
	}
	for _, note := range notes {
		totals.rows = append(totals.rows, []any{note})
	}
	return totals
}

// periodicColumns are the figures of the periodic report. They are modelled on form II.06a of Circular 01/2020/TT-VPCP:
// what was carried over or received equals what was settled, ended otherwise or remains.
var periodicColumns = []struct {
	title  i18n.Text
	counts func(*report.CaseRow) bool
}{
	{i18n.T("Carried over"), func(r *report.CaseRow) bool { return r.IsCarriedOver }},
	{i18n.T("in_period::Received"), func(r *report.CaseRow) bool { return r.IsNew }},
	{i18n.T("Resolved"), func(r *report.CaseRow) bool { return r.IsResolved }},
	{i18n.T("On time"), func(r *report.CaseRow) bool { return r.IsResolved && !r.IsLate }},
	{i18n.T("prescribed::Late"), func(r *report.CaseRow) bool { return r.IsLate }},
	{i18n.T("Ended otherwise"), func(r *report.CaseRow) bool { return r.IsDropped }},
	{i18n.T("Remaining"), func(r *report.CaseRow) bool { return r.IsRemaining }},
	{i18n.T("Overdue now"), func(r *report.CaseRow) bool { return r.IsOverdue && !r.IsStepLate }},
	{i18n.T("Step late"), func(r *report.CaseRow) bool { return r.IsStepLate }},
}

// periodicSheet counts the cases in all, by field, and by procedure. A field is a sector of administration.
func (p *Printer) periodicSheet(cases []report.CaseRow) sheet {
	heading := []any{p.Tr("Field"), p.Tr("Procedure")}
	for _, column := range periodicColumns {
		heading = append(heading, column.title.In(p.Lang))
	}
	result := sheet{name: p.Tr("Periodic report"), rows: [][]any{heading}, bold: map[int]bool{}}

	// addLine appends a line of zeros to the sheet, and returns the cells of its figures for counting in place.
	addLine := func(field, procedure string) (figures []any) {
		line := []any{field, procedure}
		for range periodicColumns {
			line = append(line, 0)
		}
		result.bold[len(result.rows)] = procedure == "" // the total, and the subtotal of a field
		result.rows = append(result.rows, line)
		return line[2:]
	}

	// Sorting puts the cases of a field, and of each of its procedures, next to each other. Names are compared folded,
	// so that spellings which differ in case or accents share a line.
	cases = slices.Clone(cases)
	slices.SortStableFunc(cases, func(a, b report.CaseRow) int {
		return cmp.Or(
			cmp.Compare(i18n.Fold(a.Field), i18n.Fold(b.Field)),
			cmp.Compare(i18n.Fold(a.Procedure), i18n.Fold(b.Procedure)),
		)
	})

	total := addLine(p.Tr("Total"), "")
	var ofField, ofProcedure []any
	for i := range cases {
		c := &cases[i]
		isNextField := i == 0 || i18n.Fold(c.Field) != i18n.Fold(cases[i-1].Field)
		if isNextField {
			ofField = addLine(cmp.Or(c.Field, p.Tr("No field given")), "")
		}
		// A new field begins a new line even if the procedure's name is the same, so that its lines add up to its
		// subtotal.
		if isNextField || i18n.Fold(c.Procedure) != i18n.Fold(cases[i-1].Procedure) {
			ofProcedure = addLine("", c.Procedure)
		}

		countPeriodic(c, total)
		countPeriodic(c, ofField)
		countPeriodic(c, ofProcedure)
	}
	return result
}

// countPeriodic adds a case to those figures that count it. The figures are ints, one for each of periodicColumns.
func countPeriodic(c *report.CaseRow, figures []any) {
	for i, column := range periodicColumns {
		if column.counts(c) {
			figures[i] = figures[i].(int) + 1
		}
	}
}

// caseSheet has a row for each case, with a 1 under each figure of the periodic report that counts it.
func (p *Printer) caseSheet(cases []report.CaseRow) sheet {
	heading := []any{
		p.Tr("Number"), p.Tr("Field"), p.Tr("Procedure"), p.Tr("Unit"), p.Tr("Status"),
		p.Tr("Received on"), p.Tr("Due on"), p.Tr("Decided on"), p.Tr("Handed over on"),
	}
	for _, column := range periodicColumns {
		heading = append(heading, column.title.In(p.Lang))
	}

	rows := [][]any{heading}
	for i := range cases {
		c := &cases[i]
		row := []any{c.Number, c.Field, c.Procedure, c.Unit, c.Status, c.Received, c.Due, c.Decided, c.HandedOver}
		// Adding up a column gives the figure of the periodic report, and blanks make the ones easy to spot.
		for _, column := range periodicColumns {
			var mark any = ""
			if column.counts(c) {
				mark = 1
			}
			row = append(row, mark)
		}
		rows = append(rows, row)
	}
	return sheet{name: p.Tr("Cases"), rows: rows}
}
