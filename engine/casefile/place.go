package casefile

import (
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// ForeignPlace returns the district whose classes the caller must put into [decider.Command.Classes], or "" if the decision
// needs no other register. given is the value that a command with this event has for [procedure.Place], or "".
func ForeignPlace(m *procedure.Machine, c *Case, event, given string) string {
	if !m.HasPlace() {
		return ""
	}
	if given != "" {
		return ForeignDistrict(c, given)
	}

	// A confirmation takes its values from the request. A request for forms names no event, and previews it.
	mayConfirm := c.Pending != nil && (event == journal.EventConfirm || event == "")
	if !mayConfirm {
		return ""
	}
	if place := journal.FindFieldValue(c.Pending.Data, procedure.Place); place != nil {
		return ForeignDistrict(c, place.Value.Text)
	}
	return ""
}

// ForeignDistrict returns the value of a district field, or "" if it names no district or the case's own.
func ForeignDistrict(c *Case, value string) string {
	if value == procedure.OtherDistrict || value == c.District {
		return ""
	}
	return value
}
