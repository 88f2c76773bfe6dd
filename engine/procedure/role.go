package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// The ranks that people have. A role written rank@body, such as head@kinh_te, belongs to the people of that rank
// in the units to which a district binds the body. A rank alone is a role like any other.
const (
	RankOfficer = "officer" // examines a case and drafts its result
	RankHead    = "head"    // leads a division: assigns and reviews its work
	RankSigner  = "signer"  // signs for the body
	RankClerk   = "clerk"   // numbers and seals what was signed
)

// Ranks lists the ranks with their titles. The templates use these titles, so they must never change.
var Ranks = []Named{
	{RankOfficer, i18n.T("Responsible officer")},
	{RankHead, i18n.T("Head of the division")},
	{RankSigner, i18n.T("Signatory")},
	{RankClerk, i18n.T("Registry clerk")},
}

// SplitRole returns the parts of a role written rank@body. Any other role is returned as it is, with an empty body.
func SplitRole(role string) (rank, body string) {
	rank, body, _ = strings.Cut(role, "@")
	return rank, body
}

// IsRank reports whether a name is one of the [Ranks].
func IsRank(name string) bool { return findNamed(Ranks, name) != nil }

// isRankOfBody reports whether a name is a valid role of the form rank@body. The body must not have the name of a
// rank, because a district binds both in one list.
func isRankOfBody(name string) bool {
	rank, body := SplitRole(name)
	return IsRank(rank) && isSlug(body, "_") && !IsRank(body) && len(name) <= maxName
}

// MayBeUnbound reports whether a district can run the procedure without binding a role. That is so if the role only
// names another office, for which the desk then acts, or only owns steps at such an office. A written child case has no
// desk that could act for it, so its role needs a unit.
func (d *Definition) MayBeUnbound(role string) bool {
	// A role that makes moves, opens cases or holds them works on the district's own cases, and so needs a unit.
	for _, transition := range d.transitions() {
		if slices.Contains(transition.By, role) {
			return false
		}
	}

	getsWrittenChild := func(child ChildDef) bool { return child.At == role && child.Procedure != "" }
	needsUnit := func(state StateDef) bool {
		holds := state.Owner == role || slices.Contains(state.ForwardTo, role)
		return holds || slices.ContainsFunc(state.Opens, getsWrittenChild)
	}
	opensCases := d.Open != nil && slices.Contains(d.Open.By, role)
	if opensCases || slices.ContainsFunc(d.States, needsUnit) {
		return false
	}

	// A step at another office that names no owner is an officer's.
	isOwned := func(step OfficeStepDef) bool { return cmp.Or(step.Owner, RankOfficer) == role }
	ownsStep := func(state StateDef) bool { return slices.ContainsFunc(state.Steps, isOwned) }
	return d.IsOffice(role) || slices.ContainsFunc(d.States, ownsStep)
}

// IsOffice reports whether a role names an office that gets requests, for steps or for opinions.
func (d *Definition) IsOffice(role string) bool {
	givesOpinion := func(child ChildDef) bool { return child.At == role && child.Procedure == "" }
	return slices.ContainsFunc(d.States, func(state StateDef) bool {
		return state.At == role || slices.ContainsFunc(state.Opens, givesOpinion)
	})
}

// MayBeUnbound is [Definition.MayBeUnbound] for a declared role.
func (m *Machine) MayBeUnbound(role string) bool { return m.mayBeUnbound[role] }

// IsOffice is [Definition.IsOffice] for a declared role.
func (m *Machine) IsOffice(role string) bool { return m.isOffice[role] }

// HomeRoles returns the roles without the offices of states that may be unbound. A district that is made up to run the
// procedure leaves those offices unbound, so that its desk records their answers.
func (d *Definition) HomeRoles() []Named {
	return slices.DeleteFunc(slices.Clone(d.Roles), func(role Named) bool {
		hasState := slices.ContainsFunc(d.States, func(s StateDef) bool { return s.At == role.Name })
		return hasState && d.MayBeUnbound(role.Name)
	})
}
