package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/procedure"
)

// This file records the classes of districts by which a case chooses its limits. They are in the journal, so a later
// change to a district's classes moves no due date.

// ForeignPlace returns the district whose classes the caller must put into [Command.Classes], or "" if the decision
// needs no other register. given is the value that a command with this event has for [procedure.Place], or "".
func ForeignPlace(m *procedure.Machine, c *Case, event, given string) string {
	if !m.HasPlace() {
		return ""
	}
	if given != "" {
		return foreignDistrict(c, given)
	}

	// A confirmation takes its values from the request. A request for forms names no event, and previews it.
	mayConfirm := c.Pending != nil && (event == EventConfirm || event == "")
	if !mayConfirm {
		return ""
	}
	if place := findDatum(c.Pending.Data, procedure.Place); place != nil {
		return foreignDistrict(c, place.Value.Text)
	}
	return ""
}

// foreignDistrict returns the value of a district field, or "" if it names no district or the case's own.
func foreignDistrict(c *Case, value string) string {
	if value == procedure.OtherDistrict || value == c.District {
		return ""
	}
	return value
}

// recordClasses gives the case's classes to the draft of an opening, and to that of a later command which gives the
// place.
func (d *env) recordClasses(e *Entry) {
	place := findDatum(e.Data, procedure.Place)
	givesPlace := place != nil && d.m.HasPlace()

	switch {
	case givesPlace && foreignDistrict(d.c, place.Value.Text) != "":
		e.Place = place.Value.Text
		e.Classes = slices.Clone(d.cmd.Classes)
	case givesPlace:
		e.Place = d.c.District
		e.Classes = d.view.Classes()
	case d.c.Started(): // the case keeps its classes
	case d.m.IsRequest(): // the asked office's own classes say nothing of the case
		e.Classes = slices.Clone(d.cmd.Classes)
	default:
		e.Classes = d.view.Classes()
	}
}

// setsClasses reports whether the entry's Classes replace those of the case.
func (e *Entry) setsClasses() bool { return e.Seq == 1 || e.Place != "" }

// Classes returns the classes that the draft records, or else those of the case.
func (f *facts) Classes() []string {
	if f.e != nil && f.e.setsClasses() {
		return f.e.Classes
	}
	return f.c.Classes
}
