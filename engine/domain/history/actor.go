package history

import "cmp"

// ActorOf returns the officer who answers for the action in e, and that officer's unit. This is whoever made the entry
// or requested the correction, even if the case was assigned to somebody else.
//
// If no officer of this district acted, officer is "" and unit is the one to which the case was assigned.
func (h *History) ActorOf(e *Entry) (unit, officer string) {
	officer = e.Actor
	onBehalfOf := e.For
	at := e.At
	if correction := e.Correction; correction != nil {
		officer = correction.By
		onBehalfOf = correction.For
		// The officer may have changed units before a head confirmed the correction.
		at = h.Entries[cmp.Or(correction.Request, e.Seq)-1].At
	}

	// An officer who acts for a colleague counts as a member of the colleague's unit. A case has no assignee before it
	// is opened or after it has ended, so fall back on the unit to which e assigns the case.
	holdingUnit := cmp.Or(e.Before.Assignee.Unit, e.Assignee.Unit)
	unit = cmp.Or(
		h.UnitOfOfficer(onBehalfOf, at, holdingUnit),
		h.UnitOfOfficer(officer, at, holdingUnit),
	)
	if unit == "" { // the actor is, for example, the applicant, the engine or another district's officer
		return holdingUnit, ""
	}
	return unit, officer
}
