package authz

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// MayRead reports whether the caller may read the personal values, reasons and attachments of a case.
func (c *Checker) MayRead(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	access, err := c.Access(ctx, m, f)
	return access > decider.NoAccess, err
}

// Access returns why the caller may read the personal values of a case, or NoAccess. Those whose right reaches the
// whole district count as members, unless the case is confidential. So does a desk for which [Checker.TookIn] is true.
// The operator counts as a member even of a confidential case, unless acting for an officer.
func (c *Checker) Access(
	ctx context.Context, machine *procedure.Machine, file *casefile.Case,
) (decider.Access, error) {
	// A receiving desk comes first, because it needs no post in the case's district.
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
	case c.Who.IsOutsider(): // a service without an officer, so there is no membership of a unit to go by
		return c.outsidersAccess(ctx, machine, file)
	case c.actor != "" && machine.Confidential: // ActAs limits the operator in confidential cases, not in the others
		return c.accessOf(ctx, machine, file, c.actorIn(ctx, file.District))
	case c.IsOperator:
		return decider.MemberAccess, nil
	case reach >= auth.ReachDistrict && !machine.Confidential:
		return decider.MemberAccess, nil
	}

	// What remains is decided by the officer's id, which in another district may be somebody else's.
	belongs, err := c.BelongsTo(ctx, file.District)
	if err != nil {
		return decider.NoAccess, err
	}
	if !belongs {
		return decider.NoAccess, nil
	}
	return c.accessOf(ctx, machine, file, c.Who.Officer)
}

// accessOf returns why an officer of a case's lineage may read it. A query about the past is judged by the case as it
// is today, so that a move which was taken back opens nothing.
func (c *Checker) accessOf(
	ctx context.Context, m *procedure.Machine, file *casefile.Case, officer string,
) (decider.Access, error) {
	today := c.Today
	if c.IsPast {
		current, err := today.LoadCase(ctx, record.CaseKey(file.District, file.ID))
		if errors.Is(err, errs.ErrNotFound) { // a child whose opening is not yet written has no state to judge by
			return decider.NoAccess, nil
		}
		if err != nil {
			return decider.NoAccess, err
		}
		file = current.Case
	}

	reg, err := today.Districts.ConfigLog(ctx, file.District)
	if err != nil {
		return decider.NoAccess, err
	}
	now, err := c.now(ctx)
	if err != nil {
		return decider.NoAccess, err
	}

	// Another node's clock may be ahead. A case is not judged by an organisation older than its latest entry.
	return decider.AccessOf(m, reg.Timeline, file, officer, calendar.Later(now, file.At)), nil
}

// now returns the present time. A query about the present has read it already, and a virtual clock would cost it a
// read of the store for each case.
func (c *Checker) now(ctx context.Context) (time.Time, error) {
	if c.IsQuery() && !c.IsPast {
		return c.At, nil
	}
	return c.Today.Now(ctx)
}

// outsidersAccess is Access for a service that acts for no officer.
func (c *Checker) outsidersAccess(
	ctx context.Context, m *procedure.Machine, file *casefile.Case,
) (decider.Access, error) {
	// A worker reads personal values only while the case waits at one of its tasks. A payment is no such task: its
	// program only confirms an amount, for which it needs no officer's note and none of the applicant's documents.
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

// HandsOutReceipt reports whether the caller may get the code on a case's receipt. The code lets anybody act as the
// applicant, so the right to read is not enough: the caller must also have one of receiptRoles, or stand in for
// somebody who has.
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

// receiptRoles returns the roles that open a case or issue its receipt. If there are none, the applicant first gets the
// code with a supplement request, so it returns the roles that issue that.
func receiptRoles(machine *procedure.Machine) []string {
	roles := slices.Concat(machine.Open.By, issuersOf(machine, procedure.Receipt))
	if slices.ContainsFunc(roles, func(by string) bool { return machine.Role(by) != nil }) {
		return roles
	}
	return issuersOf(machine, procedure.SupplementRequest)
}

// issuersOf returns who may make the moves that issue a document.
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
