package behaviour

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// fined returns a case of [withFine] that owes 136,000 on [Monday]. edits are pairs of an old and a new text in the
// procedure.
func fined(t *testing.T, edits ...string) formulaCase {
	c := CityRunning(t, strings.NewReplacer(edits...).Replace(withFine))
	Must(t, c.Advance(t.Context(), Monday))
	t.Cleanup(c.CheckAudit)
	return openWithFormulas(c, "served=2026-02-02")
}

func (f formulaCase) advanceTo(daysAfterMonday int) {
	f.T.Helper()
	Must(f.T, f.Advance(f.T.Context(), Monday.AddDate(0, 0, daysAfterMonday)))
}

func TestPenaltyGrowsUntilAPaymentCoversItAndThenFollowsOnlyItsInputs(t *testing.T) {
	f := fined(t)
	f.do("binh", engine.Pay, "amount=1")
	f.advanceTo(2)
	f.want("fee_due=140000")

	f.do("binh", engine.Pay, "amount=139999")
	f.advanceTo(9)
	f.want("fee_due=140000 fee_paid=140000")

	// The decision was served a day earlier, so one more day was over when the fee was paid.
	f.do("binh", engine.Correct, "served=2026-02-01 reason=Typo")
	f.do("an", engine.Confirm, "")
	f.advanceTo(14)
	f.want("fee_due=142000")
}

func TestPenaltyStopsAtItsMaximumAndLocksNoCase(t *testing.T) {
	f := fined(t, "title: Total,", "title: Total, max: 141000,")
	f.advanceTo(30)
	f.want("fee_due=141000")
	f.do("binh", "paid", "fee_paid=141000")
	f.want("fee_due=141000")
}

func TestFailingFormulaRefusesOnlyCommandsThatDependOnIt(t *testing.T) {
	f := fined(t, "100000 + data.interest", "100000 / (19 - clocks.pay.days_over)", "      paid:", `      settle: {title: Settle, when: data.fee_due > 0, to: done}
      paid:`)
	f.advanceTo(1) // the formula divides by zero
	f.wantRefused("settle", "", "“Total” cannot be computed")
	f.do("binh", engine.Pay, "amount=5")
	f.do("binh", "paid", "fee_paid=10")
}

// withExemption computes the fee of a search, which is nothing for an exempt applicant.
var withExemption = []string{
	"  fee_due: {type: money, min: 1,", `  exempt: {type: boolean, by: office, title: Exempt}
  fee_due: {type: money, computed: "data.exempt ? 0 : 15",`,
	"needs: [fee_due, reason,", "needs: [exempt, reason,",
}

func (a archive) wantState(want string) view.CaseDetail {
	a.T.Helper()
	Must(a.T, a.RunOnce(a.T.Context()))
	got := a.CaseOf("ward", a.search)
	if got.State != want {
		a.T.Errorf("the case is in %s, want %s", got.State, want)
	}
	return got
}

func TestExemptApplicantDoesNotWaitForPayment(t *testing.T) {
	a := openedSearch(t, withExemption...)
	expect(a.City, "", a.search, because("charge", "ada", inJanuary(12, 10), "exempt", "true"))
	a.wantState("copy")
	Must(t, a.Advance(t.Context(), inJanuary(29, 10)))
	a.wantState("copy")
	a.CheckAudit()
}

func TestFeeCanBeWaivedBelowItsMinimumWhichEndsTheWait(t *testing.T) {
	a := chargedSearch(t)
	a.Load(Replaced(recordOffice, "Till, officers: {", "Till, head: hana, officers: {hana: [cashier], "))
	expect(a.City, "", a.search, because(engine.Correct, "cole", inJanuary(12, 11), "fee_due", "0"))
	if pending := a.CaseOf("ward", a.search).Pending; pending != nil {
		a.MustDo(a.search, engine.Confirm, pending.Confirmers[0].ID, inJanuary(12, 11))
	}
	a.wantState("copy")
	if rows := auditedFees(a.City); !slices.Equal(rows, []string{"the fee was changed from 15 to 0"}) {
		t.Errorf("the audit lists %q, want the typed fee that was waived", rows)
	}
}

