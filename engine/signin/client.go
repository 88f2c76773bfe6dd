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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

// Client manages API tokens and invitations on behalf of one caller, and checks that caller's rights. Create a Client
// with [Access.As] for an officer, or with [Access.Operator] for the server's operator, who has unrestricted rights.
//
// In its methods, an empty district parameter means the caller's own district. When the operator lists or revokes
// tokens, it means all districts.
type Client struct {
	access *Access
	engine *engine.Client
	who    view.Identity // zero for the operator
	lang   i18n.Lang
}

// As returns a client that acts with the rights of the given officer, and responds in the given language.
func (a *Access) As(who view.Identity, lang i18n.Lang) *Client {
	return &Client{access: a, engine: a.engine.As(who), who: who, lang: lang}
}

// Operator returns a client with unrestricted rights. It is for callers who have direct access to the database anyway,
// such as the command line.
func (a *Access) Operator(lang i18n.Lang) *Client {
	return &Client{access: a, engine: a.engine.Operator(), lang: lang}
}

// MaxTokenLifetime is the longest lifetime that an API token can be given.
const MaxTokenLifetime = 366 * 24 * time.Hour

// NewToken creates an API token with which a program can act as an officer. If the officer parameter is "", the token
// is for the caller. The result contains the token's secret, which cannot be retrieved later. The lifetime must be
// positive and at most [MaxTokenLifetime].
//
// The token stops working early if it is revoked, if the officer leaves, or if their login changes.
//
// Some posts, such as head of a unit, require two-factor authentication. If an ordinary officer creates a token and is
// later promoted to such a post, the token is rejected for as long as the officer holds the post.
func (c *Client) NewToken(
	ctx context.Context, district, officer string, lifetime time.Duration,
) (authview.Token, error) {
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

// isOperator reports whether the client was made by [Access.Operator], and so has unrestricted rights. It also returns
// true for a service that acts for no officer. Call it only after a permission check that rejects services.
func (c *Client) isOperator() bool { return c.who.Officer == "" }

// issueToken stores a new API token, and returns its description together with its secret. The caller must have checked
// the permission to issue the token.
//
// If the token is stored but the district's staff list then cannot be read, issueToken returns both the token and the
// error, because the secret cannot be retrieved later.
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
	// Tell the caller if the token does not work yet, because a restored or relocated database awaits an
	// administrator's approval. This is only for information, so ignore other errors.
	doc.IsSuspended = errors.Is(c.access.checkToken(ctx, &token), ErrUnapproved)
	return doc, err
}

// describe converts a stored API token to the form that is shown to users, which does not include the secret. The
// roster supplies the names of the officer and the district.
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

// Tokens lists the API tokens of a district that the caller may see, oldest first. It includes the tokens of districts
// that were merged into this one. It omits expired and invalid tokens.
//
// After the database has been restored or relocated, existing tokens need an administrator's approval to work again.
// Until then they are listed as suspended.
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
		case errors.Is(err, ErrUnapproved): // the database was restored or relocated, and awaits approval
			isSuspended = true
		// Omit an invalid token, such as a service's token whose issuer has lost the right to issue it.
		case errors.Is(err, errs.ErrUnauthenticated):
			continue
		case err != nil:
			return authview.Tokens{}, err
		}

		// Also omit a token that has expired or whose owner has left. Such a token may still be stored, and checkToken
		// does not detect it.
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

// tokens returns the stored API tokens that the caller may list or revoke. The op parameter says which of these two
// permissions to check. The result covers the given district and the districts that were merged into it, and includes
// expired tokens.
//
// The server's operator, who has unrestricted rights, also gets the tokens that are valid throughout the district's
// province. If district is "", the operator gets the tokens of all districts.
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

	// A province-wide token may be stored in another district of the province, and only the operator manages it. If
	// district is "", listGrants has already returned all tokens.
	if c.isOperator() && district != "" {
		covering, err := c.access.provinceTokens(ctx, district)
		if err != nil {
			return nil, err
		}
		all = append(all, covering...)
	}

	var allowed []grant
	for _, token := range all {
		// Hide a province-wide token from the administrator of the district that stores it, who could otherwise revoke
		// it for the whole province.
		if token.isOfProvince() && !c.isOperator() {
			continue
		}

		needed := op
		// A service's token belongs to no officer, so listing or revoking it requires the right to issue such tokens.
		if token.Service != nil {
			needed = auth.OpTokenService
		}

		err := client.Can(ctx, needed, token.Officer)
		// Most officers may act only on their own tokens, so skip a denied token instead of failing.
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

// RevokeToken revokes the API token with the given ID. When it returns, no server accepts the token any longer. It
// returns ErrNotFound if the token does not exist or the caller may not revoke that token.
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

// NounToken is the Noun of the [errs.Error] that [Client.RevokeToken] returns for an unknown token.
const NounToken errs.Noun = "token"

// Invite creates a single-use link with which an officer can set or reset a password. The server parameter is the base
// URL for the link. The link is valid for seven days, or for three days if the officer already has a password.
//
// Earlier invitations for the officer are cancelled. An existing password stays valid until the link is used, so nobody
// is locked out; [Client.Reset] ends it at once. An officer who has a password is signed out everywhere, unless they
// need the link to set up a second factor for a new post.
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
	needsFactor, err := c.access.mustEnrol(ctx, invitation.identity())
	if err != nil {
		return authview.Invitation{}, err
	}
	secret, invitation, err := c.access.issue(ctx, kv.Invitation, invitation, lifetime)
	if err != nil {
		return authview.Invitation{}, err
	}

	// Delete the earlier invitations only after storing the new one, so that they stay valid if issuing fails.
	isEarlier := func(other *grant) bool { return other.Officer == officer && other.name != invitation.name }
	if err := c.access.deleteGrants(ctx, kv.Invitation, district, isEarlier); err != nil {
		return authview.Invitation{}, err
	}
	if err := c.access.signOutIfReplaced(ctx, invitation.identity(), needsFactor); err != nil {
		return authview.Invitation{}, err
	}

	return authview.Invitation{
		District: district,
		Officer:  officer,
		Until:    invitation.Expires,
		Address:  strings.TrimSuffix(server, "/") + invitationPath(secret),

		NeedsFactor: needsFactor,
	}, nil
}

func invitationPath(secret string) string { return "/password?invitation=" + url.QueryEscape(secret) }
