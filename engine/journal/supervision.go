package journal

import "time"

// Ruling is a head's decision about whose time a past period of a case was. It confirms an objective cause of delay, as
// Decree 335/2025/NĐ-CP allows, or charges the period to a unit. It changes no due date and no holder.
type Ruling struct {
	// From and To bound the period [From, To).
	From, To time.Time
	// HeldBy, if set, selects only the time for which that officer held the case.
	HeldBy string
	// Charge is the id of the unit that gets the time. If it is "", the time is excused.
	Charge string
	// Revokes is the sequence number of the ruling that this one revokes. The other fields are then zero.
	Revokes int64
}

// HasTerms reports whether a ruling has anything but Revokes.
func (r *Ruling) HasTerms() bool {
	return !r.From.IsZero() || !r.To.IsZero() || r.HeldBy != "" || r.Charge != ""
}

// Question asks the people whom a finding concerns to explain it. Cites holds the sequence numbers
// of the entries that prove it.
type Question struct {
	Indicator string
	Evidence  []int64
	// Parties are the units that may answer, with the officer if one is known.
	Parties []Assignee
}

// Reader is an officer who may read a confidential case while they keep a role in a unit or in its successor.
type Reader struct{ Officer, Role, Unit string }
