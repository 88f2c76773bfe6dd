package districtconfig

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// CauseKept is the Cause of a warning that the district's existing configuration stays in force, although the district
// file says or implies otherwise.
const CauseKept = "kept"

// warnOfKept adds a warning that part of the district's existing configuration will stay in force, although the file
// being loaded says otherwise. The path is the YAML key concerned, such as "calendar".
func (f *checkedFile) warnOfKept(path string, why i18n.Text) {
	warning := f.Warning(path, why)
	warning.Cause = CauseKept
	f.warnings = append(f.warnings, warning)
}

// refusal returns an ErrInvalid that rejects the district file, with one diagnostic for each reason. The diagnostics
// point to the YAML key given by path. It returns nil if there are no reasons.
func (f *checkedFile) refusal(path string, reasons ...i18n.Text) error {
	var diags source.Diagnostics
	for _, why := range reasons {
		diag := f.Warning(path, why)
		diag.Warning = false
		diags = append(diags, diag)
	}
	return errmap.WrapFileError(diags.Err())
}

// isUnattended reports whether the district file is being loaded unattended: at server start, or on its scheduled date.
// Nobody is there to correct the file, so parts that conflict with the current configuration are skipped instead of
// failing the load.
func (f *checkedFile) isUnattended() bool { return f.opts.IsStart || f.opts.plannedFor != 0 }

// conflict handles a part of a district file that cannot be applied, such as a calendar that does not cover the dates
// of existing cases. path is that part's YAML key.
//
// It normally returns ErrInvalid. But if the file is loaded at server start or on a scheduled date, nobody is there to
// correct it. The method then adds a warning and returns nil, and the caller must skip that part of the file.
func (f *checkedFile) conflict(path string, reason i18n.Text) error {
	if !f.isUnattended() {
		return f.refusal(path, reason)
	}
	f.warnOfKept(path, i18n.T("this part of the file is not applied: %v", reason))
	return nil
}

// checkNoConcurrentChange detects changes made by somebody else between validating a district file and recording it.
// The state parameter is the configuration log that is about to be written. It returns ErrConflict if the district was
// created in the meantime, or if the calendar days or procedure versions that validation relied on have changed.
func (f *checkedFile) checkNoConcurrentChange(state *configlog.State) error {
	if state.District != f.District { // these checks do not apply to a merged district's log
		return nil
	}

	isOvertaken := f.isNew && state.Position > 0
	if f.checkedOverrides != "" {
		isOvertaken = isOvertaken || state.LatestOverrides() != f.checkedOverrides
	}
	if f.draft != nil && f.changesVersions() {
		isOvertaken = isOvertaken || state.MarkFor(f.District) != f.draft.StandardOwner.MarkFor(f.District)
	}
	if isOvertaken {
		return errs.New(errs.ErrConflict, "somebody else has changed the district in the meantime")
	}
	return nil
}

func (f *checkedFile) changesVersions() bool { return len(f.brought) > 0 || len(f.draft.adoptions) > 0 }

// withAdoptions extends a batch of records that will be written to the given configuration log. It appends the records
// for any procedure versions that the district file f starts or stops. Nothing is appended if the log belongs to a
// district other than f.District.
func (f *checkedFile) withAdoptions(
	state *configlog.State, records []configlog.Record, now time.Time,
) ([]configlog.Record, error) {
	if state.District != f.District || f.draft == nil || len(f.draft.adoptions) == 0 {
		return records, nil
	}
	after, err := state.With(records)
	if err != nil {
		return nil, err
	}
	adoptions, err := f.draft.records(after, now)
	return append(records, adoptions...), err
}

// ends reports whether the given procedure version will be neither in force nor scheduled once the district file is
// loaded. It returns false for a member of a province, because only the province can end that district's versions.
func (f *checkedFile) ends(name string, version int) bool {
	if f.draft == nil {
		return false
	}
	stays := func(a configlog.Adoption) bool { return a.Version == version && !a.HasEnded(f.draft.Now) }
	return !slices.ContainsFunc(f.draft.Adoptions(name), stays)
}

