package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Ranks are the standard job functions within an office. A role can be written as rank@body, where the body is a
// department or agency. For example, head@kinh_te means the people with the rank "head" in the units that the district
// assigns to kinh_te. A rank without a body is an ordinary role.
const (
	RankOfficer = "officer" // examines a case and drafts its result
	RankHead    = "head"    // leads a division, and assigns and reviews its work
	RankSigner  = "signer"  // signs on behalf of the department or agency
	RankClerk   = "clerk"   // numbers and stamps signed documents
)

// Ranks lists the standard job functions within an office, such as [RankOfficer], with their display titles. The
// compiler copies these titles into the procedures that it generates for work at other offices. Existing cases depend
// on those procedures, so the titles must never change.
var Ranks = []Named{
	{RankOfficer, i18n.T("Responsible officer")},
	{RankHead, i18n.T("Head of the division")},
	{RankSigner, i18n.T("Signatory")},
	{RankClerk, i18n.T("Registry clerk")},
}

// SplitRole splits a role such as "head@kinh_te" into its rank ("head") and its body, the department or agency
// ("kinh_te"). For a role without "@", rank is the whole name and body is "".
func SplitRole(role string) (rank, body string) {
	rank, body, _ = strings.Cut(role, "@")
	return rank, body
}

// IsRank reports whether name is one of the standard job functions in [Ranks], such as "head" or "clerk".
func IsRank(name string) bool { return findNamed(Ranks, name) != nil }

// isRankOfBody reports whether name is a valid role of the form rank@department, such as "head@kinh_te" (the head of
// the department kinh_te). A department must not have the name of a rank, as in "head@clerk", because the two share a
// namespace in a district's configuration.
func isRankOfBody(name string) bool {
	rank, body := SplitRole(name)
	return IsRank(rank) && isSlug(body, "_") && !IsRank(body) && len(name) <= maxName
}

// MayBeUnbound reports whether a district can run the procedure without binding the role to a unit.
//
// Most roles need a unit. The exception is a role that only stands for an outside office or its staff, when the
// procedure asks that office for an opinion or for some steps of work. If the role has no unit, the district's front
// desk records the office's answers instead.
//
// A role that receives a child case of a separate procedure always needs a unit.
func (d *Definition) MayBeUnbound(role string) bool {
	// A role that performs transitions, opens cases or is assigned cases works in the district itself, so it needs a
	// unit.
	for _, transition := range d.transitions() {
		if slices.Contains(transition.By, role) {
			return false
		}
	}

	getsWrittenChild := func(child ChildDef) bool { return child.At == role && child.Procedure != "" }
	needsUnit := func(state StateDef) bool {
		holds := state.Owner == role || slices.Contains(state.ForwardTo, role)
		return holds || slices.ContainsFunc(d.Opens(&state), getsWrittenChild)
	}
	opensCases := d.Open != nil && slices.Contains(d.Open.By, role)
	if opensCases || slices.ContainsFunc(d.States, needsUnit) {
		return false
	}

	// The owner of a step at another office defaults to RankOfficer.
	isOwned := func(step OfficeStepDef) bool { return cmp.Or(step.Owner, RankOfficer) == role }
	ownsStep := func(state StateDef) bool { return slices.ContainsFunc(state.Steps, isOwned) }
	return d.IsOffice(role) || slices.ContainsFunc(d.States, ownsStep)
}

// IsOffice reports whether the role stands for another office, which the procedure asks to give an opinion or to carry
// out some steps.
func (d *Definition) IsOffice(role string) bool {
	givesOpinion := func(child ChildDef) bool { return child.At == role && child.Procedure == "" }
	return slices.ContainsFunc(d.States, func(state StateDef) bool {
		return state.At == role || slices.ContainsFunc(d.Opens(&state), givesOpinion)
	})
}

// MayBeUnbound reports whether a district can run the procedure without assigning the role to a unit; see
// [Definition.MayBeUnbound]. It returns false for an undeclared role.
func (m *Machine) MayBeUnbound(role string) bool { return m.mayBeUnbound[role] }

// IsOffice reports whether the role stands for another office, which the procedure asks to give an opinion or to carry
// out some steps. It returns false for an undeclared role.
func (m *Machine) IsOffice(role string) bool { return m.isOffice[role] }

// HomeRoles returns the roles that a sample district should assign to its own units in order to run this procedure. It
// is used to generate districts for tests and starter files.
//
// A procedure may hand some of its steps to an outside office. That office's role is left out if it needs no unit; see
// [Definition.MayBeUnbound].
func (d *Definition) HomeRoles() []Named {
	return slices.DeleteFunc(slices.Clone(d.Roles), func(role Named) bool {
		hasState := slices.ContainsFunc(d.States, func(s StateDef) bool { return s.At == role.Name })
		return hasState && d.MayBeUnbound(role.Name)
	})
}
