package signin_test

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/signin"
)

func TestExpiredSessionsOfApplicantsAreDeleted(t *testing.T) {
	o := newOffice(t)
	ctx := t.Context()
	signInAfter := func(wait time.Duration, login string) (secret string) {
		must(t, o.engine.Advance(ctx, o.now().Add(wait)))
		secret, err := o.StartApplicantSession(ctx, login)
		must(t, err)
		return secret
	}

	// A session lasts twice the idle time.
	expired := signInAfter(0, "ann")
	live := signInAfter(signin.DefaultIdle, "bob")
	signInAfter(signin.DefaultIdle, "cat")

	if _, err := o.AuthenticateApplicant(ctx, expired); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("the expired session: %v", err)
	}
	if login, err := o.AuthenticateApplicant(ctx, live); login != "bob" {
		t.Errorf("the live session: %q, %v", login, err)
	}
	stored, err := kv.ApplicantSession.Items(ctx, apicall.Unwrap(o.engine).Store, kv.WholeStore)
	must(t, err)
	if len(stored) != 2 {
		t.Errorf("%d sessions are stored, want 2", len(stored))
	}
}

// The idle time is an hour by default.
func TestApplicantSessionNeedsLatestSecretAndLastsTwiceTheIdleTime(t *testing.T) {
	o := newOffice(t)
	start := o.now()
	earlier, err := o.StartApplicantSession(t.Context(), "ann")
	must(t, err)
	secret, err := o.StartApplicantSession(t.Context(), "ann")
	must(t, err)

	for _, c := range []struct {
		name, secret string
		age          time.Duration
		want         error
	}{
		{"a guessed secret", "GUESS.ann", 0, errs.ErrUnauthenticated},
		{"the secret of her earlier session", earlier, 0, errs.ErrUnauthenticated},
		{"in the last second", secret, 2*time.Hour - time.Second, nil},
		{"after two hours", secret, 2 * time.Hour, errs.ErrUnauthenticated},
	} {
		must(t, o.engine.Advance(t.Context(), start.Add(c.age)))
		if _, err := o.AuthenticateApplicant(t.Context(), c.secret); !errors.Is(err, c.want) {
			t.Errorf("%s: AuthenticateApplicant = %v, want %v", c.name, err, c.want)
		}
	}
}

func TestApplicantCanSignOutTwice(t *testing.T) {
	o := newOffice(t)
	secret, err := o.StartApplicantSession(t.Context(), "ann")
	must(t, err)
	for range 2 {
		must(t, o.SignOutApplicant(t.Context(), secret))
		if _, err := o.AuthenticateApplicant(t.Context(), secret); !errors.Is(err, errs.ErrUnauthenticated) {
			t.Errorf("after signing out, AuthenticateApplicant = %v, want ErrUnauthenticated", err)
		}
	}
}
