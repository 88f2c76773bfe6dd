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

// readSteps returns the steps of a table, and the row of its total if it has one.
func (t *table) readSteps() (steps []step, closing *row) {
	c := &t.columns
	section := ""
	var subtotals []row
	for _, r := range t.rows {
		s := step{line: r.line, label: r.own(c.label), duty: r.cell(c.duty), section: section}
		s.Role = cmp.Or(r.cell(c.role), r.cell(c.agency))
		s.Time = r.own(c.time)
		s.isSub = subLabel().MatchString(s.label) && c.label >= 0
		if c.duty < 0 || s.duty == "" && !plainLabel().MatchString(s.label) {
			s.duty = r.cell(c.label)
		}
		switch {
		case len(steps) == 0 && len(r.filled()) > 2 && columnNumbers().MatchString(r.text()):
		case len(steps) == 0 && r.text() == s.Time && c.unit == "" && !strings.ContainsAny(s.Time, "0123456789"):
			c.unit = unitOfHeading(s.Time) // the second row of the headings
		case len(steps) == 0 && s.label+s.duty+s.Role == "" && oneAmount(s.Time, "ngày").isZero() && len(r.filled()) > 1:
			t.note("the column «%s» was taken among «%s»", shorten(s.Time, 120), shorten(r.text(), 200))
		case isTotal(r), len(steps) > 0 && r.text() == s.Time && r.line == t.rows[len(t.rows)-1].line && r.merged == 0:
			if closing != nil && len(steps) > 0 && closing.line > steps[len(steps)-1].line && !begins(unnumbered(r.text()), "tong") {
				t.note("line %d, after the table, was not used: «%s»", r.line, shorten(r.text(), 200))
				continue
			}
			if closing != nil {
				subtotals = append(subtotals, *closing)
			}
			closing = &r
		case s.Role == "" && c.number(r) == "" && (s.Time == "" || !s.isSub && c.label >= 0), len(r.filled()) == 1 && r.merged == 0:
			section = r.text()
			t.note("line %d is not a step and is kept only as a comment: «%s»", r.line, shorten(section, 200))
		default:
			s.amount = oneAmount(s.Time, cmp.Or(c.unit, "ngày"))
			s.office = r.cell(c.agency)
			steps, section = append(steps, s), ""
		}
	}
	// The last total belongs to a part if steps follow it, or if it counts only those since the one before.
	if closing != nil && len(steps) > 0 && closing.line > steps[0].line {
		isPartial := closing.line < steps[len(steps)-1].line
		if list, _ := mainAmounts(closing.text(), ""); len(list) > 0 && len(subtotals) > 0 {
			i := slices.IndexFunc(steps, func(s step) bool { return s.line > subtotals[len(subtotals)-1].line })
			isPartial = isPartial || i > 0 && sum(steps[i:]) == list[0].minutes() && sum(steps[:i]) > 0
		}
		if isPartial && sum(steps) > sum(slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.line > closing.line })) || isPartial && len(subtotals) > 0 {
			subtotals, closing = append(subtotals, *closing), nil
		}
	}
	for _, r := range subtotals {
		t.noteSubtotal(r.line, r.text())
	}
	return steps, closing
}

func (t *table) noteSubtotal(line int, text string) {
	t.note("line %d is the total of a part, and is not a limit of its own: «%s»", line, shorten(text, 200))
}

// sum returns the minutes of the steps.
func sum(steps []step) (minutes int64) {
	for _, s := range steps {
		if minutes += s.amount.minutes(); hasPrefix(s.within, sameDay) {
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

// isHandOver reports whether the last row of a table hands over the result. A row that also examines or signs is a step.
func (s *step) isHandOver() bool {
	rank := rankOf(s.Role)
	works := s.approves() || isWork(s.acts()) && !delivery().MatchString(s.acts())
	return rank == desk || has(words(s.duty), "tra ket qua", "tra cho") && (rank == procedure.RankClerk || !works)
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

// dropGroups removes the rows that only head their sub-steps: those without a role and a time, and
// those whose time is that of their sub-steps and would be counted twice.
func (t *table) dropGroups(steps []step, total amount) []step {
	var kept []step
	exceeds := !total.isZero() && sum(steps) > total.minutes()
	for i, s := range steps {
		end := i + 1
		for !s.isSub && end < len(steps) && steps[end].isSub {
			end++
		}
		switch subs := steps[i+1 : end]; {
		case len(subs) > 0 && s.Role == "" && s.Time == "":
			t.note("line %d is not a step and is kept only as a comment: «%s»", s.line, shorten(s.duty, 200))
		case (len(subs) > 1 || len(subs) == 1 && subs[0].isJoined) && !s.amount.isZero() && sum(subs) == s.amount.minutes() && (s.Role == "" || exceeds || has(words(s.duty)+" "+words(s.Time), "trong do")):
			t.noteSubtotal(s.line, s.label+" "+s.Time)
		default:
			kept = append(kept, s)
			continue
		}
		steps[i+1].section = strings.TrimSpace(s.section + " " + s.label + " " + s.duty)
	}
	return kept
}

// notCounted is the limit of a step that pauses the clock.
const notCounted = "Không tính thời gian"

// setLimits names the steps and gives each its limit.
func (t *table) setLimits(steps []step) {
	shared := "" // the step whose limit an empty cell shares
	for i := range steps {
		s := &steps[i]
		s.name = stepName(cmp.Or(s.duty, s.Role), steps[:i])
		w := words(s.Time)
		isFree := begins(w, "gio hanh chinh", "trong gio hanh chinh", "khong quy dinh")
		isUncounted := has(w, "khong tinh")
		switch {
		case !s.amount.isZero():
			if strings.HasSuffix(t.columns.unit, working) {
				s.amount = s.amount.inWorkingTime()
			}
			s.within, shared = s.amount.String(), s.name
			if !usualWords().MatchString(w) || t.columns.unit == "" && bareNumber().MatchString(s.Time) {
				t.noteReading(s.line, s.Time, s.amount)
			}
			continue
		case i == len(steps)-1 && s.isHandOver():
			s.name = collect
			if !isFree && !isUncounted {
				t.note("line %d: «%s» was read as the hand-over, whose time is not counted", s.line, shorten(cmp.Or(s.Time, s.duty), 200))
			}
		case s.Time == "" && shared != "":
			s.within = "as " + shared
			t.note("line %d has no time of its own; it shares the limit of the row above", s.line)
			continue
		case isUncounted:
			s.within = notCounted
			t.note("line %d is not counted: a case waits there, and the total is paused", s.line)
		case sameDayLimit(s.Time) != "":
			if s.within = sameDayLimit(s.Time); strings.Count(w, " ") > 4 {
				t.note("line %d: «%s» was read as %s", s.line, shorten(s.Time, 200), s.within)
			}
		case s.Time == "":
			t.note("line %d gives no time; only the total binds this step", s.line)
		case !isFree:
			t.note("line %d: «%s» is not one limit; only the total binds this step", s.line, shorten(s.Time, 200))
		}
		shared = ""
	}
}
