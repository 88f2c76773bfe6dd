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
	"github.com/motcua/motcua/engine/view"
)

// Districts returns the client's district or, if it has none, all districts that the caller may see. As with
// [Client.District], their maps and lists are shared and must not be changed.
func (c *Client) Districts(ctx context.Context) (view.Districts, error) {
	ctx, q, err := c.begin(ctx, core.Query)
	if err != nil {
		return view.Districts{}, err
	}
	names, err := q.Rights.DistrictsFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return view.Districts{}, err
	}
	doc := view.Districts{Districts: make([]view.District, len(names))}
	for i, name := range names {
		if doc.Districts[i], err = q.districtResponse(ctx, name); err != nil {
			return view.Districts{}, err
		}
	}
	if q.Within != "" {
		others, err := q.Rights.OthersInProvince(ctx, q.Within)
		if err != nil {
			return view.Districts{}, err
		}
		title := c.engine.core.Districts.TitleLookup(ctx, len(others))
		for _, meta := range others {
			choice := view.Choice{Value: meta.District, Title: title(meta.District).In(q.Lang)}
			doc.Districts[0].ReceivesFor = append(doc.Districts[0].ReceivesFor, choice)
		}
	}
	doc.AsOf, err = q.Read.AsOf(ctx, q.Within)
	return doc, err
}

// District returns the units, officers, leave and procedures of the client's district. The maps and lists of the
// response are shared, and must not be changed.
func (c *Client) District(ctx context.Context) (view.District, error) {
	ctx, q, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return view.District{}, err
	}
	name, err := q.Rights.DistrictFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return view.District{}, err
	}
	return q.districtResponse(ctx, name)
}

// Calendar returns the calendar in force in the client's district or, if version is not empty,
// the calendar with that version, if one of the client's districts has recorded it. The
// calendar is shared, and safe for concurrent use.
func (c *Client) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	ctx, q, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return nil, err
	}
	if version == "" {
		name, err := q.Rights.DistrictFor(ctx, auth.OpDistrictShow)
		if err != nil {
			return nil, err
		}
		state, err := q.Districts.Register(ctx, name)
		if err != nil {
			return nil, err
		}
		return state.LatestCalendar(), nil
	}
	districts, err := q.Rights.DistrictsFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return nil, err
	}
	for _, district := range districts {
		d, err := q.District(ctx, district)
		if err != nil {
			return nil, err
		}
		for _, state := range append(d.Continued, d.Register) {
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

func (c call) districtResponse(ctx context.Context, name string) (doc view.District, err error) {
	d, err := c.District(ctx, name)
	if err != nil {
		return doc, err
	}
	runs, err := c.Districts.Procedures(ctx, d.Organisation())
	if err != nil {
		return doc, err
	}
	mayOpen, err := c.Rights.Reach(ctx, auth.OpCaseOpen, name)
	if err != nil {
		return doc, err
	}
	doc = c.CachedResponse(d, runs)
	doc.Procedures = slices.Clone(doc.Procedures)
	for _, x := range d.CaseIndicators() {
		doc.Findings = append(doc.Findings, view.Choice{Value: x.ID, Title: x.Title.In(d.Lang)})
	}
	var bound []string
	for i, m := range runs {
		doc.Procedures[i].MayOpen = c.IsOperator || mayOpen > auth.ReachNothing && c.Rights.CheckOpening(m) == nil && authz.HasOpeningRole(d.Organisation(), m, c.Who.Officer)
		doc.Procedures[i].IsForPublic = m.IsReceivedAnywhere()
		for _, units := range doc.Procedures[i].Roles {
			bound = append(bound, units...)
		}
	}
	if doc.Elsewhere, err = c.TitlesElsewhere(ctx, append(slices.Clone(doc.Continues), doc.ContinuedBy), bound); err != nil {
		return doc, err
	}
	doc.Planned, err = c.Districts.PlannedDates(ctx, name)
	return doc, err
}

// Procedures returns every published version with its latest texts, sorted by procedure and
// version, with the districts that open new cases under it. A client that was confined by
// [Client.Within] reads only its own district.
func (c *Client) Procedures(ctx context.Context) (view.Catalogue, error) {
	ctx, q, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return view.Catalogue{}, err
	}
	if err := q.Rights.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return view.Catalogue{}, err
	}
	return q.Read.Catalogue(ctx)
}

// Procedure returns a published version of a procedure with its latest texts, with its file, or
// ErrNotFound. Version 0 means the highest.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	ctx, q, err := c.admitOutsiders().begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	if err := q.Rights.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return doc, err
	}
	p, err := q.Districts.Procedure(ctx, name, version)
	if err != nil {
		return doc, err
	}
	doc = view.NewProcedure(p.Machine, p.Definition)
	file, err := q.Node.Machines.Source(ctx, p.RulesHash)
	doc.File = slices.Clone(file)
	return doc, errmap.Wrap(err)
}
