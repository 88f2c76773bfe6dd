//i18n:keep vocabulary

package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
)

// Vietnamese time units, as procedure files spell them.
const (
	days    = "ngày"
	working = " làm việc" // a suffix, as in "ngày làm việc" (working days)
	sameDay = "trong ngày"
)

// minutesPerDay is the length of an 8-hour working day, which official tables use to convert between days and hours.
const minutesPerDay = 8 * 60

// limit is the parsed content of a table cell that gives a time limit.
type limit struct {
	// amount is the duration, or zero if the cell does not give exactly one.
	amount amount
	// counted is the number of minutes that the cell contributes to the procedure's total time.
	counted int64
	// isUncounted is true if the cell says that its time is excluded from the total.
	isUncounted bool
	// isUnclear is true if the cell has numbers that cannot be read as one limit, so the user must be asked. amount may
	// still hold the most likely duration.
	isUnclear bool
}

var (
	// zeroTime matches a cell such as "0" or "0 ngày".
	zeroTime = pattern(`^0+(?:[.,]0+)?(?: \D*)?$`)
	// uncounted matches "không tính" (not counted), which excludes a duration from the total time.
	uncounted = pattern(`(?i)không tính`)
)

// readLimit parses a table cell that gives a step's time limit, such as "2 ngày" (2 days). The unit parameter is the
// unit in the column's title, or "". A cell that holds only a number takes that unit, or days by default.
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
		// The cell says that its time is excluded from the total. Such a cell need not give a duration, and a number in
		// it may refer to an article of a law.
		amounts, ok := mainAmounts(cell, "")
		return limit{amount: found, isUncounted: true, isUnclear: found.isZero() && (!ok || len(amounts) > 0)}
	case found.isZero(): // text without numbers, such as "Giờ hành chính" (office hours), sets no limit
		return limit{isUnclear: strings.ContainsAny(cell, "0123456789")}
	}
	return limit{amount: found, counted: found.minutes(), isUnclear: hasConflictingAmount(cell, found)}
}

// cutOff matches a cut-off time such as "sau 15 gio" (after 15:00). Later applications count as received on the next
// day.
var cutOff = pattern(`\bsau (1\d) ?(?:gio|h)(?: ?([0-5]\d))?\b`)

// sameDayLimit parses a time limit that begins with "trong ngày" (on the same day), and returns zero for any other
// limit.
//
// The text may add that applications received "sau 15 giờ" (after 15:00) are due on the next day. The result then
// includes that cut-off time, as a procedure file spells it: "trong ngày, giờ chốt 15:00".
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

// amount is a duration as a procedure file spells it, such as the number "2" and the unit "ngày" (days). The unit
// "trong ngày" (on the same day) has no number.
type amount struct{ number, unit string }

func (a amount) String() string { return strings.TrimSpace(a.number + " " + a.unit) }

func (a amount) isZero() bool { return a == amount{} }

func (a amount) isWorking() bool { return strings.HasSuffix(a.unit, working) }

// inWorkingTime changes a unit of days, hours or minutes to working days, working hours or working minutes. Other units
// are unchanged.
func (a amount) inWorkingTime() amount {
	if a.unit == "ngày" || a.unit == "giờ" || a.unit == "phút" {
		a.unit += working
	}
	return a
}

// under applies the unit from a column's title to a duration in that column. If the title says "working days", for
// example, a cell that says "3 days" means 3 working days. A unit that is not working time has no effect.
func (a amount) under(unit string) amount {
	if strings.HasSuffix(unit, working) {
		return a.inWorkingTime()
	}
	return a
}

// isInHours reports whether the unit is hours or minutes.
func (a amount) isInHours() bool { return hasPrefix(a.unit, "giờ", "phút") }

// inOfficeHours changes a unit of hours or minutes to working hours or working minutes, because official tables count 8
// hours to the day. Days are unchanged, because laws use both calendar days and working days.
func (a amount) inOfficeHours() amount {
	if a.isInHours() {
		return a.inWorkingTime()
	}
	return a
}

