package public_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// The applicant reads what to bring, why, by when and whom to call, and later that the date has changed.
func TestCasePageTellsApplicantWhatToBringAndByWhen(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	minh := f.visit("")
	minh.scan(receipt).expect(http.StatusOK, "23/11", "không cần làm gì", "Nhận kết quả trực tuyến").expectNone("Nguyễn Văn An")

	f.transition(receipt.Number, "an", "ask", input{"reason": "Chưa rõ ai đứng tên đất.", "lacks": "drawing", "items": "Hợp đồng thuê đất"})
	asked := minh.scan(receipt).expect(http.StatusOK,
		"cần bổ sung", "hết thứ tư 16/12", "Chưa rõ ai đứng tên đất.", "Bản vẽ", "Hợp đồng thuê đất",
		"Hoặc mang đến Bộ phận Một cửa, 12 phố Chợ", "thứ hai 16/11")
	if to := attribute(asked.named("a", "Gọi"), "href"); to != "tel:0900000100" {
		t.Errorf("the telephone's link is %s", to)
	}
	minh.click(asked, "Yêu cầu bổ sung").expect(http.StatusOK, "Mẫu số 02", "Đỗ Minh", "ngày 16/12/2026")

	f.check(f.Advance(t.Context(), monday.AddDate(0, 0, 2)))
	checking := minh.press(asked, "Xem lại", file{"file.drawing", "a.pdf", pdf}, file{"file.item-1", "b.pdf", pdf + "b"})
	minh.press(checking, "Xác nhận").expect(http.StatusOK, "25/11", "Ngày hẹn ban đầu là", "23/11")

	f.check(f.Advance(t.Context(), monday.AddDate(0, 0, 14)))
	minh.click(minh.scan(receipt), "English").expect(http.StatusOK, "25 Nov, and is overdue").expectNone("is being processed")
}

// The desk should accept the application on Monday 16 November, so that it would be due on the 18th. It accepts on
// Thursday, and tells the applicant Monday the 23rd.
func TestApplicantSeesOnlyDueDateThatTheyWereGivenAfterLateAcceptance(t *testing.T) {
	acceptedFirst := strings.NewReplacer(
		"within: 2 working days", "within: 2 working hours",
		"5 working days, starts: [examine], paused_in: [supplement]", "2 working days, starts: [sign]",
	).Replace(permit)
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": acceptedFirst})
	receipt := f.receive("Đỗ Minh")
	f.check(f.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	f.transition(receipt.Number, "an", "submit", nil)

	if got := f.read(receipt.Number).OriginalDue.LastDay.String(); got != "2026-11-18" {
		t.Fatalf("the office's original due date is %s, want 2026-11-18", got)
	}
	f.visit("").scan(receipt).expect(http.StatusOK, "23/11").expectNone("18/11", "Ngày hẹn ban đầu là")
}

func TestLateCaseWithStoppedTimerShowsOriginalDueDate(t *testing.T) {
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": strings.Replace(permit, "stops: [collect,", "stops: [sign, collect,", 1)})
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "an", "submit", nil)
	f.visit("").scan(receipt).expect(http.StatusOK).expectNone("Ngày hẹn ban đầu là")

	f.check(f.Advance(t.Context(), monday.AddDate(0, 0, 14)))
	f.visit("").scan(receipt).expect(http.StatusOK, "Ngày hẹn ban đầu là", "23/11")
}

func TestCasePageShowsDelayApologyWithNewPromisedDate(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "an", "apologise", input{"reason": "Phải mượn hồ sơ lưu trữ.", "promised": "2026-11-27"})

	minh := f.visit("")
	shown := minh.scan(receipt).expect(http.StatusOK, "xin lỗi", "27/11", "23/11", "Phải mượn hồ sơ lưu trữ.")
	minh.click(shown, "Phiếu xin lỗi").expect(http.StatusOK, "Mẫu số 04")

	f.transition(receipt.Number, "an", engine.Correct, input{"reason": "Gõ nhầm", "promised": "2026-11-26"})
	shown = minh.scan(receipt).expect(http.StatusOK, "26/11").expectNone("27/11")
	minh.click(shown, "Phiếu xin lỗi").expect(http.StatusOK, "26/11/2026").expectNone("27/11")
	minh.click(shown, "Giấy tiếp nhận").expect(http.StatusOK, "23/11/2026", "Ngày hẹn hiện nay", "26/11/2026").expectNone("27/11")
}

func TestCasePageShowsFeeAmountAndPaymentDeadlineButOffersNoOnlineAction(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "an", "charge", input{"fee_due": 75000})
	f.visit("").scan(receipt).expect(http.StatusOK, "lệ phí", "75.000 đồng", "hết thứ tư 16/12", "nơi và cách nộp").
		expectNone("/actions/", "Bản vẽ")
}

