package apicall

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/view"
)

// CredentialIDLength is the length of a credential's ID, which consists of the first hex digits of its secret's hash.
const CredentialIDLength = 12

// Credential describes an API token, or an invitation, for [Engine.RecordCredential]. It does not contain the secret.
type Credential struct {
	IsInvitation bool
	// IsReset marks an invitation that can replace an officer's existing password.
	IsReset bool
	// ID identifies the credential. The For field is the officer or the service that it authenticates.
	ID  string
	For view.Identity
	// By is the officer who issues the credential, or zero if it is issued from the command line.
	By view.Identity
	// Until is the time at which the credential expires.
	Until time.Time
}

// RecordCredential records that an API token or a password link is being issued. The record goes in the configuration
// log of the credential holder's district. For a password reset, RecordCredential also calls the plugins' Reset hooks.
// It checks no permission.
//
// Package signin must call RecordCredential before issuing the credential, so that every working credential appears in
// the log.
func (e *Engine) RecordCredential(ctx context.Context, cred Credential) error {
	scope := e.As(cred.By)
	if cred.By.Officer == "" {
		scope = e.Operator()
	}

	district := cred.For.District

	// readCtx caches configuration logs, so use it only for reading. The append below uses ctx, in order to see the
	// latest records.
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
		body.Service, _ = json.Marshal(service) // cannot fail: a Service has only strings and booleans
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
