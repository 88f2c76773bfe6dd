package render_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/internal/browsertest"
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

// journey builds a timeline that begins on Tuesday 1 December at 08:00.
type journey struct {
	view.Timeline
	cal *calendar.Calendar
}

const workday = 8 * time.Hour

func newJourney(cal *calendar.Calendar, units ...string) *journey {
	j := &journey{cal: cal}
	j.Heading = "Where the time went"
	j.Now = at(1, 8, 0)
	j.EntryURL = "?entry="
	for _, title := range units {
		j.Lanes = append(j.Lanes, view.TimelineLane{Title: title})
	}
	return j
}

// after returns the instant at which d of working time will have passed since j.Now.
func (j *journey) after(d time.Duration) time.Time {
	end, _, err := j.cal.Due(calendar.Limit{N: int64(d / time.Minute), Unit: calendar.WorkingMinute}, j.Now, nil)
	if err != nil {
		panic(err)
	}
	return end
}

func (j *journey) add(kind view.SegmentKind, lane int, d time.Duration, title string) *view.TimelineSegment {
	s := view.TimelineSegment{Lane: lane, Kind: kind, From: j.Now, To: j.after(d), Title: title, Entry: int64(len(j.Segments) + 1)}
	j.Segments = append(j.Segments, s)
	j.Now = s.To
	return &j.Segments[len(j.Segments)-1]
}

func (j *journey) hold(lane int, d time.Duration, title string) *view.TimelineSegment {
	j.Lanes[lane].Used += d
	return j.add(view.SegmentHeld, lane, d, title)
}

func (j *journey) ask(office string, d time.Duration) {
	j.Requests = append(j.Requests, view.TimelineSegment{Lane: len(j.Lanes), From: j.Now, To: j.after(d), Title: "Đã xong"})
	j.Lanes = append(j.Lanes, view.TimelineLane{Title: office, IsAsked: true, Used: d})
}

// loop returns an overdue case that was sent back twice by a unit that went over its two days.
func loop(cal *calendar.Calendar) *journey {
	j := newJourney(cal, "Một cửa", "Tổ Hạ tầng", "Tổ Kinh tế")
	j.hold(0, workday/2, "Tiếp nhận")
	j.hold(1, 2*workday, "Thẩm định")
	j.hold(2, workday/2, "Kiểm tra")
	j.hold(1, workday, "Thẩm định").Returned = true
	j.hold(2, 5*workday, "Kiểm tra").OverAt = at(8, 13, 0)
	j.hold(1, workday/2, "Thẩm định").Returned = true
	j.Lanes[2].Overrun = 28 * time.Hour
	j.Loops = []view.TimelineLoop{{First: 2, Last: 5, Returns: 2}}
	j.Due = at(10, 17, 0)
	j.IsOverdue = true
	return j
}

// hardCases returns the timelines that are hardest to draw.
func hardCases(cal *calendar.Calendar) map[string]*journey {
	units := []string{
		"Trung tâm Phục vụ hành chính công", "Phòng Kinh tế, Hạ tầng và Đô thị", "Lãnh đạo Ủy ban nhân dân", "Tổ Hộ tịch",
		"Văn phòng Hội đồng nhân dân và Ủy ban nhân dân phường An Hòa", "Infrastructure team", "Văn thư", "Công an", "Thuế",
	}
	forty := newJourney(cal, units[:3]...)
	forty.hold(0, time.Hour, "Tiếp nhận")
	for i := range 40 {
		forty.hold(1+i%2, time.Duration(5+i*i%7*70)*time.Minute, "Thẩm định").Returned = i > 0 && i%2 == 0
	}
	forty.Loops = []view.TimelineLoop{{First: 2, Last: 39, Returns: 19}}
	forty.Due = forty.after(time.Hour)

	nine := newJourney(cal, units...)
	for i := range units {
		nine.hold(i, time.Duration(1+i*5%8)*2*time.Hour, "Xem xét")
	}
	nine.Due = nine.after(30 * workday)
	nine.ViewedAt = at(7, 10, 0)

	months := loop(cal)
	months.add(view.SegmentPaused, 1, 40*workday, "Tạm dừng")
	months.hold(2, 80*workday, "Kiểm tra").OverAt = at(8, 13, 0)
	months.Lanes[2].Overrun += 80 * workday

	parallel := newJourney(cal, units[:2]...)
	parallel.hold(0, time.Hour, "Tiếp nhận")
	parallel.hold(1, workday, "Thẩm định")
	parallel.ask("Sở Xây dựng", 2*workday)
	parallel.ask("Công an phường", workday)
	parallel.ask("Thuế cơ sở", 4*workday)
	parallel.Requests[2].OverAt = parallel.after(3 * workday)
	parallel.Lanes[4].Overrun = workday
	parallel.add(view.SegmentWaiting, 1, 4*workday, "Chờ ý kiến")
	parallel.hold(1, workday, "Trình ký")
	parallel.Due = parallel.after(workday)

	minutes := newJourney(cal, units[0], units[2], units[6])
	minutes.hold(0, 3*time.Minute, "Tiếp nhận")
	minutes.hold(1, 5*time.Minute, "Ký")
	minutes.hold(2, time.Minute, "Đóng dấu")
	minutes.Result = minutes.Now
	minutes.ResultText = "sớm 7 giờ"
	minutes.add(view.SegmentPaused, 0, time.Minute, "Chờ người dân")
	minutes.Due = at(1, 17, 0)
	minutes.Now = time.Time{}

	return map[string]*journey{"loop": loop(cal), "forty": forty, "nine": nine, "months": months, "parallel": parallel, "minutes": minutes}
}

