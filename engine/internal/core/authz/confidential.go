package authz

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// ActAs makes the operator meet confidential cases as the officer whom they name would. The name is an id or a
// display name, or "district:id" for an officer of another district.
func (c *Checker) ActAs(actor string) {
	if c.IsOperator && actor != journal.Applicant && actor != journal.Program {
		c.actor = actor
	}
}

// Actor returns the officer for whom the operator acts, or "".
func (c *Checker) Actor() string { return c.actor }

// actorIn returns the id that the name given to ActAs has in a district's lineage. A name that cannot be resolved is
// returned as it is.
func (c *Checker) actorIn(ctx context.Context, district string) string {
	if isOfOtherDistrict := strings.Contains(c.actor, ":"); isOfOtherDistrict {
		return c.actor
	}

	lineage := cmp.Or(c.Districts.ContinuedBy(ctx, district), district)
	id, err := c.findOfficer(ctx, lineage, c.actor)
	if err != nil {
		return c.actor
	}
	return id
}

// IsHidden reports whether a case must seem not to exist to the caller. That is so in three situations:
//
//   - the caller is a service, and the case is not among those that [view.Identity] lets it see;
//   - the caller is only a receiving desk in the case's district, and did not take the case in;
//   - the case is confidential, and the caller is an officer who may not read it and is no auditor of the district.
//
// An auditor sees the entries of a confidential case even without access to its personal values. The operator sees
// every case, unless acting for an officer.
func (c *Checker) IsHidden(ctx context.Context, machine *procedure.Machine, file *casefile.Case) (bool, error) {
	if !file.Started() { // a safeguard: the callers pass opened cases, and one without an entry has nothing to hide
		return false, nil
	}
	// The rules for desks and confidential cases below are for people. isServed is false for a confidential case.
	if c.Who.Service != nil {
		isServed, err := c.isServed(ctx, machine, file)
		if err != nil {
			return false, err
		}
		return !isServed, nil
	}

	isOnlyDesk, err := c.IsOnlyDeskIn(ctx, file.District)
	if err != nil {
		return false, err
	}
	if isOnlyDesk {
		tookIn, err := c.TookIn(ctx, machine, file)
		if err != nil {
			return false, err
		}
		return !tookIn, nil
	}

	if !machine.Confidential {
		return false, nil
	}
	seesAll, err := c.seesAll(ctx, file.District)
	if err != nil {
		return false, err
	}
	if seesAll {
		return false, nil
	}

	mayRead, err := c.MayRead(ctx, machine, file)
	if err != nil {
		return false, err
	}
	return !mayRead, nil
}

