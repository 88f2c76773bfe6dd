package timetext_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

func TestTimeIsFormattedInEverydayWords(t *testing.T) {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	at := func(day, hour, minute int) time.Time { return time.Date(2026, 12, day, hour-7, minute, 0, 0, time.UTC) }
	friday := at(4, 9, 0)
	for _, c := range []struct {
		due    time.Time
		vi, en string
	}{
		{friday.Add(time.Second), "còn dưới 1 phút", "under 1 min left"},
		{at(4, 9, 25), "còn 25 phút", "25 min left"},
		{at(4, 10, 59), "còn 1 giờ 59 phút", "1 h 59 min left"},
		{at(5, 0, 0), "còn 7 giờ", "7 h left"},                      // the end of Friday
		{at(7, 17, 0), "còn 1 ngày làm việc", "1 working day left"}, // Monday
		{at(3, 16, 30), "hết thời gian chờ", "time is up"},
	} {
		if got, want := timetext.TimeLeft(cal, c.due, friday), (i18n.Text{VI: c.vi, EN: c.en}); got != want {
			t.Errorf("due %v: %v, want %v", cal.Local(c.due), got, want)
		}
	}
	for want, result := range map[string]time.Time{
		"late since 17:00":   at(4, 20, 0),
		"late since 4 Dec":   at(5, 15, 0),
		"late by 1 h 30 min": at(7, 9, 30),
		"late by 17 h":       at(9, 9, 0),
	} {
		if got := timetext.TimeSaved(cal, result, at(4, 17, 0)); got.EN != want {
			t.Errorf("%v, want %q", got, want)
		}
	}
	if got := timetext.TimeSaved(cal, at(7, 8, 0).Add(time.Second), at(4, 17, 0)); got.EN != "late since 4 Dec" {
		t.Errorf("a result as the office opens on Monday is %q, want late since Friday", got.EN)
	}
	if got := timetext.TimeSaved(cal, friday, at(8, 17, 0)); got.VI != "sớm 2 ngày làm việc" {
		t.Errorf("TimeSaved = %q, want %q", got.VI, "sớm 2 ngày làm việc")
	}
	if got := timetext.TimeSaved(cal, friday, at(3, 16, 0)); got.VI != "trễ hạn 2 giờ" {
		t.Errorf("TimeSaved = %q, want %q", got.VI, "trễ hạn 2 giờ")
	}
	if got := timetext.LongDue(cal, at(16, 0, 0), at(16, 0, 0).AddDate(-1, 0, 0)); got.VI != "hết thứ ba 15/12/2026" {
		t.Errorf("a due in a year's time is %q", got.VI)
	}
	if got := timetext.LongDue(cal, at(16, 0, 0), at(1, 0, 0)); got.VI != "hết thứ ba 15/12" {
		t.Errorf("LongDue = %q, want %q", got.VI, "hết thứ ba 15/12")
	}
}

func TestDistanceCountsDaysOnTheCalendar(t *testing.T) {
	// The office works 08:00-12:00 and 13:00-17:00. 2 March 2026 is a Monday.
	weekdays, err := procedures.Calendar("weekdays")
	if err != nil {
		t.Fatal(err)
	}
	march := func(day, hour int) time.Time { return time.Date(2026, 3, day, hour-7, 0, 0, 0, time.UTC) }
	saturday, _ := calendar.ParseWeekdays("sat")
	morning, _ := calendar.ParseSession("08:00-12:00")
	saturdayMorning := calendar.Sessions{Days: saturday, Hours: []calendar.Session{morning}}

	changes := map[string]func(*calendar.Data){
		"weekdays":         func(*calendar.Data) {},
		"worked Saturday":  func(d *calendar.Data) { d.Sessions = append(d.Sessions, saturdayMorning) },
		"Saturday counter": func(d *calendar.Data) { d.Counter = append(d.Sessions, saturdayMorning) },
		"holiday on 4 March": func(d *calendar.Data) {
			d.Closures = []calendar.Closure{{Date: calendar.DateOf(2026, 3, 4), Title: i18n.Verbatim("Holiday")}}
		},
	}
	for _, c := range []struct {
		calendar string
		from, to time.Time
		want     string
	}{
		{"weekdays", march(2, 10), march(3, 17), "1 working day"},
		{"weekdays", march(4, 17), march(6, 9), "2 working days"},
		{"weekdays", march(6, 17), march(9, 9), "1 h"},
		{"weekdays", march(2, 8), march(2, 17), "8 h"},
		{"weekdays", march(2, 10), march(3, 24), "1 working day"},
		{"weekdays", march(4, 24), march(6, 9), "2 working days"},
		{"worked Saturday", march(6, 17), march(9, 9), "5 h"},
		{"worked Saturday", march(6, 10), march(9, 17), "2 working days"},
		{"Saturday counter", march(6, 10), march(9, 17), "1 working day"},
		{"holiday on 4 March", march(2, 10), march(6, 17), "3 working days"},
		{"holiday on 4 March", march(3, 17), march(5, 10), "2 h"},
	} {
		data := weekdays.Data()
		changes[c.calendar](&data)
		cal, err := calendar.New(data)
		if err != nil {
			t.Fatal(err)
		}
		if got := timetext.Distance(cal, c.from, c.to).EN; got != c.want {
			t.Errorf("%s, from %v to %v: %q, want %q", c.calendar, cal.Local(c.from), cal.Local(c.to), got, c.want)
		}
	}
}
