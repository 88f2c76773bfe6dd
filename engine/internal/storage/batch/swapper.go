package batch

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/store"
)

// Swapper combines concurrent compare-and-swaps of a district's items into one transaction. It is safe for concurrent
// use.
type Swapper struct {
	batcher doer[store.Swap, bool]
}

// NewSwapper returns a Swapper that writes to s.
func NewSwapper(s store.Swapper) *Swapper {
	call := func(ctx context.Context, jobs []*job[store.Swap, bool], _ bool) error {
		byName := func(a, b *job[store.Swap, bool]) int { return strings.Compare(a.request.Name, b.request.Name) }
		jobs = slices.SortedStableFunc(slices.Values(jobs), byName)
		swaps := make([]store.Swap, len(jobs))
		for i, j := range jobs {
			swaps[i] = j.request
		}

		swapped, err := s.SwapItems(ctx, jobs[0].district, swaps)
		if err != nil {
			return err
		}
		for i, j := range jobs {
			j.result = swapped[i]
		}
		return nil
	}
	return &Swapper{&batcher[store.Swap, bool]{maxBatch: MaxChanges, maxWorkers: 2, minBacklog: minBacklog, call: call}}
}

// Swap applies swap to an item of district, and reports whether the item was as swap had seen it. After an error, the
// outcome is unknown.
func (s *Swapper) Swap(ctx context.Context, district string, swap store.Swap) (bool, error) {
	return s.batcher.do(ctx, district, swap)
}
