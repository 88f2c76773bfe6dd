package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// formInput opens a permit, and returns a function that gives the part of a command that one action's form gets.
func formInput(t *testing.T) (*world, func(event string, cmd *Command) *Command) {
	w := newWorld(t, "permit")
	w.do(t, "2026-03-02 09:00", "applicant open application owner_name=An floors=3 unit=north")
	builder := formBuilder{m: w.m, c: w.c}
	return w, func(event string, cmd *Command) *Command {
		return builder.commandFor(&Option{Event: event, Transition: w.m.State("check").Transition(event)}, cmd)
	}
}

func TestFormReportsErrorsAboutOtherInputsOnlyIfItIsTheOnlyForm(t *testing.T) {
	_, inputOf := formInput(t)
	for _, tt := range []struct {
		name, event, key string
		problem          casefile.Problem
		want             bool
	}{
		{"its own field, among many forms", "", "inspect_on", casefile.Missing, true},
		{"another action's field, among many forms", "", "finding", casefile.Missing, false},
		{"another action's field, as the only form", "plan", "finding", casefile.Missing, true},
		{"another action's document, as the only form", "plan", "drawings", casefile.Missing, false},
		{"an input that is merely unwanted", "plan", "inspect_on", casefile.NotAccepted, false},
	} {
		cmd := &Command{Event: tt.event, FieldErrors: []casefile.FieldError{{Key: tt.key, Problem: tt.problem}}}
		if got := len(inputOf("plan", cmd).FieldErrors) > 0; got != tt.want {
			t.Errorf("%s: the form reports the error = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestFormOfATransitionGetsTheNamedOfficerOnlyIfTheCommandNamesTheTransition(t *testing.T) {
	_, inputOf := formInput(t)
	for _, tt := range []struct{ form, event, want string }{
		{"checked", "checked", "le"},
		{"checked", "", ""},
		{journal.EventAssign, "", "le"},
	} {
		if got := inputOf(tt.form, &Command{Event: tt.event, Officer: "le"}).Officer; got != tt.want {
			t.Errorf("with the event %q, the form %s gets the officer %q, want %q", tt.event, tt.form, got, tt.want)
		}
	}
}

func TestFormGetsOnlyItsOwnInputsAndThoseWithUnknownNames(t *testing.T) {
	w, inputOf := formInput(t)
	cmd := w.cmd("han any reason=x inspect_on=2026-03-04 unknown=1 drawings lacks=drawings add.legal=1_working_day")
	cmd.Event = ""
	cmd.Documents = append(cmd.Documents, journal.Document{Name: "stray"})
	cmd.ExtraDocuments = []journal.Document{{Name: journal.ExtraDocumentName(1)}}

	for form, want := range map[string]string{
		"checked":          "unknown stray",
		"plan":             "inspect_on unknown stray",
		"request":          "reason unknown stray lacks extra",
		"extend":           "reason unknown stray amount",
		journal.EventErase: "unknown drawings stray",
	} {
		in := inputOf(form, cmd)
		var names []string
		for _, input := range in.Inputs {
			names = append(names, input.Name)
		}
		for _, doc := range in.Documents {
			names = append(names, doc.Name)
		}
		names = slices.Concat(names, slices.Repeat([]string{"lacks"}, len(in.Lacks)),
			slices.Repeat([]string{"extra"}, len(in.ExtraDocuments)), slices.Repeat([]string{"amount"}, len(in.Amounts)))
		if got := strings.Join(names, " "); got != want || in.Event != form {
			t.Errorf("the form %s gets %q for the event %s, want %q", form, got, in.Event, want)
		}
	}
}

func TestDryRunOfAFormLeavesOutWhatItsFieldsDoNotAskFor(t *testing.T) {
	option := &Option{Fields: []Field{{Name: "fire", kind: childUnitField, Filled: true}}}
	got := trimToForm(option, &Command{
		Inputs: []journal.Input{{Name: "fire"}}, Units: []ChildUnit{{"fire", "north"}, {"water", "south"}},
		Lacks: []string{"plan"}, ExtraDocuments: []journal.Document{{Name: journal.ExtraDocumentName(1)}},
	})
	others := len(got.Inputs) + len(got.Lacks) + len(got.ExtraDocuments)
	if others > 0 || !slices.Equal(got.Units, []ChildUnit{{"fire", "north"}}) {
		t.Errorf("the dry run gets %+v, want only the unit for fire", got)
	}
}

func TestFormKeepsAnExtraDocumentThatItsTransitionNeeds(t *testing.T) {
	w, _ := formInput(t)
	w.c.ExtraDocuments = 1
	extra := journal.ExtraDocumentName(1)
	option := &Option{Transition: &procedure.Transition{Needs: []procedure.Need{{Name: extra}}}}
	builder := formBuilder{m: w.m, c: w.c}
	got := builder.commandFor(option, &Command{Documents: []journal.Document{{Name: extra}}})
	if len(got.Documents) != 1 {
		t.Errorf("the form gets the documents %+v, want %s", got.Documents, extra)
	}
}
