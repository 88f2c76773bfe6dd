package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Table is a file in the short form as the cells of a table, for editors that hide the YAML. A cell
// holds any text, so a table keeps a mistake until it is fixed. Change the cells, and [Table.File]
// returns the file with those changes and everything else as it was.
type Table struct {
	Name, Version, Title string
	Total, Fee           string
	Online               bool
	Codes                []string
	Basis, Unverified    []string
	Steps                []TableStep
	Documents, Fields    []TableItem
	// Classes are the classes of districts, each with a column of times.
	Classes []TableClass
	// Offices are the titles of what a step can be at: the file's offices and its fields of the type district. File
	// ignores them.
	Offices []string
	// Roles are the titles of the roles of the file and of the template. File ignores them.
	Roles []string
	// Decider says in words who acts in the deciding step, or is empty unless exactly one step decides.
	// File ignores it.
	Decider string

	text []byte
	lang i18n.Lang
}

// TableStep is a step of a [Table]. One whose cells are all empty is left out of the file.
type TableStep struct {
	Name string // its name in the file, or "" for a new step
	// Who is the title of a role. Within is a limit, or "như bước 2" or "as step 2" to share that
	// of the second step of the file as it was read.
	Who, Within, Duty string
	Note              string // the annex's words for who acts, and the comment above it; File ignores it
	// Decides marks the deciding step. Unless exactly one step has it, File leaves the choice as it was.
	Decides bool
	// Office is the title of the other office that does the step, or "".
	Office string
	// WithinIn has the limit for a class, under its name. A class without one has Within.
	WithinIn map[string]string
	// WaitsFor is the value of waits_for, and Issues the name of the document that the step issues. Each may be "".
	WaitsFor, Issues string

	isPaused bool // the file, as it was read, does not count the step towards the total
}

// TableClass is a class of districts in a [Table]. One without a title is left out of the file, with its times.
type TableClass struct {
	// Name is the word with which a district's file lists the class. File makes one of the title if it is empty
	// or too long for a name.
	Name string
	// Title says which districts belong to the class.
	Title string
	// Total is the total in this class, or "" if it is that of the table.
	Total string
}

// TableItem is a document or a field of a [Table]. One without a title is left out of the file.
type TableItem struct {
	Name       string // its name in the file, or "" for a new one
	Title      string
	IsOptional bool
	Type       string // of a field
	IsPersonal bool   // of a field
}

// ReadTable returns a file as a table, with its texts in one language. It returns nil if the file's YAML has a fault,
// if the file is not in the short form, or if it has an empty value or a part whose shape a table does not expect.
func ReadTable(b []byte, lang i18n.Lang) *Table {
	r, root := parseYAML("", b)
	// The tree of a file with a fault may lack a part, such as a repeated key, which File would silently drop.
	if root == nil || len(r.diagnostics) > 0 || !fitsTable(root) {
		return nil
	}

	legal := root.get("legal")
	table := &Table{
		text:       b,
		lang:       lang,
		Name:       root.get("procedure").String(),
		Version:    root.get("version").String(),
		Online:     root.isTrue("online"),
		Codes:      root.get("code").texts(),
		Basis:      legal.get("basis").texts(),
		Unverified: legal.get("unverified").texts(),
	}
	table.Title = table.cell(root.get("title"))
	table.Total = table.cell(root.get("within"))
	table.Fee = table.cell(root.get("fee"))

	table.readSteps(root, commentsOf(root, r.lines))
	table.readClasses(root)
	table.readOffices(root)
	table.readDecider(root)
	table.Documents = table.items(root, "documents")
	table.Fields = table.items(root, "data")
	return table
}

