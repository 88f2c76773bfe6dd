package snapshot

import (
	"context"
	"crypto/rand"
	"io"
	"log/slog"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/overlay"
	"github.com/motcua/motcua/engine/internal/service/deliveries"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/service/plugin"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Config holds the engine settings that the internal packages need. Unless noted otherwise, each field copies the field
// of engine.Config with the same name, with its default filled in.
type Config struct {
	// Store holds all data.
	Store store.Store
	// Attachments stores the uploaded files, or is nil.
	Attachments store.Attachments
	// Procedures returns the file of a procedure that is not published yet.
	Procedures func(name string) ([]byte, error)
	// Calendars returns the shared working calendar that a district file refers to by name.
	Calendars func(name string) (*calendar.Calendar, error)
	// Indicators returns the indicator set that a district gets when its file is loaded.
	Indicators func() (*finding.IndicatorSet, error)
	// Language is the default language of responses.
	Language i18n.Lang

	// DisabledBuiltins lists the built-in events that engine.Config.Builtins switches off.
	DisabledBuiltins []string
	// OperatorChannel is the channel, such as the command line, that the journal records for the operator's commands.
	OperatorChannel journal.Channel

	// Now is the wall clock of this machine.
	Now func() time.Time
	// Skew is the maximum difference between Now and the store's clock. If it is negative, the store's clock is
	// ignored.
	Skew time.Duration
	// Lease is how long an engine's claim on a district's background work lasts without renewal.
	Lease time.Duration
	// HandlerTimeout is how long one call of a subscription's handler may take.
	HandlerTimeout time.Duration
	GracePeriod    time.Duration
	// Random supplies the randomness for ids and salts.
	Random io.Reader

	// Log receives the failures that are not returned to any caller.
	Log *slog.Logger
	// AccessLog, if not nil, receives a record of each read of personal values.
	AccessLog *slog.Logger
}

// Source is a store together with the services that read it. An engine has one Source for the store as it is, which is
// safe for concurrent use. Each query derives its own Source, which shows the store as of the query's time.
type Source struct {
	// Config must not be changed.
	Config *Config
	// Districts reads and changes districts.
	Districts *districtconfig.Service
	// Deliveries sends outgoing messages, and retries those that have failed.
	Deliveries *deliveries.Service
	// Store is the same as Districts.Store. In a query, it is an in-memory overlay on the real store.
	Store store.Store
	// Node is the same as Districts.Node. It holds the caches and readers for Store.
	Node *node.Node
	// Hooks lists the engine's plugins.
	Hooks plugin.List
	// Today is the engine's own Source, which shows the store as it is now. It may be this Source itself.
	Today *Source
	// IsPast means that this Source shows an earlier time.
	IsPast bool

	*caches
	projector *overlay.Projector // nil unless the source serves a query
}

// caches holds the caches that an engine shares with its queries. They are all cleared when a new epoch begins, which
// happens after a restore from backup.
type caches struct {
	secrets       *cache.Cache[string, []byte] // by district
	labels        *cache.Cache[*procedure.Machine, *presenter.Labels]
	districtCache *cache.Cache[districtKey, *cachedDistrict]
	// lastProcedures holds the procedure list of the most recently cached district, so that districts with equal lists
	// can share one.
	lastProcedures *cache.Cache[i18n.Lang, []view.DistrictProcedure]
}

// NewSource returns an engine's main Source, which shows the store as it is now. The callbacks are passed to
// [districtconfig.New], whose package needs to call higher-level packages but cannot import them.
func NewSource(n *node.Node, config *Config, above districtconfig.Callbacks) *Source {
	s := &Source{Config: config, Store: config.Store, Node: n}
	s.Today = s
	s.caches = &caches{
		secrets:        cache.New[string, []byte](&n.Caches),
		labels:         cache.New[*procedure.Machine, *presenter.Labels](&n.Caches),
		districtCache:  cache.New[districtKey, *cachedDistrict](&n.Caches),
		lastProcedures: cache.New[i18n.Lang, []view.DistrictProcedure](&n.Caches),
	}

	s.Districts = districtconfig.New(n, districtconfig.Config{
		Procedures: config.Procedures,
		Calendars:  config.Calendars,
		Indicators: config.Indicators,
		Random:     config.Random,
		Callbacks:  above,
		Hooks:      &s.Hooks,
	})
	s.Deliveries = deliveries.New(s.Districts)
	return s
}

// over returns a copy of s that reads through an in-memory overlay of the store, for use by one query. The isPast
// parameter says whether the overlay shows an earlier time.
func (s *Source) over(overlay *overlay.Overlay, isPast bool) *Source {
	service := s.Districts.Over(overlay, isPast)
	return &Source{
		Config:     s.Config,
		Districts:  service,
		Deliveries: s.Deliveries.Over(service),
		Store:      overlay,
		Node:       service.Node,
		Hooks:      s.Hooks,
		Today:      s.Today,
		IsPast:     isPast,
		caches:     s.caches,
	}
}

// Now returns the engine's current time, which a command would get as its timestamp.
func (s *Source) Now(ctx context.Context) (time.Time, error) { return s.Districts.Now(ctx) }

// Zone returns the time zone of a district, or ErrNotFound if the district is unknown. If district is "", it returns
// the zone of the first reachable district by id, or UTC if there is none.
func (s *Source) Zone(ctx context.Context, district string) (calendar.Zone, error) {
	zone, err := s.Node.Districts.Zone(ctx, district)
	if err != nil {
		return zone, errmap.NotFound(err, errmap.NoDistrict(district))
	}
	return zone, nil
}

// IsQuery reports whether s serves a query. Such a source caches the cases and personal values that it has read most
// recently.
func (s *Source) IsQuery() bool { return s.projector != nil }

// ProjectCases brings the given cases up to the query's time, by applying in memory any work that is due but not
// recorded yet, such as expired timers. The keys must be distinct. Outside a query, it does nothing.
func (s *Source) ProjectCases(ctx context.Context, keys ...store.Key) error {
	if s.projector == nil {
		return nil
	}
	return errmap.Wrap(s.projector.Cases(ctx, keys...))
}

// ProjectDistrict brings all the cases of a district up to the query's time, by applying in memory any work that is due
// but not recorded yet. Outside a query, it does nothing.
func (s *Source) ProjectDistrict(ctx context.Context, district string) error {
	if s.projector == nil {
		return nil
	}
	return errmap.Wrap(s.projector.District(ctx, district))
}

// Secret returns a district's secret key, from which values such as the access codes on receipts are derived. The
// secret never changes, so it is cached.
func (s *Source) Secret(ctx context.Context, district string) ([]byte, error) {
	if secret, ok := s.secrets.Get(district); ok {
		return secret, nil
	}

	secret, err := s.Store.Secret(ctx, district)
	if err != nil {
		return secret, err
	}
	s.secrets.Put(district, secret)
	return secret, nil
}

// LabelsOf returns the display titles of everything that a procedure declares. The result is cached for each compiled
// procedure.
func (s *Source) LabelsOf(m *procedure.Machine) *presenter.Labels {
	labels, ok := s.labels.Get(m)
	if !ok {
		labels = presenter.NewLabels(m)
		s.labels.Put(m, labels)
	}
	return labels
}

// OverlayError reports whether a query failed to bring some case up to date. A query applies in memory any work that
// is due but not recorded yet, such as an expired timer. If that fails, the response may show the case out of date, and
// OverlayError returns the cause. Otherwise it returns nil.
func (s *Source) OverlayError() error {
	if s.projector == nil {
		return nil
	}
	return errmap.Wrap(s.projector.Err())
}

// AnnounceSubscriptions tells all running engines that subscriptions, such as webhooks, have changed. Each engine
// rescans its subscriptions the next time that it polls the store.
func (s *Source) AnnounceSubscriptions(ctx context.Context) error {
	return errmap.Wrap(kv.SubscriptionsChanged.PutBytes(ctx, s.Store, kv.WholeStore, "", []byte(rand.Text())))
}
