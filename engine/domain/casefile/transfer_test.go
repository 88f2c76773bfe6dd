package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOnlyACaseOfAnInternalProcedureWithoutAParentIsAnInternalTask(t *testing.T) {
	internal := procedure.CompileUnchecked(&procedure.Definition{Internal: true, Open: new(procedure.TransitionDef)})
	for _, tt := range []struct {
		name, parent string
		m            *procedure.Machine
		want         bool
	}{
		{"a task", "", internal, true},
		{"a part of another case", "parent", internal, false},
		{"an application", "", new(procedure.Machine), false},
		{"a case from another system's log", "", nil, false},
	} {
		c := Case{Parent: journal.CaseRef{Case: tt.parent}}
		if got := c.IsInternalTask(tt.m); got != tt.want {
			t.Errorf("%s: IsInternalTask() = %v, want %v", tt.name, got, tt.want)
		}
	}
}
