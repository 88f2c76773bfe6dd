// Package audit checks that the history in a store is intact, and proves it to others. It changes no history.
//
// The API of this package may change in any release.
//
// # Audits
//
// An audit replays journals: it re-executes every entry under the rules of its procedure, recomputes the hash chains
// and the stored state of each case, and names the first discrepancy. A discrepancy is part of the response, not an
// error.
//
//   - [Client.Audit] audits one case or one district for a caller, while the engine is in use. [For] returns the
//     [Client].
//   - [Client.Request] has a district audited in the background, which needs the [Plugin]. [Client.Latest] returns the
//     progress, and then the result.
//   - [Replay] audits a whole store, such as a backup, and needs no engine.
//   - [Client.Journal] yields the entries of a case as they were hashed.
//
// # Seals
//
// A replay shows only that a store agrees with itself. Whoever controls the database could rewrite the history together
// with its hashes. A seal prevents that from going unnoticed: it is a signed checkpoint of a district's log and
// register (its configuration history). A witness, who is independent of the operator, fetches seals regularly and
// keeps them in a [seal.Archive]. Package seal defines their format.
//
//   - A [Sealer] makes seals.
//   - [Replay] compares a store with the seals of a witness, if its [Options] have them.
//
// # Proofs
//
// A proof is a JSON file that shows that the journal of one case is part of a sealed log. It discloses no other case,
// and only the personal values that were asked for. [Client.Prove] makes a proof, and [VerifyProof] checks it without a
// store.
//
// # Errors
//
// Each method of Client names the right that it needs; [auth.Rights] says who has it. Besides the errors that it
// lists, a method returns [errs.ErrUnauthenticated] if the caller is not known, [errs.ErrDenied] if the caller
// lacks the right, and [errs.ErrUnavailable] if the store cannot be reached.
package audit
