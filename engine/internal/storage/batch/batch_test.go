package batch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// gate is a fake store that records its commits, and blocks each one until the test sends on the channel open.
type gate struct {
	open    chan struct{} // each value sent releases one call; if nil, no call blocks
	isApart bool
	fail    func(batch []store.Change) error

	mu      sync.Mutex
	batches [][]uuid.UUID // the cases of each call, in order
}

func (g *gate) MixesDistricts() bool { return !g.isApart }

func (g *gate) Commit(_ context.Context, changes []store.Change) ([]store.Outcome, error) {
	var cases []uuid.UUID
	for _, c := range changes {
		cases = append(cases, c.Row.Case)
	}
	g.mu.Lock()
	g.batches = append(g.batches, cases)
	g.mu.Unlock()
	if g.open != nil {
		<-g.open
	}
	if g.fail != nil {
		if err := g.fail(changes); err != nil {
			return nil, err
		}
	}
	outs := make([]store.Outcome, len(changes))
	for i := range outs {
		outs[i] = store.Outcome{Kind: store.Won, Seq: changes[i].Row.Seq}
	}
	return outs, nil
}

// sizes returns the sizes of the batches.
func (g *gate) sizes() (all []int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, b := range g.batches {
		all = append(all, len(b))
	}
	return all
}

func unobserved([]store.Change) func(error) { return func(error) {} }

func changeOf(n byte, seq int64) store.Change {
	return store.Change{Row: store.Row{District: "d", Case: uuid.UUID{15: n}, Seq: seq}}
}

// commit calls c.Commit in a new goroutine, and returns a function that waits for the result.
func commit(ctx context.Context, c *Committer, change store.Change) (answer func() (store.Outcome, error)) {
	var out store.Outcome
	var err error
	done := make(chan struct{})
	go func() { out, err = c.Commit(ctx, change); close(done) }()
	return func() (store.Outcome, error) { <-done; return out, err }
}

func TestCommitterBatchesQueuedChangesWithoutWaitingForMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{open: make(chan struct{})}
		c := newCommitter(g, 1, unobserved)
		all := []func() (store.Outcome, error){commit(t.Context(), c, changeOf(0, 10))}
		synctest.Wait() // the first is under way, alone
		for i := range 7 {
			all = append(all, commit(t.Context(), c, changeOf(byte(i+1), int64(11+i))))
		}
		synctest.Wait()
		if got := g.sizes(); !slices.Equal(got, []int{1}) {
			t.Errorf("batches of %v while the first is under way", got)
		}
		close(g.open)
		for i, answer := range all {
			if out, err := answer(); err != nil || out.Seq != int64(10+i) {
				t.Errorf("caller %d got the answer %+v, %v", i, out, err)
			}
		}
		if got := g.sizes(); !slices.Equal(got, []int{1, 7}) {
			t.Errorf("batches of %v", got)
		}
	})
}

func TestSecondConcurrentCommitStartsOnlyUnderBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{open: make(chan struct{})}
		c := newCommitter(g, 2, unobserved)
		for i := range minBacklog {
			commit(t.Context(), c, changeOf(byte(i), 1))
			synctest.Wait()
		}
		if got := g.sizes(); !slices.Equal(got, []int{1}) {
			t.Errorf("batches of %v before the backlog", got)
		}
		for i := range 3 {
			commit(t.Context(), c, changeOf(byte(minBacklog+i), 1))
			synctest.Wait()
		}
		if got := g.sizes(); !slices.Equal(got, []int{1, minBacklog}) {
			t.Errorf("batches of %v under the backlog", got)
		}
		close(g.open)
	})
}

func TestChangesWithSameCaseOrCommandIDGoIntoSeparateBatches(t *testing.T) {
	twice := changeOf(4, 4)
	twice.Entries = []store.Record{{Command: uuid.UUID{1}}}
	other := changeOf(5, 5)
	other.Entries = []store.Record{{}, {Command: uuid.UUID{1}}}
	synctest.Test(t, func(t *testing.T) {
		g := &gate{open: make(chan struct{})}
		c := newCommitter(g, 2, unobserved)
		for _, change := range []store.Change{changeOf(1, 1), changeOf(2, 2), changeOf(2, 3), twice, other, changeOf(1, 6)} {
			commit(t.Context(), c, change)
			synctest.Wait()
		}
		close(g.open)
		synctest.Wait()
		want := [][]uuid.UUID{{{15: 1}}, {{15: 2}, {15: 4}, {15: 1}}, {{15: 2}, {15: 5}}}
		if !slices.EqualFunc(g.batches, want, slices.Equal) {
			t.Errorf("batches %v", g.batches)
		}
	})
}

func TestCallerWithCancelledContextGetsErrorButItsQueuedChangeStillCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{open: make(chan struct{})}
		c := newCommitter(g, 1, unobserved)
		first := commit(t.Context(), c, changeOf(1, 1))
		synctest.Wait()
		ctx, cancel := context.WithCancel(t.Context())
		second := commit(ctx, c, changeOf(2, 2))
		synctest.Wait()
		cancel()
		if _, err := second(); !errors.Is(err, store.ErrUnavailable) || !errors.Is(err, context.Canceled) {
			t.Errorf("the one who left: %v", err)
		}
		close(g.open)
		if _, err := first(); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		if got := g.sizes(); !slices.Equal(got, []int{1, 1}) {
			t.Errorf("batches of %v: the change of the one who left is lost", got)
		}
	})
}

