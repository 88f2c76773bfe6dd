package engine

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// Credential describes a token or an invitation, without its secret.
type Credential struct {
	IsInvitation bool
	// IsReset marks an invitation for an officer who has a password. They are told; see [Notices].
	IsReset bool
	// ID names it, and For is the officer or the service as whom it lets somebody in.
	ID  string
	For Identity
	// By is who issues it, or zero for the command line.
	By    Identity
	Until time.Time
}

// RecordCredential records a credential in the register of its officer's district, before it is issued.
// It is for a package that signs officers in, and checks no right.
func (e *Engine) RecordCredential(ctx context.Context, c Credential) error {
	client, kind := e.As(c.By), register.TokenKind
	if c.By.Officer == "" {
		client = e.Operator()
	}
	if c.IsInvitation {
		kind = register.InvitationKind
	}
	checkCtx, q, err := client.begin(ctx)
	if err != nil {
		return err
	}
	by, err := q.AuthorIn(checkCtx, c.For.District)
	if err != nil {
		return err
	}
	body := register.Credential{Officer: c.For.Officer, Until: c.Until}
	if s := c.For.Service; s != nil {
		body.Service, _ = json.Marshal(view.Service(*s)) // strings cannot fail
	}
	err = e.registry.AppendEvidence(ctx, c.For.District, by, func(*register.State) ([]register.Record, error) {
		return []register.Record{register.Evidence(kind, c.ID, body)}, nil
	})
	if err != nil {
		return err
	}
	return e.alertOfReset(ctx, c, by)
}
