package render

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// Workbook writes a management overview as an Excel file (.xlsx) in the given language. The file has these sheets:
//
//   - The totals, with notes on how they are counted and on any districts that could not be read.
//   - If v.Rows is not nil, the periodic report (case counts by sector and procedure), and a list of the individual
//     cases.
//   - For a single district, the workload of each unit and officer. For several districts, a comparison of the
//     districts.
//   - The steps that are bottlenecks.
//   - For a past time, the cases that have since entered or left the counts.
//
// Every printed page says which time it describes.
//
// It returns an error if writing fails, or if a sheet has more rows than Excel allows.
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
	if changes := NewChangesDocument(&v, lang); changes != nil {
		sheets = append(sheets, p.changesSheet(changes))
	}
	for i := range sheets {
		sheets[i].footer = p.Tr("As of %s", FormatAsOf(v.Until, v.Zone))
	}
	return writeWorkbook(out, func(book *excelize.File) error { return addFigures(book, sheets) })
}

// totalSheet returns the first tab of the overview's Excel file. It has the total case counts, followed by notes that
// define them and that report any data which could not be read.
func (p *Printer) totalSheet(city *report.City) sheet {
	sum := city.Total()
	totals := sheet{name: p.Tr("Totals"), bold: map[int]bool{1: true}}
	totals.rows = [][]any{
		p.countsHeading(p.cityScope(city) + ", " + city.Period.Title().In(p.Lang)),
		countsRow(p.Tr("Total"), &sum),
		nil,
		{p.Tr("Step late"), sum.StepLate},
		{p.Tr("In a loop"), sum.Looping},
		{p.Tr("As of ") + FormatAsOf(city.Until, city.Zone)},
	}
	if city.Behind > 0 {
		totals.rows = append(totals.rows, []any{p.Tr("These figures do not yet include %d recent journal {entry|entries}", city.Behind)})
	}
	totals.rows = append(totals.rows, nil)

	if tasks := sum.Tasks.Sentence(); !tasks.IsZero() {
		totals.rows = append(totals.rows, []any{tasks.In(p.Lang)}, nil)
	}

	notes := mapSlice(city.Definitions(), func(t i18n.Text) string { return t.In(p.Lang) })
	notes = append(notes,
		p.Tr("Original due date met here: this district granted or refused the application by the first date that the applicant was given, or would have been given without a late acceptance. A district that transfers an application counts as having missed that date, unless it transferred the application promptly."),
		p.Tr("That figure covers the applications that were resolved or became late in the period. The audit instead covers those received in the period."),
		p.Tr("Step late: cases that are past the limit of a step today, but not past the applicant's due date."),
		p.Tr("A late request counts as step late at the office that was asked. The application is overdue only in its own district."),
	)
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

// periodicColumns defines the columns of the periodic report, which counts a district's cases in a period. Each element
// has the column's title, and a function that reports whether a case is counted in the column.
//
// The columns are modelled on form II.06a of Circular 01/2020/TT-VPCP. They balance: received = resolved + pending +
// ended otherwise.
var periodicColumns = []struct {
	title  i18n.Text
	counts func(*report.CaseRow) bool
}{
	{i18n.T("Received: total"), func(r *report.CaseRow) bool { return r.IsCounted() }},
	{i18n.T("Received: online"), func(r *report.CaseRow) bool { return r.IsNew && r.IsOnline }},
	{i18n.T("Received: counter or post"), func(r *report.CaseRow) bool { return r.IsNew && !r.IsOnline }},
	{i18n.T("Received: carried over"), func(r *report.CaseRow) bool { return r.IsCarriedOver }},
	{i18n.T("Resolved: total"), func(r *report.CaseRow) bool { return r.IsResolved }},
	{i18n.T("Resolved: early"), func(r *report.CaseRow) bool { return r.IsEarly }},
	{i18n.T("Resolved: on time"), func(r *report.CaseRow) bool { return r.IsResolved && !r.IsEarly && !r.IsLate }},
	{i18n.T("prescribed::Resolved: late"), func(r *report.CaseRow) bool { return r.IsLate }},
	{i18n.T("Pending: total"), func(r *report.CaseRow) bool { return r.IsRemaining }},
	{i18n.T("Pending: in time"), func(r *report.CaseRow) bool { return r.IsRemaining && !r.IsOverdue }},
	{i18n.T("Pending: overdue"), func(r *report.CaseRow) bool { return r.IsOverdue }},
	{i18n.T("Ended otherwise"), func(r *report.CaseRow) bool { return r.IsDropped }},
}

// periodicSheet returns the spreadsheet tab with a district's periodic report, which counts the cases that were
// received, resolved, late and so on. The first row is the total. Each sector of administration, such as "Domestic
// trade", then has a subtotal followed by a row for each of its procedures. A case's sector is CaseRow.Field.
func (p *Printer) periodicSheet(cases []report.CaseRow) sheet {
	heading := []any{p.Tr("Field"), p.Tr("Procedure")}
	for _, column := range periodicColumns {
		heading = append(heading, column.title.In(p.Lang))
	}
	result := sheet{name: p.Tr("Periodic report"), rows: [][]any{heading}, bold: map[int]bool{}}

	// addLine appends a row of zeros to the sheet. It returns the row's numeric cells, so that they can be incremented
	// in place.
	addLine := func(field, procedure string) (figures []any) {
		line := []any{field, procedure}
		for range periodicColumns {
			line = append(line, 0)
		}
		result.bold[len(result.rows)] = procedure == "" // the total and the sectors' subtotals
		result.rows = append(result.rows, line)
		return line[2:]
	}

	// Sort by sector and then by procedure, so that each group is contiguous. Ignore case and accents, so that
	// different spellings of a name share a row.
	type sortedRow struct {
		*report.CaseRow
		field, procedure string
	}
	spellings := map[string]string{}
	firstSpelling := func(name string) string {
		folded := i18n.Fold(name)
		spellings[folded] = cmp.Or(spellings[folded], name)
		return spellings[folded]
	}
	sorted := make([]sortedRow, len(cases))
	for i := range cases {
		sorted[i] = sortedRow{&cases[i], firstSpelling(cases[i].Field), firstSpelling(cases[i].Procedure)}
	}
	compare := alphabet.Order(p.Lang)
	slices.SortStableFunc(sorted, func(a, b sortedRow) int {
		return cmp.Or(compare(a.field, b.field), compare(a.procedure, b.procedure))
	})

	total := addLine(p.Tr("Total"), "")
	var ofField, ofProcedure []any
	for i, c := range sorted {
		isNextField := i == 0 || c.field != sorted[i-1].field
		if isNextField {
			ofField = addLine(cmp.Or(c.Field, p.Tr("No field given")), "")
		}
		// Start a new row in a new sector even if the procedure's name is the same, so that each sector's rows add up
		// to its subtotal.
		if isNextField || c.procedure != sorted[i-1].procedure {
			ofProcedure = addLine("", c.Procedure)
		}

		countPeriodic(c.CaseRow, total)
		countPeriodic(c.CaseRow, ofField)
		countPeriodic(c.CaseRow, ofProcedure)
	}

	// The notes go under the procedures, because that column is wide already.
	result.rows = append(result.rows, nil,
		[]any{"", p.Tr("The columns are modelled on form II.06a of Circular 01/2020/TT-VPCP. Pending cases are counted at the end of the period.")},
		[]any{"", p.Tr("This sheet counts results, whereas the overview's on-time rate also counts withdrawals and late cases that are still open.")},
		[]any{"", p.Tr("A transferred application counts as received at the counter. If it was already late, only the sending district counts it.")},
	)
	return result
}

// countPeriodic adds a case to one row of the periodic report, by incrementing each column that applies to the case.
// The figures slice holds an int for each element of periodicColumns.
func countPeriodic(c *report.CaseRow, figures []any) {
	for i, column := range periodicColumns {
		if column.counts(c) {
			figures[i] = figures[i].(int) + 1
		}
	}
}

// caseSheet returns the spreadsheet tab that lists the individual cases behind the periodic report's counts. Each row
// describes one case, and has a 1 in every column of that report in which the case is counted.
func (p *Printer) caseSheet(cases []report.CaseRow) sheet {
	heading := []any{
		p.Tr("Number"), p.Tr("Field"), p.Tr("Procedure"), p.Tr("Unit"), p.Tr("Status"),
		p.Tr("Received on"), p.Tr("Legally due"), p.Tr("Decided on"), p.Tr("Handed over on"),
	}
	for _, column := range periodicColumns {
		heading = append(heading, column.title.In(p.Lang))
	}

	hasTransfers := slices.ContainsFunc(cases, func(c report.CaseRow) bool { return c.FirstReceived != 0 })
	if hasTransfers {
		heading = append(heading, p.Tr("First received, before the transfer"))
	}

	rows := [][]any{heading}
	for i := range cases {
		c := &cases[i]
		row := []any{c.Number, c.Field, c.Procedure, c.Unit, c.Status, c.Received, c.Due, c.Decided, c.HandedOver}
		// Use 1 so that summing a column gives the report's figure, and a blank instead of 0 so that the marks stand
		// out.
		for _, column := range periodicColumns {
			var mark any = ""
			if column.counts(c) {
				mark = 1
			}
			row = append(row, mark)
		}
		if hasTransfers {
			row = append(row, c.FirstReceived)
		}
		rows = append(rows, row)
	}
	return sheet{name: p.Tr("Cases"), rows: rows}
}
