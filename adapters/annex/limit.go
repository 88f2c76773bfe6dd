//i18n:keep vocabulary

package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

const working = " làm việc"

// amount is a length of time in the words of the procedure language. "trong ngày" is a unit without a number.
type amount struct{ number, unit string }

func (a amount) String() string { return strings.TrimSpace(a.number + " " + a.unit) }

func (a amount) isZero() bool { return a == amount{} }

func (a amount) isWorking() bool { return strings.HasSuffix(a.unit, working) }

// inWorkingTime returns days, hours or minutes as working ones, and anything else as it is.
func (a amount) inWorkingTime() amount {
	if a.unit == "ngày" || a.unit == "giờ" || a.unit == "phút" {
		a.unit += working
	}
	return a
}

// minutes returns the length as tables add it up, where a day of any kind is 8 hours.
func (a amount) minutes() int64 {
	l, _ := calendar.ParseLimit(a.inWorkingTime().String()) // the zero amount has no length
	switch l.Unit {
	case calendar.WorkingMinute:
		return l.N
	case calendar.Month:
		return l.N * 30 * 8 * 60
	}
	return l.N * 8 * 60
}

const numberForm = `\d+(?:[.,]\d+|/\d+)?|[½¼¾]`

var (
	// amountForm matches an amount, and the words before it that make it a date, a time of day or
	// one end of a range.
	amountForm = pattern(`((?:ngày|tháng|trước|sau|lúc|\d ?[-–]|\d đến|\d hoặc|\d) ?)??(` + numberForm +
		`) ?(?:\([\p{L} ]+\) ?)?(ngày|giờ|tiếng|phút|tuần|tháng|năm|h\b)( \(?(?:làm việc|lv\b|hành chính))?`)
	bareNumber = pattern(`^(?:` + numberForm + `)$`)
	looseMark  = pattern(`(\d) ?([,/]) ?(\d)`)
	brackets   = pattern(`\([^()]*\)`)
	spelling   = strings.NewReplacer(
		"nửa ngày", "1/2 ngày", "một ngày", "1 ngày", "nửa giờ", "30 phút",
		"1⁄2", "1/2", "1⁄4", "1/4", "½", " 1/2", "¼", " 1/4", "¾", " 3/4",
	)
	// spelledOut matches a cell that is one small number in words, halfDay one that is a morning or
	// an afternoon, and minuteMark one like 30'.
	spelledOut  = pattern(`^(\p{L}+) (?:ngày|giờ)`)
	numberWords = []string{"một", "hai", "ba", "bốn", "năm", "sáu", "bảy", "tám", "chín", "mười"}
	halfDay     = pattern(`^(?:0?1|một) buổi`)
	minuteMark  = pattern(`^(\d+) ?['’p]$`)
	// mixedNumber matches "2 1/2" and "2 và 1/2", and andAHalf "2 ngày rưỡi".
	mixedNumber = pattern(`(?:^|[ (])\d+ +(?:và +)?(?:1/2|1/4|3/4) `)
	andAHalf    = pattern(`(\d+) (ngày|giờ) rưỡi`)
	decimals    = strings.NewReplacer(" và", "", " 1/2", ",5", " 1/4", ",25", " 3/4", ",75")
	// compound matches "01 ngày 04 giờ" and "1 giờ 30 phút".
	compound = pattern(`^\d+ (?:ngày(?: làm việc)?,? (?:và )?\d+ giờ|giờ,? (?:và )?\d+ phút)(?: làm việc)?$`)
)

// inDigits returns a text in lower case, with its amounts written as the procedure language has them.
func inDigits(text string) string {
	text = looseMark().ReplaceAllString(strings.ToLower(strings.TrimRight(text, ".;* ")), "$1$2$3")
	if bareNumber().MatchString(text) {
		return text
	}
	text = strings.Join(strings.Fields(spelling.Replace(text)), " ")
	if m := spelledOut().FindStringSubmatch(text); m != nil && slices.Contains(numberWords, m[1]) {
		text = fmt.Sprint(slices.Index(numberWords, m[1])+1) + text[len(m[1]):]
	}
	text = minuteMark().ReplaceAllString(halfDay().ReplaceAllString(text, "1/2 ngày"), "$1 phút")
	return mixedNumber().ReplaceAllStringFunc(andAHalf().ReplaceAllString(text, "$1,5 $2"), decimals.Replace)
}

