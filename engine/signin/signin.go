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
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ErrTooManyAttempts is the Kind of an [errs.Error] that reports a rate limit: too many attempts have failed recently.
// Retry after a minute.
var ErrTooManyAttempts = errors.New("too many attempts")

// ErrUnapproved is the Kind of an [errs.Error] that reports a suspended API token. After a database is restored or
// relocated, a district accepts no tokens until an administrator approves the database. Keep the token, and try again
// later.
var ErrUnapproved = errors.New("awaiting approval")

// Config holds the settings for [New]. The zero value is valid.
type Config struct {
	// Session is the maximum length of a session. Zero means DefaultSession.
	Session time.Duration
	// Idle is the time without a request after which a session ends. Zero means DefaultIdle.
	Idle time.Duration
	// Log receives a record of each failed sign-in, with the client's address and the officer. The default is
	// [slog.Default].
	Log *slog.Logger
}

// Default values for Config.Session and Config.Idle.
const (
	DefaultSession = 12 * time.Hour // a working day
	DefaultIdle    = time.Hour
)

// Access signs officers in, and checks their sessions and API tokens. Create one with [New]. It is safe for concurrent
// use, and several Access values may share a store.
type Access struct {
	engine    *engine.Engine
	host      *apicall.Engine
	items     store.Items
	config    Config
	limiter   limiter
	cost      credentials   // only Passes and Memory, for hashing new passwords
	hashSlots chan struct{} // a semaphore that limits concurrent password hashing
	settingUp sync.Mutex
	// The one-time codes that sign-ins are redeeming at this moment. Each key is an itemKey.
	usedNow concurrent.Map

	applicantsSwept atomic.Pointer[time.Time] // when the applicants' expired sessions were last deleted
}

// New returns an Access that authenticates the officers of all the districts in e. It returns ErrInvalid if a duration
// in config is negative.
func New(e *engine.Engine, config Config) (*Access, error) {
	if config.Session < 0 || config.Idle < 0 {
		return nil, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("Config.Session and Config.Idle cannot be negative")}
	}
	config.Session = cmp.Or(config.Session, DefaultSession)
	config.Idle = cmp.Or(config.Idle, DefaultIdle)
	config.Log = cmp.Or(config.Log, slog.Default())

	host := apicall.Unwrap(e)
	return &Access{
		engine:    e,
		host:      host,
		items:     newCachedItems(host, kv.Token.Kind()),
		config:    config,
		cost:      credentials{Passes: hashPasses, Memory: hashMemory},
		usedNow:   new(sync.Map),
		hashSlots: make(chan struct{}, max(2, runtime.GOMAXPROCS(0))),
	}, nil
}

// roster returns the staff of a district. It returns the zero Roster if the district is unknown or "".
func (a *Access) roster(ctx context.Context, district string) (Roster, error) {
	if district == "" { // ReadOfficers would read every district
		return Roster{}, nil
	}
	all, err := ReadOfficers(ctx, a.engine, district)
	return all[district], err
}

// hasServedSince reports whether an officer has been on a district's staff continuously from the given time until now.
func (a *Access) hasServedSince(ctx context.Context, district, officer string, since time.Time) (bool, error) {
	roster, err := a.roster(ctx, district)
	return roster.HasServedSince(officer, since), err
}

// lineageDistricts returns the IDs of all districts that are joined to the given district by mergers. The district that
// is active today comes first. For example, if A and B were merged into C, the result for any of the three is C
// followed by A and B. For an unknown district, or "", the result contains only that ID.
//
// Callers need the whole list because tokens and sessions from before a merger remain stored under the district that
// issued them.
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

// FindByLogin returns the officer who has the given login. Use it for a user whom an external identity provider has
// authenticated. If district is "", all districts are searched. It returns ErrUnauthenticated if no single officer
// matches.
//
// A login matches in any letter case. If the logins of two officers differ only in case, as earlier releases allowed,
// each matches only as it is spelt.
//
// An officer who has no login is matched by ID, but only if the ID is an e-mail address. A plain ID such as "alice" is
// not matched, because the identity provider may have given that name to a stranger.
func (a *Access) FindByLogin(ctx context.Context, district, login string) (view.Identity, error) {
	return a.findInAnyCase(ctx, district, login, strings.Contains(login, "@"))
}

