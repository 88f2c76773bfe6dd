package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// This file reads and writes the cells of a [Table] for other offices, classes of districts and issued documents.

// officesOf returns what a step of a file can be at: the declared roles that own no step and are no body of an owner,
// those that a step is at already, and the fields of the type district.
func officesOf(root *node) (offices []procedure.Named) {
	var owners, used []string
	for _, step := range root.get("steps").entries() {
		owner := step.value.get("owner").String()
		_, body := procedure.SplitRole(owner)
		owners = append(owners, owner, body)
		used = append(used, step.value.get("at").String())
	}

	// Offices and the district's own roles are declared in one list, so only their use tells them apart. An office may
	// be among the owners too, as the body of the role that does a step there.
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

// readOffices sets t.Offices and the office of each step. An unknown name is shown as the file has it.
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

// putOffice writes the office of a step. A title that is not among the offices declares a new one.
func putOffice(root, step *node, cell string) {
	title := tidy(cell)
	office := findRole(officesOf(root), title, step.get("at").String())

	if office == "" && title != "" {
		// The key at names roles and fields alike, so the new name must be neither.
		roles := cmp.Or(root.get("roles"), &node{kind: mapNode})
		isTaken := func(name string) bool { return roles.hasKey(name) || root.get("data").get(name) != nil }
		office = nameFor(title, "office", isTaken)
		roles.put(office, textOf(title))
		root.put("roles", roles)
	}
	putText(step, "at", office)
}

// readClasses sets t.Classes, and the times of each step in them.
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

// putClasses writes the classes with their totals and their times of the steps. rows are the file's entries for the
// steps of the table. A removed class takes its times with it. Those of a class that was never declared stay, as a
// mistake that the table cannot show.
func (t *Table) putClasses(root *node, rows []pair) {
	declared := cmp.Or(root.get("classes"), &node{kind: mapNode, flow: true})
	removed := slices.Clone(declared.pairs) // the loop takes out the classes that stay

	for _, class := range t.Classes {
		if tidy(class.Title) == "" { // a blank row of the editor, or a class that was removed by clearing its title
			continue
		}

		// A class that was added in the editor has no name. One that is too long is no name either, and as a key it
		// could make the file unreadable.
		name := tidy(class.Name)
		if name == "" || len(name) > maxName {
			name = nameFor(class.Title, "class", func(name string) bool { return declared.hasKey(name) })
		}
		putText(declared, name, class.Title)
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
		for _, owner := range mapsWithNeeds(root) { // the top of the file and the steps, which have within_in too
			putClassTime(owner, class.key.text, "")
		}
	}
	root.putMap("classes", declared)
}

// putClassTime writes one entry under the key within_in of the file or of a step. An empty cell removes it.
func putClassTime(owner *node, class, cell string) {
	times := cmp.Or(owner.get("within_in"), &node{kind: mapNode, flow: true})
	putAmount(times, class, cell)
	owner.putMap("within_in", times)
}

// putIssued writes the document that a step issues. A newly issued document leaves the needs of the opening, where the
// table lists each new document, because the applicant cannot bring what the office has yet to issue.
func putIssued(root, step *node, document string) {
	isChanged := putText(step, "issues", document)
	if !isChanged {
		return
	}

	isIssued := func(need string) bool { return strings.TrimSuffix(need, "?") == document }
	root.putList("needs", slices.DeleteFunc(root.get("needs").texts(), isIssued), true)
}

// dropRemovedItems takes the documents and fields that an edit has removed out of the keys issues and at. changes is
// as for [Table.putSection].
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
