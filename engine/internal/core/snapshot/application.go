package snapshot

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// Application is the cases of one application, as far as they can be read and still lead to each other.
type Application struct {
	// Cases has at least one case. Each after the first is the successor or the replacement of the one before.
	Cases []txn.StoredCase
	// IsIncomplete reports that a later case cannot be read, or that the district of an earlier one does not answer.
	IsIncomplete bool
}

// First returns the case whose number and code the applicant uses. If the very first case cannot be read, its receipt
// leads nowhere, so a later case takes its place.
func (a Application) First() txn.StoredCase { return a.Cases[0] }

// Current returns the last case. It is a transferred one if its successor has not arrived, or cannot be read.
func (a Application) Current() txn.StoredCase { return a.Cases[len(a.Cases)-1] }

// Former returns a new list of the cases before the current one.
func (a Application) Former() []txn.StoredCase { return slices.Clone(a.Cases[:len(a.Cases)-1]) }

// Origin tells where, when and how the application was filed. It is taken from the first case, because a successor
// from before rules edition 6 records none.
func (a Application) Origin() journal.Origin { return a.First().Application(a.First().Number) }

// ApplicationOf returns the application to which a case belongs. It checks no right.
func (s *Snapshot) ApplicationOf(ctx context.Context, stored txn.StoredCase) (Application, error) {
	cases, err := s.Onward(ctx, stored, HasOrigin)
	if err != nil {
		return Application{}, err
	}

	application := Application{Cases: cases}
	for {
		previous, found, err := s.previousCase(ctx, application.First())
		if err != nil {
			return Application{}, err
		}
		if !found {
			break
		}
		application.Cases = slices.Insert(application.Cases, 0, previous)
	}

	first := application.First()
	isSenderDown := first.CameByTransfer() && !s.Answers(ctx, first.Predecessor.Previous().District)
	application.IsIncomplete = isSenderDown || application.Current().IsTransferred()
	return application, nil
}

// ApplicationAt is [Snapshot.ApplicationOf] for a case that has not been loaded.
func (s *Snapshot) ApplicationAt(ctx context.Context, key store.Key) (Application, error) {
	stored, err := s.LoadCase(ctx, key)
	if err != nil {
		return Application{}, err
	}
	return s.ApplicationOf(ctx, stored)
}

// Replacement reports whether a case that follows a voided one takes its place.
type Replacement func(voided, follower *casefile.Case) bool

// HasOrigin is the [Heir] to an application, and so to its receipt and its login.
func HasOrigin(_, follower *casefile.Case) bool { return follower.Origin.Case != "" }

// Onward returns a case, followed by its successors and heirs. It ends with a transferred case if the next has not
// arrived, or cannot be read. With an error, it returns the cases that it has reached.
func (s *Snapshot) Onward(ctx context.Context, from txn.StoredCase, isReplacement Replacement) ([]txn.StoredCase, error) {
	cases := []txn.StoredCase{from}
	for {
		next, found, err := s.nextCase(ctx, cases[len(cases)-1], isReplacement)
		if err != nil {
			return cases, err
		}
		if !found {
			return cases, nil
		}
		cases = append(cases, next)
	}
}

// nextCase returns the successor of a transferred case, or the heir of a voided one.
func (s *Snapshot) nextCase(ctx context.Context, from txn.StoredCase, isReplacement Replacement) (txn.StoredCase, bool, error) {
	switch {
	case from.IsTransferred():
		return s.linkedCase(ctx, from.TransferredTo)
	case from.Voided:
		return s.firstReplacement(ctx, from, isReplacement)
	default:
		return txn.StoredCase{}, false, nil
	}
}

// firstReplacement returns the earliest heir of a voided case. It may have been opened after a merger, in another log.
//
// Simultaneous replacements without a key cannot see each other, so each may record an origin. Only this choice decides
// which of them the first receipt opens.
func (s *Snapshot) firstReplacement(
	ctx context.Context, voided txn.StoredCase, isReplacement Replacement,
) (first txn.StoredCase, found bool, err error) {
	followers, err := s.followersOf(ctx, record.CaseKey(voided.District, voided.ID))
	if err != nil {
		return first, false, err
	}

	for _, key := range followers {
		follower, err := s.LoadCase(ctx, key)
		if errors.Is(err, errs.ErrNotFound) { // it was opened after the time of the query
			continue
		}
		if err != nil {
			return first, false, err
		}

		isEarliest := !found || follower.Opened.Before(first.Opened)
		if isEarliest && isReplacement(voided.Case, follower.Case) {
			first = follower
			found = true
		}
	}
	return first, found, nil
}

// followersOf returns the cases of a lineage that follow one of its cases.
func (s *Source) followersOf(ctx context.Context, key store.Key) ([]store.Key, error) {
	logs, err := s.Districts.LineageLogs(ctx, key.District)
	if err != nil {
		return nil, err
	}

	var followers []store.Key
	for _, log := range logs {
		ids, err := s.Store.Followers(ctx, log, key.Case)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		followers = append(followers, store.Keys(log, ids)...)
	}
	return followers, nil
}

// previousCase returns the case whose application a later one continues. It must still lead to that one, which it may
// not after a restore or a reopening.
func (s *Snapshot) previousCase(
	ctx context.Context, later txn.StoredCase,
) (previous txn.StoredCase, found bool, err error) {
	switch {
	case later.CameByTransfer():
		previous, found, err = s.linkedCase(ctx, later.Predecessor.Previous().CaseRef)
	case later.Origin.Case != "":
		previous, found, err = s.replacedCase(ctx, later)
	}
	if err != nil {
		return previous, false, err
	}
	if !found {
		return previous, false, nil
	}

	next, found, err := s.nextCase(ctx, previous, HasOrigin)
	return previous, found && next.ID == later.ID, err
}

// replacedCase returns the case that a replacement names.
func (s *Snapshot) replacedCase(ctx context.Context, replacement txn.StoredCase) (txn.StoredCase, bool, error) {
	key := record.CaseKey(replacement.District, replacement.Follows)
	log, err := s.Districts.LogOfCase(ctx, key.District, key.Case)
	if err != nil {
		return txn.StoredCase{}, false, err
	}
	return s.linkedCase(ctx, journal.CaseRef{District: log, Case: replacement.Follows})
}

// linkedCase loads another case of an application. One that is missing, damaged or unreachable is not found, because
// the trouble of one district must not affect another.
func (s *Snapshot) linkedCase(ctx context.Context, ref journal.CaseRef) (_ txn.StoredCase, found bool, _ error) {
	if !s.Answers(ctx, ref.District) {
		return txn.StoredCase{}, false, nil
	}
	stored, err := s.LoadCase(ctx, record.CaseKey(ref.District, ref.Case))
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt) {
		return txn.StoredCase{}, false, nil
	}
	if err != nil {
		return txn.StoredCase{}, false, err
	}

	// A district that has moved to another database works on its cases there, so the copies here are out of date.
	state, err := s.Districts.ConfigLog(ctx, ref.District)
	if err != nil {
		return txn.StoredCase{}, false, err
	}
	return stored, !state.HasLeft(), nil
}
