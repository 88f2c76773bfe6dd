package namematch_test

import (
	"fmt"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
)

func Example() {
	var units namematch.Candidates
	units.Add("justice", false, i18n.Text{VI: "Tư pháp", EN: "Justice"})
	units.Add("land", false, i18n.Text{VI: "Địa chính", EN: "Land registry"})

	// A title matches without its capitals and accents.
	fmt.Println(units.Find(errs.NounUnit, "tu phap"))

	// A misspelt name does not match, but the error suggests the nearest.
	_, err := units.Find(errs.NounUnit, "lamd")
	fmt.Println(err)
	// Output:
	// justice <nil>
	// no unit “lamd”; nearest: Land registry (“land”), Justice (“justice”)
}
