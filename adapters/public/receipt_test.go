package public_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

func TestCaseLookupMovesReceiptCodeFromURLToSessionCookie(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	minh := f.visit("")

	scanned := minh.send(http.MethodGet, lookupURL(receipt.Number, receipt.Code), "", nil).expect(http.StatusSeeOther)
	if to := scanned.Header().Get("Location"); to != "/public/cases/xa-a-261116-0001" {
		t.Errorf("the look-up leads to %s", to)
	}
	cookie := scanned.Result().Cookies()[0]
	endsWithSession := cookie.MaxAge == 0 && cookie.Expires.IsZero()
	if !cookie.HttpOnly || !endsWithSession {
		t.Errorf("the cookie is %s", cookie)
	}

	shown := minh.followRedirect(scanned).expect(http.StatusOK, "Phường An Hòa", "Cấp giấy phép", "23/11")
	for _, got := range []*page{scanned, shown, minh.click(shown, "Giấy tiếp nhận")} {
		if got.Header().Get("Cache-Control") != "no-store" || got.Header().Get("Referrer-Policy") != "no-referrer" {
			t.Errorf("%s has %v", got.url, got.Header())
		}
	}
	minh.open("/api/v1/cases").expect(http.StatusUnauthorized)

	minh.press(shown, "Xóa mã tra cứu")
	minh.open(shown.url.Path).expect(http.StatusNotFound, "nhập mã tra cứu")
}

func TestLookupLinkWithOnlyCaseNumberAsksForReceiptCodeThenShowsCase(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	minh := f.visit("")
	form := minh.open("/lookup?number="+receipt.Number).expect(http.StatusOK, "Mã hồ sơ", "dichvucong.gov.vn")
	form.enter("letters", " "+strings.ToLower(receipt.Code[:4])+" "+receipt.Code[4:])
	minh.header.Set("Origin", "null") // as an old browser sends it
	minh.press(form, "Xem hồ sơ").expect(http.StatusOK, "Cấp giấy phép")
}

func TestReceiptCodeGuessesAreRateLimited(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	guesser := f.visit("")

	wrong := guesser.open(lookupURL(receipt.Number, "BBBBBBBB")).expect(http.StatusUnauthorized, "Không có hồ sơ nào")
	none := guesser.open(lookupURL("xa-a-261116-0099", "BBBBBBBB")).expect(http.StatusUnauthorized)
	if strings.ReplaceAll(none.Body.String(), "0099", "0001") != wrong.Body.String() {
		t.Errorf("a number that does not exist is told apart:\n%s", none.Body)
	}

	// A forged cookie is a guess too.
	guesser.header.Set("Cookie", "motcua-receipt=letters=BBBBBBBB&number="+receipt.Number)
	for range 60 {
		guesser.open("/public/cases/" + receipt.Number)
	}
	guesser.header.Del("Cookie")
	guesser.scan(receipt).expect(http.StatusTooManyRequests, "chờ một phút")

	f.check(f.Advance(t.Context(), monday.AddDate(0, 0, 1)))
	guesser.scan(receipt).expect(http.StatusOK)
}

