package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Three timers run without a due date. One has no limit that can be counted, and one waits for the date of the survey.
// The date of the hearing is known, so only the end of the calendar can be the reason there.
func TestTimerUntilADateIsBeyondTheCalendarOnlyOnceTheDateIsSet(t *testing.T) {
	c := Case{
		Data: []journal.FieldValue{{Name: "hearing", Value: procedure.Value{Type: procedure.Instant}}},
		Timers: []sla.Timer{
			{Name: "in_words", Active: true},
			{Name: "until_hearing", Active: true, Limit: sla.Limit{Until: "hearing"}},
			{Name: "until_survey", Active: true, Limit: sla.Limit{Until: "survey"}},
		},
	}
	if got := c.BeyondCalendar(); !slices.Equal(got, []string{"until_hearing"}) {
		t.Errorf("BeyondCalendar() = %q, want only until_hearing", got)
	}
}
