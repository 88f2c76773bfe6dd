// Package replay detects tampering with stored cases by running their journals through the engine's rules again. It
// implements the checks behind the public package audit, which calls it. It changes nothing, and does no I/O of its
// own: the caller supplies the data through a [Source].
//
// [Audit] recomputes every entry of a store from its journals and configuration logs, and reports the first
// discrepancy. It also compares the store with the checkpoints (signed hashes of the logs) that an auditor has saved.
// [AuditCase] audits a single case, and [Verify] checks an exported proof of one case.
//
// The guide for auditors is cmd/motcua/docs/audit.md.
package replay
