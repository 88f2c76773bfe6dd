package behaviour

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestSpaceMatchesApostropheOrHyphenInName(t *testing.T) {
	for _, test := range []struct {
		recorded, typed    string
		isFound, isSimilar bool
	}{
		{"H'Lan Niê", "H Lan Niê", true, true},
		{"H Lan Niê", "H’Lan Niê", true, true},
		{"H'Lan Niê", "HLan Nie", true, true},
		{"Y-Bih Ayun", "Y Bih Ayun", true, true},
		{"Y-Bih Ayun", "Y'Bih Ayun", true, true},
		{"Y - Bih Ayun", "Y-Bih Ayun", true, true},
		{"Jean-Paul O'Neil", "Jean Paul O Neil", true, true},
		{"Ksor H'Bia", "H Bia", true, false},
		{"Rơ Châm Min-jun", "Châm Min Jun", true, false},
		{"H'Lan Niê", "H La", true, false},
		{"Lê Tuấn", "Lê Tú An", false, false},
		{"Hoàng Lan", "Hồ An", false, false},
	} {
		t.Run(test.recorded+"/"+test.typed, func(t *testing.T) {
			c := VirtualCity(t)
			named := func(name string) engine.Opening {
				o := PermitOpening("")
				o.Applicant = ""
				o.Input["name"] = name
				o.Input["form"] = receive(c, name+"'s scan").ID
				return o
			}
			opened, err := c.OpenCase(t.Context(), named(test.recorded))
			Must(t, err)

			if isFound := len(c.FindCases("ward", view.Query{Text: test.typed})) == 1; isFound != test.isFound {
				t.Errorf("found: %v, want %v", isFound, test.isFound)
			}
			similar := similarNumbers(t, c.Client, named(test.typed))
			if isSimilar := slices.Contains(similar, opened.Number); isSimilar != test.isSimilar {
				t.Errorf("warned of: %v, want %v", isSimilar, test.isSimilar)
			}
			c.CheckAudit()
		})
	}
}

func TestSpaceMatchesHyphenInSearchableField(t *testing.T) {
	c := CityRunning(t, Replaced(ProcedureTexts["permit"], "type: integer,", "type: string, search: true,"))
	opening := PermitOpening("")
	opening.Input["size"] = "Quán Sao-Khuê"
	Must(t, ErrOf(c.OpenCase(t.Context(), opening)))

	for _, text := range []string{"Quán Sao Khuê", "Sao Khuê"} {
		if found := c.FindCases("ward", view.Query{Text: text}); len(found) != 1 {
			t.Errorf("%q finds %d cases, want 1", text, len(found))
		}
	}
}
