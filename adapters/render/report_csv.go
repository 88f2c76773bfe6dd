package render

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// reportColumns is the CSV header. The first column gives the kind of each row.
var reportColumns = []string{
	"record", "district", "unit", "officer", "procedure", "case", "indicator", "severity",
	"title", "from", "to", "working_seconds", "entries", "part", "whole", "value",
	"number", "answer", "as_of",
}

// ReportCSV writes a report for other programs to read: one row for each finding, each value of a reading
// and each time account. The first column gives the kind of the row. The headings are the same in every
// language, times are RFC 3339, and durations are seconds of working time. ReportCSV fails only if writing
// to out fails.
func ReportCSV(out io.Writer, r report.Report) error {
	w := NewCSV(out)
	_ = w.Write(reportColumns...) // Flush reports failures at the end

	asOf := csvTime(r.AsOf.At)
	for i := range r.Districts {
		district := &r.Districts[i]
		rows := slices.Concat(
			findingCSVRows(district),
			readingCSVRows(district, r.Query),
			breakdownCSVRows(district, r.Query.Owner),
		)
		for _, row := range rows {
			_ = w.Write(row.cells(district.District, asOf)...)
		}
	}
	return w.Flush()
}

// reportCSVRow holds the cells that differ between the rows of a district. Each kind of row leaves some of them empty.
type reportCSVRow struct {
	record, unit, officer, procedure, caseID string
	indicator, severity, title, from, to     string
	workingSeconds, entries                  string
	part, whole, value, number, answer       string
}

// cells returns the row in the order of reportColumns.
func (r *reportCSVRow) cells(district, asOf string) []string {
	return []string{
		r.record, district, r.unit, r.officer, r.procedure, r.caseID, r.indicator, r.severity,
		r.title, r.from, r.to, r.workingSeconds, r.entries, r.part, r.whole, r.value,
		r.number, r.answer, asOf,
	}
}

// findingCSVRows returns a row for each finding in a case, and then for each finding about an office.
func findingCSVRows(district *report.DistrictReport) (rows []reportCSVRow) {
	for _, f := range district.Findings {
		row := reportCSVRow{
			record:         "finding",
			procedure:      f.Procedure,
			caseID:         f.Case,
			indicator:      f.Indicator,
			severity:       string(f.Severity),
			title:          f.Message,
			from:           csvTime(f.From),
			to:             csvTime(f.To),
			workingSeconds: csvNumber(f.WorkingSeconds),
			entries:        joinMapped(f.Entries, " ", formatSeq),
			number:         f.CaseNumber,
			answer:         answerCell(&f),
		}
		// A row has room for one party. Those who answer for the finding come first. A finding about the act of an
		// outsider may have none.
		if len(f.Parties) > 0 {
			row.unit = f.Parties[0].Unit
			row.officer = f.Parties[0].Officer
		}
		// A delay with several parties is the sum of their shares in one unit, so a total by officer must not give all
		// its hours to the first.
		if f.Family == finding.Delay && len(f.Parties) > 1 {
			row.officer = ""
		}
		rows = append(rows, row)
	}

	for _, f := range district.Offices {
		rows = append(rows, reportCSVRow{
			record:    "office",
			unit:      f.Unit,
			indicator: f.Indicator,
			severity:  string(f.Severity),
			title:     f.Message,
			from:      csvTime(f.From),
			to:        csvTime(f.To),
			part:      fmt.Sprint(f.Count),
		})
	}
	return rows
}

// readingCSVRows returns a row for each value of each reading. The unit and the procedure are those of the query.
func readingCSVRows(district *report.DistrictReport, query report.ReportQuery) (rows []reportCSVRow) {
	for _, reading := range district.Readings {
		for _, v := range reading.Values {
			row := reportCSVRow{
				record:    "reading",
				unit:      query.Unit,
				procedure: query.Procedure,
				indicator: reading.Indicator,
				title:     reading.Title + ": " + v.Title,
				to:        csvTime(district.To),
				part:      fmt.Sprint(v.Part),
				whole:     fmt.Sprint(v.Whole),
			}
			if v.Value != nil { // with no data the cell stays empty, because a 0 would pass for a result
				row.value = csvNumber(*v.Value)
			}
			rows = append(rows, row)
		}
	}
	return rows
}

func breakdownCSVRows(district *report.DistrictReport, owner string) (rows []reportCSVRow) {
	for _, breakdown := range district.Breakdowns {
		rows = append(rows, reportCSVRow{
			record:         "breakdown",
			unit:           owner,
			procedure:      breakdown.Procedure,
			caseID:         breakdown.Case,
			to:             csvTime(district.To),
			workingSeconds: csvNumber(breakdown.Worked),
			part:           csvNumber(breakdown.Worked),
			whole:          csvNumber(breakdown.Worked + breakdown.Watched + breakdown.Others),
			number:         breakdown.CaseNumber,
		})
	}
	return rows
}

func csvTime(t time.Time) string { return t.Format(time.RFC3339) }

func csvNumber(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// answerCell joins the answers to a finding into one cell.
func answerCell(f *report.CaseFinding) string {
	return joinMapped(f.Answers, "\n", func(e view.Entry) string { return e.By + ": " + e.ReasonText })
}
