package signin

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// applicantSession is the stored form of an applicant's browser session. Its key is the hash of the applicant's login,
// so signing in again replaces the session, and one applicant cannot fill the store with sessions.
type applicantSession struct {
	// SecretHash is the hash of the secret in the session cookie.
	SecretHash string    `json:"secret_hash"`
	Expires    time.Time `json:"until"`
}

// StartApplicantSession starts a browser session for an applicant whom an external identity provider has authenticated,
// and returns the secret to put in the session cookie. Any earlier session with the same login ends.
//
// The session lasts for twice [Config.Idle], and requests do not extend it. The secret cannot be used to sign in as an
// officer.
func (a *Access) StartApplicantSession(ctx context.Context, login string) (secret string, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return "", err
	}

	if err := a.sweepApplicantSessions(ctx, now); err != nil {
		return "", err
	}

	// Include the login in the secret, so that AuthenticateApplicant can find the stored session.
	secret = rand.Text() + "." + login
	session := applicantSession{SecretHash: hash(secret), Expires: now.Add(2 * a.config.Idle)}
	if err := kv.ApplicantSession.Put(ctx, a.items, kv.WholeStore, hash(login), session); err != nil {
		return "", err
	}
	return secret, nil
}

// sweepApplicantSessions deletes the expired sessions of applicants, so that the store does not keep a trace of
// everybody who has ever signed in. It is called on each applicant sign-in. Because it reads all sessions, it does
// nothing if the previous sweep was less than Config.Idle ago.
//
// An applicant who replaces an expired session during a sweep may lose the new session, and must then sign in again.
func (a *Access) sweepApplicantSessions(ctx context.Context, now time.Time) error {
	last := a.applicantsSwept.Load()
	if last != nil && now.Sub(*last) < a.config.Idle {
		return nil
	}
	isFirst := a.applicantsSwept.CompareAndSwap(last, &now)
	if !isFirst { // a concurrent sign-in is already sweeping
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

// AuthenticateApplicant checks the secret from an applicant's session cookie, and returns the login that was passed to
// [Access.StartApplicantSession]. It returns ErrUnauthenticated if the secret is wrong or the session has ended.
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
