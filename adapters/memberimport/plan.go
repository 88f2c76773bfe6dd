package memberimport

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

const (
	wardLevel       = "commune"
	departmentLevel = "province"
)

// levels interprets the workbook's Level column, which says whether a district is a ward or a department of the
// province. The keys are the accepted English and Vietnamese words, normalised with i18n.Fold. An empty cell means a
// ward.
var levels = map[string]string{
	"": wardLevel, wardLevel: wardLevel, "ward": wardLevel, "xa": wardLevel, "capxa": wardLevel, "phuong": wardLevel,
	"dackhu": wardLevel, departmentLevel: departmentLevel, "tinh": departmentLevel, "captinh": departmentLevel,
}

// plan holds the state for converting the rows of a workbook into configuration files for a province's districts. Its
// methods do not access the database.
type plan struct {
	*book
	province *organisation.File
	existing signin.Officers // all districts in the database, including those that were merged into others
	members  []*member       // the districts that have a row in either sheet
	byCode   map[string]*member
	notes    Remarks
}

// member holds the state of the import for one district of the province. The district is either a ward or a department
// of the province.
type member struct {
	row          row // its row in the sheet of districts; if it has none, only the location of its first staff row
	staff        []row
	id           string
	isNew        bool
	isDepartment bool
	// keepsTitle is true if the workbook gives a former title of the district, which the import must ignore.
	keepsTitle bool
	units      []organisation.StandardUnit // the units that workbook cells may refer to
	// file is the configuration that will be loaded. For an existing district, [Loader.plan] first sets it to a copy of
	// the current configuration, and [plan.fill] then applies the workbook's rows.
	file *organisation.File
	// posts maps each officer's path in the configuration file, "units.UNIT.officers.LOGIN", to the workbook row that
	// added the officer.
	posts  map[string]row
	people map[string]organisation.Person // the personal details from the staff rows, keyed by login
}

// newPlan matches each row of a workbook to a new or existing district of the province, by the row's district code. It
// records invalid rows in the plan's diagnostics, and drops districts that have been merged into another.
//
// To complete the plan, the caller must store each existing district's current configuration in [member.file], and then
// call [plan.fill].
func newPlan(rows *book, province *organisation.File, existing signin.Officers) *plan {
	p := &plan{book: rows, province: province, existing: existing, byCode: map[string]*member{}}
	p.indexExisting()

	for _, r := range rows.districts {
		p.addDistrict(r)
	}
	for _, r := range rows.staff {
		if m := p.find(r.place, r.cell(codeColumn)); m != nil {
			p.list(m, row{place: r.place})
			m.staff = append(m.staff, r)
		}
	}

	p.members = slices.DeleteFunc(p.members, p.leaveOutIfMerged)
	for _, m := range p.members {
		if m.isNew {
			p.checkIsNew(m)
		}
	}
	return p
}

// codeKey normalises a district's official code for comparison. It converts the code to upper case, and strips the
// leading zeros and apostrophes that a spreadsheet may drop or add. For example, "00004", "'00004" and "4" all give
// "4".
func codeKey(code string) string { return strings.TrimLeft(strings.ToUpper(code), "'0") }

// indexExisting adds the province's existing districts to p.byCode, so that workbook rows can be matched to them by
// official code. After a merger, the former district and its successor may have the same code. The code then refers to
// the successor.
func (p *plan) indexExisting() {
	for _, id := range slices.Sorted(maps.Keys(p.existing)) {
		org := p.existing[id].Organisation
		key := codeKey(ownCode(p.existing[id].Timeline))
		isSuperseded := org.ContinuedBy() != "" && p.byCode[key] != nil
		if org.Province() != p.province.District || key == "" || isSuperseded {
			continue
		}

		m := &member{id: id, isDepartment: org.Membership() != nil && org.Membership().IsDepartment}
		for _, unit := range org.Units() {
			m.units = append(m.units, organisation.StandardUnit{ID: unit.ID, Title: unit.Title, Parent: unit.Parent})
		}
		p.byCode[key] = m
	}
}

// ownCode returns the official code that identifies a district in a workbook, given the district's configuration
// history. This is normally the latest code. However, if district A is merged into B, then A's code changes to B's. For
// A, ownCode returns the code from before the merger.
func ownCode(timeline *organisation.Timeline) (code string) {
	for change := timeline.NextChange(time.Time{}); !change.IsZero(); {
		after := change.Add(calendar.Tick)
		if org := timeline.At(after); org.ContinuedBy() == "" {
			code = org.Code()
		}
		change = timeline.NextChange(after)
	}
	return code
}

// find returns the province's district with the given official code. If there is no such district, it records an error
// for the given place in the workbook, and returns nil.
func (p *plan) find(at place, code string) *member {
	m := p.byCode[codeKey(code)]
	if m == nil {
		p.diagnostics.add(at, "no district has the code “%s”; correct it, or add the district to the sheet of districts", code)
	}
	return m
}

