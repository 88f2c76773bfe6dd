package txn

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// MinLongJournal is the number of entries at which a journal counts as long, and is cached. An ordinary case has
	// fewer than 25 entries.
	MinLongJournal = 64
	// longGeneration is the number of entries in each of the two generations of the cache of long journals. At about 2
	// KB per entry, the whole cache takes about 40 MB.
	longGeneration = 10_000
)

// longJournals wraps a store with a cache of journals that have at least [MinLongJournal] entries. When a cached case
// is loaded again, only its database row and its new entries are read. Without the cache, one case with a thousand
// entries would cost several times as much as all the other cases in a list.
//
// Journals are append-only, so cached entries stay valid unless the database is rolled back. The node clears the cache
// when that happens.
type longJournals struct {
	store.Store
	kept *cache.Recent[store.Key, *longJournal]
}

// longJournal is one cached journal: its stored records, and the result of decoding and replaying them.
type longJournal struct {
	records []store.Record
	folded  *record.Journal
}

func newLongJournals(s store.Store) *longJournals {
	return &longJournals{Store: s, kept: cache.NewRecent[store.Key, *longJournal](longGeneration)}
}

// Load implements [store.Cases]. For a case with a cached journal, Load reads only the case's database row and any new
// entries. Other cases are read in full, as is a case whose cached journal no longer matches the store. Long journals
// are then added to the cache.
func (s *longJournals) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all := make([]store.Loaded, len(keys))
	if err := s.loadKept(ctx, keys, all); err != nil {
		return nil, err
	}
	if err := loadMissing(ctx, s.Store, keys, all); err != nil {
		return nil, err
	}

	for i, key := range keys {
		s.keep(key, &all[i])
	}
	return all, nil
}

// loadKept loads those of the given cases whose journals are cached, reading only their new entries from the store. It
// puts the result for keys[i] in all[i].
//
// It leaves all[i].Journal nil if the case is not cached, or if its cached journal no longer matches the store. The
// caller must read those cases in full. If the store reports corruption, loadKept stops early without an error. The
// caller's full read then shows which case is corrupt.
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
		return IgnoreDamage(err)
	}
	for i := range rows {
		records, err := s.extend(ctx, journals[i], &rows[i])
		if err != nil {
			return IgnoreDamage(err)
		}
		all[places[i]] = store.Loaded{Row: rows[i], Journal: records}
	}
	return nil
}

// IgnoreDamage returns nil if err is store.ErrCorrupt, and err otherwise. It lets a backup continue past a damaged case.
// An update of cached journals can ignore damage too, because the cases are then read again without the cache.
func IgnoreDamage(err error) error {
	if errors.Is(err, store.ErrCorrupt) {
		return nil
	}
	return err
}

// extend brings a cached journal up to date. It returns the cached records followed by any newer records in the store,
// up to row.Seq. It returns nil if the stored journal does not continue the cached journal, as after a database
// rollback that the node has not noticed yet.
func (s *longJournals) extend(ctx context.Context, kept *longJournal, row *store.Row) ([]store.Record, error) {
	// The case is unchanged if its last entry has the same sequence number and time. A commit detects changes in the
	// same way.
	last := kept.folded.Case
	if row.Seq == last.Seq && row.At.Equal(last.At) {
		return kept.records, nil
	}

	var later []store.Record
	for rec, err := range s.Journal(ctx, row.District, row.Case, last.Seq) {
		if err != nil {
			return nil, err
		}
		if rec.Seq > row.Seq { // written after the row was read
			break
		}
		later = append(later, rec)
	}
	// The row has changed, but there are no new entries, so the journal was truncated or replaced.
	if len(later) == 0 {
		return nil, nil
	}

	prev, _, err := journal.DecodeEntry(later[0].Bytes)
	if err != nil { // the caller's full read will report the corruption
		return nil, nil
	}
	// Each entry holds the hash of the previous entry. A mismatch means that the cached entries were replaced in the
	// store.
	if prev != kept.folded.Head {
		return nil, nil
	}
	return slices.Concat(kept.records, later), nil
}

// keep caches a journal that was just loaded, if it has at least [MinLongJournal] entries or is cached already. If the
// journal cannot be replayed, keep removes it from the cache instead.
func (s *longJournals) keep(key store.Key, stored *store.Loaded) {
	earlier := s.folded(key)
	if earlier == nil && len(stored.Journal) < MinLongJournal {
		return
	}

	folded, err := record.Resume(earlier, stored)
	if err != nil { // no need to report it, because Load's caller replays the journal too and gets the same error
		s.kept.Delete(key)
		return
	}
	s.kept.Put(key, &longJournal{records: slices.Clip(stored.Journal), folded: folded}, len(stored.Journal))
}

// folded returns the replayed form of a case's cached journal, or nil if the journal is not cached.
func (s *longJournals) folded(key store.Key) *record.Journal {
	if kept, ok := s.kept.Get(key); ok {
		return kept.folded
	}
	return nil
}
