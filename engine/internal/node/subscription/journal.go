package subscription

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// journalGeneration is how many entries a generation of a journalCache holds. At about 1.5 KB an entry, and
// as much again for its history, the two generations take at most 25 MB.
const journalGeneration = 4096

// Journal is the beginning of a case's journal. Its entries are shared, and must not be changed.
type Journal struct {
	Entries []casefile.Entry
	// Versions are those to which the entries pin the case, in order. There is at least one.
	Versions []*procedure.Machine
	Number   string

	// kept is the history that was built last from the beginning of the same journal, unless it is in use.
	kept *atomic.Pointer[history.History]
}

// WithHistory calls use with the history of the journal until its last entry. use must neither change nor keep
// it, because the next entry of the case continues it. Its errors are those of history.Of and of use.
func (j Journal) WithHistory(r *register.State, use func(*history.History) error) (err error) {
	former := j.Versions[:len(j.Versions)-1]
	m := j.Versions[len(j.Versions)-1]
	until := j.Entries[len(j.Entries)-1].At
	h := j.kept.Swap(nil)
	if h != nil && h.Register == history.Register(r) && len(h.Versions) == len(j.Versions) && len(h.Entries) <= len(j.Entries) {
		err = h.Continue(j.Entries[len(h.Entries):], until)
	} else {
		h, err = history.Of(r, m, j.Entries, until, former...)
	}
	if err != nil {
		return err
	}
	if err = use(h); len(h.Entries) == len(j.Entries) && !h.Case.Ended() {
		j.kept.Store(h)
	}
	return err
}

// JournalUpTo returns the journal of a delivery's case, which ends with the delivered entry. In a context from
// [directory.WithRegisterCache], the register is not read again if the cached one has all that the entry rests on.
func (dp *Dispatcher) JournalUpTo(ctx context.Context, d Delivery) (j Journal, err error) {
	last, err := record.DecodeEntry(d.Record)
	if err != nil {
		return j, err
	}
	dp.registers.NoteCurrent(ctx, []store.District{{Name: d.District, Register: last.Register}})
	k := store.Key{District: d.District, Case: d.Case}
	j, isCached := dp.journals.extend(k, &last)
	if !isCached {
		if j, err = dp.readJournalUpTo(ctx, k, &last); err != nil {
			return j, err
		}
		dp.journals.put(k, j)
	}
	j.Entries = slices.Clip(j.Entries)
	for i := 0; err == nil && i < len(j.Entries); i++ {
		if e := &j.Entries[i]; e.Pins() != "" {
			var p catalogue.Published
			p, err = dp.machines.Pinned(ctx, e)
			j.Versions = append(j.Versions, p.Machine)
		}
	}
	return j, err
}

// readJournalUpTo reads the entries before the last, and the number of their case.
func (dp *Dispatcher) readJournalUpTo(ctx context.Context, k store.Key, last *casefile.Entry) (j Journal, err error) {
	if last.Seq > 1 {
		_, err = txn.WalkJournal(ctx, dp.store, k, last.Seq-1, func(e *casefile.Entry) error {
			j.Entries = append(j.Entries, *e)
			return nil
		})
		if err != nil {
			return j, err
		}
	}
	if j.Entries = append(j.Entries, *last); j.Entries[0].Opening == nil {
		return j, &store.CorruptError{District: k.District, Case: k.Case, Why: i18n.T("the journal has no opening")}
	}
	number, err := dp.cases.Number(ctx, k)
	if err != nil {
		return j, err
	}
	j.Number = number.String()
	j.kept = new(atomic.Pointer[history.History])
	return j, nil
}

// journalCache keeps the journals that were delivered last, so that neither the next entry of a case nor
// another subscription has to read them again.
type journalCache struct {
	mu         sync.Mutex
	young, old map[store.Key]Journal
	size       int // the entries of young
}

// extend returns a cached journal up to an entry, if it has the entry or all before it.
func (c *journalCache) extend(k store.Key, last *casefile.Entry) (j Journal, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if j, ok = c.young[k]; !ok {
		j, ok = c.old[k]
	}
	switch have := int64(len(j.Entries)); {
	case !ok || last.Seq < 1 || have < last.Seq-1:
		return Journal{}, false
	case have == last.Seq-1:
		j.Entries = append(j.Entries, *last)
		c.putLocked(k, j)
	case !j.Entries[last.Seq-1].At.Equal(last.At): // it is from a history that is lost
		return Journal{}, false
	}
	j.Entries = j.Entries[:last.Seq]
	return j, true
}

func (c *journalCache) put(k store.Key, j Journal) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.putLocked(k, j)
}

func (c *journalCache) putLocked(k store.Key, j Journal) {
	if c.size >= journalGeneration || c.young == nil {
		c.young, c.old, c.size = map[store.Key]Journal{}, c.young, 0
	}
	c.size += len(j.Entries) - len(c.young[k].Entries)
	c.young[k] = j
	delete(c.old, k)
}

func (c *journalCache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.young, c.old = nil, nil
}