// keepBindings adds missing role bindings to a district file that is loaded at server start. An administrator may have
// adopted a procedure by hand and bound its roles since the file was written. Loading the old file must not remove
// those bindings, so they are copied from the current configuration, with a warning.
func (o *organisations) keepBindings(file *checkedFile) (err error) {
	if !file.opts.IsStart || file.before == nil {
		return nil
	}

	file.Roles, err = o.withNeeded(file, file.Roles, file.before.File(file.District, nil).Roles, file.own.covers)
	if err != nil {
		return err
	}
	if file.Wards != nil && file.before.Wards() != nil {
		isOfMembers := func(a configlog.Adoption) bool { return !file.own.covers(a) }
		file.Wards.Roles, err = o.withNeeded(file, file.Wards.Roles, file.before.Wards().Roles, isOfMembers)
	}
	return err
}

// withNeeded restores role bindings that a district file omits but that are still needed. A binding is needed if its
// role is used by a procedure version that the file cannot withdraw, such as one chosen by an administrator's command.
//
// It takes the file's bindings, the bindings now in force, and a filter for the procedure versions to consider. It
// returns the file's bindings plus the restored ones, and adds a warning to the file for each one restored.
func (o *organisations) withNeeded(
	file *checkedFile, next, current []organisation.Binding, depends func(configlog.Adoption) bool,
) ([]organisation.Binding, error) {
	for _, binding := range current {
		if slices.ContainsFunc(next, func(b organisation.Binding) bool { return b.Role == binding.Role }) {
			continue
		}
		machine, err := o.keptWithRole(file, binding.Role, depends)
		if err != nil {
			return nil, err
		}
		if machine != nil {
			next = append(next, binding)
			file.warnOfKept("roles", i18n.T("the role “%s” stays bound to its unit, because version %d of “%s” needs it; add the role to the file",
				binding.Role, machine.Version, machine.Name))
		}
	}
	return next, nil
}

// keptWithRole finds out whether a role is still needed although a district file no longer assigns it. It returns a
// procedure version that uses the role and that the file cannot withdraw, or nil if there is none. For example, a file
// cannot withdraw a version that an administrator put in force with a command.
//
// filter selects the versions to consider. A role that stands for an outside office, such as one that is consulted,
// never counts as needed.
func (o *organisations) keptWithRole(
	file *checkedFile, role string, filter func(configlog.Adoption) bool,
) (*procedure.Machine, error) {
	for _, name := range knownProcedures(file.draft.StandardOwner) {
		wanted := max(file.own.wanted[name], file.wards.wanted[name])
		isOverruled := wanted == 0 && (file.opts.keepsVersions || file.wasChangedByHand(name))
		for _, a := range file.draft.Adoptions(name) {
			isKept := isOverruled || (!a.IsOfFile && a.Version >= wanted)
			if !isKept || !filter(a) || a.HasEnded(file.draft.Now) {
				continue
			}

			version, err := o.service.Node.Machines.Peek(o.ctx, name, a.Version)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			hasRole := len(withoutRolesOf(version.Machine, []string{role})) == 0
			if hasRole && !version.IsOffice(role) {
				return version.Machine, nil
			}
		}
	}
	return nil, nil
}

// wasChangedByHand reports whether any version of the named procedure was last adopted or withdrawn by an
// administrator's command, rather than by a district file.
func (f *checkedFile) wasChangedByHand(name string) bool {
	return slices.ContainsFunc(f.draft.StandardOwner.Adoptions(name), func(a configlog.Adoption) bool {
		return !a.IsOfFile
	})
}

