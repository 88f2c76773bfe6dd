// Package store defines the ports through which the engine keeps cases: the interfaces that a store
// implements and the values that cross them. A store keeps, compares and sorts bytes, and contains
// no business logic.
//
// The write port is [Committer]. It commits a batch of changes in one durable transaction and
// reports an outcome for each: the change won, was a replay of an accepted command, conflicted, or
// failed. Correctness rests on a unique (district, case, seq) and compare-and-set, never on
// isolation levels.
//
// A case is stored only as its journal. Its [Row] is an index for locking and finding it, and
// [Cases.Load] reads both at one moment. The head of a district, a [District], says in one read
// whether the district has work left to do.
//
// Four counters give order. Each starts at 1, so 0 means "nothing yet" and reads take "after n":
//
//   - seq: the index of an entry in its case;
//   - position: the index of an entry in its district's log, assigned inside the commit, in commit
//     order and without gaps;
//   - register position: the index of a record in its district's register;
//   - fence: a fencing token, which increases whenever a district's lease changes hands.
//
// Times are UTC, truncated to microseconds; the zero time means none. Strings are valid UTF-8
// without NUL. A store does not retain byte slices passed to it, and the slices it returns belong
// to the caller.
//
// Package storetest has the suite that every store must pass, and a store that fails on purpose.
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
// The API of this package may change in any release.
package store
