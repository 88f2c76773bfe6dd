package txn

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

const (
	// MinLongJournal is the number of entries from which a journal is kept. An ordinary case has fewer than 25.
	MinLongJournal = 64
	// longGeneration is how many entries a generation of long journals holds. At about 2 KB an entry, the two
	// generations take some 40 MB.
	longGeneration = 10_000
)

// longJournals is a store that keeps the long journals which it has loaded, both as records and folded. When such a
// case is loaded again, only its row and its new entries are read. Otherwise one case with a thousand entries would
// cost every list that contains it several times as much as all its other cases.
//
// A journal only grows, so what is kept stays true until the store is rolled back, and the node then clears it.
type longJournals struct {
	store.Store
	kept *cache.Recent[store.Key, *longJournal]
}

// longJournal is a journal that was folded without an error.
type longJournal struct {
	records []store.Record
	folded  *record.Journal
}

func newLongJournals(s store.Store) *longJournals {
	return &longJournals{Store: s, kept: cache.NewRecent[store.Key, *longJournal](longGeneration)}
}

// Load implements [store.Cases]. Of the cases whose journals are kept, it reads the rows and any new entries. It loads
// the others whole, and also those for which loadKept finds the kept journal of no use.
func (s *longJournals) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all := make([]store.Loaded, len(keys))
	if err := s.loadKept(ctx, keys, all); err != nil {
		return nil, err
	}

	var unknown []store.Key
	for i, key := range keys {
		if all[i].Journal == nil {
			unknown = append(unknown, key)
		}
	}
	var loaded []store.Loaded
	if len(unknown) > 0 {
		var err error
		loaded, err = s.Store.Load(ctx, unknown)
		if err != nil {
			return nil, err
		}
	}

	// loaded is in the order of unknown, so each case that still lacks its journal takes the next.
	for i, key := range keys {
		if all[i].Journal == nil {
			all[i] = loaded[0]
			loaded = loaded[1:]
		}
		s.keep(key, &all[i])
	}
	return all, nil
}

// loadKept fills in all[i] for the keys whose journal is kept. Journal stays nil if the stored journal does not
// continue the kept one. On damage it stops without an error. Load reads whole every case whose Journal is still nil.
func (s *longJournals) loadKept(ctx context.Context, keys []store.Key, all []store.Loaded) error {
	var keptKeys []store.Key
	var places []int
	var journals []*longJournal
	for i, key := range keys {
		if kept, ok := s.kept.Get(key); ok {
			keptKeys = append(keptKeys, key)
			places = append(places, i)
			journals = append(journals, kept)
		}
	}
	if len(keptKeys) == 0 {
		return nil
	}

	rows, err := readByDistrict(ctx, s.Store, keptKeys, s.Store.Rows)
	if err != nil {
		return ignoreDamage(err)
	}
	for i := range rows {
		records, err := s.extend(ctx, journals[i], &rows[i])
		if err != nil {
			return ignoreDamage(err)
		}
		all[places[i]] = store.Loaded{Row: rows[i], Journal: records}
	}
	return nil
}

// ignoreDamage returns nil for store.ErrCorrupt. The cases that are then loaded whole show which of them is damaged.
func ignoreDamage(err error) error {
	if errors.Is(err, store.ErrCorrupt) {
		return nil
	}
	return err
}

// extend returns the journal of a row, from a kept one and the entries that follow it. It returns nil if the stored
// journal does not continue the kept one, as after a rollback that the node has not noticed yet.
func (s *longJournals) extend(ctx context.Context, kept *longJournal, row *store.Row) ([]store.Record, error) {
	// This is the test by which a commit recognises an unchanged case.
	last := kept.folded.Case
	if row.Seq == last.Seq && row.At.Equal(last.At) {
		return kept.records, nil
	}

	var later []store.Record
	for rec, err := range s.Journal(ctx, row.District, row.Case, last.Seq) {
		if err != nil {
			return nil, err
		}
		if rec.Seq > row.Seq { // it was written after the row was read
			break
		}
		later = append(later, rec)
	}
	// The row has changed, but no entry follows the kept ones. So the journal was cut back or replaced.
	if len(later) == 0 {
		return nil, nil
	}

	prev, _, err := journal.DecodeEntry(later[0].Bytes)
	if err != nil { // loading the whole journal will name the damage
		return nil, nil
	}
	// Each entry has the hash of the one before. Another hash means that the kept entries were replaced.
	if prev != kept.folded.Head {
		return nil, nil
	}
	return slices.Concat(kept.records, later), nil
}

// keep keeps a sound journal that is long or was kept before, and drops what was kept of one that cannot be folded.
func (s *longJournals) keep(key store.Key, stored *store.Loaded) {
	earlier := s.folded(key)
	if earlier == nil && len(stored.Journal) < MinLongJournal {
		return
	}

	folded, err := record.Resume(earlier, stored)
	if err != nil { // whoever folds the case gets this error
		s.kept.Delete(key)
		return
	}
	s.kept.Put(key, &longJournal{records: slices.Clip(stored.Journal), folded: folded}, len(stored.Journal))
}

// folded returns the fold of a kept journal, or nil.
func (s *longJournals) folded(key store.Key) *record.Journal {
	if kept, ok := s.kept.Get(key); ok {
		return kept.folded
	}
	return nil
}
