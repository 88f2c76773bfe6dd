package behaviour

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall/lookup"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

const scanOfPaper = "%PDF-1.7 a scan"

// withReceipt returns the client of whoever has the receipt of a case.
func withReceipt(c *City, ref string) *applicant.Client {
	c.T.Helper()
	receipt, err := c.ReceiptCode(c.T.Context(), ref)
	Must(c.T, err)
	client, err := applicant.WithReceipt(c.T.Context(), c.Engine, receipt.Number, receipt.Code)
	Must(c.T, err)
	return client.InLanguage(i18n.EN)
}

// seenBy returns a case as its applicant sees it.
func seenBy(t testing.TB, client *applicant.Client, number string) applicant.Case {
	t.Helper()
	seen, err := client.Case(t.Context(), number)
	Must(t, err)
	return seen
}

// scansFor uploads a file for each document that ask requests, and returns the input that submits them.
func scansFor(t testing.TB, client *applicant.Client, ask applicant.Ask) map[string]any {
	t.Helper()
	input := map[string]any{}
	for _, document := range ask.Documents {
		scan, err := client.Upload(t.Context(), "scan.pdf", strings.NewReader(scanOfPaper))
		Must(t, err)
		input[document.Name] = scan.ID
	}
	return input
}

// openAndRequest opens a permit at the desk, which then asks for the plan and for one more document.
func openAndRequest(c *City) engine.Result {
	c.T.Helper()
	o := PermitOpening("")
	o.Input["form"] = engine.OnPaper
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	c.Act(opened.Case, "request", "an")
	return opened
}

func TestApplicantCanUploadRequestedDocumentsWithAccessCodeFromPrintedSlip(t *testing.T) {
	ctx := t.Context()
	config := engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{}}
	c := CityWith(t, config, WithSupplement.Replace(ProcedureTexts["permit"]))
	own, other := openAndRequest(c), openAndRequest(c)

	slip, err := c.Slip(ctx, engine.SlipQuery{Kind: "supplement_request", Case: own.Case})
	Must(t, err)
	if _, err := applicant.WithReceipt(ctx, c.Engine, other.Number, slip.Code); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("another case: %v", err)
	}
	holder, err := applicant.WithReceipt(ctx, c.Engine, own.Number, slip.Code)
	Must(t, err)
	ask := seenBy(t, holder, own.Number).Asks[0]

	othersScans := scansFor(t, withReceipt(c, other.Case), ask)
	if _, err := holder.Do(ctx, own.Number, ask.Actions[0].ID, othersScans); err == nil {
		t.Error("the files of another receipt were handed in")
	}

	input := scansFor(t, holder, ask)
	input["plan"] = []any{input["plan"], scansFor(t, holder, ask)["plan"]}
	Must(t, ErrOf(holder.Do(ctx, own.Number, ask.Actions[0].ID, input)))
	after := c.CaseOf("ward", own.Case)
	message := after.History[2].Message
	if after.State != "check" || readAttachment(c, "ward", own.Case, "plan.2") != scanOfPaper {
		t.Errorf("state after sending = %s (%s), want check, with the scan as plan.2", after.State, message)
	}
	entry := c.Entries("ward", own.Case)[2]
	if entry.Actor != engine.ActorApplicant || entry.Channel != journal.ChannelReceipt || entry.Service != "" {
		t.Errorf("the entry: %+v", entry)
	}
	c.CheckAudit()
}

// Even the smallest file counts as a 512th of the quota.
func TestEachApplicantHasAnUploadQuotaOfTheirOwn(t *testing.T) {
	testenv.NeedFull(t)
	config := engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{}}
	c := CityWith(t, config, WithSupplement.Replace(ProcedureTexts["permit"]))
	first, second := openAndRequest(c), openAndRequest(c)
	upload := func(client *applicant.Client) error {
		return ErrOf(client.Upload(t.Context(), "scan.pdf", strings.NewReader(scanOfPaper)))
	}

	for name, pair := range map[string][2]*applicant.Client{
		"logins":   {login(c, portal, "pat"), login(c, portal, "sam")},
		"receipts": {withReceipt(c, first.Case), withReceipt(c, second.Case)},
	} {
		for range 512 {
			Must(t, upload(pair[0]))
		}
		if err := upload(pair[0]); !errors.Is(err, errs.ErrQuota) || !strings.Contains(err.Error(), "200 MB") {
			t.Errorf("%s, one file too many: %v", name, err)
		}
		if err := upload(pair[1]); err != nil {
			t.Errorf("%s, the other applicant: %v", name, err)
		}
	}
}

