package report

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/internal/attribution"
)

// Steps adds up what a unit did in the cases that count in a period. A case counts on the day of the first due date
// that it missed, or else on that of its result or ending. All its time counts then, whenever it was spent.
type Steps struct {
	Count int `json:"steps"` // the number of steps in which the unit had a part; all visits to a step of a case are one
	// Over is how many of them took longer than they were allowed. Each counts by the unit's fraction of its excess.
	Over float64 `json:"steps_over"`
	// OverrunSeconds is the working time beyond the limits that is charged to the unit and its officers.
	OverrunSeconds int64 `json:"overrun_seconds"`
}

// stepsOf describes the amounts of a unit.
func stepsOf(sum attribution.Amounts) Steps {
	return Steps{Count: int(sum.Count), Over: fromMillionths(sum.Over), OverrunSeconds: seconds(sum.Overrun)}
}

func fromMillionths(n int64) float64 { return float64(n) / attribution.Whole }

func seconds(d time.Duration) int64 { return int64(d / time.Second) }

// compareSteps puts the unit with more excess first, and then the one with more steps.
func compareSteps(a, b Steps) int {
	return cmp.Or(cmp.Compare(b.OverrunSeconds, a.OverrunSeconds), cmp.Compare(b.Count, a.Count))
}
