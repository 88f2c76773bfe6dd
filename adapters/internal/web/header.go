package web

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"github.com/motcua/motcua/engine/i18n"
)

// Language returns the language that the Accept-Language header prefers, or English if it names only unknown ones.
// The default is [Request.Language], or Vietnamese if the context has no Request.
func Language(r *http.Request) i18n.Lang {
	// The best language comes first. A malformed header gives none.
	wanted, _, _ := language.ParseAcceptLanguage(r.Header.Get("Accept-Language"))
	for _, tag := range wanted {
		base, _, _ := tag.Raw()
		if lang := i18n.Lang(base.String()); lang.Known() == lang {
			return lang
		}
	}

	if len(wanted) > 0 && !slices.Contains(wanted, anyLanguage) {
		return i18n.EN
	}
	return cmp.Or(RequestOf(r.Context()).Language, i18n.VI)
}

// LanguageCookie names the cookie that holds the language which a user chose on a page.
const LanguageCookie = "lang"

// PageLanguage returns the language of a web page: that of the [LanguageCookie], or else [Language].
func PageLanguage(r *http.Request) i18n.Lang {
	if c, err := r.Cookie(LanguageCookie); err == nil {
		return i18n.Lang(c.Value).Known()
	}
	return Language(r)
}

// anyLanguage is the tag for "*" in Accept-Language.
var anyLanguage = language.Make("mul")

// HashSource returns the Content-Security-Policy source that allows exactly this inline
// style sheet or script.
func HashSource(inline string) string {
	sum := sha256.Sum256([]byte(inline))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// SiteURL returns the server's address without a final slash: publicURL, or else the one that a request was sent to.
func SiteURL(r *http.Request, publicURL string) string {
	scheme := "http://"
	if r.TLS != nil {
		scheme = "https://"
	}
	return cmp.Or(strings.TrimSuffix(publicURL, "/"), scheme+r.Host)
}
