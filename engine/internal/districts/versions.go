package districts

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// A district file says which procedures a district runs, but need not say in which version. The version is the
// first of these that exists:
//
//   - the version that was adopted, whatever the file says;
//   - the version that the file names;
//   - the version that the district runs;
//   - the usual version, which most districts run or, if none runs the procedure, ran last;
//   - the highest version that is published, beside the file, or shipped.
//
// No file gives a district a version that was withdrawn from all districts. An author who administers only some
// districts can take them to the usual version, and to no other; see mayTakeAlone.

// OpenByVersion counts the open cases of a procedure in a lineage by version, except confidential cases. The
// times are as in [Above].OpenCases.
func (svc *Service) OpenByVersion(ctx context.Context, district, procedure string, at, openedBefore time.Time) (map[int]int, error) {
	list, err := svc.config.Above.OpenCases(ctx, district, procedure, at, openedBefore)
	open := map[int]int{}
	for _, c := range list {
		open[c.Version]++
	}
	return open, err
}

// UsualVersion returns the version of a procedure that most districts run, among those that are not
// withdrawn. It returns 0 if there is none.
func (svc *Service) UsualVersion(ctx context.Context, procedure string, withdrawn Withdrawals) (int, error) {
	orgs := &organisations{service: svc, ctx: ctx, withdrawn: withdrawn}
	version, _ := orgs.usualVersion(procedure, nil)
	return version, errmap.Wrap(orgs.err)
}

// MayAdoptAlone reports whether somebody who does not administer all districts may take a district from
// one version of a procedure to another. They may only catch up with [Service.UsualVersion].
func (svc *Service) MayAdoptAlone(ctx context.Context, procedure string, from, to int, withdrawn Withdrawals) (bool, error) {
	orgs := &organisations{service: svc, ctx: ctx, withdrawn: withdrawn}
	may := orgs.mayTakeAlone(procedure, from, to)
	return may, errmap.Wrap(orgs.err)
}

// timelines returns the registers that decide the versions of a file's district: its own register or, if it is new,
// those of the districts that it continues.
func (o *organisations) timelines(f *organisation.File) (list []*organisation.Timeline) {
	logs := []string{f.District}
	if o.find(f.District) == nil {
		logs = f.Continues
	}
	for _, log := range logs {
		if o.find(log) != nil {
			list = append(list, o.service.Node.Registers.Cached(log).Timeline)
		}
	}
	return list
}

// inForce returns the versions that a file's district runs, and its adoptions. When districts merge, it prefers an
// adopted version to any other, and then the highest version. Among calendars it takes the latest edition.
func (o *organisations) inForce(f *organisation.File) (versions map[string]int, adoptions map[string]organisation.Adoption) {
	versions = map[string]int{}
	adoptions = map[string]organisation.Adoption{}
	timelines := o.timelines(f)
	for _, t := range timelines {
		for key, a := range t.Adoptions() {
			if other, known := adoptions[key]; !known || t.Latest().Version(key) > versions[key] || a.Calendar != nil && a.Calendar.Edition > other.Calendar.Edition {
				versions[key], adoptions[key] = t.Latest().Version(key), a
			}
		}
	}
	for _, t := range timelines {
		for _, name := range t.Latest().Procedures() {
			if _, isAdopted := adoptions[name]; !isAdopted {
				versions[name] = max(versions[name], t.Latest().Version(name))
			}
		}
	}
	return versions, adoptions
}

