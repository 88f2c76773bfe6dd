package districtconfig

import (
	"cmp"
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// inheritedSettings holds the base calendar and the procedure versions that a member district gets from its province. A
// member's district file omits these, so they are filled in when the file is loaded.
type inheritedSettings struct {
	base       *calendar.Data
	procedures []organisation.Procedure
}

// readFile parses a district file, without validating it against the store. If the district is or becomes a member of a
// province, readFile adds the settings that the province prescribes, which a member's file omits. Store errors are
// saved in o.err.
func (o *organisations) readFile(file source.File, opts LoadOptions) *checkedFile {
	checked := &checkedFile{opts: opts}
	complete := func(parsed *organisation.File) []organisation.Diagnostic {
		if parsed.Wards != nil { // a province counts as part of itself, so that its members can send it requests
			parsed.Province = cmp.Or(parsed.Province, parsed.District)
		}

		state := o.configLog(parsed.District)
		checked.isNew = state == nil || opts.IsNew
		if state != nil && state.Timeline.Latest().Membership() != nil {
			return o.completeFromCopy(checked, parsed, state)
		}
		// A new district joins the province that its file names. Exclude a province's own file, which names itself.
		// Otherwise, if two servers created the province at once, it could become its own member.
		mayJoin := (state == nil && parsed.Province != parsed.District) || opts.Joins
		if mayJoin && parsed.Province != "" {
			return o.completeFromProvince(checked, parsed)
		}
		return nil
	}

	checked.DistrictFile = source.CompletedDistrict(file.Name, file.Text, complete)
	return checked
}

// completeFromCopy completes a district's file with the settings that its province prescribes. It returns a diagnostic
// for each setting that the file contradicts.
//
// The settings come from a copy in state, the district's own configuration log, so that the district can change its
// staff while the province is unreachable.
//
// A district that leaves its province keeps the copied settings, except those that its file replaces.
func (o *organisations) completeFromCopy(
	checked *checkedFile, file *organisation.File, state *configlog.State,
) []organisation.Diagnostic {
	// Fail with a conflict if newer settings are copied from the province before the file is recorded. The file would
	// otherwise undo them.
	checked.opts.Position = cmp.Or(checked.opts.Position, state.Position)

	org := state.Timeline.Latest()
	kept, err := overridesOf(state)
	o.err = cmp.Or(o.err, err)
	procedures := org.File(state.District, nil).Procedures

	isLeaving := file.Province != org.Province()
	if isLeaving && file.Calendar != "" { // the file describes a complete independent district
		if file.Procedures == nil {
			file.Procedures = procedures
		}
		return nil
	}

	diags := org.Membership().Contradictions(file, org)
	checked.follow(file, org.Membership(), inheritedSettings{base: kept.Base, procedures: procedures})
	if isLeaving {
		file.Membership = nil
	}
	return diags
}

// completeFromProvince completes the file of a district that is becoming a member of a province. It adds the units,
// role assignments, calendar and procedure versions that the province prescribes. It does nothing if file.Province is
// unknown or prescribes nothing. Store errors are saved in o.err.
//
// It returns a diagnostic for each prescribed setting that the file contradicts. There are none if an existing district
// joins with [LoadOptions].Joins, because the province's settings then simply replace its own.
func (o *organisations) completeFromProvince(checked *checkedFile, file *organisation.File) []organisation.Diagnostic {
	province := o.configLog(file.Province)
	if province == nil || province.Timeline.Latest().Wards() == nil {
		return nil
	}
	membership := organisation.NewMembership(province.District, province.Timeline.Latest(), file.IsDepartment())

	var diags []organisation.Diagnostic
	if !checked.opts.Joins {
		diags = membership.Contradictions(file, new(organisation.View))
	}

	outline := &organisation.File{District: file.District, Continues: o.allContinued(file), Membership: membership}
	standard, err := o.service.standardFor(o.ctx, province, outline)
	if err != nil {
		o.err = err
		return nil
	}
	checked.follow(file, membership, standard)
	return diags
}

// standardFor returns the calendar and the procedure versions that a district would get if it became a member of a
// province now. The outline parameter describes the district. Only its District, Membership and Continues fields need
// to be set.
func (svc *Service) standardFor(
	ctx context.Context, province *configlog.State, outline *organisation.File,
) (inheritedSettings, error) {
	now, err := svc.Now(ctx)
	if err != nil {
		return inheritedSettings{}, err
	}
	now = calendar.Later(now, province.At)
	member, err := Imagine(outline)
	if err != nil {
		return inheritedSettings{}, err
	}

	cal, _, err := standardCalendar(province, province.AdoptionFor(member, configlog.BaseCalendar, now))
	if err != nil {
		return inheritedSettings{}, err
	}
	standard := inheritedSettings{base: asBase(cal)}
	for _, name := range province.Adopted() {
		if version := province.VersionFor(member, name, now); version != 0 {
			standard.procedures = append(standard.procedures, organisation.Procedure{Name: name, Version: version})
		}
	}
	return standard, nil
}

// Imagine builds an in-memory configuration log from a district file, without storing anything. The result has an
// organisation and procedure versions, but no calendar. Callers use it to ask which versions a province would prescribe
// for a district that does not exist yet.
func Imagine(file *organisation.File) (*configlog.State, error) {
	timeline, err := (*organisation.Timeline)(nil).With(1, VirtualEpoch, calendar.Zone{}, file.Facts())
	return &configlog.State{District: file.District, Timeline: timeline}, err
}

// follow completes the file of a district that is a member of a province. It adds the units, role assignments and
// calendar that the province prescribes.
//
// The province's procedures are set aside in f.standard, to be added after the file has been validated. Adding them now
// would make validation compile them all, although checking them is the province's job.
func (f *checkedFile) follow(file *organisation.File, membership *organisation.Membership, standard inheritedSettings) {
	file.Follow(membership)
	file.Calendar = standard.base.Name
	file.Procedures = nil
	f.standard = &standard
}

// withoutStandard returns a district file in the form that an administrator edits. For a member of a province, that is
// a shallow copy without the calendar name and the procedures, because the province decides those. Any other file is
// returned unchanged.
func withoutStandard(file *organisation.File) *organisation.File {
	if file.Membership == nil {
		return file
	}
	own := *file
	own.Calendar = ""
	own.Procedures = nil
	return &own
}

// checkKeepsStandard returns ErrInvalid if a district file removes configuration that is still needed. Any file must
// keep assigning the roles that a scheduled procedure version needs. A province's file must also keep the "wards"
// section, which configures its local districts, and the roles that their procedures need.
//
// A member of a province is not checked, because its province makes those decisions.
func (o *organisations) checkKeepsStandard(file *checkedFile) error {
	if file.Membership != nil {
		return nil
	}
	now, err := o.service.Now(o.ctx)
	if err != nil {
		return err
	}

	for _, state := range o.versionDecidingLogs(file.File) {
		org := state.Timeline.Latest()
		isAwaited := func(name string, a configlog.Adoption) bool {
			return a.Covers(state) && a.Version > org.Version(name) && !a.HasEnded(now) && !file.ends(name, a.Version)
		}
		if err := o.checkStaysBound(state, org.File(state.District, nil), file.File, isAwaited); err != nil {
			return err
		}
		if err := o.checkKeepsWards(state, file, now); err != nil {
			return err
		}
	}
	return errmap.Wrap(o.err)
}

// checkKeepsWards stops a province from removing configuration that its wards depend on. It returns ErrInvalid if the
// province's new district file omits the "wards" section. It does the same if the file stops assigning a role that the
// wards need for a current or scheduled procedure version.
//
// state is the district's current configuration log. If the district is not a province, the result is nil.
func (o *organisations) checkKeepsWards(state *configlog.State, file *checkedFile, now time.Time) error {
	switch wards := state.Timeline.Latest().Wards(); {
	case wards != nil && file.Wards == nil:
		return errs.New(errs.ErrInvalid, "a province's file must keep the key “wards”, because the member wards take their configuration from that key").
			WithHint("get the current file and make your change again")
	case wards == nil || jsonOf(wards.Roles) == jsonOf(file.Wards.Roles):
		return nil
	default:
		return o.checkStaysBound(state, wards.File(), file.Wards.File(), func(name string, a configlog.Adoption) bool {
			return a.Version >= state.CommonVersion(name, now) && !a.HasEnded(now) && !file.ends(name, a.Version)
		})
	}
}

// checkStaysBound compares the old and new versions of a district file, to stop a change from unassigning a role that a
// procedure still needs. It returns ErrInvalid if a procedure version has units for all its roles in the old file, but
// not in the new file.
//
// The procedure versions to check are read from standardOwner, and selected by filter.
func (o *organisations) checkStaysBound(
	standardOwner *configlog.State, before, after *organisation.File, filter func(string, configlog.Adoption) bool,
) error {
	old, oldErr := (*organisation.Timeline)(nil).Preview(before)
	next, nextErr := (*organisation.Timeline)(nil).Preview(after)
	if err := cmp.Or(oldErr, nextErr); err != nil {
		return errs.Invalid(err)
	}

	for _, name := range standardOwner.Adopted() {
		for _, adoption := range standardOwner.Adoptions(name) {
			if !filter(name, adoption) {
				continue
			}
			version, err := o.service.Node.Machines.Peek(o.ctx, name, adoption.Version)
			if err != nil {
				return errmap.Wrap(err)
			}

			unbound := source.UnboundRoles(next, version.Machine)
			if unbound != nil && source.UnboundRoles(old, version.Machine) == nil {
				return errs.New(errs.ErrInvalid, "the adopted version %d of “%v” needs the role “%s”, but this file binds that role to no unit",
					version.Version, version.Title, unbound[0]).
					WithHint("export the district's current file and edit that copy; a role may have no officer, but must stay bound to a unit")
			}
		}
	}
	return nil
}

// spreadStandard runs after a district file has been recorded. It propagates the new calendar, procedure versions and
// units to:
//
//   - the file's own district, and the districts merged into it;
//   - all member districts, if the file describes a province.
//
// A failure only adds a warning to the load's result, because the file is already in force and a background job
// retries.
func (svc *Service) spreadStandard(ctx context.Context, file *checkedFile, loaded *Loaded) {
	defer svc.nextReconcile.Store(0) // make the background job check all districts on its next run

	err := svc.Reconcile(ctx, file.District)
	if err == nil && file.Wards != nil {
		err = svc.reconcileMembers(ctx, file.District, file.opts.OnMember)
	}

	if err != nil {
		warning := i18n.T("some districts have not received the province's standard configuration yet, and will retry automatically: %v",
			i18n.ErrorText(err))
		loaded.Warnings = append(loaded.Warnings, file.Warning("province", warning))
	}
}
