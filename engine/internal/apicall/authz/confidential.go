package authz

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// ActAs records that the server's operator is acting for an officer. From then on, the operator sees a confidential
// case only if that officer may see it. Without ActAs, the operator sees every case. ActAs has no effect if the caller
// is not the operator.
//
// The actor parameter is the officer's id or display name, or "district:id" for an officer of another district. An
// empty actor removes the restriction. The values journal.Applicant and journal.Program name no officer, and are
// ignored.
func (c *Checker) ActAs(actor string) {
	if c.IsOperator && actor != journal.Applicant && actor != journal.Program {
		c.actor = actor
	}
}

// Actor returns the officer that was set by [Checker.ActAs], or "" if there is none.
func (c *Checker) Actor() string { return c.actor }

// actorIn returns the id of the officer for whom the server's operator is acting; see [Checker.ActAs]. The operator may
// have given a display name, so actorIn looks c.actor up among the district's officers.
//
// It returns c.actor unchanged if that has the form "district:id", or if the lookup fails.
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

// IsHidden reports whether a case must be treated as if it did not exist, because the caller may not know of it. A case
// is hidden in four situations:
//
//   - The caller is an external program, and its permissions do not cover the case.
//   - The caller works at another district's front desk, and may see only the cases that the desk received. This case
//     is not one of them.
//   - The case is confidential, and the caller may not read it.
//   - The case is confidential, and held back after a restore; see [Checker.isHeldBack].
//
// The district's auditors may know of every case there, even if they may not read its personal data, unless they are
// excluded from it. So may the server's operator, unless acting for an officer.
func (c *Checker) IsHidden(ctx context.Context, machine *procedure.Machine, file *casefile.Case) (bool, error) {
	if !file.Started() { // a safeguard: a case without entries has nothing to hide
		return false, nil
	}
	if isHeld, err := c.isHeldBack(ctx, machine, file); err != nil || isHeld {
		return isHeld, err
	}
	// For an external program, isServed alone decides. It never lets a program see a confidential case.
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
		return c.IsExcluded(ctx, file)
	}

	mayRead, err := c.MayRead(ctx, machine, file)
	if err != nil {
		return false, err
	}
	return !mayRead, nil
}

// IsExcluded reports whether the caller, or the officer for whom the operator acts, has been barred from the case.
func (c *Checker) IsExcluded(ctx context.Context, file *casefile.Case) (bool, error) {
	if len(file.ExcludedOfficers()) == 0 {
		return false, nil
	}
	officer, err := c.localOfficer(ctx, file.District)
	return file.IsExcluded(officer), err
}

// localOfficer returns the id of the officer who calls, or for whom the operator acts, if that officer can be excluded
// from the district's cases. It returns "" for the operator alone, and for an officer of another district.
func (c *Checker) localOfficer(ctx context.Context, district string) (string, error) {
	officer, err := c.AuthorIn(ctx, district)
	switch {
	case err != nil:
		return "", err
	case c.actor != "":
		officer = c.actorIn(ctx, district)
	case c.IsOperator:
		return "", nil
	}

	if strings.Contains(officer, ":") {
		return "", nil
	}
	return officer, nil
}

// hidesFromAuditor is [Checker.Hides] for a caller who sees all of the district's cases, apart from those from which
// they are excluded and those that are held back. It does not hide a damaged case, because the auditor has to report
// the damage.
func (c *Checker) hidesFromAuditor(ctx context.Context, key store.Key) (bool, error) {
	officer, err := c.localOfficer(ctx, key.District)
	if err != nil || (officer == "" && !c.isRemote()) { // no need to load the case
		return false, err
	}

	stored, err := c.ForLookup().LoadCase(ctx, key)
	switch {
	case errors.Is(err, errs.ErrNotFound), errors.Is(err, errs.ErrCorrupt):
		return false, nil
	case err != nil:
		return false, err
	}
	if stored.Case.IsExcluded(officer) {
		return true, nil
	}
	return c.isHeldBack(ctx, stored.Machine, stored.Case)
}

