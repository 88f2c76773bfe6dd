package admin

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// Forecast says which version of a procedure new cases get in some districts after a configuration change, today and on
// every later date. It compares each version with the one that would otherwise run there on the same date.
//
// For example, version 1 is in force and version 2 is scheduled for 1 July. If version 3 is adopted for 1 July too, the
// forecast has two periods: version 1 as before, and from 1 July version 3 instead of version 2.
type Forecast struct {
	Procedure string   `json:"procedure"` // the name of the procedure
	Title     string   `json:"title"`     // its title, in the reader's language
	Districts []string `json:"districts"` // the ids of the districts that share this forecast, sorted
	// DistrictTitles holds the display names of Districts, in the same order.
	DistrictTitles []string `json:"-"`
	// Periods lists the periods in order. The first begins now, and each lasts until the next begins.
	Periods []ForecastPeriod `json:"periods"`
	// Zone determines the date format when the response is formatted as text.
	Zone calendar.Zone `json:"-"`
}

// ForecastPeriod compares what new cases get during one period, with and without a configuration change. The change
// makes no difference in the period if both sides have the same version.
type ForecastPeriod struct {
	From      calendar.Date `json:"from,omitzero"` // the first day of the period; omitted if the period begins now
	Terms     Terms         `json:"terms"`         // what new cases get after the change
	Otherwise Terms         `json:"otherwise"`     // what they would get without the change
	// PassedLegalDate is the date on which the period's version took legal effect, if the version is adopted only after
	// that date. Applications that were received in between keep an earlier version, unless they are migrated.
	PassedLegalDate calendar.Date `json:"passed_legal_date,omitzero"`
	// ReceivedSince counts those applications that are still open, by their version. It omits confidential cases.
	ReceivedSince map[int]int `json:"received_since,omitempty"`
}

// Terms holds what one version of a procedure means for an applicant: the fee and the legal time limits.
type Terms struct {
	Version int    `json:"version"`       // the version; 0 if the procedure is not in force
	Fee     string `json:"fee,omitempty"` // the fee, in the reader's language; omitted if none is declared
	// Limits lists the timers that set a due date for the case. It omits the time limits of single steps.
	Limits []view.ProcedureTimer `json:"limits,omitempty"`
	// Procedure is the whole version, for a closer comparison. It is nil if Version is 0.
	Procedure *view.Procedure `json:"-"`
}
