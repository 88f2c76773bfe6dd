package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file matches the steps of the three files that [Amend] merges: the published file, the previous import (base)
// and the new import (draft). Steps cannot be matched by name. An import generates names from the rows of its table,
// whereas a published step keeps the name from its first version.

// nameAsPublished gives corresponding steps the same name in three versions of a procedure, so that [Amend] can merge
// them by name. The parameters are:
//
//   - base: the previous import of the official table of steps, or nil;
//   - draft: the new import;
//   - file: the published version.
//
// Steps are matched by their content. The imported steps are then renamed in place to use the published names.
func nameAsPublished(base, draft, file *node) {
	published := file.get("steps").entries()
	rows := draft.get("steps").pairs
	if base == nil { // there is no previous import, so match the draft directly with the published steps
		renameSteps(rows, published, alignRows(published, rows, rowSimilarity))
		translateNotBy(rows, file)
		return
	}

	former := base.get("steps").pairs
	renameSteps(former, published, alignRows(published, former, editSimilarity))

	// Find the earlier version of each step of the draft. Look first in the previous import, and then among the steps
	// that were added by hand. The match for rows[i] is known[continued[i]]; an index of -1 means no match.
	known := slices.Clone(former)
	continued := alignRows(former, rows, rowSimilarity)
	for _, step := range published {
		// Steps from the previous import were handled above.
		if base.get("steps").hasKey(step.key.text) {
			continue
		}

		// This step was added by hand. Match it with the first unmatched row that has the same duty.
		known = append(known, step)
		for i, row := range rows {
			if continued[i] < 0 && rowSimilarity(step, row) >= likeInDuty {
				continued[i] = len(known) - 1
				break
			}
		}
	}
	renameSteps(rows, known, continued)
	translateNotBy(slices.Concat(former, rows), file)
}

// translateNotBy translates the "not_by" lists of imported steps (rows) to the event names of the published procedure
// file. The rows are modified in place.
//
// A not_by list separates duties: whoever performed one of the listed actions is barred from the step. An import lists
// those actions by step name. The published file lists them by event name, which may be different.
func translateNotBy(rows []pair, file *node) {
	for _, row := range rows {
		for _, barred := range row.value.get("not_by").members() {
			if step := file.get("steps").get(barred.text); step != nil {
				barred.text = cmp.Or(step.get("event").String(), defaultEvent(barred.text))
			}
		}
	}
}

// renameSteps gives newly imported steps (rows) the names of their earlier versions (old), in place. It also updates
// the references between the rows.
//
// The earlier version of rows[i] is old[continued[i]]. An index of -1 marks a new step, which gets a numeric suffix if
// an old step already has its name.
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
		// Versions are compared by step name, so a new step must not reuse an old step's name. The step in which the
		// applicant collects the result is an exception, because it is recognised by its name.
		case name != collectState && oldSteps.hasKey(name):
			row.key.text = freeName(name, 2, isTaken)
		}
		renamed[name] = row.key.text
	}

	// Update the references to other steps in "not_by" and in "within: as NAME". Leave a name unchanged if it is not a
	// step's name; it may be a timer's, for example.
	for _, row := range rows {
		for _, barred := range row.value.get("not_by").members() {
			barred.text = cmp.Or(renamed[barred.text], barred.text)
		}
		if shared, isShared := strings.CutPrefix(row.value.get("within").String(), "as "); isShared {
			row.value.put("within", textOf("as "+cmp.Or(renamed[shared], shared)))
		}
	}
}

// alignRows matches the steps of two versions of a procedure. For each new step in rows, it returns the index of the
// corresponding step in old, or -1 if there is none. Each old step is matched at most once. The similarity function
// scores a pair of steps, and returns 0 if they must not be matched.
func alignRows(old, rows []pair, similarity func(old, row pair) int) []int {
	scores := make([][]int, len(old))
	for j := range old {
		scores[j] = make([]int, len(rows))
		for i := range rows {
			scores[j][i] = similarity(old[j], rows[i])
		}
	}

	// alignInOrder cannot match a step that has moved, and may even pair the old step with the wrong row. So let an
	// unambiguous match override its result, regardless of position.
	continued := alignInOrder(scores, len(rows))
	for j := range old {
		i := soleMatch(scores, j)
		if i < 0 {
			continue
		}
		// An old step can match only one row, so undo any match that alignInOrder made for it.
		if rival := slices.Index(continued, j); rival >= 0 {
			continued[rival] = -1
		}
		continued[i] = j
	}
	return continued
}

