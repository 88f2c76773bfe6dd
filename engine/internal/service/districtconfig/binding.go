package districtconfig

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// IsStaffed reports whether somebody can perform a role of a procedure. The role must be bound to a unit in which an
// officer has that role. A unit of another district is assumed to be staffed.
func IsStaffed(org *organisation.View, procedure, role string) bool {
	return slices.ContainsFunc(org.BoundUnits(procedure, role), func(unit string) bool {
		isForeign := strings.Contains(unit, ":") // as in "district:unit"
		return isForeign || len(org.OfficersInRole(unit, role)) > 0
	})
}

// vacantRole checks that a district has staff for every step of a procedure. It returns the first role that is
// responsible for a step but has no officer. It returns "" if every step is staffed.
func vacantRole(org *organisation.View, m *procedure.Machine) string {
	for _, s := range m.States {
		if s.Owner != "" && !IsStaffed(org, m.Name, s.Owner) {
			return s.Owner
		}
	}
	return ""
}

// currentUnit updates a reference to another district's unit, written "district:unit", after districts have been
// merged. The district parameter is the district that makes the reference.
//
// For example, if "east" was merged into "city", "east:land" becomes "city:land", or just "land" if city itself makes
// the reference. Other references are returned unchanged.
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

		// Follow one merger. The new district may have been merged in turn.
		unit = org.CurrentUnit(id)
		if org.ContinuedBy() != district {
			unit = org.ContinuedBy() + ":" + unit
		}
	}
}

// currentUnits updates a list of references to units, some of which may be in districts that have since been merged
// into others. The list comes from the configuration of the given district. The result has no duplicates.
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

// updateBindings updates a district file after other districts have merged. The file may bind a role to another
// district's unit. If that district has since been merged, updateBindings replaces the unit with the unit that now does
// its work.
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

// redirectOthers updates the configuration of other districts when a district file records a merger. The updates are
// recorded in author's name.
//
// A district may bind a role to another district's unit. For example, district A may bind a role to the unit "B:land".
// If B is merged into C, redirectOthers binds the role to that unit's successor, such as "C:land", so that A need not
// edit its own file.
func (o *organisations) redirectOthers(file *organisation.File, author string) error {
	if len(file.Continues) == 0 {
		return nil
	}
	lineages, err := o.service.AllMetadata(o.ctx)
	if err != nil {
		return err
	}

	// Qualify the author's id, because in another district's configuration log a plain id would mean one of that
	// district's officers. The operator belongs to no district, and "district:id" is already qualified.
	if author != configlog.CommandLine && !strings.Contains(author, ":") {
		author = file.District + ":" + author
	}

	for _, other := range lineages {
		isBound := func(continued string) bool { return slices.Contains(other.Bound, continued) }
		// The file itself supplies its own district's bindings. For another district, check the metadata first, to
		// avoid reading its configuration log.
		if other.District == file.District || !slices.ContainsFunc(file.Continues, isBound) {
			continue
		}

		rebind := func(state *configlog.State, now time.Time) ([]configlog.Record, error) {
			changes, err := o.redirectedBindings(state.Timeline.Facts(), other.District, file.Continues)
			if err != nil {
				return nil, err
			}
			if len(changes) == 0 { // the configuration log is newer than the metadata, and may already be updated
				return nil, nil
			}

			return state.RecordsForFacts(changes, author, now)
		}
		if _, err := o.service.AppendToConfigLog(o.ctx, other.District, rebind); err != nil {
			return err
		}
	}
	return errmap.Wrap(o.err) // set if a configuration log could not be read while looking up the units' current names
}

// redirectedBindings returns the changes that a district's configuration needs after other districts have been merged.
// A binding assigns a role to units, which may be in other districts. If a binding names a unit of an absorbed
// district, the result has a new binding with the unit's current name.
//
// facts is the district's current configuration, and continued holds the ids of the absorbed districts.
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
