package presenter

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// The past keeps its names, or else loading a district file could move blame. An entry or a finding is described with
// the names and titles of its own time, and a report with those at the end of its period.

// NameAt returns the name that an officer had at an instant, or "" if it is unknown or was erased.
func (d *District) NameAt(officer string, at time.Time) string {
	if stored, ok := d.Names.Histories[officer]; ok {
		return d.ConfigLog.NameAt(officer, stored, at)
	}

	// An officer of the district that took the case in is "district:id". That district knows their earlier names.
	name := d.Names.Officers[officer].Name
	_, id, isForeign := strings.Cut(officer, ":")
	if name != "" && isForeign && d.Receiver != nil {
		return d.Receiver.OfficerAt(id, at) + " (" + d.Receiver.Title() + ")"
	}
	return name
}

// OfficerAt is like [District.NameAt], but returns the officer's id in place of "".
func (d *District) OfficerAt(officer string, at time.Time) string {
	return cmp.Or(d.NameAt(officer, at), officer)
}

// present returns an instant at which the whole register is in force. For a query about the past, the register ends
// at the query's time, whereas Names has today's names.
func (d *District) present() time.Time { return d.ConfigLog.At.Add(calendar.Tick) }

// officer returns the present name of an officer, or their id.
func (d *District) officer(id string) string { return d.OfficerAt(id, d.present()) }

// UnitTitleAt returns the title that a unit of the lineage had at an instant. If the unit did not exist yet, it
// returns the latest title.
func (d *District) UnitTitleAt(id string, at time.Time) string {
	unit := d.ConfigLog.Timeline.UnitAt(id, at)
	for i := 0; unit == nil && i < len(d.Continued); i++ {
		unit = d.Continued[i].Timeline.UnitAt(id, at)
	}

	if unit == nil {
		return d.UnitTitle(id)
	}
	return unit.Title.In(d.Lang)
}

// assigneeAt describes a holder by the names in force at an instant.
func (d *District) assigneeAt(h journal.Assignee, at time.Time) view.Assignee {
	return view.Assignee{
		Unit:         h.Unit,
		UnitTitle:    d.UnitTitleAt(h.Unit, at),
		Role:         h.Role,
		Officer:      orNull(h.Officer),
		OfficerName:  d.NameAt(h.Officer, at),
		Returned:     h.Returned,
		AutoAssigned: h.AutoAssigned,
	}
}
