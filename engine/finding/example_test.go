package finding_test

import (
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// A case of another system is seen with the land office on 2 March, and nothing happens to it for three months.
func ExampleOfObservations() {
	hours, err := procedures.Calendar("weekdays")
	if err != nil {
		log.Fatal(err)
	}
	indicators, err := report.Framework("logs")
	if err != nil {
		log.Fatal(err)
	}

	received := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	seen := []finding.Observation{{At: received, State: "Review", Holder: casefile.Holder{Unit: "land"}}}
	system := finding.ForeignSystem{Hours: hours, Indicators: indicators}
	found, err := finding.OfObservations(system, seen, received.AddDate(0, 3, 0))
	if err != nil {
		log.Fatal(err)
	}
	for _, f := range found {
		fmt.Println(f.Indicator, f.Parties[0].Unit)
	}
	// Output: idle land
}
