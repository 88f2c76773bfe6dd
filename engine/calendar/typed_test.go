package calendar_test

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

func TestTypedInstants(t *testing.T) {
	for typed, want := range map[string]string{
		"2026-03-09T08:05": "2026-03-09 08:05", "9.3.26 8:05": "2026-03-09 08:05", "8h05 09/03/2026": "2026-03-09 08:05",
		"2026/3/9, 14h": "2026-03-09 14:00", "31-12-99 23:59:00": "1999-12-31 23:59", "2026-03-09T01:05:00Z": "2026-03-09 08:05",
		"3/13/26 8:05": "", "29/2/26 8:05": "", "9/3/202 8:05": "", "9/3/26 25:00": "", "9/3/26": "", "": "",
	} {
		got := ""
		if at, ok := calendar.ParseTypedInstant(typed, calendar.Vietnam.Zone()); ok {
			got = calendar.Vietnam.Local(at).Format("2006-01-02 15:04")
		}
		if got != want {
			t.Errorf("%q is read as %q, want %q", typed, got, want)
		}
	}
}
