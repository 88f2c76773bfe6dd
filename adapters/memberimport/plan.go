package memberimport

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

const (
	wardLevel       = "commune"
	departmentLevel = "province"
)

// levels has the levels by the folded words for them. An empty cell stands for a ward.
var levels = map[string]string{
	"": wardLevel, wardLevel: wardLevel, "ward": wardLevel, "xa": wardLevel, "capxa": wardLevel, "phuong": wardLevel,
	"dackhu": wardLevel, departmentLevel: departmentLevel, "tinh": departmentLevel, "captinh": departmentLevel,
}

// plan turns the rows of a book into district files. It reads no store.
type plan struct {
	*book
	province *organisation.File
	existing signin.Officers // all districts of the store, including those that were merged into others
	members  []*member       // the districts that have a row in either sheet
	byCode   map[string]*member
	notes    Remarks
}

// member is a district of the province, as the workbook leaves it.
type member struct {
	row          row // in the sheet of districts; only the place of the first staff row if that sheet lacks it
	staff        []row
	id           string
	isNew        bool
	isDepartment bool
	keepsTitle   bool                           // its row has a title that it has replaced
	units        []organisation.StandardUnit    // those that a cell may name
	file         *organisation.File             // for an existing district, the loader sets it between newPlan and fill
	posts        map[string]row                 // the staff rows, by their path in the file
	people       map[string]organisation.Person // those of the staff rows, by login
}

// newPlan finds the district of each row.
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

// codeKey returns a code as it is compared. A spreadsheet drops the leading zeros of what it takes for a number.
func codeKey(code string) string { return strings.TrimLeft(strings.ToUpper(code), "'0") }

// indexExisting enters the districts that the province has already under their codes.
func (p *plan) indexExisting() {
	for _, id := range slices.Sorted(maps.Keys(p.existing)) {
		org := p.existing[id].Organisation
		key := codeKey(ownCode(p.existing[id].Timeline))
		isSuperseded := org.ContinuedBy() != "" && p.byCode[key] != nil // a successor may have kept the code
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

// ownCode returns the last code that a district had before any merger, which gave it the code of its successor.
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

// find returns the district with a code, or reports that there is none.
func (p *plan) find(at place, code string) *member {
	m := p.byCode[codeKey(code)]
	if m == nil {
		p.diagnostics.add(at, "no district has the code «%s»; correct it, or add the district to the sheet of districts", code)
	}
	return m
}

// list adds a district to those that are loaded, unless an earlier row has done so.
func (p *plan) list(m *member, r row) {
	if !m.isListed() {
		m.row = r
		p.members = append(p.members, m)
	}
}

func (m *member) isListed() bool { return m.row.line != 0 }

// addDistrict takes a row of the sheet of districts.
func (p *plan) addDistrict(r row) {
	level, isLevel := levels[i18n.Fold(r.cell(levelColumn))]
	if !isLevel {
		p.diagnostics.add(r.place, "«%s» is not a level; write «province» for a department, or nothing for a ward", r.cell(levelColumn))
	}
	isDepartment := level != wardLevel

	code := r.cell(codeColumn)
	m := p.byCode[codeKey(code)]
	switch {
	case m == nil:
		m = p.newMember(r, isDepartment)
		p.byCode[codeKey(code)] = m
	case m.isListed():
		p.diagnostics.add(r.place, "the code «%s» is also in %v; correct it, or delete one of the rows", code, m.row.text())
	case p.existing[m.id].Organisation.Membership() == nil:
		p.notes.add(r.place, "«%v» already exists, but will not follow the province's standard until it joins as a member", p.existing[m.id].Title)
	case r.cell(levelColumn) != "" && m.isDepartment != isDepartment:
		p.diagnostics.add(r.place, "«%v» already has this code, but at a different level; correct the code or the level", p.existing[m.id].Title)
	}
	p.list(m, r)
}

const (
	// wardCodeDigits is the length of a ward's statistical code.
	wardCodeDigits = 5
	// maxID is the most bytes of a district's id.
	maxID = 64
)

// bareNumber matches a code that may have lost its leading zeros.
var bareNumber = regexp.MustCompile(`^[1-9]\d*$`)

// newMember returns the district that a row creates. Its id has the code, because titles that differ only in their
// accents fold to the same letters.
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
		p.diagnostics.add(r.place, "«%s» is not a valid code; write the office's official code, such as 00004", r.cell(codeColumn))
	}
	return m
}

// titleOf reads a title, which may have the form "Vietnamese | English".
func titleOf(cell string) i18n.Text {
	if title, ok := i18n.Parse(cell); ok {
		return title
	}
	return i18n.Verbatim(strings.ReplaceAll(cell, "|", "/"))
}

