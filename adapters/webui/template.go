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

// templates are one set, so a page can use the parts that another area defines.
var templates = web.NewTemplates(templateFolder, template.FuncMap{
	"effect":     casework.NewEffectRow,
	"linkedHead": linkedHead,
})

// assetPrefix is the path of the style sheet, the script, the icon and the guide's pictures. Their names
// contain a hash of their content, so browsers can cache them for ever.
const assetPrefix = "/assets/"

// assetURL returns the address of an asset.
func assetURL(name string, content []byte) string {
	sum := sha256.Sum256(content)
	ext := path.Ext(name)
	return assetPrefix + strings.TrimSuffix(path.Base(name), ext) + "." + hex.EncodeToString(sum[:6]) + ext
}

// servedAssets returns the assets by URL, and the HTML that links to those that every page needs.
var servedAssets = sync.OnceValues(func() (files map[string][]byte, head template.HTML) {
	files = map[string][]byte{}
	add := func(name string, content []byte) string {
		address := assetURL(name, content)
		files[address] = content
		return address
	}

	pictures, _ := fs.Glob(guideFiles, "guide/pictures/*.png") // the pattern is valid
	for _, name := range pictures {
		picture, _ := guideFiles.ReadFile(name) // an embedded file can be read
		add(name, picture)
	}

	css := add("console.css", []byte(styleSheet()))
	js := add("console.js", []byte(script))
	favicon := add("icon.svg", icon)
	return files, template.HTML(`<link rel="stylesheet" href="` + css + `">
<link rel="icon" href="` + favicon + `">
<script type="module" src="` + js + `"></script>`)
})

// linkedHead returns the head elements of a page that the server delivers.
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

// styleSheet returns the complete style sheet: the shared base, the picture of a case, the process map, the slips,
// and the files of static/style in the order of their names.
func styleSheet() string {
	var sheet strings.Builder
	sheet.WriteString(web.Style)
	sheet.WriteString(render.TimelineStyle)
	sheet.WriteString(render.MapStyle)
	sheet.WriteString(slip.Style)

	names, _ := fs.Glob(styleFiles, "static/style/*.css") // the pattern is valid
	for _, name := range names {
		rules, _ := styleFiles.ReadFile(name) // an embedded file can be read
		sheet.Write(rules)
	}
	return sheet.String()
}
