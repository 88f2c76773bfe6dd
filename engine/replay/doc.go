// Package replay runs recorded histories through the engine's rules again. It only reads,
// and does no I/O of its own: the caller supplies the rows or events.
//
// [Audit] decides every entry of a store again, from its journals and registers alone, and
// reports the first difference.
//
// A [Checker] checks a foreign event log for conformance to a procedure. It runs each case
// through the same Decide and Apply as live cases, at the instants that the log records,
// and counts the deviations. Package eventlog reads such logs.
//
//	checker, err := replay.NewChecker(machine, calendar, nil)
//	err = checker.CheckCase("case-1", events)
//	report := checker.Report()
package replay
