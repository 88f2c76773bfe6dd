package render_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

var update = flag.Bool("update", false, "rewrite golden files")

func national(t interface{ Fatal(...any) }) *calendar.Calendar {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	return cal
}

// at returns an instant of December 2026 in Viet Nam.
func at(day, hour, minute int) time.Time {
	return time.Date(2026, time.December, day, hour-7, minute, 0, 0, time.UTC)
}

func lanes(titles ...string) []view.TimelineLane {
	l := make([]view.TimelineLane, len(titles))
	for i, t := range titles {
		l[i].Title = t
	}
	return l
}

// through moves a case from lane to lane, with an entry at each instant.
func through(t *view.Timeline, times []time.Time, route ...int) {
	for i, lane := range route {
		t.Segments = append(t.Segments, view.TimelineSegment{
			Lane: lane, From: times[i], To: times[i+1], Kind: view.SegmentKind(i % 3 / 2), Returned: i > 0 && lane < route[i-1],
		})
		t.Entries = append(t.Entries, view.TimelineEntry{Lane: route[max(0, i-1)], At: times[i], Number: int64(i + 1)})
	}
	t.Entries = append(t.Entries, view.TimelineEntry{Lane: route[len(route)-1], At: times[len(route)], Number: int64(len(route) + 1)})
}

// complaint returns a case that was sent back twice and refused a third return.
func complaint() *view.Timeline {
	t := &view.Timeline{
		Lanes:  []view.TimelineLane{{Title: "Văn phòng"}, {Title: "Lãnh đạo Ủy ban nhân dân", Short: "Lãnh đạo"}, {Title: "Công chức Tư pháp - Hộ tịch", Short: "Tư pháp"}},
		Limits: []view.TimelineLimit{{At: at(16, 0, 0), Text: "hạn bước này hết thứ ba 15/12"}, {At: at(54, 0, 0), Text: "thời hạn giải quyết hết thứ sáu 22/01"}},
		Now:    at(10, 15, 36), Label: "Giải quyết khiếu nại 261208-0001",
	}
	through(t, []time.Time{at(8, 8, 7), at(8, 10, 42), at(8, 15, 9), at(9, 8, 44), at(9, 14, 41), at(9, 16, 52), at(10, 8, 57), at(10, 13, 7), at(10, 15, 36)}, 0, 1, 2, 1, 2, 1, 2, 1)
	for i := range t.Segments {
		t.Segments[i].Kind, t.Segments[i].Returned = view.SegmentUnclaimed, i == 4 || i == 6
	}
	t.Entries[8].At = at(10, 15, 30)
	t.Entries[8].Refused, t.Entries[8].Toward = true, 2
	t.Findings = []view.TimelineFinding{{Number: 1, Entry: 0}, {Number: 2, Entry: 8, Cites: []int{4, 6}, Lane: t.Entries[8].Lane}}
	return t
}

// parallel returns a case that consulted several offices at once and finished early.
func parallel(offices int) *view.Timeline {
	t := &view.Timeline{
		Lanes: lanes("Trung tâm Phục vụ hành chính công", "Tổ Hộ tịch", "Lãnh đạo Ủy ban nhân dân"),
		Segments: []view.TimelineSegment{
			{Lane: 0, From: at(18, 10, 0), To: at(18, 10, 36)}, {Lane: 1, From: at(18, 10, 36), To: at(18, 13, 38), Kind: view.SegmentUnclaimed},
			{Lane: 1, From: at(18, 13, 38), To: at(21, 9, 0)}, {Lane: 1, From: at(21, 9, 0), To: at(23, 11, 0), Kind: view.SegmentWaitsForOffice},
			{Lane: 1, From: at(23, 11, 0), To: at(24, 8, 30)}, {Lane: 2, From: at(24, 8, 30), To: at(24, 14, 35)},
			{Lane: 0, From: at(24, 14, 35), To: at(29, 9, 0), Kind: view.SegmentWaitsForApplicant},
		},
		Limits: []view.TimelineLimit{{At: at(25, 17, 0), Text: "thời hạn cấp giấy 17:00 thứ sáu 25/12"}},
		Result: at(24, 14, 35), ResultText: "sớm 10 giờ", Label: "Hỏi nhiều nơi",
	}
	for i, s := range t.Segments {
		t.Entries = append(t.Entries, view.TimelineEntry{Lane: t.Segments[max(0, i-1)].Lane, At: s.From, Number: int64(i + 1)})
	}
	t.Entries = append(t.Entries, view.TimelineEntry{Lane: 0, At: at(29, 9, 0), Number: 8})
	for i := range offices {
		t.Consultations = append(t.Consultations, view.TimelineConsultation{Office: view.TimelineLane{Title: fmt.Sprintf("Phường %d", i+1)}, By: 1, From: at(21, 9, 0), To: at(22+i%2, 11-i%3, 0)})
	}
	return t
}

