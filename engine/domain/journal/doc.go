// Package journal defines the entries of a case's journal, and the bytes in which they are stored. Package decider
// creates entries, package casefile applies them to compute a case's state, and audits and reports read them. A program
// that embeds the engine normally sees entries through package view instead.
//
// An [Entry] records one event, and its [Kind] says which fields are set. [EncodeEntry] returns the bytes that are
// stored and hashed, and [DecodeEntry] parses them. JSON is only used to display an entry, and is never hashed.
//
// The string values of the constants, such as those of [Kind], are stable. The rest of this package's API may change in
// any release.
package journal
