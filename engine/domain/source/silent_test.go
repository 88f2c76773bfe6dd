package source

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// surveyProcedure is a child procedure that can end with or without a value for damaged.
const surveyProcedure = `
language: 1
procedure: survey
version: 1
title: Survey
legal: {basis: [Storm Act]}
roles: {surveyor: Surveyor}
data:
  damaged: {type: boolean, title: Damaged}
  is_clear: {type: boolean, title: Clear, computed: "!data.damaged"}
  day: {type: date, title: Day}
open: {title: Ask, by: parent, to: look}
states:
  look:
    owner: surveyor
    duty: Assess
    within: 5 working days
    transitions:
      assess: {title: Assessed, needs: [damaged], to: done}
      nothing: {title: Nothing to see, to: unseen}
      recall: {title: Recall, by: parent, to: recalled}
  done: {title: Done, outcome: done}
  unseen: {title: Not seen, outcome: done}
  recalled: {title: Recalled, outcome: cancelled}
`

// stormClaim asks two offices for a survey, and has no fault.
const stormClaim = `
language: 1
procedure: claim
version: 1
title: Storm claim
legal: {basis: [Storm Act]}
roles: {clerk: Clerk, homes: Housing, roads: Roads}
data:
  kind: {type: enum, values: [house, road, both], title: Kind}
  size: {type: integer, title: Size}
  house: {type: boolean, title: House}
  road: {type: boolean, title: Road}
open: {title: Receive, by: clerk, needs: [kind, size, "road?"], to: wait}
states:
  wait:
    owner: clerk
    duty: Follow up
    waits_for: child
    within: 10 days
    opens:
      house: {procedure: survey, at: homes, returns: {house: damaged}}
      road: {procedure: survey, at: roads, returns: {road: damaged}}
    transitions:
      answered: {title: Answered, after: all children, choose: [{when: has(data.house), to: decide}, {to: done}]}
      silence: {title: No answer, after: expiry, to: decide}
  decide:
    owner: clerk
    duty: Decide
    within: 2 working days
    transitions:
      grant: {title: Grant, to: done}
  done: {title: Done, outcome: done}
`

func TestLinterWarnsOfFaultsThatWouldStaySilent(t *testing.T) {
	const oneField, silence, grant = "returns: {road:", "      silence:", "      grant:"
	shareField := []string{oneField, "returns: {house:"}
	only := func(house, road string) []string {
		return append(shareField, "at: homes,", "at: homes, when: "+house+",", "at: roads,", "at: roads, when: "+road+",")
	}
	askAgain := []string{grant, "      again: {title: Again, sends_back: true, to: wait}\n" + grant}
	added := func(transition string) []string { return []string{silence, "      " + transition + "\n" + silence} }
	warnAt := func(list string) []string { return []string{"10 days", "10 days\n    warn_at: " + list} }
	third := []string{
		"within: 2 working days", "within: 2 working days\n    opens: {late: {procedure: survey, returns: {road: damaged}}}",
		"title: Grant,", "title: Grant, after: all children,", "duty: Decide", "duty: Decide\n    waits_for: child",
	}

	for _, tt := range []struct {
		name    string
		changes []string // pairs of old and new text
		want    string   // the codes and paths, without the prefix "states.wait."
	}{
		{"no fault", nil, ""},

		{"two answers in one field", shareField, "C91 opens.road.returns.house"},
		{"requests that exclude each other", only("data.kind == 'house'", "data.kind == 'road'"), ""},
		{"requests that overlap", only("data.kind != 'road'", "data.kind != 'house'"), "C91 opens.road.returns.house"},
		{"ranges that touch", only("data.size < 10", "data.size >= 10"), ""},
		{"ranges that overlap", only("data.size < 12", "data.size > 10"), "C91 opens.road.returns.house"},
		{"a later request, while one may be open", third, "C91 opens.road.returns.road"},
		{"a later request, after all have ended", append(third, "after: expiry, to: decide", "after: expiry, to: done"), ""},
		{"a value typed during the wait", added("guess: {title: Guess, needs: [road]}"), "C91 opens.road.returns.road"},

		{"an answer outlives its request", askAgain, "C92 opens.house.returns.house"},
		{"the ending is tested", append(askAgain, "has(data.house)", "children.house.state == 'done' && has(data.house)"), ""},
		{
			"a value that is never recorded", []string{"{road: damaged}", "{road: day}", "boolean, title: Road", "date, title: Road"},
			"C93 opens.road.returns.road",
		},

		{"a value that is computed", []string{"{road: damaged}", "{road: is_clear}"}, ""},

		{"a reminder after the wait", added("nudge: {title: Nudge, after: every 11 days}"), "C94 transitions.nudge.after"},
		{"a reminder within the wait", added("nudge: {title: Nudge, after: every 9 days}"), ""},
		{"a warning before the start", warnAt("[9 days before, 10 days before]"), "C94 warn_at.2"},
		{"a warning after the case has left", warnAt("every day after"), "C94 warn_at"},

		{"two ways out at expiry", added("close: {title: Close, after: expiry, to: done}"), "C95 transitions.silence.after"},
		{
			"two ways out that exclude each other",
			append(added("close: {title: Close, after: expiry, when: data.size > 1, to: done}"),
				"No answer,", "No answer, when: data.size <= 1,"),
			"",
		},
	} {
		text := strings.NewReplacer(tt.changes...).Replace(stormClaim)
		m, _, diags := Procedure("claim.yaml", []byte(text), lookupIn(map[string][]byte{"survey": []byte(surveyProcedure)}))

		var got []string
		for _, diag := range diags {
			got = append(got, diag.Code+" "+strings.TrimPrefix(diag.Path, "states.wait."))
		}
		if m == nil || strings.Join(got, "; ") != tt.want {
			t.Errorf("%s: want a procedure that runs, and %q; got:\n%s", tt.name, tt.want, formatDiagnostics(diags))
		}
	}
}

