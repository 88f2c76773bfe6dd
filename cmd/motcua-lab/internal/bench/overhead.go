package bench

import (
	"context"
	"iter"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// overhead records the store calls that a benchmark must exclude from the cost of a case: calls for the virtual clock,
// for polling and for the simulator. PostgreSQL reports only the total work of a database. The benchmark therefore
// replays these calls on their own afterwards, and subtracts their cost.
type overhead struct {
	mu          sync.Mutex
	isRecording bool
	calls       []storeCall
}

// storeCall is a recorded call to a store, which can be replayed on another store.
type storeCall func(context.Context, store.Store) error

// begin starts recording the store calls whose cost must be subtracted from a measurement. Call it when that
// measurement starts; earlier calls are ignored.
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

// measure returns the total cost of the store calls that were recorded as overhead, such as polling. The database
// reports only totals, so measure repeats those calls on their own, on new connections. The benchmark then subtracts
// this cost from its result.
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

// engineStore is the store that the engine uses while a benchmark simulates a city. Some of the engine's calls are not
// caused by any case: they read the virtual clock, or poll for work. engineStore records those calls, so that the
// benchmark can subtract their cost from its result.
type engineStore struct {
	countingWallStore
	overhead *overhead
}

// Now implements [store.Clock]. A simulation reads its virtual clock from the database, whereas a real server needs no
// SQL to tell the time. The call is therefore recorded, to be subtracted from the benchmark's result.
func (s engineStore) Now(ctx context.Context) (time.Time, bool, error) {
	s.overhead.record(func(ctx context.Context, st store.Store) error {
		_, _, err := st.Now(ctx)
		return err
	})
	return s.Store.Now(ctx)
}

// Advance implements [store.Clock]. It records the call as overhead, because only a simulation advances the clock.
func (s engineStore) Advance(ctx context.Context, to time.Time) error {
	s.overhead.record(func(ctx context.Context, st store.Store) error { return st.Advance(ctx, to) })
	return s.Store.Advance(ctx, to)
}

// Districts implements [store.Store]. The engine polls for background work by calling Districts without any names.
// Polling is not part of the cost of a case, so such a call is recorded, to be subtracted from the benchmark's result.
func (s engineStore) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	if len(names) == 0 {
		s.overhead.record(func(ctx context.Context, st store.Store) error {
			_, err := st.Districts(ctx)
			return err
		})
	}
	return s.Store.Districts(ctx, names...)
}

// Items implements [store.Items]. Background jobs poll for work by calling Items with an empty district, which means
// all districts. Polling is not part of the cost of a case, so such a call is recorded, to be subtracted from the
// benchmark's result.
func (s engineStore) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	if district == "" {
		s.overhead.record(func(ctx context.Context, st store.Store) error {
			_, err := st.Items(ctx, kind, "")
			return err
		})
	}
	return s.Store.Items(ctx, kind, district)
}

// simulatorStore is the store that the city simulator uses to read journals. A real server would not make those reads.
// So simulatorStore records them, and the benchmark later subtracts their cost from its result.
type simulatorStore struct {
	store.Store
	overhead *overhead
}

// Journal implements [store.Cases]. Only the city simulator calls this method, and a real server would not make the
// read. The call is therefore recorded, to be subtracted from the benchmark's result.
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
