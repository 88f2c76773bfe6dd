package districts

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
)

// A district delegates when it binds the role of auditor or administrator to a unit of another lineage. The file of
// that lineage then decides who has the role. Two rules follow:
//
//   - Only somebody who administers the delegating district may change who its delegates are, or how they sign in.
//   - A district cannot dismiss those who oversee it. That also needs an administrator of their lineage.

// DelegatedPost returns the post that an officer has as a delegate in another lineage. home is the officer's own
// lineage, and org is its organisation. overseers are the [register.Overseers] of the other lineage.
func DelegatedPost(officer, home string, org *organisation.View, overseers map[string][]string) Post {
	p := Post{Officer: officer}
	all := delegates(delegatedUnits(overseers, append(org.Continues(), home)), org, nil)
	_, p.IsAuditor = all[delegate{officer, organisation.Auditor}]
	_, p.IsAdministrator = all[delegate{officer, organisation.Administrator}]
	return p
}

// MayBeDelegate reports whether an officer has a role that can be delegated. Any other officer has no post in
// another lineage, whatever the register of that lineage says.
func MayBeDelegate(org *organisation.View, officer string) bool {
	return slices.ContainsFunc(org.Units(), func(u organisation.Unit) bool {
		return slices.Contains(u.OfficersInRole(organisation.Auditor), officer) || slices.Contains(u.OfficersInRole(organisation.Administrator), officer)
	})
}

// DelegatingDistricts returns the other lineages in which an officer of a district is auditor or administrator,
// sorted. Whoever resets the officer's password or erases their login needs that right in these lineages too. An
// unknown district gives an empty result.
func (svc *Service) DelegatingDistricts(ctx context.Context, district, officer string) ([]string, error) {
	lineage, org, err := svc.LineageOf(ctx, district)
	if errors.Is(err, errs.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if !MayBeDelegate(org, officer) {
		return nil, nil
	}
	orgs := &organisations{service: svc, ctx: ctx}
	return orgs.delegating(append(org.Continues(), lineage), func(units map[string][]string) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(delegates(units, org, nil))), func(d delegate) bool { return d.officer == officer })
	})
}

// delegate is an officer of one lineage who has a role in another.
type delegate struct{ officer, role string }

// delegatedUnits returns, by role, those overseers of a lineage that are units of the given districts.
func delegatedUnits(overseers map[string][]string, districts []string) map[string][]string {
	units := map[string][]string{}
	for role, all := range overseers {
		for _, bound := range all {
			if district, unit, _ := strings.Cut(bound, ":"); slices.Contains(districts, district) {
				units[role] = append(units[role], unit)
			}
		}
	}
	return units
}

// delegates returns the officers of org who have the delegated roles in the units or their
// successors, each with their login among people.
func delegates(units map[string][]string, org *organisation.View, people map[string]organisation.Person) map[delegate]string {
	all := map[delegate]string{}
	for role, ids := range units {
		for _, unit := range ids {
			for _, officer := range org.OfficersInRole(org.CurrentUnit(unit), role) {
				all[delegate{officer, role}] = people[officer].Login
			}
		}
	}
	return all
}

// delegating returns the other lineages that delegate to the districts of one lineage, and whose delegated units
// satisfy match.
func (o *organisations) delegating(districts []string, match func(units map[string][]string) bool) ([]string, error) {
	all, err := o.service.AllMetadata(o.ctx)
	return DistrictsOf(slices.DeleteFunc(all, func(district *register.Metadata) bool {
		units := delegatedUnits(district.Overseers, districts)
		return slices.Contains(districts, district.District) || len(units) == 0 || !match(units)
	})), cmp.Or(err, errmap.Wrap(o.err))
}

