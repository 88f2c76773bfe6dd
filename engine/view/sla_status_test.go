package view_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func TestSLAStatusGivesHeadlineAndOrdersCasesByUrgency(t *testing.T) {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	march := func(day, hour int) *time.Time { return new(time.Date(2026, 3, day, hour-7, 0, 0, 0, time.UTC)) }
	friday := *march(13, 9)
	mostUrgentFirst := []struct {
		view.Case
		urgency     view.Urgency
		en, vi, due string
	}{
		{
			view.Case{Suspended: true, Result: view.Deadline{Running: true, Due: march(11, 17), Overdue: true}, AnyOverdue: true},
			view.Overdue, "Overdue by 9 h", "Quá hạn 9 giờ", "Result due 11/03",
		},
		{
			view.Case{EarliestDue: march(5, 17), Result: view.Deadline{Running: true, Due: march(13, 8), Overdue: true}, AnyOverdue: true},
			view.Overdue, "Overdue by 1 h", "Quá hạn 1 giờ", "Result due today, 13/03",
		},
		{
			view.Case{EarliestDue: march(4, 17), Result: view.Deadline{Running: true, Due: march(16, 24)}, AnyOverdue: true},
			view.StepLate, "Step late by 7 working days", "Chậm bước 7 ngày làm việc", "Result due 16/03",
		},
		{
			view.Case{EarliestDue: march(12, 17), WaitsFor: view.WaitsForApplicant},
			view.DueToday, "Time is up", "Hết thời gian chờ", "",
		},
		{
			view.Case{EarliestDue: march(13, 11), Result: view.Deadline{Running: true, Due: march(20, 17)}},
			view.DueToday, "2 h left for the step", "Còn 2 giờ ở bước này", "Result due 20/03",
		},
		{view.Case{WaitsFor: view.WaitsForAgency}, view.NoDeadline, "Waiting", "Đang chờ", ""},
	}
	for i, c := range mostUrgentFirst {
		s := c.SLAStatus(cal, friday)
		if s.Urgency != c.urgency || s.Headline.In(i18n.EN) != c.en || s.Headline.In(i18n.VI) != c.vi || s.Due.In(i18n.EN) != c.due {
			t.Errorf("got %+v, want %d, %q, %q and %q", s, c.urgency, c.en, c.vi, c.due)
		}
		for j, other := range mostUrgentFirst {
			if got := view.CompareUrgency(&c.Case, &other.Case); got != cmp.Compare(i, j) {
				t.Errorf("%q compared with %q gives %d", c.en, other.en, got)
			}
		}
	}
}
