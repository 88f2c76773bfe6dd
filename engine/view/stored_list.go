package view

import "github.com/motcua/motcua/engine/externallist"

// ShortDigest is how many hex digits of a list's digest are shown, and are enough to name it.
const ShortDigest = 12

// StoredList is a list of an official system as it was loaded, without applicants.
type StoredList struct {
	District string            `json:"district"` // the id of the district that loaded it
	System   string            `json:"system"`   // the system that exported it
	Digest   string            `json:"digest"`   // its SHA-256 in hex, as the district's register records it
	List     externallist.List `json:"list"`     // its date, its file's name and its rows
}
