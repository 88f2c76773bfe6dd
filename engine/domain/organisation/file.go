package organisation

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// File is the parsed content of a district file, in which an administrator describes a district's units, staff,
// calendar and procedures. Lists keep the order of the file, but the order matters only where noted.
type File struct {
	District string
	// Revision numbers the successive editions of the file from 1, or is 0 if the file has no number. The configuration
	// log remembers the highest revision, so that loading an older file cannot undo a newer one. Revision is not among
	// the [File.Facts].
	Revision int
	// Base is a digest of the district's configuration at the time when this file was exported, or "" if the file is
	// not an export. Loading the file is refused if the configuration has changed since then. Base is not among the
	// [File.Facts].
	Base string
	// Continues names the districts that this district replaces after a merger, split or renaming. Their open cases
	// stay in their own logs, but this district handles them.
	Continues []string
	// ContinuedBy names the district that has taken over this district's cases. Only [File.ForContinued] sets it.
	ContinuedBy string
	// Title is the district's display name. Like the names of officers, it is stored outside the configuration log.
	Title i18n.Text
	// Code is the office's code on official documents, such as "000.00.16.H29" (Circular
	// 01/2018/TT-VPCP, art. 19). Case numbers begin with it or, if it is empty, with the district's
	// name.
	Code string
	// Province names the district's province, or is "". Districts of the same province may ask each other to work on a
	// case, and their front desks receive applications for each other.
	Province string
	// ApplyOnline allows signed-in applicants to submit applications on the server's own public pages.
	ApplyOnline bool
	// Classes lists the categories to which the district belongs, such as "remote". A procedure can set different time
	// limits for each class.
	Classes []string
	// Answers names the districts outside its province that may ask this district to work on their cases, for example
	// to give an opinion. See [View.ConsentsTo].
	Answers []string
	// Calendar names the base calendar of office hours and holidays. Sessions, Closures, Worked and Announced are the
	// district's changes to that calendar; see [calendar.Overrides].
	Calendar  string
	Sessions  []calendar.Sessions
	Closures  []calendar.Closure
	Worked    []calendar.WorkedDay
	Announced []int
	// SessionsFrom is the date from which the file's office hours apply. If it is zero, they apply from the date for
	// which the file is scheduled, or else from the first full day after it is loaded. An exported file omits the date,
	// because the configuration log already has the hours of each day.
	SessionsFrom calendar.Date
	Units        []Unit
	Leave        []Leave
	// Roles binds each role to the units that perform it. A procedure can override these bindings in [Procedure.Roles].
	Roles      []Binding
	Procedures []Procedure
	// Wards holds the units and role bindings that a province prescribes for its wards. It is nil unless the district
	// is a province. To change it, replace the pointer; never modify the value.
	Wards *Wards
	// WardProcedures lists the procedures that a province chooses for its wards to run. Nil keeps the current choice.
	// An empty list withdraws all the procedures that earlier files listed.
	WardProcedures []Procedure
	// Membership is nil unless the district takes its units and role bindings from its province. It cannot be written
	// in a district file; [File.Follow] sets it.
	Membership *Membership
}

// HasOfficer reports whether any unit in the file has the given person as an officer or as its head.
func (f *File) HasOfficer(officer string) bool {
	return slices.ContainsFunc(f.Units, func(u Unit) bool { return u.Head == officer || u.ListsOfficer(officer) })
}

// ForContinued returns a shallow copy of f that can be recorded in the configuration log of a former district. It is
// needed when f's district has taken over the former district, for example in a merger.
//
// The cases stay in the former district, but the new district's officers now handle them. The former district's
// configuration must therefore list the new units, staff, role bindings and leave.
//
// district is the former district's id, and current is its view.
func (f *File) ForContinued(district string, current *View) *File {
	g := *f
	g.Revision = 0
	g.District = district
	g.ContinuedBy = f.District
	g.Continues = current.Continues()
	g.Wards = current.Wards()
	return &g
}

// ownUnits takes a list of dissolved units, as found in [Unit.Succeeds], and returns the ids of those that belonged to
// f's district. An id in the list may have the prefix "district:", because merged districts can have used the same id.
// For example, in district "a" the list [desk a:tax b:tax] gives [desk tax].
func (f *File) ownUnits(succeeded []string) []string {
	var list []string
	for _, old := range succeeded {
		if district, unit, elsewhere := strings.Cut(old, ":"); !elsewhere {
			list = append(list, old)
		} else if district == f.District {
			list = append(list, unit)
		}
	}
	return list
}

