package webhook

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
)

// Client manages the webhooks of a district for one caller.
//
// A Client has the caller, language, district and time of the [engine.Client] that it was made from, and checks
// that caller's rights in every method. It is immutable, cheap to make and safe for concurrent use.
// Only [For] makes a usable Client.
type Client struct{ client *engine.Client }

// For returns a Client that acts for the caller of c.
func For(c *engine.Client) Client { return Client{c} }

// call is one call of a method of [Client]. It exists so that this package can add methods to [core.Call].
type call struct {
	*core.Call
	client *engine.Client
}

// begin starts a call. It checks that the caller is known, but checks no right.
func (c Client) begin(ctx context.Context, mode core.Mode) (context.Context, *call, error) {
	ctx, begun, err := core.Begin(ctx, core.Unwrap(c.client), mode)
	return ctx, &call{begun, c.client}, err
}
