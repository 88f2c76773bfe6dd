package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// District describes a district as its register has it now.
type District struct {
	Name string
	// Continues are the districts whose cases this one has taken over. ContinuedBy is the
	// district that has taken over this one's, or "".
	Continues   []string
	ContinuedBy string
	// Names are the display names of the district and its officers.
	Names *Names
	// Position and At belong to the register's last record.
	Position int64
	At       time.Time
	// Calendar counts its working time.
	Calendar *calendar.Calendar
	// Units and Former are Units.Current and Units.Former.
	Units  []organisation.Unit
	Former []organisation.Unit
	// Leave is all recorded leave, past and future, sorted by officer and first date.
	Leave []organisation.Leave
	// Planned are the dates of its planned files; see [Engine.Plan].
	Planned []calendar.Date
	// Runs are the procedures it runs, sorted by name.
	Runs []DistrictProcedure
}

// DistrictProcedure is a procedure that a district runs, in the version that new cases get.
type DistrictProcedure struct {
	Procedure string
	Version   int
	Identity  string
	Title     i18n.Text
	// Unverified lists the provisions that no jurist has confirmed.
	Unverified []string
	Roles      []RoleBinding
	// Within are the limits that the district has tightened.
	Within []TightenedLimit
	// DependencyCycles are the documents that it needs from procedures that need its own
	// result first. They are defects of the catalogue, not of an office.
	DependencyCycles []procedure.DependencyCycle
}

// TightenedLimit is a limit that a district has shortened, with the title of its clock or state.
type TightenedLimit struct {
	organisation.Tightening
	Title i18n.Text
}

// RoleBinding lists the units that a role is bound to, the default one first.
type RoleBinding struct {
	Role  string
	Title i18n.Text
	Units []string
}

// Districts returns the sorted names of the districts that no other district continues.
func (e *Engine) Districts(ctx context.Context) ([]string, error) {
	all, err := e.Logs(ctx, "")
	return slices.DeleteFunc(all, func(name string) bool {
		state, readErr := e.node.Districts.Get(ctx, name)
		if readErr != nil && !errors.Is(readErr, node.ErrNoDistrict) {
			err = errors.Join(err, wrap(readErr))
		}
		return readErr == nil && state.Timeline.Latest().ContinuedBy() != ""
	}), err
}

// District describes a district for people: its units, officers, leave and procedures.
func (e *Engine) District(ctx context.Context, name string) (District, error) {
	state, err := e.register(ctx, name)
	if err != nil {
		return District{}, err
	}
	org := state.Timeline.Latest()
	d := District{
		Name: name, Continues: org.Continues(), ContinuedBy: org.ContinuedBy(), Position: state.Position, At: state.At,
		Calendar: state.LatestCalendar(), Leave: org.Leave(),
	}
	units, err := e.Units(ctx, name)
	if err != nil {
		return d, err
	}
	d.Units, d.Former = units.Current, units.Former
	if d.Names, err = e.Names(ctx, name); err != nil {
		return d, err
	}
	if d.Planned, err = e.PlannedDates(ctx, name); err != nil {
		return d, err
	}
	for _, p := range org.Procedures() {
		m, err := e.node.Machines.Find(ctx, p, org.Version(p))
		if err != nil {
			return d, wrap(err)
		}
		run := DistrictProcedure{Procedure: p, Version: m.Version, Identity: m.Identity, Title: m.Title, Unverified: m.Legal.Unverified}
		for _, role := range m.Roles {
			run.Roles = append(run.Roles, RoleBinding{Role: role.Name, Title: role.Title, Units: org.BoundUnits(p, role.Name)})
		}
		run.Within = tightenedLimits(org, m.Machine)
		if run.DependencyCycles, err = e.findCycles(ctx, org, m.Machine); err != nil {
			return d, err
		}
		d.Runs = append(d.Runs, run)
	}
	return d, nil
}

// Units are the offices of a district.
type Units struct {
	// Current are the units that exist now, with their officers, sorted by id.
	Current []organisation.Unit
	// Former are the units that no longer exist, also those of the districts that this one
	// continues.
	Former []organisation.Unit

	timeline *organisation.Timeline
}

