package signin

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ErrTooManyAttempts is a kind of [errs.Error] that this package adds: too many attempts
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
	usedNow   sync.Map // the codes that are being recorded as used, by itemKey

	applicantsSwept atomic.Pointer[time.Time] // when the applicants' expired sessions were last deleted
}

// New returns an Access for the districts of e.
func New(e *engine.Engine, config Config) (*Access, error) {
	if config.Session < 0 || config.Idle < 0 {
		return nil, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("Session and Idle cannot be negative")}
	}
	config.Session = cmp.Or(config.Session, DefaultSession)
	config.Idle = cmp.Or(config.Idle, DefaultIdle)
	config.Log = cmp.Or(config.Log, slog.New(slog.DiscardHandler))

	host := core.Unwrap(e)
	return &Access{
		engine:    e,
		host:      host,
		items:     newCachedItems(host, kv.Token.Kind()),
		config:    config,
		hashSlots: make(chan struct{}, max(2, runtime.GOMAXPROCS(0))),
	}, nil
}

// roster returns who serves in a district. It is zero for an unknown one.
func (a *Access) roster(ctx context.Context, district string) (Roster, error) {
	if district == "" { // ReadOfficers would read every district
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
	if err != nil {
		return nil, err
	}
	if roster.Organisation == nil {
		return []string{district}, nil
	}

	if successor := roster.Organisation.ContinuedBy(); successor != "" {
		return a.lineageDistricts(ctx, successor)
	}
	return append([]string{district}, roster.Organisation.Continues()...), nil
}

func errUnauthenticated() error {
	return &errs.Error{
		Kind:    errs.ErrUnauthenticated,
		Message: i18n.T("not signed in, or the session or token is no longer valid"),
		Hint:    i18n.T("sign in again"),
	}
}

// FindByLogin returns the officer to whom a district file gives a login, or else the one without a login whose id
// is that e-mail address. A plain id does not count, because an identity provider may give that name to a stranger.
// An empty district searches all. It returns ErrUnauthenticated unless exactly one officer matches.
func (a *Access) FindByLogin(ctx context.Context, district, login string) (view.Identity, error) {
	return a.findByLogin(ctx, district, login, strings.Contains(login, "@"))
}

// findByLogin is FindByLogin. mayBeID says whether an id counts.
func (a *Access) findByLogin(ctx context.Context, district, login string, mayBeID bool) (view.Identity, error) {
	districtsByLogin := []string{district}
	districtsByID := []string{district}
	if district == "" {
		var err error
		districtsByLogin, districtsByID, err = a.host.Districts.DistrictsByLogin(ctx, login)
		if err != nil {
			return view.Identity{}, err
		}
	}

	hasLogin := func(_ string, person organisation.Person) bool { return login != "" && person.Login == login }
	who, err := a.findOfficer(ctx, districtsByLogin, hasLogin)
	if mayBeID && errors.Is(err, errs.ErrUnauthenticated) {
		hasOnlyID := func(id string, person organisation.Person) bool { return person.Login == "" && id == login }
		return a.findOfficer(ctx, districtsByID, hasOnlyID)
	}
	return who, err
}

// findOfficer returns the only officer who serves in one of the districts and matches, or ErrUnauthenticated.
func (a *Access) findOfficer(
	ctx context.Context, districts []string, match func(id string, person organisation.Person) bool,
) (view.Identity, error) {
	var found view.Identity
	for _, district := range districts {
		roster, err := a.roster(ctx, district)
		if err != nil {
			return view.Identity{}, err
		}

		// An unknown district has no organisation. The officers of a continued district sign in to the continuing one.
		if roster.Organisation == nil || roster.Organisation.ContinuedBy() != "" {
			continue
		}
		for _, id := range roster.Organisation.People() {
			if !match(id, roster.People[id]) {
				continue
			}
			if found.Officer != "" { // the login is ambiguous, and choosing one could sign in the wrong person
				return view.Identity{}, errUnauthenticated()
			}
			found = view.Identity{District: district, Officer: id}
		}
	}

	if found.Officer == "" {
		return view.Identity{}, errUnauthenticated()
	}
	return found, nil
}

// BeginRequest returns the context for one HTTP request. Sign the caller in under it, and pass it to every call of
// their client. These calls then read each district's register at most once a second, instead of once each.
//
// If a restore or a failover has begun an epoch since that sign-in, commands fail with [errs.ErrUnavailable].
func BeginRequest(ctx context.Context) context.Context { return directory.WithConfigLogCache(ctx) }
