package source

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// File returns the procedure's YAML file, updated with the table's cells. The table must come from [ReadTable]. If no
// value has changed, the result is the original file, byte for byte. Otherwise the remaining keys keep their comments,
// but the original spacing is lost.
//
// A bilingual text changes only in the table's language, unless its cell says "Vietnamese | English". File also removes
// what an edit makes obsolete, such as references to a removed step, and lists such rules in t.Lost. A field whose type
// has changed loses its min, max and pattern.
//
// [TableStep.Who] holds the title of the role that performs a step. If no role has that title, File calls the given
// function to suggest a role:
//
//   - Normally, the suggested role gets the new title.
//   - If the suggestion is "", File declares a new role.
//   - If the suggested role performs another step, File also declares a new role. The exceptions are the front desk and
//     roles such as "head@finance", which still get the new title.
func (t *Table) File(classify func(who string) (role string)) []byte {
	r, root := parseYAML("", t.text) // ReadTable has already parsed this text without errors
	notes := commentsOf(root, r.lines)
	before := notes.file(root)
	restoreLimits := translateLimits(root, t.lang)

	putText(root, "procedure", t.Name)
	putAmount(root, "version", t.Version)
	putWording(root, "title", t.Title, t.lang)
	putAmount(root, "within", rewordedLimit(bothLanguages(root.get("within")), t.Total, t.lang))
	putFeeCells(root, t.Fee, t.OtherFee, t.lang)
	root.putFlag("online", t.Online)
	putLines(root, "code", t.Codes, true)

	legal := cmp.Or(root.get("legal"), &node{kind: mapNode})
	putLines(legal, "basis", t.Basis, false)
	putLines(legal, "unverified", t.Unverified, false)
	root.putMap("legal", legal)

	t.putSteps(root, classify)
	t.putItems(root)
	restoreLimits()
	t.Lost = t.lostRules(root)

	if after := notes.file(root); after != before {
		return []byte(after)
	}
	return t.text
}

// tidy cleans up text that was typed or pasted into a cell. It removes invisible characters, trims the ends, collapses
// all other white space to single spaces, and normalises the result to Unicode NFC.
func tidy(cell string) string {
	visible := strings.Map(func(c rune) rune {
		if isInvisible(c) && !unicode.IsSpace(c) {
			return -1
		}
		return c
	}, cell)
	return norm.NFC.String(strings.Join(strings.Fields(visible), " "))
}

// cellShows reports whether cell, a value from the editor, matches the bilingual text. The cell may hold the text in
// one language, or in both as "Vietnamese | English". Differences in white space and invisible characters are ignored.
func cellShows(cell string, text i18n.Text) bool {
	variants := []string{text.VI, text.EN, text.String()}
	for _, lang := range i18n.Languages() {
		variants = append(variants, text.In(lang))
	}
	return slices.ContainsFunc(variants, func(variant string) bool { return tidy(variant) == tidy(cell) })
}

// putText sets key in the YAML map n to the text in cell, and reports whether the value changed. An empty cell removes
// the key. If cell matches the current value in either language, the value is kept, so that its translation is not
// lost.
func putText(n *node, key, cell string) bool {
	if cellShows(cell, bothLanguages(n.get(key))) {
		return false
	}
	n.put(key, textOf(tidy(cell)))
	return true
}

// putAmount is like [putText], but stores a whole number as a YAML integer, so that it is written without quotes.
func putAmount(n *node, key, cell string) {
	changed := putText(n, key, cell)
	if changed && isDecimal(tidy(cell)) {
		n.get(key).kind = intNode
	}
}

// groupedAmount matches a whole number with thousands separators, in the notation of either language.
var groupedAmount = regexp.MustCompile(`^[1-9]\d{0,2}(?:(?:\.\d{3})+|(?:,\d{3})+|(?: \d{3})+)$`)

// putFee sets the fee in root, the top of a procedure file, in both languages. It stores "50.000" as the number 50000,
// because only a number is printed with its currency.
func putFee(root *node, cell string) {
	if groupedAmount.MatchString(tidy(cell)) && !cellShows(cell, bothLanguages(root.get("fee"))) {
		cell = strings.NewReplacer(".", "", ",", "", " ", "").Replace(tidy(cell))
	}
	putAmount(root, "fee", cell)
}

