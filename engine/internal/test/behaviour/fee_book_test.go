package behaviour

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// feeBook returns the ward's book of fees for the days from first to last. The book of a Vietnamese ward is in Vietnamese.
func feeBook(c *City, first, last calendar.Date) *view.FeeBook {
	c.T.Helper()
	query := engine.SlipQuery{Kind: view.SlipLogbook, From: first, Until: last + 1, OnlyFees: true}
	logbook, err := c.InDistrict("ward").Slip(c.T.Context(), query)
	Must(c.T, err)
	return logbook.Fees
}

// dayOfMarch returns a day of March 2026. Day 32 is 1 April.
func dayOfMarch(day int) calendar.Date { return calendar.DateOf(2026, 3, 1) + calendar.Date(day-1) }

// wantFees checks the total of the days of March from first to last, both before and after the summaries are brought up
// to date, and that a note in that book contains each of notes.
func (d copyDesk) wantFees(first, last int, total int64, notes ...string) *view.FeeBook {
	d.T.Helper()
	before := feeBook(d.City, dayOfMarch(first), dayOfMarch(last))
	Must(d.T, d.RunOnce(d.T.Context()))
	book := feeBook(d.City, dayOfMarch(first), dayOfMarch(last))
	if book.Total.Value != total || before.Total.Value != total {
		d.T.Errorf("days %d to %d have the total %d, and %d with stale summaries, want %d",
			first, last, book.Total.Value, before.Total.Value, total)
	}
	for _, note := range notes {
		if !strings.Contains(fmt.Sprint(book.Payments, book.Elsewhere), note) {
			d.T.Errorf("days %d to %d have the book %+v, want the note %q", first, last, book, note)
		}
	}
	return book
}

// confirmed sends a request for a correction, checks that its confirmation shows each of shown, and confirms it.
func (d copyDesk) confirmed(id string, request engine.Command, shown ...string) {
	d.T.Helper()
	expect(d.City, "", id, request)
	options, err := d.Options(d.T.Context(), id, engine.Command{Event: engine.Confirm, Actor: "nam"})
	Must(d.T, err)
	for _, want := range shown {
		if got := options.Options[0].Preview.String(); !strings.Contains(got, want) {
			d.T.Errorf("the head is shown %q, want %q", got, want)
		}
	}
	d.MustDo(id, engine.Confirm, "nam", request.At)
}

// stamp takes a copy through its signature and its stamp, so that it waits to be handed over.
func (d copyDesk) stamp(id string, at time.Time) string {
	d.MustDo(id, "submit", "oanh", at)
	d.MustDo(id, "sign", "hai", at)
	stamped := engine.Command{Event: "stamped", Actor: "oanh", At: at, Input: map[string]any{"result_number": id[24:]}}
	expect(d.City, "", id, stamped)
	return id
}

func paying(event string, total int, at time.Time) engine.Command {
	cmd := engine.Command{Event: event, Actor: "oanh", At: at, Input: map[string]any{"fee_paid": total}}
	if event == "signed_on_paper" {
		cmd.Input["signed_by"] = "Hải"
	}
	return cmd
}

func notPaid(cmd engine.Command) engine.Command { return WithInput(cmd, engine.KeyNotPaid, true) }

// enterPaperCopy has taker enter, at the time entered, a copy that was received and handed over at the time done. It
// returns the case and the request to confirm the time of its result, which it does not send.
func (d copyDesk) enterPaperCopy(name, taker string, fee int, done, entered time.Time) (string, engine.Command) {
	opening := copyOpening(name, entered)
	opening.Received = done.Format(time.RFC3339)
	opening.Input[engine.KeyReason] = "Mất điện"
	id := mustOpen(d.City, opening)

	payment := paying("signed_on_paper", fee, entered)
	payment.Actor = taker
	expect(d.City, "", id, payment)
	return id, because(engine.ReadyEarlier, "oanh", entered, engine.KeyStated, opening.Received, engine.KeyPaidThen, "true")
}

