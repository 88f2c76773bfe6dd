package i18n

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// installed holds the catalogues of [Install], in their order.
var installed []installedCatalogue

type installedCatalogue struct {
	*Catalogue

	// byWording finds the translation of a text that has only its two fields. That is a text which
	// was made before Install, as a package-level variable is, or which was read from JSON.
	byWording map[Text]string
}

// Install replaces the catalogues that add languages or override wordings. Where two have a message in one
// language, the first prevails. Call it at the start of main, before any goroutine uses this package.
// A text with arguments that was made earlier keeps its wording.
//
// Install changes what In returns, and never the fields of a Text, so it changes nothing that is hashed.
func Install(catalogues ...*Catalogue) {
	installed = nil
	for _, c := range catalogues {
		installed = append(installed, installedCatalogue{Catalogue: c, byWording: indexByWording(c)})
	}
}

// indexByWording maps the built-in wording of motcua's messages to their translations in c. It leaves out unknown
// entries, which would otherwise change a [Verbatim] name that happens to equal their English.
func indexByWording(c *Catalogue) map[Text]string {
	// If two messages have the same wording, the one without a context prevails.
	byContext := func(a, b key) int { return cmp.Compare(a.context, b.context) }

	index := map[Text]string{}
	for _, k := range slices.SortedFunc(maps.Keys(c.entries), byContext) {
		builtIn := vietnamese.entries[k]
		if builtIn == nil {
			continue
		}

		wording := Text{VI: builtIn.forms[0], EN: k.id}
		if _, isTaken := index[wording]; !isTaken {
			index[wording] = c.entries[k].forms[0]
		}
	}
	return index
}

// Languages returns Vietnamese, English and the languages of the installed catalogues.
func Languages() []Lang {
	all := []Lang{VI, EN}
	for _, c := range installed {
		if !slices.Contains(all, c.Lang) {
			all = append(all, c.Lang)
		}
	}
	return all
}

// Known returns the language in which motcua answers a request for l. That is Vietnamese for "", the
// language of l if it is among the [Languages], and otherwise English.
func (l Lang) Known() Lang {
	base, _, _ := strings.Cut(string(l), "-")
	if l == "" || Lang(base) == VI {
		return VI
	}
	for _, c := range installed {
		if c.Lang == Lang(base) {
			return c.Lang
		}
	}
	return EN
}

// In returns the text in the language that [Lang.Known] chooses for l, as the installed catalogues word it.
func (t Text) In(l Lang) string {
	l = l.Known()
	for _, c := range installed {
		if c.Lang != l {
			continue
		}

		if t.own != "" {
			return t.own.In(l)
		}
		if wording, ok := unpackWording(t.local, l); ok {
			return wording
		}
		if wording, ok := c.byWording[Text{VI: t.VI, EN: t.EN}]; ok {
			return wording
		}
	}
	return t.builtIn(l)
}

// builtIn returns the field for a known language.
func (t Text) builtIn(l Lang) string {
	if l == VI {
		return t.VI
	}
	return t.EN
}

// packWordings returns a wording for the language of each installed catalogue, or "" if none is installed. The result
// is one string, so that texts stay comparable. Each language and each wording in it ends with a zero byte.
func packWordings(wording func(Lang) string) string {
	var packed strings.Builder
	for _, c := range installed {
		if _, ok := unpackWording(packed.String(), c.Lang); ok {
			continue
		}
		packed.WriteString(string(c.Lang) + "\x00")
		packed.WriteString(strings.ReplaceAll(wording(c.Lang), "\x00", "") + "\x00")
	}
	return packed.String()
}

// unpackWording returns the wording for l in a result of packWordings.
func unpackWording(packed string, l Lang) (wording string, ok bool) {
	for packed != "" {
		lang, rest, _ := strings.Cut(packed, "\x00")
		wording, packed, _ = strings.Cut(rest, "\x00")
		if Lang(lang) == l {
			return wording, true
		}
	}
	return "", false
}
