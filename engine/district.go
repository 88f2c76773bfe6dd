package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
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
	names, err := q.DistrictsFor(ctx, OpDistrictShow)
	if err != nil {
		return view.Districts{}, err
	}
	doc := view.Districts{Districts: make([]view.District, len(names))}
	for i, name := range names {
		if doc.Districts[i], err = q.districtResponse(ctx, name); err != nil {
			return view.Districts{}, err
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
	name, err := q.DistrictFor(ctx, OpDistrictShow)
	if err != nil {
		return view.District{}, err
	}
	return q.districtResponse(ctx, name)
}

func (c *call) districtResponse(ctx context.Context, name string) (doc view.District, err error) {
	d, err := c.District(ctx, name)
	if err != nil {
		return doc, err
	}
	runs, err := c.registry.Procedures(ctx, d.Organisation())
	if err != nil {
		return doc, err
	}
	mayOpen, err := c.Reach(ctx, OpCaseOpen, name)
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
		doc.Procedures[i].MayOpen = c.client.isOperator || mayOpen > ReachNothing && c.checkOpening(m) == nil && opens(d.Organisation(), m, c.client.who.Officer)
		for _, units := range doc.Procedures[i].Roles {
			bound = append(bound, units...)
		}
	}
	if doc.Elsewhere, err = c.titlesElsewhere(ctx, append(slices.Clone(doc.Continues), doc.ContinuedBy), bound); err != nil {
		return doc, err
	}
	doc.Planned, err = c.registry.PlannedDates(ctx, name)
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
	names    *describe.Names
	runs     []*procedure.Machine
}

// cachedResponse returns the part of the response for a district that is the same for all callers. Every page needs
// it, and it grows with the procedures, so it is made only when something changed.
func (e *Engine) cachedResponse(d *describe.District, runs []*procedure.Machine) view.District {
	key := districtKey{d.Register.District, d.Lang}
	if c, ok := e.districts.Get(key); ok && c.register == d.Register && c.names == d.Names && slices.Equal(c.runs, runs) {
		return c.doc
	}
	fresh := &cachedDistrict{d.Document(runs), d.Register, d.Names, runs}
	e.districts.Put(key, fresh)
	return fresh.doc
}

// opens reports whether an officer has a role that opens cases of a procedure.
func opens(org *organisation.View, m *procedure.Machine, officer string) bool {
	return slices.ContainsFunc(m.Open.By, func(role string) bool {
		return slices.ContainsFunc(org.BoundUnits(m.Name, role), func(unit string) bool { return org.HasRole(officer, unit, role) })
	})
}

// District returns the facts about a district that responses are built from. A call reads them only once.
func (c *call) District(ctx context.Context, name string) (d *describe.District, err error) {
	if d = c.described[name]; d == nil {
		if d, err = c.describeDistrict(ctx, name); err == nil {
			c.described[name] = d
		}
	}
	return d, err
}

func (c *call) describeDistrict(ctx context.Context, name string) (_ *describe.District, err error) {
	d := &describe.District{Lang: c.client.lang}
	if d.Register, err = c.registry.Register(ctx, name); err != nil {
		return nil, err
	}
	for _, log := range d.Organisation().Continues() {
		continued, err := c.registry.Register(ctx, log)
		if err != nil {
			return nil, err
		}
		d.Continued = append(d.Continued, continued)
	}
	if d.Names, err = c.registry.DisplayNames(ctx, name); err != nil && c.namesAreOptional {
		d.Names, err = &describe.Names{District: i18n.Verbatim(name)}, nil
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
			if titles[name] = c.registry.LastTitle(district).In(c.client.lang); isUnit {
				titles[name] = unit + " (" + titles[name] + ")"
			}
			continue
		}
		names, err := c.registry.DisplayNames(ctx, district)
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
func (c *call) History(ctx context.Context, d *describe.District, changes []register.Change, runs []*procedure.Machine) (doc view.RegisterHistory, err error) {
	districts, units, err := describe.Elsewhere(changes)
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	titles, err := c.titlesElsewhere(ctx, districts, units)
	if err != nil {
		return doc, err
	}
	doc, err = d.RegisterHistory(changes, runs, titles)
	return doc, tenant.Wrap(err)
}

// Calendar returns the calendar in force in the client's district or, if version is not empty,
// the one that journals name by it, if a district of the client has recorded it. It is shared,
// and safe for concurrent use.
func (c *Client) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	ctx, q, err := c.beginRegisterQuery(ctx)
	if err != nil {
		return nil, err
	}
	if version == "" {
		name, err := q.DistrictFor(ctx, OpDistrictShow)
		if err != nil {
			return nil, err
		}
		state, err := q.registry.Register(ctx, name)
		if err != nil {
			return nil, err
		}
		return state.LatestCalendar(), nil
	}
	districts, err := q.DistrictsFor(ctx, OpDistrictShow)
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
	return nil, errs.New(ErrNotFound, "không địa phương nào từng dùng lịch «"+version+"»", "no district has ever used calendar «"+version+"»").About(NounCalendar)
}

// Officers says who serves in districts, by the district's id. It is for code that signs people
// in, which has no [Identity] yet.
type Officers map[string]Roster

