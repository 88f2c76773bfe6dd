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

// Rehearsal is an [Overlay] on which districts can be changed. It also keeps register records, definitions and items
// in memory, and has a virtual clock. It is safe for concurrent use.
type Rehearsal struct {
	*Overlay

	changesMu sync.Mutex
	now       time.Time
	records   map[string][]store.ConfigLogRecord // by district
	items     map[string][]store.Item            // by district, in the order of writing; a nil value is a deletion

	// The first sharedDefinitions are those of the store below. laterDefinitions begins with the first that was
	// published here, and goes on with those of both stores. readDefinitions counts all that came from below.
	definitionsMu     sync.Mutex
	sharedDefinitions int
	readDefinitions   int
	laterDefinitions  []store.Definition
}

// NewRehearsal returns a rehearsal whose clock starts at now. It hides what happens to cases after that.
func NewRehearsal(below store.Store, now time.Time) *Rehearsal {
	return &Rehearsal{
		// A command at the very time of a change to a register is dated one tick later, and must be seen.
		Overlay: NewOverlay(below, now.Add(calendar.Tick), false),
		now:     now,
		records: map[string][]store.ConfigLogRecord{},
		items:   map[string][]store.Item{},
	}
}

// Changed returns the sorted districts whose registers have grown.
func (s *Rehearsal) Changed() []string {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	return slices.Sorted(maps.Keys(s.records))
}

// Added returns the new records of a district, which the caller must not change.
func (s *Rehearsal) Added(district string) []store.ConfigLogRecord {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	return s.records[district]
}

// Now implements [store.Clock].
func (s *Rehearsal) Now(context.Context) (time.Time, bool, error) {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	return s.now, true, nil
}

// Advance implements [store.Clock].
func (s *Rehearsal) Advance(_ context.Context, to time.Time) error {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	s.now = calendar.Later(s.now, to)
	return nil
}

// Append implements [store.Registers].
func (s *Rehearsal) Append(ctx context.Context, district string, expect int64, records []store.ConfigLogRecord) error {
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
	return nil
}

// ConfigLog implements [store.Registers]. Once a register has grown here, it hides what others append to it below.
func (s *Rehearsal) ConfigLog(ctx context.Context, district string, after int64) iter.Seq2[store.ConfigLogRecord, error] {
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

// Directory implements [store.Store].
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

// Districts implements [store.Store].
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

// PutDefinitions implements [store.Definitions]. It leaves it to the catalogue to refuse other rules for a version.
func (s *Rehearsal) PutDefinitions(_ context.Context, more []store.Definition) error {
	s.definitionsMu.Lock()
	defer s.definitionsMu.Unlock()
	s.laterDefinitions = append(s.laterDefinitions, more...)
	return nil
}

// ListDefinitions implements [store.Definitions]. It goes on reading below, because a register may name a version that
// another engine has just published.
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

// PutItems implements [store.Items].
func (s *Rehearsal) PutItems(_ context.Context, district string, items []store.Item) error {
	if err := store.CheckItems(district, items); err != nil {
		return err
	}

	s.changesMu.Lock()
	defer s.changesMu.Unlock()
	for _, item := range items {
		item.District = district
		s.items[district] = append(s.items[district], item)
	}
	return nil
}

// writtenItems returns the items of a kind that were written in a district, or in all districts for "".
func (s *Rehearsal) writtenItems(kind, district string) []store.Item {
	s.changesMu.Lock()
	defer s.changesMu.Unlock()

	written := slices.Clone(s.items[district])
	if district == "" {
		written = slices.Concat(slices.Collect(maps.Values(s.items))...)
	}
	return slices.DeleteFunc(written, func(item store.Item) bool { return item.Kind != kind })
}

// Item implements [store.Items].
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

// Items implements [store.Items].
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
