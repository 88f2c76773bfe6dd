package authz

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// MayRead reports whether the caller may read the personal data of a case, including its attachments and the reasons
// that officers have written.
func (c *Checker) MayRead(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	access, err := c.Access(ctx, m, f)
	return access > decider.NoAccess, err
}

// Access returns the grounds on which the caller may read the personal data of a case, or NoAccess. In an ordinary
// case, MemberAccess goes to:
//
//   - officers of a unit that has handled the case
//   - officers at the front desk that received the case for another district
//   - auditors and the server's operator
//
// A head above a unit that has handled the case gets LeaderAccess.
//
// A confidential case has stricter rules; see [decider.AccessOf]. They apply to the operator only while acting for an
// officer ([Checker.ActAs]).
func (c *Checker) Access(
	ctx context.Context, machine *procedure.Machine, file *casefile.Case,
) (decider.Access, error) {
	if isHeld, err := c.isHeldBack(ctx, machine, file); err != nil || isHeld {
		return decider.NoAccess, err
	}

	// Check the receiving desk first, because its officers have no other permissions in the case's district.
	tookIn, err := c.TookIn(ctx, machine, file)
	if err != nil {
		return decider.NoAccess, err
	}
	if tookIn {
		return decider.MemberAccess, nil
	}

	reach, err := c.Reach(ctx, auth.OpCasePersonal, file.District)
	if err != nil {
		return decider.NoAccess, err
	}
	switch {
	case reach == auth.ReachNothing:
		return decider.NoAccess, nil
	case c.Who.IsOutsider(): // a service that acts for no officer belongs to no unit
		return c.outsidersAccess(ctx, machine, file)
	case c.actor != "" && machine.Confidential: // ActAs restricts the operator only in confidential cases
		return c.accessOf(ctx, machine, file, c.actorIn(ctx, file.District))
	case c.IsOperator:
		return decider.MemberAccess, nil
	case reach >= auth.ReachDistrict && !machine.Confidential:
		return decider.MemberAccess, nil
	}

	// The remaining check uses the officer's id, which could mean somebody else in another district.
	belongs, err := c.BelongsTo(ctx, file.District)
	if err != nil {
		return decider.NoAccess, err
	}
	if !belongs {
		return decider.NoAccess, nil
	}
	return c.accessOf(ctx, machine, file, c.Who.Officer)
}

// accessOf returns the grounds on which an officer of the case's own district may read its personal data, or NoAccess.
// Even in a query about the past, it uses the case as it is today, so that a transition that was later undone grants no
// access.
func (c *Checker) accessOf(
	ctx context.Context, m *procedure.Machine, file *casefile.Case, officer string,
) (decider.Access, error) {
	today := c.Today
	if c.IsPast {
		current, err := today.LoadCase(ctx, record.CaseKey(file.District, file.ID))
		if errors.Is(err, errs.ErrNotFound) { // a child case that is due to be opened, but is not stored yet
			return decider.NoAccess, nil
		}
		if err != nil {
			return decider.NoAccess, err
		}
		file = current.Case
	}

	configLog, err := today.Districts.ConfigLog(ctx, file.District)
	if err != nil {
		return decider.NoAccess, err
	}
	now, err := c.now(ctx)
	if err != nil {
		return decider.NoAccess, err
	}

	// The case's latest entry may come from a server whose clock is ahead of ours. Check against the staff as of that
	// entry's time, if it is later.
	return decider.AccessOf(m, configLog.Timeline, file, officer, calendar.Later(now, file.At)), nil
}

// now returns the current time, for permission checks. A query about the present reuses the time at which it began.
// That saves a store read per case when the clock is virtual, because such a clock is kept in the store.
func (c *Checker) now(ctx context.Context) (time.Time, error) {
	if c.IsQuery() && !c.IsPast {
		return c.At, nil
	}
	return c.Today.Now(ctx)
}

// outsidersAccess decides whether a worker may read a case's personal data. A worker is an external program that does
// automated tasks, and acts for no officer. It has access only while the case waits for one of its tasks.
func (c *Checker) outsidersAccess(
	ctx context.Context, m *procedure.Machine, file *casefile.Case,
) (decider.Access, error) {
	// A payment task grants no access, because confirming an amount needs neither the officers' notes nor the
	// applicant's documents.
	if !c.Who.HasTask(file.Task(m)) || m.State(file.State).IsPayment() {
		return decider.NoAccess, nil
	}

	isServed, err := c.isServed(ctx, m, file)
	if err != nil {
		return decider.NoAccess, err
	}
	if !isServed {
		return decider.NoAccess, nil
	}
	return decider.MemberAccess, nil
}

// HandsOutReceipt reports whether the caller may see the secret code on a case's receipt. Anybody who has the code can
// act as the applicant, so permission to read the case is not enough. An officer must also have a role that gives the
// code to applicants (see receiptRoles), or be a substitute for somebody with such a role.
func (c *Checker) HandsOutReceipt(ctx context.Context, machine *procedure.Machine, file *casefile.Case) (bool, error) {
	mayRead, err := c.MayRead(ctx, machine, file)
	if err != nil {
		return false, err
	}
	tookIn, err := c.TookIn(ctx, machine, file)
	if err != nil {
		return false, err
	}
	if !mayRead || tookIn || c.IsOperator {
		return mayRead, nil
	}

	post, err := c.post(ctx, file.District)
	if err != nil {
		return false, err
	}
	org := post.Organisation
	if org == nil { // an auditor from another district
		return false, nil
	}
	now, err := c.now(ctx)
	if err != nil {
		return false, err
	}

	roles := receiptRoles(machine)
	handsOut := func(officer string) bool { return HasAnyRole(org, machine.Name, roles, officer) }
	return handsOut(c.Who.Officer) || slices.ContainsFunc(org.StandsInFor(c.Who.Officer, now), handsOut), nil
}

// receiptRoles returns the roles that give an applicant the secret code for accessing a case online. The code is
// printed on the receipt, so these are the roles that open the case or issue its receipt.
//
// In some procedures, no officer does either of those things. The code is also printed on a request for missing
// documents, so the result is then the roles that issue that request.
func receiptRoles(machine *procedure.Machine) []string {
	roles := slices.Concat(machine.Open.By, issuersOf(machine, procedure.Receipt))
	if slices.ContainsFunc(roles, func(by string) bool { return machine.Role(by) != nil }) {
		return roles
	}
	return issuersOf(machine, procedure.SupplementRequest)
}

// issuersOf returns the roles and other actors that can issue the given document, such as a receipt. A document is
// issued by a transition, so these are the actors that may make such a transition. If the procedure lets the case's
// assignee make it, the result includes the role that is responsible for the state.
func issuersOf(machine *procedure.Machine, document procedure.IssuedDocument) (roles []string) {
	issuesIt := func(branch procedure.Branch) bool { return slices.Contains(branch.Issues, document) }
	for _, state := range machine.States {
		for _, transition := range state.Transitions {
			if !slices.Contains(transition.Issues, document) && !slices.ContainsFunc(transition.Branches, issuesIt) {
				continue
			}
			roles = append(roles, transition.By...)
			if slices.Contains(transition.By, procedure.ByAssignee) {
				roles = append(roles, state.Owner)
			}
		}
	}
	return roles
}
