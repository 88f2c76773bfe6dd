// Package twins tests that features which are right alone are also right together. It contains only tests.
//
// A twin test plays one random story in two ways that lead to the same facts, and compares the outcomes. It needs no
// expected values, so it covers the pairs of features that nobody thought of. Each law has a file:
//
//   - correction_test.go: a mistake that is corrected leaves the same case as no mistake.
//   - migration_test.go: a case that migrates to a version is like one that opened under it.
//   - transfer_test.go: a transfer loses nothing that bars the result or warns its signer.
//   - limit_test.go: the same words give the same due date in a timer, a state and an opinion.
//   - schedule_test.go: a change to a district that is scheduled is like one that is made at once.
//   - money_test.go: it does not matter when a fee is paid, or in how many parts.
//   - list_test.go: a list of three is like three fields and three requests that are written out.
//   - cache_test.go: a server that has been running answers like a new one.
//
// A law lists its intended differences, each with the guide that promises it. Add one only if an officer would want it.
// When a law fails, look first for a copy that can be deleted: a value that is derived from its source cannot go stale.
//
// Package generate draws the procedures, world_test.go runs them, and story_test.go draws what happens to their cases.
// The standard tests try a few fixed seeds, and ./test.sh fuzz tries new ones. To try many:
//
//	RAPID_SEED=0 RAPID_CHECKS=20000 go test -timeout 0 ./engine/internal/test/twins
package twins
