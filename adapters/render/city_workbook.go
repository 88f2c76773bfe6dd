package render

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// Workbook writes an overview as an Excel file (.xlsx). Its sheets are the totals with their sources and definitions,
// the results by district (by unit, for a single district), and the results by month. If the overview has rows, the
// totals are followed by the periodic report by field and procedure, and by a row for each case, and the last sheet
// has all rates and indices. The first sheet names any districts that could not be read.
// Workbook fails only if writing to out fails.
func Workbook(out io.Writer, v report.City, lang i18n.Lang) error {
	p := NewPrinter(lang)
	sheets := []sheet{p.totalSheet(&v)}
	if v.Rows != nil {
		sheets = append(sheets, p.periodicSheet(v.Rows), p.caseSheet(v.Rows))
	}
	sheets = append(sheets, p.placeSheet(&v), p.trendSheet(&v))
	if len(v.Readings) > 0 {
		sheets = append(sheets, p.readingSheet(v.Readings))
	}
	return writeWorkbook(out, sheets...)
}

// readingSheet has a row for each value of each rate and index.
func (p *Printer) readingSheet(readings []report.Reading) sheet {
	s := sheet{name: p.Say("Rates and indices"), bold: map[int]bool{}}
	s.rows = [][]any{{p.Say("Received here"), p.Say("Value"), p.Say("How the figures are counted")}}
	for _, r := range readings {
		s.bold[len(s.rows)] = true
		s.rows = append(s.rows, []any{r.Title, "", r.Description})
		for _, v := range r.Values {
			var cell any = p.readingValue(v)
			if v.Unit == finding.UnitCases {
				cell = int(v.Part)
			}
			s.rows = append(s.rows, []any{v.Title, cell})
		}
	}
	return s
}

func (p *Printer) totalSheet(v *report.City) sheet {
	s, sum := p.sourceSheet(v), v.Total()
	scope := p.Say("%d {district|districts}", len(v.Districts))
	if len(v.Districts) == 1 {
		scope = v.Districts[0].Title
	}
	s.name = p.Say("Totals")
	s.rows[0][0] = scope + ", " + v.Period.Title().In(p.Lang)
	if v.OmitsExternal {
		s.rows[2] = []any{omitsExternal.In(p.Lang)}
	}
	s.bold = map[int]bool{len(s.rows): true}
	s.rows = append(s.rows, append(punctualityRow(sum.Punctuality, p.Say("Total")), sum.ResultOverdue, sum.StepLate), nil,
		[]any{p.Say("In a loop (cases received here)"), sum.Circulating},
		[]any{p.Say("As of ") + view.FormatTime(v.Until, v.Zone)}, nil)
	notes := mapSlice(v.Definitions(), func(t i18n.Text) string { return t.In(p.Lang) })
	for _, system := range v.Systems {
		notes = append(notes, system.Doubts...)
	}
	if len(v.Missing) > 0 {
		notes = append(notes, strings.TrimSpace(missingText(v.Missing, p.Lang)))
	}
	for _, note := range notes {
		s.rows = append(s.rows, []any{note})
	}
	return s
}

// periodicColumns are the figures of the periodic report. They follow form II.06a of Circular 01/2020/TT-VPCP, as far as
// lists allow: what was carried over or received equals what was settled, ended otherwise or remains.
var periodicColumns = []struct {
	title  i18n.Text
	counts func(*report.CaseRow) bool
}{
	{i18n.T("Carried over"), func(r *report.CaseRow) bool { return r.IsCarriedOver }},
	{i18n.T("in_period::Received"), func(r *report.CaseRow) bool { return r.IsNew }},
	{i18n.T("Settled"), func(r *report.CaseRow) bool { return r.IsSettled }},
	{i18n.T("On time"), func(r *report.CaseRow) bool { return r.IsSettled && !r.IsLate }},
	{i18n.T("Late"), func(r *report.CaseRow) bool { return r.IsLate }},
	{i18n.T("Ended otherwise"), func(r *report.CaseRow) bool { return r.IsDropped }},
	{i18n.T("Remaining"), func(r *report.CaseRow) bool { return r.IsRemaining }},
	{i18n.T("Overdue now"), func(r *report.CaseRow) bool { return r.IsOverdue && !r.IsStepLate }},
	{i18n.T("Step late"), func(r *report.CaseRow) bool { return r.IsStepLate }},
}

// periodicSheet counts the rows in all, by field, and by procedure.
func (p *Printer) periodicSheet(rows []report.CaseRow) sheet {
	s := sheet{name: p.Say("Periodic report"), rows: [][]any{{p.Say("Field"), p.Say("Procedure")}}, bold: map[int]bool{}}
	for _, column := range periodicColumns {
		s.rows[0] = append(s.rows[0], column.title.In(p.Lang))
	}
	addLine := func(field, procedure string) []any {
		line := []any{field, procedure}
		for range periodicColumns {
			line = append(line, 0)
		}
		s.bold[len(s.rows)] = procedure == ""
		s.rows = append(s.rows, line)
		return line
	}
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, func(a, b report.CaseRow) int {
		return cmp.Or(cmp.Compare(i18n.Fold(a.Field), i18n.Fold(b.Field)), cmp.Compare(i18n.Fold(a.Procedure), i18n.Fold(b.Procedure)))
	})
	var field, procedure []any
	total := addLine(p.Say("Total"), "")
	for i := range rows {
		r := &rows[i]
		isNextField := i == 0 || i18n.Fold(r.Field) != i18n.Fold(rows[i-1].Field)
		if isNextField {
			field = addLine(cmp.Or(r.Field, p.Say("No field given")), "")
		}
		if isNextField || i18n.Fold(r.Procedure) != i18n.Fold(rows[i-1].Procedure) {
			procedure = addLine("", cmp.Or(r.Procedure, p.Say("No procedure named")))
		}
		for j, column := range periodicColumns {
			for _, line := range [][]any{total, field, procedure} {
				if column.counts(r) {
					line[2+j] = line[2+j].(int) + 1
				}
			}
		}
	}
	return s
}

// caseSheet has a row for each case, with a 1 under each figure of the periodic report that counts it.
func (p *Printer) caseSheet(rows []report.CaseRow) sheet {
	heading := []any{
		p.Say("Number"), p.Say("Source"), p.Say("Field"), p.Say("Procedure"), p.Say("Unit"), p.Say("Status"),
		p.Say("Received on"), p.Say("Due on"), p.Say("Decided on"), p.Say("Handed over on"),
	}
	for _, column := range periodicColumns {
		heading = append(heading, column.title.In(p.Lang))
	}
	s := sheet{name: p.Say("Cases"), rows: [][]any{heading}}
	for i := range rows {
		r, source := &rows[i], p.Say("Received here")
		if r.System != "" {
			source = p.Say("Lists of ") + r.System
		}
		line := []any{r.Number, source, r.Field, r.Procedure, r.Unit, r.Status, r.Received, r.Due, r.Decided, r.HandedOver}
		for _, column := range periodicColumns {
			var mark any = ""
			if column.counts(r) {
				mark = 1
			}
			line = append(line, mark)
		}
		s.rows = append(s.rows, line)
	}
	return s
}
