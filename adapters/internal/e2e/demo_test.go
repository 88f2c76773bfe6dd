package e2e

import (
	"bytes"
	"flag"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine/i18n"
)

var update = flag.Bool("update", false, "take the README's screenshot again")

// Building the sample city takes seconds, so the tests of its screens share one.
func TestTheDemoInABrowser(t *testing.T) {
	browsertest.Chromium(t)
	site := strings.TrimSuffix(startServer(t, "--demo")["url"], "/")

	// The application was accepted on Monday 30 November, so its seven working days ended on Wednesday 9 December.
	for lang, story := range map[i18n.Lang][]string{
		i18n.EN: {"Trần Thị Mai’s application was sent back 3 times and is overdue.", "Trần Văn Sang", "Wednesday 9 Dec", "Leaders of the Committee:"},
		i18n.VI: {"Hồ sơ của Trần Thị Mai bị trả lại 3 lần và đã quá hạn.", "Trần Văn Sang", "09/12", "Lãnh đạo Ủy ban nhân dân:"},
	} {
		t.Run("measures in "+string(lang), func(t *testing.T) { testDemoMeasures(t, site, lang, story) })
	}
	t.Run("roles", func(t *testing.T) { testDemoRoles(t, site) })
	if *update {
		t.Run("picture", func(t *testing.T) { takeReadmePicture(t, site) })
	}
}

// On a screen of 1366 by 768, the pages answer their questions without scrolling, and with few controls.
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
	atMost("top of the picture on the case page", pixels(pictureTop), 400)
	atMost("controls on the case page", b.Controls(), 25)

	b.Open(site + "/demo")
	b.Submit(i18n.T("View as the chair").In(lang))
	inspect("demo-overview")
	atMost("controls on the overview", b.Controls(), 40)
	atMost("height of the overview", pixels(pageHeight), 1000)
}

// Each button of the first screen works by keyboard and without JavaScript.
func testDemoRoles(t *testing.T, site string) {
	b := browsertest.Start(t)
	b.Scripts(false)
	choose := func(button string) {
		b.Open(site + "/demo?lang=en")
		b.TabTo(button)
		b.Press("Enter")
	}
	choose("Other roles")
	b.Expect("Dong Anh commune")
	for _, role := range []struct{ button, officer, page string }{
		{"Open this case", "Trần Văn Sang", "cases"},
		{"View as the chair", "Nguyễn Đức Anh", "city"},
		{"View as the head of a unit", "Trần Văn Sang", ""},
		{"View as a clerk at the counter", "Phạm Thị Em", "reception"},
	} {
		choose(role.button)
		b.Expect("The clock is paused.")
		page := b.Eval(`location.pathname.split("/")[1]`)
		bar := b.Eval(`document.querySelector("header").textContent`)
		if page != role.page || !strings.Contains(bar, role.officer) {
			t.Errorf("%q leads to /%s with the bar %q, want /%s as %s", role.button, page, bar, role.page, role.officer)
		}
		if b.Eval(`document.querySelectorAll('[href="/password"]').length`) != "0" {
			t.Error("the demo offers to change a password that nobody has")
		}
	}
}

// takeReadmePicture saves the first screen in English.
func takeReadmePicture(t *testing.T, site string) {
	file, err := filepath.Abs(filepath.Join(repository, "cmd/motcua/docs/pictures/demo.png"))
	must(t, err)
	out, err := exec.CommandContext(t.Context(), browsertest.Chromium(t), "--headless", "--no-sandbox", "--hide-scrollbars",
		"--user-data-dir="+t.TempDir(), "--window-size=1366,768", "--screenshot="+file, site+"/?lang=en").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	must(t, shrink(file))
	info, err := os.Stat(file)
	must(t, err)
	if info.Size() > 100_000 {
		t.Errorf("the picture is too large: %d bytes", info.Size())
	}
}

// shrink reduces a picture to its most frequent colours, which makes its file much smaller.
func shrink(file string) error {
	b, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	full, err := png.Decode(bytes.NewReader(b))
	if err != nil {
		return err
	}
	count := map[color.Color]int{}
	for y := range full.Bounds().Dy() {
		for x := range full.Bounds().Dx() {
			count[full.At(x, y)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(count), func(a, b color.Color) int { return count[b] - count[a] })
	small := image.NewPaletted(full.Bounds(), colours[:min(len(colours), 256)])
	draw.Draw(small, small.Bounds(), full, image.Point{}, draw.Src)
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small); err != nil {
		return err
	}
	return os.WriteFile(file, out.Bytes(), 0o600)
}
