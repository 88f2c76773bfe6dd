package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestStepThatApologisesOrGrantsTimeShowsThatTheCaseWasUnfinished(t *testing.T) {
	now := march(3, 9)
	for _, tt := range []struct {
		name    string
		issued  procedure.IssuedDocument
		change  sla.Kind
		wantNow bool
	}{
		{"a step straight ahead", procedure.Receipt, sla.Start, false},
		{"an apology", procedure.Apology, sla.Start, true},
		{"an extension", procedure.Receipt, sla.Extend, true},
	} {
		var c Case
		c.recordUnfinished(&journal.Entry{
			At: now, Kind: journal.Moved, Actor: "han", To: "sign",
			Issued: []procedure.IssuedDocument{tt.issued}, TimerChanges: []sla.Change{{Kind: tt.change}},
		})
		if got := c.Fold.unfinished.Equal(now); got != tt.wantNow {
			t.Errorf("%s: the case was unfinished then = %v, want %v", tt.name, got, tt.wantNow)
		}
	}
}
