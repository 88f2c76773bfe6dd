package behaviour

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/journal"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

const economyWard = `language: 1
district: ward
calendar: vietnam
units:
  top: {title: Leaders, head: chair, officers: {chair: [signer]}}
  desk: {title: Desk, parent: top, head: nam, officers: {nam: [one_stop], oanh: [one_stop]}}
  office: {title: Office, parent: top, head: ha, officers: {ha: [head], lan: [clerk]}}
  econ: {title: Economy, parent: top, head: son, officers: {son: [head], kim: [officer]}}
roles: {one_stop: desk, signer: top, clerk: office, kinh_te: econ}
procedures: {household-business: {}, house-construction-permit: {}}
`

// economyCase is a case of a shipped procedure that the desk of economyWard received on Monday 2 March.
type economyCase struct {
	*City
	id string
}

type inputs = map[string]any

func openInEconomyWard(t *testing.T, ward, procedure string, input inputs) economyCase {
	store := memory.New(memory.Config{Virtual: true})
	c := OpenCity(t, engine.Config{Store: store, Procedures: procedures.Load, Calendars: procedures.Calendar})
	Must(t, c.Advance(t.Context(), march(2, 8)))
	c.Load(ward)

	input["owner_name"], input["application"] = "Âu Thị Hoa", engine.OnPaper
	cmd := engine.Command{Actor: "oanh", At: march(2, 9), Input: input}
	opened, err := c.OpenCase(t.Context(), engine.Opening{Procedure: procedure, Command: cmd})
	Must(t, err)
	c.MustDo(opened.Case, "accept", "oanh", time.Time{})
	return economyCase{c, opened.Case}
}

// openBusiness opens the registration of a household business, which is due on Thursday 5 March.
func openBusiness(t *testing.T, ward string) economyCase {
	return openInEconomyWard(t, ward, "household-business", inputs{"business_name": "Quán Hoa", "capital": 5000000})
}

// send sends a command at the given time, or now if that is zero, and checks its refusal code.
func (c economyCase) send(at time.Time, actor, event string, input inputs, wantRefusal string) view.CaseDetail {
	c.T.Helper()
	_, err := c.Do(c.T.Context(), c.id, engine.Command{At: at, Actor: actor, Event: event, Input: input})
	if (err != nil || wantRefusal != "") && RefusalCode(err) != wantRefusal {
		c.T.Fatalf("%s by %s: %v, want the refusal %q", event, actor, err, wantRefusal)
	}
	return c.CaseOf("ward", c.id)
}

var (
	byMistake       = inputs{engine.KeyReason: "A mistake"}
	needlessRequest = inputs{engine.KeyReason: "Bring it", engine.KeyLacks: []string{"authorisation"}}
)

func TestNeedlessRequestCanBeTakenBackWithReasonAndStillCounts(t *testing.T) {
	c := openBusiness(t, economyWard)
	c.send(march(3, 9), "kim", "request_supplement", needlessRequest, "")
	c.send(march(3, 10), "kim", engine.Note, byMistake, "")
	c.send(march(3, 10), "oanh", engine.TakeBack, byMistake, "not_yours")
	c.send(march(3, 10), "kim", engine.TakeBack, nil, "needs")

	got := c.send(march(3, 10), "kim", engine.TakeBack, byMistake, "")
	if due := Deref(got.Result.RunningDue()); got.State != "examine" || !due.Equal(march(5, 17)) {
		t.Errorf("the case is in %s and due at %v, want examine and 5 March", got.State, due)
	}
	c.send(march(3, 11), "kim", "request_supplement", needlessRequest, "at_most")
	c.CheckAudit()
}

