package signin

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

// Reset takes an officer's sign-in away from whoever may have it, as after the loss of a phone. The officer's sessions,
// password, second factor and API tokens stop working at once. Reset returns a link as [Client.Invite] does, with which
// the officer can set a new password. Single sign-on keeps working, because the identity provider controls it.
func (c *Client) Reset(ctx context.Context, district, officer, server string) (authview.Invitation, error) {
	// Invite first, because that checks the caller's right and records the reset in the configuration log.
	invitation, err := c.Invite(ctx, district, officer, server)
	if err != nil {
		return authview.Invitation{}, err
	}

	if err := c.access.revokeSignIn(ctx, view.Identity{District: invitation.District, Officer: officer}); err != nil {
		return authview.Invitation{}, err
	}
	return invitation, nil
}

func (a *Access) revokeSignIn(ctx context.Context, who view.Identity) error {
	lineage, err := a.lineageDistricts(ctx, who.District)
	if err != nil {
		return err
	}
	who.District = lineage[0]
	hadPassword, err := a.hadPassword(ctx, who)
	if err != nil {
		return err
	}

	// Empty the record instead of deleting it. Without any such record, the set-up invitation would work again.
	if hadPassword {
		if err := kv.Credentials.Put(ctx, a.items, who.District, who.Officer, credentials{}); err != nil {
			return err
		}
	}

	// Keep this order, because a password starts sessions, and a session creates tokens.
	if err := a.deleteGrantsOf(ctx, kv.Session, who); err != nil {
		return err
	}
	return a.deleteGrantsOf(ctx, kv.Token, who)
}

// signOutIfReplaced ends the sessions of an invited officer whose password already suffices for their post. The
// invitation can then only be meant to replace that password. needsFactor reports whether the post requires a second
// factor.
func (a *Access) signOutIfReplaced(ctx context.Context, who view.Identity, needsFactor bool) error {
	stored, err := a.loadCredentials(ctx, who)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return nil
	}
	if err != nil {
		return err
	}

	if needsFactor && stored.Factor == nil {
		return nil
	}
	return a.deleteGrantsOf(ctx, kv.Session, who)
}

func (a *Access) deleteGrantsOf(ctx context.Context, table kv.Table, who view.Identity) error {
	return a.deleteGrants(ctx, table, who.District, func(g *grant) bool { return g.Officer == who.Officer })
}
