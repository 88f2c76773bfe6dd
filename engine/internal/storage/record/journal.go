package record

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Journal holds a case's decoded journal entries and the state that results from applying them. Journals are shared
// through caches, so neither a Journal nor anything that it refers to may be modified.
type Journal struct {
	Entries []journal.Entry
	// Case is the state of the case after the last entry.
	Case *casefile.Case
	// Head is the hash of the last entry.
	Head [32]byte
	// ETag identifies this version of the case, so that commands based on an older version can be detected. It ignores
	// entries that only record a message from a parent or child case; see isNewsOfRelative.
	ETag ETag
}

// Fold rebuilds a case by decoding its stored journal and applying the entries in order. It returns store.ErrNotFound
// if the case does not exist. Any other error is a *store.CorruptError, which names the missing or invalid entry unless
// the damage is in the case's row.
//
// The journal is the only copy of a case, so Fold also verifies the hash chain. This detects accidental damage. Only an
// audit can detect a history that was rewritten with new hashes.
func Fold(stored *store.Loaded) (*Journal, error) { return Resume(nil, stored) }

// Resume rebuilds a case from its stored journal, like [Fold], but saves work by continuing from a cached result.
// earlier is the cached Journal; it may be nil, and is never modified.
//
// If the stored journal begins with the cached entries, only the new entries are applied. If there are no new entries,
// the cached Journal itself is returned.
func Resume(earlier *Journal, stored *store.Loaded) (*Journal, error) {
	if err := checkComplete(stored); err != nil {
		return nil, err
	}
	key := KeyOf(&stored.Row)
	if !earlier.IsPrefixOf(stored.Journal) {
		return FoldRecords(key, stored.Journal)
	}

	later := stored.Journal[len(earlier.Entries):]
	if len(later) == 0 {
		return earlier, nil
	}
	folded := new(*earlier)
	folded.Entries = slices.Clip(earlier.Entries)
	folded.Case = new(casefile.Buffer).Clone(earlier.Case)
	if err := folded.add(key, later); err != nil {
		return nil, err
	}
	return folded, nil
}

// DecodeInto decodes the entries of a stored journal, for a caller that will apply them itself. It verifies that the
// entries are complete, correctly hashed and in order, and that the first entry opens this case. If a check fails, it
// returns the same error as [Fold].
//
// DecodeInto reuses the memory of the entries in buf, which must no longer be in use. buf may be nil.
func DecodeInto(buf []journal.Entry, stored *store.Loaded) ([]journal.Entry, error) {
	if entries, ok := decodeInOrder(buf, stored); ok {
		return entries, nil
	}

	// Let Fold find the first damaged entry, which may be an earlier entry that decodes but cannot be applied.
	folded, err := Fold(stored)
	if err != nil {
		return nil, err
	}
	return folded.Entries, nil
}

// decodeInOrder decodes a stored journal without applying its entries. ok is false if an entry is missing, corrupt or
// out of order, or if the first entry does not open this case.
func decodeInOrder(buf []journal.Entry, stored *store.Loaded) (entries []journal.Entry, ok bool) {
	if checkComplete(stored) != nil {
		return nil, false
	}

	entries = slices.Grow(buf[:0], len(stored.Journal))[:len(stored.Journal)]
	var head [32]byte
	var last time.Time
	for i := range stored.Journal {
		rec, entry := &stored.Journal[i], &entries[i]
		why := decodeRecord(entry, rec, int64(i)+1, head)
		if !why.IsZero() || entry.Seq != rec.Seq || entry.At.Before(last) {
			return nil, false
		}
		head = rec.Hash
		last = entry.At
	}

	opening := entries[0].Opening
	return entries, opening != nil && opening.Case == stored.Case.String() && opening.District == stored.District
}

// IsIntact reports whether a stored journal has all its entries, and whether each entry matches its hash. It is cheaper
// than [Fold] because it decodes nothing, but it detects nearly all the same damage.
func IsIntact(stored *store.Loaded) bool {
	isAltered := func(rec store.Record) bool { return rec.Hash != canonical.Hash(rec.Bytes) }
	return checkComplete(stored) == nil && !slices.ContainsFunc(stored.Journal, isAltered)
}

