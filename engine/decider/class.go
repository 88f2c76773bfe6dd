package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file records the classes of districts by which a case chooses its limits. They are in the journal, so a later
// change to a district's classes moves no due date.

// recordClasses gives the case's classes to the draft of an opening, and to that of a later command which gives the
// place.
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
	case d.m.IsRequest(): // the asked office's own classes say nothing of the case
		e.Classes = slices.Clone(d.cmd.Classes)
	default:
		e.Classes = d.view.Classes()
	}
}
