package overlay

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
)

// Rehearsal is the store for a dry run of a configuration change. Like an [Overlay], it reads from an underlying store
// and keeps commits in memory. In addition, it accepts new configuration records, procedure definitions and key-value
// items, which also stay in memory.
//
// A Rehearsal has its own virtual clock, and is safe for concurrent use.
type Rehearsal struct {
	*Overlay

	changesMu sync.Mutex
	now       time.Time
	records   map[string][]store.ConfigLogRecord // the configuration records added in memory, by district
	items     map[string][]store.Item            // by district, in the order written; a nil Value marks a deletion

	// Both the dry run and the underlying store can add procedure definitions, but a definition must keep its position
	// in the combined list. These fields maintain that order:
	//
	//   - sharedDefinitions counts the definitions read from the store before the dry run published any. They come
	//     first.
	//   - laterDefinitions holds the rest, from either source.
	//   - readDefinitions counts all definitions read from the store so far.
	definitionsMu     sync.Mutex
	sharedDefinitions int
	readDefinitions   int
	laterDefinitions  []store.Definition
}

// NewRehearsal returns a store for a dry run, which reads from the given store and keeps all writes in memory. The dry
// run's clock starts at the given time. Later changes to cases in the underlying store are hidden.
func NewRehearsal(below store.Store, now time.Time) *Rehearsal {
	return &Rehearsal{
		// Let the overlay see one tick (a microsecond) beyond now. A command that is sent at the exact time of a
		// configuration change is dated one tick later, and would otherwise be hidden.
		Overlay: NewOverlay(below, now.Add(calendar.Tick), false),
		now:     now,
		records: map[string][]store.ConfigLogRecord{},
		items:   map[string][]store.Item{},
	}
}

// Changed returns the sorted names of the districts whose configuration was changed in the dry run.
func (s *Rehearsal) Changed() []string {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	return slices.Sorted(maps.Keys(s.records))
}

// Added returns the configuration records that the dry run has added to a district. The caller must not modify them.
func (s *Rehearsal) Added(district string) []store.ConfigLogRecord {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	return s.records[district]
}

// Now implements [store.Clock]. It returns the time of the dry run's own virtual clock.
func (s *Rehearsal) Now(context.Context) (time.Time, bool, error) {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	return s.now, true, nil
}

// Advance implements [store.Clock]. It moves only the dry run's own clock, and never moves it backwards.
func (s *Rehearsal) Advance(_ context.Context, to time.Time) error {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	s.now = calendar.Later(s.now, to)
	return nil
}

// Append implements [store.ConfigLogs]. It adds records to a district's configuration log, in memory only. The expect
// parameter is the position at which the caller believes that the log ends. Append returns [store.ErrConflict] if the
// log has grown beyond that position.
func (s *Rehearsal) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if err := store.CheckItems(district, items); err != nil {
		return err
	}
	for _, err := range s.ConfigLog(ctx, district, expect) {
		return cmp.Or(err, store.ErrConflict)
	}

	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	added := s.records[district]
	if added != nil && added[len(added)-1].Position != expect {
		return store.ErrConflict
	}
	s.records[district] = append(added, records...)
	s.addItems(district, items)
	return nil
}

// ConfigLog implements [store.ConfigLogs]. It yields a district's stored configuration records, followed by the records
// added in the dry run. Once the dry run has added a record, later records in the underlying store are hidden, because
// their positions would clash.
func (s *Rehearsal) ConfigLog(
	ctx context.Context, district string, after int64,
) iter.Seq2[store.ConfigLogRecord, error] {
	added := s.Added(district)
	if added == nil {
		return s.Overlay.ConfigLog(ctx, district, after)
	}

	return func(yield func(store.ConfigLogRecord, error) bool) {
		for rec, err := range s.Overlay.ConfigLog(ctx, district, after) {
			if rec.Position >= added[0].Position {
				break
			}
			if !yield(rec, err) || err != nil {
				return
			}
		}
		for _, rec := range added {
			if rec.Position > after && !yield(rec, nil) {
				return
			}
		}
	}
}

// Directory implements [store.Store]. It lists the districts of the underlying store together with those created in the
// dry run, sorted by name.
func (s *Rehearsal) Directory(ctx context.Context) ([]store.Listing, error) {
	all, err := s.Overlay.Directory(ctx)
	if err != nil {
		return nil, err
	}

	byName := func(listing store.Listing, name string) int { return cmp.Compare(listing.Name, name) }
	for _, name := range s.Changed() {
		if i, exists := slices.BinarySearchFunc(all, name, byName); !exists {
			all = slices.Insert(slices.Clip(all), i, store.Listing{Name: name})
		}
	}
	return all, nil
}

