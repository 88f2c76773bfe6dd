package snapshot

import (
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// PageSize is the maximum number of cases that a query reads from the store at once.
const PageSize = txn.PageSize

// LoadCase returns a case as it is at the time that s shows. In a query, the result includes the effects of timers that
// have expired but are not recorded yet. LoadCase returns ErrNotFound if the case did not exist at that time.
func (s *Source) LoadCase(ctx context.Context, key store.Key) (txn.StoredCase, error) {
	if err := s.ProjectCases(ctx, key); err != nil {
		return txn.StoredCase{}, err
	}
	loaded, err := s.Node.Cases.ReadCase(ctx, key)
	if err != nil {
		return txn.StoredCase{}, s.caseNotFound(ctx, key, err)
	}
	return loaded.Stored(), nil
}

// LoadWithRelatives prefetches a page of cases, with their parent and child cases, so that a query can then read each
// one from memory. The page must not contain duplicates. Outside a query, it does nothing.
func (s *Source) LoadWithRelatives(ctx context.Context, page []store.Key) error {
	if s.projector == nil {
		return nil
	}
	return errmap.Wrap(s.projector.LoadWithRelatives(ctx, page))
}

// caseNotFound converts an error from reading a case into an API error. If the query is about a time before the case
// was opened, the message says when it was opened.
func (s *Source) caseNotFound(ctx context.Context, key store.Key, err error) error {
	err = errmap.NotFound(err, errmap.NoCase(key.Case.String()))
	if !s.IsPast || !errors.Is(err, errs.ErrNotFound) {
		return err
	}

	// These reads only improve the message, so return the plain error if either fails.
	current, caseErr := s.Today.LoadCase(ctx, key)
	configLog, configLogErr := s.Today.Districts.ConfigLog(ctx, key.District)
	if caseErr != nil || configLogErr != nil {
		return err
	}

	opened := configLog.LatestCalendar().Zone().Format(current.Opened, "{date} 15:04")
	return errs.New(errs.ErrNotFound,
		"the case “%s” had not been received at that time: it was opened on %s", current.Number, opened)
}

// Journal iterates over the journal entries of a case, in order. It starts with the entry whose sequence number is
// after+1, and stops at the first error.
func (s *Source) Journal(ctx context.Context, key store.Key, after int64) iter.Seq2[journal.Entry, error] {
	return func(yield func(journal.Entry, error) bool) {
		for rec, err := range s.Store.Journal(ctx, key.District, key.Case, after) {
			if err != nil {
				yield(journal.Entry{}, errmap.Wrap(err))
				return
			}

			entry, err := record.DecodeEntry(rec)
			if err != nil {
				yield(entry, errmap.Wrap(err))
				return
			}
			if !yield(entry, nil) {
				return
			}
		}
	}
}

// Numbers returns the case numbers of the given cases, keyed by case id. Cases that do not exist are omitted.
func (s *Source) Numbers(ctx context.Context, keys []store.Key) (map[string]string, error) {
	numbers := map[string]string{}
	for page := range slices.Chunk(keys, PageSize) {
		rows, err := s.Node.Cases.Rows(ctx, page)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		for i := range rows {
			if exists := rows[i].Seq > 0; exists {
				numbers[rows[i].Case.String()] = rows[i].Number.String()
			}
		}
	}
	return numbers, nil
}

// ParentKey returns the client-chosen key (engine.Opening.Key) of the application that a child case was opened for. It
// returns "" if the case has no parent, or if the parent has no key, is damaged or is in another database. A
// confidential case never has a key, not even that of a case which it replaces.
func (s *Source) ParentKey(ctx context.Context, file *casefile.Case) (string, error) {
	if file.Parent.Case == "" {
		return "", nil
	}

	parent, err := s.LoadCase(ctx, record.CaseKey(file.Parent.District, file.Parent.Case))
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return parent.Application(parent.Number).Key, nil
}

// IsFollowed reports whether a later case corrects, repeats or appeals the given case, in this or another district. If
// so, the given case must not be reopened, because one application would then have two open cases. A later case that
// was voided does not count.
func (s *Source) IsFollowed(ctx context.Context, key store.Key) (bool, error) {
	// A voided opening was a mistake, and must not keep this case from being reopened.
	return s.hasFollower(ctx, key, func(follower *casefile.Case) bool { return !follower.Voided })
}

// HasPassedOnFee reports whether a replacement of the given voided case counts its fee as paid. A replacement that was
// voided in turn still holds that money, unless it was a duplicate.
func (s *Source) HasPassedOnFee(ctx context.Context, key store.Key) (bool, error) {
	return s.hasFollower(ctx, key, func(follower *casefile.Case) bool {
		return follower.Predecessor.Paid > 0 && !follower.IsDuplicate()
	})
}

// hasFollower reports whether a later case that matches follows the given case, or any case in another district does.
func (s *Source) hasFollower(ctx context.Context, key store.Key, matches func(*casefile.Case) bool) (bool, error) {
	followers, err := s.followersOf(ctx, key)
	if err != nil {
		return false, err
	}

	for _, followerKey := range followers {
		follower, err := s.LoadCase(ctx, followerKey)
		if errors.Is(err, errs.ErrCorrupt) { // the damaged case may match, so assume that it does
			return true, nil
		}
		if err != nil {
			return false, err
		}
		if matches(follower.Case) {
			return true, nil
		}
	}
	return s.isContinuedElsewhere(ctx, key)
}

// isContinuedElsewhere reports whether the given case continues as a new case in another district, after being
// transferred or filed again there. The new case does not count if it has been voided. If the new case cannot be read,
// it is assumed to count.
func (s *Source) isContinuedElsewhere(ctx context.Context, key store.Key) (bool, error) {
	next, found, err := kv.Get[store.Key](ctx, s.Store, kv.Successor, key.District, key.Case.String())
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return false, errmap.Wrap(err)
	}
	if !found {
		return false, nil
	}

	// A successor that cannot be read may be open, so report true. Drop the error, because it would name that case.
	if err := s.Node.Districts.Reach(ctx, next.District); err != nil {
		return true, nil
	}
	successor, err := s.LoadCase(ctx, next)
	if err != nil {
		return !errors.Is(err, errs.ErrNotFound), nil
	}
	return !successor.Voided, nil
}
