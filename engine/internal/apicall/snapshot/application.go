package snapshot

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Application is the series of cases that have handled one request from an applicant. Usually there is just one case. A
// transfer to another district adds a case, and so does the replacement of a voided case. The series includes only the
// cases that can be read and are still linked to each other.
type Application struct {
	// Cases lists the cases, oldest first. It is never empty.
	Cases []txn.StoredCase
	// IsIncomplete means that a later case cannot be read, or that the district of an earlier case is unreachable.
	IsIncomplete bool
}

// First returns the application's earliest readable case, whose number and access code the applicant uses. If the
// original case cannot be read, its receipt no longer works, and First returns a later case.
func (a Application) First() txn.StoredCase { return a.Cases[0] }

// Current returns the application's latest case. Transferring an application opens a new case in another district. If
// that case does not exist yet or cannot be read, Current returns the case that was transferred.
func (a Application) Current() txn.StoredCase { return a.Cases[len(a.Cases)-1] }

// Former returns the cases before the current one, in a new slice.
func (a Application) Former() []txn.StoredCase { return slices.Clone(a.Cases[:len(a.Cases)-1]) }

// Origin returns where, when and how the application was filed. An application can have several cases, for example
// after a transfer. Origin reads the first.
func (a Application) Origin() journal.Origin { return a.First().Application(a.First().Number) }

// ApplicationOf returns the application to which a case belongs: the case itself, and the earlier and later cases that
// are linked to it by transfers and replacements. It does not check permissions.
//
// The result is marked as incomplete if a transfer cannot be followed, either back to an unreachable district or
// forward to a case that cannot be read.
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

// ApplicationAt loads a case, and returns it together with the earlier and later cases of the same application. An
// application has several cases if it was transferred, or if a voided case was replaced.
//
// Use the result only for display, and not to compute a case's stored statistics. Those may depend only on the case
// itself, its requests to other offices, and any case that it replaces (law 5 in the documentation of package engine).
func (s *Snapshot) ApplicationAt(ctx context.Context, key store.Key) (Application, error) {
	stored, err := s.LoadCase(ctx, key)
	if err != nil {
		return Application{}, err
	}
	return s.ApplicationOf(ctx, stored)
}

// Replacement reports whether a later case takes the place of a voided case. Several later cases can refer to one
// voided case, and [Snapshot.Onward] uses a Replacement to choose among them.
type Replacement func(voided, follower *casefile.Case) bool

// HasOrigin reports whether follower continues an earlier case's application. If so, the applicant's original receipt
// and login also give access to that case. HasOrigin is the usual [Replacement] function.
func HasOrigin(_, follower *casefile.Case) bool { return follower.Origin.Case != "" }

// Onward returns the given case, followed by the later cases that continue it, in order. It follows transfers to other
// districts. After a voided case, it follows the earliest case that isReplacement accepts.
//
// The list ends with a transferred case if the next case has not arrived or cannot be read. After an error, Onward also
// returns the cases found so far.
func (s *Snapshot) Onward(
	ctx context.Context, from txn.StoredCase, isReplacement Replacement,
) ([]txn.StoredCase, error) {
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

// nextCase returns the case that comes after the given case in the same application. For a transferred case, that is
// the case in the receiving district. For a voided case, it is the earliest later case that the isReplacement function
// accepts.
//
// nextCase reports false if there is no such case, or if the case in the receiving district cannot be read.
func (s *Snapshot) nextCase(
	ctx context.Context, from txn.StoredCase, isReplacement Replacement,
) (txn.StoredCase, bool, error) {
	switch {
	case from.IsTransferred():
		return s.linkedCase(ctx, from.TransferredTo)
	case from.Voided:
		return s.firstReplacement(ctx, from, isReplacement)
	default:
		return txn.StoredCase{}, false, nil
	}
}

// firstReplacement returns the case that takes the place of a voided case. The candidates are the later cases that
// refer to the voided case, and the isReplacement function says which of them qualify.
//
// If two replacements are opened concurrently, neither sees the other, so both can qualify. The replacement with the
// earlier opening time is chosen, and the applicant's original receipt then leads to it.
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

// followersOf returns the cases that were opened with a reference to the given case, such as its replacements,
// refilings and appeals. It searches the case's district, and the districts merged with it.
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

// previousCase returns the case that comes before the given case in the same application. That is the case from which
// it was transferred, or the voided case that it replaces.
//
// It reports true only if the previous case also links forward to the given case. Reopening the previous case, or
// restoring a backup, can break that link.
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

// replacedCase takes a case that was opened to replace a voided case, and returns the voided case. It reports false if
// the voided case is missing, damaged or unreachable.
func (s *Snapshot) replacedCase(ctx context.Context, replacement txn.StoredCase) (txn.StoredCase, bool, error) {
	key := record.CaseKey(replacement.District, replacement.Follows)
	log, err := s.Districts.LogOfCase(ctx, key.District, key.Case)
	if err != nil {
		return txn.StoredCase{}, false, err
	}
	return s.linkedCase(ctx, journal.CaseRef{District: log, Case: replacement.Follows})
}

// linkedCase loads an earlier or later case of the same application, possibly from another district. If that case is
// missing, damaged or unreachable, linkedCase returns false and no error, so that one district's failure does not
// affect another.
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

	// If the district was relocated to another database, the copies of its cases here are out of date.
	state, err := s.Districts.ConfigLog(ctx, ref.District)
	if err != nil {
		return txn.StoredCase{}, false, err
	}
	return stored, !state.HasLeft(), nil
}
