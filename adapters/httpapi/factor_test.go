package httpapi_test

import (
	"net/http/httptest"
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

// offeredKey returns the secret of the second factor that an invitation's page shows.
func offeredKey(t *testing.T, page *httptest.ResponseRecorder) string {
	t.Helper()
	found := regexp.MustCompile(`<code>([A-Z2-7]{32})</code>`).FindStringSubmatch(page.Body.String())
	if found == nil {
		t.Fatalf("no key in the page: %s", page.Body)
	}
	return found[1]
}

// appCode returns what an authenticator app with that key shows now.
func (w *fixture) appCode(t *testing.T, key string) string {
	t.Helper()
	now, err := w.Now(t.Context())
	check(t, err)
	code, err := totp.GenerateCode(key, now)
	check(t, err)
	return code
}

// Other people open the invitation link before and after the officer does. The officer reloads the page and mistypes a
// code, and reaches a different node each time.
func TestInvitationLinkDoesNotRevealSecondFactorSecret(t *testing.T) {
	const base = "http://localhost:8080"
	w := newFixture(t)
	people, err := signin.New(w.Engine, signin.Config{})
	check(t, err)
	otherNode, err := httpapi.New(w.Engine, httpapi.Config{Access: people})
	check(t, err)
	newLink := func(officer string) (secret, link string) {
		secret = invite(t, w.people.Operator(i18n.EN), officer)
		return secret, "/password?invitation=" + secret
	}
	secret, link := newLink("an")
	_, colleaguesLink := newLink("binh")

	officer := newBrowser(w, base)
	others := []string{offeredKey(t, newBrowser(w, base).send(t, link, nil)), offeredKey(t, officer.send(t, colleaguesLink, nil))}
	key := offeredKey(t, officer.send(t, link, nil))
	others = append(others, offeredKey(t, newBrowser(w, base).send(t, link, nil)))
	for i, other := range others {
		if other == key {
			t.Fatalf("visitor %d was shown the officer's key", i)
		}
	}

	officer.Handler = otherNode
	if again := offeredKey(t, officer.send(t, link, nil)); again != key {
		t.Error("a reload shows another key")
	}
	form := url.Values{"invitation": {secret}, "password": {"correct horse battery"}, "code": {w.appCode(t, others[0])}}
	expectPage(t, officer.send(t, "/password", form), 422, "the authenticator code is wrong", key)
	form.Set("code", w.appCode(t, key))
	expectPage(t, newBrowser(w, base).send(t, "/password", form), 422, "the authenticator code is wrong")
	officer.Handler = w
	expectPage(t, officer.send(t, "/password", form), 303)
	if len(officer.cookies) != 2 || officer.cookies["motcua-device"] == nil {
		t.Errorf("more than the session and the browser's mark is left in the browser: %v", officer.cookies)
	}

	check(t, w.Advance(t.Context(), monday.Add(time.Hour)))
	signIn := func(key string, status int) {
		t.Helper()
		form := url.Values{"district": {"xa-a"}, "login": {"an"}, "password": {"correct horse battery"}, "code": {w.appCode(t, key)}}
		expectPage(t, newBrowser(w, base).send(t, "/sign-in", form), status)
	}
	for _, other := range others {
		signIn(other, 401)
	}
	signIn(key, 303)
}
