package web

import (
	"bytes"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"sync"
	"text/template/parse"

	"github.com/motcua/motcua/engine/i18n"
)

// Templates are HTML templates in every language. In a template, say takes an [i18n.Msg] and its arguments. So does
// sayVI, for the prescribed forms, which are in Vietnamese on a page of any language. lang returns the page's language.
type Templates struct {
	byLanguage func() map[i18n.Lang]func() *template.Template
}

// NewTemplates returns the templates in the HTML files of a folder, which may also call funcs. Each is named by its
// path, and may lie in a direct subfolder. Those of a language are parsed on first use, which halves the start-up time
// of a program that renders no page.
func NewTemplates(files fs.FS, funcs template.FuncMap) Templates {
	return Templates{sync.OnceValue(func() map[i18n.Lang]func() *template.Template {
		all := map[i18n.Lang]func() *template.Template{}
		for _, l := range i18n.Languages() {
			all[l] = sync.OnceValue(func() *template.Template { return parseTemplates(files, funcs, l) })
		}
		return all
	})}
}

func parseTemplates(files fs.FS, funcs template.FuncMap, l i18n.Lang) *template.Template {
	words := template.FuncMap{
		"tr":   func(msg i18n.Msg, args ...any) string { return msg.In(l, args...) },
		"trVI": func(msg i18n.Msg, args ...any) string { return msg.In(i18n.VI, args...) },
		"lang": func() i18n.Lang { return l },
	}
	all := template.New("").Funcs(words).Funcs(funcs)

	// ParseFS would drop the folders from the names, so that one file could replace another.
	for _, pattern := range []string{"*.html", "*/*.html"} {
		names, _ := fs.Glob(files, pattern) // the pattern is valid
		for _, name := range names {
			text, err := fs.ReadFile(files, name)
			if err != nil {
				panic(err)
			}
			template.Must(all.New(name).Parse(string(text)))
		}
	}

	for _, t := range all.Templates() {
		if t.Tree != nil { // the unnamed root template has no text
			translate(t.Tree.Root, l)
		}
	}
	return all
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
	if len(pipe.Decl) > 0 || len(pipe.Cmds) > 1 || len(args) != 2 || args[0].String() != "tr" {
		return "", false
	}
	msg, ok := args[1].(*parse.StringNode)
	if !ok {
		return "", false
	}
	return i18n.Msg(msg.Text), true
}

// Execute runs the named template.
func (t Templates) Execute(w io.Writer, name string, l i18n.Lang, model any) error {
	if err := t.byLanguage()[l.Known()]().ExecuteTemplate(w, name, model); err != nil {
		return fmt.Errorf("the page cannot be written: %w", err)
	}
	return nil
}

// pagePolicy lets a page load from and send to its own server only, and lets no other page frame it.
const pagePolicy = "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'"

// pageBuffers holds the buffers of Respond.
var pageBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// Respond answers a request with the named template. It buffers the output, so that nothing is sent if the
// template fails.
func (t Templates) Respond(
	w http.ResponseWriter, r *http.Request, status int, name string, l i18n.Lang, model any,
) error {
	body := pageBuffers.Get().(*bytes.Buffer)
	defer pageBuffers.Put(body)
	body.Reset()
	if err := t.Execute(body, name, l, model); err != nil {
		return err
	}

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", pagePolicy)
	w.WriteHeader(status)
	_, _ = w.Write(RequestOf(r.Context()).Rebase(body.Bytes())) // a failed write means that the client has gone
	return nil
}
