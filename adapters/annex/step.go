package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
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

	name, owner, within, backTo string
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
		s.Role, s.Time = cmp.Or(r.cell(c.role), r.cell(c.agency)), r.own(c.time)
		s.isSub = subLabel().MatchString(s.label) && c.label >= 0
		if c.duty < 0 || s.duty == "" && !plainLabel().MatchString(s.label) {
			s.duty = r.cell(c.label)
		}
		switch {
		case len(steps) == 0 && len(r.filled()) > 2 && columnNumbers().MatchString(r.text()):
		case len(steps) == 0 && r.text() == s.Time && c.unit == "" && !strings.ContainsAny(s.Time, "0123456789"):
			c.unit = unitOfHeading(s.Time) // the second row of the headings
		case len(steps) == 0 && s.label+s.duty+s.Role == "" && oneAmount(s.Time, "ngày").isZero() && len(r.filled()) > 1:
			t.note("đã lấy theo cột «%s» trong các cột «%s»", "the column «%s» was taken among «%s»", shorten(s.Time, 120), shorten(r.text(), 200))
		case isTotal(r), len(steps) > 0 && r.text() == s.Time && r.line == t.rows[len(t.rows)-1].line && r.merged == 0:
			if closing != nil && len(steps) > 0 && closing.line > steps[len(steps)-1].line && !begins(unnumbered(r.text()), "tong") {
				t.note("dòng %d, sau bảng, không được dùng: «%s»", "line %d, after the table, was not used: «%s»", r.line, shorten(r.text(), 200))
				continue
			}
			if closing != nil {
				subtotals = append(subtotals, *closing)
			}
			closing = &r
		case s.Role == "" && c.number(r) == "" && (s.Time == "" || !s.isSub && c.label >= 0), len(r.filled()) == 1 && r.merged == 0:
			section = r.text()
			t.note("dòng %d không phải một bước, chỉ giữ làm chú thích: «%s»", "line %d is not a step and is kept only as a comment: «%s»", r.line, shorten(section, 200))
		default:
			s.amount, s.office = oneAmount(s.Time, cmp.Or(c.unit, "ngày")), r.cell(c.agency)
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
	t.note("dòng %d là tổng của một phần, không thành thời hạn riêng: «%s»", "line %d is the total of a part, and is not a limit of its own: «%s»", line, shorten(text, 200))
}

// sum returns the minutes of the steps.
func sum(steps []step) (minutes int64) {
	for _, s := range steps {
		if minutes += s.amount.minutes(); s.within == sameDay {
			minutes += 8 * 60 // a day, as the checks of a procedure count it
		}
	}
	return minutes
}

const sameDay = "trong ngày"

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
			t.note("dòng %d không phải một bước, chỉ giữ làm chú thích: «%s»", "line %d is not a step and is kept only as a comment: «%s»", s.line, shorten(s.duty, 200))
		case len(subs) > 1 && !s.amount.isZero() && sum(subs) == s.amount.minutes() && (s.Role == "" || exceeds || has(words(s.duty)+" "+words(s.Time), "trong do")):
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
		s.name = fmt.Sprint("step_", i+1)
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
		case i == len(steps)-1 && (has(words(s.duty), "tra ket qua", "tra cho") || RoleOf(s.Role) == "one_stop"):
			s.name = "collect"
			if !isFree && !isUncounted {
				t.note("dòng %d: «%s» được hiểu là lúc trả kết quả, không tính thời gian", "line %d: «%s» was read as the hand-over, whose time is not counted", s.line, shorten(cmp.Or(s.Time, s.duty), 200))
			}
		case s.Time == "" && shared != "":
			s.within = "as " + shared
			t.note("dòng %d không có thời gian riêng; dùng chung thời hạn với dòng trên", "line %d has no time of its own; it shares the limit of the row above", s.line)
			continue
		case isUncounted:
			s.within = notCounted
			t.note("dòng %d không tính thời gian: hồ sơ chờ ở đó và thời hạn chung tạm dừng", "line %d is not counted: a case waits there, and the total is paused", s.line)
		case begins(w, "trong ngay") && strings.Count(w, " ") < 4:
			s.within = sameDay
		case s.Time == "":
			t.note("dòng %d không ghi thời gian; bước này chỉ chịu thời hạn chung", "line %d gives no time; only the total binds this step", s.line)
		case !isFree:
			t.note("dòng %d: «%s» không phải một thời hạn; bước này chỉ chịu thời hạn chung", "line %d: «%s» is not one limit; only the total binds this step", s.line, shorten(s.Time, 200))
		}
		shared = ""
	}
}

