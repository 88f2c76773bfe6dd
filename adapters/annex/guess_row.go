package annex

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// guessRows settles the kinds of the rows within each table, and inserts the waits that the annex only implies. The
// tables are out of date afterwards, and so is g.
func (g *guesser) guessRows(tables []*table) {
	needsWait := map[int]bool{} // by the index of a phase
	for _, t := range tables {
		// Such a table has too many rows to try them against each other, and builder.add leaves it out anyway.
		if t.isTooLong() {
			continue
		}

		g.guessAlternatives(t)
		g.guessPhases(t)
		g.mendSum(t)
		for _, phase := range g.guessWaits(t) {
			needsWait[phase.index] = true
		}
	}

	// The waits are inserted only here, because the tables point into the rows of the worksheet.
	var rows []Row
	for i, r := range g.sheet.Rows {
		if needsWait[i] {
			rows = append(rows, Row{Line: r.Line, Kind: KindWait, Owner: forApplicant, Cells: []string{impliedWait}})
		}
		rows = append(rows, r)
	}
	g.sheet.Rows = rows
}

// impliedWait is the text of a wait that has no row in the annex.
//
//i18n:keep stored
const impliedWait = "Chờ người nộp hồ sơ"

// condition matches a text that begins with a condition, and captures that up to a colon or else to the end.
//
//i18n:keep vocabulary
var condition = pattern(`(?i)^[^\pL\pN]*(?:[a-zđ]\) )?((?:trường hợp|nếu|đối với)[^:]*)`)

// conditionOf returns the condition with which a step begins, for comparison, or "".
func conditionOf(e *entry) string {
	match := condition().FindStringSubmatch(e.duty)
	if match == nil || !e.isWork() {
		return ""
	}
	return i18n.Fold(match[1])
}

// guessAlternatives takes consecutive steps that begin with different conditions for alternatives. Steps with the same
// condition follow each other.
func (g *guesser) guessAlternatives(t *table) {
	above := ""
	for _, e := range t.rows {
		if e.Kind == KindHeading { // it only repeats on a new page
			continue
		}

		own := conditionOf(e)
		if g.isOpen(e, KindStep) && own != "" && above != "" && own != above {
			e.Kind = KindAlternative
		}
		above = own
	}
}

// guessPhases takes a note for a phase if its time is the sum of the steps below it, or if they start again at 1.
func (g *guesser) guessPhases(t *table) {
	_, last := t.stepSpan()
	for i, e := range t.rows[:last] {
		below := t.rows[i+1:]
		if g.isOpen(e, KindNote) && (isSumOf(e, below) || headsFirstStep(e, below[0])) {
			e.Kind = KindPhase
		}
	}
}

// isSumOf reports whether the time of a row is that of the rows below it, up to the end of some run of steps.
func isSumOf(e *entry, below []*entry) bool {
	if e.minutes() == 0 {
		return false
	}

	var running runningSum
	for i, last := range below {
		running.add(last, ordinary)
		endsRun := last.isWork() && (i+1 == len(below) || !below[i+1].isWork())
		if endsRun && running.minutes() == e.minutes() {
			return true
		}
	}
	return false
}

// maxPhaseName is the most letters of a phase's name. A longer text explains something.
const maxPhaseName = 200

// headsFirstStep reports whether a note names the part that begins with the next row, which is a step numbered 1.
func headsFirstStep(note, next *entry) bool {
	if next.Kind != KindStep || next.number != "1" || note.isPageFurniture() {
		return false
	}

	// Where a table prints no rows for its phases, a wait stands in this place.
	isWait := note.limits[ordinary].isUncounted || !note.postingLength().isZero()
	return !isWait && utf8.RuneCountInString(note.duty) < maxPhaseName
}

