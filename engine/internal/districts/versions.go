package districts

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/register"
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
//   - the highest version that is published, beside the file, or shipped.
//
// That holds for an independent district. The file of a member names no procedures.

// OpenByVersion counts the open cases of a procedure in a lineage by version, except confidential cases.
// With an error it returns the counts of the cases that were found until then.
func (svc *Service) OpenByVersion(ctx context.Context, district, procedure string) (map[int]int, error) {
	cases, err := svc.config.Above.OpenCases(ctx, district, procedure)
	counts := map[int]int{}
	for _, c := range cases {
		counts[c.Version]++
	}
	return counts, err
}

// deciding returns the registers that decide the versions of a file's district: its own or, if it is new, those of the
// districts that it continues.
func (o *organisations) deciding(file *organisation.File) (states []*register.State) {
	if own := o.register(file.District); own != nil {
		return []*register.State{own}
	}
	for _, log := range file.Continues {
		if state := o.register(log); state != nil {
			states = append(states, state)
		}
	}
	return states
}

// adoptedCalendar returns the base calendar that the district of a file has adopted, or nil.
func (o *organisations) adoptedCalendar(file *checkedFile) *calendar.Data {
	if file.standard != nil {
		return nil
	}

	var latest register.Adoption
	for _, state := range o.deciding(file.File) {
		if adoption := state.AdoptionFor(state, register.BaseCalendar, state.At); adoption.From.After(latest.From) {
			latest = adoption
		}
	}
	return latest.Calendar
}

// inheritedAdoptions returns the records with which a new district takes over the adoptions of its predecessors.
func inheritedAdoptions(predecessors []*register.State) (records []register.Record) {
	all := map[string][]register.Adoption{}
	for _, state := range predecessors {
		for _, name := range append(state.Adopted(), register.BaseCalendar) {
			all[name] = append(all[name], withRunningVersion(state, name, register.CommandLine)...)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name] != nil {
			records = append(records, register.Evidence(register.AdoptionsKind, name, all[name]))
		}
	}
	return records
}

// inForce returns the highest versions that some districts run, and the highest that they have adopted, which is 0 for
// a procedure that is withdrawn or has yet to start.
func inForce(states []*register.State) (running, adopted map[string]int) {
	running = map[string]int{}
	adopted = map[string]int{}
	for _, state := range states {
		org := state.Timeline.Latest()
		for _, name := range slices.Concat(org.Procedures(), state.Adopted()) {
			running[name] = max(running[name], org.Version(name))
			if state.IsAdopted(name) {
				adopted[name] = max(adopted[name], org.Version(name))
			}
		}
	}
	return running, adopted
}

// chooseVersions gives each procedure of a file its version, adds those that were adopted, and removes those that were
// withdrawn. It returns the warnings about those choices.
func (o *organisations) chooseVersions(file *checkedFile, local source.Lookup) (warnings source.Faults) {
	states := o.deciding(file.File)
	running, adopted := inForce(states)
	if file.before == nil {
		file.inherited = inheritedAdoptions(states)
	}

	var chosen []organisation.Procedure
	for _, listed := range file.Procedures {
		name := listed.Name
		warn := func(msg i18n.Msg, args ...any) {
			warnings = append(warnings, file.Warning("procedures."+name, i18n.Rewordable(msg, args...)))
		}
		version, isAdopted := adopted[name]
		delete(adopted, name) // this leaves the adoptions that the file does not list
		if !isAdopted {
			version = cmp.Or(listed.Version, running[name])
		}

		switch {
		case isAdopted && version == 0:
			warn("«%s» was withdrawn or starts later, and a file does not change that; remove it here, or adopt it", name)
			continue
		case version == 0:
			version = slices.Max(append(o.publishedVersions(name), o.unpublishedVersion(name, local)))
		case listed.Version == 0: // the author may expect a newer file to apply
			if later := o.unpublishedVersion(name, local); later > version {
				warn("«%s» has a version %d, but new cases get version %d until it is adopted", name, later, version)
			}
		case listed.Version != version:
			warn("version %d of «%s» was adopted and stays in force; remove «version: %d» from the file",
				version, name, listed.Version)
		}
		listed.Version = version
		chosen = append(chosen, listed)
	}

	// A file that lists some procedures seems to drop the others, so its author is told that they stay. A file that
	// lists none is taken to leave the choice to the adoptions.
	maps.DeleteFunc(adopted, func(_ string, version int) bool { return version == 0 })
	unlisted := slices.Sorted(maps.Keys(adopted))
	if len(unlisted) > 0 && len(file.Procedures) > 0 {
		warnings = append(warnings, file.Warning("procedures", unlistedText(unlisted)))
	}
	for _, name := range unlisted {
		chosen = append(chosen, organisation.Procedure{Name: name, Version: adopted[name]})
	}

	file.Procedures = chosen
	return warnings
}

// unlistedText names the first few of the adopted procedures that a file does not list.
func unlistedText(unlisted []string) i18n.Text {
	names := strings.Join(unlisted[:min(len(unlisted), match.MaxSuggestions)], ", ")
	if len(unlisted) > match.MaxSuggestions {
		names += ", …"
	}
	return i18n.Rewordable("not in the file, but adopted and in force until withdrawn: %s", names)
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

		open, err := svc.OpenByVersion(ctx, file.District, listed.Name)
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