// readSteps sets t.Roles to the titles of the roles, and t.Steps to the cells of each step. A step's note joins its key
// written and the comments above it.
func (t *Table) readSteps(root *node, notes comments) {
	roles := rolesOf(root)
	for _, role := range roles {
		t.Roles = append(t.Roles, role.Title.In(t.lang))
	}

	steps := root.get("steps").entries()
	for _, step := range steps {
		row := TableStep{
			Name:     step.key.text,
			Who:      step.value.get("owner").String(),
			Within:   t.cell(step.value.get("within")),
			Duty:     t.cell(step.value.get("duty")),
			Note:     step.value.get("written").String(),
			Decides:  step.value.isTrue("decides"),
			WaitsFor: step.value.get("waits_for").String(),
			Issues:   step.value.get("issues").String(),
		}
		// A wait for the applicant or for a date pauses the total unless it says otherwise. "waits_for: agency" is the
		// work of another office, which counts by default.
		isWait := row.WaitsFor == string(procedure.WaitsForApplicant) || row.WaitsFor == string(procedure.WaitsForDate)
		row.isPaused = step.value.isTrue("pauses") || (isWait && !step.value.hasKey("pauses"))

		// A table shows a role by its title, and another step by its number. An unknown name, which may be misspelt,
		// is shown as the file has it.
		if i := indexOfNamed(roles, row.Who); i >= 0 {
			row.Who = t.Roles[i]
		}
		if i := slices.IndexFunc(steps, func(other pair) bool { return row.Within == "as "+other.key.text }); i >= 0 {
			row.Within = asStep(i).In(t.lang)
		}

		for _, comment := range notes.above[step.key] {
			row.Note = strings.TrimSpace(row.Note + " " + strings.TrimLeft(comment, "# "))
		}
		t.Steps = append(t.Steps, row)
	}
}

// readDecider sets t.Decider, if exactly one step decides.
func (t *Table) readDecider(root *node) {
	i := t.decidingStep()
	if i < 0 {
		return
	}

	step := root.get("steps").get(t.Steps[i].Name)
	owner := step.get("owner").String()

	// The expansion also has titles for roles that the file leaves undeclared. The fallbacks below are for another
	// office, whose rank the expansion does not keep, for a misspelt owner, and for a file that an error keeps from
	// being expanded.
	var roleTitle string
	for _, role := range Read(t.text).Definition.Roles {
		if role.Name == owner {
			roleTitle = role.Title.In(t.lang)
		}
	}

	_, body := procedure.SplitRole(owner)
	bodyTitle := t.cell(root.get("roles").get(body))
	if step.hasKey("at") { // the owner is in another office, but a role of that name may be the district's own
		roleTitle = ""
	}
	t.Decider = cmp.Or(roleTitle, t.cell(step.get("written")), t.Steps[i].Office, bodyTitle, t.Steps[i].Who)
}

// decidingStep returns the index of the step that decides, or -1 unless there is exactly one.
func (t *Table) decidingStep() int {
	decides := func(s TableStep) bool { return s.Decides && !s.isEmpty() }
	i := slices.IndexFunc(t.Steps, decides)
	if slices.ContainsFunc(t.Steps[i+1:], decides) {
		return -1
	}
	return i
}

// fitsTable reports whether a tree is a short file whose parts have the shapes that a table expects.
func fitsTable(root *node) bool {
	// Only a short file has the key follows. An empty value may be the rest of a text that a comma has split, of which
	// a cell would show only the first part.
	if !root.hasKey("follows") || root.hasEmptyValue() {
		return false
	}

	// A section may be absent. One that is there must be a map, because Table.File edits it by key.
	for _, key := range []string{"legal", "roles", "classes", "within_in", "documents", "data", "steps"} {
		if section := root.get(key); section != nil && section.kind != mapNode {
			return false
		}
	}

	// Each step, its times by class and each field must be maps too. A role or a document may be just a title.
	for _, key := range []string{"steps", "data"} {
		for _, entry := range root.get(key).entries() {
			times := entry.value.get("within_in")
			if entry.value.kind != mapNode || (times != nil && times.kind != mapNode) {
				return false
			}
		}
	}
	return true
}

// hasEmptyValue reports whether a key at any depth lacks its value, as when a comma has split a text.
func (n *node) hasEmptyValue() bool {
	return n.kind == emptyNode || slices.ContainsFunc(n.items, (*node).hasEmptyValue) ||
		slices.ContainsFunc(n.pairs, func(p pair) bool { return p.value.hasEmptyValue() })
}

// asStep returns the words for sharing the time of step i, which is counted from 0.
func asStep(i int) i18n.Text { return i18n.T("as step %d", i+1) }

// bothLanguages returns the text of a node in both languages, even if it is not a valid text.
func bothLanguages(n *node) i18n.Text {
	if text, ok := i18n.Parse(n.String()); ok && n.kind == textNode {
		return text
	}
	return i18n.Verbatim(n.String())
}

// cell returns the text of a node in the language of the table.
func (t *Table) cell(n *node) string { return bothLanguages(n).In(t.lang) }

