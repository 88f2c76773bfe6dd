package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestApplicantIsOfferedOnlyATransitionOfTheirOwnThatTakesJustTheRequestedDocuments(t *testing.T) {
	const bring = `by: [applicant, desk], needs: ["plan?", "deed?"]}`
	const supplied = `Supplied, by: [applicant, desk], to: work}`
	suppliedTakesPlan := strings.Replace(supplied, "to:", `needs: ["plan?"], to:`, 1)

	for _, tt := range []struct{ name, bring, supplied, want string }{
		{"one transition takes the plan", bring, supplied, "bring"},
		{"one that stays is preferred", bring, suppliedTakesPlan, "bring"},
		{"only the desk may bring the plan", `by: desk, needs: ["plan?", "deed?"]}`, supplied, ""},
		{"the other transition is the applicant's", `by: desk, needs: ["plan?", "deed?"]}`, suppliedTakesPlan, "supplied"},
		{"the plan is required", `by: [applicant, desk], needs: [plan, "deed?"]}`, supplied, "bring"},
		{"the deed is required too", `by: [applicant, desk], needs: ["plan?", deed]}`, supplied, ""},
	} {
		o := newDesk(t, bring, tt.bring, supplied, tt.supplied)
		o.play("02 09:00", "open")
		if trans := SupplyTransition(o.m, o.c); trans != nil {
			t.Errorf("%s: %s is offered before anything is requested", tt.name, trans.Event)
		}

		o.play("02 10:00", "ask reason=x lacks=plan")
		var got string
		if trans := SupplyTransition(o.m, o.c); trans != nil {
			got = trans.Event
		}
		if got != tt.want {
			t.Errorf("%s: SupplyTransition() = %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestApplicantIsNotOfferedToSupplyDocumentsWhileSuspendedOrWithAUsedUpTransition(t *testing.T) {
	o := newDesk(t, `needs: ["plan?", "deed?"]}`, `at_most: 1, needs: ["plan?", "deed?"]}`)
	o.play("02 09:00", "open", "ask reason=x lacks=plan")
	suspended := o.c.Clone()
	suspended.Suspension.Event = "suspend"
	if trans := SupplyTransition(o.m, suspended); trans != nil {
		t.Errorf("%s is offered in a suspended case", trans.Event)
	}

	o.play("02 10:00", "bring deed")
	if trans := SupplyTransition(o.m, o.c); trans != nil {
		t.Errorf("%s is offered, although it is allowed only once", trans.Event)
	}
}

// supplementWait returns the env for a command of the applicant in a kiosk case that waits for the given documents.
func supplementWait(t *testing.T, lacks ...string) *env {
	t.Helper()
	c := &casefile.Case{Seq: 2, State: "supplement", Wait: procedure.WaitsForApplicant, Lacks: lacks}
	return &env{m: machine(t, kiosk), c: c, cmd: &Command{Actor: journal.Applicant}}
}

// supplementAction returns a transition that requires the given inputs, and leads to the named state, or stays if that
// is "".
func supplementAction(to string, needs ...string) *procedure.Transition {
	return &procedure.Transition{Needs: withRequired(nil, needs...), Branches: []procedure.Branch{{To: to}}}
}

func TestExtraDocumentsMustBeNumberedInSequenceRequestedAndDescribed(t *testing.T) {
	second, third := journal.ExtraDocumentName(2), journal.ExtraDocumentName(3)
	described := func(name string) journal.Document { return journal.Document{Name: name, Commitment: committed(name)} }
	for _, tt := range []struct {
		name      string
		extras    []journal.Document
		lacks     []string
		isRefused bool
	}{
		{"in sequence", []journal.Document{described(second), described(third)}, []string{second, third}, false},
		{"a number is skipped", []journal.Document{described(third)}, []string{third}, true},
		{"it is not requested", []journal.Document{described(second)}, []string{"plan"}, true},
		{"it has no description", []journal.Document{{Name: second}}, []string{second}, true},
	} {
		d := supplementWait(t)
		d.c.ExtraDocuments = 1
		d.cmd = &Command{Actor: "han", ExtraDocuments: tt.extras, Lacks: tt.lacks}
		if err := d.copyExtraDocuments(&journal.Entry{}); isRefusal(err) != tt.isRefused {
			t.Errorf("%s: got %v, want a refusal = %v", tt.name, err, tt.isRefused)
		}
	}
}

func TestExtraDocumentsAreTakenDuringTheWaitByAnActionThatTakesDocumentsAndKeepsTheCaseOpen(t *testing.T) {
	const waits = procedure.WaitsForApplicant
	for _, tt := range []struct {
		name   string
		extras int
		wait   procedure.WaitsFor
		trans  *procedure.Transition
		want   bool
	}{
		{"it stays in the wait", 1, waits, supplementAction("", "plan"), true},
		{"it continues the case", 1, waits, supplementAction("check", "plan"), true},
		{"it ends the case", 1, waits, supplementAction("withdrawn", "plan"), false},
		{"it takes no document", 1, waits, supplementAction("", "area"), false},
		{"it has no branch", 1, waits, &procedure.Transition{}, false},
		{"none was requested", 0, waits, supplementAction("", "plan"), false},
		{"the case does not wait", 1, "", supplementAction("", "plan"), false},
	} {
		d := supplementWait(t)
		d.c.ExtraDocuments, d.c.Wait = tt.extras, tt.wait
		if got := takesExtraDocuments(d.m, d.c, tt.trans); got != tt.want {
			t.Errorf("%s: extra documents are taken = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestApplicantWhoOwesAnExtraDocumentNeedNotBringAgainWhatWasNotRequested(t *testing.T) {
	d := supplementWait(t, journal.ExtraDocumentName(1), "plan")
	d.c.ExtraDocuments = 1
	d.c.Documents = []journal.Document{{Name: "form"}, {Name: "plan"}}
	for document, want := range map[string]bool{"form": true, "plan": false, "lease": false} {
		if err := d.checkRequired([]procedure.Need{{Name: document}}); (err == nil) != want {
			t.Errorf("omitting the %s gives %v, want it to be allowed = %v", document, err, want)
		}
	}
	if !takesJustWhatIsLacking(d.m, d.c, supplementAction("check", "form", "plan")) {
		t.Error("an action that also requires the form, which the case has, cannot be used to supply the documents")
	}
}

func TestApplicantIsNotOfferedAWithdrawalAsAWayToSupplyDocuments(t *testing.T) {
	m := machine(t, strings.NewReplacer(
		"Bring, by: [applicant, desk]", "Bring, by: desk", "Supplied, by: [applicant, desk]", "Supplied, by: desk",
	).Replace(kiosk))
	if trans := SupplyTransition(m, supplementWait(t, "plan").c); trans != nil {
		t.Errorf("%s is offered, although it can only end the case", trans.Event)
	}
}
