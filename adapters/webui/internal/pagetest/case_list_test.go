package pagetest

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

var listedApplicant = regexp.MustCompile(`<p class="row-case">\s*<a href="[^"]*">([^<]*)`)

// listed returns the applicants on a page of a list, in its order.
func (act *fixture) listed(officer, address string) (names []string) {
	act.t.Helper()
	page := act.get(officer, address)
	act.expect(page, http.StatusOK)
	for _, row := range listedApplicant.FindAllStringSubmatch(page.Body.String(), -1) {
		names = append(names, html.UnescapeString(row[1]))
	}
	return names
}

// linkTo returns the target of the first link on a page that has the text rest in or directly after its opening tag.
func (act *fixture) linkTo(officer, address, rest string) string {
	act.t.Helper()
	link := regexp.MustCompile(`<a href="([^"]*)"[^>]*` + regexp.QuoteMeta(rest))
	_, belowNavigation, _ := strings.Cut(act.get(officer, address).Body.String(), "<main")
	match := link.FindStringSubmatch(belowNavigation)
	if match == nil {
		act.t.Fatalf("%s has no link with %q", address, rest)
	}
	return html.UnescapeString(match[1])
}

// In the busy ward, Tám's four cases have results. Nở's has waited for the signature since 16 November, and Nam's has
// just been sent back. The due date of Nở's, and of Tám's late one, was Monday 23 November, in week 48.
func TestCaseListFiltersByQueryParameters(t *testing.T) {
	p, _ := newBusyWard(t)
	const tam, no, nam = "Lê Văn Tám", "Trần Thị Nở", "Vũ Nam"
	for query, want := range map[string][]string{
		"":                                     {tam, tam, tam, tam, no, nam},
		"procedure=&state=&unit=&officer=":     {tam, tam, tam, tam, no, nam},
		"pending":                              {no, nam},
		"pending=true&unit=mot-cua":            {nam},
		"q=tam":                                {tam, tam, tam, tam},
		"result_overdue=true":                  {no},
		"looping":                              {nam},
		"missed_in=2026-W48":                   {tam, no},
		"missed_in=2026-W47":                   nil,
		"on_time_in=2026-W47..2026-W48":        {tam},
		"on_time_in=2026-12&original_due=kept": {tam, tam},
		"overrun_in=2026-W48&charged=chi":      {tam, no},
		"opened_from=2026-12-01&pending":       {nam},
		"pending&at=2026-11-17":                {tam, no},
	} {
		got := p.listed("chi", "/cases?"+query)
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%s lists %q, want %q", query, got, want)
		}
	}
	p.expect(p.get("binh", "/cases?overrun_in=2026-W48&charged=chi"), http.StatusForbidden)
}

func TestCaseListMarksInvalidParameter(t *testing.T) {
	p, _ := newBusyWard(t)
	label := func(text string) string { return `<li class="bad">\s*` + text }
	for query, mark := range map[string]string{
		"colour=red":                         label("colour"),
		"pending=perhaps":                    `name="pending" value="true" aria-invalid`,
		"open&ended":                         `name="ended" value="true" checked aria-invalid`,
		"procedure=none":                     `name="procedure" aria-invalid`,
		"procedure=permit&state=none":        `name="state" aria-invalid`,
		"unit=mot-cua&unit=lanh-dao":         `name="unit" aria-invalid`,
		"pending&officer=nobody":             `name="officer" aria-invalid`,
		"missed_in=2025-W53&on_time_in=2026": label("Trễ hạn trong 2025-W53"),
		"on_time_in=2026-W50..2026-W49":      label(".*2026-W50..2026-W49"),
		"moved_to=sign":                      label(".*sign"),
		"found_in=2026&family=none":          label(".*none"),
		"original_due=none":                  label(".*none"),
		"overrun_in=2026&charged=nobody":     label(".*nobody"),
		"due_from=2026-11-01&due_to=never":   label(".*never"),
		"at=never":                           label(".*never"),
		"order=size":                         label(".*size"),
		"limit=-1":                           label("-1"),
		"after=start":                        label("after"),
		"q=tam&mine":                         label("Việc của tôi"),
		"unit=%zz":                           "notice is-error",
	} {
		page := p.get("an", "/cases?"+query)
		body := page.Body.String()
		if page.Code != http.StatusBadRequest || !regexp.MustCompile(mark).MatchString(body) {
			t.Errorf("%s: status %d, and no %s in:\n%s", query, page.Code, mark, body)
		}
		if listedCase.MatchString(body) {
			t.Errorf("%s lists cases", query)
		}
	}
}

func TestCaseListErrorSuggestsValidInput(t *testing.T) {
	p := newFixture(t)
	for query, want := range map[string]string{
		"worker=chi":                  "“worker” needs a period: add “worked_in=2026-W50”",
		"missed_in=50":                "“50”; write it like 2026-W50",
		"state=none":                  "There is no step “none”",
		"procedure=permit&state=none": "There is no step “none”",
	} {
		p.expect(p.getInEnglish("chi", "/cases?"+query), http.StatusBadRequest, want)
	}
}

