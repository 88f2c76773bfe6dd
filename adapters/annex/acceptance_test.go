package annex_test

// The tests of this package use only the exported API. Their expected values were worked out by hand.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// options sets only the language and the legal decision that issued the annex.
var options = annex.Options{Lang: i18n.EN, Decision: "21/QĐ-UBND ngày 12/01/2026"}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// equal fails the test if got differs from want.
func equal[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if diff := gocmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// read imports an annex or a worksheet, without a catalogue.
func read[T string | []byte](t testing.TB, content T) *annex.Report {
	t.Helper()
	report, err := annex.Read(t.Context(), []byte(content), options)
	must(t, err)
	return report
}

// readAgain saves the worksheet of a report, with the changes that the test has made to it, and imports that file.
func readAgain(t testing.TB, report *annex.Report) *annex.Report {
	t.Helper()
	file, err := report.Worksheet.File("worksheet.csv", i18n.EN)
	must(t, err)
	return read(t, file)
}

// rowWith returns the first row of the worksheet that has a cell beginning with the text.
func rowWith(t testing.TB, report *annex.Report, text string) *annex.Row {
	t.Helper()
	for i, row := range report.Worksheet.Rows {
		if slices.ContainsFunc(row.Cells, func(cell string) bool { return strings.HasPrefix(cell, text) }) {
			return &report.Worksheet.Rows[i]
		}
	}
	t.Fatalf("the worksheet has no row with %q", text)
	return nil
}

// questions lists the code and the lines of each question in a report, sorted, as in "actor [4]; sum [9 20]".
func questions(report *annex.Report) string {
	var list []string
	for _, question := range report.Questions {
		list = append(list, fmt.Sprint(question.Code, " ", question.Lines))
	}
	slices.Sort(list)
	return strings.Join(list, "; ")
}

// only returns the one procedure of a report.
func only(t testing.TB, report *annex.Report) annex.Procedure {
	t.Helper()
	if len(report.Procedures) != 1 {
		t.Fatalf("want one procedure:\n%s", report.Text(i18n.EN))
	}
	return report.Procedures[0]
}

// roleOf says who acts in a step, as in "signer at ubnd_tinh", or what a wait waits for.
func roleOf(step annex.Step) string {
	if step.WaitsFor != "" {
		return step.WaitsFor
	}
	role := cmp.Or(step.Owner, procedure.RankOfficer) // another office's step may leave its owner out
	if step.At != "" {
		role += " at " + step.At
	}
	return role
}

// roles lists [roleOf] for each step, and marks the deciding one with "!".
func roles(p annex.Procedure) string {
	var list []string
	for _, step := range p.Steps {
		role := roleOf(step)
		if step.Decides {
			role += "!"
		}
		list = append(list, role)
	}
	return strings.Join(list, ", ")
}

// limit parses a limit in either language. The empty text is the zero limit.
func limit(t testing.TB, text string) calendar.Limit {
	t.Helper()
	if text == "" {
		return calendar.Limit{}
	}
	parsed, err := calendar.ParseLimit(text)
	must(t, err)
	return parsed
}

// totalOf returns the total of a procedure as its report writes it, or "".
func totalOf(p annex.Procedure) string {
	if p.Total == nil {
		return ""
	}
	return *p.Total
}

// compile returns the machine of a procedure's file, after checking that the file has the steps of the report.
func compile(t testing.TB, p annex.Procedure) *procedure.Machine {
	t.Helper()
	machine, _, diags := source.Procedure(p.Name+".yaml", p.Text, nil)
	if machine == nil {
		t.Fatalf("the imported procedure does not compile: %v\n%s", diags, p.Text)
	}

	var inReport, inFile []string
	for _, step := range p.Steps {
		inReport = append(inReport, fmt.Sprint(step.Name, step.At != "", step.Decides))
	}
	for _, row := range source.ReadTable(p.Text, i18n.VI).Steps {
		inFile = append(inFile, fmt.Sprint(row.Name, row.Office != "", row.Decides))
	}
	equal(t, "the steps of the file", inFile, inReport)
	return machine
}

// checkNoEarlyResult follows every path through a procedure, ignoring guards. It fails the test if a path issues the
// result or ends as done before the step at the given line of the annex has been completed.
func checkNoEarlyResult(t *testing.T, p annex.Procedure, line int) {
	t.Helper()
	machine := compile(t, p)
	index := slices.IndexFunc(p.Steps, func(s annex.Step) bool { return s.Line == line })
	if index < 0 {
		t.Fatalf("line %d is no step", line)
	}
	// Consecutive steps at another office are one state, which has the name of the first.
	for machine.State(p.Steps[index].Name) == nil {
		index--
	}
	decision := p.Steps[index].Name

	seen := map[string]bool{}
	var follow func(from string, transition *procedure.Transition)
	follow = func(from string, transition *procedure.Transition) {
		if from == decision && transition.Event == decision {
			return
		}
		for _, branch := range transition.Branches {
			next := machine.State(branch.To)
			issuesResult := slices.Contains(slices.Concat(transition.Issues, branch.Issues), procedure.Result)
			endsAsDone := next != nil && next.Outcome == procedure.Done
			if issuesResult || endsAsDone {
				t.Errorf("the result leaves by %s in %s, before %s", transition.Event, from, decision)
			}
			if next == nil || seen[branch.To] {
				continue
			}

			seen[branch.To] = true
			for _, later := range next.Transitions {
				follow(branch.To, later)
			}
		}
	}
	follow("", machine.Open)
	if !seen[decision] {
		t.Errorf("no path reaches %s", decision)
	}
}
