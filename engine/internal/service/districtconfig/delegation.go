package districtconfig

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// This file handles delegation. A district delegates when it assigns its auditor or administrator role to a unit of
// another district. The officers who have that role in the unit are the delegates. The other district's file decides
// who they are, so two rules protect the delegating district:
//   - Only the operator can add or remove a delegation. The exception is that every member of a province delegates to
//     that province.
//   - Only somebody who administers the delegating district can change who its delegates are, or their logins.

// DelegatedPost reports whether an officer is an auditor or administrator of a district other than their own. A
// district can delegate those two roles to a unit elsewhere. The officers who have the same role in that unit then have
// it in the delegating district too.
//
// The home and org parameters are the id and organisation of the officer's own district. The overseers parameter holds
// the other district's delegations, as returned by [configlog.Overseers].
func DelegatedPost(officer, home string, org *organisation.View, overseers map[string][]string) Post {
	units := delegatedUnits(overseers, append(org.Continues(), home))
	all := delegates(units, org, nil)

	post := Post{Officer: officer}
	_, post.IsAuditor = all[delegate{officer, organisation.Auditor}]
	_, post.IsAdministrator = all[delegate{officer, organisation.Administrator}]
	return post
}

// MayBeDelegate reports whether an officer is an auditor or administrator in org, their own district. Only those two
// roles can give access to other districts. If the result is false, callers need not read other districts to look for
// the officer's rights.
func MayBeDelegate(org *organisation.View, officer string) bool {
	return slices.ContainsFunc(org.Units(), func(u organisation.Unit) bool {
		return slices.Contains(u.OfficersInRole(organisation.Auditor), officer) ||
			slices.Contains(u.OfficersInRole(organisation.Administrator), officer)
	})
}

// DelegatingDistricts returns the sorted ids of the other districts in which an officer acts as auditor or
// administrator. The district parameter is the officer's own district; if it is unknown, the result is empty.
//
// Resetting the officer's password or erasing their login affects those districts too, so authorisation checks require
// the same right in each of them.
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

// delegate identifies an officer who acts as auditor or administrator for another district.
type delegate struct{ officer, role string }

// delegatedUnits filters a district's overseers: the outside units that audit or administer it, listed by role as
// "district:unit". It keeps the units that belong to the given districts, and returns their plain ids by role. For
// example, given the district "city", the units ["city:audit", "east:land"] become ["audit"].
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

// delegates returns the officers of org who audit or administer another district. unitsByRole lists the units of org
// that the other district has chosen for each of these roles. An officer qualifies by having the role in a listed unit,
// or in that unit's successor.
//
// The result maps each officer and role to the officer's login. Logins come from the people map, which may be nil if
// they are not needed.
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

// delegating returns the ids of the other districts that one district's units audit or administer. Pass the id of the
// overseeing district, and the ids of any districts that were merged into it.
//
// match is called for each overseen district, and returns true to include it. Its argument maps a role, such as
// auditor, to the overseeing units that have the role there.
func (o *organisations) delegating(districts []string, match func(units map[string][]string) bool) ([]string, error) {
	lineages, err := o.service.AllMetadata(o.ctx)
	lineages = slices.DeleteFunc(lineages, func(lineage *configlog.Metadata) bool {
		isOwn := slices.Contains(districts, lineage.District)
		units := delegatedUnits(lineage.Overseers, districts)
		return isOwn || len(units) == 0 || !match(units)
	})
	return DistrictsOf(lineages), cmp.Or(err, errmap.Wrap(o.err))
}

// checkDelegation stops an administrator from gaining control of another district by editing their own. A district can
// let a unit of another district audit or administer it, so changing that unit's officers changes who has access.
//
// It returns ErrDenied if a validated district file makes such a change, unless the author also administers every
// affected district.
func (o *organisations) checkDelegation(file *organisation.File, author string) error {
	if author == configlog.CommandLine { // the operator administers every district
		return nil
	}
	concerned, err := o.concernedBy(file)
	if err != nil {
		return err
	}

	home, officer := o.author(file, author)
	for _, district := range concerned {
		if o.administers(home, officer, district) {
			continue
		}
		if o.err != nil { // a store error must not be reported as a denial
			return errmap.Wrap(o.err)
		}

		title := o.service.DistrictTitle(o.ctx, district)
		return &errs.Error{
			Kind:    errs.ErrDenied,
			Message: i18n.T("this file changes who audits or administers %v, so you also need the right to load files in that district", title),
			Hint:    i18n.T("do not change the units that audit or administer that district, or ask an administrator of both districts to load the file"),
		}
	}
	return errmap.Wrap(o.err)
}

