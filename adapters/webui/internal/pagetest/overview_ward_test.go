package pagetest

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

// newNestedWard returns a ward whose desk and leaders are both under a committee, which Dung heads. One application was
// handled by both units, and is overdue with the leaders. Another is on time at the desk. One internal task is overdue.
func newNestedWard(t *testing.T) (act *fixture, overdue, task string) {
	chore := strings.NewReplacer(
		"procedure: permit", "procedure: chore\ninternal: true", "Cấp giấy phép | Permit", "Nhiệm vụ | Chore",
		"issues: receipt, ", "", "waits_for: applicant", "waits_for: agency", "[reason, lacks]", "[reason]",
	).Replace(permit)
	act = newFixtureOf(t, func(name string) ([]byte, error) {
		return []byte(map[string]string{"permit": permit, "chore": chore}[name]), nil
	})
	act.load(strings.NewReplacer(
		"units:\n", "units:\n  ubnd: {title: Ủy ban | Committee, head: dung, officers: {dung: {name: Vũ Dũng, roles: [signer]}}}\n",
		"level: commune,", "parent: ubnd,", "{version: 1}}", "{version: 1}, chore: {version: 1}}",
	).Replace(wardFile))

	overdue = act.fileCase("Trần Thị Nở")
	opened, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{
		Procedure: "chore", Command: engine.Command{Actor: "an", Input: map[string]any{"owner": "Nạo vét kênh"}},
	})
	act.check(err)
	for _, number := range []string{overdue, opened.Number} {
		act.transition(number, "an", "submit")
	}
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	act.fileCase("Lê Văn Tám")
	return act, overdue, opened.Number
}

var linkToCases = regexp.MustCompile(`href="(/cases\?[^"]*)"`)

func TestHeadsFirstPageIncludesUnitsUnderTheirs(t *testing.T) {
	act, overdue, task := newNestedWard(t)
	page := act.getInEnglish("dung", "/?tab=unit")
	act.expectLines(page, "Committee (with the units under it) 1 2 1 of 1 0", "Vũ Dũng 0 0", "Leaders unit 1 1 1 of 1 0", "Desk unit 0 1 0 of 1 0")

	followed := 0
	for _, link := range linkToCases.FindAllStringSubmatch(page.text, -1) {
		if strings.Contains(link[1], "sub_units") {
			list := act.get("dung", link[1])
			act.expect(list, http.StatusOK, overdue)
			act.expectNone(list, task)
			followed++
		}
	}
	if followed != 3 {
		t.Errorf("%d figures link to the cases of the whole committee, want 3", followed)
	}

	// The overview's rows must add up to its total.
	act.expectLines(act.getInEnglish("dung", "/city"), "Leaders 1 1 1 of 1 0", "Desk 0 1 0 of 1 0")
}

func TestOverviewGivesInternalTasksTheirOwnLine(t *testing.T) {
	act, overdue, task := newNestedWard(t)
	page := act.getInEnglish("dung", "/city")
	act.expect(page, http.StatusOK, "1 application is overdue", "1 internal task is overdue",
		"2 applications are pending", "1 open (1 overdue). In this period: 0 done in time, 1 late, 0 cancelled",
		"they do count among the cases that are step late")
	act.expect(act.get("dung", "/city"), http.StatusOK, "Nhiệm vụ nội bộ")

	_, headline, _ := strings.Cut(page.text, "<h1>")
	list := act.get("dung", linkToCases.FindStringSubmatch(headline)[1])
	act.expect(list, http.StatusOK, overdue)
	act.expectNone(list, task)
}

func TestNestedUnitsAndTasksFitTheirPagesInBrowser(t *testing.T) {
	act, _, _ := newNestedWard(t)
	user := "dung"
	b, site := act.browseWithDownloads(&user)
	for _, lang := range []string{"vi", "en"} {
		b.Open(site + "/?tab=unit&lang=" + lang)
		b.Inspect("nested-units-" + lang)
		b.Open(site + "/city?lang=" + lang)
		b.Inspect("overview-with-tasks-" + lang)
	}
}
