package journal

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// OriginalDue is the earliest due date that a matter was ever given under one deadline. It is not the date that an
// apology promises.
type OriginalDue struct {
	Timer string
	Due   time.Time
	// Postponements lead from Due to the last legal date without a gap.
	Postponements []Postponement
	// NextAttester, if set, vouches for the next legal date in place of whoever makes its entry.
	NextAttester Attester
}

// Postponement is a move of the legal date to a later one.
type Postponement struct {
	// Entry moved the date. It is the opening for a deduction that was made in an earlier case.
	Entry      int64
	To         time.Time
	AttestedBy Attester
	// WaitDue and WaitEnded are set if the entry ended a wait for a date.
	WaitDue, WaitEnded time.Time
}

// Attester is on whose word a deduction rests.
type Attester string

// The vouchers.
const (
	AttestedByApplicant     Attester = "applicant"      // in person, and not by the receipt's code, which the desk knows
	AttestedByOtherDistrict Attester = "other_district" // by its answer
	AttestedByProcedure     Attester = "procedure"      // for a wait that ended on its date, or a prompt transfer
	AttestedByOffice        Attester = "office"         // for everything else
)

// LegalDate returns the last legal date that the deadline had.
func (p *OriginalDue) LegalDate() time.Time {
	if n := len(p.Postponements); n > 0 {
		return p.Postponements[n-1].To
	}
	return p.Due
}

// MoveDate records a legal date. An earlier one gives back the time of the latest deductions.
func (p *OriginalDue) MoveDate(move Postponement) {
	p.Due = calendar.Earliest(p.Due, move.To)
	to := move.To
	for p.LegalDate().After(to) {
		last := len(p.Postponements) - 1
		move = p.Postponements[last]
		move.To = to
		p.Postponements = p.Postponements[:last]
	}

	if to.After(p.LegalDate()) {
		p.Postponements = append(p.Postponements, move)
	}
}

// GainsInPause reports whether an entry that leaves the deadline paused gives it more time, or ends one wait of
// several.
func (p *OriginalDue) GainsInPause(e *Entry) bool {
	endsWait := e.Kind == Moved || e.Kind == Resumed
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		addsDayOff := change.Kind == sla.Recompute && change.FirstDue.After(p.Due)
		switch {
		case change.Timer != p.Timer:
		case change.Kind == sla.Extend, change.Later, addsDayOff:
			return true
		case change.Kind == sla.Pause:
			endsWait = false
		}
	}
	return endsWait
}
