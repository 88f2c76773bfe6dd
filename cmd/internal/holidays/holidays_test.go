package holidays

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// published returns an iCalendar file with the given events, whose lines are separated by "\n".
func published(events ...string) string {
	text := "BEGIN:VCALENDAR\nVERSION:2.0\n"
	for _, event := range events {
		text += "BEGIN:VEVENT\n" + event + "\nEND:VEVENT\n"
	}
	return strings.ReplaceAll(text+"END:VCALENDAR\n", "\n", "\r\n")
}

const day = "DTSTART;VALUE=DATE:20260304\nSUMMARY:A"

var readable = []struct{ name, text, want string }{
	{"no end", published(day), "2026-03-04 A; [2026]"},
	{"the end is not closed", published(day + "\nDTEND;VALUE=DATE:20260306"), "2026-03-04 A; 2026-03-05 A; [2026]"},
	{"the end repeats the start", published(day + "\nDTEND:20260304"), "2026-03-04 A; [2026]"},
	{"a duration", published(day + "\nDURATION:P2D"), "2026-03-04 A; 2026-03-05 A; [2026]"},
	{"into the next year", published("DTSTART:20261231\nDTEND:20270102"), "2026-12-31 Holiday; 2027-01-01 Holiday; [2026]"},
	{"one day twice", published(day, day, "DTSTART:20260304\nSUMMARY:B"), "2026-03-04 A, B; [2026]"},
	{"out of order", published("DTSTART:20280101\nSUMMARY:B", day), "2026-03-04 A; 2028-01-01 B; [2026 2028]"},
	{"an odd name", published(day + `\, "b": c | d\n` + "\u200b\n #ZONE"), `2026-03-04 A, "b": c / d #ZONE; [2026]`},
	{"a byte order mark and lower case", "\ufeff" + strings.ToLower(published(day)), "2026-03-04 a; [2026]"},
	{"a faulty description", published(day + "\nDESCRIPTION;=:x\nmore"), "2026-03-04 A; [2026]"},
	{"an alarm", published(day + "\nBEGIN:VALARM\nDURATION:PT5M\nEND:VALARM"), "2026-03-04 A; [2026]"},
	{"a time of day", published("DTSTART;TZID=Europe/London:20260304T130000\nSUMMARY:A"), "without 2026-03-04 A; []"},
	{"a monthly rule", published(day + "\nRRULE:FREQ=MONTHLY"), "without 2026-03-04 A; []"},
	{"a lunar rule", published(day + "\nRRULE:RSCALE=CHINESE;FREQ=YEARLY"), "without 2026-03-04 A; []"},
	{"two months", published(day + "\nRRULE:FREQ=YEARLY;BYMONTH=3,9"), "without 2026-03-04 A; []"},
	{"every Wednesday", published(day + "\nRRULE:FREQ=YEARLY;BYMONTH=3;BYDAY=WE"), "without 2026-03-04 A; []"},
	{"a week of the year", published(day + "\nRRULE:FREQ=YEARLY;BYDAY=2WE"), "without 2026-03-04 A; []"},
	{"yearly into January", published("DTSTART:20251231\nDURATION:P2D\nRRULE:FREQ=YEARLY;COUNT=1"), "2026-01-01 Holiday; [2026 2027]"},
	{"twice", published(day + "\nRRULE:FREQ=YEARLY;COUNT=2"), "2026-03-04 A; 2027-03-04 A; [2026 2027]"},
	{"more dates", published(day + "\nRDATE;VALUE=DATE:20270304"), "without 2026-03-04 A; []"},
	{"cancelled", published(day + "\nSTATUS:CANCELLED"), "without 2026-03-04 A; []"},
	{"an observance", published(day + "\nDESCRIPTION:Observance\\nTo hide observances\\, go to Settings"), "without 2026-03-04 A; []"},
	{"an observance by category", published(day + "\nCATEGORIES:Ngày lễ kỷ niệm"), "without 2026-03-04 A; []"},
	{"a holiday in observance of", published(day + "\nDESCRIPTION:National holiday - a day of observance"), "2026-03-04 A; [2026]"},
	{"a working Saturday", published("DTSTART:20260307\nSUMMARY:A\nDESCRIPTION:Working Day on Weekend"), "without 2026-03-07 A; []"},
	{"a working Saturday by title", published("DTSTART:20260307\nSUMMARY:Làm bù"), "without 2026-03-07 Làm bù; []"},
	{"the day off for it", published("DTSTART:20260306\nSUMMARY:Hoán đổi (làm bù 7/3)"), "2026-03-06 Hoán đổi (làm bù 7/3); [2026]"},
	{"Outlook's midnights", published("DTSTART;TZID=X:20260304T000000\nDTEND;TZID=X:20260305T000000\nSUMMARY:A"), "2026-03-04 A; [2026]"},
	{
		"Outlook's mark, in UTC",
		published("DTSTART:20260303T170000Z\nDTEND:20260304T170000Z\nSUMMARY:A\nX-MICROSOFT-CDO-ALLDAYEVENT:TRUE"),
		"2026-03-04 A; [2026]",
	},
	{"a fold within a letter", published("DTSTART:20260304\nSUMMARY:T\xe1\n \xba\xbft"), "2026-03-04 Tết; [2026]"},
	{"too early", published("DTSTART:20251225\nSUMMARY:B", day), "2026-03-04 A; without 2025-12-25 B; [2026]"},
}

