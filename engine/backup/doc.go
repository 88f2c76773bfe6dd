// Package backup backs up and restores an engine's database. The backup, restore and recover commands of motcua call
// it, as can programs that embed the engine. A backup is an ordinary [store.Store] of any kind, so the same functions
// also move data between SQLite and PostgreSQL, and relocate a district from one database to another.
//
//   - [Write] makes a consistent copy while the engine keeps running, and [Verify] reads the copy back.
//   - [Restore] copies a backup into the store of an engine.
//   - [BeginEpoch] records that a database was rolled back by other means, such as a disk snapshot.
//   - [IsOwn] tells an engine's own backups from those of other databases.
//
// A backup covers either the whole store, or one district together with the districts that were merged into it. An
// audit copy is a backup without personal data, attachments and secrets. It can be audited, but not restored.
//
// The functions take an engine instead of a client, and check no rights. They are for the operator, and must not be
// offered to other users.
//
// The API of this package may change in any release.
//
// # Epochs
//
// A restored database lacks whatever was done after the backup, although applicants and other programs may have seen
// that work. The engine therefore begins a new epoch, or generation, in the history of each district. In a new epoch,
//
//   - case numbers issued during the rest of the first day carry a random mark, so that no number is issued twice;
//   - [engine.Client.Feed] rejects a position in the history that was lost;
//   - the lost period is reported in the district's description and history, in audits, and to Config.Log;
//   - earlier sessions and invitations are invalid;
//   - the district is quarantined until Approve of package admin is called.
//
// A quarantined district sends no notifications or webhooks, calls no handler of [engine.Engine.On] or
// [engine.Engine.Work], and accepts no API tokens. A backup that is opened for a test therefore contacts nobody.
// Commands and timers work as usual, and their entries are delivered after the approval. The confidential cases from
// before the loss, however, are hidden from the pages, the HTTP API and applicants with a receipt.
//
// Nor does a quarantined district delete a file that the original database or a backup may need. An erasure makes such
// a file unreachable, and the approval deletes it. The approval revokes the old tokens and suspends the old webhooks,
// except those that it names.
//
// The engine begins an epoch by itself
//
//   - before it first writes to a backup, to an SQLite file that was copied beside its original, or to a copy of a
//     PostgreSQL database;
//   - when a district's log or configuration log is shorter than the engine has seen it before;
//   - after every promotion of a standby server.
//
// A promotion does not end sessions and invitations or quarantine the district, unless a running engine has seen data
// that the standby lacks.
package backup
