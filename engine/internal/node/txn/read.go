package txn

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// LoadedCase is a case with everything that a decision about it reads.
type LoadedCase struct {
	Case    *casefile.Case
	Machine *procedure.Machine
	Number  store.Number
	// Calendar is set only by Load and Peek, as are register, fromStore and fromCache.
	Calendar *calendar.Calendar

	head      [32]byte // hash of the last entry; zero before the opening
	register  *register.State
	fromStore bool // the row was read for this decision, so it is not stale
	fromCache bool // the row is the one that this node wrote last
}

// decode returns the case that a row holds. It refolds a row of an older encoding.
func (cs *Cases) decode(ctx context.Context, row *store.Row) (loaded *LoadedCase, err error) {
	if record.IsOutdated(row) {
		return cs.refold(ctx, row)
	}

	loaded = &LoadedCase{Number: row.Number}
	loaded.Case, loaded.head, err = record.DecodeCase(row)
	if err != nil {
		return loaded, err
	}
	loaded.Machine, err = cs.machines.Of(ctx, loaded.Case)
	return loaded, err
}

// Read returns the case that a row holds, and its procedure.
func (cs *Cases) Read(ctx context.Context, row *store.Row) (*casefile.Case, *procedure.Machine, error) {
	c, err := cs.decode(ctx, row)
	if err != nil {
		return nil, nil, err
	}
	return c.Case, c.Machine, nil
}

// Stored is Read with the number of the case and the hash of its last entry.
func (cs *Cases) Stored(ctx context.Context, row *store.Row) (StoredCase, error) {
	c, err := cs.decode(ctx, row)
	if err != nil {
		return StoredCase{}, err
	}
	return c.Stored(), nil
}

// Stored returns what a response needs of the case.
func (c *LoadedCase) Stored() StoredCase {
	return StoredCase{Case: c.Case, Machine: c.Machine, Number: c.Number.String(), Head: c.head}
}

// Rows is [store.Cases.Rows]. Unless the store mixes districts, it asks for each in a call of its own, because such a
// store gains nothing from a mixed call, or could let one district hold it up; see [store.Committer.MixesDistricts].
func (cs *Cases) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	if cs.store.MixesDistricts() {
		return cs.store.Rows(ctx, keys)
	}

	byDistrict := map[string][]store.Key{}
	for _, key := range keys {
		byDistrict[key.District] = append(byDistrict[key.District], key)
	}

	// The rows of a district come in the order of its keys, so each key takes the first that is left.
	rows := make([]store.Row, len(keys))
	remaining := map[string][]store.Row{}
	for i, key := range keys {
		district := key.District
		if remaining[district] == nil {
			found, err := cs.store.Rows(ctx, byDistrict[district])
			if err != nil {
				return nil, err
			}
			remaining[district] = found
		}
		rows[i] = remaining[district][0]
		remaining[district] = remaining[district][1:]
	}
	return rows, nil
}

// CaseRow returns the row of a case, or store.ErrNotFound.
func (cs *Cases) CaseRow(ctx context.Context, k store.Key) (store.Row, error) {
	row, err := cs.rows.Load(ctx, k)
	if err != nil {
		return row, err
	}
	if row.Seq == 0 {
		return row, fmt.Errorf("case %s of district %q: %w", k.Case, k.District, store.ErrNotFound)
	}
	return row, nil
}

// Number returns the number of a case. A number never changes, so a cached row will do.
func (cs *Cases) Number(ctx context.Context, k store.Key) (store.Number, error) {
	if row, isCached := cs.cache.get(k); isCached {
		return row.Number, nil
	}
	row, err := cs.CaseRow(ctx, k)
	return row.Number, err
}

// ReadCase reads a case from the store.
func (cs *Cases) ReadCase(ctx context.Context, k store.Key) (*LoadedCase, error) {
	row, err := cs.CaseRow(ctx, k)
	if err != nil {
		return nil, err
	}
	return cs.decode(ctx, &row)
}

// refold builds the case of a row from its journal.
func (cs *Cases) refold(ctx context.Context, row *store.Row) (*LoadedCase, error) {
	c, err := cs.Fold(ctx, record.KeyOf(row), row.Seq)
	if err != nil {
		return c, err
	}
	c.Number = row.Number
	return c, nil
}

