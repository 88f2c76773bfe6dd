package render

import (
	"fmt"
	"io"
	"strconv"
	"time"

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
	stamp := func(t time.Time) string { return t.Format(time.RFC3339) }
	row := func(cells ...string) {
		cells = append(cells, make([]string, len(reportColumns)-1-len(cells))...)
		_ = w.Write(append(cells, stamp(r.AsOf.At))...)
	}
	number := func(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }
	for _, d := range r.Districts {
		for _, f := range d.Findings {
			unit, officer := "", ""
			if len(f.Parties) > 0 {
				unit, officer = f.Parties[0].Unit, f.Parties[0].Officer
			}
			row("finding", d.District, unit, officer, f.Procedure, f.Case, f.Indicator,
				string(f.Severity), f.Message, stamp(f.From), stamp(f.To),
				number(f.WorkingSeconds), joinMapped(f.Entries, " ", formatSeq), "", "", "", f.CaseNumber, answerCell(&f))
		}
		for _, f := range d.Offices {
			row("office", d.District, f.Unit, f.Officer, "", "", f.Indicator, string(f.Severity),
				f.Message, stamp(f.From), stamp(f.To), "", "", fmt.Sprint(f.Count))
		}
		for _, x := range d.Readings {
			for _, v := range x.Values {
				value := ""
				if v.Value != nil {
					value = number(*v.Value)
				}
				row("reading", d.District, r.Query.Unit, "", r.Query.Procedure, "", x.Indicator, "", x.Title+": "+v.Title,
					"", stamp(d.To), "", "", fmt.Sprint(v.Part), fmt.Sprint(v.Whole), value)
			}
		}
		for _, x := range d.Accounts {
			row("account", d.District, r.Query.Owner, "", x.Procedure, x.Case, "", "", "", "", stamp(d.To),
				number(x.Worked), "", number(x.Worked), number(x.Worked+x.Watched+x.Others), "", x.CaseNumber)
		}
	}
	return w.Flush()
}

// answerCell joins the answers to a finding into one cell.
func answerCell(f *report.CaseFinding) string {
	return joinMapped(f.Answers, "\n", func(e view.Entry) string { return e.By + ": " + e.ReasonText })
}
