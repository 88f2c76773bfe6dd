package pagetest

import (
	"bytes"
	"context"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// upload returns a form with one file for the document drawing, as a browser sends it.
func (act *fixture) upload(address string, fields url.Values, content io.Reader) *http.Request {
	var head, tail bytes.Buffer
	form := multipart.NewWriter(&head)
	_, err := form.CreateFormFile("document.drawing", "ban-ve.pdf")
	act.check(err)
	rest := multipart.NewWriter(&tail) // the text comes after the file
	act.check(rest.SetBoundary(form.Boundary()))
	tail.WriteString("\r\n")
	for name := range fields {
		act.check(rest.WriteField(name, fields.Get(name)))
	}
	act.check(rest.Close())
	_, err = io.Copy(&head, content)
	act.check(err)
	r := httptest.NewRequestWithContext(act.t.Context(), http.MethodPost, address, io.MultiReader(&head, &tail))
	r.Header.Set("Content-Type", form.FormDataContentType())
	r.ContentLength = int64(head.Len() + tail.Len())
	return r
}

func scan() io.Reader { return strings.NewReader("%PDF-1.4") }

// send makes a request as an officer.
func (act *fixture) send(officer string, r *http.Request) response {
	w := httptest.NewRecorder()
	act.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, officer)))
	return response{w, html.UnescapeString(w.Body.String())}
}

// sendSignedOut makes a request without a session, and returns where it leads after signing in.
func (act *fixture) sendSignedOut(r *http.Request, cookies ...*http.Cookie) string {
	for _, c := range cookies {
		r.AddCookie(c)
	}
	w := httptest.NewRecorder()
	act.ServeHTTP(w, r)
	to, err := url.Parse(w.Header().Get("Location"))
	act.check(err)
	return to.Query().Get("next")
}

// cookiesOf returns the cookies that an officer's browser has.
func (act *fixture) cookiesOf(officer string) []*http.Cookie {
	return act.get(officer, "/").Result().Cookies()
}

// kept returns the id of the file that a form carries.
func (act *fixture) kept(on response) string {
	act.t.Helper()
	kept := regexp.MustCompile(`name="kept.drawing" value="([^"]+)" checked`).FindStringSubmatch(on.text)
	if kept == nil {
		act.t.Fatalf("the scan is not kept:\n%s", on.text)
	}
	return kept[1]
}

// A scan and the typed text outlive an ended session and a refusal, and go to no other officer.
func TestReceptionFormKeepsTextAndUploadAfterSessionExpiryAndValidationErrors(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "needs: [owner], to", "needs: [owner, floors, drawing], to", 1))
	form := url.Values{"procedure": {"permit"}, "value.owner": {"Mai Thị Hoa"}}
	next := act.sendSignedOut(act.upload("/reception", form, scan()), act.cookiesOf("an")...)
	if other := act.get("binh", next); strings.Contains(other.text, "Mai Thị Hoa") {
		t.Error("another officer gets the form")
	}
	page := act.get("an", next)
	act.expect(page, http.StatusUnprocessableEntity, "Mai Thị Hoa", "ban-ve.pdf", "chưa ghi gì")
	tooLarge := act.upload("/reception", form, bytes.NewReader(make([]byte, 64<<20+1)))
	act.expect(act.send("an", tooLarge), http.StatusUnprocessableEntity, "Mai Thị Hoa", "” lớn hơn 64 MB")
	act.expect(act.send("an", act.upload("/reception", form, bytes.NewReader(nil))), http.StatusUnprocessableEntity, "Mai Thị Hoa", "tệp không có nội dung")

	form.Set("kept.drawing", act.kept(page))
	form.Set("number.floors", "hai")
	act.expect(act.post("an", "/reception", form), http.StatusUnprocessableEntity, "Mai Thị Hoa", "ban-ve.pdf")
	form.Set("number.floors", "2")
	act.expect(act.post("an", "/reception", form), http.StatusSeeOther)
}

func TestEveryFormIsRestoredAfterSessionExpires(t *testing.T) {
	act := newFixture(t)
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "an", "ask")
	act.transition(number, "an", "bring")
	const typed = "Lời đã gõ"
	for address, x := range map[string]struct {
		form url.Values
		want string
	}{
		"/cases/" + number:              {url.Values{"do": {engine.Note}, "value.reason": {typed}}, typed},
		"/cases/" + number + "/correct": {url.Values{"do": {engine.Correct}, "field": {"drawing"}, "value.reason": {typed}}, "Đã đính kèm: ban-ve.pdf"},
		"/many":                         {url.Values{"do": {engine.Assign}, "officer": {"binh"}, "case": {act.selected(number)}}, `value="binh" selected`},
		"/editor":                       {url.Values{"text": {typed}}, typed},
		"/editor/walk":                  {url.Values{"text": {typed}}, typed},
		"/editor/publish":               {url.Values{"text": {typed}, "sure": {"1"}}, typed},
	} {
		page := act.get("an", act.sendSignedOut(act.upload(address, x.form, scan()), act.cookiesOf("an")...))
		if !strings.Contains(page.text, x.want) || !strings.Contains(page.text, "Phiên làm việc đã hết") {
			t.Errorf("%s comes back without %q:\n%s", address, x.want, page.text)
		}
	}
	if c, err := act.Operator().Case(t.Context(), number); err != nil || c.Seq != 3 {
		t.Errorf("the case has %d entries: %v", c.Seq, err)
	}
}