func TestHungCommitBlocksOnlyItsOwnCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{open: make(chan struct{})}
		c := newCommitter(g, 1, unobserved)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		hung := commit(ctx, c, changeOf(1, 1))
		synctest.Wait()
		waiting := commit(t.Context(), c, changeOf(1, 2)) // of the same case
		if _, err := hung(); !errors.Is(err, store.ErrUnavailable) {
			t.Errorf("the hung one: %v", err)
		}
		synctest.Wait()
		if got := g.sizes(); !slices.Equal(got, []int{1, 1}) {
			t.Errorf("batches of %v", got)
		}
		close(g.open)
		if _, err := waiting(); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		b := c.batcher.(*batcher[store.Change, store.Outcome])
		if b.shared.running != 0 || len(b.own) != 0 || len(b.busy) != 0 {
			t.Errorf("%d workers, lanes %v, keys %v left", b.shared.running, b.own, b.busy)
		}
	})
}

func TestRejectedChangeDoesNotFailRestOfBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		poison := fmt.Errorf("%w: poison", store.ErrInvalid)
		g := &gate{open: make(chan struct{}), fail: func(batch []store.Change) error {
			for _, c := range batch {
				if c.Row.Seq == 3 {
					return poison
				}
			}
			return nil
		}}
		c := newCommitter(g, 1, unobserved)
		var all []func() (store.Outcome, error)
		for i := range 6 {
			all = append(all, commit(t.Context(), c, changeOf(byte(i), int64(i))))
		}
		synctest.Wait()
		close(g.open)
		for i, answer := range all {
			if _, err := answer(); (i == 3) != errors.Is(err, poison) || i != 3 && err != nil {
				t.Errorf("change %d: %v", i, err)
			}
		}
	})
}

func TestCommitterResendsSameBatchWhenStoreIsUnavailable(t *testing.T) {
	for name, c := range map[string]struct {
		lost, calls int
	}{"once": {1, 2}, "for ever": {99, 1 + len(retryDelays)}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				calls := 0
				g := &gate{fail: func([]store.Change) error {
					if calls++; calls <= c.lost {
						return fmt.Errorf("%w: cut", store.ErrUnavailable)
					}
					return nil
				}}
				_, err := newCommitter(g, 1, unobserved).Commit(t.Context(), changeOf(1, 1))
				if calls != c.calls || (err == nil) != (c.lost < c.calls) {
					t.Errorf("%d calls, %v", calls, err)
				}
				for _, b := range g.batches[1:] {
					if !slices.Equal(b, g.batches[0]) {
						t.Errorf("another batch: %v", b)
					}
				}
			})
		})
	}
}

// lockedGate is a store in which one district is locked until unlock is closed. A batch that mixes that district with
// others fails after 200 ms, as the contract of a store requires.
type lockedGate struct {
	gate
	unlock chan struct{}
}

func (g *lockedGate) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	isLocked := func(c store.Change) bool { return c.Row.District == "locked" }
	select {
	case <-g.unlock:
	default:
		if !slices.ContainsFunc(changes, isLocked) {
			break
		}
		if slices.ContainsFunc(changes, func(c store.Change) bool { return !isLocked(c) }) {
			time.Sleep(200 * time.Millisecond)
			return nil, fmt.Errorf("%w: locked", store.ErrUnavailable)
		}
		<-g.unlock
	}
	time.Sleep(time.Millisecond)
	return g.gate.Commit(ctx, changes)
}

func TestLockedDistrictDelaysCommitsOfOtherDistrictsAtMostOnce(t *testing.T) {
	for name, c := range map[string]struct {
		isApart, isAlone bool
		atMost           time.Duration
	}{
		"a store that does not mix": {true, false, 2 * time.Millisecond},
		"alone in its call":         {false, true, slowCall + 2*time.Millisecond},
		"in a mixed call":           {false, false, 205 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := &lockedGate{gate: gate{isApart: c.isApart}, unlock: make(chan struct{})}
				queue, n := newCommitter(g, 1, unobserved), byte(0)
				send := func(district string) func() (store.Outcome, error) {
					n++
					change := changeOf(n, 1)
					change.Row.District = district
					defer synctest.Wait()
					return commit(t.Context(), queue, change)
				}
				if !c.isAlone {
					send("c") // so that the next ones queue together
				}
				var stuck []func() (store.Outcome, error)
				for _, atMost := range []time.Duration{c.atMost, 2 * time.Millisecond, 2 * time.Millisecond} {
					start := time.Now()
					stuck = append(stuck, send("locked"))
					for _, answer := range []func() (store.Outcome, error){send("a"), send("b")} {
						if _, err := answer(); err != nil || time.Since(start) > atMost {
							t.Errorf("after %s: %v", time.Since(start), err)
						}
					}
				}
				close(g.unlock)
				for _, answer := range stuck {
					if _, err := answer(); err != nil {
						t.Errorf("once it is unlocked: %v", err)
					}
				}
				synctest.Wait()
				b := queue.batcher.(*batcher[store.Change, store.Outcome])
				if len(b.own) != 0 || b.shared.running != 0 {
					t.Errorf("lanes are left: %v", b.own)
				}
			})
		})
	}
}
