package view_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func TestTimeIsSaidAsPeopleSayIt(t *testing.T) {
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
		{at(4, 9, 0), "còn 1 phút", "1 minute left"},
		{at(4, 9, 25), "còn 25 phút", "25 minutes left"},
		{at(4, 10, 59), "còn 1 giờ rưỡi", "1½ hours left"},
		{at(5, 0, 0), "còn 7 giờ", "7 hours left"},                   // the end of Friday
		{at(7, 8, 30), "còn 7 giờ làm việc", "7 hours of work left"}, // Monday morning
		{at(7, 17, 0), "còn 1 ngày làm việc", "1 working day left"},
		{at(9, 17, 0), "còn 3 ngày làm việc", "3 working days left"},
		{at(4, 8, 0), "trễ 1 giờ", "1 hour late"},
		{at(3, 16, 30), "trễ 1 giờ rưỡi", "1½ hours late"},
		{at(2, 16, 0), "trễ 2 ngày làm việc", "2 working days late"},
		{at(2, 0, 0), "trễ 3 ngày làm việc", "3 working days late"}, // the end of Tuesday
		{at(3, 17, 0), "trễ 1 ngày làm việc", "1 working day late"},
		{at(4, 0, 0), "trễ 1 ngày làm việc", "1 working day late"},
	} {
		if got, want := view.TimeLeft(cal, c.due, friday), (i18n.Text{VI: c.vi, EN: c.en}); got != want {
			t.Errorf("due %v: %v, want %v", cal.Local(c.due), got, want)
		}
	}
	for want, now := range map[string]time.Time{"late since 17:00": at(4, 20, 0), "late since 4 Dec": at(5, 15, 0)} {
		if got := view.TimeLeft(cal, at(4, 17, 0), now); got.EN != want {
			t.Errorf("%v, want %q", got, want)
		}
	}
	if got := view.TimeSaved(cal, friday, at(8, 17, 0)); got.VI != "sớm 2 ngày làm việc" {
		t.Errorf("TimeSaved = %q, want %q", got.VI, "sớm 2 ngày làm việc")
	}
	if got := view.TimeSaved(cal, friday, at(3, 16, 0)); got.VI != "trễ 2 giờ" {
		t.Errorf("TimeSaved = %q, want %q", got.VI, "trễ 2 giờ")
	}
	if got := view.LongDue(cal, at(16, 0, 0), at(16, 0, 0).AddDate(-1, 0, 0)); got.VI != "hết thứ ba 15/12/2026" {
		t.Errorf("a due in a year's time is %q", got.VI)
	}
	if got := view.LongDue(cal, at(16, 0, 0), at(1, 0, 0)); got.VI != "hết thứ ba 15/12" {
		t.Errorf("LongDue = %q, want %q", got.VI, "hết thứ ba 15/12")
	}
}
