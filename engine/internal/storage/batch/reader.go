package batch

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Reader is a store that combines the reads which concurrent callers make about one case each. A read still begins
// after its call, so it is as fresh as without a Reader. Results may be shared, and must not be modified.
type Reader struct {
	store.Store
	loader    *Loader
	private   doer[uuid.UUID, []store.PrivateValue]
	items     doer[string, []store.Item]
	districts doer[struct{}, []store.District]
}

// NewReader returns a Reader that reads from s.
func NewReader(s store.Store) *Reader {
	items := func(ctx context.Context, district string, kinds []string) (all [][]store.Item, err error) {
		all = make([][]store.Item, len(kinds))
		for i := 0; i < len(kinds) && err == nil; i++ {
			all[i], err = s.Items(ctx, kinds[i], district)
		}
		return all, err
	}
	districts := func(ctx context.Context, district string, _ []struct{}) ([][]store.District, error) {
		heads, err := s.Districts(ctx, district)
		return [][]store.District{heads}, err
	}
	return &Reader{s, NewLoader(s), combine(s.Private), combine(items), combine(districts)}
}

// combine returns a batcher that passes the distinct requests of one district to read, which answers them in order.
func combine[Q comparable, A any](read func(context.Context, string, []Q) ([]A, error)) doer[Q, A] {
	call := func(ctx context.Context, jobs []*job[Q, A], _ bool) error {
		return answer(jobs, func(requests []Q) ([]A, error) { return read(ctx, jobs[0].district, requests) })
	}
	return &batcher[Q, A]{maxBatch: maxLoaded, maxWorkers: 2, minBacklog: minBacklog, call: call}
}

// answer sets the results of jobs with one call of read. Jobs with equal requests share one result.
func answer[Q comparable, A any](jobs []*job[Q, A], read func([]Q) ([]A, error)) error {
	var requests []Q
	places := make(map[Q]int, len(jobs))
	for _, j := range jobs {
		if _, isAsked := places[j.request]; !isAsked {
			places[j.request] = len(requests)
			requests = append(requests, j.request)
		}
	}

	results, err := read(requests)
	if err != nil {
		return err
	}
	// Results are matched to requests by position, which is impossible if the counts differ.
	if len(results) != len(requests) {
		return fmt.Errorf("%w: %d answers for %d cases", store.ErrUnavailable, len(results), len(requests))
	}

	for _, j := range jobs {
		j.result = results[places[j.request]]
	}
	return nil
}

// Load implements [store.Cases].
func (r *Reader) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	if len(keys) != 1 {
		return r.Store.Load(ctx, keys)
	}
	loaded, err := r.loader.Load(ctx, keys[0])
	if errors.Is(err, store.ErrCorrupt) { // another case of the batch may be the cause
		return r.Store.Load(ctx, keys)
	}
	return []store.Loaded{loaded}, err
}

// Private implements [store.PrivateValues].
func (r *Reader) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	if len(ids) != 1 {
		return r.Store.Private(ctx, district, ids)
	}
	values, err := r.private.do(ctx, district, ids[0])
	if errors.Is(err, store.ErrCorrupt) {
		return r.Store.Private(ctx, district, ids)
	}
	return [][]store.PrivateValue{slices.Clone(values)}, err
}

// Items implements [store.Items].
func (r *Reader) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	items, err := r.items.do(ctx, district, kind)
	return slices.Clone(items), err
}

// Districts implements [store.Store].
func (r *Reader) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	if len(names) != 1 {
		return r.Store.Districts(ctx, names...)
	}
	heads, err := r.districts.do(ctx, names[0], struct{}{})
	return slices.Clone(heads), err
}
