package source

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// File returns the file of a table that came from [ReadTable]. If writing the cells changes no key, it is the file that
// was read, byte for byte. Otherwise the keys that remain keep their comments, but the spacing is lost.
//
// A changed text replaces both languages; "Việt | English" gives two. A removed step is also removed from back_to and
// not_by, and a removed document or field from needs, issues and at. A role or an office that loses its last step loses
// its declaration. A field whose type changes loses its min, max and pattern.
//
// A Who that has changed, is not empty, matches no role and is not written rank@body becomes a role's title; classify
// maps its words to a role, or returns "". That role takes the title if it is the desk, has a body, or owns no other
// step. Otherwise a role is added.
func (t *Table) File(classify func(who string) (role string)) []byte {
	r, root := parseYAML("", t.text) // ReadTable has parsed the same text without a fault
	notes := commentsOf(root, r.lines)
	before := notes.file(root)

	putText(root, "procedure", t.Name)
	putAmount(root, "version", t.Version)
	putText(root, "title", t.Title)
	putAmount(root, "within", t.Total)
	putAmount(root, "fee", t.Fee)
	root.putFlag("online", t.Online)
	putLines(root, "code", t.Codes, true)

	legal := cmp.Or(root.get("legal"), &node{kind: mapNode})
	putLines(legal, "basis", t.Basis, false)
	putLines(legal, "unverified", t.Unverified, false)
	root.putMap("legal", legal)

	t.putSteps(root, classify)
	t.putItems(root)

	if after := notes.file(root); after != before {
		return []byte(after)
	}
	return t.text
}

// tidy returns what was typed or pasted on one line, without what cannot be seen.
func tidy(cell string) string {
	visible := strings.Map(func(c rune) rune {
		if isInvisible(c) && !unicode.IsSpace(c) {
			return -1
		}
		return c
	}, cell)
	return norm.NFC.String(strings.Join(strings.Fields(visible), " "))
}

// cellShows reports whether a cell shows a text, in one of its languages or as "Vietnamese | English".
func cellShows(cell string, text i18n.Text) bool {
	variants := []string{text.VI, text.EN, text.String()}
	for _, lang := range i18n.Languages() {
		variants = append(variants, text.In(lang))
	}
	return slices.ContainsFunc(variants, func(variant string) bool { return tidy(variant) == tidy(cell) })
}

// putText sets a key to the text of a cell, and reports whether that changed it.
func putText(n *node, key, cell string) bool {
	if cellShows(cell, bothLanguages(n.get(key))) {
		return false
	}
	n.put(key, textOf(tidy(cell)))
	return true
}

// putAmount is like putText, but writes digits as a number.
func putAmount(n *node, key, cell string) {
	changed := putText(n, key, cell)
	if changed && isDecimal(tidy(cell)) {
		n.get(key).kind = intNode
	}
}

// putLines sets a key to the list of the cells that are not empty, unless they differ from it only in spacing.
func putLines(n *node, key string, cells []string, flow bool) {
	lines := tidyLines(cells)
	if !slices.Equal(lines, tidyLines(n.get(key).texts())) {
		n.putList(key, lines, flow)
	}
}