// Districts implements [store.Store]. The result includes districts that were created in the dry run. Each district's
// ConfigLog position includes the configuration records that the dry run has added.
func (s *Rehearsal) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	all, err := s.Overlay.Districts(ctx, names...)
	if err != nil {
		return nil, err
	}
	if len(names) == 0 {
		names = s.Changed()
	}

	byName := func(district store.District, name string) int { return cmp.Compare(district.Name, name) }
	for _, name := range names {
		added := s.Added(name)
		if added == nil {
			continue
		}
		i, exists := slices.BinarySearchFunc(all, name, byName)
		if !exists {
			all = slices.Insert(all, i, store.District{Name: name})
		}
		all[i].ConfigLog = added[len(added)-1].Position
	}
	return all, nil
}

// PutDefinitions implements [store.Definitions]. It keeps the procedure definitions in memory. Unlike a real store, it
// does not check whether a version already exists; the catalogue makes that check before publishing.
func (s *Rehearsal) PutDefinitions(_ context.Context, more []store.Definition) error {
	s.definitionsMu.Lock()
	defer s.definitionsMu.Unlock()
	s.laterDefinitions = append(s.laterDefinitions, more...)
	return nil
}

// LaterDefinitions returns the definitions that the dry run has published, and any that it has read from the underlying
// store since it published the first.
func (s *Rehearsal) LaterDefinitions() []store.Definition {
	s.definitionsMu.Lock()
	defer s.definitionsMu.Unlock()
	return slices.Clone(s.laterDefinitions)
}

// ListDefinitions implements [store.Definitions]. It returns the procedure definitions of the underlying store and of
// the dry run, skipping the given number of them.
//
// Until the dry run publishes a definition, the list is simply the store's. From then on, new definitions from either
// source go at the end, so that none changes its position. The store is still checked on every call, because a district
// may refer to a version that another process has just published.
func (s *Rehearsal) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	s.definitionsMu.Lock()
	defer s.definitionsMu.Unlock()

	if s.laterDefinitions == nil {
		found, err := s.Overlay.ListDefinitions(ctx, after)
		s.sharedDefinitions = max(s.sharedDefinitions, after+len(found))
		s.readDefinitions = s.sharedDefinitions
		return found, err
	}

	more, err := s.Overlay.ListDefinitions(ctx, s.readDefinitions)
	if err != nil {
		return nil, err
	}
	s.readDefinitions += len(more)
	s.laterDefinitions = append(s.laterDefinitions, more...)
	if after >= s.sharedDefinitions {
		return slices.Clone(s.laterDefinitions[min(after-s.sharedDefinitions, len(s.laterDefinitions)):]), nil
	}

	shared, err := s.Overlay.ListDefinitions(ctx, after)
	return slices.Concat(shared[:min(len(shared), s.sharedDefinitions-after)], s.laterDefinitions), err
}

// PutItems implements [store.Items]. It validates the key-value items, and keeps them in memory only.
func (s *Rehearsal) PutItems(_ context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil {
		return err
	}

	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	s.addItems(district, items)
	return nil
}

// addItems keeps items in memory. The caller must hold s.changesMu.
func (s *Rehearsal) addItems(district string, items []store.Item) {
	for _, item := range items {
		item.District = district
		s.items[district] = append(s.items[district], item)
	}
}

// writtenItems returns the key-value items of one kind that the dry run has written in a district, oldest first. If
// district is "", it returns the items of all districts. An item with a nil Value marks a deletion.
func (s *Rehearsal) writtenItems(kind, district string) []store.Item {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()

	written := slices.Clone(s.items[district])
	if district == "" {
		written = slices.Concat(slices.Collect(maps.Values(s.items))...)
	}
	return slices.DeleteFunc(written, func(item store.Item) bool { return item.Kind != kind })
}

// Item implements [store.Items]. It returns the value that the dry run last wrote under the key, or [store.ErrNotFound]
// if the dry run deleted the key. Other keys are read from the underlying store.
func (s *Rehearsal) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	for _, item := range slices.Backward(s.writtenItems(kind, district)) {
		if item.Name != name {
			continue
		}
		if item.Value == nil {
			return nil, store.ErrNotFound
		}
		return item.Value, nil
	}
	return s.Overlay.Item(ctx, kind, district, name)
}

// Items implements [store.Items]. It returns the stored key-value items of one kind, with the dry run's writes and
// deletions applied. The result is sorted by district and name.
func (s *Rehearsal) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	all, err := s.Overlay.Items(ctx, kind, district)
	if err != nil {
		return nil, err
	}

	compare := func(a, b store.Item) int {
		return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Name, b.Name))
	}
	for _, item := range s.writtenItems(kind, district) {
		all = slices.DeleteFunc(all, func(old store.Item) bool { return compare(old, item) == 0 })
		if item.Value != nil {
			all = append(all, item)
		}
	}
	slices.SortFunc(all, compare)
	return all, nil
}
