//i18n:keep vocabulary

package annex

import (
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
	spelling   = strings.NewReplacer("nửa ngày", "1/2 ngày", "một ngày", "1 ngày", "nửa giờ", "30 phút", "1⁄2", "1/2", "1⁄4", "1/4", "½", " 1/2", "¼", " 1/4", "¾", " 3/4")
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

// oneAmount returns the amount that the time of a step comes to, or zero if it is none or several.
func oneAmount(text, unit string) amount {
	list, ok := mainAmounts(text, unit)
	switch {
	case !ok || len(list) == 0 || len(list) > 2 || sameDayLimit(text) != "" || begins(words(text), "khong tinh"):
	case len(list) == 1, list[0].unit != list[1].unit && list[0].minutes() == list[1].minutes() && !compound().MatchString(inDigits(text)):
		return list[0]
	case compound().MatchString(inDigits(text)):
		return amountOfMinutes(list[0].minutes()+list[1].minutes(), hasPrefix(list[0].unit, "giờ"), list[0].isWorking() || list[1].isWorking())
	}
	return amount{}
}

// amountsIn returns the amounts in a text. It reports false if there are also some that cannot be
// read. A number alone is in the given unit, if there is one.
func amountsIn(text, unit string) (list []amount, ok bool) {
	if text = inDigits(text); bareNumber().MatchString(text) {
		text += " " + unit
	}
	ok = true
	for _, m := range amountForm().FindAllStringSubmatch(text, 20) {
		before, a := strings.TrimSpace(m[1]), amount{m[2], m[3]}
		if a.unit == "h" || a.unit == "tiếng" {
			a.unit = "giờ"
		}
		if before == "ngày" && a.unit == "tháng" || before == "tháng" || a.unit == "giờ" && hasPrefix(before, "trước", "sau", "lúc") {
			continue
		}
		if m[4] != "" {
			a = a.inWorkingTime()
		}
		if _, err := calendar.ParseLimit(a.String()); err != nil || before != "" && before[0] <= '9' || len(a.number) > 8 {
			ok = false
		} else {
			list = append(list, a)
		}
	}
	return list, ok
}

// mainAmounts is like amountsIn, but leaves out equivalents: what stands in brackets after an
// amount, or before an equals sign.
func mainAmounts(text, unit string) ([]amount, bool) {
	text = text[strings.LastIndexByte(text, '=')+1:]
	if list, ok := amountsIn(strings.TrimSpace(brackets().ReplaceAllStringFunc(text, func(s string) string {
		if strings.ContainsAny(s, "0123456789") {
			return ""
		}
		return s
	})), unit); len(list) > 0 {
		return list, ok
	}
	return amountsIn(text, unit)
}

// usualWords matches what may stand around an amount without changing it.
var usualWords = pattern(`^(?:(?:trong|thoi han|thoi gian|khong qua|toi da|vong) )*[\d ]*(?:ngay|gio|phut|tuan|thang|nam)?(?: lam viec)?$`)

// unitOfHeading returns the unit of the numbers in a column, such as "ngày làm việc", or "".
func unitOfHeading(heading string) string {
	w := words(heading)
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

// amountOfMinutes returns a sum in days and their quarters if it can, else in hours or minutes.
func amountOfMinutes(minutes int64, inHours, isWorking bool) amount {
	a := amount{fmt.Sprint(minutes), "phút"}
	switch {
	case !inHours && minutes%120 == 0:
		a = amount{fmt.Sprint(minutes/480) + []string{"", ",25", ",5", ",75"}[minutes%480/120], "ngày"}
	case minutes%60 == 0:
		a = amount{fmt.Sprint(minutes / 60), "giờ"}
	}
	if isWorking || !inHours && a.unit != "ngày" {
		return a.inWorkingTime()
	}
	return a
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

// readTotal returns the total that the table or its title states, or zero. closing is the row
// of the total, if it has one.
func (t *table) readTotal(closing *row) amount {
	var above amount
	for _, r := range t.about {
		at := statedTotal().FindStringIndex(r.text())
		if at != nil && above.isZero() {
			if above = t.firstAmount(r.line, r.text()[at[0]:], ""); !above.isZero() {
				continue
			}
		}
		if list, _ := amountsIn(r.text(), ""); at != nil || len(list) > 0 && r.line != t.line {
			t.note("line %d, above the table, mentions a time limit that was not used: «%s»", r.line, shorten(r.text(), 200))
		}
	}
	if heading := t.columns.headings.cell(t.columns.time); above.isZero() && !has(words(heading), "moi", "tinh", "bang") && !strings.Contains(heading, "=") {
		if list, ok := amountsIn(heading, ""); ok && len(list) == 1 && !strings.Contains(heading, "/") {
			above = list[0]
		}
	}
	var total amount
	if closing != nil {
		text := closing.own(t.columns.time)
		if limit := sameDayLimit(text); limit != "" {
			t.note("line %d: «%s» was read as %s", closing.line, shorten(text, 200), limit)
			return amount{unit: limit}
		}
		if list, _ := mainAmounts(text, "ngày"); len(list) == 0 {
			texts := closing.filled()
			if text = closing.text(); bareNumber().MatchString(texts[len(texts)-1]) {
				text = texts[len(texts)-1]
			}
		}
		unit := t.columns.unit
		if unit == "" {
			unit = above.unit
		}
		if total = t.firstAmount(closing.line, text, unit); total.isZero() {
			t.note("line %d: cannot read the total «%s»", closing.line, shorten(text, 120))
		} else if label := strings.Replace(closing.text(), text, "", 1); hasProviso(label) {
			t.noteReading(closing.line, closing.text(), total)
		}
	}
	switch {
	case total.isZero():
		total = above
	case above.isZero():
	case above.minutes() != total.minutes():
		t.note("the text above the table says %s and its last row %s; the row was taken", above, total)
	case above == total.inWorkingTime():
		total = above
	}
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

// countsEightHours reports whether a total in hours was worked out from days, as in "5 ngày x 08 giờ".
func (t *table) countsEightHours(closing *row) bool {
	says := func(r row) bool { return has(words(r.text()), "x 08 gio", "x 8 gio", "08 gio ngay", "8 gio ngay") }
	return slices.ContainsFunc(t.about, says) || closing != nil && says(*closing)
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
	parts := amountForm().Split(countedFrom().ReplaceAllString(hoursADay().ReplaceAllString(inDigits(text), " "), ""), -1)
	return hasProviso(text) || len(parts) > 1 && !usualWords().MatchString(words(titleCode().ReplaceAllString(strings.Join(parts[1:], " "), "")))
}

// hasProviso reports whether a text leaves some time out of a limit, or confines it to some cases.
func hasProviso(text string) bool {
	return has(words(text), "khong ke", "khong tinh", "khong bao gom", "chua ke", "chua tinh", "chua bao gom", "truong hop", "doi voi", "neu")
}
