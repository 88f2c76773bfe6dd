package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file implements the three-way merge of [Amend]. An annex is the official table from which a procedure's steps
// are imported. The parameters have the same meanings throughout:
//
//   - file is a part of the published file, and is modified in place;
//   - base is the same part of the file generated from the previous annex;
//   - draft is the same part of the file generated from the new annex.
//
// Corresponding steps have the same name in all three files; see [nameAsPublished].

// merger holds the state of one call of [Amend], which merges a newly imported procedure into a published file.
type merger struct {
	lost          []i18n.Text // the discarded edits and steps, for Amendment.Lost
	isBaseAssumed bool        // the real merge base is unavailable, so assumeBase constructed one
}

func (m *merger) lose(what i18n.Text) { m.lost = append(m.lost, what) }

// loseAt warns the user that updating a procedure has discarded manual edits of a step. Each edit is a description such
// as "within: 2 days". It does nothing if there are no edits.
func (m *merger) loseAt(step *node, edits []string) {
	if len(edits) > 0 {
		m.lose(i18n.T("at the step “%v”: %s", dutyOf(step), strings.Join(edits, "; ")))
	}
}

func dutyOf(step *node) i18n.Text { return bothLanguages(step.get("duty")) }

// mergeFile updates a published procedure file, in place, after the procedure has been imported again from an official
// table. It is a three-way merge: base is the previous import, draft is the new import, and their differences are
// applied to the file. Manual edits that cannot be kept are recorded in m.lost.
func (m *merger) mergeFile(file, base, draft *node) {
	// The merge may remove a declaration that a manually edited step still uses. Save the declarations first, so that
	// restoreDeclarations can put them back.
	declared := &node{kind: mapNode}
	for _, section := range declarationSections {
		entries := slices.Concat(file.get(section).entries(), draft.get(section).entries())
		declared.put(section, &node{kind: mapNode, pairs: entries})
	}

	for _, edit := range mergeKeys(file, base, draft, slices.Concat(editionKeys, []string{"needs", "steps"})) {
		m.lose(i18n.Verbatim(edit))
	}
	mergeOpeningNeeds(file, base, draft)
	m.mergeSteps(file, base.get("steps"), draft.get("steps"))
	restoreDeclarations(file, declared)
	m.dropUndeclaredClasses(file)
	amendLegal(file, base, draft)

	// Move the file's copy of the imported table to the end, because it is long and is not edited by hand.
	file.put(annexKey, nil)
	file.put(annexKey, draft.get(annexKey))
}

// mergeKeys performs a recursive three-way merge of YAML maps, to update a procedure that is imported from an official
// table. The arguments are:
//
//   - file: the published map, which may have manual edits and is modified in place
//   - base: the previous import
//   - draft: the new import
//   - skipped: top-level keys to leave alone
//
// A key that differs between the two imports gets the new value, even if that overwrites a manual edit. The result
// describes each overwritten edit as "key: value".
func mergeKeys(file, base, draft *node, skipped []string) (replaced []string) {
	for _, key := range unionOf(keysOf(draft), keysOf(base)) {
		former := base.get(key)
		next := draft.get(key)
		// The caller merges the skipped keys. A key that the import has not changed keeps its published value.
		if slices.Contains(skipped, key) || isSameValue(former, next) {
			continue
		}

		present := file.get(key)
		if areMaps(present, former, next) {
			section := cmp.Or(present, &node{kind: mapNode})
			for _, edit := range mergeKeys(section, former, next, nil) {
				replaced = append(replaced, key+"."+edit)
			}
			if len(section.pairs) == 0 { // omit an empty section from the file
				section = nil
			}
			file.putLike(draft, key, section)
			continue
		}

		// The import gives only a title for each of the procedure's documents. The published value may be a map, with
		// help text and limits that were added by hand, so replace only its title.
		if title := present.get("title"); title != nil && next != nil && next.kind == textNode {
			isEdited := !isSameValue(title, cmp.Or(former.get("title"), former))
			if isEdited && !isSameValue(title, next) {
				replaced = append(replaced, describeEdit(key+".title", title))
			}
			putText(present, "title", next.text)
			continue
		}

		// Keep the published value if it is equivalent, such as the same title with a translation added.
		if isSameValue(present, next) {
			continue
		}
		if !isSameValue(present, former) { // the value differs from the previous import, so it was edited by hand
			replaced = append(replaced, describeEdit(key, present))
		}
		file.putLike(draft, key, next)
	}
	return replaced
}

