// Package replay runs recorded histories through the engine's rules again. It only reads,
// and does no I/O of its own: the caller supplies the rows.
//
// [Audit] decides every entry of a store again, from its journals and registers alone, compares the
// store with a witness's seals, and reports the first difference. [Verify] checks the proof of
// one case. cmd/motcua/docs/audit.md is the guide for an auditor.
package replay
