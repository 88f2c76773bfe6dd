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
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
)

// A district delegates when it binds the role of auditor or administrator to a unit of another lineage. The file of
// that lineage then decides who has the role. Two rules follow:
//
//   - Only the operator makes or removes a delegation, except that every member delegates to its province.
//   - Only somebody who administers the delegating district may change who its delegates are, or how they sign in.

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
// sorted. Whoever resets the officer's password or erases their login needs that right in these lineages too.
// An unknown district gives an empty result.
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
// satisfy match.
func (o *organisations) delegating(districts []string, match func(units map[string][]string) bool) ([]string, error) {
	lineages, err := o.service.AllMetadata(o.ctx)
	lineages = slices.DeleteFunc(lineages, func(lineage *configlog.Metadata) bool {
		isOwn := slices.Contains(districts, lineage.District)
		units := delegatedUnits(lineage.Overseers, districts)
		return isOwn || len(units) == 0 || !match(units)
	})
	return DistrictsOf(lineages), cmp.Or(err, errmap.Wrap(o.err))
}

// checkDelegation returns ErrDenied if a valid file changes the delegates of another lineage that its author does not
// administer. by is as in [LoadOptions].
func (o *organisations) checkDelegation(file *organisation.File, by string) error {
	if by == configlog.CommandLine { // the operator administers every district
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
			Hint:    i18n.T("do not change the units that audit or administer that district, or ask an administrator of both districts to load the file"),
		}
	}
	return errmap.Wrap(o.err)
}

// checkGrants returns ErrDenied if a valid file makes or removes a delegation, and its author is not the operator.
func (o *organisations) checkGrants(file *checkedFile) error {
	// Only the operator can create an independent district, whichever of its officers is named as the author.
	isFirstFile := file.before == nil && file.Membership == nil && len(file.Continues) == 0
	if file.opts.By == configlog.CommandLine || isFirstFile || file.opts.isForecast {
		return nil
	}

	lineage := append(o.allContinued(file.File), file.District)
	after, copied := o.grantsOf(file.File, lineage)
	var before []grant
	for _, district := range lineage {
		if org := o.find(district); org != nil { // nil for a new district, or after a failed read
			all, ofStandard := o.grantsOf(org.File(district, nil), lineage)
			before = append(before, all...)
			copied = append(copied, ofStandard...)
		}
	}
	if o.err != nil {
		return errmap.Wrap(o.err)
	}

	for _, given := range slices.Concat(before, after) {
		isKept := slices.Contains(before, given) && slices.Contains(after, given)
		if !isKept && !slices.Contains(copied, given) {
			return errs.New(errs.ErrDenied, "only the operator can give the role «%s» to «%s» of another district, or take it away", given.role, given.unit).
				WithHint("leave that role as it is, or ask the operator to load the file")
		}
	}
	return nil
}

// grant is the delegation of a role to a unit, which is written "district:unit".
type grant struct {
	role, unit string
	isForWards bool // a province's standard makes it for all wards
}

// grantsOf returns the delegations of a file to units outside a lineage, and those that its membership brings.
func (o *organisations) grantsOf(file *organisation.File, lineage []string) (all, copied []grant) {
	among := func(bindings []organisation.Binding, isForWards bool) (grants []grant) {
		for _, binding := range bindings {
			if binding.Role != organisation.Auditor && binding.Role != organisation.Administrator {
				continue
			}
			for _, unit := range o.currentUnits(binding.Units, file.District) {
				if district, _, isForeign := strings.Cut(unit, ":"); isForeign && !slices.Contains(lineage, district) {
					grants = append(grants, grant{binding.Role, unit, isForWards})
				}
			}
		}
		return grants
	}

	all = among(file.Roles, false)
	if file.Wards != nil {
		all = append(all, among(file.Wards.Roles, true)...)
	}
	if file.Membership != nil {
		copied = among(file.Membership.Roles, false)
	}
	return all, copied
}

// concernedBy returns the other lineages whose delegates a file changes. It compares who holds the roles before and
// after, so it does not matter how the file brings the change about. A merger concerns every lineage that delegates
// to one of the merging districts, because it joins the officers who have the same id in them, with their tokens.
func (o *organisations) concernedBy(file *organisation.File) ([]string, error) {
	var timeline *organisation.Timeline // nil for a new district
	if o.find(file.District) != nil {
		state, err := o.service.Node.ConfigLogs.Get(o.ctx, file.District)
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

	// Most files change nobody who could be a delegate. They must not fail because some other district is down.
	if !isMerger && !slices.ContainsFunc(possibleDelegations(before, after), changesDelegates) {
		return nil, errmap.Wrap(o.err)
	}
	return o.delegating(append(continued, file.District), changesDelegates)
}

// possibleDelegations returns a delegation of both roles for each unit that an organisation names, before or after a
// change.
func possibleDelegations(before, after *organisation.View) (all []map[string][]string) {
	for _, unit := range slices.Concat(before.Units(), after.Units()) {
		for _, id := range append([]string{unit.ID}, unit.Succeeds...) {
			all = append(all, map[string][]string{organisation.Administrator: {id}, organisation.Auditor: {id}})
		}
	}
	return all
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
