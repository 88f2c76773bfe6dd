package districts_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

// The samples and the catalogue are read once; the tests do not change them.
var (
	sampleFiles    map[string]*organisation.File
	sampleMachines map[string]*procedure.Machine
)

// samples returns the sample wards and the shipped procedures, by name. It checks the
// districts against the procedures, as loading one does.
func samples(t *testing.T) (map[string]*organisation.File, map[string]*procedure.Machine) {
	t.Helper()
	if sampleFiles != nil {
		return sampleFiles, sampleMachines
	}
	machines, definitions := map[string]*procedure.Machine{}, map[string]*procedure.Definition{}
	for _, name := range procedures.Names() {
		b, err := procedures.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		m, d, diags := source.Procedure(name, b, procedures.Load)
		if m == nil {
			t.Fatalf("Procedure(%s) gave no machine: %v", name, diags)
		}
		machines[name], definitions[name] = m, d
	}
	lookup := func(name string, version int) (*procedure.Machine, *procedure.Definition) {
		m := machines[name]
		if m == nil || version != 0 && m.Version != version {
			return nil, nil
		}
		return m, definitions[name]
	}
	paths, err := filepath.Glob("*.yaml")
	if err != nil || len(paths) < 3 {
		t.Fatalf("three sample districts ship, found %v %v", paths, err)
	}
	files := map[string]*organisation.File{}
	for _, p := range paths {
		b, err := os.ReadFile(p)
		if err != nil {
			t.Fatal(err)
		}
		f := source.District(p, b)
		if err := f.Check(lookup, nil).Err(); err != nil {
			t.Fatal(err)
		}
		if f.District != procedures.CityOffices {
			files[f.District] = f.File
		}
	}
	sampleFiles, sampleMachines = files, machines
	return files, machines
}

// bound returns the units of a procedure's role in a district.
func bound(f *organisation.File, procedure, role string) []string {
	if views[f] == nil {
		timeline, err := new(organisation.Timeline).With(1, time.Time{}, calendar.Zone{}, f.Facts())
		if err != nil {
			panic(err)
		}
		views[f] = timeline.Latest()
	}
	return views[f].BoundUnits(procedure, role)
}

var views = map[*organisation.File]*organisation.View{}

// holders returns the officers of a unit who hold a role.
func holders(f *organisation.File, unit, role string) []string {
	var list []string
	for _, u := range f.Units {
		for _, o := range u.Officers {
			if u.ID == unit && o.HasRole(role) {
				list = append(list, o.ID)
			}
		}
	}
	return list
}

// Each role that owns a step must have an officer in every unit that is bound to the role.
func TestEverySampleDistrictCanRunEveryProcedure(t *testing.T) {
	files, all := samples(t)
	for name, f := range files {
		for _, m := range all {
			if !slices.ContainsFunc(f.Procedures, func(p organisation.Procedure) bool {
				return p.Name == m.Name && p.Version == 0
			}) {
				t.Errorf("%s does not run %s, or names a version", name, m.Name)
			}
			for _, s := range m.States {
				if s.Owner == "" {
					continue
				}
				units := bound(f, m.Name, s.Owner)
				if len(units) == 0 {
					t.Errorf("%s: %s needs the role %s", name, m.Name, s.Owner)
				}
				for _, unit := range units {
					if len(holders(f, unit, s.Owner)) == 0 {
						t.Errorf("%s: nobody in %s is %s", name, unit, s.Owner)
					}
				}
			}
		}
	}
}

// Every sample district binds the roles auditor and administrator to the city's offices, and to no unit of another
// ward.
func TestWardsDelegateAuditorAndAdministratorRolesOnlyToCityOffices(t *testing.T) {
	files, _ := samples(t)
	for name, f := range files {
		for _, role := range []string{organisation.Auditor, organisation.Administrator} {
			foreign := slices.DeleteFunc(slices.Clone(bound(f, "", role)), func(unit string) bool { return !strings.Contains(unit, ":") })
			if len(foreign) == 0 || slices.ContainsFunc(foreign, func(unit string) bool { return !strings.HasPrefix(unit, procedures.CityOffices+":") }) {
				t.Errorf("%s delegates the role %s to %v", name, role, foreign)
			}
		}
	}
}

// Duties that must be separated have two people to do them.
func TestShippedDistrictsHaveTwoOfficersWhereSeparationOfDutiesApplies(t *testing.T) {
	files, all := samples(t)
	for name, f := range files {
		for _, m := range all {
			for _, s := range m.States {
				for _, trans := range s.Transitions {
					if len(trans.NotBy) == 0 || !slices.Contains(trans.By, procedure.ByAssignee) {
						continue
					}
					makers := map[string]bool{}
					for _, o := range m.States {
						for _, other := range o.Transitions {
							if slices.Contains(trans.NotBy, other.Event) {
								for _, unit := range bound(f, m.Name, o.Owner) {
									for _, officer := range holders(f, unit, o.Owner) {
										makers[officer] = true
									}
								}
							}
						}
					}
					for _, unit := range bound(f, m.Name, s.Owner) {
						own := holders(f, unit, s.Owner)
						if len(own) == 1 && makers[own[0]] {
							t.Errorf("%s: %s.%s.%s can only be made by %s, who may have made %v", name, m.Name, s.Name, trans.Event, own[0], trans.NotBy)
						}
					}
				}
			}
		}
	}
}

// A child is first held by a unit bound to its first owner role, in this
// district or in the one that the binding names.
func TestEveryUnitThatReceivesChildCaseHasRoleThatOwnsChildsFirstState(t *testing.T) {
	files, all := samples(t)
	for name, f := range files {
		for _, m := range all {
			for _, s := range m.States {
				for _, ch := range s.Opens {
					if ch.IsRequest() {
						continue // its role and its binding are the parent's
					}
					child := all[ch.Procedure]
					first := child.State(child.Open.Branches[0].To).Owner
					for _, unit := range bound(f, m.Name, ch.At) {
						at := f
						if district, own, other := strings.Cut(unit, ":"); other {
							at, unit = files[district], own
						}
						if at == nil || !slices.Contains(bound(at, child.Name, first), unit) {
							t.Errorf("%s: %s opens %s at %q, which is not bound to its role %s", name, m.Name, ch.Procedure, unit, first)
						}
					}
				}
			}
		}
	}
}
