package annex_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/procedures"
)

// In every published table whose rows all have times, a case is on time if everybody acts at their last minute, and no
// step falls due outside office hours. Each table starts at a different share of the office hours of 2026, or with
// MOTCUA_EVERY_HOUR=1 at all of them.
func TestWhoeverKeepsTheirRowKeepsTheTotal(t *testing.T) {
	testenv.NeedFull(t)

	shared := testenv.Shared(t, "definitions/tables")
	files, _ := filepath.Glob(shared + "/*.csv")
	if len(files) == 0 {
		t.Fatalf("no annexes at %s", shared)
	}
	cal, err := procedures.Calendar("vietnam")
	must(t, err)
	var hours []time.Time
	for at := cal.Midnight(calendar.DateOf(2026, 1, 1)); cal.Local(at).Year() == 2026; at = at.Add(time.Hour) {
		if cal.Between(at, at.Add(time.Minute)) > 0 {
			hours = append(hours, at)
		}
	}
	stride, tables := 97, 0
	if os.Getenv("MOTCUA_EVERY_HOUR") != "" {
		stride = 1
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		must(t, err)
		for _, p := range read(t, b).Procedures {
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
					t.Errorf("%s:%d, received %s: %s", filepath.Base(file), p.Line, cal.Local(hours[i]), problem)
					break
				}
			}
		}
	}
	if t.Logf("%d tables, each from one in %d of %d office hours", tables, stride, len(hours)); tables == 0 {
		t.Error("no table has times in all its rows")
	}
}

// staffFor returns a district in which the officers "an" and "binh" have every role of a procedure, except its offices.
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

// actAtTheLastMinute ends each step of a case when it is due, and returns what went wrong, or "".
func actAtTheLastMinute(t *testing.T, m *procedure.Machine, cal *calendar.Calendar, office *organisation.Timeline, now time.Time) string {
	c, event := &casefile.Case{ID: "1", District: "d"}, casefile.EventOpen
	for {
		var d casefile.Decision
		command := &casefile.Command{Event: event, Actor: "an"}
		if m.Separates(event) { // the examiner may not decide
			command.Actor = "binh"
		}
		if event == casefile.EventOpen && m.Field("place") != nil {
			command.Inputs = []casefile.Input{{Name: "place", Text: "other"}} // the desk then records the commune's steps
		}
		must(t, casefile.Decide(m, cal, office, c, command, now, &d))
		for i := range d.Entries {
			must(t, casefile.Apply(c, &d.Entries[i]))
		}
		switch now, event = c.Visit.Due, c.State; {
		case c.Timers[0].Expired:
			return "the total ran out before " + c.State
		case !c.Timers[0].Active:
			return ""
		case cal.Between(now.Add(-time.Minute), now) != time.Minute:
			return c.State + " falls due outside office hours"
		}
	}
}
