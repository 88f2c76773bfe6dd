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

	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// FindDamaged returns the damaged cases of the named districts, or of all. It reads every journal.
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

// NoteDamaged names some damaged cases by their rows in s. That is the store of n, or a backup that was just made of it
// or restored into it. The background work of n then checks those cases in its own store, and raises the alert if they
// are damaged there.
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

// damagedCases returns the cases in which the copy has met damage, sorted.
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

// ignoreDamage returns err, or nil if it only reports damage.
func ignoreDamage(err error) error {
	if errors.Is(err, store.ErrCorrupt) {
		return nil
	}
	return err
}

// soundEntry decodes a record. It returns nil for a damaged one, even if it can be decoded, because a wrong time or a
// false erasure would harm other cases.
func soundEntry(rec store.Record) *journal.Entry {
	if rec.Hash != canonical.Hash(rec.Bytes) {
		return nil
	}
	entry, err := record.DecodeEntry(rec)
	if err != nil {
		return nil
	}
	if entry.Seq != rec.Seq { // as after a repair with the wrong entry
		return nil
	}
	return &entry
}

// unknownTime stands for the time of a damaged entry. It precedes every real one, and so moves no clock.
var unknownTime = time.Unix(1, 0).UTC()

// placeholder stands for the bytes of an entry that has lost them.
const placeholder = "lost"

// records yields a log after a position. A store accepts neither a gap nor an empty entry, so each gets a placeholder.
// The other entries thereby keep their positions, and the case stays damaged until it is repaired.
func (c *copier) records(ctx context.Context, log *copiedLog, after int64) iter.Seq2[store.Record, error] {
	if c.options.ForAudit { // an auditor must get nothing that the original does not have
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

// storableRecords is [store.Cases.Log], but goes on after a row with a malformed column, whose hash it clears.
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

// gapFiller finds out which entries belong in the gaps of a district's log.
type gapFiller struct {
	store    store.Store
	district string
	lost     []lostEntry // read at the first gap; those that must come soonest are first
}

// lostEntry is an entry that a case's row counts, and that its journal lacks.
type lostEntry struct {
	row           store.Row
	seq           int64
	after, before int64 // its position was between these
}

// fill returns the placeholder for a position. Call it for each gap, in order.
func (g *gapFiller) fill(ctx context.Context, position int64) (store.Record, error) {
	if g.lost == nil {
		if err := g.findLost(ctx); err != nil {
			return store.Record{}, err
		}
	}

	i := slices.IndexFunc(g.lost, func(lost lostEntry) bool { return lost.after < position })
	if i < 0 { // the case's row is gone too
		return store.Record{}, &store.CorruptError{District: g.district, Why: canonical.Missing}
	}
	lost := g.lost[i]
	g.lost = slices.Delete(g.lost, i, i+1)
	return store.Record{Case: lost.row.Case, Seq: lost.seq, Position: position, Bytes: []byte(placeholder)}, nil
}

// findLost lists the lost entries of the district.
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

	// Nothing in the log follows the last entry of a case, but its row has its time.
	slices.SortStableFunc(g.lost, func(a, b lostEntry) int {
		return cmp.Or(
			cmp.Compare(a.before, b.before),
			a.row.At.Compare(b.row.At),
			cmp.Compare(a.row.Number.Count, b.row.Number.Count),
		)
	})
	return nil
}

// numberOfLostRow returns the number of a case that has lost its row, or zero. The copy counts its cases again, so
// without it the later cases of the same series would change their numbers. The store's index of numbers still has
// it, and is asked for each unused number next to one that is in use.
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
