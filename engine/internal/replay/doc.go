// Package replay runs recorded histories through the engine's rules again. It only reads,
// and does no I/O of its own: the caller supplies the rows.
//
// [Audit] decides every entry of a store again, from its journals and registers alone, and
// reports the first difference.
package replay
