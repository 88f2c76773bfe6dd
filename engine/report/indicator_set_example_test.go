package report_test

import (
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// This example checks a case from another system's event log. The case reaches the land office on 2 March, and nothing
// happens to it for three months.
func ExampleIndicatorSet() {
	hours, err := procedures.Calendar("weekdays")
	if err != nil {
		log.Fatal(err)
	}
	indicators, err := report.IndicatorSet("logs")
	if err != nil {
		log.Fatal(err)
	}

	received := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	trace := finding.NewTrace(finding.ForeignSystem{Hours: hours, Indicators: indicators})
	if err := trace.Observe(received, "Review", "land"); err != nil {
		log.Fatal(err)
	}
	if err := trace.Observe(received.AddDate(0, 3, 0), "Sign", "leaders"); err != nil {
		log.Fatal(err)
	}

	for _, f := range trace.Findings() {
		fmt.Println(f.Indicator, f.Parties[0].Unit)
	}
	// Output: idle land
}
