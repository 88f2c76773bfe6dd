package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file reads and writes the cells of a [Table] that concern other offices, classes of districts and issued
// documents.

// officesOf returns the outside offices that can be chosen to do a step of a procedure. root is the procedure file's
// top-level map. The file's "roles" section lists both offices and officers' roles, so they are told apart by how the
// steps use them. The result includes:
//
//   - each role that appears in a step's "at" key
//   - each role that does not appear in any step's "owner" key
//   - each data field whose value is a district, so that the office can differ from case to case
func officesOf(root *node) (offices []procedure.Named) {
	var owners, used []string
	for _, step := range root.get("steps").entries() {
		owner := step.value.get("owner").String()
		_, body := procedure.SplitRole(owner)
		owners = append(owners, owner, body)
		used = append(used, step.value.get("at").String())
	}

	// An office may also appear in an "owner" key, as "tax" does in "head@tax", so the "at" key takes precedence.
	for _, role := range root.get("roles").entries() {
		name := role.key.text
		if slices.Contains(used, name) || !slices.Contains(owners, name) {
			offices = append(offices, procedure.Named{Name: name, Title: bothLanguages(role.value)})
		}
	}

	for _, field := range root.get("data").entries() {
		if field.value.get("type").String() == string(procedure.District) {
			title := cmp.Or(field.value.get("title"), field.key)
			offices = append(offices, procedure.Named{Name: field.key.text, Title: bothLanguages(title)})
		}
	}
	return offices
}

// readOffices fills in t.Offices with the titles of the outside offices that the procedure file declares. If an outside
// office does a step, the step's Office is set to that office's title, or to its name if it is not declared. Call
// readOffices after [Table.readSteps].
func (t *Table) readOffices(root *node) {
	offices := officesOf(root)
	for _, office := range offices {
		t.Offices = append(t.Offices, office.Title.In(t.lang))
	}

	for i, step := range root.get("steps").entries() {
		t.Steps[i].Office = step.value.get("at").String()
		if known := indexOfNamed(offices, t.Steps[i].Office); known >= 0 {
			t.Steps[i].Office = t.Offices[known]
		}
	}
}

// putOffice records which other office does a step, by setting the "at" key in the step's YAML map. The cell parameter
// is the office's title as typed in the editor, and an empty cell removes the key. If no known office has that title,
// putOffice declares a new office in the file's "roles" section.
func (t *Table) putOffice(root, step *node, cell string) {
	title := tidy(cell)
	office := findRole(officesOf(root), title, step.get("at").String())

	if office == "" && title != "" {
		// The "at" key can name a role or a data field, so the new name must not clash with either.
		roles := cmp.Or(root.get("roles"), &node{kind: mapNode})
		isTaken := func(name string) bool { return roles.hasKey(name) || root.get("data").get(name) != nil }
		office = nameFor(title, "office", isTaken)
		roles.put(office, textOf(rewordedRole(officesOf(root), step.get("at").String(), title, t.lang)))
		root.put("roles", roles)
	}
	putText(step, "at", office)
}

// readClasses fills in t.Classes with the file's classes of districts, and each step's WithinIn with its time limits
// for those classes. Call readClasses after [Table.readSteps].
func (t *Table) readClasses(root *node) {
	for _, class := range root.get("classes").entries() {
		name := class.key.text
		total := t.cell(root.get("within_in").get(name))
		t.Classes = append(t.Classes, TableClass{Name: name, Title: t.cell(class.value), Total: total})
	}

	for i, step := range root.get("steps").entries() {
		t.Steps[i].WithinIn = map[string]string{}
		for _, time := range step.value.get("within_in").entries() {
			t.Steps[i].WithinIn[time.key.text] = t.cell(time.value)
		}
	}
}

// putClasses copies the classes of districts, and their time limits, from the editor's table into a procedure file's
// YAML tree. A class is a category of districts, such as "remote", that has its own time limits. The rows parameter
// holds the YAML entry for each element of t.Steps.
//
// If the user has removed a class, putClasses deletes that class and its limits from the file.
func (t *Table) putClasses(root *node, rows []pair) {
	declared := cmp.Or(root.get("classes"), &node{kind: mapNode, flow: true})
	removed := slices.Clone(declared.pairs) // starts with every class; the loop takes out those still in the table

	for _, class := range t.Classes {
		if tidy(class.Title) == "" { // a blank row, or a class that was removed by clearing its title
			continue
		}

		// Generate a name for a class that was added in the editor. Also replace a name that is too long, because such
		// a key could make the file unreadable.
		name := tidy(class.Name)
		if name == "" || len(name) > maxName {
			name = nameFor(class.Title, "class", func(name string) bool { return declared.hasKey(name) })
		}
		putWording(declared, name, class.Title, t.lang)
		removed = slices.DeleteFunc(removed, func(old pair) bool { return old.key.text == name })

		putClassTime(root, name, class.Total)
		for i, row := range rows {
			if row.key != nil { // an empty step has no entry
				putClassTime(row.value, name, t.Steps[i].WithinIn[class.Name])
			}
		}
	}

	for _, class := range removed {
		declared.put(class.key.text, nil)
		// Delete the class's limits from the top level of the file and from each step.
		for _, owner := range mapsWithNeeds(root) {
			putClassTime(owner, class.key.text, "")
		}
	}
	root.putMap("classes", declared)
}

// putClassTime writes the time limit for one class of districts, such as remote districts, from a table cell. The limit
// goes under the "within_in" key of the given YAML map, which is either a step or the whole file. An empty cell removes
// the limit.
func putClassTime(owner *node, class, cell string) {
	times := cmp.Or(owner.get("within_in"), &node{kind: mapNode, flow: true})
	putAmount(times, class, cell)
	owner.putMap("within_in", times)
}

// putIssued sets the "issues" key of a step, which names the document that the step issues to the applicant. An empty
// name removes the key.
//
// If the key changes, putIssued also removes the document from the inputs for opening a case. The editor lists every
// new document there by default, but an applicant cannot bring a document that has not been issued yet.
func putIssued(root, step *node, document string) {
	isChanged := putText(step, "issues", document)
	if !isChanged {
		return
	}

	isIssued := func(need string) bool { return strings.TrimSuffix(need, "?") == document }
	root.putList("needs", slices.DeleteFunc(root.get("needs").texts(), isIssued), true)
}

// dropRemovedItems deletes the steps' references to documents and fields that were removed in the editor. Such a
// reference can be in a step's "issues" or "at" key. In the changes map, the name of each removed item has the value
// "".
func dropRemovedItems(root *node, changes map[string]string) {
	for _, step := range root.get("steps").entries() {
		for _, key := range []string{"issues", "at"} {
			need, isChanged := changes[step.value.get(key).String()]
			if isChanged && need == "" {
				step.value.put(key, nil)
			}
		}
	}
}