// oneAmount returns the amount that the time of a step comes to, or zero if it cannot be read as exactly one. A number
// alone is in the given unit.
func oneAmount(text, unit string) amount {
	list, ok := mainAmounts(text, unit)
	// A part that could not be read, such as the range "3-5 ngày", may be the real limit. More than two amounts are
	// left to a person too, because the rules below combine only two.
	if !ok || len(list) == 0 || len(list) > 2 {
		return amount{}
	}
	// A same-day limit, or a time that "is not counted" ("không tính"), is no amount even if it has a number.
	if sameDayLimit(text) != "" || begins(words(text), "khong tinh") {
		return amount{}
	}
	if len(list) == 1 {
		return list[0]
	}

	// Two amounts are one limit if they add up, as in "01 ngày 04 giờ", or if they are one length in two units. The
	// same amount twice in one unit is no conversion, and may be the times of two tasks.
	first, second := list[0], list[1]
	if compound().MatchString(inDigits(text)) {
		inHours := hasPrefix(first.unit, "giờ")
		isWorking := first.isWorking() || second.isWorking()
		return amountOfMinutes(first.minutes()+second.minutes(), inHours, isWorking)
	}
	if first.unit != second.unit && first.minutes() == second.minutes() {
		return first
	}
	return amount{}
}

// amountsIn returns the amounts among the first 20 candidates in a text, without those that it recognises as dates or
// times of day. It reports false if it leaves out one that is no valid limit, that follows another number, or whose
// number is absurdly long. A text that is only a number is in the given unit, if there is one.
func amountsIn(text, unit string) (list []amount, ok bool) {
	text = inDigits(text)
	if bareNumber().MatchString(text) {
		text += " " + unit
	}

	ok = true
	for _, match := range amountForm().FindAllStringSubmatch(text, 20) {
		before := strings.TrimSpace(match[1])
		found := amount{number: match[2], unit: match[3]}
		// Tables have other words for an hour, which the procedure language writes as "giờ".
		if found.unit == "h" || found.unit == "tiếng" {
			found.unit = "giờ"
		}

		// "Ngày 5 tháng 3" is not five months, "tháng 3 năm 2027" not three years, and "trước 15 giờ" not 15 hours.
		isDate := (before == "ngày" && found.unit == "tháng") || before == "tháng"
		isTimeOfDay := found.unit == "giờ" && hasPrefix(before, "trước", "sau", "lúc")
		if isDate || isTimeOfDay {
			continue
		}
		if saysWorking := match[4] != ""; saysWorking {
			found = found.inWorkingTime()
		}

		// The pattern also matches what a procedure cannot have as a limit, such as "0 ngày" or "1,5 tháng".
		if _, err := calendar.ParseLimit(found.String()); err != nil {
			ok = false
			continue
		}
		followsNumber := before != "" && before[0] <= '9' // as the 5 in the range "3-5 ngày" does
		// ParseLimit accepts numbers so large that they would overflow when they are added up as minutes.
		if followsNumber || len(found.number) > 8 {
			ok = false
			continue
		}
		list = append(list, found)
	}
	return list, ok
}

// mainAmounts is like amountsIn, but leaves out equivalents: what stands in brackets after an
// amount, or before an equals sign.
func mainAmounts(text, unit string) ([]amount, bool) {
	text = text[strings.LastIndexByte(text, '=')+1:]

	dropIfNumeric := func(bracketed string) string {
		if strings.ContainsAny(bracketed, "0123456789") {
			return ""
		}
		return bracketed
	}
	outsideBrackets := strings.TrimSpace(brackets().ReplaceAllStringFunc(text, dropIfNumeric))
	if list, ok := amountsIn(outsideBrackets, unit); len(list) > 0 {
		return list, ok
	}
	return amountsIn(text, unit)
}

// usualWords matches what may stand around an amount without changing it.
var usualWords = pattern(`^(?:(?:trong|thoi han|thoi gian|khong qua|toi da|vong) )*[\d ]*(?:ngay|gio|phut|tuan|thang|nam)?(?: lam viec)?$`)

// unitOfHeading returns the unit of the numbers in a column, such as "ngày làm việc", or "".
func unitOfHeading(heading string) string {
	w := words(heading)
	// Hours are tested first, because a heading that names both days and hours gives the hours of a working day.
	switch {
	case has(w, "gio") && (has(w, "ngay") || has(w, "lam viec")): // "tính mỗi ngày 08 giờ"
		return "giờ" + working
	case has(w, "gio"):
		return "giờ"
	case has(w, "ngay lam viec"):
		return "ngày" + working
	case has(w, "ngay"):
		return "ngày"
	}
	return ""
}

