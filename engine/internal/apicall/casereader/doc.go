// Package casereader loads a case with everything that is needed to show it, such as its journal and personal data. It
// also builds the catalogue of procedures. Package apicall creates a [Reader] for each API call, and the packages that
// implement the API use it as call.Read.
//
// A case is loaded in up to four steps, so that a response pays only for what it needs. Package snapshot loads the
// case's state, and [Reader.Describe] adds its district and display names. [Reader.AddJournal] adds the history, and
// [Reader.AddPrivate] adds the personal data. The result is a presenter.Case, from which responses are built.
//
// Only the methods for personal data check the caller's access to a case. Before calling any other method, find the
// case with package lookup, which checks that the caller may see it.
package casereader
