package console

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"html/template"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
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