// putFeeCells sets the fee from an editor that shows it in lang in cell, and in the other language in other. An empty
// other keeps that language. If only cell has changed, to a bare number, that is the whole fee in every language.
func putFeeCells(root *node, cell, other string, lang i18n.Lang) {
	old := bothLanguages(root.get("fee"))
	cell = tidy(cell)
	isNumber := isDecimal(cell) || groupedAmount.MatchString(cell) || negativeAmount.MatchString(cell)
	isOtherChanged := cell != "" && tidy(other) != "" && !cellShows(other, old)
	if !isNumber || isOtherChanged {
		cell = reworded(old, cell, lang)
	}
	putFee(root, cell)

	if isOtherChanged {
		putWording(root, "fee", other, otherLanguage(lang))
	}
}

// otherFee returns the fee of the procedure file root in the language that lang is not, or "" unless it has both.
func otherFee(root *node, lang i18n.Lang) string {
	fee := bothLanguages(root.get("fee"))
	if fee.VI == fee.EN {
		return ""
	}
	return fee.In(otherLanguage(lang))
}

// lostRules describes the rules of t's file that have no cell, and that are missing from the edited file root although
// their step or field remains.
func (t *Table) lostRules(root *node) (lost []i18n.Text) {
	_, old := parseYAML("", t.text)
	for _, rule := range []struct {
		section, title, key string
		what                i18n.Text
	}{
		{"steps", "duty", "not_by", i18n.T("the rule on who must not do this step")},
		{"steps", "duty", "back_to", i18n.T("the step to which it sends a case back")},
		{"data", "title", "min", i18n.T("its minimum")},
		{"data", "title", "max", i18n.T("its maximum")},
		{"data", "title", "pattern", i18n.T("the pattern that its values must match")},
	} {
		for _, entry := range root.get(rule.section).entries() {
			was := old.get(rule.section).get(entry.key.text).get(rule.key)
			if len(entry.value.get(rule.key).members()) < len(was.members()) {
				title := bothLanguages(cmp.Or(entry.value.get(rule.title), entry.key))
				lost = append(lost, i18n.T("%s: %s", title, rule.what))
			}
		}
	}
	return lost
}

// putLines sets key in the YAML map n to a list of the non-empty cells. It changes nothing if the current list differs
// only in white space. If flow is true, the list is written on one line, in brackets.
func putLines(n *node, key string, cells []string, flow bool) {
	lines := tidyLines(cells)
	if !slices.Equal(lines, tidyLines(n.get(key).texts())) {
		n.putList(key, lines, flow)
	}
}

