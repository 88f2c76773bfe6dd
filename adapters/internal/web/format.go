package web

import (
	"strings"

	"github.com/motcua/motcua/engine/calendar"
)

// FormatHours formats one day's opening hours for display, such as "08:00–12:00, 13:00–17:00". It returns "" if spans
// is empty.
func FormatHours(spans []calendar.Session) string {
	var hours []string
	for _, span := range spans {
		hours = append(hours, strings.Replace(span.String(), "-", "–", 1))
	}
	return strings.Join(hours, ", ")
}