// mendSum changes the kind of one row if that makes the steps add up to a stated total. A note with a time may be a
// step that names nobody, and a step may only sum up its own sub-steps.
func (g *guesser) mendSum(t *table) {
	isStated := map[int64]bool{} // by minutes
	for _, stated := range t.statedTotals() {
		isStated[stated.amount.minutes()] = true
	}
	addsUp := func() bool { return isStated[sum(t.rows, ordinary)] }
	if addsUp() {
		return
	}

	for i, e := range t.rows {
		guessed := e.Kind
		switch {
		case e.minutes() == 0: // it has no time to add to the sum, or to take from it
			continue
		case g.isOpen(e, KindNote): // only a guessed kind may change, and none that the officer has given
			e.Kind = KindStep
		case g.isOpen(e, KindStep) && sum(subSteps(e, t.rows[i+1:]), ordinary) == e.minutes():
			e.Kind = KindPhase
		default:
			continue
		}

		if addsUp() {
			return
		}
		e.Kind = guessed
	}
}

// subNumber matches what the number of a sub-step has after that of its step, as in 3.1 and 3a.
var subNumber = pattern(`^(?:\.\d+|[a-z])$`)

// subSteps returns the first of the rows below a step, as long as they are steps without a number or with one under
// its own.
func subSteps(step *entry, below []*entry) []*entry {
	for i, e := range below {
		rest, isUnder := strings.CutPrefix(e.number, step.number)
		isSubStep := e.number == "" || (isUnder && subNumber().MatchString(rest))
		if !e.isWork() || !isSubStep {
			return below[:i]
		}
	}
	return below
}

// guessWaits marks the waits between the steps of a table. It returns the phases that begin at the desk although no
// row explains why: the applicant has to come back before each of them.
func (g *guesser) guessWaits(t *table) (unexplained []*entry) {
	first, _ := t.stepSpan()
	start := first + 1 // of the rows since the last step
	for i := start; i < len(t.rows); i++ {
		if t.rows[i].Kind != KindStep {
			continue
		}

		beginsAtDesk := t.markedRole(t.rows[i]).owner == desk
		if phase := g.guessWaitsAmong(t.rows[start:i], beginsAtDesk); phase != nil {
			unexplained = append(unexplained, phase)
		}
		start = i + 1
	}
	return unexplained
}

// guessWaitsAmong marks the waits among the rows between two steps, of which the second may be the desk's. It returns
// the phase that lacks a wait, or nil.
func (g *guesser) guessWaitsAmong(gap []*entry, endsAtDesk bool) (unexplained *entry) {
	notes := filter(gap, func(e *entry) bool { return g.isOpen(e, KindNote) && !e.isPageFurniture() })
	for _, note := range notes {
		if note.time() != "" || !note.postingLength().isZero() {
			note.Kind = KindWait
		}
	}

	phases := filter(gap, func(e *entry) bool { return e.Kind == KindPhase })
	hasWait := slices.ContainsFunc(gap, func(e *entry) bool { return e.Kind == KindWait })
	switch {
	case hasWait, !endsAtDesk, len(phases) == 0:
	case len(notes) > 0:
		notes[0].Kind = KindWait
	case g.isOpen(phases[0], KindPhase): // before a phase that was marked already, the officer has removed the wait
		return phases[0]
	}
	return nil
}

// completeWaits gives an owner to each wait that has none. One with a duration waits for a date.
func (t *table) completeWaits() {
	for _, e := range t.rows {
		switch {
		case e.Kind != KindWait, e.Owner == forApplicant, e.Owner == forDate:
		case e.waitLength().isZero():
			e.Owner = forApplicant
		default:
			e.Owner = forDate
		}
	}
}

// completeDecision marks the deciding step if none is marked. Only a step can keep the mark: that of an alternative
// goes to its step, and that of a row of another kind is removed.
func (t *table) completeDecision() {
	var step *entry // the last one so far
	for _, e := range t.rows {
		if e.Kind == KindStep {
			step = e
			continue
		}
		// An alternative above the first step has no step to take its mark. checkRows asks about such a row.
		if e.Kind == KindAlternative && e.Decides && step != nil {
			step.Decides = true
		}
		e.Decides = false
	}
	// builder.add leaves out a table that is too long, so it is not worth the work of a proposal.
	if t.decidingStep() != nil || t.isTooLong() {
		return
	}

	proposed, isSure := t.proposeDecision(t.roles())
	proposed.Decides = true
	// Whoever checked the row did not see it decide, so that must close neither doubt of [checker.checkDecision].
	proposed.IsChecked = proposed.IsChecked && isSure && t.plan().earlyHandOver() == nil
}
