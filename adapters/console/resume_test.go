package console_test

import (
	"bytes"
	"context"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// A scan and the typed text outlive an ended session and a refusal, and go to no other officer.
func TestAFormKeepsItsInput(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "needs: [owner], to", "needs: [owner, floors, drawing], to", 1))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	act.check(form.WriteField("procedure", "permit"))
	act.check(form.WriteField("value.owner", "Mai Thị Hoa"))
	file, err := form.CreateFormFile("document.drawing", "ban-ve.pdf")
	act.check(err)
	_, err = file.Write([]byte("%PDF-1.4"))
	act.check(err)
	act.check(form.Close())
	r := httptest.NewRequestWithContext(context.Background(), http.MethodPost, "/reception", &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	for _, c := range act.get("an", "/reception").Result().Cookies() {
		r.AddCookie(c)
	}
	w := httptest.NewRecorder()
	act.ServeHTTP(w, r)
	to, err := url.Parse(w.Header().Get("Location"))
	act.check(err)
	if other := act.get("binh", to.Query().Get("next")); strings.Contains(other.text, "Mai Thị Hoa") {
		t.Error("another officer gets the form")
	}
	page := act.get("an", to.Query().Get("next"))
	act.expect(page, http.StatusUnprocessableEntity, "Mai Thị Hoa", "ban-ve.pdf", "chưa ghi gì")

	kept := regexp.MustCompile(`name="kept.drawing" value="([^"]+)"`).FindStringSubmatch(page.text)
	if kept == nil {
		t.Fatal("the scan is not kept")
	}
	again := url.Values{"procedure": {"permit"}, "value.owner": {"Mai Thị Hoa"}, "number.floors": {"hai"}, "kept.drawing": {kept[1]}}
	act.expect(act.post("an", "/reception", again), http.StatusUnprocessableEntity, "Mai Thị Hoa", "ban-ve.pdf")
	again.Set("number.floors", "2")
	act.expect(act.post("an", "/reception", again), http.StatusSeeOther)
}

// A double click is one case. Back and submit, which has a new id, asks first.
func TestALikelyDuplicateAsksFirst(t *testing.T) {
	act := newFixture(t)
	form := url.Values{"procedure": {"permit"}, "id": {"1"}, "value.owner": {"Mai Thị Hoa"}}
	for range 2 {
		act.expect(act.post("an", "/reception", form), http.StatusSeeOther)
	}
	form.Set("id", "2")
	act.expect(act.post("an", "/reception", form), http.StatusConflict, "-0001", `name="despite"`)
	form.Set("despite", "1")
	act.expect(act.post("an", "/reception", form), http.StatusSeeOther)
}
