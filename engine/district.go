package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
)

// District is a district as its register says it now.
type District struct {
	Name string
	// Continues are the districts whose cases are this one's, ContinuedBy is the
	// district whose cases this one's are; "" for none.
	Continues   []string
	ContinuedBy string
	// Names are what it and its people are called.
	Names *Names
	// Position and At are those of the register's last record.
	Position int64
	At       time.Time
	// Calendar counts its working time.
	Calendar *calendar.Calendar
	// Units are its offices with their officers, sorted by id; Former are those that
	// are no more, here or in a district that this one continues.
	Units  []organisation.Unit
	Former []organisation.Unit
	// Leave is recorded leave, past and to come, by officer and first date.
	Leave []organisation.Leave
	// Planned are the dates for which files are kept.
	Planned []calendar.Date
	// Runs are the procedures it runs, sorted by name.
	Runs []DistrictProcedure
}

// DistrictProcedure is a procedure that a district runs, in the version that new cases
// get.
type DistrictProcedure struct {
	Procedure string
	Version   int
	Identity  string
	Title     i18n.Text
	// Unverified are what no jurist has confirmed.
	Unverified []string
	Roles      []RoleBinding
	// Within are the district's shorter allowances.
	Within []TightenedLimit
	// DependencyCycles are papers that it wants of procedures which want its own result
	// first: a defect of the catalogue, not of an office.
	DependencyCycles []procedure.DependencyCycle
}

// TightenedLimit is an allowance of a procedure that a district made shorter: of the time limit, or
// of the step, of that title.
type TightenedLimit struct {
	organisation.Tightening
	Title i18n.Text
}

// RoleBinding says which units a role is bound to, the default desk first.
type RoleBinding struct {
	Role  string
	Title i18n.Text
	Units []string
}

// Districts lists the names of the districts, sorted, without those that another
// one continues.
func (e *Engine) Districts(ctx context.Context) ([]string, error) {
	all, err := e.Logs(ctx, "")
	return slices.DeleteFunc(all, func(name string) bool {
		state, look := e.node.Districts.Get(ctx, name)
		if look != nil && !errors.Is(look, node.ErrNoDistrict) {
			err = errors.Join(err, wrap(look))
		}
		return look == nil && state.Timeline.Latest().ContinuedBy() != ""
	}), err
}

// District tells who is bound to what in a district now.
func (e *Engine) District(ctx context.Context, name string) (District, error) {
	state, err := e.register(ctx, name)
	if err != nil {
		return District{}, err
	}
	now := state.Timeline.Latest()
	d := District{
		Name: name, Continues: now.Continues(), ContinuedBy: now.ContinuedBy(), Position: state.Position, At: state.At,
		Calendar: state.LatestCalendar(), Leave: now.Leave(),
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
	for _, p := range now.Procedures() {
		m, err := e.node.Machines.Find(ctx, p, now.Version(p))
		if err != nil {
			return d, wrap(err)
		}
		r := DistrictProcedure{Procedure: p, Version: m.Version, Identity: m.Identity, Title: m.Title, Unverified: m.Legal.Unverified}
		for _, role := range m.Roles {
			r.Roles = append(r.Roles, RoleBinding{Role: role.Name, Title: role.Title, Units: now.BoundUnits(p, role.Name)})
		}
		r.Within = tightenedLimits(now, m.Machine)
		if r.DependencyCycles, err = e.findCycles(ctx, now, m.Machine); err != nil {
			return d, err
		}
		d.Runs = append(d.Runs, r)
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

// RegisterChanges lists what was ever recorded in a district's register, first to last,
// each beside what stood there before.
func (e *Engine) RegisterChanges(ctx context.Context, district string) ([]register.Change, error) {
	records, err := e.node.Districts.Records(ctx, district, 0)
	if err == nil && len(records) == 0 {
		err = store.ErrNotFound
	}
	return register.Changes(records), notFound(err, noDistrict(district))
}

// tightenedLimits lists the allowances of a procedure that a district tightened: those
// of clocks, then of states, by name.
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

// Organisation returns who is bound to what in a district now, for whoever decides by
// posts; [Engine.District] tells the same to people.
func (e *Engine) Organisation(ctx context.Context, district string) (*organisation.View, error) {
	state, err := e.register(ctx, district)
	if err != nil {
		return nil, err
	}
	return state.Timeline.Latest(), nil
}

// Notes returns what lies beside the registers of districts, for packages that keep
// something of their own there under kinds of their own. Errors are of this package.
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

// WithRegisterCache returns a context for one question to the engine, asked in many calls: they
// read the register of a district once a second, not each anew.
func WithRegisterCache(ctx context.Context) context.Context { return node.WithRegisterCache(ctx) }
