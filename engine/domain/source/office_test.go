package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/domain/procedure"
)

const extractFile = "../../../procedures/testdata/opinion/land-extract.yaml"

// extract compiles extractFile after replacing each text by the one that follows it.
func extract(t *testing.T, changes ...string) (*procedure.Machine, *procedure.Definition, Diagnostics) {
	t.Helper()
	text := string(readFile(t, extractFile))
	for change := range slices.Chunk(changes, 2) {
		if !strings.Contains(text, change[0]) {
			t.Fatalf("the file lacks %q", change[0])
		}
		text = strings.Replace(text, change[0], change[1], 1)
	}
	return Procedure(extractFile, []byte(text), nil)
}

// soundExtract is extract for a file that must have neither errors nor warnings.
func soundExtract(t *testing.T, changes ...string) *procedure.Machine {
	t.Helper()
	m, _, diags := extract(t, changes...)
	if len(diags) > 0 {
		t.Fatalf("faults of the procedure:\n%s\nwant none", formatDiagnostics(diags))
	}
	return m
}

// outlineOf returns a line for each state of a procedure.
func outlineOf(m *procedure.Machine) (lines []string) {
	for _, state := range m.States {
		if state.Final() {
			lines = append(lines, fmt.Sprintf("%s: %s", state.Name, state.Outcome))
			continue
		}

		parts := []string{state.Name + ": " + state.Owner}
		for _, guarded := range state.Within.Limits {
			parts = append(parts, guarded.Limit.String())
		}
		for _, transition := range state.Transitions {
			parts = append(parts, fmt.Sprintf("%s%s→%s", transition.Event, listOf(transition.Needs, formatNeed), transition.Branches[0].To))
		}
		lines = append(lines, strings.Join(parts, "; "))
	}
	return lines
}

func TestStateHandledByAnotherOfficeCompilesToOneChildRequest(t *testing.T) {
	m := soundExtract(t)
	state := m.State("at_ward")
	if state.WaitsFor != procedure.WaitsForAgency || state.Agency.EN != "Ward of the plot" || state.Works() {
		t.Errorf("the state waits for %q, %q", state.WaitsFor, state.Agency.EN)
	}

	request := state.Request()
	if request.Name != "at_ward" || !request.IsAtField || request.IsOpinion() || m.State("at_archive").Request().IsAtField {
		t.Errorf("the request is %+v", request)
	}

	// The other office cannot answer with a transition that stays in the state, belongs to a role, or is declared under
	// "everywhere". Those remain with the desk.
	want := "[surveyed refuse return_case] [{area area} {record record}] " +
		"[{application application} {area area} {holder_name holder_name} {place place} {record record}]"
	if got := fmt.Sprint(request.Answers, request.Returns, request.With); got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	// Passing a value to the office does not make a decision depend on it. Naming the office does.
	if m.Reads("area") || !m.Reads("place") {
		t.Errorf("it reads area: %t, place: %t", m.Reads("area"), m.Reads("place"))
	}
}

func TestExternalOfficeRoleNeedsAssignedUnitOnlyIfItMakesTransitionItself(t *testing.T) {
	for by, needsUnit := range map[string]bool{"desk": false, "[desk, archive]": true} {
		m, d, diags := extract(t, "by: desk, to: withdrawn", "by: "+by+", to: withdrawn")
		if m == nil {
			t.Fatalf("extract with by: %s gave no machine:\n%s", by, formatDiagnostics(diags))
		}

		isAtHome := indexOfNamed(d.HomeRoles(), "archive") >= 0
		if m.MayBeUnbound("archive") == needsUnit || isAtHome != needsUnit {
			t.Errorf("by %s: it may be unbound: %t; it is a home role: %t", by, m.MayBeUnbound("archive"), isAtHome)
		}
	}
}

