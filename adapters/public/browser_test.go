package public_test

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

// browser is Chromium without scripts, at the pages of a fixture.
type browser struct {
	*browsertest.Browser
	site string
}

// browse starts a browser, which is signed in with a login unless that is "".
func (f *fixture) browse(login string) browser {
	b := browsertest.Start(f.t)
	server := httptest.NewServer(f.handler)
	f.t.Cleanup(server.Close)

	b.Open(server.URL + "/public")
	if login != "" {
		b.Eval(`document.cookie = "` + loginCookie + "=" + login + `; path=/"`)
	}
	b.Scripts(false)
	return browser{b, server.URL}
}

// inspect checks the page at an address in English, and then in Vietnamese.
func (b browser) inspect(name, address string) {
	separator := "?"
	if strings.Contains(address, "?") {
		separator = "&"
	}
	for _, lang := range []string{"en", "vi"} {
		b.Open(b.site + address + separator + "lang=" + lang)
		b.Inspect("public-" + name + "-" + lang)
	}
}

func TestACitizenAppliesAndGetsTheResultInABrowser(t *testing.T) {
	f := newFixture(t)
	b := f.browse("hoa")
	scan := filepath.Join(t.TempDir(), "trang-1.pdf")
	f.check(os.WriteFile(scan, []byte(pdf), 0o600))

	b.inspect("offer", permitOffer)
	b.inspect("form", permitOffer+"/apply")
	b.Type("Họ tên chủ nhà", "Mai Thị Hoa")
	b.Type("Số tầng", "70")
	b.Upload("Đơn đề nghị", scan)
	b.Submit("Xem lại")
	b.Expect("Chưa gửi được", "trang-1.pdf")
	b.Inspect("public-refused")

	b.Click("Thay mái")
	b.Type("Số tầng", "2")
	b.Eval(`document.querySelector("[value=post]").checked = true`)
	b.Submit("Xem lại")
	b.Expect("Chưa gửi được")
	b.Inspect("public-post-without-address")
	b.Type("Địa chỉ", "5 Hàng Gai")
	b.Press("Enter") // it must not remove the file
	b.Expect("Xem lại trước khi gửi", "trang-1.pdf")
	b.Inspect("public-check")
	b.Submit("Nộp hồ sơ")
	b.Inspect("public-sent")

	const number = "xa-a-261116-0001"
	f.askForDrawing(number)
	b.inspect("cases", "/public/cases")
	b.inspect("supplement", "/public/cases/"+number)
	b.Upload("Bản vẽ", scan)
	b.Submit("Thêm ảnh trang khác")
	b.Submit("Xem lại")
	b.Submit("Xác nhận")

	f.transition(number, "an", "apologise", input{"reason": "Hồ sơ nhà năm 1998 phải mượn từ kho lưu trữ.", "promised": "2026-11-27"})
	b.inspect("apology", "/public/cases/"+number)
	b.Submit("Rút hồ sơ")
	b.Inspect("public-withdraw")

	f.grant(number, pdf)
	b.inspect("ready", "/public/cases/"+number)
	b.Submit("Giấy tiếp nhận")
	b.Inspect("public-slip")
	if sheets := b.Print("public-slip"); sheets != 1 {
		t.Errorf("the receipt takes %d sheets", sheets)
	}
}

func TestCaseLookupStatusAndErrorPagesPassAccessibilityChecks(t *testing.T) {
	f, number := newFixtureWithTwoAsks(t)
	charged := f.receive("Lê Hà")
	f.transition(charged.Number, "an", "apologise", input{"reason": "Phải mượn hồ sơ lưu trữ.", "promised": "2026-11-27"})
	f.transition(charged.Number, "an", "charge", input{"fee_due": 75000})

	b := f.browse("")
	b.inspect("lookup", lookupURL(number, "BBBBBBBB"))
	b.inspect("asks", lookupURL(number, f.receiptOf(number).Code))
	b.inspect("fee", lookupURL(charged.Number, charged.Code))
	b.inspect("error", "/public/nothing")
}

func TestHomeAndDistrictPagesPassAccessibilityChecks(t *testing.T) {
	f := newCatalogueFixture(t)
	b := f.browse("")
	b.inspect("home", "/public")

	f.load(ward, map[string]string{"permit": permit})
	f.addWards(12)
	b.inspect("districts", "/public")
	b.inspect("district", "/public/districts/"+starterWard+"?q=khai")
}

func TestAddedPhotoStaysInViewAndBackAfterSendingSendsNothing(t *testing.T) {
	f := newFixture(t)
	b := f.browse("hoa")
	b.Scripts(true)
	photo := filepath.Join(t.TempDir(), "trang-1.pdf")
	f.check(os.WriteFile(photo, []byte(pdf), 0o600))

	b.Resize(390, 700)
	b.Open(b.site + permitOffer + "/apply?lang=vi")
	b.Type("Họ tên chủ nhà", "Mai Thị Hoa")
	b.Type("Số tầng", "2")
	b.Click("Thay mái")
	b.Upload("Đơn đề nghị", photo)
	b.Submit("Thêm ảnh trang khác")
	const isInView = `(box => box.top >= 0 && box.bottom <= innerHeight)(document.querySelector(".kept").getBoundingClientRect())`
	if b.Eval(isInView) != "true" {
		t.Error("the photo that was added is out of view")
	}
	b.Inspect("public-photo-added")

	b.Submit("Xem lại")
	b.Submit("Nộp hồ sơ")
	sent := b.Eval("location.pathname")

	// Without the page's script, the browser would show its own page that asks to send the form again.
	b.Back()
	b.Expect("Xem lại trước khi gửi", "trang-1.pdf")
	b.Submit("Nộp hồ sơ")
	if again := b.Eval("location.pathname"); again != sent {
		t.Errorf("sending again leads to %s, want the same case, %s", again, sent)
	}
}
