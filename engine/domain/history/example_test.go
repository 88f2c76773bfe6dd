package history_test

import (
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/procedures"
)

// In another system's log, a case goes from the desk to the land office, and comes straight back.
func ExampleHistory_Observe() {
	hours, err := procedures.Calendar("weekdays")
	if err != nil {
		log.Fatal(err)
	}
	h := history.New(finding.ForeignSystem{Hours: hours}, nil)

	monday := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	for day, unit := range []string{"desk", "land", "desk"} {
		event := history.Observation{At: monday.AddDate(0, 0, day), Assignee: journal.Assignee{Unit: unit}}
		if err := h.Observe(event); err != nil {
			log.Fatal(err)
		}
	}

	for _, period := range h.HoldingPeriods[history.Units] {
		fmt.Printf("%s: %s, returned: %t\n", period.At.Weekday(), period.Unit, period.Return > 0)
	}
	// Output:
	// Monday: desk, returned: false
	// Tuesday: land, returned: false
	// Wednesday: desk, returned: true
}
