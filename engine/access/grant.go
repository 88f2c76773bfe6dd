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
	Made    time.Time `json:"made"`
	Until   time.Time `json:"until"`
	By      Identity  `json:"by,omitzero"` // who gave an invitation; nobody is the command line
	// PasswordOnly is set for a session that began without a second factor.
	PasswordOnly bool `json:"password_only,omitempty"`

	district, name string
}

// grants reads those of a kind in a district, good or not.
func (a *Access) grants(ctx context.Context, kind, district string) ([]grant, error) {
	notes, err := a.notes.Notes(ctx, kind, district)
	if err != nil {
		return nil, err
	}
	all := make([]grant, len(notes))
	for i, n := range notes {
		if err := json.Unmarshal(n.Value, &all[i]); err != nil {
			return nil, unreadable(&n, err)
		}
		all[i].district, all[i].name = n.District, n.Name
	}
	return all, nil
}

// give keeps a grant that lasts so long and returns the secret that it is known by, of
// which only the hash is kept.
func (a *Access) give(ctx context.Context, kind string, g grant, life time.Duration) (secret string, _ grant, err error) {
	district, officer := g.district, g.Officer
	there, err := a.serves(ctx, district, officer)
	if err != nil {
		return "", g, err
	}
	if !there {
		names, err := a.engine.Names(ctx, district)
		if err != nil {
			return "", g, err
		}
		return "", g, &engine.Error{Kind: engine.ErrNotFound, Message: say("«"+officer+"» không giữ vị trí nào ở "+names.District.VI, "«"+officer+"» has no post in "+names.District.EN), Hint: say("xem district show", "see district show")}
	}
	var random [32]byte
	rand.Read(random[:]) // never fails
	secret = district + "." + base64.RawURLEncoding.EncodeToString(random[:])
	g.name = hashed(secret)
	g, err = a.keep(ctx, kind, g, life)
	if err != nil {
		return "", g, err
	}
	return secret, g, a.end(ctx, kind, district, func(old *grant) bool { return !g.Made.Before(old.Until) })
}

// keep writes a grant that lasts so long from now on.
func (a *Access) keep(ctx context.Context, kind string, g grant, life time.Duration) (grant, error) {
	now, err := a.engine.Now(ctx)
	if err != nil {
		return g, err
	}
	g.Made, g.Until = now, now.Add(life)
	return g, a.write(ctx, kind, g.district, g.name, g)
}

// write keeps a value as a note.
func (a *Access) write(ctx context.Context, kind, district, name string, v any) error {
	value, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return a.notes.PutNotes(ctx, district, []store.Note{{Kind: kind, Name: name, Value: value}})
}

