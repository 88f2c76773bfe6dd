package webui_test

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// permitWithReceipt issues the receipt as soon as the case is opened.
var permitWithReceipt = strings.Replace(permit, "needs: [owner],", "needs: [owner], issues: receipt,", 1)

// receiptCode returns the eight letters on the receipt of a case.
func (act *fixture) receiptCode(number string) string {
	act.t.Helper()
	slip, err := act.Operator().Slip(act.t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: number})
	act.check(err)
	return slip.Code
}

func TestAnInternalServerPrintsNoAddress(t *testing.T) {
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
		t.Error(receipt.text)
	}
	p.expect(p.get("an", "/admin"), http.StatusForbidden, "chỉ dành cho quản trị viên")
}

// makeInternal replaces the web UI with one that applicants cannot reach, at which an officer is signed in.
func (act *fixture) makeInternal(officer string) {
	people, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	act.Handler, err = webui.New(act.Engine, webui.Config{Access: people, IsInternal: true, Caller: func(context.Context) (engine.Identity, bool) {
		return engine.Identity{District: "xa-a", Officer: officer}, true
	}})
	act.check(err)
}

// Anyone with the receipt sees where the case is, but no name.
func TestAReceiptTellsWhereTheCaseIs(t *testing.T) {
	p := newFixtureWith(t, permitWithReceipt)
	number, other := p.fileCase("Hồ Quang Khánh"), p.fileCase("Đỗ Minh")
	letters := p.receiptCode(number)
	if again := p.receiptCode(number); again != letters || len(letters) != 8 {
		t.Fatalf("%q, then %q", letters, again)
	}
	at := func(number, letters string) string {
		return "/lookup?" + url.Values{"number": {number}, "letters": {letters}}.Encode()
	}
	p.expect(p.get("", "/lookup"), http.StatusOK, "Mã hồ sơ", "dichvucong.gov.vn")
	p.expect(p.get("", at(number, " "+strings.ToLower(letters[:4])+" "+letters[4:])), http.StatusOK, "Xã A", "Cấp giấy phép", "Tại Một cửa")
	p.move(number, "an", "ask")
	p.expect(p.get("", at(number, letters)), http.StatusOK, "còn thiếu <b>1 giấy tờ", "<h2>Bản vẽ</h2>", "Vì sao cần: Thiếu bản vẽ")
	p.move(other, "an", "submit")
	lettersOfOther := p.receiptCode(other)
	p.expect(p.get("an", "/cases/"+other+"/receipt"), http.StatusOK, "mã tra cứu <b>"+lettersOfOther+"</b>", "example.com/lookup", "<svg")
	page := p.get("", at(other, lettersOfOther))
	p.expect(page, http.StatusOK, "Hẹn trả kết quả", "23/11", "Tại Lãnh đạo")
	for _, name := range []string{"Đỗ Minh", "Nguyễn Văn An", "Phạm Chi", "Thiếu bản vẽ"} {
		if strings.Contains(page.text, name) {
			t.Errorf("anybody may read %s", name)
		}
	}
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 14)))
	p.expect(p.get("", at(other, lettersOfOther)), http.StatusOK, "đã quá hạn")

	wrong := p.get("", at(number, lettersOfOther))
	p.expect(wrong, http.StatusNotFound, "Không có hồ sơ nào khớp với mã hồ sơ và mã tra cứu ấy")
	if none := p.get("", at("xa-a-261116-0099", letters)); none.Code != wrong.Code || strings.ReplaceAll(none.text, "xa-a-261116-0099", number) != strings.ReplaceAll(wrong.text, lettersOfOther, letters) {
		t.Errorf("a number that there is not is told apart:\n%s", none.text)
	}
	for range 60 {
		wrong = p.get("", at(number, "BBBBBBBB"))
	}
	p.expect(wrong, http.StatusTooManyRequests, "chờ một phút")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 15)))
	p.expect(p.get("", at(number, letters)), http.StatusOK)
}