// minutes converts the duration to minutes, so that steps can be added up and compared with a table's total. As in
// official tables, every day counts as 8 hours, so "2 ngày" (2 days) is 960 minutes. A month counts as 30 days.
func (a amount) minutes() int64 {
	if strings.HasPrefix(a.unit, sameDay) {
		return minutesPerDay // the limit "on the same day" counts as one day, as it does when a procedure is validated
	}

	l, _ := calendar.ParseLimit(a.inWorkingTime().String()) // the zero amount fails to parse, and gives 0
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
	// amountForm matches a duration. Its first group captures any preceding text that would make the match a date, a
	// time of day or the end of a range.
	amountForm = pattern(`((?:ngày|tháng|trước|sau|lúc|\d ?[-–]|\d đến|\d hoặc|\d) ?)??(` + numberForm +
		`) ?(?:\([\p{L} ]+\) ?)?(ngày|giờ|tiếng|phút|tuần|tháng|năm|h\b)( \(?(?:làm việc|lv\b|hành chính))?`)
	// dateForm matches a date, in which amountForm would find a duration: "ngày 05 tháng 11 năm 2025" is not 11 years.
	// The match includes a leading "ngày", so that "số 77 ngày 5/1/2027" (number 77 of that date) is not 77 days.
	dateForm = pattern(`(?:ngày )?\d{1,2}[/.-]\d{1,2}[/.-]\d{4}|ngày \d{1,2} tháng \d{1,2}\b|` +
		`(?:\d{1,2} tháng )?\d+ năm \d{4}`)
	// dayAndMonth matches a date that has neither "ngày" nor a year, such as "31 tháng 12". Its first group captures a
	// unit after it, as in "1 tháng 10 ngày" (1 month 10 days). Otherwise the second captures the next character.
	dayAndMonth = pattern(`\b(?:[0-2]?\d|3[01]) tháng ` +
		`(?:0?[1-9]|1[0-2]|giêng|chạp|một|hai|ba|tư|năm|sáu|bảy|tám|chín|mười)` +
		`(?:((?:[.,/]\d+)? ?(?:\([\pL ]+\) ?)?(?:ngày|giờ|tuần|tháng|lần))|([^\pL\d]|$))`)
	// dayOfNamedMonth matches a date such as "25 tháng sau" (the 25th of next month). Its groups capture the words that
	// make it a duration instead, as in "trong 3 tháng tới" (within the next 3 months) or "3 tháng sau khi" (3 months
	// after).
	dayOfNamedMonth = pattern(`(trong (?:vòng |thời hạn |thời gian )?|không quá |tối đa )?\b(?:[0-2]?\d|3[01]) tháng ` +
		`(?:sau|tới|này|đó|kế tiếp|tiếp theo|liền kề|đầu|cuối)(,? (?:khi|ngày|thời điểm|kể từ|tính từ))?`)
	bareNumber = pattern(`^(?:` + numberForm + `)$`)
	looseMark  = pattern(`(\d) ?([,/]) ?(\d)`)
	brackets   = pattern(`\([^()]*\)`)
	spelling   = strings.NewReplacer(
		"nửa ngày", "1/2 ngày", "một ngày", "1 ngày", "nửa giờ", "30 phút",
		"1⁄2", "1/2", "1⁄4", "1/4", "½", " 1/2", "¼", " 1/4", "¾", " 3/4",
	)
	// spelledOut matches a word followed by a unit, such as "hai ngày" (two days). halfDay matches "1 buổi" (one
	// morning or afternoon), and minuteMark matches minutes written like 30'.
	spelledOut  = pattern(`^(\p{L}+) (?:ngày|giờ)`)
	numberWords = []string{"một", "hai", "ba", "bốn", "năm", "sáu", "bảy", "tám", "chín", "mười"}
	halfDay     = pattern(`^(?:0?1|một) buổi`)
	minuteMark  = pattern(`^(\d+) ?['’p]$`)
	// mixedNumber matches "2 1/2" and "2 và 1/2". andAHalf matches "2 ngày rưỡi" (two and a half days).
	mixedNumber = pattern(`(?:^|[ (])\d+ +(?:và +)?(?:1/2|1/4|3/4) `)
	andAHalf    = pattern(`(\d+) (ngày|giờ) rưỡi`)
	decimals    = strings.NewReplacer(" và", "", " 1/2", ",5", " 1/4", ",25", " 3/4", ",75")
	// compound matches a duration in two units, such as "01 ngày 04 giờ" (1 day 4 hours) or "1 giờ 30 phút".
	compound = pattern(`^\d+ (?:ngày(?: làm việc)?,? (?:và )?\d+ giờ|giờ,? (?:và )?\d+ phút)(?: làm việc)?$`)
)

