package engine

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/register"
)

// organisations finds what districts have in force.
type organisations struct {
	engine *Engine
	ctx    context.Context
	err    error // of the store
}

func (f *organisations) find(district string) *organisation.View {
	state, err := f.engine.node.Districts.Refresh(f.ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		return nil
	}
	if err != nil {
		f.err = err
		return nil
	}
	return state.Timeline.Latest()
}

// serves reports whether somebody has a role in a district, or heads a unit. An officer
// written as "district:officer" is looked for in that district.
func (f *organisations) serves(district, officer string) bool {
	if of, id, foreign := strings.Cut(officer, ":"); foreign {
		district, officer = of, id
	}
	v := f.find(district)
	return v != nil && v.IsServing(officer)
}

// hasOfficer reports whether a district's file names a person, perhaps without any role.
func (f *organisations) hasOfficer(district, officer string) bool {
	v := f.find(district)
	return v != nil && slices.ContainsFunc(v.Units(), func(u organisation.Unit) bool {
		return u.Head == officer || slices.ContainsFunc(u.Officers, func(o organisation.Officer) bool { return o.ID == officer })
	})
}

// allContinued are all districts that a file's continues, by its own words, by what
// was recorded before, and by what those continued; sorted.
func (f *organisations) allContinued(file *organisation.File) []string {
	var all []string
	todo := slices.Clone(file.Continues)
	if now := f.find(file.District); now != nil {
		todo = append(todo, now.Continues()...)
	}
	for len(todo) > 0 {
		name := todo[0]
		todo = todo[1:]
		if slices.Contains(all, name) || name == file.District {
			continue
		}
		all = append(all, name)
		if v := f.find(name); v != nil {
			todo = append(todo, v.Continues()...)
		}
	}
	slices.Sort(all)
	return all
}

// withNames is find with what the officers of the district are called.
func (f *organisations) withNames(district string) (*organisation.View, map[string]organisation.Person) {
	v := f.find(district)
	if v == nil {
		return nil, nil
	}
	names, err := f.engine.Names(f.ctx, district)
	if err != nil {
		f.err = err
		return v, nil
	}
	return v, names.Officers
}

// olderVersions are the versions of the ward's procedures, now and before, that its file does not
// run. Open cases may have been opened under them, and need their roles.
func (f *organisations) olderVersions(file *organisation.File) (list []*procedure.Machine, err error) {
	runs := map[string]int{} // versions, 0 for what it drops
	for _, log := range append(f.allContinued(file), file.District) {
		if v := f.find(log); v != nil {
			for _, p := range v.Procedures() {
				runs[p] = 0
			}
		}
	}
	if len(runs) == 0 {
		return nil, f.err // it has no cases yet
	}
	for _, p := range file.Procedures {
		runs[p.Name] = p.Version
	}
	all, err := f.engine.node.Machines.All(f.ctx)
	for _, m := range all {
		if version, its := runs[m.Name]; its && version != m.Version {
			list = append(list, m.Machine)
		}
	}
	return list, errors.Join(err, f.err)
}

// strandedCaseWarnings warns of open cases that nobody can go on with now that a file was
// recorded: of a procedure that it drops, or of a version with a role that nobody has
// any more.
func (f *organisations) strandedCaseWarnings(name string, file *organisation.File, older []*procedure.Machine) (source.Faults, error) {
	now := f.find(file.District)
	if now == nil {
		return nil, wrap(f.err)
	}
	var faults source.Faults
	for _, m := range older {
		role := vacantRole(now, m)
		for _, log := range append([]string{file.District}, file.Continues...) {
			if role == "" {
				break
			}
			open, err := f.countOpen(log, m)
			if err != nil {
				return nil, wrap(err)
			}
			if open == 0 {
				continue
			}
			n, version := strconv.Itoa(open), strconv.Itoa(m.Version)
			faults = append(faults, source.Fault{
				File: name, Line: 1, Col: 1, Fault: procedure.Fault{Code: "C04", Path: "procedures", Warning: true},
				Message: bilingual("hồ sơ «"+m.Name+"» đang giải quyết ở «"+log+"»: "+n+"; không ai có vai trò «"+role+"» của phiên bản "+version+"; gắn vai trò này với một đơn vị có người đảm nhiệm đến khi xong",
					"open cases of «"+m.Name+"» in «"+log+"»: "+n+"; nobody has role «"+role+"» of version "+version+"; bind it to a unit where somebody has it until they have ended"),
			})
		}
	}
	return faults, nil
}

