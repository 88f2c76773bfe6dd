package render

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// reportColumns is the header row that [ReportCSV] writes. The first column says which kind of record each row holds.
var reportColumns = []string{
	"record", "district", "unit", "officer", "procedure", "case", "indicator", "severity",
	"title", "from", "to", "working_seconds", "entries", "part", "whole", "value",
	"number", "answer", "as_of",
}

// ReportCSV writes a report as CSV, after a [ByteOrderMark]. The first column says which kind of record each row
// holds. There is a row for each finding, for each value of a statistic, and for each case's time breakdown if the
// query asked for breakdowns.
//
// The column headings are the same in every language. Times are in RFC 3339 format, and durations are seconds of
// working time. ReportCSV fails only if writing to out fails.
func ReportCSV(out io.Writer, r report.Report) error {
	if _, err := io.WriteString(out, ByteOrderMark); err != nil {
		return err
	}
	w := NewCSV(out)
	_ = w.Write(reportColumns...) // Flush reports any write error at the end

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

// reportCSVRow is one row of the output of [ReportCSV]. It lacks the columns "district" and "as_of", which are the same
// in all of a district's rows. The record field gives the kind of row, such as "finding". Each kind leaves some of the
// other fields empty.
type reportCSVRow struct {
	record, unit, officer, procedure, caseID string
	indicator, severity, title, from, to     string
	workingSeconds, entries                  string
	part, whole, value, number, answer       string
}

// cells returns the row's values in the order of reportColumns, including the given district and as_of columns.
func (r *reportCSVRow) cells(district, asOf string) []string {
	return []string{
		r.record, district, r.unit, r.officer, r.procedure, r.caseID, r.indicator, r.severity,
		r.title, r.from, r.to, r.workingSeconds, r.entries, r.part, r.whole, r.value,
		r.number, r.answer, asOf,
	}
}

// findingCSVRows returns the CSV rows for a district's findings, which are suspected problems such as buck-passing.
// Findings about a single case come first, with the record type "finding". Findings about a pattern across many cases
// follow, with the record type "office".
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
		// A finding can name several officers or units, but a row has room for one. Use the first, because those
		// responsible are listed first.
		if len(f.Parties) > 0 {
			row.unit = f.Parties[0].Unit
			row.officer = f.Parties[0].Officer
		}
		// If several officers of one unit shared a delay, the hours are their sum. Leave out the officer, so that a
		// total by officer does not charge all the hours to the first of them.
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

// readingCSVRows returns the CSV rows for a district's readings, such as the on-time rate. Each value of a statistic
// gets one row. The unit and procedure columns repeat the query's filters.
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
			if v.Value != nil { // without data, leave the cell empty, because 0 would look like a result
				row.value = csvNumber(*v.Value)
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// breakdownCSVRows returns the CSV rows that show how much time one officer or unit, called the owner, spent on each of
// its cases. There is one row per case. The column "part" holds the owner's working time in seconds, and the column
// "whole" holds everybody's working time on the case.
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

// answerCell returns a CSV cell with the explanations that people gave for a finding. Each explanation starts on a new
// line, in the form "author: text".
func answerCell(f *report.CaseFinding) string {
	return joinMapped(f.Answers, "\n", func(e view.Entry) string { return e.By + ": " + e.ReasonText })
}
