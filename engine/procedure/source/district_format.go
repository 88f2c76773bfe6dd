package source

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// FormatDistrict writes a district as a file that [District] reads back. All text is escaped: an
// invalid value causes an error when the file is read, and cannot inject a key.
func FormatDistrict(f *organisation.File) []byte {
	var top, units, procedures form
	top.set("language", "1")
	top.set("district", scalar(f.District))
	top.set("revision", number(f.Revision))
	top.set("base", scalar(f.Base))
	top.set("title", phrase(f.Title))
	top.set("continues", set(f.Continues))
	top.set("code", scalar(f.Code))
	top.set("province", scalar(f.Province))
	top.set("answers", set(f.Answers))
	top.set("calendar", scalar(f.Calendar))
	top.nest("sessions", itemsOf(f.Sessions, func(s calendar.Sessions) (x form) {
		x.set("days", stringer(s.Days))
		x.set("hours", listOf(s.Hours, stringer))
		x.set("season", stringer(s.Season))
		return x
	}))
	top.set("announced", listOf(f.Announced, number))
	top.nest("closures", itemsOf(f.Closures, func(c calendar.Closure) (x form) {
		x.set("date", stringer(c.Date))
		x.set("hours", listOf(c.Hours, stringer))
		x.set("title", phrase(c.Title))
		x.set("basis", listOf(c.Basis, inQuotes))
		return x
	}))
	top.nest("worked", itemsOf(f.Worked, func(w calendar.WorkedDay) (x form) {
		x.set("date", stringer(w.Date))
		x.set("for", stringer(w.For))
		x.set("title", phrase(w.Title))
		x.set("basis", listOf(w.Basis, inQuotes))
		return x
	}))
	for i := range f.Units {
		units.nestOrEmpty(f.Units[i].ID, formatUnit(&f.Units[i]))
	}
	top.nestOrEmpty("units", units)
	top.nest("leave", itemsOf(f.Leave, func(l organisation.Leave) (x form) {
		x.set("officer", scalar(l.Officer))
		x.set("from", stringer(l.From))
		x.set("to", stringer(l.To))
		x.set("hours", listOf(l.Hours, stringer))
		x.set("substitute", scalar(l.Substitute))
		return x
	}))
	top.nestOrEmpty("roles", formatBindings(f.Roles))
	for _, p := range f.Procedures {
		var x, within form
		for _, t := range p.Within {
			within.set(t.Name, formatTightening(t.Items))
		}
		x.set("version", number(p.Version))
		x.set("roles", formatBindings(p.Roles).flow())
		x.set("within", within.flow())
		procedures.set(p.Name, cmp.Or(x.flow(), "{}"))
	}
	top.nestOrEmpty("procedures", procedures)
	return []byte(strings.Join(top, "\n") + "\n")
}

// nestOrEmpty is nest for a key that must be there.
func (f *form) nestOrEmpty(key string, inner form) {
	if f.nest(key, inner); len(inner) == 0 {
		f.set(key, "{}")
	}
}

// itemsOf writes a list with one item on each line.
func itemsOf[T any](items []T, format func(T) form) (lines form) {
	for _, x := range items {
		lines = append(lines, "- "+format(x).flow())
	}
	return lines
}

func stringer[T fmt.Stringer](v T) string { return scalar(v.String()) }

func formatUnit(u *organisation.Unit) (f form) {
	f.set("title", phrase(u.Title))
	f.set("parent", scalar(u.Parent))
	f.set("level", scalar(u.Level))
	f.set("division", scalar(u.Division))
	f.set("head", scalar(u.Head))
	f.set("phone", scalar(u.Phone))
	f.set("address", scalar(u.Address))
	f.set("succeeds", set(u.Succeeds))
	var officers form
	for _, o := range u.Officers {
		var x form
		x.set("name", scalar(o.Name))
		x.set("login", scalar(o.Login))
		x.set("email", scalar(o.Email))
		x.set("listed_as", scalar(o.ListedAs))
		x.set("roles", set(o.Roles))
		officers.set(o.ID, cmp.Or(x.flow(), "{}"))
	}
	f.nest("officers", officers)
	return f
}

func formatBindings(list []organisation.Binding) (f form) {
	for _, b := range list {
		f.set(b.Role, set(b.Units))
	}
	return f
}

func formatTightening(items []organisation.TightenedLimit) string {
	var a procedure.AllowanceDef
	for _, l := range items {
		a.Limits = append(a.Limits, procedure.LimitDef{When: l.When, Limit: procedure.Limit{Limit: l.Limit}})
	}
	return formatAllowance(a)
}