// end ends the grants of a kind in a district of which something holds.
func (a *Access) end(ctx context.Context, kind, district string, over func(*grant) bool) error {
	all, err := a.grants(ctx, kind, district)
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

// secretForm is how a secret looks: the district, a dot and 256 random bits.
var secretForm = regexp.MustCompile(`^[a-z0-9]+([-_][a-z0-9]+)*\.[A-Za-z0-9_-]{43}$`)

// recognise finds the grant of a secret, if it is good and its officer has a post;
// ErrUnauthenticated for none.
func (a *Access) recognise(ctx context.Context, kind, secret string) (grant, error) {
	if !secretForm.MatchString(secret) {
		return grant{}, unknown()
	}
	district, _, _ := strings.Cut(secret, ".")
	g, err := a.good(ctx, kind, district, hashed(secret))
	if err != nil {
		return grant{}, err
	}
	there, err := a.serves(ctx, district, g.Officer)
	if err == nil && !there {
		err = unknown()
	}
	return g, err
}

// good returns a grant that is there and has not run out; ErrUnauthenticated for none.
func (a *Access) good(ctx context.Context, kind, district, name string) (grant, error) {
	g := grant{district: district, name: name}
	if err := a.read(ctx, kind, district, name, &g); err != nil {
		return grant{}, err
	}
	now, err := a.engine.Now(ctx)
	if err == nil && !now.Before(g.Until) {
		err = unknown()
	}
	if err != nil {
		return grant{}, err
	}
	return g, nil
}

// read reads one note; ErrUnauthenticated for none.
func (a *Access) read(ctx context.Context, kind, district, name string, v any) error {
	value, err := a.notes.Note(ctx, kind, district, name)
	if errors.Is(err, engine.ErrNotFound) {
		return unknown()
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(value, v); err != nil {
		return unreadable(&store.Note{District: district, Kind: kind}, err)
	}
	return nil
}

func hashed(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

func unreadable(n *store.Note, err error) error {
	return &engine.Error{Kind: engine.ErrCorrupt, Message: say("dữ liệu đăng nhập ở «"+n.District+"» không đọc được", "what signs people in to «"+n.District+"» cannot be read"),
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
	return Token{ID: g.name[:idLength], District: g.district, Officer: g.Officer, Created: g.Made, Expires: g.Until}
}

// NewToken makes a token for an officer of a district and returns its secret, which
// nobody can be told again. It is good for life, or until it is revoked or the officer
// has no post any more.
func (a *Access) NewToken(ctx context.Context, district, officer string, life time.Duration) (secret string, t Token, err error) {
	if life <= 0 {
		return "", t, &engine.Error{Kind: engine.ErrInvalid, Message: say("khóa truy cập phải có thời hạn", "a token must last for some time")}
	}
	secret, g, err := a.give(ctx, tokenKind, grant{district: district, Officer: officer}, life)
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
	kept, err := a.grants(ctx, tokenKind, district)
	if err != nil {
		return nil, err
	}
	var all []Token
	for i := range kept {
		if now.Before(kept[i].Until) {
			all = append(all, kept[i].token())
		}
	}
	slices.SortFunc(all, func(x, y Token) int { return cmp.Or(x.Created.Compare(y.Created), cmp.Compare(x.ID, y.ID)) })
	return all, nil
}

// RevokeToken ends a token of a district, or of any for "", at once and for every node.
func (a *Access) RevokeToken(ctx context.Context, district, id string) error {
	kept, err := a.grants(ctx, tokenKind, district)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(kept, func(g grant) bool { return g.name[:idLength] == id })
	if i < 0 {
		return &engine.Error{Kind: engine.ErrNotFound, Message: say("không có khóa truy cập mang mã ấy", "there is no token of that id"), Hint: say("xem token list", "see token list")}
	}
	return a.notes.PutNotes(ctx, kept[i].district, []store.Note{{Kind: tokenKind, Name: kept[i].name}})
}

// AuthenticateToken tells who a program asks for by what it sends as "Authorization: Bearer";
// ErrUnauthenticated for nobody.
func (a *Access) AuthenticateToken(ctx context.Context, secret string) (Identity, error) {
	g, err := a.recognise(ctx, tokenKind, secret)
	if err != nil {
		return Identity{}, err
	}
	return Identity{District: g.district, Officer: g.Officer, Channel: engine.WithToken}, nil
}

// AuthenticateSession tells who a browser asks for by the secret in its cookie; ErrUnauthenticated for
// nobody. Each request keeps the session from ending by idleness.
func (a *Access) AuthenticateSession(ctx context.Context, secret string) (Identity, error) {
	who, seen, err := a.session(ctx, secret)
	if err != nil {
		return Identity{}, err
	}
	now, err := a.engine.Now(ctx)
	if err == nil && now.Sub(seen.Made) > a.config.Idle/8 { // not a write for each request
		// A sign of life is a note of its own: written while somebody signs out, it does
		// not bring the session back.
		_, err = a.keep(ctx, seenKind, seen, a.config.Idle)
	}
	if err != nil {
		return Identity{}, err
	}
	return who, nil
}

// PeekSession is Session for what a browser sends by itself, with nobody in front of it:
// the session ends when it would have ended without the request.
func (a *Access) PeekSession(ctx context.Context, secret string) (Identity, error) {
	who, _, err := a.session(ctx, secret)
	return who, err
}

// session finds a session that goes on, with its last sign of life.
func (a *Access) session(ctx context.Context, secret string) (who Identity, seen grant, err error) {
	g, err := a.recognise(ctx, sessionKind, secret)
	if err == nil {
		seen, err = a.good(ctx, seenKind, g.district, g.name)
	}
	if err != nil {
		return who, seen, err
	}
	who = Identity{District: g.district, Officer: g.Officer, Channel: engine.SignedIn}
	if g.PasswordOnly { // they may have been given a higher post since
		if needs, err := a.needsFactor(ctx, who); err != nil || needs {
			return Identity{}, seen, cmp.Or(err, unknown())
		}
	}
	return who, seen, nil
}

// StartSession signs in an officer whom somebody else has proven: an identity provider, or
// nobody at all in a demonstration. It returns the secret for their cookie.
func (a *Access) StartSession(ctx context.Context, district, officer string) (secret string, who Identity, err error) {
	return a.admit(ctx, district, officer, false)
}

func (a *Access) admit(ctx context.Context, district, officer string, passwordOnly bool) (secret string, who Identity, err error) {
	secret, g, err := a.give(ctx, sessionKind, grant{district: district, Officer: officer, PasswordOnly: passwordOnly}, a.config.Session)
	if err == nil {
		_, err = a.keep(ctx, seenKind, g, a.config.Idle)
	}
	if err == nil {
		err = a.end(ctx, seenKind, district, func(old *grant) bool { return g.Made.After(old.Until) })
	}
	if err != nil {
		return "", who, err
	}
	return secret, Identity{District: district, Officer: officer, Channel: engine.SignedIn}, nil
}

// SignOut ends a session. One that has ended already is no error.
func (a *Access) SignOut(ctx context.Context, secret string) error {
	g, err := a.recognise(ctx, sessionKind, secret)
	if errors.Is(err, ErrUnauthenticated) {
		return nil
	}
	if err != nil {
		return err
	}
	return a.end(ctx, sessionKind, g.district, func(old *grant) bool { return old.name == g.name })
}

// FindByLogin finds who has a login, as their district's file gives it: in one district or,
// if none is named, in the only one where anybody has it. ErrUnauthenticated for nobody, and for
// several.
func (a *Access) FindByLogin(ctx context.Context, district, login string) (Identity, error) {
	return a.find(ctx, district, func(_ string, p organisation.Person) bool { return login != "" && p.Login == login })
}

// find returns the only person with a post of whom something holds.
func (a *Access) find(ctx context.Context, district string, is func(id string, p organisation.Person) bool) (who Identity, err error) {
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
				return Identity{}, unknown()
			}
			who = Identity{District: d, Officer: id}
		}
	}
	if who.Officer == "" {
		return who, unknown()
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
		return c, noReceipt()
	}
	tries := map[string]limits{"receipts " + place(from): anyFrom, "receipt " + number: person}
	if !a.guesses.take(now, tries) {
		return c, guessing()
	}
	if c, err = a.received(ctx, number, letters); !errors.Is(err, ErrUnauthenticated) {
		a.guesses.giveBack(now, tries)
	}
	return c, err
}

func (a *Access) received(ctx context.Context, number, letters string) (engine.Case, error) {
	district, id, err := a.engine.ResolveNumber(ctx, "", number)
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrInvalid) { // of none, or of several
		return engine.Case{}, noReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	right, err := a.engine.ReceiptCode(ctx, district, id)
	if err == nil && !hmac.Equal([]byte(right), []byte(letters)) {
		err = noReceipt()
	}
	if err != nil {
		return engine.Case{}, err
	}
	return a.engine.Case(ctx, district, id)
}

func noReceipt() error {
	return &engine.Error{Kind: ErrUnauthenticated, Message: say("không có hồ sơ nào có mã và tám chữ cái ấy", "no case has that number and those eight letters"), Hint: say("xem lại trên giấy hẹn", "look at the receipt again")}
}