// amountOfMinutes returns a sum in the largest unit that fits: days and their quarters, whole hours, or minutes. With
// inHours it does not use days, so that a sum of hours reads as the table's own numbers do.
func amountOfMinutes(minutes int64, inHours, isWorking bool) amount {
	const (
		day     = 8 * 60
		quarter = day / 4
	)

	result := amount{fmt.Sprint(minutes), "phút"}
	switch {
	case !inHours && minutes%quarter == 0:
		fraction := []string{"", ",25", ",5", ",75"}[minutes%day/quarter]
		result = amount{fmt.Sprint(minutes/day) + fraction, "ngày"}
	case minutes%60 == 0:
		result = amount{fmt.Sprint(minutes / 60), "giờ"}
	}

	// Hours and minutes that stand for days of 8 hours are working time, even if the days were not.
	standsForDays := !inHours && result.unit != "ngày"
	if isWorking || standsForDays {
		return result.inWorkingTime()
	}
	return result
}

// note records a problem of a table.
func (t *table) note(msg i18n.Msg, args ...any) {
	const most = 100
	if len(t.problems) < most {
		t.problems = append(t.problems, i18n.T(msg, args...))
	} else if len(t.problems) == most {
		t.problems = append(t.problems, i18n.T("and more"))
	}
}

// readTotal returns the total that the table or the text above it states, or zero. closing is the row of the total, or
// nil if the table has none.
func (t *table) readTotal(closing *row) amount {
	above := t.readTotalAbove()

	var total amount
	if closing != nil {
		cell := closing.own(t.columns.time)
		// A same-day limit is no length of time, so the comparisons and conversions below do not apply to it.
		if limit := sameDayLimit(cell); limit != "" {
			t.note("line %d: «%s» was read as %s", closing.line, shorten(cell, 200), limit)
			return amount{unit: limit}
		}
		// If the heading names no unit, a bare number is taken to repeat the total above, and so gets its unit.
		total = t.readTotalRow(closing, cmp.Or(t.columns.unit, above.unit))
	}

	switch {
	case total.isZero():
		total = above
	case above.isZero(): // only the row states a total, so there is nothing to compare
	case above.minutes() != total.minutes():
		// Nothing shows which of the two is right. The table's own row is preferred, and the note asks for a check.
		t.note("the text above the table says %s and its last row %s; the row was taken", above, total)
	case above == total.inWorkingTime(): // the two agree, and the text above may add that it is working time
		total = above
	}

	// Tables count a day as 8 hours, so a total in hours becomes office hours, with a note unless the table itself
	// implies that. Plain days are a limit that laws do set, so they stay as published and a doubt is only noted.
	switch {
	case total.unit == "giờ" && (strings.HasSuffix(t.columns.unit, working) || t.countsEightHours(closing)):
		total = total.inWorkingTime()
	case total.unit == "giờ":
		t.note("the total of %s is counted in office hours; to count around the clock, write «%s hours»", total, total.number)
		total = total.inWorkingTime()
	case total.unit == "ngày" && t.columns.unit == "ngày"+working:
		t.note("the heading says working days but the total says %s; the total counts days off too", total)
	}
	return total
}

// readTotalAbove returns the first total in the title or the lines under it, or else the one in the heading of the time
// column, or zero. It notes the other lines there that seem to state a limit.
func (t *table) readTotalAbove() amount {
	var total amount
	for _, r := range t.about {
		text := r.text()
		stated := statedTotal().FindStringIndex(text)
		if stated != nil && total.isZero() {
			total = t.firstAmount(r.line, text[stated[0]:], "")
			if !total.isZero() {
				continue
			}
		}

		amounts, _ := amountsIn(text, "")
		isTitle := r.line == t.line
		// A line that states a total is noted if it was not taken. Any other amount is noted only outside the title,
		// because in the title it may be part of the procedure's name.
		if stated != nil || (len(amounts) > 0 && !isTitle) {
			t.note("line %d, above the table, mentions a time limit that was not used: «%s»", r.line, shorten(text, 200))
		}
	}
	if !total.isZero() {
		return total
	}

	// An amount in the heading may merely define the column's unit, as in "tính mỗi ngày 08 giờ" or "8 giờ/ngày". The
	// signs of that are "mỗi" (each), "tính" (counted), "bằng" (equals), an equals sign and a slash.
	heading := t.columns.headings.cell(t.columns.time)
	if has(words(heading), "moi", "tinh", "bang") || strings.ContainsAny(heading, "=/") {
		return amount{}
	}
	// With several amounts, or one that cannot be read, the heading does not show which is the total.
	if amounts, ok := amountsIn(heading, ""); ok && len(amounts) == 1 {
		return amounts[0]
	}
	return amount{}
}

