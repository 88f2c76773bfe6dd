package annex_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/procedures"
)

func TestImportedProcedureMeetsTotalTimeLimitIfEveryStepIsOnTime(t *testing.T) {
	reports := map[string]*annex.Report{}
	for _, known := range []knownAnnex{communeAnnex, provinceAnnex} {
		for _, inHours := range []bool{false, true} {
			layout := randomLayout(0)
			layout.InHours = inHours
			reports[fmt.Sprint(known.level, " in ", layout.unit())] = read(t, layout.file(t, layout.print(known)))
		}
	}

	// Five of the six procedures have no wait, and each is printed in days and in hours.
	equal(t, "tables checked", checkRowsKeepTotals(t, reports), 10)
}

func TestSampleProceduresMeetTotalTimeLimitIfEveryStepIsOnTime(t *testing.T) {
	folder := testenv.Shared(t, "definitions/tables")
	files, _ := filepath.Glob(folder + "/*.csv") // the pattern is valid
	if len(files) == 0 {
		t.Fatalf("no annexes at %s", folder)
	}

	reports := map[string]*annex.Report{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		must(t, err)
		reports[filepath.Base(file)] = read(t, content)
	}
	if checkRowsKeepTotals(t, reports) == 0 {
		t.Error("no table has times in all its rows")
	}
}

// checkRowsKeepTotals checks that a case is on time if every step is completed at its deadline, and that no step falls
// due outside office hours. It skips tables that have a wait or a row without a time limit, and returns the number of
// tables checked.
//
// Cases start at every 97th office hour of 2026, with a different offset for each table. With MOTCUA_EVERY_HOUR=1 they
// start at every office hour.
func checkRowsKeepTotals(t *testing.T, reports map[string]*annex.Report) (tables int) {
	cal, err := procedures.Calendar("vietnam")
	must(t, err)
	var hours []time.Time
	for at := cal.Midnight(calendar.DateOf(2026, 1, 1)); cal.Local(at).Year() == 2026; at = at.Add(time.Hour) {
		if cal.Between(at, at.Add(time.Minute)) > 0 {
			hours = append(hours, at)
		}
	}
	stride := 97
	if os.Getenv("MOTCUA_EVERY_HOUR") != "" {
		stride = 1
	}
	for _, name := range slices.Sorted(maps.Keys(reports)) {
		for _, p := range reports[name].Procedures {
			m := compile(t, p)
			takesTheRest := func(s *procedure.State) bool {
				return len(s.Within.Limits) > 0 && s.Within.Limits[0].Limit.IsRest
			}
			if len(m.Timers[0].PausedIn) > 0 || slices.ContainsFunc(m.States, takesTheRest) {
				continue
			}
			tables++
			office := staffFor(t, m)
			for i := tables % stride; i < len(hours); i += stride {
				if problem := actAtTheLastMinute(t, m, cal, office, hours[i]); problem != "" {
					t.Errorf("%s:%d, received %s: %s", name, p.Line, cal.Local(hours[i]), problem)
					break
				}
			}
		}
	}
	t.Logf("%d tables, each from one in %d of %d office hours", tables, stride, len(hours))
	return tables
}

// staffFor returns an organisation in which the officers "an" and "binh" have every role of a procedure, except the
// roles that stand for other offices.
func staffFor(t *testing.T, m *procedure.Machine) *organisation.Timeline {
	file := organisation.File{Units: []organisation.Unit{{ID: "office"}}}
	var roles []string
	for _, r := range m.Roles {
		if !m.IsOffice(r.Name) { // the desk records the answers of the other offices
			roles = append(roles, r.Name)
		}
	}
	file.SetPost("office", "an", roles)
	file.SetPost("office", "binh", roles)
	office, err := (*organisation.Timeline)(nil).With(1, time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC), calendar.Vietnam.Zone(), file.Facts())
	must(t, err)
	return office
}

// actAtTheLastMinute runs a case and completes each step at its deadline. It returns a description of what went wrong,
// or "".
func actAtTheLastMinute(t *testing.T, m *procedure.Machine, cal *calendar.Calendar, office *organisation.Timeline, now time.Time) string {
	c, event := &casefile.Case{ID: "1", District: "d"}, journal.EventOpen
	for {
		var d decider.Decision
		command := &decider.Command{Event: event, Actor: "an"}
		if m.Separates(event) { // the examiner may not decide
			command.Actor = "binh"
		}
		if event == journal.EventOpen && m.Field("place") != nil {
			command.Inputs = []journal.Input{{Name: "place", Text: "other"}} // the desk then records the commune's steps
		}
		must(t, decider.Decide(m, cal, office, c, command, now, &d))
		for i := range d.Entries {
			must(t, casefile.Apply(c, &d.Entries[i]))
		}
		switch now, event = c.StepTimer.Due, c.State; {
		case c.Timers[0].Expired:
			return "the total ran out before " + c.State
		case !c.Timers[0].Active:
			return ""
		case cal.Between(now.Add(-time.Minute), now) != time.Minute:
			return c.State + " falls due outside office hours"
		}
	}
}
