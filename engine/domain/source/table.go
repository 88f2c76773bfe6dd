package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Table presents a short-form procedure file, which lists only steps, as the cells of a table. It is for editors that
// hide the YAML. Get a Table from [ReadTable], change its fields, and call [Table.File] to get the updated file. The
// cells are not validated, so a mistake is kept until the author fixes it.
type Table struct {
	Name, Version, Title string
	// Total is the time limit for a whole case.
	Total, Fee string
	Online     bool
	// OtherFee is the fee in the language that the table does not show, or "" unless the file has both.
	OtherFee string
	// Codes holds the codes under which the procedure is registered nationally.
	Codes []string
	// Basis lists the legal provisions, and Unverified lists the points that no lawyer has confirmed.
	Basis, Unverified []string
	Steps             []TableStep
	Documents, Fields []TableItem
	// Classes lists the classes of districts that may have their own time limits, such as remote districts.
	Classes []TableClass
	// Offices lists the choices for [TableStep.Office]. They are the titles of the offices that the file declares, and
	// of any data fields whose value is a district. [Table.File] ignores this field.
	Offices []string
	// Roles lists the choices for [TableStep.Who]: the titles of the file's roles and of the predefined roles.
	// [Table.File] ignores this field.
	Roles []string
	// Decider says in words who approves or signs the result. It is empty unless exactly one step decides. [Table.File]
	// ignores this field.
	Decider string
	// Lost is set by [Table.File]. It describes the rules without a cell that the edits have removed.
	Lost []i18n.Text

	// text is the file as it was read, and lang is the language of the cells.
	text []byte
	lang i18n.Lang
}

// TableStep is one step of a procedure, as a row of a [Table]. [Table.File] omits a step whose Who, Within, Duty and
// Office are all empty.
type TableStep struct {
	Name string // the step's name in the file, or "" for a new step
	// Who is the title of the role that does the step, and Duty describes the work. Within is the time limit. Within
	// can also be "as step 2" ("như bước 2") to share the limit of the second step, as numbered when the file was read.
	Who, Within, Duty string
	// Owner is the name of the role that Who stands for, such as "head@kinh_te". [Table.File] ignores this field.
	Owner string
	// Note holds the official description of who does the step, followed by the YAML comments above the step.
	// [Table.File] ignores this field.
	Note string
	// Decides marks the step that approves or signs the result. [Table.File] applies a change to it only if exactly one
	// step is marked.
	Decides bool
	// Office is the title of the other office that does the step, or "" if the district does the step itself.
	Office string
	// WithinIn maps the name of a class of districts to the step's time limit in that class. Other classes use Within.
	WithinIn map[string]string
	// WaitsFor says what the step waits for, such as "applicant". Issues names the document that the step issues.
	// Either may be empty.
	WaitsFor, Issues string

	isPaused bool // whether the file, when read, excluded the step's time from the total
}

// TableClass is a class of districts, such as remote districts, that can have its own time limits in a [Table]. If
// Title is empty, [Table.File] omits the class and its limits.
type TableClass struct {
	// Name is the identifier that a district's file uses to join the class. If Name is empty or too long, File
	// generates a name from Title.
	Name string
	// Title says which districts belong to the class.
	Title string
	// Total is the time allowed for a whole case in this class, or "" to use [Table.Total].
	Total string
}

// TableItem is a document or a data field of the procedure in a [Table]. If Title is empty, [Table.File] omits the
// item.
type TableItem struct {
	Name       string // the item's name in the file, or "" for a new item
	Title      string
	IsOptional bool
	Type       string // for fields only
	IsPersonal bool   // for fields only: whether the value is personal data

	// LacksPersonal is set by [ReadTable] for a field that must say whether it is personal, and does not (error C98).
	// The author answers with IsPersonal or IsNotPersonal. With neither, [Table.File] leaves the question open.
	LacksPersonal, IsNotPersonal bool
}

// IsList reports whether item is a list. [Table.File] ignores changes to its Type and IsPersonal.
func (item TableItem) IsList() bool { return item.Type == string(procedure.List) }

