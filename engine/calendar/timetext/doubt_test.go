package timetext_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
)

func TestDoubtCatchesWrongYearsAndPassesPlausibleDates(t *testing.T) {
	today := calendar.DateOf(2026, time.March, 2)
	for _, tt := range []struct {
		kind       timetext.DateKind
		date, want string
	}{
		{timetext.Deadline, "2026-03-02", ""},
		{timetext.Deadline, "2026-11-30", ""},
		{timetext.Deadline, "2026-03-01", "01/03/2026 has already passed"},
		{timetext.Deadline, "2025-03-20", "20/03/2025 was 11 months ago"},
		{timetext.Deadline, "2027-03-05", "05/03/2027 is 12 months away"},
		{timetext.NearDate, "2026-02-20", ""},
		{timetext.NearDate, "2025-09-02", "02/09/2025 was 5 months ago"},
		{timetext.NearDate, "2027-02-27", "27/02/2027 is 11 months away"},
		{timetext.AnyDate, "1954-05-07", ""},
		{timetext.AnyDate, "2025-09-02", ""},
		{timetext.AnyDate, "2027-03-02", ""},
		{timetext.AnyDate, "2025-02-27", "27/02/2025 was 12 months ago"},
		{timetext.AnyDate, "2206-03-02", "02/03/2206 is in another century"},
	} {
		date, _ := calendar.ParseDate(tt.date)
		if got := tt.kind.Doubt(date, today, calendar.Vietnam.Zone()).In(i18n.EN); got != tt.want {
			t.Errorf("kind %d, %s: got %q, want %q", tt.kind, tt.date, got, tt.want)
		}
	}
}