func TestPaidUpCaseThatEngineCannotMoveIsOnItsOwnersListAndDoesNotLapse(t *testing.T) {
	a := chargedSearch(t, `needs: [fee_paid, "fee_receipt?"]`, "needs: [fee_paid, fee_receipt]")
	expect(a.City, "", a.search, taking("cole", 15, inJanuary(12, 11)))
	Must(t, a.Advance(t.Context(), inJanuary(29, 10)))
	a.wantState("payment")
	if mine := a.FindCases("ward", view.Query{Mine: "cole"}); len(mine) != 1 || mine[0].WaitsFor != "" {
		t.Errorf("the cashier's list is %+v, want the case, which waits for nobody else", mine)
	}
	a.CheckAudit()
}

func TestBankAndCashierPayInPartsAndNoTransferIsBookedTwice(t *testing.T) {
	a := chargedSearch(t)
	transfer := func(task, id string, amount int) error {
		cmd := engine.Command{ID: id, Event: engine.Pay, Input: map[string]any{engine.KeyAmount: amount}}
		cmd.IfMatch = a.CaseOf("ward", a.search).ETag
		return ErrOf(a.program(task).Do(t.Context(), a.search, cmd))
	}
	expect(a.City, "not_yours", a.search, taking("ada", 5, time.Time{})) // only the payment step's actors take money
	if transfer("post", "t0", 5) == nil {
		t.Error("the program of another task has paid")
	}

	task := a.CaseOf("ward", a.search).TaskID
	expect(a.City, "", a.search, taking("cole", 5, time.Time{}))
	Must(t, transfer("payment", "t1", 4))
	Must(t, transfer("payment", "t1", 4))
	if got := a.wantState("payment"); got.Values.Text("fee_paid") != "9" || got.TaskID != task {
		t.Errorf("the case has %v and the task %q, want 9 paid and the task %q", got.Values, got.TaskID, task)
	}

	Must(t, transfer("payment", "t2", 6))
	a.wantState("copy")
	if err := transfer("payment", "t3", 6); RefusalCode(err) != "no_such_transition" {
		t.Errorf("a transfer after the wait gives %v", err)
	}
	a.CheckAudit()
}

func TestDemandForFeeGivesTheAmountThatIsLeft(t *testing.T) {
	a := chargedSearch(t)
	for _, want := range []string{"15", "15; 5 paid on 12/01/2027; 10 is still owed"} {
		notice, err := a.InLanguage("en").Slip(t.Context(), engine.SlipQuery{Kind: view.SlipNotice, Case: a.search})
		if Must(t, err); notice.Fee != want {
			t.Errorf("the notice gives the fee as %q, want %q", notice.Fee, want)
		}
		expect(a.City, "", a.search, taking("cole", 5, time.Time{}))
	}
}

// The fine is 100,000, plus 2,000 for each of 18 days on [Monday]. The migration comes three days later.
func TestMigrationRaisesNoFeeThatIsPaidInFull(t *testing.T) {
	for _, tt := range []struct{ paid, price, want, audited string }{
		{"136000", "110000", "136000", ""},
		{"135999", "110000", "152000", ""},
		{"136000", "90000", "126000", "a migration lowered the fee from 136,000 VND to 126,000 VND after a paper had shown it"},
	} {
		f := fined(t)
		f.do("binh", engine.Pay, "amount="+tt.paid)
		f.advanceTo(2)

		repriced := strings.NewReplacer("version: 1", "version: 2", "100000 +", tt.price+" +").Replace(withFine)
		Must(t, ErrOf(admin.For(f.Client).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(repriced)})))
		f.Load(wardOn(2))
		f.advanceTo(3)
		if report := migrate(f.City, 1, 2, true); report.Stayed > 0 {
			t.Fatalf("the case was not migrated: %+v", report)
		}
		f.want("fee_due=" + tt.want)
		if got := strings.Join(auditedFees(f.City), "; "); got != tt.audited {
			t.Errorf("%+v: the audit lists %q", tt, got)
		}
	}
}

