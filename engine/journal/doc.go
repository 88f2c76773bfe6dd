// Package journal defines the events that are stored for a case, and their canonical bytes.
//
// An [Entry] is one event, and its [Kind] says which fields are set. [EncodeEntry] writes the bytes that are stored and
// hashed, and [DecodeEntry] reads them. JSON is only a rendering of an entry, and is never hashed.
//
// Apart from the values of its codes, the API of this package may change in any release.
package journal