// People returns the personal details of the file's officers, keyed by officer id. If an officer is listed in several
// units, the first non-empty details are used.
func (f *File) People() map[string]Person {
	all := map[string]Person{}
	for _, u := range f.Units {
		for _, o := range u.Officers {
			if all[o.ID] == (Person{}) {
				all[o.ID] = o.Person
			}
		}
	}
	return all
}

// Mention names one or more officers in an error message about a district file. The wording is chosen only when the
// message is shown, because some readers know the officers' ids and others do not. [Mention.String] includes the ids,
// and [Mention.Names] omits them.
type Mention struct {
	ids    []string
	people map[string]Person
}

// Mention looks up the names of the officers with the given ids, and returns a value that lists those officers in an
// error message.
func (f *File) Mention(officers ...string) Mention {
	return Mention{ids: officers, people: f.People()}
}

// String lists the officers by name and id, as in "Lan (“lan”), “minh”", where the second officer has no name. The ids
// help a reader who edits the district file.
func (m Mention) String() string {
	parts := make([]string, len(m.ids))
	for i, id := range m.ids {
		parts[i] = "“" + id + "”"
		if name := m.people[id].Name; name != "" {
			parts[i] = name + " (" + parts[i] + ")"
		}
	}
	return strings.Join(parts, ", ")
}

// Names lists the officers by name, separated by commas. It is meant for web forms, whose users do not see ids. An
// officer who has no name is listed by id.
func (m Mention) Names() string {
	parts := make([]string, len(m.ids))
	for i, id := range m.ids {
		parts[i] = cmp.Or(m.people[id].Name, "“"+id+"”")
	}
	return strings.Join(parts, ", ")
}

// Overrides returns the file's changes to its base calendar.
func (f *File) Overrides() calendar.Overrides {
	return calendar.Overrides{
		District:  f.District,
		Sessions:  f.Sessions,
		Closures:  f.Closures,
		Worked:    f.Worked,
		Announced: f.Announced,
	}
}

// Unit is an office within a district, such as the front desk. A district's units form one or more trees.
type Unit struct {
	ID    string    `json:"-"`
	Title i18n.Text `json:"title"`
	// Parent is the id of the unit directly above this unit, or "" for a top-level unit.
	Parent string `json:"parent,omitempty"`
	Level  string `json:"level,omitempty"`
	// Division names the group of units to which this unit belongs. Journal entries record it with the case's assignee.
	// In a View, it defaults to the parent's division, or to the unit's own id if there is no parent.
	Division string `json:"division,omitempty"`
	// Head is the id of the officer who supervises the unit, and who may assign and release its cases. The head may be
	// an officer of any unit.
	Head     string    `json:"head,omitempty"`
	Officers []Officer `json:"officers,omitempty"`
	// Assignment says how the unit's cases are assigned to officers. If it is "", a case waits until an officer claims
	// it or the head assigns it.
	Assignment Assignment `json:"assignment,omitempty"`
	// Phone, Address and Email are the unit's contact details for applicants. They are public.
	Phone   string `json:"phone,omitempty"`
	Address string `json:"address,omitempty"`
	Email   string `json:"email,omitempty"`
	// Succeeds names the dissolved units whose open cases this unit takes over after a merger, split, renaming or
	// closure. If two merged districts used the same unit id, write "district:unit" to say which unit is meant.
	Succeeds []string `json:"succeeds,omitempty"`
}

// Assignment is a rule by which the cases that reach a unit are given to its officers automatically.
type Assignment string

// LeastLoaded gives a case to the eligible officer who has the fewest open cases.
const LeastLoaded Assignment = "least_loaded"

// ListsOfficer reports whether a person is among the unit's officers, with or without a role.
func (u *Unit) ListsOfficer(officer string) bool {
	return slices.ContainsFunc(u.Officers, func(o Officer) bool { return o.ID == officer })
}

// OfficersInRole returns the ids of the unit's officers who have the given role, as defined by [Officer.HasRole].
func (u *Unit) OfficersInRole(role string) []string {
	var list []string
	for i := range u.Officers {
		if u.Officers[i].HasRole(role) {
			list = append(list, u.Officers[i].ID)
		}
	}
	return list
}

// HasMember reports whether a person heads the unit or has a role in it.
func (u *Unit) HasMember(officer string) bool {
	if officer != "" && u.Head == officer {
		return true
	}
	return slices.ContainsFunc(u.Officers, func(o Officer) bool { return o.ID == officer && len(o.Roles) > 0 })
}

// Built-in roles, which no procedure declares. An Auditor may query a district's cases, and an Administrator may change
// its configuration. Either role may be bound to a unit of another district, such as an inspectorate that oversees many
// districts.
const (
	Auditor       = "auditor"
	Administrator = "administrator"
)

