package signin_test

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
)

func TestApprovalReinstatesOnlyTheTokensThatItNames(t *testing.T) {
	o, ctx := newOffice(t), t.Context()
	named, unnamed := o.token("ward", "binh", 24*time.Hour), o.token("ward", "chi", 24*time.Hour)
	_, err := backup.BeginEpoch(ctx, o.engine, "ward")
	must(t, err)
	later := o.token("ward", "chi", 24*time.Hour)
	operator := admin.For(o.engine.Operator())

	if _, err := operator.Approve(ctx, "", named.ID, "000000000000"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("an approval with a mistyped ID returns %v", err)
	}
	done, err := operator.Approve(ctx, "", named.ID)
	if must(t, err); len(done.Tokens) != 2 {
		t.Fatalf("the approval lists %+v, want the two earlier tokens", done.Tokens)
	}
	for _, token := range done.Tokens {
		if token.IsReinstated != (token.ID == named.ID) || token.Name == "" {
			t.Errorf("the approval lists %+v", token)
		}
	}

	for secret, want := range map[string]error{named.Secret: nil, later.Secret: nil, unnamed.Secret: errs.ErrUnauthenticated} {
		if _, err := o.AuthenticateToken(ctx, secret); !errors.Is(err, want) {
			t.Errorf("a token gets %v, want %v", err, want)
		}
	}
	if _, err := operator.Approve(ctx, "", named.ID); err != nil {
		t.Errorf("repeating the approval: %v", err)
	}
}
