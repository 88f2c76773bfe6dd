package districtconfig

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// OpenByVersion returns the number of open cases under each version of a procedure, in a district and the districts
// merged into it. Confidential cases are not counted. If procedure is "", the cases of all procedures are counted. On
// an error, OpenByVersion also returns the counts so far.
func (svc *Service) OpenByVersion(ctx context.Context, district, procedure string) (map[int]int, error) {
	return svc.OpenSince(ctx, district, procedure, time.Time{})
}

// OpenSince is like [Service.OpenByVersion], but omits the cases that were received before since.
func (svc *Service) OpenSince(ctx context.Context, district, procedure string, since time.Time) (map[int]int, error) {
	cases, err := svc.config.Callbacks.OpenCases(ctx, district, procedure)
	counts := map[int]int{}
	for _, c := range cases {
		// A transferred case counts from its receipt in the first district, as it does in a migration.
		if received := calendar.Earliest(c.Origin.Received, c.CountsFrom()); !received.Before(since) {
			counts[c.Version]++
		}
	}
	return counts, err
}

// versionDecidingLogs is called while a district's configuration file is being loaded. It returns the configuration
// logs that say which procedure versions have been in use so far. For an existing district, that is its own log. For a
// new district, the result has the logs of any districts that are merged into it.
func (o *organisations) versionDecidingLogs(file *organisation.File) (states []*configlog.State) {
	if own := o.configLog(file.District); own != nil {
		return []*configlog.State{own}
	}
	for _, log := range file.Continues {
		if state := o.configLog(log); state != nil {
			states = append(states, state)
		}
	}
	return states
}

// adoptedCalendar returns the base calendar that overrides the one named in a district's configuration file. There is
// such a calendar if an administrator has put one in force separately; otherwise the result is nil. If the file merges
// several districts, the calendar that came into force last wins.
//
// The result is also nil if the district gets its calendar from its province (file.standard is set).
func (o *organisations) adoptedCalendar(file *checkedFile) *calendar.Data {
	if file.standard != nil {
		return nil
	}

	var latest configlog.Adoption
	for _, state := range o.versionDecidingLogs(file.File) {
		if adoption := state.AdoptionFor(state, configlog.BaseCalendar, state.At); adoption.From.After(latest.From) {
			latest = adoption
		}
	}
	return latest.Calendar
}

// publishedVersions returns the published version numbers of the named procedure, in ascending order. The versions of
// all procedures are read on first use. An error is saved in o.err.
func (o *organisations) publishedVersions(name string) []int {
	if o.published == nil {
		var err error
		o.published, err = o.service.Node.Machines.AllVersions(o.ctx)
		o.err = cmp.Or(o.err, err)
	}
	return slices.Clone(o.published[name])
}

// unpublishedVersion checks whether a newer version of the named procedure is available as a YAML file, but has not
// been published. It returns that version's number, or 0 if there is none. It tries the local lookup first, which reads
// the files next to a district's configuration file, and then [Config.Procedures].
func (o *organisations) unpublishedVersion(name string, local source.Lookup) int {
	version := cmp.Or(DeclaredVersion(name, local), DeclaredVersion(name, o.service.config.Procedures))
	highestPublished := slices.Max(append(o.publishedVersions(name), 0))
	if version <= highestPublished {
		return 0
	}
	return version
}

// awaitedProcedures finds the published procedures that a district appears to be preparing to run, so that validation
// accepts their roles. A district must assign a procedure's roles before it can run the procedure, so its configuration
// file may mention roles that are not in use yet.
//
// known lists the district's existing procedure versions. If the file mentions a role that those versions lack, the
// result includes a published version with that role, if one exists.
func (o *organisations) awaitedProcedures(
	file *organisation.File, known []*procedure.Machine,
) (awaited []*procedure.Machine, err error) {
	unexplained := rolesInFile(file)
	for _, machine := range known {
		unexplained = withoutRolesOf(machine, unexplained)
	}
	// Ignore built-in roles and standard ranks such as "head", because they are valid without any procedure.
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
		if len(unexplained) < before { // keep a version only if it has a role that no earlier result has
			awaited = append(awaited, machine)
		}
		if len(unexplained) == 0 {
			break
		}
	}
	return awaited, nil
}

// rolesInFile returns the roles that a district's configuration file gives to officers, or assigns to units for all
// procedures. Assignments for a single procedure are not included. The result may have duplicates.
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

// withoutRolesOf filters a list of role names, removing those that a procedure uses. A name may be a whole role, such
// as "head@finance", or only the role's body (its department), "finance". The slice is modified in place.
func withoutRolesOf(machine *procedure.Machine, roles []string) []string {
	return slices.DeleteFunc(roles, func(name string) bool {
		return slices.ContainsFunc(machine.Roles, func(role procedure.Named) bool {
			_, body := procedure.SplitRole(role.Name)
			return name == role.Name || name == body
		})
	})
}

// withdrawalWarnings returns a warning for each procedure that a district's configuration file has downgraded while
// cases are still open under the higher version. Confidential cases are not counted. oldOrg is the district's previous
// organisation, or nil for a new district.
func (svc *Service) withdrawalWarnings(
	ctx context.Context, file source.DistrictFile, oldOrg *organisation.View,
) (warnings source.Diagnostics, err error) {
	if oldOrg == nil { // a new district cannot downgrade
		return nil, nil
	}

	for _, listed := range file.Procedures {
		previous := oldOrg.Version(listed.Name)
		// Warn only about a downgrade, which suggests that the previous version is faulty. Open cases keep their
		// version after an upgrade too, but that is normal.
		if previous <= listed.Version {
			continue
		}

		open, err := svc.OpenByVersion(ctx, file.District, listed.Name)
		if err != nil {
			return nil, err
		}
		if open[previous] > 0 {
			warning := i18n.Rewordable(
				"open cases of “%s” that stay under version %d: %d; if that version is faulty, migrate them to version %d",
				listed.Name, previous, open[previous], listed.Version)
			warnings = append(warnings, file.Warning("procedures."+listed.Name, warning))
		}
	}
	return warnings, nil
}

// otherVersions returns the published versions of a district's procedures, apart from the versions that its
// configuration file selects. Open cases may still use these versions, so the file must be allowed to assign their
// roles.
//
// It covers the procedures that the file lists, and those that the district runs now. Any districts that were merged
// into this one count as part of it. If the district currently runs no procedure, the result is nil.
func (o *organisations) otherVersions(file *organisation.File) (older []*procedure.Machine, err error) {
	versionInFile := map[string]int{} // 0 for a procedure that the file drops
	for _, log := range append(o.allContinued(file), file.District) {
		if org := o.find(log); org != nil { // nil for a new or unknown district, or if a failed read has set o.err
			for _, name := range org.Procedures() {
				versionInFile[name] = 0
			}
		}
	}
	// A new district has no cases, so avoid reading the catalogue. This also skips a district that has dropped all its
	// procedures, although it may still have open cases.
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