func TestCasePageHidesFeeAfterFullPaymentRefusalOrWithdrawal(t *testing.T) {
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": strings.NewReplacer(
		"data:\n", "data:\n  fee_paid: {type: money, title: Đã thu | Paid}\n",
		"desk], to: sign", "desk], needs: [fee_paid], to: sign",
		"      charge:", "      deny: {title: Bác | Deny, needs: [reason], issues: refusal, to: collect}\n      charge:",
	).Replace(permit)})

	for event, values := range map[string]input{"deny": {"reason": "Sai"}, "refuse": {"reason": "Sai"}, "withdraw": nil} {
		receipt := f.receive("Đỗ Minh")
		f.visit("").scan(receipt).expect(http.StatusOK, "75.000")
		f.transition(receipt.Number, "an", event, values)
		f.visit("").scan(receipt).expect(http.StatusOK).expectNone("75.000")
	}

	pay := func(number string, amount int) {
		f.transition(number, "an", "charge", input{"fee_due": 75000})
		f.transition(number, "an", "paid", input{"fee_paid": amount})
	}
	inFull, inPart := f.receive("Đỗ Minh"), f.receive("Lê Hoa")
	pay(inFull.Number, 75000)
	pay(inPart.Number, 5000)
	f.visit("").scan(inFull).expect(http.StatusOK).expectNone("75.000")
	f.visit("").scan(inPart).expect(http.StatusOK, "70.000") // what is still owed
}

func TestCasePageListsFeeNoticeButAsksForNoActionAfterPayment(t *testing.T) {
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": strings.Replace(permit, "to: payment", "issues: notice, to: payment", 1)})
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "an", "charge", input{"fee_due": 75000})
	f.transition(receipt.Number, "an", "paid", nil)
	f.visit("").scan(receipt).expect(http.StatusOK, "Tính lệ phí", "Ông, bà không cần làm gì lúc này.")
}

func TestSupersededReceiptIsMarkedAsReplaced(t *testing.T) {
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": strings.Replace(permit, "desk], to: sign", "desk], issues: receipt, to: sign", 1)})
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "an", "charge", input{"fee_due": 75000})
	f.visit("").scan(receipt).expectNone("Đã được thay")

	f.transition(receipt.Number, "an", "paid", nil)
	f.visit("").scan(receipt).expect(http.StatusOK, "Đã được thay")
}

func TestApplicantCanDownloadResult(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	const result = pdf + "<script>the permit</script>"
	f.grant(receipt.Number, result)

	minh := f.visit("")
	ready := minh.scan(receipt).expectNone("rút hồ sơ")
	ready = minh.click(ready, "English").expect(http.StatusOK, "The result is ready, and you can download it.")
	if class := attribute(ready.named("h1", "The result"), "class"); class != "ready" {
		t.Errorf("the headline has the class %q", class)
	}
	got := minh.click(ready, "Download: Signed permit").expect(http.StatusOK)
	if got.Body.String() != result || !strings.HasPrefix(got.Header().Get("Content-Disposition"), "attachment;") {
		t.Errorf("got %q with %v", got.Body, got.Header())
	}
	f.expectState(receipt.Number, "collect")
}

