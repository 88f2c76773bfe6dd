package view

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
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

// ExternalLists counts the external cases of a district.
type ExternalLists struct {
	District string        `json:"district"` // the id of the district
	Title    string        `json:"title"`    // its name, in the reader's language
	Systems  []SystemCount `json:"systems"`  // the counts of each official system, sorted by name

	// Lists are the lists that were given, sorted by system, day and file.
	Lists []CheckedList `json:"lists,omitempty"`
	// Unmatched are the holders of open external cases who match no single officer, sorted by name.
	Unmatched []UnmatchedName `json:"unmatched,omitempty"`
}

// ListEffect is what storing a list does.
type ListEffect string

// The effects of a list.
const (
	ListAdded     ListEffect = "added"     // it is of the latest day
	ListEarlier   ListEffect = "earlier"   // a later list is stored, so it only adds to the history
	ListReplaces  ListEffect = "replaces"  // it takes the place of the list with its day and file name
	ListUnchanged ListEffect = "unchanged" // a list of its day has the same rows
)

// CheckedList is a list that was compared with the stored ones.
type CheckedList struct {
	File          string        `json:"file"`           // the name of its file
	Day           calendar.Date `json:"day"`            // the date on which it was exported
	System        string        `json:"system"`         // the system that exported it
	ExternalCases int           `json:"external_cases"` // the number of its rows
	Effect        ListEffect    `json:"effect"`         // the effect of storing the list

	// Warnings say why storing it may be a mistake, and what to do.
	Warnings []string `json:"warnings,omitempty"`
}

// Message says in one sentence what the list is and does.
func (l CheckedList) Message() i18n.Text {
	effect := map[ListEffect]i18n.Text{
		ListEarlier:   i18n.T("; there is a later list, so it only adds to the history"),
		ListReplaces:  i18n.T("; it replaces that day's file of the same name"),
		ListUnchanged: i18n.T("; it was loaded before, and has nothing new"),
	}[l.Effect]
	return i18n.T("%s: the list of %s, %s%s.", l.File, FormatDate(l.Day), i18n.T("%d {case|cases}", l.ExternalCases), effect)
}

// UnmatchedName is a name in the latest list that matches no officer, or several.
type UnmatchedName struct {
	Name     string   `json:"name"`               // in the list's words
	Unit     string   `json:"unit"`               // a unit that the list gives with it; may be empty
	Open     int      `json:"open"`               // the number of open external cases that it holds
	ListedAs string   `json:"listed_as"`          // the value of an officer's listed_as that gives them these external cases
	Officers []string `json:"officers,omitempty"` // the ids of the officers whom it matches, if there are several
}
