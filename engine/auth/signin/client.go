package signin

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/authview"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/view"
)

// Client manages tokens and invitations as one caller. Like [engine.Client] it checks the caller's right, and returns
// complete responses. An empty district is the caller's own; for the operator it is all districts.
type Client struct {
	access *Access
	engine *engine.Client
	who    view.Identity // zero for the operator
	lang   i18n.Lang
}

// As returns a client for an officer, whose responses are in the language lang.
func (a *Access) As(who view.Identity, lang i18n.Lang) *Client {
	return &Client{access: a, engine: a.engine.As(who), who: who, lang: lang}
}

// Operator returns a client that checks no right, for callers with direct access to the database.
func (a *Access) Operator(lang i18n.Lang) *Client {
	return &Client{access: a, engine: a.engine.Operator(), lang: lang}
}

// MaxTokenLifetime is the longest that a token is valid.
const MaxTokenLifetime = 366 * 24 * time.Hour

// idLength is the number of hex digits of the hash that form a token's id.
const idLength = 12

// NewToken creates a token with which a program acts as an officer, or as the caller if officer is "". Its secret is
// in the response, and cannot be retrieved later. The token is valid for life, unless it is revoked or the officer
// loses their post. If they made it themselves, it is also refused once they gain a post that requires a second
// factor. life is at most MaxTokenLifetime.
func (c *Client) NewToken(ctx context.Context, district, officer string, lifetime time.Duration) (authview.Token, error) {
	district = cmp.Or(district, c.who.District)
	officer = cmp.Or(officer, c.who.Officer)
	if err := c.engine.InDistrict(district).Can(ctx, auth.OpTokenNew, officer); err != nil {
		return authview.Token{}, err
	}

	token := grant{district: district, Officer: officer, By: c.who}
	if !c.isOperator() {
		needsFactor, err := c.access.needsFactor(ctx, c.who)
		if err != nil {
			return authview.Token{}, err
		}
		token.PasswordOnly = !needsFactor
	}
	return c.issueToken(ctx, token, lifetime)
}

// isOperator reports whether the client is one from [Access.Operator]. A service may name no officer either, so ask
// only after checking a right that no service has.
func (c *Client) isOperator() bool { return c.who.Officer == "" }

// issueToken stores a token and describes it, with its secret. The caller has checked the right to issue it. If the
// roster cannot be read afterwards, it returns the token beside the error, because the secret cannot be had again.
func (c *Client) issueToken(ctx context.Context, token grant, lifetime time.Duration) (authview.Token, error) {
	if lifetime <= 0 || lifetime > MaxTokenLifetime {
		return authview.Token{}, &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("a token's lifetime must be greater than zero and at most 366 days"),
		}
	}

	secret, token, err := c.access.issue(ctx, kv.Token, token, lifetime)
	if err != nil {
		return authview.Token{}, err
	}

	roster, err := c.access.roster(ctx, token.district)
	doc := c.describe(&token, roster)
	doc.Secret = secret
	// A new token is suspended while its district awaits approval. The check serves only to tell the caller so, and its
	// other errors are ignored.
	doc.IsSuspended = errors.Is(c.access.checkToken(ctx, &token), ErrUnapproved)
	return doc, err
}

// describe returns a token as it is listed, without its secret.
func (c *Client) describe(token *grant, roster Roster) authview.Token {
	name := cmp.Or(roster.People[token.Officer].Name, token.Officer)
	if token.Service != nil {
		name = token.Service.Name
	}

	return authview.Token{
		ID:            token.id(),
		District:      token.district,
		DistrictTitle: roster.Title.In(c.lang),
		Officer:       token.Officer,
		Service:       token.Service,
		Name:          name,
		Made:          token.Created,
		Until:         token.Expires,
		Zone:          roster.Zone,
	}
}

