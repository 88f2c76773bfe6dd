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

func TestFeeThatACorrectionFirstRecordsCountsAsALaterFee(t *testing.T) {
	fee := journal.FieldValue{Name: procedure.FeeDue, Value: procedure.Value{Int: 5}}
	var c Case
	c.ApplyData(&journal.Entry{Kind: journal.Corrected, Data: []journal.FieldValue{fee}})
	if !c.Fold.HasLaterFee {
		t.Error("the fee does not count as charged after the opening")
	}
}
