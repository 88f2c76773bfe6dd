package view

import (
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"time"
)

// reportColumns are those of the CSV: a row for each finding, value and account, told apart by
// the first.
var reportColumns = []string{
	"record", "district", "unit", "officer", "procedure", "case", "indicator", "severity", "title", "from", "to", "working_seconds", "entries", "part", "whole", "value",
	"number", "answer", "as_of",
}

// WriteCSV writes a row for each finding, value and account.
func (r Report) WriteCSV(out io.Writer) error {
	w := csv.NewWriter(out)
	_ = w.Write(reportColumns) // Error tells in the end
	stamp := func(t time.Time) string { return t.Format(time.RFC3339) }
	row := func(cells ...string) {
		cells = append(cells, make([]string, len(reportColumns)-1-len(cells))...)
		_ = w.Write(append(cells, stamp(r.AsOf.At)))
	}
	number := func(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }
	for _, d := range r.Districts {
		for _, f := range d.Findings {
			unit, officer := "", ""
			if len(f.Parties) > 0 {
				unit, officer = f.Parties[0].Unit, f.Parties[0].Officer
			}
			row("finding", d.District, unit, officer, f.Procedure, f.Case, f.Indicator, string(f.Severity), f.Message, stamp(f.From), stamp(f.To),
				number(f.WorkingSeconds), joinMapped(f.Entries, " ", formatSeq), "", "", "", f.CaseNumber, f.answerCell())
		}
		for _, f := range d.Offices {
			row("office", d.District, f.Unit, f.Officer, "", "", f.Indicator, string(f.Severity), f.Message, stamp(f.From), stamp(f.To), "", "", fmt.Sprint(f.Count))
		}
		for _, x := range d.Readings {
			for _, v := range x.Values {
				value := ""
				if v.Value != nil {
					value = number(*v.Value)
				}
				row("reading", d.District, r.query.Unit, "", r.query.Procedure, "", x.Indicator, "", x.Title+": "+v.Title, "", stamp(d.To), "", "", fmt.Sprint(v.Part), fmt.Sprint(v.Whole), value)
			}
		}
		for _, x := range d.Accounts {
			row("account", d.District, r.query.Owner, "", x.Procedure, x.Case, "", "", "", "", stamp(d.To), number(x.Worked), "", number(x.Worked), number(x.Worked+x.Watched+x.Others), "", x.CaseNumber)
		}
	}
	w.Flush()
	return w.Error()
}

// answerCell is what those concerned said, in one cell.
func (f *CaseFinding) answerCell() string {
	return joinMapped(f.Answers, "\n", func(e Entry) string { return e.By + ": " + e.ReasonText })
}
