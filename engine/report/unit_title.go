package report

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

// unitTitleOn returns the name that a unit had at the end of the given day.
func unitTitleOn(d *presenter.District, id string, day calendar.Date) string {
	return d.UnitTitleAt(id, d.Calendar().Midnight(day+1))
}

// changedTitle returns a unit's current name if it differs from the given earlier name, and "" otherwise.
func changedTitle(d *presenter.District, id, earlier string) string {
	if latest := d.UnitTitle(id); latest != earlier {
		return latest
	}
	return ""
}

func unitLabel(title, current string) i18n.Text {
	if current == "" {
		return i18n.Verbatim(title)
	}
	return i18n.T("%s (now %s)", title, current)
}
