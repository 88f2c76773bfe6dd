package casefile_test

import (
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// The state of a case is rebuilt from its journal alone, without a procedure, a calendar or an organisation.
func ExampleApply() {
	at := time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)
	opening := &journal.Opening{Case: "0010", District: "d1", Procedure: "certificate", Version: 1}
	entries := []journal.Entry{
		{Seq: 1, At: at, Kind: journal.Opened, Event: journal.EventOpen, Actor: "dao", To: "check", Opening: opening},
		{Seq: 2, At: at.Add(time.Hour), Kind: journal.Moved, Event: "give", Actor: "dao", To: "done", Outcome: "done"},
	}

	var c casefile.Case
	for i := range entries {
		if err := casefile.Apply(&c, &entries[i]); err != nil {
			log.Fatal(err)
		}
		fmt.Println(c.ID, c.State, "ended:", c.Ended())
	}
	// Output:
	// 0010 check ended: false
	// 0010 done ended: true
}
