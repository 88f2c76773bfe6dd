// Package configlog implements a district's configuration log: the append-only history of its units and staff, role
// bindings, procedure versions, calendar and indicator set. The engine uses it to find the configuration that was in
// force at any time. It also uses the log to record changes, which audits verify.
//
// Each change is a [Record], and records are hash-chained like the entries of a journal. Every decision on a case notes
// the position of the last record before it, so an audit can check the decision against the configuration of that time.
// A change never takes effect before it is recorded.
//
// A [State] is the result of applying all records in order. [State.RecordsForFile] compares a State with a district
// file, and returns records for the differences:
//
//	state, err := configlog.Fold(district, records)
//	more, err := state.RecordsForFile(file, calendar, indicatorSet, officer, now) // empty if nothing changed
//	view := state.Timeline.At(instant)
//
// [Metadata] is a small summary of a State, for queries across all districts.
//
// This package does not store records (see package store), parse district files (package source) or decide on commands
// (package decider).
//
// The API of this package may change in any release, even after version 1.
package configlog