// role is a role that the template lacks.
type role struct{ name, title string }

// applicant matches the words for whoever files the dossier.
var applicant = pattern(`^(?:(?:to chuc|ca nhan|cong dan|doanh nghiep|nguoi nop(?: ho so)?|nguoi dan|nha dau tu|hoac|va)(?: |$))+$`)

// roleName names a role after its title. A ward binds a name for all its procedures, so a mere number
// would give one office the work of another.
func roleName(title string, taken []role) string {
	stem := cmp.Or(strings.ReplaceAll(NameOf(title), "-", "_"), "role")
	name := stem
	for n := 1; !strings.Contains(name, "_") || slices.ContainsFunc(taken, func(r role) bool { return r.name == name }); n++ {
		name = fmt.Sprint(stem, "_", n)
	}
	return name
}

// roleSeparator matches what stands between two people in one cell.
var roleSeparator = pattern(`[;,/]| và | hoặc `)

// checkOwners notes the steps that name several roles, since a step has one owner.
func (t *table) checkOwners(steps []step) {
	for _, s := range steps {
		kinds := map[string]bool{}
		for _, part := range roleSeparator().Split(s.Role, -1) {
			kinds[RoleOf(part)] = true
		}
		if delete(kinds, ""); len(kinds) > 1 || RoleOf(s.Role) != "" && has(words(s.Role), "phoi hop") {
			t.note("dòng %d: «%s» nêu nhiều người; bước này chỉ giao cho %s", "line %d: «%s» names several people; the step goes only to %s", s.line, shorten(s.Role, 200), s.owner)
		}
	}
}

// setOwners gives each step a role, and returns the roles that the file must declare. Once a
// dossier has left an office, through its clerk or into another part of the table, a new text
// for a role that is taken means a person of another office.
func (t *table) setOwners(steps []step) (own []role) {
	byText, count := map[string]string{}, map[string]int{}
	here := map[string]string{} // the roles of the office that has the dossier
	officerStep := step{}
	for i := range steps {
		s := &steps[i]
		if s.section != "" {
			clear(here)
		}
		kind, text := RoleOf(s.Role+" "+s.office), words(s.Role)
		switch {
		case kind == "one_stop" || s.Role == "" && s.name == "collect":
			s.owner = "one_stop"
			continue
		case applicant().MatchString(text):
			s.owner = "one_stop"
			t.note("dòng %d là việc của người nộp; Bộ phận Một cửa giữ hồ sơ ở bước này", "line %d is the applicant's; the one-stop desk holds the case there", s.line)
			continue
		case s.Role == "" && i > 0 && s.section == "":
			s.owner = steps[i-1].owner
			t.note("dòng %d không ghi ai thực hiện; đã lấy theo dòng trên", "line %d does not say who acts; the row above was taken", s.line)
			continue
		}
		if s.owner = cmp.Or(byText[text], here[kind]); s.owner == "" {
			count[kind]++
			if s.owner = kind; kind == "" || count[kind] > 1 {
				s.owner = roleName(s.Role, own)
				own = append(own, role{s.owner, cmp.Or(s.Role, "Chưa ghi người thực hiện")})
			}
		}
		byText[text] = s.owner
		if s.Role == "" {
			t.note("dòng %d không ghi ai thực hiện; hãy thay vai trò %s", "line %d does not say who acts; replace the role %s", s.line, s.owner)
		}
		switch kind {
		case "":
			continue
		case "clerk":
			clear(here)
			continue
		case "officer":
			if s.within != notCounted {
				officerStep = *s
			}
		case "head", "signer":
			// The template sends back by itself only among its own roles.
			if s.name != "collect" && (s.owner != kind && officerStep.owner == here["officer"] || s.owner == kind && officerStep.owner != "officer") {
				s.backTo = officerStep.name
			}
		}
		here[kind] = s.owner
	}
	return own
}
