package signin

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/kv"
)

// applicantSession is the stored form of an applicant's session. It is kept under the hash of the account, so signing
// in again replaces it, and no account can fill the store with sessions.
type applicantSession struct {
	// SecretHash is the hash of the cookie's secret.
	SecretHash string    `json:"secret_hash"`
	Expires    time.Time `json:"until"`
}

// StartApplicantSession starts a session for an applicant whom an identity provider has authenticated, and returns the
// secret for its cookie. It ends the account's earlier session. Requests do not prolong the session, so it lasts twice
// Config.Idle. Its secret signs no officer in.
func (a *Access) StartApplicantSession(ctx context.Context, account string) (secret string, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return "", err
	}

	// The secret names the account, which leads to the stored session.
	secret = rand.Text() + "." + account
	session := applicantSession{SecretHash: hash(secret), Expires: now.Add(2 * a.config.Idle)}
	if err := kv.ApplicantSession.Put(ctx, a.items, kv.WholeStore, hash(account), session); err != nil {
		return "", err
	}
	return secret, nil
}

// AuthenticateApplicant returns the account of an applicant's session, or ErrUnauthenticated.
func (a *Access) AuthenticateApplicant(ctx context.Context, secret string) (account string, err error) {
	_, account, _ = strings.Cut(secret, ".")
	session, err := load[applicantSession](ctx, a, kv.ApplicantSession, kv.WholeStore, hash(account))
	if err != nil {
		return "", err
	}
	now, err := a.engine.Now(ctx)
	if err != nil {
		return "", err
	}

	isItsSecret := subtle.ConstantTimeCompare([]byte(session.SecretHash), []byte(hash(secret))) == 1
	if !isItsSecret || !now.Before(session.Expires) {
		return "", errUnauthenticated()
	}
	return account, nil
}

// SignOutApplicant ends an applicant's session. It is not an error if the session has already ended.
func (a *Access) SignOutApplicant(ctx context.Context, secret string) error {
	account, err := a.AuthenticateApplicant(ctx, secret)
	if errors.Is(err, engine.ErrUnauthenticated) {
		return nil
	}
	if err != nil {
		return err
	}
	return kv.ApplicantSession.Delete(ctx, a.items, kv.WholeStore, hash(account))
}