func TestRefusedCaseShowsReason(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "an", "refuse", input{"reason": "Nhà nằm trong hành lang đê."})
	f.visit("").scan(receipt).expect(http.StatusOK, "từ chối", "Nhà nằm trong hành lang đê.")
}

// confidential makes permit a confidential procedure, which only the desk opens.
var confidential = strings.NewReplacer("\nroles:", "\nconfidential: true\nroles:", "by: [applicant, desk], needs: [owner", "by: desk, needs: [owner")

func TestRefusalAwaitingCollectionIsNotShownAsSuccess(t *testing.T) {
	collected := strings.NewReplacer(
		"issues: refusal, to: refused", "issues: refusal, to: tell",
		"stops: [collect, refused]", "stops: [collect, tell]",
		"except: [collect]", "except: [collect, tell]",
		"  done:", `  tell:
    owner: desk
    waits_for: applicant
    duty: Trả văn bản từ chối | Hand the refusal over
    within: Đến nhận lúc nào cũng được | It may be collected at any time
    transitions:
      give_refusal: {title: Trả văn bản | Hand over, to: refused}
  done:`).Replace(permit)

	for name, text := range map[string]string{"ordinary": collected, "confidential": confidential.Replace(collected)} {
		t.Run(name, func(t *testing.T) {
			f := newEmptyFixture(t)
			f.load(ward, map[string]string{"permit": text})
			receipt := f.receive("Đỗ Minh")
			f.transition(receipt.Number, "an", "refuse", input{"reason": "Nhà nằm trong hành lang đê."})

			minh := f.visit("")
			refused := minh.click(minh.scan(receipt), "English")
			refused.expect(http.StatusOK, "to collect the written refusal").expectNone(`class="ready"`)
		})
	}
}

func TestWithdrawalRequiresSignedInApplicant(t *testing.T) {
	f := newFixture(t)
	hoa := f.visit("hoa")
	own := hoa.apply().expectNone("Muốn rút hồ sơ")
	action := attribute(own.named("a", "Rút hồ sơ"), "href")
	confirming := hoa.open(action).expect(http.StatusOK, "Rút hồ sơ")

	withReceipt := f.visit("")
	withReceipt.scan(f.receiptOf(own.number())).expect(http.StatusOK, "Muốn rút hồ sơ").expectNone("/actions/")
	withReceipt.press(confirming, "Xác nhận")
	f.expectState(own.number(), "examine")

	hoa.press(confirming, "Xác nhận").expect(http.StatusOK, "Chúng tôi đã nhận được")
	f.expectState(own.number(), "withdrawn")
}

func TestCasePageShowsCounterHours(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	f.visit("").scan(receipt).expectNone("thứ bảy")

	f.load(ward+"sessions: [{days: sat, hours: [\"07:30-11:30\"]}]\n", nil)
	f.visit("").scan(receipt).expect(http.StatusOK, "trực thứ bảy, trừ dịp nghỉ lễ, Tết: 07:30–11:30")
}

// Other people may see a receipt, so the page of a confidential case shows no text that an officer wrote.
func TestConfidentialCasePageHidesReasonsAndDocuments(t *testing.T) {
	f := newEmptyFixture(t)
	f.load(ward, map[string]string{"permit": confidential.Replace(permit)})
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "an", "ask", input{"reason": "Chưa rõ ông Kha xây khi nào", "lacks": "drawing", "items": "Ảnh nhà ông Kha"})

	anybody := f.visit("")
	asked := anybody.scan(receipt).expect(http.StatusOK, "cần bổ sung", "Bản vẽ", "được giữ bí mật").expectNone("ông Kha", "/papers/")
	anybody.press(asked, "Xem lại").expect(http.StatusUnprocessableEntity).expectNone("ông Kha")
	anybody.open("/public").expectNone("Cấp giấy phép")
}

