package view

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
)

// ExternalCase describes an external case: a case that only its own official system can move.
type ExternalCase struct {
	System string        `json:"system"` // the name of the official system
	Code   string        `json:"code"`   // the external case's code in that system
	Listed calendar.Date `json:"listed"` // the date of the latest list that includes it

	// Doubts are the doubts about its row in the latest list. An external case with a doubt is never overdue.
	Doubts []string `json:"doubts,omitempty"`
	// Origin says where an overdue external case became late, if that was not with its holder.
	Origin string `json:"origin,omitempty"`

	// Applicant is the applicant's name. It is omitted unless it was stored and the caller may read
	// it.
	Applicant string `json:"applicant,omitempty"`
	// Phone is the applicant's phone number. It is omitted unless it was stored and the caller may
	// read it.
	Phone string `json:"phone,omitempty"`
}

// The outcomes of external cases. Lists show no more than that.
const (
	OutcomeEnded    = "ended"    // its status says that it has ended
	OutcomeUnlisted = "unlisted" // it was open, and the latest list does not name it
)

// ListRow is an external case as one day's list shows it.
type ListRow struct {
	Day     calendar.Date       `json:"day"`     // the date of the list
	Unit    string              `json:"unit"`    // the holding unit, in the list's words; may be empty
	Officer string              `json:"officer"` // the officer, in the list's words; may be empty
	Status  string              `json:"status"`  // the status, in the list's words; may be empty
	Due     externallist.Moment `json:"due"`     // the due date that the list gives; empty if it gives none
}

// SystemCount counts the external cases of an official system.
type SystemCount struct {
	System  string        `json:"system"`  // the name of the official system
	Listed  calendar.Date `json:"listed"`  // the date of its latest list
	Cases   int           `json:"cases"`   // the number of external cases that its lists have named
	Open    int           `json:"open"`    // how many of them are in the latest list and have not ended
	Overdue int           `json:"overdue"` // how many of Open are past their due date
	Waiting int           `json:"waiting"` // how many of Open wait for the applicant

	// Doubts are the doubts about its latest list, and their consequences.
	Doubts []string `json:"doubts,omitempty"`
}
