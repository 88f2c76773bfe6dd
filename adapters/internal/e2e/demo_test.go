package e2e

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine/i18n"
)

var update = flag.Bool("update", false, "take the README's screenshots again")

// Building the sample city takes seconds, so the tests of its screens share one.
func TestDemoInABrowserShowsOverdueCaseInBothLanguagesAndScreensOfEachStaffRole(t *testing.T) {
	browsertest.Chromium(t)
	started := startServer(t, "--demo", "--lang", "en")
	site := strings.TrimSuffix(started["url"], "/")

	// The application was accepted on Monday 30 November, so its seven working days ended on Wednesday 9 December.
	// At 09:00 on Friday, all of Thursday's eight hours and one more have passed.
	for lang, story := range map[i18n.Lang][]string{
		i18n.EN: {
			"Trần Thị Mai’s application is late by 9 h of working time.",
			"Lê Mạnh Cường (Leaders of the Committee) caused all of the delay.", "Not my job",
			"after keeping it for 2 working days", "Delay: time past a step's limit", "Trần Văn Sang", "09/12/2026 17:00",
		},
		i18n.VI: {
			"Hồ sơ của Trần Thị Mai đã trễ hạn 9 giờ làm việc.",
			"Toàn bộ sự chậm trễ là do Lê Mạnh Cường (Lãnh đạo Ủy ban nhân dân).", "Trần Văn Sang", "09/12/2026 17:00",
		},
	} {
		t.Run("measures in "+string(lang), func(t *testing.T) { testDemoMeasures(t, site, lang, story) })
	}
	t.Run("roles", func(t *testing.T) { testDemoRoles(t, site) })
	t.Run("output", func(t *testing.T) { testDemoOutput(t, started["log"]) })
	if *update {
		t.Run("picture", func(t *testing.T) { takeReadmePicture(t, site) })
		t.Run("picture of the map", func(t *testing.T) { takeMapPicture(t, site) })
	}
	t.Run("explanation", func(t *testing.T) { testDemoExplanation(t, site) })
}

// testDemoMeasures checks that the demo's pages show their main facts without scrolling on a screen of 1366 by 768, and
// that they have few controls.
func testDemoMeasures(t *testing.T, site string, lang i18n.Lang, story []string) {
	b := browsertest.Start(t)
	atMost := func(what string, got, limit int) {
		t.Helper()
		t.Logf("%s: %d", what, got)
		if got <= 0 || got > limit {
			t.Errorf("%s: %d, want at most %d", what, got, limit)
		}
	}
	pixels := func(expression string) int {
		t.Helper()
		n, err := strconv.Atoi(b.Eval("Math.ceil(" + expression + ")"))
		must(t, err)
		return n
	}
	inspect := func(name string) {
		t.Helper()
		b.Inspect(name + "-" + string(lang))
		b.Resize(1366, 768)
	}
	const (
		pictureTop = `document.querySelector(".picture .wide svg").getBoundingClientRect().top + scrollY`
		pageHeight = `document.documentElement.scrollHeight`
	)

	b.Open(site + "/?lang=" + string(lang))
	b.Expect(story...)
	inspect("demo")
	atMost("top of the picture on the first screen", pixels(pictureTop), 400)
	atMost("height of the first screen", pixels(pageHeight), 768)

	b.Submit(i18n.T("Open this case").In(lang))
	b.Expect("Trần Thị Mai")
	inspect("demo-case")
	const pictureBottom = `document.querySelector(".picture .wide svg").getBoundingClientRect().bottom + scrollY`
	atMost("bottom of the picture on the overdue case's page", pixels(pictureBottom), 768)
	atMost("controls on the case page", b.Controls(), 25)

	b.Open(site + "/demo")
	b.Submit(i18n.T("What the applicant sees").In(lang))
	b.Expect(i18n.T("for_applicant::Being processed").In(lang), "H99.12.01-261130-0001")

	b.Open(site + "/demo")
	b.Submit(i18n.T("A case between two offices").In(lang))
	b.Expect("Lê Văn Bình", i18n.T("%s follows up", "Ngô Quang Tâm").In(lang))
	inspect("demo-land-office")

	b.Open(site + "/demo")
	b.Submit(i18n.T("One catalogue in all wards").In(lang))
	inspect("demo-coverage")

	b.Open(site + "/demo")
	b.Submit(i18n.T("Ward chair").In(lang))
	inspect("demo-overview")
	atMost("sheets of the printed week", b.Print("demo-week-"+string(lang)), 1)
}

