package main

import (
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// runReport runs `motcua report findings` on a database.
func runReport(t *testing.T, db string, more ...string) string {
	t.Helper()
	status, out, errs := run("", append([]string{"report", "findings", "--db", db}, more...)...)
	if status != 0 || errs != "" {
		t.Fatalf("%v: exit %d: %s", more, status, errs)
	}
	return out
}

// A report counts every case once, and every format has the same findings.
func testReport(t *testing.T, db string) {
	var doc report.Report
	must(t, json.Unmarshal([]byte(runReport(t, db, "--json")), &doc))
	_, out, _ := run("", "case", "list", "--lang", "en", "--json", "--db", db)
	var listed struct{ Cases []view.Case }
	must(t, json.Unmarshal([]byte(out), &listed))
	cases, findings := 0, 0
	for _, d := range doc.Districts {
		cases += d.Cases.Received + d.Children.Received + d.Tasks.Received
		findings += len(d.Findings) + len(d.Offices)
		if len(d.Manifestations) != 25 || len(d.Readings) == 0 || d.Indicators == nil {
			t.Errorf("%s: %d manifestations, %d readings", d.District, len(d.Manifestations), len(d.Readings))
		}
	}
	var late struct{ Cases []view.Case }
	_, out, _ = run("", "case", "list", "--missed-in", "2026", "--json", "--db", db)
	must(t, json.Unmarshal([]byte(out), &late))
	listed.Cases = slices.DeleteFunc(listed.Cases, func(c view.Case) bool {
		countsOnlyIfLate := c.StateTitle == casefile.VoidedTitle.EN || c.StateTitle == casefile.TransferredTitle.EN
		return countsOnlyIfLate && !slices.ContainsFunc(late.Cases, func(o view.Case) bool { return o.ID == c.ID })
	})
	if cases != len(listed.Cases) || findings == 0 {
		t.Errorf("%d cases and %d findings, %d cases are listed", cases, findings, len(listed.Cases))
	}
	rows, err := csv.NewReader(strings.NewReader(runReport(t, db, "--format", "csv"))).ReadAll()
	must(t, err)
	records := map[string]int{}
	for _, row := range rows {
		records[row[0]]++
	}
	if records["finding"]+records["office"] != findings {
		t.Errorf("%d findings, %v in CSV", findings, records)
	}
}
