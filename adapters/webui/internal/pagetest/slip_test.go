package pagetest

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// Each slip uses the form in force when the case was received, filled in from the
// journal.
func TestPrintedSlipsUseJournalDataAndTemplateInForceWhenCaseWasReceived(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer(
		"data:\n", "data:\n  promised: {type: date, title: Ngày hẹn lại | New date}\n",
		"[reason, lacks], to:", "[reason, lacks], issues: supplement_request, to:",
		"      sign: {title", `      apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], issues: apology}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
      sign: {title`,
	).Replace(permit)+"  refused: {title: Đã từ chối | Refused, outcome: refused}\n")
	opened, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "an", Input: map[string]any{
		"owner": "Trần Thị Nở", "address": "12 Hàng Bông", "phone": "0912 345 678", "result_by": "post",
	}}})
	p.check(err)
	number := opened.Number
	p.check(p.Advance(t.Context(), monday.Add(time.Minute)))
	other := p.fileCase("Đỗ Minh")
	at := "/cases/" + number + "/"
	tr := func(event, reason string, values map[string]any) {
		t.Helper()
		if values == nil {
			values = map[string]any{}
		}
		values["reason"] = reason
		_, err := p.Operator().Do(t.Context(), number, engine.Command{Event: event, Actor: "chi", Input: values})
		p.check(err)
	}
	p.expect(p.get("an", at+"receipt"), http.StatusNotFound)
	p.transition(number, "an", "ask")
	p.expect(p.get("an", at+"supplement_request"), http.StatusOK, "Mẫu số 02, Thông tư 13/2026/TT-BTP",
		"<li>Bản vẽ</li>", "Thiếu bản vẽ", "NGƯỜI HƯỚNG DẪN", "<b>Nguyễn Văn An</b>", "ngày 16/12/2026")
	p.transition(number, "an", "bring")
	p.transition(number, "an", "submit")
	tr("apologise", "Người ký đi vắng", map[string]any{"promised": "2026-11-27"})
	p.expect(p.get("an", at+"apology"), http.StatusOK, "Mẫu số 04", "Kính gửi: Trần Thị Nở",
		"hẹn trả vào 17 giờ 00, thứ hai ngày 23/11/2026", "Người ký đi vắng", "thứ sáu ngày 27/11/2026",
		"THỦ TRƯỞNG", "<b>Phạm Chi</b>")
	p.transition(number, "chi", "send_back")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	p.transition(number, "an", "submit")
	tr("refuse", "Không đủ điều kiện", nil)
	p.expect(p.get("an", at+"refusal"), http.StatusOK, "Thông báo từ chối giải quyết", "Không đủ điều kiện", "<dd>Trần Thị Nở</dd>")
	p.expect(p.get("an", "/cases/"+number), http.StatusOK, `refusal?entry=`)
	p.expect(p.get("an", "/cases/"+number+"?history"), http.StatusOK, `supplement_request?entry=`, `href="`+at+`control_sheet"`)

	sheet := p.get("an", at+"control_sheet")
	p.expect(sheet, http.StatusOK, "Mẫu số 07", "Giao: Một cửa<br>Nhận: Lãnh đạo", "Giao: Lãnh đạo<br>Nhận: Một cửa", "Trước hạn", "Quá hạn", "Trả lại (lần 1)")
	if strings.Contains(sheet.text, "Trần Thị Nở") || strings.Count(sheet.text, "Quá hạn") != 1 {
		t.Errorf("the control sheet names the applicant, or somebody late who was not:\n%s", sheet.text)
	}

	p.expect(p.get("an", at+"receipt"), http.StatusOK, "<dt>Địa chỉ:</dt><dd>12 Hàng Bông</dd>", "<dd>0912 345 678</dd>", "<dd>qua dịch vụ bưu chính</dd>")
	p.transition(other, "an", "withdraw")
	p.expect(p.get("an", "/cases/"+other+"/stop_notice"), http.StatusOK, "Mẫu số 06", "<dd>Đỗ Minh</dd>", "dừng giải quyết hồ sơ này")
	p.expect(p.get("chi", "/cases/"+other+"/stop_notice"), http.StatusForbidden)
	p.expect(p.get("chi", "/cases/"+other+"/control_sheet"), http.StatusOK)

	p.expect(p.get("an", "/register?on=2026-11"), http.StatusOK, "Mẫu số 08",
		"<td>1</td><td>"+number+"</td>", "<td>2</td><td>"+other+"</td>",
		"<td>Trần Thị Nở</td><td>12 Hàng Bông, 0912 345 678</td>", "<td>Đỗ Minh</td>",
		"<td>23/11/2026<br>Hẹn lại: 27/11/2026</td>", "Đã rút", "từ ngày 01/11/2026 đến ngày 30/11/2026")
	if day := p.get("chi", "/register?on=2026-11-16"); strings.Contains(day.text, "Đỗ Minh") || !strings.Contains(day.text, other) {
		t.Errorf("the logbook names somebody to who may not read it:\n%s", day.text)
	}
	p.expect(p.get("an", "/register?on=2026-11-17"), http.StatusOK, "tiếp nhận ngày 17/11/2026", "Không tiếp nhận hồ sơ nào")
	p.expect(p.get("an", "/register?on=x"), http.StatusUnprocessableEntity)
}