// chooseVersions gives each procedure of a file its version, adds those that were adopted, and removes
// those that were withdrawn. It warns where the file says otherwise. isAlone is as in [LoadOptions].
func (o *organisations) chooseVersions(file source.DistrictFile, local source.Lookup, isAlone bool) (warnings source.Faults) {
	f := file.File
	running, adoptions := o.inForce(f)
	f.Inherited = maps.Clone(adoptions)
	warn := func(name string, msg i18n.Msg, args ...any) {
		warnings = append(warnings, file.Warning(strings.TrimSuffix("procedures."+name, "."), i18n.T(msg, args...)))
	}
	var list []organisation.Procedure
	for _, p := range f.Procedures {
		_, isAdopted := adoptions[p.Name]
		delete(adoptions, p.Name)
		named := p.Version
		if !isAdopted && named != running[p.Name] && o.withdrawals().Has(p.Name, named) {
			warn(p.Name, "version %d of «%s» was withdrawn and is not used; remove «version: %d» from the file", named, p.Name, named)
			named = 0
		}
		if !isAdopted && named != 0 && isAlone && !o.mayTakeAlone(p.Name, running[p.Name], named) {
			warn(p.Name, "version %d of «%s» is not used, because only an administrator of all districts can choose versions; remove «version: %d» from the file", named, p.Name, named)
			named = 0
		}
		if isAdopted || named == 0 {
			p.Version = running[p.Name]
		}
		isNew, isGone := p.Version == 0, isAdopted && p.Version == 0
		if isNew && !isAdopted {
			p.Version, isGone = o.usualVersion(p.Name, local)
		}
		switch {
		case isGone:
			warn(p.Name, "«%s» was withdrawn, and a file does not bring it back; remove it here, or adopt it again", p.Name)
			continue
		case named != 0 && named != p.Version:
			warn(p.Name, "version %d of «%s» was adopted and stays in force; remove «version: %d» from the file", p.Version, p.Name, named)
		case named == 0 && !isNew:
			if later := o.unpublishedVersion(p.Name, local); later > p.Version {
				warn(p.Name, "«%s» has a version %d, but new cases get version %d until it is adopted", p.Name, later, p.Version)
			}
		}
		list = append(list, p)
	}
	unlisted := slices.DeleteFunc(slices.Sorted(maps.Keys(adoptions)), func(name string) bool { return running[name] == 0 })
	if len(unlisted) > 0 && len(f.Procedures) > 0 {
		names := strings.Join(unlisted[:min(len(unlisted), match.MaxSuggestions)], ", ")
		if len(unlisted) > match.MaxSuggestions {
			names += ", …"
		}
		warn("", "not in the file, but adopted and in force until withdrawn: %s", names)
	}
	for _, name := range unlisted {
		list = append(list, organisation.Procedure{Name: name, Version: running[name]})
	}
	f.Procedures = list
	return warnings
}

// publishedVersions returns the stored versions of a procedure in ascending order.
func (o *organisations) publishedVersions(name string) []int {
	if o.published == nil {
		var err error
		o.published, err = o.service.Node.Machines.AllVersions(o.ctx)
		o.err = cmp.Or(o.err, err)
	}
	return slices.Clone(o.published[name])
}

// unpublishedVersion returns the version of the procedure file that is beside a district file or shipped, if that
// version is higher than all published ones. Otherwise it returns 0.
func (o *organisations) unpublishedVersion(name string, local source.Lookup) int {
	version := cmp.Or(DeclaredVersion(name, local), DeclaredVersion(name, o.service.config.Procedures))
	if version <= slices.Max(append(o.publishedVersions(name), 0)) {
		return 0
	}
	return version
}

// mayTakeAlone reports whether somebody who does not administer all districts may take a district from one version
// of a procedure to another. They may only catch up with the usual version, so that publishing a version changes no
// rule by itself.
func (o *organisations) mayTakeAlone(name string, from, to int) bool {
	if to <= from {
		return to == from
	}
	usual, _ := o.usualVersion(name, nil)
	return to == usual
}

// usualVersion returns the version with which a district starts to run a procedure, or 0 if there is none. isGone
// reports that there are versions, but all of them were withdrawn.
func (o *organisations) usualVersion(name string, local source.Lookup) (version int, isGone bool) {
	versions := o.publishedVersions(name)
	if later := o.unpublishedVersion(name, local); later != 0 {
		versions = append(versions, later)
	}
	exists := len(versions) > 0
	if versions = o.withdrawals().Without(name, versions); len(versions) < 2 {
		return slices.Max(append(versions, 0)), exists && len(versions) == 0
	}
	if o.lineages == nil {
		var err error
		o.lineages, err = o.service.AllMetadata(o.ctx)
		o.err = cmp.Or(o.err, err)
	}
	uses, usedLast := map[int]int{}, map[int]int{}
	for _, district := range o.lineages {
		run := district.Run(name)
		uses[run.Version]++
		usedLast[run.Last]++
	}
	if uses[0] == len(o.lineages) {
		uses = usedLast
	}
	return slices.MaxFunc(versions, func(a, b int) int { return cmp.Or(cmp.Compare(uses[a], uses[b]), cmp.Compare(a, b)) }), false
}

