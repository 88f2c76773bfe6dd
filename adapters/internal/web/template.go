package web

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"sync"
	"text/template/parse"

	"github.com/motcua/motcua/engine/i18n"
)

// Templates is a set of HTML templates that can be rendered in any supported language. The templates can call these
// functions:
//
//   - tr translates an [i18n.Msg] into the page's language, and formats it with any further arguments.
//   - trVI is like tr, but always gives Vietnamese. It is for forms whose wording is prescribed by law.
//   - lang returns the page's language.
type Templates struct {
	byLanguage func() map[i18n.Lang]func() *template.Template
}

// NewTemplates returns the templates in the .html files of a file system's root and immediate subdirectories. Each
// template is named by its path, and may call the functions in funcs. The templates are parsed on first use in each
// language, to keep start-up fast. An invalid template causes a panic at that point.
func NewTemplates(files fs.FS, funcs template.FuncMap) Templates {
	return Templates{sync.OnceValue(func() map[i18n.Lang]func() *template.Template {
		all := map[i18n.Lang]func() *template.Template{}
		for _, l := range i18n.Languages() {
			all[l] = sync.OnceValue(func() *template.Template { return parseTemplates(files, funcs, l) })
		}
		return all
	})}
}

// listTemplates defines "listField" and "listTable", which every set of templates can use.
//
//go:embed list.html
var listTemplates string

// parseTemplates parses the .html templates in a file system's root and immediate subdirectories, for rendering in the
// given language. It panics if a file cannot be read or parsed.
func parseTemplates(files fs.FS, funcs template.FuncMap, l i18n.Lang) *template.Template {
	words := template.FuncMap{
		"tr":   func(msg i18n.Msg, args ...any) string { return msg.In(l, args...) },
		"trVI": func(msg i18n.Msg, args ...any) string { return msg.In(i18n.VI, args...) },
		"lang": func() i18n.Lang { return l },
	}
	all := template.New("").Funcs(words).Funcs(funcs)
	template.Must(all.New("lists").Parse(listTemplates))

	// Do not use ParseFS, because it names templates by their base name, so files in different directories could
	// replace each other.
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

// translate speeds up a parsed template by translating its constant messages into language l in advance. It modifies
// the parse tree in place, replacing each action of the form {{tr "text"}} with the translated text. That saves a call
// by reflection each time the page is rendered.
func translate(list *parse.ListNode, l i18n.Lang) {
	if list == nil { // a branch without an else, or a node that is not a branch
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

// constantText returns the message in a template action of the form {{tr "text"}}, which can be translated in advance.
// It returns false for any other action, including a call of tr with further arguments.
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

// Execute renders the named template to w in language l. The model parameter is the template's data.
func (t Templates) Execute(w io.Writer, name string, l i18n.Lang, model any) error {
	if err := t.byLanguage()[l.Known()]().ExecuteTemplate(w, name, model); err != nil {
		return fmt.Errorf("the page cannot be written: %w", err)
	}
	return nil
}

// pagePolicy is the Content-Security-Policy for HTML pages. A page may load resources from, and submit forms to, only
// its own server. No other page may embed it in a frame.
const pagePolicy = "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'"

// pageBuffers holds reusable buffers into which [Templates.Respond] renders pages.
var pageBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// Respond renders the named template in language l, and sends it as an HTML response with the given status. The model
// parameter is the template's data. If rendering fails, Respond writes nothing and returns the error, so the caller can
// still send an error page.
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
	request := RequestOf(r.Context())
	_, _ = w.Write(request.Rebase(request.Person.guardForms(body.Bytes()))) // a failed write means that the client has gone
	return nil
}