// permitWithReceipt issues the receipt as soon as the case is opened.
var permitWithReceipt = strings.Replace(permit, "needs: [owner],", "needs: [owner], issues: receipt,", 1)

// receiptCode returns the eight letters on the receipt of a case.
func (act *fixture) receiptCode(number string) string {
	act.t.Helper()
	slip, err := act.Operator().Slip(act.t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: number})
	act.check(err)
	return slip.Code
}

func TestReceiptOmitsLookupURLAndQRCodeWhenServerIsNotPublic(t *testing.T) {
	p, _ := newAdministered(t)
	const warning = "chưa tra cứu được từ nhà"
	if page := p.get("khoa", "/admin"); strings.Contains(page.text, warning) {
		t.Error("a public server warns")
	}
	p.makeInternal("khoa")
	p.expect(p.get("khoa", "/admin"), http.StatusOK, warning, "Chưa gửi thông báo")

	p = newFixtureWith(t, permitWithReceipt)
	number := p.fileCase("Đỗ Minh")
	p.makeInternal("an")
	receipt := p.get("an", "/cases/"+number+"/receipt")
	p.expect(receipt, http.StatusOK, "Tra cứu: hỏi Một cửa")
	if strings.Contains(receipt.text, "/lookup") || strings.Contains(receipt.text, `aria-label="QR"`) {
		t.Errorf("the receipt of an internal server has a lookup address or QR code, want neither:\n%s", receipt.text)
	}
	p.expect(p.get("an", "/admin"), http.StatusForbidden, "chỉ dành cho quản trị viên")
}

// makeInternal replaces the web UI with one that applicants cannot reach, at which an officer is signed in.
func (act *fixture) makeInternal(officer string) {
	people, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	act.Handler, err = webui.New(act.Engine, webui.Config{Access: people, IsInternal: true, Caller: func(context.Context) (view.Identity, bool) {
		return view.Identity{District: "xa-a", Officer: officer}, true
	}})
	act.check(err)
}

func TestReceiptLinksToPublicLookup(t *testing.T) {
	p := newFixtureWith(t, permitWithReceipt)
	number := p.fileCase("Hồ Quang Khánh")
	letters := p.receiptCode(number)
	if again := p.receiptCode(number); again != letters || len(letters) != 8 {
		t.Fatalf("%q, then %q", letters, again)
	}
	p.expect(p.get("an", "/cases/"+number+"/receipt"), http.StatusOK, "mã tra cứu <b>"+letters+"</b>", "example.com/lookup", "<svg")
}

func TestReceiptShowsFieldValuesAndDeskDetails(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permitWithReceipt, "needs: [owner],", `needs: [owner, "floors?"],`, 1))
	p.load(strings.Replace(wardFile, "title: Một cửa", "phone: 0900 000 100, email: motcua@xa.example, title: Một cửa", 1))
	opened, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an", Input: map[string]any{"owner": "Đỗ Minh", "floors": 3},
	}})
	p.check(err)
	p.expect(p.get("an", "/cases/"+opened.Number+"/receipt"), http.StatusOK, "<dt>Số tầng:</dt><dd>3</dd>", "Điện thoại: 0900 000 100", "motcua@xa.example")
}

func TestReceiptOfConfidentialCaseIsNotFoundForUninvolvedOfficer(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permitWithReceipt, "\nroles:", "\nconfidential: true\nroles:", 1))
	p.expect(p.get("chi", "/cases/"+p.fileCase("Đỗ Minh")+"/receipt"), http.StatusNotFound)
}
