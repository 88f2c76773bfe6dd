//i18n:keep vocabulary

package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// step is a row of a table that becomes a step of the procedure.
type step struct {
	Step
	line        int
	label, duty string
	office      string // where the person works, if a column says so
	section     string // the heading of a part that begins here
	amount      amount
	isSub       bool // it has no number of its own, or one such as 3.1
	isJoined    bool // it stands for several alternative rows

	name, within string

	written string // Role, with the office
	mention
	home      body // the agency in which it is done
	isSettled bool // its role comes from an answer or from the catalogue
	isGuessed bool // the other rows leave its division in doubt, and the table was not told it
	isWorking bool // it does more than deliver
}

var (
	columnNumbers = pattern(`^(?:\(?[\dA-F]\)? ?)+$`)
	subLabel      = pattern(`\d\.\d|\d[a-z]\b|^[a-zđ+-][.)]?$|^$`)
)

// readSteps returns the steps of a table, and the row of its total if it has one. Subtotals and the headings of parts
// are no steps, and get a note.
func (t *table) readSteps() (steps []step, closing *row) {
	cols := &t.columns
	section := ""
	var subtotals []row
	for _, tableRow := range t.rows {
		if len(steps) == 0 && t.readSubheadings(tableRow) {
			continue
		}

		next := cols.stepOf(tableRow)
		isLastRow := tableRow.line == t.rows[len(t.rows)-1].line
		// After the steps, a last row that holds nothing but a time is a total without a label. A row with merged
		// cells is not, because their text comes from a row above.
		endsWithTime := len(steps) > 0 && isLastRow && tableRow.text() == next.Time && tableRow.merged == 0
		switch {
		case isTotal(tableRow), endsWithTime:
			// isTotal also accepts a remark such as "Thời gian giải quyết: …", which must not replace the table's
			// total. So a row that follows a total, with no step between them, has to call itself one ("tổng").
			followsTotal := closing != nil && len(steps) > 0 && closing.line > steps[len(steps)-1].line
			if followsTotal && !begins(unnumbered(tableRow.text()), "tong") {
				t.note("line %d, after the table, was not used: «%s»", tableRow.line, shorten(tableRow.text(), 200))
				continue
			}
			// A table usually ends with its own total, so an earlier one is taken for a subtotal.
			if closing != nil {
				subtotals = append(subtotals, *closing)
			}
			closing = &tableRow
		case cols.isSection(tableRow, &next):
			section = tableRow.text()
			t.note("line %d is not a step and is kept only as a comment: «%s»", tableRow.line, shorten(section, 200))
		default:
			next.section = section
			// If the heading names no unit, a bare number is read as days, and setLimits asks for a check of that.
			next.amount = oneAmount(next.Time, cmp.Or(cols.unit, "ngày"))
			next.office = tableRow.cell(cols.agency)
			steps = append(steps, next)
			section = ""
		}
	}

	if closing != nil && isTotalOfPart(*closing, steps, subtotals) {
		subtotals = append(subtotals, *closing)
		closing = nil
	}
	for _, r := range subtotals {
		t.noteSubtotal(r.line, r.text())
	}
	return steps, closing
}

// stepOf returns the label, duty, actor and time of a row, which may turn out to be no step.
func (c columns) stepOf(r row) step {
	s := step{line: r.line, label: r.own(c.label), duty: r.cell(c.duty)}
	s.Role = cmp.Or(r.cell(c.role), r.cell(c.agency))
	s.Time = r.own(c.time)
	s.isSub = subLabel().MatchString(s.label) && c.label >= 0
	if c.duty < 0 || (s.duty == "" && !plainLabel().MatchString(s.label)) {
		s.duty = r.cell(c.label)
	}
	return s
}

// readSubheadings reports whether a row before the first step still belongs to the headings. Such a row may give the
// unit of the time column.
func (t *table) readSubheadings(r row) bool {
	s := t.columns.stepOf(r)
	switch {
	case len(r.filled()) > 2 && columnNumbers().MatchString(r.text()):
	case r.text() == s.Time && t.columns.unit == "" && !strings.ContainsAny(s.Time, "0123456789"):
		t.columns.unit = unitOfHeading(s.Time)
	case s.label+s.duty+s.Role == "" && oneAmount(s.Time, "ngày").isZero() && len(r.filled()) > 1:
		t.note("the column «%s» was taken among «%s»", shorten(s.Time, 120), shorten(r.text(), 200))
	default:
		return false
	}
	return true
}

