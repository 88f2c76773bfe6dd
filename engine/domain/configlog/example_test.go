package configlog_test

import (
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/procedures"
)

// This example records a district's calendar and its only unit. Fold accepts the records until one is altered.
func ExampleFold() {
	hours, err := procedures.Calendar("weekdays")
	if err != nil {
		log.Fatal(err)
	}
	desk := organisation.Unit{ID: "desk", Head: "dao", Officers: []organisation.Officer{{ID: "dao"}}}
	file := organisation.File{Units: []organisation.Unit{desk}}

	now := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	empty := configlog.State{District: "ward"}
	records, err := empty.RecordsForCalendar(hours, file.Facts(), "an", now)
	if err != nil {
		log.Fatal(err)
	}

	state, err := configlog.Fold("ward", records)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("head:", state.Timeline.At(now.Add(time.Hour)).Unit("desk").Head)

	records[1].By = "binh"
	_, err = configlog.Fold("ward", records)
	fmt.Println("forgery noticed:", err != nil)
	// Output:
	// head: dao
	// forgery noticed: true
}
