package pagetest

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
)

// correct submits the form of a correction as a browser would, and follows the redirect.
func (act *fixture) correct(officer string, on response, number, event string, input url.Values) response {
	act.t.Helper()
	form := regexp.MustCompile(`(?s)name="do" value="` + event + `">.*?</form>`).FindString(on.text)
	if form == "" {
		act.t.Fatalf("no form makes %s:\n%s", event, on.text)
	}
	input.Set("do", event)
	for _, h := range hidden.FindAllStringSubmatch(form, -1) {
		input.Set(h[1], h[2])
	}
	got := act.post(officer, "/cases/"+number+"/correct", input)
	if got.Code == http.StatusSeeOther {
		return act.get(officer, got.Header().Get("Location"))
	}
	return got
}

// "Sửa" beside a value leads to its form. Nothing is recorded until the preview has been shown.
func TestCaseFieldCorrectionIsSavedOnlyAfterPreview(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nỡ")
	address := "/cases/" + number + "/correct?do=" + engine.Correct + "&field=owner"
	p.expect(p.get("binh", "/cases/"+number), http.StatusOK, `/correct">Sửa sai sót</a>`)
	p.expect(p.get("binh", "/cases/"+number+"/correct"), http.StatusOK, `href="`+address+`">Chủ hộ`)
	p.expect(p.get("chi", address), http.StatusOK, "Chỉ đơn vị tiếp nhận hoặc người đang giữ mới được sửa")

	page := p.get("binh", address)
	p.expect(page, http.StatusOK, "Đang ghi: <b>Trần Thị Nỡ</b>", ">Xem trước</button>")
	input := url.Values{"value.owner": {"Trần Thị Nở"}, "value.reason": {"Gõ nhầm dấu"}}
	page = p.correct("binh", page, number, engine.Correct, input)
	p.expect(page, http.StatusOK, `value="Trần Thị Nở"`, ">Gõ nhầm dấu</textarea>", "<dt>Thời hạn</dt><dd>Không đổi</dd>")
	p.expect(page, http.StatusOK, "Chưa có gì được ghi. Hãy xem lại các thay đổi, rồi bấm “Xác nhận”.")
	p.expect(p.get("binh", "/cases/"+number), http.StatusOK, "<h1>Trần Thị Nỡ ")

	page = p.correct("binh", page, number, engine.Correct, input)
	p.expect(page, http.StatusOK, "<dd>Trần Thị Nở<small>Trước là Trần Thị Nỡ. Lê Thị Bình sửa 16/11.</small>", "<q>Gõ nhầm dấu</q>")
}

// Replacing a document needs no preview, because a preview would not depend on the files.
func TestAttachmentCorrectionIsSavedWithoutPreview(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "ask")
	p.transition(number, "an", "bring")
	page := p.get("binh", "/cases/"+number+"/correct?field=drawing")
	page = p.correct("binh", page, number, engine.Correct, url.Values{"paper.drawing": {"on"}, "value.reason": {"Quét nhầm"}})
	p.expect(page, http.StatusOK, "<dt>Bản vẽ</dt><dd>Có bản giấy</dd>")
}

// A void waits for the head, who sees why and what it does, and confirms it with one click.
func TestRequestToVoidCaseTakesEffectOnlyAfterUnitHeadConfirms(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	page := p.get("binh", "/cases/"+number+"/correct")
	p.expect(page, http.StatusOK, ">Gửi để xác nhận</button>", "Nguyễn Văn An")
	refused := p.correct("binh", page, number, engine.Void, url.Values{})
	p.expect(refused, http.StatusUnprocessableEntity, `class="notice is-error"`, " open><summary>Tiếp nhận nhầm hoặc trùng")
	mistyped := p.correct("binh", page, number, engine.Void, url.Values{"value.reason": {"Nhầm thủ tục"}, "value." + engine.KeyDuplicateOf: {"0099"}})
	p.expect(mistyped, http.StatusNotFound, `class="notice is-error"`, `value="0099"`, ">Nhầm thủ tục</textarea>")
	page = p.correct("binh", refused, number, engine.Void, url.Values{"value.reason": {"Nhầm thủ tục"}})
	p.expect(page, http.StatusOK, "Chờ Nguyễn Văn An xác nhận", ">Rút đề nghị</a>")

	for range 2 { // before and after the summary is written
		p.expect(p.get("an", "/"), http.StatusOK, "Chờ tôi xác nhận", "Lê Thị Bình: đề nghị hủy", `href="/cases/`+number+`#pending"`)
		p.expect(p.get("chi", "/"), http.StatusOK, "Không có hồ sơ nào phải xử lý")
		p.check(p.RunOnce(t.Context()))
	}
	page = p.get("an", "/cases/"+number)
	if p.expect(page, http.StatusOK, "<q>Nhầm thủ tục</q>", "không tính vào các tỷ lệ"); strings.Count(page.text, `class="act"`) != 1 {
		t.Error("the confirmation is not the only filled button")
	}
	if page = p.press("an", page, number, engine.Confirm, nil); strings.Contains(page.text, "<b>Kiểm tra") {
		t.Error("the case is still open")
	}
}

