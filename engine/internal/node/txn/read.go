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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

const (
	// PageSize is the most cases that are loaded at a time.
	PageSize = 500
	// PageWithRelatives is how many cases a query must be able to keep, so that it reads each of them once: a page, and
	// as many parents and children again.
	PageWithRelatives = 2 * PageSize
)

// LoadedCase is a case with everything that a decision about it reads. Caches share its Case, which must not be
// changed.
type LoadedCase struct {
	Case    *casefile.Case
	Machine *procedure.Machine
	Number  store.Number
	// Calendar is set only by Load and Peek, as are register, fromStore and fromCache.
	Calendar *calendar.Calendar

	head      [32]byte    // hash of the last entry; zero before the opening
	etag      record.ETag // as in record.Journal; zero for a case from the cache, which serves only a decision
	configLog *configlog.State
	fromStore bool // the case was read for this decision, so it is not stale
	fromCache bool // the case is the one that this node wrote last
}

// Read is what reading one case of several has found.
type Read struct {
	// LoadedCase is nil if there is an Err.
	*LoadedCase
	// Row is zero if the case does not exist.
	Row store.Row
	// Err is store.ErrNotFound if the case does not exist, and store.ErrCorrupt if it is damaged.
	Err error
}

// ReadCase reads a case from the store. It returns store.ErrNotFound if there is none, and store.ErrCorrupt if its
// journal cannot be folded.
func (cs *Cases) ReadCase(ctx context.Context, key store.Key) (*LoadedCase, error) {
	stored, err := cs.loadOne(ctx, key)
	if err != nil {
		return nil, err
	}
	return cs.caseOf(ctx, key, &stored)
}

// ReadCases returns case i for key i, with at most one load for each district. A case that is missing or damaged does
// not fail the call. The keys must be distinct, and at most [PageSize].
func (cs *Cases) ReadCases(ctx context.Context, keys []store.Key) ([]Read, error) {
	if len(keys) == 0 { // as for the last page of Each, which need not ask the store
		return nil, nil
	}
	stored, err := readByDistrict(ctx, cs.store, keys, cs.reader.Load)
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

// Each yields the cases of some rows, which it reads a page at a time. The sequence ends at the first error. A case
// that is damaged is no such error; see [Read].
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
			// This yields the cases in order, and stops as soon as the consumer does.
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

// loadOne loads one case. On a node it shares the read with concurrent callers. A query reads it by itself, and usually
// has the case at hand.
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

// caseOf folds a stored case, and finds its procedure.
func (cs *Cases) caseOf(ctx context.Context, key store.Key, stored *store.Loaded) (*LoadedCase, error) {
	folded, err := cs.fold(key, stored)
	if err != nil {
		return nil, err
	}
	machine, err := cs.machines.Of(ctx, folded.Case)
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

// fold is [record.Fold] that goes on from an earlier fold of the case, if the query or the node has one. It reports
// damage to Config.OnDamage.
func (cs *Cases) fold(key store.Key, stored *store.Loaded) (*record.Journal, error) {
	// page is the cache of a query, which may read the same case several times. It is nil outside a query.
	var earlier *record.Journal
	if cs.page != nil {
		earlier, _ = cs.page.Get(key)
	}
	if earlier == nil {
		earlier = cs.long.folded(key)
	}

	folded, err := record.Resume(earlier, stored)
	// A case that does not exist is not damaged. Resume's error for it does not name the case.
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

// Stored returns what a response needs of the case.
func (c *LoadedCase) Stored() StoredCase {
	return StoredCase{Case: c.Case, Machine: c.Machine, Number: c.Number.String(), Head: c.head, ETag: c.etag}
}

// Rows is [store.Cases.Rows], in the calls that suit the store.
func (cs *Cases) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	return readByDistrict(ctx, cs.store, keys, cs.store.Rows)
}

// readByDistrict returns value i for key i. It calls read once if s mixes districts. Otherwise it calls read for each
// district, because the store gains nothing from a mixed call, or could let one district hold it up; see
// [store.Committer.MixesDistricts].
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

	// A district is read at its first key. Its values come in the order of its keys, so each key takes the first that
	// is left.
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

// CaseRow returns the row of a case, or store.ErrNotFound.
func (cs *Cases) CaseRow(ctx context.Context, k store.Key) (store.Row, error) {
	return store.Case(ctx, cs.store, k.District, k.Case)
}

// Number returns the number of a case. A number never changes, so a cached case will do.
func (cs *Cases) Number(ctx context.Context, k store.Key) (store.Number, error) {
	if written, isCached := cs.written.Get(k); isCached {
		return written.number, nil
	}
	row, err := cs.CaseRow(ctx, k)
	return row.Number, err
}

// Fold builds a case from its journal, up to and including entry seq. The result has no Number. It returns
// store.ErrNotFound if there is no such entry. Damage after that entry does not matter.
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

// ReadJournal reads and folds the whole journal of a case. Its errors are those of [Cases.ReadCase].
func (cs *Cases) ReadJournal(ctx context.Context, key store.Key) (*record.Journal, error) {
	stored, err := cs.loadOne(ctx, key)
	if err != nil {
		return nil, err
	}
	return cs.fold(key, &stored)
}

// WalkJournal calls step for each entry of a case up to and including seq, and returns the hash of the last. A
// *casefile.FoldError of step says that a stored entry cannot be applied, so it becomes a *store.CorruptError.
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

// Predecessor fires the timers of a case up to now, and returns what a new case of the given procedure
// records about that case in its opening if it follows it.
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
	if _, err := WalkJournal(ctx, cs.store, key, math.MaxInt64, builder.Step); err != nil {
		return journal.Predecessor{}, err
	}

	// The register is read last, so that it has all leave up to the end of that journal.
	state, err := cs.configLogs.Refresh(ctx, key.District)
	if err != nil {
		return journal.Predecessor{}, err
	}
	builder.Organisation = state.Timeline
	return builder.Predecessor(procedureName), nil
}

// ReplacementOf says whether c was voided and another case counts from its receipt. The replacing case may be in the
// district that continues c's. state is the register of c's district.
//
// A follower is a case that names c as the one that it follows. If one is damaged, ReplacementOf returns
// store.ErrCorrupt together with what the others say.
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
		if district == "" { // no district continues this one
			break
		}

		followers, err := cs.store.Followers(ctx, district, uuid.MustParse(c.ID))
		// The successor may be in another database, and then has no followers here. The stores must answer that with
		// an empty list, so ErrNotFound is tolerated only as a precaution.
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return finding.NotReplaced, err
		}
		// The values of Replacement are ordered, so a follower that counts prevails over one that was dropped.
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

// StoredCase is a case, as its journal has it. Caches share its Case, which must not be changed.
type StoredCase struct {
	*casefile.Case
	Machine *procedure.Machine
	Number  string
	Head    [32]byte    // the hash of the last entry
	ETag    record.ETag // as in record.Journal
}
