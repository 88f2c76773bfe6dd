package notification

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
)

// Client reads and changes officers' notification settings and the front desk's calls, on behalf of one caller. Use
// [For] to create a Client.
//
// A Client takes its caller, language, district and time from an [engine.Client], and every method checks that caller's
// rights. A Client is immutable, cheap to create and safe for concurrent use.
type Client struct{ client *engine.Client }

// For returns a Client that acts on behalf of the same caller as c.
func For(c *engine.Client) Client { return Client{c} }

// call holds the state of one [Client] method call. It wraps [apicall.Call] so that this package can add methods.
type call struct{ *apicall.Call }

// begin is the first step of every [Client] method. It authenticates the caller, but the method must check the caller's
// rights itself. The mode says whether the method will read or write.
func (c Client) begin(ctx context.Context, mode apicall.Mode) (context.Context, *call, error) {
	ctx, begun, err := apicall.Begin(ctx, apicall.Unwrap(c.client), mode)
	return ctx, &call{begun}, err
}
