package engine

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Districts returns the client's district or, if it has none, all districts that the caller may see. As with
// [Client.District], their maps and lists are shared and must not be changed.
func (c *Client) Districts(ctx context.Context) (view.Districts, error) {
	ctx, q, err := c.beginQuery(ctx)
	if err != nil {
		return view.Districts{}, err
	}
	names, err := q.DistrictsFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return view.Districts{}, err
	}
	doc := view.Districts{Districts: make([]view.District, len(names))}
	for i, name := range names {
		if doc.Districts[i], err = q.districtResponse(ctx, name); err != nil {
			return view.Districts{}, err
		}
	}
	if c.district != "" {
		others, err := q.othersInProvince(ctx, c.district)
		if err != nil {
			return view.Districts{}, err
		}
		title := c.engine.districts.TitleLookup(ctx, len(others))
		for _, o := range others {
			choice := view.Choice{Value: o.District, Title: title(o.District).In(c.lang)}
			doc.Districts[0].ReceivesFor = append(doc.Districts[0].ReceivesFor, choice)
		}
	}
	doc.AsOf, err = q.AsOf(ctx, c.district)
	return doc, err
}

// District returns the units, officers, leave and procedures of the client's district. The maps and lists of the
// response are shared, and must not be changed.
func (c *Client) District(ctx context.Context) (view.District, error) {
	ctx, q, err := c.beginRegisterQuery(ctx)
	if err != nil {
		return view.District{}, err
	}
	name, err := q.DistrictFor(ctx, auth.OpDistrictShow)
	if err != nil {
		return view.District{}, err
	}
	return q.districtResponse(ctx, name)
}

// Calendar returns the calendar in force in the client's district or, if version is not empty,
// the calendar with that version, if one of the client's districts has recorded it. The
// calendar is shared, and safe for concurrent use.
func (c *Client) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	ctx, q, err := c.beginRegisterQuery(ctx)
	if err != nil {
		return nil, err
	}
	if version == "" {
		name, err := q.DistrictFor(ctx, auth.OpDistrictShow)
		if err != nil {
			return nil, err
		}
		state, err := q.districts.Register(ctx, name)
		if err != nil {
			return nil, err
		}
		return state.LatestCalendar(), nil
	}
	districts, err := q.DistrictsFor(ctx, auth.OpDistrictShow)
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
	return e.districts.Titles(ctx)
}

// Zone returns the time zone of a district. For "" it returns the zone of the first district
// by id, or UTC if the store has none. An unknown district is an ErrNotFound.
func (e *Engine) Zone(ctx context.Context, district string) (calendar.Zone, error) {
	zone, err := e.node.Districts.Zone(ctx, district)
	if err != nil {
		return zone, errmap.NotFound(err, errmap.NoDistrict(district))
	}
	return zone, nil
}

func (c *call) districtResponse(ctx context.Context, name string) (doc view.District, err error) {
	d, err := c.District(ctx, name)
	if err != nil {
		return doc, err
	}
	runs, err := c.districts.Procedures(ctx, d.Organisation())
	if err != nil {
		return doc, err
	}
	mayOpen, err := c.Reach(ctx, auth.OpCaseOpen, name)
	if err != nil {
		return doc, err
	}
	doc = c.cachedResponse(d, runs)
	doc.Procedures = slices.Clone(doc.Procedures)
	for _, x := range d.CaseIndicators() {
		doc.Findings = append(doc.Findings, view.Choice{Value: x.ID, Title: x.Title.In(d.Lang)})
	}
	var bound []string
	for i, m := range runs {
		doc.Procedures[i].MayOpen = c.client.isOperator || mayOpen > auth.ReachNothing && c.checkOpening(m) == nil && opens(d.Organisation(), m, c.client.who.Officer)
		doc.Procedures[i].IsForPublic = m.IsReceivedAnywhere()
		for _, units := range doc.Procedures[i].Roles {
			bound = append(bound, units...)
		}
	}
	if doc.Elsewhere, err = c.titlesElsewhere(ctx, append(slices.Clone(doc.Continues), doc.ContinuedBy), bound); err != nil {
		return doc, err
	}
	doc.Planned, err = c.districts.PlannedDates(ctx, name)
	return doc, err
}

// districtKey identifies the response for a district in one language.
type districtKey struct {
	district string
	lang     i18n.Lang
}

