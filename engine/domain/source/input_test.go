package source

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// well is a short file with every key that says what a form accepts.
const well = `language: 1
procedure: well
version: 1
title: Permit for a well
legal: {basis: [Water Act]}
follows: one-stop-3
online: true
within: [{when: has(data.protected) && data.protected, within: 9 working days}, 5 working days]
documents:
  plan: {title: Plan, help: Show the boundary, accept: [xlsx, pdf], max_size: 500 KB}
data:
  depth: {type: decimal, min: -0.5, max: 120, by: applicant, title: Depth, help: In metres}
  plot: {type: string, max: 12, pattern: '[A-Z]{2}\d+|none', title: Plot, help: Such as AB12}
  protected: {type: boolean, by: office, title: Protected area}
  dug: {type: date, min: "1900-01-01", max: today, title: Dug on}
steps:
  check: {owner: officer, duty: Check, decides: true}
`

// drilling is a long file in which the applicant is asked for something.
const drilling = `language: 1
procedure: drilling
version: 1
title: Drilling
legal: {basis: [Water Act]}
roles: {desk: Desk}
classes: {dry: Dry districts}
documents: {plan: Plan, terms: Terms}
data:
  urgent: {type: boolean, title: Urgent}
  day: {type: date, title: Day}
  place: {type: district, title: Place}
  online: {type: boolean, title: Online}
  fee_paid: {type: money, title: Paid}
open: {title: Apply, by: [applicant, desk], needs: [plan, urgent, day, place, online, "fee_paid?"], to: check}
states:
  check:
    owner: desk
    duty: Check
    within: [{when: "'dry' in classes", within: 9 days}, 5 days]
    transitions:
      offer: {title: Offer, needs: [terms, "plan?"], issues: terms, to: wait}
  wait:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 30 days
    transitions:
      agree: {title: Agree, by: [applicant, desk], to: done}
  done: {title: Done, outcome: done}
`

// lint returns the code and the path of each diagnostic of a file.
func lint(file string) string {
	_, _, diags := Procedure("p.yaml", []byte(file), nil)
	var found []string
	for _, f := range diags {
		found = append(found, f.Code+" "+f.Path)
	}
	return strings.Join(found, "; ")
}

func mustCompile(t *testing.T, file string) *procedure.Machine {
	t.Helper()
	m, _, diags := Procedure("p.yaml", []byte(file), nil)
	if len(diags) > 0 {
		t.Fatalf("faults of the procedure:\n%s\nwant none in:\n%s", formatDiagnostics(diags), file)
	}
	return m
}

func TestFormConstraintsOnFieldsAndDocumentsAreParsed(t *testing.T) {
	m := mustCompile(t, well)
	plan, depth, plot := m.Document("plan"), m.Field("depth"), m.Field("plot")
	if types := plan.FileTypes(); len(types) != 2 || types[0] != procedure.PDF || plan.MaxFileSize() != 512_000 {
		t.Errorf("document plan = %+v; want 2 file types, PDF first, and a maximum of 512000 bytes", plan)
	}
	if depth.Min != "-0.5" || depth.Max != "120" || plot.AnchoredPattern() != `^(?:[A-Z]{2}\d+|none)$` {
		t.Errorf("depth = %+v\nplot = %+v\nwant depth from -0.5 to 120, and the pattern of plot anchored as a whole", depth, plot)
	}

	// The desk can fill in the field marked "by: office" with each transition that may come before the receipt.
	arrived := m.State("arrived")
	for _, transition := range []*procedure.Transition{m.Open, arrived.Transition("accept"), arrived.Transition("request_supplement")} {
		if !slices.Contains(transition.Needs, procedure.Need{Name: "protected", Optional: true}) {
			t.Errorf("%s needs %v", transition.Event, transition.Needs)
		}
	}

	_, schema := readSchema(t, "procedure.schema.json")
	if err := validate(t, schema, "well.yaml", []byte(well)); err != nil {
		t.Error(err)
	}
}

