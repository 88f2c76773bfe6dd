package notification

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
)

// Client reads and changes the notification settings of officers for one caller.
//
// It has the caller, language, district and time of the [engine.Client] that it was made from, and checks
// that caller's rights in every method. It is immutable, cheap to make and safe for concurrent use.
type Client struct{ client *engine.Client }

// For returns a Client that acts for the caller of c.
func For(c *engine.Client) Client { return Client{c} }

// call is one call of a [Client].
type call struct{ *core.Call }

func (c Client) begin(ctx context.Context, mode core.Mode) (context.Context, *call, error) {
	ctx, q, err := core.Begin(ctx, c.client, mode)
	return ctx, &call{q}, err
}
