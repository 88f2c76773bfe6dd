package source

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// RoleNeed is a role that somebody must have, or a case of a procedure cannot go on.
type RoleNeed struct {
	Role  string
	Title i18n.Text
	// Office is the role that names the other office in which Role is needed, or "" for the case's own district. An
	// office that only gives an opinion needs no further role, and Role is then the same.
	Office   string
	Staffing Staffing
	// ApartFrom is the role that makes an earlier move which the same person must not have made, or "".
	ApartFrom string
}

// RoleNeeds returns the roles that the steps of a procedure need, at home and at other offices. It may have duplicates.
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
			if request == nil || child.IsAtField { // it has roles of its own, or each case chooses the office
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

// separationNeeds returns the needs that follow from the not_by of a move.
func separationNeeds(m *procedure.Machine, state *procedure.State, transition *procedure.Transition) (needs []RoleNeed) {
	for _, event := range transition.NotBy {
		role, earlier := onlyMaker(m, transition.Event, state), onlyMaker(m, event, m.States...)
		if role != nil && earlier != nil {
			needs = append(needs, RoleNeed{Role: role.Name, Title: role.Title, ApartFrom: earlier.Name})
		}
	}
	return needs
}

// onlyMaker returns the role that makes an event in some states, or nil if anybody else may make it too.
func onlyMaker(m *procedure.Machine, event string, states ...*procedure.State) *procedure.Named {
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

// titleAtOffice returns the title of a request's role. A procedure words a rank for its own district, as in "Chairman of
// the ward", so another office gets the rank's plain title.
func titleAtOffice(request *procedure.Machine, role string) i18n.Text {
	for _, rank := range procedure.Ranks {
		if rank.Name == role {
			return rank.Title
		}
	}
	return request.Role(role).Title
}
