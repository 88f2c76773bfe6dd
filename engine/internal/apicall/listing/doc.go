// Package listing lists and searches cases: by filters, by text, and as an officer's worklist. Package apicall creates
// a [Lister] for each API call, and queries and reports use it as call.List.
//
// The store keeps a summary of each case, a small row that it can filter and sort. A list reads these summaries, and
// loads a case only when the case is about to be returned. The cost of a page therefore does not grow with the number
// of cases in a district. Background work updates the summaries, so some may be stale. Those cases are loaded up front
// and merged in, which keeps the list correct.
//
// A list covers only the districts whose cases the caller may list, and omits the cases that are hidden from the
// caller.
//
// In this package, a variable named log holds the id of the district under which a case is stored. A case keeps its log
// when its district is merged into another, so one district can have several logs.
package listing
