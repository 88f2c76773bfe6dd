package today

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"html/template"
	"io"

	"github.com/motcua/motcua/engine/i18n"
)

var (
	//go:embed *.html
	templateFiles embed.FS
	//go:embed page.css
	style string
	//go:embed page.js
	script string
)

// writeTemplate runs the template in the named file.
func writeTemplate(w io.Writer, name string, lang i18n.Lang, model any) error {
	page, err := template.New(name).Funcs(template.FuncMap{
		"say":        func(msg i18n.Msg, args ...any) string { return msg.In(lang, args...) },
		"lang":       lang.Known,
		"inlineHead": inlineHead,
	}).ParseFS(templateFiles, name)
	if err != nil {
		return err
	}
	return page.Execute(w, model)
}

// inlineHead returns the style, the script, and a Content-Security-Policy that allows only these two.
func inlineHead() template.HTML {
	policy := "default-src 'none'; style-src " + hashSource(style) +
		"; script-src " + hashSource(script) + "; base-uri 'none'; form-action 'none'"
	return template.HTML(`<meta http-equiv="Content-Security-Policy" content="` + policy + `">
<style>` + style + `</style>
<script type="module">` + script + `</script>`)
}

// hashSource returns the source with which a Content-Security-Policy allows an inline style or script.
func hashSource(inline string) string {
	sum := sha256.Sum256([]byte(inline))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
