package plugin

import "context"

// Begin and Host are the entry points through which features reach the core. They are variables of an internal
// package because a method of package engine would be public. Package engine sets them once, when it is initialised.
// Only package feature calls them, and it asserts the types of their results, which this package cannot name.
var (
	// Begin starts a call on behalf of client, which is an *engine.Client.
	Begin func(ctx context.Context, client any, mode Mode) (_ context.Context, call any, _ error)
	// Host returns the runner of engine, which is an *engine.Engine.
	Host func(engine any) (runner any)
)

// Mode says what a feature's call is going to do, so that the core can prepare for it. The modes are
// documented in package feature.
type Mode uint8

// The modes.
const (
	Present Mode = iota
	Change
	UnheldChange
	Query
	CaseQuery
	RegisterQuery
)