// inDigits converts text to lower case and rewrites its durations in digits, so that amountForm can match them. For
// example, "Hai ngày" (two days) becomes "2 ngày", and "2 ngày rưỡi" (two and a half days) becomes "2,5 ngày".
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

// oneAmount parses a text as a single duration. It returns zero if the text has no duration or is ambiguous. It accepts
// a sum, such as "1 day 4 hours", and a restatement, such as "2 days, 16 hours". If the text is only a number, the unit
// parameter supplies its unit.
func oneAmount(text, unit string) amount {
	list, ok := mainAmounts(text, unit)
	// Give up if any part could not be parsed, such as the range "3-5 ngày", because that part may be the real limit.
	// Also give up on more than two durations, because the rules below combine only two.
	if !ok || len(list) == 0 || len(list) > 2 {
		return amount{}
	}
	if len(list) == 1 {
		return list[0]
	}

	// Two durations form one limit if they are a sum, as in "01 ngày 04 giờ", or are equal in different units. The same
	// duration twice in one unit is not a conversion, and may belong to two tasks.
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

// amountsIn returns the durations in a text, such as "2 ngày" (2 days). It skips dates and times of day, and examines
// at most 20 matches. If the text is only a number, the unit parameter supplies its unit.
//
// The ok result is false if a duration had to be dropped. That happens if it is invalid, is absurdly large, or is the
// end of a range such as "3-5 ngày".
func amountsIn(text, unit string) (list []amount, ok bool) {
	text = withoutDates(inDigits(text))
	if bareNumber().MatchString(text) {
		text += " " + unit
	}

	ok = true
	for _, match := range amountForm().FindAllStringSubmatch(text, 20) {
		before := strings.TrimSpace(match[1])
		found := amount{number: match[2], unit: match[3]}
		// Tables use several words for an hour, but procedure files use "giờ".
		if found.unit == "h" || found.unit == "tiếng" {
			found.unit = "giờ"
		}

		// Skip dates and times of day. "Ngày 5 tháng 3" (5 March) is not five months, "tháng 3 năm 2027" is not three
		// years, and "trước 15 giờ" (before 15:00) is not 15 hours.
		isDate := (before == "ngày" && found.unit == "tháng") || before == "tháng"
		isTimeOfDay := found.unit == "giờ" && hasPrefix(before, "trước", "sau", "lúc")
		if isDate || isTimeOfDay {
			continue
		}
		if saysWorking := match[4] != ""; saysWorking {
			found = found.inWorkingTime()
		}

		// The pattern also matches durations that are not valid limits, such as "0 ngày" or "1,5 tháng".
		if _, err := calendar.ParseLimit(found.String()); err != nil {
			ok = false
			continue
		}
		followsNumber := before != "" && before[0] <= '9' // such as the 5 in the range "3-5 ngày"
		// Limit the digits, because ParseLimit accepts numbers that would overflow when added up as minutes.
		if followsNumber || len(found.number) > 8 {
			ok = false
			continue
		}
		list = append(list, found)
	}
	return list, ok
}

// withoutDates replaces each date in text with a semicolon. The text must be in the form that [inDigits] returns.
func withoutDates(text string) string {
	text = dayOfNamedMonth().ReplaceAllStringFunc(text, func(found string) string {
		if match := dayOfNamedMonth().FindStringSubmatch(found); match[1] != "" || match[2] != "" {
			return found
		}
		return ";"
	})

	isNumbered := hasPrefix(text, "1. ", "1) ")
	return dayAndMonth().ReplaceAllStringFunc(dateForm().ReplaceAllString(text, ";"), func(found string) string {
		match := dayAndMonth().FindStringSubmatch(found)
		// In "1. cấp mới: 3 tháng 2. cấp lại: 5 ngày", the 2 numbers the next item.
		if match[1] != "" || (isNumbered && hasPrefix(match[2], ".", ")")) {
			return found
		}
		return ";" + match[2]
	})
}

// mainAmounts returns the durations in text, but omits those in parentheses or before an equals sign. Such durations
// usually restate the main duration. For example, "2 days (16 hours)" gives only 2 days, and "2 days = 16 hours" gives
// only 16 hours. Durations in parentheses are used only if there are no others.
//
// If the text is only a number, the unit parameter supplies its unit. The second result is false if an invalid duration
// had to be dropped; see amountsIn.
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

// firstAmount returns the first duration in a text, or zero if there is none. Like mainAmounts, it ignores
// restatements, such as the hours in "2 days (16 hours)". If the text is only a number, the unit parameter supplies its
// unit.
func firstAmount(text, unit string) amount {
	list, _ := mainAmounts(text, unit)
	if len(list) == 0 {
		return amount{}
	}
	return list[0]
}

// hoursADay matches the conversion factor of 8 hours per day, as in "5 ngày x 08 giờ" (5 days × 8 hours).
var hoursADay = pattern(`(?i)[x×*] ?0?8 ?(?:giờ|h\b)|\b0?8 ?giờ ?(?:[x×*]|/ ?ngày)`)

// allAmounts returns the durations in text, including restatements in parentheses. It omits the conversion factor in a
// text such as "5 days × 8 hours".
func allAmounts(text string) []amount {
	list, _ := amountsIn(hoursADay().ReplaceAllString(text, " "), "")
	return list
}

// hasConflictingAmount reports whether text contains a duration that conflicts with the duration that was parsed from
// it. For example, "2 days (20 hours)" has a conflict, because 2 days are 16 working hours. The parts of a sum, such as
// "1 day 4 hours", do not conflict.
func hasConflictingAmount(text string, a amount) bool {
	differs := func(other amount) bool { return other.minutes() != a.minutes() }
	return slices.ContainsFunc(allAmounts(text), differs) && !compound().MatchString(inDigits(text))
}

// totalsIn returns the durations in a text that could be a procedure's total time, the most likely first. The result
// can contain duplicates. If the text is only a number, the unit parameter supplies its unit.
func totalsIn(text, unit string) []amount {
	if one := cmp.Or(sameDayLimit(text), oneAmount(text, unit)); !one.isZero() {
		return append([]amount{one}, allAmounts(text)...)
	}
	main, _ := mainAmounts(text, unit)
	return append(main, allAmounts(text)...)
}

// unitOfHeading returns the time unit that a column's title mentions: "giờ" (hours) or "ngày" (days), possibly as
// working time. It returns "" if the title mentions neither.
func unitOfHeading(heading string) string {
	w := words(heading)
	// Test for hours first. A title that mentions both days and hours is only giving the length of a working day.
	switch {
	case has(w, "gio") && (has(w, "ngay") || has(w, "lam viec")): // as in "tính mỗi ngày 08 giờ" (8 hours per day)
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

// amountOfMinutes expresses minutes in the largest unit that represents them exactly: days (in quarters), whole hours,
// or minutes. A day has 8 hours, so 720 minutes are 1.5 days, and 540 minutes are 9 hours.
//
// If inHours is true, days are not used, to match a table that counts in hours. If isWorking is true, the unit is
// working time, such as working days.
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

	// Hours and minutes that were converted from 8-hour days are working time, even if the days were calendar days.
	standsForDays := !inHours && result.unit != "ngày"
	if isWorking || standsForDays {
		return result.inWorkingTime()
	}
	return result
}
