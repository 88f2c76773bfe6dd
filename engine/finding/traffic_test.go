package finding_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
)

// The traffic of two cases: one that two units throw back and forth, and one
// that goes as it should.
func TestTraffic(t *testing.T) {
	var traffic finding.Traffic
	for _, story := range []string{`
		03/03/2026 09:00 a claim
		03/03/2026 10:00 a forward unit=b reason
		04/03/2026 09:00 b forward unit=a reason
		05/03/2026 09:00 a forward unit=b reason`, `
		05/03/2026 09:00 a submit draft
		05/03/2026 10:00 head send_back reason
		05/03/2026 11:00 a submit draft
		05/03/2026 16:00 head sign
		05/03/2026 16:30 office stamped`,
	} {
		w := newTask(t)
		w.play(begun + story)
		h, err := history.Of(w, w.machine, w.entries, w.now)
		if err != nil {
			t.Fatal(err)
		}
		traffic.Add(h)
	}
	var got []string
	for _, d := range traffic.Units.Stats() {
		got = append(got, fmt.Sprintf("%s (%s): %d cases, %d thrown; %d of %d idle; returned %d, got back %d",
			traffic.Units.Name(d.Unit), traffic.Units.Role(d.Unit), d.Cases, d.PingPongCases, d.Idle, d.Handovers, d.Returned, d.GotBack))
	}
	want := []string{
		"office (office): 2 cases, 0 thrown; 0 of 2 idle; returned 0, got back 0",
		"a (lead): 2 cases, 1 thrown; 2 of 4 idle; returned 1, got back 1",
		"b (lead): 1 cases, 1 thrown; 1 of 1 idle; returned 1, got back 1",
		"head (head): 1 cases, 0 thrown; 1 of 2 idle; returned 0, got back 0",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if n := len(traffic.Divisions.Stats()); n != 3 {
		t.Errorf("%d divisions", n)
	}
	var officers []string // A claimed a case; the others, too, had one return to them
	for _, d := range traffic.Officers.Stats() {
		officers = append(officers, traffic.Officers.Name(d.Unit))
	}
	if !slices.Equal(officers, []string{"a", "b", "head", "office"}) {
		t.Errorf("officers %v", officers)
	}
}