// checkAdoptions validates the changes of procedure version that a district file makes. It returns ErrInvalid if the
// changes are not acceptable, and may add warnings to the file.
//
// The file may conflict with versions that an administrator has chosen with a command ("by hand"). If the file is
// loaded at server start or on a scheduled date, nobody can correct it. checkAdoptions then returns a description of
// the conflict and no error, and the caller must load the file without its changes of version.
func (o *organisations) checkAdoptions(file *checkedFile) (yieldsTo i18n.Text, err error) {
	if file.draft == nil || !file.changesVersions() {
		return i18n.Text{}, nil
	}
	check, err := o.runDraftCheck(file)
	if err != nil {
		return i18n.Text{}, err
	}

	if warning := check.Warning(); !warning.IsZero() {
		file.warnOfKept(file.listPath(), warning)
	}

	reasons := unboundInWards(check.Arrivals)
	for _, override := range check.Overrides {
		// The file would prevent a scheduled change. That is a conflict if the change ends a procedure, or is an
		// upgrade scheduled by hand. Otherwise it only causes a warning.
		isByHand := (override.BlocksVersion() && !override.Starting.IsOfFile) || override.BlocksRepeal()
		switch {
		case !isByHand || (file.isUnattended() && file.isNew): // a new district has no current versions to fall back on
			file.warnOfKept(file.listPath(), override.Notice())
		case file.isUnattended():
			return override.Refusal(), nil
		default:
			reasons = append(reasons, override.Refusal())
		}
	}
	for _, problem := range check.Problems {
		switch {
		case file.isUnattended() && !file.isNew && slices.ContainsFunc(problem.Procedures, file.wasChangedByHand):
			return problem.Text, nil
		// Only warn if the file creates a district and lists no procedures for wards.
		case file.isNew && file.WardProcedures == nil:
			file.warnOfKept("procedures", problem.Text)
		default:
			reasons = append(reasons, problem.Text)
		}
	}
	return i18n.Text{}, file.refusal(file.listPath(), reasons...)
}

// listPath returns the YAML key at which problems with the file's procedure versions are reported: "wards.procedures"
// if the file has that list, and otherwise "procedures".
func (f *checkedFile) listPath() string {
	if f.WardProcedures != nil {
		return f.wards.path
	}
	return f.own.path
}

// unboundInWards checks that a province's wards can run the procedure versions that a change would give them. It
// returns a message for each role of those versions that is not assigned to a unit in the wards.
//
// Districts that are not wards are skipped. The roles of the district whose file is being loaded are already checked
// when that file is validated.
func unboundInWards(arrivals []Arrival) (reasons []i18n.Text) {
	for _, arrival := range arrivals {
		org := arrival.District.Timeline.Latest()
		if !org.IsWard() {
			continue
		}
		for _, role := range source.UnboundRoles(org, arrival.Machine) {
			if _, why := arrival.Unbound(role); !slices.ContainsFunc(reasons, why.Equal) {
				reasons = append(reasons, why)
			}
		}
	}
	return reasons
}

// runDraftCheck checks the procedure versions that a district's configuration file would change. The returned
// [DraftCheck] holds any problems found, such as a duplicate procedure or an incompatible child procedure.
//
// A province's file also affects its member districts. Most wards run the same versions, so one hypothetical ward
// stands in for them. A member is checked individually only if some version was adopted specifically for it.
func (o *organisations) runDraftCheck(file *checkedFile) (*DraftCheck, error) {
	after, err := Imagine(file.File)
	if err != nil {
		return nil, errs.Invalid(err)
	}
	standardOwner := file.draft.StandardOwner
	adoptions := map[string][]configlog.Adoption{}
	var named []string
	for _, name := range standardOwner.Adopted() {
		adoptions[name] = standardOwner.Adoptions(name)
		for _, a := range adoptions[name] {
			named = append(named, a.Districts...)
		}
	}
	maps.Copy(adoptions, file.draft.adoptions)

	check := &DraftCheck{Before: standardOwner, After: after.WithAdoptions(adoptions), Changed: file.brought}
	// A new procedure with the same official code as an existing one is normally refused as a duplicate. Allow it if
	// the file also lists the existing procedure, because the author then wants both.
	check.MayShareCode = func(name string) bool { return file.own.has(name) || file.wards.has(name) }

	slices.Sort(named)
	// Use a separate lookup, so that an unreachable member does not set o.err and block the province's file.
	members := &organisations{service: o.service, ctx: o.ctx}
	for _, id := range slices.DeleteFunc(slices.Compact(named), after.IsOrContinues) {
		if member := members.configLog(id); member != nil && member.StandardOwner() == file.District {
			check.Members = append(check.Members, member)
		}
	}
	return check, check.Run(o.ctx, o.service, file.draft.Now)
}
