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
// that lineage then decides who has the role. Three rules follow:
//
//   - A district delegates by itself only to one that consents. Anything else needs an administrator of both.
//   - Only somebody who administers the delegating district may change who its delegates are, or how they sign in.
//     That does not hold if it has delegated by itself, because its file must not tie the hands of another district.
//     A merger on either side does not change who has made a delegation.
//   - A district cannot dismiss those who oversee it. That also needs an administrator of their lineage.

// DelegatedPost returns the post that an officer has as a delegate in another lineage. home is the officer's own
// lineage, and org is its organisation. overseers are the [register.Overseers] of the other lineage.
func DelegatedPost(officer, home string, org *organisation.View, overseers map[string][]string) Post {
	units := delegatedUnits(overseers, append(org.Continues(), home))
	all := delegates(units, org, nil)

	post := Post{Officer: officer}
	_, post.IsAuditor = all[delegate{officer, organisation.Auditor}]
	_, post.IsAdministrator = all[delegate{officer, organisation.Administrator}]
	return post
}

// MayBeDelegate reports whether an officer has a role that can be delegated. Any other officer has no post in
// another lineage, whatever the register of that lineage says.
func MayBeDelegate(org *organisation.View, officer string) bool {
	return slices.ContainsFunc(org.Units(), func(u organisation.Unit) bool {
		return slices.Contains(u.OfficersInRole(organisation.Auditor), officer) ||
			slices.Contains(u.OfficersInRole(organisation.Administrator), officer)
	})
}

// DelegatingDistricts returns the other lineages in which an officer of a district is auditor or administrator,
// sorted, except those that have delegated by themselves. Whoever resets the officer's password or erases their login
// needs that right in these lineages too. An unknown district gives an empty result.
func (svc *Service) DelegatingDistricts(ctx context.Context, district, officer string) ([]string, error) {
	lineage, org, err := svc.LineageOf(ctx, district)
	if errors.Is(err, errs.ErrNotFound) { // an unknown district has no officers who could be delegates
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if !MayBeDelegate(org, officer) { // for most officers this saves reading the metadata of all districts
		return nil, nil
	}

	includesOfficer := func(units map[string][]string) bool {
		for d := range delegates(units, org, nil) {
			if d.officer == officer {
				return true
			}
		}
		return false
	}

	orgs := &organisations{service: svc, ctx: ctx}
	return orgs.delegating(append(org.Continues(), lineage), includesOfficer)
}

// currentDelegations returns the delegations of a register, with the names that their units now have in a binding of
// district.
func (o *organisations) currentDelegations(state *register.State, district string) ([]register.Delegation, error) {
	all := state.Delegations()
	for i := range all {
		all[i].Unit = o.currentUnit(all[i].Unit, district)
	}
	return all, errmap.Wrap(o.err)
}

// delegationsBefore returns the delegations that a file may take over: those of its district, whose register is own,
// and those of the districts that it merges.
func (o *organisations) delegationsBefore(file *organisation.File, own *register.State) ([]register.Delegation, error) {
	all, err := o.currentDelegations(own, file.District)
	if err != nil {
		return nil, err
	}

	for _, district := range file.Continues {
		// A district that was merged earlier is skipped. Since then its register has only mirrored the continuing
		// district's files, and has not kept the origins of their delegations.
		org := o.find(district) // nil after a failed read, whose error is returned below
		if org == nil || org.ContinuedBy() != "" {
			continue
		}

		state, err := o.service.Node.Registers.Get(o.ctx, district)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		merged, err := o.currentDelegations(state, file.District)
		if err != nil {
			return nil, err
		}
		all = append(all, merged...)
	}
	return all, errmap.Wrap(o.err)
}

// delegate is an officer of one lineage who has a role in another.
type delegate struct{ officer, role string }

// delegatedUnits returns, by role, those overseers of a lineage that are units of the given districts.
func delegatedUnits(overseers map[string][]string, districts []string) map[string][]string {
	units := map[string][]string{}
	for role, boundUnits := range overseers {
		for _, bound := range boundUnits {
			district, unit, _ := strings.Cut(bound, ":")
			if slices.Contains(districts, district) {
				units[role] = append(units[role], unit)
			}
		}
	}
	return units
}

// delegates returns the officers of org who have the delegated roles in the units or their
// successors, each with their login among people.
func delegates(
	unitsByRole map[string][]string, org *organisation.View, people map[string]organisation.Person,
) map[delegate]string {
	logins := map[delegate]string{}
	for role, units := range unitsByRole {
		for _, unit := range units {
			for _, officer := range org.OfficersInRole(org.CurrentUnit(unit), role) {
				logins[delegate{officer, role}] = people[officer].Login
			}
		}
	}
	return logins
}

// delegating returns the other lineages that delegate to the districts of one lineage, and whose delegated units
// satisfy match. It ignores the delegations that a lineage has made by itself.
func (o *organisations) delegating(districts []string, match func(units map[string][]string) bool) ([]string, error) {
	lineages, err := o.service.AllMetadata(o.ctx)
	lineages = slices.DeleteFunc(lineages, func(lineage *register.Metadata) bool {
		isOwn := slices.Contains(districts, lineage.District)
		units := delegatedUnits(lineage.AgreedOverseers(), districts)
		return isOwn || len(units) == 0 || !match(units)
	})
	return DistrictsOf(lineages), cmp.Or(err, errmap.Wrap(o.err))
}

// checkDelegation returns ErrDenied if a valid file changes the delegates of another lineage that its author does not
// administer. It then runs checkKeepsOverseers. by is as in [LoadOptions]; the operator is exempt from both checks.
func (o *organisations) checkDelegation(file *organisation.File, by string) error {
	if by == register.CommandLine { // the operator administers every district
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
		if o.err != nil { // a right that could not be read is not a missing right
			return errmap.Wrap(o.err)
		}

		title := o.service.DistrictTitle(o.ctx, district)
		return &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("this file changes who audits or administers %v, so it needs the right to load files there too", title),
			Hint:    i18n.T("leave the units to which it delegates as they are, or ask an administrator of both districts to load the file"),
		}
	}
	if o.err != nil { // after a failed read, author may have returned the wrong home for the next check
		return errmap.Wrap(o.err)
	}

	return o.checkKeepsOverseers(file, home, officer)
}

