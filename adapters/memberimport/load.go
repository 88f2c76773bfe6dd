package memberimport

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// Loader imports a province's districts and staff from a spreadsheet workbook, on behalf of one user.
type Loader struct {
	// Engine is used to find the district codes and logins that are already in use, in any province.
	Engine *engine.Engine
	// Client makes the changes. It must act as the operator, or as an administrator of the province.
	Client *engine.Client
	// Province is the id of the province. It may be empty if the database has only one province.
	Province string
	// Options is passed to [admin.Client.LoadDistricts], for example to request a dry run.
	Options admin.LoadOptions
}

// Load creates or updates the districts and staff that a workbook lists. Pass either the workbook itself, or its sheets
// as CSV files. Load returns the changes made, and notes about warnings and skipped rows.
//
// If any row is invalid, nothing is loaded. The error is then an [errs.ErrInvalid] whose message lists up to 100
// problems, one per line below a heading.
//
// Each district is loaded in its own transaction, so any other error can leave the import incomplete. The first result
// then lists the districts that were loaded, and repeating the call loads the rest.
func (l Loader) Load(ctx context.Context, files ...source.File) (effect admin.Effect, notes Remarks, err error) {
	// A conflict means that somebody changed a district after its configuration was read. The next attempt reads it
	// again.
	const attempts = 3
	for range attempts {
		effect, notes, err = l.loadOnce(ctx, files)
		if !errors.Is(err, errs.ErrConflict) {
			break
		}
	}
	return effect, notes, err
}

// loadOnce makes one attempt at [Loader.Load]. It reads the current configuration of the districts that the workbook
// lists, applies the workbook's rows, and saves the result. It returns errs.ErrConflict if a concurrent change to a
// district gets in the way.
func (l Loader) loadOnce(ctx context.Context, files []source.File) (effect admin.Effect, notes Remarks, err error) {
	planned, err := l.plan(ctx, files)
	if err != nil {
		return admin.Effect{}, nil, err
	}

	// If some rows are already known to be invalid, still do a dry run, so that the user sees all the errors at once.
	l.Options.DryRun = l.Options.DryRun || len(planned.diagnostics) > 0
	if !planned.diagnostics.isOverfull() {
		effect, err = admin.For(l.Client.InDistrict("")).LoadDistricts(ctx, planned.files(), l.Options)
	}
	if err != nil && len(effect.Districts) == 0 {
		planned.addLoadErrors(err)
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

// plan parses the uploaded workbook, and returns the new configuration of each district that it lists. For an existing
// district, the rows are applied to a copy of its current configuration. Nothing is written.
//
// Errors in individual rows are collected in the result's diagnostics. If a sheet is unusable, or reading the rows
// gives too many errors, plan stops early and returns an error instead.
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

// readDistricts returns the organisation and staff of every district in the database, keyed by district id. It includes
// former districts that were merged into others. It returns errs.ErrUnavailable if a district is unreachable, because
// the import would otherwise mistake that district for a new district.
func (l Loader) readDistricts(ctx context.Context) (signin.Officers, error) {
	current, err := signin.ReadOfficers(ctx, l.Engine, "")
	if err != nil {
		return nil, err
	}

	// ReadOfficers silently omits unreachable districts. Run a trivial case query, because its result lists them.
	probe, err := l.Engine.Operator().Cases(ctx, view.Query{Limit: 1})
	if err != nil {
		return nil, err
	}
	if len(probe.AsOf.Missing) > 0 {
		return nil, errs.New(errs.ErrUnavailable, "the data of some districts cannot be read right now; load the workbook again later")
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

// findProvince returns the configuration of the province that the workbook's districts belong to. The province is
// itself a district, and l.Province gives its id. If l.Province is "", the database must have exactly one province.
// findProvince returns errs.ErrInvalid if it finds none, or several.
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
		return nil, errs.New(errs.ErrInvalid, "the province was not found; check its id, or first load its file, which has the key “wards”")
	}
	return l.export(ctx, found[0])
}

// export returns a district's current configuration as a district file that can be edited and loaded again. The file
// records the version from which it was exported, so loading it does not undo changes made in the meantime.
func (l Loader) export(ctx context.Context, district string) (*organisation.File, error) {
	exported, err := admin.For(l.Client.InDistrict(district)).DistrictFile(ctx)
	if err != nil {
		return nil, err
	}
	return source.District("", []byte(exported.File)).File, nil
}

// files returns the planned configuration of each district as a YAML file, ready to be loaded. Each file's name is the
// district's id.
func (p *plan) files() (files []source.File) {
	for _, m := range p.members {
		files = append(files, source.File{Name: m.id, Text: source.FormatDistrict(m.file)})
	}
	return files
}

// addLoadErrors reports why the engine rejected an import, in terms of workbook rows. The import converts the workbook
// into configuration files, and the engine's errors refer to those files, which the user has never seen. addLoadErrors
// finds the row behind each error, and adds the error to p.diagnostics. It ignores errors that belong to no row, such
// as a database failure.
func (p *plan) addLoadErrors(err error) {
	refused, hasDiagnostics := errors.AsType[*source.Error](err)
	if !hasDiagnostics {
		// If there is only one file, the engine may reject it without naming the file.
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

// takeWarnings makes the warnings from an import refer to rows of the user's workbook. The engine's warnings cite
// configuration files that were generated from the workbook, which the user has never seen. takeWarnings removes them
// from the given [admin.Effect], and adds them to p.notes under each district's row.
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

// memberWithID returns the district with the given id among those that the workbook lists, or nil.
func (p *plan) memberWithID(id string) *member {
	if i := slices.IndexFunc(p.members, func(m *member) bool { return m.id == id }); i >= 0 {
		return p.members[i]
	}
	return nil
}
