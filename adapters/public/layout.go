package public

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"sync"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/adapters/internal/web"
)

var (
	//go:embed *.html
	templateFiles embed.FS
	//go:embed style.css
	ownStyle string
)

var templates = web.NewTemplates(templateFiles, template.FuncMap{
	"styleURL":    styleURL,
	"districtURL": districtURL,
	"offerURL":    offerURL,
	"caseURL":     caseURL,
})

func styleSheet() string { return web.Style + slip.Style + ownStyle }

// styleURL returns the URL of the style sheet. The URL contains a hash of the content, so browsers can cache it for
// ever.
var styleURL = sync.OnceValue(func() string {
	sum := sha256.Sum256([]byte(styleSheet()))
	return fmt.Sprintf("/public/style.%x.css", sum[:6])
})

func serveStyle(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/css; charset=utf-8")
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	_, _ = io.WriteString(w, styleSheet()) // a failed write means that the client has gone
}

// layout is the template data for the header and footer that all pages share.
type layout struct {
	Title          string             // the HTML <title>
	Place          string             // the name of the district, or "" if the page is not about one district
	OtherLanguages []web.LanguageLink // links for switching language; empty in the response to a POST
	IsSignedIn     bool               // whether the applicant has signed in
	HasReceipt     bool               // whether a cookie holds the number and code of a receipt
}

func (req *request) newLayout(title, place string) layout {
	page := layout{Title: title, Place: place, IsSignedIn: req.isSignedIn}
	_, page.HasReceipt = req.rememberedReceipt()

	// Offer no language links after a POST. Following one would reload the page with GET, and lose the answers.
	if req.r.Method != http.MethodPost {
		page.OtherLanguages = web.OtherLanguages(req.r)
	}
	return page
}

// link is the text and the address of a link.
type link struct {
	Title, URL string
}
