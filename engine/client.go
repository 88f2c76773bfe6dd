package engine

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/projection"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Client acts for one caller. Each method looks up what the caller names, checks the caller's rights, and returns a
// complete response of package view, without the data that the caller may not read. A Client is immutable, cheap to
// make and safe for concurrent use.
//
// A Client limits what a user can do, not what Go code in the same process can do. Give a program that you do not
// trust a token for the HTTP API instead.
//
// Rights follow the caller's posts at the time of the call; see [auth.Rights]. A caller without
// the right gets ErrDenied, but a case that they may not see at all is ErrNotFound. A case of a
// confidential procedure exists only for its readers and for auditors, and is in no shared total.
//
// A parameter named ref is a case: its id, its number, its key ([Opening]) or the code of an external case, tried in
// that order. If several cases fit, the error is ErrInvalid and lists them. People may also type the end of a number:
// on the channels SignedIn and CommandLine, and into [Client.Resolve]. So may an officer's token, until a case of the
// district has a key.
//
// Entries that are due but not written yet are projected in memory, so no response depends on whether [Engine.Run]
// has processed the case. The one exception is a child case that is requested but not opened yet: it must be named by
// its number, which leads to its parent. A query writes nothing.
//
// A response about several districts leaves out those whose database does not answer within a second, and names them
// in its [view.Missing].
type Client struct {
	engine     *Engine
	who        caller
	isOperator bool
	lang       i18n.Lang
	district   string // "" for all that the caller may see
	isConfined bool   // cases are looked up in district only
	at         time.Time
	atEntry    *entryRef
	// admitsOutsiders is set within the methods that a service may call without an officer.
	admitsOutsiders bool
	// admitsDesks is set within the methods that a desk may call for the cases it took in for another district.
	admitsDesks bool
}

// entryRef names an entry of a case.
type entryRef struct {
	ref string
	seq int64
}

// As returns a client for an officer or a service. By default it queries their own district
// at the current time, in Config.Language.
func (e *Engine) As(who Identity) *Client {
	return &Client{engine: e, who: caller{who}, lang: e.config.Language, district: who.District}
}

// Operator returns a client with full access to all districts, for callers that can read
// the database anyway: a command line, a simulation, a test. Only this client may set
// Command.Actor.
func (e *Engine) Operator() *Client {
	return &Client{engine: e, who: caller{Identity{Channel: e.config.OperatorChannel}}, isOperator: true, lang: e.config.Language}
}

// Language returns Config.Language, or its default.
func (e *Engine) Language() i18n.Lang { return e.config.Language }

// In returns a copy of the client whose responses are in the language l. Any language other than
// Vietnamese gives English, also for reading typed numbers. A program in such a language translates
// codes and their arguments itself; cmd/motcua/docs/reference/codes.md lists them.
func (c *Client) In(l i18n.Lang) *Client {
	next := *c
	next.lang = l.Known()
	return &next
}

// Within returns a copy of the client that is scoped to the lineage of a district. For ""
// the scope is all districts that the caller may see; a method that needs a single
// district then uses the caller's own, or the only one.
//
// Without Within, an officer's ref is looked up in their own district first, and then in
// the others that they may see.
func (c *Client) Within(district string) *Client {
	next := *c
	next.district, next.isConfined = district, district != ""
	return &next
}

// At returns a copy of the client that answers as of the time t: who held a case then, with the due dates and
// officers of that time. The zero time and a future time mean now. A client for another time is read-only; its
// commands return ErrInvalid.
func (c *Client) At(t time.Time) *Client {
	next := *c
	next.at, next.atEntry = calendar.Truncate(t), nil
	return &next
}

// AtEntry is [Client.At] for the time of an entry of a case, counted from 1. It hides all later entries of that case,
// even those with the same time. If there is no such entry, the next call returns ErrNotFound.
func (c *Client) AtEntry(ref string, seq int64) *Client {
	next := *c
	next.at, next.atEntry = time.Time{}, &entryRef{ref, seq}
	return &next
}

// WithRegisterCache returns a context for a request that calls clients many times. These
// calls read each district's register at most once a second, instead of once each.
//
// If the caller was signed in under that context, by package signin, and an epoch has begun
// since, commands fail with ErrUnavailable.
func WithRegisterCache(ctx context.Context) context.Context { return directory.WithRegisterCache(ctx) }

func (c *Client) isRewound() bool { return !c.at.IsZero() || c.atEntry != nil }

// call is one call of a client. It remembers what it has read, so it must not outlive the call.
type call struct {
	// Engine answers as of the client's time. Rights are checked with client.engine, because the caller's current
	// rights apply.
	*Engine
	client *Client
	// now is the time of the response. It is not set for a change.
	now time.Time
	// isResolving is set within [Client.Resolve], which takes what people type.
	isResolving bool
	// namesAreOptional makes responses show ids if the display names cannot be read.
	namesAreOptional bool
	// actor is the officer for whom the operator acts, or "". Confidential cases are hidden as from them.
	actor string

	posts     map[string]post
	described map[string]*presenter.District
	external  map[string][]presenter.ExternalCase // by district; see externalCases
	provinces map[string][]*register.Outline      // by district; see othersInProvince
	copyInfo  *store.Copy
	scoped    []store.District // see Scope
	missing   map[string]bool  // by district; false for one that is known to answer
}