// cachedDistrict is the response for a district, with the data from which it was built.
type cachedDistrict struct {
	doc      view.District
	register *register.State
	names    *presenter.Names
	runs     []*procedure.Machine
}

// cachedResponse returns the part of the response for a district that is the same for all callers. Every page needs
// it, and it grows with the procedures, so it is made only when something changed.
func (e *Engine) cachedResponse(d *presenter.District, runs []*procedure.Machine) view.District {
	key := districtKey{d.Register.District, d.Lang}
	if c, ok := e.districtCache.Get(key); ok && c.register == d.Register && c.names == d.Names && slices.Equal(c.runs, runs) {
		return c.doc
	}
	fresh := &cachedDistrict{d.Document(runs), d.Register, d.Names, runs}
	e.districtCache.Put(key, fresh)
	return fresh.doc
}

// opens reports whether an officer has a role that opens cases of a procedure.
func opens(org *organisation.View, m *procedure.Machine, officer string) bool {
	return slices.ContainsFunc(m.Open.By, func(role string) bool {
		return slices.ContainsFunc(org.BoundUnits(m.Name, role), func(unit string) bool { return org.HasRole(officer, unit, role) })
	})
}

// District returns the facts about a district that responses are built from. A call reads them only once.
func (c *call) District(ctx context.Context, name string) (d *presenter.District, err error) {
	if d = c.described[name]; d == nil {
		if d, err = c.describeDistrict(ctx, name); err == nil {
			c.described[name] = d
		}
	}
	return d, err
}

func (c *call) describeDistrict(ctx context.Context, name string) (_ *presenter.District, err error) {
	d := &presenter.District{Lang: c.client.lang}
	if d.Register, err = c.districts.Register(ctx, name); err != nil {
		return nil, err
	}
	for _, log := range d.Organisation().Continues() {
		continued, err := c.districts.Register(ctx, log)
		if err != nil {
			return nil, err
		}
		d.Continued = append(d.Continued, continued)
	}
	if d.Names, err = c.districts.DisplayNames(ctx, name); err != nil && c.namesAreOptional {
		d.Names = &presenter.Names{District: i18n.Verbatim(name)}
		return d, nil
	}
	return d, err
}

// titlesElsewhere returns the titles of other districts and of their units, keyed as a district file names them:
// "district" and "district:unit". It skips empty names, and local units, which have no colon.
func (c *call) titlesElsewhere(ctx context.Context, districts, units []string) (map[string]string, error) {
	titles := map[string]string{}
	for _, name := range slices.Concat(districts, units) {
		district, unit, isUnit := strings.Cut(name, ":")
		if name == "" || titles[name] != "" || !isUnit && !slices.Contains(districts, name) {
			continue
		}
		if !c.answers(ctx, district) {
			if titles[name] = c.districts.LastTitle(district).In(c.client.lang); isUnit {
				titles[name] = unit + " (" + titles[name] + ")"
			}
			continue
		}
		names, err := c.districts.DisplayNames(ctx, district)
		if err != nil {
			return nil, err
		}
		if titles[name] = names.District.In(c.client.lang); !isUnit {
			continue
		}
		if d, err := c.District(ctx, district); err == nil {
			unit = d.UnitTitle(unit)
		} else if !errors.Is(err, ErrNotFound) {
			return nil, err
		}
		titles[name] = unit + " (" + titles[name] + ")"
	}
	return titles, nil
}

// History describes the changes of a register. runs are the procedures whose titles it may need.
func (c *call) History(ctx context.Context, d *presenter.District, changes []register.Change, runs []*procedure.Machine) (doc view.RegisterHistory, err error) {
	districts, units, err := presenter.Elsewhere(changes)
	if err != nil {
		return doc, errmap.Wrap(err)
	}
	titles, err := c.titlesElsewhere(ctx, districts, units)
	if err != nil {
		return doc, err
	}
	doc, err = d.RegisterHistory(changes, runs, titles)
	return doc, errmap.Wrap(err)
}

// describeHistory implements [districts.Above].History.
func (e *Engine) describeHistory(ctx context.Context, d *presenter.District, changes []register.Change, runs []*procedure.Machine) (view.RegisterHistory, error) {
	ctx, q, _ := e.Operator().In(d.Lang).begin(ctx) // the operator is never refused
	return q.History(ctx, d, changes, runs)
}
