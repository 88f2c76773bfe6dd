package i18n

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
)

// installed holds the catalogues that were passed to [Install], in order of precedence.
var installed atomic.Pointer[[]installedCatalogue]

func installedCatalogues() []installedCatalogue {
	if list := installed.Load(); list != nil {
		return *list
	}
	return nil
}

// installedCatalogue is a catalogue that was passed to [Install], with an extra index.
type installedCatalogue struct {
	*Catalogue

	// byWording maps the built-in Vietnamese and English of a message to its translation. It is needed for a Text that
	// has only those two fields, such as a Text that was decoded from JSON or created before Install was called.
	byWording map[Text]string
}

// Install activates translation catalogues, which add languages or override the built-in wording. It replaces any
// catalogues that were installed before. If several catalogues translate a message into the same language, the first
// takes precedence.
//
// Call Install at the start of main, before any goroutine uses this package. A [Text] that was formatted with arguments
// before the call keeps its wording.
//
// The catalogues affect only what is displayed through methods such as [Text.In]. The VI and EN fields of a Text always
// hold the built-in wording, so hashes of stored texts do not depend on the catalogues.
func Install(catalogues ...*Catalogue) {
	var list []installedCatalogue
	for _, c := range catalogues {
		list = append(list, installedCatalogue{Catalogue: c, byWording: indexByWording(c)})
	}
	installed.Store(&list)
}

// indexByWording returns a map from each message's built-in Vietnamese and English to its translation in the catalogue.
// A [Text] that was decoded from JSON has only those two strings, so [Text.In] needs this map to translate it.
//
// The map covers only the engine's own messages, which are those with a built-in Vietnamese translation. A catalogue
// may also translate a host program's messages. Those are left out, so that a proper name with the same wording is not
// translated by accident.
func indexByWording(c *Catalogue) map[Text]string {
	// Sort by context, so that the message without a context wins if two messages have the same wording.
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
	for _, c := range installedCatalogues() {
		if !slices.Contains(all, c.Lang) {
			all = append(all, c.Lang)
		}
	}
	return all
}

// Known returns the supported language that is used when a user asks for l. A region is ignored, so "vi-VN" gives [VI].
// The empty string also gives VI. A language that is not among [Languages] gives [EN].
func (l Lang) Known() Lang {
	base, _, _ := strings.Cut(string(l), "-")
	if l == "" || Lang(base) == VI {
		return VI
	}
	for _, c := range installedCatalogues() {
		if c.Lang == Lang(base) {
			return c.Lang
		}
	}
	return EN
}

// In returns the text in language l, for display. An empty l means Vietnamese, and an unsupported language falls back
// to English; see [Lang.Known].
//
// A translation from a catalogue that was passed to [Install] takes precedence over the built-in wording in t.VI and
// t.EN.
//
// English is shown with “ ” in place of « », unless the text is the same in both languages, as a name is.
func (t Text) In(l Lang) string {
	l = l.Known()
	for _, c := range installedCatalogues() {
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
	if l == VI || t.EN == t.VI {
		return t.builtIn(l)
	}
	// The marks cannot be corrected at their source, because journals hold the hash of a procedure's texts.
	return strings.ReplaceAll(strings.ReplaceAll(t.EN, "«", "“"), "»", "”")
}

// builtIn returns t.VI if l is Vietnamese, and t.EN otherwise. It ignores the installed catalogues.
func (t Text) builtIn(l Lang) string {
	if l == VI {
		return t.VI
	}
	return t.EN
}

// packWordings encodes a text's translations for the field Text.local. It calls the given function once for each
// language that has an installed catalogue, and joins the results as in "de\x00Hallo\x00fr\x00Salut\x00". A string is
// used instead of a map so that Text stays comparable. The result is "" if no catalogue is installed.
func packWordings(wording func(Lang) string) string {
	var packed strings.Builder
	for _, c := range installedCatalogues() {
		if _, ok := unpackWording(packed.String(), c.Lang); ok {
			continue
		}
		packed.WriteString(string(c.Lang) + "\x00")
		packed.WriteString(strings.ReplaceAll(wording(c.Lang), "\x00", "") + "\x00")
	}
	return packed.String()
}

// unpackWording returns the translation for language l from a string that [packWordings] encoded. It returns false if
// the string has no translation for l.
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
