package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file finds out which steps of three editions of a procedure are the same step. Their names do not tell: the
// import makes names from the rows, whereas a published step keeps the name that it got in its first version.

// nameAsPublished renames the steps of the base and of the draft, so that a step has the same name in both as in the
// published file, and different steps have different names. base may be nil.
func nameAsPublished(base, draft, file *node) {
	published := file.get("steps").entries()
	rows := draft.get("steps").pairs
	if base == nil { // there are no former rows, so the new ones are compared with the file's own steps
		renameSteps(rows, published, alignRows(published, rows, rowSimilarity))
		barByEvent(rows, file)
		return
	}

	former := base.get("steps").pairs
	renameSteps(former, published, alignRows(published, former, editSimilarity))

	// A new row may be a step that somebody has already added by hand.
	known := slices.Clone(former)
	continued := alignRows(former, rows, rowSimilarity)
	for _, step := range published {
		if base.get("steps").hasKey(step.key.text) { // it comes from a row of the former annex, and is known already
			continue
		}

		// The step goes to the first row that continues no other and has its duty. A common role alone would not show
		// that they are the same step.
		known = append(known, step)
		for i, row := range rows {
			if continued[i] < 0 && rowSimilarity(step, row) >= likeInDuty {
				continued[i] = len(known) - 1
				break
			}
		}
	}
	renameSteps(rows, known, continued)
	barByEvent(slices.Concat(former, rows), file)
}

// barByEvent replaces each published step in the not_by of some rows by its event, which may have another name.
func barByEvent(rows []pair, file *node) {
	for _, row := range rows {
		for _, barred := range row.value.get("not_by").members() {
			if step := file.get("steps").get(barred.text); step != nil {
				barred.text = cmp.Or(step.get("event").String(), defaultEvent(barred.text))
			}
		}
	}
}

// renameSteps gives each row the name of the old step that it continues, as [alignRows] has found. A new row, except
// the hand-over, gets a name that no old step has.
func renameSteps(rows, old []pair, continued []int) {
	oldSteps := &node{pairs: old}
	newSteps := &node{pairs: rows}
	isTaken := func(name string) bool { return oldSteps.hasKey(name) || newSteps.hasKey(name) }

	renamed := map[string]string{}
	for i, row := range rows {
		name := row.key.text
		switch {
		case continued[i] >= 0:
			row.key.text = old[continued[i]].key.text
		// Versions are compared by name, so a new row must not take that of an old step. The hand-over is the
		// exception: the template recognises it by its name.
		case name != collectState && oldSteps.hasKey(name):
			row.key.text = freeName(name, 2, isTaken)
		}
		renamed[name] = row.key.text
	}

	// "within: as NAME" shares the time of another row, and must follow it to its new name. A NAME that is no row's,
	// such as that of the legal timer, stays. The same holds for not_by.
	for _, row := range rows {
		for _, barred := range row.value.get("not_by").members() {
			barred.text = cmp.Or(renamed[barred.text], barred.text)
		}
		if shared, isShared := strings.CutPrefix(row.value.get("within").String(), "as "); isShared {
			row.value.put("within", textOf("as "+cmp.Or(renamed[shared], shared)))
		}
	}
}

// alignRows returns, for each new row, the index of the old row that it continues, or -1. likeness scores a pair, and
// gives 0 if the row cannot continue the old one.
func alignRows(old, rows []pair, similarity func(old, row pair) int) []int {
	scores := make([][]int, len(old))
	for j := range old {
		scores[j] = make([]int, len(rows))
		for i := range rows {
			scores[j][i] = similarity(old[j], rows[i])
		}
	}

	// An alignment in order cannot follow a row that has moved. It could even give that row's name to another. So an
	// unambiguous match overrides it, wherever the two rows stand.
	continued := alignInOrder(scores, len(rows))
	for j := range old {
		i := soleMatch(scores, j)
		if i < 0 {
			continue
		}
		// Only one row can continue an old one, so the row that was paired with it by order gives way.
		if rival := slices.Index(continued, j); rival >= 0 {
			continued[rival] = -1
		}
		continued[i] = j
	}
	return continued
}

// soleMatch returns the new row that has the duty and the role of old row j, if no other old or new row has them. It
// returns -1 otherwise.
func soleMatch(scores [][]int, j int) int {
	isMatch := func(score int) bool { return score >= likeInDutyAndRole }
	i := slices.IndexFunc(scores[j], isMatch)
	if i < 0 || slices.ContainsFunc(scores[j][i+1:], isMatch) {
		return -1
	}

	for other := range scores {
		if other != j && isMatch(scores[other][i]) {
			return -1
		}
	}
	return i
}

// alignInOrder is like [alignRows], but keeps the order of the rows. It finds the alignment with the highest sum of
// scores, where scores[j][i] is the likeness of old row j and new row i.
func alignInOrder(scores [][]int, rowCount int) []int {
	// This is a longest common subsequence with weights. best[j][i] is the best sum for the old rows from j on and the
	// new rows from i on.
	best := make([][]int, len(scores)+1)
	best[len(scores)] = make([]int, rowCount+1)
	for j := range slices.Backward(scores) {
		best[j] = make([]int, rowCount+1)
		for i, score := range slices.Backward(scores[j]) {
			best[j][i] = max(best[j+1][i], best[j][i+1], best[j+1][i+1]+score)
		}
	}

	// Retrace the choices that gave the best sum.
	continued := slices.Repeat([]int{-1}, rowCount)
	var i, j int
	for i < rowCount && j < len(scores) {
		// Two rows with no likeness can tie with the best sum too, but must not be paired.
		switch {
		case scores[j][i] > 0 && best[j][i] == best[j+1][i+1]+scores[j][i]:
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

// The likeness of two rows, by what they have in common. Less than likeInRole is added to break ties.
const (
	likeInName        = 40
	likeInRole        = 100
	likeInDuty        = 1000
	likeInDutyAndRole = 10000
)

// rowSimilarity scores how well a row of the new annex continues an old step. It is 0 if it cannot.
func rowSimilarity(old, row pair) int {
	isHandOver := old.key.text == collectState
	if isHandOver != (row.key.text == collectState) { // only the hand-over continues the hand-over
		return 0
	}

	isSame := func(key string) bool { return isSameText(old.value, row.value, key) }
	// Two rows that both lack the key written would compare as equal, which says nothing about their roles.
	sameActor := old.value.hasKey("written") && isSame("written")
	sameOwner := isSame("owner") && isSame("at") && isSame("waits_for")
	// Either will do: somebody may have corrected the owner, or the annex may word the same owner differently.
	sameRole := sameActor || sameOwner

	// Two hand-overs are the same step, however they are worded. The same time, or the words that two duties share,
	// only break ties between rows that are otherwise equally alike.
	switch {
	case isHandOver, isSame("duty") && sameRole:
		return likeInDutyAndRole + int(oneIf(isSame("within")))
	case isSame("duty"):
		return likeInDuty
	case sameRole:
		return likeInRole + sharedWords(old.value.get("duty").String(), row.value.get("duty").String())
	}
	return 0
}

// editSimilarity scores how well a published step is what edits by hand have made of a row of the base. It is 0 if it
// cannot be.
func editSimilarity(step, row pair) int {
	similarity := rowSimilarity(step, row)
	if step.key.text == row.key.text {
		return similarity + likeInName
	}

	// The editor never removes the key written. So a step without it was added by hand, even if it has the role of a
	// row that was removed.
	isAddedByHand := row.value.hasKey("written") && !step.value.hasKey("written")
	if isAddedByHand && similarity < likeInDuty {
		return 0
	}
	return similarity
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
