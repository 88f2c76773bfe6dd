package city

import "testing"

// If a unit was certainly idle, the merged label is certain too, even if the unit's share of the overdue time is
// ambiguous.
func TestMergeDelaysYieldsCertainLabelWhenIdlenessIsCertainButOverdueShareIsAmbiguous(t *testing.T) {
	part := func(indicator, ambiguous string) Label {
		return Label{Case: "a", Indicator: indicator, Units: []string{"desk"}, Ambiguous: ambiguous}
	}
	idle, maybeIdle := part("idle", ""), part("idle", nearThreshold)
	overdue, maybeOverdue := part("overdue", ""), part("overdue", nearThreshold)

	type episode struct{ indicator, alternative, ambiguous string }
	for _, c := range []struct {
		parts []Label
		want  episode
	}{
		{[]Label{idle, maybeOverdue}, episode{"idle", "overdue", ""}},
		{[]Label{maybeOverdue, idle}, episode{"idle", "overdue", ""}},
		{[]Label{maybeIdle, maybeOverdue}, episode{"idle", "overdue", nearThreshold}},
		{[]Label{maybeIdle, overdue}, episode{"overdue", "", ""}},
		{[]Label{idle, maybeOverdue, overdue}, episode{"overdue", "", ""}},
	} {
		merged := mergeDelays(c.parts)
		if len(merged) != 1 {
			t.Fatalf("%+v became %d labels", c.parts, len(merged))
		}
		if got := (episode{merged[0].Indicator, merged[0].Alternative, merged[0].Ambiguous}); got != c.want {
			t.Errorf("%+v became %+v, want %+v", c.parts, got, c.want)
		}
	}
}
