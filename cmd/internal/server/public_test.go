package server_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

// onlineWard returns an engine with a sample ward whose file switches applying on.
func onlineWard(t *testing.T) *engine.Engine {
	t.Helper()
	config := engine.Config{
		Store: memory.New(memory.Config{}), Calendars: procedures.Calendar, Procedures: procedures.Load, Language: "vi",
	}
	eng, err := engine.Open(t.Context(), config)
	must(t, err)
	file := `language: 1
district: north
title: Xã Bắc | North commune
calendar: vietnam
apply_online: true
units:
  office: {title: Văn phòng | Office, level: commune, head: an, officers: {an: [one_stop, clerk, officer], em: [signer]}}
roles: {one_stop: [office], clerk: [office], van_phong: [office], signer: [office]}
procedures: {civil-status-extract: {}}
`
	files := []source.File{{Name: "north.yaml", Text: []byte(file)}}
	_, err = admin.For(eng.Operator()).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	must(t, err)
	return eng
}

func TestPublicPageOffersApplicantSignInOnlyWithIdentityProviderOrInDemo(t *testing.T) {
	eng := onlineWard(t)
	for name, c := range map[string]struct {
		settings server.Settings
		isOn     bool
	}{
		"no provider": {server.Settings{}, false},
		"a provider":  {server.Settings{ApplicantOpenID: httpapi.OpenID{Issuer: "https://id.example", ClientID: "motcua"}}, true},
		"the demo":    {server.Settings{Demo: true}, true},
	} {
		var log bytes.Buffer
		c.settings.PublicURL = "https://tinh.example/motcua"
		s, err := server.New(t.Context(), c.settings, server.Backend{Engine: eng}, slog.New(slog.NewTextHandler(&log, nil)))
		must(t, err)
		if warns := strings.Contains(log.String(), "apply_online") && strings.Contains(log.String(), "north"); warns == c.isOn {
			t.Errorf("with %s, the log has: %s", name, &log)
		}

		page := httptest.NewRecorder()
		s.Handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "https://tinh.example/motcua/public", nil))
		if page.Code != http.StatusOK || strings.Contains(page.Body.String(), `href="/public`) {
			t.Errorf("with %s, the first page has status %d, or a link outside the server's path: %s", name, page.Code, page.Body)
		}
		if offersSignIn := strings.Contains(page.Body.String(), `href="/motcua/public/sign-in`); offersSignIn != c.isOn {
			t.Errorf("with %s, the first page offers to sign in: %t", name, offersSignIn)
		}
	}
}

func TestApplicantIdentityProviderFlagsMustBeSetTogether(t *testing.T) {
	for _, provider := range []httpapi.OpenID{{Issuer: "https://id.example"}, {ClientID: "motcua", ClientSecret: "s"}} {
		settings := server.Settings{Listen: "127.0.0.1:8080", ApplicantOpenID: provider}
		if diags := settings.Check(); len(diags) != 1 || !strings.Contains(diags[0].EN, "--applicant-openid-issuer") {
			t.Errorf("%+v has the faults %v", provider, diags)
		}
	}
}

func TestIdentityProviderTitleRequiresIssuer(t *testing.T) {
	settings := server.Settings{Listen: "127.0.0.1:8080", OpenIDTitle: "Provincial login"}
	if diags := settings.Check(); len(diags) != 1 || !strings.Contains(diags[0].EN, "--openid-issuer") {
		t.Errorf("the faults are %v", diags)
	}
}
