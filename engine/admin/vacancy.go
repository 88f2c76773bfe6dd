package admin

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// VacantRole is a role that steps need, and in which nobody can act. It blocks no adoption.
type VacantRole struct {
	Role       string   `json:"role"`       // the name of the role
	Title      string   `json:"title"`      // its title, in the reader's language
	Procedures []string `json:"procedures"` // the names of the procedures that need it, sorted
	Districts  []string `json:"districts"`  // the ids of the districts that must fill it, sorted
	// DistrictTitles are the names of Districts.
	DistrictTitles []string `json:"-"`
}

// vacancyFinder collects the vacancies of some versions in many districts. Thousands of procedures share a few dozen
// roles, so it goes by role.
type vacancyFinder struct {
	*call
	leaveAt  time.Time // when leave is looked at; zero ignores it
	neededBy map[source.RoleNeed][]catalogue.Version
	offices  map[string]*organisation.View // the other districts that were read; nil for one that is not loaded
	found    map[[2]string]*vacantRole     // by role and office
}

// vacantRole is a [VacantRole] that is being collected.
type vacantRole struct {
	titles, procedures, districts map[string]bool
}

func (c *call) newVacancyFinder() *vacancyFinder {
	return &vacancyFinder{
		call:     c,
		neededBy: map[source.RoleNeed][]catalogue.Version{},
		offices:  map[string]*organisation.View{},
		found:    map[[2]string]*vacantRole{},
	}
}

// include adds a version to those that are searched.
func (f *vacancyFinder) include(version catalogue.Version, needs []source.RoleNeed) {
	for _, need := range needs {
		f.neededBy[need] = append(f.neededBy[need], version)
	}
}

// search notes the vacancies that the cases of a district meet, under the versions that it runs.
func (f *vacancyFinder) search(
	ctx context.Context, district string, org *organisation.View, runs func(catalogue.Version) bool,
) error {
	bindsByProcedure := org.BindsByProcedure()
	for need, versions := range f.neededBy {
		alike := len(versions) // so many have the same bindings, and so the same answer
		if bindsByProcedure {
			alike = 1
		}

		for group := range slices.Chunk(versions, alike) {
			lacking, err := f.lacking(ctx, district, org, group[0].Name, need)
			if err != nil {
				return err
			}
			if len(lacking) > 0 && slices.ContainsFunc(group, runs) {
				f.note(need, lacking, group, runs)
			}
		}
	}
	return nil
}

// lacking returns the districts that have nobody for a need of a district's procedure.
func (f *vacancyFinder) lacking(
	ctx context.Context, district string, org *organisation.View, procedure string, need source.RoleNeed,
) (lacking []string, err error) {
	if need.Office == "" {
		if f.isStaffed(org, org.BoundUnits(procedure, need.Role), need) && !f.isBarred(org, procedure, need) {
			return nil, nil
		}
		return []string{district}, nil
	}

	// An office that is bound to no unit has no vacancy, because the desk records its answers.
	for _, bound := range org.BoundUnits(procedure, need.Office) {
		other, unit, isElsewhere := strings.Cut(bound, ":")
		if !isElsewhere {
			if !f.isStaffed(org, casefile.UnitsForStep(org, procedure, bound, need.Role), need) {
				lacking = append(lacking, district)
			}
			continue
		}

		office, err := f.office(ctx, other)
		if errors.Is(err, errs.ErrUnavailable) { // nothing is known of its staff
			continue
		}
		if err != nil {
			return nil, err
		}
		if office == nil || !office.ConsentsTo(district, org) || !f.canAnswer(office, unit, procedure, need) {
			lacking = append(lacking, other)
		}
	}
	return lacking, nil
}

// canAnswer reports whether an office has somebody for a request that another district sends to one of its units.
func (f *vacancyFinder) canAnswer(office *organisation.View, unit, procedure string, need source.RoleNeed) bool {
	if isOpinion := need.Role == need.Office; isOpinion {
		need.Role = organisation.AnyRole
	}
	return f.isStaffed(office, casefile.UnitsForStep(office, procedure, unit, need.Role), need)
}

// isStaffed reports whether enough of the units have somebody who can act in a role.
func (f *vacancyFinder) isStaffed(org *organisation.View, units []string, need source.RoleNeed) bool {
	atWork := func(id string) *organisation.Unit {
		unit := org.Unit(id)
		if unit != nil && f.actors(org, need.Role, id) == nil {
			return &organisation.Unit{ID: id} // without its absent staff
		}
		return unit
	}
	return len(units) > 0 && len(need.Staffing.VacantUnits(need.Role, units, atWork)) == 0
}

// isBarred reports whether two moves that need different people would always fall to the same person.
func (f *vacancyFinder) isBarred(org *organisation.View, procedure string, need source.RoleNeed) bool {
	if need.ApartFrom == "" {
		return false
	}

	earlier := f.actors(org, need.ApartFrom, org.BoundUnits(procedure, need.ApartFrom)...)
	later := f.actors(org, need.Role, org.BoundUnits(procedure, need.Role)...)
	hasPartner := func(a roleActor) bool { return slices.ContainsFunc(later, a.isApartFrom) }
	return earlier != nil && later != nil && !slices.ContainsFunc(earlier, hasPartner)
}

