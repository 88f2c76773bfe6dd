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
