// Package audit checks that the history in a store is intact, and produces evidence that others can verify. It is used
// by auditors' tools, and by servers that offer audits. It never changes any history.
//
// The API of this package may change in any release.
//
// # Audits
//
// An audit replays journals: it re-executes every entry under the rules of its procedure, recomputes the hash chains
// and the stored state of each case, and reports the first discrepancy. A discrepancy is part of the result, not an
// error.
//
//   - [Client.Audit] audits one case or one district while the engine is in use. [For] returns a [Client].
//   - [Client.Request] queues an audit of a district, which the [Plugin] runs in the background. [Client.Latest]
//     returns the progress, and then the result.
//   - [Replay] audits a whole store, such as a backup, and needs no engine.
//   - [Client.Journal] returns the entries of a case exactly as they were hashed.
//
// # Checkpoints
//
// A replay shows only that a store is consistent. Whoever controls the database could rewrite the history and compute
// new hashes. Checkpoints make this detectable. A checkpoint is a signed hash of a district's log of entries and of its
// configuration log. A witness, who is independent of the server's operator, fetches checkpoints regularly and saves
// them in a [checkpoint.Archive]. Package checkpoint defines their format.
//
//   - A [Checkpointer] produces checkpoints.
//   - [Replay] compares a store with the witness's checkpoints if [Options.Checkpoints] is set.
//
// # Proofs
//
// A proof is a JSON file which shows that a checkpoint covers the journal of one case. It discloses no other case, and
// includes personal values only on request. [Client.Prove] produces a proof, and [VerifyProof] checks a proof without
// access to the store.
//
// # Errors
//
// Each method of Client documents the right that it needs, and [auth.Rights] shows who has that right. In addition to
// the errors that it lists, a method returns [errs.ErrUnauthenticated] if the caller is not known, [errs.ErrDenied] if
// the caller lacks the right, and [errs.ErrUnavailable] if the store cannot be reached.
package audit
