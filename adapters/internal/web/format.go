package web

import (
	"strings"

	"github.com/motcua/motcua/engine/calendar"
)

// FormatHours lists the sessions of a day, such as "08:00–12:00, 13:00–17:00".
func FormatHours(spans []calendar.Session) string {
	var hours []string
	for _, span := range spans {
		hours = append(hours, strings.Replace(span.String(), "-", "–", 1))
	}
	return strings.Join(hours, ", ")
}
