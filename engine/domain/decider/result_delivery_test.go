package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// deliveryEnv returns the env for an officer's command in a case whose applicant chose the given delivery method, and
// has given no address. The result of the case has been issued.
func deliveryEnv(t *testing.T, resultBy string, inputs ...journal.Input) *env {
	t.Helper()
	m := machine(t, strings.NewReplacer(
		"deed: Giấy đất | Deed", "deed: Giấy đất | Deed, signed: Signed decision",
		"issues: result,", `needs: ["signed?"], issues: result,`,
	).Replace(accepted))
	recipient := &Recipient{ResultBy: resultBy, MayDownload: true}
	cmd := &Command{Actor: "dao", Inputs: inputs, Recipient: recipient}
	return &env{m: m, c: &casefile.Case{Seq: 4, State: "collect"}, cmd: cmd}
}

func TestOnlyOnlineDeliveryDependsOnTheApplicantBeingAbleToDownload(t *testing.T) {
	for way, want := range map[string]bool{procedure.ResultOnline: false, procedure.ResultByPost: true} {
		d := env{cmd: &Command{Recipient: &Recipient{ResultBy: way}}}
		if got := d.isSentBy(way); got != want {
			t.Errorf("without downloads, delivery %q counts = %v, want %v", way, got, want)
		}
	}
}

func TestDeliveryByPostRequiresAnAddressOnlyOfSomebodyWhoCanGiveOne(t *testing.T) {
	address := []procedure.Need{{Name: procedure.Address, Optional: true}}
	for _, tt := range []struct {
		name, actor string
		needs       []procedure.Need
		isRefused   bool
	}{
		{"an officer", "dao", address, true},
		{"the action takes no address", "dao", nil, false},
		{"the applicant, who may not fill in the office's field", journal.Applicant, address, false},
	} {
		d := deliveryEnv(t, "", journal.Input{Name: procedure.ResultBy, Text: procedure.ResultByPost})
		d.m = &procedure.Machine{Fields: []procedure.Field{{Name: procedure.Address, By: procedure.ByOffice}}}
		d.cmd.Actor = tt.actor
		if err := d.checkAddress(tt.needs); isRefusal(err) != tt.isRefused {
			t.Errorf("%s: got %v, want a refusal = %v", tt.name, err, tt.isRefused)
		}
	}
}

func TestOnlineDeliveryRequiresAnOfficerToUploadADecisionThatTheCaseLacks(t *testing.T) {
	type issues = []procedure.IssuedDocument
	const signed = procedure.Signed
	nothing := func(*env) {}
	hasFile := func(d *env) { d.c.Documents = []journal.Document{{Name: "plan", Files: "plan.pdf"}} }
	for _, tt := range []struct {
		name   string
		issues issues
		change func(*env)
		want   string
	}{
		{"a result", issues{procedure.Result}, nothing, signed},
		{"a refusal", issues{procedure.Refusal}, nothing, signed},
		{"a receipt", issues{procedure.Receipt}, nothing, ""},
		{"a child case's refusal", issues{procedure.Refusal}, func(d *env) { d.c.Parent.Case = "parent" }, ""},
		{"the applicant acts", issues{procedure.Result}, func(d *env) { d.cmd.Actor = journal.Applicant }, ""},
		{"a file of the case is issued", issues{procedure.Result, "plan"}, hasFile, ""},
		{"a document without a file is issued", issues{procedure.Result, "plan?"}, nothing, signed},
	} {
		d := deliveryEnv(t, procedure.ResultOnline)
		tt.change(d)
		trans := &procedure.Transition{Needs: []procedure.Need{{Name: signed, Optional: true}}, Issues: tt.issues}
		if got := d.onlineDocument(route{transition: trans, branch: &procedure.Branch{}}); got != tt.want {
			t.Errorf("%s: the required upload is %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestCorrectionMustLeaveAResultThatWasIssuedOnlineWithASignedFile(t *testing.T) {
	online := []journal.Input{{Name: procedure.ResultBy, Text: procedure.ResultOnline}}
	file := []journal.Document{{Name: procedure.Signed, Files: "decision.pdf"}}
	paper := []journal.Document{{Name: procedure.Signed}}
	for _, tt := range []struct {
		name        string
		inputs      []journal.Input
		held, given []journal.Document
		change      func(*env)
		isRefused   bool
	}{
		{name: "online delivery is chosen without a file", inputs: online, isRefused: true},
		{name: "the file is attached", inputs: online, given: file},
		{name: "the case has the file", inputs: online, held: file},
		{name: "the case has only paper", inputs: online, held: paper, isRefused: true},
		{name: "the file is replaced by paper", held: file, given: paper, isRefused: true},
		{name: "something else is corrected", held: paper},
		{name: "the result is not issued yet", inputs: online, change: func(d *env) { d.c.State = "work" }},
		{name: "a preview", inputs: online, change: func(d *env) { d.waive = WaiveNeeds }},
		{
			name: "the file was withdrawn", inputs: online, held: file, isRefused: true,
			change: func(d *env) { d.c.Fold.Outdated = []string{procedure.Signed} },
		},
	} {
		d := deliveryEnv(t, procedure.ResultOnline, tt.inputs...)
		d.c.Documents, d.cmd.Documents = tt.held, tt.given
		if tt.change != nil {
			tt.change(d)
		}
		if err := d.checkCorrectedDelivery([]procedure.Need{{Name: procedure.Signed}}); isRefusal(err) != tt.isRefused {
			t.Errorf("%s: got %v, want a refusal = %v", tt.name, err, tt.isRefused)
		}
		if err := d.checkCorrectedDelivery(nil); err != nil {
			t.Errorf("%s: a correction that cannot take the file is refused: %v", tt.name, err)
		}
	}
}
