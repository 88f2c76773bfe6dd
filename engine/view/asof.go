package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// AsOf states the basis of a document: an instant, and the positions up to which the district
// logs were read.
type AsOf struct {
	At        time.Time        `json:"at"`        // the instant that the document describes
	Positions map[string]int64 `json:"positions"` // the last position read in each district's log, by district id
	// ForAudit reports whether the database is an audit copy, which lacks personal values, reasons
	// and papers.
	ForAudit bool `json:"for_audit,omitempty"`
	// Hold is set while the machine's clock is not believed. At is then no later than its trusted
	// instant, and no command is accepted.
	Hold *ClockHold `json:"clock_hold,omitempty"`
	// Missing are the districts that the document covers or mentions, but that could not be read.
	Missing Missing `json:"missing,omitempty"`
	// Unsettled is the error of the cases that could not be brought up to At, or nil. The
	// document shows them as they were written.
	Unsettled error `json:"-"`

	// Zone is the local time in which the text shows instants.
	Zone calendar.Zone `json:"-"`
}
