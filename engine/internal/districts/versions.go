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
// times are as in [Above].OpenCases. With an error it returns the counts of the cases that were found until then.
func (svc *Service) OpenByVersion(
	ctx context.Context, district, procedure string, at, openedBefore time.Time,
) (map[int]int, error) {
	cases, err := svc.config.Above.OpenCases(ctx, district, procedure, at, openedBefore)
	counts := map[int]int{}
	for _, c := range cases {
		counts[c.Version]++
	}
	return counts, err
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
func (svc *Service) MayAdoptAlone(
	ctx context.Context, procedure string, from, to int, withdrawn Withdrawals,
) (bool, error) {
	orgs := &organisations{service: svc, ctx: ctx, withdrawn: withdrawn}
	may := orgs.mayTakeAlone(procedure, from, to)
	return may, errmap.Wrap(orgs.err)
}

// timelines returns the registers that decide the versions of a file's district: its own register or, if it is new,
// those of the districts that it continues.
func (o *organisations) timelines(file *organisation.File) (list []*organisation.Timeline) {
	logs := []string{file.District}
	if o.find(file.District) == nil {
		logs = file.Continues
	}

	for _, log := range logs {
		if state := o.register(log); state != nil {
			list = append(list, state.Timeline)
		}
	}
	return list
}

// inForce returns the versions that a file's district runs, and its adoptions. When districts merge, it prefers an
// adopted version to any other, and then the highest version. Among calendars it takes the latest edition.
func (o *organisations) inForce(
	file *organisation.File,
) (versions map[string]int, adoptions map[string]organisation.Adoption) {
	versions = map[string]int{}
	adoptions = map[string]organisation.Adoption{}
	timelines := o.timelines(file)

	// There are several timelines only if the file creates a district by a merger. Adoptions come first, because a
	// file cannot overrule them. Where the districts differ, the newer rules are preferred to the older.
	for _, timeline := range timelines {
		for key, adoption := range timeline.Adoptions() {
			version := timeline.Latest().Version(key)
			other, seen := adoptions[key]
			// The adoption of a calendar has no version, so editions are compared. That of a procedure has no Calendar.
			isLaterEdition := seen && adoption.Calendar != nil && adoption.Calendar.Edition > other.Calendar.Edition
			if !seen || version > versions[key] || isLaterEdition {
				versions[key] = version
				adoptions[key] = adoption
			}
		}
	}

	for _, timeline := range timelines {
		for _, name := range timeline.Latest().Procedures() {
			if _, isAdopted := adoptions[name]; !isAdopted {
				versions[name] = max(versions[name], timeline.Latest().Version(name))
			}
		}
	}
	return versions, adoptions
}

// chooseVersions gives each procedure of a file its version, adds those that were adopted, and removes those that were
// withdrawn. It returns the warnings about those choices. isAlone is as in [LoadOptions].
func (o *organisations) chooseVersions(file source.DistrictFile, local source.Lookup, isAlone bool) source.Faults {
	running, adoptions := o.inForce(file.File)
	// The file's records and adoptedCalendar read Inherited. It is a copy, because the loop below deletes adoptions.
	file.Inherited = maps.Clone(adoptions)
	chooser := &versionChooser{orgs: o, file: file, local: local, isAlone: isAlone, running: running}

	var chosen []organisation.Procedure
	for _, listed := range file.Procedures {
		_, isAdopted := adoptions[listed.Name]
		delete(adoptions, listed.Name) // this leaves the adoptions that the file does not list

		version, isGone := chooser.choose(listed, isAdopted)
		if !isGone {
			listed.Version = version
			chosen = append(chosen, listed)
		}
	}

	// A file cannot drop an adopted procedure by leaving it out. The adoption of a calendar, or one that
	// withdraws a procedure, has no version to keep.
	isNotRun := func(name string) bool { return running[name] == 0 }
	unlisted := slices.DeleteFunc(slices.Sorted(maps.Keys(adoptions)), isNotRun)
	// A file that lists some procedures seems to drop the others, so its author is told that they stay. A file that
	// lists none is taken to leave the choice to the adoptions.
	if len(unlisted) > 0 && len(file.Procedures) > 0 {
		chooser.warnOfUnlisted(unlisted)
	}
	for _, name := range unlisted {
		chosen = append(chosen, organisation.Procedure{Name: name, Version: running[name]})
	}

	file.Procedures = chosen
	return chooser.warnings
}

// versionChooser chooses the versions of the procedures in one district file, and collects the warnings.
type versionChooser struct {
	orgs     *organisations
	file     source.DistrictFile
	local    source.Lookup  // finds the files beside the district file, or is nil
	isAlone  bool           // as in [LoadOptions]
	running  map[string]int // the versions in force, by procedure
	warnings source.Faults
}

// choose returns the version of a procedure that the file lists. isGone reports that the procedure was withdrawn, so
// that it must be removed from the file.
func (c *versionChooser) choose(listed organisation.Procedure, isAdopted bool) (version int, isGone bool) {
	name := listed.Name
	named := listed.Version
	// A version that the file may not name is ignored, and mayName warns of it. An adoption overrules the file anyway,
	// and has its own warning below.
	if !isAdopted && !c.mayName(name, named) {
		named = 0
	}

	version = named
	if isAdopted || named == 0 {
		version = c.running[name]
	}
	// The version is still 0 if the district does not run the procedure, and the file names no version that counts.
	isNew := version == 0
	switch {
	case isNew && isAdopted: // an adoption has withdrawn the procedure from this district
		isGone = true
	case isNew:
		version, isGone = c.orgs.usualVersion(name, c.local)
	}

	switch {
	case isGone:
		c.warn(name, "«%s» was withdrawn, and a file does not bring it back; remove it here, or adopt it again", name)
	case named != 0 && named != version: // only an adoption overrules a version that the file may name
		c.warn(name, "version %d of «%s» was adopted and stays in force; remove «version: %d» from the file",
			version, name, named)
	case named == 0 && !isNew: // the district keeps its version, although the author may expect a newer file to apply
		if later := c.orgs.unpublishedVersion(name, c.local); later > version {
			c.warn(name, "«%s» has a version %d, but new cases get version %d until it is adopted", name, later, version)
		}
	}
	return version, isGone
}

// mayName reports whether the file may give a version to a procedure that was not adopted, and warns if it may not.
// Version 0 names none.
func (c *versionChooser) mayName(name string, version int) bool {
	running := c.running[name]
	if version != running && c.orgs.withdrawals().Has(name, version) {
		c.warn(name, "version %d of «%s» was withdrawn and is not used; remove «version: %d» from the file",
			version, name, version)
		return false
	}

	if version != 0 && c.isAlone && !c.orgs.mayTakeAlone(name, running, version) {
		c.warn(name, "version %d of «%s» is not used, because only an administrator of all districts can choose versions; remove «version: %d» from the file",
			version, name, version)
		return false
	}
	return true
}

// warnOfUnlisted names the first few of the adopted procedures that the file does not list.
func (c *versionChooser) warnOfUnlisted(unlisted []string) {
	names := strings.Join(unlisted[:min(len(unlisted), match.MaxSuggestions)], ", ")
	if len(unlisted) > match.MaxSuggestions {
		names += ", …"
	}
	c.warn("", "not in the file, but adopted and in force until withdrawn: %s", names)
}

// warn adds a warning about the named procedure of the file, or about its whole list of procedures for "".
func (c *versionChooser) warn(name string, msg i18n.Msg, args ...any) {
	path := strings.TrimSuffix("procedures."+name, ".")
	c.warnings = append(c.warnings, c.file.Warning(path, i18n.Rewordable(msg, args...)))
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
	highestPublished := slices.Max(append(o.publishedVersions(name), 0))
	if version <= highestPublished {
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

	// Counting the users reads the metadata of all districts, so it is done only if there is a choice.
	versions = o.withdrawals().Without(name, versions)
	switch len(versions) {
	case 0:
		return 0, exists
	case 1:
		return versions[0], false
	}

	// Among versions that are equally common, the highest wins.
	users := o.countUsers(name)
	byUsers := func(a, b int) int { return cmp.Or(cmp.Compare(users[a], users[b]), cmp.Compare(a, b)) }
	return slices.MaxFunc(versions, byUsers), false
}

// countUsers counts the lineages that run each version of a procedure. If none runs the procedure, it counts those
// that ran each version last. The other lineages count under version 0. It keeps the store's error in o.err.
func (o *organisations) countUsers(name string) map[int]int {
	if o.lineages == nil {
		var err error
		o.lineages, err = o.service.AllMetadata(o.ctx)
		o.err = cmp.Or(o.err, err)
	}

	running := map[int]int{}
	ranLast := map[int]int{}
	for _, lineage := range o.lineages {
		run := lineage.Run(name)
		running[run.Version]++
		ranLast[run.Last]++
	}

	// Without this, all versions would tie once the last district has stopped, and the highest would win although
	// it may only have been published.
	if noneRunsIt := running[0] == len(o.lineages); noneRunsIt {
		return ranLast
	}
	return running
}

// awaitedProcedures returns the published procedures that explain those roles of a file which no known procedure
// has. A district must fill the roles of a procedure before it can adopt the procedure, so the check of the file is
// given these procedures too, and accepts their roles.
func (o *organisations) awaitedProcedures(
	file *organisation.File, known []*procedure.Machine,
) (awaited []*procedure.Machine, err error) {
	unexplained := rolesInFile(file)
	for _, machine := range known {
		unexplained = withoutRolesOf(machine, unexplained)
	}
	// Built-in roles and ranks have a meaning without any procedure, so no procedure is awaited for them.
	unexplained = slices.DeleteFunc(unexplained, organisation.IsBuiltInRole)
	unexplained = slices.DeleteFunc(unexplained, procedure.IsRank)
	if len(unexplained) == 0 {
		return nil, nil
	}

	published, err := o.service.Node.Machines.List(o.ctx)
	if err != nil {
		return nil, err
	}
	for _, version := range published {
		machine, err := o.service.Node.Machines.Get(o.ctx, version.RulesHash)
		if err != nil {
			return nil, err
		}

		before := len(unexplained)
		unexplained = withoutRolesOf(machine, unexplained)
		if len(unexplained) < before { // a version is awaited only if it explains a role that none before it did
			awaited = append(awaited, machine)
		}
		if len(unexplained) == 0 {
			break
		}
	}
	return awaited, nil
}

// rolesInFile returns the roles that a file binds for all procedures, or gives to officers. It may have duplicates.
func rolesInFile(file *organisation.File) (roles []string) {
	for _, binding := range file.Roles {
		roles = append(roles, binding.Role)
	}
	for _, unit := range file.Units {
		for _, officer := range unit.Officers {
			roles = append(roles, officer.Roles...)
		}
	}
	return roles
}

// withoutRolesOf removes from roles those that a procedure has, and reuses the slice.
func withoutRolesOf(machine *procedure.Machine, roles []string) []string {
	return slices.DeleteFunc(roles, func(name string) bool {
		return slices.ContainsFunc(machine.Roles, func(role procedure.Named) bool {
			_, body := procedure.SplitRole(role.Name)
			return name == role.Name || name == body
		})
	})
}

// withdrawalWarnings warns of the open cases, except confidential ones, under each version that a file has left for an
// earlier version. before is the organisation before the file was recorded, or nil.
func (svc *Service) withdrawalWarnings(
	ctx context.Context, file source.DistrictFile, before *organisation.View,
) (warnings source.Faults, err error) {
	if before == nil { // a new district has no version to go back from
		return nil, nil
	}

	for _, listed := range file.Procedures {
		previous := before.Version(listed.Name)
		// Open cases keep their version after an upgrade too, but that is normal. Going back suggests that their
		// version is faulty.
		if previous <= listed.Version {
			continue
		}

		open, err := svc.OpenByVersion(ctx, file.District, listed.Name, time.Time{}, time.Time{})
		if err != nil {
			return nil, err
		}
		if open[previous] > 0 {
			warning := i18n.Rewordable(
				"open cases of «%s» that stay under version %d: %d; if that version is faulty, migrate them to version %d",
				listed.Name, previous, open[previous], listed.Version)
			warnings = append(warnings, file.Warning("procedures."+listed.Name, warning))
		}
	}
	return warnings, nil
}

// olderVersions returns the published versions that a file does not run, of the procedures that its lineage runs
// now or will run. Open cases may be pinned to these versions, and need their roles. A lineage that runs no procedure
// now gets none.
func (o *organisations) olderVersions(file *organisation.File) (older []*procedure.Machine, err error) {
	versionInFile := map[string]int{} // 0 for a procedure that the file drops
	for _, log := range append(o.allContinued(file), file.District) {
		if org := o.find(log); org != nil { // nil for a new or unknown district, or if a failed read has set o.err
			for _, name := range org.Procedures() {
				versionInFile[name] = 0
			}
		}
	}
	// This spares a new lineage, which has no cases, the reading of the catalogue. It also applies to one that has
	// dropped all its procedures, although that may still have open cases.
	if len(versionInFile) == 0 {
		return nil, o.err
	}
	for _, listed := range file.Procedures {
		versionInFile[listed.Name] = listed.Version
	}

	all, err := o.service.Node.Machines.List(o.ctx)
	if err != nil {
		return nil, errors.Join(err, o.err)
	}

	for _, published := range all {
		version, isOwn := versionInFile[published.Name]
		if !isOwn || version == published.Version {
			continue
		}
		machine, err := o.service.Node.Machines.Get(o.ctx, published.RulesHash)
		if err != nil {
			return nil, err
		}
		older = append(older, machine)
	}
	if o.err != nil {
		return nil, o.err
	}
	return older, nil
}