func TestRunOfStepsAtAnotherOfficeGeneratesChildProcedure(t *testing.T) {
	m := soundExtract(t)
	const others = "recall→recalled; refuse[reason]→did_refuse; return_case[reason]→did_return_case"
	for name, want := range map[string][]string{
		"at_ward": {
			"approve: signer; 4 of 24 working hours; 4 of 12 working hours; approve→seal; " + others + "; send_back[reason]→measure",
			"did_refuse: refused",
			"did_return_case: transferred",
			"did_surveyed: done",
			"measure: officer@land; 20 of 24 working hours; 8 of 12 working hours; measure[record]→approve; " + others,
			"recalled: cancelled",
			// The step "seal" follows the decision, and needs the values that no earlier step has collected.
			"seal: clerk; rest of the total; recall→recalled; seal[area]→did_surveyed",
		},
		"at_archive": {
			"answer: officer; rest of the total; answer→did_answer; recall→recalled",
			"did_answer: done",
			"recalled: cancelled",
		},
	} {
		request := m.Request(name)
		if diff := cmp.Diff(want, outlineOf(request)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		if !request.IsSteps() || request.IsOpinion() || request.Version != 3 || len(request.Timers) != 1 {
			t.Errorf("%s is no run of steps of version 3 with one timer", request.Name)
		}
	}

	if got := procedure.AnswerOf("did_return_case") + "," + procedure.AnswerOf("recalled"); got != "return_case," {
		t.Errorf("the answers are %s", got)
	}
}

func TestRequestToAnotherOfficeNeverTakesItsTimeLimitFromNonDeadlineTimer(t *testing.T) {
	noLimit := []string{"within: 3 working days", "within: It is not counted"}
	const legal, warns = "  legal: {", "warn_at: 1 working day before"

	m := soundExtract(t, append(noLimit,
		warns, warns+", paused_in: [at_archive]",
		legal, "  appeal: {title: Appeal, basis: [Act], within: 2 days, deadline: false}\n"+legal)...)
	if got := m.Request("at_archive").Timers[0].Within.Text().EN; got != "20 working days" {
		t.Errorf("the office has %s, want the total", got)
	}

	_, _, diags := extract(t, append(noLimit, warns, "deadline: false")...)
	if got := formatDiagnostics(diags); !strings.Contains(got, "states.at_archive.within: C07") {
		t.Errorf("with a period as its only timer, the faults are:\n%s", got)
	}
}

func TestStepAtAnotherOfficeMayShareNameWithGeneratedStateOrTransition(t *testing.T) {
	for _, name := range []string{"agreed", "answer", "note", "recall", "recalled", "refuse", "send_back", "surveyed"} {
		m := soundExtract(t, "measure:", name+":")
		if request := m.Request("at_ward"); !request.IsSteps() || request.Open.Branches[0].To != name {
			t.Errorf("request with a step named %s = %q; want steps that begin with it", name, outlineOf(request))
		}
	}
}

// Cases are pinned to these procedures; see TestGeneratedOpinionRequestProceduresMatchGoldenFile.
func TestGeneratedProceduresForOtherOfficesAndAdviceMatchGoldenFile(t *testing.T) {
	m, d, _ := extract(t)
	got := fmt.Sprintf("# rules_hash %s\n# texts_hash %s\n", m.RulesHash, m.TextsHash)
	for _, name := range []string{"at_ward", "at_archive", procedure.AdvisoryRequest} {
		request := m.Request(name)
		got += fmt.Sprintf("---\n# rules_hash %s\n# texts_hash %s\n%s", request.RulesHash, request.TextsHash, Format(d.Request(name)))
	}
	golden(t, strings.TrimSuffix(extractFile, ".yaml")+".long", got)

	again, _, diags := Procedure(extractFile, Format(d), nil)
	if again == nil || again.RulesHash != m.RulesHash || again.TextsHash != m.TextsHash {
		t.Errorf("the formatted file is another procedure:\n%s%s", formatDiagnostics(diags), Format(d))
	}
	_, schema := readSchema(t, "procedure.schema.json")
	if err := validate(t, schema, extractFile, readFile(t, extractFile)); err != nil {
		t.Error(err)
	}
}

func TestGeneratedAdviceRequestTakesEveryFieldAndDocumentOfCaseAsOptionalInput(t *testing.T) {
	m := soundExtract(t, "application: Đơn", "opinion: Đơn", "[application,", "[opinion,")
	advisory := m.Request(procedure.AdvisoryRequest)
	if !advisory.IsAdvisory() || !advisory.IsOpinion() || advisory.Name != m.Advisory().Procedure {
		t.Fatalf("%s is no advisory opinion", advisory.Name)
	}
	if got, want := listOf(advisory.Open.Needs, formatNeed), `["area?", "holder_name?", "opinion?", "place?", "record?"]`; got != want {
		t.Errorf("it takes %s, want %s", got, want)
	}
	if got := advisory.State("asked").Transition("agree").Needs[0].Name; got == "opinion" {
		t.Error("its answer would replace a document of the case")
	}

	confidential := soundExtract(t, "version: 3", "version: 3\nconfidential: true")
	if confidential.Request(procedure.AdvisoryRequest) != nil || confidential.Advisory() != nil || advisory.Advisory() != nil {
		t.Error("a confidential case or a request can ask for advice")
	}
}

func TestEveryNonConfidentialShippedProcedureHasGeneratedAdviceRequest(t *testing.T) {
	files := shipped(t)
	for name, file := range files {
		m, _, _ := Procedure(name, file, lookupIn(files))
		if !m.Confidential && m.Request(procedure.AdvisoryRequest) == nil {
			t.Errorf("%s has none", name)
		}
	}
}

func TestEditingStepsAtAnotherOfficeChangesRulesHashUnlessOnlyStepWordingChanges(t *testing.T) {
	const surveyed = "      surveyed: {title: Đã đo | Surveyed, needs: [record, area], to: at_archive}\n"
	before := soundExtract(t)
	for _, c := range []struct {
		name    string
		changes []string
		isRule  bool
	}{
		{"the office", []string{"at: place", "at: archive"}, true},
		{"its title", []string{"Provincial archive", "State archive"}, true},
		{"the owner of a step", []string{"owner: signer", "owner: head"}, true},
		{"its time", []string{"4 working hours", "5 working hours"}, true},
		{"its needs", []string{"needs: [record],", "needs: [record, area],"}, true},
		{"the deciding step", []string{", decides: true", ""}, true},
		{"the first move", []string{surveyed, "", "      remind:", surveyed + "      remind:"}, true},
		{"the duty of a step", []string{"| Measure", "| Take the measures"}, false},
		{"its title", []string{"seal: {", "seal: {title: Stamp, "}, false},
	} {
		after := soundExtract(t, c.changes...)
		if changesRules := after.RulesHash != before.RulesHash; changesRules != c.isRule {
			t.Errorf("%s changes the rules: %t", c.name, changesRules)
		}
		if !c.isRule && after.TextsHash == before.TextsHash {
			t.Errorf("%s does not change the texts", c.name)
		}
		// A request is pinned to its rules, so a correction of the texts must not change them.
		if !c.isRule && after.Request("at_ward").RulesHash != before.Request("at_ward").RulesHash {
			t.Errorf("%s changes the rules of the request", c.name)
		}
	}
}

func TestWithStatesRenamedRenamesChildRequestInCopyAndLeavesOriginalUnchanged(t *testing.T) {
	m := soundExtract(t)
	renamed := m.WithStatesRenamed(func(name string) string { return strings.Replace(name, "at_ward", "survey", 1) })
	if got := renamed.State("survey").Request().Name + " " + m.State("at_ward").Request().Name; got != "survey at_ward" {
		t.Errorf("the requests of the copy and of the original are %s", got)
	}
}

func TestInvalidStateAtAnotherOfficeIsReported(t *testing.T) {
	const (
		ward    = "states.at_ward"
		returns = "needs: [reason], sends_back: true, to: prepare"
		fourth  = "within: 4 working hours"
	)
	opens := func(opinion string) []string {
		return []string{
			"{send: {title: Gửi | Send, to: at_ward}}",
			"{send: {title: Gửi | Send, to: at_ward}, heard: {title: Heard, after: all children, to: at_ward}}\n    opens: {" + opinion + "}",
		}
	}
	for _, c := range []struct {
		name    string
		changes []string
		want    string
	}{
		{"an undeclared office", []string{"at: place", "at: plaice"}, "C03 role " + ward + ".at"},
		{"a field of another type", []string{"at: place", "at: area"}, "C04 invalid " + ward + ".at"},
		{"a district that may be unknown", []string{"holder_name, place]", `holder_name, "place?"]`}, "C21  " + ward + ".at"},
		{"a personal district", []string{"type: district", "type: district, personal: true"}, "C04 invalid data.place.personal"},
		{"a wait", []string{"at: place", "at: place\n    waits_for: date"}, "C04 invalid " + ward + ".at"},
		{"steps without an office", []string{"    at: place\n", ""}, "C04 invalid " + ward + ".steps"},
		{"a final state", []string{"outcome: done", "outcome: done, at: archive"}, "C06 final states.done"},
		{"a pause", []string{
			"warn_at: 1 working day before", "warn_at: 1 working day before, paused_in: [at_archive]",
			"within: 3 working days", "within: It is not counted",
		}, ""},
		{"no move for the office", []string{"answer: {", "answer: {by: desk, "}, "C34 no answer states.at_archive.transitions"},
		{"a move with when", []string{returns, "when: has(data.area), " + returns}, "C34 refusable " + ward + ".transitions.return_case"},
		{"a move with at_most", []string{returns, "at_most: 2, " + returns}, "C34 refusable " + ward + ".transitions.return_case"},
		{
			"a move that refuses",
			[]string{"true, to: prepare", "true, choose: [{when: has(data.area), refuse: Too late}, {to: prepare}]"},
			"C34 refusable " + ward + ".transitions.return_case",
		},
		{"a move that asks the applicant", []string{"[reason], sends_back", "[reason, lacks], sends_back"}, "C34 asks " + ward + ".transitions.return_case"},
		{"a guard on a move of the desk", []string{"by: desk, to: withdrawn", "by: desk, when: has(data.area), to: withdrawn"}, ""},
		{"an unmarked return", []string{"sends_back: true, ", ""}, "C28  " + ward + ".transitions.return_case"},
		{"an unknown owner", []string{"owner: signer", "owner: mayor"}, "C03 role " + ward + ".steps.approve.owner"},
		{"an unknown need", []string{"needs: [record],", "needs: [map],"}, "C03 need " + ward + ".steps.measure.needs"},
		{"no duty", []string{", duty: Đóng dấu | Seal", ""}, "C04 missing " + ward + ".steps.seal.duty"},
		{"the name of an end", []string{"seal:", "did_seal:"}, "C10 reserved " + ward + ".steps.did_seal"},
		{"a step until a date", []string{fourth, "within: until area"}, "C04 invalid " + ward + ".steps.approve.within"},
		{"other conditions", []string{fourth, "within: [{when: data.place == 'other', within: 1 day}, 2 days]"}, "C04 invalid " + ward + ".steps.approve.within"},
		{"a condition on the history", []string{"'remote' in classes", "visits.prepare > 1"}, "C04 invalid " + ward + ".steps.measure.within.1.when"},
		{"a condition on a value", []string{"'remote' in classes", "data.place == 'other'"}, ""},
		{"an opinion of its name", opens("at_ward: {at: archive, within: 2 days}"), "C10  " + ward + ".at"},
		{"an opinion at a district", opens("ward: {at: place, within: 2 days}"), ""},
		{
			"an opinion whose limit may be unknown",
			opens("old: {at: archive, within: [{when: data.area > 9, within: 1 day}, 2 days]}"),
			"C21 limit states.prepare.opens.old.within.1.when",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, _, diags := extract(t, c.changes...)
			var got []string
			for _, f := range diags {
				if !f.Warning {
					got = append(got, f.Code+" "+f.Cause+" "+f.Path)
				}
			}
			if strings.Join(got, "\n") != c.want {
				t.Errorf("got %q, want %q:\n%s", got, c.want, formatDiagnostics(diags))
			}
		})
	}
}
