package districts

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// IsStaffed reports whether a role of a procedure is bound to a unit in which someone has
// it, or to a unit of another district.
func IsStaffed(org *organisation.View, procedure, role string) bool {
	return slices.ContainsFunc(org.BoundUnits(procedure, role), func(unit string) bool {
		isForeign := strings.Contains(unit, ":") // as in "district:unit"
		return isForeign || len(org.OfficersInRole(unit, role)) > 0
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
		owner, id, isForeign := strings.Cut(unit, ":")
		if !isForeign {
			return unit
		}
		org := o.find(owner)
		if org == nil || org.ContinuedBy() == "" {
			return unit
		}

		// Follow one merger. The continuing district may have been continued in turn.
		unit = org.CurrentUnit(id)
		if org.ContinuedBy() != district {
			unit = org.ContinuedBy() + ":" + unit
		}
	}
}

// currentUnits applies currentUnit to a binding, and drops duplicates.
func (o *organisations) currentUnits(units []string, district string) []string {
	var list []string
	for _, unit := range units {
		current := o.currentUnit(unit, district)
		if !slices.Contains(list, current) {
			list = append(list, current)
		}
	}
	return list
}

// updateBindings replaces the units of other districts in a file's bindings with their current names.
func (o *organisations) updateBindings(file *organisation.File) {
	update := func(bindings []organisation.Binding) {
		for i := range bindings {
			bindings[i].Units = o.currentUnits(bindings[i].Units, file.District)
		}
	}

	update(file.Roles)
	for _, p := range file.Procedures {
		update(p.Roles)
	}
}

// redirectOthers rebinds the other districts that bind a role to a unit of a district that the file continues, so that
// their bindings name the file's district. Their own files may go on naming the old district.
func (o *organisations) redirectOthers(file *organisation.File, by string) error {
	if len(file.Continues) == 0 {
		return nil
	}
	lineages, err := o.service.AllMetadata(o.ctx)
	if err != nil {
		return err
	}

	// In another district's register, a plain id would name one of that district's own officers. The operator belongs
	// to no district, and an author of the form "district:id" has one already.
	if by != configlog.CommandLine && !strings.Contains(by, ":") {
		by = file.District + ":" + by
	}

	for _, other := range lineages {
		isBound := func(continued string) bool { return slices.Contains(other.Bound, continued) }
		// The bindings of the file's own district come from the file. For the others, the metadata shows whether
		// their register has to be read at all.
		if other.District == file.District || !slices.ContainsFunc(file.Continues, isBound) {
			continue
		}

		rebind := func(state *configlog.State, now time.Time) ([]configlog.Record, error) {
			changes, err := o.redirectedBindings(state.Timeline.Facts(), other.District, file.Continues)
			if err != nil {
				return nil, err
			}
			if len(changes) == 0 { // the register is fresher than the metadata, and may have been rebound since
				return nil, nil
			}

			return state.RecordsForFacts(changes, by, now)
		}
		if _, err := o.service.AppendToConfigLog(o.ctx, other.District, rebind); err != nil {
			return err
		}
	}
	return errmap.Wrap(o.err) // set if a register could not be read while the current names of units were looked up
}

// redirectedBindings returns new facts for those bindings of a district that name units of the continued districts.
func (o *organisations) redirectedBindings(
	facts []organisation.Fact, district string, continued []string,
) (changes []organisation.Fact, err error) {
	for _, fact := range facts {
		// The body of a binding is a JSON list, in which a unit of another district reads "district:unit".
		isBound := func(name string) bool { return strings.Contains(fact.Body, `"`+name+":") }
		if fact.Kind != organisation.BindingFact || !slices.ContainsFunc(continued, isBound) {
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
