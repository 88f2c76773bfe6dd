// Package store defines the interface between the engine and its database. The engine calls a [Store], and the adapters
// for SQLite, PostgreSQL and memory implement it. Read this package if you want to write or wrap a store. A store
// saves, compares and sorts data, and contains no business logic.
//
// A case is stored only as its journal. The case's [Row] is an index for locking and finding the case, and [Cases.Load]
// reads both atomically.
//
// # Writing cases
//
// [Committer.Commit] writes a batch of changes durably, and reports an outcome for each change:
//
//	out, err := s.Commit(ctx, []store.Change{change})
//	if err != nil { … } // outcome unknown: send the same change again
//	switch out[0].Kind {
//	case store.Won:      // durable, at out[0].Position of the district's log
//	case store.Replayed: // the command was accepted earlier, as out[0].First
//	case store.Conflict: // another change came first: load and decide again
//	case store.Failed:   // the change can never win: see out[0].Err
//	}
//
// Correctness relies on compare-and-set and on a unique key of district, case and sequence number. It never relies on a
// transaction isolation level.
//
// # Logs and counters
//
// Each district has two append-only logs. The district's log lists the entries of all its cases, in commit order. The
// configuration log records changes to its staff, calendar and procedure versions. A [District] tells in one read where
// both logs end, and whether background work is pending.
//
// Four counters define order. Each starts at 1, so 0 means "nothing yet", and a read "after 0" starts at the beginning:
//
//   - The sequence number (Seq) numbers the entries of one case.
//   - The position numbers the entries in a district's log. It is assigned during the commit, without gaps.
//   - The configuration log position numbers the records in a district's configuration log.
//   - The fence is a fencing token. It increases whenever a district's lease gets a new owner; see [Leases].
//
// # Conventions
//
// Times are in UTC and truncated to microseconds. The zero time means "not set". Strings are valid UTF-8 without NUL. A
// store does not retain byte slices that are passed to it, and the slices that it returns belong to the caller.
//
// Package storetest has the conformance tests that every store must pass, and a wrapper that injects failures.
//
// The API of this package may change in any release.
package store
