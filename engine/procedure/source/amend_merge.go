package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file has the three-way merge of [Amend]. Throughout it, file is a part of the published file, which is changed
// in place, and base and draft are the same part as the former and the new annex build it. A step has the same name in
// all three: see [nameAsPublished].

// merger merges one file.
type merger struct {
	lost          []i18n.Text // as in [Amendment]
	isBaseAssumed bool        // the base comes from [assumeBase]
}

func (m *merger) lose(what i18n.Text) { m.lost = append(m.lost, what) }

// loseAt reports the lost edits of a step, if there are any.
func (m *merger) loseAt(step *node, edits []string) {
	if len(edits) > 0 {
		m.lose(i18n.T("at the step «%v»: %s", dutyOf(step), strings.Join(edits, "; ")))
	}
}

func dutyOf(step *node) i18n.Text { return bothLanguages(step.get("duty")) }

// mergeFile merges the top level of a file.
func (m *merger) mergeFile(file, base, draft *node) {
	// The merge may remove a declaration that a step still uses because of an edit by hand. So the declarations are
	// saved first, for restoreDeclarations.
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

	// The rows are long, and nobody edits them, so they stand last.
	file.put(annexKey, nil)
	file.put(annexKey, draft.get(annexKey))
}

// mergeKeys merges the keys of a map and of the maps within it, apart from its own skipped keys. Where the annex has
// changed a value, the annex wins. It returns the edits by hand that were lost in this way, each as "key: value".
func mergeKeys(file, base, draft *node, skipped []string) (replaced []string) {
	for _, key := range unionOf(keysOf(draft), keysOf(base)) {
		former := base.get(key)
		next := draft.get(key)
		// The skipped keys are left to the caller. What the annex has not changed stays as the file has it.
		if slices.Contains(skipped, key) || isSameValue(former, next) {
			continue
		}

		present := file.get(key)
		if areMaps(present, former, next) {
			section := cmp.Or(present, &node{kind: mapNode})
			for _, edit := range mergeKeys(section, former, next, nil) {
				replaced = append(replaced, key+"."+edit)
			}
			if len(section.pairs) == 0 { // a section without keys is left out of the file
				section = nil
			}
			file.putLike(draft, key, section)
			continue
		}

		// An annex gives a document only its title. The help and the limits that were added by hand stay.
		if title := present.get("title"); title != nil && next != nil && next.kind == textNode {
			isEdited := !isSameValue(title, cmp.Or(former.get("title"), former))
			if isEdited && !isSameValue(title, next) {
				replaced = append(replaced, describeEdit(key+".title", title))
			}
			putText(present, "title", next.text)
			continue
		}

		// The file may say the same in its own way, such as a title in both languages.
		if isSameValue(present, next) {
			continue
		}
		if !isSameValue(present, former) { // the file differs from the former annex, so it was edited by hand
			replaced = append(replaced, describeEdit(key, present))
		}
		file.putLike(draft, key, next)
	}
	return replaced
}

// describeEdit writes a key with the value that it was given by hand. A dash stands for a value that was removed.
func describeEdit(key string, value *node) string { return key + ": " + cmp.Or(value.String(), "–") }

// areMaps reports whether each of the nodes is a map or is absent.
func areMaps(nodes ...*node) bool {
	return !slices.ContainsFunc(nodes, func(n *node) bool { return n != nil && n.kind != mapNode })
}

// isSameValue reports whether a says what b says. Either may be nil. The order of keys and the spelling of a limit do
// not count, and a may add a translation to the text of b.
func isSameValue(a, b *node) bool {
	switch {
	case a == nil || b == nil:
		return a == b
	case areMaps(a, b):
		differs := func(p pair) bool { return !isSameValue(p.value, b.get(p.key.text)) }
		return len(a.pairs) == len(b.pairs) && !slices.ContainsFunc(a.pairs, differs)
	case a.kind == listNode || b.kind == listNode: // a single value may stand for a list of one
		return slices.Equal(a.texts(), b.texts())
	}
	return isSameLimit(a.String(), b.String()) || cellShows(b.String(), bothLanguages(a))
}

// keysOf returns the keys of a map, which may be nil.
func keysOf(n *node) (keys []string) {
	for _, entry := range n.entries() {
		keys = append(keys, entry.key.text)
	}
	return keys
}

// unionOf returns the names of first in their order, with those that only second has. Each of these stands before the
// name that follows it in second, or else at the end.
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

// putLike is like put, but inserts a new key where the model has it: before the next of the model's keys that n has.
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

