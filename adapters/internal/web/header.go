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

// Language returns the supported language that r's Accept-Language header ranks highest. If the header lists only
// unsupported languages, Language returns English. If the header states no preference, Language returns the server's
// default language, or Vietnamese if no default is set.
func Language(r *http.Request) i18n.Lang {
	// The tags are sorted by preference. A malformed header gives no tags.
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
	if byDefault := RequestOf(r.Context()).Language; byDefault != nil {
		return byDefault(r)
	}
	return i18n.VI
}

// LanguageCookie is the name of the cookie that stores the user's choice of language.
const LanguageCookie = "lang"

// PageLanguage returns the language in which to render a web page for r. It uses the user's choice in [LanguageCookie]
// if that cookie is present, and otherwise calls [Language].
func PageLanguage(r *http.Request) i18n.Lang {
	if c, err := r.Cookie(LanguageCookie); err == nil {
		return i18n.Lang(c.Value).Known()
	}
	return Language(r)
}

// anyLanguage is the tag for "*" in Accept-Language.
var anyLanguage = language.Make("mul")

// HashSource returns the Content-Security-Policy source expression, 'sha256-…', that allows one inline style sheet or
// script with exactly the given text.
func HashSource(inline string) string {
	sum := sha256.Sum256([]byte(inline))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// SiteURL returns the server's URL without a trailing slash, for building absolute links. It uses the configured
// publicURL if that is set, and otherwise the scheme and host of r.
func SiteURL(r *http.Request, publicURL string) string {
	scheme := "http://"
	if r.TLS != nil {
		scheme = "https://"
	}
	return cmp.Or(strings.TrimSuffix(publicURL, "/"), scheme+r.Host)
}
