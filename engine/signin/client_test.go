package signin_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestTokenLifetimeMustBePositive(t *testing.T) {
	o := newOffice(t)
	for lifetime, want := range map[time.Duration]error{-day: errs.ErrInvalid, 0: errs.ErrInvalid, time.Second: nil} {
		if _, err := o.operator().NewToken(t.Context(), "ward", "binh", lifetime); !errors.Is(err, want) {
			t.Errorf("a token for %v: %v, want %v", lifetime, err, want)
		}
	}
}

func TestTokensAreListedOldestFirst(t *testing.T) {
	o := newOffice(t)
	var made, listed []string
	for range 8 {
		must(t, o.engine.Advance(t.Context(), o.now().Add(time.Minute)))
		made = append(made, o.token("ward", "binh", day).ID)
	}
	for _, token := range o.tokens("ward") {
		listed = append(listed, token.ID)
	}
	if !slices.Equal(listed, made) {
		t.Errorf("the list is %v, want %v", listed, made)
	}
}

func TestServiceTokenIsListedByNameAndOnlyToAdministrator(t *testing.T) {
	o := newOffice(t)
	_, err := o.issueAsAdministrator("ward", "kiosk")
	must(t, err)
	for officer, want := range map[string]string{"gam": "kiosk", "binh": "", "an": "", "em": ""} {
		listed, err := o.As(view.Identity{District: "ward", Officer: officer}, i18n.EN).Tokens(t.Context(), "")
		must(t, err)
		got := ""
		for _, token := range listed.Tokens {
			got += token.Name
		}
		if got != want {
			t.Errorf("%s sees the token %q, want %q", officer, got, want)
		}
	}
}

func TestTokensAreShownAsSuspendedWhileRestoreAwaitsApproval(t *testing.T) {
	o := newOffice(t)
	if o.token("ward", "binh", day).IsSuspended {
		t.Error("a token is suspended before the restore")
	}
	_, err := backup.BeginEpoch(t.Context(), o.engine, "ward")
	must(t, err)
	if !o.token("ward", "chi", day).IsSuspended {
		t.Error("a token that is issued after the restore is not shown as suspended")
	}
	if listed := o.tokens("ward"); len(listed) != 2 || !listed[0].IsSuspended || !listed[1].IsSuspended {
		t.Errorf("the list is %+v, want two suspended tokens", listed)
	}
}

func TestInvitationCancelsOnlyEarlierInvitationsOfSameOfficer(t *testing.T) {
	o := newOffice(t)
	invite := func(officer string) string { return o.invite(o.As(gam, i18n.EN), "", officer) }
	for _, c := range []struct {
		name, secret string
		want         error
	}{
		{"Chi's invitation", invite("chi"), nil},
		{"Binh's first invitation", invite("binh"), errs.ErrUnauthenticated},
		{"Binh's second invitation", invite("binh"), nil},
	} {
		if _, err := o.Invitation(t.Context(), c.secret, ""); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
	}
}