// TitleAt returns the title that a unit had at an instant, because older entries and slips
// keep the old name of a renamed unit. It is zero if the district had no such unit then.
func (u Units) TitleAt(unit string, at time.Time) i18n.Text {
	if found := u.timeline.At(at).Unit(unit); found != nil {
		return found.Title
	}
	return i18n.Text{}
}

// Units returns the offices of a district. It is much cheaper than [Engine.District].
func (e *Engine) Units(ctx context.Context, district string) (Units, error) {
	state, err := e.register(ctx, district)
	if err != nil {
		return Units{}, err
	}
	org := state.Timeline.Latest()
	u := Units{Current: org.Units(), Former: state.Timeline.FormerUnits(), timeline: state.Timeline}
	for _, log := range org.Continues() {
		continued, err := e.register(ctx, log)
		if err != nil {
			return Units{}, err
		}
		u.Former = append(u.Former, continued.Timeline.FormerUnits()...)
	}
	return u, nil
}

// register returns the current register of a district for a query.
func (e *Engine) register(ctx context.Context, district string) (*register.State, error) {
	state, err := e.node.Districts.Recent(ctx, district)
	if err != nil {
		return nil, notFound(err, noDistrict(district))
	}
	return state, nil
}

// RegisterChanges returns every change in a district's register in order, each with the
// value that it replaced.
func (e *Engine) RegisterChanges(ctx context.Context, district string) ([]register.Change, error) {
	records, err := e.node.Districts.Records(ctx, district, 0)
	if err == nil && len(records) == 0 {
		err = store.ErrNotFound
	}
	return register.Changes(records), notFound(err, noDistrict(district))
}

// tightenedLimits returns the limits of a procedure that a district has tightened: those
// of clocks, then those of states, each sorted by name.
func tightenedLimits(v *organisation.View, m *procedure.Machine) []TightenedLimit {
	var list []TightenedLimit
	add := func(name string, title i18n.Text) {
		if items := v.Tightened(m.Name, name); items != nil {
			list = append(list, TightenedLimit{organisation.Tightening{Name: name, Items: items}, title})
		}
	}
	for _, c := range m.Clocks {
		add(c.Name, c.Title)
	}
	for _, s := range m.States {
		add(s.Name, s.Title)
	}
	return list
}

// Organisation returns a district's current organisation, for code that decides by posts
// and roles. [Engine.District] describes the same for people.
func (e *Engine) Organisation(ctx context.Context, district string) (*organisation.View, error) {
	state, err := e.register(ctx, district)
	if err != nil {
		return nil, err
	}
	return state.Timeline.Latest(), nil
}

// HasServedSince reports whether an officer has had a post in a district without a break from
// an instant until now. Nobody serves in an unknown district.
func (e *Engine) HasServedSince(ctx context.Context, district, officer string, since time.Time) (bool, error) {
	state, err := e.register(ctx, district)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil && state.Timeline.HasServedSince(officer, since), err
}

// Notes gives other packages access to the notes of districts, for their own data under
// their own kinds. Its methods return errors of this package.
func (e *Engine) Notes() store.Notes { return notes{e.store} }

type notes struct{ store store.Notes }

func (n notes) PutNotes(ctx context.Context, district string, all []store.Note) error {
	return wrap(n.store.PutNotes(ctx, district, all))
}

func (n notes) Note(ctx context.Context, kind, district, name string) ([]byte, error) {
	value, err := n.store.Note(ctx, kind, district, name)
	return value, wrap(err)
}

func (n notes) Notes(ctx context.Context, kind, district string) ([]store.Note, error) {
	all, err := n.store.Notes(ctx, kind, district)
	return all, wrap(err)
}

// WithRegisterCache returns a context for a request that calls the engine many times.
// These calls read each district's register at most once a second.
func WithRegisterCache(ctx context.Context) context.Context { return node.WithRegisterCache(ctx) }

