package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// AsOf describes how current and how complete the data in a response is.
type AsOf struct {
	At time.Time `json:"at"` // the time that the response describes
	// the last position read in each district's log of entries, by district id
	Positions map[string]int64 `json:"positions"`
	// ForAudit reports whether the database is a copy made for auditors, which has no personal values, reasons or
	// attachments.
	ForAudit bool `json:"for_audit,omitempty"`
	// UntrustedClock is set while the engine distrusts the system clock because it has jumped. At is then no later than
	// the last trusted time, and no command is accepted.
	UntrustedClock *UntrustedClock `json:"untrusted_clock,omitempty"`
	// Missing lists the districts that the response covers or mentions but that could not be read.
	Missing Missing `json:"missing,omitempty"`
	// Damaged lists the cases that were omitted because their journals are corrupt. It is not known whether they match
	// the query.
	Damaged []DamagedCase `json:"damaged,omitempty"`
	// Unsettled is non-nil if some cases could not be brought up to date. A query applies, in memory, any timers that
	// were due by At but have not fired yet. If that fails for a case, the response shows the case as last stored. The
	// error also covers the cases in Damaged, which are not shown.
	Unsettled error `json:"-"`

	// Zone is the time zone used when the response is formatted as text.
	Zone calendar.Zone `json:"-"`
}

// DamagedCase identifies a case whose journal is corrupt. All commands on the case fail until it is restored from a
// backup. An audit shows which entry is damaged.
type DamagedCase struct {
	District string `json:"district"` // the id of the district that stores the case
	// Number is the case number. It is omitted for a confidential case, and whenever the caller may not know which case
	// is damaged.
	Number string `json:"number,omitempty"`
}
