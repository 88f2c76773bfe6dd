package webui

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/casework"
)

var (
	//go:embed templates
	templateFiles embed.FS
	//go:embed static/style/*.css
	styleFiles embed.FS
	//go:embed static/console.js
	script string
	//go:embed static/icon.svg
	icon []byte
)

var templateFolder, _ = fs.Sub(templateFiles, "templates") // the name is valid

// templates holds the templates of all pages in one set, so that any page can use a template that another folder
// defines.
var templates = web.NewTemplates(templateFolder, template.FuncMap{
	"effect":     casework.NewEffectRow,
	"linkedHead": linkedHead,
})

// assetPrefix is the URL path under which the style sheet, the script, the icon and the guide's pictures are served.
// Each file's name contains a hash of its content, so browsers can cache the file for ever.
const assetPrefix = "/assets/"

// assetURL returns the URL of a static file. The URL includes a hash of the content, so that it changes when the file
// does. For example, "console.css" becomes something like "/assets/console.1a2b3c4d5e6f.css".
func assetURL(name string, content []byte) string {
	sum := sha256.Sum256(content)
	ext := path.Ext(name)
	return assetPrefix + strings.TrimSuffix(path.Base(name), ext) + "." + hex.EncodeToString(sum[:6]) + ext
}

// servedAssets returns the contents of all static files, keyed by URL. It also returns the HTML elements with which a
// page loads the style sheet, the icon and the script. Both results are computed once.
var servedAssets = sync.OnceValues(func() (files map[string][]byte, head template.HTML) {
	files = map[string][]byte{}
	add := func(name string, content []byte) string {
		address := assetURL(name, content)
		files[address] = content
		return address
	}

	pictures, _ := fs.Glob(guideFiles, "guide/pictures/*.png") // cannot fail, because the pattern is valid
	for _, name := range pictures {
		picture, _ := guideFiles.ReadFile(name) // reading an embedded file cannot fail
		add(name, picture)
	}

	css := add("console.css", []byte(styleSheet()))
	js := add("console.js", []byte(web.PersonScript+script))
	favicon := add("icon.svg", icon)
	return files, template.HTML(`<link rel="stylesheet" href="` + css + `">
<link rel="icon" href="` + favicon + `">
<script type="module" src="` + js + `"></script>`)
})

// linkedHead returns the HTML elements that load the style sheet, the icon and the script. Templates call it inside a
// page's head element.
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

	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	http.ServeContent(w, r, path.Base(r.URL.Path), time.Time{}, bytes.NewReader(content))
}

// styleSheet returns the CSS for all pages. It concatenates the base style, the styles of case timelines, process maps
// and printed forms, and then the files in static/style in name order.
func styleSheet() string {
	var sheet strings.Builder
	sheet.WriteString(web.Style)
	sheet.WriteString(render.TimelineStyle)
	sheet.WriteString(render.MapStyle)
	sheet.WriteString(slip.Style)

	names, _ := fs.Glob(styleFiles, "static/style/*.css") // cannot fail, because the pattern is valid
	for _, name := range names {
		rules, _ := styleFiles.ReadFile(name) // reading an embedded file cannot fail
		sheet.Write(rules)
	}
	return sheet.String()
}
