package report

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// Steps totals the steps that a unit worked on, and their overruns, for one reporting period. An overrun is working
// time beyond a step's time budget. Only overruns that contributed to a missed due date are included.
//
// A late case belongs to the period in which it first missed a due date. Any other case belongs to the period in which
// it got its result or ended. All of a case's time counts in that period, whenever it was spent.
type Steps struct {
	// the number of steps that the unit worked on; repeated visits of a case to a step count as one
	Count int `json:"steps"`
	// Over is the number of those steps that had an overrun, weighted by the unit's part in it. For example, causing
	// half of one step's overrun adds 0.5.
	Over float64 `json:"steps_over"`
	// OverrunSeconds is the total overrun that is charged to the unit and its officers.
	OverrunSeconds int64 `json:"overrun_seconds"`
}

// stepsOf converts a unit's accumulated amounts to the form used in responses.
func stepsOf(sum attribution.Amounts) Steps {
	return Steps{Count: int(sum.Count), Over: fromMillionths(sum.Over), OverrunSeconds: seconds(sum.Overrun)}
}

func fromMillionths(n int64) float64 { return float64(n) / attribution.Whole }

func seconds(d time.Duration) int64 { return int64(d / time.Second) }

// compareSteps orders units by overrun, largest first. Ties go to the unit that worked on more steps.
func compareSteps(a, b Steps) int {
	return cmp.Or(cmp.Compare(b.OverrunSeconds, a.OverrunSeconds), cmp.Compare(b.Count, a.Count))
}
