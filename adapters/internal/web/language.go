package web

import (
	"net/http"
	"net/url"

	"github.com/motcua/motcua/engine/i18n"
)

// WithQuery returns a link to the path of r, with the query string replaced by q. It preserves escapes in the path,
// such as %2F.
func WithQuery(r *http.Request, q url.Values) string {
	return (&url.URL{Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: q.Encode()}).String()
}

// AboutAYear is the MaxAge, in seconds, for cookies that remember a user's preference.
const AboutAYear = 1 << 25

// SetCookie adds an HttpOnly, SameSite=Lax cookie to the response. maxAge is the cookie's lifetime in seconds. If
// maxAge is 0, the cookie lasts for the browser session, and if it is negative, the cookie is deleted.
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

// SwitchLanguage handles a request that selects a language with a query such as ?lang=en. It stores the choice in a
// cookie, redirects to the same page without that parameter, and returns true. If r has no such parameter, it writes
// nothing and returns false.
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

// LanguageLink is a link that switches the current page to another language.
type LanguageLink struct {
	Lang i18n.Lang // the language to switch to
	Name string    // the language's own name for itself, such as "Tiếng Việt"
	URL  string    // the current page's URL with a lang parameter
}

// OtherLanguages returns the links for a page's language switcher. There is one link for each supported language,
// except the language in which r is being served.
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

// LanguageName returns the name of language l in that language, such as "Tiếng Việt" for Vietnamese. If the name has
// not been translated, it returns the language code.
func LanguageName(l i18n.Lang) string {
	name := i18n.T("name_of_this_language::English").In(l)
	if l != i18n.EN && name == "English" {
		return string(l)
	}
	return name
}
