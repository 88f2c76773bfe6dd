// Package slip draws the printed forms of a one-stop office as HTML, for the staff, for applicants and for the API.
// In Viet Nam, their layout and wording are prescribed by law.
package slip

import (
	"embed"
	"html/template"
	"io"
	"net/url"
	"strings"
	"sync"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Style is the style sheet of what [Sheet.Draw] returns. It builds on [web.Style].
//
//go:embed slip.css
var Style string

//go:embed slip.html
var templateFiles embed.FS

var templates = web.NewTemplates(templateFiles, template.FuncMap{"head": head})

// Sheet is a slip with what its drawing needs besides.
type Sheet struct {
	Slip   view.Slip     // what is drawn
	Site   string        // where the applicant can look the case up; "" if nowhere
	QRCode template.HTML // leads to the case at Site; "" without a site or a code
	First  int           // the number of the first row of a logbook
}

// New returns the sheet of a slip. site is the server's public address. If it is empty, the sheet has no QR code.
func New(slip *view.Slip, site string) (Sheet, error) {
	sheet := Sheet{Slip: *slip, Site: strings.TrimSuffix(site, "/")}
	if slip.Code == "" || site == "" {
		return sheet, nil
	}

	code, err := render.QRCode(LookupURL(sheet.Site, slip.Case, slip.Code))
	if err != nil {
		return Sheet{}, err
	}
	sheet.QRCode = template.HTML(code)
	return sheet, nil
}

// LookupURL returns the target of the QR code on a receipt.
func LookupURL(site, number, letters string) string {
	return site + "/lookup?" + url.Values{"number": {number}, "letters": {letters}}.Encode()
}

// Row returns the number of the logbook row with index i.
func (s Sheet) Row(i int) int { return s.First + i }

// Draw returns the slip as an article, for a page in a language.
func (s Sheet) Draw(lang i18n.Lang) (template.HTML, error) {
	var article strings.Builder
	if err := templates.Execute(&article, "slip", lang, s); err != nil {
		return "", err
	}
	return template.HTML(article.String()), nil
}

// Write writes a slip as a self-contained page for printing. site is as for [New].
func Write(w io.Writer, slip *view.Slip, site string) error {
	sheet, err := New(slip, site)
	if err != nil {
		return err
	}
	return templates.Execute(w, "alone", slip.Language, sheet)
}

// script shows the button that prints, which is of no use without JavaScript.
const script = `const button = document.querySelector("button");
button.hidden = false;
button.addEventListener("click", () => print());`

// Policy returns the Content-Security-Policy of what [Write] writes, which allows only that page's style and script.
func Policy() string {
	return "default-src 'none'; style-src " + web.HashSource(web.Style+Style) +
		"; script-src " + web.HashSource(script) + "; base-uri 'none'; form-action 'none'"
}

// head returns the head elements of a self-contained page.
var head = sync.OnceValue(func() template.HTML {
	return template.HTML(`<meta http-equiv="Content-Security-Policy" content="` + Policy() + `">
<style>` + web.Style + Style + `</style>
<script type="module">` + script + `</script>`)
})
