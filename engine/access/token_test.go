package access_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
)

const day = 24 * time.Hour

// unknown asserts that a bad secret gets the one generic error.
func (o *office) unknown(why, secret string) {
	o.Helper()
	who, err := o.AuthenticateToken(o.Context(), secret)
	if !errors.Is(err, access.ErrUnauthenticated) || who.Officer != "" {
		o.Errorf("%s: %+v, %v", why, who, err)
	}
}

func TestATokenIsGoodUntilItEnds(t *testing.T) {
	o := newOffice(t)
	secret, made, err := o.NewToken(t.Context(), "ward", "binh", 90*day)
	must(t, err)
	who, err := o.AuthenticateToken(t.Context(), secret)
	if want := (access.Identity{District: "ward", Officer: "binh", Channel: engine.WithToken}); err != nil || who != want {
		t.Fatalf("%+v, %v", who, err)
	}
	if kept, err := o.Tokens(t.Context(), "ward"); err != nil || len(kept) != 1 || kept[0] != made || strings.Contains(secret, made.ID) {
		t.Fatalf("kept %+v, made %+v, %v", kept, made, err)
	}
	for _, s := range []string{"", "ward", "ward.", secret[:len(secret)-1] + "-", "province" + strings.TrimPrefix(secret, "ward"), secret + "\x00", strings.ToUpper(secret)} {
		o.unknown("another secret", s)
	}

	must(t, o.engine.Advance(t.Context(), made.Expires.Add(-time.Second)))
	if _, err := o.AuthenticateToken(t.Context(), secret); err != nil {
		t.Error("it ended too early:", err)
	}
	must(t, o.engine.Advance(t.Context(), made.Expires))
	o.unknown("expired", secret)
	if kept, err := o.Tokens(t.Context(), "ward"); err != nil || len(kept) != 0 {
		t.Errorf("expired tokens are listed: %+v, %v", kept, err)
	}
}

func TestATokenEndsWithItsOfficersPostOrWhenRevoked(t *testing.T) {
	o := newOffice(t)
	binh, made, err := o.NewToken(t.Context(), "ward", "binh", day)
	must(t, err)
	chi, _, err := o.NewToken(t.Context(), "ward", "chi", day)
	must(t, err)
	other, err := access.New(o.engine, access.Config{}) // as on another node
	must(t, err)
	if err := other.RevokeToken(t.Context(), "province", made.ID); !errors.Is(err, engine.ErrNotFound) {
		t.Error("revoked from another district:", err)
	}
	must(t, other.RevokeToken(t.Context(), "ward", made.ID))
	o.unknown("revoked", binh)
	if _, err := o.AuthenticateToken(t.Context(), chi); err != nil {
		t.Error("revoked with another:", err)
	}
	o.load(replaced(ward, "chi: [checker], ", ""))
	o.unknown("left", chi)
	if _, _, err := o.NewToken(t.Context(), "ward", "chi", day); !errors.Is(err, engine.ErrNotFound) {
		t.Error("a token for somebody who left:", err)
	}
}