func TestAuditListsAFeeThatATransitionLoweredAfterTheReceipt(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "pages=40 copies=1")
	f.do("binh", "count", "pages=4")
	want := []string{"new values lowered the fee from 42,000 VND to 6,000 VND after a paper had shown it"}
	if rows := auditedFees(f.City); !slices.Equal(rows, want) {
		t.Errorf("the audit lists %q, want %q", rows, want)
	}
}

// bundleWithFee opens a case of [withChild] that has taken 2,000, and to which its child returns what it has taken.
// edits are pairs of an old and a new text in both procedures.
func bundleWithFee(t *testing.T, edits ...string) (whole, part formulaCase) {
	c := formulaCity(t)
	edit := strings.NewReplacer(append(edits,
		"by: desk, needs: [name, copies", "by: [desk, parent], needs: [name, \"fee_paid?\", copies",
		"needs: [name, born, copies]", "needs: [name, born, copies, fee_paid]",
		"{part: fee_due}", "{part: fee_due, fee_paid: fee_paid}",
		"  part: {type", "  fee_paid: {type: money, title: Paid}\n  part: {type")...)
	child, parent := edit.Replace(Replaced(withFormulas, "version: 1", "version: 2")), edit.Replace(withChild)
	files := []source.File{{Name: "permit.yaml", Text: []byte(child)}, {Name: "bundle.yaml", Text: []byte(parent)}}
	Must(t, ErrOf(admin.For(c.Client).Publish(t.Context(), files...)))
	c.Load(Replaced(wardOn(2), "{permit:", "{bundle: {version: 1}, permit:"))
	Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))

	opening := receiving("born=2025-01-01 copies=3 fee_paid=2000")
	opening.Procedure = "bundle"
	opened, err := c.AsOfficer("ward", "binh").OpenCase(t.Context(), opening)
	Must(t, err)
	Must(t, c.RunOnce(t.Context()))
	return formulaCase{c, opened.Case}, formulaCase{c, c.Row("ward", opened.Case).Children[0].ID}
}

func TestParentAddsWhatItsChildTookToWhatItTookItself(t *testing.T) {
	whole, part := bundleWithFee(t)
	part.do("binh", "pay", "fee_paid=21000")
	part.do("binh", "pass", "")
	part.do("chi", "sign", "")
	Must(t, whole.RunOnce(t.Context()))
	whole.want("fee_paid=23000")
}

func TestTotalThatAChildWasSentFollowsItsCorrectionAndCountsOnce(t *testing.T) {
	whole, part := bundleWithFee(t, "with: {name: name,", "with: {fee_paid: fee_paid, name: name,")
	whole.do("binh", engine.Correct, "fee_paid=1000 reason=Typo")
	whole.do("an", engine.Confirm, "")
	Must(t, whole.RunOnce(t.Context()))
	part.want("fee_paid=1000")

	whole.do("binh", engine.Pay, "amount=500")
	part.do("binh", "pay", "fee_paid=21000")
	part.do("binh", "pass", "")
	part.do("chi", "sign", "")
	Must(t, whole.RunOnce(t.Context()))
	whole.want("fee_paid=21500")
}

func TestReceiptForAFeeKeepsTheTimeWhenTheApplicationWasReceived(t *testing.T) {
	a := chargedSearch(t)
	received := func() string {
		receipt, err := a.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: a.search})
		Must(t, err)
		return receipt.Received
	}

	want := received()
	expect(a.City, "", a.search, taking("cole", 15, inJanuary(13, 10)))
	a.wantState("copy")
	if got := received(); got != want {
		t.Errorf("the second receipt says that the case was received at %s, want %s", got, want)
	}
}
