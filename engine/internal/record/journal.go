package record

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// Journal is the history of a case, decoded and folded. Caches share it, so nothing that it refers to may be changed.
type Journal struct {
	Entries []journal.Entry
	// Case is the fold of the entries.
	Case *casefile.Case
	// Head is the hash of the last entry.
	Head [32]byte
	// ETag is the base of a command that is prepared from Case. It names the last entry that is not a relative's news;
	// see isNewsOfRelative.
	ETag ETag
}

// Fold returns the case that a stored journal describes. It returns store.ErrNotFound for a case that does not exist.
// Any other error is a *store.CorruptError. It names an entry that is lost, altered or cannot be applied, unless the
// row is at fault.
//
// The journal is the only copy of a case, so Fold also checks the hash chain. That finds accidental damage. It does not
// find a history that was rewritten with new hashes, which takes an audit.
func Fold(stored *store.Loaded) (*Journal, error) { return Resume(nil, stored) }

// Resume is [Fold] for a caller that may have folded the case before. If stored begins with the entries of earlier,
// Resume folds only the others, and if there are none it returns earlier itself. earlier may be nil.
func Resume(earlier *Journal, stored *store.Loaded) (*Journal, error) {
	if err := checkComplete(stored); err != nil {
		return nil, err
	}
	key := KeyOf(&stored.Row)
	if !earlier.Begins(stored.Journal) {
		return FoldRecords(key, stored.Journal)
	}

	later := stored.Journal[len(earlier.Entries):]
	if len(later) == 0 {
		return earlier, nil
	}
	folded := new(*earlier)
	folded.Entries = slices.Clip(earlier.Entries)
	folded.Case = earlier.Case.Clone()
	if err := folded.add(key, later); err != nil {
		return nil, err
	}
	return folded, nil
}

// Decode returns the entries of a stored journal, for a caller that applies them itself, as a history does. They are
// complete, chained and in order, and the first opens this case. Otherwise the error is that of [Fold].
func Decode(stored *store.Loaded) ([]journal.Entry, error) {
	if entries, ok := decodeInOrder(stored); ok {
		return entries, nil
	}

	// The first damaged entry may be an earlier one that cannot be applied, which only a fold can tell.
	folded, err := Fold(stored)
	if err != nil {
		return nil, err
	}
	return folded.Entries, nil
}

// decodeInOrder decodes a journal, and reports whether it is as [Decode] guarantees.
func decodeInOrder(stored *store.Loaded) (entries []journal.Entry, ok bool) {
	if checkComplete(stored) != nil {
		return nil, false
	}

	entries = make([]journal.Entry, len(stored.Journal))
	var head [32]byte
	var last time.Time
	for i := range stored.Journal {
		rec := &stored.Journal[i]
		entry, why := decodeRecord(rec, int64(i)+1, head)
		if !why.IsZero() || entry.Seq != rec.Seq || entry.At.Before(last) {
			return nil, false
		}
		entries[i] = entry
		head = rec.Hash
		last = entry.At
	}

	opening := entries[0].Opening
	return entries, opening != nil && opening.Case == stored.Case.String() && opening.District == stored.District
}

// IsIntact reports whether a stored journal has all its entries, and each matches its hash. That finds nearly all the
// damage that [Fold] does, without decoding anything.
func IsIntact(stored *store.Loaded) bool {
	isAltered := func(rec store.Record) bool { return rec.Hash != canonical.Hash(rec.Bytes) }
	return checkComplete(stored) == nil && !slices.ContainsFunc(stored.Journal, isAltered)
}

// checkComplete returns an error unless a case exists, and has as many records as its row says.
func checkComplete(stored *store.Loaded) error {
	if stored.Damage != nil { // the store has met a value that it never writes, in the row or in a record
		return stored.Damage
	}
	if stored.Seq == 0 {
		return fmt.Errorf("the case: %w", store.ErrNotFound)
	}

	length := int64(len(stored.Journal))
	if length == stored.Seq {
		return nil
	}

	// Name the first entry that is lost. If none is, the journal has more entries than the row says, and the row is at
	// fault.
	damage := &store.CorruptError{District: stored.District, Case: stored.Case, Seq: 1, Why: canonical.Missing}
	for damage.Seq <= length && stored.Journal[damage.Seq-1].Seq == damage.Seq {
		damage.Seq++
	}
	if damage.Seq > stored.Seq {
		damage.Seq = 0
		damage.Why = canonical.Differs("seq", stored.Seq, length)
	}
	return damage
}

// FoldRecords folds the first records of a case's journal, whatever its row says. The error is a *store.CorruptError.
func FoldRecords(key store.Key, records []store.Record) (*Journal, error) {
	folded := &Journal{Case: EmptyCase(key)}
	if err := folded.add(key, records); err != nil {
		return nil, err
	}
	return folded, nil
}

// Begins reports whether j is the fold of the first of some records. It is false for a nil j. The hash of an entry
// covers all earlier ones, so only the last is compared.
func (j *Journal) Begins(records []store.Record) bool {
	if j == nil || len(j.Entries) == 0 || len(j.Entries) > len(records) {
		return false
	}
	return records[len(j.Entries)-1].Hash == j.Head
}

// add decodes and applies the records that follow those of j.
func (j *Journal) add(key store.Key, records []store.Record) error {
	j.Entries = slices.Grow(j.Entries, len(records))
	for i := range records {
		seq := j.Case.Seq + 1 // the record's own number may be what is damaged
		if why := j.addOne(&records[i]); !why.IsZero() {
			return &store.CorruptError{District: key.District, Case: key.Case, Seq: seq, Why: why}
		}
	}
	return nil
}

// addOne decodes and applies the next record, or returns why it cannot.
func (j *Journal) addOne(rec *store.Record) (why i18n.Text) {
	entry, why := decodeRecord(rec, j.Case.Seq+1, j.Head)
	if !why.IsZero() {
		return why
	}

	j.Entries = append(j.Entries, entry)
	if err := casefile.Apply(j.Case, &j.Entries[len(j.Entries)-1]); err != nil {
		return canonical.Unreadable(err)
	}

	j.Head = rec.Hash
	if !isNewsOfRelative(&entry) {
		j.ETag = NewETag(rec.Seq, rec.Hash)
	}
	return i18n.Text{}
}

// decodeRecord decodes the record that must have a sequence number and follow a hash, or returns why it cannot.
func decodeRecord(rec *store.Record, seq int64, head [32]byte) (_ journal.Entry, why i18n.Text) {
	if rec.Seq != seq {
		return journal.Entry{}, canonical.Missing
	}

	prev, entry, err := journal.DecodeEntry(rec.Bytes)
	if err != nil {
		return journal.Entry{}, canonical.Unreadable(err)
	}
	if hash := canonical.Hash(rec.Bytes); rec.Hash != hash {
		return journal.Entry{}, canonical.Differs("hash", rec.Hash, hash)
	}
	if prev != head {
		return journal.Entry{}, canonical.Differs("prev", prev, head)
	}
	return entry, i18n.Text{}
}

// isNewsOfRelative reports whether an entry only records a message about what a parent or a child has done. Such an
// entry makes no command stale, so a base need not name it. Nor should it: a query shows the entry before the message
// is delivered, but the stored one bears the time of the delivery, and so may get another hash.
func isNewsOfRelative(e *journal.Entry) bool {
	return e.Kind == journal.ChildEnded || e.Kind == journal.ChildReopened || e.Kind == journal.Notified
}
