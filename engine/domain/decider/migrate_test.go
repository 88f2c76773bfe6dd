package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The case is received on Monday, 2 March, at 9:00. The office works from 8:00 to 12:00 and from 13:00 to 17:00.
func TestMigrationRecomputesStepDueDateDerivedFromTotalTimeLimit(t *testing.T) {
	const rest = "rest of the total"
	for name, test := range map[string]struct {
		share, from, to string
		transition      string
		want            string
	}{
		"a longer total":    {rest, "2", "20", "", "30 17:00"},
		"a shorter total":   {rest, "20", "2", "", "04 17:00"},
		"the same total":    {rest, "2", "2", "", "04 17:00"},
		"an extended total": {rest, "2", "5", "verify", "23 17:00"},
		"a shrunken share":  {"40 of 80 working hours", "2", "20", "", "09 09:00"},
		"a fixed limit":     {"1 working day", "2", "20", "", "03 17:00"},
	} {
		t.Run(name, func(t *testing.T) {
			withTotal := func(days string) []string {
				return []string{"3 working days", test.share, "5 working days, starts", days + " working days, starts"}
			}
			o := newDesk(t, withTotal(test.from)...)
			o.play("02 09:00", strings.Fields("open accept "+test.transition)...)

			to := newDesk(t, withTotal(test.to)...).m
			d := new(Decision).begin(env{m: to, cal: o.cals[0], org: o.org, c: o.c, cmd: &Command{}})
			e := d.draft(inMarch("02 11:00"), journal.Migrated)
			o.must(d.migrateTimers(e, o.m, ""))

			if got := e.TimerChanges[0]; got.Timer != sla.StepTimer || !got.Due.Equal(inMarch(test.want)) {
				t.Errorf("the timer %s is due at %v, want the step at %s", got.Timer, got.Due, test.want)
			}
		})
	}
}
