// Package casereader reads one case, with its journal and values, for one caller. It also reads the catalogue.
//
// A case is read in up to four steps, each of which costs more than the last. Package snapshot loads the case,
// [Reader.Describe] adds the names, [Reader.AddJournal] the history, and [Reader.AddPrivate] the personal values.
// The result is a presenter.Case, from which the responses are built.
//
// Only the methods for personal values check a right. Before any other, find the case with package lookup, which
// checks that the caller may see it.
package casereader
