package procedure

import (
	"slices"
	"testing"
)

func TestEachRequestIsGeneratedOnceAndListedByName(t *testing.T) {
	l := newLicence()
	l.opinion(l.check)
	l.opinion(l.sign)
	l.opinion(l.sign).Name = "advice"
	l.consult(l.sign).Name = "survey"
	l.grant.After = &Trigger{Kind: TriggerAllChildren}
	checked, diags := l.compile()
	if checked == nil {
		t.Fatalf("Compile gave no machine: %v", diags)
	}

	want := []string{"licence--advice", "licence--view"}
	for name, m := range map[string]*Machine{"Compile": checked, "CompileUnchecked": CompileUnchecked(l.Definition)} {
		got := mapSlice(m.Requests, func(request *Machine) string { return request.Name })
		if !slices.Equal(got, want) {
			t.Errorf("%s generates %q, want %q", name, got, want)
		}
	}
}