// mergeOpeningNeeds merges the top-level key needs item by item, because the annex names only the applicant and the
// place there.
func mergeOpeningNeeds(file, base, draft *node) {
	// Without a list, the opening needs everything that no step needs. That includes whatever the draft adds.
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

// mergeSteps merges the steps of a file. base and draft are maps of steps.
func (m *merger) mergeSteps(file, base, draft *node) {
	published := cmp.Or(file.get("steps"), &node{kind: mapNode}) // what keepOpening leaves has no steps
	formerOwners := ownersOf(published)

	steps := &node{kind: mapNode}
	var dropped, removedByHand []pair
	for _, name := range stepOrder(published, base, draft) {
		present := published.entry(name)
		former := base.get(name)
		next := draft.entry(name)

		switch {
		case present.value == nil && former == nil: // the annex adds it
			steps.pairs = append(steps.pairs, next)
		case present.value == nil && isSameValue(former, next.value): // it was removed by hand, and stays removed
			removedByHand = append(removedByHand, next)
		case present.value == nil: // it was removed by hand, but the annex has changed it since, and so brings it back
			m.lose(i18n.T("the removal of the step «%v», which the annex has changed", dutyOf(next.value)))
			steps.pairs = append(steps.pairs, next)
		case next.value == nil && former != nil: // the annex drops it
			dropped = append(dropped, present)
		case next.value == nil: // it was added by hand
			steps.pairs = append(steps.pairs, present)
		default: // both have it; the key decides is left to mergeDecision, because only one step may have that
			m.loseAt(present.value, mergeKeys(present.value, former, next.value, []string{"decides"}))
			steps.pairs = append(steps.pairs, present)
		}
	}
	m.mergeDecision(steps, decidingStepOf(published), decidingStepOf(base), decidingStepOf(draft))

	// What refers to a dropped step must go too, or the file could fail to compile.
	for _, step := range dropped {
		m.reportDropped(step, base.get(step.key.text), steps)
		dropNeeds(file, steps, slices.Concat(step.value.get("needs").texts(), step.value.get("issues").texts()))
	}
	dropReferences(steps, slices.Concat(dropped, removedByHand))
	dropUnusedRoles(file, formerOwners, steps)
	file.put("steps", steps)
}

// entry returns the pair of a key, or the zero pair.
func (n *node) entry(key string) pair {
	if i := n.indexOf(key); i >= 0 {
		return n.pairs[i]
	}
	return pair{}
}

// stepOrder returns the names of the published steps and of the draft's, in the order of the merged file. That is the
// published order, unless the annex has moved a step.
func stepOrder(published, base, draft *node) []string {
	formerOrder := slices.DeleteFunc(keysOf(base), func(name string) bool { return !draft.hasKey(name) })
	nextOrder := slices.DeleteFunc(keysOf(draft), func(name string) bool { return base.get(name) == nil })

	order := unionOf(keysOf(published), keysOf(draft))
	if !slices.Equal(formerOrder, nextOrder) {
		order = unionOf(keysOf(draft), keysOf(published))
	}

	// The template recognises the hand-over only as the last step.
	if i := slices.Index(order, collectState); i >= 0 {
		order = append(slices.Delete(order, i, i+1), collectState)
	}
	return order
}

// decidingStepOf returns the name of the first step that decides, or "".
func decidingStepOf(steps *node) string {
	for _, step := range steps.entries() {
		if step.value.isTrue("decides") {
			return step.key.text
		}
	}
	return ""
}

// mergeDecision marks the deciding step. Exactly one step decides, so the marks are merged as if they were one key,
// whose values are the names that the published file, the base and the draft give.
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

// reportDropped reports a wait that the annex drops, what was written by hand in a dropped step, and the not_by of the
// remaining steps that name it. former is the step in the base.
func (m *merger) reportDropped(dropped pair, former, steps *node) {
	switch {
	// A wait may lie outside the total, and then no sum of the times would show that it is gone.
	case dropped.value.hasKey("waits_for"):
		m.lose(i18n.T("the wait «%v», which the annex does not have", dutyOf(dropped.value)))

	// A real base lacks the steps that were added by hand, so the merge keeps them. An assumed base has every step of
	// the file, so such a step is dropped too. It is recognised by the lack of the key written, which an imported step
	// has unless the annex does not say who acts.
	case m.isBaseAssumed && !dropped.value.hasKey("written"):
		m.lose(i18n.T("the step «%v», which the annex does not have", dutyOf(dropped.value)))
	}

	var edits []string
	for _, entry := range dropped.value.pairs {
		if !isSameValue(entry.value, former.get(entry.key.text)) {
			edits = append(edits, describeEdit(entry.key.text, entry.value))
		}
	}
	// dropReferences will take the dropped step out of these lists, which ends a separation of duties.
	for _, other := range steps.pairs {
		if slices.ContainsFunc(other.value.get("not_by").texts(), dropped.isEndedBy) {
			edits = append(edits, other.key.text+".not_by")
		}
	}
	m.loseAt(dropped.value, edits)
}

// eventOfStep returns the key event of a step, or else the step's name.
func eventOfStep(step pair) string { return cmp.Or(step.value.get("event").String(), step.key.text) }

// isEndedBy reports whether event is that of the step p. The event of a step whose name is reserved ends in _done: see
// [defaultEvent].
func (p pair) isEndedBy(event string) bool {
	return event == eventOfStep(p) || event == p.key.text+"_done"
}

// dropNeeds removes the documents and fields that only a dropped step needed, because the opening could inherit them.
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

// listsNeed reports whether the key needs of a map has a name, as required or as optional.
func listsNeed(n *node, name string) bool {
	needs := n.get("needs").texts()
	return slices.Contains(needs, name) || slices.Contains(needs, name+"?")
}

// declarationSections are the top-level keys that declare what steps refer to by name.
var declarationSections = []string{"roles", "documents", "data"}

// restoreDeclarations gives a file those of the declarations that its steps use and that it lacks. declared has the
// [declarationSections] from before the merge. Of two entries with one name, the published one wins.
func restoreDeclarations(file, declared *node) {
	steps := file.get("steps")
	used := ownersOf(steps)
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

// dropUndeclaredClasses removes the times of the classes that a file does not declare, and reports them. The merge
// leaves such a time if it was added by hand and the annex has dropped its class, or if the annex adds it to a class
// that was removed by hand.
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
