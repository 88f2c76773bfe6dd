package journal

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Assignee is who holds a case: a unit in a role and, once the case is claimed, assigned or returned, one of its
// officers. Division and Level are the unit's at the time of the entry. An ended case has the zero Holder.
type Assignee struct {
	// Unit is the id of the unit that has the case.
	Unit string
	// Division is the group of units to which that unit belongs.
	Division string
	// Level is the level of that unit, as the register gives it.
	Level string
	// Role is the role in which the unit has the case.
	Role string
	// Officer is the id of the officer who has the case, or "" while the unit as a whole has it.
	Officer string
	// Returned reports that the case came back to Officer because they held it last. Nobody chose that, so their
	// colleagues in the role may still claim, move or forward it.
	Returned bool
	// AutoAssigned reports that the unit's rule of assignment gave the case to Officer. Their colleagues may take it
	// over as if it had returned.
	AutoAssigned bool
	// Office is the other office that has to do the current step, or zero. The unit then only follows up.
	Office Office
}

// IsZero reports whether nobody holds the case.
func (h Assignee) IsZero() bool { return h == Assignee{} }

// Party returns the id of whoever has to do the current step: the [Office.ID] of another office, or else the unit.
func (h Assignee) Party() string {
	if h.Office.IsZero() {
		return h.Unit
	}
	return h.Office.ID()
}

// IsLocked reports whether an officer has claimed the case or a head has assigned it to them, so that their colleagues
// cannot work on it.
func (h Assignee) IsLocked() bool { return h.Officer != "" && !h.MayBeTakenOver() }

// MayBeTakenOver reports whether an officer has the case although no person chose that, so that it is not locked.
func (h Assignee) MayBeTakenOver() bool { return h.Returned || h.AutoAssigned }

// WithOfficer returns h locked to an officer, or held by its unit if officer is "".
func (h Assignee) WithOfficer(officer string) Assignee {
	h.Officer = officer
	h.Returned = false
	h.AutoAssigned = false
	return h
}

// Office is another office at which a case is for the steps of one state. The zero value is none.
type Office struct {
	// Name is the role or the field that the state names under at. For a state that only waits for an agency, it is
	// the name of the state.
	Name string
	// District is the district to which the binding or the value leads, whether or not that district takes the
	// request. It is "" if the role is unbound or the value names no district.
	District string
}

// ParseOffice returns the office with an [Office.ID]. It reports false for the id of a unit.
func ParseOffice(id string) (Office, bool) {
	district, name, isOffice := strings.Cut(id, ":")
	if !isOffice {
		return Office{}, false
	}
	return Office{Name: name, District: district}, true
}

// IsZero reports whether there is no such office.
func (o Office) IsZero() bool { return o == Office{} }

// ID returns what stands for the office in place of a unit's id, as in a [Handover]. It is "district:name", which
// no unit of the case's own district can be called.
func (o Office) ID() string { return o.District + ":" + o.Name }

// Title returns what a procedure calls the office.
func (o Office) Title(m *procedure.Machine) i18n.Text {
	if m.Role(o.Name) != nil || m.Field(o.Name) != nil {
		return m.OfficeTitle(o.Name)
	}
	if state := m.State(o.Name); state != nil && !state.Agency.IsZero() {
		return state.Agency
	}
	return i18n.T("another agency")
}

// Handover is a change of the unit or the office that has the case. It is zero if that stays the same.
type Handover struct {
	From string // as in Holder.Party
	To   string
	// ReturnNumber counts the returns between the two units from 1, and is 0 if this is not
	// a return. Reverses is the sequence number of the handover that a return reverses.
	ReturnNumber int
	Reverses     int64
}
