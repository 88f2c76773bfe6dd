package batch

import "time"

// Callers that send one command after another fall into two groups: one group's changes are committed while the other
// group queues. Four callers would thus need two commits for every four changes, and a small commit costs almost the
// same whatever it holds.
//
// So once a few commits in a row have had concurrent callers, the next one waits until the released callers have come
// back, but no longer than the last commit took. Commands that merely coincide never wait.

const (
	// minBusyCalls is how many commits in a row must have had concurrent callers.
	minBusyCalls = 3
	// maxGathered is the most changes for which a commit waits. With more callers the batches are large enough, and it
	// is faster to let the engine prepare one batch while the database writes the other.
	maxGathered = 8
	// minGatherTime is the duration below which a commit is too cheap to wait for, as in a store in memory.
	minGatherTime = 100 * time.Microsecond
	// maxGatherTime limits the wait if commits are slow.
	maxGatherTime = 5 * time.Millisecond
)

// expectReturns delays the shared lane's next batch until as many further jobs are queued as the last batch had. The
// last call to the store had the given number of jobs, and took the given time. The caller must hold b.mu.
func (b *batcher[Q, A]) expectReturns(released int, took time.Duration, wentWell bool) {
	lane := &b.shared
	lane.stopExpecting()
	expected := min(released+len(lane.queue), maxGathered)
	if !wentWell || expected == 1 {
		lane.busyCalls = 0
		return
	}

	lane.busyCalls++
	isFull := len(lane.queue) >= expected
	if lane.busyCalls < minBusyCalls || isFull || took < minGatherTime {
		return
	}

	lane.expected = expected
	lane.patience = time.AfterFunc(min(took, maxGatherTime), func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		lane.stopExpecting()
		b.startWorker(lane)
	})
}

// stopExpecting lets the lane's next batch start with any number of jobs. The caller must hold the batcher's mutex.
func (l *lane[Q, A]) stopExpecting() {
	if l.expected > 0 {
		l.expected = 0
		l.patience.Stop()
	}
}
