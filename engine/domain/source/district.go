package source

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// DistrictFile is a parsed YAML file that configures a district's units, staff, calendar and procedures. It remembers
// the position of each key, so that later checks can report line numbers.
type DistrictFile struct {
	// File holds the values that could be parsed, and is never nil. Do not use it if any diagnostic is an error.
	*organisation.File
	// AllowsVacancies makes Check report a role that has no officer as a warning, never as an error. By default, it is
	// an error if the file also changes the role's units or the procedure's version.
	AllowsVacancies bool

	reader *reader
}

// District parses a district's configuration file, and runs the checks that need no other files. The file name is used
// only in diagnostics. Call [DistrictFile.Diagnostics] to get the problems, or [DistrictFile.Check] to also check the
// file against its procedures.
//
// A district that inherits its configuration from a province has an incomplete file, so District checks only that
// file's syntax. Use [CompletedDistrict] to check it fully.
func District(file string, b []byte) DistrictFile {
	district, parsed := readDistrict(file, b)
	if parsed && !district.isOfMember() {
		district.checkAlone(nil)
	}
	return district
}

// CompletedDistrict is like [District], but also validates the file of a district that inherits configuration from its
// province. After parsing, it calls the given function, which must add the inherited configuration to the file and
// return any conflicts. The completed file is then checked like any other district file.
func CompletedDistrict(
	file string, b []byte, complete func(*organisation.File) []organisation.Diagnostic,
) DistrictFile {
	district, parsed := readDistrict(file, b)
	if parsed {
		district.checkAlone(complete(district.File))
	}
	return district
}

func readDistrict(file string, b []byte) (district DistrictFile, parsed bool) {
	district.File = new(organisation.File)
	district.reader, parsed = decodeFile(file, b, districtKeys(district.File))
	return district, parsed
}

// isOfMember reports whether the file appears to belong to a member district, which inherits its calendar and other
// configuration from a province. Any of these signs is enough:
//
//   - The inherited configuration has already been added (Membership is set).
//   - The file names a province but no calendar.
//   - The file was exported (Base is set) and has no calendar. This covers a district that is leaving its province, and
//     so no longer names it.
func (d DistrictFile) isOfMember() bool {
	leavesOutCalendar := d.Calendar == "" && (d.Province != "" || d.Base != "")
	return d.Membership != nil || leavesOutCalendar
}

// reportMissingKeys records an error if the district file lacks its calendar, its units or a unit's title. The decoder
// cannot require these keys, because a district may inherit their values from its province.
func (d DistrictFile) reportMissingKeys() {
	require := func(path string, hasValue bool) {
		isWritten := d.reader.positions.has(path) || slices.Contains(d.reader.misspelt, path)
		if !hasValue && !isWritten {
			d.reader.addError("C04", path, lastKey(path), wantKey)
		}
	}

	require("calendar", d.Calendar != "")
	require("units", d.Units != nil)
	for _, unit := range d.Units {
		require("units."+unit.ID+".title", !unit.Title.IsZero())
	}
}

// checkAlone validates a district file without consulting procedures or other districts. It records the diagnostics in
// d.reader, together with those that the caller passes in. A problem is omitted if it is only a consequence of an
// earlier error.
func (d DistrictFile) checkAlone(known []organisation.Diagnostic) {
	d.reportMissingKeys()

	// An unknown key in a unit can cause errors about undeclared names. For example, the typo "oficers:" leaves the
	// unit's officers undeclared, and each mention of them would be another error.
	hasUnknownKey := slices.ContainsFunc(d.reader.diagnostics, func(f Diagnostic) bool {
		return f.Code == "C01" && strings.HasPrefix(f.Path, "units.")
	})

	for _, found := range append(known, d.File.Check()...) {
		path := countFromOne(found.Path)
		isUnknownName := found.Unknown != ""
		// A value that failed to parse is empty or incomplete in d.File, so File.Check reports it a second time.
		followsFromEarlier := d.reader.hasDiagnostic(path, path) || (isUnknownName && hasUnknownKey)
		if followsFromEarlier {
			continue
		}

		// An undeclared name is probably misspelt, so suggest a similar declared name.
		if isUnknownName {
			diag := d.reader.addError("C03", path, excerpt(found.Unknown))
			diag.Hint = didYouMean(found.Unknown, districtNames(d.File, path))
			continue
		}

		diag := d.reader.addError("C04", path)
		diag.Message = found.Text
		diag.Warning = found.Warning
	}
}

