package annex

import (
	"maps"
	"slices"
)

// continuation pairs the rows of a table with those of the procedure that it amends. Neither list has the title or a
// heading.
type continuation struct {
	table  *table
	rows   []*entry
	former []*entry
	origin []int // for each of rows, the index in former of the row that it continues, or -1
}

// How alike a row and a former row are. Rows that are neither have 0.
const (
	sameText = 2 // the same actor and duty
	sameRow  = 3 // see [entry.isSameAs]
)

// newContinuation pairs the rows of a table with the kept rows of the procedure that it amends, which must have some.
func newContinuation(t *table) *continuation {
	// Headings repeat wherever a page breaks, and the answers about them are reused separately: see reuseOwnColumns.
	isBody := func(row *entry) bool { return row.Kind != KindHeading }
	c := &continuation{table: t, rows: filter(t.rows, isBody), former: filter(t.amends.table.rows, isBody)}
	c.origin = slices.Repeat([]int{-1}, len(c.rows))
	weights := c.weights()

	// Tables repeat rows, as when each phase begins at the desk. Pairing in order tells them apart.
	c.pairInOrder(weights)

	// The pairs that remain are of rows that have moved. Unchanged rows choose first, so that a row which only has the
	// same text does not take their former row.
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

// weights returns how alike each row is to each former row.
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
				// This is a shortcut for most pairs: the cases below need the same key or the same text.
			case row.isSameAs(former):
				weights[i][j] = sameRow
			case text != "" && text == formerTexts[j]:
				// Only the times differ. Two rows without any words, such as bare amounts, are not alike for that.
				weights[i][j] = sameText
			}
		}
	}
	return weights
}

// pairInOrder finds the pairs with the highest sum of weights that keep the order of the rows. That is a longest common
// subsequence.
func (c *continuation) pairInOrder(weights [][]int) {
	// best[i][j] is the highest weight for rows[i:] and former[j:].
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
			// A pair of weight 0 may reach the best sum too, but its rows have nothing in common.
			c.origin[i] = j
			i++
			j++
		case best[i][j] == best[i][j+1]:
			// The former row is gone, or has moved. If either row could be skipped, the choice is arbitrary.
			j++
		default: // the row is new, or has moved
			i++
		}
	}
}

// isUnchanged reports whether row i is the same as the former row that it continues.
func (c *continuation) isUnchanged(i int) bool {
	return c.origin[i] >= 0 && c.rows[i].isSameAs(c.former[c.origin[i]])
}

