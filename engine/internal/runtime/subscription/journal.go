package subscription

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// journalGeneration is how many journal entries each generation of a [journalCache] holds. An entry takes about 3
// KB, including the data computed from it, so a full cache takes about 25 MB.
const journalGeneration = 4096

// Journal holds a case's journal from its first entry up to the entry that is being delivered to a handler. The entries
// are shared with a cache, and must not be modified.
type Journal struct {
	Entries []journal.Entry
	// Versions lists the procedure versions that the case has used in these entries, oldest first. There is at least
	// one.
	Versions []*procedure.Machine
	Number   string

	// kept caches the history that [Journal.WithHistory] last built for this case. It holds nil while that history is
	// in use.
	kept *atomic.Pointer[history.History]
}

// WithHistory replays the journal to build the case's history, and passes that history to the given callback. The state
// parameter is the district's configuration log. WithHistory returns any error from the replay or from the callback.
//
// The callback must not modify or retain the history, because the history is cached and extended for the case's next
// entry.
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

// takeHistory returns the case's history, computed by replaying the journal up to its last entry. It reuses the cached
// history if it can, and then replays only the newer entries. That is not possible if the district's configuration or
// the case's procedure version has changed.
//
// The history is removed from the cache, so the caller has exclusive use of it.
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

// JournalUpTo returns a case's journal up to and including the entry that is being delivered. Handlers need it to
// describe the case as it was just after that entry. Recently delivered journals are cached.
//
// If the district's cached configuration is at least as new as the entry, JournalUpTo notes that in ctx, to save the
// handler from rereading it; see [directory.ConfigLogs.NoteCurrent].
func (dp *Dispatcher) JournalUpTo(ctx context.Context, d Delivery) (Journal, error) {
	last, err := record.DecodeEntry(d.Record)
	if err != nil {
		return Journal{}, err
	}
	dp.ConfigLogs.NoteCurrent(ctx, []store.District{{Name: d.District, ConfigLog: last.ConfigLog}})

	key := store.Key{District: d.District, Case: d.Case}
	journal, isCached := dp.journals.extend(key, &last)
	if !isCached {
		journal, err = dp.readJournalUpTo(ctx, key, &last)
		if err != nil {
			return Journal{}, err
		}
		dp.journals.Put(key, journal, len(journal.Entries))
	}
	journal.Entries = slices.Clip(journal.Entries) // so that an append by the caller cannot write into the cache

	journal.Versions, err = dp.Machines.PinnedIn(ctx, journal.Entries)
	return journal, err
}

// readJournalUpTo builds a case's [Journal] from the store when it is not cached. The caller supplies the last entry,
// and readJournalUpTo reads the earlier entries and the case number. It does not set the Versions field.
func (dp *Dispatcher) readJournalUpTo(ctx context.Context, key store.Key, last *journal.Entry) (Journal, error) {
	var entries []journal.Entry
	if last.Seq > 1 { // the first entry has nothing before it to read
		_, err := txn.WalkJournal(ctx, dp.Store, key, last.Seq-1, func(e *journal.Entry) error {
			entries = append(entries, *e)
			return nil
		})
		if err != nil {
			return Journal{}, err
		}
	}

	entries = append(entries, *last)
	// Check that the journal begins with the entry that opened the case, because callers need the procedure version
	// from that entry. The journal is not replayed here, so nothing else would notice that the entry was lost.
	if entries[0].Opening == nil {
		why := i18n.T("the journal lacks the entry that opened the case")
		return Journal{}, &store.CorruptError{District: key.District, Case: key.Case, Why: why}
	}

	number, err := dp.Cases.Number(ctx, key)
	if err != nil {
		return Journal{}, err
	}
	return Journal{Entries: entries, Number: number.String(), kept: new(atomic.Pointer[history.History])}, nil
}

// journalCache caches the journals of the cases whose entries were recently delivered to subscriptions. Delivering a
// case's next entry, or the same entry to another subscription, then needs no read from the store.
type journalCache struct {
	*cache.Recent[store.Key, Journal]
	extending sync.Mutex // keeps two subscriptions from appending to one journal at once
}

// extend returns a case's cached journal up to and including the given entry. If that entry directly follows the cached
// entries, extend adds it to the cache. It returns false if the cache cannot supply the journal, and the caller must
// then read the store.
func (c *journalCache) extend(key store.Key, last *journal.Entry) (Journal, bool) {
	c.extending.Lock()
	defer c.extending.Unlock()

	journal, ok := c.Get(key)
	cached := int64(len(journal.Entries))
	// The cache may lack earlier entries, for example if the subscription skipped them. Seq should never be below 1,
	// but check it to avoid a negative index.
	if !ok || last.Seq < 1 || cached < last.Seq-1 {
		return Journal{}, false
	}

	if cached == last.Seq-1 {
		journal.Entries = append(journal.Entries, *last)
		c.Put(key, journal, len(journal.Entries))
		return journal, true
	}

	// This sequence number is already cached, as in a retry or when another subscription is ahead. If the cached entry
	// has a different time, it is an entry that was lost in a restore.
	if !journal.Entries[last.Seq-1].At.Equal(last.At) {
		return Journal{}, false
	}
	journal.Entries = journal.Entries[:last.Seq]
	return journal, true
}
