package source

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// HasCodeOf reports whether two procedures share a national code at one level. A procedure without a level counts as a
// commune's. A code also matches itself with a province's suffix, as in "1.000001.H05".
func (h Heading) HasCodeOf(other Heading) bool {
	isSameLevel := cmp.Or(h.Level, "commune") == cmp.Or(other.Level, "commune")
	if h.Code == "" || other.Code == "" || !isSameLevel {
		return false
	}

	for a := range strings.SplitSeq(h.Code, ", ") {
		for b := range strings.SplitSeq(other.Code, ", ") {
			if strings.HasPrefix(a+".", b+".") || strings.HasPrefix(b+".", a+".") {
				return true
			}
		}
	}
	return false
}

// Amendment is the result of [Amend].
type Amendment struct {
	File []byte
	// IsChanged reports whether it differs from the published file in more than its version and legal sources.
	IsChanged bool
	// Lost names the parts of the published file that a table cannot express and the amendment cannot keep.
	Lost []i18n.Text
	// Kept names the total, times and duties that were corrected by hand and stay, although the table says otherwise.
	Kept []i18n.Text
}

// Amend makes a draft, which a table has become, into the given version of a published file. As a rule, the file takes
// what the table states: title, code, level, template, total, legal decision and dates, and the rows with their duties,
// times and roles. The time of a row that states none stays, and so do the owner of a row whose key written is
// unchanged, and a total, time or duty of which the table still says what its [TotalComment] or [RowComment] says.
// A row keeps the name of the step that it continues, and no new row but the hand-over gets the name of a dropped one.
// The deciding step stays too, unless its row is gone or the draft's deciding row is new.
//
// A published file in the long form loses its steps and rules, and the table amends what [keepOpening] leaves of it.
// If either file cannot be read, or the draft is not a short file with a total, the draft is returned as it is.
func Amend(published, draft []byte, version int) Amendment {
	publishedReader, root := parseYAML("", published)
	draftReader, table := parseYAML("", draft)
	isTable := table != nil && fitsTable(table) && table.get("within") != nil
	// The merge needs both trees, the shapes of a table, and a total for amendTotal. Without them nothing can be
	// compared either, so the draft replaces the file and counts as a change.
	if root == nil || !isTable {
		return Amendment{File: draft, IsChanged: true}
	}

	var result Amendment
	notes := commentsOf(root, publishedReader.lines)
	before := root.inline()
	if !fitsTable(root) { // the long form, or a malformed short file
		root = keepOpening(root)
		// The file's comments would describe steps that are gone, so the draft's take their place.
		notes = commentsOf(table, draftReader.lines)
		result.Lost = append(result.Lost, i18n.T("the steps and rules of the version that was written by hand; its fee and the documents and fields of its opening stay"))
	}

	isRestated := result.amendTotal(root, table.get("within"), notes)
	amendHeading(root, table)
	result.amendSteps(root, table.get("steps"), notes)

	// Compare now, because a new version and new legal sources alone do not count as a change. Nor does amendRoles,
	// which just gives titles to roles and bodies that the steps name. A restated total counts even if it changes only
	// the TotalComment, which inline leaves out.
	result.IsChanged = isRestated || root.inline() != before

	amendRoles(root, table)
	putAmount(root, "version", strconv.Itoa(version))
	amendLegal(root, table)
	result.File = []byte(notes.file(root))
	return result
}

// amendHeading gives a file the code, level, title and template of a table, where the table states others.
func amendHeading(root, table *node) {
	for _, key := range []string{"code", "level", "title", "follows"} {
		stated := table.get(key)
		present := root.get(key)
		if stated == nil || cellShows(stated.String(), bothLanguages(present)) {
			continue
		}

		// The file may have more codes than the table, or a province's suffix.
		if key == "code" && present != nil && containsCodes(present.String(), stated.texts()) {
			continue
		}
		root.put(key, stated)
	}
}

// containsCodes reports whether each of the codes occurs in text.
func containsCodes(text string, codes []string) bool {
	for _, code := range codes {
		if !strings.Contains(text, code) {
			return false
		}
	}
	return true
}

// amendRoles copies the table's declarations of those roles and bodies that the file's steps use and the file lacks.
func amendRoles(root, table *node) {
	roles := cmp.Or(root.get("roles"), &node{kind: mapNode})
	for _, role := range table.get("roles").entries() {
		name := role.key.text
		if !roles.hasKey(name) && slices.Contains(ownersOf(root.get("steps")), name) {
			roles.put(name, role.value)
		}
	}
	root.putMap("roles", roles)
}

