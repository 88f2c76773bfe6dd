package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Districts returns the client's district or, if it has none, all districts that the caller may see. As with
// [Client.District], their maps and lists are shared and must not be changed.
func (c *Client) Districts(ctx context.Context) (view.Districts, error) {
	ctx, call, err := c.begin(ctx, core.Query)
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

	// A client with a district gets only that one, and also learns for which others its desk receives applications.
	if call.Within != "" {
		others, err := call.Rights.OthersInProvince(ctx, call.Within)
		if err != nil {
			return view.Districts{}, err
		}

		titleOf := c.engine.core.Districts.TitleLookup(ctx, len(others))
		for _, other := range others {
			choice := view.Choice{Value: other.District, Title: titleOf(other.District).In(call.Lang)}
			doc.Districts[0].ReceivesFor = append(doc.Districts[0].ReceivesFor, choice)
		}
	}

	doc.AsOf, err = call.Read.AsOf(ctx, call.Within)
	return doc, err
}

// District returns the units, officers, leave and procedures of the client's district. The maps and lists of the
// response are shared, and must not be changed.
func (c *Client) District(ctx context.Context) (view.District, error) {
	ctx, call, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return view.District{}, err
	}
	name, err := call.Rights.DistrictFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return view.District{}, err
	}
	return call.districtResponse(ctx, name)
}

// Calendar returns the calendar in force in the client's district or, if version is not empty,
// the calendar with that version, if one of the client's districts has recorded it. The
// calendar is shared, and safe for concurrent use.
func (c *Client) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	ctx, call, err := c.begin(ctx, core.RegisterQuery)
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
	state, err := call.Districts.Register(ctx, name)
	if err != nil {
		return nil, err
	}
	return state.LatestCalendar(), nil
}

// findCalendarVersion looks for a version of a calendar in the registers of the caller's districts, and of the
// districts that those continue.
func (c call) findCalendarVersion(ctx context.Context, version string) (*calendar.Calendar, error) {
	names, err := c.Rights.DistrictsFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return nil, err
	}

	for _, name := range names {
		district, err := c.District(ctx, name)
		if err != nil {
			return nil, err
		}
		for _, state := range append(district.Continued, district.Register) {
			if cal := state.Calendar(version); cal != nil {
				return cal, nil
			}
		}
	}
	return nil, errs.New(ErrNotFound, "no district has ever used calendar «%s»", version).About(errs.NounCalendar)
}

// DistrictTitles returns the titles of all reachable districts, by id, for a sign-in page. It omits districts
// that another continues. It is fast however many districts there are. A district
// that another engine has loaded appears within ten seconds. The result is shared and must not be changed.
func (e *Engine) DistrictTitles(ctx context.Context) (map[string]i18n.Text, error) {
	return e.core.Districts.Titles(ctx)
}

// districtResponse returns the response for one district, and says which of its procedures the caller may open.
func (c call) districtResponse(ctx context.Context, name string) (view.District, error) {
	district, err := c.District(ctx, name)
	if err != nil {
		return view.District{}, err
	}
	machines, err := c.Districts.Procedures(ctx, district.Organisation())
	if err != nil {
		return view.District{}, err
	}

	openingReach, err := c.Rights.Reach(ctx, auth.OpCaseOpen, name)
	if err != nil {
		return view.District{}, err
	}
	mayOpen := func(m *procedure.Machine) bool {
		if c.IsOperator { // it has no role of its own, and names the officer in each command
			return true
		}
		// Besides the right to open cases, a service needs a scope that covers the procedure, which CheckOpening tests.
		hasRight := openingReach > auth.ReachNothing && c.Rights.CheckOpening(m) == nil
		return hasRight && authz.HasOpeningRole(district.Organisation(), m, c.Who.Officer)
	}

	// All callers share the cached response, so its procedures are copied before they are changed.
	doc := c.CachedResponse(district, machines)
	doc.Procedures = slices.Clone(doc.Procedures)
	for _, indicator := range district.CaseIndicators() {
		doc.Findings = append(doc.Findings, view.Choice{Value: indicator.ID, Title: indicator.Title.In(district.Lang)})
	}

	var boundUnits []string
	for i, machine := range machines {
		doc.Procedures[i].MayOpen = mayOpen(machine)
		doc.Procedures[i].IsForPublic = machine.IsReceivedAnywhere()
		for _, units := range doc.Procedures[i].Roles {
			boundUnits = append(boundUnits, units...)
		}
	}

	// The response refers to merged districts and to bound units by id. Those of other districts need their titles.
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

// Procedures returns every published version with its latest texts, sorted by procedure and
// version, with the districts that open new cases under it. A client that was confined by
// [Client.Within] reads only its own district.
//
// Every officer may call it, whatever their post. A service that acts for no officer gets ErrDenied.
func (c *Client) Procedures(ctx context.Context) (view.Catalogue, error) {
	ctx, call, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return view.Catalogue{}, err
	}
	if err := call.Rights.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return view.Catalogue{}, err
	}
	return call.Read.Catalogue(ctx)
}

// Procedure returns a published version of a procedure with its latest texts, with its file, or
// ErrNotFound. Version 0 means the highest.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	ctx, call, err := c.admitOutsiders().begin(ctx, core.Present)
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
