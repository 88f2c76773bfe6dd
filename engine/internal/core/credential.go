package core

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// Credential describes a token or an invitation, without its secret.
type Credential struct {
	IsInvitation bool
	// IsReset marks an invitation for an officer who has a password. The Reset hooks are called for it.
	IsReset bool
	// ID identifies the credential. For is the officer or the service that it authenticates.
	ID  string
	For auth.Identity
	// By is the officer who issues the credential, or zero for the command line.
	By auth.Identity
	// Until is the time at which the credential expires.
	Until time.Time
}

// RecordCredential records a credential in the register of its officer's district. Call it before the credential is
// issued. It is for a package that signs officers in, and checks no right.
func (e *Engine) RecordCredential(ctx context.Context, c Credential) error {
	request, kind := e.As(c.By), register.TokenKind
	if c.By.Officer == "" {
		request = e.Operator()
	}
	if c.IsInvitation {
		kind = register.InvitationKind
	}
	checkCtx, call, err := Begin(ctx, request, Present)
	if err != nil {
		return err
	}
	by, err := call.Rights.AuthorIn(checkCtx, c.For.District)
	if err != nil {
		return err
	}
	body := register.Credential{Officer: c.For.Officer, Until: c.Until}
	if s := c.For.Service; s != nil {
		body.Service, _ = json.Marshal(view.Service(*s)) // strings cannot fail
	}
	err = e.Districts.AppendEvidence(ctx, c.For.District, by, func(*register.State) ([]register.Record, error) {
		return []register.Record{register.Evidence(kind, c.ID, body)}, nil
	})
	if err != nil || !c.IsReset {
		return err
	}
	return e.Hooks.Reset(ctx, c.For.District, c.For.Officer, c.ID, by)
}
