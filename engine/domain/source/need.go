package source

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// RoleNeed is a staffing requirement of a procedure: unless some officer has the role, cases can get stuck. It is used
// to detect vacancies. Staffing says whether each of the role's units needs such an officer, or only one of them.
type RoleNeed struct {
	Role  string
	Title i18n.Text
	// Office names the outside office in which Role is needed, if that office does work for the case. It is "" if Role
	// is needed in the case's own district. For an office that only gives an opinion, Office equals Role.
	Office   string
	Staffing Staffing
	// ApartFrom is set for a separation-of-duties rule. The person who acts in Role must not be the person who acted
	// earlier in the role ApartFrom.
	ApartFrom string
}

// RoleNeeds returns the roles that must have officers, so that a procedure's cases do not get stuck. It covers the
// case's own district, and any other offices that do work for the case. The result may contain duplicates.
func RoleNeeds(m *procedure.Machine) (needs []RoleNeed) {
	for _, role := range m.Roles {
		if acts(m, role.Name) {
			needs = append(needs, RoleNeed{Role: role.Name, Title: role.Title, Staffing: staffingOf(m, role.Name)})
		}
	}

	for _, state := range m.States {
		for _, transition := range state.Transitions {
			needs = append(needs, separationNeeds(m, state, transition)...)
		}
		for _, child := range state.Opens {
			request := m.Request(child.Name)
			// Skip a child that has its own procedure file, and an office that is chosen separately for each case.
			if request == nil || child.IsAtField {
				continue
			}
			for _, step := range request.States {
				if !step.Final() {
					title := titleAtOffice(request, step.Owner)
					needs = append(needs, RoleNeed{Role: step.Owner, Title: title, Office: child.At, Staffing: inEachUnit})
				}
			}
		}
	}
	return needs
}

// separationNeeds returns the pairs of roles that different people must fill so that a transition can be made. They
// follow from the transition's separation-of-duties rule (not_by). For example, if whoever drafted may not approve, the
// drafting role and the approving role form a pair.
//
// A pair is returned only if it is unambiguous: each of the two actions must be limited to a single role.
func separationNeeds(
	m *procedure.Machine, state *procedure.State, transition *procedure.Transition,
) (needs []RoleNeed) {
	for _, event := range transition.NotBy {
		role, earlier := soleRole(m, transition.Event, state), soleRole(m, event, m.States...)
		if role != nil && earlier != nil {
			needs = append(needs, RoleNeed{Role: role.Name, Title: role.Title, ApartFrom: earlier.Name})
		}
	}
	return needs
}

// soleRole returns the role that performs the event in the given states, if there is exactly one. It returns nil if
// several roles may perform the event, or if somebody without a role may, such as the applicant.
func soleRole(m *procedure.Machine, event string, states ...*procedure.State) *procedure.Named {
	var makers []string
	if event == procedure.OpenEvent {
		makers = slices.Clone(m.Open.By)
	}
	for _, state := range states {
		transition := state.Transition(event)
		if transition == nil {
			continue
		}
		for _, maker := range transition.By {
			if maker == procedure.ByAssignee {
				maker = state.Owner
			}
			makers = append(makers, maker)
		}
	}

	if len(slices.Compact(makers)) != 1 {
		return nil
	}
	return m.Role(makers[0])
}

// titleAtOffice returns the display title of a role at another office. When a case asks another office for work, that
// office follows request, a generated child procedure.
//
// A standard role such as "signer" gets its generic title, "Signatory". The procedure may have its own title for the
// role, such as "Chairman of the ward", but that describes the requesting district and not the other office.
func titleAtOffice(request *procedure.Machine, role string) i18n.Text {
	for _, rank := range procedure.Ranks {
		if rank.Name == role {
			return rank.Title
		}
	}
	return request.Role(role).Title
}
