// Package core is what package engine and the features share. It lies below both, so the compiler checks every step
// from a public type to the store, and the public documentation shows none of it.
//
// The public types Engine and Client each embed a [Handle]. [Unwrap] returns what it holds: an [Engine], which does
// the work that has no caller, or the scope of a client. A method that acts for a client passes that scope to
// [Begin], checks the right through the [Call] that it gets, and then reads or writes:
//
//	ctx, call, err := core.Begin(ctx, core.Unwrap(client), core.Query)
//	district, err := call.Rights.DistrictFor(ctx, auth.OpReport)
//
// A call has five parts, each in a package of its own. Each imports only those before it:
//
//   - snapshot shows districts and cases as of the call's time, without rights. Call embeds it.
//   - authz decides what the caller may do and see: call.Rights.
//   - casereader reads one case with its journal and values: call.Read.
//   - lookup finds what a number, key or name refers to: call.Find.
//   - listing lists and searches: call.List.
//
// Commands are not here. Package command prepares them, and package node commits them.
package core
