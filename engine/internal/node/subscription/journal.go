package subscription

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// journalGeneration is how many entries a generation of a journalCache holds. At about 1.5 KB an entry, and
// as much again for its history, the two generations take at most 25 MB.
const journalGeneration = 4096

// Journal is the beginning of a case's journal. Its entries are shared, and must not be changed.
type Journal struct {
	Entries []journal.Entry
	// Versions are those to which the entries pin the case, in order. There is at least one.
	Versions []*procedure.Machine
	Number   string

	// kept is the history that was built last from the beginning of the same journal, unless it is in use.
	kept *atomic.Pointer[history.History]
}

// WithHistory calls use with the history of the journal until its last entry. use must neither change nor keep
// it, because the next entry of the case continues it. Its errors are those of history.Of and of use.
func (j Journal) WithHistory(state *configlog.State, use func(*history.History) error) error {
	h, err := j.takeHistory(state)
	if err != nil {
		return err
	}

	err = use(h)
	if len(h.Entries) == len(j.Entries) && !h.Case.Ended() {
		j.kept.Store(h)
	}
	return err
}

// takeHistory returns the history of the journal until its last entry, for the caller's use alone. It continues the
// kept history if that has the same register and versions, and is not longer than the journal.
func (j Journal) takeHistory(state *configlog.State) (*history.History, error) {
	until := j.Entries[len(j.Entries)-1].At

	if kept := j.kept.Swap(nil); kept != nil {
		hasSameRules := kept.ConfigLog == history.ConfigLog(state) && len(kept.Versions) == len(j.Versions)
		if hasSameRules && len(kept.Entries) <= len(j.Entries) {
			if err := kept.Continue(j.Entries[len(kept.Entries):], until); err != nil {
				return nil, err
			}
			return kept, nil
		}
	}

	former := j.Versions[:len(j.Versions)-1]
	current := j.Versions[len(j.Versions)-1]
	return history.Of(state, current, j.Entries, until, former...)
}

// JournalUpTo returns the journal of a delivery's case, which ends with the delivered entry. In a context from
// [directory.WithConfigLogCache], it also spares [directory.Registers.Recent] a read if the cached register has all
// that the entry rests on.
func (dp *Dispatcher) JournalUpTo(ctx context.Context, d Delivery) (Journal, error) {
	last, err := record.DecodeEntry(d.Record)
	if err != nil {
		return Journal{}, err
	}
	dp.configLogs.NoteCurrent(ctx, []store.District{{Name: d.District, ConfigLog: last.ConfigLog}})

	key := store.Key{District: d.District, Case: d.Case}
	journal, isCached := dp.journals.extend(key, &last)
	if !isCached {
		journal, err = dp.readJournalUpTo(ctx, key, &last)
		if err != nil {
			return Journal{}, err
		}
		dp.journals.put(key, journal)
	}
	journal.Entries = slices.Clip(journal.Entries) // an append by the caller must not write into the cache

	// An opening or a migration pins the case to a procedure version. Other entries pin none.
	for i := range journal.Entries {
		entry := &journal.Entries[i]
		if entry.Pins() == "" {
			continue
		}
		version, err := dp.machines.Pinned(ctx, entry)
		if err != nil {
			return Journal{}, err
		}
		journal.Versions = append(journal.Versions, version.Machine)
	}
	return journal, nil
}

// readJournalUpTo reads the entries before last and the number of their case, and returns them with last. It does not
// set Versions.
func (dp *Dispatcher) readJournalUpTo(ctx context.Context, key store.Key, last *journal.Entry) (Journal, error) {
	var entries []journal.Entry
	if last.Seq > 1 { // nothing precedes an opening, which spares the read
		_, err := txn.WalkJournal(ctx, dp.store, key, last.Seq-1, func(e *journal.Entry) error {
			entries = append(entries, *e)
			return nil
		})
		if err != nil {
			return Journal{}, err
		}
	}

	entries = append(entries, *last)
	// The journal is not folded here, so a lost opening would go unnoticed. Callers need the version that it pins.
	if entries[0].Opening == nil {
		why := i18n.T("the journal lacks the entry that opened the case")
		return Journal{}, &store.CorruptError{District: key.District, Case: key.Case, Why: why}
	}

	number, err := dp.cases.Number(ctx, key)
	if err != nil {
		return Journal{}, err
	}
	return Journal{Entries: entries, Number: number.String(), kept: new(atomic.Pointer[history.History])}, nil
}

// journalCache keeps the journals that were delivered last, so that neither the next entry of a case nor
// another subscription has to read them again. It has two generations: when young is full it becomes old, and the
// former old one is dropped.
type journalCache struct {
	mu         sync.Mutex
	young, old map[store.Key]Journal
	size       int // the entries of young
}

// extend returns the cached journal of a case up to the entry last, which it appends if that is the next one. It
// reports false if the caller must read the journal from the store.
func (c *journalCache) extend(key store.Key, last *journal.Entry) (Journal, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	journal, ok := c.young[key]
	if !ok {
		journal, ok = c.old[key]
	}
	cached := int64(len(journal.Entries))
	// The cache may lack entries before last, as when the subscription does not want them. Entries are counted from 1,
	// so a lower Seq is tested for only to guard the index below.
	if !ok || last.Seq < 1 || cached < last.Seq-1 {
		return Journal{}, false
	}

	if cached == last.Seq-1 {
		journal.Entries = append(journal.Entries, *last)
		c.putLocked(key, journal)
		return journal, true
	}

	// The cache has this seq already, as in a retry or when another subscription is ahead. If the cached entry has
	// another time, it is from a history that a restore has lost.
	if !journal.Entries[last.Seq-1].At.Equal(last.At) {
		return Journal{}, false
	}
	journal.Entries = journal.Entries[:last.Seq]
	return journal, true
}

func (c *journalCache) put(k store.Key, j Journal) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.putLocked(k, j)
}

func (c *journalCache) putLocked(k store.Key, j Journal) {
	if c.size >= journalGeneration || c.young == nil {
		c.old = c.young
		c.young = map[store.Key]Journal{}
		c.size = 0
	}

	c.size += len(j.Entries) - len(c.young[k].Entries)
	c.young[k] = j
	delete(c.old, k)
}

func (c *journalCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.young = nil
	c.old = nil
}
