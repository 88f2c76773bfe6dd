package casefile

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// StepsRequest returns the child case that asks another office to do the work of c's current state. That office then
// chooses c's next transition.
//
// The child may already have ended. The result is nil if no such request was made since the case entered the state, or
// if the request was abandoned or withdrawn.
func (c *Case) StepsRequest() *Child {
	for i := len(c.Children) - 1; i >= 0 && c.Children[i].Requested >= c.Fold.VisitSeq; i-- {
		if child := &c.Children[i]; child.IsSteps && c.IsCurrent(child) {
			return child
		}
	}
	return nil
}

// OpenStepsRequest returns the child case in which another office is doing the work of c's current step, or nil if
// there is none. Unlike [Case.StepsRequest], it never returns a child that has ended. While there is no such child, c's
// own officers may make the step's transitions in place of the other office.
func (c *Case) OpenStepsRequest() *Child {
	if request := c.StepsRequest(); request != nil && request.Open() {
		return request
	}
	return nil
}

// RecalledSteps returns the child case whose work a unit head has taken back. The work of a state can be sent to
// another office as a child case. Once it is taken back, c's own assignee must do it.
//
// The result is nil if nothing was taken back since c entered its current state, or if the work has since been sent to
// an office again.
func (c *Case) RecalledSteps() *Child {
	for i := len(c.Children) - 1; i >= 0 && c.Children[i].Requested >= c.Fold.VisitSeq; i-- {
		if child := &c.Children[i]; child.IsSteps && child.Standing == ChildWithdrawn {
			return child
		}
	}
	return nil
}

// Awaited returns what the case is waiting for, or "" if its assignee has work to do.
//
// The result is normally c.Wait. But if the case was waiting for another office to do some work, and a unit head has
// taken that work back, the result is "". See [Case.RecalledSteps].
func (c *Case) Awaited() procedure.WaitsFor {
	if c.Wait == procedure.WaitsForAgency && c.RecalledSteps() != nil {
		return ""
	}
	return c.Wait
}

// dropStepsRequests abandons the requests for another office to do the work of the case's current state. It drops every
// such request made since the case entered the state, because otherwise the previous request would count again.
func (c *Case) dropStepsRequests() {
	for i := range c.Children {
		if child := &c.Children[i]; child.IsSteps && child.Requested >= c.Fold.VisitSeq {
			child.drop()
		}
	}
}

// StepsAnswer is the result of work that another office has done for a case. A procedure can hand the work of a state
// to another office, which finishes by choosing the case's next transition. The reason, values and documents in
// StepsAnswer become the input of that transition. A StepsAnswer is never modified.
type StepsAnswer struct {
	Reason    journal.Commitment
	Data      []journal.FieldValue
	Documents []journal.Document
	Unchanged []string // see [journal.Entry.Unchanged]
}

// corrected returns a copy of the answer with corrected values. It is used when an office corrects an answer that it
// has already given. Only fields that the answer already has are replaced.
func (a StepsAnswer) corrected(values []journal.FieldValue) *StepsAnswer {
	a.Data = slices.Clone(a.Data)
	for i := range a.Data {
		if right := journal.FindFieldValue(values, a.Data[i].Name); right != nil {
			a.Data[i] = *right
		}
	}
	return &a
}

// UnitsFor returns the IDs of the units to which the case may be assigned in the given role, with the default unit
// first. m is the case's procedure.
//
// Normally the district's configuration lists these units. But if c does work that its parent case sent to a particular
// unit, that unit is preferred; see [UnitsForStep].
func (c *Case) UnitsFor(m *procedure.Machine, org *organisation.View, role string) []string {
	if !m.IsSteps() {
		return org.BoundUnits(m.Name, role)
	}
	return UnitsForStep(org, m.Name, c.AskedUnit, role)
}

// UnitsForStep returns the IDs of the units that may do a step which another office has asked this district to carry
// out. name is the procedure's name, and role is the step's role.
//
// The work stays in askedUnit, or in its successor after a reorganisation, if an officer there has the role. Otherwise
// the result is the units to which this district normally gives that role.
func UnitsForStep(org *organisation.View, name, askedUnit, role string) []string {
	bound := org.BoundUnits(name, role)

	// A role may name a department, as in "head@finance". The unit that was asked can take such a role only if the
	// district has configured it as that department.
	asked := org.CurrentUnit(askedUnit)
	_, body := procedure.SplitRole(role)
	isOfBody := body == "" || slices.Contains(bound, asked)
	if isOfBody && len(org.OfficersInRole(asked, role)) > 0 {
		return []string{asked}
	}

	// Leave out the units of other districts, because a request cannot be passed on to a third district.
	isElsewhere := func(unit string) bool { return strings.Contains(unit, ":") }
	return slices.DeleteFunc(slices.Clone(bound), isElsewhere)
}

// AddresseeOf returns the ID of the district that was meant to handle c.Children[i], a child case that makes a request
// to another office. Normally that is the child's District. But if the other office cannot be reached, the child is
// opened in the parent's own district, and AddresseeOf still returns the intended district. It returns "" if the other
// office has no district in the system.
func (c *Case) AddresseeOf(i int) string {
	child := &c.Children[i]
	switch child.AtDesk {
	case journal.OfficeUnbound:
		return ""
	case journal.OfficeDeclined: // this child replaces a request that the intended district declined
		if declined := CurrentAmong(c.Children[:i], child.Name); declined != nil { // nil only in a forged journal
			return declined.District
		}
	}
	return child.District
}

// changeOffice applies an entry that hands the work of the current state to a different office, or to the same office
// again. It abandons the earlier requests for that work, and updates the assignee. Call it before addChildren, because
// otherwise it would abandon the new request too.
func (c *Case) changeOffice(entry *journal.Entry) {
	c.dropStepsRequests()
	c.applyAssignee(entry)
}
