package organisation

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Diagnostic is an error or a warning about a district file. Path is dotted, as in
// "units.mot-cua.officers", and list items are numbered from 0.
type Diagnostic struct {
	Path string
	// Unknown is the undeclared name, if that is the error.
	Unknown string
	// Warning means that the file may still be loaded.
	Warning bool
	Text    i18n.Text
}

// Check returns errors and warnings that are detectable in the file alone, such as undeclared or duplicate names,
// cycles in the tree, and leave that ends before it begins. It does not check what depends on the procedures, such as
// unbound roles. If it returns only warnings, and Continues has no repeats, the file's Facts have
// unique keys.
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

	checkNames(&check, "units.", f.Units, func(u *Unit) string { return u.ID })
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

// checkCode checks the office's code, which may be empty.
func (c *checker) checkCode(code string) {
	hasOtherCharacters := strings.Trim(code, "0123456789.ABCDEFGHIJKLMNOPQRSTUVWXYZ") != ""
	if hasOtherCharacters || strings.HasSuffix(code, ".") {
		c.addError("code", "code «%s» may contain only capital letters, digits and dots; write it as on the slip, such as 000.00.16.H29", code)
	}
}

// checkClasses reports a class that no procedure could declare, and that would therefore silently change no limit.
func (c *checker) checkClasses(classes []string) {
	for i, class := range classes {
		if strings.Trim(class, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
			c.addError("classes."+strconv.Itoa(i), "the district's class «%s» may contain only lower-case letters, digits and _; write it as the procedures declare it", class)
		}
	}
}

// checkAllLeave checks each leave of a file, and that no two of them would have the same key as facts.
func (c *checker) checkAllLeave(f *File) {
	seen := map[string]bool{}
	for i, leave := range f.Leave {
		path := "leave." + strconv.Itoa(i)
		c.checkLeave(path, leave)
		c.checkSubstitute(path, f, i)

		key := leave.key()
		if seen[key] {
			c.addError(path+".from", "officer «%s» has two periods of leave starting on %s; merge them", leave.Officer, leave.From)
		}
		seen[key] = true
	}
}

func (c *checker) checkProcedures(procedures []Procedure) {
	checkNames(c, "procedures.", procedures, func(p *Procedure) string { return p.Name })

	for _, proc := range procedures {
		path := "procedures." + proc.Name
		if parent, _, isOpinion := strings.Cut(proc.Name, "--"); isOpinion {
			c.addError(path, "an opinion comes with its procedure and is not adopted separately; name «%s» instead", parent)
		}
		c.checkBindings(path+".roles.", proc.Roles)
	}
}

// checkNames checks names that become keys of facts. Each must be unique, non-empty and
// free of the separators used in keys.
func checkNames[T any](c *checker, prefix string, list []T, name func(*T) string) {
	seen := map[string]bool{}
	for i := range list {
		n := name(&list[i])
		switch {
		case n == "" || strings.ContainsAny(n, "/: "):
			c.addError(prefix+n, "the name «%s» is empty or contains a slash, a colon or a space; choose another", n)
		case seen[n]:
			c.addError(prefix+n, "«%s» appears twice here; keep one", n)
		}
		seen[n] = true
	}
}

type checker struct {
	units       map[string]*Unit
	officers    map[string]bool
	diagnostics []Diagnostic
}

func (c *checker) addError(path string, msg i18n.Msg, args ...any) {
	c.diagnostics = append(c.diagnostics, Diagnostic{Path: path, Text: i18n.Rewordable(msg, args...)})
}

func (c *checker) unknown(path string, text i18n.Text, name string) {
	c.diagnostics = append(c.diagnostics, Diagnostic{
		Path: path, Unknown: name,
		Text: i18n.T("no %s named «%s»; declare it or correct the name", text, name),
	})
}

// checkUnit checks a unit's place in the tree, the units that it succeeds, its head and its officers.
func (c *checker) checkUnit(unit *Unit) {
	path := "units." + unit.ID
	if unit.Parent != "" && c.units[unit.Parent] == nil {
		c.unknown(path+".parent", i18n.T("unit"), unit.Parent)
	}
	if c.isInCycle(unit) {
		c.addError(path+".parent", "unit «%s» is its own ancestor in the tree of units; correct its parent key", unit.ID)
	}

	for _, old := range unit.Succeeds {
		// A unit that still exists keeps its cases, so a successor would get none. That also holds for "district:unit",
		// the unit of one continued district, because the file's units are recorded in that district too.
		if _, id, hasDistrict := strings.Cut(old, ":"); hasDistrict {
			old = id
		}
		if c.units[old] != nil {
			c.addError(path+".succeeds", "unit «%s» is still in the file, so it cannot have a successor; remove that unit, or remove its name here", old)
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
		if isReserved(id) { // it names an actor who is no officer, such as the applicant
			c.addError(officerPath, "«%s» is reserved and cannot be an officer's id; choose another", id)
		}
		if slices.ContainsFunc(unit.Officers[:i], func(earlier Officer) bool { return earlier.ID == id }) {
			c.addError(officerPath, "officer «%s» appears twice in this unit; keep one", id)
		}
	}
}

// checkHeads warns if no unit above a staffed unit has a head. While that unit's own
// head is on leave, nobody can assign its cases.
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
		c.addError("units."+root.ID, "unit «%s» has no head, so while the head of «%s» is away, nobody can assign the cases there; add a head", root.ID, unit.ID)
		c.diagnostics[len(c.diagnostics)-1].Warning = true
	}
}

// headlessRootAbove returns the highest unit above a unit, if none of those above it has a head. It returns nil if one
// has, if the unit is a root itself, or if its parents form a cycle.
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
	return false // any cycle further up is reported there
}

func (c *checker) checkLeave(path string, l Leave) {
	if !c.officers[l.Officer] {
		c.unknown(path+".officer", i18n.T("officer"), l.Officer)
	}
	if l.Substitute != "" && !c.officers[l.Substitute] {
		c.unknown(path+".substitute", i18n.T("officer"), l.Substitute)
	}
	if l.Substitute == l.Officer {
		c.addError(path+".substitute", "officer «%s» cannot be their own substitute; name someone else", l.Officer)
	}
	if l.To < l.From {
		c.addError(path+".to", "the leave ends on %s, before it begins on %s; correct the dates", l.To, l.From)
	}
}

// checkSubstitute warns if the substitute of leave i has a leave that overlaps it. If the two officers substitute for
// each other in those leaves, only the one that comes first in the file gets the warning.
func (c *checker) checkSubstitute(path string, f *File, i int) {
	leave := &f.Leave[i]
	if leave.Substitute == leave.Officer { // checkLeave reports that
		return
	}

	for j := range f.Leave {
		other := &f.Leave[j]
		if other.Officer != leave.Substitute || !leave.overlaps(other) {
			continue
		}
		isMutual := other.Substitute == leave.Officer
		if isMutual && j < i { // the pair was reported with the earlier leave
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

// overlaps reports whether two leaves have any time in common.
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

func (c *checker) checkBindings(prefix string, list []Binding) {
	checkNames(c, prefix, list, func(b *Binding) string { return b.Role })
	for _, b := range list {
		for _, unit := range b.Units {
			if !strings.Contains(unit, ":") && c.units[unit] == nil {
				c.unknown(prefix+b.Role, i18n.T("unit"), unit)
			}
		}
	}
}