// leaveOutIfMerged reports, with a note, that a district has become part of another. An old sheet still lists it.
func (p *plan) leaveOutIfMerged(m *member) bool {
	if m.isNew {
		return false
	}
	successor := p.existing[m.id].Organisation.ContinuedBy()
	if successor != "" {
		p.notes.add(m.row.place, "this district is now part of «%v», so its rows were left out", p.existing[successor].Title)
	}
	return successor != ""
}

// checkIsNew refuses a row with an unknown code that would replace a district, or make a duplicate of one.
func (p *plan) checkIsNew(m *member) {
	for id, other := range p.existing {
		org := other.Organisation
		key := codeKey(org.Code())
		isNeighbour := org.Province() == p.province.District && org.ContinuedBy() == ""
		hasOwnRow := p.byCode[key] != nil && p.byCode[key].isListed()
		isNamesake := isNeighbour && !hasOwnRow && strings.EqualFold(other.Title.VI, m.row.cell(titleColumn))

		switch {
		case key != "" && key == codeKey(m.file.Code):
			p.diagnostics.add(m.row.place, "the code «%s» belongs to a district outside this province; correct it", m.file.Code)
		case id == m.id || isNamesake:
			p.diagnostics.add(m.row.place, "«%v» exists already, but not with this code; correct the code here or in that district", other.Title)
		}
	}

	first := p.members[slices.IndexFunc(p.members, func(other *member) bool { return other.id == m.id })]
	if first != m && first.isNew {
		p.diagnostics.add(m.row.place, "the title and code are too similar to those in %v, so both districts would get the same id; change the title or the code", first.row.text())
	}
}

// fill writes the rows into the files. An empty or outdated cell changes nothing.
func (p *plan) fill() {
	p.addAllStaff() // first, because it creates the units of departments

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
		p.addContact(m) // after the bindings, which say where a department's desk is
		p.checkRoles(m)
	}
}

// addClasses gives a district the classes of its row.
func (p *plan) addClasses(m *member) {
	classes := slices.Sorted(slices.Values(m.row.names(classesColumn)))
	hasClasses := func(org *organisation.View) bool {
		return slices.Equal(slices.Sorted(slices.Values(org.Classes())), classes)
	}
	if p.accepts(m, strings.Join(classes, ", "), hasClasses) {
		m.file.Classes = m.row.names(classesColumn)
	}
}

// phoneWithoutZero matches a telephone number that a spreadsheet has taken for a number. Hotlines begin with 1.
var phoneWithoutZero = regexp.MustCompile(`^[2-9]\d{8,9}$`)

// addContact gives a district's desk the address and the telephone of its row.
func (p *plan) addContact(m *member) {
	address, phone := m.row.cell(addressColumn), m.row.cell(phoneColumn)
	if address == "" && phone == "" {
		return
	}
	if phoneWithoutZero.MatchString(phone) {
		p.notes.add(m.row.place, "the telephone number «%s» may have lost its first 0; write it with spaces, and load the workbook again", phone)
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

// deskUnits returns the units that are bound to deskRole. If none is, it returns the topmost units, whose contact
// details apply to all below them.
func (p *plan) deskUnits(m *member) []string {
	bindings := m.file.Roles
	if m.isNew && !m.isDepartment { // it gets its copy of the standard when it is loaded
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
	// unitReference matches the beginning of «CODE: unit's title».
	unitReference = regexp.MustCompile(`^[\w.]*\d[\w.]* ?: ?\pL`)
)

// roleColumns tells the columns of roles from those that the office keeps for itself, such as row numbers or notes.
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

// bind binds a role of a district to the unit that a cell names.
func (p *plan) bind(m *member, role, cell string) {
	at := m.row.place
	if !roleName.MatchString(role) {
		p.diagnostics.add(at, "the heading «%s» is not the name of a role; write it like land_office", role)
		return
	}
	code, title, hasColon := strings.Cut(cell, ":")
	if !hasColon {
		p.diagnostics.add(at, "«%s» names no unit for «%s»; write the office's code, a colon and the unit's title", cell, role)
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

// findUnit returns the id of a district's unit with a title, or reports that there is none. Accents and punctuation
// matter only where they tell two units apart.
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

	if titles != nil || !m.isNew { // a new department without units has a fault of its own
		p.diagnostics.add(at, "that district has no unit «%s»; write one of these: %v", title, i18n.Join(titles, "; "))
	}
	return ""
}

// unitInFile returns a unit of the district's file. A standard unit is added when it is first needed.
func (m *member) unitInFile(id string) *organisation.Unit {
	if m.file.Unit(id) == nil {
		m.file.Units = append(m.file.Units, organisation.Unit{ID: id})
	}
	return m.file.Unit(id)
}
