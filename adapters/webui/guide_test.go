package webui_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// boldWords matches what a guide has in bold. Words that end in a punctuation mark head a paragraph.
var boldWords = regexp.MustCompile(`\*\*([^*]+?)([.:,]?)\*\*`)

// stringLiteral matches a string in Go or in a template that begins with a letter and has no markup.
var stringLiteral = regexp.MustCompile(`"\pL[^"<>{}\n]*"`)

// unknownButtons returns the buttons and pages that a guide names and the source does not.
func unknownButtons(guide, source string) (unknown []string) {
	for _, bold := range boldWords.FindAllStringSubmatch(guide, -1) {
		if words := strings.Join(strings.Fields(bold[1]), " "); bold[2] == "" && !strings.Contains(source, `"`+words+`"`) {
			unknown = append(unknown, words)
		}
	}
	return unknown
}

func TestTheGuideNamesWhatThePagesHave(t *testing.T) {
	act := newFixture(t)
	read := func(pattern string) (all string) {
		names, _ := filepath.Glob(pattern)
		for _, name := range names {
			text, err := os.ReadFile(name)
			if act.check(err); !strings.HasSuffix(name, "_test.go") {
				all += string(text)
			}
		}
		return all
	}
	claim := casefile.BuiltinTitle(engine.Claim) // the engine names this button
	source := `"` + claim.VI + `" "` + claim.EN + `" `
	for _, literal := range stringLiteral.FindAllString(read("*.go")+read("*.html"), -1) {
		message, _ := strconv.Unquote(literal) // "" for what only looks like a literal
		text := i18n.T(i18n.Msg(message))
		source += `"` + text.VI + `" "` + text.EN + `" `
	}
	vi := read("guide/README.vi.md")
	en := read("guide/README.md")
	if unknown := unknownButtons(vi+en+"**Press here**", source); len(unknown) != 1 {
		t.Errorf("no page has %q, of which only the last is planted", unknown)
	}
	for _, part := range []string{"\n#", "\n- ", "\n\n", "**"} {
		if strings.Count(vi, part) != strings.Count(en, part) {
			t.Errorf("the two languages differ in their number of %q", part)
		}
	}
	act.expect(act.get("", "/guide"), http.StatusOK, ">Hướng dẫn cho xã, phường</h1>")
}
