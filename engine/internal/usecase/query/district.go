package query

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/view"
)

// Districts describes every district that the caller may see. If the scope selects one district, the result has only
// that district.
func Districts(ctx context.Context, scope snapshot.Scope) (view.Districts, error) {
	ctx, call, err := begin(ctx, scope, apicall.Query)
	if err != nil {
		return view.Districts{}, err
	}
	names, err := call.Rights.DistrictsFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return view.Districts{}, err
	}

	doc := view.Districts{Districts: make([]view.District, len(names))}
	for i, name := range names {
		doc.Districts[i], err = call.districtResponse(ctx, name)
		if err != nil {
			return view.Districts{}, err
		}
	}

	// For a selected district, also list the other districts for which its front desk receives applications.
	if call.Within != "" {
		others, err := call.Rights.OthersInProvince(ctx, call.Within)
		if err != nil {
			return view.Districts{}, err
		}

		titleOf := call.Today.Districts.TitleLookup(ctx, len(others))
		own := &doc.Districts[0]
		own.ProceduresOf = make(map[string][]string, len(others))
		for _, other := range others {
			choice := view.Choice{Value: other.District, Title: titleOf(other.District).In(call.Lang)}
			own.ReceivesFor = append(own.ReceivesFor, choice)
			own.ProceduresOf[other.District] = proceduresInForce(other)
		}
	}

	doc.AsOf, err = call.Read.AsOf(ctx, call.Within)
	return doc, err
}

// proceduresInForce returns the names of the procedures under which a district opens new cases.
func proceduresInForce(district *configlog.Metadata) []string {
	names := make([]string, 0, len(district.Runs))
	for _, run := range district.Runs {
		if run.Version != 0 {
			names = append(names, run.Name)
		}
	}
	return names
}

// District returns the units, officers, leave and procedures of one district. By default, this is the caller's own
// district; the scope can select another.
func District(ctx context.Context, scope snapshot.Scope) (view.District, error) {
	ctx, call, err := begin(ctx, scope, apicall.ConfigLogQuery)
	if err != nil {
		return view.District{}, err
	}
	name, err := call.Rights.DistrictFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return view.District{}, err
	}
	return call.districtResponse(ctx, name)
}

// Calendar returns a calendar of office hours and holidays. The version parameter selects a calendar that a district
// has used; "" selects the district's current calendar.
func Calendar(ctx context.Context, scope snapshot.Scope, version string) (*calendar.Calendar, error) {
	ctx, call, err := begin(ctx, scope, apicall.ConfigLogQuery)
	if err != nil {
		return nil, err
	}
	if version != "" {
		return call.findCalendarVersion(ctx, version)
	}

	name, err := call.Rights.DistrictFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return nil, err
	}
	state, err := call.Districts.ConfigLog(ctx, name)
	if err != nil {
		return nil, err
	}
	return state.LatestCalendar(), nil
}

// findCalendarVersion returns the calendar with the given version, or ErrNotFound. It searches the calendar history of
// the caller's districts, including former districts that were merged into them.
func (c reader) findCalendarVersion(ctx context.Context, version string) (*calendar.Calendar, error) {
	names, err := c.Rights.DistrictsFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		district, err := c.District(ctx, name)
		if err != nil {
			return nil, err
		}
		for _, state := range append(district.Continued, district.ConfigLog) {
			if cal := state.Calendar(version); cal != nil {
				return cal, nil
			}
		}
	}
	return nil, errs.New(errs.ErrNotFound, "no district has ever used calendar “%s”", version).About(errs.NounCalendar)
}

// districtResponse describes the named district for an API response. It sets MayOpen on each procedure for which the
// caller may open a new case.
func (c reader) districtResponse(ctx context.Context, name string) (view.District, error) {
	district, err := c.District(ctx, name)
	if err != nil {
		return view.District{}, err
	}
	runs, err := c.Districts.Procedures(ctx, district.Organisation())
	if err != nil {
		return view.District{}, err
	}

	openingReach, err := c.Rights.Reach(ctx, auth.OpCaseOpen, name)
	if err != nil {
		return view.District{}, err
	}
	mayOpen := func(run *source.Summary) bool {
		if c.IsOperator { // the operator has no roles, and names an officer in each command
			return true
		}
		// An external program must also be authorised for this particular procedure, which CheckOpening tests.
		hasRight := openingReach > auth.ReachNothing && c.Rights.CheckOpening(run.Name, run.Confidential) == nil
		return hasRight && authz.HasAnyRole(district.Organisation(), run.Name, run.OpenedBy, c.Who.Officer)
	}

	doc, err := c.CachedResponse(ctx, district, runs)
	if err != nil {
		return view.District{}, err
	}
	if slices.ContainsFunc(runs, mayOpen) {
		doc.Procedures = slices.Clone(doc.Procedures) // the cached response is shared by all callers
		for i, run := range runs {
			doc.Procedures[i].MayOpen = mayOpen(run)
		}
	}

	var boundUnits []string
	for _, run := range doc.Procedures {
		for _, units := range run.Roles {
			boundUnits = append(boundUnits, units...)
		}
	}

	// The response mentions other districts and their units only by id. Add their display names.
	mergedDistricts := append(slices.Clone(doc.Continues), doc.ContinuedBy)
	doc.Elsewhere, err = c.TitlesElsewhere(ctx, mergedDistricts, boundUnits)
	if err != nil {
		return view.District{}, err
	}
	doc.Planned, err = c.Districts.PlannedDates(ctx, name)
	if err != nil {
		return view.District{}, err
	}
	return doc, nil
}

// Procedures returns every published version of every procedure. Each version lists the districts that use it for new
// cases.
func Procedures(ctx context.Context, scope snapshot.Scope) (view.Catalogue, error) {
	ctx, call, err := begin(ctx, scope, apicall.ConfigLogQuery)
	if err != nil {
		return view.Catalogue{}, err
	}
	if err := call.Rights.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return view.Catalogue{}, err
	}
	return call.Read.Catalogue(ctx)
}

// Procedure returns a published version of a procedure, including its source file. Version 0 means the highest version.
func Procedure(ctx context.Context, scope snapshot.Scope, name string, version int) (doc view.Procedure, err error) {
	ctx, call, err := begin(ctx, scope.WithOutsiders(), apicall.Present)
	if err != nil {
		return doc, err
	}
	if err := call.Rights.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return doc, err
	}

	published, err := call.Districts.Procedure(ctx, name, version)
	if err != nil {
		return doc, err
	}
	doc = view.NewProcedure(published.Machine, published.Definition)

	file, err := call.Node.Machines.Source(ctx, published.RulesHash)
	doc.File = slices.Clone(file)
	return doc, errmap.Wrap(err)
}