// list adds a district to the set that the import will load, and remembers the workbook row that names it. It does
// nothing if the district has already been added.
func (p *plan) list(m *member, r row) {
	if !m.isListed() {
		m.row = r
		p.members = append(p.members, m)
	}
}

// isListed reports whether a workbook row has already added m to the districts to be loaded.
func (m *member) isListed() bool { return m.row.line != 0 }

// addDistrict processes one row of the workbook's sheet of districts. It finds the existing district with the row's
// code, or else plans a new district, and adds it to p.members. Errors, such as a duplicate code, are recorded in
// p.diagnostics.
func (p *plan) addDistrict(r row) {
	level, isLevel := levels[i18n.Fold(r.cell(levelColumn))]
	if !isLevel {
		p.diagnostics.add(r.place, "“%s” is not a level; write “province” for a department, or nothing for a ward", r.cell(levelColumn))
	}
	isDepartment := level != wardLevel

	code := r.cell(codeColumn)
	m := p.byCode[codeKey(code)]
	switch {
	case m == nil:
		m = p.newMember(r, isDepartment)
		p.byCode[codeKey(code)] = m
	case m.isListed():
		p.diagnostics.add(r.place, "the code “%s” is also in %v; correct it, or delete one of the rows", code, m.row.text())
	case p.existing[m.id].Organisation.Membership() == nil:
		p.notes.add(r.place, "the district “%v” already exists, but is not a member of the province; it will follow the province's standard only after it joins", p.existing[m.id].Title)
	case r.cell(levelColumn) != "" && m.isDepartment != isDepartment:
		p.diagnostics.add(r.place, "this code belongs to the district “%v”, which is at a different level of government than the row says; correct the row's code or level", p.existing[m.id].Title)
	}
	p.list(m, r)
}

const (
	// wardCodeDigits is the number of digits in a ward's official statistical code, such as "00004".
	wardCodeDigits = 5
	// maxID is the maximum length of a district's id, in bytes.
	maxID = 64
)

// bareNumber matches a district code that is a plain number, from which a spreadsheet may have dropped leading zeros.
var bareNumber = regexp.MustCompile(`^[1-9]\d*$`)

// newMember returns a new district for a workbook row whose code matches no existing district. It records an error if
// the code is invalid. A ward's numeric code is padded to five digits, because spreadsheets drop leading zeros.
//
// The district's id combines its title and code: "Phường An Hòa" with code 4 gives "phuong-an-hoa-00004". The code
// keeps the ids distinct when two titles differ only in their accents.
func (p *plan) newMember(r row, isDepartment bool) *member {
	m := &member{isNew: true, isDepartment: isDepartment}
	code := strings.ToUpper(strings.TrimPrefix(r.cell(codeColumn), "'"))
	if !isDepartment {
		m.units = p.province.Wards.Units
		if bareNumber.MatchString(code) {
			code = strings.Repeat("0", max(0, wardCodeDigits-len(code))) + code
		}
	}

	name := organisation.Slug(titleOf(r.cell(titleColumn)).VI)
	suffix := "-" + organisation.Slug(strings.ReplaceAll(code, ".", " "))
	m.id = strings.Trim(name[:min(len(name), maxID-len(suffix))]+suffix, "-")
	m.file = &organisation.File{District: m.id, Code: code, Province: p.province.District}

	if codeKey(code) == "" || suffix == "-" {
		p.diagnostics.add(r.place, "“%s” is not a valid code; write the office's official code, such as 00004", r.cell(codeColumn))
	}
	return m
}

// titleOf parses the title in a workbook cell. The cell has either the form "Vietnamese | English", or a single title
// that is used for both languages.
func titleOf(cell string) i18n.Text {
	if title, ok := i18n.Parse(cell); ok {
		return title
	}
	return i18n.Verbatim(strings.ReplaceAll(cell, "|", "/"))
}

// leaveOutIfMerged reports whether district m has been merged into another district, and so must be left out of the
// import. An old workbook may still list such a district. If the result is true, a note for the user is added to
// p.notes.
func (p *plan) leaveOutIfMerged(m *member) bool {
	if m.isNew {
		return false
	}
	successor := p.existing[m.id].Organisation.ContinuedBy()
	if successor != "" {
		p.notes.add(m.row.place, "this district is now part of “%v”, so its rows were left out", p.existing[successor].Title)
	}
	return successor != ""
}