// isSection reports whether a row, which was read as s, only heads a part of the table.
func (c columns) isSection(r row, s *step) bool {
	if len(r.filled()) == 1 && r.merged == 0 {
		return true
	}
	isTimedStep := s.Time != "" && (s.isSub || c.label < 0)
	return s.Role == "" && c.number(r) == "" && !isTimedStep
}

// isTotalOfPart reports whether the last total of a table belongs to a part of it. That is so if steps with a time
// follow it. After an earlier subtotal, it is so if any step follows, or if it counts only the steps since then.
func isTotalOfPart(total row, steps []step, subtotals []row) bool {
	if len(steps) == 0 || total.line <= steps[0].line {
		return false
	}
	stepsFollow := total.line < steps[len(steps)-1].line
	if len(subtotals) == 0 {
		before := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.line > total.line })
		return stepsFollow && sum(steps) > sum(before)
	}
	if stepsFollow {
		return true
	}

	amounts, _ := mainAmounts(total.text(), "")
	i := slices.IndexFunc(steps, func(s step) bool { return s.line > subtotals[len(subtotals)-1].line })
	return len(amounts) > 0 && i > 0 && sum(steps[i:]) == amounts[0].minutes() && sum(steps[:i]) > 0
}

func (t *table) noteSubtotal(line int, text string) {
	t.note("line %d is the total of a part, and is not a limit of its own: «%s»", line, shorten(text, 200))
}

// sum returns the minutes of the steps.
func sum(steps []step) (minutes int64) {
	for _, s := range steps {
		minutes += s.amount.minutes()
		if hasPrefix(s.within, sameDay) {
			minutes += 8 * 60 // a day, as the checks of a procedure count it
		}
	}
	return minutes
}

const sameDay = "trong ngày"

// cutOff matches the words of a time of day after which a case counts as the next day's.
var cutOff = pattern(`\bsau (1\d) ?(?:gio|h)(?: ?([0-5]\d))?\b`)

// sameDayLimit returns the limit of a text such as "Ngay trong ngày làm việc; nếu nhận sau 15 giờ thì…", or "".
func sameDayLimit(text string) string {
	w := words(text)
	if !begins(w, "trong ngay", "ngay trong ngay") {
		return ""
	}
	if m := cutOff().FindStringSubmatch(w); m != nil {
		return sameDay + ", giờ chốt " + m[1] + ":" + cmp.Or(m[2], "00")
	}
	return sameDay
}

// collect is the name of the hand-over.
const collect = "collect"

// isHandOver reports whether the last row of a table hands over the result. A row that also examines or signs is a
// step, unless it is the desk's or a clerk's.
func (s *step) isHandOver() bool {
	rank := rankOf(s.Role)
	works := s.approves() || (isWork(s.acts()) && !delivery().MatchString(s.acts()))
	returnsResult := has(words(s.duty), "tra ket qua", "tra cho")
	return rank == desk || (returnsResult && (rank == procedure.RankClerk || !works))
}

// stepName names a step after the first words of its duty. The name has at least two parts, so that it is no
// reserved word.
func stepName(duty string, earlier []step) string {
	parts := strings.Split(cmp.Or(NameOf(numbering().ReplaceAllString(duty, "")), "buoc"), "-")
	stem := strings.Join(parts[:min(len(parts), 4)], "_")
	if len(parts) == 1 {
		stem = "buoc_" + stem
	}
	name := stem
	for n := 2; slices.ContainsFunc(earlier, func(s step) bool { return s.name == name }); n++ {
		name = fmt.Sprint(stem, "_", n)
	}
	return name
}

