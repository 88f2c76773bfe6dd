package notification_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view/outbound"
)

// withDelivery is a permit whose desk may apologise, and whose signature issues the result with or without a file.
var withDelivery = strings.NewReplacer(
	"  size: {", "  new_date: {type: date, title: Ngày hẹn | New date}\n  size: {",
	"documents: {form: Đơn | Form}", "documents: {signed: Bản ký | Signed copy, plan: Bản vẽ | Plan, form: Đơn | Form}",
	"      pass: {", "      sorry: {title: Xin lỗi | Apologise, needs: [reason, new_date], at_most: 1, issues: apology}\n      pass: {",
	"not_by: [pass], ", `not_by: [pass], needs: ["signed?"], issues: result, `,
	"Give, issues: result, ", "Give, ",
).Replace(ProcedureTexts["permit"])

// openWithContact opens a permit whose applicant gives an address for messages, and chooses how to get the result.
func (c *notifyingCity) openWithContact(resultBy string) string {
	c.T.Helper()
	o := PermitOpening("")
	o.At = time.Time{}
	o.Input["phone"] = citizen
	o.Input["address"] = "3 Mill Lane"
	o.Input["result_by"] = resultBy
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	return opened.Case
}

// wantHeadline checks that the applicant of a case gets one notification within an hour, and that it has the headline
// of the applicant's page. It returns the notification and the English headline.
func (c *notifyingCity) wantHeadline(id string) (outbound.Notification, string) {
	c.T.Helper()
	ctx := c.T.Context()
	Must(c.T, c.Advance(ctx, Monday.Add(time.Hour)))
	var sent []outbound.Notification
	for _, message := range c.Take() {
		if message.To.Email == citizen {
			sent = append(sent, message)
		}
	}
	if len(sent) != 1 {
		c.T.Fatalf("the applicant gets %+v", sent)
	}

	receipt, err := c.ReceiptCode(ctx, id)
	Must(c.T, err)
	holder, err := applicant.WithReceipt(ctx, c.Engine, receipt.Number, receipt.Code)
	Must(c.T, err)
	page, err := holder.InLanguage(i18n.VI).Case(ctx, receipt.Number)
	Must(c.T, err)
	if text := sent[0].Text; !strings.Contains(text, page.Message) || strings.Contains(text, receipt.Code) {
		c.T.Errorf("the page says %q, and the notification:\n%s", page.Message, text)
	}

	page, err = holder.InLanguage(i18n.EN).Case(ctx, receipt.Number)
	Must(c.T, err)
	return sent[0], page.Message
}

func TestDelayNotificationApologisesAndGivesNewDueDateWithoutInternalReason(t *testing.T) {
	c := newNotifyingCity(t, withDelivery, nil)
	id := c.openWithContact("desk")
	Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{
		Event: "sorry", Actor: "an", Input: map[string]any{engine.KeyReason: "Chi is ill", "new_date": "2026-03-20"},
	})))

	sent, headline := c.wantHeadline(id)
	isApology := strings.HasPrefix(headline, "We apologise for the delay. The result is now due by")
	if !isApology || !strings.Contains(headline, "20") || strings.Contains(headline+sent.Text, "is ill") {
		t.Errorf("the headline is %q, and the notification:\n%s", headline, sent.Text)
	}
}

func TestApplicantIsNotAskedToCollectDeliveredResult(t *testing.T) {
	const come = "The result is ready. Please bring your receipt to collect it from:"
	for _, x := range []struct{ resultBy, signed, want string }{
		{"online", ScanID, "The result is ready, and you can download it."},
		{"desk", ScanID, come},
		{"post", "", "The result is ready, and will be sent to you by post."},
	} {
		c := newNotifyingCity(t, withDelivery, nil)
		id := c.openWithContact(x.resultBy)
		c.Act(id, "pass", "an")
		sign := engine.Command{Event: "sign", Actor: "chi", Input: map[string]any{"signed": x.signed}}
		Must(t, ErrOf(c.Do(t.Context(), id, sign)))

		if _, headline := c.wantHeadline(id); !strings.HasPrefix(headline, x.want) {
			t.Errorf("%s, with the file %q: %s", x.resultBy, x.signed, headline)
		}
	}
}