// seesAll reports whether the caller can see all of a district's cases, including confidential cases. That is true for
// the district's auditors and for the operator. An operator who is acting for an officer sees all cases only if that
// officer is an auditor.
func (c *Checker) seesAll(ctx context.Context, district string) (bool, error) {
	if c.actor == "" {
		// Only auditors and the operator may export journals, and that permission covers confidential cases.
		reach, err := c.Reach(ctx, auth.OpAuditExport, district)
		return reach > auth.ReachNothing, err
	}

	// An officer of another district is written as "district:id", and may have been appointed as an auditor here.
	home, officer, isDelegate := strings.Cut(c.actor, ":")
	if !isDelegate {
		home = district
		officer = c.actorIn(ctx, district)
	}

	post, err := c.Today.Districts.PostOf(ctx, home, officer, district)
	if errors.Is(err, errs.ErrNotFound) { // one of the two districts is unknown, so the officer is not an auditor there
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return post.IsAuditor, nil
}

// Hides reports whether the case with the given key must be treated as if it did not exist, because the caller may not
// know of it. It is like [Checker.IsHidden], but loads the case itself. It returns false if the case really does not
// exist.
func (c *Checker) Hides(ctx context.Context, key store.Key) (bool, error) {
	seesAll, err := c.seesAll(ctx, key.District)
	if err != nil {
		return false, err
	}
	if seesAll {
		return c.hidesFromAuditor(ctx, key)
	}

	// Even in a query about the past, load the case as it is today, because today's permissions apply.
	stored, err := c.ForLookup().LoadCase(ctx, key)
	if errors.Is(err, errs.ErrNotFound) && c.IsPast {
		// The case may be a child that is due to be opened, but is not stored yet. It then exists only in the query's
		// in-memory view of the store, so look there too.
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

// HidesMention reports whether a response must omit a reference to a case, such as a link to a related case. It is like
// [Checker.Hides], but does not fail if the case's journal is corrupt. A corrupt case is hidden unless
// [Checker.NumberOfDamaged] lets the caller know its number.
func (c *Checker) HidesMention(ctx context.Context, key store.Key) (bool, error) {
	isHidden, err := c.Hides(ctx, key)
	if !errors.Is(err, errs.ErrCorrupt) {
		return isHidden, err
	}

	number, err := c.NumberOfDamaged(ctx, auth.OpCaseShow, key)
	return number == "", err
}

// NumberOfDamaged returns the number of a case whose journal is corrupt, for use in an error or a warning. It returns
// "" if the caller may not know the number.
//
// Without the journal, the case's own access rules cannot be checked. The caller must therefore be allowed to perform
// op throughout the district, and the case must not be confidential.
func (c *Checker) NumberOfDamaged(ctx context.Context, op auth.Operation, key store.Key) (string, error) {
	reach, err := c.Reach(ctx, op, key.District)
	if err != nil {
		return "", err
	}
	if reach < auth.ReachDistrict || c.Who.Service != nil { // a service sees only some of the district's cases
		return "", nil
	}

	rows, err := c.Store.Rows(ctx, []store.Key{key})
	if errors.Is(err, store.ErrCorrupt) { // the row that holds the number is corrupt too
		return "", nil
	}
	if err != nil {
		return "", errmap.Wrap(err)
	}
	return record.PublicNumber(&rows[0]), nil
}

// NameDamaged improves an error about a corrupt case by adding the case's number, if the caller may know that number.
// It returns any other error unchanged.
func (c *Checker) NameDamaged(ctx context.Context, err error) error {
	damage, isDamage := errors.AsType[*store.CorruptError](err)
	if !isDamage || !errs.IsDamagedCase(err) {
		return err
	}

	// Ignore a failure to read the number, because the number only improves the message.
	number, _ := c.NumberOfDamaged(ctx, auth.OpCaseShow, store.Key{District: damage.District, Case: damage.Case})
	return errmap.DamagedCase(number, damage)
}

// WithoutHidden removes the items that refer to cases which the caller may not know of; see [Checker.HidesMention]. The
// key function returns the case that an item refers to. The items slice is filtered in place.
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

// SearchPastHidden runs a search in the given district, and returns cases up to the given limit. Cases that are hidden
// from the user do not count towards the limit, because a short result would reveal that they exist. The search
// function may therefore be called several times, with a growing limit.
//
// If the first search finds fewer cases than the limit, they are returned unfiltered. The caller must therefore still
// remove hidden cases.
func (c *Checker) SearchPastHidden(
	ctx context.Context, log string, limit int, search func(limit int) ([]uuid.UUID, error),
) ([]uuid.UUID, error) {
	keyOf := func(id *uuid.UUID) store.Key { return store.Key{District: log, Case: *id} }

	// Double the limit until enough cases are visible or the search has no more results.
	for asked := limit; ; asked *= 2 {
		ids, err := search(asked)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if len(ids) < limit { // these are all the matches, so no visible case was pushed out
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

// WithoutHiddenAdjustments removes the adjustments to cases that the caller may not see, such as confidential cases. An
// adjustment is an effect of a configuration change on a case, such as a reassignment. The slice is modified in place.
func (c *Checker) WithoutHiddenAdjustments(
	ctx context.Context, moved []scheduler.Adjustment,
) ([]scheduler.Adjustment, error) {
	keyOf := func(a *scheduler.Adjustment) store.Key { return record.CaseKey(a.District, a.Case) }
	return WithoutHidden(ctx, c, moved, keyOf)
}

// UnlessHidden prevents a failed command from revealing a case that is hidden from the caller, such as a confidential
// case. If the case is hidden, it replaces commandErr with the error for a case that does not exist. Otherwise it
// returns commandErr. A nil error and ErrUnavailable are never replaced.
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
