package annex

import (
	"maps"
	"slices"
)

// continuation matches the rows of a newly imported table with the rows of its previous version, like a diff. The
// importer uses it to carry the user's earlier corrections over to the new table. The new rows are in the field "rows",
// and the old rows in the field "former". Both omit the title and header rows.
type continuation struct {
	table  *table
	rows   []*entry
	former []*entry
	origin []int // origin[i] is the index in former of the match for rows[i], or -1
}

// Scores for how well a new table row matches an old row. Unrelated rows score 0.
const (
	sameText = 2 // the same person and task, but a different time limit
	sameRow  = 3 // unchanged; see [entry.isSameAs]
)

// newContinuation matches each row of t with the corresponding row, if any, in the previous version of the table. The
// previous version, t.amends.table, must not be nil.
func newContinuation(t *table) *continuation {
	// Skip header rows, because they repeat at every page break. reuseOwnColumns handles them.
	isBody := func(row *entry) bool { return row.Kind != KindHeading }
	c := &continuation{table: t, rows: filter(t.rows, isBody), former: filter(t.amends.table.rows, isBody)}
	c.origin = slices.Repeat([]int{-1}, len(c.rows))
	weights := c.weights()

	// Match in order first, because a table can contain identical rows, as when each phase begins at the desk.
	c.pairInOrder(weights)

	// Then match rows that have moved. Unchanged rows go first, so that they do not lose their match to a row that only
	// has the same text.
	for _, weight := range []int{sameRow, sameText} {
		for i := range c.rows {
			for j := range c.former {
				if weights[i][j] == weight && c.origin[i] < 0 && !slices.Contains(c.origin, j) {
					c.origin[i] = j
				}
			}
		}
	}
	return c
}

// weights scores how well each row of a newly imported table matches each row of its previous version. Element [i][j]
// compares c.rows[i] with c.former[j]. The score is sameRow for an unchanged row, sameText if only the time limit
// differs, and otherwise 0.
func (c *continuation) weights() [][]int {
	var formerTexts []string
	for _, former := range c.former {
		formerTexts = append(formerTexts, former.plainText())
	}

	weights := make([][]int, len(c.rows))
	for i, row := range c.rows {
		text := row.plainText()
		weights[i] = make([]int, len(c.former))
		for j, former := range c.former {
			switch {
			case row.Key != former.Key && text != formerTexts[j]:
				// Fast path: the cases below require the same key or the same text.
			case row.isSameAs(former):
				weights[i][j] = sameRow
			case text != "" && text == formerTexts[j]:
				// Only the times differ. Rows without any words, such as bare durations, do not count as matching.
				weights[i][j] = sameText
			}
		}
	}
	return weights
}

// pairInOrder matches the rows of a newly imported table with the rows of its previous version, keeping both in order,
// as a diff does. It records the matches in c.origin.
//
// The score weights[i][j] says how well new row i matches old row j. pairInOrder maximises the total score, using the
// algorithm for a longest common subsequence.
func (c *continuation) pairInOrder(weights [][]int) {
	// best[i][j] is the highest total weight for c.rows[i:] and c.former[j:].
	best := make([][]int, len(c.rows)+1)
	best[len(c.rows)] = make([]int, len(c.former)+1)
	for i := range slices.Backward(c.rows) {
		best[i] = make([]int, len(c.former)+1)
		for j := range slices.Backward(c.former) {
			best[i][j] = max(best[i+1][j], best[i][j+1], best[i+1][j+1]+weights[i][j])
		}
	}

	var i, j int
	for i < len(c.rows) && j < len(c.former) {
		switch {
		case weights[i][j] > 0 && best[i][j] == best[i+1][j+1]+weights[i][j]:
			// Require a positive weight, because a pair of unrelated rows can also reach the best total.
			c.origin[i] = j
			i++
			j++
		case best[i][j] == best[i][j+1]:
			// The old row was removed or moved. If either row could be skipped, the choice is arbitrary.
			j++
		default: // the new row was added or moved
			i++
		}
	}
}

// isUnchanged reports whether c.rows[i] was in the previous version of the table, and has not changed.
func (c *continuation) isUnchanged(i int) bool {
	return c.origin[i] >= 0 && c.rows[i].isSameAs(c.former[c.origin[i]])
}

