package access

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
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