// readTotalRow returns the amount in the row of the total, or zero. A number alone is in the given unit.
func (t *table) readTotalRow(closing *row, unit string) amount {
	// If the time column has no amount, as when the row's cells are merged, look in a last cell that is a number, or
	// else in the whole row. "ngày" only lets a bare number count as an amount in this test.
	text := closing.own(t.columns.time)
	if amounts, _ := mainAmounts(text, "ngày"); len(amounts) == 0 {
		text = closing.text()
		cells := closing.filled()
		if last := cells[len(cells)-1]; bareNumber().MatchString(last) {
			text = last
		}
	}

	total := t.firstAmount(closing.line, text, unit)
	if total.isZero() {
		t.note("line %d: cannot read the total «%s»", closing.line, shorten(text, 120))
		return amount{}
	}

	// firstAmount may have seen just one cell. The rest of the row may confine the total to some cases, or leave some
	// time out of it.
	if label := strings.Replace(closing.text(), text, "", 1); hasProviso(label) {
		t.noteReading(closing.line, closing.text(), total)
	}
	return total
}

// countsEightHours reports whether a total in hours was worked out from days, as in "5 ngày x 08 giờ".
func (t *table) countsEightHours(closing *row) bool {
	says := func(r row) bool { return has(words(r.text()), "x 08 gio", "x 8 gio", "08 gio ngay", "8 gio ngay") }
	return slices.ContainsFunc(t.about, says) || (closing != nil && says(*closing))
}

// statedTotal matches where a title, or a line above a table, begins to state the total.
var statedTotal = pattern(`(?i)thời (?:hạn|gian)(?: (?:giải quyết|thực hiện|xử lý)[^:\d]{0,60})?(?::| \d| là)|tổng (?:số )?(?:thời|ngày)|[(:–-] ?\d+(?:,\d+)? (?:ngày|giờ)`)

// firstAmount returns the first amount of a text that states a total, or zero.
func (t *table) firstAmount(line int, text, unit string) amount {
	list, ok := mainAmounts(text, unit)
	if len(list) == 0 {
		return amount{}
	}
	switch {
	case len(list) > 1 || !ok || namesAnother(text, list[0]):
		t.note("line %d: «%s» names several limits; only %s was taken", line, shorten(text, 200), list[0])
	case saysMore(text):
		t.noteReading(line, text, list[0])
	}
	return list[0]
}

func (t *table) noteReading(line int, text string, a amount) {
	t.note("line %d: «%s» was read as %s", line, shorten(text, 200), a)
}

var (
	// hoursADay matches the factor in "5 ngày x 08 giờ", and countedFrom says when a limit starts.
	hoursADay   = pattern(`[x×*] ?0?8 ?(?:giờ|h\b)|\b0?8 ?giờ ?(?:[x×*]|/ ?ngày)`)
	countedFrom = pattern(`(?:kể|tính) từ[^,;()]*`)
)

// namesAnother reports whether a text has an amount that is not the equivalent of a.
func namesAnother(text string, a amount) bool {
	list, _ := amountsIn(hoursADay().ReplaceAllString(strings.ToLower(text), " "), "")
	return slices.ContainsFunc(list, func(o amount) bool { return o.minutes() != a.minutes() })
}

// saysMore reports whether a text that states a total has a proviso, or other words after its amount
// than those that say when it starts.
func saysMore(text string) bool {
	if hasProviso(text) {
		return true
	}

	rest := hoursADay().ReplaceAllString(inDigits(text), " ")
	rest = countedFrom().ReplaceAllString(rest, "")
	aroundAmounts := amountForm().Split(rest, -1)
	if len(aroundAmounts) <= 1 {
		return false
	}

	afterAmount := titleCode().ReplaceAllString(strings.Join(aroundAmounts[1:], " "), "")
	return !usualWords().MatchString(words(afterAmount))
}

// hasProviso reports whether a text leaves some time out of a limit, or confines it to some cases.
func hasProviso(text string) bool {
	plain := words(text)
	leavesTimeOut := has(plain, "khong ke", "khong tinh", "khong bao gom", "chua ke", "chua tinh", "chua bao gom")
	return leavesTimeOut || has(plain, "truong hop", "doi voi", "neu")
}