func TestReissueLeavesFeeOnItsDayAndAsksOnlyForMore(t *testing.T) {
	d := newCopyDesk(t)
	id, other := d.stamp(d.receive("An", march(2, 9)), march(2, 9)), d.receive("Ba", march(2, 9))
	expect(d.City, "", id, paying("give_result", 100000, march(2, 15)))
	expect(d.City, "", other, paying("signed_on_paper", 7000, march(2, 15)))

	d.confirmed(id, because(engine.Reopen, "oanh", march(3, 9)), "100,000 VND paid on 02/03/2026 stays in the total")
	expect(d.City, "", id, because("reissue", "oanh", march(3, 9)))
	d.stamp(id, march(3, 10))
	if got := d.CaseOf("ward", id).ResultSummary; got.Fee != "" || got.FeePaid != "100,000 VND paid on 02/03/2026" {
		t.Errorf("the counter asks for %q and shows %q, want only the payment and its day", got.Fee, got.FeePaid)
	}

	expect(d.City, "needs", id, paying("give_result", 0, march(3, 11)))
	expect(d.City, "", id, paying("give_result", 102000, march(3, 11)))
	d.wantFees(2, 2, 107000)
	d.wantFees(3, 3, 2000)
	if book := d.wantFees(1, 31, 109000); len(book.Payments) != 3 || book.Payments[2].TakenBy != "oanh" {
		t.Errorf("March has the payments %+v, want three by oanh", book.Payments)
	}
	d.CheckAudit()
}

func TestReopeningUndoesFeeOnlyIfItsRequestSaysSo(t *testing.T) {
	d := newCopyDesk(t)
	id := d.certify("An", march(2, 9))
	d.confirmed(id, notPaid(because(engine.Reopen, "oanh", march(3, 9))), "10,000 VND leaves the total of 02/03/2026")
	d.wantFees(2, 2, 0, "không tính 10.000 đồng (nam xác nhận ngày 03/03/2026)")
	d.wantAudited(id, "10,000 VND left the total of 02/03/2026, confirmed by “nam”")

	d.handOver(id, march(3, 10))
	d.confirmed(id, because(engine.Reopen, "oanh", march(4, 9)))
	d.handOver(id, march(4, 10)) // the same total again
	expect(d.City, "needs", id, notPaid(because(engine.Reopen, "oanh", march(4, 11))))
	d.wantFees(3, 3, 10000)
	d.wantFees(4, 4, 0)
	d.CheckAudit()
}

func TestFeesFromPowerCutCountOnTheirConfirmedDays(t *testing.T) {
	d := newCopyDesk(t)
	first, request := d.enterPaperCopy("Một", "oanh", 10000, march(30, 9), march(32, 8))
	expect(d.City, "", first, request)
	d.wantFees(32, 32, 10000, "Chờ xác nhận: khoản thu 10.000 đồng chuyển") // the time is only stated
	if got := d.CaseOf("ward", first).Pending.Message; !strings.Contains(got, "10,000 VND moves from 01/04/2026 to 30/03/2026") {
		t.Errorf("the request is %q, want it to show the amount", got)
	}
	d.MustDo(first, engine.Confirm, "nam", march(32, 8))
	second, request := d.enterPaperCopy("Hai", "oanh", 6000, march(31, 9), march(32, 8))
	d.confirmed(second, request, "6,000 VND moves from 01/04/2026 to 31/03/2026")
	expect(d.City, "", d.receive("Ba", march(32, 9)), paying("signed_on_paper", 2000, march(32, 9)))

	const mark = "Nhập sau, vào ngày 01/04/2026 (nam xác nhận ngày 01/04/2026)"
	d.wantFees(30, 30, 10000, mark)
	d.wantFees(31, 31, 6000, mark)
	d.wantFees(1, 31, 16000, mark)
	if april := d.wantFees(32, 32, 2000, mark); len(april.Elsewhere) != 2 || april.ElsewhereTotal.Value != 16000 {
		t.Errorf("1 April lists %+v apart, want two payments of 16,000 in all", april.Elsewhere)
	}

	d.wantAudited(first, "10,000 VND moves from 01/04/2026 to 30/03/2026, confirmed by “nam”")
	verdict, err := audit.Replay(t.Context(), d.Store, audit.Options{Period: "2026-04"})
	Must(t, err)
	listsBoth := func(found auditview.AuditFinding) bool {
		return len(found.Rows) == 2 && strings.HasSuffix(found.Message.EN, "in all: 16,000 VND")
	}
	if !slices.ContainsFunc(verdict.Findings, listsBoth) {
		t.Errorf("the audit of April finds %+v, want both payments and their subtotal", verdict.Findings)
	}
}