// Logs returns the districts whose logs hold the cases of a ward: the district itself,
// then those that it continues. For "" it returns all districts. A case never changes its
// log, because its opening names the district. As of an instant before a district existed,
// its logs are those of the districts that it has continued since.
func (e *Engine) Logs(ctx context.Context, district string) ([]string, error) {
	if district == "" {
		all, err := e.node.Districts.All(ctx, e.store)
		names := make([]string, len(all))
		for i := range all {
			names[i] = all[i].Name
		}
		return e.existingDistricts(ctx, names), wrap(err)
	}
	state, err := e.node.Districts.Recent(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		if e.present != nil {
			continued, err := e.present.Logs(ctx, district)
			if continued = e.existingDistricts(ctx, continued); err != nil || len(continued) > 0 {
				return continued, err
			}
		}
		return []string{district}, nil
	}
	if err != nil {
		return nil, wrap(err)
	}
	return append([]string{district}, state.Timeline.Latest().Continues()...), nil
}

// existingDistricts removes the districts that did not exist yet at the engine's instant.
func (e *Engine) existingDistricts(ctx context.Context, districts []string) []string {
	if e.present == nil {
		return districts
	}
	return slices.DeleteFunc(districts, func(name string) bool {
		_, err := e.node.Districts.Get(ctx, name)
		return errors.Is(err, node.ErrNoDistrict)
	})
}

// isContinued reports whether another district has taken over a district's cases.
func (e *Engine) isContinued(ctx context.Context, district string) bool {
	state, err := e.node.Districts.Get(ctx, district)
	return err == nil && state.Timeline.Latest().ContinuedBy() != ""
}

// wardLogs returns the logs of the ward that a district is part of now.
func (e *Engine) wardLogs(ctx context.Context, district string) ([]string, error) {
	state, err := e.node.Districts.Recent(ctx, district)
	if err == nil && state.Timeline.Latest().ContinuedBy() != "" {
		district = state.Timeline.Latest().ContinuedBy()
	}
	return e.Logs(ctx, district)
}

// locate parses the id of a case, and finds the district whose log holds it.
func (e *Engine) locate(ctx context.Context, district, id string) (k store.Key, err error) {
	if k.Case, err = parseCaseID(id); err == nil {
		k.District, err = e.home(ctx, district, k.Case)
	}
	return k, err
}

// home returns the district of the ward whose log holds a case. If none does, it returns district.
func (e *Engine) home(ctx context.Context, district string, id uuid.UUID) (string, error) {
	state, err := e.node.Districts.Get(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		return district, nil
	}
	if err != nil {
		return "", wrap(err)
	}
	continued := state.Timeline.Latest().Continues()
	if len(continued) == 0 {
		return district, nil
	}
	keys := []store.Key{{District: district, Case: id}}
	for _, name := range continued {
		keys = append(keys, store.Key{District: name, Case: id})
	}
	rows, err := e.store.Rows(ctx, keys)
	if err != nil {
		return "", wrap(err)
	}
	if i := slices.IndexFunc(rows, func(r store.Row) bool { return r.Seq > 0 }); i >= 0 {
		return keys[i].District, nil
	}
	return district, nil
}

func parseCaseID(text string) (uuid.UUID, error) {
	id, err := uuid.Parse(text)
	if err != nil {
		return id, newError(ErrNotFound, "«"+text+"» không phải mã hồ sơ", "«"+text+"» is not a case id").
			withHint("xem case list", "see case list")
	}
	return id, nil
}

// locateOwn is locate for a case that is to be changed or read with its journal. It
// refuses a watched dossier, which only its official system can change.
func (e *Engine) locateOwn(ctx context.Context, district, id string) (store.Key, error) {
	if _, err := parseCaseID(id); err == nil {
		return e.locate(ctx, district, id)
	}
	c, err := e.watchedCase(ctx, district, id)
	if err != nil {
		return store.Key{}, err
	}
	system := c.Watched.System
	return store.Key{}, &RefusedError{District: district, Case: c.ID, Refusal: &casefile.Refusal{
		Code: casefile.CodeWatched, Names: []string{system},
		Reason: bilingual("hồ sơ này thuộc hệ thống chính thức "+system+", ở đây chỉ theo dõi; hãy xử lý trên hệ thống đó",
			"this dossier belongs to the official system "+system+" and is only watched here; process it in that system"),
	}}
}
