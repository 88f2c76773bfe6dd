package txn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

const (
	// PageSize is the maximum number of cases to load in one call.
	PageSize = 500
	// PageWithRelatives is the number of cases that a query must be able to cache to avoid reading any case twice. It
	// allows for one page of cases and an equal number of their parents and children.
	PageWithRelatives = 2 * PageSize
)

// LoadedCase is a case together with what is needed to decide a command for it, such as its procedure and calendar. The
// Case field is shared with caches, and must not be modified.
type LoadedCase struct {
	Case    *casefile.Case
	Machine *procedure.Machine
	Number  store.Number
	// Calendar is set only when the case is loaded for a [Txn] or by [Cases.Peek]. The same holds for configLog,
	// fromStore and fromCache.
	Calendar *calendar.Calendar

	head [32]byte // hash of the last entry; zero if the case is not opened yet
	// etag identifies the last entry. It is zero if fromCache is set, because such a case is used only to decide a
	// command.
	etag      record.ETag
	records   []store.Record // the whole journal, or nil; see writtenCase
	configLog *configlog.State
	fromStore bool // the store was read for this transaction
	fromCache bool // the case is as this node last committed it, and may be stale
}

// Read is the result of reading one case in a batch. It has its own error, so that one bad case does not fail the
// batch.
type Read struct {
	// LoadedCase is nil if Err is set.
	*LoadedCase
	// Row is the case's database row. It is zero if the case does not exist.
	Row store.Row
	// Err is store.ErrNotFound if the case does not exist, and store.ErrCorrupt if the case is corrupt.
	Err error
}

// ReadCase reads a case's journal from the store, and replays it to get the case's current state. It returns
// store.ErrNotFound if the case does not exist, and store.ErrCorrupt if the journal cannot be replayed.
func (cs *Cases) ReadCase(ctx context.Context, key store.Key) (*LoadedCase, error) {
	stored, err := cs.loadOne(ctx, key)
	if err != nil {
		return nil, err
	}
	loaded, err := cs.caseOf(ctx, key, &stored)
	if err != nil {
		return nil, err
	}
	loaded.records = stored.Journal
	return loaded, nil
}

