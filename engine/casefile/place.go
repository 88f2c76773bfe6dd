package casefile

import (
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// ForeignPlace returns the ID of another district that a command concerns, or "" if there is none. A command concerns
// another district if it names that district in the field [procedure.Place], which says where the land or business
// lies. The caller must then look up that district's categories, such as "remote", and put them in the command's
// Classes.
//
// The event parameter is the command's event. The given parameter is the command's value for the field, or "" if it has
// none.
func ForeignPlace(m *procedure.Machine, c *Case, event, given string) string {
	if !m.HasPlace() {
		return ""
	}
	if given != "" {
		return ForeignDistrict(c, given)
	}

	// Confirming a correction applies the values in c.Pending, which may include the place. An empty event means that
	// the caller is building forms, which preview that confirmation.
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