// Waiting for collection or payment is not shown as missing papers. The case shows when
// its result became ready and when it actually ended.
func TestAResultWaitsForItsOwner(t *testing.T) {
	text := strings.NewReplacer("stops: [done]", "stops: [collect]", "Ký | Sign, to: done", "Ký | Sign, to: payment", "  done: {", `  payment:
    owner: desk
    waits_for: applicant
    duty: Nộp lệ phí | Pay the fee
    within: 30 days
    moves:
      paid: {title: Đã nộp | Paid, to: stamp}
  stamp:
    owner: desk
    duty: Đóng dấu | Stamp it
    within: 1 working day
    moves:
      stamp: {title: Đóng dấu | Stamp, to: collect}
  collect:
    owner: desk
    waits_for: applicant
    duty: Trả giấy phép | Hand the permit over
    within: Đến nhận lúc nào cũng được | It may be collected at any time
    moves:
      give: {title: Trả kết quả | Hand over, to: done}
  done: {`).Replace(permitWithReceipt)
	p := newFixtureWith(t, text)
	number := p.fileCase("Đỗ Minh")
	letters := p.receiptCode(number)
	receipt := "/lookup?" + url.Values{"number": {number}, "letters": {letters}}.Encode()
	p.move(number, "an", "submit")
	p.move(number, "chi", "sign")
	p.expect(p.get("", receipt), http.StatusOK, "Hồ sơ đang chờ ông, bà: <b>nộp lệ phí</b>")
	p.move(number, "an", "paid")
	p.move(number, "an", "stamp")
	p.check(p.Advance(t.Context(), monday.Add(50*time.Hour)))
	p.expect(p.get("", receipt), http.StatusOK, "<b>Đã có kết quả</b>, mời đến Một cửa nhận.")
	p.expect(p.get("an", "/cases/"+number), http.StatusOK,
		"Có kết quả lúc 09:00 thứ hai 16/11", "<b>Sớm 5 ngày làm việc</b>", "<b>Một cửa</b>", "Đang chờ người nộp", "<b>Trả giấy phép</b>", "Đến nhận lúc nào cũng được")
	p.move(number, "an", "give")
	p.expect(p.get("an", "/cases/"+number), http.StatusOK, "<b>Đã cấp</b>", "Có kết quả lúc 09:00 thứ hai 16/11", "<b>Sớm 5 ngày làm việc</b>", "Đã trả lúc 11:00 thứ tư 18/11")
}

// The number is taken as the slip prints it and as people type it, and no spelling wins further guesses. Only the
// number without the office's code is counted apart.
func TestTheNumberInAnySpelling(t *testing.T) {
	p := newFixtureWith(t, permitWithReceipt)
	number := p.fileCase("Đỗ Minh")
	letters := p.receiptCode(number)
	try := func(number, letters string) response {
		return p.get("", "/lookup?"+url.Values{"number": {number}, "letters": {letters}}.Encode())
	}
	for _, typed := range []string{
		"Số: xa-a-261116-0001/TNHS", "Xa-a-261116-0001", "XA A 261116 0001 / tnhs", "mã hồ sơ xã-a–261116–0001.", "261116-0001", "2611160001", "so 261116-1", "xa-a-261116-OOO1",
	} {
		p.expect(try(typed, letters[:4]+"-"+letters[4:]), http.StatusOK, number)
		p.expect(try(typed, "BBBBBBBB"), http.StatusNotFound)
		if key := engine.ReceiptKey(typed); key != engine.ReceiptKey(number) && key != engine.ReceiptKey("261116-0001") {
			t.Errorf("guesses at %q are counted apart, as %q", typed, key)
		}
	}
	for _, typed := range []string{"0001", "xa-b-261116-0001", "261116-0002", "ố"} {
		p.expect(try(typed, letters), http.StatusNotFound)
	}

	p.load(strings.Replace(wardFile, "district: xa-a", "district: xa-c", 1))
	_, err := p.in("xa-c").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "an", Input: map[string]any{"owner": "Lê Hà"}}})
	p.check(err)
	p.expect(try("261116-0001", letters), http.StatusNotFound, "cả phần đầu của mã")
	p.expect(try("Số: xa-a-261116-0001/TNHS", letters), http.StatusOK)
}

