package signin

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/kv"
)

// applicantSession is the stored form of an applicant's session. It is kept under the hash of the login, so signing
// in again replaces it, and no login can fill the store with sessions.
type applicantSession struct {
	// SecretHash is the hash of the cookie's secret.
	SecretHash string    `json:"secret_hash"`
	Expires    time.Time `json:"until"`
}

// StartApplicantSession starts a session for an applicant whom an identity provider has authenticated, and returns the
// secret for its cookie. It ends the login's earlier session. Requests do not prolong the session, so it lasts twice
// Config.Idle. Its secret signs no officer in.
func (a *Access) StartApplicantSession(ctx context.Context, login string) (secret string, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return "", err
	}

	if err := a.sweepApplicantSessions(ctx, now); err != nil {
		return "", err
	}

	// The secret names the login, which leads to the stored session.
	secret = rand.Text() + "." + login
	session := applicantSession{SecretHash: hash(secret), Expires: now.Add(2 * a.config.Idle)}
	if err := kv.ApplicantSession.Put(ctx, a.items, kv.WholeStore, hash(login), session); err != nil {
		return "", err
	}
	return secret, nil
}

// sweepApplicantSessions deletes the expired sessions, or the store would keep a trace of everybody who has ever signed
// in. That reads all sessions, so an Access does it at most once in Config.Idle. Whoever replaces an expired session at
// that very moment may lose the new one, and must sign in again.
func (a *Access) sweepApplicantSessions(ctx context.Context, now time.Time) error {
	last := a.applicantsSwept.Load()
	if last != nil && now.Sub(*last) < a.config.Idle {
		return nil
	}
	isFirst := a.applicantsSwept.CompareAndSwap(last, &now)
	if !isFirst { // another sign-in is sweeping
		return nil
	}

	sessions, err := kv.All[applicantSession](ctx, a.items, kv.ApplicantSession, kv.WholeStore)
	if err != nil {
		return err
	}
	var expired []string
	for _, session := range sessions {
		if !now.Before(session.Value.Expires) {
			expired = append(expired, session.Name)
		}
	}
	if len(expired) == 0 {
		return nil
	}
	return kv.ApplicantSession.Delete(ctx, a.items, kv.WholeStore, expired...)
}

// AuthenticateApplicant returns the login of an applicant's session, or ErrUnauthenticated.
func (a *Access) AuthenticateApplicant(ctx context.Context, secret string) (login string, err error) {
	_, login, _ = strings.Cut(secret, ".")
	session, err := load[applicantSession](ctx, a, kv.ApplicantSession, kv.WholeStore, hash(login))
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
	return login, nil
}

// SignOutApplicant ends an applicant's session. It is not an error if the session has already ended.
func (a *Access) SignOutApplicant(ctx context.Context, secret string) error {
	login, err := a.AuthenticateApplicant(ctx, secret)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return nil
	}
	if err != nil {
		return err
	}
	return kv.ApplicantSession.Delete(ctx, a.items, kv.WholeStore, hash(login))
}
