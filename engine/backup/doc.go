// Package backup copies an engine's store into another store, and restores such a copy. A backup is an ordinary
// [store.Store] of any kind, so the same functions also move data between SQLite and PostgreSQL, and transfer a
// district from one database to another.
//
//   - [Write] makes a consistent copy while the engine keeps running, and [Verify] reads the copy back.
//   - [Restore] copies a backup into the store of an engine.
//   - [BeginEpoch] records that a database was rolled back by other means, such as a disk snapshot.
//   - [IsOwn] tells an engine's own backups from those of other databases.
//
// A copy covers the whole store, or one lineage: a district together with the predecessors that it continues. An audit
// copy leaves out personal values, attachments and secrets. It can be audited, but not restored.
//
// The functions take an engine instead of a client, and check no right. They are for the operator, and must not be
// offered to other users.
//
// The API of this package may change in any release.
//
// # Epochs
//
// A restored database lacks whatever was done after the backup, although applicants and other programs may have seen
// that work. The engine therefore begins a new epoch, or generation, in the history of each district. In a new epoch,
//
//   - the remaining case numbers of the first day carry a random mark, so that no number is issued twice;
//   - [engine.Client.Feed] rejects a position that was lost;
//   - the district's description and history, the audit and Config.Log name the lost time;
//   - earlier sessions and invitations have ended;
//   - the district is quarantined until Approve of package admin is called. It sends no notification or webhook,
//     calls no handler of [engine.Engine.On] or [engine.Engine.Work], and accepts no token. A copy that is opened
//     for a test therefore contacts nobody. Commands and timers work as usual, and the held entries are delivered
//     after the approval.
//
// The engine begins an epoch by itself before it first writes to a backup or to a copy of a PostgreSQL database, after
// every promotion of a standby, and when a log or register is shorter than the engine has seen it. The last two points
// do not apply to a promotion, unless a running engine has seen something that the standby lacks.
package backup
