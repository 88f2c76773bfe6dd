package authz

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// MayRead reports whether the caller may read the personal values, reasons and attachments of a case.
func (c *Checker) MayRead(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	access, err := c.Access(ctx, m, f)
	return access > casefile.NoAccess, err
}

// Access returns why the caller may read the personal values of a case. Those who may read all of
// a district count as members, unless it is confidential. So does the desk that took it in.
func (c *Checker) Access(ctx context.Context, m *procedure.Machine, f *casefile.Case) (casefile.Access, error) {
	switch tookIn, err := c.TookIn(ctx, m, f); {
	case err != nil:
		return casefile.NoAccess, err
	case tookIn:
		return casefile.MemberAccess, nil
	}
	switch reach, err := c.Reach(ctx, auth.OpCasePersonal, f.District); {
	case err != nil || reach == auth.ReachNothing:
		return casefile.NoAccess, err
	case c.Who.IsOutsider():
		return c.outsidersAccess(ctx, m, f)
	case c.actor != "" && m.Confidential:
		return c.accessOf(ctx, m, f, c.actorIn(ctx, f.District))
	case c.IsOperator || reach >= auth.ReachDistrict && !m.Confidential:
		return casefile.MemberAccess, nil
	}
	if p, err := c.post(ctx, f.District); err != nil || p.Organisation == nil { // in another district their id may be somebody else's
		return casefile.NoAccess, err
	}
	return c.accessOf(ctx, m, f, c.Who.Officer)
}

// accessOf returns why an officer of a case's lineage may read it. A query about the past is judged by the case as it
// is today, so that a move which was taken back opens nothing.
func (c *Checker) accessOf(ctx context.Context, m *procedure.Machine, f *casefile.Case, officer string) (casefile.Access, error) {
	today := c.Today
	if c.IsPast {
		current, err := today.LoadCase(ctx, record.CaseKey(f.District, f.ID))
		if errors.Is(err, errs.ErrNotFound) { // a child that is only projected
			return casefile.NoAccess, nil
		}
		if err != nil {
			return casefile.NoAccess, err
		}
		f = current.Case
	}
	reg, err := today.Districts.Register(ctx, f.District)
	if err != nil {
		return casefile.NoAccess, err
	}
	now, err := today.Now(ctx)
	if err != nil {
		return casefile.NoAccess, err
	}
	return casefile.AccessOf(m, reg.Timeline, f, officer, calendar.Later(now, f.At)), nil
}

// MayReadExternalCase is MayRead for an external case. Lists name the units that held it and the officer who holds
// it. Whoever loads a list can write anything in it, so a list grants access only if it contains the very values that
// would be shown.
func (c *Checker) MayReadExternalCase(ctx context.Context, d *presenter.ExternalCase) (bool, error) {
	district := d.Register.District
	officer := c.Who.Officer
	last := d.Last()
	if reach, err := c.Reach(ctx, auth.OpCasePersonal, district); err != nil || reach != auth.ReachUnits {
		return reach >= auth.ReachDistrict, err
	}
	p, err := c.post(ctx, district)
	return err == nil && (d.IsListedFor(officer) || slices.ContainsFunc(p.Organisation.Units(), func(u organisation.Unit) bool {
		return u.HasMember(officer) && slices.ContainsFunc(d.Seen, func(s externallist.Snapshot) bool {
			return slices.Contains(d.Staff.Units(s.Unit), u.ID) && s.Applicant == last.Applicant && s.Phone == last.Phone
		})
	})), err
}

// outsidersAccess is Access for a service that acts for no officer.
func (c *Checker) outsidersAccess(ctx context.Context, m *procedure.Machine, f *casefile.Case) (casefile.Access, error) {
	if who := c.Who; !who.IsApplicant() && !who.HasTask(f.Task(m)) {
		return casefile.NoAccess, nil
	}
	if isServed, err := c.isServed(ctx, m, f); err != nil || !isServed {
		return casefile.NoAccess, err
	}
	return casefile.MemberAccess, nil
}