// ReadTable converts b, a short-form procedure file, into a [Table] for editing. The table shows texts in lang.
// ReadTable returns nil if a table cannot represent the file: the YAML has errors, the file is not in the short form, a
// key has no value, or a section has an unexpected structure.
func ReadTable(b []byte, lang i18n.Lang) *Table {
	r, root := parseYAML("", b)
	// Reject YAML with errors, because the parser may have skipped a part, such as a repeated key, that File would then
	// silently drop.
	if root == nil || len(r.diagnostics) > 0 || !fitsTable(root) {
		return nil
	}

	translateLimits(root, lang)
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
	table.OtherFee = otherFee(root, lang)

	table.readSteps(root, commentsOf(root, r.lines))
	table.readClasses(root)
	table.readOffices(root)
	table.readDecider(root)
	table.Documents = table.items(root, "documents")
	table.Fields = table.items(root, "data")
	return table
}

// readSteps fills in t.Roles and t.Steps from a procedure file. root is the file's top-level map, and notes holds its
// YAML comments. The comments above a step are appended to the step's Note.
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
			Owner:    step.value.get("owner").String(),
			Within:   t.cell(step.value.get("within")),
			Duty:     t.cell(step.value.get("duty")),
			Note:     step.value.get("written").String(),
			Decides:  step.value.isTrue("decides"),
			WaitsFor: step.value.get("waits_for").String(),
			Issues:   step.value.get("issues").String(),
		}
		// A wait for the applicant or for a date pauses the case's timer by default. "waits_for: agency" does not,
		// because it is another office's work.
		isWait := row.WaitsFor == string(procedure.WaitsForApplicant) || row.WaitsFor == string(procedure.WaitsForDate)
		row.isPaused = step.value.isTrue("pauses") || (isWait && !step.value.hasKey("pauses"))

		// Show a role by its title, and a reference to another step by that step's number. Show an unknown name, which
		// may be misspelt, unchanged.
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

// readDecider sets t.Decider to the best available description of who does the deciding step, preferably the title of
// the step's role. It does nothing unless exactly one step is marked as deciding the case. Call it after the steps and
// offices have been read.
func (t *Table) readDecider(root *node) {
	i := t.decidingStep()
	if i < 0 {
		return
	}

	step := root.get("steps").get(t.Steps[i].Name)
	owner := step.get("owner").String()

	// Look in the expanded procedure, which also has titles for roles that the file does not declare. The fallbacks
	// below cover a step at another office, a misspelt owner, and a file that cannot be expanded.
	var roleTitle string
	for _, role := range Read(t.text).Definition.Roles {
		if role.Name == owner {
			roleTitle = role.Title.In(t.lang)
		}
	}

	_, body := procedure.SplitRole(owner)
	bodyTitle := t.cell(root.get("roles").get(body))
	if step.hasKey("at") { // the owner is in another office, so ignore a district role of the same name
		roleTitle = ""
	}
	t.Decider = cmp.Or(roleTitle, t.cell(step.get("written")), t.Steps[i].Office, bodyTitle, t.Steps[i].Who)
}

// decidingStep returns the index of the step that is marked as deciding the case. It ignores empty rows, and returns -1
// if no step or several steps are marked.
func (t *Table) decidingStep() int {
	decides := func(s TableStep) bool { return s.Decides && !s.isEmpty() }
	i := slices.IndexFunc(t.Steps, decides)
	if slices.ContainsFunc(t.Steps[i+1:], decides) {
		return -1
	}
	return i
}

