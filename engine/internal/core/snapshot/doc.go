// Package snapshot shows districts and cases as one call sees them, as of the call's time. It checks no right.
//
// A [Source] is a store with the services that read it. Each engine has one that shows the store as it is. A query
// derives another over an overlay in memory, which adds what has fallen due, or hides what came later.
//
// A [Scope] says who asks, in which language, about which district and as of when. A [Snapshot] joins a scope to
// its source, and remembers what the call has read, so that a response never mixes two states of a district.
package snapshot