// The procedure decides what an upload does. An upload never makes a transition that the applicant may not make.
func TestApplicantUploadDoesNotAdvanceCaseIfProcedureReservesTransitionForFrontDesk(t *testing.T) {
	const desks = `supplied: {title: Đã bổ sung | Supplied, by: desk, needs: ["form?", "plan?"], to: check}`
	for transitions, isChecked := range map[string]bool{desks: false, desks + "\n      send: {title: Gửi | Send, by: applicant, needs: [\"plan?\"]}": true} {
		byBoth := strings.Replace(desks, "by: desk", "by: [applicant, desk]", 1)
		permit := strings.NewReplacer(byBoth, transitions).Replace(WithSupplement.Replace(ProcedureTexts["permit"]))
		c, ctx := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{}}, permit), t.Context()
		a := openAndRequest(c)
		holder := withReceipt(c, a.Case)
		first := seenBy(t, holder, a.Number).Asks[0]
		if !isChecked {
			if len(first.Actions) > 0 {
				t.Errorf("the desk's move is offered: %+v", first.Actions)
			}
			continue
		}

		Must(t, ErrOf(holder.Do(ctx, a.Number, first.Actions[0].ID, scansFor(t, holder, first))))
		if state := c.Row("ward", a.Case).State; state != "lacking" {
			t.Errorf("the upload has moved the case to %s", state)
		}
		Must(t, c.RunOnce(ctx))
		Must(t, ErrOf(c.Do(ctx, a.Case, engine.Command{
			Event: "hand_back", Actor: "an",
			Input: map[string]any{"lacks": []string{"plan"}, engine.KeyReason: "mờ"},
		})))

		second := seenBy(t, holder, a.Number).Asks[0]
		if len(second.Documents) != 1 {
			t.Errorf("then asked for %+v", second.Documents)
		}
		_, err := holder.Do(ctx, a.Number, first.Actions[0].ID, scansFor(t, holder, second))
		if !errors.Is(err, errs.ErrConflict) {
			t.Errorf("the answer to the first request, with other files: %v", err)
		}
	}
}

func TestEverySpellingOfCaseNumberOpensReceiptAndSharesRateLimit(t *testing.T) {
	c := VirtualCity(t)
	receipt, err := c.ReceiptCode(t.Context(), c.Open("").Case)
	Must(t, err)
	open := func(number, code string) error {
		return ErrOf(applicant.WithReceipt(t.Context(), c.Engine, number, code))
	}

	for _, typed := range []string{
		"Số: ward-260302-0001/TNHS", "WARD 260302 0001 / tnhs", "mã hồ sơ ward–260302–0001.", "ward-260302-OOO1",
		"260302-0001", "2603020001", "so 260302-1",
	} {
		if err := open(typed, strings.ToLower(receipt.Code[:4]+"-"+receipt.Code[4:])); err != nil {
			t.Errorf("WithReceipt(%q) = %v, want no error", typed, err)
		}
		if key := lookup.ReceiptKey(typed); key != "2603020001" {
			t.Errorf("guesses at %q are counted apart, as %q", typed, key)
		}
	}
	for _, typed := range []string{"0001", "police-260302-0001", "260302-0002", "ố"} {
		if err := open(typed, receipt.Code); !errors.Is(err, errs.ErrUnauthenticated) {
			t.Errorf("WithReceipt(%q) = %v, want ErrUnauthenticated", typed, err)
		}
	}
}
