package batch

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/engine/store"
)

// takingTime returns a fake store whose commits last for the given time.
func takingTime(each time.Duration) *gate {
	return &gate{fail: func([]store.Change) error {
		time.Sleep(each)
		return nil
	}}
}

// Without gathering, the first caller would alternate with the other three for ever.
func TestCallersThatComeBackSoonShareEachCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := takingTime(time.Millisecond)
		c := NewCommitter(g, unobserved)
		var callers sync.WaitGroup
		for caller := range byte(4) {
			callers.Go(func() {
				for seq := range int64(5) {
					if _, err := c.Commit(t.Context(), changeOf(caller, seq)); err != nil {
						t.Error(err)
					}
					time.Sleep(time.Duration(caller+1) * 100 * time.Microsecond)
				}
			})
			synctest.Wait()
		}
		callers.Wait()

		if got, want := g.sizes(), []int{1, 3, 1, 4, 4, 4, 3}; !slices.Equal(got, want) {
			t.Errorf("batches of %v, want %v", got, want)
		}
	})
}

func TestCommitWaitsOnlyBrieflyForCallerThatDoesNotComeBack(t *testing.T) {
	for name, c := range map[string]struct {
		commit, wait time.Duration
		queued       int
	}{
		"as long as a commit":   {commit: time.Millisecond, queued: 1, wait: time.Millisecond},
		"less if that is long":  {commit: 50 * time.Millisecond, queued: 1, wait: maxGatherTime},
		"not if enough wait":    {commit: time.Millisecond, queued: maxGathered},
		"not if it is cheap":    {commit: minGatherTime / 2, queued: 1},
		"not after a slow call": {commit: 2 * slowCall, queued: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			committer := NewCommitter(takingTime(c.commit), unobserved)
			began := time.Now()
			// Each of these commits is half done when the next change arrives.
			commit(t.Context(), committer, changeOf(100, 1))
			time.Sleep(c.commit / 2)
			for i := range byte(minBusyCalls - 1) {
				commit(t.Context(), committer, changeOf(101+i, 1))
				time.Sleep(c.commit)
			}

			var last func() (store.Outcome, error)
			for i := range c.queued {
				last = commit(t.Context(), committer, changeOf(byte(i), 1))
				synctest.Wait()
			}

			_, err := last()
			if wait := time.Since(began) - (minBusyCalls+1)*c.commit; err != nil || wait != c.wait {
				t.Errorf("%s: waited %v, %v; want %v", name, wait, err, c.wait)
			}
		})
	}
}

func TestLoneCallerNeverWaitsForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCommitter(takingTime(time.Millisecond), unobserved)
		began := time.Now()
		for seq := range int64(5) {
			if _, err := c.Commit(t.Context(), changeOf(1, seq)); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(began); took != 5*time.Millisecond {
			t.Errorf("five commits of 1 ms took %v", took)
		}
	})
}