// passed returns a case that many units held in turn.
func passed(times, units int, each time.Duration) *view.Timeline {
	cal, _ := procedures.Calendar("vietnam")
	t := &view.Timeline{Label: "Chuyển nhiều lần"}
	for i := range units {
		t.Lanes = append(t.Lanes, view.TimelineLane{Title: fmt.Sprintf("Đơn vị thứ %d", i+1)})
	}
	now, instants, way := at(1, 8, 0), []time.Time{at(1, 8, 0)}, []int{}
	for i := range times {
		way = append(way, [...]int{i % units, units - 1 - i%units}[i/units%2])
		for worked := now; cal.Between(worked, now) < each; {
			now = now.Add(10 * time.Minute)
		}
		instants = append(instants, now)
	}
	through(t, instants, way...)
	return t
}

// months returns a case without events for weeks.
func months() *view.Timeline {
	t := &view.Timeline{Lanes: lanes("Trung tâm Phục vụ hành chính công", "Phòng Kinh tế", "Tổ Văn thư"), Label: "Chín tháng"}
	through(t, []time.Time{at(1, 9, 0), at(2, 14, 0), at(56, 9, 0), at(57, 11, 0), at(132, 15, 0), at(203, 9, 0), at(270, 10, 0)}, 0, 1, 2, 1, 0, 2)
	return t
}

// crowd returns a case that passes through thirteen units, most of them briefly, and the last
// two at the same instant.
func crowd() *view.Timeline {
	t := &view.Timeline{Label: "Mười ba đơn vị"}
	var times []time.Time
	var way []int
	for i := range 13 {
		t.Lanes = append(t.Lanes, view.TimelineLane{Title: fmt.Sprintf("Phòng %d có tên rất dài để xem tên dài thì bị cắt ở đâu", i+1)})
		way, times = append(way, i), append(times, at(1+i/4, 8, 40*(i%4)))
	}
	times[12] = times[11]
	through(t, append(times, at(7, 9, 0)), way...)
	return t
}

// oneDay returns a case that went through three offices in 35 minutes.
func oneDay() *view.Timeline {
	t := &view.Timeline{
		Lanes:  lanes("Bộ phận Một cửa", "Lãnh đạo", "Văn thư"),
		Limits: []view.TimelineLimit{{At: at(8, 17, 0), Text: "thời hạn chứng thực 17:00"}},
	}
	through(t, []time.Time{at(8, 9, 10), at(8, 9, 18), at(8, 9, 33), at(8, 9, 37), at(8, 9, 45)}, 0, 1, 2, 0)
	return t
}

func TestDraw(t *testing.T) {
	cal := national(t)
	forty := passed(41, 3, 3*time.Hour)
	for name, svg := range map[string]string{
		"complaint":       render.Timeline(complaint(), cal, render.WideTimeline, i18n.VI),
		"complaint-phone": render.Timeline(complaint(), cal, render.PhoneTimeline, i18n.VI),
		"parallel":        render.Timeline(parallel(3), cal, render.WideTimeline, i18n.EN),
		"parallel-seven":  render.Timeline(parallel(7), cal, render.WideTimeline, i18n.VI),
		"forty":           render.Timeline(forty, cal, render.WideTimeline, i18n.VI),
		"forty-phone":     render.Timeline(forty, cal, render.PhoneTimeline, i18n.VI),
		"months":          render.Timeline(months(), cal, render.WideTimeline, i18n.VI),
		"months-phone":    render.Timeline(months(), cal, render.PhoneTimeline, i18n.VI),
		"one-day":         render.Timeline(oneDay(), cal, render.WideTimeline, i18n.VI),
		"crowd":           render.Timeline(crowd(), cal, render.WideTimeline, i18n.VI),
	} {
		golden(t, name, svg)
	}
}

// golden compares a drawing with its reviewed file.
func golden(t *testing.T, name, svg string) {
	t.Helper()
	file, got := filepath.Join("testdata", "timeline", name+".svg"), render.StandaloneTimeline(svg)
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s is drawn otherwise; look at it, and run with -update if that is meant:\n%s", file, diff)
	}
}