// seesAll reports whether no case of a district is hidden from the caller, who is then its auditor or the operator.
func (c *Checker) seesAll(ctx context.Context, district string) (bool, error) {
	if c.actor == "" {
		// The right to export journals is that of auditors and the operator, and covers confidential cases.
		reach, err := c.Reach(ctx, auth.OpAuditExport, district)
		return reach > auth.ReachNothing, err
	}

	// The operator acts for an officer, and so sees all only if that officer is an auditor.
	// An officer of another district is named as "district:id", and may be a delegated auditor here.
	home, officer, isDelegate := strings.Cut(c.actor, ":")
	if !isDelegate {
		home = district
		officer = c.actorIn(ctx, district)
	}

	post, err := c.Today.Districts.PostOf(ctx, home, officer, district)
	if errors.Is(err, errs.ErrNotFound) { // one of the two districts is unknown, so the officer is no auditor there
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return post.IsAuditor, nil
}

// Hides is IsHidden for a case that is not read yet. One that does not exist is not hidden.
func (c *Checker) Hides(ctx context.Context, key store.Key) (bool, error) {
	seesAll, err := c.seesAll(ctx, key.District)
	if err != nil {
		return false, err
	}
	if seesAll { // the case need not be read
		return false, nil
	}

	// A query about the past reads the case as it is today, because today's rights apply.
	stored, err := c.ForLookup().LoadCase(ctx, key)
	if errors.Is(err, errs.ErrNotFound) && c.IsPast {
		// A child case whose opening is due but not yet written exists only in the query's projection. For a query about
		// the present, the first read has used that projection already.
		stored, err = c.LoadCase(ctx, key)
	}
	if errors.Is(err, errs.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	return c.IsHidden(ctx, stored.Machine, stored.Case)
}

// HidesMention is Hides for a case that a response only mentions, and whose damage must not fail it. A damaged case is
// hidden unless [Checker.NumberOfDamaged] would name it.
func (c *Checker) HidesMention(ctx context.Context, key store.Key) (bool, error) {
	isHidden, err := c.Hides(ctx, key)
	if !errors.Is(err, errs.ErrCorrupt) {
		return isHidden, err
	}

	number, err := c.NumberOfDamaged(ctx, auth.OpCaseShow, key)
	return number == "", err
}

// NumberOfDamaged returns the number of a damaged case, or "" if the caller may not learn it. Nobody can tell who may
// see that case, so the caller needs a right for all cases of its district, and the case must not be confidential.
func (c *Checker) NumberOfDamaged(ctx context.Context, op auth.Operation, key store.Key) (string, error) {
	reach, err := c.Reach(ctx, op, key.District)
	if err != nil {
		return "", err
	}
	if reach < auth.ReachDistrict || c.Who.Service != nil { // a service sees only its own cases
		return "", nil
	}

	rows, err := c.Store.Rows(ctx, []store.Key{key})
	if errors.Is(err, store.ErrCorrupt) { // the row is damaged too
		return "", nil
	}
	if err != nil {
		return "", errmap.Wrap(err)
	}
	return record.PublicNumber(&rows[0]), nil
}

// NameDamaged adds the number of a damaged case to the error about it, if the caller may learn that number. It returns
// any other error unchanged.
func (c *Checker) NameDamaged(ctx context.Context, err error) error {
	damage, isDamage := errors.AsType[*store.CorruptError](err)
	if !isDamage || !errs.IsDamagedCase(err) {
		return err
	}

	// The number only improves the message, so the plain error stands if it cannot be read.
	number, _ := c.NumberOfDamaged(ctx, auth.OpCaseShow, store.Key{District: damage.District, Case: damage.Case})
	return errmap.DamagedCase(number, damage)
}

// WithoutHidden returns the items whose cases are not hidden from the caller. It reuses the slice.
func WithoutHidden[T any](ctx context.Context, c *Checker, items []T, key func(*T) store.Key) ([]T, error) {
	shown := items[:0]
	for i := range items {
		isHidden, err := c.HidesMention(ctx, key(&items[i]))
		if err != nil {
			return nil, err
		}
		if !isHidden {
			shown = append(shown, items[i])
		}
	}
	return shown, nil
}

// SearchPastHidden runs a search of a log for at most limit cases, in which hidden cases take no place. Otherwise they
// could crowd out a visible case, whose absence would betray them. The result may still have hidden cases, if there
// was room for them, so the caller must filter it.
func (c *Checker) SearchPastHidden(
	ctx context.Context, log string, limit int, search func(limit int) ([]uuid.UUID, error),
) ([]uuid.UUID, error) {
	keyOf := func(id *uuid.UUID) store.Key { return store.Key{District: log, Case: *id} }

	// Ask for twice as many each time, until enough are visible or the log has no more.
	for asked := limit; ; asked *= 2 {
		ids, err := search(asked)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if len(ids) < limit { // these are all, so a hidden case has displaced none
			return ids, nil
		}
		isExhausted := len(ids) < asked

		visible, err := WithoutHidden(ctx, c, ids, keyOf)
		if err != nil {
			return nil, err
		}
		if isExhausted || len(visible) >= limit {
			return visible[:min(len(visible), limit)], nil
		}
	}
}

// WithoutHiddenTransitions is WithoutHidden for the cases that a change of a district affects.
func (c *Checker) WithoutHiddenTransitions(
	ctx context.Context, moved []scheduler.Adjustment,
) ([]scheduler.Adjustment, error) {
	keyOf := func(a *scheduler.Adjustment) store.Key { return record.CaseKey(a.District, a.Case) }
	return WithoutHidden(ctx, c, moved, keyOf)
}

// UnlessHidden returns the error of a command, unless that would tell the caller of a case that
// is hidden from them. It then returns the error for a case that does not exist.
func (c *Checker) UnlessHidden(ctx context.Context, key store.Key, commandErr error) error {
	if commandErr == nil {
		return nil
	}
	if errors.Is(commandErr, errs.ErrUnavailable) {
		return commandErr
	}

	isHidden, err := c.Hides(ctx, key)
	if err != nil {
		return err
	}
	if isHidden {
		return errmap.NoCase(key.Case.String())
	}
	return commandErr
}
