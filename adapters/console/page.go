package console

import (
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"
	"sync"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/thread"
)

var (
	//go:embed *.html
	templateFiles embed.FS
	//go:embed font/*.woff2
	fontFiles embed.FS
	//go:embed console.css
	style string
	//go:embed console.js
	script string
	//go:embed icon.svg
	icon []byte
)

// unicodeRanges are the letters of each part of the font. Browsers take from a part
// only what falls into its range.
var unicodeRanges = [...][2]string{
	{"latin", "U+0-FF,U+2000-206F,U+2191,U+2193,U+2212"},
	{"vietnamese", "U+102-103,U+110-111,U+128-129,U+168-169,U+1A0-1A1,U+1AF-1B0,U+300-303,U+309,U+323,U+1EA0-1EF9,U+20AB"},
}

// styleSheet is the whole style, with the upright fonts where source says they are.
func styleSheet(urlOf func(file string) string) string {
	return uprightFaces(urlOf) + thread.Style + style
}

func uprightFaces(urlOf func(file string) string) string {
	return fontFaces(urlOf, "normal", 500, 700, 800)
}

func fontFaces(urlOf func(file string) string, slant string, weights ...int) string {
	var css strings.Builder
	for _, weight := range weights {
		for _, r := range unicodeRanges {
			fmt.Fprintf(&css, "@font-face{font-family:\"Alegreya Sans\";font-style:%s;font-weight:%d;font-display:swap;src:url(%s);unicode-range:%s}\n",
				slant, weight, urlOf(fmt.Sprintf("font/alegreya-sans-%s-%d-%s.woff2", r[0], weight, slant)), r[1])
		}
	}
	return css.String()
}

func readFont(file string) []byte {
	b, err := fontFiles.ReadFile(file)
	if err != nil {
		panic(err) // it is embedded: only a wrong name does this
	}
	return b
}

func fontDataURL(file string) string {
	return "data:font/woff2;base64," + base64.StdEncoding.EncodeToString(readFont(file))
}

// Fonts is a style sheet that holds the letters of the pages, for a drawing that is to
// stand alone: its labels are placed by their widths.
func Fonts() string { return fontFaces(fontDataURL, "normal", 500, 700) }

// inlineHead is what a page begins with that is one file: its policy, its style with the fonts,
// and its script. The policy admits these very texts and nothing else.
var inlineHead = sync.OnceValue(func() template.HTML {
	css := styleSheet(fontDataURL)
	policy := "default-src 'none'; font-src data:; style-src " + httpapi.HashSource(css) + "; script-src " + httpapi.HashSource(script) + "; base-uri 'none'; form-action 'none'"
	return template.HTML(`<meta http-equiv="Content-Security-Policy" content="` + policy + `">
<style>` + css + `</style>
<script type="module">` + script + `</script>`)
})

// templates are the pages by language, parsed when the first one is written: a program
// that writes none starts in half the time. In them, say chooses between the two
// languages, which stand side by side.
var templates = map[i18n.Lang]func() *template.Template{i18n.VI: lazyTemplates(i18n.VI), i18n.EN: lazyTemplates(i18n.EN)}

func lazyTemplates(l i18n.Lang) func() *template.Template {
	return sync.OnceValue(func() *template.Template {
		return template.Must(template.New("").Funcs(template.FuncMap{
			"say":        func(vi, en string, args ...any) string { return say(l, vi, en, args...) },
			"lang":       func() i18n.Lang { return l },
			"inlineHead": inlineHead,
			"linkedHead": linkedHead,
		}).ParseFS(templateFiles, "*.html"))
	})
}

// say writes a sentence in one of two languages. "(s)" in English is the plural
// of the first argument.
func say(l i18n.Lang, vi, en string, args ...any) string {
	text := i18n.Text{VI: vi, EN: en}.In(l)
	if l == i18n.EN && len(args) > 0 {
		plural := "s"
		if fmt.Sprint(args[0]) == "1" { // of whatever type
			plural = ""
		}
		text = strings.ReplaceAll(text, "(s)", plural)
	}
	if len(args) == 0 {
		return text
	}
	return fmt.Sprintf(text, args...)
}

// execute fills a page. Every language but English is Vietnamese.
func execute(w io.Writer, name string, l i18n.Lang, model any) error {
	if l != i18n.EN {
		l = i18n.VI
	}
	if err := templates[l]().ExecuteTemplate(w, name, model); err != nil {
		return fmt.Errorf("không viết được trang | the page cannot be written: %w", err)
	}
	return nil
}
