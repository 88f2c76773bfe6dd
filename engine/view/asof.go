package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// AsOf states what a response is based on: a time, and the positions up to which the district logs were read.
type AsOf struct {
	At        time.Time        `json:"at"`        // the time that the response describes
	Positions map[string]int64 `json:"positions"` // the last position read in each district's log, by district id
	// ForAudit reports whether the database is an audit copy, which lacks personal values, reasons and attachments.
	ForAudit bool `json:"for_audit,omitempty"`
	// UntrustedClock is set while the system clock is not trusted. At is then no later than the last trusted time,
	// and no command is accepted.
	UntrustedClock *UntrustedClock `json:"untrusted_clock,omitempty"`
	// Missing are the districts that the response covers or mentions, but that could not be read.
	Missing Missing `json:"missing,omitempty"`
	// Damaged are the cases that the response leaves out because their journals are damaged. They may or may not match
	// the query.
	Damaged []DamagedCase `json:"damaged,omitempty"`
	// Unsettled is the error of the cases that could not be brought up to At, or nil. The document shows them as they
	// were written, except those in Damaged.
	Unsettled error `json:"-"`

	// Zone is the local time in which the text shows times.
	Zone calendar.Zone `json:"-"`
}

// DamagedCase is a case whose journal cannot be read. It refuses all commands until it is restored from a backup, and an
// audit names the damaged entry.
type DamagedCase struct {
	District string `json:"district"` // the id of the district whose log has the case
	// Number is omitted for a confidential case, and whenever the caller may not learn which case it is.
	Number string `json:"number,omitempty"`
}
