package view

import (
	"cmp"
	"strings"
	"time"
)

// Correction describes a correction, in each of its entries and while it waits for a head.
type Correction struct {
	Event   string `json:"event"`             // the event that asked for it, such as "correction.void"
	Title   string `json:"title"`             // the title of that event, in the reader's language
	Request int64  `json:"request,omitempty"` // the sequence number of the request; omitted if none was needed
	AskedBy Person `json:"asked_by"`          // who asked for it
	// Alone reports whether the most senior head made the correction, with nobody above to confirm it.
	Alone bool `json:"alone,omitempty"`
	// Stated is the past time that the requester states; omitted if there is none.
	Stated *time.Time `json:"stated,omitempty"`
	// DuplicateOf is the number of the case that a voided case duplicates.
	DuplicateOf string        `json:"duplicate_of,omitempty"`
	Changes     []ValueChange `json:"changes,omitempty"` // the values, documents and extensions that it replaces
}

// Person is an officer.
type Person struct {
	ID   string `json:"id"`   // the id of the officer
	Name string `json:"name"` // their name, or the id if it is unknown
}

// ValueChange is a value, a document or an extension that a correction replaces.
type ValueChange struct {
	Name       string `json:"name"`                  // the name of the field, document or time limit
	Title      string `json:"title"`                 // its label, in the reader's language
	IsDocument bool   `json:"is_document,omitempty"` // whether it is a document
	// Old is the value before, formatted for display. It is omitted for a document, and for a personal value that was
	// erased or that the caller may not read.
	Old string `json:"old,omitempty"`
	New string `json:"new,omitempty"` // the value after the correction, in the same form
}

// String returns the title with the old and the new value, as far as they are known.
func (v ValueChange) String() string {
	if v.Old == "" && v.New == "" {
		return v.Title
	}
	return v.Title + ": " + cmp.Or(v.Old, "…") + " → " + cmp.Or(v.New, "…")
}

// PendingCorrection is a correction that waits for a head. It has changed nothing yet.
type PendingCorrection struct {
	Correction
	At         time.Time `json:"at"`               // when it was asked for
	Reason     string    `json:"reason,omitempty"` // why, if the caller may read it
	Confirmers []Person  `json:"confirmers"`       // the heads who may confirm the correction now, the nearest first
	Message    string    `json:"message"`          // the request in a sentence, in the reader's language
}

// Preview says what a correction or a ruling would do if it took effect now.
type Preview struct {
	// Dues are the time limits whose due date it would move. It is empty if all stay, or the case ends.
	Dues []MovedDue `json:"dues"`
	Ends bool       `json:"ends"` // whether it would end the case
	// Reprint reports whether the receipt that the applicant holds would no longer be right.
	Reprint bool `json:"reprint"`
	// Confirmers are the heads who may confirm the correction. It is empty if no confirmation is needed.
	Confirmers []Person `json:"confirmers"`
	// Alone reports whether the caller, as the most senior head, would act without confirmation and be recorded as
	// doing so.
	Alone bool `json:"alone"`
	// Effects describes the effects in the reader's language, one line for each subject.
	Effects []Effect `json:"effects"`
}

// MovedDue is a due date that a correction would move.
type MovedDue struct {
	Timer string     `json:"timer"` // the name of the timer, or "visit" for the limit of the step
	Old   *time.Time `json:"old"`   // the due date in force; null if there is none
	New   *time.Time `json:"new"`   // the due date after the correction; null if there would be none
}

// Effect is one line of the preview of a correction.
type Effect struct {
	Title string `json:"title"` // the subject of the line, such as a time limit
	Text  string `json:"text"`  // how the correction affects that subject

	// The parts of Text, for a reader that sets them apart: "Old → Outcome; Aside". Old and Aside may be empty.
	Old, Outcome, Aside string `json:"-"`
}

// String returns the effects, one in each line.
func (v *Preview) String() string {
	var b strings.Builder
	for _, e := range v.Effects {
		b.WriteString(e.Title + ": " + e.Text + "\n")
	}
	return b.String()
}