func TestYearIsPartialIfFileBeginsOrEndsWithinIt(t *testing.T) {
	for dates, want := range map[string]string{
		"20260101 20261225 20270101":          "[2027]",
		"20260101 20261225 20270103":          "[2027]",
		"20260101 20261225 20270101 20270501": "[2027]",
		"20261225 20270101 20271225":          "[2026]",
		"20260902 20270101 20270501":          "[2026 2027]",
		"20260101":                            "[2026]",
		"20260101 20261225 20270101 20271227": "[]",
		"20260217 20261006 20270126 20270915": "[]",
		"20260304":                            "[]",
	} {
		var events []string
		for date := range strings.FieldsSeq(dates) {
			events = append(events, "DTSTART:"+date)
		}
		file, err := Read([]byte(published(events...)), 0, 2026)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(file.Partial()); got != want {
			t.Errorf("%s: the partial years are %s, want %s", dates, got, want)
		}
	}
}

// The file's only other holiday is in 2026, so a yearly one is listed from 2026 to 2034. Each row has the start and the
// rest of the RRULE of an iCalendar event.
func TestYearlyHolidayFollowsItsRuleAndExceptionsUntilEightYearsAfterFileEnds(t *testing.T) {
	const moved = "\nEND:VEVENT\nBEGIN:VEVENT\nUID:a\nRECURRENCE-ID;VALUE=DATE:20270430\nDTSTART:20270503"
	for _, test := range []struct{ start, rule, want string }{
		{"20000229", "", "2028-02-29 2032-02-29"},
		{"20330430", "", "2033-04-30 2034-04-30"},
		{"19800430", ";UNTIL=20270430T000000Z", "2026-04-30 2027-04-30"},
		{"19800430", ";UNTIL=20270429T170000Z", "2026-04-30 2027-04-30"}, // midnight in Viet Nam
		{"19800430", ";UNTIL=20270429T165959Z", "2026-04-30"},
		{"19800430", ";UNTIL=20270430T235959Z", "2026-04-30 2027-04-30"},
		{"20250430", ";COUNT=3", "2026-04-30 2027-04-30"},
		{"19810430", ";INTERVAL=5", "2026-04-30 2031-04-30"},
		{"20260430", ";COUNT=2;BYMONTH=4;BYMONTHDAY=30\nDTEND:20260502", "2026-04-30 2026-05-01 2027-04-30 2027-05-01"},
		{"20260525", ";COUNT=2;BYMONTH=5;BYDAY=-1MO", "2026-05-25 2027-05-31"},
		{"20261228", ";COUNT=2;BYMONTH=12;BYDAY=MO;BYSETPOS=-1", "2026-12-28 2027-12-27"},
		{"20261126", ";COUNT=2;BYMONTH=11;BYDAY=4TH", "2026-11-26 2027-11-25"},
		{"20260430", ";COUNT=4\nEXDATE;VALUE=DATE:20270430,20280430", "2026-04-30 2029-04-30"},
		{"20260430", ";COUNT=2\nUID:a" + moved, "2026-04-30 2027-05-03"},
	} {
		file, err := Read([]byte(published(day, "DTSTART:"+test.start+"\nRRULE:FREQ=YEARLY"+test.rule)), 0, 2020)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, closure := range file.Closures[1:] { // the first is that of day
			got = append(got, closure.Date.String())
		}
		if strings.Join(got, " ") != test.want || fmt.Sprint(file.Years) != "[2026]" {
			t.Errorf("%s %q: got %v for the years %v, want %s for 2026", test.start, test.rule, got, file.Years, test.want)
		}
	}
}

// The holidays of 2026 run from January to November. Those of 2027 end in January, apart from the yearly Christmas.
func TestYearlyHolidayDoesNotMakePartialYearComplete(t *testing.T) {
	text := published("DTSTART:20260102", "DTSTART:20261126", "DTSTART:20270104", "DTSTART:20001225\nRRULE:FREQ=YEARLY")
	file, err := Read([]byte(text), 0, 2026)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(file.Partial()); got != "[2027]" {
		t.Errorf("the partial years are %s, want [2027]", got)
	}
}

// The calendar begins in 2027. No holiday that does not repeat falls in it, so it has the two years 2027 and 2028.
func TestYearThatHasOnlyYearlyHolidaysIsPartialIfFileEndsBeforeIt(t *testing.T) {
	const yearly = "DTSTART:20000430\nRRULE:FREQ=YEARLY"
	for _, test := range []struct{ name, text, want string }{
		{"only a yearly holiday", published(yearly), "[]"},
		{"other holidays until 2026", published(yearly, "DTSTART:20260217", "DTSTART:20260925"), "[2027 2028]"},
		{"a rule until 2027", published(yearly + ";UNTIL=20271231"), "[2028]"},
	} {
		file, err := Read([]byte(test.text), 2027, 2026)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(file.Partial()); got != test.want {
			t.Errorf("%s: the partial years are %s, want %s", test.name, got, test.want)
		}
	}
}

