package timetext_test

import (
	"testing"
	"time"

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
		{at(5, 0, 0), "còn 7 giờ", "7 h left"},                             // the end of Friday
		{at(7, 17, 0), "còn 15 giờ làm việc", "15 h of working time left"}, // Monday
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
	if got := timetext.TimeSaved(cal, friday, at(8, 17, 0)); got.VI != "sớm 23 giờ" {
		t.Errorf("TimeSaved = %q, want %q", got.VI, "sớm 23 giờ")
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
