package finding_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// See [world.do] for the notation of stories.

// checkNews follows a journal as a subscriber does. At each entry, every party of every finding must have been reported
// as new, then or earlier. Nothing may be reported as new twice, or the scheduler would flag it without end.
func checkNews(r finding.ConfigLog, m *procedure.Machine, entries []journal.Entry) error {
	announced := map[[3]string]bool{}
	h := history.New(r, m)
	for n, e := range entries {
		if err := h.Continue(entries[n:n+1], e.At); err != nil {
			return err
		}
		found := finding.Find(r, h)
		news, newsErr := finding.NewSince(r, h, found, e.Seq-1)
		repeats, repeatsErr := finding.NewSince(r, h, found, e.Seq)
		if err := errors.Join(newsErr, repeatsErr); err != nil {
			return err
		}
		if len(repeats) > 0 {
			return fmt.Errorf("entry %d: %+v is news again", e.Seq, found[repeats[0]])
		}

		for i, f := range found {
			// a finding without parties must be reported too
			for _, party := range append([]finding.Party{{}}, f.Parties...) {
				key := [3]string{f.Indicator, party.Unit, party.Officer}
				if !announced[key] && !slices.Contains(news, i) {
					return fmt.Errorf("entry %d: %v was never announced", e.Seq, key)
				}
				announced[key] = true
			}
		}
	}
	return nil
}

func TestEveryFindingOfRandomCaseIsAnnouncedAsNewAtSomeJournalEntry(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		task := newTask(t) // its cases go round in loops
		wander(r, task, 30)
		if err := checkNews(task, task.machine, task.entries); err != nil {
			r.Fatal(err)
		}
	})
}

// A corrected calendar makes the step expire again after a handover. The whole overrun is charged to the time before
// the forward.
func TestOverdueFindingNamesEarlierAssigneeAfterCalendarCorrection(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 09:00 expert claim`)
	w.reorganise("05/05/2026 08:00", func(f *organisation.File) {
		f.Units = append(f.Units, organisation.Unit{ID: "other", Level: "commune", Officers: []organisation.Officer{{ID: "other", Roles: []string{"expert"}}}})
		b := &f.Roles[slices.IndexFunc(f.Roles, func(b organisation.Binding) bool { return b.Role == "expert" })]
		b.Units = []string{"expert", "other"}
	})
	w.do("25/05/2026 09:00 expert forward unit=other reason")
	w.close("25/05/2026 10:00", "2026-05-06")
	w.do("27/05/2026 08:00")
	w.wantParties("overdue", "held expert/expert")
}

func TestPingPongFindingIsAnnouncedAsNewForEachOfficerWhoJoinsLoop(t *testing.T) {
	w := newTask(t)
	w.play(begun + `
		03/03/2026 09:00 a forward unit=e reason
		03/03/2026 10:00 e forward unit=a reason
		04/03/2026 09:00 a forward unit=e reason
		04/03/2026 10:00 e forward unit=a reason`)
	w.wantParties("ping-pong", "sent a/a", "sent e/e")
	if err := checkNews(w, w.machine, w.entries); err != nil {
		t.Error(err)
	}
}