// checkGrants lets only the operator change which outside units audit or administer a district. It returns ErrDenied if
// anybody else's district file gives either role to a unit of another district, or takes it away. The file must already
// be validated.
//
// Assignments that a district copies from its province are not checked, because the file's author did not choose them.
func (o *organisations) checkGrants(file *checkedFile) error {
	// Skip the check for the first file of an independent district, which only the operator can load. Also skip it for
	// a preview of a scheduled file (isForecast), which includes other people's changes.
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
			return errs.New(errs.ErrDenied, "only the operator can give the role “%s” to “%s” of another district, or take it away", given.role, given.unit).
				WithHint("leave that role as it is, or ask the operator to load the file")
		}
	}
	return nil
}

// grant is a delegation: it gives the auditor or administrator role to a unit of another district. The unit is written
// as "district:unit".
type grant struct {
	role, unit string
	isForWards bool // made by a province on behalf of all its wards
}

// grantsOf returns the delegations in a district file. A delegation gives the auditor or administrator role to a unit
// of another district. lineage lists the districts to treat as one: the file's own, and those merged into it.
//
// The first result lists the delegations that the file makes. The second lists those that the district has copied from
// its province.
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

// concernedBy returns the ids of the other districts that would be affected by loading the given district file. A
// district can appoint units of another district as its auditors or administrators. It is affected if the file changes
// who those officers are, or their logins.
//
// A merger affects every district that has appointed units of a merging district. The reason is that officers with the
// same id in the merging districts become one officer, and share their access tokens.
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
	o.service.names.Delete(file.District) // bypass the cache, because another engine may have changed a login
	_, peopleBefore := o.withNames(file.District)

	continued := o.allContinued(file)
	isMerger := !slices.Equal(continued, before.Continues())
	changesDelegates := func(units map[string][]string) bool {
		return isMerger || !maps.Equal(delegates(units, before, peopleBefore), delegates(units, after, file.People()))
	}

	// Most files change no auditor or administrator. Skip reading all districts then, so that the load does not fail
	// because an unrelated district is down.
	if !isMerger && !slices.ContainsFunc(possibleDelegations(before, after), changesDelegates) {
		return nil, errmap.Wrap(o.err)
	}
	return o.delegating(append(continued, file.District), changesDelegates)
}

// possibleDelegations lists every delegation that a district's units might hold. A delegation is another district's
// permission for a unit to audit or administer it. Finding the actual delegations means reading the other districts,
// which the caller can skip if a change of organisation affects nothing in this list.
//
// before and after are the district's old and new organisation. The result has one map for each current or former unit,
// such as {Administrator: {"land"}, Auditor: {"land"}}.
func possibleDelegations(before, after *organisation.View) (all []map[string][]string) {
	for _, unit := range slices.Concat(before.Units(), after.Units()) {
		for _, id := range append([]string{unit.ID}, unit.Succeeds...) {
			all = append(all, map[string][]string{organisation.Administrator: {id}, organisation.Auditor: {id}})
		}
	}
	return all
}

// author returns the home district and the officer id of a district file's author. ref names the author, either as
// "district:officer" or as a plain officer id.
//
// A plain id belongs to the file's own district, unless the file creates that district by a merger. The officer is then
// looked up in the merging districts.
func (o *organisations) author(file *organisation.File, ref string) (district, officer string) {
	if district, officer, isForeign := strings.Cut(ref, ":"); isForeign {
		return district, officer
	}

	if isNew := o.find(file.District) == nil; isNew {
		for _, district := range o.allContinued(file) {
			if o.serves(district, ref) {
				return district, ref
			}
		}
	}
	return file.District, ref
}

// administers reports whether an officer is an administrator of the given district, either directly or by delegation.
// The home parameter is the officer's own district. On a store error it returns false and sets o.err.
func (o *organisations) administers(home, officer, district string) bool {
	p, err := o.service.PostOf(o.ctx, home, officer, district)
	if err != nil && !errors.Is(err, errs.ErrNotFound) {
		o.err = err
	}
	return p.IsAdministrator
}