func TestCaseListDescribesActiveFilters(t *testing.T) {
	p, _ := newBusyWard(t)
	p.expect(p.get("chi", "/cases?result_overdue&unit=lanh-dao"), http.StatusOK, "<b>1 hồ sơ</b> · Quá hạn · Đơn vị đang giữ: ")

	// Tám's case has its result, and Nở's is still overdue.
	page := p.get("chi", "/cases?missed_in=2026-W48")
	if got := strings.Count(page.text, "Trễ hạn: hạn trả là 23/11/2026"); got != 2 {
		t.Errorf("%d rows give the missed due date in:\n%s", got, page.text)
	}
	if got := strings.Count(page.text, "Vượt thời hạn của bước: "); got != 2 {
		t.Errorf("%d rows say whose time it was in:\n%s", got, page.text)
	}

	// Nở's case has an "overdue" finding, which only the list of findings shows.
	const finding = "<small><b>"
	p.expect(p.get("chi", "/cases?found_in=2026&family=delay&unanswered"), http.StatusOK, finding)
	if strings.Contains(page.Body.String(), finding) {
		t.Errorf("the list of missed due dates states findings:\n%s", page.text)
	}
}

func TestCaseListFilterChipRemovesItsFilterAndColumnHeadingTogglesSortOrder(t *testing.T) {
	p, _ := newBusyWard(t)
	const address = "/cases?on_time_in=2026-11&charged=mot-cua&unit=mot-cua&limit=5"
	p.expect(p.get("an", address), http.StatusOK, `name="on_time_in" value="2026-11"`, `value="mot-cua" selected`)
	if got := p.linkTo("an", address, "tháng 11/2026"); got != "/cases?limit=5&unit=mot-cua" {
		t.Errorf("without its period, the list is %s", got)
	}

	newestFirst := p.linkTo("an", "/cases?pending", ">Hồ sơ<")
	oldestFirst := p.linkTo("an", newestFirst, ">Hồ sơ<")
	got := fmt.Sprint(p.listed("an", newestFirst), p.listed("an", oldestFirst))
	if got != "[Vũ Nam Trần Thị Nở] [Trần Thị Nở Vũ Nam]" {
		t.Errorf("the heading gives the orders %s", got)
	}
}

func TestRemovingDateFilterFromCaseListDropsDependentFiltersUnlessAnotherNeedsThem(t *testing.T) {
	p, _ := newBusyWard(t)
	for query, want := range map[string]string{
		"worked_in=2026-11&step=sign&sent_back=true":                  "/cases",
		"worked_in=2026-11&step=sign&sent_back=true&overrun_in=2026":  "/cases?overrun_in=2026&step=sign",
		"worked_in=2026-11&step=sign&sent_back=true&measured_in=2026": "/cases?measured_in=2026&sent_back=true",
	} {
		if got := p.linkTo("chi", "/cases?"+query, "tháng 11/2026"); got != want {
			t.Errorf("without November, %s is %s, want %s", query, got, want)
		}
	}
}

func TestPagedCaseListShowsTotalUnlessItSpansWholeHistory(t *testing.T) {
	p, _ := newBusyWard(t)
	const results = "/cases?on_time_in=2026&limit=2"
	p.expect(p.get("an", results), http.StatusOK, "<b>3 hồ sơ</b>")
	p.expect(p.get("an", p.linkTo("an", results, `rel="next"`)), http.StatusOK, "<b>3 hồ sơ</b>")
	p.expect(p.get("an", "/cases?limit=3"), http.StatusOK, "<b>Hơn 3 hồ sơ</b>")

	// A work list has only open cases.
	fresh := newFixture(t)
	fresh.fileCase("Vũ Nam")
	fresh.fileCase("Trần Thị Nở")
	fresh.expect(fresh.get("an", "/cases?mine&limit=1"), http.StatusOK, "<b>2 hồ sơ</b>")
}

func TestCaseListCanBeFilteredInBrowser(t *testing.T) {
	p, _ := newBusyWard(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "chi")))
	}))
	t.Cleanup(server.Close)

	b := browsertest.Start(t)
	b.Scripts(false)
	b.Open(server.URL + "/cases?procedure=permit&overrun_in=2026-W48&charged=chi&lang=vi")
	b.Inspect("list-filtered-vi")
	b.Open(server.URL + "/cases?unit=nowhere&missed_in=2026-W48&lang=en")
	b.Inspect("list-refused-en")

	b.Open(server.URL + "/cases?received_in=2026")
	b.Expect("6 cases")
	b.Inspect("list-en")
	b.Click("Pending")
	b.Submit("Filter")
	b.Expect("2 cases")
}

func TestCaseListOffersWardFilterToProvinceAdministrator(t *testing.T) {
	act := newProvince(t, 2)
	const overdue = "/cases?result_overdue=true"
	act.expect(act.get(jurist, overdue), http.StatusOK, `<select name="district"`, `<option value="xa-2">`)
	act.expect(act.get(jurist, overdue+"&district=xa-2"), http.StatusOK, `<option value="xa-2" selected>`)
}
