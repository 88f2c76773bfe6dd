package batch

import (
	"context"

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
		return answer(jobs, func(keys []store.Key) ([]store.Loaded, error) { return s.Load(ctx, keys) })
	}
	return &Loader{&batcher[store.Key, store.Loaded]{
		maxBatch:   maxLoaded,
		maxWorkers: 2,
		minBacklog: minBacklog,
		mixes:      s.MixesDistricts(),
		call:       load,
	}}
}

// Load returns a case with its journal. If the case does not exist, the result's Seq is 0. The result may be shared
// with other callers, and must not be modified.
func (l *Loader) Load(ctx context.Context, k store.Key) (store.Loaded, error) {
	return l.batcher.do(ctx, k.District, k)
}
