// Package feature lists what a feature may ask of the core, which is package engine, beyond its public API.
//
// A feature, such as package report or webhook, is built on the core, and the core does not know the feature. A
// feature that works for a client starts each method with [Begin], checks the right through the [Call] that it
// gets, and then reads or writes. A feature that needs no caller uses [HostOf] to get a [Host]. The field Districts
// of both is the service of package districts, which reads and changes districts, and has the store and the node. A
// feature may also use the packages below the core directly, such as tenant, node, kv and describe. It must not begin
// to use a further member of the node; a new need becomes a method of [Runner] or [Reader].
//
// The interfaces [Rights], [Reader] and [Runner] are the boundary between the core and the features. In package
// engine, the exported methods of the type call implement Rights and Reader, and those of the type runner implement
// Runner. Keep the interfaces small: use the public API of package engine if it can answer the question. If you add a
// method, give the reason in the commit.
package feature
