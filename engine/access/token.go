package access

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// Token is what a program signs in with on behalf of an officer. Its secret is told
// once, when it is made, and kept nowhere.
type Token struct {
	// ID tells it from the others of the district; it says nothing about the secret.
	ID       string
	District string
	Officer  string
	Created  time.Time
	Expires  time.Time // from then on it is worth nothing
}

// idLength is how many digits of a hash tell a token from others.
const idLength = 12

func (g *grant) token() Token {
	return Token{ID: g.name[:idLength], District: g.district, Officer: g.Officer, Created: g.Created, Expires: g.Expires}
}

// NewToken makes a token for an officer of a district and returns its secret, which
// nobody can be told again. It is good for life, or until it is revoked or the officer
// has no post any more.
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

// Tokens lists the tokens of a district, or of all for "", that are good; the oldest
// first.
func (a *Access) Tokens(ctx context.Context, district string) ([]Token, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return nil, err
	}
	kept, err := a.listGrants(ctx, tokenKind, district)
	if err != nil {
		return nil, err
	}
	var all []Token
	for i := range kept {
		if now.Before(kept[i].Expires) {
			all = append(all, kept[i].token())
		}
	}
	slices.SortFunc(all, func(x, y Token) int { return cmp.Or(x.Created.Compare(y.Created), cmp.Compare(x.ID, y.ID)) })
	return all, nil
}

// RevokeToken ends a token of a district, or of any for "", at once and for every node.
func (a *Access) RevokeToken(ctx context.Context, district, id string) error {
	kept, err := a.listGrants(ctx, tokenKind, district)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(kept, func(g grant) bool { return g.name[:idLength] == id })
	if i < 0 {
		return &engine.Error{Kind: engine.ErrNotFound, Message: text("không có khóa truy cập mang mã ấy", "there is no token of that id"), Hint: text("xem token list", "see token list")}
	}
	return a.notes.PutNotes(ctx, kept[i].district, []store.Note{{Kind: tokenKind, Name: kept[i].name}})
}

// AuthenticateToken tells who a program asks for by what it sends as "Authorization: Bearer";
// ErrUnauthenticated for nobody.
func (a *Access) AuthenticateToken(ctx context.Context, secret string) (Identity, error) {
	g, err := a.authenticate(ctx, tokenKind, secret)
	if err != nil {
		return Identity{}, err
	}
	return Identity{District: g.district, Officer: g.Officer, Channel: engine.WithToken}, nil
}