// fitsTable reports whether a procedure file's YAML tree can be edited as a [Table]. The file must be in the short
// form. Every key must have a value, and the sections that a Table edits must be maps.
func fitsTable(root *node) bool {
	// Only the short form has a "follows" key. Reject a key without a value, because it may be the tail of a text that
	// YAML split at a comma. The table would then show only the start of that text.
	if !root.hasKey("follows") || root.hasEmptyValue() {
		return false
	}

	// Each section that is present must be a map, because Table.File edits it by key.
	for _, key := range []string{"legal", "roles", "classes", "within_in", "documents", "data", "steps"} {
		if section := root.get(key); section != nil && section.kind != mapNode {
			return false
		}
	}

	// Each step and each data field must be a map too, and so must a step's "within_in" value.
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

// hasEmptyValue reports whether the YAML tree n contains a key without a value, at any depth. Such a key often results
// from an unquoted text that YAML has split at a comma.
func (n *node) hasEmptyValue() bool {
	return n.kind == emptyNode || slices.ContainsFunc(n.items, (*node).hasEmptyValue) ||
		slices.ContainsFunc(n.pairs, func(p pair) bool { return p.value.hasEmptyValue() })
}

// asStep returns the cell text which says that a step shares the time limit of the step with index i. For example,
// index 1 gives "as step 2".
func asStep(i int) i18n.Text { return i18n.T("as step %d", i+1) }

// bothLanguages parses n as a text of the form "Vietnamese | English". If n is not a valid text, its raw contents are
// used for both languages. A nil n gives an empty text.
func bothLanguages(n *node) i18n.Text {
	if text, ok := i18n.Parse(n.String()); ok && n.kind == textNode {
		return text
	}
	return i18n.Verbatim(n.String())
}

// cell returns the text of n in the table's language, or "" if n is nil.
func (t *Table) cell(n *node) string { return bothLanguages(n).In(t.lang) }

// rolesOf returns the roles that can be chosen as a step's owner, given a parsed procedure file. They are, in order:
//
//   - the roles that the file declares;
//   - roles such as "head@finance" that its steps use, which need no declaration and have their name as their title;
//   - the predefined roles that the file does not declare.
func rolesOf(root *node) (roles []procedure.Named) {
	declared := root.get("roles")
	for _, p := range declared.entries() {
		roles = append(roles, procedure.Named{Name: p.key.text, Title: bothLanguages(p.value)})
	}

	for _, step := range root.get("steps").entries() {
		owner := step.value.get("owner").String()
		// Skip other undeclared owners: they are either standard roles, which are added below, or spelling mistakes.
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

// items returns the documents or the data fields that a procedure file declares. The root parameter is the file's
// top-level map, and section is either "documents" or "data".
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

			LacksPersonal: section == "data" && lacksPersonal(name, entry.value),
		})
	}
	return list
}

// lacksPersonal is [procedure.Field.LacksPersonal] for the YAML map that declares the named field.
func lacksPersonal(name string, declared *node) bool {
	field := procedure.Field{
		Name:     name,
		Type:     procedure.Type(declared.get("type").String()),
		Computed: declared.get("computed").String(),
	}
	return declared.get("personal") == nil && field.SeemsPersonal()
}

// mapsWithNeeds returns the YAML maps in a short-form procedure file that can have a "needs" key, which lists input
// documents and fields. The first is the file's top-level map, whose list applies to opening a case. The others are the
// steps.
func mapsWithNeeds(root *node) []*node {
	list := []*node{root}
	for _, p := range root.get("steps").entries() {
		list = append(list, p.value)
	}
	return list
}

// Sum adds up the steps' time limits, so that an editor can compare them with t.Total, the time allowed for the whole
// case. As in official tables, every day counts as 8 hours. Sum ignores steps that pause the case's timer, and the
// special limits for classes of districts.
//
// The sum is formatted in the unit of t.Total. The second result compares the sum with t.Total, as [cmp.Compare] does.
// For example, if the total is "3 working days", steps of 1 working day and 4 working hours give "1.5 working days" and
// -1.
//
// The last result is false if no step has a limit. It is also false if a limit or the total cannot be converted to
// minutes, as with months or "same day".
func (t *Table) Sum() (sum i18n.Text, order int, ok bool) {
	total, totalIsCounted := officeMinutes(t.Total)
	// Find the minutes in one unit of the total, such as 480 for "3 ngày" (3 days), in order to format the sum in that
	// unit.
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

		// Skip a cell that is not a limit, such as an empty cell or "as step 2". But give up on a limit that cannot be
		// converted to minutes, because the sum would be too short without it.
		minutes, isCounted := officeMinutes(step.Within)
		_, isLimit := parseLimit(step.Within)
		if isCounted != isLimit {
			return i18n.Text{}, 0, false
		}
		stepMinutes += minutes
	}
	if stepMinutes == 0 { // a sum of 0 would wrongly suggest that the steps fall short of the total
		return i18n.Text{}, 0, false
	}

	// Write up to four decimals, without trailing zeros.
	amount := fmt.Sprintf("%d.%04d", stepMinutes/unitMinutes, stepMinutes%unitMinutes*10000/unitMinutes)
	amount = strings.TrimSuffix(strings.TrimRight(amount, "0"), ".")
	return i18n.T("%s %s", i18n.Number(amount), unit), cmp.Compare(stepMinutes, total), true
}

// officeMinutes parses the text of a table cell as a time limit, and returns its length in minutes. Every day counts as
// 8 hours, so "2 days" gives 960 and "4 hours" gives 240. It returns false if the text is not a limit, or cannot be
// converted to minutes, as with months or "same day".
func officeMinutes(cell string) (int64, bool) {
	//i18n:keep vocabulary
	limit, ok := parseLimit(cell + " làm việc") // "working", which official tables often omit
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
