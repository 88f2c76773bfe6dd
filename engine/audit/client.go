package audit

import (
	"context"
	"iter"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/usecase/query"
)

// Client audits journals, and produces proofs of a case's history, on behalf of one caller. Create a Client with [For];
// the zero value is not usable.
//
// A Client takes its caller, language, district and time from the [engine.Client] that it was made from, and every
// method checks that caller's rights. It is immutable, cheap to make and safe for concurrent use.
type Client struct{ client *engine.Client }

// For returns a Client with the same identity and permissions as c.
func For(c *engine.Client) Client { return Client{c} }

// call holds the state of one call to a [Client] method. It wraps [apicall.Call] so that this package can define
// methods on it.
type call struct{ *apicall.Call }

// begin starts a call to a Client method. It checks that the caller is known, but leaves the permission check to the
// method.
func (c Client) begin(ctx context.Context, mode apicall.Mode) (context.Context, *call, error) {
	ctx, begun, err := apicall.Begin(ctx, apicall.Unwrap(c.client), mode)
	return ctx, &call{begun}, err
}

// Journal iterates over the journal entries of case ref in order, exactly as they were hashed. Personal values
// therefore appear only as salted hashes. Iteration starts after the given sequence number, so pass 0 for the whole
// journal. It stops at the first error.
//
// The caller needs permission for [auth.OpCaseShow]. A front desk that merely received the application on another
// district's behalf cannot read the journal, because entries may name other cases.
func (c Client) Journal(ctx context.Context, ref string, after int64) iter.Seq2[journal.Entry, error] {
	return query.Journal(ctx, apicall.Unwrap(c.client), ref, after)
}