// amendLegal gives a file the legal sources of a table. The decision, its dates and what is unverified come only from
// the table. For the other keys the file's values win, unless its basis is only [UnnamedDecision].
func amendLegal(root, table *node) {
	legal := cmp.Or(table.get("legal"), &node{kind: mapNode})
	for _, old := range root.get("legal").entries() {
		key := old.key.text
		isFromTable := key == "decision" || key == "from" || key == "to" || key == "unverified"
		isPlaceholder := key == "basis" && slices.Equal(old.value.texts(), []string{UnnamedDecision})
		if !isFromTable && !isPlaceholder {
			legal.put(key, old.value)
		}
	}
	root.putMap("legal", legal)
}

// TotalComment begins the line above the total of an imported table, which repeats what the table says. So a later
// import can tell a total that was corrected by hand from one that was amended.
//
//i18n:keep vocabulary
const TotalComment = "# Tổng thời gian theo phụ lục: "

// RowComment begins the line above an imported step. Like [TotalComment], it repeats what the table says: the row's
// time, a bar, and its duty.
//
//i18n:keep vocabulary
const RowComment = "# Theo phụ lục: "

// restate replaces the text of the comment above a key that has a prefix, and returns its former text or "".
func (c comments) restate(key *node, prefix, text string) (former string) {
	var others []string
	for _, line := range c.above[key] {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			former = rest
		} else {
			others = append(others, line)
		}
	}

	c.above[key] = append(others, prefix+text)
	return former
}

// amendTotal gives a file the total of a table, unless the table said the same before. It reports whether the table has
// changed its total since the file was imported.
func (a *Amendment) amendTotal(root, total *node, notes comments) (isRestated bool) {
	old := root.get("within")
	if old == nil {
		root.put("within", total) // the comment needs a key to stand above
	}

	key := root.pairs[root.indexOf("within")].key
	statedBefore := notes.restate(key, TotalComment, total.String())
	tableIsUnchanged := isSameLimit(statedBefore, total.String())

	switch {
	case isSameLimit(old.String(), total.String()): // nothing to amend
	case tableIsUnchanged: // so the file was corrected by hand
		a.Kept = append(a.Kept, i18n.T("the total (%s)", old.String()))
	default:
		root.put("within", total)
	}
	return statedBefore != "" && !tableIsUnchanged
}

// UnnamedDecision stands in the legal basis of an imported table until its decision is named.
//
//i18n:keep stored
const UnnamedDecision = "Quy trình nội bộ, chưa ghi số quyết định"

// keepOpening returns the beginning of a short file, made of the heading of another and what its opening needs. That
// other file is in the long form, or is a malformed short one.
func keepOpening(long *node) *node {
	short := &node{kind: mapNode}
	sharedKeys := []string{
		"language", "procedure", "version", "code", "level", "title", "sector", "legal", "fee", "confidential",
	}
	for _, key := range sharedKeys {
		short.put(key, long.get(key))
	}

	// Keep the documents and fields that open.needs names; a short file has no such key, and keeps none. Each name is
	// declared in at most one of the two sections. A field with the key from_parent is taken to be set by a parent
	// case, and is dropped: no form asks for it, and the rules that read it are lost.
	var needs []string
	for _, section := range []string{"documents", "data"} {
		kept := &node{kind: mapNode}
		for _, need := range long.get("open").get("needs").texts() {
			name := strings.TrimSuffix(need, "?")
			declaration := long.get(section).get(name)
			if declaration != nil && declaration.get("from_parent") == nil {
				kept.put(name, declaration)
				needs = append(needs, need)
			}
		}
		short.putMap(section, kept)
	}

	short.putList("needs", needs, true)
	return short
}

// amendSteps replaces the steps of a file by the rows of a table.
func (a *Amendment) amendSteps(root, table *node, notes comments) {
	// What keepOpening leaves of a file has no steps, so every row is new there.
	old := cmp.Or(root.get("steps"), &node{kind: mapNode})
	steps := &node{kind: mapNode}
	continued := alignRows(old.pairs, table.pairs)
	formerOwners := ownersOf(old) // amendStep changes the old steps in place
	isTaken := func(name string) bool { return old.hasKey(name) || table.hasKey(name) || steps.hasKey(name) }

	stepNames := map[string]string{} // for each row of the table, its name in the file
	for i, row := range table.pairs {
		name := row.key.text
		step := row
		if j := continued[i]; j >= 0 {
			step = old.pairs[j]
		} else if name != collectState && old.hasKey(name) {
			// A new row must not take the name of an old step, because versions are compared by name. The hand-over is
			// the exception: the template recognises it by the name collect.
			step.key = &node{text: freeName(name, 2, isTaken)}
		}
		stepNames[name] = step.key.text

		a.amendStep(step, row.value, stepNames, notes)
		steps.pairs = append(steps.pairs, step)
	}
	amendDecision(steps, table, continued)

	// An old step that no row continues is dropped. What refers to it must go too, or the file could fail to compile.
	var dropped []pair
	for _, step := range old.pairs {
		if steps.hasKey(step.key.text) {
			continue
		}

		a.reportDropped(step, old, steps)
		dropNeeds(root, steps, slices.Concat(step.value.get("needs").texts(), step.value.get("issues").texts()))
		dropped = append(dropped, step)
	}

	dropReferences(steps, dropped)
	dropUnusedRoles(root, formerOwners, steps)
	root.put("steps", steps)
}

