package adminview

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
)

// ConfigLogHistory shows a district's configuration log: every recorded change to its staff, calendar, procedure
// versions and other settings. It also lists the changes that are scheduled for a later date.
type ConfigLogHistory struct {
	District string            `json:"district"` // the ID of the district
	Title    string            `json:"title"`    // the district's name, in the reader's language
	Changes  []ConfigLogChange `json:"changes"`  // every record in the log, oldest first
	// Plans lists the scheduled changes, earliest first. It is omitted if there are none.
	Plans []Plan `json:"plans,omitempty"`

	Zone calendar.Zone `json:"-"`
}

// Plan is a change to a district's configuration that is scheduled for a later date.
type Plan struct {
	// ID identifies the plan, so that it can be cancelled.
	ID string `json:"id"`
	// On is the date on which the change will be recorded in the district's configuration log.
	On calendar.Date `json:"on"`
	// By is the ID of the officer who scheduled the change, or "command line" if it was scheduled from there.
	By string `json:"by"`
	// ByName is the name of the officer who scheduled the change. It is omitted if unknown.
	ByName string `json:"by_name,omitempty"`
	// Changes describes in sentences what the plan changes, compared with the configuration when it was scheduled.
	Changes []string `json:"changes"`
}

// Author returns who made the change, for display: the officer's name, the officer's ID if the name is unknown, or
// "command line" translated into lang.
func (ch ConfigLogChange) Author(lang i18n.Lang) string { return author(ch.By, ch.ByName, lang) }

// Author returns who scheduled the change, for display: the officer's name, the officer's ID if the name is unknown, or
// "command line" translated into lang.
func (p Plan) Author(lang i18n.Lang) string { return author(p.By, p.ByName, lang) }

func author(by, name string, lang i18n.Lang) string {
	if by == configlog.CommandLine {
		return i18n.T("command line").In(lang)
	}
	return cmp.Or(name, by)
}

// ConfigLogChange is one record in a district's configuration log, such as a change to a unit or a new calendar.
type ConfigLogChange struct {
	Position int64     `json:"position"`          // its position in the log, from 1 without gaps
	At       time.Time `json:"at"`                // when it was recorded
	By       string    `json:"by"`                // the ID of the officer who made the change, or "command line"
	ByName   string    `json:"by_name,omitempty"` // that officer's name; omitted if unknown
	Kind     string    `json:"kind"`              // what kind of thing changed, such as "unit" or "calendar"
	Key      string    `json:"key"`               // which thing changed, such as a unit's ID or a calendar's version
	// Before is the value before the change, or null if the thing did not exist. Its shape depends on Kind. For a
	// calendar or an indicator set, only the version is given.
	Before json.RawMessage `json:"before"`
	// After is the value after the change, in the same shape as Before, or null if the thing was removed.
	After json.RawMessage `json:"after"`
	// Message describes the change in a sentence.
	Message string `json:"message"`
	// Lines describes the change more briefly than Message, for the administrator's history page. It is empty if the
	// change is not worth showing there.
	Lines []string `json:"-"`
}