// begin starts a call in the present, without projecting anything.
func (c *Client) begin(ctx context.Context) (context.Context, *call, error) {
	s := c.who.Service
	if !c.isOperator && (c.who.District == "" || s == nil && c.who.Officer == "" || s != nil && s.Name == "") {
		return ctx, nil, errs.New(ErrUnauthenticated, "the caller is not known").WithHint("sign in")
	}
	ctx = WithRegisterCache(ctx)
	q := &call{
		Engine: c.engine, client: c, posts: map[string]post{}, described: map[string]*presenter.District{}, missing: map[string]bool{},
		provinces: map[string][]*register.Outline{},
	}
	if s != nil {
		return ctx, q, q.checkService(ctx)
	}
	return ctx, q, nil
}

// beginChange starts a call that writes.
func (c *Client) beginChange(ctx context.Context) (context.Context, *call, error) {
	ctx, q, err := c.beginUnheld(ctx)
	if err != nil {
		return ctx, q, err
	}
	err = q.districts.CheckClock(ctx)
	return ctx, q, err
}

// beginUnheld is beginChange for a call that may write during a clock hold.
func (c *Client) beginUnheld(ctx context.Context) (context.Context, *call, error) {
	if c.isRewound() {
		return ctx, nil, errs.New(ErrInvalid, "a view of another time is read-only")
	}
	return c.begin(ctx)
}

// beginQuery starts a call that reads cases as of the client's time.
func (c *Client) beginQuery(ctx context.Context) (context.Context, *call, error) {
	return c.beginOver(ctx, c.engine.store)
}

// beginCaseQuery is beginQuery for a call about one case. However often the call needs a
// row, the store is asked for it once.
func (c *Client) beginCaseQuery(ctx context.Context) (context.Context, *call, error) {
	return c.beginOver(ctx, &rowCache{Store: c.engine.store, rows: map[store.Key]store.Row{}})
}

// beginRegisterQuery starts a call that reads no case, and so has nothing to project.
func (c *Client) beginRegisterQuery(ctx context.Context) (context.Context, *call, error) {
	if c.isRewound() {
		return c.beginQuery(ctx)
	}
	return c.begin(ctx)
}

func (c *Client) beginOver(ctx context.Context, below store.Store) (_ context.Context, q *call, err error) {
	if ctx, q, err = c.begin(ctx); err != nil {
		return ctx, nil, err
	}
	if c.atEntry != nil {
		return ctx, q, q.rewindToEntry(ctx, below, c.atEntry)
	}
	if q.now, err = c.engine.districts.QueryTime(ctx); err != nil {
		return ctx, nil, err
	}
	isPast := !c.at.IsZero() && c.at.Before(q.now)
	if isPast {
		q.now = c.at
	}
	q.Engine = c.engine.over(projection.NewOverlay(below, q.now, isPast), isPast)
	q.projector = node.NewProjector(q.node, q.now, isPast)
	if district := cmp.Or(c.district, c.who.District); district != "" {
		_, err = q.node.Districts.Logs(ctx, district) // so that its register is not read unless it has grown
	}
	return ctx, q, errmap.Wrap(err)
}

// rewindToEntry makes a call answer as of an entry.
func (c *call) rewindToEntry(ctx context.Context, below store.Store, entry *entryRef) error {
	k, err := c.FindOwnCase(ctx, entry.ref, auth.OpCaseShow)
	if err != nil {
		return err
	}
	now, err := c.districts.QueryTime(ctx)
	if err != nil {
		return err
	}
	projected := projection.NewOverlay(below, now, false) // the entry may have fallen due, and not be written yet
	present := c.over(projected, false).node
	if err := node.NewProjector(present, now, false).Case(ctx, k); err != nil {
		return errmap.Wrap(err)
	}
	then, err := present.Cases.Fold(ctx, k, entry.seq)
	if errors.Is(err, store.ErrNotFound) || entry.seq < 1 {
		number := strconv.FormatInt(entry.seq, 10)
		return errs.New(ErrNotFound, "the case has no entry %s", number).About(errs.NounEntry)
	}
	if err != nil {
		return errmap.Wrap(err)
	}
	overlay := projection.NewOverlay(projected, then.Case.At, true)
	overlay.EndAt(k, entry.seq)
	c.Engine, c.now = c.over(overlay, true), then.Case.At
	clear(c.described)
	return nil
}

// over returns a copy of the engine over an overlay of its store.
func (e *Engine) over(overlay *projection.Overlay, isPast bool) *Engine {
	registry := e.districts.Over(overlay, isPast)
	derived := &Engine{
		config: e.config, districts: registry, store: overlay, node: registry.Node, hooks: e.hooks,
		caches: e.caches, uploads: e.uploads,
	}
	if isPast {
		derived.present = e
	}
	return derived
}

// project brings a case up to the time of a query. Outside a query it does nothing.
func (e *Engine) project(ctx context.Context, k store.Key) error {
	if e.projector == nil {
		return nil
	}
	return errmap.Wrap(e.projector.Case(ctx, k))
}

// projectDistrict is project for all cases of a district.
func (e *Engine) projectDistrict(ctx context.Context, district string) error {
	if e.projector == nil {
		return nil
	}
	return errmap.Wrap(e.projector.District(ctx, district))
}

// rowCache is a store that reads each case row at most once. It serves one query.
type rowCache struct {
	store.Store
	mu   sync.Mutex
	rows map[store.Key]store.Row
}

// Rows implements [store.Cases].
func (s *rowCache) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var missing []store.Key
	for _, k := range keys {
		if _, ok := s.rows[k]; !ok {
			missing = append(missing, k)
		}
	}
	if len(missing) > 0 {
		read, err := s.Store.Rows(ctx, missing)
		if err != nil {
			return nil, err
		}
		for i := range read {
			s.rows[missing[i]] = read[i]
		}
	}
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		rows[i] = s.rows[k]
	}
	return rows, nil
}
