package console

import (
	"embed"
	"fmt"
	"html/template"
	"io"
	"sync"

	"github.com/motcua/motcua/engine/i18n"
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

// templates holds the parsed templates for each language. They are parsed on first use,
// which halves the start-up time of a program that renders no page. In a template, say
// takes the Vietnamese and the English text and returns one of them.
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

// execute runs the named template. Any language other than English means Vietnamese.
func execute(w io.Writer, name string, l i18n.Lang, model any) error {
	if l != i18n.EN {
		l = i18n.VI
	}
	if err := templates[l]().ExecuteTemplate(w, name, model); err != nil {
		return fmt.Errorf("không viết được trang | the page cannot be written: %w", err)
	}
	return nil
}
