package webui_test

import (
	"html"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// newComparedTown has three wards of 30 cases, of which 0, 6 and 24 are late, and one of 3 punctual cases. All wards
// together have 30 late cases in 93, so 9.7 are expected of a large one. Its limits are then
// (√9.7 − 0.98)² − 1 = 3.5 and (√9.7 + 1.545)² = 21.7.
func newComparedTown(t *testing.T) *fixture {
	p := newTown(t, nil)
	var unsigned []func()
	for _, ward := range []struct {
		id          string
		cases, late int
	}{{"xa-b", 30, 0}, {"xa-c", 30, 6}, {"xa-d", 30, 24}, {"xa-e", 3, 0}} {
		for range ward.cases - ward.late {
			p.workIn(ward.id, "submit", "sign")
		}
		for range ward.late {
			number := p.workIn(ward.id, "submit")
			unsigned = append(unsigned, func() {
				_, err := p.in(ward.id).Do(t.Context(), number, engine.Command{Event: "sign", Actor: "chi"})
				p.check(err)
			})
		}
	}

	// The cases date from Friday 20 November, and the 24th is a holiday. So the signature was due on the 23rd and the
	// result on the 30th. At 9:00 on 1 December, the signature is 33 working hours late.
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 15)))
	for _, sign := range unsigned {
		sign()
	}
	p.check(p.RunOnce(t.Context()))
	return p
}

var plotMark = regexp.MustCompile(`<use href="#mark-(\w+)"[^>]* y="([\d.]+)%"><title>([^:]+):`)

func TestTheOverviewOfSeveralWardsGivesVerdicts(t *testing.T) {
	p := newComparedTown(t)
	page := p.get("dung", "/city?period=2026-11")
	p.expect(page, http.StatusOK,
		"1 nơi cần đôn đốc", "1 nơi đáng biểu dương", "24 hồ sơ trễ, dự kiến 9,7", "0 hồ sơ trễ, dự kiến 9,7",
		"mới tính đến hết ngày hôm trước",
		"Tắc nhất là bước «Ký» (Cấp giấy phép)", ">93</a> <small>", "32%", // 30 of 93
		"Lãnh đạo (Xã xa-d)", "792 giờ", "198 giờ", "990 giờ", // 24, 6 and 30 cases, each 33 hours over
	)

	p.expectNone(page, "chậm bước") // the word is for open cases, and those over the limit here are all settled

	var marks []string
	heights := map[string]float64{}
	for _, mark := range plotMark.FindAllStringSubmatch(page.Body.String(), -1) {
		marks = append(marks, mark[3]+" "+mark[1])
		heights[mark[1]], _ = strconv.ParseFloat(mark[2], 64)
	}
	if got := strings.Join(marks, ", "); got != "Xã xa-c as_expected, Xã xa-b better, Xã xa-d worse" {
		t.Errorf("the plot has %s", got)
	}
	if heights["worse"] >= heights["as_expected"] || heights["better"] != 100 {
		t.Errorf("the marks stand at %v", heights)
	}

	p.followFigures("dung", "/city?period=2026-11", 3)
	lost := regexp.MustCompile(`href="([^"]+)">Lãnh đạo \(Xã xa-d\)`).FindStringSubmatch(page.Body.String())
	p.expect(p.get("dung", html.UnescapeString(lost[1])), http.StatusOK, "<b>24 hồ sơ</b>")

	p.expect(p.get("dung", "/city?period=2026-11&details"), http.StatusOK, "24 / 9,7", "6 / 9,7", "0 / 1", "Xã xa-e")
	refused := p.get("dung", "/city?period=2026-11&measure=refused")
	p.expect(refused, http.StatusOK, "không có hồ sơ nào thuộc loại này", "24 hồ sơ trễ, dự kiến 9,7")
	p.expectNone(refused, `class="plot"`)

	// One ward alone has nobody to be compared with.
	ward := p.get("dung", "/city?period=2026-11&district=xa-d")
	p.expect(ward, http.StatusOK, "24 trên 30", "0 trên 30", "vượt 99 ngày", "Bước tắc nhất")
	p.expectNone(ward, `class="plot"`)
	p.followFigures("dung", "/city?period=2026-11&district=xa-d", 3)
}

// The 24 late cases of the ward missed their due date in November, and were settled in December.
func TestTheCitySaysWhyItsTotalsDifferFromThoseOfAWard(t *testing.T) {
	p := newComparedTown(t)
	p.expectLines(p.getInEnglish("dung", "/city?period=2026-11&district=xa-d"), "Missed their due date 24 of 30 in the whole period")
	p.expectLines(p.getInEnglish("dung", "/city?period=2026-11&details"), "Ward xa-d 6 0 0 0")

	for _, address := range []string{"/city?period=2026-11", "/city?period=2026-11&details"} {
		p.expect(p.getInEnglish("dung", address), http.StatusOK, "the late results here count it when it is settled")
	}
}