// tidyLines applies [tidy] to each cell, and leaves out the empty ones.
func tidyLines(cells []string) []string {
	var lines []string
	for _, cell := range cells {
		if line := tidy(cell); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// putMap sets a key to a map, or removes the key if the map is empty.
func (n *node) putMap(key string, m *node) {
	if len(m.pairs) == 0 {
		m = nil
	}
	n.put(key, m)
}

// take returns the entry of a map that has a name, and removes it. If there is none, it returns a
// new entry without a name.
func (n *node) take(name string) pair {
	i := n.indexOf(name)
	if i < 0 {
		return pair{&node{}, &node{kind: mapNode}}
	}

	entry := n.pairs[i]
	n.pairs = slices.Delete(n.pairs, i, i+1)
	return entry
}

// putSteps writes the steps, their owners, their times in each class and which of them decides. It takes a removed step
// out of back_to and not_by.
func (t *Table) putSteps(root *node, classify func(string) string) {
	old := cmp.Or(root.get("steps"), &node{kind: mapNode})
	formerOwners := ownersOf(old)
	asRead := slices.Clone(old.pairs)
	// The file keeps its old steps until the end, because putOffice tells offices from owners by them.
	rest := &node{pairs: slices.Clone(old.pairs)}
	rows := t.takeRows(rest)
	removed := rest.pairs // takeRows has taken out the steps that stay

	steps := &node{kind: mapNode, flow: old.flow}
	for i, cells := range t.Steps {
		if rows[i].key != nil { // an empty step has no entry, and is left out
			putTimeAndDuty(rows[i].value, cells, asRead)
			putOffice(root, rows[i].value, cells.Office)
			putText(rows[i].value, "waits_for", cells.WaitsFor)
			putIssued(root, rows[i].value, cells.Issues)
			steps.pairs = append(steps.pairs, rows[i])
		}
	}

	t.putOwners(root, rows, classify)
	dropUnusedRoles(root, formerOwners, steps)
	dropReferences(steps, removed)
	t.putDecision(steps, rows)
	root.putMap("steps", steps)
	t.putClasses(root, rows)
}

// takeRows returns the file's entry for each step of the table: one taken out of old, a new one, or the zero pair
// for an empty step. So the entries that remain in old are those of removed steps.
func (t *Table) takeRows(old *node) []pair {
	// A new step does not get the name of one that this edit removes, because versions are compared by name.
	taken := &node{pairs: slices.Clone(old.pairs)}
	isTaken := func(name string) bool { return taken.hasKey(name) }

	rows := make([]pair, len(t.Steps))
	for i, cells := range t.Steps {
		if cells.isEmpty() {
			continue
		}

		row := old.take(cells.Name)
		if cells.Name == collectState && !t.canBeHandOver(i) {
			row.key.text = "" // it becomes an ordinary step, and needs another name
		}
		if row.key.text == "" { // a new step, or the former hand-over
			row.key.text = nameFor(cells.Duty, "buoc", isTaken)
			taken.pairs = append(taken.pairs, row)
		}
		rows[i] = row
	}
	return rows
}

// canBeHandOver reports whether step i is the last step and has no limit, as the hand-over must.
func (t *Table) canBeHandOver(i int) bool {
	_, hasLimit := parseLimit(tidy(t.Steps[i].Within))
	isLast := !slices.ContainsFunc(t.Steps[i+1:], func(later TableStep) bool { return !later.isEmpty() })
	return isLast && !hasLimit
}

// putTimeAndDuty writes two cells of a step. asRead are the steps of the file as it was read, which "as step 2"
// refers to.
func putTimeAndDuty(step *node, cells TableStep, asRead []pair) {
	within := cells.Within
	for i, other := range asRead {
		if cellShows(strings.ToLower(within), asStep(i)) {
			within = "as " + other.key.text
		}
	}
	putAmount(step, "within", within)

	// A title that was cut from the duty would be out of date once the duty changes.
	title := strings.TrimSuffix(step.get("title").String(), "…")
	titleIsFromDuty := strings.Contains(step.get("duty").String(), title)
	dutyChanged := putText(step, "duty", cells.Duty)
	if dutyChanged && titleIsFromDuty {
		step.put("title", nil)
	}
}

// putDecision marks the deciding step. If that step was removed, none is marked, because only a person can choose.
func (t *Table) putDecision(steps *node, rows []pair) {
	i := t.decidingStep()
	if i < 0 {
		return
	}

	chosen := rows[i].key.text
	for _, step := range steps.pairs {
		step.value.putFlag("decides", step.key.text == chosen)
	}
}

// dropUnusedRoles removes the declarations of those former owners that own no step any more.
func dropUnusedRoles(root *node, former []string, steps *node) {
	for _, role := range former {
		if roles := root.get("roles"); roles != nil && !slices.Contains(ownersOf(steps), role) {
			roles.put(role, nil)
			root.putMap("roles", roles)
		}
	}
}

func (s TableStep) isEmpty() bool { return tidy(s.Office+s.Who+s.Within+s.Duty) == "" }

// ownersOf returns the roles of the steps, the bodies of those roles, and the offices that the steps are at.
func ownersOf(steps *node) (roles []string) {
	for _, p := range steps.pairs {
		role := p.value.get("owner").String()
		_, body := procedure.SplitRole(role)
		roles = append(roles, role, body, p.value.get("at").String())
	}
	return roles
}

// putOwners gives each row the role that its Who names. It takes two passes, because a new title may go to a role that
// no step uses, and the first pass finds out which are used.
func (t *Table) putOwners(root *node, rows []pair, classify func(string) string) {
	used := map[string]bool{}
	for _, mayDeclare := range []bool{false, true} {
		for i, cells := range t.Steps {
			if rows[i].key == nil { // an empty step
				continue
			}

			step := rows[i].value
			who := tidy(cells.Who)
			role := findRole(rolesOf(root), who, step.get("owner").String())
			switch {
			case role != "" || who == "": // a known role or the present owner; an empty cell removes the owner
			case strings.Contains(who, "@"): // the name of a role, written rank@body
				role = who
			case mayDeclare:
				role = declareRole(root, who, classify(who), used)
			default:
				continue // a new title, which is left for the second pass
			}

			used[role] = true
			putText(step, "owner", role)
		}
	}
}

// declareRole gives the proposed role a title, and returns the role. If none is proposed, or a step uses it under
// another title, it declares a new role instead. The desk and a role with a body take the title even then.
func declareRole(root *node, title, proposed string, used map[string]bool) (role string) {
	roles := cmp.Or(root.get("roles"), &node{kind: mapNode})
	mayBeRetitled := !used[proposed] || proposed == deskRole || strings.Contains(proposed, "@")

	role = proposed
	if proposed == "" || !mayBeRetitled {
		role = nameFor(title, "role", func(name string) bool { return roles.hasKey(name) })
	}

	roles.put(role, textOf(title))
	root.put("roles", roles)
	return role
}

// findRole returns the role whose title or name is who, or "". Of several it prefers the present one, and then the
// first.
func findRole(roles []procedure.Named, who, present string) string {
	if who == present || who == "" {
		return who
	}

	found := ""
	for _, role := range slices.Backward(roles) {
		matches := cellShows(who, role.Title) || strings.EqualFold(who, role.Title.VI) || who == role.Name
		if !matches {
			continue
		}
		if role.Name == present {
			return present
		}
		found = role.Name
	}
	return found
}

// dropReferences removes the returns to steps that are no longer earlier, and the removed steps from not_by.
func dropReferences(steps *node, removed []pair) {
	isOfRemovedStep := func(event string) bool {
		return slices.ContainsFunc(removed, func(step pair) bool { return step.isEndedBy(event) })
	}

	for i, step := range steps.pairs {
		removedOrLater := &node{pairs: slices.Concat(removed, steps.pairs[i+1:])}
		if removedOrLater.hasKey(step.value.get("back_to").String()) {
			step.value.put("back_to", nil)
		}

		notBy := slices.DeleteFunc(step.value.get("not_by").texts(), isOfRemovedStep)
		step.value.putList("not_by", notBy, true)
	}
}

// putItems writes the documents and fields, and whether each is needed.
func (t *Table) putItems(root *node) {
	changes := map[string]string{}
	documents := t.putSection(root, "documents", "paper", t.Documents, changes)
	fields := t.putSection(root, "data", "field", t.Fields, changes)
	dropRemovedItems(root, changes)
	putNeeds(root, slices.Concat(documents, fields), changes)
}

// putSection writes the documents or the fields under a key, and returns their names in order. noun names a new item
// whose title has no usable word. changes receives, by name, how a list of needs now writes each item that is new or
// whose IsOptional has changed, and "" for a removed item.
func (t *Table) putSection(root *node, key, noun string, items []TableItem, changes map[string]string) []string {
	before := t.items(root, key)
	section := cmp.Or(root.get(key), &node{kind: mapNode})
	root.put(key, section) // so that isTaken sees the new items too
	// Documents and fields share one namespace, because needs names both.
	isTaken := func(name string) bool { return declares(root, name) }

	var kept []string
	for _, item := range items {
		if tidy(item.Title) == "" { // a blank row of the editor, or an item that was removed by clearing its title
			continue
		}

		i := slices.IndexFunc(before, func(old TableItem) bool { return old.Name == item.Name })
		isNew := i < 0
		if isNew {
			item.Name = nameFor(item.Title, noun, isTaken)
		}
		if isNew || before[i].IsOptional != item.IsOptional {
			changes[item.Name] = item.asNeed()
		}

		putItem(section, item, key == "data")
		kept = append(kept, item.Name)
	}

	for _, old := range before {
		if !slices.Contains(kept, old.Name) {
			section.put(old.Name, nil)
			changes[old.Name] = ""
		}
	}

	root.putMap(key, section)
	return kept
}

// asNeed returns the item as a list of needs has it.
func (item TableItem) asNeed() string {
	if item.IsOptional {
		return item.Name + "?"
	}
	return item.Name
}

// putItem writes one document or field into its section. A field is always a map, and a document may be just a title.
func putItem(section *node, item TableItem, isField bool) {
	if isField && section.get(item.Name) == nil { // a new field
		section.put(item.Name, &node{kind: mapNode, flow: true})
	}

	entry := section.get(item.Name)
	switch {
	case entry == nil || entry.kind != mapNode: // a new document, or one that is written as just its title
		putText(section, item.Name, item.Title)
	// The table shows the name of an entry that has no title. Left as it is, that cell must not become a title.
	case entry.get("title") != nil || item.Title != item.Name:
		putText(entry, "title", item.Title)
	}

	if !isField {
		return
	}

	// Another type would refuse the limits or read them differently, and a table has no cells in which to mend them.
	typeChanged := putText(entry, "type", item.Type)
	if typeChanged {
		for _, limit := range []string{"min", "max", "pattern"} {
			entry.put(limit, nil)
		}
	}
	// The compiler refuses a personal field of type district.
	entry.putFlag("personal", item.IsPersonal && item.Type != string(procedure.District))
}

// putNeeds applies the changes of [Table.putSection] to every list of needs. all names every document and field.
// A new or changed item that no list names is needed at the opening. If the opening had no list, it gets one only for
// an optional item, which the default cannot express.
func putNeeds(root *node, all []string, changes map[string]string) {
	hadOpeningList := root.hasKey("needs")
	isListed := map[string]bool{}
	for _, owner := range mapsWithNeeds(root) {
		isListed[owner.get("issues").String()] = true // the step that issues a document also accepts it

		var list []string
		for _, need := range owner.get("needs").texts() {
			name := strings.TrimSuffix(need, "?")
			isListed[name] = true
			if changed, ok := changes[name]; ok {
				need = changed
			}
			if need != "" {
				list = append(list, need)
			}
		}
		owner.putList("needs", list, true)
	}

	// Without a list, the opening needs everything that no step needs. A list that replaces this default must
	// therefore name the unchanged items too.
	opening := root.get("needs").texts()
	for _, name := range all {
		need, isChanged := changes[name]
		if !isListed[name] && (isChanged || !hadOpeningList) {
			opening = append(opening, cmp.Or(need, name))
		}
	}

	hasOptional := slices.ContainsFunc(opening, func(need string) bool { return strings.HasSuffix(need, "?") })
	if hadOpeningList || hasOptional {
		root.putList("needs", opening, true)
	}
}

// nameFor makes a name of the first words of a title, or else of the noun. It has at least two parts, so it is never
// one of the reserved names of a single word, such as collect.
func nameFor(title, noun string, isTaken func(name string) bool) string {
	const maxWords, maxWordLength = 5, 9
	var parts []string
	vietnamese, _, _ := strings.Cut(title, "|")
	for word := range strings.FieldsSeq(vietnamese) {
		word = i18n.Fold(word)
		isLetters := word != "" && strings.Trim(word, "abcdefghijklmnopqrstuvwxyz") == ""
		if isLetters && len(word) <= maxWordLength && len(parts) < maxWords {
			parts = append(parts, word)
		}
	}

	name := strings.Join(parts, "_")
	if len(parts) > 1 && !isTaken(name) {
		return name
	}
	return freeName(cmp.Or(name, noun), 1, isTaken)
}

// freeName returns the stem with the first number from n on that is not taken.
func freeName(stem string, n int, isTaken func(name string) bool) string {
	for isTaken(fmt.Sprint(stem, "_", n)) {
		n++
	}
	return fmt.Sprint(stem, "_", n)
}
