package i18n

import (
	"errors"
	"strings"
	"testing"
)

const (
	vietnameseHeader = "msgid \"\"\nmsgstr \"Language: vi_VN\\n\"\n"
	polishRule       = "nplurals=3; plural=(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2);"
)

// polishHeader returns a header of two lines with the given Plural-Forms.
func polishHeader(rule string) string {
	return "msgid \"\"\nmsgstr \"Language: pl\\nPlural-Forms: " + rule + "\\n\"\n"
}

// install installs PO files until the test ends.
func install(t *testing.T, files ...string) {
	t.Helper()
	var all []*Catalogue
	for _, po := range files {
		c, err := ParseCatalogue([]byte(po))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	Install(all...)
	t.Cleanup(func() { Install() })
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

const signIn = vietnameseHeader + `
msgid "Sign in"
msgstr "Vào"
`

var polishFiles = polishHeader(polishRule) + `
#, fuzzy
msgid "Sign in"
msgstr "?"

msgctxt "own"
msgid "%d file of %s"
msgid_plural "%d files of %s"
msgstr[0] "%[2]s: jeden plik"
msgstr[1] "%[2]s: %[1]d pliki"
msgstr[2] "%[2]s: %[1]d "
"plików"
`

func TestInstalledCatalogueChangesOnlyDisplayedText(t *testing.T) {
	early := T("Sign in") // as a package-level variable is
	install(t, signIn, polishFiles)
	files := func(n int) Text { return T("own::%d {file|files} of %s", n, early) }

	expect(t, early.In(VI), "Vào")
	expect(t, early.VI, "Đăng nhập")
	expect(t, early.In("pl"), "Sign in")
	expect(t, early.In("fr"), "Sign in")
	expect(t, T("%s!", early).In(VI), "Vào!")
	expect(t, T("%s!", early).VI, "Đăng nhập!")
	expect(t, Join([]Text{early, early}, ", ").In(VI), "Vào, Vào")
	expect(t, files(1).In(EN), "1 file of Sign in")
	expect(t, files(2).EN, "2 files of Sign in")
	expect(t, files(1).In("pl"), "Sign in: jeden plik")
	expect(t, files(22).In("pl-PL"), "Sign in: 22 pliki")
	expect(t, files(5).In("pl"), "Sign in: 5 plików")
}

const frenchSunday = "msgid \"\"\nmsgstr \"Language: fr\\n\"\nmsgid \"Sunday\"\nmsgstr \"dimanche\"\n"

func TestComposedTextUsesInstalledCataloguesForDisplayButNotForString(t *testing.T) {
	install(t, frenchSunday, vietnameseHeader+"msgid \"Sunday\"\nmsgstr \"chúa nhật\"\n")
	text := Compose(func(in func(Text) string) string { return strings.ToUpper(in(T("Sunday"))) })
	expect(t, text.String(), "CHỦ NHẬT | SUNDAY")
	expect(t, text.In(VI), "CHÚA NHẬT")
	expect(t, text.In("fr"), "DIMANCHE")
}

func TestNumberFormattedInInstalledLanguageParsesBack(t *testing.T) {
	install(t, frenchSunday)
	got, _ := ParseNumber(Number("1250").In("fr"), "fr")
	expect(t, got, "1250")
}

func TestExistingTextIsTranslatedWithCurrentCataloguesAfterTheyAreReplaced(t *testing.T) {
	install(t, signIn)
	text := T("%s!", T("Sign in"))
	install(t, polishFiles, polishFiles, signIn)
	expect(t, text.In("pl"), "Sign in!")
	expect(t, text.In(VI), "Vào!")
	Install()
	expect(t, text.In(VI), "Đăng nhập!")
}

func TestFirstInstalledCatalogueWinsWhenTwoTranslateSameMessage(t *testing.T) {
	install(t, vietnameseHeader, signIn, strings.Replace(signIn, "Vào", "Mở", 1))
	expect(t, T("Sign in").In(VI), "Vào")
	expect(t, T("%s!", T("Sign in")).In(VI), "Vào!")
}

func TestVerbatimTextIsNotTranslatedByMatchingCatalogueEntry(t *testing.T) {
	own := T("Ambridge")
	install(t, vietnameseHeader+"msgid \"Ambridge\"\nmsgstr \"Cầu Am\"\n")
	expect(t, Verbatim("Ambridge").In(VI), "Ambridge")
	expect(t, own.In(VI), "Cầu Am")
}

func TestParseCatalogueAcceptsBOMCRLFTabsAndFuzzyOrUntranslatedEntries(t *testing.T) {
	for name, po := range map[string]string{
		"byte order mark and CRLF": "\ufeff" + strings.ReplaceAll(signIn, "\n", "\r\n"),
		"decomposed accents":       strings.Replace(signIn, "à", "a\u0300", 1),
		"fuzzy header":             "#, fuzzy\n" + signIn,
		"tabs":                     strings.ReplaceAll(signIn, `msgid "`, "msgid\t\""),
		"fuzzy obsolete entry":     vietnameseHeader + "#, fuzzy\n#~ msgid \"Sign in\"\n#~ msgstr \"?\"\nmsgid \"Sign in\"\nmsgstr \"Vào\"",
		"wrong but fuzzy":          signIn + "#, c-format, fuzzy\nmsgid \"%s\"\nmsgstr \"%d\"",
		"untranslated":             signIn + "msgid \"%s\"\nmsgstr \"\"",
		"percent sign":             signIn + "msgid \"half\"\nmsgstr \"50% so\"",
	} {
		t.Run(name, func(t *testing.T) {
			install(t, po)
			expect(t, T("Sign in").In(VI), "Vào")
		})
	}
}

// brokenFiles holds PO files with the start of the error that each gets.
var brokenFiles = []struct{ po, want string }{
	{"", "line 1: the file must begin with a header"},
	{"msgid \"a\"\nmsgstr \"b\"", "line 1: the file must begin with a header"},
	{"\nmsgid \"\"\nmsgstr \"Language: <b>\"", "line 2: the header must name a language"},
	{vietnameseHeader + "msgid \"a\"\n", "line 3: the entry has no msgstr"},
	{vietnameseHeader + "msgid \"a\"\nmsgid \"b\"\nmsgstr \"c\"", "line 4: expected msgstr at"},
	{vietnameseHeader + "msgstr \"a\"", "line 3: expected msgid at"},
	{vietnameseHeader + "msgid \"a\"\nmsgstr[0] \"b\"", "line 4: expected msgstr at"},
	{vietnameseHeader + "msgid \"a\"\nmsgid_plural \"b\"\nmsgstr[1] \"c\"", "line 5: expected msgstr[0] at"},
	{vietnameseHeader + "msgid \"a\"\nmsgstr \"b", "line 4: expected a text in double quotes"},
	{vietnameseHeader + "msgid `a`", "line 3: expected a text in double quotes"},
	{vietnameseHeader + "msgid", "line 3: expected a text in double quotes"},
	{vietnameseHeader + "msgid \"a\"\nmsgstr \"V\xe0o\"", "line 4: the text is not in UTF-8"},
	{signIn + "msgid \"Sign in\"\nmsgstr \"b\"", `line 6: "Sign in" already has an entry in line 4`},
	{vietnameseHeader + "msgid \"%s\"\nmsgstr \"%d\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"%s\"\nmsgstr \"a\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"a\"\nmsgstr \"%s\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"%s\"\nmsgstr \"%s 50%\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"%s\"\nmsgstr \"%d %[1]s\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"%s %d\"\nmsgstr \"%d %s\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"%s\"\nmsgstr \"all fine%.0s\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"%v\"\nmsgstr \"all fine%.[1]v\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"a\"\nmsgstr \"\x1b[2J\"", `line 3: the translation "\x1b[2J" contains a control character`},
	{vietnameseHeader + "msgid \"no “%s”\"\nmsgstr \"kein „%s“\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"no %q\"\nmsgstr \"kein %s\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"by {unit}\"\nmsgstr \"von {Stelle}\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"no “%s”\"\nmsgstr \"“ kein “%s”\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"no “%s”\"\nmsgstr \"kein “%-20s”\"", "line 3: the translation"},
	{vietnameseHeader + "msgid \"no %q\"\nmsgstr \"kein %#q\"", "line 3: the translation"},
	{polishHeader(polishRule) + "msgid \"a\"\nmsgid_plural \"b\"\nmsgstr[0] \"c\"", "line 3: the number of plural forms is 1 here, but 3"},
	{polishHeader("nplurals=INTEGER; plural=EXPRESSION;"), "line 1: the header has an invalid Plural-Forms"},
	{polishHeader("nplurals=2;"), "line 1: the header has an invalid Plural-Forms"},
	{polishHeader("nplurals=2; plural=n>5000 && n%0==1;"), "line 1: the header has an invalid Plural-Forms"},
	{polishHeader("nplurals=2; plural=n==1 ? 0 : 2;"), "line 1: the header has an invalid Plural-Forms"},
	{polishHeader("nplurals=2; plural=n==1 ? 0 : n;"), "line 1: the header has an invalid Plural-Forms"},
}

func TestParseCatalogueNamesTheLineOfAMistake(t *testing.T) {
	for _, c := range brokenFiles {
		_, err := ParseCatalogue([]byte(c.po))
		if err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %s", c.po, err, c.want)
		}
	}
}

// A file is either refused with a line, or usable with any count.
func FuzzParseCatalogue(f *testing.F) {
	f.Add([]byte(signIn), uint32(1))
	f.Add([]byte(polishFiles), uint32(22))
	for _, c := range brokenFiles {
		f.Add([]byte(c.po), uint32(5001))
	}
	f.Fuzz(func(t *testing.T, po []byte, n uint32) {
		c, err := ParseCatalogue(po)
		if err != nil {
			if e, ok := errors.AsType[*lineError](err); !ok || e.line < 1 {
				t.Fatalf("the error names no line: %v", err)
			}
			return
		}
		Install(c)
		defer Install()
		for _, e := range c.entries {
			m := message{key: e.key, plural: e.plural}
			if m.installed(c.Lang, []any{n}) == "" {
				t.Errorf("%q has an empty translation", e.id)
			}
		}
		T("own::%d {file|files} of %s", n, T("Sign in")).In(c.Lang)
	})
}
