package source

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// HasCodeOf reports whether two procedures share a national code at one level. A procedure without a level counts as a
// commune's. A province's suffix to a code, as in "1.000001.H05", is ignored.
func (h Heading) HasCodeOf(other Heading) bool {
	if h.Code == "" || other.Code == "" || cmp.Or(h.Level, "commune") != cmp.Or(other.Level, "commune") {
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

// Amend makes a draft, which a table has become, into the given version of a published file. Only what a table states
// is changed: title, code, level, total, decision, and the rows with their duties and times. Everything else stays, and so
// do the time of a row that states none, the owner of a row whose key written is unchanged, and a total, time or duty
// of which the table still says what its [TotalComment] or [RowComment] says. A row keeps the name of the step that it
// continues, and a new row never gets the name of a dropped one. The deciding step stays too, unless its row is gone or
// the draft's deciding row is new.
//
// Of a published file in the long form, only the fee, the confidentiality, and the documents and fields of the
// opening are kept. If either file cannot be read, the draft is returned as it is.
func Amend(published, draft []byte, version int) Amendment {
	r, root := parseYAML("", published)
	draftReader, table := parseYAML("", draft)
	if root == nil || table == nil || !fitsTable(table) || table.get("within") == nil {
		return Amendment{File: draft, IsChanged: true}
	}
	var a Amendment
	notes, before := commentsOf(root, r.lines), root.inline()
	if !fitsTable(root) {
		root = keepOpening(root)
		notes = commentsOf(table, draftReader.lines)
		a.Lost = append(a.Lost, i18n.T("the steps and rules of the version that was written by hand; its fee and the documents and fields of its opening stay"))
	}
	isRestated := a.amendTotal(root, table.get("within"), notes)
	for _, key := range []string{"code", "level", "title", "follows"} {
		isKept := key == "code" && root.get(key) != nil && !slices.ContainsFunc(table.get(key).texts(), func(code string) bool { return !strings.Contains(root.get(key).String(), code) })
		if value := table.get(key); value != nil && !isKept && !says(value.String(), wording(root.get(key))) {
			root.put(key, value)
		}
	}
	a.amendSteps(root, table.get("steps"), notes)
	a.IsChanged = isRestated || root.inline() != before
	roles := cmp.Or(root.get("roles"), &node{kind: mapNode})
	for _, p := range table.get("roles").entries() {
		if !roles.hasKey(p.key.text) && slices.Contains(ownersOf(root.get("steps")), p.key.text) {
			roles.put(p.key.text, p.value)
		}
	}
	root.putMap("roles", roles)

	putAmount(root, "version", strconv.Itoa(version))
	legal, old := table.get("legal"), root.get("legal")
	for _, p := range old.entries() {
		if key := p.key.text; key != "decision" && key != "from" && key != "to" && key != "unverified" && (key != "basis" || !slices.Equal(p.value.texts(), []string{UnnamedDecision})) {
			legal.put(key, p.value)
		}
	}
	root.put("legal", legal)
	a.File = []byte(notes.file(root))
	return a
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
func (c comments) restate(key *node, prefix, text string) (stated string) {
	c.above[key] = append(slices.DeleteFunc(c.above[key], func(line string) bool {
		rest, isFound := strings.CutPrefix(line, prefix)
		if isFound {
			stated = rest
		}
		return isFound
	}), prefix+text)
	return stated
}

// amendTotal gives a file the total of a table, unless the table said the same before. It reports whether the table has
// changed its total since the file was imported.
func (a *Amendment) amendTotal(root, total *node, notes comments) (isRestated bool) {
	old := root.get("within")
	if old == nil {
		root.put("within", total)
	}
	key := root.pairs[slices.IndexFunc(root.pairs, func(p pair) bool { return p.key.text == "within" })].key
	stated := notes.restate(key, TotalComment, total.String())
	switch {
	case isSameLimit(old.String(), total.String()):
	case isSameLimit(stated, total.String()):
		a.Kept = append(a.Kept, i18n.T("the total (%s)", old.String()))
	default:
		root.put("within", total)
	}
	return stated != "" && !isSameLimit(stated, total.String())
}

// UnnamedDecision stands in the legal basis of an imported table until its decision is named.
//
//i18n:keep stored
const UnnamedDecision = "Quy trình nội bộ, chưa ghi số quyết định"

// keepOpening returns the keys of a long file that a short one can take over.
func keepOpening(long *node) *node {
	short := &node{kind: mapNode}
	for _, key := range []string{"language", "procedure", "version", "code", "level", "title", "sector", "legal", "fee", "confidential"} {
		short.put(key, long.get(key))
	}
	var needs []string
	for _, section := range []string{"documents", "data"} {
		kept := &node{kind: mapNode}
		for _, need := range long.get("open").get("needs").texts() {
			name := strings.TrimSuffix(need, "?")
			if value := long.get(section).get(name); value != nil && value.get("from_parent") == nil {
				kept.put(name, value)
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
	old := cmp.Or(root.get("steps"), &node{kind: mapNode})
	steps := &node{kind: mapNode}
	continued := alignRows(old.pairs, table.pairs)
	owners := ownersOf(old)
	names := map[string]string{} // of the table's rows in the file
	for i, row := range table.pairs {
		step, name := row, row.key.text
		if j := continued[i]; j >= 0 {
			step = old.pairs[j]
		} else if name != collectState && (old.hasKey(name) || steps.hasKey(name)) {
			step.key = &node{text: freeName(name, 2, func(n ...string) bool { return old.hasKey(n[0]) || table.hasKey(n[0]) || steps.hasKey(n[0]) })}
		}
		names[name] = step.key.text
		within := row.value.get("within")
		duty := wording(row.value.get("duty")).VI
		statedTime, statedDuty, isStated := strings.Cut(notes.restate(step.key, RowComment, tidy(within.String()+" | "+duty)), "|")
		keepsTime := isStated && isSameLimit(strings.TrimSpace(statedTime), within.String())
		if shared, isShared := strings.CutPrefix(within.String(), "as "); isShared {
			within = textOf("as " + names[shared])
		}
		switch present := step.value.get("within").String(); {
		case within == nil || isSameLimit(within.String(), present):
		case keepsTime:
			a.Kept = append(a.Kept, i18n.T("the time of the step «%s» (%s)", duty, cmp.Or(present, "–")))
		default:
			step.value.put("within", within)
		}
		switch {
		case isSameText(step.value, row.value, "duty"):
		case isStated && i18n.Fold(statedDuty) == i18n.Fold(duty):
			a.Kept = append(a.Kept, i18n.T("the duty «%v»", wording(step.value.get("duty"))))
		default:
			step.value.put("title", row.value.get("title"))
			step.value.put("duty", row.value.get("duty"))
		}
		if !isSameText(step.value, row.value, "written") {
			for _, key := range []string{"owner", "written", "waits_for"} {
				step.value.put(key, row.value.get(key))
			}
		}
		steps.pairs = append(steps.pairs, step)
	}
	amendDecision(steps, table, continued)
	var dropped []pair
	for _, p := range old.pairs {
		var keys []string
		isDropped := !steps.hasKey(p.key.text)
		for _, key := range []string{"needs", "not_by", "back_to"} {
			if value := p.value.get(key); value != nil && isDropped {
				keys = append(keys, key+": "+value.String())
			}
		}
		for _, other := range steps.pairs {
			if isDropped && slices.Contains(other.value.get("not_by").texts(), cmp.Or(p.value.get("event").String(), p.key.text)) {
				keys = append(keys, other.key.text+".not_by")
			}
		}
		if isImported := slices.ContainsFunc(old.pairs, func(o pair) bool { return o.value.hasKey("written") }); isDropped && isImported && !p.value.hasKey("written") {
			a.Lost = append(a.Lost, i18n.T("the step «%v», which was added by hand", wording(p.value.get("duty"))))
		}
		if keys != nil {
			a.Lost = append(a.Lost, i18n.T("at the step «%v»: %s", wording(p.value.get("duty")), strings.Join(keys, "; ")))
		}
		if isDropped {
			dropped = append(dropped, p)
			dropNeeds(root, steps, p.value.get("needs").texts())
		}
	}
	dropReferences(steps, dropped)
	dropUnusedRoles(root, owners, steps)
	root.put("steps", steps)
}

// amendDecision keeps the deciding step of a file, which somebody may have corrected. It takes the table's instead if
// the file is left without one, or if that row is new. continued is the result of [alignRows].
func amendDecision(steps, table *node, continued []int) {
	decides := func(p pair) bool { return p.value.get("decides").String() == "true" }
	proposed := slices.IndexFunc(table.pairs, decides)
	if proposed < 0 || continued[proposed] >= 0 && slices.ContainsFunc(steps.pairs, decides) {
		return
	}
	mark := table.pairs[proposed].value.get("decides")
	for _, p := range steps.pairs {
		p.value.put("decides", nil)
	}
	steps.pairs[proposed].value.put("decides", mark)
}

// isSameText compares a key of two rows, ignoring case, accents and punctuation.
func isSameText(a, b *node, key string) bool {
	return i18n.Fold(wording(a.get(key)).VI) == i18n.Fold(wording(b.get(key)).VI)
}

// isSameLimit reports whether two texts are one limit, such as "02 ngày" and "2 ngày".
func isSameLimit(a, b string) bool {
	x, isLimit := parseLimit(a)
	y, _ := parseLimit(b)
	return a == b || isLimit && x == y
}

// dropNeeds removes the documents and fields that only a dropped step needed, because the opening would inherit them.
func dropNeeds(root, steps *node, needs []string) {
	for _, need := range needs {
		name := strings.TrimSuffix(need, "?")
		isNeeded := func(p pair) bool {
			return slices.Contains(p.value.get("needs").texts(), name) || slices.Contains(p.value.get("needs").texts(), name+"?")
		}
		for _, section := range []string{"documents", "data"} {
			if m := root.get(section); m != nil && !isNeeded(pair{value: root}) && !slices.ContainsFunc(steps.pairs, isNeeded) {
				m.put(name, nil)
				root.putMap(section, m)
			}
		}
	}
}

// alignRows returns, for each new row, the index of the old row that it continues, or -1. It keeps the order of the
// rows, and finds the alignment with the most rows that are unchanged, then with the most that keep their duty or their
// role.
func alignRows(old, rows []pair) []int {
	likeness := func(a, b pair) int {
		duty := isSameText(a.value, b.value, "duty")
		role := isSameText(a.value, b.value, "owner") || a.value.get("written") != nil && isSameText(a.value, b.value, "written")
		switch {
		case (a.key.text == collectState) != (b.key.text == collectState):
			return 0
		case duty && role, a.key.text == collectState:
			return 10000 + int(oneIf(a.value.get("within").String() == b.value.get("within").String()))
		case duty:
			return 1000
		case role:
			return 100 + sharedWords(a.value.get("duty").String(), b.value.get("duty").String())
		}
		return 0
	}
	best := make([][]int, len(old)+1) // the score of old[j:] and rows[i:]
	best[len(old)] = make([]int, len(rows)+1)
	for j := range slices.Backward(old) {
		best[j] = make([]int, len(rows)+1)
		for i := range slices.Backward(rows) {
			best[j][i] = max(best[j+1][i], best[j][i+1], best[j+1][i+1]+likeness(old[j], rows[i]))
		}
	}
	continued := slices.Repeat([]int{-1}, len(rows))
	for i, j := 0, 0; i < len(rows) && j < len(old); {
		switch n := likeness(old[j], rows[i]); {
		case n > 0 && best[j][i] == best[j+1][i+1]+n:
			continued[i], i, j = j, i+1, j+1
		case best[j][i] == best[j+1][i]:
			j++
		default:
			i++
		}
	}
	return continued
}

// sharedWords counts the words of a that b has too, up to 50.
func sharedWords(a, b string) (n int) {
	others := strings.Fields(strings.ToLower(b))
	for word := range strings.FieldsSeq(strings.ToLower(a)) {
		n += int(oneIf(slices.Contains(others, word)))
	}
	return min(n, 50)
}

func oneIf(b bool) int64 {
	if b {
		return 1
	}
	return 0
}
