package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/apicall"
)

// Client administers districts and the catalogue of procedures on behalf of one caller. Create a Client with [For],
// which takes the caller, language, district and time from an [engine.Client]. A Client is immutable, cheap to create
// and safe for concurrent use.
//
// Some methods work on a single district. If the client has no district, they use the caller's own district, or else
// the only district in the store. They return [errs.ErrInvalid] if the district is still ambiguous, and
// [errs.ErrNotFound] if it does not exist.
//
// Each method documents the permission that it needs; [auth.Rights] says who has each permission. In addition to the
// errors that it lists, any method may return
//
//   - [errs.ErrUnauthenticated] if the caller is not known;
//   - [errs.ErrDenied] if the caller lacks the permission;
//   - [errs.ErrUnavailable] if the store is unreachable.
//
// A client from [engine.Client.At] is read-only, so methods that write return [errs.ErrInvalid], even in a dry run.
// While the system clock is not trusted (see [UntrustedClock]), all methods that write, except [Client.ConfirmClock],
// return [errs.ErrUnavailable].
type Client struct{ client *engine.Client }

// For returns a Client with the same caller, language, district and time as c.
func For(c *engine.Client) Client { return Client{c} }

// call is the state of one method call of a [Client].
type call struct{ *apicall.Call }

// begin authenticates the caller and sets up the state for one method call. The returned context caches the districts'
// configuration logs, so use it only for checks and reads; see [apicall.Begin].
func (c Client) begin(ctx context.Context, mode apicall.Mode) (context.Context, *call, error) {
	ctx, begun, err := apicall.Begin(ctx, apicall.Unwrap(c.client), mode)
	return ctx, &call{begun}, err
}

// isCentral reports whether the caller is a central administrator, who may publish procedures for all districts. It
// returns false if this cannot be verified because a district is unreachable.
func (c *call) isCentral(ctx context.Context) bool {
	return c.Rights.Check(ctx, auth.OpProcedurePublish, "", "") == nil
}
