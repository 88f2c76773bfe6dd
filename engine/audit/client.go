package audit

import (
	"context"
	"iter"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/query"
	"github.com/motcua/motcua/engine/journal"
)

// Client audits journals and proves cases for one caller.
//
// A Client has the caller, language, district and time of the [engine.Client] that it was made from, and checks
// that caller's rights in every method. It is immutable, cheap to make and safe for concurrent use.
// Only [For] makes a usable Client.
type Client struct{ client *engine.Client }

// For returns a Client that acts for the caller of c.
func For(c *engine.Client) Client { return Client{c} }

// call is one call of a method of [Client]. It exists so that this package can add methods to [core.Call].
type call struct{ *core.Call }

// begin starts a call. It checks that the caller is known, but checks no right.
func (c Client) begin(ctx context.Context, mode core.Mode) (context.Context, *call, error) {
	ctx, begun, err := core.Begin(ctx, core.Unwrap(c.client), mode)
	return ctx, &call{begun}, err
}

// Journal yields the entries of a case after a sequence number (0 for all), in order, as they were
// hashed. They hold commitments in place of personal values. It stops at the first error. A desk that took the case
// in for another district cannot read them, because an entry may name another case.
//
// It needs the right [auth.OpCaseShow].
func (c Client) Journal(ctx context.Context, ref string, after int64) iter.Seq2[journal.Entry, error] {
	return query.Journal(ctx, core.Unwrap(c.client), ref, after)
}