// ReadCases reads several cases, with at most one batch load per district, and returns the results in the order of
// keys. A missing or corrupt case does not fail the call, but sets Err in its own result. The keys must be distinct,
// and there must be at most [PageSize] of them.
func (cs *Cases) ReadCases(ctx context.Context, keys []store.Key) ([]Read, error) {
	if len(keys) == 0 { // skip the store, as when the last page of Each is empty
		return nil, nil
	}
	stored, err := readByDistrict(ctx, cs.Store, keys, cs.reader.Load)
	if err != nil {
		return nil, err
	}

	all := make([]Read, len(keys))
	for i, key := range keys {
		loaded, err := cs.caseOf(ctx, key, &stored[i])
		all[i] = Read{LoadedCase: loaded, Row: stored[i].Row, Err: err}
		if isOfThisCase := errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrCorrupt); isOfThisCase {
			continue
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Each reads the case for each of the given database rows, and yields the cases in order. It loads [PageSize] cases at
// a time. A missing or corrupt case is yielded with Read.Err set. Any other error ends the sequence.
func (cs *Cases) Each(ctx context.Context, rows iter.Seq2[store.Row, error]) iter.Seq2[Read, error] {
	return func(yield func(Read, error) bool) {
		var keys []store.Key
		yieldPage := func() (goesOn bool) {
			page, err := cs.ReadCases(ctx, keys)
			keys = keys[:0]
			if err != nil {
				yield(Read{}, err)
				return false
			}
			// Yield the cases in order, and stop as soon as the consumer does.
			return !slices.ContainsFunc(page, func(read Read) bool { return !yield(read, nil) })
		}

		for row, err := range rows {
			if err != nil {
				yield(Read{}, err)
				return
			}
			keys = append(keys, record.KeyOf(&row))
			if len(keys) == PageSize && !yieldPage() {
				return
			}
		}
		yieldPage()
	}
}

// loadOne loads the database row and journal of one case. It uses cs.loader, which batches concurrent calls into one
// read of the store.
//
// A temporary Cases that serves a single query has no loader, and reads directly. Its store is an in-memory layer that
// usually holds the case already.
func (cs *Cases) loadOne(ctx context.Context, key store.Key) (store.Loaded, error) {
	if cs.loader != nil {
		return cs.loader.Load(ctx, key)
	}

	stored, err := cs.reader.Load(ctx, []store.Key{key})
	if err != nil {
		return store.Loaded{}, err
	}
	return stored[0], nil
}

// caseOf builds a LoadedCase by replaying a stored journal and looking up the case's procedure version.
func (cs *Cases) caseOf(ctx context.Context, key store.Key, stored *store.Loaded) (*LoadedCase, error) {
	folded, err := cs.fold(key, stored)
	if err != nil {
		return nil, err
	}
	machine, err := cs.Machines.Of(ctx, folded.Case)
	if err != nil {
		return nil, err
	}

	loaded := &LoadedCase{
		Case:    folded.Case,
		Machine: machine,
		Number:  stored.Number,
		head:    folded.Head,
		etag:    folded.ETag,
	}
	return loaded, nil
}

// fold replays a stored journal to get the state of the case, like [record.Fold]. If an earlier replay of the case is
// cached, fold applies only the newer entries. A corrupt journal is reported to Config.OnDamage, as well as returned as
// an error.
func (cs *Cases) fold(key store.Key, stored *store.Loaded) (*record.Journal, error) {
	// A read-only query may read the same case several times, so it has a cache of its own, cs.page. Outside a query,
	// cs.page is nil.
	var earlier *record.Journal
	if cs.page != nil {
		earlier, _ = cs.page.Get(key)
	}
	if earlier == nil {
		earlier = cs.long.folded(key)
	}

	folded, err := record.Resume(earlier, stored)
	// A missing case is not corruption. Replace Resume's error, which does not name the case.
	if errors.Is(err, store.ErrNotFound) {
		return nil, errNoCase(key)
	}
	if err != nil {
		cs.noteDamage(key)
		return nil, err
	}

	if cs.page != nil {
		cs.page.Put(key, folded, 1)
	}
	return folded, nil
}

func errNoCase(key store.Key) error {
	return fmt.Errorf("case %s of district %q: %w", key.Case, key.District, store.ErrNotFound)
}

// Stored returns the parts of c that are needed to describe the case in a response.
func (c *LoadedCase) Stored() StoredCase {
	return StoredCase{Case: c.Case, Machine: c.Machine, Number: c.Number.String(), Head: c.head, ETag: c.etag}
}

// Rows returns the database rows of the given cases in order, like [store.Cases.Rows]. It makes one call per district
// if the store prefers that.
func (cs *Cases) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	return readByDistrict(ctx, cs.Store, keys, cs.Store.Rows)
}

// readByDistrict calls a batch read function for keys that may belong to several districts, and returns the values in
// the order of keys.
//
// It makes a single call if the store handles several districts at once more cheaply; see
// [store.Committer.MixesDistricts]. Otherwise it makes one call per district.
func readByDistrict[V any](
	ctx context.Context, s store.Store, keys []store.Key, read func(context.Context, []store.Key) ([]V, error),
) ([]V, error) {
	if s.MixesDistricts() {
		return read(ctx, keys)
	}

	byDistrict := map[string][]store.Key{}
	for _, key := range keys {
		byDistrict[key.District] = append(byDistrict[key.District], key)
	}

	// Read each district when its first key is reached. A district's values are in the order of its keys, so each key
	// takes the next unused value.
	values := make([]V, len(keys))
	remaining := map[string][]V{}
	for i, key := range keys {
		district := key.District
		if remaining[district] == nil {
			found, err := read(ctx, byDistrict[district])
			if err != nil {
				return nil, err
			}
			remaining[district] = found
		}
		values[i] = remaining[district][0]
		remaining[district] = remaining[district][1:]
	}
	return values, nil
}

// CaseRow returns the database row of a case, without reading its journal. It returns store.ErrNotFound if the case
// does not exist.
func (cs *Cases) CaseRow(ctx context.Context, k store.Key) (store.Row, error) {
	return store.Case(ctx, cs.Store, k.District, k.Case)
}

// Number returns the public number of a case. The number never changes, so it is taken from the cache if possible.
func (cs *Cases) Number(ctx context.Context, k store.Key) (store.Number, error) {
	if written, isCached := cs.written.Get(k); isCached {
		return written.number, nil
	}
	row, err := cs.CaseRow(ctx, k)
	return row.Number, err
}

// Children returns a case's references to its child cases. It replays the journal only if the cached case is missing or
// stale. The caller must not modify the result.
func (cs *Cases) Children(ctx context.Context, k store.Key) ([]casefile.Child, error) {
	if written, isCached := cs.written.Get(k); isCached {
		row, err := cs.CaseRow(ctx, k)
		if err != nil {
			return nil, err
		}
		if row.Seq == written.file.Seq { // otherwise another node has changed the case, and may have opened a child
			return written.file.Children, nil
		}
	}

	loaded, err := cs.ReadCase(ctx, k)
	if err != nil {
		return nil, err
	}
	return loaded.Case.Children, nil
}

// Fold returns a case as it was just after entry seq, by replaying the journal up to that entry. Entries are numbered
// from 1, and corruption in later entries is ignored. Fold returns store.ErrNotFound if the entry does not exist. The
// result's Number is not set.
func (cs *Cases) Fold(ctx context.Context, key store.Key, seq int64) (*LoadedCase, error) {
	stored, err := cs.loadOne(ctx, key)
	if err != nil {
		return nil, err
	}
	if seq < 1 || seq > int64(len(stored.Journal)) {
		return nil, cmp.Or(stored.Damage, fmt.Errorf("entry %d of case %s: %w", seq, key.Case, store.ErrNotFound))
	}

	earlier := store.Loaded{
		Row:     store.Row{District: key.District, Case: key.Case, Seq: seq},
		Journal: stored.Journal[:seq],
	}
	return cs.caseOf(ctx, key, &earlier)
}

// ReadJournal returns all the entries of a case, and the state that results from them. It returns store.ErrNotFound if
// the case does not exist, and store.ErrCorrupt if the journal cannot be replayed.
func (cs *Cases) ReadJournal(ctx context.Context, key store.Key) (*record.Journal, error) {
	stored, err := cs.loadOne(ctx, key)
	if err != nil {
		return nil, err
	}
	return cs.fold(key, &stored)
}

// WalkJournal calls the step function for each entry of a case in order, up to and including sequence number seq. It
// returns the hash of the last entry visited, and stops at the first error.
//
// A *casefile.FoldError from the function means that a stored entry could not be applied to the case. The journal is
// then damaged, so WalkJournal converts that error to a *store.CorruptError.
func WalkJournal(
	ctx context.Context, s store.Cases, key store.Key, seq int64, step func(*journal.Entry) error,
) (head [32]byte, err error) {
	for rec, err := range s.Journal(ctx, key.District, key.Case, 0) {
		if err != nil {
			return head, err
		}
		if rec.Seq > seq {
			break
		}

		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return head, err
		}

		err = step(&entry)
		if _, isBroken := errors.AsType[*casefile.FoldError](err); isBroken {
			why := canonical.Unreadable(err)
			return head, &store.CorruptError{District: key.District, Case: key.Case, Seq: rec.Seq, Why: why}
		}
		if err != nil {
			return head, err
		}
		head = rec.Hash
	}
	return head, nil
}

