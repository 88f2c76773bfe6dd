package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// A district can have classes, such as "remote", and a procedure can choose time limits by class. This file copies the
// classes into the case's journal, so that a later change to a district's classes moves no due date.

// recordClasses sets e.Classes in the draft entry e. Classes are categories of a district, such as "remote", and can
// select a case's time limits. The first rule that applies decides:
//
//   - If e sets the field [procedure.Place], which names the district where the land or business lies, e gets that
//     district's classes. e.Place is set too.
//   - A case that has already been opened keeps its classes.
//   - A new case that exists only to carry its parent's request to another office gets the parent's classes.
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
