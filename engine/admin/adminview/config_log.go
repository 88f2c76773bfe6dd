package adminview

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
)

// ConfigLogHistory lists the changes to the register of a district.
type ConfigLogHistory struct {
	District string            `json:"district"` // the id of the district
	Title    string            `json:"title"`    // its name, in the reader's language
	Changes  []ConfigLogChange `json:"changes"`  // every record of its register, the oldest first
	// Plans are the scheduled changes, the earliest first. It is omitted if there are none.
	Plans []Plan `json:"plans,omitempty"`

	Zone calendar.Zone `json:"-"`
}

// Plan is a scheduled change of a district.
type Plan struct {
	ID      string        `json:"id,omitempty"`      // names it, so that it can be cancelled; omitted for an adoption
	On      calendar.Date `json:"on"`                // the date on which it is recorded
	By      string        `json:"by"`                // the id of the officer who planned it, or "command line"
	ByName  string        `json:"by_name,omitempty"` // that officer's name; omitted if unknown
	Changes []string      `json:"changes"`           // what it changed when it was planned, in sentences
}

// Author returns who made the change, in words.
func (ch ConfigLogChange) Author(lang i18n.Lang) string { return author(ch.By, ch.ByName, lang) }

// Author returns who planned the change, in words.
func (p Plan) Author(lang i18n.Lang) string { return author(p.By, p.ByName, lang) }

func author(by, name string, lang i18n.Lang) string {
	if by == configlog.CommandLine {
		return i18n.T("command line").In(lang)
	}
	return cmp.Or(name, by)
}

// ConfigLogChange is one record of a register.
type ConfigLogChange struct {
	Position int64     `json:"position"`          // its position in the register, from 1 without gaps
	At       time.Time `json:"at"`                // when it was recorded
	By       string    `json:"by"`                // the id of the officer who made the change, or "command line"
	ByName   string    `json:"by_name,omitempty"` // that officer's name; omitted if unknown
	Kind     string    `json:"kind"`              // what kind of thing changed
	Key      string    `json:"key"`               // which one, such as the id of a unit or the version of a calendar
	// Before is the earlier value, or null if there was none. Its shape depends on Kind; of a
	// calendar or a set of indicators only the version is given.
	Before json.RawMessage `json:"before"`
	// After is the new value, in the same shape, or null if the thing was removed.
	After json.RawMessage `json:"after"`
	// Message describes the change in a sentence.
	Message string `json:"message"`
	// Lines say the same for a clerk: in short phrases, and without what goes without saying. There may be none.
	Lines []string `json:"-"`
}