// describeEdit formats a manual edit as "key: value", for a warning that the edit was lost. A removed or empty value is
// shown as a dash.
func describeEdit(key string, value *node) string { return key + ": " + cmp.Or(value.String(), "–") }

// areMaps reports whether every node is either a YAML map or nil.
func areMaps(nodes ...*node) bool {
	return !slices.ContainsFunc(nodes, func(n *node) bool { return n != nil && n.kind != mapNode })
}

// isSameValue reports whether two YAML values mean the same, so that a merge need not treat them as a change. It
// ignores the order of map keys and the spelling of time limits ("02 days" equals "2 days"). A nil value equals only
// nil.
//
// The order of a and b matters for texts, because a may have an added translation. For example, a = "Ký | Sign" equals
// b = "Ký" or b = "Sign".
func isSameValue(a, b *node) bool {
	switch {
	case a == nil || b == nil:
		return a == b
	case areMaps(a, b):
		differs := func(p pair) bool { return !isSameValue(p.value, b.get(p.key.text)) }
		return len(a.pairs) == len(b.pairs) && !slices.ContainsFunc(a.pairs, differs)
	case a.kind == listNode || b.kind == listNode: // a single value is equivalent to a list with one item
		return slices.Equal(a.texts(), b.texts())
	}
	return isSameLimit(a.String(), b.String()) || cellShows(b.String(), bothLanguages(a))
}

// keysOf returns the keys of a YAML map in order. n may be nil.
func keysOf(n *node) (keys []string) {
	for _, entry := range n.entries() {
		keys = append(keys, entry.key.text)
	}
	return keys
}

// unionOf merges two ordered lists of names. For example, [a x c] and [a b c d] yield [a x b c d].
//
// The first list keeps its order. A name that is only in the second list goes just before the name that follows it
// there, or at the end if none does.
func unionOf(first, second []string) []string {
	union := slices.Clone(first)
	follower := len(union)
	for _, name := range slices.Backward(second) {
		if i := slices.Index(union, name); i >= 0 {
			follower = i
		} else {
			union = slices.Insert(union, follower, name)
		}
	}
	return union
}

// putLike sets a key of the YAML map n, or removes the key if value is nil. Unlike put, it uses another map as a model
// for where to insert a new key.
//
// For example, suppose that the model has the keys a, b and c, and n has a and c. A new key b is then inserted before
// c. If n has none of the model's later keys, the new key goes at the end.
func (n *node) putLike(model *node, key string, value *node) {
	isNew := value != nil && !n.hasKey(key)
	position := slices.Index(keysOf(model), key)
	if !isNew || position < 0 {
		n.put(key, value)
		return
	}

	at := len(n.pairs)
	for _, later := range slices.Backward(model.pairs[position+1:]) {
		if i := n.indexOf(later.key.text); i >= 0 {
			at = i
		}
	}
	n.pairs = slices.Insert(n.pairs, at, pair{model.pairs[position].key, value})
}

// mergeOpeningNeeds updates the list of documents and fields for opening a case, after a procedure has been imported
// again from an official table. That list is the file's top-level key "needs".
//
// The base parameter is the previous import, and draft is the new import. Only the items that were added or removed
// between them are changed, because the file may also list items that no import supplies.
func mergeOpeningNeeds(file, base, draft *node) {
	// There is no list to update. By default, opening a case requires every document and field that no step asks for,
	// including new ones.
	if !file.hasKey("needs") {
		return
	}

	isWithdrawn := func(need string) bool {
		name := strings.TrimSuffix(need, "?")
		return listsNeed(base, name) && !listsNeed(draft, name)
	}
	needs := slices.DeleteFunc(file.get("needs").texts(), isWithdrawn)
	for _, need := range draft.get("needs").texts() {
		name := strings.TrimSuffix(need, "?")
		if !listsNeed(base, name) && !listsNeed(file, name) {
			needs = append(needs, need)
		}
	}
	file.putList("needs", needs, true)
}

