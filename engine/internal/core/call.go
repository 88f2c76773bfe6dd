package core

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/core/casereader"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
)

// Mode says what a call is going to do.
type Mode uint8

// The modes of [Begin].
const (
	// Present reads the store as it is now, whatever time the scope asks about.
	Present Mode = iota
	// Change writes. [Begin] returns ErrInvalid for a scope about another time, and ErrUnavailable while
	// the system clock is not trusted.
	Change
	// ChangeIgnoringClock is Change for a call that may write while the system clock is not trusted.
	ChangeIgnoringClock
	// Query reads cases as of the scope's time, with everything that has fallen due by then.
	Query
	// ConfigLogQuery is Query for a call that reads no case, and so need not compute what has fallen due.
	ConfigLogQuery
)

// Call is one call on behalf of a caller. It remembers what it has read, so it must not outlive the method that
// began it. It is not safe for concurrent use, and must not be copied, because its parts point to each other.
type Call struct {
	snapshot.Snapshot
	// Rights checks what the caller may do and see.
	Rights authz.Checker
	// Read reads one case.
	Read casereader.Reader
	// Find looks up what the caller has named.
	Find lookup.Finder
	// List lists and searches cases.
	List listing.Lister
}

func newCall(snap snapshot.Snapshot) *Call {
	c := &Call{Snapshot: snap}
	c.Rights = authz.New(&c.Snapshot, c.Find.Officer) // binds the address of c.Find, which is filled in below
	c.Read = casereader.New(&c.Snapshot, &c.Rights)
	c.Find = lookup.New(&c.Snapshot, &c.Rights)
	c.List = listing.New(&c.Snapshot, &c.Rights, &c.Read, &c.Find)
	return c
}

// Begin starts a call. It returns ErrUnauthenticated if the caller is not known, and ErrDenied if they are a service
// that may not act for whom it names. It checks no other right.
//
// The returned context caches the districts' registers. Use it for checks and reads. Use the original
// context to change a register, because a change must see every new record.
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

// BeginOver is [Begin] for a query that reads another store than the engine's.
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

// prepare does what a mode needs before the call reads anything.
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

// becomeQuery makes the call read the store below as of the time, or the entry, that its scope asks about.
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

// With returns a call that sees the store as c does, but has another scope. If the operator acts for an officer
// in c, they do so in the result too. c does not change.
func (c *Call) With(scope snapshot.Scope) *Call {
	derived := newCall(c.Snapshot)
	derived.Scope = scope
	derived.Rights.ActAs(c.Rights.Actor())
	return derived
}

// FindAndRead reads the case that ref names, with its journal, if the caller may perform op on it.
func (c *Call) FindAndRead(ctx context.Context, ref string, op auth.Operation) (*presenter.Case, error) {
	k, err := c.Find.Case(ctx, ref, op)
	if err != nil {
		return nil, err
	}
	return c.Read.Case(ctx, k)
}
