package organisation

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Diagnostic is an error or a warning that [File.Check] found in a district's configuration file. Path locates the
// problem, as in "units.mot-cua.officers" or "leave.0.from". List items are numbered from 0.
type Diagnostic struct {
	Path string
	// Unknown is set if the file refers to a unit or officer that it does not declare. It holds the undeclared name.
	Unknown string
	// Warning is true if the problem does not prevent the file from being loaded.
	Warning bool
	Text    i18n.Text
}

// Check validates a district's configuration file, and returns any errors and warnings. For example, it reports
// undeclared or duplicate names, cycles in the tree of units, and leave that ends before it begins.
//
// Check does not read procedure definitions, so it cannot detect that a procedure's role has no unit. Nor does it look
// for duplicates in f.Continues, which the parser reports.
func (f *File) Check() []Diagnostic {
	check := checker{units: map[string]*Unit{}, officers: map[string]bool{}}
	for i := range f.Units {
		check.units[f.Units[i].ID] = &f.Units[i]
		for _, o := range f.Units[i].Officers {
			check.officers[o.ID] = true
		}
	}

	check.checkCode(f.Code)
	check.checkClasses(f.Classes)

	check.checkNames("units.", f.Units, func(u *Unit) string { return u.ID })
	for i := range f.Units {
		check.checkUnit(&f.Units[i])
	}
	check.checkHeads(f)

	check.checkAllLeave(f)
	check.checkBindings("roles.", f.Roles)
	check.checkProcedures(f.Procedures)
	if f.Wards != nil {
		check.checkWards(f)
	}
	return check.diagnostics
}

// checkCode validates the district's official code, which is the prefix of its case numbers. The code may be empty. It
// may contain only capital letters, digits and dots, and must not end with a dot.
func (c *checker) checkCode(code string) {
	hasOtherCharacters := strings.Trim(code, "0123456789.ABCDEFGHIJKLMNOPQRSTUVWXYZ") != ""
	if hasOtherCharacters || strings.HasSuffix(code, ".") {
		c.addError("code", "code “%s” may contain only capital letters, digits and dots; write it as on the slip, such as 000.00.16.H29", code)
	}
}

// checkClasses validates the names of the district's classes. A class is a label, such as "remote", for which a
// procedure can set different time limits. A malformed name is an error because no procedure could declare it, so it
// would silently have no effect.
func (c *checker) checkClasses(classes []string) {
	for i, class := range classes {
		if strings.Trim(class, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
			c.addError("classes."+strconv.Itoa(i), "the district's class “%s” may contain only lower-case letters, digits and _; spell it as in the procedure files that use this class", class)
		}
	}
}

// checkAllLeave validates every period of leave in f. It also reports two periods of one officer that start on the same
// day, because the officer and the start date together are the key under which leave is stored.
func (c *checker) checkAllLeave(f *File) {
	seen := map[string]bool{}
	for i, leave := range f.Leave {
		path := "leave." + strconv.Itoa(i)
		c.checkLeave(path, leave)
		c.checkSubstitute(path, f, i)

		key := leave.key()
		if seen[key] {
			c.addError(path+".from", "officer “%s” has two periods of leave starting on %s; merge them", leave.Officer, leave.From)
		}
		seen[key] = true
	}
}

func (c *checker) checkProcedures(procedures []Procedure) {
	c.checkNames("procedures.", procedures, func(p *Procedure) string { return p.Name })

	for _, proc := range procedures {
		path := "procedures." + proc.Name
		if parent, _, isOpinion := strings.Cut(proc.Name, "--"); isOpinion {
			c.addError(path, "a request for an opinion is part of a procedure and cannot be adopted separately; adopt the procedure “%s” instead", parent)
		}
		c.checkBindings(path+".roles.", proc.Roles)
	}
}

