package finding

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestUnitsFindingDescribesItsLongestStall(t *testing.T) {
	var entries []journal.Entry
	for _, day := range []int{2, 6, 20} {
		entries = append(entries, journal.Entry{Kind: journal.Moved, At: march(day, 8)})
	}
	s := searchIn(t, "idle", entries...)
	s.Case.Outcome = procedure.Done
	idle{after: workingDays(2)}.find(s)

	want := findingOn("idle", "land", 1, 2, 3)
	want.Condition, want.Seq, want.Since, want.At = idleOverdueStep, 3, march(4, 17).Add(calendar.Tick), march(20, 8)
	want.From, want.To, want.Lost = march(6, 8), march(20, 8), 80*time.Hour
	wantEqual(t, "findings", s.found, []Finding{want})
}

func TestStallAfterSupplyNamesOfficerWhoseStepHasTimeAndSaysIfItGoesOn(t *testing.T) {
	s, period := untouched(t, heldBy("land", "lea", march(2, 8), march(13, 17)))
	period.state.StepTimer.Due = march(20, 17)
	for _, isOngoing := range []bool{false, true} {
		if isOngoing {
			period.to = nil
		}
		found, _ := s.stallIn(period, idleSupplied, workingDays(2), time.Time{})
		wantEqual(t, "parties", found.Parties, []Party{{Part: Held, Unit: "land", Officer: "lea"}})
		wantEqual(t, "says that it goes on", strings.HasSuffix(found.Condition.EN, "still no action"), isOngoing)
	}
}

func TestOnlyHeadsReminderDuringStallMakesItUrgent(t *testing.T) {
	reminder := journal.Entry{Kind: journal.Reminded}
	automatic := journal.Entry{Kind: journal.Reminded, Heads: []string{"hal"}}
	s := searchIn(t, "idle", journal.Entry{}, automatic, journal.Entry{}, reminder)
	if e := s.firstReminder(&span{from: &s.Entries[0], to: &s.Entries[2]}); e != nil {
		t.Errorf("entry %d counts as a reminder in the first stall, want none", e.Seq)
	}
	if s.firstReminder(&span{from: &s.Entries[2]}) != &s.Entries[3] {
		t.Error("the reminder does not count in the second stall")
	}
}

func TestLastStallInAnotherSystemsLogIsNotSaidToGoOn(t *testing.T) {
	s, period := untouched(t)
	s.Machine, period.to = nil, nil
	found, _ := s.stallIn(period, idleOverdueStep, workingDays(2), time.Time{})
	wantEqual(t, "condition", found.Condition, idleOverdueStep)
}
