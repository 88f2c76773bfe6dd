package access

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// Kinds of notes. A grant lies under the hash of its secret, an account under the id of
// its officer.
const (
	tokenKind      = "token"
	sessionKind    = "session"
	seenKind       = "seen" // the last sign of life of a session, under the same hash
	invitationKind = "invitation"
	accountKind    = "password"
)

// grant is what a secret is good for, as it is kept.
type grant struct {
	Officer string    `json:"officer"`
	Created time.Time `json:"made"`
	Expires time.Time `json:"until"`
	By      Identity  `json:"by,omitzero"` // who gave an invitation; nobody is the command line
	// PasswordOnly is set for a session that began without a second factor.
	PasswordOnly bool `json:"password_only,omitempty"`

	district, name string
}

// listGrants reads those of a kind in a district, good or not.
func (a *Access) listGrants(ctx context.Context, kind, district string) ([]grant, error) {
	notes, err := a.notes.Notes(ctx, kind, district)
	if err != nil {
		return nil, err
	}
	all := make([]grant, len(notes))
	for i, n := range notes {
		if err := json.Unmarshal(n.Value, &all[i]); err != nil {
			return nil, errUnreadable(&n, err)
		}
		all[i].district, all[i].name = n.District, n.Name
	}
	return all, nil
}

// issue keeps a grant that lasts so long and returns the secret that it is known by, of
// which only the hash is kept.
func (a *Access) issue(ctx context.Context, kind string, g grant, life time.Duration) (secret string, _ grant, err error) {
	district, officer := g.district, g.Officer
	there, err := a.hasPost(ctx, district, officer)
	if err != nil {
		return "", g, err
	}
	if !there {
		names, err := a.engine.Names(ctx, district)
		if err != nil {
			return "", g, err
		}
		return "", g, &engine.Error{Kind: engine.ErrNotFound, Message: text("«"+officer+"» không giữ vị trí nào ở "+names.District.VI, "«"+officer+"» has no post in "+names.District.EN), Hint: text("xem district show", "see district show")}
	}
	var random [32]byte
	rand.Read(random[:]) // never fails
	secret = district + "." + base64.RawURLEncoding.EncodeToString(random[:])
	g.name = hash(secret)
	g, err = a.saveGrant(ctx, kind, g, life)
	if err != nil {
		return "", g, err
	}
	return secret, g, a.deleteGrants(ctx, kind, district, func(old *grant) bool { return !g.Created.Before(old.Expires) })
}

// saveGrant writes a grant that lasts so long from now on.
func (a *Access) saveGrant(ctx context.Context, kind string, g grant, life time.Duration) (grant, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return g, err
	}
	g.Created, g.Expires = now, now.Add(life)
	return g, a.writeNote(ctx, kind, g.district, g.name, g)
}

// writeNote keeps a value as a note.
func (a *Access) writeNote(ctx context.Context, kind, district, name string, v any) error {
	value, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return a.notes.PutNotes(ctx, district, []store.Note{{Kind: kind, Name: name, Value: value}})
}

// deleteGrants ends the grants of a kind in a district of which something holds.
func (a *Access) deleteGrants(ctx context.Context, kind, district string, over func(*grant) bool) error {
	all, err := a.listGrants(ctx, kind, district)
	if err != nil {
		return err
	}
	var gone []store.Note
	for i := range all {
		if over(&all[i]) {
			gone = append(gone, store.Note{Kind: kind, Name: all[i].name})
		}
	}
	if len(gone) == 0 {
		return nil
	}
	return a.notes.PutNotes(ctx, district, gone)
}

// secretPattern is how a secret looks: the district, a dot and 256 random bits.
var secretPattern = regexp.MustCompile(`^[a-z0-9]+([-_][a-z0-9]+)*\.[A-Za-z0-9_-]{43}$`)

// authenticate finds the grant of a secret, if it is good and its officer has a post;
// ErrUnauthenticated for none.
func (a *Access) authenticate(ctx context.Context, kind, secret string) (grant, error) {
	if !secretPattern.MatchString(secret) {
		return grant{}, errUnauthenticated()
	}
	district, _, _ := strings.Cut(secret, ".")
	g, err := a.loadGrant(ctx, kind, district, hash(secret))
	if err != nil {
		return grant{}, err
	}
	there, err := a.hasPost(ctx, district, g.Officer)
	if err == nil && !there {
		err = errUnauthenticated()
	}
	return g, err
}