// testDemoRoles checks that each button of the first screen works by keyboard and without JavaScript.
func testDemoRoles(t *testing.T, site string) {
	b := browsertest.Start(t)
	b.Scripts(false)
	choose := func(button string) {
		b.Open(site + "/demo?lang=en")
		b.TabTo(button)
		b.Press("Enter")
	}
	for _, role := range []struct{ button, officer, page, text string }{
		{"Open this case", "Trần Văn Sang", "cases", "Trần Thị Mai"},
		{"The state machine", "Nguyễn Đức Anh", "procedures", "is the bottleneck"},
		{"How a due date is calculated", "Trần Văn Sang", "cases", "Time limits"},
		{"A citizen sent from ward to ward", "Trần Quang Hùng", "cases", "Related cases"},
		{"One catalogue in all wards", "Trần Khánh Linh", "coverage", "procedures are identical in all"},
		{"An auditor’s replay", "Lý Minh Khuê", "cases", "Hash of this entry"},
		{"Counter clerk", "Phạm Thị Em", "reception", ""},
		{"Head of unit", "Trần Văn Sang", "", ""},
		{"Ward chair", "Nguyễn Đức Anh", "city", ""},
		{"City leader", "Trịnh Thu Vân", "city", "Dong Anh commune"},
		{"Auditor", "Lý Minh Khuê", "audit", ""},
		{"Administrator", "Trần Khánh Linh", "admin", ""},
		{"A case between two offices", "Đỗ Đức Sơn", "cases", "Lê Văn Bình"},
	} {
		choose(role.button)
		b.Expect("Demo time is paused.", role.text)
		page := b.Eval(`location.pathname.split("/")[1]`)
		bar := b.Eval(`document.querySelector("header").textContent`)
		if page != role.page || !strings.Contains(bar, role.officer) {
			t.Errorf("%q leads to /%s with the bar %q, want /%s as %s", role.button, page, bar, role.page, role.officer)
		}
		if b.Eval(`document.querySelectorAll('[href="/password"]').length`) != "0" {
			t.Error("the demo offers to change a password that nobody has")
		}
	}

	// The last case is at the land office, whose officers are not among the roles.
	b.TabTo("Handle this case as")
	b.Press("Enter")
	b.Expect("Requested by")
	if strings.Contains(b.Text(), "Handle this case as") {
		t.Error("the holder is offered their own role")
	}

	choose("How a due date is calculated")
	if strings.Contains(b.Eval(`document.body.textContent`), "so the step is not due before the case is") {
		t.Error("the proof takes a return to a step for an extension")
	}

	b.Open(site + "/sign-in")
	b.Expect("View as:")
}

// testDemoOutput checks that standard error has only progress messages, and neither settings nor log records, however
// many pages were opened.
func testDemoOutput(t *testing.T, log string) {
	got, err := os.ReadFile(log)
	must(t, err)
	const want = `Building the sample city: 0%
Building the sample city: 25%
Building the sample city: 50%
Building the sample city: 75%
`
	if string(got) != want {
		t.Errorf("standard error has:\n%s", got)
	}
}

// takeReadmePicture saves the first screen in English.
func takeReadmePicture(t *testing.T, site string) {
	b := browsertest.Start(t)
	b.Resize(1366, 768)
	b.Open(site + "/?lang=en")
	b.SavePicture(filepath.Join(repository, "cmd/motcua/docs/pictures/demo.png"))
}

// takeMapPicture saves the process map to which the first screen links, in English, down to its last ending.
func takeMapPicture(t *testing.T, site string) {
	b := browsertest.Start(t)
	b.Open(site + "/?lang=en")
	b.Submit("The state machine")
	b.Expect("is the bottleneck")

	height, err := strconv.Atoi(b.Eval(`Math.ceil(document.querySelector("main .card").getBoundingClientRect().bottom) + 14`))
	must(t, err)
	b.Resize(1366, height)
	b.SavePicture(filepath.Join(repository, "cmd/motcua/docs/pictures/map.png"))
}

// testDemoExplanation checks that a visitor can ask, explain and accept in the first case, and that one round settles
// its findings. It changes that case.
func testDemoExplanation(t *testing.T, site string) {
	b := browsertest.Start(t)
	openAsChair := func() {
		b.Open(site + "/demo?lang=en")
		b.Submit("Ward chair")
		b.Open(site + "/cases/H99.12.01-261130-0001")
	}

	openAsChair()
	b.Submit("Ask for an explanation")
	b.Eval(`document.querySelector("#do textarea").value = "Why three times?"`)
	b.Submit("Confirm")
	b.Submit("Explain as Lê Mạnh Cường")
	b.Type("Your explanation", "The drawings were wrong.")
	b.Submit("Send the explanation")

	openAsChair()
	b.Expect("Accepting it settles:")
	b.Submit("Accept the explanation")
	b.Expect("Accepted by Nguyễn Đức Anh")
	if strings.Contains(b.Text(), "Not yet explained") {
		t.Errorf("a finding is still unexplained:\n%s", b.Text())
	}
}
