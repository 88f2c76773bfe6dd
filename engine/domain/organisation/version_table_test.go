package organisation

import (
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

func TestSuccessiveViewsShareMemoryButEachKeepsItsOwnProcedureVersions(t *testing.T) {
	wanted := map[*View]map[string]int{}
	copies := map[*row[int]]bool{}
	view := emptyView
	versions := map[string]int{}
	for i := 1; i <= 700; i++ {
		fact := Fact{Kind: ProcedureFact, Key: strconv.Itoa(i % 250), Body: strconv.Itoa(i)}
		if versions[fact.Key] != 0 && i%3 == 0 {
			fact.Body = ""
			delete(versions, fact.Key)
		} else {
			versions[fact.Key] = i
		}

		var err error
		if view, err = view.with(int64(i), calendar.Zone{}, []Fact{fact}); err != nil {
			t.Fatal(err)
		}
		wanted[view] = maps.Clone(versions)
		copies[&view.procedures.settled[0]] = true
	}

	if len(copies) > 20 {
		t.Errorf("700 changes made %d copies of the table", len(copies))
	}
	for view, want := range wanted {
		if got := view.Procedures(); !slices.Equal(got, slices.Sorted(maps.Keys(want))) {
			t.Fatalf("view %d runs %v, want %v", view.position, got, want)
		}
		for i := range 250 {
			if name := strconv.Itoa(i); view.Version(name) != want[name] {
				t.Fatalf("view %d has version %d of %s, want %d", view.position, view.Version(name), name, want[name])
			}
		}
	}
}