// loadGrant returns a grant that is there and has not run out; ErrUnauthenticated for none.
func (a *Access) loadGrant(ctx context.Context, kind, district, name string) (grant, error) {
	g := grant{district: district, name: name}
	if err := a.readNote(ctx, kind, district, name, &g); err != nil {
		return grant{}, err
	}
	now, err := a.engine.Now(ctx)
	if err == nil && !now.Before(g.Expires) {
		err = errUnauthenticated()
	}
	if err != nil {
		return grant{}, err
	}
	return g, nil
}

// readNote reads one note; ErrUnauthenticated for none.
func (a *Access) readNote(ctx context.Context, kind, district, name string, v any) error {
	value, err := a.notes.Note(ctx, kind, district, name)
	if errors.Is(err, engine.ErrNotFound) {
		return errUnauthenticated()
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(value, v); err != nil {
		return errUnreadable(&store.Note{District: district, Kind: kind}, err)
	}
	return nil
}

func hash(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

func errUnreadable(n *store.Note, err error) error {
	return &engine.Error{Kind: engine.ErrCorrupt, Message: text("dữ liệu đăng nhập ở «"+n.District+"» không đọc được", "what signs people in to «"+n.District+"» cannot be read"),
		Err: n.Unreadable(err)}
}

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

// FindByLogin finds who has a login, as their district's file gives it: in one district or,
// if none is named, in the only one where anybody has it. ErrUnauthenticated for nobody, and for
// several.
func (a *Access) FindByLogin(ctx context.Context, district, login string) (Identity, error) {
	return a.findOfficer(ctx, district, func(_ string, p organisation.Person) bool { return login != "" && p.Login == login })
}

// findOfficer returns the only person with a post of whom something holds.
func (a *Access) findOfficer(ctx context.Context, district string, is func(id string, p organisation.Person) bool) (who Identity, err error) {
	all, err := a.engine.Districts(ctx)
	if err != nil {
		return who, err
	}
	for _, d := range all {
		if district != "" && d != district {
			continue
		}
		org, err := a.engine.Organisation(ctx, d)
		if err != nil {
			return Identity{}, err
		}
		names, err := a.engine.Names(ctx, d)
		if err != nil {
			return Identity{}, err
		}
		for _, id := range org.People() {
			if !is(id, names.Officers[id]) {
				continue
			}
			if who.Officer != "" {
				return Identity{}, errUnauthenticated()
			}
			who = Identity{District: d, Officer: id}
		}
	}
	if who.Officer == "" {
		return who, errUnauthenticated()
	}
	return who, nil
}

// CaseByReceipt finds the case of whoever has its receipt, by the number and the letters on it.
// A number that there is not and letters that are another's get one answer, ErrUnauthenticated.
// from is the address that they come from, by which guessing is slowed down. Whom the
// receipt names, and who works on the case, is not for them to be shown.
func (a *Access) CaseByReceipt(ctx context.Context, number, letters, from string) (c engine.Case, err error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return c, err
	}
	number, letters = strings.TrimSpace(number), strings.ToUpper(strings.Join(strings.Fields(letters), ""))
	if len(number) > 100 || len(letters) > 100 {
		return c, errBadReceipt()
	}
	tries := map[string]rate{"receipts " + addressKey(from): perAddress, "receipt " + number: perLogin}
	if !a.limiter.take(now, tries) {
		return c, errTooManyAttempts()
	}
	if c, err = a.checkReceipt(ctx, number, letters); !errors.Is(err, ErrUnauthenticated) {
		a.limiter.refund(now, tries)
	}
	return c, err
}

func (a *Access) checkReceipt(ctx context.Context, number, letters string) (engine.Case, error) {
	district, id, err := a.engine.ResolveNumber(ctx, "", number)
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrInvalid) { // of none, or of several
		return engine.Case{}, errBadReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	right, err := a.engine.ReceiptCode(ctx, district, id)
	if err == nil && !hmac.Equal([]byte(right), []byte(letters)) {
		err = errBadReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	return a.engine.Case(ctx, district, id)
}

func errBadReceipt() error {
	return &engine.Error{Kind: ErrUnauthenticated, Message: text("không có hồ sơ nào có mã và tám chữ cái ấy", "no case has that number and those eight letters"), Hint: text("xem lại trên giấy hẹn", "look at the receipt again")}
}