// The applicant reads what to bring, why, by when and whom to call, and later that the date has changed.
func TestTheLookupSaysWhatToDo(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer("starts: [sign]", "starts: [examine], paused_in: [supplement]", "submit: {title: Trình ký | Submit, issues: receipt,", "submit: {title: Trình ký | Submit,",
		"needs: [owner],", `needs: [owner, "floors?"], issues: receipt,`).Replace(permit))
	p.load(strings.Replace(wardFile, "title: Một cửa", "phone: 0900 000 100, email: motcua@xa.example, address: 12 phố Chợ, title: Một cửa", 1))
	opened, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an", Input: map[string]any{"owner": "Đỗ Minh", "floors": "3"},
	}})
	p.check(err)
	p.expect(p.get("an", "/cases/"+opened.Number+"/receipt"), http.StatusOK, "<dt>Số tầng:</dt><dd>3</dd>", "Điện thoại: 0900 000 100", "motcua@xa.example")
	at := "/lookup?" + url.Values{"number": {opened.Number}, "letters": {p.receiptCode(opened.Number)}}.Encode()
	_, err = p.in("xa-a").Do(t.Context(), opened.Number, engine.Command{
		Event: "ask", Actor: "an",
		Input: map[string]any{
			"lacks":  []string{"drawing"},
			"items":  []string{"Hợp đồng thuê đất"},
			"reason": "đất không đứng tên ông đỗ minh.",
		},
	})
	p.check(err)
	p.expect(p.get("", at), http.StatusOK, "<b>2 giấy tờ</b>", "<h2>Hợp đồng thuê đất</h2>", "Vì sao cần: đất không đứng tên ông ….",
		"chậm nhất <b>hết thứ tư 16/12</b>", "Một cửa, 12 phố Chợ", `href="tel:0900000100"`)
	p.pictures("", at)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 2)))
	p.move(opened.Number, "an", "bring")
	p.expect(p.get("", at), http.StatusOK, "Ngày hẹn đã đổi", "23/11; nay là", "25/11")
}

// A receipt may be seen by others, so the look-up of a confidential case has no officer's words.
func TestTheLookupOfAConfidentialCase(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permitWithReceipt, "\nroles:", "\nconfidential: true\nroles:", 1))
	number := p.fileCase("Đỗ Minh")
	_, err := p.in("xa-a").Do(t.Context(), number, engine.Command{
		Event: "ask", Actor: "an",
		Input: map[string]any{
			"lacks":  []string{"drawing"},
			"items":  []string{"Ảnh nhà ông Kha"},
			"reason": "Chưa rõ ông Kha xây khi nào",
		},
	})
	p.check(err)
	page := p.get("", "/lookup?"+url.Values{"number": {number}, "letters": {p.receiptCode(number)}}.Encode())
	if p.expect(page, http.StatusOK, "<b>2 giấy tờ</b>", "<h2>Bản vẽ</h2>", "thuộc diện bảo mật"); strings.Contains(page.text, "ông Kha") {
		t.Errorf("the page names whom the case concerns:\n%s", page.text)
	}
	p.expect(p.get("chi", "/cases/"+number+"/receipt"), http.StatusNotFound)
}

// A request to void changes nothing for the applicant. A void is no refusal, and its reason stays inside.
func TestTheLookupOfAVoidedCase(t *testing.T) {
	p := newFixtureWith(t, permitWithReceipt)
	number := p.fileCase("Đỗ Minh")
	at := "/lookup?" + url.Values{"number": {number}, "letters": {p.receiptCode(number)}}.Encode()
	_, err := p.in("xa-a").Do(t.Context(), number, engine.Command{Event: engine.Void, Actor: "binh", Input: map[string]any{"reason": "Bấm hai lần"}})
	p.check(err)
	p.expect(p.get("", at), http.StatusOK, "đang được giải quyết")
	p.move(number, "an", engine.Confirm)
	page := p.get("", at)
	if p.expect(page, http.StatusOK, "đã hủy vì nhập nhầm", "không phải là từ chối"); strings.Contains(page.text, "Bấm hai lần") {
		t.Error("the page has the reason")
	}
}
