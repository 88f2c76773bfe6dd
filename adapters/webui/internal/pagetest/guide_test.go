package pagetest

import (
	"flag"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// boldWords matches what a guide has in bold. Words that end in a punctuation mark head a paragraph.
var boldWords = regexp.MustCompile(`\*\*([^*]+?)([.:,]?)\*\*`)

// stringLiteral matches a string in Go or in a template that begins with a letter and has no markup.
var stringLiteral = regexp.MustCompile(`"\pL[^"<>{}\n]*"`)

// unknownButtons returns the buttons and pages that a guide names and that are not among the quoted labels.
func unknownButtons(guide, labels string) (unknown []string) {
	for _, bold := range boldWords.FindAllStringSubmatch(guide, -1) {
		if words := strings.Join(strings.Fields(bold[1]), " "); bold[2] == "" && !strings.Contains(labels, `"`+words+`"`) {
			unknown = append(unknown, words)
		}
	}
	return unknown
}

func TestGuideQuotesOnlyLabelsThatPagesHave(t *testing.T) {
	act := newFixture(t)
	read := func(pattern string) (all string) {
		names, _ := filepath.Glob(filepath.Join("../..", pattern))
		for _, name := range names {
			text, err := os.ReadFile(name)
			if act.check(err); !strings.HasSuffix(name, "_test.go") {
				all += string(text)
			}
		}
		return all
	}
	labels := `"Rút lại yêu cầu bổ sung" "Take back the request for documents" `
	// The engine names these buttons.
	for _, event := range []string{engine.Claim, engine.Forward, engine.TakeBack, engine.Pay, engine.PayOut} {
		title := journal.BuiltinTitle(event)
		labels += `"` + title.VI + `" "` + title.EN + `" `
	}
	file, err := procedures.Load("certified-copy")
	act.check(err)
	machine, _, diags := source.Procedure("certified-copy.yaml", file, procedures.Load)
	if machine == nil {
		t.Fatal(diags)
	}
	stamp := machine.Event("stamp_and_give").Title // the same-day procedures name this button
	labels += `"` + stamp.VI + `" "` + stamp.EN + `" `
	pages := read("*.go") + read("internal/*/*.go") + read("templates/*.html") + read("templates/*/*.html")
	for _, literal := range stringLiteral.FindAllString(pages, -1) {
		message, _ := strconv.Unquote(literal) // "" for what only looks like a literal
		text := i18n.T(i18n.Msg(message))
		labels += `"` + text.VI + `" "` + text.EN + `" `
	}
	vi := read("guide/README.vi.md")
	en := read("guide/README.md")
	if unknown := unknownButtons(vi+en+"**Press here**", labels); len(unknown) != 1 {
		t.Errorf("no page has %q, of which only the last is planted", unknown)
	}
	for _, part := range []string{"\n#", "\n- ", "\n\n", "**"} {
		if strings.Count(vi, part) != strings.Count(en, part) {
			t.Errorf("the two languages differ in their number of %q", part)
		}
	}
	act.expect(act.get("", "/guide"), http.StatusOK, ">Hướng dẫn cho xã, phường</h1>")
}

var update = flag.Bool("update", false, "take the pictures of the guide again")

// Pixels depend on the machine's fonts, so the test compares the text of each page with its text when the screenshot
// was taken.
func TestThePicturesOfTheGuideAreUpToDate(t *testing.T) {
	c := newBusyCounter(t)
	advance := func(d time.Duration) {
		now, err := c.Now(t.Context())
		c.check(err)
		c.check(c.Advance(t.Context(), now.Add(d)))
	}
	returned := c.fileMaritalStatus("em", "Mai Thị Hoa", "em accept")
	transition := func(cmd engine.Command) {
		_, err := c.in("phuong-hoan-kiem").Do(t.Context(), returned, cmd)
		c.check(err)
	}
	advance(3 * time.Hour)
	transition(engine.Command{Actor: "nga", Event: "submit"})
	advance(3 * time.Hour)
	transition(engine.Command{Actor: "anh", Event: "send_back", Input: map[string]any{engine.KeyReason: "Ghi lại nơi cư trú"}})
	c.fileMaritalStatus("em", "Phan Văn Lộc", "em accept", "nga claim")
	advance(time.Hour)
	c.fileMaritalStatus("em", "Ngô Thu Trang", "em accept")

	c.checkPictures(
		guidePicture{"work", "nga", "/", 540},
		guidePicture{"counter", "em", "/reception", 970},
		guidePicture{"case", "nga", "/cases/" + returned, 586},
	)

	// A leader's pages need some weeks of work.
	newCrowdedWard(t).checkPictures(guidePicture{"week", "chi", "/city", 864})
	newQueuedWard(t).checkPictures(guidePicture{"map", "chi", "/procedures/permit", 700})
}

// guidePicture describes a screenshot for the guide: the top of a page, as a given user sees it.
type guidePicture struct {
	name, user, address string
	height              int
}

// checkPictures fails the test if the text of a page has changed since its screenshot was taken. With -update it takes
// a new screenshot.
func (act *fixture) checkPictures(pictures ...guidePicture) {
	var user string
	b, site := act.browse(&user)
	for _, picture := range pictures {
		for _, lang := range []string{"en", "vi"} {
			user = picture.user
			b.Resize(1200, picture.height)
			b.Open(site + picture.address + "?lang=" + lang)
			words := b.Eval("document.body.innerText") + "\n"

			name := picture.name + "." + lang
			wordsFile := filepath.Join("testdata", "guide", name+".txt")
			if *update {
				b.SavePicture(filepath.Join("../../guide/pictures", name+".png"))
				act.check(os.WriteFile(wordsFile, []byte(words), 0o600))
			}

			pictured, err := os.ReadFile(wordsFile)
			act.check(err)
			if !slices.Equal(strings.Fields(words), strings.Fields(string(pictured))) {
				act.t.Errorf("the picture %s is out of date; run this test with -update. The page now says:\n%s", name, words)
			}
		}
	}
}

func TestEveryImageOnGuidePageIsServedAsPNG(t *testing.T) {
	act := newFixture(t)
	pictures := regexp.MustCompile(`<img src="([^"]+)"`).FindAllStringSubmatch(act.get("", "/guide").text, -1)
	if len(pictures) != 5 {
		t.Errorf("the guide has the pictures %q, want five", pictures)
	}
	for _, picture := range pictures {
		if got := act.get("", picture[1]); got.Code != http.StatusOK || got.Header().Get("Content-Type") != "image/png" {
			t.Errorf("%s: status %d, %s", picture[1], got.Code, got.Header().Get("Content-Type"))
		}
	}
}
