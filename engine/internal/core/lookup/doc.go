// Package lookup finds what a caller has named: a case by its id, number or key, and a district, unit, officer,
// procedure or state by its id or its name.
//
// It finds only what the caller may see. A case that is hidden from them gives the same error as one that does not
// exist, and no suggestion names it.
package lookup
