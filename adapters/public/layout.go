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
	"scriptURL":   scriptURL,
	"districtURL": districtURL,
	"offerURL":    offerURL,
	"caseURL":     caseURL,
})

func styleSheet() string { return web.Style + slip.Style + ownStyle }

var (
	styleURL  = sync.OnceValue(func() string { return assetURL("style", "css", styleSheet()) })
	scriptURL = sync.OnceValue(func() string { return assetURL("person", "js", web.PersonScript) })
)

// assetURL returns the URL of a style sheet or a script. It contains a hash of content, so browsers can cache it for
// ever.
func assetURL(name, extension, content string) string {
	sum := sha256.Sum256([]byte(content))
	return fmt.Sprintf("/public/%s.%x.%s", name, sum[:6], extension)
}

func serveAsset(mediaType, content string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", mediaType+"; charset=utf-8")
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		_, _ = io.WriteString(w, content) // a failed write means that the client has gone
	}
}

// layout is the template data for the header and footer that all pages share.
type layout struct {
	Title          string             // the HTML <title>
	Place          string             // the name of the district, or "" if the page is not about one district
	OtherLanguages []web.LanguageLink // links for switching language; empty in the response to a POST
	IsSignedIn     bool               // whether the applicant has signed in
	HasReceipt     bool               // whether a cookie holds the number and code of a receipt
	Person         web.Person
}

func (req *request) newLayout(title, place string) layout {
	page := layout{Title: title, Place: place, IsSignedIn: req.isSignedIn, Person: web.RequestOf(req.ctx()).Person}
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
