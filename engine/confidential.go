package engine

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
func (c *call) ActAs(actor string) {
	if c.client.isOperator && actor != Applicant && actor != Program {
		c.actor = actor
	}
}

// actorIn returns the id that the name given to ActAs has in a district's lineage. A name that fits nobody stays as it is,
// and is no reader's.
func (c *call) actorIn(ctx context.Context, district string) string {
	if strings.Contains(c.actor, ":") {
		return c.actor
	}
	id, err := c.resolve(ctx, errs.NounOfficer, cmp.Or(c.districts.ContinuedBy(ctx, district), district), "", c.actor)
	if err != nil {
		return c.actor
	}
	return id
}

// isHidden reports whether a case is confidential and closed to the caller, is none of their service's, or is
// another district's and was not taken in by their desk. For them it then does not exist.
// An auditor sees its entries, but not its personal values.
func (c *call) isHidden(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	if c.client.who.Service != nil && f.Started() {
		isServed, err := c.isServed(ctx, m, f)
		return !isServed, err
	}
	if !f.Started() {
		return false, nil
	}
	switch isOnlyDesk, err := c.isOnlyDeskIn(ctx, f.District); {
	case err != nil:
		return true, err
	case isOnlyDesk:
		tookIn, err := c.tookIn(ctx, m, f)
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
func (c *call) seesAll(ctx context.Context, district string) (bool, error) {
	if c.actor == "" {
		reach, err := c.Reach(ctx, auth.OpAuditExport, district)
		return reach > auth.ReachNothing, err
	}
	home, officer, isDelegate := strings.Cut(c.actor, ":")
	if !isDelegate {
		home, officer = district, c.actorIn(ctx, district)
	}
	p, err := c.client.engine.districts.PostOf(ctx, home, officer, district)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return p.IsAuditor, err
}

// findCaseToAdmitTo finds the case of an [Admit], and returns the name under which the caller acts in it. It is the
// only command that an auditor may send, so seeing the case is enough, and its rules decide the rest.
func (c *call) findCaseToAdmitTo(ctx context.Context, ref string) (k store.Key, actor string, err error) {
	if k, err = c.FindOwnCase(ctx, ref, auth.OpCaseShow); err == nil {
		actor, err = c.AuthorIn(ctx, k.District)
	}
	return k, actor, err
}

// Hides is isHidden for a case that is not read yet. One that does not exist is not hidden.
func (c *call) Hides(ctx context.Context, k store.Key) (bool, error) {
	if seesAll, err := c.seesAll(ctx, k.District); err != nil || seesAll {
		return false, err
	}
	l, err := c.today().loadCase(ctx, k)
	if errors.Is(err, ErrNotFound) && c.present != nil { // a child that is only projected
		l, err = c.loadCase(ctx, k)
	}
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return c.isHidden(ctx, l.Machine, l.Case)
}

// withoutHidden returns the items whose cases are not hidden from the caller. It reuses the slice.
func withoutHidden[T any](ctx context.Context, c *call, items []T, key func(*T) store.Key) ([]T, error) {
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

// checkKeyless returns an ErrInvalid if the opening of a confidential case has a key. Anybody could tell
// that the key is taken.
func (c *call) checkKeyless(ctx context.Context, r *request, m *procedure.Machine) error {
	if r.opening.Key == "" || !m.Confidential {
		return nil
	}
	return c.unlessRetry(ctx, r, errs.New(ErrInvalid, "a confidential case cannot have a key").
		WithHint("leave out the key; a command id makes a retry safe"))
}

// unlessRetry returns the refusal of an opening, or nil if a command with its id was accepted under other rules. The
// opening then gets the first answer; told to change it, the caller would open a second case.
func (c *call) unlessRetry(ctx context.Context, r *request, refusal error) error {
	if _, err := c.store.Command(ctx, r.key.District, r.id); !errors.Is(err, store.ErrNotFound) {
		return errmap.Wrap(err)
	}
	return refusal
}

// searchPastHidden runs a search of a log for at most limit cases, in which hidden cases take no place. The result may
// still have hidden cases, if there was room for them.
func (c *call) searchPastHidden(ctx context.Context, log string, limit int, search func(limit int) ([]uuid.UUID, error)) ([]uuid.UUID, error) {
	for n := limit; ; n *= 2 {
		ids, err := search(n)
		if err != nil || len(ids) < limit {
			return ids, errmap.Wrap(err)
		}
		isAll := len(ids) < n
		ids, err = withoutHidden(ctx, c, ids, func(id *uuid.UUID) store.Key { return store.Key{District: log, Case: *id} })
		if err != nil || isAll || len(ids) >= limit {
			return ids[:min(len(ids), limit)], err
		}
	}
}

// WithoutHiddenMoves is withoutHidden for the cases that a change of a district affects.
func (c *call) WithoutHiddenMoves(ctx context.Context, moved []scheduler.Adjustment) ([]scheduler.Adjustment, error) {
	return withoutHidden(ctx, c, moved, func(a *scheduler.Adjustment) store.Key { return record.CaseKey(a.District, a.Case) })
}

// unlessHidden returns the error of a command, unless that would tell the caller of a case that
// is hidden from them.
func (c *call) unlessHidden(ctx context.Context, k store.Key, err error) error {
	if err == nil || errors.Is(err, ErrUnavailable) {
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
