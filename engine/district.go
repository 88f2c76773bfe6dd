package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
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
	Runs []Running
}

// Running is a procedure that a district runs, in the version that new cases
// get.
type Running struct {
	Procedure string
	Version   int
	Identity  string
	Title     i18n.Text
	// Unverified are what no jurist has confirmed.
	Unverified []string
	Roles      []Bound
	// Within are the district's shorter allowances.
	Within []Shorter
	// Circles are papers that it wants of procedures which want its own result
	// first: a defect of the catalogue, not of an office.
	Circles []procedure.DependencyCycle
}

// Shorter is an allowance of a procedure that a district made shorter: of the time limit, or
// of the step, of that title.
type Shorter struct {
	organisation.Tightening
	Title i18n.Text
}

// Bound says which units a role is bound to, the default desk first.
type Bound struct {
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
	state, err := e.node.Districts.Lately(ctx, name)
	if err != nil {
		return District{}, notFound(err, noDistrict(name))
	}
	now := state.Timeline.Latest()
	d := District{
		Name: name, Continues: now.Continues(), ContinuedBy: now.ContinuedBy(), Position: state.Position, At: state.At,
		Calendar: state.LatestCalendar(), Leave: now.Leave(),
	}
	if d.Units, d.Former, err = e.Units(ctx, name); err != nil {
		return d, err
	}
	if d.Names, err = e.Names(ctx, name); err != nil {
		return d, err
	}
	if d.Planned, err = e.Planned(ctx, name); err != nil {
		return d, err
	}
	for _, p := range now.Procedures() {
		m, err := e.node.Machines.Find(ctx, p, now.Version(p))
		if err != nil {
			return d, wrap(err)
		}
		r := Running{Procedure: p, Version: m.Version, Identity: m.Identity, Title: m.Title, Unverified: m.Legal.Unverified}
		for _, role := range m.Roles {
			r.Roles = append(r.Roles, Bound{Role: role.Name, Title: role.Title, Units: now.Bound(p, role.Name)})
		}
		r.Within = shorter(now, m.Machine)
		if r.Circles, err = e.circles(ctx, now, m.Machine); err != nil {
			return d, err
		}
		d.Runs = append(d.Runs, r)
	}
	return d, nil
}

// Units returns the offices of a district, and those that are no more, here or in a district
// that it continues.
func (e *Engine) Units(ctx context.Context, district string) (now, former []organisation.Unit, err error) {
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return nil, nil, err
	}
	for i, log := range logs {
		state, err := e.node.Districts.Lately(ctx, log)
		if err != nil {
			return nil, nil, notFound(err, noDistrict(log))
		}
		if former = append(former, state.Timeline.Former()...); i == 0 {
			now = state.Timeline.Latest().Units()
		}
	}
	return now, former, nil
}

// UnitTitles returns how the units of a district were called at an instant: after a new
// name, older papers and entries still bear the old one. "" for a unit of that time that
// is not known.
func (e *Engine) UnitTitles(ctx context.Context, district string) (func(unit string, at time.Time) i18n.Text, error) {
	state, err := e.node.Districts.Lately(ctx, district)
	if err != nil {
		return nil, notFound(err, noDistrict(district))
	}
	return func(unit string, at time.Time) i18n.Text {
		if u := state.Timeline.At(at).Unit(unit); u != nil {
			return u.Title
		}
		return i18n.Text{}
	}, nil
}

// Changes lists what was ever recorded in a district's register, first to last,
// each beside what stood there before.
func (e *Engine) Changes(ctx context.Context, district string) ([]register.Change, error) {
	records, err := e.node.Districts.Records(ctx, district, 0)
	if err == nil && len(records) == 0 {
		err = store.ErrNotFound
	}
	return register.Changes(records), notFound(err, noDistrict(district))
}

