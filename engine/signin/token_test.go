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
