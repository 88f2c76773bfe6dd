package web

import (
	"net/http"
	"net/url"

	"github.com/motcua/motcua/engine/i18n"
)

// WithQuery returns the address of a request with another query. An escaped slash stays escaped.
func WithQuery(r *http.Request, q url.Values) string {
	return (&url.URL{Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: q.Encode()}).String()
}

// AboutAYear is the lifetime of a cookie that keeps a choice, in seconds.
const AboutAYear = 1 << 25

// SetCookie sets a cookie that scripts cannot read. maxAge is as in [http.Cookie].
func SetCookie(w http.ResponseWriter, name, value, path string, maxAge int) {
	http.SetCookie(w, &http.Cookie{
		Name:     name,
		Value:    value,
		Path:     path,
		MaxAge:   maxAge,
		HttpOnly: true,
		SameSite: http.SameSiteLaxMode,
	})
}

// SwitchLanguage handles ?lang= by storing the choice in a cookie and redirecting to the
// same page. It reports whether it has responded.
func SwitchLanguage(w http.ResponseWriter, r *http.Request) bool {
	query := r.URL.Query()
	if !query.Has("lang") {
		return false
	}

	lang := i18n.Lang(query.Get("lang")).Known()
	SetCookie(w, LanguageCookie, string(lang), "/", AboutAYear)
	query.Del("lang")
	http.Redirect(w, r, WithQuery(r, query), http.StatusSeeOther)
	return true
}

// LanguageLink leads to the current page in another language.
type LanguageLink struct {
	Lang i18n.Lang // the other language
	Name string    // what it calls itself
	URL  string    // the current page, with the choice
}

// OtherLanguages returns a link for each language but the current one.
func OtherLanguages(r *http.Request) []LanguageLink {
	current := PageLanguage(r)
	q := r.URL.Query()
	var links []LanguageLink
	for _, l := range i18n.Languages() {
		if l == current {
			continue
		}
		q.Set("lang", string(l))
		links = append(links, LanguageLink{Lang: l, Name: LanguageName(l), URL: WithQuery(r, q)})
	}
	return links
}

// LanguageName returns what a language calls itself, or its code if its catalogue does not say.
func LanguageName(l i18n.Lang) string {
	name := i18n.T("name_of_this_language::English").In(l)
	if l != i18n.EN && name == "English" {
		return string(l)
	}
	return name
}
