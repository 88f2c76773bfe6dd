package projection

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Rows implements [store.Cases]. A case that was changed in memory has that row, and any other its row as of the
// instant.
func (s *Overlay) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	districts := make([]string, len(keys))
	for i, key := range keys {
		districts[i] = key.District
	}
	if err := s.pinLogEnds(ctx, slices.Compact(districts)...); err != nil {
		return nil, err
	}

	rows, err := s.Store.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}

	for i, key := range keys {
		if changed := s.changed(key); changed != nil {
			rows[i] = changed.row
			continue
		}
		rows[i], err = s.rowAsOf(ctx, rows[i])
		if err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// rowAsOf returns a row of the store below as it was at the instant. Its Seq is 0 if the case did not exist yet.
func (s *Overlay) rowAsOf(ctx context.Context, row store.Row) (store.Row, error) {
	key := record.KeyOf(&row)
	// The stored row will do unless it includes hidden entries, or EndAt has asked for the fold. A sample asks for it
	// even with the whole journal, because an operator could have changed the row. Seq is 0 if the store has no such
	// case, and then there is no journal to fold.
	_, isCut := s.lastSeq[key]
	needsFold := row.Seq != 0 && (isCut || row.At.After(s.at))
	if !needsFold {
		return row, nil
	}

	s.mu.Lock()
	folded, isCached := s.folded[key]
	s.mu.Unlock()
	if isCached {
		return folded, nil
	}

	folded, err := s.fold(ctx, key)
	if err != nil {
		return store.Row{}, err
	}
	folded.Number = row.Number // the store assigns it, so the journal does not have it

	s.mu.Lock()
	defer s.mu.Unlock()
	s.folded[key] = folded
	return folded, nil
}

// fold builds the row of a case by applying the entries that are not hidden. It returns a zero row if there are none.
func (s *Overlay) fold(ctx context.Context, key store.Key) (store.Row, error) {
	c := record.EmptyCase(key)
	apply := func(e *casefile.Entry) error { return casefile.Apply(c, e) }
	head, err := txn.WalkJournal(ctx, s, key, math.MaxInt64, apply)
	if err != nil {
		return store.Row{}, err
	}
	if c.Seq == 0 {
		return store.Row{}, nil
	}

	row, err := record.EncodeCase(c, head)
	if err != nil {
		return store.Row{}, err
	}
	if !c.Ended() { // its next timer is unknown, so the row is due at once
		row.Wake = c.At
	}
	return row, nil
}

// List implements [store.Cases]. It merges the stored rows, as of the instant, with those that were changed in memory.
func (s *Overlay) List(ctx context.Context, query store.Query) ([]store.Row, error) {
	if query.Limit < 1 {
		return nil, fmt.Errorf("%w: limit %d", store.ErrInvalid, query.Limit)
	}
	if err := s.pinLogEnds(ctx, query.District); err != nil {
		return nil, err
	}

	// The store below cannot select by status, because a case may have had another at the instant.
	below := store.Query{District: query.District, After: query.After, Limit: query.Limit}
	var found []store.Row
	for more := true; more && len(found) < query.Limit; {
		page, err := s.Store.List(ctx, below)
		if err != nil {
			return nil, err
		}
		unchanged, err := s.unchangedRows(ctx, &query, page)
		if err != nil {
			return nil, err
		}
		found = append(found, unchanged...)

		// The cases in memory are added for the range of ids that the page covers.
		more = len(page) == below.Limit
		upTo := uuid.Max
		if more {
			upTo = page[len(page)-1].Case
		}
		found = append(found, s.changedRows(&query, below.After, upTo)...)
		below.After = upTo
	}

	slices.SortFunc(found, func(a, b store.Row) int { return record.CompareIDs(a.Case, b.Case) })
	return found[:min(query.Limit, len(found))], nil
}

// unchangedRows returns the rows of a stored page as they were at the instant, if they matched the query then. It
// leaves out the cases that were changed in memory.
func (s *Overlay) unchangedRows(ctx context.Context, query *store.Query, page []store.Row) ([]store.Row, error) {
	var rows []store.Row
	for i := range page {
		if s.changed(record.KeyOf(&page[i])) != nil {
			continue
		}
		row, err := s.rowAsOf(ctx, page[i])
		if err != nil {
			return nil, err
		}
		if row.Seq > 0 && matchesStatus(query, &row) {
			rows = append(rows, row)
		}
	}
	return rows, nil
}

// changedRows returns the matching rows that were changed in memory and whose ids are in
// (after, upTo].
func (s *Overlay) changedRows(query *store.Query, after, upTo uuid.UUID) (rows []store.Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, changed := range s.cases {
		isInRange := record.CompareIDs(key.Case, after) > 0 && record.CompareIDs(key.Case, upTo) <= 0
		if key.District == query.District && isInRange && matchesStatus(query, &changed.row) {
			rows = append(rows, changed.row)
		}
	}
	return rows
}

func matchesStatus(query *store.Query, row *store.Row) bool {
	if query.Status == store.AnyStatus {
		return true
	}
	wantsEnded := query.Status == store.Ended
	hasEnded := row.Outcome != ""
	return wantsEnded == hasEnded
}

// Followers implements [store.Cases]. For a past instant, it leaves out the cases that were opened later.
func (s *Overlay) Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error) {
	ids, err := s.Store.Followers(ctx, district, id)
	if err != nil {
		return nil, err
	}
	// For the present, only a concurrent commit can be later, so the rows are not read and such a follower stays in.
	if !s.past {
		return ids, nil
	}

	keys := make([]store.Key, len(ids))
	for i := range ids {
		keys[i] = store.Key{District: district, Case: ids[i]}
	}
	rows, err := s.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}

	var existing []uuid.UUID
	for i := range rows {
		if rows[i].Seq > 0 {
			existing = append(existing, ids[i])
		}
	}
	return existing, nil
}