// An ended case is on nobody's worklist, but the request to reopen it must appear on the head's.
func TestWithdrawnCaseIsReopenedAfterUnitHeadConfirmsRequest(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "binh", "withdraw")
	p.correct("binh", p.get("binh", "/cases/"+number+"/correct"), number, engine.Reopen, url.Values{"value.reason": {"Rút nhầm hồ sơ"}})
	p.check(p.RunOnce(t.Context()))
	p.expect(p.get("an", "/"), http.StatusOK, "1 việc đang chờ", ">Xem đề nghị</a>")
	p.expect(p.press("an", p.get("an", "/cases/"+number), number, engine.Confirm, nil), http.StatusOK, "<b>Kiểm tra")
}

// The desk enters an application that it received on paper earlier. The head is asked to confirm the earlier due date.
func TestCaseReceivedOnPaperDuringOutageCanBeBackdated(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permit, "starts: [sign], ", "", 1))
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	form := url.Values{"procedure": {"permit"}, "id": {"1"}, "value.owner": {"Trần Thị Nở"}, "received": {"2026-11-16T15:30"}}
	p.expect(p.post("binh", "/reception", form), http.StatusUnprocessableEntity, `name="received" value="2026-11-16T15:30"`)
	form.Set("value.reason", "Mất điện")
	form.Set("later", "1")
	p.expect(p.submit("binh", "/reception", form), http.StatusOK, "Chờ Nguyễn Văn An xác nhận", "<q>Mất điện</q>", "<s>25/11/2026 17:00</s> → 23/11/2026 17:00")
}

// The desk gets the form of the day on which it took the dossier.
func TestBackdatedReceptionUsesFormOfProcedureVersionInForceAtTimeOfReceipt(t *testing.T) {
	p := newFixture(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	second := strings.NewReplacer("version: 1", "version: 2", "needs: [owner]", "needs: [owner, floors, drawing]").Replace(permit)
	_, err := admin.For(p.Operator()).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(second)})
	p.check(err)
	p.load(strings.Replace(wardFile, "version: 1", "version: 2", 1))
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 2)))
	p.expect(p.get("binh", "/reception?procedure=permit"), http.StatusOK, "Số tầng", "Bản vẽ")

	form := url.Values{
		"procedure": {"permit"}, "id": {"1"}, "value.owner": {"Trần Thị Nở"}, "number.floors": {"2"},
		"received": {"2026-11-16T15:30"}, "value.reason": {"Mất điện"}, "reload": {"1"},
	}
	page := p.post("binh", "/reception", form)
	if p.expect(page, http.StatusOK, "Trần Thị Nở", "Mất điện"); strings.Contains(page.text, "Số tầng") || strings.Contains(page.text, `class="refusal"`) {
		t.Errorf("the form is not that of the first version:\n%s", page.text)
	}
	form.Del("reload")
	form.Del("number.floors")
	form.Set("later", "1")
	const caveat = "Hồ sơ theo phiên bản 1 của thủ tục chỉ vì một thời điểm nhận sớm hơn"
	page = p.submit("binh", "/reception", form)
	p.expect(page, http.StatusOK, "Chờ Nguyễn Văn An xác nhận", caveat)
	p.expect(p.get("an", "/"), http.StatusOK, caveat)
	number := regexp.MustCompile(`/cases/([^/"?#]+)/`).FindStringSubmatch(page.text)[1]
	declining := p.get("an", "/cases/"+number+"?do="+engine.Decline)
	p.expectNone(declining, `value="`+engine.Confirm+`"`)
	p.expect(declining, http.StatusOK, "phiên bản áp dụng khi thời điểm nhận đã khai không được chấp nhận")
}

func TestReceptionAcceptsApplicationForWithdrawnProcedureIfBackdatedBeforeWithdrawal(t *testing.T) {
	p := newFixture(t)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	_, err := admin.For(p.Operator()).Adopt(t.Context(), admin.Adoption{Procedure: "permit", Withdraw: true})
	p.check(err)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	p.expect(p.get("binh", "/reception?procedure=permit"), http.StatusOK, "hiện không áp dụng")

	form := url.Values{"procedure": {"permit"}, "received": {"2026-11-18T15:30"}, "reload": {"1"}}
	p.expect(p.post("binh", "/reception", form), http.StatusNotFound, "Vào thời điểm tiếp nhận")
	form.Set("received", "2026-11-16T15:30")
	p.expect(p.post("binh", "/reception", form), http.StatusOK, "Lý do nhập muộn")
	p.expect(p.submit("binh", "/reception", url.Values{
		"procedure": {"permit"}, "id": {"1"}, "value.owner": {"Trần Thị Nở"}, "received": form["received"], "value.reason": {"Mất điện"}, "later": {"1"},
	}), http.StatusOK, "Chờ Nguyễn Văn An xác nhận")
}