func TestDemandForFeeGivesItsAmountAndIsSentAgainWhenThatChanges(t *testing.T) {
	withFee := strings.NewReplacer(
		"  size: {", "  fee_due: {type: money, title: Phí | Fee}\n  fee_paid: {type: money, title: Paid}\n  size: {",
		"      pass: {", "      charge: {title: Tính phí | Charge, needs: [fee_due], issues: notice, to: pay}\n      pass: {",
		"\nstates:\n", `
states:
  pay:
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    task: payment
    within: 10 days
    transitions:
      paid: {title: Đã nộp | Paid, by: [program, desk], to: sign}
`).Replace(ProcedureTexts["permit"])

	c := newNotifyingCity(t, withFee, nil)
	id := c.openWithContact("desk")
	charge := engine.Command{Event: "charge", Actor: "an", Input: map[string]any{"fee_due": 20000}}
	Must(t, ErrOf(c.Do(t.Context(), id, charge)))

	sent, headline := c.wantHeadline(id)
	if !strings.Contains(sent.Subject, "cần nộp phí") || !strings.Contains(headline, "pay the fee") {
		t.Errorf("the headline is %q, and the notification %+v", headline, sent)
	}
	wantWords(t, sent, "Số tiền phải nộp là 20.000 đồng")

	part := engine.Command{Event: engine.Pay, Actor: "an", Input: map[string]any{engine.KeyAmount: 5000}}
	Must(t, ErrOf(c.Do(t.Context(), id, part)))
	wantWords(t, c.expect(time.Hour, "applicant:supplement")[0], "Số tiền phải nộp là 15.000 đồng")
	c.expect(time.Hour, "")
}

func TestNotificationAsksApplicantToRespondWhenCaseWaitsForTheirAnswerToNotice(t *testing.T) {
	withUndertaking := strings.NewReplacer(
		"      pass: {", "      invite: {title: Mời | Invite, issues: notice, to: undertake}\n      pass: {",
		"\nstates:\n", `
states:
  undertake:
    title: Cam đoan | Give an undertaking
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    within: 10 days
    transitions:
      undertaken: {title: Đã cam đoan | Undertaken, to: sign}
`).Replace(ProcedureTexts["permit"])

	c := newNotifyingCity(t, withUndertaking, nil)
	id := c.openWithContact("desk")
	c.Act(id, "invite", "an")

	sent, headline := c.wantHeadline(id)
	if !strings.Contains(sent.Subject, "phản hồi") || !strings.Contains(headline, "give an undertaking") {
		t.Errorf("the headline is %q, and the notification %+v", headline, sent)
	}
}

func TestEmailToApplicantHasFrontDeskAddressAsReplyTo(t *testing.T) {
	c := newNotifyingCity(t, ProcedureTexts["permit"], nil)
	c.Load(Replaced(WardWithMail, "phone: 0900 000 100,", "phone: 0900 000 100, email: desk@ward.example,"))
	id := c.openWithContact("desk")
	c.Act(id, "request", "an")

	if sent, _ := c.wantHeadline(id); sent.ReplyTo != "desk@ward.example" || !strings.Contains(sent.Text, "desk@ward.example") {
		t.Errorf("the message is %+v", sent)
	}
}

func TestADecidedCaseAsksForItsFeeBeforeItOffersTheResult(t *testing.T) {
	paysLast := strings.NewReplacer(
		"not_by: [pass], to: collect}", "not_by: [pass], to: pay}",
		"\nstates:\n", `
states:
  pay:
    owner: desk
    duty: Theo dõi | Follow up
    waits_for: applicant
    task: payment
    within: 10 days
    transitions:
      paid: {title: Đã nộp | Paid, by: [program, desk], to: collect}
`).Replace(ProcedureTexts["permit"])

	c := cityOfApplicants(t, paysLast)
	id := c.OpenWithContact(citizen)
	c.Act(id, "pass", "an")
	c.Act(id, "sign", "chi")
	wantWords(t, c.expect(10*time.Minute, "applicant:supplement")[0], "cần nộp phí")
	c.Act(id, "paid", "an")
	c.expect(10*time.Minute, "applicant:result")
}