// checkNewOverseers returns ErrDenied if a valid file newly gives the role of auditor or administrator to a unit of
// another lineage, and its author may not do so; see [organisations.mayDelegate].
func (o *organisations) checkNewOverseers(file *checkedFile) error {
	if !file.opts.IsAlone { // the author administers every district
		return nil
	}
	// A valid file describes the whole district, so previewing it on an empty timeline shows its bindings.
	after, err := (*organisation.Timeline)(nil).Preview(file.File)
	if err != nil {
		return errs.Invalid(err)
	}

	lineage := append(o.allContinued(file.File), file.District)
	overseers := register.Overseers(after)
	for _, role := range slices.Sorted(maps.Keys(overseers)) {
		var known []string
		for _, log := range lineage {
			if before := o.find(log); before != nil { // nil for a new district, or after a failed read
				known = append(known, o.currentUnits(before.BoundUnits("", role), file.District)...)
			}
		}

		// A unit that has the role already needs no new permission. Nor does a unit of a district that the file
		// continues, which is a part of the same lineage.
		for _, unit := range overseers[role] {
			district, _, _ := strings.Cut(unit, ":")
			isNew := !slices.Contains(known, unit) && !slices.Contains(lineage, district)
			if !isNew || o.mayDelegate(file, after, district) {
				continue
			}
			if o.err != nil { // a right or a consent that could not be read is not a missing one
				return errmap.Wrap(o.err)
			}
			return errs.New(errs.ErrDenied, "the role «%s» cannot be given to «%s» without the consent of that district", role, unit).
				WithHint("ask an administrator of both districts to load the file")
		}
	}
	return errmap.Wrap(o.err)
}

// mayDelegate reports whether the author of a file may delegate to another district. after is the organisation that the
// file describes. They may if they administer that district. Its consent is enough only for an officer of the
// delegating district, because the register takes any other author for somebody who acts for both.
func (o *organisations) mayDelegate(file *checkedFile, after *organisation.View, district string) bool {
	home, officer := o.author(file.File, file.opts.By)
	if o.administers(home, officer, district) {
		return true
	}

	named := o.find(district)
	return home == file.District && named != nil && named.ConsentsTo(file.District, after)
}

// checkKeepsOverseers returns ErrDenied if a valid file takes the role of auditor or administrator from an existing
// unit of another lineage that its author does not administer.
func (o *organisations) checkKeepsOverseers(file *organisation.File, home, officer string) error {
	// A valid file describes the whole district, so previewing it on an empty timeline shows its bindings.
	after, err := (*organisation.Timeline)(nil).Preview(file)
	if err != nil {
		return errs.Invalid(err)
	}

	lineage := append(o.allContinued(file), file.District)
	for _, log := range lineage {
		before := o.find(log)
		if before == nil { // a new district has no overseers to lose; after a failed read, o.err is returned below
			continue
		}

		for _, role := range []string{organisation.Auditor, organisation.Administrator} {
			for _, unit := range o.currentUnits(before.BoundUnits("", role), file.District) {
				// Only an outside unit that is no longer bound to the role is dismissed. A unit of the lineage itself,
				// including one that the file merges into it, is the district's own affair.
				district, _, isForeign := strings.Cut(unit, ":")
				isOutside := isForeign && !slices.Contains(lineage, district)
				if !isOutside || slices.Contains(after.BoundUnits("", role), unit) {
					continue
				}
				if err := o.checkMayDismiss(unit, role, home, officer); err != nil {
					return err
				}
			}
		}
	}
	return errmap.Wrap(o.err)
}

// checkMayDismiss returns ErrDenied unless an officer of home may take a role from a unit of another lineage, which
// is given as "district:unit". Anybody may dismiss a unit that no longer exists.
func (o *organisations) checkMayDismiss(unit, role, home, officer string) error {
	district, id, _ := strings.Cut(unit, ":")
	org := o.find(district)
	unitExists := org != nil && org.Unit(org.CurrentUnit(id)) != nil
	if !unitExists || o.administers(home, officer, district) {
		return nil
	}
	if o.err != nil { // a right that could not be read is not a missing right
		return errmap.Wrap(o.err)
	}

	title := o.service.DistrictTitle(o.ctx, district)
	return &errs.Error{
		Kind:    errs.ErrDenied,
		Message: i18n.T("a district cannot take the role «%s» from %v by itself", role, title),
		Hint:    i18n.T("keep «%s» in that role, or ask an administrator of both districts to load the file", unit),
	}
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
	_, peopleBefore := o.withNames(file.District)

	continued := o.allContinued(file)
	isMerger := !slices.Equal(continued, before.Continues())
	changesDelegates := func(units map[string][]string) bool {
		return isMerger || !maps.Equal(delegates(units, before, peopleBefore), delegates(units, after, file.People()))
	}
	return o.delegating(append(continued, file.District), changesDelegates)
}

// author returns the district and the id of a file's author. The author of the first file of a merged district
// belongs to a district that it continues.
func (o *organisations) author(file *organisation.File, by string) (district, officer string) {
	if district, officer, isForeign := strings.Cut(by, ":"); isForeign {
		return district, officer
	}

	if isNew := o.find(file.District) == nil; isNew {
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