// mergeSteps updates the steps of a published procedure file, after the procedure has been imported again from an
// official table. It is a three-way merge: base and draft are the "steps" maps of the previous import and the new
// import. The file parameter is the whole published file, and is modified in place.
//
// References to removed steps are deleted. Manual edits that cannot be kept are recorded in m.lost.
func (m *merger) mergeSteps(file, base, draft *node) {
	published := cmp.Or(file.get("steps"), &node{kind: mapNode}) // absent if Amend has discarded the file's rules
	formerOwners := roleNamesUsedBy(published)

	steps := &node{kind: mapNode}
	var dropped, removedByHand []pair
	for _, name := range stepOrder(published, base, draft) {
		present := published.entry(name)
		former := base.get(name)
		next := draft.entry(name)

		switch {
		case present.value == nil && former == nil: // added by the import
			steps.pairs = append(steps.pairs, next)
		// deleted by hand and unchanged by the import, so it stays deleted
		case present.value == nil && isSameValue(former, next.value):
			removedByHand = append(removedByHand, next)
		case present.value == nil: // deleted by hand but changed by the import, so restore it
			m.lose(i18n.T("the removal of the step “%v”, which the annex has changed", dutyOf(next.value)))
			steps.pairs = append(steps.pairs, next)
		case next.value == nil && former != nil: // removed by the import
			dropped = append(dropped, present)
		case next.value == nil: // added by hand
			steps.pairs = append(steps.pairs, present)
		default: // in both files; mergeDecision handles "decides", because only one step may have that key
			m.loseAt(present.value, mergeKeys(present.value, former, next.value, []string{"decides"}))
			steps.pairs = append(steps.pairs, present)
		}
	}
	m.mergeDecision(steps, decidingStepOf(published), decidingStepOf(base), decidingStepOf(draft))

	// Remove references to the removed steps, because otherwise the file could fail to compile.
	for _, step := range dropped {
		m.reportDropped(step, base.get(step.key.text), steps)
		dropNeeds(file, steps, slices.Concat(step.value.get("needs").texts(), step.value.get("issues").texts()))
	}
	dropReferences(steps, slices.Concat(dropped, removedByHand))
	dropUnusedRoles(file, formerOwners, steps)
	file.put("steps", steps)
}

// entry returns the key-value pair of a YAML map for the given key, or the zero pair if the key is absent.
func (n *node) entry(key string) pair {
	if i := n.indexOf(key); i >= 0 {
		return n.pairs[i]
	}
	return pair{}
}

// stepOrder returns the order of a procedure's steps after they have been imported again from an official table.
// published, base and draft are the maps of steps in the published file, the previous import and the new import.
//
// The result names every step of the published file or the new import. It keeps the published order, unless the table's
// own order has changed between the two imports.
func stepOrder(published, base, draft *node) []string {
	formerOrder := slices.DeleteFunc(keysOf(base), func(name string) bool { return !draft.hasKey(name) })
	nextOrder := slices.DeleteFunc(keysOf(draft), func(name string) bool { return base.get(name) == nil })

	order := unionOf(keysOf(published), keysOf(draft))
	if !slices.Equal(formerOrder, nextOrder) {
		order = unionOf(keysOf(draft), keysOf(published))
	}

	// The step that hands the result to the applicant is recognised only if it comes last.
	if i := slices.Index(order, collectState); i >= 0 {
		order = append(slices.Delete(order, i, i+1), collectState)
	}
	return order
}

// decidingStepOf returns the name of the first step that is marked "decides: true", or "" if there is none.
func decidingStepOf(steps *node) string {
	for _, step := range steps.entries() {
		if step.value.isTrue("decides") {
			return step.key.text
		}
	}
	return ""
}

// mergeDecision marks the step that decides the case, after a procedure has been imported again from an official table.
// Only one step may have "decides: true", so the flag cannot be merged step by step like other keys.
//
// present names the deciding step in the published file, former in the previous import, and next in the new import. The
// published choice is kept, unless the two imports differ or the published step has been removed.
func (m *merger) mergeDecision(steps *node, present, former, next string) {
	chosen := present
	if next != former || !steps.hasKey(present) {
		chosen = next
	}

	wasEdited := present != former
	if wasEdited && chosen != present && steps.hasKey(present) {
		m.loseAt(steps.get(present), []string{"decides: true"})
	}
	for _, step := range steps.pairs {
		step.value.putFlag("decides", step.key.text == chosen)
	}
}

