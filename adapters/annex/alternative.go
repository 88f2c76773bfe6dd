package annex

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

//i18n:keep vocabulary
const conditionWords = `(?:(?:trong |riêng |với )?trường hợp|th ?\d+|nếu|(?:riêng )?đối với) `

// The patterns read the result of [accented].
//
//i18n:keep vocabulary
var (
	// leadingCondition matches a text that begins with a condition, after any number such as "a)" or "Bước 2.1:".
	leadingCondition = pattern(`^ (?:(?:bước|b?\d+[a-zđ]?|[a-zđ]|[ivx]+|,) )*` + conditionWords)
	anyCondition     = pattern(` ` + conditionWords)
	// ifAny marks a step that some cases skip. It excludes no other step.
	ifAny = pattern(` nếu (?:có|cần) (?:, )?$`)
)

// hasConditionInLabel reports whether a row's label says when it applies, as "Bước 2a (trường hợp cấp lại)" does.
func (s *step) hasConditionInLabel() bool {
	return s.label != s.duty && anyCondition().MatchString(ifAny().ReplaceAllString(accented(s.label), " "))
}

// fullDuty returns the duty of a row, after its label if that holds the condition.
func (s *step) fullDuty() string {
	if s.hasConditionInLabel() {
		return strings.TrimRight(s.label, ":. ") + ": " + s.duty
	}
	return s.duty
}

// isConditional reports whether a row begins with the condition under which it applies.
func (s *step) isConditional() bool {
	return s.hasConditionInLabel() || leadingCondition().MatchString(accented(s.duty))
}

// condition returns the words of a conditional row that say when it applies. If a colon does not set them apart, they
// are the whole duty.
func (s *step) condition() string {
	duty := s.fullDuty()
	before, _, _ := strings.Cut(duty, ":")
	if w := unnumbered(before); begins(w, "truong hop", "doi voi", "neu") && strings.Count(w, " ") > 1 {
		return w
	}
	return words(duty)
}

// joinAlternatives makes one step of each run of rows that countAlternatives takes for alternatives. If different
// people act in them, the table needs a branch, which the short form lacks, and the error says so.
func (t *table) joinAlternatives(steps []step) (joined []step, err error) {
	above := "" // who acts in a row that names nobody
	for len(steps) > 0 {
		rows := steps[:countAlternatives(steps)]
		steps = steps[len(rows):]
		above = cmp.Or(rows[0].actor(), above)
		if len(rows) == 1 { // an ordinary row, without alternatives
			joined = append(joined, rows[0])
			continue
		}

		// A row that names nobody is taken to have the actor above it, and so brings in no other person.
		hasOtherActor := func(s step) bool { return s.Role != "" && !isSameActor(s.actor(), above) }
		if slices.ContainsFunc(rows, hasOtherActor) {
			return nil, i18n.NewError("lines %s are alternatives in which different people act, so the table needs a branch; write this procedure in the long form", linesOf(rows))
		}

		t.note("lines %s are alternatives; they became one step with all their texts and the longest time", linesOf(rows))
		joined = append(joined, join(rows))
	}
	return joined, nil
}

// countAlternatives returns how many of the first rows are alternatives, or 1 if the first row stands alone. Rows that
// all have the same condition follow each other, and so does a heading with its sub-steps.
func countAlternatives(rows []step) int {
	n := 0
	for n < len(rows) && rows[n].isConditional() {
		n++
	}
	if n < 2 {
		return 1
	}

	first := &rows[0]
	headsSubSteps := !first.isSub && rows[1].isSub && first.Role == "" && first.Time == ""
	hasOtherCondition := func(s step) bool { return s.condition() != first.condition() }
	if headsSubSteps || !slices.ContainsFunc(rows[:n], hasOtherCondition) {
		return 1
	}
	return n
}

// actor returns who acts in a row, with the office if a column names one.
func (s *step) actor() string {
	if s.office == "" || s.office == s.Role {
		return s.Role
	}
	return s.Role + ", " + s.office
}

// isSameActor reports whether two actors name the same rank in the same body.
func isSameActor(a, b string) bool {
	x := readActor(a)
	y := readActor(b)
	return x.means(&y) && x.agency.is(y.agency)
}

// join returns the one step that alternative rows become.
func join(rows []step) step {
	joined := rows[0]
	joined.isJoined = true
	var duties []string
	for _, s := range rows {
		duties = append(duties, s.fullDuty())
		if s.amount.minutes() > joined.amount.minutes() || joined.Time == "" {
			joined.amount = s.amount
			joined.Time = s.Time
		}
	}
	joined.duty = strings.Join(duties, " / ")
	return joined
}

// linesOf lists the lines of some rows.
func linesOf(rows []step) string {
	var lines []string
	for _, s := range rows {
		lines = append(lines, strconv.Itoa(s.line))
	}
	return strings.Join(lines, ", ")
}

// checkAlternatives notes rows that look like alternatives, but stay a sequence: parts under headings that each state a
// condition, and a conditional sub-step after a row that has its own condition further on.
func (t *table) checkAlternatives(steps []step) {
	var doubtful []step
	for i, s := range steps {
		switch {
		case leadingCondition().MatchString(accented(s.section)):
			doubtful = append(doubtful, s)
		case i+1 < len(steps) && steps[i+1].mayBeAlternativeTo(&s):
			doubtful = append(doubtful, s, steps[i+1])
		}
	}

	if len(doubtful) > 1 {
		t.note("lines %s seem to begin alternatives, but every case passes all of them; if they exclude each other, write this procedure in the long form", linesOf(doubtful))
	}
}

// mayBeAlternativeTo reports whether s is a sub-step that begins with a condition, while the row above has its
// condition in the middle of its duty.
func (s *step) mayBeAlternativeTo(above *step) bool {
	if !s.isSub || s.isJoined || !s.isConditional() {
		return false
	}
	return !above.isConditional() && anyCondition().MatchString(accented(above.duty))
}
