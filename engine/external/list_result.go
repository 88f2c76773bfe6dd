package external

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// ExternalLists counts the external cases of a district.
type ExternalLists struct {
	District string             `json:"district"` // the id of the district
	Title    string             `json:"title"`    // its name, in the reader's language
	Systems  []view.SystemCount `json:"systems"`  // the counts of each official system, sorted by name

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
	cases := i18n.T("%d {case|cases}", l.ExternalCases)
	return i18n.T("%s: the list of %s, %s%s.", l.File, view.FormatDate(l.Day), cases, effect)
}

// UnmatchedName is a name in the latest list that matches no officer, or several.
type UnmatchedName struct {
	Name     string   `json:"name"`               // in the list's words
	Unit     string   `json:"unit"`               // a unit that the list gives with it; may be empty
	Open     int      `json:"open"`               // the number of open external cases that it holds
	ListedAs string   `json:"listed_as"`          // the value of an officer's listed_as that gives them these external cases
	Officers []string `json:"officers,omitempty"` // the ids of the officers whom it matches, if there are several
}

// StoredList is a list of an official system as it was loaded, without applicants.
type StoredList struct {
	District string            `json:"district"` // the id of the district that loaded it
	System   string            `json:"system"`   // the system that exported it
	Digest   string            `json:"digest"`   // its SHA-256 in hex, as the district's register records it
	List     externallist.List `json:"list"`     // its date, its file's name and its rows
}

// shortDigest is how many hex digits of a list's digest are shown, and are enough to name it.
const shortDigest = 12
