package pagetest

import (
	"net/http"
	"regexp"
	"testing"

	"github.com/motcua/motcua/engine"
)

// newComparedTown returns a town with four wards that have cases. Three wards have 30 cases each, of which 0, 6 and 24
// are late. The fourth has 3 cases, all on time.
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

// The late cases missed their due date in November, and count in that month, although they were resolved in December.
func TestWardFiguresInProvinceOverviewMatchWardsOwnOverview(t *testing.T) {
	p := newComparedTown(t)
	const province, ward = "/city?period=2026-11", "/city?district=xa-d&period=2026-11"

	page := p.getInEnglish("dung", province)
	p.expectLines(page,
		"No case is overdue. No case is in a loop.",
		"In November 2026, 67.7% were on time (63 of 93). Ward xa-d had the most late cases: 24 of its 30.",
		"Total 0 0 30 67.7% 63 of 93 0",
		"Ward xa-b 0 0 0 100.0% 30 of 30 0",
		"Ward xa-c 0 0 6 80.0% 24 of 30 0",
		"Ward xa-d 0 0 24 20.0% 6 of 30 0",
		"Ward xa-e 0 0 0 100.0% 3 of 3 0",
	)
	p.expect(page, http.StatusOK, "<b>Ward xa-b</b> had all 30 applications on time.", ward)
	p.expectLines(p.getInEnglish("dung", ward),
		"In November 2026, 20.0% were on time (6 of 30).", "Leaders 0 0 24 of 30 0")

	for _, address := range []string{"/city", province, ward} {
		p.followFigures("dung", address, 7)
	}
}

// wardOfRow matches the wards that have cases.
var wardOfRow = regexp.MustCompile(`>Ward xa-([b-e])</a>`)

func TestOverviewSortsWardTableByRequestedColumnAndDirection(t *testing.T) {
	p := newComparedTown(t)
	for column, want := range map[string]string{
		"": "dcbe", "-name": "edcb", "on_time": "dcbe", "-on_time": "ebcd", "-missed": "ebcd",
	} {
		page := p.getInEnglish("dung", "/city?sort="+column)
		got := ""
		for _, row := range wardOfRow.FindAllStringSubmatch(page.text, -1) {
			got += row[1]
		}
		if got != want {
			t.Errorf("by %q the wards are %s, want %s", column, got, want)
		}
	}
	p.expect(p.get("dung", "/city?period=2026-11&sort=on_time"), http.StatusOK, "/city?period=2026-11&sort=-on_time#")
}

func TestOverviewSortsWardWithoutOnTimeRateLastInBothDirections(t *testing.T) {
	p := newTown(t, map[string]int{"xa-b": 1})
	p.workIn("xa-c", "submit", "sign")
	for _, column := range []string{"on_time", "-on_time"} {
		page := p.getInEnglish("dung", "/city?sort="+column)
		if first := wardOfRow.FindString(page.text); first != ">Ward xa-c</a>" {
			t.Errorf("by %q the first row has %s", column, first)
		}
	}
}

func TestOverviewLinksKeepSelectedPeriod(t *testing.T) {
	p, _ := newWardAtMeeting(t)
	const scope = "?district=xa-a&period=2026-11"
	p.expect(p.get("chi", "/city"+scope), http.StatusOK,
		"/officers/chi"+scope, "/procedures/permit"+scope, "/city/excel"+scope, "received_in=2026-11")
	p.expect(p.get("chi", "/officers/chi"+scope), http.StatusOK, "/city"+scope, "/procedures/permit"+scope)
	for _, address := range []string{"/procedures/permit" + scope, "/cases?received_in=2026-11"} {
		p.expect(p.get("chi", address), http.StatusOK, `href="/city?period=2026-11"`)
	}
}
