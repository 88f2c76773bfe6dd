package engine

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
)

// Trial returns an engine in which a district runs a draft of a procedure, so that cases
// of it can be tried before it binds anybody. The engine works in a store of the caller's,
// which must be empty and have a virtual clock: that stands at the last change of the
// district, until somebody advances it. Nothing is written to the store of e.
//
// People, posts and calendar are the district's. A role in which nobody there can act is
// played by a unit that bears its title, with two people, so that one can check what the
// other did. The limits are those of the draft: shorter ones of the district belong to the
// version it runs. Who serves in other districts, of which its cases may order something, is
// not shown: two people play each of their units. The same commands at the same instants
// give the same ids and numbers.
//
// A faulty draft is an ErrInvalid that carries all faults.
func (e *Engine) Trial(ctx context.Context, in store.Store, district string, draft File) (*Engine, error) {
	config := e.config
	config.Store, config.Papers, config.Random = in, nil, rand.NewChaCha8([32]byte{})
	t, err := Open(ctx, config)
	if err != nil {
		return nil, err
	}
	name, _ := e.node.Machines.Declares(draft)
	others, err := e.copyTrialData(ctx, in, district, name)
	if err != nil {
		return nil, wrap(err)
	}
	for _, other := range others {
		if err := t.staffWithPlayers(ctx, other); err != nil {
			return nil, err
		}
	}
	t.node.Machines.CopyFrom(e.node.Machines)
	published, err := t.Publish(ctx, nil, draft)
	if err != nil {
		return nil, err
	}
	m, _, err := t.Procedure(ctx, name, published[0].Version)
	if err != nil {
		return nil, err
	}
	return t, t.putInForce(ctx, district, m)
}

// copyTrialData gives a store what cases of a district stand on: registers, names, and the
// procedures that are published, but for one. It returns the other districts that are there.
func (e *Engine) copyTrialData(ctx context.Context, in store.Store, district, but string) (others []string, err error) {
	published, err := e.store.ListDefinitions(ctx, 0)
	if err != nil {
		return nil, err
	}
	published = slices.DeleteFunc(published, func(d store.Definition) bool { return d.Procedure == but })
	if err := in.PutDefinitions(ctx, published); err != nil {
		return nil, err
	}
	state, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return nil, err
	}
	for _, name := range append(boundDistricts(state.Timeline.Facts()), district) {
		var records []store.RegisterRecord
		for r, err := range e.store.Register(ctx, name, 0) {
			if err != nil {
				return nil, err
			}
			records = append(records, r)
		}
		if len(records) == 0 {
			continue // a district that has yet to be loaded
		}
		names, err := e.store.Notes(ctx, node.NameKind, name)
		if err != nil {
			return nil, err
		}
		if name != district {
			others = append(others, name)
			names = slices.DeleteFunc(names, func(n store.Note) bool { return n.Name != "" }) // its title stays
		}
		if err := errors.Join(in.Append(ctx, name, 0, records), in.PutNotes(ctx, name, names)); err != nil {
			return nil, err
		}
	}
	return others, nil
}

// boundDistricts are the other districts whose units a district binds to roles: its cases may order
// something of them.
func boundDistricts(facts []organisation.Fact) (districts []string) {
	for _, f := range facts {
		if f.Kind != organisation.BindingFact {
			continue
		}
		units, _ := organisation.ParseBody[[]string](f.Body) // it was read when it was recorded
		for _, unit := range units {
			if name, _, elsewhere := strings.Cut(unit, ":"); elsewhere && !slices.Contains(districts, name) {
				districts = append(districts, name)
			}
		}
	}
	return districts
}

// players are two people who play a unit in some roles.
func players(unit string, title i18n.Text, roles []string) (list []organisation.Officer) {
	for _, n := range []string{"1", "2"} {
		list = append(list, organisation.Officer{ID: "trial-" + unit + "-" + n, Roles: roles, Person: organisation.Person{Name: title.VI + " " + n}})
	}
	return list
}

// staffWithPlayers puts players in the place of all who serve in a district.
func (e *Engine) staffWithPlayers(ctx context.Context, district string) error {
	org, err := e.Organisation(ctx, district)
	if err != nil {
		return err
	}
	var f organisation.File
	for _, u := range org.Units() {
		var roles []string
		for _, o := range u.Officers {
			roles = append(roles, o.Roles...)
		}
		slices.Sort(roles)
		u.Officers = players(u.ID, u.Title, slices.Compact(roles))
		u.Head = u.Officers[0].ID
		f.Units = append(f.Units, u)
	}
	return e.amend(ctx, district, &f)
}

// putInForce puts a procedure in force in a district, with somebody in each of its roles.
func (e *Engine) putInForce(ctx context.Context, district string, m *procedure.Machine) error {
	org, err := e.Organisation(ctx, district)
	if err != nil {
		return err
	}
	f := organisation.File{Procedures: []organisation.Procedure{{Name: m.Name, Version: m.Version}}}
	for _, r := range m.Roles {
		if !isStaffed(org, m.Name, r.Name) {
			u := organisation.Unit{ID: "trial-" + r.Name, Title: r.Title, Officers: players(r.Name, r.Title, []string{r.Name})}
			f.Units = append(f.Units, u)
			f.Procedures[0].Roles = append(f.Procedures[0].Roles, organisation.Binding{Role: r.Name, Units: []string{u.ID}})
		}
	}
	var longer []organisation.Fact
	for _, t := range tightenedLimits(org, m) {
		longer = append(longer, organisation.Fact{Kind: organisation.TighteningFact, Key: m.Name + "/" + t.Name})
	}
	return e.amend(ctx, district, &f, longer...)
}

// amend records what a file says beside what stands in a district, and some changes.
func (e *Engine) amend(ctx context.Context, district string, f *organisation.File, changes ...organisation.Fact) error {
	if _, err := e.appendToRegister(ctx, district, func(s *register.State, at time.Time) ([]register.Record, error) {
		stands := s.Timeline.Facts()
		added := slices.DeleteFunc(f.Facts(), func(fact organisation.Fact) bool { return slices.Contains(stands, fact) })
		return s.RecordsForFacts(append(added, changes...), register.CommandLine, at)
	}); err != nil {
		return err
	}
	return e.saveNamesIn(ctx, district, f)
}
