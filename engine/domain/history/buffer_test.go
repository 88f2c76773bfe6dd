package history_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func samePointer[T any]() cmp.Option { return cmp.Comparer(func(a, b *T) bool { return a == b }) }

func TestHistoryInAUsedBufferEqualsANewOne(t *testing.T) {
	d := newDistrict(t)
	options := cmp.Options{
		cmp.Exporter(func(reflect.Type) bool { return true }), cmpopts.EquateEmpty(),
		samePointer[district](), samePointer[calendar.Calendar](), samePointer[procedure.Machine](),
		samePointer[procedure.Transition](), cmpopts.IgnoreTypes(&history.Buffer{}),
		// The snapshot for an undo is kept for reuse while it is empty.
		cmpopts.IgnoreFields(casefile.LastTransition{}, "Before"),
		// The lists in the FoldState of an earlier state are shared with the latest state, and mean nothing.
		cmp.FilterPath(func(p cmp.Path) bool { return p.String() == "Entries.Before.Fold" }, cmp.Ignore()),
	}

	var buffer history.Buffer
	rapid.Check(t, func(r *rapid.T) {
		entries, now := d.wander(r)
		now = now.Add(time.Duration(rapid.IntRange(0, 500).Draw(r, "idle hours")) * time.Hour)
		want, err := history.Of(d, d.machine, entries, now)
		if err != nil {
			r.Fatal(err)
		}
		got, err := buffer.Of(d, d.machine, entries, now)
		if err != nil {
			r.Fatal(err)
		}

		var next decider.Decision
		if err := decider.DecideIn(d.machine, d, d.org, want.Case, nil, now, &next); err != nil {
			r.Fatal(err)
		}
		if wake := got.Wake(); !wake.Equal(next.Wake) {
			r.Errorf("the case wakes at %v, want %v", wake, next.Wake)
		}
		if diff := cmp.Diff(want, got, options); diff != "" {
			r.Error(diff)
		}
	})
}