func TestDistrictFileWarnsOfRequestThatWouldGoToAnotherUnit(t *testing.T) {
	const town = `
language: 1
district: town
calendar: weekdays
units:
  office: {title: Office, head: an, officers: {an: [clerk]}}
  homes: {title: Housing, head: binh, officers: {binh: [homes, surveyor]}}
  roads: {title: Roads, head: chi, officers: {chi: [roads, surveyor]}}
roles: {clerk: [office], homes: [homes], roads: [roads], surveyor: [UNITS]}
procedures: {claim: {}, survey: {}}
`
	files := map[string][]byte{"survey": []byte(surveyProcedure), "claim": []byte(stormClaim)}
	procedures := func(name string, _ int) (*procedure.Machine, *procedure.Definition) {
		m, def, _ := Procedure(name, files[name], lookupIn(files))
		return m, def
	}

	for units, want := range map[string]int{"homes, roads": 0, "homes": 1} {
		diags := District("town.yaml", []byte(strings.Replace(town, "UNITS", units, 1))).Check(procedures, nil)
		namesBoth := strings.Contains(formatDiagnostics(diags), "meant for the unit “roads”, but would go to “homes”")
		if len(diags) != want || diags.ErrorCount() > 0 || namesBoth != (want > 0) {
			t.Errorf("with surveyors in %s, want %d warnings; got:\n%s", units, want, formatDiagnostics(diags))
		}
	}
}

func TestRepeatsAreReadInBothLanguagesAndSurviveFormatting(t *testing.T) {
	with := func(warning, period string) string {
		return strings.NewReplacer(
			"      silence:", "      nudge: {title: Nudge, after: "+period+", at_most: 3, issues: notice}\n      silence:",
			"{procedure: survey, at: homes, returns: {house: damaged}}", "{at: homes, within: 5 days, warn_at: "+warning+"}",
			"{procedure: survey, at: roads, returns: {road: damaged}}", "{at: roads, within: 5 days}",
		).Replace(stormClaim)
	}

	english := with("every 3 working days after", "every 7 days")
	m, def, _ := Procedure("claim.yaml", []byte(english), nil)
	if m == nil {
		t.Fatal(lint(english))
	}
	if got := m.Request("house").Timers[0].WarnAt; len(got) != 1 || !got[0].Repeats {
		t.Errorf("the request's timer warns at %v, want only the repeating reminder", got)
	}

	_, schema := readSchema(t, "procedure.schema.json")
	for _, text := range []string{english, with("mỗi 3 ngày làm việc sau", "mỗi tuần"), string(Format(def))} {
		if mustCompile(t, text).RulesHash != m.RulesHash {
			t.Errorf("these rules differ from the English ones:\n%s", text)
		}
		if err := validate(t, schema, "claim.yaml", []byte(text)); err != nil {
			t.Errorf("the schema refuses:\n%s\n%v", text, err)
		}
	}
	if mustCompile(t, with("3 working days after", "every 7 days")).RulesHash == m.RulesHash {
		t.Error("a single reminder has the hash of a repeating one")
	}

	for _, tt := range []struct{ warning, period, code string }{
		{"every 3 days before", "every 7 days", "C04"},
		{"every 3 days", "every 7 days", "C04"},
		{"50%", "every 0 days", "C04"},
		{"50%", "every same day", "C04"},
		{"50%", "7 days", "C14"},
		{"50%", "every 7 days, to: done", "C90"},
	} {
		_, _, diags := Procedure("claim.yaml", []byte(with(tt.warning, tt.period)), nil)
		if !slices.ContainsFunc(diags, func(d Diagnostic) bool { return d.Code == tt.code && !d.Warning }) {
			t.Errorf("%+v gives:\n%s", tt, formatDiagnostics(diags))
		}
	}
}