// The lookup accepts the case number as the receipt prints it and as people type it. All spellings share one limit on
// guesses.
func TestLookupAcceptsVariantSpellingsOfCaseNumberAndAllShareOneLimitOnCodeGuesses(t *testing.T) {
	f := newFixture(t)
	receipt := f.receive("Đỗ Minh")
	tries := 0
	try := func(number, letters string) *page {
		tries++
		guesser := f.visit("")
		guesser.from = fmt.Sprintf("192.0.2.%d:1234", tries) // so only the limit for the number applies
		return guesser.open(lookupURL(number, letters))
	}

	whole := []string{
		"Số: xa-a-261116-0001/TNHS", "Xa-a-261116-0001", "XA A 261116 0001 / tnhs", "mã hồ sơ xã-a–261116–0001.",
		"xa-a-261116-OOO1",
	}
	for _, typed := range append([]string{"261116-0001", "2611160001", "so 261116-1"}, whole...) {
		try(typed, receipt.Code[:4]+"-"+receipt.Code[4:]).expect(http.StatusOK, receipt.Number)
		try(typed, "BBBBBBBB").expect(http.StatusUnauthorized)
	}
	for _, typed := range []string{"0001", "xa-b-261116-0001", "261116-0002", "ố"} {
		try(typed, receipt.Code).expect(http.StatusUnauthorized)
	}

	f.addWards(1)
	opening := engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an", Input: input{"owner": "Lê Hà", "work": "roof", "floors": 1, "request": engine.OnPaper},
	}}
	_, err := f.Operator().InDistrict("xa-2").OpenCase(t.Context(), opening)
	f.check(err)
	try("261116-0001", receipt.Code).expect(http.StatusUnauthorized, "cả phần đầu của mã")

	for range 90 { // ten wrong guesses above had this day and count
		try(receipt.Number, "BBBBBBBB")
	}
	guesser := f.visit("")
	guesser.from = "198.51.100.1:1234"
	for range 5 {
		guesser.open(lookupURL(receipt.Number, "BBBBBBBB")).expect(http.StatusUnauthorized)
	}
	for _, typed := range append(whole, "261116-0001") {
		guesser.open(lookupURL(typed, receipt.Code)).expect(http.StatusTooManyRequests)
	}
	try(receipt.Number, receipt.Code).expect(http.StatusOK)
}

func TestCrossSiteRequestCannotReplaceReceiptCookie(t *testing.T) {
	f := newFixture(t)
	own, planted := f.receive("Đỗ Minh"), f.receive("Lê Hà")
	minh := f.visit("")
	minh.header.Set("Sec-Fetch-Site", "none")
	shown := minh.scan(own).expect(http.StatusOK, "Cấp giấy phép")

	minh.header.Set("Sec-Fetch-Site", "cross-site")
	asked := minh.scan(planted).expect(http.StatusOK, "Mã hồ sơ").expectNone("Cấp giấy phép")
	minh.post("/lookup", url.Values{"number": {planted.Number}, "letters": {planted.Code}}).expect(http.StatusForbidden)

	minh.header.Set("Sec-Fetch-Site", "same-origin")
	minh.open(shown.url.Path).expect(http.StatusOK, own.Number)
	minh.press(asked, "Xem hồ sơ").expect(http.StatusOK, planted.Number, "Cấp giấy phép")
}

func TestVisitorWithoutApplicantsLoginOrReceiptGets404ForCaseItsActionsAndDocuments(t *testing.T) {
	f := newFixture(t)
	hoa := f.visit("hoa")
	number := hoa.apply().number()
	f.askForDrawing(number)
	own := hoa.open("/public/cases/" + number)
	action := attribute(elements(own.root, "form")[0], "action")
	addresses := []string{own.url.Path, action, attribute(own.named("a", "Yêu cầu bổ sung"), "href")}

	otherReceipt := f.receive("Đỗ Minh")
	f.askForDrawing(otherReceipt.Number)
	withReceipt := f.visit("")
	withReceipt.scan(otherReceipt)
	for _, stranger := range []*visitor{f.visit(""), f.visit("minh"), withReceipt} {
		for _, address := range addresses {
			stranger.open(address).expect(http.StatusNotFound).expectNone("Mai Thị Hoa", "Bản vẽ", "giấy phép")
		}
		stranger.post(action, url.Values{"step": {"send"}}, file{"file.drawing", "a.pdf", pdf}).expect(http.StatusNotFound)
		stranger.open("/public/cases").expect(http.StatusOK).expectNone(number)
	}

	// Nor do the ids of its actions and papers work under the stranger's own case.
	for _, address := range addresses[1:] {
		withReceipt.open(strings.Replace(address, number, otherReceipt.Number, 1)).expectNone("Mai Thị Hoa")
	}
	f.expectState(number, "supplement")
}
