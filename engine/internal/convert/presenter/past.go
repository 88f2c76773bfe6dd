package presenter

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// Past events are shown with the names that officers and units had at the time. Otherwise, renaming somebody in a
// district's configuration could shift the blame for those events. An entry or a finding uses the names of its own
// time, and a report uses those at the end of its period.

// NameAt returns the name that an officer had at the given time, or "" if the name is unknown or was erased. It adds
// the login if another officer has the same name.
func (d *District) NameAt(officer string, at time.Time) string {
	name := d.bareNameAt(officer, at)
	if name == d.Names.Officers[officer].Name {
		return cmp.Or(d.Names.Namesakes[officer], name)
	}
	return name
}

// signerAt is like [District.OfficerAt], but never adds the login, which does not belong on an applicant's papers.
func (d *District) signerAt(officer string, at time.Time) string {
	return cmp.Or(d.bareNameAt(officer, at), officer)
}

func (d *District) bareNameAt(officer string, at time.Time) string {
	if stored, ok := d.Names.Histories[officer]; ok {
		return d.ConfigLog.NameAt(officer, stored, at)
	}

	// If another district's front desk received the case, its officers appear as "district:id". Only that district has
	// their earlier names.
	name := d.Names.Officers[officer].Name
	_, id, isForeign := strings.Cut(officer, ":")
	if name != "" && isForeign && d.Receiver != nil {
		return d.Receiver.signerAt(id, at) + " (" + d.Receiver.Title() + ")"
	}
	return name
}

// OfficerAt returns the name that an officer had at the given time, or the officer's ID if the name is unknown or was
// erased.
func (d *District) OfficerAt(officer string, at time.Time) string {
	return cmp.Or(d.NameAt(officer, at), officer)
}

// present returns the time to use for looking up current names: just after the last record in d.ConfigLog. In a query
// about the past, the log is cut off at the requested time, so the lookup gives the names of that time.
func (d *District) present() time.Time { return d.ConfigLog.At.Add(calendar.Tick) }

// officer returns the current name of an officer, or the ID if the name is unknown.
func (d *District) officer(id string) string { return d.OfficerAt(id, d.present()) }

// UnitTitleAt returns the title that a unit had at the given time. The unit may belong to the district, or to a
// district that was merged into it. If the unit did not exist yet, the result is its latest title.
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

// assigneeAt converts a case's assignee (a unit, and perhaps an officer) for display, using the names that they had at
// the given time.
func (d *District) assigneeAt(h journal.Assignee, at time.Time) view.Assignee {
	return view.Assignee{
		Unit:         h.Unit,
		UnitTitle:    d.UnitTitleAt(h.Unit, at),
		Role:         h.Role,
		Officer:      OrNull(h.Officer),
		OfficerName:  d.NameAt(h.Officer, at),
		Returned:     h.Returned,
		AutoAssigned: h.AutoAssigned,
	}
}