// Roster is who serves in one district. Its values are shared and must not be changed.
type Roster struct {
	// Title is the district's title, or its id if it has none.
	Title i18n.Text
	// Organisation has the units and posts of today.
	Organisation *organisation.View
	// People are the names and logins, by officer. Those who have left keep theirs.
	People map[string]organisation.Person
	// Timeline has the units and posts at any time.
	Timeline *organisation.Timeline
	// Epoch is the id of the district's latest epoch, or "". A credential from another epoch may have been revoked in
	// the hours that were lost; see BeginEpoch of package backup.
	Epoch string
	// Zone is the district's local time.
	Zone calendar.Zone
}

// HasServedSince reports whether an officer has had a post without a break from the time since until now. Nobody
// serves in the zero Roster.
func (r Roster) HasServedSince(officer string, since time.Time) bool {
	return r.Timeline != nil && r.Timeline.HasServedSince(officer, since)
}

// Officers returns the roster of a district, or of all districts that answer for "". An unknown district has none.
// For "" it reads every register; [Engine.DistrictTitles] is cheaper.
func (e *Engine) Officers(ctx context.Context, district string) (all Officers, err error) {
	districts := []string{district}
	if district == "" {
		lineages, err := e.registry.AnsweringLineages(ctx)
		if err != nil {
			return nil, err
		}
		districts = tenant.DistrictsOf(lineages)
	}
	all = Officers{}
	for _, name := range districts {
		state, err := e.registry.Register(ctx, name)
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		names, err := e.registry.DisplayNames(ctx, name)
		if err != nil {
			return nil, err
		}
		e.node.Districts.PinEpoch(ctx, state)
		all[name] = Roster{Title: names.District, Organisation: state.Timeline.Latest(), People: names.Officers, Timeline: state.Timeline, Epoch: state.Epoch().ID, Zone: state.Zone()}
	}
	return all, nil
}

// openCases, describeHistory and findOfficer answer the questions that package tenant has for the core while it loads
// a district; see [tenant.Above].

func (e *Engine) openCases(ctx context.Context, district, procedure string, at, openedBefore time.Time) (view.Cases, error) {
	return e.Operator().Within(district).At(at).Cases(ctx, Query{Procedure: procedure, Open: true, Own: true, Opened: Span{Until: openedBefore}})
}

func (e *Engine) describeHistory(ctx context.Context, d *describe.District, changes []register.Change, runs []*procedure.Machine) (view.RegisterHistory, error) {
	ctx, q, _ := e.Operator().In(d.Lang).begin(ctx) // the operator is never refused
	return q.History(ctx, d, changes, runs)
}

func (e *Engine) findOfficer(ctx context.Context, district, typed string) (string, error) {
	return e.Operator().Within(district).Resolve(ctx, NounOfficer, Scope{}, typed)
}

// DistrictTitles returns the titles of all districts that answer, by id, for a sign-in page. It omits districts that
// another continues. It reads no register, so it is fast however many districts there are. A district that another
// engine has loaded appears within ten seconds. The result is shared and must not be changed.
func (e *Engine) DistrictTitles(ctx context.Context) (map[string]i18n.Text, error) {
	return e.registry.Titles(ctx)
}

// Zone returns the local time of a district, in which people read and type times. For "" it
// returns that of the first district by id, which serves for what concerns them all, or UTC if
// the store has none. An unknown district is an ErrNotFound.
func (e *Engine) Zone(ctx context.Context, district string) (calendar.Zone, error) {
	zone, err := e.node.Zone(ctx, district)
	if err != nil {
		return zone, tenant.NotFound(err, errs.NoDistrict(district))
	}
	return zone, nil
}

// districtsInScope returns one district for each lineage in [call.Scope].
func (c *call) districtsInScope(ctx context.Context) ([]string, error) {
	all, err := c.logsInScope(ctx, c.Engine, "")
	if err != nil {
		return nil, err
	}
	return c.registry.LineagesAmong(ctx, all)
}

// OneDistrict returns the district of a call that needs exactly one: the client's, or else the
// caller's own, or else the only one of the store.
func (c *call) OneDistrict(ctx context.Context) (string, error) {
	if district := cmp.Or(c.client.district, c.client.who.District); district != "" {
		return district, nil
	}
	all, err := c.registry.Lineages(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", errs.New(ErrNotFound, "chưa nạp địa phương nào", "no district is loaded").About(NounDistrict)
	}
	var titles []i18n.Text
	for _, name := range all[:min(len(all), match.MaxSuggestions)] {
		title := c.registry.DistrictTitle(ctx, name)
		if title.VI != name {
			title = i18n.Textf("%s: %v", "%s: %v", name, title)
		}
		titles = append(titles, title)
	}
	if len(all) > match.MaxSuggestions {
		titles = append(titles, i18n.Verbatim("…"))
	}
	return "", &Error{
		Kind: ErrInvalid, Message: i18n.Textf("có nhiều địa phương (%v)", "there are several districts (%v)", i18n.Join(titles, ", ")),
		Hint: i18n.T("nêu địa phương", "name the district"), Noun: NounDistrict,
	}
}
