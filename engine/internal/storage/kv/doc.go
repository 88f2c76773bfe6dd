// Package kv reads and writes the small key-value items that the engine stores outside its journals, such as officers'
// names, scheduled configuration changes and sign-in sessions. Any part of the engine that keeps such data uses this
// package. Unlike a journal entry, an item is not part of a hash chain, and can be replaced or erased.
//
// An item is identified by its district, its [Table] and its name. All tables are declared in tables.go, and each
// declaration must state two rules:
//
//   - [Copy] says which kinds of backup include the table's items. [ReadSnapshot] applies this rule.
//   - [ErasureRule] says whose personal data the items hold. [EraseOfficer] and [EraseCase] apply this rule.
//
// To store a new kind of data, declare a table in tables.go. Also classify the table in the file stored.txt of package
// replay, which says whether an audit must check it. Then use [Table.Put], [Get], [All] and [Table.Delete]; values are
// encoded as JSON. To change several items of a district atomically, use [Write].
//
// Functions return the errors of package store. A value that cannot be decoded gives a *store.CorruptError.
package kv
