package batch

import (
	"context"
	"fmt"

	"github.com/motcua/motcua/engine/store"
)

// maxLoaded is the maximum number of cases loaded in one batch. Larger batches take longer and gain nothing.
const maxLoaded = 256

// Loader reads cases from the store. It combines concurrent requests into one call. It is safe for concurrent use.
type Loader struct {
	batcher doer[store.Key, store.Loaded]
}

// NewLoader returns a Loader that reads from s.
func NewLoader(s store.Store) *Loader {
	load := func(ctx context.Context, jobs []*job[store.Key, store.Loaded], _ bool) error {
		return loadCases(ctx, s, jobs)
	}
	return &Loader{&batcher[store.Key, store.Loaded]{
		maxBatch:   maxLoaded,
		maxWorkers: 2,
		minBacklog: minBacklog,
		mixes:      s.MixesDistricts(),
		call:       load,
	}}
}

// loadCases loads the cases that the jobs ask for in one call to the store, and sets each job's result. Jobs that ask
// for the same case share one result.
func loadCases(ctx context.Context, s store.Cases, jobs []*job[store.Key, store.Loaded]) error {
	var keys []store.Key
	places := make(map[store.Key]int, len(jobs))
	for _, j := range jobs {
		if _, isAsked := places[j.request]; !isAsked {
			places[j.request] = len(keys)
			keys = append(keys, j.request)
		}
	}

	loaded, err := s.Load(ctx, keys)
	if err != nil {
		return err
	}
	// Results are matched to keys by position, which is impossible if the counts differ.
	if len(loaded) != len(keys) {
		return fmt.Errorf("%w: %d answers for %d cases", store.ErrUnavailable, len(loaded), len(keys))
	}

	for _, j := range jobs {
		j.result = loaded[places[j.request]]
	}
	return nil
}

// Load returns a case with its journal. If the case does not exist, the result's Seq is 0. The result may be shared
// with other callers, and must not be modified.
func (l *Loader) Load(ctx context.Context, k store.Key) (store.Loaded, error) {
	return l.batcher.do(ctx, k.District, k)
}
