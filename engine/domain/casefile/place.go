package casefile

import (
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// ForeignPlace returns the ID of another district that a command concerns, or "" if there is none. Some procedures have
// a field, [procedure.Place], for the district in which the land or business lies. If a command sets it to another
// district, the caller must put that district's categories, such as "remote", in the command's Classes.
//
// event is the command's event, and given is its value for that field, which may be "".
func ForeignPlace(m *procedure.Machine, c *Case, event, given string) string {
	if !m.HasPlace() {
		return ""
	}
	if given != "" {
		return ForeignDistrict(c, given)
	}

	// A command can also set the field indirectly, by confirming a pending correction. Treat an empty event in the same
	// way: the caller is then building forms, which preview that confirmation.
	mayConfirm := c.Pending != nil && (event == journal.EventConfirm || event == "")
	if !mayConfirm {
		return ""
	}
	if place := journal.FindFieldValue(c.Pending.Data, procedure.Place); place != nil {
		return ForeignDistrict(c, place.Value.Text)
	}
	return ""
}

// ForeignDistrict takes the value of a field that names a district, and returns it if that district is not the case's
// own. It returns "" for the case's own district, and for [procedure.OtherDistrict], which stands for an office that is
// not a district of the province.
func ForeignDistrict(c *Case, value string) string {
	if value == procedure.OtherDistrict || value == c.District {
		return ""
	}
	return value
}
