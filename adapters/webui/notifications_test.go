package webui_test

import (
	"bytes"
	"context"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/notification"
)

// permitWithUpload lets the applicant bring what is missing.
var permitWithUpload = strings.Replace(permitWithReceipt, "Bring them,", "Bring them, by: [applicant, desk],", 1)

// sendAttachment posts a file from the look-up page.
func (act *fixture) sendAttachment(number, letters, content string) response {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, err := form.CreateFormFile("document.drawing", "scan.pdf")
	act.check(err)
	_, err = file.Write([]byte(content))
	act.check(err)
	act.check(form.Close())
	r := httptest.NewRequestWithContext(act.t.Context(), http.MethodPost, "/lookup?"+url.Values{"number": {number}, "letters": {letters}}.Encode(), &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	w := httptest.NewRecorder()
	act.ServeHTTP(w, r)
	return response{w, w.Body.String()}
}

func TestAnUploadCannotBeGuessedIntoAnotherCase(t *testing.T) {
	p := newFixtureWith(t, permitWithUpload)
	own, other := p.fileCase("Hồ Quang Khánh"), p.fileCase("Đỗ Minh")
	p.expect(p.sendAttachment(own, p.receiptCode(own), "%PDF-1.4"), http.StatusUnprocessableEntity, "không chờ giấy tờ nào")
	p.move(own, "an", "ask")
	p.move(other, "an", "ask")
	p.expect(p.sendAttachment(own, p.receiptCode(own), "MZ"), http.StatusUnprocessableEntity, "Chưa nhận được gì", "không phải ảnh", `type="file"`)
	p.expect(p.post("", "/lookup?number="+own+"&letters="+p.receiptCode(own), url.Values{}), http.StatusUnprocessableEntity, "không đọc được")
	p.expect(p.sendAttachment(other, p.receiptCode(own), "%PDF-1.4"), http.StatusNotFound, "Không có hồ sơ nào")
	for range 60 {
		p.sendAttachment(other, "BBBBBBBB", "%PDF-1.4")
	}
	p.expect(p.sendAttachment(other, p.receiptCode(other), "%PDF-1.4"), http.StatusTooManyRequests)
	if c, err := p.Operator().Case(t.Context(), other); err != nil || c.State != "supplement" {
		t.Errorf("%s, %v", c.State, err)
	}
}

func TestOnlyAnOfficerChoosesTheirNotifications(t *testing.T) {
	p := newFixture(t)
	p.expect(p.post("", "/notifications", url.Values{}), http.StatusSeeOther)
	p.expect(p.get("nobody", "/notifications"), http.StatusForbidden)
	p.expect(p.post("an", "/notifications", url.Values{"language": {"fr"}}), http.StatusUnprocessableEntity, "Không có ngôn ngữ")
}

// A citizen sends a document and a clerk chooses notifications, without scripts. With them, the desk follows by itself.
func TestPeopleAreToldInTheBrowser(t *testing.T) {
	b, p := browsertest.Start(t), newFixtureWith(t, permitWithUpload)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "binh")))
	}))
	defer s.Close()
	number, scan := p.fileCase("Hồ Quang Khánh"), filepath.Join(t.TempDir(), "ban-ve.pdf")
	p.check(os.WriteFile(scan, []byte("%PDF-1.4"), 0o600))
	p.move(number, "binh", "ask") // the case returns to her desk
	b.Scripts(false)
	b.Open(s.URL + "/lookup?number=" + number) // the link in a notice
	b.Type("Mã tra cứu", p.receiptCode(number))
	b.Submit("Xem hồ sơ")
	b.Inspect("lookup-upload")
	b.Upload("Ảnh chụp hoặc tệp PDF", scan)
	b.Submit("Gửi giấy tờ")
	b.Expect("Đã nhận được giấy tờ", "Tại Một cửa")
	b.Inspect("lookup-sent")

	b.Open(s.URL + "/")
	b.Click("Lê Thị Bình")
	b.Submit("Thông báo")
	b.Click("Mỗi sáng, các hồ sơ tôi phải xử lý")
	b.Type("Ngôn ngữ của thông báo", "English")
	b.Submit("Lưu")
	b.Inspect("notifications")
	if s, err := notification.For(p.As(engine.Identity{District: "xa-a", Officer: "binh"})).Settings(t.Context(), ""); err != nil || len(s.Topics) != 4 || s.Language != "en" {
		t.Errorf("%+v, %v", s, err)
	}

	b.Scripts(true)
	b.Open(s.URL + "/")
	const update = `new Promise((done) => {
		new MutationObserver(() => setTimeout(() => done(document.title))).observe(document.querySelector("title"), {childList: true});
		document.dispatchEvent(new Event("visibilitychange"));
	})`
	p.check(p.Advance(t.Context(), monday.Add(time.Minute)))
	p.fileCase("Đỗ Minh")
	for range 2 { // what is new stays so
		if title := b.Eval(update); !strings.HasPrefix(title, "(2) ") {
			t.Errorf("the tab says %q", title)
		}
		b.Expect("2 việc đang chờ", "Đỗ Minh", "Mới")
	}
	b.Eval(`document.querySelector("[data-all]").click()`) // a real click would delay the update by itself
	p.fileCase("Lý Thu")
	if title := b.Eval(update); !strings.HasPrefix(title, "(3) ") || strings.Contains(b.Text(), "Lý Thu") {
		t.Errorf("with a selection: %q\n%s", title, b.Text())
	}
}
