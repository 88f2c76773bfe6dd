package signin_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

const day = 24 * time.Hour

// unknown asserts that a bad secret gets the one generic error.
func (o *office) unknown(why, secret string) {
	o.Helper()
	who, err := o.AuthenticateToken(o.Context(), secret)
	if !errors.Is(err, errs.ErrUnauthenticated) || who.Officer != "" {
		o.Errorf("%s: AuthenticateToken = %+v, %v; want no officer and ErrUnauthenticated", why, who, err)
	}
}

func TestTokenIsValidUntilExpiry(t *testing.T) {
	o := newOffice(t)
	made := o.token("ward", "binh", 90*day)
	secret := made.Secret
	made.Secret = "" // it is shown only once
	who, err := o.AuthenticateToken(t.Context(), secret)
	if want := (view.Identity{District: "ward", Officer: "binh", Channel: auth.WithToken}); err != nil || who != want {
		t.Fatalf("AuthenticateToken = %+v, %v; want %+v", who, err, want)
	}
	if kept := o.tokens("ward"); len(kept) != 1 || kept[0] != made || strings.Contains(secret, made.ID) {
		t.Fatalf("kept %+v, made %+v", kept, made)
	}
	invalid := []string{
		"",
		"ward",
		"ward.",
		secret[:len(secret)-1] + "-",
		"province" + strings.TrimPrefix(secret, "ward"),
		secret + "\x00",
		strings.ToUpper(secret),
	}
	for _, s := range invalid {
		o.unknown("another secret", s)
	}

	must(t, o.engine.Advance(t.Context(), made.Until.Add(-time.Second)))
	if _, err := o.AuthenticateToken(t.Context(), secret); err != nil {
		t.Error("it ended too early:", err)
	}
	must(t, o.engine.Advance(t.Context(), made.Until))
	o.unknown("expired", secret)
	if kept := o.tokens("ward"); len(kept) != 0 {
		t.Errorf("expired tokens are listed: %+v", kept)
	}
}

func TestATokenEndsWithItsOfficersPostOrWhenRevoked(t *testing.T) {
	o := newOffice(t)
	binh, chi := o.token("ward", "binh", day), o.token("ward", "chi", day).Secret
	other, err := signin.New(o.engine, signin.Config{}) // as on another node
	must(t, err)
	if err := other.Operator(i18n.EN).RevokeToken(t.Context(), "province", binh.ID); !errors.Is(err, errs.ErrNotFound) {
		t.Error("revoked from another district:", err)
	}
	must(t, other.Operator(i18n.EN).RevokeToken(t.Context(), "ward", binh.ID))
	o.unknown("revoked", binh.Secret)
	if _, err := o.AuthenticateToken(t.Context(), chi); err != nil {
		t.Error("revoked with another:", err)
	}
	o.load(replaced(ward, "chi: [checker], ", ""))
	o.unknown("left", chi)
	if _, err := o.operator().NewToken(t.Context(), "ward", "chi", day); !errors.Is(err, errs.ErrNotFound) {
		t.Error("a token for somebody who left:", err)
	}
}

// Officers manage their own tokens, and an administrator those of the ward. Nobody else sees or
// ends one, not even a namesake in another district.
func TestOnlyOwnerAndDistrictAdministratorManageTokens(t *testing.T) {
	o := newOffice(t)
	o.load(replaced(province, "huong: [auditor]", "huong: [auditor], binh: [administrator]"))
	binh := view.Identity{District: "ward", Officer: "binh"}
	for _, c := range []struct {
		who                   view.Identity
		issues, sees, invites bool
	}{
		{binh, true, true, false},
		{view.Identity{District: "ward", Officer: "binh", Channel: auth.WithToken}, false, true, false},
		{gam, false, true, true},
		{view.Identity{District: "ward", Officer: "gam", Channel: auth.WithToken}, false, true, false},
		{view.Identity{District: "ward", Officer: "an"}, false, false, false},
		{view.Identity{District: "ward", Officer: "em"}, false, false, false},
		{view.Identity{District: "province", Officer: "huong"}, false, false, false},
		{view.Identity{District: "province", Officer: "binh"}, false, false, false},
		{view.Identity{Officer: "binh"}, false, false, false},
		{view.Identity{}, false, false, false},
	} {
		client, token := o.As(c.who, i18n.EN), o.token("ward", "binh", day)
		if _, err := client.NewToken(t.Context(), "ward", "binh", day); (err == nil) != c.issues {
			t.Errorf("%+v issues a token: %v", c.who, err)
		}
		if _, err := client.Invite(t.Context(), "ward", "binh", ""); (err == nil) != c.invites {
			t.Errorf("%+v invites: %v", c.who, err)
		}
		for _, district := range []string{"", "ward"} {
			all, err := client.Tokens(t.Context(), district)
			if slices.ContainsFunc(all.Tokens, func(x authview.Token) bool { return x.ID == token.ID }) != c.sees {
				t.Errorf("%+v lists in %q: %+v, %v", c.who, district, all, err)
			}
		}
		revoked := errors.Join(client.RevokeToken(t.Context(), "", token.ID), client.RevokeToken(t.Context(), "ward", token.ID))
		if _, err := o.AuthenticateToken(t.Context(), token.Secret); (err != nil) != c.sees {
			t.Errorf("%+v revokes: %v; afterwards: %v", c.who, revoked, err)
		}
	}
}