// dropGroups removes the rows that only head their sub-steps: those without a role and a time, and those whose time
// is taken for the sum of their sub-steps, which would be counted twice.
func (t *table) dropGroups(steps []step, total amount) []step {
	var kept []step
	exceeds := !total.isZero() && sum(steps) > total.minutes()
	for i, s := range steps {
		// Find the sub-steps that follow the row. A row that is itself a sub-step has none.
		end := i + 1
		for !s.isSub && end < len(steps) && steps[end].isSub {
			end++
		}

		switch subs := steps[i+1 : end]; {
		case len(subs) > 0 && s.Role == "" && s.Time == "":
			t.note("line %d is not a step and is kept only as a comment: «%s»", s.line, shorten(s.duty, 200))
		// A row with an actor may be a step whose time equals that of its sub-steps by chance. It is dropped only
		// if the steps exceed the total, or if it says "trong đó" (of which).
		case s.hasTimeOf(subs) && (s.Role == "" || exceeds || has(words(s.duty)+" "+words(s.Time), "trong do")):
			t.noteSubtotal(s.line, s.label+" "+s.Time)
		default:
			kept = append(kept, s)
			continue
		}
		// The label and duty of the dropped row survive as a comment above its first sub-step.
		steps[i+1].section = strings.TrimSpace(s.section + " " + s.label + " " + s.duty)
	}
	return kept
}

// hasTimeOf reports whether the time of a step is the sum of its sub-steps, which come from several rows.
func (s *step) hasTimeOf(subs []step) bool {
	areSeveral := len(subs) > 1 || (len(subs) == 1 && subs[0].isJoined)
	return areSeveral && !s.amount.isZero() && sum(subs) == s.amount.minutes()
}

// notCounted is the limit of a step that pauses the clock.
const notCounted = "Không tính thời gian"

// setLimits names the steps and gives each its limit, if it has one. It notes the readings that it finds doubtful, for
// a person to verify.
func (t *table) setLimits(steps []step) {
	shared := "" // the step whose limit an empty cell shares
	for i := range steps {
		current := &steps[i]
		current.name = stepName(cmp.Or(current.duty, current.Role), steps[:i])
		cell := current.Time
		plain := words(cell)
		// "In office hours" and "not prescribed" say that the step has no limit, so they need no note.
		isFree := begins(plain, "gio hanh chinh", "trong gio hanh chinh", "khong quy dinh")
		isUncounted := has(plain, "khong tinh")

		switch {
		case !current.amount.isZero():
			// If the heading says working time, that also holds for a cell that does not repeat it.
			if strings.HasSuffix(t.columns.unit, working) {
				current.amount = current.amount.inWorkingTime()
			}
			current.within = current.amount.String()
			shared = current.name
			// The reading is in doubt if the cell has words that may qualify the amount, or if nothing gives its unit.
			if !usualWords().MatchString(plain) || (t.columns.unit == "" && bareNumber().MatchString(cell)) {
				t.noteReading(current.line, cell, current.amount)
			}
			continue
		case i == len(steps)-1 && current.isHandOver():
			// The hand-over comes after the case is settled. A last row with an amount of its own stays a timed step.
			current.name = collect
			if !isFree && !isUncounted { // otherwise the cell itself says that there is no limit
				t.note("line %d: «%s» was read as the hand-over, whose time is not counted", current.line, shorten(cmp.Or(cell, current.duty), 200))
			}
		case cell == "" && shared != "":
			// An empty cell under a limit usually means that one merged cell covers both rows.
			current.within = "as " + shared
			t.note("line %d has no time of its own; it shares the limit of the row above", current.line)
			continue
		case isUncounted:
			current.within = notCounted
			t.note("line %d is not counted: a case waits there, and the total is paused", current.line)
		case sameDayLimit(cell) != "":
			current.within = sameDayLimit(cell)
			// A text of more words than "Ngay trong ngày làm việc" may hold a condition that the limit leaves out.
			if strings.Count(plain, " ") > 4 {
				t.note("line %d: «%s» was read as %s", current.line, shorten(cell, 200), current.within)
			}
		case cell == "":
			t.note("line %d gives no time; only the total binds this step", current.line)
		case !isFree:
			t.note("line %d: «%s» is not one limit; only the total binds this step", current.line, shorten(cell, 200))
		}
		// This row has no amount, so an empty cell under it must not share the limit of a row further up.
		shared = ""
	}
}