// Fold builds a case from its journal, up to and including entry seq. The result has no
// Number. It returns store.ErrNotFound if there is no such entry.
func (cs *Cases) Fold(ctx context.Context, key store.Key, seq int64) (loaded *LoadedCase, err error) {
	loaded = &LoadedCase{Case: record.EmptyCase(key)}
	apply := func(e *casefile.Entry) error { return casefile.Apply(loaded.Case, e) }
	loaded.head, err = WalkJournal(ctx, cs.store, key, seq, apply)
	if err != nil {
		return loaded, err
	}
	if loaded.Case.Seq == 0 || loaded.Case.Seq < seq {
		return loaded, fmt.Errorf("entry %d of case %s: %w", seq, key.Case, store.ErrNotFound)
	}

	loaded.Machine, err = cs.machines.Of(ctx, loaded.Case)
	return loaded, err
}

// Journal is the whole history of a case.
type Journal struct {
	Entries []casefile.Entry
	// Case is the fold of the entries.
	Case *casefile.Case
	// Head is the hash of the last entry.
	Head [32]byte
}

// ReadJournal reads and folds the whole journal of a case.
func (cs *Cases) ReadJournal(ctx context.Context, key store.Key) (Journal, error) {
	journal := Journal{Case: record.EmptyCase(key)}
	head, err := WalkJournal(ctx, cs.store, key, math.MaxInt64, func(e *casefile.Entry) error {
		journal.Entries = append(journal.Entries, *e)
		return casefile.Apply(journal.Case, e)
	})
	journal.Head = head
	if err != nil {
		return journal, err
	}

	if len(journal.Entries) == 0 {
		return journal, &store.CorruptError{District: key.District, Case: key.Case, Why: i18n.T("the case has no journal")}
	}
	return journal, nil
}

// WalkJournal calls step for each entry of a case up to and including seq, and returns
// the hash of the last. A *casefile.FoldError of step becomes a *store.CorruptError.
func WalkJournal(
	ctx context.Context, s store.Cases, key store.Key, seq int64, step func(*casefile.Entry) error,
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
			why := journal.Unreadable(err)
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
) (casefile.Predecessor, error) {
	if _, err := cs.FireTimers(ctx, key, now); err != nil {
		return casefile.Predecessor{}, err
	}

	builder := casefile.PredecessorBuilder{
		Machine: func(rulesHash string) (*procedure.Machine, error) { return cs.machines.Get(ctx, rulesHash) },
	}
	_, err := WalkJournal(ctx, cs.store, key, math.MaxInt64, builder.Step)
	return builder.Predecessor(procedureName), err
}

// ReplacementOf says whether c was voided and another case counts from its receipt. state is the
// register of c's district. That case may be in the district that continues it.
func (cs *Cases) ReplacementOf(
	ctx context.Context, state *register.State, c *casefile.Case,
) (finding.Replacement, error) {
	if !c.Voided {
		return finding.NotReplaced, nil
	}

	replacement := finding.NotReplaced
	successor := state.Timeline.Latest().ContinuedBy()
	for _, district := range []string{c.District, successor} {
		if district == "" { // no district continues this one
			break
		}

		followers, err := cs.store.Followers(ctx, district, uuid.MustParse(c.ID))
		// The successor may be in another database, and then has no followers here. The stores answer that with an
		// empty list, and an ErrNotFound is taken to mean the same.
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return finding.NotReplaced, err
		}
		// The values of Replacement are ordered, so a follower that counts prevails over one that was dropped.
		for _, id := range followers {
			follower, err := cs.ReadCase(ctx, store.Key{District: district, Case: id})
			if err != nil {
				return finding.NotReplaced, err
			}
			replacement = max(replacement, finding.ReplacementBy(follower.Case))
		}
	}
	return replacement, nil
}

// StoredCase is one of our own cases, as its row has it.
type StoredCase struct {
	*casefile.Case
	Machine *procedure.Machine
	Number  string
	Head    [32]byte // the hash of the last entry
}
