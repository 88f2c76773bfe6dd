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
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/view"
)

// Client manages tokens and invitations as one caller. Like [engine.Client] it checks the caller's right, and returns
// complete responses. An empty district is the caller's own; for the operator it is all districts.
type Client struct {
	access *Access
	engine *engine.Client
	who    engine.Identity // zero for the operator
	lang   i18n.Lang
}

// As returns a client for an officer, whose responses are in the language lang.
func (a *Access) As(who engine.Identity, lang i18n.Lang) *Client {
	return &Client{access: a, engine: a.engine.As(who), who: who, lang: lang}
}

// Operator returns a client that checks no right, for callers with direct access to the database.
func (a *Access) Operator(lang i18n.Lang) *Client {
	return &Client{access: a, engine: a.engine.Operator(), lang: lang}
}

// MaxTokenLife is the longest that a token is valid.
const MaxTokenLife = 366 * 24 * time.Hour

// idLength is the number of hex digits of the hash that form a token's id.
const idLength = 12

// NewToken creates a token with which a program acts as an officer, or as the caller if officer is "". Its secret is
// in the response, and cannot be retrieved later. The token is valid for life, unless it is revoked or the officer
// loses their post. If they made it themselves, it is also refused once they gain a post that requires a second
// factor. life is at most MaxTokenLife.
func (c *Client) NewToken(ctx context.Context, district, officer string, life time.Duration) (view.Token, error) {
	district = cmp.Or(district, c.who.District)
	officer = cmp.Or(officer, c.who.Officer)
	if err := c.engine.Within(district).Can(ctx, auth.OpTokenNew, officer); err != nil {
		return view.Token{}, err
	}
	g := grant{district: district, Officer: officer, By: c.who}
	if c.who.Officer != "" {
		needs, err := c.access.needsFactor(ctx, c.who)
		if g.PasswordOnly = !needs; err != nil {
			return view.Token{}, err
		}
	}
	return c.issueToken(ctx, g, life)
}

func (c *Client) issueToken(ctx context.Context, g grant, life time.Duration) (view.Token, error) {
	if life <= 0 || life > MaxTokenLife {
		return view.Token{}, &engine.Error{
			Kind: engine.ErrInvalid, Message: i18n.T("a token's lifetime must be greater than zero and at most 366 days"),
		}
	}
	secret, g, err := c.access.issue(ctx, kv.Token, g, life)
	if err != nil {
		return view.Token{}, err
	}
	roster, err := c.access.roster(ctx, g.district)
	doc := c.describe(&g, roster)
	doc.Secret = secret
	doc.IsSuspended = errors.Is(c.access.checkToken(ctx, &g), ErrUnapproved)
	return doc, err
}

func (c *Client) describe(g *grant, roster Roster) view.Token {
	name := cmp.Or(roster.People[g.Officer].Name, g.Officer)
	if g.Service != nil {
		name = g.Service.Name
	}
	return view.Token{
		ID: g.name[:idLength], District: g.district, DistrictTitle: roster.Title.In(c.lang),
		Officer: g.Officer, Service: g.Service, Name: name, Made: g.Created, Until: g.Expires, Zone: roster.Zone,
	}
}

// Tokens returns the valid and the suspended tokens of a district's lineage that the caller may see, the oldest
// first.
func (c *Client) Tokens(ctx context.Context, district string) (view.Tokens, error) {
	doc := view.Tokens{Tokens: []view.Token{}}
	now, err := c.access.engine.Now(ctx)
	if err != nil {
		return doc, err
	}
	grants, err := c.tokens(ctx, auth.OpTokenList, district)
	if err != nil {
		return doc, err
	}
	for i := range grants {
		g := &grants[i]
		roster, err := c.access.roster(ctx, g.district)
		if err != nil {
			return doc, err
		}
		err = c.access.checkToken(ctx, g)
		isSuspended := errors.Is(err, ErrUnapproved)
		if err != nil && !isSuspended && !errors.Is(err, engine.ErrUnauthenticated) {
			return doc, err
		}
		if (err == nil || isSuspended) && g.hasHolder(roster) && now.Before(g.Expires) {
			token := c.describe(g, roster)
			token.IsSuspended = isSuspended
			doc.Tokens = append(doc.Tokens, token)
		}
	}
	slices.SortFunc(doc.Tokens, func(x, y view.Token) int { return cmp.Or(x.Made.Compare(y.Made), cmp.Compare(x.ID, y.ID)) })
	return doc, nil
}

// tokens returns the tokens of a lineage on which the caller may perform op, expired ones included.
func (c *Client) tokens(ctx context.Context, op auth.Operation, district string) (allowed []grant, err error) {
	district = cmp.Or(district, c.who.District)
	client := c.engine.Within(district)
	if err := client.Can(ctx, op, ""); err != nil {
		return nil, err
	}
	all, err := c.access.listGrants(ctx, kv.Token, district)
	for _, g := range all {
		needed := op
		if g.Service != nil { // it is nobody's own
			needed = auth.OpTokenService
		}
		if err := client.Can(ctx, needed, g.Officer); err == nil {
			allowed = append(allowed, g)
		} else if !errors.Is(err, engine.ErrDenied) {
			return nil, err
		}
	}
	return allowed, err
}

// RevokeToken ends a token at once on every node. A token that the caller may not revoke is
// ErrNotFound.
func (c *Client) RevokeToken(ctx context.Context, district, id string) error {
	grants, err := c.tokens(ctx, auth.OpTokenRevoke, district)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(grants, func(g grant) bool { return g.name[:idLength] == id })
	if i < 0 {
		return &engine.Error{Kind: engine.ErrNotFound, Message: i18n.T("no token has that id"), Noun: NounToken}
	}
	return kv.Token.Delete(ctx, c.access.items, grants[i].district, grants[i].name)
}

// NounToken is the Noun of the error for an unknown token.
const NounToken errs.Noun = "token"

// Invite returns a link, at the address server, with which an officer can set a password once,
// within three days. It cancels their earlier invitations; their old password stays valid until
// they use it.
func (c *Client) Invite(ctx context.Context, district, officer, server string) (view.Invitation, error) {
	district = cmp.Or(district, c.who.District)
	if err := c.engine.Within(district).Can(ctx, auth.OpPasswordReset, officer); err != nil {
		return view.Invitation{}, err
	}
	secret, g, err := c.access.issue(ctx, kv.Invitation, grant{district: district, Officer: officer, By: c.who}, invitationLife)
	if err != nil {
		return view.Invitation{}, err
	}
	err = c.access.deleteGrants(ctx, kv.Invitation, district, func(old *grant) bool { return old.Officer == officer && old.name != g.name })
	if err != nil {
		return view.Invitation{}, err
	}
	return view.Invitation{
		District: district, Officer: officer, Until: g.Expires,
		Address: strings.TrimSuffix(server, "/") + "/password?invitation=" + url.QueryEscape(secret),
	}, nil
}