// The calendar begins in 2026. Read leaves out an event that has a time of day, is cancelled, repeats monthly, or
// begins before that year.
func TestLeftOutEventConcernsEveryYearInWhichItMayFall(t *testing.T) {
	for event, want := range map[string]string{
		"DTSTART:20270305T140000":                 "[2027]",
		"DTSTART:20270305\nSTATUS:CANCELLED":      "[2027]",
		"DTSTART:20270305\nRRULE:FREQ=MONTHLY":    "[2027 2028]",
		"DTSTART:20251231\nDTEND:20260103":        "[2026]",
		"DTSTART:20270305\nCATEGORIES:Observance": "[]",
		"DTSTART:20270306\nSUMMARY:Làm bù":        "[2027]",
		"DTSTART:20251231":                        "[]",
	} {
		file, err := Read([]byte(published(day, event)), 2026, 2026)
		if err != nil {
			t.Fatal(err)
		}
		years := slices.DeleteFunc([]int{2026, 2027, 2028}, func(year int) bool { return !file.LeavesOut(year) })
		if got := fmt.Sprint(years); got != want {
			t.Errorf("%q is left out of the years %s, want %s", event, got, want)
		}
	}
}

func TestReadClosesDaysOfAllDayEventsAndListsOtherEvents(t *testing.T) {
	for _, test := range readable {
		file, err := Read([]byte(test.text), 2026, 2026)
		if err != nil {
			t.Errorf("%s: %v", test.name, err)
			continue
		}

		var got strings.Builder
		for _, closure := range file.Closures {
			fmt.Fprintf(&got, "%s %s; ", closure.Date, closure.Title.EN)
		}
		for _, event := range file.LeftOut {
			fmt.Fprintf(&got, "without %s %s; ", event.Date, event.Title)
		}
		fmt.Fprint(&got, file.Years)
		if got.String() != test.want {
			t.Errorf("%s: got %s, want %s", test.name, &got, test.want)
		}
	}
}

func TestReadRefusesBadAndHugeFiles(t *testing.T) {
	var many []string
	for range maxHolidays + 1 {
		many = append(many, day)
	}

	for _, test := range []struct{ name, text, want string }{
		{"empty", "", "not an iCalendar file"},
		{"a web page", "<html>", "not an iCalendar file"},
		{"cut off", strings.TrimSuffix(published(day), "END:VCALENDAR\r\n"), "may be incomplete"},
		{"an event without its end", published(day + "\nBEGIN:VEVENT\n" + day), "not valid"},
		{"an event without its beginning", published(day + "\nEND:VEVENT\n" + day), "near line 7"},
		{"Latin-1", published(day + "\xe9"), "line 5: the text is not in UTF-8"},
		{"a long line", published(day + "\nDTEND" + strings.Repeat(";A=b", 100_000) + ":20260305"), "near line 6"},
		{"deep nesting", published(strings.Repeat("BEGIN:X\n", 100_000)), "not valid"},
		{"no start", published("SUMMARY:A"), "“A”: DTSTART"},
		{"30 February", published("DTSTART:20260230"), "DTSTART"},
		{"an end before the start", published(day + "\nDTEND:20260303"), "DTEND"},
		{"an end years later", published(day + "\nDTEND:20620305"), "DTEND"},
		{"centuries", published(day, "DTSTART:90260304"), "from 2026 to 9026"},
		{"too many", published(many...), "more than 1000"},
		{"too large", published("X:" + strings.Repeat("x", maxBytes)), "larger than 2 MB"},
	} {
		if _, err := Read([]byte(test.text), 0, 2026); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: the error is %v, want %q", test.name, err, test.want)
		}
	}
}

// Every file gets a translated error, or becomes a calendar with exactly the closures that were read.
func FuzzRead(f *testing.F) {
	for _, test := range readable {
		f.Add(test.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		file, err := Read([]byte(text), 1000, 2026)
		if err != nil {
			if message := i18n.ErrorText(err); message.VI == message.EN {
				t.Errorf("the error %q is not translated", message.EN)
			}
			return
		}
		if len(file.Closures) == 0 || file.Years[len(file.Years)-1] > 9000 {
			return
		}

		written, err := procedures.HolidayCalendarSkeleton("town", i18n.EN, file.Closures[0].Date.Year(), "", file.Years, file.Closures)
		if err != nil {
			t.Fatalf("the calendar is refused: %v\n%s", err, written)
		}
		cal, _ := source.Calendar("town.yaml", written)
		if got := cal.Data().Closures; len(got) != len(file.Closures) {
			t.Errorf("the calendar closes %v, want %v", got, file.Closures)
		}
	})
}