// checkIsNew verifies that a district which the import is about to create does not clash with another district. It
// records an error in p.diagnostics in these situations:
//
//   - An existing district has the same code or id.
//   - An existing district of the province has the same title, and is not listed in the workbook. The row probably
//     means that district, but has a mistyped code.
//   - An earlier row creates a district with the same id.
func (p *plan) checkIsNew(m *member) {
	for id, other := range p.existing {
		org := other.Organisation
		key := codeKey(org.Code())
		isNeighbour := org.Province() == p.province.District && org.ContinuedBy() == ""
		hasOwnRow := p.byCode[key] != nil && p.byCode[key].isListed()
		isNamesake := isNeighbour && !hasOwnRow && strings.EqualFold(other.Title.VI, m.row.cell(titleColumn))

		switch {
		case key != "" && key == codeKey(m.file.Code):
			p.diagnostics.add(m.row.place, "the code “%s” belongs to a district outside this province; correct it", m.file.Code)
		case id == m.id || isNamesake:
			p.diagnostics.add(m.row.place, "the district “%v” already exists, but does not have this code; correct the code in the workbook or in that district", other.Title)
		}
	}

	first := p.members[slices.IndexFunc(p.members, func(other *member) bool { return other.id == m.id })]
	if first != m && first.isNew {
		p.diagnostics.add(m.row.place, "the title and code are too similar to those in %v, so both districts would get the same id; change the title or the code", first.row.text())
	}
}

// fill applies the workbook's rows to the configuration file of each district in the plan. It sets the staff, title,
// classes, role assignments and contact details, and records any errors in p.diagnostics.
//
// It ignores empty cells. It also ignores a value that a district once had and has since changed, so that an old
// workbook cannot undo the change.
func (p *plan) fill() {
	p.addAllStaff() // first, because it also creates units, to which the cells below may refer

	isRoleColumn := p.roleColumns()
	for _, m := range p.members {
		if p.diagnostics.isOverfull() {
			return
		}

		if title := m.row.cell(titleColumn); m.keepsTitle {
			p.noteOutdated(m, title)
		} else if m.isRenamed() {
			m.file.Title = titleOf(title)
		}
		p.addClasses(m)
		for i, heading := range m.row.headings {
			if m.row.cells[i] != "" && isRoleColumn[heading] {
				p.bind(m, strings.ToLower(heading.EN), m.row.cells[i])
			}
		}
		p.addContact(m) // must follow bind, which may choose the unit that receives applications
		p.checkRoles(m)
	}
}

// addClasses copies the Classes cell of a district's workbook row to its configuration file. A class is a category of
// district, such as "remote", for which procedures can set different time limits. The cell is ignored if it is empty,
// or if the district once had those classes and has since changed them.
func (p *plan) addClasses(m *member) {
	classes := slices.Sorted(slices.Values(m.row.names(classesColumn)))
	hasClasses := func(org *organisation.View) bool {
		return slices.Equal(slices.Sorted(slices.Values(org.Classes())), classes)
	}
	if p.accepts(m, strings.Join(classes, ", "), hasClasses) {
		m.file.Classes = m.row.names(classesColumn)
	}
}

// phoneWithoutZero matches a Vietnamese telephone number whose leading 0 a spreadsheet has dropped. It excludes numbers
// that begin with 1, because hotlines have no leading 0.
var phoneWithoutZero = regexp.MustCompile(`^[2-9]\d{8,9}$`)

// addContact copies the address and telephone number from a district's workbook row to the units that receive its
// applications. It ignores an empty cell. It also ignores a value that the district once had and has since changed, so
// that an old workbook cannot undo the change. It adds a warning if the telephone number seems to have lost its leading
// 0.
func (p *plan) addContact(m *member) {
	address, phone := m.row.cell(addressColumn), m.row.cell(phoneColumn)
	if address == "" && phone == "" {
		return
	}
	if phoneWithoutZero.MatchString(phone) {
		p.notes.add(m.row.place, "the telephone number “%s” may have lost its first 0; write it with spaces, and load the workbook again", phone)
	}

	for _, id := range p.deskUnits(m) {
		hasAddress := func(org *organisation.View) bool { return org.Unit(id) != nil && org.Unit(id).Address == address }
		if p.accepts(m, address, hasAddress) {
			m.unitInFile(id).Address = address
		}
		hasPhone := func(org *organisation.View) bool { return org.Unit(id) != nil && org.Unit(id).Phone == phone }
		if p.accepts(m, phone, hasPhone) {
			m.unitInFile(id).Phone = phone
		}
	}
}

// deskUnits returns the ids of the units that should get a district's address and telephone number. These are its front
// desks: the units that receive applications. If the district has no front desk, deskUnits returns its top-level units,
// because lower units inherit their contact details.
func (p *plan) deskUnits(m *member) []string {
	bindings := m.file.Roles
	// A ward inherits role assignments from its province. A new ward's configuration does not include them yet, so add
	// them here.
	if m.isNew && !m.isDepartment {
		bindings = slices.Concat(bindings, p.province.Wards.Roles)
	}

	var desks, topmost []string
	for _, unit := range m.units {
		makesDesk := func(b organisation.Binding) bool { return b.Role == deskRole && slices.Contains(b.Units, unit.ID) }
		switch {
		case slices.ContainsFunc(bindings, makesDesk):
			desks = append(desks, unit.ID)
		case unit.Parent == "":
			topmost = append(topmost, unit.ID)
		}
	}

	if len(desks) == 0 {
		return topmost
	}
	return desks
}

