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

// assets is where served pages find style, script and fonts. Each has a name that changes
// with its content, so browsers keep it for good.
const assets = "/assets/"

// fontSheet has the fonts alone, under a name that stays, for the pages of a sign-in that
// stands before these.
const fontSheet = assets + "fonts.css"

// served are the assets by name, and what a served page begins with.
var served = sync.OnceValues(func() (files map[string][]byte, head template.HTML) {
	files = map[string][]byte{}
	add := func(name string, content []byte) string {
		sum := sha256.Sum256(content)
		base, ext := strings.TrimSuffix(path.Base(name), path.Ext(name)), path.Ext(name)
		address := assets + base + "." + hex.EncodeToString(sum[:6]) + ext
		files[address] = content
		return address
	}
	source := func(file string) string { return add(file, font(file)) }
	css := add("console.css", []byte(faces(source, "italic", 500)+sheet(source)))
	files[fontSheet] = []byte(upright(source))
	js, door := add("console.js", []byte(script)), add("icon.svg", icon)
	return files, template.HTML(`<link rel="stylesheet" href="` + css + `">
<link rel="icon" href="` + door + `">
<script type="module" src="` + js + `"></script>`)
})

// link is what a served page begins with.
func link() template.HTML {
	_, head := served()
	return head
}

func asset(w http.ResponseWriter, r *http.Request) {
	files, _ := served()
	content, there := files[r.URL.Path]
	if !there {
		http.NotFound(w, r)
		return
	}
	lasts := "public, max-age=31536000, immutable"
	if r.URL.Path == fontSheet {
		lasts = "public, max-age=3600"
	}
	w.Header().Set("Cache-Control", lasts)
	http.ServeContent(w, r, path.Base(r.URL.Path), time.Time{}, bytes.NewReader(content))
}