// awaitedProcedures returns the published procedures that explain those roles of a file which no known procedure
// has. A district must fill the roles of a procedure before it can adopt the procedure.
func (o *organisations) awaitedProcedures(f *organisation.File, known []*procedure.Machine) (awaited []*procedure.Machine, err error) {
	var roles []string
	for _, b := range f.Roles {
		roles = append(roles, b.Role)
	}
	for _, u := range f.Units {
		for _, officer := range u.Officers {
			roles = append(roles, officer.Roles...)
		}
	}
	explains := func(m *procedure.Machine) bool {
		before := len(roles)
		roles = slices.DeleteFunc(roles, func(name string) bool {
			return slices.ContainsFunc(m.Roles, func(r procedure.Named) bool {
				_, body := procedure.SplitRole(r.Name)
				return name == r.Name || name == body
			})
		})
		return len(roles) < before
	}
	for _, m := range known {
		explains(m)
	}
	if roles = slices.DeleteFunc(slices.DeleteFunc(roles, organisation.IsBuiltInRole), procedure.IsRank); len(roles) == 0 {
		return nil, nil
	}
	published, err := o.service.Node.Machines.List(o.ctx)
	if err != nil {
		return awaited, err
	}
	for _, p := range published {
		if len(roles) == 0 { // all are explained
			break
		}
		m, err := o.service.Node.Machines.Get(o.ctx, p.RulesHash)
		if err != nil {
			return awaited, err
		}
		if explains(m) {
			awaited = append(awaited, m)
		}
	}
	return awaited, nil
}

// withdrawalWarnings warns of the open cases under each version that a file has left for an earlier version.
// before is the organisation before the file was recorded, or nil.
func (svc *Service) withdrawalWarnings(ctx context.Context, file source.DistrictFile, before *organisation.View) (warnings source.Faults, err error) {
	for _, p := range file.Procedures {
		if before == nil || before.Version(p.Name) <= p.Version {
			continue
		}
		left := before.Version(p.Name)
		open, readErr := svc.OpenByVersion(ctx, file.District, p.Name, time.Time{}, time.Time{})
		if err = errors.Join(err, readErr); open[left] > 0 {
			warnings = append(warnings, file.Warning("procedures."+p.Name, i18n.T("open cases of «%s» that stay under version %d: %d; if that version is faulty, migrate them to version %d", p.Name, left, open[left], p.Version)))
		}
	}
	return warnings, err
}

// olderVersions returns the published versions that a file does not run, of the procedures that its lineage runs
// now or will run. Open cases may be pinned to these versions, and need their roles.
func (o *organisations) olderVersions(file *organisation.File) (list []*procedure.Machine, err error) {
	versions := map[string]int{} // 0 for a procedure that the file drops
	for _, log := range append(o.allContinued(file), file.District) {
		if org := o.find(log); org != nil {
			for _, p := range org.Procedures() {
				versions[p] = 0
			}
		}
	}
	if len(versions) == 0 {
		return nil, o.err // the lineage has no cases yet
	}
	for _, p := range file.Procedures {
		versions[p.Name] = p.Version
	}
	all, err := o.service.Node.Machines.List(o.ctx)
	for _, p := range all {
		if version, isOwn := versions[p.Name]; isOwn && version != p.Version {
			m, err := o.service.Node.Machines.Get(o.ctx, p.RulesHash)
			if err != nil {
				return nil, err
			}
			list = append(list, m)
		}
	}
	return list, errors.Join(err, o.err)
}
