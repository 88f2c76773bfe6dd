package render_test

import (
	"regexp"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// listed returns a dossier that appears on the lists of the given days of December.
func listed(cal *calendar.Calendar, due time.Time, days ...int) *view.Timeline {
	t := &view.Timeline{Lanes: lanes("Tổ Thẩm định", "Phòng Kinh tế"), Label: "261207-0027"}
	for i, d := range days {
		date := calendar.DateOf(2026, time.December, d)
		t.Segments = append(t.Segments, view.TimelineSegment{Lane: i / 3 % 2, From: cal.Midnight(date), To: cal.Midnight(date + 1), Kind: view.SegmentKind(i / 2 % 2), Due: due})
	}
	return t
}

func TestRow(t *testing.T) {
	cal := national(t)
	now := at(17, 8, 0)
	axis := render.ListAxis(cal, nil, now)
	golden(t, "lists-head", axis.Header(i18n.VI))
	golden(t, "lists-late", axis.Row(listed(cal, at(16, 0, 0), 8, 9, 10, 11, 14, 15, 16, 17), 34))
	golden(t, "lists-today", axis.Row(listed(cal, at(17, 17, 0), 16, 17), 34))
	golden(t, "lists-far", axis.Row(listed(cal, at(30, 17, 0), 16, 17), 34))
	golden(t, "alone", render.SpanAxis(cal, at(18, 10, 0), at(29, 9, 0), 200).Row(parallel(0), 30))
}

// Equal due instants line up in one column, whoever holds the dossier.
func TestRowsShareTheirDays(t *testing.T) {
	cal := national(t)
	axis := render.ListAxis(cal, nil, at(17, 8, 0))
	limit := regexp.MustCompile(`class="due" d="M([0-9.]+) `)
	mark := func(row string) string {
		x := limit.FindStringSubmatch(row)
		if x == nil {
			t.Fatalf("no limit in %s", row)
		}
		return x[1]
	}
	a := mark(axis.Row(listed(cal, at(19, 0, 0), 17), 34))
	b := mark(axis.Row(listed(cal, at(18, 17, 0), 14, 15, 16, 17), 34))
	if a != b {
		t.Errorf("the end of Friday stands at %s and at %s", a, b)
	}
}