func TestFeeOfHandOverOnPaperMovesToItsConfirmedDay(t *testing.T) {
	d := newCopyDesk(t)
	id := d.stamp(d.receive("An", march(2, 9)), march(2, 9))
	expect(d.City, "", id, paying("give_result", 4000, march(4, 8)))
	paidAt := func(stated, now time.Time) engine.Command {
		return because(engine.Correct, "oanh", now, engine.KeyStated, stated.Format(time.RFC3339))
	}

	expect(d.City, "needs", id, paidAt(march(2, 8), march(4, 10))) // before the receipt
	expect(d.City, "needs", id, paidAt(march(4, 9), march(4, 10))) // after the entry
	d.confirmed(id, paidAt(march(3, 14), march(4, 10)), "4,000 VND moves from 04/03/2026 to 03/03/2026")
	d.wantFees(3, 3, 4000, "Nhập sau, vào ngày 04/03/2026 (nam xác nhận")
	d.wantFees(4, 4, 0, "Nhập sau")

	d.confirmed(id, paidAt(march(2, 14), march(4, 11)))
	d.wantFees(3, 3, 0, "Chuyển từ ngày 03/03/2026 sang ngày 02/03/2026 (nam xác nhận")
	expect(d.City, "needs", id, paidAt(march(3, 14), march(19, 9))) // ten working days ended on the 18th
	d.CheckAudit()
}

func TestFeeStaysOnDayOfEntryIfItsTakerConfirmsTheTime(t *testing.T) {
	d := newCopyDesk(t)
	d.Load(Replaced(copyWard, "nam: [one_stop]", "nam: [one_stop, clerk]"))
	id, request := d.enterPaperCopy("Một", "nam", 10000, march(30, 9), march(32, 8))
	d.confirmed(id, request)
	d.wantFees(30, 30, 0)
	d.wantFees(32, 32, 10000)
}

func TestMistypedFeeIsCorrectedOnItsOwnDayAndOnlyWithAHead(t *testing.T) {
	d := newCopyDesk(t)
	high, low := d.certify("An", march(2, 9)), d.certify("Ba", march(2, 9))
	d.confirmed(low, because(engine.Correct, "oanh", march(3, 9), "fee_paid", "14000"), "10,000 VND paid on 02/03/2026 → 14,000 VND")

	// The reopened copy is unsigned, so the clerk could correct any other value alone.
	d.confirmed(high, because(engine.Reopen, "oanh", march(3, 9)))
	expect(d.City, "", high, because(engine.Correct, "oanh", march(3, 9), "fee_paid", "1000"))
	d.wantFees(2, 2, 24000, "Chờ xác nhận: sửa tổng số đã thu của hồ sơ thành 1.000 đồng", "nhập thiếu (nam xác nhận")
	if got := d.CaseOf("ward", low).ResultSummary.FeePaid; got != "14,000 VND paid on 02/03/2026" {
		t.Errorf("the amount that was corrected upwards reads %q, want one payment", got)
	}
	d.MustDo(high, engine.Confirm, "nam", march(3, 10))

	d.wantFees(2, 2, 15000, "đã đính chính giảm 9.000 đồng (nam xác nhận ngày 03/03/2026)")
	if third := d.wantFees(3, 3, 0); third.ElsewhereTotal.Value != 4000 {
		t.Errorf("3 March lists %+v apart, want the 4,000 that was added", third.Elsewhere)
	}
	d.wantAudited(high, "9,000 VND left the total of 02/03/2026, confirmed by “nam”")
}

func TestPaymentCanBeTakenBackOnlyOnItsDayAndLeavesARow(t *testing.T) {
	a := chargedSearch(t, `issues: [receipt, "fee_receipt?"]`, "")
	pay := func(at time.Time) {
		expect(a.City, "", a.search, engine.Command{Event: "paid", Actor: "cole", At: at, Input: map[string]any{"fee_paid": 15}})
	}
	pay(inJanuary(12, 11))
	a.MustDo(a.search, engine.TakeBack, "cole", inJanuary(12, 11))
	midnight := inJanuary(13, 0)
	pay(midnight.Add(-time.Minute))
	expect(a.City, "final", a.search, engine.Command{Event: engine.TakeBack, Actor: "cole", At: midnight})

	a.Client = a.InLanguage("en")
	book := feeBook(a.City, calendar.DateOf(2027, 1, 12), calendar.DateOf(2027, 1, 12))
	if len(book.Payments) != 2 || book.Total.Value != 15 || !strings.Contains(fmt.Sprint(book.Payments[0].Notes), "15 does not count (by cole alone") {
		t.Errorf("the book is %+v, want a payment that was taken back and one that counts", book)
	}
	a.CheckAudit()
}

