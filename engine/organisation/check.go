package organisation

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Fault is an error or a warning about a district file. Path is dotted, as in
// "units.mot-cua.officers", and list items are numbered from 0.
type Fault struct {
	Path string
	// Unknown is the undeclared name, if that is the error.
	Unknown string
	// Warning means that the file may still be loaded.
	Warning bool
	Text    i18n.Text
}

// Check returns the errors and warnings that are detectable in the file alone, in file order:
// undeclared or duplicate names, cycles in the tree, leave that ends before it begins. It does not
// check what depends on the procedures, such as unbound roles or tightened limits. If it returns
// only warnings, the file's Facts have unique keys.
func (f *File) Check() []Fault {
	c := checker{units: map[string]*Unit{}, officers: map[string]bool{}}
	for i := range f.Units {
		c.units[f.Units[i].ID] = &f.Units[i]
		for _, o := range f.Units[i].Officers {
			c.officers[o.ID] = true
		}
	}
	if f.Code != "" && strings.Trim(f.Code, "0123456789.ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" || strings.HasSuffix(f.Code, ".") {
		c.fault("code", "code «%s» may contain only capital letters, digits and dots; write it as on the slip, such as 000.00.16.H29", f.Code)
	}
	checkNames(&c, "units.", f.Units, func(u *Unit) string { return u.ID })
	for i := range f.Units {
		c.checkUnit(&f.Units[i])
	}
	c.checkHeads(f)
	begun := map[string]bool{}
	for i, l := range f.Leave {
		path := "leave." + strconv.Itoa(i)
		c.checkLeave(path, l)
		c.checkSubstitute(path, f, i)
		key := l.key()
		if begun[key] {
			c.fault(path+".from", "officer «%s» has two periods of leave starting on %s; merge them", l.Officer, l.From)
		}
		begun[key] = true
	}
	c.checkBindings("roles.", f.Roles)
	checkNames(&c, "procedures.", f.Procedures, func(p *Procedure) string { return p.Name })
	for _, p := range f.Procedures {
		if parent, _, isOpinion := strings.Cut(p.Name, "--"); isOpinion {
			c.fault("procedures."+p.Name, "an opinion comes with its procedure and is not adopted separately; name «%s» instead", parent)
		}
		c.checkBindings("procedures."+p.Name+".roles.", p.Roles)
		checkNames(&c, "procedures."+p.Name+".within.", p.Within, func(t *Tightening) string { return t.Name })
	}
	return c.faults
}

// checkNames checks names that become keys of facts. Each must be unique, non-empty and
// free of the separators used in keys.
func checkNames[T any](c *checker, prefix string, list []T, name func(*T) string) {
	seen := map[string]bool{}
	for i := range list {
		n := name(&list[i])
		switch {
		case n == "" || strings.ContainsAny(n, "/: "):
			c.fault(prefix+n, "the name «%s» is empty or contains a slash, a colon or a space; choose another", n)
		case seen[n]:
			c.fault(prefix+n, "«%s» appears twice here; keep one", n)
		}
		seen[n] = true
	}
}

type checker struct {
	units    map[string]*Unit
	officers map[string]bool
	faults   []Fault
}

func (c *checker) fault(path string, msg i18n.Msg, args ...any) {
	c.faults = append(c.faults, Fault{Path: path, Text: i18n.T(msg, args...)})
}

func (c *checker) unknown(path string, text i18n.Text, name string) {
	c.faults = append(c.faults, Fault{
		Path: path, Unknown: name,
		Text: i18n.T("no %s named «%s»; declare it or correct the name", text, name),
	})
}

func (c *checker) checkUnit(u *Unit) {
	path := "units." + u.ID
	if u.Parent != "" && c.units[u.Parent] == nil {
		c.unknown(path+".parent", i18n.T("unit"), u.Parent)
	}
	if c.isInCycle(u) {
		c.fault(path+".parent", "unit «%s» is its own superior; correct parent", u.ID)
	}
	for _, old := range u.Succeeds {
		if _, unit, elsewhere := strings.Cut(old, ":"); elsewhere {
			old = unit
		}
		if c.units[old] != nil {
			c.fault(path+".succeeds", "unit «%s» is still in the file, so it cannot have a successor; remove that unit, or remove its name here", old)
		}
	}
	if u.Head != "" && !c.officers[u.Head] {
		c.unknown(path+".head", i18n.T("officer"), u.Head)
	}
	for i, o := range u.Officers {
		if !isOfficerID(o.ID) {
			c.fault(path+".officers."+o.ID, "%q cannot be an officer's id; use at most 128 bytes of printable text with a letter or digit, and no space or colon", o.ID)
		}
		if isReserved(o.ID) {
			c.fault(path+".officers."+o.ID, "«%s» is reserved and cannot be an officer's id; choose another", o.ID)
		}
		if slices.ContainsFunc(u.Officers[:i], func(p Officer) bool { return p.ID == o.ID }) {
			c.fault(path+".officers."+o.ID, "officer «%s» appears twice in this unit; keep one", o.ID)
		}
	}
}

// checkHeads warns if no unit above a staffed unit has a head. While that unit's own
// head is on leave, nobody can assign its cases.
func (c *checker) checkHeads(f *File) {
	warned := map[string]bool{}
	for i := range f.Units {
		u := &f.Units[i]
		top := u
		above := c.units[u.Parent]
		hasHead := len(u.Officers) == 0
		for range len(c.units) {
			if above == nil || hasHead {
				break
			}
			top, hasHead = above, above.Head != ""
			above = c.units[above.Parent]
		}
		if hasHead || above != nil || top == u || warned[top.ID] { // above is non-nil in a cycle
			continue
		}
		warned[top.ID] = true
		c.fault("units."+top.ID, "unit «%s» has no head, so while the head of «%s» is away, nobody can assign the cases there; add a head", top.ID, u.ID)
		c.faults[len(c.faults)-1].Warning = true
	}
}

// isInCycle reports whether a unit is its own ancestor.
func (c *checker) isInCycle(u *Unit) bool {
	at := u
	for range len(c.units) {
		if at = c.units[at.Parent]; at == nil {
			return false
		}
		if at.ID == u.ID {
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
		c.fault(path+".substitute", "officer «%s» cannot be their own substitute; name someone else", l.Officer)
	}
	if l.To < l.From {
		c.fault(path+".to", "the leave ends on %s, before it begins on %s; correct the dates", l.To, l.From)
	}
}

// checkSubstitute warns if the substitute of leave i is on leave too, or if two officers
// substitute for each other.
func (c *checker) checkSubstitute(path string, f *File, i int) {
	l := &f.Leave[i]
	for j := range f.Leave {
		o := &f.Leave[j]
		mutual := o.Substitute == l.Officer
		if o.Officer != l.Substitute || l.Substitute == l.Officer || !l.overlaps(o) || mutual && j < i {
			continue
		}
		from, to := max(l.From, o.From), min(l.To, o.To)
		who := f.DisplayName(l.Officer)
		other := f.DisplayName(l.Substitute)
		c.fault(path+".substitute", "%s substitutes for %s but is also away from %s to %s; name someone else", other, who, from, to)
		fault := &c.faults[len(c.faults)-1]
		fault.Warning = true
		if mutual {
			fault.Text = i18n.T("%s and %s substitute for each other from %s to %s, so both are away; name someone else", who, other, from, to)
		}
	}
}

// overlaps reports whether two leaves have any time in common.
func (l *Leave) overlaps(o *Leave) bool {
	if l.To < o.From || o.To < l.From {
		return false
	}
	return len(l.Hours) == 0 || len(o.Hours) == 0 || slices.ContainsFunc(l.Hours, func(a calendar.Span) bool {
		return slices.ContainsFunc(o.Hours, func(b calendar.Span) bool { return a.From < b.To && b.From < a.To })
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