// reuse copies the user's corrections and confirmations from the previous version of the table to the new version. It
// adds any rows that must be inserted or removed to the given rowChanges.
//
// It reports whether all steps are unchanged. If so, the user's earlier confirmation of the total time still applies.
func (c *continuation) reuse(changes rowChanges) (keepsSum bool) {
	for i, row := range c.rows {
		if c.origin[i] >= 0 {
			row.takeOver(c.former[c.origin[i]])
		}
	}

	// This must follow the loop above, which can change which rows are steps.
	keepsSum = !c.hasChangedStep()
	firstStep := slices.IndexFunc(c.rows, func(row *entry) bool { return row.Kind == KindStep })
	for i, row := range c.rows {
		// The user confirmed the total only for the old steps. A note above the steps can also state the total.
		mayStateTotal := row.Kind == KindTotal || (row.Kind == KindNote && i < firstStep)
		if mayStateTotal && !keepsSum {
			row.IsChecked = false
		}
		// row.Decides is set on the step in which the case's result is signed. If a step has been added after it, the
		// new step may do the signing instead. Clear the flag, so that completeDecision guesses again.
		if row.Decides && c.hasNewStepAfter(i, c.origin[i]) {
			row.Decides = false
			row.IsChecked = false
		}
	}

	c.correctParents()
	c.reuseTitle(keepsSum)
	c.restoreAddedRows(changes, keepsSum)
	c.dropRemovedWaits(changes)
	return keepsSum
}

// takeOver copies the user's earlier corrections, such as the row's kind and role, to a row of a newly imported table.
// The receiver is the new row, and former is the same row from the previous import. If the row's time limit has
// changed, only the corrections that still apply are copied.
func (e *entry) takeOver(former *entry) {
	isUnchanged := e.isSameAs(former)
	if isUnchanged { // for a changed row, copying the old cells would undo the change
		e.takeCorrections(former)
	}

	// Restore the old kind if the row is unchanged. Always restore it for a step or a waiting period, because the
	// meaning of Owner, copied below, depends on the kind. Owner is the role that does a step, or the event that ends a
	// wait.
	if isUnchanged || former.Kind == KindStep || former.Kind == KindWait {
		e.Kind = former.Kind
	}
	if e.Kind != former.Kind { // the old values were meant for another kind of row
		return
	}

	e.At = former.At
	e.Owner = former.Owner
	e.Decides = former.Decides
	e.Issues = former.Issues

	// IsChecked means that the user has confirmed the row, so that no questions are asked about it. A changed row must
	// normally be confirmed again. The exception is the step that signs the result, provided that its new time limit is
	// clear: a new limit does not change who signs.
	isUnclear := func(l limit) bool { return l.isUnclear }
	stillDecides := former.Decides && !slices.ContainsFunc(slices.Collect(maps.Values(e.limits)), isUnclear)
	e.IsChecked = former.IsChecked && (isUnchanged || stillDecides)
}

// hasChangedStep reports whether any step has been added, changed or removed since the previous version of the table.
func (c *continuation) hasChangedStep() bool {
	for i, row := range c.rows {
		if row.isWork() && !c.isUnchanged(i) {
			return true
		}
	}

	for j, former := range c.former {
		i := slices.Index(c.origin, j)
		// A row without a key was added by the user. It counts as kept, because restoreAddedRows restores it.
		isKept := former.Key == "" || (i >= 0 && c.isUnchanged(i))
		if former.isWork() && !isKept {
			return true
		}
	}
	return false
}

// hasNewStepAfter reports whether c.rows[i] is followed by a step that did not follow it in the previous version of the
// table. Such a step was either added or moved. In the previous version, the row was c.former[j].
func (c *continuation) hasNewStepAfter(i, j int) bool {
	for later := i + 1; later < len(c.rows); later++ {
		if c.rows[later].isWork() && c.origin[later] < j {
			return true
		}
	}
	return false
}

// correctParents reapplies the user's corrections from the previous import to the table's parent titles. For example,
// title "2" is the parent of a table titled "2.1". A title is skipped if the official document has changed it since
// that import.
func (c *continuation) correctParents() {
	formerParents := c.table.amends.table.parents
	for _, parent := range c.table.parents {
		if j := slices.IndexFunc(formerParents, parent.isSameAs); j >= 0 {
			parent.takeCorrections(formerParents[j])
		}
	}
}

// reuseTitle copies the user's corrections from the previous import to the table's title row, if the official document
// still has the same title.
//
// The keepsSum parameter says whether the table's steps, and thus the sum of their time limits, are unchanged too.
func (c *continuation) reuseTitle(keepsSum bool) {
	title := c.table.title
	former := c.table.amends.table.title
	if !c.table.hasTitle() || !title.isSameAs(former) {
		return
	}

	title.takeCorrections(former)
	title.At = former.At
	// IsChecked means that the user has confirmed the row, so that no questions are asked about it. A title row can
	// carry questions about the total time, and about which procedure the table amends. Keep the confirmation only if
	// neither needs to be asked now.
	title.IsChecked = former.IsChecked && keepsSum && c.table.amendsQuestion.IsZero()
}

