package access

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// The kinds of [engine.Error] that this package adds.
var (
	// ErrUnauthenticated is the one answer to a credential that was never issued, has
	// expired, was revoked, or belongs to someone who left.
	ErrUnauthenticated = errors.New("unknown identity")
	// ErrDenied means that the officer is known but lacks the right.
	ErrDenied = engine.ErrDenied
	// ErrTooManyAttempts means that too many attempts failed recently. Retry after a minute.
	ErrTooManyAttempts = errors.New("too many attempts")
)

// Identity is the officer who makes a request.
type Identity struct {
	District string
	Officer  string         // the id in the district's register
	Channel  engine.Channel `json:"Door"` // the key under which invitations and accounts store it
}

// Config sets the lifetime of sessions.
type Config struct {
	// Session is the maximum length of a session. Zero means DefaultSession.
	Session time.Duration
	// Idle is the time without a request after which a session ends. Zero means DefaultIdle.
	Idle time.Duration
}

// Defaults of Config.
const (
	DefaultSession = 12 * time.Hour // a working day
	DefaultIdle    = time.Hour
)

// Access authenticates and authorises officers. It is safe for concurrent use, and several may
// share a store.
type Access struct {
	engine    *engine.Engine
	notes     store.Notes
	config    Config
	limiter   limiter
	hashSlots chan struct{} // semaphore for concurrent password hashing
}

// New returns an Access for the districts of e.
func New(e *engine.Engine, c Config) (*Access, error) {
	if c.Session < 0 || c.Idle < 0 {
		return nil, &engine.Error{Kind: engine.ErrInvalid, Message: text("Session, Idle không được âm", "Session and Idle cannot be negative")}
	}
	c.Session, c.Idle = cmp.Or(c.Session, DefaultSession), cmp.Or(c.Idle, DefaultIdle)
	return &Access{engine: e, notes: e.Notes(), config: c, hashSlots: make(chan struct{}, max(2, runtime.GOMAXPROCS(0)))}, nil
}

// wardDistricts returns the ward of a district, then the districts that it continues. Grants
// from before a merger stay under the district that issued them. An unknown district, or "",
// is returned alone.
func (a *Access) wardDistricts(ctx context.Context, district string) ([]string, error) {
	if district == "" {
		return []string{""}, nil
	}
	ward, org, err := a.resolveWard(ctx, district)
	if errors.Is(err, engine.ErrNotFound) {
		return []string{district}, nil
	}
	if err != nil {
		return nil, err
	}
	return append([]string{ward}, org.Continues()...), nil
}

func errUnauthenticated() error {
	return &engine.Error{
		Kind: ErrUnauthenticated,
		Message: text("chưa đăng nhập, hoặc phiên hay khóa truy cập đã hết hiệu lực",
			"not signed in, or the session or token is no longer valid"),
		Hint: text("đăng nhập lại", "sign in again"),
	}
}

func text(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }

// FindByLogin returns the officer to whom a district file gives a login. An empty district
// searches all. It returns ErrUnauthenticated unless exactly one officer matches.
func (a *Access) FindByLogin(ctx context.Context, district, login string) (Identity, error) {
	return a.findOfficer(ctx, district, func(_ string, p organisation.Person) bool { return login != "" && p.Login == login })
}

// findOfficer returns the only serving officer that matches, or ErrUnauthenticated.
func (a *Access) findOfficer(ctx context.Context, district string, match func(id string, p organisation.Person) bool) (who Identity, err error) {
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
			if !match(id, names.Officers[id]) {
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
