package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestDeskThatTookInAnotherDistrictsCaseMayOnlyReceiveItAndServeTheApplicant(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han request reason=x lacks=drawings")
	inProvince := district
	inProvince.Province = "province"
	w.org = timeline(t, inProvince)

	for name, tt := range map[string]struct {
		edit func(*decider)
		want bool
	}{
		"the case waits for the applicant": {func(*decider) {}, true},
		"the applicant has supplied":       {func(d *decider) { d.c.Supplied = true }, false},
		"an officer has claimed the case":  {func(d *decider) { d.c.Assignee.Officer = "duc" }, false},
		"the case was taken in at home":    {func(d *decider) { d.c.Fold.Actions[0].Person = "duc" }, false},
		"the district has no province":     {func(d *decider) { d.view = timeline(t, district).Latest() }, false},
		"a confidential procedure": {
			func(d *decider) { d.m, d.c = machine(t, complaint), new(casefile.Case) }, false,
		},
	} {
		d := w.commandDecider("02 11:00", "hill:an supplied")
		d.c.Fold.Actions = []casefile.Action{{Event: journal.EventOpen, Person: "hill:an"}}
		tt.edit(d)
		if got := d.allowsOtherDesk(byAssignee); got != tt.want {
			t.Errorf("%s: allowed = %v, want %v", name, got, tt.want)
		}
		if d.allowsOtherDesk([]string{procedure.ByApplicant}) {
			t.Errorf("%s: the desk may do what only the applicant may", name)
		}
	}

	d := w.commandDecider("02 11:00", "hill:an file")
	withReceipt := strings.NewReplacer("confidential: true\n", "", "to: filed", "issues: receipt, to: filed")
	d.m = machine(t, withReceipt.Replace(complaint))
	d.c.State, d.c.Fold.Actions = "check", []casefile.Action{{Event: journal.EventOpen, Person: "hill:an"}}
	for visits, want := range map[int]bool{1: true, 2: false} {
		d.c.Visits = visits
		if got := d.allowsOtherDesk([]string{"desk"}); got != want {
			t.Errorf("in step %d, the desk may issue the receipt = %v, want %v", visits, got, want)
		}
	}
}

func TestTransitionOnlyReceivesIfItIssuesNothingButAReceiptAndCannotEndTheCase(t *testing.T) {
	d := env{m: machine(t, "permit")}
	receipt := []procedure.IssuedDocument{procedure.Receipt}
	result := []procedure.IssuedDocument{procedure.Result}
	for _, tt := range []struct {
		name   string
		issues []procedure.IssuedDocument
		branch procedure.Branch
		want   bool
	}{
		{"a receipt and a next step", receipt, procedure.Branch{To: "check"}, true},
		{"a receipt in the same step", receipt, procedure.Branch{}, true},
		{"no receipt", nil, procedure.Branch{To: "check"}, false},
		{"a branch with the result", receipt, procedure.Branch{To: "check", Issues: result}, false},
		{"a branch that ends the case", receipt, procedure.Branch{To: "refused"}, false},
	} {
		transition := &procedure.Transition{Issues: tt.issues, Branches: []procedure.Branch{tt.branch}}
		if got := d.onlyReceives(transition); got != tt.want {
			t.Errorf("%s: onlyReceives() = %v, want %v", tt.name, got, tt.want)
		}
	}
}