// Diagnostics returns the errors and warnings that [District] found.
func (d DistrictFile) Diagnostics() Diagnostics { return slices.Clone(d.reader.diagnostics).sorted() }

// Warning creates a warning with the given message, positioned at a path in the file such as "procedures.permit". It
// does not add the warning to the file's diagnostics.
func (d DistrictFile) Warning(path string, message i18n.Text) Diagnostic {
	at := d.reader.positions.At(path)
	return Diagnostic{
		File:       d.reader.file,
		Line:       at.Line,
		Col:        at.Col,
		Diagnostic: procedure.Diagnostic{Code: "C04", Path: path, Warning: true},
		Message:    message,
	}
}

// districtKeys returns a decoder that stores the top-level keys of a district file in f.
func districtKeys(f *organisation.File) mapping {
	return mapping{
		required("language", language),
		required("district", id(&f.District)),
		key("revision", positiveInt(&f.Revision)),
		key("base", word(&f.Base)),
		key("title", text(&f.Title)),
		key("continues", words(&f.Continues)),
		key("code", word(&f.Code)),
		key("province", word(&f.Province)),
		key("apply_online", boolean(&f.ApplyOnline)),
		key("classes", words(&f.Classes)),
		key("answers", words(&f.Answers)),
		key("calendar", word(&f.Calendar)),
		key("sessions", items(&f.Sessions, sessionKeys)),
		key("sessions_from", date(&f.SessionsFrom)),
		key("closures", with(&f.Closures, (*reader).closures)),
		key("worked", items(&f.Worked, workedDayKeys)),
		key("announced", items(&f.Announced, positiveInt[int])),
		key("units", entries(&f.Units, unit)),
		key("leave", items(&f.Leave, leaveKeys)),
		key("roles", with(&f.Roles, (*reader).bindings)),
		key("procedures", with(&f.Procedures, (*reader).districtProcedures)),
		key("wards", wardKeys(f)),
	}
}

// wardKeys returns the decoder for the key "wards" in a province's file. That key defines the units, role assignments
// and procedures that the province's wards share. The values are stored in f.Wards and f.WardProcedures.
func wardKeys(f *organisation.File) decoder {
	procedures := func(r *reader, n *node, path string) []organisation.Procedure {
		// Never return nil, because nil means that the key is absent.
		return append([]organisation.Procedure{}, r.districtProcedures(n, path)...)
	}
	return with(&f.Wards, func(r *reader, n *node, path string) *organisation.Wards {
		wards := new(organisation.Wards)
		mapping{
			required("units", entries(&wards.Units, standardUnit)),
			key("roles", with(&wards.Roles, (*reader).bindings)),
			key("procedures", with(&f.WardProcedures, procedures)),
		}.decode(r, n, path)
		return wards
	})
}

func standardUnit(u *organisation.StandardUnit, name string) decoder {
	u.ID = name
	return withID(name, mapping{
		required("title", text(&u.Title)),
		key("parent", id(&u.Parent)),
		key("level", word(&u.Level)),
		key("division", word(&u.Division)),
		key("succeeds", words(&u.Succeeds)),
	})
}

func unit(u *organisation.Unit, name string) decoder {
	u.ID = name
	return withID(name, unitKeys(u))
}

func unitKeys(u *organisation.Unit) mapping {
	return mapping{
		key("title", text(&u.Title)),
		key("parent", id(&u.Parent)),
		key("level", word(&u.Level)),
		key("division", word(&u.Division)),
		key("head", officerID(&u.Head)),
		key("assignment", with(&u.Assignment, (*reader).assignment)),
		key("phone", str(&u.Phone)),
		key("address", str(&u.Address)),
		key("email", with(&u.Email, (*reader).email)),
		key("officers", entries(&u.Officers, officer)),
		key("succeeds", words(&u.Succeeds)),
	}
}

