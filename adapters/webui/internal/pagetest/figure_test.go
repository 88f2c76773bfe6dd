package pagetest

import (
	"html"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var (
	figureLink   = regexp.MustCompile(`(?s)<a [^>]*href="(/cases(?:\?[^"]*)?)"[^>]*>(.*?)</a>`)
	tooltip      = regexp.MustCompile(`(?s)<title>.*?</title>`)
	amountOfTime = regexp.MustCompile(`\d (phút|giờ|ngày)`)
	casesBehind  = regexp.MustCompile(`ở (\d+) hồ sơ`)
	digits       = regexp.MustCompile(`\d+`)
)

// claimOf returns the number of cases that the content of a link states, or 0 if it has no number. It returns -1 for an
// amount of time, whose link must lead to at least one case.
func claimOf(content string) int {
	if dots := strings.Count(content, `class="m-dot`); dots > 0 { // a card of the map
		return dots
	}
	// the link also counts steps, transitions or findings
	if both := casesBehind.FindStringSubmatch(content); both != nil {
		content = both[1]
	}

	words := strings.TrimSpace(markup.ReplaceAllString(tooltip.ReplaceAllString(content, ""), ""))
	if words == "" { // a bar or a line, whose tooltip ends with its figure
		words = markup.ReplaceAllString(content[strings.LastIndex(content, ": ")+1:], "")
	}
	if amountOfTime.MatchString(words) {
		return -1
	}
	claim, _ := strconv.Atoi(digits.FindString(words))
	return claim
}

// followFigures follows every linked figure on a page, and checks that the heading and the rows of the linked list
// agree with the figure. The least parameter is the minimum number of figures. A count that is not a link fails the
// test too.
func (act *fixture) followFigures(officer, address string, least int) {
	act.t.Helper()
	links := figureLink.FindAllStringSubmatch(act.get(officer, address).Body.String(), -1)
	if len(links) < least {
		act.t.Errorf("%s has only %d figures", address, len(links))
	}

	for _, link := range links {
		claim, rows := claimOf(link[2]), 0
		for next := link; next != nil && claim != 0; {
			list := act.get(officer, html.UnescapeString(next[1]))
			isHeadingRight := claim < 0 || strings.Contains(list.text, "<b>"+strconv.Itoa(claim)+" hồ sơ</b>")
			if list.Code != http.StatusOK || !isHeadingRight {
				act.t.Errorf("%s has status %d, or does not count %d cases", next[1], list.Code, claim)
			}
			rows, next = rows+len(listedCase.FindAllString(list.text, -1)), nextPage.FindStringSubmatch(list.text)
		}
		if isTime := claim < 0; (isTime && rows == 0) || (!isTime && rows != claim) {
			act.t.Errorf("%q opens %d cases at %s", link[2], rows, link[1])
		}
	}
	act.expectNoBareCount(officer, address)
}

// withoutCounts match the parts of an English page whose numbers are linked, or count no cases.
var withoutCounts = []string{
	`^.*?<main[^>]*>|</main>.*`,
	`<h1>\d+ cases? to work on.*?</h1>`, // above "My unit", it is about the first tab
	`<a [^>]*href=.*?</a>`,
	tooltip.String() + `|<p class="hid">.*?</p>`, // these say in words what a drawing shows
	`<summary.*?</summary>`,                      // that of an exception has its links below it
	`<table class="transitions">.*|<ul class="lines muted">.*?</ul>|<p class="eyebrow">.*?</p>`,
	`<g class="m-number".*?</g>|<p class="week-axis">.*?</p>`,
	`<small class="whole">.*?</small>|<p class="card-foot praise">.*?</p>`,
	`<th .*?</th>`, // titles
	markup.String(),
	`\b\d+([/:-]\d+)+|\d+ (Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\w*|\b20\d\d\b`,
	`[\d.]+ ?(%|h\b|min|(working )?(hour|day)s?|districts?)|present on \d+ of`,
	`(?i)(steps?|usually|median is|team) [A-Z]?[\d.]+|×[\d.]+`,
	`\b0( of \d+)?\b|[Ll]ast 4 weeks|weeks? \d+(( to |–)\d+)?|\d+ loops?|came back \d+ times?`,
}

// expectNoBareCount fails if a page has a number that is not a link, unless it is known to count no cases.
func (act *fixture) expectNoBareCount(officer, address string) {
	act.t.Helper()
	text := act.getInEnglish(officer, address).text
	for _, pattern := range withoutCounts {
		text = regexp.MustCompile("(?s)"+pattern).ReplaceAllString(text, " ")
	}

	text = strings.Join(strings.Fields(text), " ")
	for _, bare := range regexp.MustCompile(`\D{0,40}\d+\D{0,25}`).FindAllString(text, -1) {
		act.t.Errorf("%s has a number without a link: %q", address, bare)
	}
}

func TestEveryCountLinkOnReportPagesOpensListWithThatManyCases(t *testing.T) {
	p, overdue := newBusyWard(t)
	p.transition(overdue, "chi", "claim")
	for _, period := range []string{"", "2026-W48", "2026-W47..2026-W49", "2026-11"} {
		p.followFigures("chi", "/city?period="+period, 1)
	}
	p.followFigures("chi", "/procedures/permit", 2) // the pending and the overdue
	p.followFigures("chi", "/officers/chi", 1)
	p.followFigures("chi", "/?tab=unit", 4) // the same two, of the unit and of Chi
}

// Vũ Nam's case has gone to the signer and back several times, so one case accounts for several steps and transitions.
func TestProcedureAndOfficerPagesShowDistinctCaseCountBesideStepAndSendBackCounts(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Vũ Nam")
	for range 2 {
		p.transition(number, "an", "submit")
		p.transition(number, "chi", "send_back")
	}
	p.transition(number, "an", "ask")

	p.expect(p.getInEnglish("chi", "/procedures/permit"), http.StatusOK, "2 returns in 1 case", "2 times in 1 case")
	p.expect(p.getInEnglish("chi", "/officers/chi"), http.StatusOK, "2 steps in 1 case")
	p.followFigures("chi", "/procedures/permit", 8)
	p.followFigures("chi", "/officers/chi", 5)
}

// Chi has 8 hours to sign. She took 16 for each of six cases, and has had Hải's for 64.
func TestListOfDelayedCasesShowsHoursOverTimeLimitForEachCase(t *testing.T) {
	p := newSlowSigner(t)
	page := p.getInEnglish("chi", "/cases?overrun_in=2026-W48&charged=chi")
	const whose = " of overrun in working time, charged to "
	if short, long := strings.Count(page.text, ">8 h"+whose), strings.Count(page.text, ">56 h"+whose); short != 6 || long != 1 {
		t.Errorf("%d cases have 8 hours of excess, and %d have 56, in:\n%s", short, long, page.text)
	}
	p.followFigures("chi", "/officers/chi", 12)
	p.expect(p.get("binh", "/cases?worked_in=2026-W48&worker=chi"), http.StatusForbidden)
}

// Reassigning also takes the cases that are waiting, which the list of pending cases omits.
func TestOnlyAListOfAllOfAnOfficersCasesOffersToReassignThem(t *testing.T) {
	p := newFixture(t)
	p.transition(p.fileCase("Lý Thu"), "binh", "claim")
	p.expect(p.getInEnglish("an", "/cases?officer=binh&open"), http.StatusOK, "Reassign them all")
	p.expectNone(p.getInEnglish("an", "/cases?officer=binh&pending"), "Reassign them all")
}

// The tax office has had Nam's case for eleven days, and was allowed two.
func TestOverviewRowOfExternalAgencyLinksToCasesWaitingForIt(t *testing.T) {
	const wait = "waits_for: agency\n    agency: Cơ quan thuế | Tax office"
	p := newFixtureWith(t, strings.NewReplacer("waits_for: applicant", wait, "30 days", "2 days").Replace(permit))
	waiting := p.fileCase("Vũ Nam")
	p.transition(waiting, "an", "ask")
	p.fileCase("Lý Thu")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 11)))

	p.followFigures("chi", "/city", 7)
	for _, title := range []string{"Tax+office", "C%C6%A1+quan+thu%E1%BA%BF"} {
		if got := p.listed("chi", "/cases?agency="+title); len(got) != 1 || !strings.HasSuffix(waiting, got[0]) {
			t.Errorf("%s is awaited by %q", title, got)
		}
	}
}