func TestRequestThatIsTakenBackAfterTheDueDateLeavesTheCaseLate(t *testing.T) {
	c := openBusiness(t, economyWard)
	c.send(march(5, 16), "kim", "request_supplement", needlessRequest, "")
	c.send(march(9, 9), "son", engine.TakeBack, byMistake, "")
	c.send(march(9, 9), "kim", "submit", inputs{"tax_reply": engine.OnPaper}, "")
	c.send(march(9, 9), "son", "sign", nil, "")
	got := c.send(march(9, 10), "lan", "issued", nil, "")

	isExpiry := func(e journal.Entry) bool {
		return e.Kind == journal.Expired && e.Deadline.Timer == "legal" && e.EffectiveAt().Sub(march(5, 17)).Abs() < time.Second
	}
	if !slices.ContainsFunc(c.Entries("ward", c.id), isExpiry) {
		t.Error("the time limit did not expire as of 5 March")
	}
	c.CheckBreakdown(&got)

	// Nor can the office say that the result was ready in time, while it was asking for documents.
	ready := inputs{engine.KeyReason: "On paper", engine.KeyStated: march(5, 16).Add(time.Minute).Format(time.RFC3339)}
	c.send(march(9, 11), "oanh", engine.ReadyEarlier, ready, "needs")
	c.CheckAudit()
}

// An apology was due by the end of Wednesday 4 March. The case then showed no due date, and offered no apology.
func TestHeadWhoTakesBackRequestInLateCaseIsListedAndAskerOwedNoApology(t *testing.T) {
	c := openBusiness(t, economyWard)
	c.send(march(2, 10), "kim", "request_supplement", needlessRequest, "")
	c.Client = c.InLanguage("en")
	got := c.send(march(9, 10), "son", engine.TakeBack, byMistake, "")
	if why := got.Breakdown.Shares[0].Why; !strings.Contains(why, "a request for documents that was taken back") {
		t.Errorf("the charge says only %q", why)
	}
	for _, found := range got.Findings {
		if found.Indicator == "missing-apology" {
			t.Errorf("the case has the finding %q", found.Message)
		}
	}

	verdict, err := audit.Replay(t.Context(), c.Store, audit.Options{Calendars: procedures.Calendar})
	Must(t, err)
	namesHead := func(f auditview.AuditFinding) bool { return f.Check == auditview.CheckCorrection && f.By == "son" }
	if !slices.ContainsFunc(verdict.Findings, namesHead) {
		t.Errorf("the audit does not name the head: %v", verdict.Findings)
	}
}

func TestTakingBackRequestKeepsWhatHappenedDuringTheWait(t *testing.T) {
	c := openBusiness(t, economyWard)
	c.send(march(3, 9), "kim", "request_supplement", needlessRequest, "")
	c.send(march(3, 10), "oanh", engine.Correct, inputs{engine.KeyReason: "Mistyped", "business_name": "Quán Hòa"}, "")
	c.send(march(3, 11), "oanh", engine.Void, byMistake, "")
	c.Load(Replaced(economyWard, "units:", PowerCut))

	got := c.send(march(5, 9), "kim", engine.TakeBack, byMistake, "")
	if due := Deref(got.Result.RunningDue()); !due.Equal(march(6, 17)) {
		t.Errorf("after a day without power, the case is due at %v, want 6 March", due)
	}
	if name := c.Row("ward", c.id).Value("business_name").Text; name != "Quán Hòa" || got.Pending == nil {
		t.Errorf("the name is %q and the pending correction %v, want both corrections", name, got.Pending)
	}
	c.CheckAudit()
}

func TestRequestCannotBeTakenBackOnceAnsweredOrIfTheProcedureRequiresTheDocument(t *testing.T) {
	c := openBusiness(t, economyWard)
	c.send(march(3, 9), "kim", "request_supplement", needlessRequest, "")
	c.send(march(3, 10), "oanh", "supplied", nil, "")
	c.send(march(3, 11), "kim", engine.TakeBack, byMistake, "final")

	input := inputs{"owner_name": "Bùi Khác", "business_name": "Quán Khác", "capital": 1}
	input[engine.KeyReason], input[engine.KeyLacks] = "Bring it", []string{"application"}
	opening := engine.Opening{Procedure: "household-business", Command: engine.Command{Actor: "oanh", Input: input}}
	opened, err := c.OpenCase(t.Context(), opening)
	Must(t, err)
	economyCase{c.City, opened.Case}.send(march(4, 9), "oanh", engine.TakeBack, byMistake, "final")
}

