package httpapi

import "testing"

// The feed leaves out the entries of a damaged journal, here those at positions 3 and 4.
func TestEventFeedRepeatsNoEventWhenJournalPositionsAreMissing(t *testing.T) {
	shared := &tail{grown: make(chan struct{})}
	shared.extend([]event{{position: 1}, {position: 2}, {position: 5}, {position: 6}})

	for position, want := range map[int64]int{2: 2, 3: 2, 5: 1, 6: 0, 7: 0} {
		if more, _, isBuffered := shared.after(position); !isBuffered || len(more) != want {
			t.Errorf("after %d: %v, buffered: %t; want the last %d events", position, more, isBuffered, want)
		}
	}
}
