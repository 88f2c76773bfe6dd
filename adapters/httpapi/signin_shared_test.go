package httpapi_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"net/url"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// Everybody uses one browser, in which the provider's own session outlives each "Sign out".
func TestOfficerAndTwoApplicantsSignInAndOutInTurnThroughRealProvider(t *testing.T) {
	testenv.NeedFull(t)

	p, w := startRealProvider(t), newFixture(t)
	w.load(t, replaced(ward("xa-c", "Trần An"), "{name: Lê Thị Bình,", "{name: Lê Thị Bình, login: binh@xa-c.example,"))
	node := w.newNode(t, httpapi.Config{OpenID: p.config(), ApplicantOpenID: p.config()})
	b := newBrowser(node, site)
	signOut := func(path string) {
		t.Helper()
		copied := newBrowser(node, site)
		maps.Copy(copied.cookies, b.cookies)
		b.redirect(t, path, url.Values{})
		for _, browser := range []*browser{b, copied} {
			browser.expectSignedIn(t, "/public", "", "")
			browser.expectSignedIn(t, "/cases", "", "")
		}
	}

	for _, applicant := range []string{"hoa", "mai"} {
		b.redirect(t, p.signIn(t, b.redirect(t, "/public/sign-in", nil), applicant), nil)
		b.expectSignedIn(t, "/public", fmt.Sprintf("%x", sha256.Sum256([]byte(p.issuer+" "+applicant))), "")
		b.expectSignedIn(t, "/cases", "", "")
		signOut("/public/sign-out")
	}

	b.redirect(t, p.signIn(t, b.redirect(t, "/sign-in/openid", nil), "Binh@XA-C.example"), nil)
	b.expectSignedIn(t, "/cases", "", "binh")
	signOut("/sign-out")

	// The next person must not become Bình.
	b.send(t, p.signIn(t, b.redirect(t, "/sign-in/openid", nil), "hoa"), nil)
	b.expectSignedIn(t, "/cases", "", "")
}