var (
	roleName = regexp.MustCompile(`^[a-z][a-z0-9_@]*$`)
	// unitReference matches the start of a cell that refers to a unit by district code and title, such as "H26.1: North
	// branch".
	unitReference = regexp.MustCompile(`^[\w.]*\d[\w.]* ?: ?\pL`)
)

// roleColumns finds the role columns in the workbook's sheet of districts, and returns their headings. Users add such a
// column to say which unit performs a role. For example, under the heading "land_office", the cell "H26.1: North
// branch" gives that role to the unit "North branch" of the district with code H26.1.
//
// Users may also add columns for their own notes. An extra column therefore counts as a role column only if its heading
// contains "_", or if one of its cells names a unit in this way.
func (p *plan) roleColumns() map[i18n.Text]bool {
	isRole := map[i18n.Text]bool{}
	for _, r := range p.districts {
		for i, heading := range r.headings {
			code, _, hasColon := strings.Cut(r.cells[i], ":")
			namesUnit := hasColon && (p.byCode[codeKey(code)] != nil || unitReference.MatchString(r.cells[i]))
			if namesUnit || strings.Contains(heading.EN, "_") {
				isRole[heading] = !slices.Contains(knownColumns, heading)
			}
		}
	}
	return isRole
}

// bind sets the unit that performs a role for district m, according to a workbook cell. For example, "H26.1: North
// branch" selects the unit "North branch" of the district with code H26.1, which need not be m itself. This replaces
// any earlier assignment of the role in m's configuration file. Errors are recorded in p.diagnostics.
//
// The cell is ignored if it repeats a past assignment that the district has since replaced. Importing an old workbook
// thus cannot undo a later change.
func (p *plan) bind(m *member, role, cell string) {
	at := m.row.place
	if !roleName.MatchString(role) {
		p.diagnostics.add(at, "the heading “%s” is not the name of a role; write it like land_office", role)
		return
	}
	code, title, hasColon := strings.Cut(cell, ":")
	if !hasColon {
		p.diagnostics.add(at, "“%s” names no unit for “%s”; write the office's code, a colon and the unit's title", cell, role)
		return
	}

	office := p.find(at, strings.TrimSpace(code))
	if office == nil {
		return
	}
	unit := p.findUnit(at, office, strings.TrimSpace(title))
	if unit == "" {
		return
	}

	if office == m {
		m.unitInFile(unit)
	} else {
		unit = office.id + ":" + unit
	}
	isBound := func(org *organisation.View) bool { return slices.Equal(org.BoundUnits("", role), []string{unit}) }
	if !p.accepts(m, cell, isBound) {
		return
	}

	m.file.Roles = slices.DeleteFunc(m.file.Roles, func(b organisation.Binding) bool { return b.Role == role })
	m.file.Roles = append(m.file.Roles, organisation.Binding{Role: role, Units: []string{unit}})
}

// findUnit returns the id of the district's unit that has the given title. It prefers a title that matches exactly,
// apart from case. Failing that, it ignores accents and punctuation, provided that only one unit then matches. If it
// finds no unit, it records an error for the given place in the workbook, and returns "".
func (p *plan) findUnit(at place, m *member, title string) string {
	title = titleOf(title).VI
	var alike []string
	var titles []i18n.Text
	folded := i18n.Fold(title)
	for _, unit := range m.units {
		if strings.EqualFold(unit.Title.VI, title) {
			return unit.ID
		}
		if i18n.Fold(unit.Title.VI) == folded || i18n.Fold(unit.Title.EN) == folded {
			alike = append(alike, unit.ID)
		}
		titles = append(titles, unit.Title)
	}
	if len(alike) == 1 {
		return alike[0]
	}

	if titles != nil || !m.isNew { // if a new department has no units at all, that has already been reported
		p.diagnostics.add(at, "the district named in this cell has no unit “%s”; write one of its units: %v", title, i18n.Join(titles, "; "))
	}
	return ""
}

// unitInFile returns the unit with the given id in the district's configuration file, for the caller to modify. It
// first adds the unit if the file lacks it, as happens for a unit that a ward inherits from its province.
func (m *member) unitInFile(id string) *organisation.Unit {
	if m.file.Unit(id) == nil {
		m.file.Units = append(m.file.Units, organisation.Unit{ID: id})
	}
	return m.file.Unit(id)
}