// checkNames reports an error for each element of list whose name is empty, is a duplicate, or contains a slash, a
// colon or a space. Those characters are separators in the keys under which the elements are stored. The path of each
// error is prefix followed by the name.
func (c *checker) checkNames[T any](prefix string, list []T, name func(*T) string) {
	seen := map[string]bool{}
	for i := range list {
		n := name(&list[i])
		switch {
		case n == "" || strings.ContainsAny(n, "/: "):
			c.addError(prefix+n, "the name “%s” is empty or contains a slash, a colon or a space; choose another", n)
		case seen[n]:
			c.addError(prefix+n, "“%s” appears twice here; keep one", n)
		}
		seen[n] = true
	}
}

// checker collects the diagnostics for [File.Check]. Its maps hold the units and officers that the file declares, by
// id.
type checker struct {
	units       map[string]*Unit
	officers    map[string]bool
	diagnostics []Diagnostic
}

func (c *checker) addError(path string, msg i18n.Msg, args ...any) {
	c.diagnostics = append(c.diagnostics, Diagnostic{Path: path, Text: i18n.Rewordable(msg, args...)})
}

// unknown records an error for a name that the file uses but does not declare. The path locates the name in the file.
// text is the kind of name, such as "unit" or "officer".
func (c *checker) unknown(path string, text i18n.Text, name string) {
	c.diagnostics = append(c.diagnostics, Diagnostic{
		Path: path, Unknown: name,
		Text: i18n.T("no %s named “%s”; declare it or correct the name", text, name),
	})
}

// checkUnit validates one unit of a district's configuration file: its parent, the dissolved units that it replaces,
// its head and the ids of its officers.
func (c *checker) checkUnit(unit *Unit) {
	path := "units." + unit.ID
	if unit.Parent != "" && c.units[unit.Parent] == nil {
		c.unknown(path+".parent", i18n.T("unit"), unit.Parent)
	}
	if c.isInCycle(unit) {
		c.addError(path+".parent", "unit “%s” is its own ancestor in the tree of units; correct its parent key", unit.ID)
	}

	for _, old := range unit.Succeeds {
		// Succeeds lists the dissolved units whose cases this unit takes over, so none of them may still be in the
		// file. A unit from a district that has merged into this one is written "district:id". Compare only the id,
		// because merged districts all use this file's units.
		if _, id, hasDistrict := strings.Cut(old, ":"); hasDistrict {
			old = id
		}
		if c.units[old] != nil {
			c.addError(path+".succeeds", "unit “%s” is still in the file, so it cannot have a successor; remove that unit, or remove its name from the key succeeds", old)
		}
	}

	if unit.Head != "" && !c.officers[unit.Head] {
		c.unknown(path+".head", i18n.T("officer"), unit.Head)
	}

	for i, officer := range unit.Officers {
		id := officer.ID
		officerPath := path + ".officers." + id
		if !isOfficerID(id) {
			c.addError(officerPath, "%q cannot be an officer's id; use at most 128 bytes of printable text with a letter or digit, and no space or colon", id)
		}
		if isReserved(id) { // such as "applicant", which names an actor who is not an officer
			c.addError(officerPath, "“%s” is reserved and cannot be an officer's id; choose another", id)
		}
		if slices.ContainsFunc(unit.Officers[:i], func(earlier Officer) bool { return earlier.ID == id }) {
			c.addError(officerPath, "officer “%s” appears twice in this unit; keep one", id)
		}
	}
}

// checkHeads warns about staffed units that have no head anywhere above them. When a unit's own head is away without a
// substitute, a higher head is needed to assign its cases. Units without a parent are exempt.
//
// There is at most one warning per tree of units, and it points at the root unit.
func (c *checker) checkHeads(f *File) {
	warned := map[string]bool{}
	for i := range f.Units {
		unit := &f.Units[i]
		if len(unit.Officers) == 0 {
			continue
		}
		root := c.headlessRootAbove(unit)
		if root == nil || warned[root.ID] {
			continue
		}

		warned[root.ID] = true
		c.addError("units."+root.ID, "unit “%s” has no head, so when the head of its subunit “%s” is away, nobody can assign that subunit's cases; give the first unit a head", root.ID, unit.ID)
		c.diagnostics[len(c.diagnostics)-1].Warning = true
	}
}

