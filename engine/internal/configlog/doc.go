// Package configlog is the append-only log of a district's configuration: its organisation,
// role bindings, procedure versions, calendar and indicators. Each change is a [Record], and
// records are hash-chained like the entries of a case. Every decision names the last record
// before it, so it can be checked again against what was in force that day.
//
// A [State] is the fold of the records. [State.RecordsForFile] compares it with a district
// file and returns only the differences. A change takes effect no earlier than it is recorded.
//
// [Metadata] is the little of a State that a question about all districts needs.
//
// The package does not store records (see store), parse district files (procedure/source)
// or decide anything (casefile).
//
//	state, err := register.Fold(district, records)
//	more, err := state.RecordsForFile(file, calendar, framework, officer, now) // empty if nothing changed
//	view := state.Timeline.At(instant)
package configlog