// rolesOf returns the roles that a file declares, then the undeclared owners written rank@body, with their names as
// titles, and then the standard roles that the file does not declare.
func rolesOf(root *node) (roles []procedure.Named) {
	declared := root.get("roles")
	for _, p := range declared.entries() {
		roles = append(roles, procedure.Named{Name: p.key.text, Title: bothLanguages(p.value)})
	}

	for _, step := range root.get("steps").entries() {
		owner := step.value.get("owner").String()
		// A role written rank@body is valid without a declaration. Any other undeclared owner is a standard role, which
		// is added below, or may be misspelt and is not offered as a choice.
		hasBody := strings.Contains(owner, "@")
		if hasBody && indexOfNamed(roles, owner) < 0 {
			roles = append(roles, procedure.Named{Name: owner, Title: i18n.Verbatim(owner)})
		}
	}

	for _, role := range standardRoles {
		if declared.get(role.Name) == nil {
			roles = append(roles, role)
		}
	}
	return roles
}

// items returns the entries of a section of the file, which is "documents" or "data".
func (t *Table) items(root *node, section string) (list []TableItem) {
	for _, entry := range root.get(section).entries() {
		name := entry.key.text
		title := t.cell(entry.value)
		if entry.value.kind == mapNode {
			title = cmp.Or(t.cell(entry.value.get("title")), name)
		}

		listsAsOptional := func(n *node) bool { return slices.Contains(n.get("needs").texts(), name+"?") }
		list = append(list, TableItem{
			Name:       name,
			Title:      title,
			IsOptional: slices.ContainsFunc(mapsWithNeeds(root), listsAsOptional),
			Type:       entry.value.get("type").String(),
			IsPersonal: entry.value.isTrue("personal"),
		})
	}
	return list
}

// mapsWithNeeds returns the maps that may have the key needs: the top of the file, and then each step.
func mapsWithNeeds(root *node) []*node {
	list := []*node{root}
	for _, p := range root.get("steps").entries() {
		list = append(list, p.value)
	}
	return list
}

// Sum adds up the limits of the counted steps as a decision does, where a whole day is 8 hours, and formats the sum in
// the unit of the total. It ignores the classes. order is negative, zero or positive if the sum is less than, equal to
// or more than the total. ok is false if the total cannot be counted in minutes, if a counted step has a limit in
// months or "same day", or if no step adds any time.
func (t *Table) Sum() (sum i18n.Text, order int, ok bool) {
	total, totalIsCounted := officeMinutes(t.Total)
	// The minutes of one unit of the total, such as 480 for "3 ngày", divide the sum below, and so must be known.
	_, unit, _ := strings.Cut(t.Total, " ")
	unitMinutes, unitIsCounted := officeMinutes("1 " + unit)
	if !totalIsCounted || !unitIsCounted {
		return i18n.Text{}, 0, false
	}

	var stepMinutes int64
	for _, step := range t.Steps {
		if step.isPaused {
			continue
		}

		// A cell that is no limit, such as an empty one or "as step 2", does not prevent a sum. A limit that cannot be
		// counted in minutes does, because the sum would be too short without it.
		minutes, isCounted := officeMinutes(step.Within)
		_, isLimit := parseLimit(step.Within)
		if isCounted != isLimit {
			return i18n.Text{}, 0, false
		}
		stepMinutes += minutes
	}
	if stepMinutes == 0 { // a sum of 0 would read as if the steps fell short of the total
		return i18n.Text{}, 0, false
	}

	// Write up to four decimals, without trailing zeros.
	amount := fmt.Sprintf("%d.%04d", stepMinutes/unitMinutes, stepMinutes%unitMinutes*10000/unitMinutes)
	amount = strings.TrimSuffix(strings.TrimRight(amount, "0"), ".")
	return i18n.T("%s %s", i18n.Number(amount), unit), cmp.Compare(stepMinutes, total), true
}

// officeMinutes returns the minutes of a cell with a limit, where any day is 8 hours. It returns false unless the
// limit is in days, hours or minutes.
func officeMinutes(cell string) (int64, bool) {
	//i18n:keep vocabulary
	limit, ok := parseLimit(cell + " làm việc") // "working", which tables leave out
	if !ok {
		limit, ok = parseLimit(strings.Replace(cell, " day", " working day", 1))
	}
	if !ok {
		limit, ok = parseLimit(cell)
	}
	if !ok {
		return 0, false
	}

	amount := min(limit.N, 1<<24) // so that the arithmetic of Sum cannot overflow
	switch limit.Unit {
	case calendar.WorkingMinute, calendar.Minute:
		return amount, true
	case calendar.WorkingDay, calendar.Day:
		return amount * 8 * 60, true
	}
	return 0, false
}
