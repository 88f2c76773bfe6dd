package report

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
)

// Client computes overviews, reports and other statistics about cases, on behalf of one caller. Use [For] to create a
// Client; the zero value is not usable.
//
// A Client takes its caller, language, district and time from the [engine.Client] that was passed to For. Every method
// checks that caller's rights. A Client is immutable, cheap to create and safe for concurrent use.
type Client struct{ client *engine.Client }

// For returns a Client for reading reports, with the same caller, language, district and time as c.
func For(c *engine.Client) Client { return Client{c} }

// call holds the state of one invocation of a [Client] method. It wraps [apicall.Call] so that this package can add
// methods.
type call struct{ *apicall.Call }

// begin sets up the state for one invocation of a Client method. It authenticates the caller, but each method must
// check the caller's rights itself.
func (c Client) begin(ctx context.Context, mode apicall.Mode) (context.Context, *call, error) {
	ctx, begun, err := apicall.Begin(ctx, apicall.Unwrap(c.client), mode)
	return ctx, &call{begun}, err
}
