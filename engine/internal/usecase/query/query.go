// Package query implements the methods of engine.Client that read cases, districts and procedures. It also stores
// drafts, which are forms that an officer has saved but not submitted. Packages engine and audit call it, and their
// methods have the full documentation.
//
// A typical function begins a call, looks up what the caller has named, checks the caller's permission, and builds a
// response from the types of package view. [Case] is a good example to read first. Package command supplies the actions
// that the caller can take next.
package query

import (
	"context"

	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
)

// reader holds the state of one API call. It wraps apicall.Call so that this package can add the methods that build
// responses.
type reader struct{ *apicall.Call }

// begin starts an API call. It verifies that the caller is known, but checks no permissions.
func begin(ctx context.Context, scope snapshot.Scope, mode apicall.Mode) (context.Context, reader, error) {
	ctx, call, err := apicall.Begin(ctx, scope, mode)
	return ctx, reader{call}, err
}