func TestFeeOfVoidedCaseStaysOnItsDayAndIsNotTakenAgainInItsOneReplacement(t *testing.T) {
	d := newCopyDesk(t)
	id := d.certify("An", march(2, 9))
	d.confirmed(id, because(engine.Reopen, "oanh", march(2, 10)))
	d.confirmed(id, because(engine.Void, "oanh", march(2, 10)), "stays in the total")

	opening := copyOpening("An", march(3, 9))
	opening.Follows = id
	replacement := mustOpen(d.City, opening)
	if _, err := d.OpenCase(t.Context(), opening); err == nil {
		t.Error("a second replacement was opened, which would count as paid too")
	}
	expect(d.City, "", replacement, paying("signed_on_paper", 12000, march(3, 9)))
	d.wantFees(2, 2, 10000, "Hồ sơ đã hủy, nhưng tiền đã thu nên vẫn tính")
	d.wantFees(3, 3, 2000)
	d.CheckAudit()
}

// Otherwise a clerk could serve a second applicant under the first one's payment, and keep the second fee.
func TestApplicantOfPaidCaseIsCorrectedOnlyWithAHeadWhoSeesThePayment(t *testing.T) {
	d := newCopyDesk(t)
	rename := func(id, name, paid string) {
		d.confirmed(id, because(engine.Correct, "oanh", march(2, 10), "requester", name), paid, "check that it is the same person")
	}
	id := d.certify("An", march(2, 9))
	d.confirmed(id, because(engine.Reopen, "oanh", march(2, 10)))
	rename(id, "Ba", "10,000 VND paid on 02/03/2026")

	d.confirmed(id, because(engine.Void, "oanh", march(2, 10)))
	opening := copyOpening("Ba", march(2, 10))
	opening.Follows = id
	rename(mustOpen(d.City, opening), "Chi", "10,000 VND paid in another case")
	d.CheckAudit()
}

func TestLogbookPrintsAFeeOfZeroAndRefusalSaysWhyNoPaymentCanBeDated(t *testing.T) {
	d := newCopyDesk(t)
	id := d.receive("An", march(2, 9))
	expect(d.City, "", id, paying("signed_on_paper", 0, march(2, 9)))
	logbook, err := d.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipLogbook, From: dayOfMarch(2), Until: dayOfMarch(3)})
	if Must(t, err); !slices.Contains(logbook.Cases[0].Notes, "Phí, lệ phí: 0 đồng") {
		t.Errorf("the row has the notes %q, want the fee of 0", logbook.Cases[0].Notes)
	}

	dating := because(engine.Correct, "oanh", march(2, 11), engine.KeyStated, march(2, 8).Format(time.RFC3339))
	if _, err := d.Do(t.Context(), d.certify("Ba", march(2, 10)), dating); !strings.Contains(fmt.Sprint(err), "time of receipt first") {
		t.Errorf("dating a fee that was paid at the receipt gives %v, want advice", err)
	}
}

func TestLaterApplicationCannotBePassedOffAsPaidByLinkingItToAVoidedCase(t *testing.T) {
	d := newCopyDesk(t)
	id := d.certify("An", march(2, 9))
	d.confirmed(id, because(engine.Reopen, "oanh", march(2, 10)))
	if got := d.CaseOf("ward", id).ResultSummary.FeePaid; got != "10,000 VND paid on 02/03/2026" {
		t.Errorf("the reopened copy shows %q, want its payment", got)
	}
	d.confirmed(id, because(engine.Void, "oanh", march(2, 10)))

	opening := copyOpening("An", march(17, 9)) // ten working days ended on the 16th
	opening.Follows = id
	d.handOver(mustOpen(d.City, opening), march(17, 9))
	d.wantFees(17, 17, 10000)
	d.CheckAudit()
}

func TestFeeOfDoubleLeavesTotalOnlyIfHeadConfirmsThatItWasTakenOnce(t *testing.T) {
	d := newCopyDesk(t)
	first := d.certify("An", march(6, 16)) // a Friday
	once, twice := d.certify("An", march(9, 8)), d.certify("An", march(9, 8))
	number := d.CaseOf("ward", first).Number

	d.confirmed(once, notPaid(voidAsDuplicate(first, march(9, 9))),
		"The case that is kept: "+number+"; An; ", "10,000 VND paid on 06/03/2026", "10,000 VND paid on 09/03/2026",
		"confirming says that the money was not taken twice")
	d.confirmed(twice, voidAsDuplicate(first, march(9, 9)), "stays in the total")
	d.wantFees(9, 9, 10000, "Hồ sơ đã hủy, không tính 10.000 đồng (nam xác nhận", "vẫn tính (nam xác nhận")
	d.wantAudited(once, "Voided as a duplicate of "+number+"; the 10,000 VND was recorded by mistake, and leaves the books, confirmed by “nam”")

	// The only record of a payment is no repetition.
	unpaid := d.receive("Ba", march(9, 10))
	expect(d.City, "final", d.certify("Ba", march(9, 11)), notPaid(voidAsDuplicate(unpaid, march(9, 11))))
}