// checkComplete checks that a loaded case has as many journal records as its row says (stored.Seq). It returns
// store.ErrNotFound if the case does not exist, and a *store.CorruptError if the case is damaged.
func checkComplete(stored *store.Loaded) error {
	if stored.Damage != nil { // the store found an invalid value in the row or in a record
		return stored.Damage
	}
	if stored.Seq == 0 {
		return fmt.Errorf("the case: %w", store.ErrNotFound)
	}

	length := int64(len(stored.Journal))
	if length == stored.Seq {
		return nil
	}

	// Find the first missing entry. If no entry is missing, the journal is longer than the row says, so report the row
	// as damaged.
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

// FoldRecords rebuilds a case from the given journal records, which must begin with its first entry. Unlike [Fold], it
// does not check that the journal is complete, so it can rebuild an earlier state. Any error is a *store.CorruptError.
func FoldRecords(key store.Key, records []store.Record) (*Journal, error) {
	folded := &Journal{Case: EmptyCase(key)}
	if err := folded.add(key, records); err != nil {
		return nil, err
	}
	return folded, nil
}

// IsPrefixOf reports whether j's entries are a prefix of the given records. It returns false if j is nil or empty. Only
// the last entry's hash is compared, because each hash covers all earlier entries.
func (j *Journal) IsPrefixOf(records []store.Record) bool {
	if j == nil || len(j.Entries) == 0 || len(j.Entries) > len(records) {
		return false
	}
	return records[len(j.Entries)-1].Hash == j.Head
}

// add decodes the given records and applies them to j. They must directly follow j's last entry. If a record is
// invalid, add returns a *store.CorruptError for the case with the given key.
func (j *Journal) add(key store.Key, records []store.Record) error {
	j.Entries = slices.Grow(j.Entries, len(records))
	for i := range records {
		seq := j.Case.Seq + 1 // do not use the record's own Seq, which may be damaged
		if why := j.addOne(&records[i]); !why.IsZero() {
			return &store.CorruptError{District: key.District, Case: key.Case, Seq: seq, Why: why}
		}
	}
	return nil
}

// addOne decodes the next record of the journal and applies it to j. It returns a description of the problem if the
// record is invalid, and the zero Text on success.
func (j *Journal) addOne(rec *store.Record) (why i18n.Text) {
	j.Entries = append(j.Entries, journal.Entry{})
	entry := &j.Entries[len(j.Entries)-1]
	why = decodeRecord(entry, rec, j.Case.Seq+1, j.Head)
	if !why.IsZero() {
		return why
	}

	if err := casefile.Apply(j.Case, entry); err != nil {
		return canonical.Unreadable(err)
	}

	j.Head = rec.Hash
	if !isNewsOfRelative(entry) {
		j.ETag = NewETag(rec.Seq, rec.Hash)
	}
	return i18n.Text{}
}

// decodeRecord decodes rec into entry, and verifies its place in the hash chain. It takes the expected sequence number
// and the hash of the previous entry. The result describes any problem, and is zero if the record is valid.
func decodeRecord(entry *journal.Entry, rec *store.Record, seq int64, head [32]byte) (why i18n.Text) {
	if rec.Seq != seq {
		return canonical.Missing
	}

	prev, err := journal.DecodeEntryInto(rec.Bytes, entry)
	if err != nil {
		return canonical.Unreadable(err)
	}
	if hash := canonical.Hash(rec.Bytes); rec.Hash != hash {
		return canonical.Differs("hash", rec.Hash, hash)
	}
	if prev != head {
		return canonical.Differs("prev", prev, head)
	}
	return i18n.Text{}
}

// isNewsOfRelative reports whether an entry only records a message from a parent or child case, such as that a child
// has ended. Such an entry does not change the case's [ETag], for two reasons:
//
//   - It does not make a user's command out of date.
//   - Its hash is not stable. A query may show the entry before the message is delivered, and delivery may then store
//     it with another time.
func isNewsOfRelative(e *journal.Entry) bool {
	return e.Kind == journal.ChildEnded || e.Kind == journal.ChildReopened || e.Kind == journal.Notified
}