// A form that is sent after the session has expired is saved only if the browser has an officer's cookie. The number of
// saved forms per officer is limited.
func TestFormSentAfterSessionExpiryIsSavedOnlyWithOfficerCookieAndWithinPerOfficerQuota(t *testing.T) {
	act := newFixture(t)
	isSaved := func(cookies ...*http.Cookie) bool {
		return act.sendSignedOut(act.upload("/reception", url.Values{"procedure": {"permit"}}, scan()), cookies...) != "/resume/lost"
	}
	if isSaved() || isSaved(&http.Cookie{Name: "owner", Value: "a.b"}) || isSaved(newFixture(t).cookiesOf("an")...) {
		t.Error("a form without a genuine cookie is held")
	}
	an, saved := act.cookiesOf("an"), 0
	for saved < 100 && isSaved(an...) {
		saved++
	}
	if saved == 0 || saved == 100 || !isSaved(act.cookiesOf("binh")...) {
		t.Errorf("An has %d forms held, or Binh none", saved)
	}
	act.expect(act.get("an", "/resume/lost"), http.StatusUnprocessableEntity, "không còn được giữ")
}

func TestReceptionFormRejectsOversizedTextField(t *testing.T) {
	act := newFixture(t)
	form := url.Values{"procedure": {"permit"}, "value.owner": {strings.Repeat("a", 1<<20)}}
	act.expect(act.post("an", "/reception", form), http.StatusUnprocessableEntity, "quá lớn")
	act.expect(act.send("an", act.upload("/reception", form, scan())), http.StatusUnprocessableEntity, "quá lớn")
}

// The applicant came in time, but the case lapsed. The scan outlives a mistyped time and the preview.
func TestFormForReopeningLapsedCaseKeepsUploadThroughValidationErrorAndPreview(t *testing.T) {
	lapsing := strings.NewReplacer(
		"within: 30 days\n    transitions:\n",
		"within: 2 days\n    transitions:\n      lapse: {title: Hết hạn | Lapse, after: expiry, issues: notice, to: lapsed}\n",
		"  done: {", "  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}\n  done: {",
	).Replace(permit)
	act := newFixtureWith(t, lapsing)
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "binh", "ask")
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 4)))
	input := url.Values{"do": {engine.Reopen}, "value.reason": {"Đã nộp tại quầy"}, "value." + engine.KeyStated: {"hôm kia"}}
	input.Set("etag", act.etag(number))
	input.Set("from", "correct")
	page := act.send("binh", act.upload("/cases/"+number+"/correct", input, scan()))
	act.expect(page, http.StatusUnprocessableEntity, "Đã nộp tại quầy", `aria-invalid="true"`)

	input.Set("kept.drawing", act.kept(page))
	input.Set("value."+engine.KeyStated, "2026-11-17T09:00")
	page = act.correct("binh", page, number, engine.Reopen, input)
	act.expect(page, http.StatusOK, ">Gửi để xác nhận</button>", "rồi bấm “Gửi để xác nhận”.")
	input.Set("kept.drawing", act.kept(page))
	act.correct("binh", page, number, engine.Reopen, input)
	act.expect(act.press("an", act.get("an", "/cases/"+number), number, engine.Confirm, nil), http.StatusOK, "Đã đủ giấy tờ được yêu cầu")
	act.expect(act.get("binh", "/cases/"+number+"/correct?field=drawing"), http.StatusOK, "Đang ghi: <b>ban-ve.pdf</b>")
}

// A double click opens one case. Going back and submitting again uses a new command ID, so the page asks for
// confirmation.
func TestLikelyDuplicateApplicationRequiresConfirmation(t *testing.T) {
	act := newFixture(t)
	form := url.Values{"procedure": {"permit"}, "id": {"1"}, "value.owner": {"Mai Thị Hoa"}}
	for range 2 {
		act.expect(act.post("an", "/reception", form), http.StatusSeeOther)
	}
	form.Set("id", "2")
	act.expect(act.post("an", "/reception", form), http.StatusConflict, "-0001", `name="follows" value="none"`)
	act.expectNone(act.post("an", "/reception", form), `name="follows" value="xa-a-`) // an open case cannot be chosen
	form.Set("follows", "none")
	act.expect(act.post("an", "/reception", form), http.StatusSeeOther)
}
