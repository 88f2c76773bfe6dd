package behaviour

import (
	"maps"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// oneCalendar is the calendar of a district that has never changed it.
type oneCalendar struct{ only *calendar.Calendar }

func (c oneCalendar) CalendarAt(time.Time) *calendar.Calendar { return c.only }
func (c oneCalendar) Calendar(string) *calendar.Calendar      { return c.only }

// whatIfUnder recalculates the timers of all cases of the ward under the time limits of another procedure file, as the
// audit does.
func whatIfUnder(c *City, file string) (all []decider.WhatIfRun) {
	c.T.Helper()
	machine, _, diags := source.Procedure("other.yaml", []byte(file), ProcedureFile)
	Must(c.T, diags.Err())
	cal, err := c.InDistrict("ward").Calendar(c.T.Context(), "")
	Must(c.T, err)
	now, err := c.Now(c.T.Context())
	Must(c.T, err)

	for _, row := range c.Rows("ward") {
		entries := c.Entries("ward", row.ID)
		runs, err := decider.WhatIf(decider.Assumptions{Machine: machine}, oneCalendar{cal}, row, entries, now)
		Must(c.T, err)
		all = append(all, runs...)
	}
	return all
}

// countLateRuns counts the timer runs that were late, and those that would have been late under the other limits. The
// keys are the timer and the state.
func countLateRuns(runs []decider.WhatIfRun) (were, wouldBe map[string]int) {
	were = map[string]int{}
	wouldBe = map[string]int{}
	for _, run := range runs {
		key := run.Timer + " " + run.State
		if run.WasLate {
			were[key]++
		}
		if run.WouldBeLate {
			wouldBe[key]++
		}
	}
	return were, wouldBe
}

// The timers that WhatIf reports as late must be those that are late in a city which really runs the other version,
// given the same commands.
func TestWhatIfPredictsSameLateCasesAsRunningOtherProcedureVersion(t *testing.T) {
	first := ProcedureTexts["permit"]
	second := Replaced(first,
		"within: 5 working days,", "within: [{when: data.size > 4, within: 2 working days}, 8 working days],")
	second = Replaced(second, "size: {", "size: {by: applicant, ")
	second = Replaced(second, "Ký | Sign\n    within: 1 working day", "Ký | Sign\n    within: 20 working hours")

	for seed := range uint64(3) {
		a, b := CityRunning(t, first), CityRunning(t, second)
		a.WorkAtRandom(seed, 150)
		b.WorkAtRandom(seed, 150)
		lateInFirst, underSecond := countLateRuns(whatIfUnder(a, second))
		lateInSecond, underFirst := countLateRuns(whatIfUnder(b, first))

		if !maps.Equal(underSecond, lateInSecond) {
			t.Errorf("seed %d: WhatIf under the second version finds %v late, want %v", seed, underSecond, lateInSecond)
		}
		if !maps.Equal(underFirst, lateInFirst) {
			t.Errorf("seed %d: WhatIf under the first version finds %v late, want %v", seed, underFirst, lateInFirst)
		}
		if maps.Equal(lateInFirst, lateInSecond) {
			t.Errorf("seed %d: both versions have %v late, want a difference", seed, lateInFirst)
		}
	}
}
