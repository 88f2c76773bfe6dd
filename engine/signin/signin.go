package signin

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// ErrTooManyAttempts is a kind of [engine.Error] that this package adds: too many attempts
// failed recently. Retry after a minute.
var ErrTooManyAttempts = errors.New("too many attempts")

// ErrUnapproved is the other kind: a token is valid, but its district accepts none until an administrator has approved
// the database, which was restored or moved. Keep the token, and try again later.
var ErrUnapproved = errors.New("awaiting approval")

// Config configures an Access.
type Config struct {
	// Session is the maximum length of a session. Zero means DefaultSession.
	Session time.Duration
	// Idle is the time without a request after which a session ends. Zero means DefaultIdle.
	Idle time.Duration
	// Log receives each failed sign-in, with the address and the officer. If it is nil, they are discarded.
	Log *slog.Logger
}

// Defaults of Config.
const (
	DefaultSession = 12 * time.Hour // a working day
	DefaultIdle    = time.Hour
)

// Access authenticates officers. It is safe for concurrent use, and several may
// share a store.
type Access struct {
	engine    *engine.Engine
	host      *core.Engine
	items     store.Items
	config    Config
	limiter   limiter
	hashSlots chan struct{} // semaphore for concurrent password hashing
	settingUp sync.Mutex
}

// New returns an Access for the districts of e.
func New(e *engine.Engine, c Config) (*Access, error) {
	if c.Session < 0 || c.Idle < 0 {
		return nil, &engine.Error{Kind: engine.ErrInvalid, Message: i18n.T("Session and Idle cannot be negative")}
	}
	c.Session = cmp.Or(c.Session, DefaultSession)
	c.Idle = cmp.Or(c.Idle, DefaultIdle)
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
	host := core.Unwrap(e)
	return &Access{engine: e, host: host, items: newCachedItems(host, kv.Token.Kind()), config: c, hashSlots: make(chan struct{}, max(2, runtime.GOMAXPROCS(0)))}, nil
}

// roster returns who serves in a district. It is zero for an unknown one.
func (a *Access) roster(ctx context.Context, district string) (Roster, error) {
	if district == "" {
		return Roster{}, nil
	}
	all, err := ReadOfficers(ctx, a.engine, district)
	return all[district], err
}

// hasServedSince reports whether an officer has had a post without a break since a time.
func (a *Access) hasServedSince(ctx context.Context, district, officer string, since time.Time) (bool, error) {
	roster, err := a.roster(ctx, district)
	return roster.HasServedSince(officer, since), err
}

// lineageDistricts returns the lineage of a district: first its current district, then the districts that the current
// one continues. Grants from before a merger stay under the district that issued them. An unknown district, or "", is
// returned alone.
func (a *Access) lineageDistricts(ctx context.Context, district string) ([]string, error) {
	roster, err := a.roster(ctx, district)
	if err != nil || roster.Organisation == nil {
		return []string{district}, err
	}
	if successor := roster.Organisation.ContinuedBy(); successor != "" {
		return a.lineageDistricts(ctx, successor)
	}
	return append([]string{district}, roster.Organisation.Continues()...), nil
}

func errUnauthenticated() error {
	return &engine.Error{
		Kind:    engine.ErrUnauthenticated,
		Message: i18n.T("not signed in, or the session or token is no longer valid"),
		Hint:    i18n.T("sign in again"),
	}
}

// FindByLogin returns the officer to whom a district file gives a login, or else the one without a login whose id
// is that e-mail address. A plain id does not count, because an identity provider may give that name to a stranger.
// An empty district searches all. It returns ErrUnauthenticated unless exactly one officer matches.
func (a *Access) FindByLogin(ctx context.Context, district, login string) (engine.Identity, error) {
	return a.findByLogin(ctx, district, login, strings.Contains(login, "@"))
}

// findByLogin is FindByLogin. mayBeID says whether an id counts.
func (a *Access) findByLogin(ctx context.Context, district, login string, mayBeID bool) (who engine.Identity, err error) {
	asLogin, asID := []string{district}, []string{district}
	if district == "" {
		if asLogin, asID, err = a.host.Districts.DistrictsByLogin(ctx, login); err != nil {
			return who, err
		}
	}
	who, err = a.findOfficer(ctx, asLogin, func(_ string, p organisation.Person) bool { return login != "" && p.Login == login })
	if mayBeID && errors.Is(err, engine.ErrUnauthenticated) {
		return a.findOfficer(ctx, asID, func(id string, p organisation.Person) bool { return p.Login == "" && id == login })
	}
	return who, err
}

// findOfficer returns the only officer who serves in one of the districts and matches, or ErrUnauthenticated.
func (a *Access) findOfficer(ctx context.Context, districts []string, match func(id string, p organisation.Person) bool) (who engine.Identity, err error) {
	for _, d := range districts {
		roster, err := a.roster(ctx, d)
		if err != nil {
			return engine.Identity{}, err
		}
		if roster.Organisation == nil || roster.Organisation.ContinuedBy() != "" {
			continue
		}
		for _, id := range roster.Organisation.People() {
			if !match(id, roster.People[id]) {
				continue
			}
			if who.Officer != "" {
				return engine.Identity{}, errUnauthenticated()
			}
			who = engine.Identity{District: d, Officer: id}
		}
	}
	if who.Officer == "" {
		return who, errUnauthenticated()
	}
	return who, nil
}