// headlessRootAbove checks whether a unit has nobody above it who could stand in for its head. If none of the unit's
// ancestors has a head, it returns the topmost ancestor. Otherwise it returns nil. It also returns nil if the unit has
// no parent, or if the parents form a cycle.
func (c *checker) headlessRootAbove(unit *Unit) *Unit {
	above := c.units[unit.Parent]
	for range len(c.units) {
		if above == nil || above.Head != "" {
			return nil
		}
		next := c.units[above.Parent]
		if next == nil {
			return above
		}
		above = next
	}
	return nil
}

// isInCycle reports whether a unit is its own ancestor.
func (c *checker) isInCycle(unit *Unit) bool {
	above := unit
	for range len(c.units) {
		above = c.units[above.Parent]
		if above == nil {
			return false
		}
		if above.ID == unit.ID {
			return true
		}
	}
	return false // a cycle higher up is reported for the units in that cycle
}

func (c *checker) checkLeave(path string, l Leave) {
	if !c.officers[l.Officer] {
		c.unknown(path+".officer", i18n.T("officer"), l.Officer)
	}
	if l.Substitute != "" && !c.officers[l.Substitute] {
		c.unknown(path+".substitute", i18n.T("officer"), l.Substitute)
	}
	if l.Substitute == l.Officer {
		c.addError(path+".substitute", "officer “%s” cannot be their own substitute; name someone else", l.Officer)
	}
	if l.To < l.From {
		c.addError(path+".to", "the leave ends on %s, before it begins on %s; correct the dates", l.To, l.From)
	}
}

// checkSubstitute validates the substitute for the i'th period of leave in the file. It warns if the substitute is also
// on leave during that period. Two officers who substitute for each other get one warning, not two.
func (c *checker) checkSubstitute(path string, f *File, i int) {
	leave := &f.Leave[i]
	if leave.Substitute == leave.Officer { // already reported by checkLeave
		return
	}

	for j := range f.Leave {
		other := &f.Leave[j]
		if other.Officer != leave.Substitute || !leave.overlaps(other) {
			continue
		}
		isMutual := other.Substitute == leave.Officer
		if isMutual && j < i { // already reported for the earlier leave
			continue
		}

		from, to := max(leave.From, other.From), min(leave.To, other.To)
		officer := f.Mention(leave.Officer)
		substitute := f.Mention(leave.Substitute)
		text := i18n.Rewordable("%s substitutes for %s but is also away from %s to %s; name someone else",
			substitute, officer, from, to)
		if isMutual {
			text = i18n.Rewordable("%s and %s substitute for each other from %s to %s, so both are away; name someone else",
				officer, substitute, from, to)
		}
		c.diagnostics = append(c.diagnostics, Diagnostic{Path: path + ".substitute", Warning: true, Text: text})
	}
}

// overlaps reports whether two periods of leave have any time in common. If both are limited to certain hours of the
// day, those hours must overlap too.
func (l *Leave) overlaps(other *Leave) bool {
	if l.To < other.From || other.To < l.From {
		return false
	}
	if len(l.Hours) == 0 || len(other.Hours) == 0 { // one of them lasts all day
		return true
	}

	return slices.ContainsFunc(l.Hours, func(a calendar.Session) bool {
		return slices.ContainsFunc(other.Hours, func(b calendar.Session) bool { return a.From < b.To && b.From < a.To })
	})
}

// checkBindings validates a list of bindings, each of which says which units perform a role. The prefix is the list's
// path in the file, such as "roles.".
//
// Role names must be valid and unique, and the units must be declared in the file. Units of other districts, written
// "district:unit", are not checked.
func (c *checker) checkBindings(prefix string, list []Binding) {
	c.checkNames(prefix, list, func(b *Binding) string { return b.Role })
	for _, b := range list {
		for _, unit := range b.Units {
			if !strings.Contains(unit, ":") && c.units[unit] == nil {
				c.unknown(prefix+b.Role, i18n.T("unit"), unit)
			}
		}
	}
}