// assignment parses a unit's key "assignment", which says how to choose an officer for a case automatically. The only
// supported rule is [organisation.LeastLoaded]. Any other value is recorded as an error.
func (r *reader) assignment(n *node, path string) organisation.Assignment {
	rule := organisation.Assignment(r.str(n, path, wantString))
	if rule != organisation.LeastLoaded && !r.hasDiagnostic(path, path) {
		r.addError("C04", path, excerpt(string(rule)), string(organisation.LeastLoaded))
	}
	return rule
}

// officer returns a decoder that stores one officer of a district file in o. The name parameter is the officer's ID.
// The YAML value is either the officer's roles alone, or a map with the roles and personal details.
func officer(o *organisation.Officer, name string) decoder {
	o.ID = name
	return decodeFunc(func(r *reader, n *node, path string) {
		if n.kind == mapNode {
			officerKeys(o).decode(r, n, path)
		} else {
			o.Roles = r.names(n, path)
		}
	})
}

func officerKeys(o *organisation.Officer) mapping {
	return mapping{
		key("name", str(&o.Name)),
		key("login", str(&o.Login)),
		key("email", with(&o.Email, (*reader).email)),
		key("roles", words(&o.Roles)),
	}
}

// validEmail matches a single email address without a display name. Such an address is safe to put in a mail header.
var validEmail = regexp.MustCompile(`^[A-Za-z0-9._%+'-]{1,64}@[A-Za-z0-9][A-Za-z0-9.-]{0,188}$`)

func (r *reader) email(n *node, path string) string {
	s := r.str(n, path, wantString)
	if !validEmail.MatchString(s) && !r.hasDiagnostic(path, path) {
		r.addError("C04", path, excerpt(s), i18n.T("an e-mail address, such as my@ward.example").String())
	}
	return s
}

// withID wraps the decoder of a unit, so that it also records an error if name is not a valid unit ID.
func withID(name string, value decoder) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		r.checkID(name, path)
		value.decode(r, n, path)
	})
}

func leaveKeys(l *organisation.Leave) mapping {
	return mapping{
		required("officer", officerID(&l.Officer)),
		required("from", date(&l.From)),
		required("to", date(&l.To)),
		key("hours", with(&l.Hours, (*reader).hours)),
		key("substitute", officerID(&l.Substitute)),
	}
}

func sessionKeys(s *calendar.Sessions) mapping {
	return mapping{
		required("days", textValue(&s.Days, wantDays)),
		required("hours", with(&s.Hours, (*reader).hours)),
		key("season", textValue(&s.Season, wantSeason)),
	}
}

// hours parses a list of time ranges within a day, such as ["08:00-12:00", "13:00-17:00"]. It records an error for an
// empty list, which could mean either all day or never.
func (r *reader) hours(n *node, path string) []calendar.Session {
	var list []calendar.Session
	r.list(n, path, func(item *node, at string) {
		var span calendar.Session
		if r.unmarshal(item, at, wantHours, &span) {
			list = append(list, span)
		}
	})

	if list == nil && !r.hasDiagnostic(path, path) {
		r.addError("C04", path, "hours", wantHours)
	}
	return list
}

// closureKeys returns a decoder that stores a closure in c. If the closure lasts several days, its final date (the key
// "to") is stored in last.
func closureKeys(c *calendar.Closure, last *calendar.Date) mapping {
	return mapping{
		required("date", date(&c.Date)),
		key("to", date(last)),
		key("hours", with(&c.Hours, (*reader).hours)),
		required("title", text(&c.Title)),
		key("basis", strs(&c.Basis)),
	}
}

