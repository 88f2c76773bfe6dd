package webui

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"sync"
	"text/template/parse"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

var (
	//go:embed *.html
	templateFiles embed.FS
	//go:embed style/*.css
	styleFiles embed.FS
	//go:embed console.js
	script string
	//go:embed icon.svg
	icon []byte
)

// templates holds the parsed templates for each language. They are parsed on first use,
// which halves the start-up time of a program that renders no page. In a template, say
// takes an [i18n.Msg] and its arguments. So does sayVI, for the prescribed forms, which are
// in Vietnamese on a page of any language.
var templates = sync.OnceValue(func() map[i18n.Lang]func() *template.Template {
	all := map[i18n.Lang]func() *template.Template{}
	for _, l := range i18n.Languages() {
		all[l] = lazyTemplates(l)
	}
	return all
})

// lazyTemplates returns a function that gives the templates of a language. It parses them on its first call.
func lazyTemplates(l i18n.Lang) func() *template.Template {
	return sync.OnceValue(func() *template.Template {
		funcs := template.FuncMap{
			"say":        func(msg i18n.Msg, args ...any) string { return say(l, msg, args...) },
			"sayVI":      func(msg i18n.Msg, args ...any) string { return say(i18n.VI, msg, args...) },
			"lang":       func() i18n.Lang { return l },
			"effect":     newEffectRow,
			"inlineHead": inlineHead,
			"linkedHead": linkedHead,
		}
		all := template.Must(template.New("").Funcs(funcs).ParseFS(templateFiles, "*.html"))

		for _, t := range all.Templates() {
			if t.Tree != nil { // the unnamed root template has no text
				translate(t.Tree.Root, l)
			}
		}
		return all
	})
}

// translate replaces each action that is just say with one string by its text, so that it costs no
// calls by reflection whenever a page is written.
func translate(list *parse.ListNode, l i18n.Lang) {
	if list == nil { // a branch without an else, or a node that is no branch
		return
	}

	for i, node := range list.Nodes {
		var branch parse.BranchNode
		switch n := node.(type) {
		case *parse.IfNode:
			branch = n.BranchNode
		case *parse.WithNode:
			branch = n.BranchNode
		case *parse.RangeNode:
			branch = n.BranchNode
		case *parse.ActionNode:
			if msg, ok := constantText(n.Pipe); ok {
				escaped := template.HTMLEscapeString(msg.In(l)) // html/template does not escape a text node
				list.Nodes[i] = &parse.TextNode{NodeType: parse.NodeText, Pos: n.Pos, Text: []byte(escaped)}
			}
		}

		translate(branch.List, l)
		translate(branch.ElseList, l)
	}
}

// constantText returns the text of a pipeline that is just say with one string.
func constantText(pipe *parse.PipeNode) (_ i18n.Msg, ok bool) {
	args := pipe.Cmds[0].Args
	if len(pipe.Decl) > 0 || len(pipe.Cmds) > 1 || len(args) != 2 || args[0].String() != "say" {
		return "", false
	}
	msg, ok := args[1].(*parse.StringNode)
	if !ok {
		return "", false
	}
	return i18n.Msg(msg.Text), true
}

// execute runs the named template.
func execute(w io.Writer, name string, l i18n.Lang, model any) error {
	if err := templates()[l.Known()]().ExecuteTemplate(w, name, model); err != nil {
		return fmt.Errorf("the page cannot be written: %w", err)
	}
	return nil
}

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

// styleSheet returns the complete style sheet: the shared base, the picture of a case, the process map, and
// the files of the folder style in the order of their names.
func styleSheet() string {
	var sheet strings.Builder
	sheet.WriteString(web.Style)
	sheet.WriteString(render.TimelineStyle)
	sheet.WriteString(render.MapStyle)

	names, _ := fs.Glob(styleFiles, "style/*.css") // the pattern is valid
	for _, name := range names {
		rules, _ := styleFiles.ReadFile(name) // an embedded file can be read
		sheet.Write(rules)
	}
	return sheet.String()
}

// inlineHead returns the head elements of a self-contained page: the style, the script, and a
// Content-Security-Policy that allows only these two.
var inlineHead = sync.OnceValue(func() template.HTML {
	css := styleSheet()
	policy := "default-src 'none'; style-src " + web.HashSource(css) +
		"; script-src " + web.HashSource(script) + "; base-uri 'none'; form-action 'none'"
	return template.HTML(`<meta http-equiv="Content-Security-Policy" content="` + policy + `">
<style>` + css + `</style>
<script type="module">` + script + `</script>`)
})
