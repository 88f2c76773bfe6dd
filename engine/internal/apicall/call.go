package apicall

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/casereader"
	"github.com/motcua/motcua/engine/internal/apicall/listing"
	"github.com/motcua/motcua/engine/internal/apicall/lookup"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// Mode tells [Begin] whether a call will read or write, so that Begin can prepare the right view of the store.
type Mode uint8

// Values of [Mode].
const (
	// Present reads the store as it is now, even if the client has asked to view a past time.
	Present Mode = iota
	// Change is for a call that writes. [Begin] returns ErrInvalid if the client is viewing another time. It returns
	// ErrUnavailable while the engine distrusts the system clock, as after the clock has jumped.
	Change
	// ChangeIgnoringClock is like Change, but is allowed even while the engine distrusts the system clock.
	ChangeIgnoringClock
	// Query reads cases as they are now, or as of a past time if the client has asked for one. Timers that were due by
	// that time but have not fired yet are applied in memory.
	Query
	// ConfigLogQuery is a cheaper form of Query for a call that reads only the configuration of districts, and no
	// cases.
	ConfigLogQuery
)

// Call holds the state of one API call, such as listing cases for an officer: who is calling, and what has been read so
// far. Create a Call with [Begin].
//
// A Call caches what it reads, so it must not outlive the API method that began it. It is not safe for concurrent use.
// It must not be copied, because its fields point to each other.
type Call struct {
	snapshot.Snapshot
	// Rights checks the caller's permissions.
	Rights authz.Checker
	// Read loads cases with their journals and personal data.
	Read casereader.Reader
	// Find resolves the case numbers and names that the caller has typed.
	Find lookup.Finder
	// List lists and searches cases.
	List listing.Lister
}

func newCall(snap snapshot.Snapshot) *Call {
	c := &Call{Snapshot: snap}
	c.Rights = authz.New(&c.Snapshot, c.Find.Officer) // c.Find is set below; the method value only keeps its address
	c.Read = casereader.New(&c.Snapshot, &c.Rights)
	c.Find = lookup.New(&c.Snapshot, &c.Rights)
	c.List = listing.New(&c.Snapshot, &c.Rights, &c.Read, &c.Find)
	return c
}

// Begin starts an API call for the caller named in scope. It returns ErrUnauthenticated if scope names no caller. It
// returns ErrDenied if the caller is a service that is not allowed to act as it claims. Begin checks no other
// permission, so use [Call.Rights] for the operation itself.
//
// The returned context caches the districts' configuration logs. Use it for permission checks and reads. To change a
// configuration log, use the original context, because a change must see the latest records.
func Begin(ctx context.Context, scope snapshot.Scope, mode Mode) (context.Context, *Call, error) {
	isChange := mode == Change || mode == ChangeIgnoringClock
	if isChange && scope.IsRewound() {
		return ctx, nil, errs.New(errs.ErrInvalid, "nothing can be changed while you are viewing the data as of another time")
	}

	ctx = directory.WithConfigLogCache(ctx)
	c := newCall(snapshot.New(scope))
	if err := c.Rights.CheckCaller(ctx); err != nil {
		return ctx, nil, err
	}
	if err := c.prepare(ctx, mode); err != nil {
		return ctx, nil, err
	}
	return ctx, c, nil
}

// BeginOver is like [Begin] in [Query] mode, but reads cases from the given store instead of the engine's store. For
// example, the code that draws a random sample of cases passes a store that cuts each journal off at a chosen entry.
func BeginOver(ctx context.Context, scope snapshot.Scope, below store.Store) (context.Context, *Call, error) {
	ctx, c, err := Begin(ctx, scope, Present)
	if err != nil {
		return ctx, nil, err
	}
	if err := c.becomeQuery(ctx, below); err != nil {
		return ctx, nil, err
	}
	return ctx, c, nil
}

// prepare does the setup that mode requires: it checks the system clock before a write, or builds a query's view of the
// store.
func (c *Call) prepare(ctx context.Context, mode Mode) error {
	switch mode {
	case Change:
		return c.Districts.CheckClock(ctx)
	case Query:
		return c.becomeQuery(ctx, c.Node.Cases.Reader())
	case ConfigLogQuery:
		if c.IsRewound() {
			return c.becomeQuery(ctx, c.Node.Cases.Reader())
		}
	}
	return nil
}

// becomeQuery makes c a read-only query, which shows the given store as it is now or as it was at a requested time. If
// that time is given as a journal entry (c.RewoundToEntry), the caller must be allowed to see the entry's case.
func (c *Call) becomeQuery(ctx context.Context, below store.Store) error {
	entry := c.RewoundToEntry
	if entry == nil {
		return c.Project(ctx, below)
	}

	k, err := c.Find.Case(ctx, entry.Case, auth.OpCaseShow)
	if err != nil {
		return err
	}
	return c.RewindToEntry(ctx, below, k, entry.Seq)
}

// With returns a copy of c that has a different scope (caller, language and district), but the same view of the store.
// The copy keeps any restriction set by [authz.Checker.ActAs].
func (c *Call) With(scope snapshot.Scope) *Call {
	derived := newCall(c.Snapshot)
	derived.Scope = scope
	derived.Rights.ActAs(c.Rights.Actor())
	return derived
}

// FindAndRead loads a case and its journal, after checking that the caller may perform op on the case. The ref
// parameter identifies the case, for example by its number or id.
func (c *Call) FindAndRead(ctx context.Context, ref string, op auth.Operation) (*presenter.Case, error) {
	k, err := c.Find.Case(ctx, ref, op)
	if err != nil {
		return nil, err
	}
	return c.Read.Case(ctx, k)
}
