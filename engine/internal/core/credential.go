package core

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/view"
)

// Credential describes a token or an invitation, without its secret.
type Credential struct {
	IsInvitation bool
	// IsReset marks an invitation for an officer who has a password. The Reset hooks are called for it.
	IsReset bool
	// ID identifies the credential. For is the officer or the service that it authenticates.
	ID  string
	For view.Identity
	// By is the officer who issues the credential, or zero for the command line.
	By view.Identity
	// Until is the time at which the credential expires.
	Until time.Time
}

// RecordCredential records a credential in the register of the district cred.For.District, and then calls the Reset
// hooks if it resets a password. Call it before the credential is issued, so that none works that the register does
// not show. It is for a package that signs officers in, and checks no right.
func (e *Engine) RecordCredential(ctx context.Context, cred Credential) error {
	scope := e.As(cred.By)
	if cred.By.Officer == "" {
		scope = e.Operator()
	}

	district := cred.For.District

	// readCtx caches the registers, so the change below uses ctx, with which it sees every new record.
	readCtx, call, err := Begin(ctx, scope, Present)
	if err != nil {
		return err
	}
	author, err := call.Rights.AuthorIn(readCtx, district)
	if err != nil {
		return err
	}

	kind := configlog.TokenKind
	if cred.IsInvitation {
		kind = configlog.InvitationKind
	}
	body := configlog.Credential{Officer: cred.For.Officer, Until: cred.Until}
	if service := cred.For.Service; service != nil {
		body.Service, _ = json.Marshal(service) // strings and booleans cannot fail
	}
	err = e.Districts.AppendEvidence(ctx, district, author, func(*configlog.State) ([]configlog.Record, error) {
		return []configlog.Record{configlog.Evidence(kind, cred.ID, body)}, nil
	})
	if err != nil {
		return err
	}

	if !cred.IsReset {
		return nil
	}
	return e.Hooks.Reset(ctx, district, cred.For.Officer, cred.ID, author)
}
