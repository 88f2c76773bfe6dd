package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// InspectionQuery asks for the cases with one kind of finding, or for those that looped between two units.
type InspectionQuery struct {
	// Finding is the id or title of an indicator that looks at single cases, such as "ping-pong".
	Finding string
	// Between are two units, by id or name. A case went round if one got it back from the other.
	Between [2]string
	// From, To and Designed are as in [ReportQuery].
	From, To string
	Designed bool
}

// Inspection lists the cases that an inspector has asked for.
type Inspection struct {
	District string          `json:"district"` // the id of the district
	Title    string          `json:"title"`    // what was looked for, in the reader's language
	From     *time.Time      `json:"from"`     // the start of the period; null if it is from the beginning
	To       time.Time       `json:"to"`       // the end of the period
	Cases    []InspectedCase `json:"cases"`    // by number; a case with several such findings comes once for each
	Offset   calendar.Offset `json:"offset"`   // the offset of local time from UTC at the end of the period, such as "+07:00"
	Zone     calendar.Zone   `json:"zone"`     // the district's time zone, such as "Europe/London", or its fixed offset
	AsOf     AsOf            `json:"as_of"`    // the time and the log positions that the response reflects
}

// InspectedCase is a case with what was found in it.
type InspectedCase struct {
	CaseRef
	From    time.Time `json:"from"`                   // when it began
	To      time.Time `json:"to"`                     // when it ended, or the end of the period
	Count   int       `json:"count"`                  // how often it happened; 0 if the indicator does not count
	Unit    string    `json:"unit_title,omitempty"`   // the name of the first unit that the finding names
	Officer string    `json:"officer_name,omitempty"` // the name of its officer, if the finding names one
	Entries []int64   `json:"entries"`                // the sequence numbers of the entries that prove it
	Message string    `json:"message"`                // what was found, in a sentence
}

// Heading says what was looked for, in which period, and how many rows there are.
func (d Inspection) Heading() i18n.Text {
	period := i18n.T("until %s", FormatTime(d.To, d.Zone))
	if d.From != nil {
		period = i18n.T("from %s %v", FormatTime(*d.From, d.Zone), period)
	}
	return i18n.T("%s: %d found, %v", d.Title, len(d.Cases), period)
}
