package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/procedure"
)

// allowsOtherDesk reports whether the by list includes an officer at the desk of another district. That desk may open
// a case. In a case opened that way, it may also issue the receipt and, while the case waits for the applicant, make
// the moves of this district's desk. It can send no built-in event.
//
// The officer's post, and which districts have merged with theirs, are in another register. The caller of Decide
// checks them, and a replay cannot.
func (d *env) allowsOtherDesk(by []string) bool {
	// Desks receive for each other only within a province, and only if the procedure allows it.
	if !d.m.IsReceivedAnywhere() || d.view.Province() == "" {
		return false
	}
	// The command is the opening. IsReceivedAnywhere has checked that its by list includes a role.
	if !d.c.Started() {
		return true
	}

	state := d.m.State(d.c.State)
	transition := state.Transition(d.cmd.Event)
	takenInBy, _ := d.c.TakenInBy()
	// A case that was not opened at another district's desk is closed to such desks. move is nil for a built-in event,
	// and for any other that the state does not declare.
	if takenInBy == "" || transition == nil {
		return false
	}

	// Many procedures issue the receipt with a move that follows the opening. At the counter the two are one act.
	completesReception := d.c.Visits == 1 && d.onlyReceives(transition)
	// Once the requested documents are supplied, the wait is over and the next move is the holder's work.
	awaitsApplicant := state.WaitsFor == procedure.WaitsForApplicant && !d.c.Supplied
	if !awaitsApplicant && !completesReception {
		return false
	}

	// The roles of the desk are those that may open a case. Open.By may also name the applicant or the parent, which
	// are not roles: a move that is theirs alone is closed to the other desk.
	return slices.ContainsFunc(by, func(role string) bool {
		// A move of the holder is open to the holder's role, unless the case is locked to one officer.
		if role == procedure.ByAssignee && !d.c.Assignee.IsLocked() {
			role = d.c.Assignee.Role
		}
		return d.m.Role(role) != nil && slices.Contains(d.m.Open.By, role)
	})
}

// onlyReceives reports whether a move issues the receipt and nothing else, and cannot end the case.
func (d *env) onlyReceives(transition *procedure.Transition) bool {
	if !slices.Equal(transition.Issues, []procedure.IssuedDocument{procedure.Receipt}) {
		return false
	}

	doesMore := func(branch procedure.Branch) bool {
		endsCase := branch.To != "" && d.m.State(branch.To).Final()
		return len(branch.Issues) > 0 || endsCase
	}
	return !slices.ContainsFunc(transition.Branches, doesMore)
}
