package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/core"
)

// Client changes districts and the catalogue of procedures for one caller. It takes the caller, language, district and
// time from the [engine.Client] that was passed to [For]. It is immutable, cheap to create and safe for concurrent use.
//
// Where a method needs one district and the client names none, it takes the caller's own, or else the only district in
// the store. If that leaves several, the error is [errs.ErrInvalid]. An unknown district is [errs.ErrNotFound].
//
// Each method names the right that it needs; [auth.Rights] says who has that right. In addition to the errors that it
// lists, a method returns
//
//   - [errs.ErrUnauthenticated] if the caller is not known, and [errs.ErrDenied] if they lack the right;
//   - [errs.ErrUnavailable] if the store does not answer.
//
// A method that writes, even in a dry run, returns [errs.ErrInvalid] if the client asks about another time (see
// [engine.Client.At]). Except for [Client.ConfirmClock], it also returns [errs.ErrUnavailable] while there is an
// [UntrustedClock].
type Client struct{ client *engine.Client }

// For returns a Client that acts for the caller of c.
func For(c *engine.Client) Client { return Client{c} }

// call is the state of one method call of a [Client].
type call struct{ *core.Call }

// begin starts a call. The returned context caches registers, as [core.Begin] describes.
func (c Client) begin(ctx context.Context, mode core.Mode) (context.Context, *call, error) {
	ctx, begun, err := core.Begin(ctx, core.Unwrap(c.client), mode)
	return ctx, &call{begun}, err
}

// isCentral reports whether the caller is a central administrator. While any district does not answer, that cannot be
// established, and the result is false.
func (c *call) isCentral(ctx context.Context) bool {
	return c.Rights.Check(ctx, auth.OpProcedurePublish, "", "") == nil
}
