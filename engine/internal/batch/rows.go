package batch

import (
	"context"
	"fmt"

	"github.com/motcua/motcua/engine/store"
)

// maxRows is the size of the largest batch of rows. A larger one takes longer and gains nothing.
const maxRows = 256

// RowLoader reads the case rows of concurrent callers in one call. It is safe for concurrent use.
type RowLoader struct {
	batcher[store.Key, store.Row]
}

// NewRowLoader returns a loader for a store.
func NewRowLoader(s store.Store) *RowLoader {
	read := func(ctx context.Context, jobs []*job[store.Key, store.Row], _ bool) error {
		return readRows(ctx, s, jobs)
	}
	return &RowLoader{batcher[store.Key, store.Row]{
		maxBatch:   maxRows,
		maxWorkers: 2,
		minBacklog: minBacklog,
		mixes:      s.MixesDistricts(),
		call:       read,
	}}
}

// readRows gives each job its row, with one call of the store.
func readRows(ctx context.Context, s store.Store, jobs []*job[store.Key, store.Row]) error {
	keys := make([]store.Key, len(jobs))
	for i, j := range jobs {
		keys[i] = j.request
	}

	rows, err := s.Rows(ctx, keys)
	if err != nil {
		return err
	}
	if len(rows) != len(keys) {
		return fmt.Errorf("%w: %d rows for %d cases", store.ErrUnavailable, len(rows), len(keys))
	}

	for i, j := range jobs {
		j.result = rows[i]
	}
	return nil
}

// Load returns the row of a case. Its Seq is 0 if there is no such case.
func (l *RowLoader) Load(ctx context.Context, k store.Key) (store.Row, error) {
	return l.do(ctx, k.District, k)
}