// newExtended returns a ward with a case that was due on 23 November, and that was then given ten more days.
func newExtended(t *testing.T) (act *fixture, number string) {
	act = newFixtureWith(t, strings.NewReplacer(
		"starts: [sign], ", "",
		"      measure:", "      inspect: {title: Xác minh | Inspect, at_most: 1, extends: {legal: 10 working days}}\n      measure:",
	).Replace(permit))
	number = act.fileCase("Trần Thị Nở")
	act.transition(number, "binh", "inspect")
	return act, number
}

func TestCorrectionPageValidatesPreviewsAndSubmitsChangeToDeadlineExtension(t *testing.T) {
	act, number := newExtended(t)
	address := "/cases/" + number + "/correct?do=" + engine.Correct + "&field=extend-legal"
	act.expect(act.get("binh", "/cases/"+number+"/correct"), http.StatusOK, "Gia hạn nhầm", `href="`+address+`"`)
	page := act.get("binh", address)
	act.expect(page, http.StatusOK, "Đang ghi: <b>10 ngày làm việc</b>")

	tooLong := url.Values{"value.extend-legal": {"11 ngày làm việc"}, "value.reason": {"Ghi nhầm"}}
	act.expect(act.correct("binh", page, number, engine.Correct, tooLong), http.StatusUnprocessableEntity, "10 ngày làm việc")

	input := url.Values{"value.extend-legal": {"không"}, "value.reason": {"Nhầm hồ sơ"}}
	page = act.correct("binh", page, number, engine.Correct, input)
	act.expect(page, http.StatusOK, "→ 23/11/2026 17:00")
	page = act.correct("binh", page, number, engine.Correct, input)
	act.expect(page, http.StatusOK, `id="pending"`, "10 ngày làm việc → không gia hạn")
}

func TestDeadlineExtensionCanBeCorrectedAndConfirmedInBrowser(t *testing.T) {
	act, number := newExtended(t)
	user := "binh"
	b, site := act.browse(&user)
	b.Scripts(false)
	b.Open(site + "/cases/" + number + "/correct?do=" + engine.Correct + "&field=extend-legal")
	b.Type("Thời gian gia hạn", "2 ngày làm việc")
	b.Type("Lý do", "Chỉ cần thêm hai ngày")
	b.Submit("Xem trước")
	b.Expect("26/11/2026") // the 24th is a holiday
	b.Inspect("correct-extension")
	b.Submit("Gửi")

	user = "an"
	b.Open(site + "/cases/" + number)
	b.Submit("Xác nhận")
	b.Expect("26/11")
}

func TestClerkVoidsDoubledCopyWithoutLookingUpItsOriginal(t *testing.T) {
	act := wardOnThursday(t)
	user := "em"
	b, site := act.browse(&user)
	certify := func() {
		b.Open(site + "/reception?procedure=certified-copy")
		b.Type("Họ tên người yêu cầu", "Âu Văn Hai")
		b.Type("Số bản sao", "2")
		b.Click("Bản chính giấy tờ")
		b.Click("Bản sao cần chứng thực")
		b.Type("Người đã ký", "Trần Xuân Bách")
		b.Type("Số phí thu lần này", "10.000")
		b.Submit("Tiếp nhận và trả kết quả")
	}
	certify()
	act.check(act.Advance(t.Context(), time.Date(2026, 12, 3, 1, 25, 0, 0, time.UTC)))
	certify()
	b.Expect("hãy bấm nút tiếp nhận lần nữa", "Đã trả kết quả hôm nay")
	b.Inspect("double-warning")
	b.Submit("Tiếp nhận và trả kết quả") // a second copy costs one more click

	list, err := act.in("phuong-hoan-kiem").Cases(t.Context(), view.Query{Ended: true})
	if act.check(err); len(list.Cases) != 2 {
		t.Fatalf("%d cases have ended, want 2", len(list.Cases))
	}
	original, double := list.Cases[0].Number, list.Cases[1].Number
	b.Open(site + "/cases/" + double)
	b.Submit("Sửa sai sót")
	b.Click("Hồ sơ bị nhập hai lần")
	b.Expect("Hủy vì trùng với hồ sơ "+original, "Đã thu 10.000 đồng ngày 03/12/2026")
	b.Click("Ghi nhầm hoặc ghi hai lần")
	b.Type("Lý do", "Bấm hai lần")
	b.Inspect("double-request")
	b.Submit("Xem trước")
	b.Expect("10.000 đồng không còn tính vào tổng thu")
	b.Submit("Gửi để xác nhận")

	act.expect(act.get("em", "/register"), http.StatusOK, "20.000 đồng")

	user = "diep"
	b.Open(site + "/cases/" + double)
	b.Expect("Hồ sơ được giữ lại", original, "tiền không bị thu hai lần")
	b.Inspect("double-confirm")
	b.Submit("Xác nhận")
	page := act.get("em", "/cases/"+double)
	act.expect(page, http.StatusOK, "khoản 10.000 đồng không bị thu hai lần")
	act.expectNone(page, "khi chưa có kết quả")
	act.expect(act.get("em", "/register"), http.StatusOK, "10.000 đồng (không tính vào tổng)")
	act.expectNone(page, "Sửa sai sót", "follows=")           // a duplicate needs no replacement
	act.expectNone(act.get("em", "/register"), "20.000 đồng") // the day's total has one fee
}