func TestHelpAffectsTextsHashAndOtherFormKeysAffectRulesHash(t *testing.T) {
	before := mustCompile(t, well)
	for _, tc := range []struct {
		old, replacement string
		rules, texts     bool // whether each hash changes
	}{
		{"Show the boundary", "Show the house", false, true},
		{"In metres", "In feet", false, true},
		{"[xlsx, pdf]", "pdf", true, false},
		{"500 KB", "2 MB", true, false},
		{"min: -0.5", "min: 0", true, false},
		{"max: 12,", "max: 13,", true, false},
		{"max: today", "max: 2030-01-01", true, false},
		{`"1900-01-01"`, "1900-01-01", false, false},
		{"|none", "", true, false},
		{"by: applicant, ", "", true, false},
		{"[xlsx, pdf]", "[pdf, xlsx]", false, false},
		{"min: -0.5", `min: "-0.50"`, false, false},
	} {
		after := mustCompile(t, edited(t, well, tc.old, tc.replacement))
		if (after.RulesHash != before.RulesHash) != tc.rules || (after.TextsHash != before.TextsHash) != tc.texts {
			t.Errorf("replacing %q with %q: rules hash changed %v, texts hash changed %v; want %v, %v",
				tc.old, tc.replacement, after.RulesHash != before.RulesHash, after.TextsHash != before.TextsHash, tc.rules, tc.texts)
		}
	}
}

func TestFormConstraintsAndHelpSurviveFormattingTableEditingAndAmend(t *testing.T) {
	want := mustCompile(t, well)

	table := ReadTable([]byte(well), i18n.EN)
	table.Basis = []string{"Rivers Act"}
	const annex = "language: 1\nprocedure: well\nversion: 1\ntitle: Permit for a well\nlegal: {basis: [Water Act]}\n" +
		"follows: one-stop-3\ndocuments: {plan: Plan}\nsteps:\n  check: {owner: officer, duty: Check, decides: true}\n"
	retitled := []byte(edited(t, annex, "plan: Plan", "plan: Map"))

	for editor, file := range map[string][]byte{
		"the formatter":    Format(Read([]byte(well)).Definition),
		"the table":        table.File(nil),
		"a first annex":    Amend([]byte(well), nil, []byte(annex), 1).File,
		"an amended annex": Amend([]byte(well), []byte(annex), retitled, 1).File,
	} {
		got := mustCompile(t, string(file))
		hasHelp := got.Document("plan").Help.EN == "Show the boundary" && got.Field("depth").Help.EN == "In metres"
		if got.RulesHash != want.RulesHash || !hasHelp {
			t.Errorf("%s gives\n%s", editor, file)
		}
		if editor == "an amended annex" && got.Document("plan").Title.EN != "Map" {
			t.Errorf("the new title is lost:\n%s", file)
		}
	}

	table.Fields[1].Type = "date"
	if file := table.File(nil); lint(string(file)) != "" || !bytes.Contains(file, []byte("Such as AB12")) {
		t.Errorf("another type gives\n%s", file)
	}
}

