package access

import (
	"cmp"
	"context"
	"errors"

	"github.com/motcua/motcua/engine"
)

// AuthenticateSession returns the officer of a session cookie, or ErrUnauthenticated. Each
// call postpones the idle timeout.
func (a *Access) AuthenticateSession(ctx context.Context, secret string) (Identity, error) {
	who, seen, err := a.loadSession(ctx, secret)
	if err != nil {
		return Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err == nil && now.Sub(seen.Created) > a.config.Idle/8 { // avoid a write on every request
		// Activity is a separate note, so that a write racing with a sign-out cannot
		// revive the session.
		_, err = a.saveGrant(ctx, seenKind, seen, a.config.Idle)
	}
	if err != nil {
		return Identity{}, err
	}
	return who, nil
}

// PeekSession is AuthenticateSession for requests that a page sends by itself. It does not
// postpone the idle timeout.
func (a *Access) PeekSession(ctx context.Context, secret string) (Identity, error) {
	who, _, err := a.loadSession(ctx, secret)
	return who, err
}

// loadSession returns the officer of a live session, and its last activity.
func (a *Access) loadSession(ctx context.Context, secret string) (who Identity, seen grant, err error) {
	g, err := a.authenticate(ctx, sessionKind, secret)
	if err == nil {
		seen, err = a.loadGrant(ctx, seenKind, g.district, g.name)
	}
	if err != nil {
		return who, seen, err
	}
	who = Identity{District: g.district, Officer: g.Officer, Channel: engine.SignedIn}
	if g.PasswordOnly { // the officer may have gained a post that needs a second factor
		if needs, err := a.needsFactor(ctx, who); err != nil || needs {
			return Identity{}, seen, cmp.Or(err, errUnauthenticated())
		}
	}
	return who, seen, nil
}

// StartSession starts a session without checking credentials, and returns the secret for its
// cookie. It is for officers whom an identity provider has authenticated, and for the demo.
func (a *Access) StartSession(ctx context.Context, district, officer string) (secret string, who Identity, err error) {
	return a.startSession(ctx, district, officer, false)
}

func (a *Access) startSession(ctx context.Context, district, officer string, passwordOnly bool) (secret string, who Identity, err error) {
	secret, g, err := a.issue(ctx, sessionKind, grant{district: district, Officer: officer, PasswordOnly: passwordOnly}, a.config.Session)
	if err == nil {
		_, err = a.saveGrant(ctx, seenKind, g, a.config.Idle)
	}
	if err == nil {
		err = a.deleteGrants(ctx, seenKind, district, func(old *grant) bool { return g.Created.After(old.Expires) })
	}
	if err != nil {
		return "", who, err
	}
	return secret, Identity{District: district, Officer: officer, Channel: engine.SignedIn}, nil
}

// SignOut ends a session. It is not an error if the session has already ended.
func (a *Access) SignOut(ctx context.Context, secret string) error {
	g, err := a.authenticate(ctx, sessionKind, secret)
	if errors.Is(err, ErrUnauthenticated) {
		return nil
	}
	if err != nil {
		return err
	}
	return a.deleteGrants(ctx, sessionKind, g.district, func(old *grant) bool { return old.name == g.name })
}