// Predecessor returns the facts that a new case records about an earlier case that it continues. That is needed when an
// applicant applies again, or when a case is transferred. The key identifies the earlier case, and procedureName is the
// new case's procedure.
//
// Predecessor first fires any due timers of the earlier case and commits their entries, so that the facts are current.
func (cs *Cases) Predecessor(
	ctx context.Context, key store.Key, procedureName string, now time.Time,
) (journal.Predecessor, error) {
	if _, err := cs.FireTimers(ctx, key, now); err != nil {
		return journal.Predecessor{}, err
	}

	number, err := cs.Number(ctx, key)
	if err != nil {
		return journal.Predecessor{}, err
	}

	builder := casefile.PredecessorBuilder{Number: number.String()}
	if _, err := WalkJournal(ctx, cs.Store, key, math.MaxInt64, builder.Step); err != nil {
		return journal.Predecessor{}, err
	}

	// The facts depend on when officers were on leave, which the configuration log records. Read that log after the
	// journal, so that it covers the time of every entry.
	state, err := cs.ConfigLogs.Refresh(ctx, key.District)
	if err != nil {
		return journal.Predecessor{}, err
	}
	builder.Organisation = state.Timeline
	return builder.Predecessor(procedureName), nil
}

// ReplacementOf reports whether a voided case was replaced by a new case, and whether statistics count the replacement
// instead. It returns finding.NotReplaced if c is not voided. state is the configuration of c's district.
//
// The candidates are the cases that name c as their predecessor. If c's district has merged into another district,
// ReplacementOf looks there too. If a candidate is corrupt, it returns store.ErrCorrupt along with the result from the
// other candidates.
func (cs *Cases) ReplacementOf(
	ctx context.Context, state *configlog.State, c *casefile.Case,
) (finding.Replacement, error) {
	if !c.Voided {
		return finding.NotReplaced, nil
	}

	var damage error
	replacement := finding.NotReplaced
	successor := state.Timeline.Latest().ContinuedBy()
	for _, district := range []string{c.District, successor} {
		if district == "" { // c's district has not merged into another
			break
		}

		followers, err := cs.Store.Followers(ctx, district, uuid.MustParse(c.ID))
		// The successor district may be in another database, and then has no followers here. Stores must return an
		// empty list in that situation, so ErrNotFound is tolerated only as a precaution.
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return finding.NotReplaced, err
		}
		// Statistics omit some candidates, such as duplicates. Prefer a candidate that is counted, which has the
		// greater Replacement value.
		for _, id := range followers {
			follower, err := cs.ReadCase(ctx, store.Key{District: district, Case: id})
			if errors.Is(err, store.ErrCorrupt) {
				damage = err
				continue
			}
			if err != nil {
				return finding.NotReplaced, err
			}
			replacement = max(replacement, finding.ReplacementBy(follower.Case))
		}
	}
	return replacement, damage
}

// StoredCase is the state of a case as computed from its journal, with its procedure and public number. The embedded
// Case is shared with caches, and must not be modified.
type StoredCase struct {
	*casefile.Case
	Machine *procedure.Machine
	Number  string
	Head    [32]byte    // the hash of the last entry
	ETag    record.ETag // identifies the last entry, so that a later command can detect changes
}
