// Package slip renders slips as HTML. A slip is a printed form that an office issues, such as the receipt for an
// application. The officers' web UI, the public pages and the HTTP API all use this package. In Viet Nam, the layout
// and wording of the forms are prescribed by law.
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

// Style is the CSS for the HTML that [Sheet.Draw] returns. A page must also include [web.Style].
//
//go:embed slip.css
var Style string

//go:embed slip.html fees.html
var templateFiles embed.FS

var templates = web.NewTemplates(templateFiles, template.FuncMap{"head": head})

// Sheet holds the template data for rendering one slip.
type Sheet struct {
	Slip   view.Slip     // the content of the form
	Site   string        // URL of the site where applicants can look up their case, or ""
	QRCode template.HTML // links to the case on Site; "" if there is no Site or no look-up code
	First  int           // the number at which row numbering starts, if the form is a table of cases
	// OnlyFees leaves out the logbook, and shows only its book of fees.
	OnlyFees bool
}

// New prepares a slip for rendering. site is the server's public URL. If site and the slip's look-up code are both set,
// the sheet includes a QR code with which the applicant can look up the case.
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

// LookupURL returns the URL at which an applicant can look up a case, for the QR code on a receipt. site is the
// server's public URL, number is the case number, and letters is the secret look-up code printed on the receipt.
func LookupURL(site, number, letters string) string {
	return site + "/lookup?" + url.Values{"number": {number}, "letters": {letters}}.Encode()
}

// Row returns the row number to print for the case with index i in a logbook (a printed table of cases).
func (s Sheet) Row(i int) int { return s.First + i }

// Draw renders the slip as an HTML fragment, for embedding in a web page. lang is the language of that page.
func (s Sheet) Draw(lang i18n.Lang) (template.HTML, error) {
	if s.Slip.Source != "" { // the law prescribes the form's words
		lang = i18n.VI
	}

	var article strings.Builder
	if !s.OnlyFees {
		if err := templates.Execute(&article, "slip", lang, s); err != nil {
			return "", err
		}
	}
	if err := templates.Execute(&article, "feeBook", s.Slip.Language, s.Slip); err != nil {
		return "", err
	}
	return template.HTML(article.String()), nil
}

// Write renders a slip to w as a self-contained HTML page for printing. site is the server's public URL, which is used
// for a QR code. If site is "", the page has no QR code.
func Write(w io.Writer, slip *view.Slip, site string) error {
	sheet, err := New(slip, site)
	if err != nil {
		return err
	}
	return templates.Execute(w, "alone", slip.Language, sheet)
}

// script reveals and activates the page's print button. The button starts hidden, because it cannot work without
// JavaScript.
const script = `const button = document.querySelector("button");
button.hidden = false;
button.addEventListener("click", () => print());`

// Policy returns the Content-Security-Policy for the printable pages that [Write] produces. It allows only the page's
// own inline style sheet and script.
func Policy() string {
	return "default-src 'none'; style-src " + web.HashSource(web.Style+Style) +
		"; script-src " + web.HashSource(script) + "; base-uri 'none'; form-action 'none'"
}

// head returns the security policy, style sheet and script for the <head> of pages produced by [Write].
var head = sync.OnceValue(func() template.HTML {
	return template.HTML(`<meta http-equiv="Content-Security-Policy" content="` + Policy() + `">
<style>` + web.Style + Style + `</style>
<script type="module">` + script + `</script>`)
})