func TestTimelineSVGMatchesGoldenFiles(t *testing.T) {
	for name, j := range hardCases(national(t)) {
		golden(t, name, render.Timeline(&j.Timeline, j.cal, render.WideTimeline, i18n.VI))
		golden(t, name+"-phone", render.Timeline(&j.Timeline, j.cal, render.PhoneTimeline, i18n.VI))
	}
}

// Placing the labels used to take time in proportion to the cube of the returns.
func TestTimelineOfHundredsOfReturnsAtOneInstantIsDrawn(t *testing.T) {
	j := newJourney(national(t), "Một cửa", "Tư pháp")
	j.hold(0, workday, "Tiếp nhận")
	for i := range 1000 {
		j.Segments = append(j.Segments, view.TimelineSegment{
			Lane: (i + 1) % 2, Kind: view.SegmentHeld, From: j.Now, To: j.Now, Returned: i%2 == 1,
		})
	}
	j.hold(1, workday, "Thẩm định")
	if svg := render.Timeline(&j.Timeline, j.cal, render.WideTimeline, i18n.VI); !strings.HasSuffix(svg, "</svg>") {
		t.Errorf("the drawing is %.100q", svg)
	}
}

func TestTimelineFactsListHoursPerUnitReturnsDueDateAndEachStepAsText(t *testing.T) {
	j := loop(national(t))
	facts := render.TimelineFacts(&j.Timeline, j.cal, i18n.EN)
	want := []string{
		"Một cửa accounts for 4 h",
		"Tổ Hạ tầng accounts for 28 h",
		"Tổ Kinh tế accounts for 44 h: 28 h of delay",
		"Passed back and forth: 2 returns, from 12:00 Thursday 3 Dec to 17:00 Friday 11 Dec",
		"Result due 10/12/2026 17:00",
		"Một cửa: Tiếp nhận, 4 h, from 08:00 Tuesday 1 Dec to 12:00 Tuesday 1 Dec",
		"Tổ Hạ tầng: Thẩm định, 16 h, from 12:00 Tuesday 1 Dec to 12:00 Thursday 3 Dec",
		"Tổ Kinh tế: Kiểm tra, 4 h, from 12:00 Thursday 3 Dec to 17:00 Thursday 3 Dec",
		"Sent back to Tổ Hạ tầng: Thẩm định, 8 h, from 17:00 Thursday 3 Dec to 17:00 Friday 4 Dec",
		"Tổ Kinh tế: Kiểm tra, 40 h, from 17:00 Friday 4 Dec to 17:00 Friday 11 Dec; counted as delay from 13:00 Tuesday 8 Dec",
		"Sent back to Tổ Hạ tầng: Thẩm định, 4 h, from 17:00 Friday 11 Dec to 12:00 Monday 14 Dec",
	}
	if diff := cmp.Diff(want, facts); diff != "" {
		t.Errorf("facts of the timeline (-want +got):\n%s", diff)
	}
}

func TestTimelineCutsNoChargeAndNamesEveryWeekdayOrNone(t *testing.T) {
	weekday := regexp.MustCompile(`>(Mon|Tue|Wed|Thu|Fri) \d`)
	for days := 3; days <= 14; days++ {
		j := newJourney(national(t), "Desk")
		j.hold(0, time.Duration(days)*workday, "Check")
		j.Lanes[0].Overrun = 1113*time.Hour + 46*time.Minute

		svg := render.Timeline(&j.Timeline, j.cal, render.WideTimeline, i18n.EN)
		if n := len(weekday.FindAllString(svg, -1)); n != 0 && n < days-2 { // the first and the last may be cut short
			t.Errorf("%d of %d days have a weekday", n, days)
		}
		if svg += render.Timeline(&j.Timeline, j.cal, render.WideTimeline, i18n.VI); strings.Contains(svg, "…") {
			t.Errorf("a label is cut:\n%s", svg)
		}
	}
}

// labelDefects lists the labels that overlap or leave their drawing, as the browser has set them. The box of a text
// includes some leading, which two lines may share.
const labelDefects = `[...document.querySelectorAll("svg")].flatMap((svg) => {
	const page = svg.viewBox.baseVal;
	const texts = [...svg.querySelectorAll("text")].map((e) => [e.textContent, e.getBBox()]);
	const overlap = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y + 2 < b.y + b.height && b.y + 2 < a.y + a.height;
	return texts.flatMap(([text, a], i) => {
		if (a.x < 0 || a.y < 0 || a.x + a.width > page.width || a.y + a.height > page.height) return text + " is outside";
		return texts.slice(0, i).filter(([, b]) => overlap(a, b)).map(([other]) => text + " is over " + other);
	});
}).join("; ")`

func TestTimelineLabelsDoNotOverlapInBrowser(t *testing.T) {
	b := browsertest.Start(t)
	page := `<!doctype html><meta charset="utf-8"><style>` + render.TimelineStyle + `</style>`
	for _, j := range hardCases(national(t)) {
		for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
			page += render.Timeline(&j.Timeline, j.cal, render.WideTimeline, lang)
			page += render.Timeline(&j.Timeline, j.cal, render.PhoneTimeline, lang)
		}
	}
	page += `<svg viewBox="0 0 99 99"><text y="30">a</text><text y="35">b</text><text x="98" y="70">c</text></svg>`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, page) }))
	defer server.Close()
	b.Open(server.URL)
	if got, planted := b.Eval(labelDefects), "b is over a; c is outside"; got != planted {
		t.Errorf("faults: %s\nwant only the planted ones: %s", got, planted)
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
