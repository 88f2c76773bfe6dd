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
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// ActAs makes the operator meet confidential cases as the officer whom they name would. The name is an id or a
// display name, or "district:id" for an officer of another district.
func (c *Checker) ActAs(actor string) {
	if c.IsOperator && actor != casefile.Applicant && actor != casefile.Program {
		c.actor = actor
	}
}

// Actor returns the officer for whom the operator acts, or "".
func (c *Checker) Actor() string { return c.actor }

// actorIn returns the id that the name given to ActAs has in a district's lineage. A name that fits nobody stays as it is,
// and is no reader's.
func (c *Checker) actorIn(ctx context.Context, district string) string {
	if strings.Contains(c.actor, ":") {
		return c.actor
	}
	id, err := c.findOfficer(ctx, cmp.Or(c.Districts.ContinuedBy(ctx, district), district), c.actor)
	if err != nil {
		return c.actor
	}
	return id
}

// IsHidden reports whether a case is confidential and closed to the caller, is none of their service's, or is
// another district's and was not taken in by their desk. For them it then does not exist.
// An auditor sees its entries, but not its personal values.
func (c *Checker) IsHidden(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	if c.Who.Service != nil && f.Started() {
		isServed, err := c.isServed(ctx, m, f)
		return !isServed, err
	}
	if !f.Started() {
		return false, nil
	}
	switch isOnlyDesk, err := c.IsOnlyDeskIn(ctx, f.District); {
	case err != nil:
		return true, err
	case isOnlyDesk:
		tookIn, err := c.TookIn(ctx, m, f)
		return !tookIn, err
	case !m.Confidential:
		return false, nil
	}
	if seesAll, err := c.seesAll(ctx, f.District); err != nil || seesAll {
		return false, err
	}
	may, err := c.MayRead(ctx, m, f)
	return !may, err
}

// seesAll reports whether no case of a district is hidden from the caller, who is then its auditor or the operator.
func (c *Checker) seesAll(ctx context.Context, district string) (bool, error) {
	if c.actor == "" {
		reach, err := c.Reach(ctx, auth.OpAuditExport, district)
		return reach > auth.ReachNothing, err
	}
	home, officer, isDelegate := strings.Cut(c.actor, ":")
	if !isDelegate {
		home, officer = district, c.actorIn(ctx, district)
	}
	p, err := c.Today.Districts.PostOf(ctx, home, officer, district)
	if errors.Is(err, errs.ErrNotFound) {
		return false, nil
	}
	return p.IsAuditor, err
}

// Hides is IsHidden for a case that is not read yet. One that does not exist is not hidden.
func (c *Checker) Hides(ctx context.Context, k store.Key) (bool, error) {
	if seesAll, err := c.seesAll(ctx, k.District); err != nil || seesAll {
		return false, err
	}
	l, err := c.ForLookup().LoadCase(ctx, k)
	if errors.Is(err, errs.ErrNotFound) && c.IsPast { // a child that is only projected
		l, err = c.LoadCase(ctx, k)
	}
	if errors.Is(err, errs.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return c.IsHidden(ctx, l.Machine, l.Case)
}

// WithoutHidden returns the items whose cases are not hidden from the caller. It reuses the slice.
func WithoutHidden[T any](ctx context.Context, c *Checker, items []T, key func(*T) store.Key) ([]T, error) {
	shown := items[:0]
	for i := range items {
		isHidden, err := c.Hides(ctx, key(&items[i]))
		if err != nil {
			return nil, err
		}
		if !isHidden {
			shown = append(shown, items[i])
		}
	}
	return shown, nil
}

// SearchPastHidden runs a search of a log for at most limit cases, in which hidden cases take no place. The result may
// still have hidden cases, if there was room for them.
func (c *Checker) SearchPastHidden(ctx context.Context, log string, limit int, search func(limit int) ([]uuid.UUID, error)) ([]uuid.UUID, error) {
	for n := limit; ; n *= 2 {
		ids, err := search(n)
		if err != nil || len(ids) < limit {
			return ids, errmap.Wrap(err)
		}
		isAll := len(ids) < n
		ids, err = WithoutHidden(ctx, c, ids, func(id *uuid.UUID) store.Key { return store.Key{District: log, Case: *id} })
		if err != nil || isAll || len(ids) >= limit {
			return ids[:min(len(ids), limit)], err
		}
	}
}

// WithoutHiddenMoves is WithoutHidden for the cases that a change of a district affects.
func (c *Checker) WithoutHiddenMoves(ctx context.Context, moved []scheduler.Adjustment) ([]scheduler.Adjustment, error) {
	return WithoutHidden(ctx, c, moved, func(a *scheduler.Adjustment) store.Key { return record.CaseKey(a.District, a.Case) })
}

// UnlessHidden returns the error of a command, unless that would tell the caller of a case that
// is hidden from them.
func (c *Checker) UnlessHidden(ctx context.Context, k store.Key, err error) error {
	if err == nil || errors.Is(err, errs.ErrUnavailable) {
		return err
	}
	switch isHidden, failure := c.Hides(ctx, k); {
	case failure != nil:
		return failure
	case isHidden:
		return errmap.NoCase(k.Case.String())
	}
	return err
}