// tidyLines cleans up the white space in each cell with [tidy], and returns the results that are not empty.
func tidyLines(cells []string) []string {
	var lines []string
	for _, cell := range cells {
		if line := tidy(cell); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// putMap sets key in the YAML map n to the map m, or removes key if m is empty.
func (n *node) putMap(key string, m *node) {
	if len(m.pairs) == 0 {
		m = nil
	}
	n.put(key, m)
}

// take removes the entry with the given name from the YAML map n, and returns the entry. If there is no such entry, it
// returns a new entry whose key is "" and whose value is an empty map.
func (n *node) take(name string) pair {
	i := n.indexOf(name)
	if i < 0 {
		return pair{&node{}, &node{kind: mapNode}}
	}

	entry := n.pairs[i]
	n.pairs = slices.Delete(n.pairs, i, i+1)
	return entry
}

// putSteps writes t.Steps and t.Classes into a procedure file's YAML tree. It also deletes references to removed steps,
// and roles that had steps before the edit but now have none. If a step's owner is not a known role, the given function
// suggests one; see [Table.File].
func (t *Table) putSteps(root *node, classify func(string) string) {
	old := cmp.Or(root.get("steps"), &node{kind: mapNode})
	formerOwners := roleNamesUsedBy(old)
	asRead := slices.Clone(old.pairs)
	// Work on a copy, because putOffice must still see the old steps in the file.
	rest := &node{pairs: slices.Clone(old.pairs)}
	rows := t.takeRows(rest)
	removed := rest.pairs // takeRows has deleted the steps that are kept

	steps := &node{kind: mapNode, flow: old.flow}
	for i, cells := range t.Steps {
		if rows[i].key != nil { // an empty step has no entry, and is omitted
			t.putTimeAndDuty(rows[i].value, cells, asRead)
			t.putOffice(root, rows[i].value, cells.Office)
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

// takeRows returns the YAML entry for each element of t.Steps. An existing step keeps its entry, a new step gets an
// entry with a generated name, and an empty row gets the zero pair.
//
// old is the file's map of steps before the edit. takeRows removes the entries that it reuses, which leaves only the
// steps that were deleted from the table.
func (t *Table) takeRows(old *node) []pair {
	// Do not reuse the name of a step that this edit removes, because versions are compared by step name.
	taken := &node{pairs: slices.Clone(old.pairs)}
	isTaken := func(name string) bool { return taken.hasKey(name) }

	rows := make([]pair, len(t.Steps))
	for i, cells := range t.Steps {
		if cells.isEmpty() {
			continue
		}

		row := old.take(cells.Name)
		// The name "collect" is reserved for a last step without a time limit, in which the applicant collects the
		// result. Rename the step if it no longer fits that description.
		if cells.Name == collectState && !t.canBeHandOver(i) {
			row.key.text = ""
		}
		if row.key.text == "" { // a new or renamed step; "buoc" (step) is the fallback name
			row.key.text = nameFor(cells.Duty, "buoc", isTaken)
			taken.pairs = append(taken.pairs, row)
		}
		rows[i] = row
	}
	return rows
}

// canBeHandOver reports whether step i qualifies as the step that hands the result to the applicant. That step must be
// the last non-empty row, and must have no time limit.
func (t *Table) canBeHandOver(i int) bool {
	_, hasLimit := parseLimit(tidy(t.Steps[i].Within))
	isLast := !slices.ContainsFunc(t.Steps[i+1:], func(later TableStep) bool { return !later.isEmpty() })
	return isLast && !hasLimit
}

// putTimeAndDuty copies a step's time limit and duty from an edited table row into the step's YAML map.
//
// A limit such as "as step 2" refers to another step by number, but the file must refer to it by name. The names come
// from asRead, which lists the file's steps as they were before the edit.
func (t *Table) putTimeAndDuty(step *node, cells TableStep, asRead []pair) {
	within := rewordedLimit(bothLanguages(step.get("within")), cells.Within, t.lang)
	for i, other := range asRead {
		if cellShows(strings.ToLower(cells.Within), asStep(i)) {
			within = "as " + other.key.text
		}
	}
	putAmount(step, "within", within)

	// If the title is an excerpt of the duty, remove it when that part changes, because it would be out of date.
	title := strings.TrimSuffix(step.get("title").String(), "…")
	titleIsFromDuty := strings.Contains(step.get("duty").String(), title)
	putWording(step, "duty", cells.Duty, t.lang)
	if titleIsFromDuty && !strings.Contains(step.get("duty").String(), title) {
		step.put("title", nil)
	}
}

// putDecision sets "decides: true" on the step that the table marks as deciding the case, and clears it on all other
// steps. rows holds the YAML entry for each element of t.Steps. Unless exactly one step is marked, putDecision changes
// nothing, because only the author can choose the step.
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

// dropUnusedRoles deletes the declarations of roles that had steps before an edit, but now have none. It takes the
// procedure file's top-level YAML map, the names of the roles in use before the edit, and the map of steps after the
// edit.
func dropUnusedRoles(root *node, former []string, steps *node) {
	for _, role := range former {
		if roles := root.get("roles"); roles != nil && !slices.Contains(roleNamesUsedBy(steps), role) {
			roles.put(role, nil)
			root.putMap("roles", roles)
		}
	}
}

func (s TableStep) isEmpty() bool { return tidy(s.Office+s.Who+s.Within+s.Duty) == "" }

// roleNamesUsedBy returns the names of all the roles that a YAML map of steps may refer to. Each step contributes its
// owner (such as "head@finance"), the owner's department ("finance"), and any office named by its "at" key. The result
// may contain duplicates and empty strings.
func roleNamesUsedBy(steps *node) (roles []string) {
	for _, p := range steps.pairs {
		role := p.value.get("owner").String()
		_, body := procedure.SplitRole(role)
		roles = append(roles, role, body, p.value.get("at").String())
	}
	return roles
}

// putOwners sets each step's "owner" key in a procedure's YAML to the role that was typed in the table's Who column.
// The YAML entry for t.Steps[i] is rows[i]. If the text matches no role, it becomes the title of the role that the
// callback suggests, or of a new role; see [Table.File].
//
// Known roles are assigned in a first pass and the others in a second, because [Table.declareRole] needs to know which
// roles are already in use.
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
			case role != "" || who == "": // a known role or the current owner; an empty cell removes the owner
			case strings.Contains(who, "@"): // a role name of the form rank@body
				role = who
			case mayDeclare:
				role = t.declareRole(root, who, step.get("owner").String(), classify(who), used)
			default:
				continue // an unknown title, left for the second pass
			}

			used[role] = true
			putText(step, "owner", role)
		}
	}
}

// declareRole declares a role with the given title in a procedure file, and returns the role's name. Normally that is
// the proposed name, and any title that this role already has is replaced. present is the role that the cell showed.
//
// Replacing a title affects every step that the role owns. So declareRole generates a new name if the proposed role
// already owns a step (used[proposed] is true), or if no name is proposed. The exceptions are the front desk and roles
// of the form rank@department, such as "head@finance". Their names have a fixed meaning, so they are always kept.
func (t *Table) declareRole(root *node, title, present, proposed string, used map[string]bool) (role string) {
	roles := cmp.Or(root.get("roles"), &node{kind: mapNode})
	mayBeRetitled := !used[proposed] || proposed == deskRole || strings.Contains(proposed, "@")

	role = proposed
	if proposed == "" || !mayBeRetitled {
		role = nameFor(title, "role", func(name string) bool { return roles.hasKey(name) })
	}

	if roles.hasKey(role) {
		present = role
	}
	roles.put(role, textOf(rewordedRole(rolesOf(root), present, title, t.lang)))
	root.put("roles", roles)
	return role
}

// findRole returns the name of the role that a user means by the text typed in an editor's cell, or "" if no role
// matches. The text may be a role's title or its name. If several roles match, findRole prefers the step's present
// role, and otherwise returns the first.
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

// dropReferences deletes the references between steps that have become invalid because steps were removed or reordered.
// Two keys hold such references:
//
//   - "back_to" names the earlier step to which a case is sent back. It is deleted if that step was removed or now
//     comes later.
//   - "not_by" lists events, and whoever performed one of them may not do the step. The events of removed steps are
//     deleted from it.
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

// putItems writes the table's documents and data fields into root, the YAML tree of a procedure file. It also updates
// the places that refer to them, such as each step's list of inputs.
func (t *Table) putItems(root *node) {
	// putSection notes here which items are new, removed, or changed between required and optional. "paper" and "field"
	// are fallback names for new items.
	changes := map[string]string{}
	documents := t.putSection(root, "documents", "paper", t.Documents, changes)
	fields := t.putSection(root, "data", "field", t.Fields, changes)
	dropRemovedItems(root, changes)
	putNeeds(root, slices.Concat(documents, fields), changes)
}

// putSection writes the table's documents or data fields into a procedure file, and returns their names in order. The
// key is "documents" or "data". A new item is named after its title or, failing that, after the given noun, such as
// "field".
//
// putSection also fills in the changes map, which [putNeeds] uses to update the file's lists of inputs. For an item
// named "photo", the value is:
//
//   - "photo" if it is newly required
//   - "photo?" if it is newly optional
//   - "" if it was removed
func (t *Table) putSection(root *node, key, noun string, items []TableItem, changes map[string]string) []string {
	before := t.items(root, key)
	section := cmp.Or(root.get(key), &node{kind: mapNode})
	root.put(key, section) // so that isTaken sees the new items too
	// A document and a field cannot have the same name, because a list of inputs can refer to either.
	isTaken := func(name string) bool { return declares(root, name) }

	var kept []string
	for _, item := range items {
		if tidy(item.Title) == "" { // a blank row, or an item that was removed by clearing its title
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

		putItem(section, item, key == "data", t.lang)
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

// asNeed returns the item's name as it is written in a "needs" list, which names the inputs of a step. A trailing "?"
// marks the item as optional.
func (item TableItem) asNeed() string {
	if item.IsOptional {
		return item.Name + "?"
	}
	return item.Name
}

// putItem writes one document or data field into section, the YAML map that declares such items. A field is always
// written as a map, whereas a document may be just a title.
func putItem(section *node, item TableItem, isField bool, lang i18n.Lang) {
	isNew := section.get(item.Name) == nil
	if isField && isNew {
		section.put(item.Name, &node{kind: mapNode, flow: true})
	}

	entry := section.get(item.Name)
	switch {
	case entry == nil || entry.kind != mapNode: // a new document, or one that is written as just its title
		putWording(section, item.Name, item.Title, lang)
	// When a procedure is edited as a table, an untitled item shows its name in the title cell. Do not save that name
	// as a title.
	case entry.get("title") != nil || item.Title != item.Name:
		putWording(entry, "title", item.Title, lang)
	}

	// The table has no cells for a list's columns, on which its type and its personal data depend.
	if !isField || entry.get("type").String() == string(procedure.List) {
		return
	}

	// Drop the constraints when the type changes, because the new type may reject or misread them, and the table editor
	// has no cells for them.
	typeChanged := putText(entry, "type", item.Type)
	if typeChanged {
		for _, limit := range []string{"min", "max", "pattern"} {
			entry.put(limit, nil)
		}
	}

	// The editor offers a new field as personal, so the author has chosen otherwise if it is not.
	isDeclined := item.IsNotPersonal || isNew || entry.isTrue("personal")
	// The compiler rejects a personal field of type district.
	entry.putFlag("personal", item.IsPersonal && item.Type != string(procedure.District))
	if isDeclined && lacksPersonal(item.Name, entry) {
		entry.put("personal", &node{kind: boolNode, text: "false"})
	}
}

// putNeeds updates a procedure file after its documents and fields have been edited. It rewrites the "needs" lists,
// which name the inputs of each step and of opening a case. A new or changed item that no list mentions becomes an
// input for opening a case.
//
// all holds the names of all the documents and fields. The changes map gives the new list entry of each changed item:
// "name" if required, "name?" if optional, or "" if removed.
func putNeeds(root *node, all []string, changes map[string]string) {
	hadOpeningList := root.hasKey("needs")
	isListed := map[string]bool{}
	for _, owner := range mapsWithNeeds(root) {
		isListed[owner.get("issues").String()] = true // the step that issues a document also takes it as an input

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

	// Without a top-level "needs" list, opening a case requires every item that no step asks for. So create that list
	// only if one of those items is optional. A new list must name all of them, even the unchanged ones.
	opening := root.get("needs").texts()
	for _, name := range all {
		need, isChanged := changes[name]
		isComputed := root.get("data").get(name).get("computed") != nil // and so not an input by default
		if !isListed[name] && (isChanged || (!hadOpeningList && !isComputed)) {
			opening = append(opening, cmp.Or(need, name))
		}
	}

	hasOptional := slices.ContainsFunc(opening, func(need string) bool { return strings.HasSuffix(need, "?") })
	if hadOpeningList || hasOptional {
		root.putList("needs", opening, true)
	}
}

// nameFor generates an identifier from the first words of a title. For example, "Thẩm định hồ sơ" gives
// "tham_dinh_ho_so". The noun parameter, such as "role", is the fallback for a title without a usable word.
//
// A number is appended if isTaken reports that the name is in use. A number is also appended to a single word, as in
// "ky_1", so that the result cannot be a reserved word such as "collect".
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

// freeName returns stem with a numeric suffix, such as "sign_2". The number is the smallest, starting at n, for which
// isTaken returns false.
func freeName(stem string, n int, isTaken func(name string) bool) string {
	for isTaken(fmt.Sprint(stem, "_", n)) {
		n++
	}
	return fmt.Sprint(stem, "_", n)
}