// reportDropped tells the user what is lost when a new import of a procedure removes one of its steps. It records a
// warning in m.lost for each of these:
//
//   - the step itself, if it is a waiting step or appears to have been written by hand;
//   - manual edits of the step;
//   - separation-of-duties rules (not_by) of other steps that refer to the step.
//
// dropped is the removed step, former is the same step as it was last imported, and steps holds the remaining steps.
func (m *merger) reportDropped(dropped pair, former, steps *node) {
	switch {
	// Always report a removed waiting step. Its time may not count towards the procedure's total, so the loss is easy
	// to overlook.
	case dropped.value.hasKey("waits_for"):
		m.lose(i18n.T("the waiting step “%v”, which is not in the imported annex", dutyOf(dropped.value)))

	// The step seems to have been added by hand, because imported steps normally have the key "written". The merge
	// removes hand-made steps only when it has no previous import to compare with.
	case m.isBaseAssumed && !dropped.value.hasKey("written"):
		m.lose(i18n.T("the step “%v”, which the annex does not have", dutyOf(dropped.value)))
	}

	var edits []string
	for _, entry := range dropped.value.pairs {
		if !isSameValue(entry.value, former.get(entry.key.text)) {
			edits = append(edits, describeEdit(entry.key.text, entry.value))
		}
	}
	// Report each not_by list that names the step, because dropReferences will remove the name.
	for _, other := range steps.pairs {
		if slices.ContainsFunc(other.value.get("not_by").texts(), dropped.isEndedBy) {
			edits = append(edits, other.key.text+".not_by")
		}
	}
	m.loseAt(dropped.value, edits)
}

// eventOfStep returns the value of the step's key "event", which defaults to the step's name.
func eventOfStep(step pair) string { return cmp.Or(step.value.get("event").String(), step.key.text) }

// isEndedBy reports whether event names the transition that completes the step p. It also accepts the step's name
// followed by "_done", which is the default event if the step's name is reserved; see [defaultEvent].
func (p pair) isEndedBy(event string) bool {
	return event == eventOfStep(p) || event == p.key.text+"_done"
}

// dropNeeds cleans up a procedure file after a step has been removed. It deletes the declarations of the documents and
// fields that only that step used. Otherwise applicants could be asked for them when a case is opened, which is the
// default for items that no step uses.
//
// root is the whole file, steps holds its remaining steps, and needs lists the items that the removed step used.
func dropNeeds(root, steps *node, needs []string) {
	for _, need := range needs {
		name := strings.TrimSuffix(need, "?")
		stepNeedsIt := func(step pair) bool {
			return listsNeed(step.value, name) || step.value.get("issues").String() == name
		}
		if listsNeed(root, name) || slices.ContainsFunc(steps.pairs, stepNeedsIt) {
			continue
		}

		for _, section := range []string{"documents", "data"} {
			if declarations := root.get(section); declarations != nil {
				declarations.put(name, nil)
				root.putMap(section, declarations)
			}
		}
	}
}

// listsNeed reports whether the "needs" list of the YAML map n contains name, either as required ("name") or as
// optional ("name?").
func listsNeed(n *node, name string) bool {
	needs := n.get("needs").texts()
	return slices.Contains(needs, name) || slices.Contains(needs, name+"?")
}

// declarationSections are the top-level keys of a procedure file that declare the roles, documents and fields that
// steps refer to.
var declarationSections = []string{"roles", "documents", "data"}

// restoreDeclarations repairs a procedure file after a merge has removed a role, document or field that a step still
// uses. It copies the missing declarations from declared, which holds the [declarationSections] as saved before the
// merge. If a name occurs there twice, the first declaration wins.
func restoreDeclarations(file, declared *node) {
	steps := file.get("steps")
	used := roleNamesUsedBy(steps)
	for _, step := range steps.pairs {
		for _, need := range slices.Concat(step.value.get("needs").texts(), step.value.get("issues").texts()) {
			used = append(used, strings.TrimSuffix(need, "?"))
		}
	}

	for _, key := range declarationSections {
		section := cmp.Or(file.get(key), &node{kind: mapNode})
		for _, declaration := range declared.get(key).pairs {
			name := declaration.key.text
			if slices.Contains(used, name) && !section.hasKey(name) {
				section.pairs = append(section.pairs, declaration)
			}
		}
		file.putMap(key, section)
	}
}

// dropUndeclaredClasses removes the time limits for classes of districts that a procedure file no longer declares, and
// records each removal in m.lost.
//
// For example, somebody adds a limit for the class "remote" by hand, under the key "within_in". If the procedure is
// imported again without that class, the limit must go too.
func (m *merger) dropUndeclaredClasses(file *node) {
	dropFrom := func(owner *node) (edits []string) {
		times := cmp.Or(owner.get("within_in"), &node{kind: mapNode})
		for _, class := range keysOf(times) {
			if file.get("classes").get(class) == nil {
				edits = append(edits, describeEdit("within_in."+class, times.get(class)))
				times.put(class, nil)
			}
		}
		owner.putMap("within_in", times)
		return edits
	}

	for _, edit := range dropFrom(file) {
		m.lose(i18n.Verbatim(edit))
	}
	for _, step := range file.get("steps").pairs {
		m.loseAt(step.value, dropFrom(step.value))
	}
}
