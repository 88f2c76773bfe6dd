package bench

import (
	"context"
	"iter"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// overhead records the calls to a store that no case causes: those of the virtual clock, of polling and of the
// simulator. PostgreSQL counts only the work of a whole database, so these calls are repeated alone afterwards, and
// what they cost then is subtracted.
type overhead struct {
	mu          sync.Mutex
	isRecording bool
	calls       []storeCall
}

// storeCall repeats a call on a store.
type storeCall func(context.Context, store.Store) error

// begin starts the recording.
func (o *overhead) begin() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.isRecording = true
}

func (o *overhead) record(call storeCall) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.isRecording {
		o.calls = append(o.calls, call)
	}
}

// measure repeats the recorded calls on new connections, and returns their costs.
func (o *overhead) measure(ctx context.Context, db database) (costs, error) {
	o.mu.Lock()
	defer o.mu.Unlock()

	repeated, err := db.measure(ctx, func() (sample, error) {
		st, err := db.open(ctx)
		if err != nil {
			return sample{}, err
		}
		defer st.Close()

		for _, call := range o.calls {
			if err := call(ctx, st); err != nil {
				return sample{}, err
			}
		}
		return sample{}, nil
	})
	return repeated.costs, err
}

// engineStore is the store of a simulation's engine. It records the virtual clock and polling as overhead.
type engineStore struct {
	countingWallStore
	overhead *overhead
}

// Now implements [store.Clock]. On a real clock it would send no statement.
func (s engineStore) Now(ctx context.Context) (time.Time, bool, error) {
	s.overhead.record(func(ctx context.Context, st store.Store) error {
		_, _, err := st.Now(ctx)
		return err
	})
	return s.Store.Now(ctx)
}

// Advance implements [store.Clock].
func (s engineStore) Advance(ctx context.Context, to time.Time) error {
	s.overhead.record(func(ctx context.Context, st store.Store) error { return st.Advance(ctx, to) })
	return s.Store.Advance(ctx, to)
}

// Districts implements [store.Store]. An engine polls for work by reading the heads of all districts.
func (s engineStore) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	if len(names) == 0 {
		s.overhead.record(func(ctx context.Context, st store.Store) error {
			_, err := st.Districts(ctx)
			return err
		})
	}
	return s.Store.Districts(ctx, names...)
}

// Items implements [store.Items]. The background jobs poll by reading one kind of item in all districts.
func (s engineStore) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	if district == "" {
		s.overhead.record(func(ctx context.Context, st store.Store) error {
			_, err := st.Items(ctx, kind, "")
			return err
		})
	}
	return s.Store.Items(ctx, kind, district)
}

// simulatorStore is the store through which a simulator watches its cases. It records those reads as overhead.
type simulatorStore struct {
	store.Store
	overhead *overhead
}

// Journal implements [store.Cases].
func (s simulatorStore) Journal(
	ctx context.Context, district string, id uuid.UUID, after int64,
) iter.Seq2[store.Record, error] {
	s.overhead.record(func(ctx context.Context, st store.Store) error {
		for _, err := range st.Journal(ctx, district, id, after) {
			if err != nil {
				return err
			}
		}
		return nil
	})
	return s.Store.Journal(ctx, district, id, after)
}