func TestInvalidFormKeysAreReported(t *testing.T) {
	for _, tc := range [][3]string{
		{"[xlsx, pdf]", "[pdf, gif]", "C04 documents.plan.accept.2"},
		{"[xlsx, pdf]", "[]", "C04 documents.plan.accept"},
		{"500 KB", "500", "C04 documents.plan.max_size"},
		{"500 KB", "201 MB", "C04 documents.plan.max_size"},
		{"min: -0.5", "min: deep", "C04 data.depth.min"},
		{"min: -0.5", "min: 0.1234567", "C04 data.depth.min"},
		{"min: -0.5", "min: 121", "C04 data.depth.max"},
		{"type: decimal", "type: integer", "C04 data.depth.min"},
		{"by: office", "max: 1, by: office", "C04 data.protected.max"},
		{"max: 120", "max: today", "C04 data.depth.max"},
		{"decimal, min: -0.5, max: 120", "date, min: 1900-01-01, max: today", ""},
		{"decimal, min: -0.5, max: 120", `date, min: today, max: "2030-12-31"`, ""},
		{"decimal, min: -0.5, max: 120", "date, max: 2030", "C04 data.depth.max"},
		{"decimal, min: -0.5, max: 120", "date, max: 2030-02-30", "C04 data.depth.max"},
		{"decimal, min: -0.5, max: 120", "date, max: tomorrow", "C04 data.depth.max"},
		{"decimal, min: -0.5, max: 120", "date, min: 2030-01-02, max: 2030-01-01", "C04 data.depth.max"},
		{"max: 12,", "max: 4001,", "C04 data.plot.max"},
		{"max: 120", "pattern: a", "C04 data.depth.pattern"},
		{"|none", "(?i)", "C04 data.plot.pattern"},
		{", help: Such as AB12", "", "C04 data.plot.help"},
		{"by: applicant", "by: desk", "C04 data.depth.by"},
		{"depth: {", "fee_due: {", "C04 data.fee_due.by"},
		{"by: applicant", "by: parent", ""},
		{"by: office, ", "", "C70 data.protected"},
		{"by: office", "by: applicant", ""},
		{"online: true", "online: true\nneeds: [plan, depth, plot, protected, dug]", "C70 needs"},
	} {
		if got := lint(edited(t, well, tc[0], tc[1])); got != tc[2] {
			t.Errorf("%s: got %q, want %q", tc[1], got, tc[2])
		}
	}
}

func TestLintReportsTimeLimitsApplicantCouldChooseAndDocumentsApplicantCannotSee(t *testing.T) {
	const (
		ifUrgent  = "[{when: data.urgent, within: 1 day}, 30 days]"
		asPayment = "task: fee\n    within: 30 days"
	)
	for _, tc := range []struct {
		want  string
		edits []string
	}{
		{"", nil},
		{"C70 data.urgent", []string{"30 days", ifUrgent}},
		{"", []string{"30 days", ifUrgent, "by: [applicant, desk], needs", "by: desk, needs"}},
		{"C70 data.day", []string{"30 days", "until day"}},
		{"", []string{"30 days", "until day", "type: date", "type: date, by: applicant"}},
		{"C70 data.place", []string{"'dry' in classes", "'dry' in classes || data.place == 'other'"}},
		{"", []string{"30 days", "[{when: data.online, within: 1 day}, 30 days]"}},
		{"C70 open.needs", []string{`"fee_paid?"`, "fee_paid"}},
		{"C70 open.needs", []string{"title: Urgent", "by: office, title: Urgent"}},
		{"C70 states.wait.transitions.agree.needs", []string{"title: Agree", "title: Agree, needs: online"}},

		{"C71 states.check.transitions.offer", []string{"issues: terms", "issues: notice"}},
		{"", []string{"issues: terms", `issues: "terms?"`}},
		{"", []string{"issues: terms", "issues: result"}},
		{"", []string{"issues: terms", "issues: notice", "Agree, by: [applicant, desk]", "Hand over"}},

		{"", []string{"within: 30 days", asPayment, "Agree, by: [applicant,", "Paid, by: [program,"}},
		{"C48 states.wait.transitions.agree.by", []string{"within: 30 days", asPayment, "Agree, by: [", "Paid, by: [program, "}},
	} {
		if got := lint(edited(t, drilling, tc.edits...)); got != tc.want {
			t.Errorf("%q: got %q, want %q", tc.edits, got, tc.want)
		}
	}
}