func TestCorrectionNeedsConfirmationFromTheSignatureOn(t *testing.T) {
	permit := inputs{"floors": 3, "land_title": engine.OnPaper, "drawings": engine.OnPaper}
	c := openInEconomyWard(t, economyWard, "house-construction-permit", permit)
	var now time.Time
	correctOwner := func(name string) view.CaseDetail {
		return c.send(now, "oanh", engine.Correct, inputs{engine.KeyReason: "Mistyped", "owner_name": name}, "")
	}

	c.send(now, "kim", "checked", inputs{"near_infrastructure": false}, "")
	c.send(now, "kim", "inspected", inputs{"site_record": engine.OnPaper}, "")
	c.send(now, "son", "submit", nil, "")
	if got := correctOwner("Âu Thị Hòa"); got.Pending != nil {
		t.Fatal("a correction that the signer will see waits for a head")
	}

	c.send(now, "chair", "sign", nil, "")
	if got := correctOwner("Bùi Văn Khác"); got.Pending == nil || got.Applicant != "Âu Thị Hòa" {
		t.Errorf("the desk alone gave the signed permit to %s", got.Applicant)
	}
	options, err := c.InLanguage("en").Options(t.Context(), c.id, engine.Command{Actor: "son", Event: engine.Confirm})
	Must(t, err)
	if says := options.Options[0].Preview.String(); !strings.Contains(says, "it must be issued again") {
		t.Errorf("the head is told only %q", says)
	}
	c.CheckAudit()
}

func TestCorrectionOfPaymentDoesNotWarnAboutSignedPaper(t *testing.T) {
	c := openBusiness(t, economyWard)
	c.send(march(3, 9), "kim", "submit", inputs{"tax_reply": engine.OnPaper}, "")
	c.send(march(3, 9), "son", "sign", nil, "")
	c.send(march(3, 10), "lan", "issued", nil, "")
	c.send(march(3, 11), "oanh", "give_result", inputs{"fee_paid": 10000}, "")

	cmd := engine.Command{Actor: "oanh", Event: engine.Correct, Input: inputs{engine.KeyReason: "Mistyped", "fee_paid": 100000}}
	options, err := c.InLanguage("en").Options(t.Context(), c.id, cmd)
	Must(t, err)
	if says := options.Options[0].Preview.String(); strings.Contains(says, "issued again") {
		t.Errorf("the preview is %q, want nothing about the signed paper", says)
	}
}

func TestOnlyOfficersWithTheSameNameAreShownWithTheirLogins(t *testing.T) {
	const staff = `kim: {name: Kiều Kim, roles: [officer]}, one: {name: Trần Hùng, login: hungt, roles: [officer]},
    two: {name: Trần Hùng, roles: [officer]}`
	c := openBusiness(t, Replaced(economyWard, "kim: [officer]", staff))

	options, err := c.Options(t.Context(), c.id, engine.Command{Actor: "son", Event: engine.Assign})
	Must(t, err)
	var choices []string
	for _, choice := range options.Options[0].Form[0].Choices {
		choices = append(choices, choice.Title)
	}
	if want := []string{"Kiều Kim", "Trần Hùng (hungt)", "Trần Hùng (two)"}; !slices.Equal(choices, want) {
		t.Errorf("the head chooses among %q, want %q", choices, want)
	}

	c.send(march(2, 9), "son", engine.Assign, inputs{engine.KeyOfficer: "one"}, "")
	got := c.send(march(6, 10), "one", "submit", inputs{"tax_reply": engine.OnPaper}, "")
	if blamed := got.Breakdown.Shares[0].Party.Title; !strings.HasPrefix(blamed, "Trần Hùng (hungt)") {
		t.Errorf("the delay is charged to %q", blamed)
	}
}
