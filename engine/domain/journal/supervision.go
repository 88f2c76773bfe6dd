package journal

import "time"

// Ruling is a unit head's decision about who is to blame for a period of delay in a case. The head either blames a
// unit, or excuses the delay because it had an objective cause, as Decree 335/2025/NĐ-CP allows. A ruling changes
// neither a due date nor the assignee.
type Ruling struct {
	// From and To give the period [From, To).
	From, To time.Time
	// HeldBy, if set, limits the ruling to the time in which that officer had the case.
	HeldBy string
	// Charge is the id of the unit that is blamed. If it is "", the delay is excused.
	Charge string
	// Revokes is set to revoke an earlier ruling, and is the sequence number of its entry. The other fields are then
	// zero.
	Revokes int64
}

// HasTerms reports whether any field of r other than Revokes is set. A ruling that revokes another ruling must not set
// those fields.
func (r *Ruling) HasTerms() bool {
	return !r.From.IsZero() || !r.To.IsZero() || r.HeldBy != "" || r.Charge != ""
}

// Question identifies a finding that the people concerned are asked to explain. Indicator names the rule that detected
// the pattern. Evidence holds the sequence numbers of the entries that show it.
type Question struct {
	Indicator string
	Evidence  []int64
	// Parties lists the units that may answer, each with its officer if the officer is known.
	Parties []Assignee
}

// Reader is an officer who may read a confidential case. Access lasts while Officer has Role in Unit, or in a unit that
// has replaced Unit.
type Reader struct{ Officer, Role, Unit string }
