package httpapi_test

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi"
)

func TestEmailClaimMatchesInAnyCaseAndLogSaysWhyItIsRefused(t *testing.T) {
	w, p := newFixture(t), newProvider(t)
	w.load(t, replaced(ward("xa-c", "Trần An"), "{name: Lê Thị Bình,", "{name: Lê Thị Bình, login: binh@xa-c.example,"))
	var log strings.Builder
	node := w.newNode(t, httpapi.Config{
		OpenID: &httpapi.OpenID{Issuer: p.URL, ClientID: "motcua", ClientSecret: "s", Claim: "email"},
		Log:    slog.New(slog.NewTextHandler(&log, nil)),
	})

	const address = "Binh@XA-C.example"
	for _, tt := range []struct {
		claims map[string]any
		status int
		logged string
	}{
		{map[string]any{"email": address, "email_verified": true}, http.StatusSeeOther, ""},
		{map[string]any{"email": address, "email_verified": false}, http.StatusUnauthorized, "email_verified is not true"},
		{map[string]any{"email": address}, http.StatusUnauthorized, "email_verified is not true"},
		{map[string]any{"email_verified": true}, http.StatusUnauthorized, "has no claim email"},
	} {
		log.Reset()
		p.claims = tt.claims
		b := newBrowser(node, site)
		got := b.send(t, p.authorise(t, b), nil)
		if got.Code != tt.status || !strings.Contains(log.String(), tt.logged) {
			t.Errorf("%v: status %d and the log %q, want %d and %q", tt.claims, got.Code, &log, tt.status, tt.logged)
		}
	}
}