// shorter lists the allowances of a procedure that a district tightened: those
// of clocks, then of states, by name.
func shorter(v *organisation.View, m *procedure.Machine) []Shorter {
	var list []Shorter
	add := func(name string, title i18n.Text) {
		if items := v.Tightened(m.Name, name); items != nil {
			list = append(list, Shorter{organisation.Tightening{Name: name, Items: items}, title})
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

// Words are the titles that a procedure gives its names.
type Words struct {
	Title                  i18n.Text
	States, Events, Clocks map[string]i18n.Text
	Roles, Documents, Data map[string]i18n.Text
	Choices                map[string]map[string]i18n.Text // by field, of the members of an enumeration
	// Parts are the words of the procedures by which its child cases run, by name.
	Parts map[string]Words
}

// Words returns the titles of the procedure of an identity, in the wording
// published last.
func (e *Engine) Words(ctx context.Context, identity string) (Words, error) {
	m, err := e.node.Machines.Get(ctx, identity)
	if err != nil {
		return Words{}, wrap(err)
	}
	w := wordsOf(m)
	for _, s := range m.States {
		for _, child := range s.Opens {
			if part, _, err := e.Procedure(ctx, child.Procedure, 0); err == nil { // else it was never published
				w.Parts[child.Procedure] = wordsOf(part)
			}
		}
	}
	return w, nil
}

func wordsOf(m *procedure.Machine) Words {
	w := Words{
		Title:  m.Title,
		States: map[string]i18n.Text{}, Events: named(m.Events), Clocks: map[string]i18n.Text{},
		Roles: named(m.Roles), Documents: map[string]i18n.Text{}, Data: map[string]i18n.Text{}, Parts: map[string]Words{}, Choices: map[string]map[string]i18n.Text{},
	}
	w.Events[procedure.OpenEvent] = m.Open.Title
	for _, event := range sorted(casefile.Builtins) {
		w.Events[event] = casefile.Builtins[event]
	}
	for _, s := range m.States {
		w.States[s.Name] = s.Title
	}
	for _, c := range m.Clocks {
		w.Clocks[c.Name] = c.Title
	}
	for _, d := range m.Documents {
		w.Documents[d.Name] = d.Title
	}
	for _, f := range slices.Concat(procedure.Contact, m.Fields) {
		w.Data[f.Name], w.Choices[f.Name] = f.Title, f.Titles
	}
	return w
}

func named(list []procedure.Named) map[string]i18n.Text {
	out := map[string]i18n.Text{}
	for _, n := range list {
		out[n.Name] = n.Title
	}
	return out
}

// Names are what a district and its people are called. They lie beside the register,
// whose hashed records bear ids, so that they can be erased. Who has left keeps their
// name until then: old cases still speak of them.
type Names struct {
	// District is the title of the district, its id if it has none.
	District i18n.Text
	// Officers are those with a name or a login, by id.
	Officers map[string]organisation.Person

	read time.Time
}

// Officer is the name of an officer, or their id where they have none.
func (n *Names) Officer(id string) string {
	if name := n.Officers[id].Name; name != "" {
		return name
	}
	return id
}

// namesLast is for how long names that were read are good; what another engine
// changed or erased is seen by then.
const namesLast = 10 * time.Second

// Names returns what a district and its people are called.
func (e *Engine) Names(ctx context.Context, district string) (*Names, error) {
	now := e.config.Now()
	if known, ok := e.names.Load(district); ok {
		if n := known.(*Names); now.Sub(n.read) < namesLast {
			return n, nil
		}
	}
	notes, err := e.store.Notes(ctx, node.NameKind, district)
	if err != nil {
		return nil, wrap(err)
	}
	n := &Names{District: say(district, district), Officers: map[string]organisation.Person{}, read: now}
	for _, note := range notes {
		var p organisation.Person
		if note.Name == "" {
			err = json.Unmarshal(note.Value, &n.District)
		} else if err = json.Unmarshal(note.Value, &p); err == nil {
			n.Officers[note.Name] = p
		}
		if err != nil {
			return nil, wrap(note.Unreadable(err))
		}
	}
	e.names.Store(district, n)
	return n, nil
}

// place is what a district is called in a sentence; where its name cannot be read its id
// will do.
func (e *Engine) place(ctx context.Context, district string) i18n.Text {
	if n, err := e.Names(ctx, district); err == nil {
		return n.District
	}
	return say(district, district)
}

// call has a refusal call people and districts by their names.
func (e *Engine) call(ctx context.Context, district string, r *casefile.Refusal) {
	if n, err := e.Names(ctx, district); err == nil { // else ids will do
		r.Call(n.Officer)
	}
	if r.Code == casefile.CodeContinued {
		r.Reason = casefile.Continued(e.place(ctx, district), e.place(ctx, r.Names[0]))
	}
}

// Forget erases the name and login of an officer, also in the districts that theirs
// continues. Their id stays in the journals. It is an ErrNotFound if no name is kept.
func (e *Engine) Forget(ctx context.Context, district, officer string) error {
	if district == "" { // an id is one person in one ward only
		return &Error{Kind: ErrNotFound, Says: noDistrict(district)}
	}
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return err
	}
	erased := false
	for _, log := range logs {
		e.names.Delete(log)
		n, err := e.Names(ctx, log)
		if err != nil {
			return err
		}
		if _, there := n.Officers[officer]; !there {
			continue
		}
		if err := e.putNames(ctx, log, []store.Note{{Kind: node.NameKind, Name: officer}}); err != nil {
			return err
		}
		erased = true
	}
	if !erased {
		return &Error{Kind: ErrNotFound, Says: i18n.Textf("«%s» không có tên được lưu ở %v", "no name of «%s» is kept in %v", officer, e.place(ctx, district))}
	}
	return nil
}

// callNames keeps the names that a file gives, and erases those that it no longer
// gives to people who are in it; also beside the districts that this one continues,
// whose cases are decided by the same people.
func (e *Engine) callNames(ctx context.Context, f *organisation.File) error {
	for _, district := range append([]string{f.District}, f.Continues...) {
		if err := e.callNamesIn(ctx, district, f); err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) callNamesIn(ctx context.Context, district string, f *organisation.File) error {
	kept, err := e.store.Notes(ctx, node.NameKind, district)
	if err != nil {
		return wrap(err)
	}
	old := map[string][]byte{}
	for _, n := range kept {
		old[n.Name] = n.Value
	}
	var changed []store.Note
	call := func(id string, none bool, v any) error {
		var value []byte
		if !none {
			if value, err = json.Marshal(v); err != nil {
				return err
			}
		}
		if !bytes.Equal(old[id], value) {
			changed = append(changed, store.Note{Kind: node.NameKind, Name: id, Value: value})
		}
		return nil
	}
	if district == f.District { // one that is no more keeps its title
		if err := call("", f.Title.IsZero(), f.Title); err != nil {
			return err
		}
	}
	for id, p := range f.People() {
		if err := call(id, p == organisation.Person{}, p); err != nil {
			return err
		}
	}
	return e.putNames(ctx, district, changed)
}

func (e *Engine) putNames(ctx context.Context, district string, notes []store.Note) error {
	if len(notes) == 0 {
		return nil
	}
	defer e.names.Delete(district)
	return wrap(e.store.PutNotes(ctx, district, notes))
}

// Organisation returns who is bound to what in a district now, for whoever decides by
// posts; [Engine.District] tells the same to people.
func (e *Engine) Organisation(ctx context.Context, district string) (*organisation.View, error) {
	state, err := e.node.Districts.Lately(ctx, district)
	if err != nil {
		return nil, notFound(err, noDistrict(district))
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
