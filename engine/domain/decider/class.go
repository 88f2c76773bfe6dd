package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// A district can have classes, such as "remote", and a procedure can choose time limits by class. This file copies the
// classes into the case's journal, so that a later change to a district's classes moves no due date.

// recordClasses sets e.Classes in a new journal entry. Classes are categories of districts, such as "remote", and a
// case's time limits can depend on them. The first rule that applies decides:
//
//   - An application may concern a place, such as a plot of land. If the entry says which district that place is in,
//     that district's classes are used, and e.Place is set too.
//   - A case that has already been opened keeps its classes.
//   - A child case without a procedure of its own, such as a request for another office's opinion, gets its parent's
//     classes.
//   - Any other new case gets the classes of its own district.
func (d *env) recordClasses(e *journal.Entry) {
	place := journal.FindFieldValue(e.Data, procedure.Place)
	givesPlace := place != nil && d.m.HasPlace()

	switch {
	case givesPlace && casefile.ForeignDistrict(d.c, place.Value.Text) != "":
		e.Place = place.Value.Text
		e.Classes = slices.Clone(d.cmd.Classes)
	case givesPlace:
		e.Place = d.c.District
		e.Classes = d.view.Classes()
	case d.c.Started(): // the case keeps its classes
	case d.m.IsRequest(): // use the parent's classes, because the asked office's classes say nothing about the case
		e.Classes = slices.Clone(d.cmd.Classes)
	default:
		e.Classes = d.view.Classes()
	}
}
