package finding_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/finding"
)

func init() { testenv.FixProperties(20) }

// commandsByState lists the commands that a task's holder may give in each state: to every unit,
// with and without adding something.
var commandsByState = map[string][]string{
	"route": {"place"},
	"work":  {"not_ours reason", "forward reason", "forward reason", "ask reason", "submit", "record position", "ask reason position", "submit draft", "show"},
	"asked": {"answer reason"},
	"sign":  {"send_back reason", "send_back reason", "sign"},
	"stamp": {"stamped"},
	"ruled": {"name position"}, "ordered": {"finish draft"},
	"shown": {"redo reason", "fine"},
}

// wander moves a task at random between its units. Refused commands are part of the
// test.
func wander(t *rapid.T, w *world, most int) {
	now := at("02/03/2026 08:00")
	w.do("02/03/2026 08:00 office open")
	units := []string{"a", "b", "c", "dept"}[:rapid.IntRange(2, 4).Draw(t, "units")]
	for range rapid.IntRange(1, most).Draw(t, "steps") {
		if w.c.Ended() {
			break
		}
		now = now.Add(rapid.SampledFrom([]time.Duration{time.Minute, 20 * time.Minute, 20 * time.Minute, 26 * time.Hour}).Draw(t, "gap"))
		move := rapid.SampledFrom(commandsByState[w.c.State]).Draw(t, "move")
		if strings.HasPrefix(move, "place") || strings.HasPrefix(move, "forward") || strings.HasPrefix(move, "name") {
			move += " unit=" + rapid.SampledFrom(units).Draw(t, "unit")
		}
		_ = w.execute(w.command(w.c.Holder.Unit+" "+move), now)
	}
}

// The detectors agree with a naive reader that follows the written definitions and
// starts again at every entry.
func TestNaiveReadersAgree(t *testing.T) {
	compared := []string{"ping-pong", "passed-on"}
	unitsOnly := newWorld(t, "task", strings.Replace(circulating(t), "{returns:", "{level: unit, returns:", 1)).framework
	seen := map[string]int{}
	rapid.Check(t, func(r *rapid.T) {
		w := newTask(t)
		w.framework = unitsOnly
		wander(r, w, 40)
		h := naive{}
		for i, e := range w.entries {
			h = h.later(e)
			found, err := finding.Of(w, w.machine, w.entries[:i+1], e.At)
			if err != nil {
				r.Fatal(err)
			}
			var got []string
			for _, f := range found {
				if slices.Contains(compared, f.Indicator) {
					got = append(got, fmt.Sprint(f.Indicator, " ", cites(f.Cites)))
					seen[f.Indicator]++
				}
			}
			if diff := cmp.Diff(h.found(), got, cmpopts.EquateEmpty()); diff != "" {
				for _, e := range w.entries[:i+1] {
					r.Log(e.Seq, e.At.In(time.FixedZone("", 7*3600)).Format("02 15:04"), e.Event, e.Holder.Unit, len(e.Documents))
				}
				r.Fatalf("findings (-naive +got):\n%s", diff)
			}
		}
		w.checkDesigned(r)
		w.checkReportedOnce(r)
	})
	if len(seen) < len(compared) && testenv.Full { // each has a story of its own in TestCirculation
		t.Errorf("hardly anything was found: %v", seen)
	}
}

// checkDesigned checks that including designed rounds keeps all other findings and marks the
// additional ones.
func (w *world) checkDesigned(r *rapid.T) {
	w.designed = true
	all := slices.DeleteFunc(w.findings(), func(f finding.Finding) bool { return f.Designed })
	w.designed = false
	if diff := cmp.Diff(w.findings(), all, cmpopts.EquateEmpty()); diff != "" {
		r.Fatalf("findings without the designed ones (-default +after filtering):\n%s", diff)
	}
}

// checkReportedOnce checks that an ongoing finding is reported once: no two of an indicator begin
// with the same entry.
func (w *world) checkReportedOnce(r *rapid.T) {
	begun := map[string]bool{}
	for _, f := range w.findings() {
		key := fmt.Sprint(f.Indicator, f.Cites[0])
		if begun[key] {
			r.Fatalf("%s is said twice: %+v", key, f)
		}
		begun[key] = true
	}
}
