package access

import (
	"cmp"
	"context"
	"errors"

	"github.com/motcua/motcua/engine"
)

// AuthenticateSession tells who a browser asks for by the secret in its cookie; ErrUnauthenticated for
// nobody. Each request keeps the session from ending by idleness.
func (a *Access) AuthenticateSession(ctx context.Context, secret string) (Identity, error) {
	who, seen, err := a.loadSession(ctx, secret)
	if err != nil {
		return Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err == nil && now.Sub(seen.Created) > a.config.Idle/8 { // not a write for each request
		// A sign of life is a note of its own: written while somebody signs out, it does
		// not bring the session back.
		_, err = a.saveGrant(ctx, seenKind, seen, a.config.Idle)
	}
	if err != nil {
		return Identity{}, err
	}
	return who, nil
}

// PeekSession is Session for what a browser sends by itself, with nobody in front of it:
// the session ends when it would have ended without the request.
func (a *Access) PeekSession(ctx context.Context, secret string) (Identity, error) {
	who, _, err := a.loadSession(ctx, secret)
	return who, err
}

// loadSession finds a session that goes on, with its last sign of life.
func (a *Access) loadSession(ctx context.Context, secret string) (who Identity, seen grant, err error) {
	g, err := a.authenticate(ctx, sessionKind, secret)
	if err == nil {
		seen, err = a.loadGrant(ctx, seenKind, g.district, g.name)
	}
	if err != nil {
		return who, seen, err
	}
	who = Identity{District: g.district, Officer: g.Officer, Channel: engine.SignedIn}
	if g.PasswordOnly { // they may have been given a higher post since
		if needs, err := a.needsFactor(ctx, who); err != nil || needs {
			return Identity{}, seen, cmp.Or(err, errUnauthenticated())
		}
	}
	return who, seen, nil
}

// StartSession signs in an officer whom somebody else has proven: an identity provider, or
// nobody at all in a demonstration. It returns the secret for their cookie.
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

// SignOut ends a session. One that has ended already is no error.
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