// restoreAddedRows carries over rows that were added during the previous import, such as a missing total that the user
// supplied. These rows are not in the official document, so they would otherwise be lost. It records the insertions in
// the given rowChanges, and skips rows that are no longer needed.
//
// The keepsSum parameter says whether the table's steps are unchanged. If they have changed, the user must confirm a
// restored total again.
func (c *continuation) restoreAddedRows(changes rowChanges, keepsSum bool) {
	for j, former := range c.former {
		// Skip a row that has a Key, because it came from the old document and was not added. Also skip a row that is
		// already in the new table, as when the importer has added it again.
		if former.Key != "" || slices.Contains(c.origin, j) {
			continue
		}

		// The importer may insert a waiting step before the subheading of a new group of steps. Drop such a step if its
		// subheading is gone.
		if former.duty == impliedWait && !slices.Contains(c.origin, j+1) {
			continue
		}

		place := c.placeOf(j)
		if c.isSuperseded(former, place) {
			continue
		}

		// The user's confirmation of a total (IsChecked) no longer holds if the steps have changed. A step may no
		// longer be the one that signs the result (Decides) if a new step follows it.
		restored := *former.Row
		if restored.Kind == KindTotal && !keepsSum {
			restored.IsChecked = false
		}
		if restored.Decides && c.hasNewStepAfter(place-1, j) {
			restored.Decides = false
			restored.IsChecked = false
		}

		// Arrange the cells in the column order of the neighbouring row. At the end of the table the neighbour is the
		// last row, so insert after it.
		neighbour := c.rows[min(place, len(c.rows)-1)]
		index := neighbour.index
		if place == len(c.rows) {
			index++
		}
		changes.insert(index, restored, former.cellsUnder(neighbour.heading))
	}
}

// placeOf returns the index in c.rows at which to reinsert c.former[j], a row from the previous version of the table.
//
// The row goes just before the next old row that still exists. For example, if the old rows were A, B, C and D, and C
// is gone, then B goes before D. If all later rows are gone, it goes after the last step or total.
func (c *continuation) placeOf(j int) int {
	for next := j + 1; next < len(c.former); next++ {
		if i := slices.Index(c.origin, next); i >= 0 {
			return i
		}
	}

	for i, row := range slices.Backward(c.rows) {
		if row.isWork() || row.Kind == KindTotal {
			return i + 1
		}
	}
	return len(c.rows)
}

// isSuperseded reports whether a row that was added during the previous import is no longer needed. The user or the
// importer may add a total or a waiting period that the official document lacks. A new edition of the document may then
// supply its own total, or its own wait between the same two steps.
//
// former is the added row, and place is the index in c.rows at which it would be reinserted.
func (c *continuation) isSuperseded(former *entry, place int) bool {
	before, after := c.stepsAround(place)
	for i, row := range c.rows {
		isSameTotal := former.Kind == KindTotal
		isSameWait := former.Kind == KindWait && before < i && i < after
		if c.isNewlyPrinted(i) && row.Kind == former.Kind && (isSameTotal || isSameWait) {
			return true
		}
	}
	return false
}

// isNewlyPrinted reports whether c.rows[i] was read from the imported document, and matches no row in the previous
// version of the same table.
func (c *continuation) isNewlyPrinted(i int) bool { return c.origin[i] < 0 && c.rows[i].Key != "" }

// stepsAround returns the indexes of the nearest steps on either side of an index in c.rows. The first result is the
// last step before that index, or -1. The second result is the first step at or after that index, or len(c.rows).
func (c *continuation) stepsAround(place int) (before, after int) {
	before = place - 1
	for before >= 0 && !c.rows[before].isWork() {
		before--
	}

	after = place
	for after < len(c.rows) && !c.rows[after].isWork() {
		after++
	}
	return before, after
}

// dropRemovedWaits prevents a deleted waiting period from coming back on every import. The importer inserts a wait (a
// row without a Key) wherever a table seems to imply one, and the user may delete or reword that wait.
//
// If the previous import had the same surrounding rows but not the wait, the user must have rejected it.
// dropRemovedWaits marks each such wait in changes.isRemoved.
func (c *continuation) dropRemovedWaits(changes rowChanges) {
	for i, row := range c.rows {
		if row.Key != "" || c.origin[i] >= 0 {
			continue
		}

		before, after := c.stepsAround(i)
		isKnownGap := true
		for k := max(before, 0); k <= min(after, len(c.rows)-1); k++ {
			isKnownGap = isKnownGap && !c.isNewlyPrinted(k)
		}
		changes.isRemoved[row.index] = isKnownGap
	}
}
