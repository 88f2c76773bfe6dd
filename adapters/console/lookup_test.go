package console_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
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
	p.expect(p.get("", at(number, " "+strings.ToLower(letters[:4])+" "+letters[4:])), http.StatusOK, "Xã A", "Cấp giấy phép", "Một cửa đang giữ hồ sơ")
	p.move(number, "an", "ask")
	p.expect(p.get("", at(number, letters)), http.StatusOK, "Hồ sơ đang chờ", "người nộp bổ sung: Bản vẽ")
	p.move(other, "an", "submit")
	lettersOfOther := p.receiptCode(other)
	p.expect(p.get("an", "/cases/"+other+"/receipt"), http.StatusOK, "tám chữ cái <b>"+lettersOfOther+"</b>", "example.com/lookup", "<svg")
	page := p.get("", at(other, lettersOfOther))
	p.expect(page, http.StatusOK, "Đến nhận kết quả", "23/11", "Lãnh đạo đang giữ hồ sơ và chưa trễ hạn")
	for _, name := range []string{"Đỗ Minh", "Nguyễn Văn An", "Phạm Chi", "Thiếu bản vẽ"} {
		if strings.Contains(page.text, name) {
			t.Errorf("anybody may read %s", name)
		}
	}
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 14)))
	p.expect(p.get("", at(other, lettersOfOther)), http.StatusOK, "đã quá hẹn")

	wrong := p.get("", at(number, lettersOfOther))
	p.expect(wrong, http.StatusNotFound, "Không có hồ sơ nào có mã và tám chữ cái ấy")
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
	p.expect(p.get("", receipt), http.StatusOK, "Hồ sơ đang chờ người nộp: <b>nộp lệ phí</b>")
	p.move(number, "an", "paid")
	p.move(number, "an", "stamp")
	p.check(p.Advance(t.Context(), monday.Add(50*time.Hour)))
	p.expect(p.get("", receipt), http.StatusOK, "<b>Đã có kết quả</b>, mời đến Một cửa nhận.")
	p.expect(p.get("an", "/cases/"+number), http.StatusOK,
		"<b>Đã có kết quả</b> từ 09:00 thứ hai 16/11, <b>sớm 5 ngày</b> so với hạn. <b>Một cửa</b> chờ người nộp: trả giấy phép; đến nhận lúc nào cũng được.")
	p.move(number, "an", "give")
	p.expect(p.get("an", "/cases/"+number), http.StatusOK, "<b>Đã cấp</b> lúc 11:00 thứ tư 18/11; có kết quả từ 09:00 thứ hai 16/11, <b>sớm 5 ngày</b> so với hạn.")
}
