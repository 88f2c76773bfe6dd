package pagetest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

func TestNotificationSettingsRejectNonOfficersAndUnknownLanguage(t *testing.T) {
	p := newFixture(t)
	p.expect(p.post("", "/notifications", url.Values{}), http.StatusSeeOther)
	p.expect(p.get("nobody", "/notifications"), http.StatusForbidden)
	p.expect(p.post("an", "/notifications", url.Values{"language": {"fr"}}), http.StatusUnprocessableEntity, "Không có ngôn ngữ")
}

// A clerk chooses notifications with JavaScript disabled. With JavaScript enabled, the worklist then updates itself.
func TestClerkCanSaveNotificationSettingsAndDeskPageAutoUpdatesInBrowser(t *testing.T) {
	b, p := browsertest.Start(t), newFixture(t)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "binh")))
	}))
	defer s.Close()
	p.fileCase("Hồ Quang Khánh")
	b.Scripts(false)
	b.Open(s.URL + "/")
	b.Click("Lê Thị Bình")
	b.Submit("Thông báo")
	b.Click("Mỗi sáng, các hồ sơ tôi phải xử lý")
	b.Type("Ngôn ngữ của thông báo", "English")
	b.Submit("Lưu")
	b.Inspect("notifications")
	binh := p.As(view.Identity{District: "xa-a", Officer: "binh"})
	saved, err := notification.For(binh).Settings(t.Context(), "")
	if err != nil || len(saved.Topics) != 4 || saved.Language != "en" {
		t.Errorf("Settings after saving = %+v, %v; want 4 topics, in English", saved, err)
	}

	b.Scripts(true)
	b.Open(s.URL + "/")
	const update = `new Promise((done) => {
		new MutationObserver(() => setTimeout(() => done(document.title))).observe(document.querySelector("title"), {childList: true});
		document.dispatchEvent(new Event("visibilitychange"));
	})`
	p.check(p.Advance(t.Context(), monday.Add(time.Minute)))
	p.fileCase("Đỗ Minh")
	for range 2 { // an update does not mark new cases as seen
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
