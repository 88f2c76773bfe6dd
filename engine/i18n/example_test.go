package i18n_test

import (
	"fmt"
	"log"

	"github.com/motcua/motcua/engine/i18n"
)

// A catalogue may translate motcua's messages and your own. A missing message is given in English.
func ExampleInstall() {
	po := []byte(`
msgid ""
msgstr "Language: de\nPlural-Forms: nplurals=2; plural=(n != 1);\n"

msgid "Sign in"
msgstr "Anmelden"

msgid "%d tree felled"
msgid_plural "%d trees felled"
msgstr[0] "ein Baum gefällt"
msgstr[1] "%d Bäume gefällt"
`)
	german, err := i18n.ParseCatalogue(po)
	if err != nil {
		log.Fatal(err)
	}
	i18n.Install(german)
	defer i18n.Install() // only so that other examples run without it

	fmt.Println(i18n.T("Sign in").In("de"))
	fmt.Println(i18n.T("Sign out").In("de"))
	fmt.Println(i18n.T("%d {tree|trees} felled", 1).In("de"))
	fmt.Println(i18n.T("%d {tree|trees} felled", 3).In("de"))
	// Output:
	// Anmelden
	// Sign out
	// ein Baum gefällt
	// 3 Bäume gefällt
}
