package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// allowsOtherDesk reports whether an officer at the front desk of another district may send the command. allowed lists
// the roles and other parties that the procedure allows to send it.
//
// Some procedures let an applicant apply at any district's desk in the province. An officer there may open the case,
// issue its receipt, and serve the applicant whenever the case waits for the applicant. Such an officer may never send
// a built-in command.
//
// The caller of Decide must check that the officer really works at the desk that opened the case. That check needs the
// other district's configuration, which is not available here or when an audit replays the journal.
func (d *env) allowsOtherDesk(allowed []string) bool {
	// Districts receive applications for each other only within a province, and only if the procedure allows it.
	if !d.m.IsReceivedAnywhere() || d.view.Province() == "" {
		return false
	}
	// The command opens the case. IsReceivedAnywhere has already checked that an officer may do that.
	if !d.c.Started() {
		return true
	}

	state := d.m.State(d.c.State)
	transition := state.Transition(d.cmd.Event)
	takenInBy, _ := d.c.TakenInBy()
	// Refuse if the case was not opened at another district's desk. Also refuse any event that the state does not
	// declare, such as a built-in command.
	if takenInBy == "" || transition == nil {
		return false
	}

	// Many procedures issue the receipt with a second command, while the case is still in its first state. Allow that
	// too, because at the counter it is part of opening the case.
	completesReception := d.c.Visits == 1 && d.onlyReceives(transition)
	// Once the requested documents are supplied, the wait is over and the next transition is the assignee's work.
	awaitsApplicant := state.WaitsFor == procedure.WaitsForApplicant && !d.c.Supplied
	if !awaitsApplicant && !completesReception {
		return false
	}

	// Treat the officer as having every role that may open a case. Open.By may also list the applicant or the parent
	// case, which are not roles and so do not count.
	return slices.ContainsFunc(allowed, func(role string) bool {
		// ByAssignee stands for the assignee's role, unless the case is locked to one officer.
		if role == procedure.ByAssignee && !d.c.Assignee.IsLocked() {
			role = d.c.Assignee.Role
		}
		return d.m.Role(role) != nil && slices.Contains(d.m.Open.By, role)
	})
}

// onlyReceives reports whether transition merely acknowledges an application: it issues the applicant's receipt and no
// other document, and it cannot end the case.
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