// FindBySubject is like [Access.FindByLogin], but the login must be spelt exactly as subject. Use it for the OpenID
// Connect claim "sub", in which letter case tells one person from another.
func (a *Access) FindBySubject(ctx context.Context, district, subject string) (view.Identity, error) {
	return a.findByLogin(ctx, district, subject, strings.Contains(subject, "@"), asTyped)
}

// findInAnyCase is like findByLogin. It prefers the exact spelling, so that two officers whose logins differ only in
// case keep their own accounts.
func (a *Access) findInAnyCase(ctx context.Context, district, login string, mayBeID bool) (view.Identity, error) {
	who, err := a.findByLogin(ctx, district, login, mayBeID, asTyped)
	if !errors.Is(err, errs.ErrUnauthenticated) {
		return who, err
	}

	who, err = a.findByLogin(ctx, district, login, mayBeID, organisation.FoldLogin)
	if err != nil {
		return view.Identity{}, err
	}
	roster, err := a.roster(ctx, who.District)
	if err != nil {
		return view.Identity{}, err
	}
	// Refuse the exact login of a colleague who has left, because it would otherwise now open this officer's account.
	for _, person := range roster.People {
		if login != "" && person.Login == login {
			return view.Identity{}, errUnauthenticated()
		}
	}
	return who, nil
}

// asTyped makes findByLogin compare logins exactly.
func asTyped(login string) string { return login }

// findByLogin returns the officer who has the given login. It searches one district, or all districts if district is
// "". It returns ErrUnauthenticated unless exactly one officer matches. Logins are compared in the form that fold
// returns.
//
// An officer may have an ID but no login. If mayBeID is true and the search by login fails, findByLogin searches the
// IDs of such officers instead.
func (a *Access) findByLogin(
	ctx context.Context, district, login string, mayBeID bool, fold func(string) string,
) (view.Identity, error) {
	login = fold(login)
	districtsByLogin := []string{district}
	districtsByID := []string{district}
	if district == "" {
		var err error
		districtsByLogin, districtsByID, err = a.host.Districts.DistrictsByLogin(ctx, login)
		if err != nil {
			return view.Identity{}, err
		}
	}

	hasLogin := func(_ string, person organisation.Person) bool { return login != "" && fold(person.Login) == login }
	who, err := a.findOfficer(ctx, districtsByLogin, hasLogin)
	if mayBeID && errors.Is(err, errs.ErrUnauthenticated) {
		hasOnlyID := func(id string, person organisation.Person) bool { return person.Login == "" && fold(id) == login }
		return a.findOfficer(ctx, districtsByID, hasOnlyID)
	}
	return who, err
}

// findOfficer searches the current staff of the given districts for the one officer for whom match returns true. It
// returns ErrUnauthenticated if no officer or more than one officer matches.
func (a *Access) findOfficer(
	ctx context.Context, districts []string, match func(id string, person organisation.Person) bool,
) (view.Identity, error) {
	var found view.Identity
	for _, district := range districts {
		roster, err := a.roster(ctx, district)
		if err != nil {
			return view.Identity{}, err
		}

		// Skip unknown districts, and districts that were merged into another. The officers of a merged district sign
		// in to its successor.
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
			roster.pinLogin(ctx, id)
		}
	}

	if found.Officer == "" {
		return view.Identity{}, errUnauthenticated()
	}
	return found, nil
}

// BeginRequest returns the context to use for one HTTP request. Authenticate the caller with this context, and pass it
// to every engine call that the request makes. The calls then share a cache, so each district's configuration log is
// read at most once a second and not once per call.
//
// If a restore or a failover ends all sessions after the caller was authenticated, the request's commands fail with
// [errs.ErrUnavailable]. If the caller's login changes after that, no session or token that the request creates works.
func BeginRequest(ctx context.Context) context.Context {
	return directory.WithConfigLogCache(withPinnedLogins(ctx))
}
