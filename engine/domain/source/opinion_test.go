package source

import (
	"fmt"
	"strings"
	"testing"
)

const stallFile = "../../../procedures/testdata/opinion/market-stall.yaml"

// Open cases refer to the procedure that is derived from this template, and no store keeps a copy of it. A change to
// the golden file would make those cases unreadable. Never update the file; give the new template a new number.
func TestGeneratedOpinionRequestProceduresMatchGoldenFile(t *testing.T) {
	b := readFile(t, stallFile)
	m, d, diags := Procedure(stallFile, b, nil)
	if len(diags) > 0 { // a warning about a derived procedure would be among them
		t.Fatalf("faults of %s:\n%s\nwant none", stallFile, formatDiagnostics(diags))
	}
	got := fmt.Sprintf("# rules_hash %s\n# texts_hash %s\n", m.RulesHash, m.TextsHash)
	for _, child := range m.State("consult").Opens {
		opinion := m.Request(child.Name)
		if m.IsOpinion() || !child.IsOpinion() || !opinion.IsOpinion() || opinion.Name != child.Procedure {
			t.Errorf("%s: the child opens %s", opinion.Name, child.Procedure)
		}
		got += fmt.Sprintf("---\n# rules_hash %s\n# texts_hash %s\n%s", opinion.RulesHash, opinion.TextsHash, Format(d.Request(child.Name)))
	}
	golden(t, strings.TrimSuffix(stallFile, ".yaml")+".long", got)

	again, _, diags := Procedure(stallFile, Format(d), nil)
	if again == nil || again.RulesHash != m.RulesHash {
		t.Errorf("the formatted file is another procedure:\n%s%s", formatDiagnostics(diags), Format(d))
	}
	_, schema := readSchema(t, "procedure.schema.json")
	if err := validate(t, schema, stallFile, b); err != nil {
		t.Error(err)
	}
}

func TestInvalidDeclarationOfOpinionRequestToAnotherOfficeGivesDiagnostic(t *testing.T) {
	const (
		road = "{at: head@roads, within: 1 month}"
		path = "states.consult.opens.main_road"
	)
	askedAgain := func(declaration string) [2]string {
		return [2]string{"{to: granted}]}\n", `{to: confirm}]}
  confirm:
    national_status: 4
    owner: desk
    duty: Hỏi lại | Ask again
    waits_for: child
    within: 2 months
    opens: {main_road: ` + declaration + `}
    transitions: {answered: {after: all children, to: granted}}
`}
	}
	for _, c := range []struct {
		name   string
		change [2]string
		want   string
	}{
		{"no limit", [2]string{road, "{at: head@roads}"}, "C34 incomplete " + path},
		{"no role", [2]string{road, "{within: 1 month}"}, "C34 incomplete " + path},
		{"an unknown role", [2]string{road, "{at: roads, within: 1 month}"}, "C03 role " + path + ".at"},
		{"an unreadable limit", [2]string{"1 month}", "soon}"}, "C04 invalid " + path + ".within"},
		{"a limit until a field that is no date", [2]string{"1 month}", "until goods}"}, "C04 invalid " + path + ".within"},
		{"a list of limits", [2]string{"1 month}", "[{when: data.goods == 'fuel', within: 2 days}, 1 month]}"}, ""},
		{"a list without a default", [2]string{"1 month}", "[{when: data.goods == 'fuel', within: 2 days}]}"}, "C15  " + path + ".within"},
		{"a reason for a limit", [2]string{"1 month}", "As soon as possible}"}, "C04 invalid " + path + ".within"},
		{"a limit beside a procedure", [2]string{"1 month}", "1 month, procedure: survey}"}, "C34 written " + path},
		{"silence beside a procedure", [2]string{"within: 1 month}", "silence: agrees, procedure: survey}"}, "C34 written " + path},
		{"returned values", [2]string{"1 month}", "1 month, returns: {goods: goods}}"}, "C34 opinion " + path + ".returns"},
		{"silence that objects", [2]string{"1 month}", "1 month, silence: objects}"}, "C04 invalid " + path + ".silence"},
		{"passing the answer", [2]string{"1 month}", "1 month, with: {opinion: application}}"}, "C10 reserved " + path + ".with.opinion"},
		{"passing nothing", [2]string{"1 month}", "1 month, with: {urgent: true}}"}, "C03 need " + path + ".with.urgent"},
		{"an end that it lacks", [2]string{"fire.state == 'objected'", "main_road.state == 'silent'"}, "C22  states.consult.transitions.answered.choose.1.when"},
		{"a written procedure with a derived name", [2]string{"procedure: market-stall", "procedure: market--stall"}, "C10 derived procedure"},
		{"a written child with a derived name", [2]string{road, "{procedure: road--survey}"}, "C34 missing " + path},
		{"asked again alike", askedAgain("{at: head@roads, within: 1 month, when: data.goods == 'food'}"), ""},
		{"asked again with another limit", askedAgain("{at: head@roads, within: 5 days}"), "C34 differs states.confirm.opens.main_road"},
		{"asked again with silence", askedAgain("{at: head@roads, within: 1 month, silence: agrees}"), "C34 differs states.confirm.opens.main_road"},
		{"its name given to a written child", askedAgain("{procedure: survey}"), "C10  states.confirm.opens.main_road"},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := strings.Replace(string(readFile(t, stallFile)), c.change[0], c.change[1], 1)
			children := map[string][]byte{"survey": []byte(survey), "road--survey": []byte(strings.Replace(survey, "survey", "road--survey", 1))}
			_, _, diags := Procedure(stallFile, []byte(text), lookupIn(children))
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

const survey = `language: 1
procedure: survey
version: 1
title: Survey
legal: {basis: [Rules]}
confidential: true
roles: {surveyor: Surveyor}
open: {title: Ask, by: parent, to: work}
states:
  work: {owner: surveyor, duty: Survey, within: 1 day, transitions: {finish: {title: Finish, to: done}}}
  done: {title: Done, outcome: done}
`
