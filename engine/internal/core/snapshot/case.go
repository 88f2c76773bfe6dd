package snapshot

import (
	"context"
	"errors"
	"iter"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// PageSize is the most rows that a query reads at a time.
const PageSize = 500

// LoadCase reads the row of a case, as of the source's time.
func (s *Source) LoadCase(ctx context.Context, k store.Key) (txn.StoredCase, error) {
	if err := s.ProjectCase(ctx, k); err != nil {
		return txn.StoredCase{}, err
	}
	row, err := s.Node.Cases.CaseRow(ctx, k)
	if err != nil {
		return txn.StoredCase{}, s.caseNotFound(ctx, k, err)
	}
	return s.DecodeRow(ctx, &row)
}

// DecodeRow returns the case in a row, with its machine.
func (s *Source) DecodeRow(ctx context.Context, row *store.Row) (txn.StoredCase, error) {
	stored, err := s.Node.Cases.Stored(ctx, row)
	return stored, errmap.Wrap(err)
}

// caseNotFound explains a missing case. In the past, it says when the case was opened.
func (s *Source) caseNotFound(ctx context.Context, k store.Key, err error) error {
	err = errmap.NotFound(err, errmap.NoCase(k.Case.String()))
	if !s.IsPast || !errors.Is(err, errs.ErrNotFound) {
		return err
	}
	later, laterErr := s.Today.LoadCase(ctx, k)
	reg, registerErr := s.Today.Districts.Register(ctx, k.District)
	if laterErr != nil || registerErr != nil {
		return err
	}
	day := reg.LatestCalendar().Zone().Format(later.Opened, "{date} 15:04")
	return errs.New(errs.ErrNotFound,
		"the case «%s» had not been received at that time: it was opened on %s", later.Number, day)
}

// Journal yields the entries of a case after a sequence number. It stops at the first error.
func (s *Source) Journal(ctx context.Context, k store.Key, after int64) iter.Seq2[casefile.Entry, error] {
	return func(yield func(casefile.Entry, error) bool) {
		for rec, err := range s.Store.Journal(ctx, k.District, k.Case, after) {
			if err != nil {
				yield(casefile.Entry{}, errmap.Wrap(err))
				return
			}
			entry, err := record.DecodeEntry(rec)
			if !yield(entry, errmap.Wrap(err)) || err != nil {
				return
			}
		}
	}
}

// Numbers returns the numbers of the cases that exist, by id.
func (s *Source) Numbers(ctx context.Context, keys []store.Key) (map[string]string, error) {
	numbers := map[string]string{}
	for page := range slices.Chunk(keys, PageSize) {
		rows, err := s.Node.Cases.Rows(ctx, page)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for i := range rows {
			if rows[i].Seq > 0 {
				numbers[rows[i].Case.String()] = rows[i].Number.String()
			}
		}
	}
	return numbers, nil
}

// ParentKey returns the key of a case's parent. It returns "" if there is none, or the parent is in another database.
func (s *Source) ParentKey(ctx context.Context, f *casefile.Case) (string, error) {
	if f.Parent.Case == "" {
		return "", nil
	}
	parent, err := s.LoadCase(ctx, record.CaseKey(f.Parent.District, f.Parent.Case))
	if errors.Is(err, errs.ErrNotFound) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return parent.Key, nil
}

// IsFollowed reports whether a case of the lineage follows the given one and was not voided.
func (s *Source) IsFollowed(ctx context.Context, k store.Key) (bool, error) {
	logs, err := s.Districts.LineageLogs(ctx, k.District)
	if err != nil {
		return false, err
	}
	for _, log := range logs {
		ids, err := s.Store.Followers(ctx, log, k.Case)
		if err != nil {
			return false, errmap.Wrap(err)
		}
		for _, id := range ids {
			if follower, err := s.LoadCase(ctx, store.Key{District: log, Case: id}); err != nil || !follower.Voided {
				return err == nil, err
			}
		}
	}
	return false, nil
}

// WithRowCache returns a store for one query, which asks below for the row of each case at most once.
func WithRowCache(below store.Store) store.Store {
	return &rowCache{Store: below, rows: map[store.Key]store.Row{}}
}

// rowCache is a store that reads each case row at most once. It serves one query.
type rowCache struct {
	store.Store
	mu   sync.Mutex
	rows map[store.Key]store.Row
}

// Rows implements [store.Cases].
func (s *rowCache) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var missing []store.Key
	for _, k := range keys {
		if _, ok := s.rows[k]; !ok {
			missing = append(missing, k)
		}
	}
	if len(missing) > 0 {
		read, err := s.Store.Rows(ctx, missing)
		if err != nil {
			return nil, err
		}
		for i := range read {
			s.rows[missing[i]] = read[i]
		}
	}
	rows := make([]store.Row, len(keys))
	for i, k := range keys {
		rows[i] = s.rows[k]
	}
	return rows, nil
}
