package procedure

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/i18n"
)

// diagnosticCase is a change to the definition permit, with exactly the diagnostics that it must cause.
type diagnosticCase struct {
	name   string
	change func(d *Definition)
	want   string // "CODE path [args]" by line
}

func runDiagnostics(t *testing.T, cases []diagnosticCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			d := permit()
			c.change(d)
			m, diags := Compile(d, children)
			if diff := cmp.Diff(strings.TrimSpace(c.want), brief(diags)); diff != "" {
				t.Errorf("faults (-want +got):\n%s", diff)
			}
			if (m == nil) != hasErrors(diags) {
				t.Errorf("machine %v with faults %v", m != nil, diags)
			}
		})
	}
}

// brief lists diagnostics one per line, each as its code, the path of its key, and its arguments in brackets:
//
//	C22 open.when [yes] [urgent]    The error C22 at the key open.when, about the value yes and the field urgent.
//	C47W states.check [check]       A W marks a warning.
//
// [messages] says what each code means.
func brief(diags []Diagnostic) string {
	var lines []string
	for _, f := range diags {
		s := f.Code
		if f.Warning {
			s += "W"
		}
		s += " " + f.Path
		for _, a := range f.Args {
			if t, both := i18n.Parse(a); both {
				a = t.EN
			}
			s += " [" + a + "]"
		}
		lines = append(lines, s)
	}
	return strings.Join(lines, "\n")
}

func TestCompileReportsInvalidTopLevelKeys(t *testing.T) {
	runDiagnostics(t, []diagnosticCase{
		{"an empty definition lacks everything", func(d *Definition) { *d = Definition{} }, `
C04 language [language] [1]
C04 legal.basis [legal.basis] [a list of legal provisions]
C04 open [open] [an opening transition that has the key by, and either to or choose]
C04 procedure [procedure] [a name of at most 64 lower-case letters, digits and _ (- in procedure names)]
C04 roles [roles] [at least one role]
C04 states [states] [1 to 64 states]
C05 title
C04 version [version] [a whole number of at least 1]`},
		{"another language", func(d *Definition) { d.Language = 2 }, `C01 language [2]`},
		{
			"a procedure name in capitals",
			func(d *Definition) { d.Name = "House-Permit" },
			`C04 procedure [House-Permit] [a name of at most 64 lower-case letters, digits and _ (- in procedure names)]`,
		},
		{
			"a name that is too long",
			func(d *Definition) { d.Name = strings.Repeat("a", 65) },
			`C04 procedure [aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa] [a name of at most 64 lower-case letters, digits and _ (- in procedure names)]`,
		},
		{"version 0", func(d *Definition) { d.Version = 0 }, `C04 version [version] [a whole number of at least 1]`},
		{"a known level", func(d *Definition) { d.Level = "province" }, ``},
		{"an unknown level", func(d *Definition) { d.Level = "town" }, `C04 level [town] [commune, ministry, province]`},
		{"an enum without values", func(d *Definition) { d.Data[2].Values = nil }, `C04 data.proposal.values [values] [values in lower-case letters]`},
		{
			"values of something else",
			func(d *Definition) { d.Data[1].Values = []string{"a"} },
			`C04 data.floors.values [values] [values in lower-case letters]`,
		},
		{
			"a type that does not exist",
			func(d *Definition) { d.Data[1].Type = "number" },
			`C04 data.floors.type [number] [boolean, date, decimal, district, enum, instant, integer, money, personal_number, string]`,
		},
		{"a value twice", func(d *Definition) { d.Data[2].Values = []string{"grant", "refuse", "grant"} }, `C10 data.proposal.values.3`},
		{"a loop policy without words", func(d *Definition) { d.LoopPolicy.Refuse = i18n.Text{} }, `C30 loop_policy`},
		{"a loop policy with nothing to count", func(d *Definition) {
			d.transitionDef("sign", "send_back").SendsBack = false
		}, `C30 loop_policy`},
		{"65 states", func(d *Definition) {
			for i := range 54 {
				d.States = append(d.States, StateDef{Name: "x" + strings.Repeat("a", i), Title: t2("x"), Outcome: Done})
			}
		}, `C04 states [states] [1 to 64 states]`},
		{"a field without a title", func(d *Definition) { d.Data[1].Title = i18n.Text{} }, `C05 data.floors.title`},
	})
}

