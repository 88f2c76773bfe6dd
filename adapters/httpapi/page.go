package httpapi

import (
	"crypto/sha256"
	"encoding/base64"
	"html/template"
	"net/http"

	"golang.org/x/text/language"

	"github.com/motcua/motcua/engine/i18n"
)

var languages = language.NewMatcher([]language.Tag{language.Vietnamese, language.English})

// Language returns the language that the Accept-Language header prefers. The default is
// Vietnamese.
func Language(r *http.Request) i18n.Lang {
	wanted, _, err := language.ParseAcceptLanguage(r.Header.Get("Accept-Language"))
	if _, i, _ := languages.Match(wanted...); err == nil && i == 1 {
		return i18n.EN
	}
	return i18n.VI
}

// HashSource returns the Content-Security-Policy source that allows exactly this inline
// style sheet or script.
func HashSource(inline string) string {
	sum := sha256.Sum256([]byte(inline))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// parsePage parses an embedded template once for each language. Besides funcs, the template
// can call say (choose between two strings), in (translate an i18n.Text) and lang.
func parsePage(source string, funcs template.FuncMap) map[i18n.Lang]*template.Template {
	pages := map[i18n.Lang]*template.Template{}
	for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
		pages[lang] = template.Must(template.New("").Funcs(funcs).Funcs(template.FuncMap{
			"say":  func(vi, en string) string { return text(vi, en).In(lang) },
			"in":   func(t i18n.Text) string { return t.In(lang) },
			"lang": func() i18n.Lang { return lang },
		}).Parse(source))
	}
	return pages
}