func TestLintReportsApplicantValueThatSetsTimeLimitAcrossParentAndChildProcedures(t *testing.T) {
	const (
		ifUrgent = "[{when: has(data.urgent) && data.urgent, within: 1 day}, 5 days]"
		survey   = `language: 1
procedure: survey
version: 1
title: Survey
legal: {basis: [Water Act]}
roles: {desk: Desk}
data: {urgent: {type: boolean, title: Urgent}}
open: {title: Open, by: parent, needs: ["urgent?"], to: wait}
states:
  wait:
    owner: desk
    duty: Wait
    waits_for: applicant
    within: 5 days
    transitions:
      agree: {title: Agree, by: desk, needs: ["urgent?"], to: done}
  done: {title: Done, outcome: done}
`
	)
	parent := edited(t, drilling, "within: 30 days", "within: 30 days\n    opens: {part: {procedure: survey, LINK}}")
	passes := edited(t, parent, "LINK", "with: {urgent: urgent}")
	reads := edited(t, survey, "5 days", ifUrgent)

	returns := edited(t, parent, "LINK", "returns: {urgent: urgent}", "30 days", ifUrgent,
		"title: Urgent", "by: office, title: Urgent", "plan, urgent,", "plan,")
	asks := edited(t, survey, "by: desk", "by: [applicant, desk]")

	marked := func(file, by string) string { return edited(t, file, "title: Urgent", "by: "+by+", title: Urgent") }
	opensItself := edited(t, survey, "duty: Wait", "duty: Wait\n    opens: {again: {procedure: survey, with: {urgent: urgent}}}")

	for _, tc := range []struct {
		name, parent, child string
		isRefused           bool
	}{
		{"no limit reads it", passes, survey, false},
		{"the child's limit reads it", passes, reads, true},
		{"the child takes it only from its parent", passes, marked(reads, "parent"), true},
		{"the parent calls it the applicant's", marked(passes, "applicant"), reads, false},
		{"the child calls it the applicant's", passes, marked(reads, "applicant"), false},
		{"the child opens itself", passes, opensItself, false},
		{"the child's office gives it", returns, survey, false},
		{"the child's applicant gives it", returns, asks, true},
		{"the child keeps it for the office", returns, marked(asks, "office"), false},
	} {
		_, diags := procedure.Compile(Read([]byte(tc.parent)).Definition, func(string) *procedure.Definition {
			return Read([]byte(tc.child)).Definition
		})
		isC70 := func(f procedure.Diagnostic) bool { return f.Code == "C70" && f.Path == "data.urgent" }
		if slices.ContainsFunc(diags, isC70) != tc.isRefused {
			t.Errorf("%s: faults of Compile = %v; want C70 at data.urgent: %v", tc.name, diags, tc.isRefused)
		}
	}
}

func TestFeeFieldIsOptionalAtOpeningInShortFormProcedure(t *testing.T) {
	m := mustCompile(t, edited(t, well, "data:", "data:\n  fee_due: {type: money, title: Fee}"))
	if !slices.Contains(m.Open.Needs, procedure.Need{Name: "fee_due", Optional: true}) {
		t.Errorf("the opening needs %v", m.Open.Needs)
	}
}

func TestLintForUnissuedDocumentsExemptsTemplatesBuiltInDraftDocument(t *testing.T) {
	file := edited(t, well, "Check, decides: true}", `Check}
  pay: {waits_for: applicant, duty: Pay}
  sign: {owner: signer, duty: Sign, decides: true}`)
	if got := lint(file); got != "" {
		t.Errorf("lint with only the template's draft = %q; want no fault", got)
	}

	file = edited(t, file, "documents:", "documents:\n  bill: Bill", "duty: Check", "duty: Check, needs: [bill]")
	if got := lint(file); got != "C71 steps.check" {
		t.Errorf("lint with a bill = %q; want C71 steps.check", got)
	}
}

func TestRestOfTheTotalWithoutTotalIsNotSuggestedAsItsOwnRemedy(t *testing.T) {
	_, _, diags := Procedure("p.yaml", []byte(edited(t, drilling, "30 days", "rest of the total")), nil)
	got := formatDiagnostics(diags)
	if strings.Count(got, "rest of the total") != 2 || !strings.Contains(got, "has no total to share") { // once in each language
		t.Errorf("got %s, want one error that names the missing total", got)
	}
}