// Tokens returns the valid and the suspended tokens of a district's lineage that the caller may see, the oldest
// first.
func (c *Client) Tokens(ctx context.Context, district string) (authview.Tokens, error) {
	now, err := c.access.engine.Now(ctx)
	if err != nil {
		return authview.Tokens{}, err
	}
	tokens, err := c.tokens(ctx, auth.OpTokenList, district)
	if err != nil {
		return authview.Tokens{}, err
	}

	doc := authview.Tokens{Tokens: []authview.Token{}}
	for i := range tokens {
		token := &tokens[i]
		roster, err := c.access.roster(ctx, token.district)
		if err != nil {
			return authview.Tokens{}, err
		}

		isSuspended := false
		switch err := c.access.checkToken(ctx, token); {
		case errors.Is(err, ErrUnapproved): // the database was restored or moved, and awaits approval
			isSuspended = true
		case errors.Is(err, errs.ErrUnauthenticated): // it is invalid, as when its issuer has lost the right
			continue
		case err != nil:
			return authview.Tokens{}, err
		}

		// checkToken tests neither the holder nor the expiry, and such tokens may still be stored.
		if token.hasHolder(roster) && now.Before(token.Expires) {
			described := c.describe(token, roster)
			described.IsSuspended = isSuspended
			doc.Tokens = append(doc.Tokens, described)
		}
	}

	slices.SortFunc(doc.Tokens, func(x, y authview.Token) int {
		return cmp.Or(x.Made.Compare(y.Made), cmp.Compare(x.ID, y.ID))
	})
	return doc, nil
}

// tokens returns the tokens of a lineage on which the caller may perform op, expired ones included. The operator also
// gets those that cover the lineage's province or, without a district, the tokens of all districts.
func (c *Client) tokens(ctx context.Context, op auth.Operation, district string) ([]grant, error) {
	district = cmp.Or(district, c.who.District)
	client := c.engine.InDistrict(district)
	if err := client.Can(ctx, op, ""); err != nil {
		return nil, err
	}

	all, err := c.access.listGrants(ctx, kv.Token, district)
	if err != nil {
		return nil, err
	}

	// The token of a province may be kept by another of its districts, and only the operator manages it. Without a
	// district, listGrants has returned all tokens already.
	if c.isOperator() && district != "" {
		covering, err := c.access.provinceTokens(ctx, district)
		if err != nil {
			return nil, err
		}
		all = append(all, covering...)
	}

	var allowed []grant
	for _, token := range all {
		// The administrator of the district that keeps a province's token must not be able to cut the province off.
		if token.isOfProvince() && !c.isOperator() {
			continue
		}

		needed := op
		// A service's token belongs to no officer, so listing or revoking it takes the right to issue such tokens.
		if token.Service != nil {
			needed = auth.OpTokenService
		}

		err := client.Can(ctx, needed, token.Officer)
		// Most officers may act only on their own tokens, so a denial filters the list and does not fail the call.
		if errors.Is(err, errs.ErrDenied) {
			continue
		}
		if err != nil {
			return nil, err
		}
		allowed = append(allowed, token)
	}
	return allowed, nil
}

// RevokeToken ends a token at once on every node. A token that the caller may not revoke is
// ErrNotFound.
func (c *Client) RevokeToken(ctx context.Context, district, id string) error {
	tokens, err := c.tokens(ctx, auth.OpTokenRevoke, district)
	if err != nil {
		return err
	}

	i := slices.IndexFunc(tokens, func(token grant) bool { return token.id() == id })
	if i < 0 {
		return &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("no token has that id"), Noun: NounToken}
	}
	return kv.Token.Delete(ctx, c.access.items, tokens[i].district, tokens[i].name)
}

// NounToken is the Noun of the error for an unknown token.
const NounToken errs.Noun = "token"

// Invite returns a link, at the address server, with which an officer can set a password once,
// within seven days, or three if they have one already. It cancels their earlier invitations; their
// old password stays valid until they use the link.
func (c *Client) Invite(ctx context.Context, district, officer, server string) (authview.Invitation, error) {
	district = cmp.Or(district, c.who.District)
	if err := c.engine.InDistrict(district).Can(ctx, auth.OpPasswordReset, officer); err != nil {
		return authview.Invitation{}, err
	}

	invitation := grant{district: district, Officer: officer, By: c.who}
	lifetime, err := c.access.invitationLifetime(ctx, invitation.identity())
	if err != nil {
		return authview.Invitation{}, err
	}
	secret, invitation, err := c.access.issue(ctx, kv.Invitation, invitation, lifetime)
	if err != nil {
		return authview.Invitation{}, err
	}

	// The earlier invitations end only once the new one is stored, so a failure to issue it leaves them valid.
	isEarlier := func(other *grant) bool { return other.Officer == officer && other.name != invitation.name }
	if err := c.access.deleteGrants(ctx, kv.Invitation, district, isEarlier); err != nil {
		return authview.Invitation{}, err
	}

	return authview.Invitation{
		District: district,
		Officer:  officer,
		Until:    invitation.Expires,
		Address:  strings.TrimSuffix(server, "/") + "/password?invitation=" + url.QueryEscape(secret),
	}, nil
}
