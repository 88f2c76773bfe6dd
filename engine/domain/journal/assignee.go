package journal

import (
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Assignee says who must act next on a case: a unit in one of the procedure's roles, and possibly one officer of that
// unit. A case that has ended has the zero Assignee.
type Assignee struct {
	// Unit is the id of the unit that has the case.
	Unit string
	// Division is the group of units to which Unit belonged at the time of the entry.
	Division string
	// Level is the level that the district's configuration gave Unit at the time of the entry.
	Level string
	// Role is the procedure's role in which Unit has the case.
	Role string
	// Officer is the id of the officer who has the case, or "" while the case is in the unit's queue.
	Officer string
	// Returned reports that the case came back to Officer because they had it last. Nobody chose Officer, so colleagues
	// with the same role may still claim the case, forward it or make its transitions.
	Returned bool
	// AutoAssigned reports that the unit's automatic assignment gave the case to Officer. As with Returned, colleagues
	// may take the case over.
	AutoAssigned bool
	// Office is set if another office has to do the current step. Unit is then responsible only for following up.
	Office Office
}

// IsZero reports whether the case has no assignee.
func (h Assignee) IsZero() bool { return h == Assignee{} }

// Party returns the id of whoever has to do the current step. That is the [Office.ID] of h.Office if the step is done
// at another office, and otherwise h.Unit.
func (h Assignee) Party() string {
	if h.Office.IsZero() {
		return h.Unit
	}
	return h.Office.ID()
}

// IsLocked reports whether the case is reserved for h.Officer, so that colleagues cannot work on it. A case is locked
// when an officer claims it, or when a person assigns it to an officer.
func (h Assignee) IsLocked() bool { return h.Officer != "" && !h.MayBeTakenOver() }

// MayBeTakenOver reports whether h.Officer got the case automatically, so that a colleague may take it over.
func (h Assignee) MayBeTakenOver() bool { return h.Returned || h.AutoAssigned }

// WithOfficer returns a copy of h in which the case is reserved for officer; see [Assignee.IsLocked]. If officer is "",
// the case is in the unit's queue instead.
func (h Assignee) WithOfficer(officer string) Assignee {
	h.Officer = officer
	h.Returned = false
	h.AutoAssigned = false
	return h
}

// Office identifies another office, such as a tax office, that does the work of a state while the case waits. The zero
// value means that no other office is involved.
type Office struct {
	// Name identifies the office in the procedure. It is the value of the state's "at" key, which is either a role or
	// the name of a field that holds a district. If the state waits for an agency without sending it a request, Name is
	// the name of the state.
	Name string
	// District is the office's district, or "" if none is known. If Name is a role, District is that of the unit with
	// the role. If Name is a field, District is the field's value. It is set even if that district declines to do the
	// work.
	District string
}

// ParseOffice parses an id returned by [Office.ID]. It returns false if id has no colon, as for the id of a unit.
func ParseOffice(id string) (Office, bool) {
	district, name, isOffice := strings.Cut(id, ":")
	if !isOffice {
		return Office{}, false
	}
	return Office{Name: name, District: district}, true
}

// IsZero reports whether o is the zero Office, which means that no other office is involved.
func (o Office) IsZero() bool { return o == Office{} }

// ID returns the office's id, in the form "district:name". It is used in fields that normally hold a unit's id, such as
// those of a [Handover]. No unit of the case's own district can have such an id.
func (o Office) ID() string { return o.District + ":" + o.Name }

// Title returns the name under which the office is shown to people, as procedure m declares it. If m declares no name,
// the title is "another agency".
func (o Office) Title(m *procedure.Machine) i18n.Text {
	if m.Role(o.Name) != nil || m.Field(o.Name) != nil {
		return m.OfficeTitle(o.Name)
	}
	if state := m.State(o.Name); state != nil && !state.Agency.IsZero() {
		return state.Agency
	}
	return i18n.T("another agency")
}

// Handover records that a case passed from one unit or office to another. It is zero in an entry that leaves the case
// where it was.
type Handover struct {
	From string // From and To are results of Assignee.Party
	To   string
	// ReturnNumber and Reverses are set if the handover sends the case back to where it came from. ReturnNumber counts
	// how often the case has been sent back between these two parties, in either direction, starting at 1. Reverses is
	// the sequence number of the entry that handed the case over the other way.
	ReturnNumber int
	Reverses     int64
}
