package finding

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func partsOf(values []Value) (parts []int64) {
	for _, v := range values {
		parts = append(parts, v.Part)
	}
	return parts
}

func TestTasksAreCountedInFourOfficialCategories(t *testing.T) {
	tasks := Tally{New: 63, Due: Outcomes{Early: 1, InTime: 2, Unlimited: 4, Late: 8, Within: 16, Overdue: 32}}
	for name, counted := range map[string]ProcedureTally{
		"an internal procedure": {Name: "task", Tasks: tasks},
		"any other procedure":   {Name: "task", Filed: tasks},
	} {
		got := tasksReading{Procedure: "task"}.Values(&Sum{Procedures: []ProcedureTally{counted}})
		wantEqual(t, name, partsOf(got), []int64{7, 8, 16, 32})
	}
}

func TestOnTimeRateShowsResultsThatWereReadyOnPaperOnlyIfThereAreAny(t *testing.T) {
	var sum Sum
	sum.Filed.addToRate(&History{}, false)
	wantEqual(t, "without", partsOf(onTimeReading{}.Values(&sum)), []int64{1, 0, 0, 0, 0, 0})
	sum.Filed.addToRate(&History{ReadyEarlier: &journal.Entry{}}, false)
	wantEqual(t, "with one", partsOf(onTimeReading{}.Values(&sum)), []int64{2, 1, 0, 0, 0, 0, 0})
}