// soleMatch returns the index of the new step that unambiguously corresponds to old step j, or -1. A match is
// unambiguous if the two steps have the same duty and role, and neither has another such match. scores[j][i] is the
// similarity of old step j and new step i.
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

// alignInOrder matches the old and new steps of a procedure without changing their order, so that the sum of the scores
// is as high as possible. scores[j][i] is the similarity of old step j and new step i, and rowCount is the number of
// new steps. For each new step, the result holds the index of the matching old step, or -1.
func alignInOrder(scores [][]int, rowCount int) []int {
	// This is a weighted longest common subsequence. best[j][i] is the highest sum for the old steps from j onwards and
	// the new steps from i onwards.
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
		// A pair with a score of 0 can also tie with the best sum, but must not be matched.
		switch {
		case scores[j][i] > 0 && best[j][i] == best[j+1][i+1]+scores[j][i]:
			continued[i] = j
			i++
			j++
		case best[j][i] == best[j+1][i]: // the old step was removed
			j++
		default: // the new step was added
			i++
		}
	}
	return continued
}

// Similarity scores, which are used to match each step of a procedure with its counterpart in another version. Each
// constant is named after what the two steps share: their name, their responsible role or their duty. Any bonuses that
// are added to break ties must total less than likeInRole.
const (
	likeInName        = 40
	likeInRole        = 100
	likeInDuty        = 1000
	likeInDutyAndRole = 10000
)

// rowSimilarity scores how likely it is that a newly imported step (row) is a new version of an old step. A score of 0
// means that the steps must not be matched. From the highest score to the lowest, the steps have:
//
//   - the same duty and the same responsible role;
//   - the same duty only;
//   - the same role only.
//
// The step that hands the result to the applicant is special. It matches only its counterpart, whatever their wording.
func rowSimilarity(old, row pair) int {
	isHandOver := old.key.text == collectState
	if isHandOver != (row.key.text == collectState) { // only one of the two is the hand-over step
		return 0
	}

	isSame := func(key string) bool { return isSameText(old.value, row.value, key) }
	// The key "written" quotes the imported table's text for who does the step. Test hasKey first, because two missing
	// values would compare as equal.
	sameActor := old.value.hasKey("written") && isSame("written")
	sameOwner := isSame("owner") && isSame("at") && isSame("waits_for")
	// Accept a match on either the table's text or the owner. Somebody may have corrected the owner by hand, or the
	// table may now describe the same owner in other words.
	sameRole := sameActor || sameOwner

	// An equal time limit and shared words only break ties.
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

// editSimilarity scores how likely it is that one step is a hand-edited version of another. step comes from the
// published procedure file. row is a step as it was imported from an official table.
//
// The score is that of [rowSimilarity], plus a bonus if the names are equal. A score of 0 means that the steps must not
// be matched.
func editSimilarity(step, row pair) int {
	similarity := rowSimilarity(step, row)
	if step.key.text == row.key.text {
		return similarity + likeInName
	}

	// The key "written" quotes the imported table, and the editor never removes it. So if only the imported step has
	// that key, assume that the published step was added by hand. Match the two only if they describe the same work;
	// sharing a role is not enough.
	isAddedByHand := row.value.hasKey("written") && !step.value.hasKey("written")
	if isAddedByHand && similarity < likeInDuty {
		return 0
	}
	return similarity
}

// isSameText reports whether two YAML maps have the same text under key, ignoring case, accents and punctuation. For a
// bilingual text, only the Vietnamese is compared.
func isSameText(a, b *node, key string) bool {
	return i18n.Fold(bothLanguages(a.get(key)).VI) == i18n.Fold(bothLanguages(b.get(key)).VI)
}

// isSameLimit reports whether a and b are equal strings, or are two spellings of the same time limit, such as "02 days"
// and "2 days".
func isSameLimit(a, b string) bool {
	if a == b {
		return true
	}

	limitA, isLimit := parseLimit(a)
	limitB, _ := parseLimit(b)
	return isLimit && limitA == limitB
}

// sharedWords returns how many words of a also occur in b, ignoring case. The count is capped at 50, because it only
// breaks ties between similarity scores.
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
