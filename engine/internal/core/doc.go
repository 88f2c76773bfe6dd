// Package core lists everything that a feature may ask of the core, which is package engine.
//
// A feature, such as package report or webhook, is built on the core, and the core does not know the feature. A
// feature that works for a client starts each method with [Begin], checks the right through the [Call] that it
// gets, and then reads or writes. A feature that needs no caller uses [HostOf] to get a [Host]. Both Call and Host
// embed the registry of package tenant, which reads and changes districts.
//
// The interfaces [Rights], [Reader] and [Runner] are the boundary between the core and the features. Package engine
// implements them with unexported types. Keep the interfaces small: before adding a method, check whether the
// public API of package engine can answer the question, and give the reason in the commit.
package core
