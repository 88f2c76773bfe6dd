package pagetest

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/motcua/motcua/engine/notification/webhook"
)

func TestReloadingASecretIssuesNoSecondOne(t *testing.T) {
	act, _ := newAdministered(t)
	hook, err := webhook.For(act.in("xa-a")).Add(t.Context(), webhook.Endpoint{URL: "https://old.example/in"})
	act.check(err)

	for _, test := range []struct{ address, form, secret string }{
		{"/admin/tokens", "name=portal&for=applicants", "<code>xa-a."},
		{"/admin/webhooks", "url=https://portal.example/in", "<code>whsec_"},
		{"/admin/webhooks?change=" + hook.ID, "secret=new", "<code>whsec_"},
		{"/admin/invitation?officer=an", "", "/password?invitation="},
		{"/admin/invitation", "", "/password?invitation="},
	} {
		typed, err := url.ParseQuery(test.form)
		act.check(err)
		form := again(typed, act.get("khoa", test.address))
		act.expect(act.post("khoa", test.address, form), http.StatusOK, test.secret)

		history := act.get("khoa", "/history").text
		reloaded := act.post("khoa", test.address, form)
		act.expect(reloaded, http.StatusConflict, "đã được gửi")
		act.expectNone(reloaded, test.secret)
		if act.get("khoa", "/history").text != history {
			t.Errorf("reloading %s has recorded something", test.address)
		}
	}
}

func TestDoubleClickCreatesOneToken(t *testing.T) {
	act, _ := newAdministered(t)
	form := again(url.Values{"name": {"portal"}, "for": {"applicants"}}, act.get("khoa", "/admin/tokens"))
	var clicks sync.WaitGroup
	for range 4 {
		clicks.Go(func() { act.post("khoa", "/admin/tokens", form) })
	}
	clicks.Wait()

	if n := strings.Count(act.get("khoa", "/admin/tokens").text, `name="revoke"`); n != 1 {
		t.Errorf("there are %d tokens, want 1", n)
	}
}

func TestTokensThatLookAlikeKeepTheirNumbers(t *testing.T) {
	act, _ := newAdministered(t)
	create := func() response {
		form := url.Values{"name": {"portal"}, "for": {"applicants"}}
		return act.post("khoa", "/admin/tokens", again(form, act.get("khoa", "/admin/tokens")))
	}
	first := regexp.MustCompile(`name="revoke" value="(\w+)"`).FindStringSubmatch(create().text)[1]
	act.expect(create(), http.StatusOK, "Số 1, do Mai Văn Khoa tạo", "Số 2, do Mai Văn Khoa tạo")

	revoke := url.Values{"revoke": {first}}
	question := act.post("lan", "/admin/tokens", revoke)
	act.expect(question, http.StatusOK, "Số 1,")
	act.expect(act.get("lan", "/admin/tokens"), http.StatusOK, "Số 1,")

	act.post("lan", "/admin/tokens", again(revoke, question))
	list := act.get("lan", "/admin/tokens")
	act.expect(list, http.StatusOK, "Số 2,")
	act.expectNone(list, "Số 1,")
}

func TestRemoveAndRevokeAskFirstWithoutScripts(t *testing.T) {
	act, _ := newAdministered(t)
	user := "khoa"
	b, site := act.browse(&user)
	b.Scripts(false)

	b.Open(site + "/admin/webhooks?lang=en")
	b.Type("Address", "https://portal.example/in")
	b.Submit("Create")
	act.fileCase("Lê Văn Tám") // no engine runs, so nothing is delivered
	b.Submit("Remove")
	b.Expect("Remove this webhook?", "https://portal.example/in", "1 undelivered event will be discarded")
	b.Inspect("webhook-question-en")
	b.Submit("Keep it")
	b.Submit("Remove")
	b.Submit("Remove")
	b.Expect("1 undelivered event", "None yet.")

	b.Open(site + "/admin/tokens?lang=vi")
	b.Type("Tên", "portal")
	b.Click("Người nộp")
	b.Submit("Tạo")
	b.Inspect("token-vi")
	b.Submit("Thu hồi")
	b.Expect("Thu hồi khóa truy cập này?")
	b.Inspect("token-question-vi")
	b.Submit("Thu hồi")
	b.Expect("Chưa có.")
}
