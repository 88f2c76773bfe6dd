// Package lookup resolves the names that API callers use into ids. It finds a case by its id, number or key, and finds
// a district, unit, officer, procedure or state by its id or name. The engine's commands and queries use it through a
// [Finder].
//
// [Finder.Case] finds only what the caller may see. A hidden case gives the same error as a case that does not exist,
// and is never suggested.
//
// # Terms
//
// A case number, such as "H29.12-261201-0001", consists of the office's code, the date and a count. A key is an
// optional identifier that a client chooses when it opens a case. It is not the same as a [store.Key], which is a
// district and a case id.
//
// A case stays in the log of the district that opened it, even after that district is merged into another. A log is
// named by its district's id. A lineage is a district together with the districts that were merged into it.
package lookup
