package storecopy

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// FindDamaged returns the damaged cases, such as those with a lost or altered journal entry, in the named districts. If
// districts is nil, it searches all districts. It is slow, because it reads every journal.
func FindDamaged(ctx context.Context, s store.Store, districts []string) (damaged []store.Key, err error) {
	heads, err := s.Districts(ctx, districts...)
	if err != nil {
		return nil, err
	}

	for _, head := range heads {
		ids, err := record.AllDamaged(ctx, s, head.Name)
		if err != nil {
			return nil, err
		}
		damaged = append(damaged, store.Keys(head.Name, ids)...)
	}
	return damaged, nil
}

// NoteDamaged follows up on damaged cases that a backup or a restore has found. It asks the node's background work to
// check each case, which raises an alert if the case is also damaged in the live database.
//
// It returns each case's district and public number, for the report to the operator. It looks up the numbers in the
// given store, which is either the live database or the backup.
func NoteDamaged(ctx context.Context, n *node.Node, s store.Store, keys []store.Key) ([]view.DamagedCase, error) {
	var damaged []view.DamagedCase
	for _, key := range keys {
		n.Scheduler.NoteDamage(key)
		rows, err := s.Rows(ctx, []store.Key{key})
		if err != nil {
			return nil, err
		}
		damaged = append(damaged, view.DamagedCase{District: key.District, Number: record.PublicNumber(&rows[0])})
	}
	return damaged, nil
}

// damagedCases returns the cases that were found to be damaged while they were copied, sorted by district and ID. This
// includes a case if fewer entries were copied than its row claimed.
func (c *copier) damagedCases() (damaged []store.Key) {
	for _, district := range c.names() {
		var ids []uuid.UUID
		for id, copied := range c.logs[district].cases {
			if copied.isDamaged || copied.seq < copied.seqAtStart {
				ids = append(ids, id)
			}
		}
		slices.SortFunc(ids, record.CompareIDs)
		damaged = append(damaged, store.Keys(district, ids)...)
	}
	return damaged
}

// soundEntry decodes a stored journal entry, or returns nil if the entry is damaged. An entry with the wrong hash or
// sequence number counts as damaged even if it can be decoded. Acting on a wrong time or a false erasure in such an
// entry could harm other cases.
func soundEntry(rec store.Record) *journal.Entry {
	if rec.Hash != canonical.Hash(rec.Bytes) {
		return nil
	}
	entry, err := record.DecodeEntry(rec)
	if err != nil {
		return nil
	}
	if entry.Seq != rec.Seq { // for example, a repair has inserted the wrong entry
		return nil
	}
	return &entry
}

// unknownTime is used as the time of a damaged journal entry. It is earlier than any real entry, so that committing it
// does not advance the destination's clock.
var unknownTime = time.Unix(1, 0).UTC()

// placeholder replaces the lost bytes of a journal entry when a damaged store is copied.
const placeholder = "lost"

// records yields the journal entries to copy from a district's log, starting after the given position.
//
// A store accepts neither gaps in the log nor empty entries, so each lost entry is replaced with a placeholder. The
// other entries thus keep their positions, and the affected case stays damaged until it is repaired. A copy for
// auditors gets no placeholders, because it must show the damage as it is.
func (c *copier) records(ctx context.Context, log *copiedLog, after int64) iter.Seq2[store.Record, error] {
	if c.options.ForAudit { // an auditor must not get anything that the original lacks
		return c.from.Store.Log(ctx, log.Name, after)
	}

	return func(yield func(store.Record, error) bool) {
		gaps := gapFiller{store: c.from.Store, district: log.Name}
		next := after + 1
		fillBefore := func(position int64) bool {
			for ; next < position; next++ {
				if !yield(gaps.fill(ctx, next)) {
					return false
				}
			}
			return true
		}

		for rec, err := range storableRecords(ctx, c.from.Store, log.Name, after) {
			if !fillBefore(min(rec.Position, log.Log+1)) || !yield(rec, err) {
				return
			}
			next++
		}
		fillBefore(log.Log + 1)
	}
}

