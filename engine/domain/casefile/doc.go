// Package casefile defines the state of a case, and rebuilds that state from the case's journal. The engine uses it
// whenever it loads a case, to decide a command, to display the case or to audit it. A program that embeds the engine
// does not normally need this package.
//
// [Apply] updates a [Case] with one [journal.Entry]. Apply needs no procedure, calendar or staff list, because the
// entry records the result of every decision. Package decider makes those decisions: it turns a command into new
// entries, or into a [Refusal].
//
// # Terms
//
// A child case, also called a request, asks another office for an opinion or to do some steps. The parent case keeps a
// [Child] record for each request, whose state is a [ChildProgress], a [ChildStanding] and a [ChildRollback].
//
// A state visit is one stay in a state, from entering the state to leaving it.
//
// A snapshot is a copy of a Case at an earlier entry. Entries are never deleted, so a mistake is undone by a new entry
// that restores a snapshot. Taking back undoes the last transition, reopening undoes the end of a case, and a rollback
// returns a parent to where it waited for a child that has been reopened.
//
// # Compatibility
//
// Apart from the values of its codes, the API of this package may change in any release.
package casefile