// checkDelegation returns ErrDenied if a valid file changes the delegates of a district that its
// author does not administer. by is as in [LoadOptions].
func (o *organisations) checkDelegation(file *organisation.File, by string) error {
	if by == register.CommandLine {
		return nil
	}
	concerned, err := o.concernedBy(file)
	if err != nil {
		return err
	}
	home, officer := o.author(file, by)
	for _, district := range concerned {
		if o.administers(home, officer, district) {
			continue
		}
		if o.err != nil {
			break
		}
		return &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("this file changes who audits or administers %v, so it needs the right to load files there too", o.service.DistrictTitle(o.ctx, district)),
			Hint:    i18n.T("leave the units to which it delegates as they are, or ask an administrator of both districts to load the file"),
		}
	}
	return cmp.Or(errmap.Wrap(o.err), o.checkKeepsOverseers(file, home, officer))
}

// checkKeepsOverseers returns ErrDenied if a valid file takes the role of auditor or administrator from a unit of a
// lineage that its author does not administer.
func (o *organisations) checkKeepsOverseers(file *organisation.File, home, officer string) error {
	after, err := (*organisation.Timeline)(nil).Preview(file)
	if err != nil {
		return errs.Invalid(err)
	}
	own := append(o.allContinued(file), file.District)
	for _, log := range own {
		before := o.find(log)
		if before == nil {
			continue
		}
		for _, role := range []string{organisation.Auditor, organisation.Administrator} {
			for _, unit := range o.currentUnits(before.BoundUnits("", role), file.District) {
				district, id, isForeign := strings.Cut(unit, ":")
				if !isForeign || slices.Contains(own, district) || slices.Contains(after.BoundUnits("", role), unit) {
					continue
				}
				if theirs := o.find(district); theirs != nil && theirs.Unit(theirs.CurrentUnit(id)) != nil && !o.administers(home, officer, district) {
					return cmp.Or[error](errmap.Wrap(o.err), &errs.Error{
						Kind:    errs.ErrDenied,
						Message: i18n.T("a district cannot take the role «%s» from %v by itself", role, o.service.DistrictTitle(o.ctx, district)),
						Hint:    i18n.T("keep «%s» in that role, or ask an administrator of both districts to load the file", unit),
					})
				}
			}
		}
	}
	return errmap.Wrap(o.err)
}

// concernedBy returns the other lineages whose delegates a file changes. It compares who holds the roles before and
// after, so it does not matter how the file brings the change about. A merger concerns every lineage that delegates
// to one of the merging districts, because it joins the officers who have the same id in them, with their tokens.
func (o *organisations) concernedBy(file *organisation.File) ([]string, error) {
	var timeline *organisation.Timeline // nil for a new district
	if o.find(file.District) != nil {
		state, err := o.service.Node.Registers.Get(o.ctx, file.District)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		timeline = state.Timeline
	}
	before := timeline.Latest()
	after, err := timeline.Preview(file)
	if err != nil {
		return nil, errs.Invalid(err)
	}
	o.service.names.Delete(file.District) // another engine may have changed a login
	_, people := o.withNames(file.District)
	continued := o.allContinued(file)
	isMerger := !slices.Equal(continued, before.Continues())
	return o.delegating(append(continued, file.District), func(units map[string][]string) bool {
		return isMerger || !maps.Equal(delegates(units, before, people), delegates(units, after, file.People()))
	})
}

// author returns the district and the id of a file's author. The author of the first file of a merged district
// belongs to a district that it continues.
func (o *organisations) author(file *organisation.File, by string) (district, officer string) {
	if district, officer, foreign := strings.Cut(by, ":"); foreign {
		return district, officer
	}
	if o.find(file.District) == nil {
		for _, district := range o.allContinued(file) {
			if o.serves(district, by) {
				return district, by
			}
		}
	}
	return file.District, by
}

// administers reports whether an officer of home is an administrator of a district, directly or as a delegate.
func (o *organisations) administers(home, officer, district string) bool {
	p, err := o.service.PostOf(o.ctx, home, officer, district)
	if err != nil && !errors.Is(err, errs.ErrNotFound) {
		o.err = err
	}
	return p.IsAdministrator
}
