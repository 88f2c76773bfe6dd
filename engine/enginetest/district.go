package enginetest

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// District generates the file of a district in which to try the named procedure and its child procedures, whose files
// load supplies. It is the district that a scenario gets by default. The engine that loads it must know calendarName.
func District(name, calendarName string, load source.Lookup) (source.File, error) {
	defs, err := appendProcedure(nil, name, func([]byte) string { return "" }, load)
	if err != nil {
		return source.File{}, err
	}
	return generateDistrict(defs, calendarName, load), nil
}

// appendProcedure appends the named procedure and those of its descendants to defs, unless they are there already.
// Errors cite the file that fileOf returns for a procedure's text, or NAME.yaml if it returns "".
func appendProcedure(
	defs []*procedure.Definition, name string, fileOf func(text []byte) string, load source.Lookup,
) ([]*procedure.Definition, error) {
	if slices.ContainsFunc(defs, func(d *procedure.Definition) bool { return d.Name == name }) {
		return defs, nil
	}

	text, err := load(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, i18n.NewError("no file in this folder defines the procedure “%s”", name)
	}
	if err != nil {
		return nil, err
	}
	_, def, diags := source.Procedure(cmp.Or(fileOf(text), name+".yaml"), text, load)
	if err := diags.Err(); err != nil {
		return nil, err
	}
	if def.Name != name {
		return nil, i18n.NewError("%s defines the procedure “%s”; use that name", name+".yaml", def.Name)
	}
	defs = append(defs, def)

	for _, state := range def.States {
		for _, child := range state.Opens {
			if child.Procedure == "" { // a request for an opinion has no file
				continue
			}
			if defs, err = appendProcedure(defs, child.Procedure, fileOf, load); err != nil {
				return nil, err
			}
		}
	}
	return defs, nil
}

func generateDistrict(defs []*procedure.Definition, calendarName string, load source.Lookup) source.File {
	// The district must run the files that defs came from, even if their folder also has copies with the same version,
	// or another calendar of the same name.
	beside := func(versioned string) ([]byte, error) {
		name, _, _ := strings.Cut(versioned, "@")
		text, err := load(name)
		if source.KindOf(text) == source.KindCalendar {
			return nil, fs.ErrNotExist
		}
		return text, err
	}
	return source.File{Name: source.Generated, Text: districtFile(defs, calendarName), Beside: beside}
}

// districtFile generates the YAML of a test district that runs the given procedures. Each role gets a unit of its own,
// with a head and a second officer. A role gets no unit if it only stands for an office outside the district.
//
// A parent case can send a child case to another unit, whose officers must then work on it. That unit therefore also
// gets the roles that the child's procedure needs.
func districtFile(defs []*procedure.Definition, calendarName string) []byte {
	roles := allRoles(defs)
	hosts := hostUnits(defs)

	var units, bindings strings.Builder
	for _, role := range roles {
		// The unit's officers get the unit's own role, and the roles needed by the child cases that are sent to the
		// unit.
		unit := unitOf(role)
		held := []string{role}
		for _, other := range roles {
			if slices.Contains(hosts[other], unit) {
				held = append(held, other)
			}
		}

		// Give each unit a head and a second officer, so that scenarios can test actions that need two people.
		list := strings.Join(held, ", ")
		const format = "  %[1]q: {title: %[2]q, level: commune, head: %[1]q, officers: {%[1]q: [%[3]s], %[1]s-2: [%[3]s]}}\n"
		fmt.Fprintf(&units, format, unit, roleTitle(defs, role).String(), list)
		fmt.Fprintf(&bindings, "  %s: [%s]\n", role, unit)
	}
	if !slices.Contains(roles, organisation.Auditor) {
		fmt.Fprintf(&units, "  auditor: {title: %q, officers: {auditor: [auditor]}}\n", i18n.T("Auditor").String())
	}

	var file strings.Builder
	fmt.Fprintf(&file, "language: 1\ndistrict: sample\ntitle: %q\n", i18n.T("Sample district").String())
	fmt.Fprintf(&file, "calendar: %q\napply_online: true\n", calendarName)
	file.WriteString("units:\n" + units.String())
	file.WriteString("roles:\n" + bindings.String())
	file.WriteString("procedures:\n")
	for _, def := range defs {
		fmt.Fprintf(&file, "  %s: {version: %d, roles: {%s}}\n", def.Name, def.Version, hostBindings(defs, def, hosts))
	}
	return []byte(file.String())
}

// roleTitle returns the title that a role has in the first of defs that declares it.
func roleTitle(defs []*procedure.Definition, name string) i18n.Text {
	for _, def := range defs {
		for _, role := range def.Roles {
			if role.Name == name {
				return role.Title
			}
		}
	}
	return i18n.Verbatim(name)
}

// hostBindings returns the YAML that assigns a child procedure's roles to units in a generated test district. For
// example, if a parent sends its child case to land-office, and the child's steps need a checker, the result is
// "checker: [land-office]".
//
// defs holds all the district's procedures, def is the child procedure, and hosts is the map from roles to units that
// hostUnits returns. The result is "" if no procedure opens def as a child.
func hostBindings(defs []*procedure.Definition, def *procedure.Definition, hosts map[string][]string) string {
	isRequest := func(child procedure.ChildDef) bool { return child.Procedure == def.Name }
	opensIt := func(state procedure.StateDef) bool { return slices.ContainsFunc(state.Opens, isRequest) }
	isParent := func(other *procedure.Definition) bool { return slices.ContainsFunc(other.States, opensIt) }
	if !slices.ContainsFunc(defs, isParent) {
		return ""
	}

	var bindings []string
	for _, role := range def.Roles {
		if units := hosts[role.Name]; units != nil {
			bindings = append(bindings, fmt.Sprintf("%s: [%s]", role.Name, strings.Join(units, ", ")))
		}
	}
	return strings.Join(bindings, ", ")
}

// allRoles returns the roles that need a unit in a generated test district, sorted and without duplicates. These are
// all roles of the given procedures, except those that only stand for an office outside the district.
func allRoles(defs []*procedure.Definition) []string {
	var names []string
	for _, d := range defs {
		for _, r := range d.HomeRoles() {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hostUnits works out which extra roles the units of a generated test district need for child cases. For example, a
// parent case may send a child case to the unit land-office, and the child's steps may need the role checker. The
// result then maps "checker" to "land-office". Each role also has a unit of its own, which is not listed.
func hostUnits(defs []*procedure.Definition) map[string][]string {
	hosts := map[string][]string{}
	for _, def := range defs {
		for _, state := range def.States {
			for _, child := range def.Opens(&state) {
				if child.At == "" { // the request does not say where the child case is sent
					continue
				}

				host := unitOf(child.At)
				for _, role := range ownerRoles(defs, child.Procedure) {
					if unitOf(role) != host && !slices.Contains(hosts[role], host) {
						hosts[role] = append(hosts[role], host)
					}
				}
			}
		}
	}
	return hosts
}

// ownerRoles returns the roles that do the work in the named procedure: the owner of each of its states. The result may
// contain duplicates.
func ownerRoles(defs []*procedure.Definition, name string) (roles []string) {
	for _, d := range defs {
		for _, s := range d.States {
			if d.Name == name && s.Owner != "" {
				roles = append(roles, s.Owner)
			}
		}
	}
	return roles
}

// unitOf returns the id of the unit that a generated test district has for a role. For example, the role "land_office"
// has the unit "land-office".
func unitOf(role string) string { return strings.NewReplacer("_", "-", "@", "-").Replace(role) }
