package procedure

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// licence is the smallest procedure that tests build on. A case goes from the state check to sign by the transition
// pass, and on to granted by grant. Each state allows 2 days, and the timer "legal" allows 10.
type licence struct {
	*Definition
	check, sign, granted *StateDef
	pass, grant          *TransitionDef
	legal                *TimerDef

	others map[string]*Definition // the rest of the catalogue
	read   []Diagnostic           // what the parser has reported
}

// someText serves wherever the wording does not matter.
var someText = i18n.Verbatim("Text")

func newLicence() *licence {
	l := &licence{others: map[string]*Definition{"consultation": consultation()}}
	l.Definition = &Definition{
		Language: 1, Name: "licence", Version: 1, Title: someText, Legal: Legal{Basis: []string{"Bylaw 1"}},
		Roles:     []Named{{"desk", i18n.Verbatim("Desk")}, {"police", i18n.Verbatim("Police")}},
		Documents: []Document{{Name: "form", Title: someText}, {Name: "plan", Title: someText}},
		Timers:    []TimerDef{{Name: "legal", Title: someText, Basis: []string{"Bylaw 2"}, Within: within("10 days")}},
		Open:      &TransitionDef{Title: someText, By: []string{"desk"}, Needs: needs("form"), To: "check"},
		States:    make([]StateDef, 0, 64), // so that adding a state moves none
	}
	l.declare("urgent", Boolean)
	l.declare("large", Boolean)
	l.declare("day", Date)
	l.declare("place", District)
	l.declare("note", String)
	l.check, l.sign, l.granted = l.work("check", ""), l.work("sign", ""), l.end("granted", Done)
	l.pass, l.grant, l.legal = l.on(l.check, "pass", "sign"), l.on(l.sign, "grant", "granted"), &l.Timers[0]
	return l
}

// declare adds a field.
func (l *licence) declare(name string, fieldType Type) *Field {
	l.Data = append(l.Data, Field{Name: name, Title: i18n.Verbatim(name), Type: fieldType})
	return l.field(name)
}

// work adds a state of 2 days at the desk. Unless next is "", the transition leave_NAME leads there.
func (l *licence) work(name, next string) *StateDef {
	l.States = append(l.States, StateDef{
		Name: name, Owner: "desk", Duty: i18n.Verbatim(name), Within: within("2 days"),
		Transitions: make([]TransitionDef, 0, 32), // so that adding a transition moves none
	})
	if next != "" {
		l.on(l.State(name), "leave_"+name, next)
	}
	return l.State(name)
}

// wait makes pass lead to a new state "wait", which waits for the applicant and then leads to next.
func (l *licence) wait(next string) *StateDef {
	state := l.work("wait", next)
	state.WaitsFor, l.pass.To = WaitsForApplicant, "wait"
	return state
}

// end adds a final state.
func (l *licence) end(name string, outcome Outcome) *StateDef {
	l.States = append(l.States, StateDef{Name: name, Title: someText, Outcome: outcome})
	return l.State(name)
}

// on adds a transition to state. If to is "", the case stays there.
func (l *licence) on(state *StateDef, event, to string) *TransitionDef {
	transition := TransitionDef{Event: event, To: to}
	if !l.hasEvent(event) {
		transition.Title = i18n.Verbatim(event)
	}
	state.Transitions = append(state.Transitions, transition)
	return &state.Transitions[len(state.Transitions)-1]
}

// everywhere adds a transition that all open states share.
func (l *licence) everywhere(event, to string, by ...string) {
	l.Everywhere = append(l.Everywhere, TransitionDef{Event: event, Title: someText, To: to, By: by})
}

// branch makes transition choose first if the field "large" is given, and otherwise lead where it did before.
func (l *licence) branch(transition *TransitionDef, first BranchDef) {
	if first.When == "" {
		first.When = "has(data.large)"
	}
	transition.Choose, transition.To = []BranchDef{first, {To: transition.To}}, ""
}

