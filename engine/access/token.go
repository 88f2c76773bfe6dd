package access

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// Token lets a program act as an officer. Its secret is returned once, on creation, and is
// never stored.
type Token struct {
	// ID identifies the token within its district. It reveals nothing about the secret.
	ID       string
	District string
	Officer  string
	Created  time.Time
	Expires  time.Time // the first instant at which it is invalid
}

// idLength is the number of hex digits of the hash that form a token's id.
const idLength = 12

func (g *grant) token() Token {
	return Token{ID: g.name[:idLength], District: g.district, Officer: g.Officer, Created: g.Created, Expires: g.Expires}
}

// NewToken creates a token for an officer and returns its secret, which cannot be retrieved
// later. The token is valid for life, unless it is revoked or the officer loses their post.
func (a *Access) NewToken(ctx context.Context, district, officer string, life time.Duration) (secret string, t Token, err error) {
	if life <= 0 {
		return "", t, &engine.Error{Kind: engine.ErrInvalid, Message: text("khóa truy cập phải có thời hạn", "a token must last for some time")}
	}
	secret, g, err := a.issue(ctx, tokenKind, grant{district: district, Officer: officer}, life)
	if err != nil {
		return "", t, err
	}
	return secret, g.token(), nil
}

// Tokens returns the unexpired tokens of a district, or of all districts for "", the oldest
// first.
func (a *Access) Tokens(ctx context.Context, district string) ([]Token, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return nil, err
	}
	grants, err := a.listGrants(ctx, tokenKind, district)
	if err != nil {
		return nil, err
	}
	var all []Token
	for i := range grants {
		if now.Before(grants[i].Expires) {
			all = append(all, grants[i].token())
		}
	}
	slices.SortFunc(all, func(x, y Token) int { return cmp.Or(x.Created.Compare(y.Created), cmp.Compare(x.ID, y.ID)) })
	return all, nil
}

// RevokeToken ends a token at once on every node. An empty district searches all.
func (a *Access) RevokeToken(ctx context.Context, district, id string) error {
	grants, err := a.listGrants(ctx, tokenKind, district)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(grants, func(g grant) bool { return g.name[:idLength] == id })
	if i < 0 {
		return &engine.Error{
			Kind:    engine.ErrNotFound,
			Message: text("không có khóa truy cập mang mã ấy", "there is no token of that id"),
			Hint:    text("xem token list", "see token list"),
		}
	}
	return a.notes.PutNotes(ctx, grants[i].district, []store.Note{{Kind: tokenKind, Name: grants[i].name}})
}

// AuthenticateToken returns the officer of a bearer token, or ErrUnauthenticated.
func (a *Access) AuthenticateToken(ctx context.Context, secret string) (Identity, error) {
	g, err := a.authenticate(ctx, tokenKind, secret)
	if err != nil {
		return Identity{}, err
	}
	return Identity{District: g.district, Officer: g.Officer, Channel: engine.WithToken}, nil
}
