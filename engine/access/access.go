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

// What can be wrong with whoever asks; kinds of [engine.Error].
var (
	// ErrUnauthenticated: nobody is known by this. It is the one answer to what was never
	// given out, has expired, was revoked, or belongs to somebody who left.
	ErrUnauthenticated = errors.New("unknown identity")
	// ErrDenied: they are known, and may not do this.
	ErrDenied = errors.New("denied")
	// ErrTooManyAttempts: too many attempts to sign in failed. Wait a minute.
	ErrTooManyAttempts = errors.New("too many attempts")
)

// Identity is who asks: an officer of a district.
type Identity struct {
	District string
	Officer  string         // their id in the register of the district
	Channel  engine.Channel `json:"Door"` // the key under which invitations and accounts store it
}

// Config says how people stay signed in.
type Config struct {
	// Session is how long somebody is signed in at most. 0: DefaultSession.
	Session time.Duration
	// Idle is after how long without a request they must sign in again. 0: DefaultIdle.
	Idle time.Duration
}

// Defaults of Config.
const (
	DefaultSession = 12 * time.Hour // a working day
	DefaultIdle    = time.Hour
)

// Access knows people, and what they may do. Safe for concurrent use; several may
// share a store.
type Access struct {
	engine    *engine.Engine
	notes     store.Notes
	config    Config
	limiter   limiter
	hashSlots chan struct{} // holds an element for each password that is being tried
}

// New returns an Access to what an engine does.
func New(e *engine.Engine, c Config) (*Access, error) {
	if c.Session < 0 || c.Idle < 0 {
		return nil, &engine.Error{Kind: engine.ErrInvalid, Message: text("Session, Idle không được âm", "Session and Idle cannot be negative")}
	}
	c.Session, c.Idle = cmp.Or(c.Session, DefaultSession), cmp.Or(c.Idle, DefaultIdle)
	return &Access{engine: e, notes: e.Notes(), config: c, hashSlots: make(chan struct{}, max(2, runtime.GOMAXPROCS(0)))}, nil
}

// hasPost reports whether somebody has a post in a district now.
func (a *Access) hasPost(ctx context.Context, district, officer string) (bool, error) {
	org, err := a.engine.Organisation(ctx, district)
	if errors.Is(err, engine.ErrNotFound) {
		return false, nil
	}
	return err == nil && org.IsServing(officer), err
}

func errUnauthenticated() error {
	return &engine.Error{Kind: ErrUnauthenticated, Message: text("chưa đăng nhập, hoặc phiên hay khóa truy cập đã hết hiệu lực", "not signed in, or the session or token is no longer valid"), Hint: text("đăng nhập lại", "sign in again")}
}

func text(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }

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