// amendStep gives a step the time, duty and owner of a row. If the step's time or duty differs although the row says
// what it said at the last import, somebody has corrected it by hand, and the correction stays. stepNames maps the
// names of the rows so far to those of their steps.
func (a *Amendment) amendStep(step pair, row *node, stepNames map[string]string, notes comments) {
	within := row.get("within")
	duty := bothLanguages(row.get("duty")).VI
	lastImport := notes.restate(step.key, RowComment, tidy(within.String()+" | "+duty))
	// A step without a RowComment, such as one written by hand, does not tell what the table said before. No
	// difference then counts as a correction.
	lastTime, lastDuty, wasImported := strings.Cut(lastImport, "|")
	timeIsUnchanged := wasImported && isSameLimit(strings.TrimSpace(lastTime), within.String())
	dutyIsUnchanged := wasImported && i18n.Fold(lastDuty) == i18n.Fold(duty)

	// "as NAME" shares the time of an earlier row, whose step may have another name in the file.
	if sharedRow, isShared := strings.CutPrefix(within.String(), "as "); isShared {
		within = textOf("as " + stepNames[sharedRow])
	}

	presentTime := step.value.get("within").String()
	switch {
	case within == nil || isSameLimit(within.String(), presentTime): // the row states no time, or the same
	case timeIsUnchanged: // so the step was corrected by hand
		// The dash stands for a time that the correction has removed.
		a.Kept = append(a.Kept, i18n.T("the time of the step «%s» (%s)", duty, cmp.Or(presentTime, "–")))
	default:
		step.value.put("within", within)
	}

	switch {
	case isSameText(step.value, row, "duty"): // nothing to amend
	case dutyIsUnchanged: // so the step was corrected by hand
		a.Kept = append(a.Kept, i18n.T("the duty «%v»", bothLanguages(step.value.get("duty"))))
	default:
		// The old title would describe the old duty.
		step.value.put("title", row.get("title"))
		step.value.put("duty", row.get("duty"))
	}

	// The key written holds the table's words for who acts, from which the import derives the owner and, for another
	// office, at. While those words stay the same, so do those keys and waits_for, which somebody may have corrected.
	if !isSameText(step.value, row, "written") {
		for _, key := range []string{"at", "owner", "written", "waits_for"} {
			step.value.put(key, row.get(key))
		}
	}
}

// reportDropped adds to a.Lost a step that no row continues, if it seems to have been added by hand. In any case it
// adds the step's keys that an annex cannot express, and the not_by of other steps that name it. old and steps are the
// steps of the file before and after the amendment.
func (a *Amendment) reportDropped(dropped pair, old, steps *node) {
	duty := bothLanguages(dropped.value.get("duty"))

	// An imported step has the key written, unless the table does not say who acts. So a step without it among
	// imported ones is taken to have been added by hand. If no step has the key, its absence tells nothing.
	fileWasImported := slices.ContainsFunc(old.pairs, func(p pair) bool { return p.value.hasKey("written") })
	if fileWasImported && !dropped.value.hasKey("written") {
		a.Lost = append(a.Lost, i18n.T("the step «%v», which was added by hand", duty))
	}

	// A table cannot express these keys, so no later import would bring them back.
	var rules []string
	for _, key := range []string{"needs", "issues", "within_in", "not_by", "back_to"} {
		if value := dropped.value.get(key); value != nil {
			rules = append(rules, key+": "+value.String())
		}
	}
	// The steps that bar whoever did this one lose that rule too, in dropReferences.
	for _, other := range steps.pairs {
		if slices.ContainsFunc(other.value.get("not_by").texts(), dropped.isEndedBy) {
			rules = append(rules, other.key.text+".not_by")
		}
	}

	if rules != nil {
		a.Lost = append(a.Lost, i18n.T("at the step «%v»: %s", duty, strings.Join(rules, "; ")))
	}
}

// eventOfStep returns the key event of a step, or else the step's name.
func eventOfStep(step pair) string { return cmp.Or(step.value.get("event").String(), step.key.text) }

