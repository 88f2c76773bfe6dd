package core

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// Credential describes a token or an invitation, without its secret.
type Credential struct {
	IsInvitation bool
	// IsReset marks an invitation for an officer who has a password. The Reset hooks are called for it.
	IsReset bool
	// ID names it, and For is the officer or the service as whom it lets somebody in.
	ID  string
	For engine.Identity
	// By is who issues it, or zero for the command line.
	By    engine.Identity
	Until time.Time
}

// RecordCredential records a credential in the register of its officer's district, before it is issued.
// It is for a package that signs officers in, and checks no right.
func (h *Host) RecordCredential(ctx context.Context, c Credential) error {
	client, kind := h.Engine.As(c.By), register.TokenKind
	if c.By.Officer == "" {
		client = h.Engine.Operator()
	}
	if c.IsInvitation {
		kind = register.InvitationKind
	}
	checkCtx, q, err := Begin(ctx, client, Present)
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
	err = h.AppendEvidence(ctx, c.For.District, by, func(*register.State) ([]register.Record, error) {
		return []register.Record{register.Evidence(kind, c.ID, body)}, nil
	})
	if err != nil || !c.IsReset {
		return err
	}
	return h.Hooks().Reset(ctx, c.For.District, c.For.Officer, c.ID, by)
}
