package console

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"html/template"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/view/thread"
)

// assetPrefix is where served pages find style, script and fonts. Each has a name that changes
// with its content, so browsers keep it for good.
const assetPrefix = "/assets/"

// fontSheetURL has the fonts alone, under a name that stays, for the pages of a sign-in that
// stands before these.
const fontSheetURL = assetPrefix + "fonts.css"

// servedAssets are the assets by name, and what a served page begins with.
var servedAssets = sync.OnceValues(func() (files map[string][]byte, head template.HTML) {
	files = map[string][]byte{}
	add := func(name string, content []byte) string {
		sum := sha256.Sum256(content)
		base, ext := strings.TrimSuffix(path.Base(name), path.Ext(name)), path.Ext(name)
		address := assetPrefix + base + "." + hex.EncodeToString(sum[:6]) + ext
		files[address] = content
		return address
	}
	source := func(file string) string { return add(file, readFont(file)) }
	css := add("console.css", []byte(fontFaces(source, "italic", 500)+styleSheet(source)))
	files[fontSheetURL] = []byte(uprightFaces(source))
	js, door := add("console.js", []byte(script)), add("icon.svg", icon)
	return files, template.HTML(`<link rel="stylesheet" href="` + css + `">
<link rel="icon" href="` + door + `">
<script type="module" src="` + js + `"></script>`)
})

// linkedHead is what a served page begins with.
func linkedHead() template.HTML {
	_, head := servedAssets()
	return head
}

func serveAsset(w http.ResponseWriter, r *http.Request) {
	files, _ := servedAssets()
	content, ok := files[r.URL.Path]
	if !ok {
		http.NotFound(w, r)
		return
	}
	cacheControl := "public, max-age=31536000, immutable"
	if r.URL.Path == fontSheetURL {
		cacheControl = "public, max-age=3600"
	}
	w.Header().Set("Cache-Control", cacheControl)
	http.ServeContent(w, r, path.Base(r.URL.Path), time.Time{}, bytes.NewReader(content))
}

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
