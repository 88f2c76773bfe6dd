package memberbook

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// Loader loads workbooks for one caller.
type Loader struct {
	// Engine is asked which codes and logins are taken.
	Engine *engine.Engine
	// Client loads the files. It must be the operator, or an administrator of the province.
	Client *engine.Client
	// Province is the id of the province. It may be empty if there is only one.
	Province string
	// Options apply to each district.
	Options admin.LoadOptions
	// Checked and Loaded are called after each district, in the two stages of a load. Both are required.
	Checked, Loaded func(done, total int)
}

// Load loads a workbook, or its sheets as CSV files. The notes name the rows that were left out, and any warnings.
//
// If any row is faulty, nothing is loaded, and the error is an [engine.ErrInvalid] whose message has a heading and then
// a line for each fault, up to 100. Each district has a transaction of its own. After any other error, the result has
// those that were loaded, and the same call loads the rest.
func (l Loader) Load(ctx context.Context, files ...engine.File) (result admin.LoadResult, notes Remarks, err error) {
	planned, err := l.plan(ctx, files)
	if err != nil {
		return result, nil, err
	}
	l.Options.Alongside = nil
	for _, m := range planned.members {
		l.Options.Alongside = append(l.Options.Alongside, m.id)
	}

	if err := l.check(ctx, planned); err != nil {
		return result, nil, err
	}

	for i, m := range departmentsFirst(planned.members) {
		loaded, err := l.loadMember(ctx, m)
		if err != nil {
			return result, nil, err
		}

		// The warnings cite lines of a file that the user has never seen.
		loaded.Warnings = []string{}
		for _, caution := range loaded.Cautions {
			planned.notes.add(m.row.place, "%v", caution)
		}
		result.Districts = append(result.Districts, loaded)
		l.Loaded(i+1, len(planned.members))
	}
	return result, planned.notes, nil
}

// departmentsFirst orders districts so that an interrupted load leaves no ward bound to a missing department.
func departmentsFirst(members []*member) []*member {
	departments := slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return !m.isDepartment })
	wards := slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return m.isDepartment })
	return append(departments, wards...)
}

// plan makes the district files of a workbook.
func (l Loader) plan(ctx context.Context, files []engine.File) (*plan, error) {
	existing, err := l.readDistricts(ctx)
	if err != nil {
		return nil, err
	}
	province, err := l.findProvince(ctx, existing)
	if err != nil {
		return nil, err
	}

	rows := readBook(files)
	if rows.isIncomplete || rows.faults.isOverfull() {
		return nil, rows.faults.refusal()
	}
	if len(rows.districts)+len(rows.staff)+len(rows.faults) == 0 {
		return nil, errs.New(errs.ErrInvalid, "the workbook has no rows; fill it in below the headings")
	}

	planned := newPlan(rows, province, existing)
	for _, m := range planned.members {
		if m.isNew {
			continue
		}
		if m.file, err = l.export(ctx, m.id); err != nil {
			return nil, err
		}
	}
	planned.fill()
	return planned, nil
}

// readDistricts returns all districts, including those that others continue.
func (l Loader) readDistricts(ctx context.Context) (signin.Officers, error) {
	current, err := signin.ReadOfficers(ctx, l.Engine, "")
	if err != nil {
		return nil, err
	}

	// The rosters omit a district that does not answer, whose row would be taken for a new one. Any query names those.
	probe, err := l.Engine.Operator().Cases(ctx, engine.Query{Limit: 1})
	if err != nil {
		return nil, err
	}
	if len(probe.AsOf.Missing) > 0 {
		return nil, errs.New(errs.ErrUnavailable, "some districts do not answer; load the workbook when they are back")
	}

	all := maps.Clone(current)
	for _, roster := range current {
		for _, id := range roster.Organisation.Continues() {
			continued, err := signin.ReadOfficers(ctx, l.Engine, id)
			if err != nil {
				return nil, err
			}
			maps.Copy(all, continued)
		}
	}
	return all, nil
}

// findProvince returns the file of the named province, or else of the only one.
func (l Loader) findProvince(ctx context.Context, existing signin.Officers) (*organisation.File, error) {
	var found []string
	for _, id := range slices.Sorted(maps.Keys(existing)) {
		isWanted := l.Province == "" || l.Province == id
		if isWanted && existing[id].Organisation.Wards() != nil {
			found = append(found, id)
		}
	}

	switch {
	case len(found) > 1:
		return nil, errs.New(errs.ErrInvalid, "there are several provinces; name one of these: %s", strings.Join(found, ", "))
	case found == nil:
		return nil, errs.New(errs.ErrInvalid, "the province was not found; check its id, or first load its file, which has the key «wards»")
	}
	return l.export(ctx, found[0])
}

// export returns the file of a district. It names its base, so loading it undoes nothing that is done meanwhile.
func (l Loader) export(ctx context.Context, district string) (*organisation.File, error) {
	exported, err := admin.For(l.Client.Within(district)).DistrictFile(ctx)
	if err != nil {
		return nil, err
	}
	return source.District("", []byte(exported.File)).File, nil
}

// check tries every file, even if some rows are known to be faulty, so that the user learns of all faults at once.
func (l Loader) check(ctx context.Context, planned *plan) error {
	l.Options.DryRun = true
	for i, m := range planned.members {
		if planned.faults.isOverfull() {
			break
		}

		_, err := l.loadMember(ctx, m)
		switch refused, hasFaults := errors.AsType[*source.Error](err); {
		case hasFaults:
			planned.addFileFaults(m, refused.Faults)
		case errors.Is(err, engine.ErrInvalid), errors.Is(err, engine.ErrDenied):
			planned.faults.add(m.row.place, "%v", i18n.ErrorText(err))
		case err != nil:
			return err
		}
		l.Checked(i+1, len(planned.members))
	}

	if len(planned.faults) > 0 {
		return planned.faults.refusal()
	}
	return nil
}

// addFileFaults reports the errors of a district's file at the rows that they come from.
func (p *plan) addFileFaults(m *member, faults source.Faults) {
	for _, fault := range faults {
		if !fault.Warning {
			p.faults.add(m.placeOf(fault.Path), "%v", fault.Text())
		}
	}
}

func (l Loader) loadMember(ctx context.Context, m *member) (admin.LoadedDistrict, error) {
	file := engine.File{Name: m.id, Text: source.FormatDistrict(m.file)}
	result, err := admin.For(l.Client.Within("")).LoadDistrict(ctx, file, l.Options)
	if err != nil {
		return admin.LoadedDistrict{}, err
	}
	return result.Districts[0], nil
}
