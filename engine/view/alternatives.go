package view

import (
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// WithAlternatives appends a line to the message of a refusal that lists what the user can type instead:
// the units to choose from, the missing inputs, or the moves that are possible now.
func WithAlternatives(message i18n.Text, r *casefile.Refusal) i18n.Text {
	var heading i18n.Text
	names := r.Names
	switch {
	case r.Code == casefile.CodeNameTheUnit && len(names) > 0:
		heading = i18n.Text{VI: "đơn vị", EN: "units"}
	case r.Code == casefile.CodeNeeds && len(names) > 0:
		heading = i18n.Text{VI: "tên trong lệnh", EN: "as the command calls it"}
	case len(r.Allowed) > 0:
		heading, names = i18n.Text{VI: "hiện có thể", EN: "possible now"}, r.Allowed
	default:
		return message
	}
	items := mapSlice(names, func(name string) i18n.Text {
		if title := r.Titles[name]; !title.IsZero() {
			return i18n.Textf("%s (%s)", "%s (%s)", name, title)
		}
		return i18n.Verbatim(name)
	})
	return i18n.Textf("%s\n  %s: %s", "%s\n  %s: %s", message, heading, i18n.Join(items, ", "))
}