func TestCompileReportsInvalidNames(t *testing.T) {
	runDiagnostics(t, []diagnosticCase{
		{"a timer named as a state", func(d *Definition) { d.Timers[1].Name = "check" }, `C10 timers.check`},
		{"a field named as a document", func(d *Definition) { d.Data[6].Name = "drawings" }, `
C10 data.drawings
C03 open.needs.6 [area_note]
C03 states.consult.opens.fire.returns.area_note [area_note]`},
		{"a reserved field", func(d *Definition) { d.Documents[2].Name = "reason" }, `
C10 documents.reason
C03 states.draft.transitions.submit.needs.1 [draft_result]`},
		{"a key of every command", func(d *Definition) { d.Documents[2].Name = "unit" }, `
C10 documents.unit
C03 states.draft.transitions.submit.needs.1 [draft_result]`},
		{"a reserved role", func(d *Definition) { d.Roles = append(d.Roles, Named{"holder", t2("x")}) }, `C10 roles.holder`},
		{"a reserved event", func(d *Definition) { d.transitionDef("collect", "give_result").Event = "forward" }, `C10 states.collect.transitions.forward`},
		{"a notice to a child", func(d *Definition) { d.transitionDef("collect", "give_result").Event = "parent_ended" }, `C10 states.collect.transitions.parent_ended`},
		{"a reply to a parent", func(d *Definition) { d.transitionDef("collect", "give_result").Event = "child_told" }, `C10 states.collect.transitions.child_told`},
		{"a correction", func(d *Definition) { d.transitionDef("collect", "give_result").Event = "recompute" }, `C10 states.collect.transitions.recompute`},
		{"a reserved timer", func(d *Definition) { d.Timers[1].Name = "visit" }, `C10 timers.visit`},
		{"a child name used twice", func(d *Definition) {
			s := d.stateDef("consult")
			s.Opens = append(s.Opens, s.Opens[0])
		}, `C10 states.consult.opens.fire`},
		{"an event without a title", func(d *Definition) { d.transitionDef("sign", "sign").Title = i18n.Text{} }, `C05 states.sign.transitions.sign.title`},
		{"an event with two titles", func(d *Definition) {
			m := *d.transitionDef("draft", "submit")
			m.Choose, m.To = nil, "collect"
			s := d.stateDef("sign")
			s.Transitions = append(s.Transitions, m)
		}, `C05 states.sign.transitions.submit.title`},
		{"unknown names everywhere", func(d *Definition) {
			d.Open.To = "chek"
			d.Open.By = []string{"applicant", "onestop"}
			d.stateDef("check").Owner = "nobody"
			d.stateDef("check").ForwardTo = []string{"experts"}
			d.transitionDef("check", "request_supplement").Needs = needs("reason", "laks", "lacks")
			d.transitionDef("sign", "sign").NotBy = []string{"submitted"}
			d.transitionDef("check", "extend").Extends[0].Timer = "leagl"
			d.transitionDef("draft", "escalate").After.Timer = "leagl"
			d.Timers[0].PausedIn = []string{"supplements"}
			d.Everywhere[0].Except = []string{"colect"}
			d.stateDef("consult").Opens[0].At = "police"
			d.stateDef("consult").Opens[0].With[0].From = "aplication"
			d.stateDef("inspect").Within.Limits[0].Limit.Until = "inspected_on"
		}, `
C03 everywhere.withdraw.except [colect]
C03 open.by.2 [onestop]
C03 open.to [chek]
C03 states.check.forward_to [experts]
C03 states.check.owner [nobody]
C03 states.check.transitions.extend.extends.leagl [leagl]
C03 states.check.transitions.request_supplement.needs.2 [laks]
C03 states.consult.opens.fire.at [police]
C03 states.consult.opens.fire.with.question [aplication]
C03 states.draft.transitions.escalate.after [leagl]
C03 states.inspect.within [inspected_on]
C03 states.sign.transitions.sign.not_by [submitted]
C03 timers.legal.paused_in [supplements]`},
	})
}
