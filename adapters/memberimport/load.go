package memberimport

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
	"github.com/motcua/motcua/engine/view"
)

// Loader loads workbooks for one caller.
type Loader struct {
	// Engine is asked which codes and logins are taken.
	Engine *engine.Engine
	// Client loads the files. It must be the operator, or an administrator of the province.
	Client *engine.Client
	// Province is the id of the province. It may be empty if there is only one.
	Province string
	// Options are those of [admin.Client.LoadDistricts].
	Options admin.LoadOptions
}

// Load loads a workbook, or its sheets as CSV files. The notes name the rows that were left out, and any warnings.
//
// If any row is faulty, nothing is loaded, and the error is an [errs.ErrInvalid] whose message has a heading and then
// a line for each fault, up to 100. Each district has a transaction of its own. After any other error, the effect has
// those that were loaded, and the same call loads the rest.
func (l Loader) Load(ctx context.Context, files ...source.File) (effect admin.Effect, notes Remarks, err error) {
	// A conflict means that somebody changed a district after it was exported. The next attempt exports it again.
	const attempts = 3
	for range attempts {
		effect, notes, err = l.loadOnce(ctx, files)
		if !errors.Is(err, errs.ErrConflict) {
			break
		}
	}
	return effect, notes, err
}

// loadOnce exports the districts that the workbook names, applies its rows to them, and loads the result.
func (l Loader) loadOnce(ctx context.Context, files []source.File) (effect admin.Effect, notes Remarks, err error) {
	planned, err := l.plan(ctx, files)
	if err != nil {
		return admin.Effect{}, nil, err
	}

	// The files are tried even if some rows are known to be faulty, so that the user learns of all faults at once.
	l.Options.DryRun = l.Options.DryRun || len(planned.diagnostics) > 0
	if !planned.diagnostics.isOverfull() {
		effect, err = admin.For(l.Client.InDistrict("")).LoadDistricts(ctx, planned.files(), l.Options)
	}
	if err != nil && len(effect.Districts) == 0 {
		planned.addRefusal(err)
	}
	if len(planned.diagnostics) > 0 {
		return admin.Effect{}, nil, planned.diagnostics.refusal()
	}
	if err != nil {
		return effect, nil, err
	}

	planned.takeWarnings(&effect)
	return effect, planned.notes, nil
}

// plan makes the district files of a workbook.
func (l Loader) plan(ctx context.Context, files []source.File) (*plan, error) {
	existing, err := l.readDistricts(ctx)
	if err != nil {
		return nil, err
	}
	province, err := l.findProvince(ctx, existing)
	if err != nil {
		return nil, err
	}

	rows := readBook(files)
	if rows.isIncomplete || rows.diagnostics.isOverfull() {
		return nil, rows.diagnostics.refusal()
	}
	if len(rows.districts)+len(rows.staff)+len(rows.diagnostics) == 0 {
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
		if m.keepsTitle, err = l.hasFormerTitle(ctx, m); err != nil {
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
	probe, err := l.Engine.Operator().Cases(ctx, view.Query{Limit: 1})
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
	exported, err := admin.For(l.Client.InDistrict(district)).DistrictFile(ctx)
	if err != nil {
		return nil, err
	}
	return source.District("", []byte(exported.File)).File, nil
}

// files returns the district files, each named by the id of its district.
func (p *plan) files() (files []source.File) {
	for _, m := range p.members {
		files = append(files, source.File{Name: m.id, Text: source.FormatDistrict(m.file)})
	}
	return files
}

// addRefusal reports the errors of the district files at the rows that they come from. It ignores other errors.
func (p *plan) addRefusal(err error) {
	refused, hasDiagnostics := errors.AsType[*source.Error](err)
	if !hasDiagnostics {
		// Only the refusal of a single file can come without its name.
		isRefusal := errors.Is(err, errs.ErrInvalid) || errors.Is(err, errs.ErrDenied)
		if isRefusal && len(p.members) == 1 {
			p.diagnostics.add(p.members[0].row.place, "%v", i18n.ErrorText(err))
		}
		return
	}

	for _, diag := range refused.Diagnostics {
		if m := p.memberWithID(diag.File); m != nil && !diag.Warning {
			p.diagnostics.add(m.placeOf(diag.Path), "%v", diag.Text())
		}
	}
}

// takeWarnings turns the warnings of an effect into notes, because they cite files that the user has never seen.
func (p *plan) takeWarnings(effect *admin.Effect) {
	for i, district := range effect.Districts {
		m := p.memberWithID(district.District)
		if m == nil {
			continue
		}

		effect.Districts[i].Warnings = []string{}
		for _, caution := range district.Cautions {
			p.notes.add(m.row.place, "%v", caution)
		}
	}
}

// memberWithID returns the member that describes a district, or nil.
func (p *plan) memberWithID(id string) *member {
	if i := slices.IndexFunc(p.members, func(m *member) bool { return m.id == id }); i >= 0 {
		return p.members[i]
	}
	return nil
}
