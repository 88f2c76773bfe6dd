//i18n:keep vocabulary

package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
)

// Words of the procedure language.
const (
	days    = "ngày"
	working = " làm việc" // follows a unit
	sameDay = "trong ngày"
)

// minutesPerDay is the length of a day as tables add it up.
const minutesPerDay = 8 * 60

// limit is what a cell in a column of times says.
type limit struct {
	// amount is its one length of time, or zero.
	amount amount
	// counted is the minutes that it adds to the sum of the steps.
	counted int64
	// isUncounted means that the total does not count it.
	isUncounted bool
	// isUnclear means that it has numbers which do not come to one limit. amount may still be the likeliest.
	isUnclear bool
}

var (
	// zeroTime matches a cell such as "0" or "0 ngày".
	zeroTime = pattern(`^0+(?:[.,]0+)?(?: \D*)?$`)
	// uncounted matches the words that keep a time out of the total.
	uncounted = pattern(`(?i)không tính`)
)

// readLimit reads a cell in a column whose heading gives the unit, which may be "". A number alone is then in days.
func readLimit(cell, unit string) limit {
	if cell == "" || zeroTime().MatchString(cell) {
		return limit{}
	}
	if found := sameDayLimit(cell); !found.isZero() {
		return limit{amount: found, counted: found.minutes()}
	}

	found := oneAmount(cell, cmp.Or(unit, days)).under(unit)
	switch {
	case uncounted().MatchString(cell):
		// Such a cell need not give a limit, and a number in it may be that of an article.
		amounts, ok := mainAmounts(cell, "")
		return limit{amount: found, isUncounted: true, isUnclear: found.isZero() && (!ok || len(amounts) > 0)}
	case found.isZero(): // words alone, such as "Giờ hành chính", set no limit
		return limit{isUnclear: strings.ContainsAny(cell, "0123456789")}
	}
	return limit{amount: found, counted: found.minutes(), isUnclear: namesAnother(cell, found)}
}

// cutOff matches the words of a time of day after which a case counts as the next day's.
var cutOff = pattern(`\bsau (1\d) ?(?:gio|h)(?: ?([0-5]\d))?\b`)

// sameDayLimit returns the limit of a text such as "Ngay trong ngày làm việc; nếu nhận sau 15 giờ thì…", or zero.
func sameDayLimit(text string) amount {
	plain := words(text)
	if !begins(plain, "trong ngay", "ngay trong ngay") {
		return amount{}
	}
	if match := cutOff().FindStringSubmatch(plain); match != nil {
		return amount{unit: sameDay + ", giờ chốt " + match[1] + ":" + cmp.Or(match[2], "00")}
	}
	return amount{unit: sameDay}
}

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

// under returns the amount as it is meant in a column whose heading gives the unit, which may be "". If the heading
// says working time, that also holds for a cell that does not repeat it.
func (a amount) under(unit string) amount {
	if strings.HasSuffix(unit, working) {
		return a.inWorkingTime()
	}
	return a
}

// isInHours reports whether the unit is hours or minutes.
func (a amount) isInHours() bool { return hasPrefix(a.unit, "giờ", "phút") }

// inOfficeHours returns hours or minutes as working ones, since tables count 8 hours to the day. Days stay as they are,
// because laws set limits in both kinds of day.
func (a amount) inOfficeHours() amount {
	if a.isInHours() {
		return a.inWorkingTime()
	}
	return a
}

// minutes returns the length as tables add it up, where a day of any kind is 8 hours.
func (a amount) minutes() int64 {
	if strings.HasPrefix(a.unit, sameDay) {
		return minutesPerDay // as the checks of a procedure count it
	}

	l, _ := calendar.ParseLimit(a.inWorkingTime().String()) // the zero amount has no length
	switch l.Unit {
	case calendar.WorkingMinute:
		return l.N
	case calendar.Month:
		return l.N * 30 * minutesPerDay
	}
	return l.N * minutesPerDay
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

// firstAmount returns the first of mainAmounts, or zero.
func firstAmount(text, unit string) amount {
	list, _ := mainAmounts(text, unit)
	if len(list) == 0 {
		return amount{}
	}
	return list[0]
}

// hoursADay matches the factor in "5 ngày x 08 giờ".
var hoursADay = pattern(`(?i)[x×*] ?0?8 ?(?:giờ|h\b)|\b0?8 ?giờ ?(?:[x×*]|/ ?ngày)`)

// allAmounts returns the amounts in a text, including equivalents, but not the hours of a day.
func allAmounts(text string) []amount {
	list, _ := amountsIn(hoursADay().ReplaceAllString(text, " "), "")
	return list
}

// namesAnother reports whether a text has an amount that is neither the equivalent of a nor a part of it.
func namesAnother(text string, a amount) bool {
	differs := func(other amount) bool { return other.minutes() != a.minutes() }
	return slices.ContainsFunc(allAmounts(text), differs) && !compound().MatchString(inDigits(text))
}

// totalsIn returns the amounts that a text may give as a total, the likeliest first. A number alone is in the unit.
func totalsIn(text, unit string) []amount {
	if one := cmp.Or(sameDayLimit(text), oneAmount(text, unit)); !one.isZero() {
		return append([]amount{one}, allAmounts(text)...)
	}
	main, _ := mainAmounts(text, unit)
	return append(main, allAmounts(text)...)
}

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
	const quarter = minutesPerDay / 4

	result := amount{fmt.Sprint(minutes), "phút"}
	switch {
	case !inHours && minutes%quarter == 0:
		fraction := []string{"", ",25", ",5", ",75"}[minutes%minutesPerDay/quarter]
		result = amount{fmt.Sprint(minutes/minutesPerDay) + fraction, "ngày"}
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