// countOpen counts the open cases of a version in the log of a district.
func (f *organisations) countOpen(log string, m *procedure.Machine) (n int, err error) {
	if f.find(log) == nil {
		return 0, f.err
	}
	for c, err := range f.engine.List(f.ctx, Query{District: log, Procedure: m.Name, Open: true, Brief: true}) {
		if err != nil {
			return n, err
		}
		if c.District == log && c.Version == m.Version {
			n++
		}
	}
	return n, nil
}

// currentUnit is a unit of a binding as it is called now: one of a district that another goes on
// with is that one's.
func (f *organisations) currentUnit(unit, district string) string {
	for {
		of, own, foreign := strings.Cut(unit, ":")
		if !foreign {
			return unit
		}
		v := f.find(of)
		if v == nil || v.ContinuedBy() == "" {
			return unit
		}
		if unit = v.CurrentUnit(own); v.ContinuedBy() != district {
			unit = v.ContinuedBy() + ":" + unit
		}
	}
}

// currentUnits are the units of a binding as they are called now.
func (f *organisations) currentUnits(units []string, district string) []string {
	var list []string
	for _, u := range units {
		if u = f.currentUnit(u, district); !slices.Contains(list, u) {
			list = append(list, u)
		}
	}
	return list
}

// updateBindings has the bindings of a file name units of other districts as they are called now.
func (f *organisations) updateBindings(file *organisation.File) {
	bindings := func(list []organisation.Binding) {
		for i := range list {
			list[i].Units = f.currentUnits(list[i].Units, file.District)
		}
	}
	bindings(file.Roles)
	for _, p := range file.Procedures {
		bindings(p.Roles)
	}
}

// redirectOthers has other districts send their new cases to a ward that sent them to one that
// the ward continues. Their files may go on naming that.
func (f *organisations) redirectOthers(file *organisation.File, by string) error {
	if len(file.Continues) == 0 {
		return nil
	}
	all, err := f.engine.Districts(f.ctx)
	if err != nil {
		return err
	}
	for _, name := range all {
		known, err := f.engine.node.Districts.Get(f.ctx, name)
		if err != nil {
			return wrap(err)
		}
		if changes, err := f.redirectedBindings(known.Timeline.Facts(), name, file.Continues); err == nil && len(changes) == 0 || name == file.District {
			continue
		}
		_, err = f.engine.appendToRegister(f.ctx, name, func(s *register.State, now time.Time) ([]register.Record, error) {
			changes, err := f.redirectedBindings(s.Timeline.Facts(), name, file.Continues)
			if err != nil || len(changes) == 0 {
				return nil, err
			}
			return s.RecordsForFacts(changes, by, now)
		})
		if err != nil {
			return err
		}
	}
	return wrap(f.err)
}

// redirectedBindings are the bindings among the facts of a district that name units of districts
// which are no more, as they are now.
func (f *organisations) redirectedBindings(facts []organisation.Fact, district string, gone []string) (changes []organisation.Fact, err error) {
	for _, fact := range facts {
		if fact.Kind != organisation.BindingFact || !slices.ContainsFunc(gone, func(name string) bool { return strings.Contains(fact.Body, `"`+name+":") }) {
			continue
		}
		units, err := organisation.ParseBody[[]string](fact.Body)
		if err != nil {
			return nil, err
		}
		body, err := json.Marshal(f.currentUnits(units, district))
		if err != nil {
			return nil, err
		}
		changes = append(changes, organisation.Fact{Kind: fact.Kind, Key: fact.Key, Body: string(body)})
	}
	return changes, nil
}

// vacantRole is the first role holding cases of a procedure that nobody has in an
// organisation, "" for none.
func vacantRole(v *organisation.View, m *procedure.Machine) string {
	for _, s := range m.States {
		if s.Owner != "" && !isStaffed(v, m.Name, s.Owner) {
			return s.Owner
		}
	}
	return ""
}

// isStaffed reports whether a role of a procedure is bound to a unit in which somebody has
// it, or to a unit of another district.
func isStaffed(v *organisation.View, procedure, role string) bool {
	return slices.ContainsFunc(v.BoundUnits(procedure, role), func(unit string) bool {
		return strings.Contains(unit, ":") || len(v.OfficersInRole(unit, role)) > 0
	})
}
