package casefile

import (
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestBarredOfficerLosesTheCaseAndTheirReminders(t *testing.T) {
	queue := journal.Assignee{Unit: "land", Role: "officer"}
	for _, held := range []journal.Assignee{
		{Unit: "land", Role: "officer", Officer: "an", Returned: true},
		{Unit: "land", Role: "officer", Officer: "an", AutoAssigned: true},
	} {
		c := Case{Assignee: held, Prompts: []Prompt{{Officer: "an"}, {Officer: "binh"}}}
		c.applyExclusion(&journal.Entry{Officer: "an", Assignee: queue})
		if c.Assignee != queue {
			t.Errorf("the case is with %+v, want the unit's queue", c.Assignee)
		}
		if !reflect.DeepEqual(c.Prompts, []Prompt{{Officer: "binh"}}) {
			t.Errorf("the reminders are %+v, want only Binh's", c.Prompts)
		}
	}
}
