package behaviour

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// printedRows returns the steps of an imported procedure as table rows, without the step in which the applicant
// collects the result. The durations are those that the annex prints for the given class, not those that the importer
// wrote.
func printedRows(t *testing.T, report *annex.Report, imported annex.Procedure, class string) (rows []publishedRow) {
	for _, step := range imported.Steps {
		if step.Name == "collect" {
			continue
		}

		printed := step.Within // for a public posting, the duration comes from the row's wording
		if reading := report.Readings[step.Row]; step.WaitsFor == "" {
			printed = reading.Time
			if _, hasOwnLimits := imported.TotalIn[class]; hasOwnLimits {
				printed = cmp.Or(reading.TimeIn[class], printed)
			}
		}
		amount, _, _ := strings.Cut(cmp.Or(printed, "0"), " ")
		days, err := strconv.ParseFloat(strings.Replace(amount, ",", ".", 1), 64)
		Must(t, err)

		rank, _ := procedure.SplitRole(step.Owner)
		rows = append(rows, publishedRow{name: step.Name, at: step.At, rank: rank, waitsFor: step.WaitsFor, days: days})
	}
	return rows
}

func TestNobodyIsBlamedIfImportedProcedureMeetsEveryStepTimeLimit(t *testing.T) {
	// In the second procedure, at line 12, the rows for remote communes take 1 + 7 + 1 + 1 days of a total of 7.
	checkAnnexBlamesNobody(t, testenv.Root(t)+"/adapters/annex/testdata/questions.csv", 3, 12)
}

func TestSampleNobodyIsBlamedIfImportedProcedureMeetsEveryStepTimeLimit(t *testing.T) {
	// In the procedure at line 264, the rows for remote communes take 20 days of a total of 15.
	checkAnnexBlamesNobody(t, testenv.Shared(t, "definitions/annexes/quang-ninh-295-communes.docx"), 26, 264)
}

// checkAnnexBlamesNobody imports an annex as the importer proposes it, and runs cases of each procedure in which every
// row takes its whole time. No case may be late, with one exception: in the procedure at overfullLine, the rows for
// remote communes add up to more than the total.
func checkAnnexBlamesNobody(t *testing.T, file string, wantProcedures, overfullLine int) {
	content, err := os.ReadFile(file)
	Must(t, err)
	report, err := annex.Read(t.Context(), content, annex.Options{Accept: true})
	Must(t, err)
	if len(report.Procedures) != wantProcedures {
		t.Fatalf("%d procedures, want %d", len(report.Procedures), wantProcedures)
	}

	for _, imported := range report.Procedures {
		for _, run := range runsOfImported(imported) {
			t.Run(fmt.Sprintf("line=%d/class=%s/bound=%t", imported.Line, run.class, run.isBound), func(t *testing.T) {
				exceedsTotal := imported.Line == overfullLine && run.class == "remote"

				for _, doc := range run.drive(t, printedRows(t, report, imported, run.class)) {
					if isLate := doc.Breakdown.LateSeconds > 0; isLate != exceedsTotal {
						t.Errorf("%s is late: %t, want %t: %q", doc.Number, isLate, exceedsTotal, doc.Breakdown.Notes)
					}
					if exceedsTotal {
						continue
					}
					if len(doc.Findings) > 0 || len(doc.Breakdown.Shares) > 0 {
						t.Errorf("%s has the findings %v, and the shares %v", doc.Number, doc.Findings, doc.Breakdown.Shares)
					}
				}
			})
		}
	}
}

// runsOfImported returns a tableRun for the ordinary class and one for the class "remote". If the procedure has steps
// at other offices, it adds runs in which those offices are districts.
func runsOfImported(imported annex.Procedure) (runs []tableRun) {
	run := tableRun{name: imported.Name, level: imported.Level, table: string(imported.Text)}
	run.roles = []string{"officer: land", "head: land"}

	for _, class := range []string{"", "remote"} {
		run.class = class
		runs = append(runs, run)
		if len(imported.Offices) > 0 {
			bound := run
			bound.isBound = true
			runs = append(runs, bound)
		}
	}
	return runs
}
