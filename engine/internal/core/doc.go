// Package core lists everything that a feature may ask of the core, package engine.
//
// A feature, such as package report or webhook, stands on the core, and the core does not know it. A
// feature that works for a client starts each method with [Begin], checks the right through the [Call]
// that it gets, and then reads or writes. A feature that needs no caller uses [HostOf]. Districts are read
// and changed through the registry of package tenant, which both of these embed.
//
// The interfaces [Rights], [Reader] and [Runner] are the wall between the two. Keep them small: before
// adding a method, check whether the public API of package engine can answer the question, and give the
// reason in the commit.
package core
