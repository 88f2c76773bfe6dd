// Package query reads cases, districts and procedures for one caller, and keeps that caller's drafts. The methods of
// engine.Client with the same names document its functions.
//
// Each function begins a call, finds what the caller has named, checks their right to it, and builds a response of
// package view. [Case] is a good one to read first. Package command supplies what the caller can do next.
package query

import (
	"context"

	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
)

// reader is one call that builds responses.
type reader struct{ *core.Call }

// begin starts a call. It checks that the caller is known, but checks no right.
func begin(ctx context.Context, scope snapshot.Scope, mode core.Mode) (context.Context, reader, error) {
	ctx, call, err := core.Begin(ctx, scope, mode)
	return ctx, reader{call}, err
}
