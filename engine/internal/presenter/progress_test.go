package presenter

import (
	"testing"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

func TestARepeatedNameIsBlankedEachTime(t *testing.T) {
	names := &Names{Officers: map[string]organisation.Person{"lan": {Name: "Lan"}}}
	c := &Case{
		District:   &District{Names: names},
		File:       &casefile.Case{},
		Definition: &procedure.Definition{Open: &procedure.MoveDef{}},
		Entries:    []casefile.Entry{{Actor: "lan"}},
	}
	for words, want := range map[string]string{
		"Lan,Lan":               "…,…",
		"ask Lan Lan today":     "ask … … today",
		"Lan lan LAN Lan Lan":   "… … … … …",
		"Lan Lang LanLan, Lan.": "… Lang LanLan, ….",
	} {
		if got := c.withoutNames(words); got != want {
			t.Errorf("%q becomes %q, want %q", words, got, want)
		}
	}
}
