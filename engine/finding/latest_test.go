package finding_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// checkLatest continues one history entry by entry, as a subscriber does. At each entry, latest must prove what a
// full search of a new history proves, under the same ids. Every short scenario is checked so too.
func checkLatest(r finding.Register, m *procedure.Machine, entries []casefile.Entry, latest func(finding.Register, *history.History) []finding.Finding) error {
	h := history.New(r, m)
	for i, e := range entries {
		full, err := finding.Of(r, m, entries[:i+1], e.At)
		if err == nil {
			err = h.Continue(entries[i:i+1], e.At)
		}
		if err != nil {
			return err
		}
		if want, got := provedBy(e.Seq, full), provedBy(e.Seq, latest(r, h)); !reflect.DeepEqual(want, got) {
			return fmt.Errorf("entry %d: %s", e.Seq, cmp.Diff(want, got))
		}
	}
	return nil
}

func provedBy(seq int64, found []finding.Finding) (idsAndFindings []any) {
	for i, f := range found {
		if f.Seq == seq {
			idsAndFindings = append(idsAndFindings, finding.ID(found, i), f)
		}
	}
	return idsAndFindings
}

func TestTheLatestFindingsAreThoseOfAFullSearch(t *testing.T) {
	all := machines(t)
	rapid.Check(t, func(r *rapid.T) {
		w := newWalk(r, rapid.SampledFrom(all).Draw(r, "procedure"))
		for range rapid.IntRange(2, 25).Draw(r, "steps") {
			w.step()
		}
		if err := checkLatest(w.register, w.machine, w.entries, finding.FindLatest); err != nil {
			r.Fatal(err)
		}
		task := newTask(t) // its cases go round in loops
		wander(r, task, 30)
		if err := checkLatest(task, task.machine, task.entries, finding.FindLatest); err != nil {
			r.Fatal(err)
		}
	})
}

// The planted bug searches only at entries that hand the case on.
func TestCheckLatestCatchesAPlantedBug(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		05/05/2026 08:10 expert claim
		25/05/2026 16:40 expert submit
		26/05/2026 08:10 leader sign`)
	planted := func(r finding.Register, h *history.History) []finding.Finding {
		return slices.DeleteFunc(finding.FindLatest(r, h), func(f finding.Finding) bool { return !h.Entries[f.Seq-1].IsArrival() })
	}
	if checkLatest(w, w.machine, w.entries, planted) == nil {
		t.Error("it was not caught")
	}
}

// A corrected calendar makes the step late anew after a handover. Of the 40 hours of excess, the officer has 24, their
// unit 11 and the receiver, who is not named, 5.
func TestADelayMayBeProvedAfterItsHandover(t *testing.T) {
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
	w.wantParties("overdue", "held expert/expert, held expert")
}

func TestTheLatestLoopSurvivesAnEarlierRunOfHandovers(t *testing.T) {
	w := newTask(t)
	w.play(begun + `
		03/03/2026 09:00 a forward unit=e reason
		03/03/2026 10:00 e forward unit=c reason
		03/03/2026 11:00 c record position
		04/03/2026 09:00 c forward unit=b reason
		04/03/2026 10:00 b forward unit=d reason
		04/03/2026 11:00 d forward unit=c reason`)
	w.wantParties("ping-pong", "sent b, sent d, sent c")
	if err := checkLatest(w, w.machine, w.entries, finding.FindLatest); err != nil {
		t.Error(err)
	}
}