// opinion makes state ask the police for an opinion, in the child case "view".
func (l *licence) opinion(state *StateDef) *ChildDef {
	state.Opens = append(state.Opens, ChildDef{Name: "view", At: "police", Within: within("1 day")})
	return &state.Opens[len(state.Opens)-1]
}

// consult makes state open a case of the procedure consultation, as the child case "view".
func (l *licence) consult(state *StateDef) *ChildDef {
	child := l.opinion(state)
	*child = ChildDef{Name: "view", Procedure: "consultation", With: []Pair{{To: "question", From: "form"}}}
	return child
}

// awaitChildren adds the transition that a state with child cases needs: it leads to next when they have all ended.
func (l *licence) awaitChildren(state *StateDef, next string) {
	l.on(state, "answered", next).After = &Trigger{Kind: TriggerAllChildren}
}

// delegate hands the work of check to the police, in the named steps. It returns the first of them.
func (l *licence) delegate(steps ...string) *OfficeStepDef {
	l.check.At = "police"
	for _, name := range steps {
		l.check.Steps = append(l.check.Steps, OfficeStepDef{Name: name, Duty: someText, Within: within("1 day")})
	}
	return &l.check.Steps[0]
}

// unreadable records that the parser could not read the value at path.
func (l *licence) unreadable(path string) {
	l.read = append(l.read, Diagnostic{Code: "C04", Path: path})
}

func (l *licence) compile() (*Machine, []Diagnostic) {
	return Compile(l.Definition, func(name string) *Definition { return l.others[name] }, l.read...)
}

// machine compiles the procedure, which must have no errors.
func (l *licence) machine() *Machine {
	m, diags := l.compile()
	if m == nil {
		panic("the licence does not compile:\n" + brief(diags))
	}
	return m
}

// eitherLimit allows the first limit if guard is true, and otherwise the second.
func eitherLimit(guard, first, second string) BudgetDef {
	return BudgetDef{Limits: []LimitDef{{When: guard, Limit: lim(first)}, {Limit: lim(second)}}}
}

// shorterIfGiven allows 5 days if the field is given, and otherwise 10.
func shorterIfGiven(field string) BudgetDef {
	return eitherLimit("has(data."+field+")", "5 days", "10 days")
}

func onlyLimit(limit sla.Limit) BudgetDef { return BudgetDef{Limits: []LimitDef{{Limit: limit}}} }

// untilDay ends on the date in the licence's field "day".
var untilDay = sla.Limit{Until: "day"}

// licenceCase is a change to a new licence, or nil for none, with what must then be observed.
type licenceCase struct {
	name   string
	change func(l *licence)
	want   any
}

// runLicence compares what observe returns with each case's want, both as [fmt.Sprint] prints them.
func runLicence(t *testing.T, observe func(*licence) any, cases []licenceCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			l := newLicence()
			if c.change != nil {
				c.change(l)
			}
			if got, want := fmt.Sprint(observe(l)), fmt.Sprint(c.want); got != want {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
		})
	}
}

// reported observes the diagnostics that have one of the given codes, and the errors C03, C04 and C06, which keep
// later checks from running. They are written as by [brief], but without the arguments of C04. If a code has several
// causes, the cause precedes the path, as "role" does in "C03 role states.sign.owner [nobody]". [messages] explains the
// codes.
func reported(codes ...string) func(*licence) any {
	return func(l *licence) any {
		_, diags := l.compile()
		diags = slices.DeleteFunc(diags, func(d Diagnostic) bool {
			return !slices.Contains(codes, d.Code) && !slices.Contains([]string{"C03", "C04", "C06"}, d.Code)
		})
		for i := range diags {
			diags[i].Path = strings.TrimSpace(diags[i].Cause + " " + diags[i].Path)
			if diags[i].Code == "C04" {
				diags[i].Args = nil
			}
		}
		return brief(diags)
	}
}