// closures parses a list of holidays and other times when the office is closed. It expands each range of dates into one
// Closure per date. It records an error if a range ends before it starts, or more than 366 days later.
func (r *reader) closures(n *node, path string) []calendar.Closure {
	// Limit the range, because otherwise a mistyped year could close the office for years.
	const maxRangeDays = 366
	var all []calendar.Closure
	r.list(n, path, func(item *node, at string) {
		var closure calendar.Closure
		var last calendar.Date
		closureKeys(&closure, &last).decode(r, item, at)

		lastPath := at + ".to"
		// A closure without the key "to" lasts one day. Test for the key itself, because an invalid date also decodes
		// as zero.
		if !r.positions.has(lastPath) {
			last = closure.Date
		}
		if last < closure.Date || last-closure.Date > maxRangeDays {
			// A missing or invalid date has already been reported.
			if !r.hasDiagnostic(at, lastPath) && !r.hasDiagnostic(at, at+".date") {
				r.addError("C04", lastPath, "to", i18n.T("an end date that is at most a year after the start date (the key date)").String())
			}
			return
		}

		for ; closure.Date <= last; closure.Date++ {
			all = append(all, closure)
		}
	})
	return all
}

// bindings parses a YAML map that assigns each role to one or more units, such as "inspector: [highways]". It records
// an error for a role without units.
func (r *reader) bindings(n *node, path string) []organisation.Binding {
	var list []organisation.Binding
	r.entries(n, path, func(role string, v *node, at string) {
		b := organisation.Binding{Role: role, Units: r.names(v, at)}
		if len(b.Units) == 0 && !r.hasDiagnostic(path, at) {
			r.addError("C04", at, role, i18n.T("at least one unit").String())
		}
		list = append(list, b)
	})
	return list
}

// districtProcedures parses the procedures that a district runs. The YAML value is either a list of names, or a map
// from each name to optional settings such as the version.
func (r *reader) districtProcedures(n *node, path string) (list []organisation.Procedure) {
	if n.kind == listNode {
		return r.listedProcedures(n, path)
	}

	r.entries(n, path, func(name string, settings *node, at string) {
		p := organisation.Procedure{Name: name}
		if settings.kind != emptyNode {
			districtProcedureKeys(&p, name).decode(r, settings, at)
		}
		list = append(list, p)
	})
	return list
}

// listedProcedures parses the procedures that a district runs, when its file gives them as a plain list of names.
// Duplicate names are ignored.
func (r *reader) listedProcedures(n *node, path string) (list []organisation.Procedure) {
	r.list(n, path, func(item *node, at string) {
		name := r.name(item, at)
		isRepeated := slices.ContainsFunc(list, func(p organisation.Procedure) bool { return p.Name == name })
		if name == "" || isRepeated {
			return
		}

		// Record the item's position under "procedures.NAME" too, because later checks report problems at that path.
		p := organisation.Procedure{Name: name}
		r.positions[pathOf(&p)] = r.positions.At(at)
		list = append(list, p)
	})
	return list
}

func districtProcedureKeys(p *organisation.Procedure, name string) mapping {
	p.Name = name
	return mapping{
		key("version", positiveInt(&p.Version)),
		key("roles", with(&p.Roles, (*reader).bindings)),
	}
}

// countFromOne converts the path in a diagnostic from package organisation to this package's format. Package
// organisation numbers list items from 0 and this package numbers them from 1, so "leave.0.from" becomes
// "leave.1.from". Only paths under "leave" and "classes" are changed. In other paths a number is a name, such as a
// unit's ID.
func countFromOne(path string) string {
	keys := strings.Split(path, ".")
	if keys[0] != "leave" && keys[0] != "classes" {
		return path
	}

	for i, key := range keys {
		if index, err := strconv.Atoi(key); err == nil {
			keys[i] = strconv.Itoa(index + 1)
		}
	}
	return strings.Join(keys, ".")
}

// districtNames returns the declared IDs that would be valid at a path in a district file, as candidates for a "did you
// mean" hint. It returns unit IDs if the path expects a unit, and otherwise officer IDs.
func districtNames(f *organisation.File, path string) []string {
	expectsUnit := strings.HasSuffix(path, ".parent") || strings.Contains(path, "roles.")

	var names []string
	if strings.HasPrefix(path, "wards.") {
		for _, unit := range f.Wards.Units {
			names = append(names, unit.ID)
		}
		return names
	}

	for _, unit := range f.Units {
		if expectsUnit {
			names = append(names, unit.ID)
			continue
		}
		for _, officer := range unit.Officers {
			names = append(names, officer.ID)
		}
	}
	return names
}
