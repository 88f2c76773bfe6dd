package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Option is a command that can be tried now.
type Option struct {
	// Event is the event to name in the command.
	Event string `json:"event"`
	// Title is what the action is called, in the reader's language.
	Title string `json:"title"`
	// Builtin reports whether it is a command that every case has, such as "claim", and not a move of the procedure.
	Builtin bool `json:"builtin"`
	// By lists who may do it: roles of the procedure, or "holder", "applicant", "parent", "program", "head" (of
	// the holding unit), "officer" (any of the procedure), "maker" (of the last move), "receiver"
	// (the unit that received the case), "leader" (a head of or above a unit that held it), "reader" (of a
	// confidential case or, if all are gone or on leave, an auditor) or "respondent" (whom a finding concerns, or who
	// was asked to explain).
	By []string `json:"by"`
	// ByTitles describes each element of By in words.
	ByTitles []string `json:"by_titles"`
	// For is whom the caller would act for: an officer's id or "applicant". It is null if they would
	// act for themselves.
	For *string `json:"for"`
	// Form describes its input, given the values filled in so far.
	Form Form `json:"form"`
	// Possible reports whether the caller can do it, once all required fields are given.
	Possible bool `json:"possible"`
	// Refusal says why it is not possible. It is null if it is.
	Refusal *RefusalDetail `json:"refusal"`
	// Preview says what a correction would do. It is given once nothing but the reason is missing,
	// for the confirmation of one that is pending, and for declining an earlier receipt. For a ruling, it is given once
	// the form is complete.
	Preview *Preview `json:"preview,omitempty"`

	// Onward reports that it leads towards the result: it does not send the case back, ask for missing documents, or set
	// out to end the case without a result. Once a refusal is proposed, it leads towards that. The first such option is
	// the usual one.
	Onward bool `json:"onward"`
	// Ends are the titles of the final states without a result to which it leads. It is omitted
	// if the case may stay open or get a result.
	Ends []string `json:"ends,omitempty"`
	// Reason is the reason with which a refusal was proposed, if this move issues that refusal. It is omitted
	// otherwise, and unless the response has the case's reasons. Once it is signed, the slip and the applicant get this
	// reason, whichever one the clerk enters.
	Reason string `json:"proposed_reason,omitempty"`
	// AskedBefore is the entry that first asked for missing documents, if this move would ask again, and otherwise
	// omitted. The national portal counts a second request as late.
	AskedBefore int64 `json:"asked_before,omitempty"`
	// IsSpent reports that nobody can make the move any more. It is listed to say why.
	IsSpent bool `json:"spent,omitempty"`
	// IsApology reports that the move issues an apology with a new date.
	IsApology bool `json:"apology,omitempty"`
}

// Options lists the commands for a case, or for opening one.
type Options struct {
	Options []Option `json:"options"`          // the moves that lead onward first, built-in commands last
	ETag    string   `json:"etag,omitempty"`   // names the state of the case that has these options; omitted for an opening
	Caveat  string   `json:"caveat,omitempty"` // the case's doubt, as in the case itself; omitted if there is none
	AsOf    AsOf     `json:"as_of"`            // the time and the log positions that the response reflects

	// Case is the id of the case, or "" for an opening.
	Case string `json:"-"`
	// Version is the version of the procedure that the case has, or would get.
	Version int `json:"-"`
	// ResultDue is the due date that the receipt of an opening would show if the case were accepted now. It is nil if
	// there is none, if it depends on a value that is not filled in yet, or if the case was received earlier.
	ResultDue *time.Time `json:"-"`
	// IsEnded reports that the case has ended, so that only corrections and answers are left.
	IsEnded bool `json:"-"`
	// Zone is the district's local time, in which the text shows times.
	Zone calendar.Zone `json:"-"`
}
