package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

func TestReopeningFormRequiresTheTimeOfArrivalOnceADocumentIsGiven(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han request reason=x lacks=drawings")
	w.do(t, "2026-03-04 11:00", "dao withdraw")
	for input, want := range map[string]FieldNeed{"reason=x": Optional, "drawings": Required} {
		field := w.forms(t, w.cmd("dao "+journal.EventReopen+" "+input), inMarch("04 14:00"))[0].Fields[0]
		if field.Name != casefile.StatedName || field.Need != want {
			t.Errorf("with %s, the field %s is %s, want the time of arrival to be %s",
				input, field.Name, field.Need, want)
		}
	}
}