func TestCorrectedNameMakesADoubleOnlyIfItWasCorrectedBeforeTheCaseWasLate(t *testing.T) {
	rename := func(name string, at time.Time) engine.Command {
		return because(engine.Correct, "oanh", at, "requester", name)
	}
	t.Run("in time", func(t *testing.T) {
		d := newCopyDesk(t)
		first, double := d.certify("Ly Van Binh", march(2, 9)), d.certify("Ly Van Bihn", march(2, 10))
		expect(d.City, "", double, rename("Ly Van Binh", march(2, 10)))
		expect(d.City, "", double, because(engine.Decline, "nam", march(2, 10)))
		expect(d.City, "final", double, voidAsDuplicate(first, march(2, 10)))

		d.confirmed(double, rename("Ly Van Binh", march(2, 11)))
		d.confirmed(double, voidAsDuplicate(first, march(2, 11)), "Ly Van Binh (first entered as Ly Van Bihn)")
		d.CheckAudit()
	})
	for story, test := range map[string]struct {
		renamed int // 0 for the original, and 1 for the late case
		at      time.Time
		want    string
	}{
		"before it was late":       {1, march(2, 11), ""},
		"once it was late":         {1, march(3, 9), "final"},
		"the original, afterwards": {0, march(3, 9), "final"},
	} {
		t.Run(story, func(t *testing.T) {
			d := newCopyDesk(t)
			names := []string{"An", "Ba"}
			ids := []string{d.receive(names[0], march(2, 9)), d.receive(names[1], march(2, 10))}
			expect(d.City, "", ids[test.renamed], rename(names[1-test.renamed], test.at))
			expect(d.City, test.want, ids[1], voidAsDuplicate(ids[0], march(3, 10)))
		})
	}
}

func TestStampedDoubleIsVoidedAndKeepsItsNumberInTheLogbook(t *testing.T) {
	for story, steps := range map[string][]string{
		"before the hand-over": nil, "after the hand-over": {"give_result"}, "after a reissue": {"reissue"},
	} {
		t.Run(story, func(t *testing.T) {
			d := newCopyDesk(t)
			first, double := d.receive("An", march(2, 9)), d.receive("An", march(2, 9))
			d.stamp(first, march(2, 10))
			d.stamp(double, march(2, 10))
			for _, event := range steps {
				cmd := engine.Command{Event: event, Actor: "oanh", At: march(2, 11)}
				if event == "reissue" {
					cmd = because(event, "oanh", cmd.At)
				}
				expect(d.City, "", double, cmd)
			}

			expect(d.City, "needs", double, because(engine.Void, "oanh", march(2, 14)))
			d.confirmed(double, voidAsDuplicate(first, march(2, 14)))
			d.wantAudited(double, "Voided as a duplicate of "+d.CaseOf("ward", first).Number)
			d.wantOnTimeInMarch(1)

			got := d.CaseOf("ward", double)
			d.CheckBreakdown(&got)
			if got.Decided != nil || got.HandedOver != nil {
				t.Errorf("the double was decided at %v and handed over at %v, want neither", got.Decided, got.HandedOver)
			}
			logbook, err := d.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipLogbook, From: dayOfMarch(2), Until: dayOfMarch(3)})
			Must(t, err)
			hasNumber := func(note string) bool { return strings.HasSuffix(note, double[24:]) }
			if row := logbook.Cases[1]; !slices.ContainsFunc(row.Notes, hasNumber) {
				t.Errorf("the double has the row %+v, want the number of its result", row)
			}
		})
	}
}

func TestStampedCaseCannotBeVoidedIfItIsLateOrHasAnotherApplicant(t *testing.T) {
	d := newCopyDesk(t)
	first, late, other := d.receive("An", march(2, 9)), d.receive("An", march(2, 9)), d.receive("Ba", march(2, 9))
	expect(d.City, "final", d.stamp(other, march(2, 10)), voidAsDuplicate(first, march(2, 10)))
	expect(d.City, "final", d.stamp(late, march(3, 9)), voidAsDuplicate(first, march(3, 9)))
}