// The applicant sees no change while a request to void the case is pending. A voided case is not shown as refused, and
// the reason is never shown.
func TestVoidedCaseIsNotShownAsRefusedAndHidesReason(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	f.transition(receipt.Number, "binh", engine.Void, input{"reason": "Bấm hai lần"})
	f.visit("").scan(receipt).expect(http.StatusOK, "Đang giải quyết").expectNone("Bấm hai lần")

	f.transition(receipt.Number, "an", engine.Confirm, nil)
	f.visit("").scan(receipt).expect(http.StatusOK, "nhập nhầm").expectNone("Bấm hai lần")
}

// survey is a child of the permit that may ask the applicant for a plan.
const survey = `language: 1
procedure: survey
version: 1
title: Khảo sát | Survey
legal: {basis: [Luật Xây dựng 2014]}
roles: {signer: Người ký | Signatory}
documents: {exits: Sơ đồ lối thoát nạn | Plan of the exits}
open: {title: Hỏi | Ask, by: parent, to: survey}
states:
  survey:
    owner: signer
    duty: Khảo sát | Survey
    within: 2 working days
    transitions:
      ask: {title: Yêu cầu bổ sung | Ask for papers, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      agree: {title: Đồng ý | Agree, to: done}
      stop: {title: Thôi | Stop, by: parent, to: stopped}
  supplement:
    owner: signer
    waits_for: applicant
    duty: Chờ bổ sung | Wait for papers
    within: 30 days
    transitions:
      bring: {title: Bổ sung giấy tờ | Send the documents, by: [applicant, signer], needs: [exits], to: survey}
      stop: {by: parent, to: stopped}
  done: {title: Đồng ý | Agreed, outcome: done}
  stopped: {title: Đã thôi | Stopped, outcome: cancelled}
`

// newFixtureWithTwoAsks returns the number of a case whose two children each wait for a plan.
func newFixtureWithTwoAsks(t *testing.T) (f *fixture, number string) {
	parent := strings.NewReplacer(
		"      charge:", "      consult: {title: Hỏi | Consult, to: consult}\n      charge:",
		"  supplement:\n", `  consult:
    owner: desk
    waits_for: child
    duty: Chờ khảo sát | Await the surveys
    within: 3 working days
    opens:
      first: {procedure: survey, at: signer}
      second: {procedure: survey, at: signer}
    transitions:
      answered: {title: Đã khảo sát | Surveyed, after: all children, to: sign}
  supplement:
`).Replace(permit)
	f = newEmptyFixture(t)
	district := strings.Replace(ward, "procedures: {", "procedures: {survey: {version: 1}, ", 1)
	f.load(district, map[string]string{"permit": parent, "survey": survey})

	number = f.receive("Đỗ Minh").Number
	f.transition(number, "an", "consult", nil)
	f.check(f.RunOnce(t.Context()))
	f.transition(number+".1", "chi", "ask", input{"reason": "Chưa rõ lối thoát của tầng một.", "lacks": "exits"})
	f.transition(number+".2", "chi", "ask", input{"reason": "Chưa rõ lối thoát của tầng hai.", "lacks": "exits"})
	return f, number
}

func TestUploadedExtraDocumentResumesOnlyChildCaseThatRequestedIt(t *testing.T) {
	f, number := newFixtureWithTwoAsks(t)
	minh := f.visit("")
	both := minh.scan(f.receiptOf(number)).expect(http.StatusOK, "tầng một", "tầng hai", "Sơ đồ lối thoát nạn", "hết thứ tư 16/12")
	both.expectNone(number+".", "Phạm Chi")

	checking := minh.press(minh.click(both, "Bổ sung giấy tờ"), "Xem lại", file{"file.exits", "a.pdf", pdf})
	minh.press(checking, "Xác nhận").expect(http.StatusOK, "Chúng tôi đã nhận được", "tầng hai").expectNone("tầng một")
	f.expectState(number+".1", "survey")
	f.expectState(number+".2", "supplement")
}
