package annex

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// guessRows refines the first guess at what each row of the imported tables means. It looks for alternative steps,
// phases (groups of steps) and waiting periods. It also inserts a row wherever a table implies a wait for the applicant
// but does not list it.
//
// It replaces g.sheet.Rows, so neither the tables nor g may be used afterwards.
func (g *guesser) guessRows(tables []*table) {
	needsWait := map[int]bool{} // keyed by the worksheet index of a phase row
	for _, t := range tables {
		// Comparing so many rows with each other would be too slow, and builder.add rejects the table anyway.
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

	// Insert the waits last, because the tables point into the worksheet's rows.
	var rows []Row
	for i, r := range g.sheet.Rows {
		if needsWait[i] {
			rows = append(rows, Row{Line: r.Line, Kind: KindWait, Owner: forApplicant, Cells: []string{impliedWait}})
		}
		rows = append(rows, r)
	}
	g.sheet.Rows = rows
}

// impliedWait ("Wait for the applicant") is the text of a waiting period that the importer adds to a table.
//
//i18n:keep stored
const impliedWait = "Chờ người nộp hồ sơ"

// condition matches a text that begins with a condition, such as "Nếu ..." (if). It captures the condition up to the
// first colon or the end of the text.
//
//i18n:keep vocabulary
var condition = pattern(`(?i)^[^\pL\pN]*(?:[a-zđ]\) )?((?:trường hợp|nếu|đối với)[^:]*)`)

// conditionOf returns the condition at the start of a step's description, such as "if the application is incomplete",
// normalised for comparison. It returns "" if there is no condition or e is not a step.
func conditionOf(e *entry) string {
	match := condition().FindStringSubmatch(e.duty)
	if match == nil || !e.isWork() {
		return ""
	}
	return i18n.Fold(match[1])
}

// guessAlternatives marks a step as an alternative to the step above it if the two begin with different conditions. For
// example, "If approved: ..." and "If refused: ..." are alternatives. Steps with the same condition remain a sequence.
func (g *guesser) guessAlternatives(t *table) {
	above := ""
	for _, e := range t.rows {
		if e.Kind == KindHeading { // a header row repeated on a new page
			continue
		}

		own := conditionOf(e)
		if g.isOpen(e, KindStep) && own != "" && above != "" && own != above {
			e.Kind = KindAlternative
		}
		above = own
	}
}

// guessPhases finds the notes in t that are really subheadings for a group of steps, and marks them as KindPhase. A
// note qualifies if its time equals the sum of the steps below it, or if the next row is a step numbered 1.
func (g *guesser) guessPhases(t *table) {
	_, last := t.stepSpan()
	for i, e := range t.rows[:last] {
		below := t.rows[i+1:]
		if g.isOpen(e, KindNote) && (isSumOf(e, below) || headsFirstStep(e, below[0])) {
			e.Kind = KindPhase
		}
	}
}

// isSumOf reports whether the time limit in row e is a subtotal of the steps below it. For example, a subheading may
// say "5 days" above two steps of 2 and 3 days.
//
// The slice holds the rows after e. Their limits are added up from the top, and the sum is compared with e's limit at
// the end of each unbroken run of steps.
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

// maxPhaseName limits the length, in characters, of the subheading of a group of steps. [headsFirstStep] treats a text
// this long or longer as an explanatory note.
const maxPhaseName = 200

// headsFirstStep takes two consecutive table rows, and reports whether the first seems to be the subheading of a group
// of steps. The first row must be short, and the second must be a step numbered 1.
func headsFirstStep(note, next *entry) bool {
	if next.Kind != KindStep || next.number != "1" || note.isPageFurniture() {
		return false
	}

	// In a table without subheadings, the row before a step 1 can describe a waiting period instead.
	isWait := note.limits[ordinary].isUncounted || !note.postingLength().isZero()
	return !isWait && utf8.RuneCountInString(note.duty) < maxPhaseName
}

// mendSum uses the table's stated total time to correct a wrong guess. If the steps do not add up to the total, it
// looks for one row whose reclassification makes them add up, and changes that row's kind.
//
// It tries two changes. A note with a time limit can become a step. A step whose time is the sum of its sub-steps can
// become a subheading (KindPhase).
func (g *guesser) mendSum(t *table) {
	isStated := map[int64]bool{} // the stated totals, in minutes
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
		case e.minutes() == 0: // reclassifying this row cannot change the sum
			continue
		case g.isOpen(e, KindNote): // never change a kind that the user has set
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

// subNumber matches the suffix that numbers a sub-step, such as the ".1" of "3.1" or the "a" of "3a".
var subNumber = pattern(`^(?:\.\d+|[a-z])$`)

// subSteps returns the sub-steps that directly follow a step, given all the rows below it. A sub-step is unnumbered, or
// extends the step's number: step 3 can have the sub-steps 3.1 or 3a.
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

// guessWaits finds the notes between a table's steps that describe waiting periods, and marks them as KindWait.
//
// It also detects waits that the table only implies. A table can group its steps into phases, each under a subheading.
// If a later phase starts at the front desk, the applicant has to come back first. guessWaits returns the subheadings
// of such phases that have no wait yet, so that the caller can insert one.
func (g *guesser) guessWaits(t *table) (unexplained []*entry) {
	first, _ := t.stepSpan()
	start := first + 1 // the index of the first row after the previous step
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

// guessWaitsAmong looks for waiting periods in a procedure table that is being imported. It is given the rows between
// two steps, such as notes and subheadings. A note becomes a wait (KindWait) if it has a time limit, or says how long a
// public notice must be displayed.
//
// endsAtDesk says that the step after these rows is done at the front desk. If the rows also include a subheading, the
// office is assumed to wait for the applicant to come back. Unless one of the rows is already a wait, the first note
// becomes one. If there is no note either, a newly recognised subheading is returned, and the caller must insert a wait
// before it.
//
// In all other situations the result is nil.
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
	// Ask for a wait only if the subheading was guessed just now. Otherwise it comes from a saved worksheet, from which
	// the user has deleted the wait.
	case g.isOpen(phases[0], KindPhase):
		return phases[0]
	}
	return nil
}

// completeWaits decides what each waiting period in t waits for: a date if the row gives a duration, and otherwise the
// applicant. The answer is stored in the row's Owner field. A row that already has either answer is left unchanged.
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

// completeDecision ensures that the table has a deciding step, which is the step that signs the final result. If no
// step has Row.Decides set, it guesses one.
//
// Only a row of KindStep may have that flag. If the user set it on an alternative (a task that can replace the step
// above), it moves to that step. On any other row it is cleared.
func (t *table) completeDecision() {
	var step *entry // the most recent step
	for _, e := range t.rows {
		if e.Kind == KindStep {
			step = e
			continue
		}
		// An alternative above the first step has no step to take its flag. checkRows asks the user about such a row.
		if e.Kind == KindAlternative && e.Decides && step != nil {
			step.Decides = true
		}
		e.Decides = false
	}
	// Do not guess for a table that is too long, because builder.add rejects it anyway.
	if t.decidingStep() != nil || t.isTooLong() {
		return
	}

	proposed, isSure := t.proposeDecision(t.roles())
	proposed.Decides = true
	// If the guess is uncertain or the steps seem out of order, [checker.checkDecision] must ask the user. Clear any
	// earlier confirmation of this row (IsChecked), because it would suppress that question.
	proposed.IsChecked = proposed.IsChecked && isSure && t.plan().earlyHandOver() == nil
}