// storableRecords yields a district's journal entries after a log position, like [store.Cases.Log], but in a form that
// another store will accept. It replaces empty bytes with a placeholder. If a row has a malformed column, it clears the
// row's hash to mark the damage, and continues instead of failing.
func storableRecords(ctx context.Context, s store.Store, district string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for rec, err := range s.Log(ctx, district, after) {
			if len(rec.Bytes) == 0 {
				rec.Bytes = []byte(placeholder)
			}

			isMalformed := errors.Is(err, store.ErrCorrupt) && rec.Position > after
			if isMalformed {
				rec.Hash = [32]byte{}
				if yield(rec, nil) {
					storableRecords(ctx, s, district, rec.Position)(yield)
				}
				return
			}
			if !yield(rec, err) {
				return
			}
		}
	}
}

// gapFiller makes placeholders for journal entries that are missing from a district's log, so that a damaged log can
// still be copied. It works out which case each missing position belonged to.
type gapFiller struct {
	store    store.Store
	district string
	lost     []lostEntry // loaded at the first gap; sorted in the probable order of their log positions
}

// lostEntry describes an entry that is missing from a case's journal. It is known to have existed because the case's
// row or a later entry has a sequence number at least as high.
type lostEntry struct {
	row           store.Row
	seq           int64
	after, before int64 // the entry's log position was strictly between these two
}

// fill returns a placeholder for the journal entry that is missing at a position of the district's log. Call it once
// for each missing position, in ascending order. It returns a [*store.CorruptError] if no case is known to lack an
// entry there.
func (g *gapFiller) fill(ctx context.Context, position int64) (store.Record, error) {
	if g.lost == nil {
		if err := g.findLost(ctx); err != nil {
			return store.Record{}, err
		}
	}

	i := slices.IndexFunc(g.lost, func(lost lostEntry) bool { return lost.after < position })
	if i < 0 { // the case's row is lost too
		return store.Record{}, &store.CorruptError{District: g.district, Why: canonical.Missing}
	}
	lost := g.lost[i]
	g.lost = slices.Delete(g.lost, i, i+1)
	return store.Record{Case: lost.row.Case, Seq: lost.seq, Position: position, Bytes: []byte(placeholder)}, nil
}

// findLost sets g.lost to the entries that are missing from the district's journals. It sorts them into the order in
// which they were probably written.
func (g *gapFiller) findLost(ctx context.Context) error {
	keys, err := FindDamaged(ctx, g.store, []string{g.district})
	if err != nil {
		return err
	}
	cases, err := g.store.Load(ctx, keys)
	if err != nil {
		return err
	}

	for _, damaged := range cases {
		var previous store.Record
		end := store.Record{Seq: damaged.Seq + 1, Position: math.MaxInt64}
		for _, next := range append(damaged.Journal, end) {
			for seq := previous.Seq + 1; seq < next.Seq; seq++ {
				g.lost = append(g.lost, lostEntry{row: damaged.Row, seq: seq, after: previous.Position, before: next.Position})
			}
			previous = next
		}
	}

	// Sort by the log position of the next surviving entry in the same case. Entries lost from the end of a journal
	// have none, so order those by the time in the case's row.
	slices.SortStableFunc(g.lost, func(a, b lostEntry) int {
		return cmp.Or(
			cmp.Compare(a.before, b.before),
			a.row.At.Compare(b.row.At),
			cmp.Compare(a.row.Number.Count, b.row.Number.Count),
		)
	})
	return nil
}

// numberOfLostRow recovers the public number of a case whose database row is lost, while copying one store to another.
// It returns the zero Number if it cannot. The destination store numbers cases consecutively, so leaving out one number
// would shift all later ones.
//
// The source store may still be able to look up the case by number, so numberOfLostRow tries the likely numbers. For
// example, if there are rows for 1, 2 and 4, it tries 3 and 5.
func (c *copier) numberOfLostRow(ctx context.Context, district string, id uuid.UUID) (store.Number, error) {
	isUsed := map[store.Number]bool{}
	for row, err := range store.All(ctx, c.from.Store, store.Query{District: district}) {
		if err != nil {
			return store.Number{}, err
		}
		isUsed[row.Number] = true
	}

	for used := range isUsed {
		for _, count := range []int64{used.Count - 1, used.Count + 1} {
			number := store.Number{Series: used.Series, Count: count}
			if count < 1 || isUsed[number] {
				continue
			}
			owner, err := c.from.Store.CaseByNumber(ctx, district, number)
			if err != nil && !errors.Is(err, store.ErrNotFound) {
				return store.Number{}, err
			}
			if owner == id {
				return number, nil
			}
		}
	}
	return store.Number{}, nil
}