// An expired token keeps its service's name until it is deleted, which happens when the next token is issued.
func TestOperatorCannotUseServiceNameUntilAdministratorsTokenHasExpiredAndBeenDeleted(t *testing.T) {
	o := newOffice(t)
	theirs, err := o.issueAsAdministrator("ward", "portal")
	must(t, err)
	takeName := func(when string, want error) {
		t.Helper()
		portal := view.Service{Name: "portal", ForApplicants: true}
		if _, err := o.operator().NewServiceToken(t.Context(), "ward", portal, day); !errors.Is(err, want) {
			t.Errorf("%s, the operator's token gives %v, want %v", when, err, want)
		}
	}

	must(t, o.engine.Advance(t.Context(), theirs.Until.Add(-time.Second)))
	o.token("ward", "binh", day)
	takeName("after another token was issued just before the expiry", errs.ErrConflict)

	must(t, o.engine.Advance(t.Context(), theirs.Until))
	takeName("at the expiry", errs.ErrConflict)
	o.token("ward", "binh", day)
	takeName("after another token was issued at the expiry", nil)
}

// The warning period is a third of the lifetime, up to 14 days: 14 days for a token of 90, and 10 for one of 30. A
// token that lasts under a week has none.
func TestTokenAlertIsDueForOneWarningPeriodOnEitherSideOfExpiry(t *testing.T) {
	for _, c := range []struct {
		lifetime, age time.Duration
		want          string
	}{
		{90 * day, 76 * day, "not due"},
		{90 * day, 76*day + time.Second, "due"},
		{90 * day, 104 * day, "due"},
		{90 * day, 104*day + time.Second, ""},
		{30 * day, 20 * day, "not due"},
		{30 * day, 20*day + time.Second, "due"},
		{30 * day, 40*day + time.Second, ""},
		{7 * day, 7 * day, "due"},
		{6 * day, 6 * day, "not due"},
		{6 * day, 6*day + time.Second, ""},
	} {
		o := newOffice(t)
		start := o.token("ward", "binh", c.lifetime).Until.Add(-c.lifetime)
		must(t, o.engine.Advance(t.Context(), start.Add(c.age)))
		if got := o.alerts(); got != c.want {
			t.Errorf("a token for %v has the alerts %q after %v, want %q", c.lifetime, got, c.age, c.want)
		}
	}
}

// Binh's token lasts 90 days, so its warning begins after 76, and a successor is issued after 62 at the earliest.
// On day 86, the alert that is due is that of the first token, and the one that is not due is that of the second.
func TestTokenAlertEndsOnlyIfSameHolderGetsRecentLastingTokenThatExpiresLater(t *testing.T) {
	for _, c := range []struct {
		name, officer    string
		issued, lifetime time.Duration
		want             string
	}{
		{"a successor", "binh", 62 * day, 90 * day, "not due"},
		{"an older token", "binh", 62*day - time.Second, 90 * day, "due, not due"},
		{"another officer's token", "chi", 62 * day, 90 * day, "due, not due"},
		{"a temporary token", "binh", 85 * day, 6 * day, "due, not due"},
		{"a token that expires at the same time", "binh", 80 * day, 10 * day, "due, not due"},
	} {
		o := newOffice(t)
		start := o.token("ward", "binh", 90*day).Until.Add(-90 * day)
		must(t, o.engine.Advance(t.Context(), start.Add(c.issued)))
		o.token("ward", c.officer, c.lifetime)
		must(t, o.engine.Advance(t.Context(), start.Add(86*day)))
		if got := o.alerts(); got != c.want {
			t.Errorf("with %s, the alerts are %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTokenOfOfficerWhoHasLeftRaisesNoAlert(t *testing.T) {
	o := newOffice(t)
	o.token("ward", "chi", 90*day)
	must(t, o.engine.Advance(t.Context(), monday.Add(85*day)))
	if got := o.alerts(); got != "due" {
		t.Errorf("while Chi serves, the alerts are %q, want one that is due", got)
	}
	o.load(replaced(ward, "chi: [checker], ", ""))
	if got := o.alerts(); got != "" {
		t.Errorf("after Chi has left, the alerts are %q, want none", got)
	}
}

// alerts says whether each alert about a token is due, as in "due, not due".
func (o *office) alerts() string {
	o.Helper()
	alerts, err := o.Alerts(o.Context())
	must(o, err)

	var all []string
	for _, alert := range alerts {
		if alert.IsDue() {
			all = append(all, "due")
		} else {
			all = append(all, "not due")
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}
