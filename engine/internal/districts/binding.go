package districts

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// IsStaffed reports whether a role of a procedure is bound to a unit in which someone has
// it, or to a unit of another district.
func IsStaffed(org *organisation.View, procedure, role string) bool {
	return slices.ContainsFunc(org.BoundUnits(procedure, role), func(unit string) bool {
		return strings.Contains(unit, ":") || len(org.OfficersInRole(unit, role)) > 0
	})
}

// vacantRole returns the first owner role of a procedure that nobody has in an organisation, or "".
func vacantRole(org *organisation.View, m *procedure.Machine) string {
	for _, s := range m.States {
		if s.Owner != "" && !IsStaffed(org, m.Name, s.Owner) {
			return s.Owner
		}
	}
	return ""
}

// currentUnit returns the current name of a unit in a binding of district. A unit of a district that was continued
// belongs to the continuing district.
func (o *organisations) currentUnit(unit, district string) string {
	for {
		owner, own, foreign := strings.Cut(unit, ":")
		if !foreign {
			return unit
		}
		org := o.find(owner)
		if org == nil || org.ContinuedBy() == "" {
			return unit
		}
		if unit = org.CurrentUnit(own); org.ContinuedBy() != district {
			unit = org.ContinuedBy() + ":" + unit
		}
	}
}

// currentUnits applies currentUnit to a binding, and drops duplicates.
func (o *organisations) currentUnits(units []string, district string) []string {
	var list []string
	for _, u := range units {
		if u = o.currentUnit(u, district); !slices.Contains(list, u) {
			list = append(list, u)
		}
	}
	return list
}

// updateBindings replaces the units of other districts in a file's bindings with their current names.
func (o *organisations) updateBindings(file *organisation.File) {
	bindings := func(list []organisation.Binding) {
		for i := range list {
			list[i].Units = o.currentUnits(list[i].Units, file.District)
		}
	}
	bindings(file.Roles)
	for _, p := range file.Procedures {
		bindings(p.Roles)
	}
}

// redirectOthers rebinds the other districts that send new cases to a district that the file continues, so that
// they send those cases to the file's district. Their own files may go on naming the old district.
func (o *organisations) redirectOthers(file *organisation.File, by string) error {
	if len(file.Continues) == 0 {
		return nil
	}
	all, err := o.service.AllMetadata(o.ctx)
	if err != nil {
		return err
	}
	for _, district := range all {
		name := district.District
		if name == file.District || !slices.ContainsFunc(file.Continues, func(gone string) bool { return slices.Contains(district.Bound, gone) }) {
			continue
		}
		_, err = o.service.AppendToRegister(o.ctx, name, func(s *register.State, now time.Time) ([]register.Record, error) {
			changes, err := o.redirectedBindings(s.Timeline.Facts(), name, file.Continues)
			if err != nil || len(changes) == 0 {
				return nil, err
			}
			return s.RecordsForFacts(changes, by, now)
		})
		if err != nil {
			return err
		}
	}
	return errmap.Wrap(o.err)
}

// redirectedBindings returns new facts for those bindings of a district that name units of the districts in gone.
func (o *organisations) redirectedBindings(facts []organisation.Fact, district string, gone []string) (changes []organisation.Fact, err error) {
	for _, fact := range facts {
		isBound := func(name string) bool { return strings.Contains(fact.Body, `"`+name+":") }
		if fact.Kind != organisation.BindingFact || !slices.ContainsFunc(gone, isBound) {
			continue
		}
		units, err := organisation.ParseBody[[]string](fact.Body)
		if err != nil {
			return nil, err
		}
		body, err := json.Marshal(o.currentUnits(units, district))
		if err != nil {
			return nil, err
		}
		changes = append(changes, organisation.Fact{Kind: fact.Kind, Key: fact.Key, Body: string(body)})
	}
	return changes, nil
}
