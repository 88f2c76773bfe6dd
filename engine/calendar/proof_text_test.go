package calendar_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// See [row] for the notation of examples.

func TestProofEndsWithTheCalendarItsZoneAndAnyWarning(t *testing.T) {
	const warning = "PROVISIONAL: the days off of a year in this calculation have not been announced yet\n"
	named := func(d *calendar.Data) { d.Zone = "Asia/Bangkok" }
	for want, c := range map[string]*calendar.Calendar{
		" (local time UTC+07:00)\n":           newFortnight(t),
		" (local time Asia/Bangkok)\n":        newFortnight(t, named),
		" (local time UTC+07:00)\n" + warning: newFortnight(t, provisionalIn(2026)),
	} {
		text := proofOf(t, c, row{limit: "2 working days", start: "2026-03-02T10:00"}.question(t)).Text(i18n.EN)
		if want := "Calendar: " + c.Version() + want; !strings.HasSuffix(text, want) {
			t.Errorf("the proof is\n%swant it to end with\n%s", text, want)
		}
	}
}
