package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

func TestTimersAndReorganisationsAreRecordedInTheOrderInWhichTheyHappened(t *testing.T) {
	// The step's warning is due on Tuesday at 16:00, and the step on Wednesday at 09:00.
	w := opened(t, "floors=3")
	w.staff(t, "2026-03-02 10:00", theDesk, "north han:expert")
	w.staff(t, "2026-03-03 16:30", theDesk, "works<north han:expert")
	w.staff(t, "2026-03-04 10:00", theDesk, "land<works han:expert")
	w.follow(t, "2026-03-04 11:00", "")
	if got, want := w.kinds(4), "warned reorganised expired reorganised"; got != want {
		t.Errorf("the entries are %q, want %q", got, want)
	}
}

// The step lasts until the inspection on 10 March, and the case is due on the 16th. Then 4 March is made a day off.
func TestNewDayOffPostponesALimitInWorkingDaysButNotALaterDate(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han plan inspect_on=2026-03-10")
	w.correct(t, "2026-03-03 09:00", "2026-03-04")
	w.due(t, sla.StepTimer, "2026-03-10 17:00")
	w.due(t, "legal", "2026-03-17 17:00")
}