// reuse gives the table the former answers, and adds the rows to insert or remove to changes. It reports whether the
// steps are unchanged, so that the officer's check of the total (Row.IsChecked) still holds.
func (c *continuation) reuse(changes rowChanges) (keepsSum bool) {
	for i, row := range c.rows {
		if c.origin[i] >= 0 {
			row.takeOver(c.former[c.origin[i]])
		}
	}

	// Which checks lapse depends on which rows are steps, and that is settled only after the loop above.
	keepsSum = !c.hasChangedStep()
	firstStep := slices.IndexFunc(c.rows, func(row *entry) bool { return row.Kind == KindStep })
	for i, row := range c.rows {
		// The check of a total accepted it for the former steps. A note above the steps may state the total too.
		mayStateTotal := row.Kind == KindTotal || (row.Kind == KindNote && i < firstStep)
		if mayStateTotal && !keepsSum {
			row.IsChecked = false
		}
		// A new step after the deciding one may be where the result is signed. Without the mark, completeDecision
		// proposes the deciding step afresh.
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

// takeOver gives a row the answers of the former row that it continues.
func (e *entry) takeOver(former *entry) {
	isUnchanged := e.isSameAs(former)
	if isUnchanged { // in a changed row, the former cells would undo the annex's change
		e.takeCorrections(former)
	}

	// An owner means one thing in a step and another in a wait, so the kind comes along with it. Any other kind was
	// chosen for the row as it stood, and a changed row keeps the new guess.
	if isUnchanged || former.Kind == KindStep || former.Kind == KindWait {
		e.Kind = former.Kind
	}
	if e.Kind != former.Kind { // the former marks were given for another kind of row
		return
	}

	e.At = former.At
	e.Owner = former.Owner
	e.Decides = former.Decides
	e.Issues = former.Issues

	// A check accepts the row as it stood, so it lapses when the row changes. That of the deciding step stays, because
	// who decides does not depend on the time. But if the new time is unclear, the check would close that doubt too.
	isUnclear := func(l limit) bool { return l.isUnclear }
	stillDecides := former.Decides && !slices.ContainsFunc(slices.Collect(maps.Values(e.limits)), isUnclear)
	e.IsChecked = former.IsChecked && (isUnchanged || stillDecides)
}

// hasChangedStep reports whether the annex has added, changed or dropped a step.
func (c *continuation) hasChangedStep() bool {
	for i, row := range c.rows {
		if row.isWork() && !c.isUnchanged(i) {
			return true
		}
	}

	for j, former := range c.former {
		i := slices.Index(c.origin, j)
		isKept := former.Key == "" || (i >= 0 && c.isUnchanged(i)) // what the officer added is restored
		if former.isWork() && !isKept {
			return true
		}
	}
	return false
}

// hasNewStepAfter reports whether a step follows row i that did not follow former row j.
func (c *continuation) hasNewStepAfter(i, j int) bool {
	for later := i + 1; later < len(c.rows); later++ {
		if c.rows[later].isWork() && c.origin[later] < j {
			return true
		}
	}
	return false
}

// correctParents gives the unchanged parent titles their former corrections.
func (c *continuation) correctParents() {
	formerParents := c.table.amends.table.parents
	for _, parent := range c.table.parents {
		if j := slices.IndexFunc(formerParents, parent.isSameAs); j >= 0 {
			parent.takeCorrections(formerParents[j])
		}
	}
}

// reuseTitle gives the title the answers of the former one, if it is the same row.
func (c *continuation) reuseTitle(keepsSum bool) {
	title := c.table.title
	former := c.table.amends.table.title
	if !c.table.hasTitle() || !title.isSameAs(former) {
		return
	}

	title.takeCorrections(former)
	title.At = former.At
	// The check accepted a total that is missing or stands in the title, and must not hide a new doubt about the match.
	title.IsChecked = former.IsChecked && keepsSum && c.table.amendsQuestion.IsZero()
}

// restoreAddedRows adds to changes the former rows that no annex has published and that the table still needs. The
// officer or the guess had added them. [continuation.placeOf] says where each goes.
func (c *continuation) restoreAddedRows(changes rowChanges, keepsSum bool) {
	for j, former := range c.former {
		// A row with a key came from the former annex, so the new annex decides whether it stays. A row that is paired
		// is in the table already, as when the guess has inserted the same wait again.
		if former.Key != "" || slices.Contains(c.origin, j) {
			continue
		}

		// The guess inserts a wait for the sake of the phase after it, so it must not outlive that row.
		if former.duty == impliedWait && !slices.Contains(c.origin, j+1) {
			continue
		}

		place := c.placeOf(j)
		if c.isSuperseded(former, place) {
			continue
		}

		// Its marks lapse as in reuse: the check of a total if the steps have changed, and the decision if a new step
		// follows, which may be where the result is signed.
		restored := *former.Row
		if restored.Kind == KindTotal && !keepsSum {
			restored.IsChecked = false
		}
		if restored.Decides && c.hasNewStepAfter(place-1, j) {
			restored.Decides = false
			restored.IsChecked = false
		}

		// The row takes the order of the columns from its neighbour. At the end of the table no row follows it, so it
		// goes after the last one.
		neighbour := c.rows[min(place, len(c.rows)-1)]
		index := neighbour.index
		if place == len(c.rows) {
			index++
		}
		changes.insert(index, restored, former.cellsUnder(neighbour.heading))
	}
}

// placeOf returns the index in rows before which former row j belongs: that of the next former row that is still there.
// If there is none, it is the index after the last step or total.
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

// isSuperseded reports whether the annex now prints the total or the wait that a former row had supplied at a place.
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

// isNewlyPrinted reports whether row i is in the annex, and continues no former row.
func (c *continuation) isNewlyPrinted(i int) bool { return c.origin[i] < 0 && c.rows[i].Key != "" }

// stepsAround returns the index of the last step before a place in rows, or -1, and that of the first step from there
// on, or the number of rows.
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

// dropRemovedWaits removes the waits that the guess has inserted again between two steps that it knew already. The
// former rows lack such a wait only if the officer has removed or reworded it.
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
