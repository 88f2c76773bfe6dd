package city_test

import (
	"context"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

var (
	// countLink matches a linked number, or a bar whose tooltip ends with one.
	countLink = regexp.MustCompile(`href="(/cases\?[^"]*)"[^>]*>(?:<rect[^>]*><title>[^<]*: )?(\d+)`)
	nextPage  = regexp.MustCompile(`href="([^"]+)" rel="next"`)
)

// leader reads the demo's pages in English, as the leader of the city.
type leader struct {
	*testing.T
	pages http.Handler
}

func (l leader) get(address string) string {
	request := httptest.NewRequestWithContext(l.Context(), http.MethodGet, html.UnescapeString(address), nil)
	request.Header.Set("Accept-Language", "en")
	response := httptest.NewRecorder()
	l.pages.ServeHTTP(response, request)
	if response.Code != http.StatusOK {
		l.Fatalf("GET %s = %d", address, response.Code)
	}
	return response.Body.String()
}

// checkOverviewPages compares the overview pages of the demo city and of each district with the lists to which they
// link, and with their workbooks.
func checkOverviewPages(t *testing.T, eng *engine.Engine) {
	access, err := signin.New(eng, signin.Config{})
	must(t, err)
	pages, err := webui.New(eng, webui.Config{Access: access, Caller: func(context.Context) (view.Identity, bool) {
		return view.Identity{District: "thanh-pho", Officer: "thu-van"}, true
	}})
	must(t, err)
	province, err := report.For(eng.Operator()).Overview(t.Context(), report.OverviewQuery{})
	must(t, err)
	if sum := province.Total(); min(sum.ResultOverdue, sum.Looping, sum.Postponed, sum.Children) == 0 {
		t.Errorf("the city proves too little: %+v", sum)
	}

	reader := leader{t, pages}
	links := reader.followCounts(reader.get("/city"))
	for _, district := range province.Districts {
		page := reader.get("/city?district=" + district.District)
		links += reader.followCounts(page)
		reader.checkWorkbook(district.District, page)
	}
	t.Logf("followed %d counts", links)
}

// followCounts checks that each count on a page equals the length of its list, and returns the number of counts.
func (l leader) followCounts(page string) int {
	links := countLink.FindAllStringSubmatch(page, -1)
	_, content, _ := strings.Cut(page, "<main")
	if all := strings.Count(content, `href="/cases?`); all != len(links) {
		l.Errorf("only %d of %d links to lists have a count", len(links), all)
	}

	for _, link := range links {
		rows := 0
		for next := link; next != nil; {
			list := l.get(next[1])
			rows += strings.Count(list, `<p class="row-time">`)
			next = nextPage.FindStringSubmatch(list)
		}
		if strconv.Itoa(rows) != link[2] {
			l.Errorf("the count %s opens %d cases at %s", link[2], rows, link[1])
		}
	}
	return len(links)
}

// checkWorkbook compares the totals in a district's workbook with each other, and with the district's overview page.
func (l leader) checkWorkbook(district, page string) {
	book, err := excelize.OpenReader(strings.NewReader(l.get("/city/excel?district=" + district)))
	must(l.T, err)
	defer book.Close()

	total := map[string]int{}
	for _, sheet := range []string{"Totals", "Periodic report"} {
		rows, err := book.GetRows(sheet)
		must(l.T, err)
		for i, heading := range rows[0] {
			total[heading], _ = strconv.Atoi(rows[1][i]) // the first cells are titles
		}
	}

	for heading, pattern := range map[string]string{
		"Overdue now":                  `(\d+) (?:case|application)s? \w+ overdue\.`,
		"Pending: overdue":             `(\d+) (?:case|application)s? \w+ overdue\.`,
		"Pending: total":               `(\d+) applications? \w+ pending`,
		"On time":                      `on_time_in=[^>]*>(\d+) of`,
		"On time after a postponement": `(\d+) of them after`,
		"Received":                     `received_in=[^>]*>(\d+)<`,
	} {
		shown := "0"
		if match := regexp.MustCompile(pattern).FindStringSubmatch(page); match != nil {
			shown = match[1]
		}
		if strconv.Itoa(total[heading]) != shown {
			l.Errorf("%s: %q is %d in the workbook, and %s on the page", district, heading, total[heading], shown)
		}
	}

	for _, sum := range [][]string{
		{"Received", "Received: online", "Received: counter or post"},
		{"Received: total", "Received", "Received: carried over"},
		{"Received: total", "Resolved: total", "Pending: total", "Ended otherwise"},
		{"Resolved: total", "Resolved: early", "Resolved: on time", "Resolved: late"},
		{"Pending: total", "Pending: in time", "Pending: overdue"},
	} {
		rest := total[sum[0]]
		for _, part := range sum[1:] {
			rest -= total[part]
		}
		if rest != 0 {
			l.Errorf("%s: %q is not the sum of %q in %v", district, sum[0], sum[1:], total)
		}
	}
}

// checkAuditedFigures compares the figures of an audit with the overview of 2026, which has all the demo's cases.
func checkAuditedFigures(t *testing.T, eng *engine.Engine, st store.Store) {
	year, err := report.For(eng.Operator()).Overview(t.Context(), report.OverviewQuery{Period: "2026"})
	must(t, err)
	verdict, err := audit.Replay(t.Context(), st, audit.Options{})
	must(t, err)
	if !verdict.OK || len(verdict.Figures) == 0 {
		t.Fatal(verdict.Verdict.EN)
	}

	for _, f := range verdict.Figures {
		d := year.District(f.District)
		audited := [...]int{int(f.Cases), int(f.Overdue), int(f.InLoop), int(f.OnTime), int(f.Due), int(f.BuckPassing)}
		shown := [...]int{d.Received, d.ResultOverdue + d.StepLate + d.Tasks.Overdue, d.Looping, d.OnTime, d.Due(), d.BuckPassing}
		if audited != shown {
			t.Errorf("%s: the audit has %v, and the overview %v", f.District, audited, shown)
		}
	}
}