// ListReader is a built-in role for staff who have no role in any procedure. It grants the rights that every officer
// has, such as reading the lists of cases.
const ListReader = "list_reader"

// AnyRole is a wildcard role. It is used when another district asks a unit for an opinion, because the two districts
// may have no role names in common. It matches every role that is not built in, and also the built-in role ListReader.
// A district file cannot name AnyRole.
const AnyRole = "*"

// IsBuiltInRole reports whether role is defined by the engine, and not by a procedure.
func IsBuiltInRole(role string) bool {
	return role == Auditor || role == Administrator || role == ListReader
}

// Officer is a person in a unit, with the roles they have there. A person may be in
// several units.
type Officer struct {
	// ID identifies the officer in journals, from which it can never be erased. It is printable text, such as an e-mail
	// address. It must contain a letter or digit, and no space or colon.
	ID    string   `json:"id"`
	Roles []string `json:"roles,omitempty"`
	// Person holds the personal details. They are kept out of the unit's record in the configuration log, so that they
	// can be erased.
	Person `json:"-"`
}

// HasRole reports whether the officer has the given role. For the wildcard role, see [AnyRole].
//
// A role can have the form rank@body, such as "head@tax" for the head of the tax office. An officer with the plain role
// "head" matches that too. HasRole does not check that the officer works in the tax office.
func (o *Officer) HasRole(role string) bool {
	if role == AnyRole {
		return slices.ContainsFunc(o.Roles, func(held string) bool { return held == ListReader || !IsBuiltInRole(held) })
	}
	if slices.Contains(o.Roles, role) {
		return true
	}

	rank, _, hasBody := strings.Cut(role, "@")
	return hasBody && slices.Contains(o.Roles, rank)
}

// MaxOfficerID is the maximum length of an officer's id, in bytes.
const MaxOfficerID = 128

// isOfficerID reports whether id is a valid officer id, such as "lan" or an e-mail address. A valid id is printable
// text with at least one letter or digit, and no space or colon. It must be in Unicode normal form NFC, because ids are
// compared byte for byte.
func isOfficerID(id string) bool {
	if len(id) > MaxOfficerID || !utf8.ValidString(id) || !norm.NFC.IsNormalString(id) {
		return false
	}

	isForbidden := func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' || r == ':' }
	isLetterOrDigit := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	return !strings.ContainsFunc(id, isForbidden) && strings.ContainsFunc(id, isLetterOrDigit)
}

// isReserved reports whether id is reserved for an actor who is not an officer: the applicant, a parent case or a
// program.
func isReserved(id string) bool { return id == "applicant" || id == "parent" || id == "program" }

// Person is an officer's display name, login and e-mail address. Each may be empty.
type Person struct {
	Name  string `json:"name,omitempty"`
	Login string `json:"login,omitempty"`
	Email string `json:"email,omitempty"`
}

// Namesakes returns a label for each of people who shares a name with another, such as "Trần Văn Hùng (hungtv2)". The
// label adds the login, or else the id. Both maps are keyed by id.
func Namesakes(people map[string]Person) map[string]string {
	ids := slices.Sorted(maps.Keys(people))
	count := map[string]int{}
	for _, id := range ids {
		count[strings.ToLower(people[id].Name)]++
	}

	labels := map[string]string{}
	for _, id := range ids {
		if person := people[id]; person.Name != "" && count[strings.ToLower(person.Name)] > 1 {
			labels[id] = person.Name + " (" + cmp.Or(person.Login, id) + ")"
		}
	}
	return labels
}

// Leave is a period in which an officer is absent. From and To are inclusive dates in the district's time zone.
type Leave struct {
	Officer string        `json:"officer"`
	From    calendar.Date `json:"from"`
	To      calendar.Date `json:"to"`
	// Hours are the hours of absence on each date. If empty, the leave lasts all day.
	Hours []calendar.Session `json:"hours,omitempty"`
	// Substitute is the id of the officer who acts for the absent officer, or "" if there is none.
	Substitute string `json:"substitute,omitempty"`
}

// Binding says which units perform a role. The first unit is the default.
//
// Some roles belong to a particular body: for example, "head@tax" is the head of the tax office. Setting Role to just
// "tax" binds all the roles of that body at once.
//
// A unit of another district is written "district:unit". A case can reach such a unit only by opening a child case
// there.
type Binding struct {
	Role  string   `json:"role"`
	Units []string `json:"units"`
}

// Procedure is a procedure that the district runs.
type Procedure struct {
	Name string
	// Version is the procedure's version, or 0 if the file gives none. It must be set before the file is recorded in
	// the configuration log.
	Version int
	// Roles holds bindings for this procedure only. They override the bindings of the same roles in [File.Roles].
	Roles []Binding
}
