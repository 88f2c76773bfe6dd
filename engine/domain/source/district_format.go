package source

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// FormatDistrict returns a district's configuration as a YAML file that [District] can parse. It does not validate the
// values. It escapes all text, so a value cannot inject YAML keys.
func FormatDistrict(file *organisation.File) []byte {
	var top form
	top.set("language", "1")
	top.set("district", scalar(file.District))
	top.set("revision", number(file.Revision))
	top.set("base", scalar(file.Base))
	top.set("title", phrase(file.Title))
	top.set("continues", set(file.Continues))
	top.set("code", scalar(file.Code))
	top.set("province", scalar(file.Province))
	top.set("apply_online", truth(file.ApplyOnline))
	top.set("classes", set(file.Classes))
	top.set("answers", set(file.Answers))

	top.set("calendar", scalar(file.Calendar))
	top.nest("sessions", itemsOf(file.Sessions, formatSessions))
	if file.SessionsFrom != 0 { // 0 means unset, but would be formatted as a date
		top.set("sessions_from", stringer(file.SessionsFrom))
	}
	top.set("announced", listOf(file.Announced, number))
	top.nest("closures", itemsOf(file.Closures, formatClosure))
	top.nest("worked", itemsOf(file.Worked, formatWorkedDay))

	// Write the key "units" even if it is empty, because District requires it. The optional keys "roles" and
	// "procedures" are written in the same way.
	var units form
	for i := range file.Units {
		units.nestOrEmpty(file.Units[i].ID, formatUnit(&file.Units[i]))
	}
	top.nestOrEmpty("units", units)
	top.nest("leave", itemsOf(file.Leave, formatLeave))
	top.nestOrEmpty("roles", formatBindings(file.Roles))

	procedures := formatDistrictProcedures(file.Procedures)
	// omit the key if the calendar and the procedures both come from the province
	if file.Calendar != "" || procedures != nil {
		top.nestOrEmpty("procedures", procedures)
	}
	if file.Wards != nil {
		top.nest("wards", formatWards(file.Wards, file.WardProcedures))
	}

	return []byte(strings.Join(top, "\n") + "\n")
}

func formatDistrictProcedures(procedures []organisation.Procedure) (f form) {
	for _, p := range procedures {
		// Write {} for a procedure without settings, because form.set would omit an empty value.
		f.set(p.Name, cmp.Or(formatDistrictProcedure(p).flow(), "{}"))
	}
	return f
}

func formatWards(wards *organisation.Wards, procedures []organisation.Procedure) (f form) {
	var units form
	for _, u := range wards.Units {
		unit := organisation.Unit{
			Title: u.Title, Parent: u.Parent, Level: u.Level, Division: u.Division, Succeeds: u.Succeeds,
		}
		units.nestOrEmpty(u.ID, formatUnit(&unit))
	}
	f.nestOrEmpty("units", units)
	f.nest("roles", formatBindings(wards.Roles))
	if procedures != nil {
		f.nestOrEmpty("procedures", formatDistrictProcedures(procedures))
	}
	return f
}

func formatSessions(sessions calendar.Sessions) (f form) {
	f.set("days", stringer(sessions.Days))
	f.set("hours", listOf(sessions.Hours, stringer))
	f.set("season", stringer(sessions.Season))
	return f
}

func formatClosure(closure calendar.Closure) (f form) {
	f.set("date", stringer(closure.Date))
	f.set("hours", listOf(closure.Hours, stringer))
	f.set("title", phrase(closure.Title))
	f.set("basis", listOf(closure.Basis, inQuotes))
	return f
}

func formatWorkedDay(day calendar.WorkedDay) (f form) {
	f.set("date", stringer(day.Date))
	f.set("for", stringer(day.For))
	f.set("title", phrase(day.Title))
	f.set("basis", listOf(day.Basis, inQuotes))
	return f
}

func formatLeave(leave organisation.Leave) (f form) {
	f.set("officer", scalar(leave.Officer))
	f.set("from", stringer(leave.From))
	f.set("to", stringer(leave.To))
	f.set("hours", listOf(leave.Hours, stringer))
	f.set("substitute", scalar(leave.Substitute))
	return f
}

// formatDistrictProcedure returns the YAML keys for a district's settings of one procedure. The result is empty if the
// district sets neither a version nor roles.
func formatDistrictProcedure(p organisation.Procedure) (f form) {
	f.set("version", number(p.Version))
	f.set("roles", formatBindings(p.Roles).flow())
	return f
}

// nestOrEmpty adds a YAML key with inner as its indented block. Unlike nest, it writes "key: {}" if inner is empty,
// instead of omitting the key.
func (f *form) nestOrEmpty(key string, inner form) {
	if len(inner) == 0 {
		f.set(key, "{}")
		return
	}
	f.nest(key, inner)
}

// itemsOf returns the lines of a YAML list of maps, with each item on one line, as in "- {a: 1, b: 2}".
func itemsOf[T any](items []T, format func(T) form) (lines form) {
	for _, x := range items {
		lines = append(lines, "- "+format(x).flow())
	}
	return lines
}

func stringer[T fmt.Stringer](v T) string { return scalar(v.String()) }

func formatUnit(unit *organisation.Unit) (f form) {
	f.set("title", phrase(unit.Title))
	f.set("parent", scalar(unit.Parent))
	f.set("level", scalar(unit.Level))
	f.set("division", scalar(unit.Division))
	f.set("head", scalar(unit.Head))
	f.set("assignment", scalar(string(unit.Assignment)))
	f.set("phone", scalar(unit.Phone))
	f.set("address", scalar(unit.Address))
	f.set("email", scalar(unit.Email))
	f.set("succeeds", set(unit.Succeeds))

	var officers form
	for _, officer := range unit.Officers {
		officers.set(officer.ID, cmp.Or(formatOfficer(officer).flow(), "{}"))
	}
	f.nest("officers", officers)
	return f
}

func formatOfficer(officer organisation.Officer) (f form) {
	f.set("name", scalar(officer.Name))
	f.set("login", scalar(officer.Login))
	f.set("email", scalar(officer.Email))
	f.set("roles", set(officer.Roles))
	return f
}

func formatBindings(list []organisation.Binding) (f form) {
	for _, b := range list {
		f.set(b.Role, set(b.Units))
	}
	return f
}
