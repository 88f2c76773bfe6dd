// Package kv reads and writes the small key-value items that the engine keeps beside its journals,
// such as display names, scheduled district files and sessions. Unlike a journal entry, an item is
// not hashed, and it can be replaced or erased.
//
// Every item belongs to a district and to a [Table], and has a name that is unique there. The file
// tables.go declares all tables. Each declaration states two rules, and neither has a default:
//
//   - [Copy] says which copies of a store contain the table's items. [ReadSnapshot] follows it.
//   - [ErasureRule] says whose personal data the items hold. [EraseOfficer] and [EraseCase] follow it.
//
// To store something new, declare a table there, and use [Table.Put], [Get], [All] and [Table.Delete].
// They encode values as JSON. To change several items of a district atomically, use [Write].
// Give the table a class in stored.txt of package replay, which says whether an audit must check it.
//
// Functions return the errors of package store. A value that cannot be decoded is a *store.CorruptError.
package kv