// roleActor is a person who acts for the holder of a role: that holder, or a substitute.
type roleActor struct{ person, holder string }

func (a roleActor) isApartFrom(b roleActor) bool {
	return a.person != b.person && a.person != b.holder && a.holder != b.person && a.holder != b.holder
}

// actors returns those who can act in a role in some units.
func (f *vacancyFinder) actors(org *organisation.View, role string, units ...string) (actors []roleActor) {
	isPresent := func(person string) bool { return f.leaveAt.IsZero() || org.AwayUntil(person, f.leaveAt).IsZero() }
	for _, unit := range units {
		for _, holder := range org.OfficersInRole(unit, role) {
			if isPresent(holder) {
				actors = append(actors, roleActor{person: holder, holder: holder})
				continue
			}
			for _, person := range org.People() {
				if org.IsSubstitute(person, holder, f.leaveAt) && isPresent(person) {
					actors = append(actors, roleActor{person: person, holder: holder})
				}
			}
		}
	}
	return actors
}

// office returns the organisation of another district, or nil if that is not loaded.
func (f *vacancyFinder) office(ctx context.Context, district string) (*organisation.View, error) {
	if org, isRead := f.offices[district]; isRead {
		return org, nil
	}

	_, org, err := f.Districts.LineageOf(ctx, district)
	if err != nil && !errors.Is(err, errs.ErrNotFound) {
		return nil, err
	}
	f.offices[district] = org
	return org, nil
}

// note records that some districts lack a role, which those of the versions need that are run.
func (f *vacancyFinder) note(
	need source.RoleNeed, lacking []string, versions []catalogue.Version, runs func(catalogue.Version) bool,
) {
	key := [2]string{need.Role, need.Office}
	role := f.found[key]
	if role == nil {
		role = &vacantRole{titles: map[string]bool{}, procedures: map[string]bool{}, districts: map[string]bool{}}
		f.found[key] = role
	}

	role.titles[need.Title.In(f.Lang)] = true
	for _, district := range lacking {
		role.districts[district] = true
	}
	for _, version := range versions {
		if !role.procedures[version.Name] && runs(version) {
			role.procedures[version.Name] = true
		}
	}
}

// list returns what was found, sorted by role.
func (f *vacancyFinder) list(ctx context.Context) []VacantRole {
	keys := slices.SortedFunc(maps.Keys(f.found), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
	list := []VacantRole{}
	for _, key := range keys {
		role := f.found[key]
		vacancy := VacantRole{
			Role:       key[0],
			Title:      slices.Sorted(maps.Keys(role.titles))[0], // procedures may word it differently
			Procedures: slices.Sorted(maps.Keys(role.procedures)),
			Districts:  slices.Sorted(maps.Keys(role.districts)),
		}
		titleOf := f.Today.Districts.TitleLookup(ctx, len(vacancy.Districts))
		for _, district := range vacancy.Districts {
			vacancy.DistrictTitles = append(vacancy.DistrictTitles, cmp.Or(titleOf(district).In(f.Lang), district))
		}
		list = append(list, vacancy)
	}
	return list
}

// findVacancies returns the vacancies that the adopted versions will meet.
func (x *adopter) findVacancies(ctx context.Context) ([]VacantRole, error) {
	if x.req.Withdraw || x.req.Calendar != nil {
		return []VacantRole{}, nil
	}

	finder := x.newVacancyFinder()
	for _, subj := range x.subjects {
		version := catalogue.Version{Name: subj.Procedure, Number: subj.Version}
		finder.include(version, source.RoleNeeds(subj.published.Machine))
	}

	for _, std := range x.standards {
		finder.leaveAt = std.Now
		starts := map[string]time.Time{}
		for _, change := range std.changes {
			starts[change.Procedure] = change.at
		}

		for _, district := range std.followers {
			org, err := std.organisationAfter(district)
			if err != nil {
				return nil, err
			}
			runs := func(v catalogue.Version) bool {
				return std.after.VersionFor(district, v.Name, starts[v.Name]) == v.Number
			}
			if err := finder.search(ctx, district.District, org, runs); err != nil {
				return nil, err
			}
		}
	}
	return finder.list(ctx), nil
}

// organisationAfter returns the units and bindings that a follower will have once it has copied the changes.
func (std *standard) organisationAfter(district *configlog.State) (*organisation.View, error) {
	standardOwner := std.after.Timeline.Latest()
	if district.District == std.after.District {
		return standardOwner, nil
	}

	org := district.Timeline.Latest()
	next := organisation.NewMembership(std.after.District, standardOwner, org.IsDepartment())
	if reflect.DeepEqual(next, org.Membership()) {
		return org, nil
	}
	file := org.File(district.District, nil)
	file.Follow(next)
	return district.Timeline.Preview(file)
}