// isEndedBy reports whether event is that of the step p. The event of a step whose name is reserved ends in _done: see
// [shortForm.forward].
func (p pair) isEndedBy(event string) bool {
	return event == eventOfStep(p) || event == p.key.text+"_done"
}

// amendDecision keeps the deciding step of a file, which somebody may have corrected. It takes the table's instead if
// the file is left without one, or if that row is new. continued is the result of [alignRows].
func amendDecision(steps, table *node, continued []int) {
	decides := func(p pair) bool { return p.value.isTrue("decides") }
	proposed := slices.IndexFunc(table.pairs, decides)
	if proposed < 0 {
		return
	}

	isNewRow := continued[proposed] < 0
	if !isNewRow && slices.ContainsFunc(steps.pairs, decides) {
		return
	}

	// Read the mark first: a new step shares its node with its row, which the loop clears too.
	mark := table.pairs[proposed].value.get("decides")
	for _, step := range steps.pairs {
		step.value.put("decides", nil)
	}
	steps.pairs[proposed].value.put("decides", mark)
}

// isSameText compares a key of two rows, ignoring case, accents and punctuation.
func isSameText(a, b *node, key string) bool {
	return i18n.Fold(bothLanguages(a.get(key)).VI) == i18n.Fold(bothLanguages(b.get(key)).VI)
}

// isSameLimit reports whether two texts are one limit, such as "02 ngày" and "2 ngày".
func isSameLimit(a, b string) bool {
	if a == b {
		return true
	}

	limitA, isLimit := parseLimit(a)
	limitB, _ := parseLimit(b)
	return isLimit && limitA == limitB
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

// alignRows returns, for each new row, the index of the old row that it continues, or -1. It keeps the order of the
// rows, and finds the alignment with the highest sum of [rowLikeness].
func alignRows(old, rows []pair) []int {
	// This is a longest common subsequence with weights. best[j][i] is the best score of old[j:] and rows[i:].
	best := make([][]int, len(old)+1)
	best[len(old)] = make([]int, len(rows)+1)
	for j := range slices.Backward(old) {
		best[j] = make([]int, len(rows)+1)
		for i := range slices.Backward(rows) {
			best[j][i] = max(best[j+1][i], best[j][i+1], best[j+1][i+1]+rowLikeness(old[j], rows[i]))
		}
	}

	// Retrace the choices that gave the best score.
	continued := slices.Repeat([]int{-1}, len(rows))
	var i, j int
	for i < len(rows) && j < len(old) {
		likeness := rowLikeness(old[j], rows[i])
		// Two rows with no likeness can tie with the best score too, but must not be paired.
		switch {
		case likeness > 0 && best[j][i] == best[j+1][i+1]+likeness:
			continued[i] = j
			i++
			j++
		case best[j][i] == best[j+1][i]: // the old row is dropped
			j++
		default: // the row is new
			i++
		}
	}
	return continued
}

// rowLikeness scores how well row continues old. It is 0 if it cannot.
func rowLikeness(old, row pair) int {
	isHandOver := old.key.text == collectState
	if isHandOver != (row.key.text == collectState) { // only the hand-over continues the hand-over
		return 0
	}

	sameDuty := isSameText(old.value, row.value, "duty")
	// Two rows that both lack the key written would compare as equal, which says nothing about their roles. The owner
	// needs no such test, because a valid step has one.
	sameWritten := old.value.get("written") != nil && isSameText(old.value, row.value, "written")
	// Either match will do: somebody may have corrected the owner, or the table may word the same owner differently.
	sameRole := sameWritten || isSameText(old.value, row.value, "owner")

	// The same duty and role weigh most, then the duty alone, then the role alone. The same time breaks ties in the
	// first case, and the words that the duties have in common do so in the last. Two hand-overs are the same step,
	// however they are worded.
	switch {
	case isHandOver, sameDuty && sameRole:
		sameTime := old.value.get("within").String() == row.value.get("within").String()
		return 10000 + int(oneIf(sameTime))
	case sameDuty:
		return 1000
	case sameRole:
		return 100 + sharedWords(old.value.get("duty").String(), row.value.get("duty").String())
	}
	return 0
}

// sharedWords counts the words of a that b has too, up to 50.
func sharedWords(a, b string) int {
	others := strings.Fields(strings.ToLower(b))
	count := 0
	for word := range strings.FieldsSeq(strings.ToLower(a)) {
		if slices.Contains(others, word) {
			count++
		}
	}
	return min(count, 50)
}

func oneIf(b bool) int64 {
	if b {
		return 1
	}
	return 0
}
