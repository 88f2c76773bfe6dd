package decider

import (
	"fmt"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// stateChange is a transition in one part of a request's state, with the kind of entry that causes it.
type stateChange struct {
	from, to any
	by       journal.Kind
}

func (c stateChange) String() string {
	return fmt.Sprintf("%T %d → %d by %s", c.from, c.from, c.to, c.by)
}

// declaredChanges repeats the tables in casefile/child_state.go.
var declaredChanges = []stateChange{
	{casefile.ChildOpen, casefile.ChildFinished, journal.ChildEnded},
	{casefile.ChildOpen, casefile.ChildSilent, journal.ChildEnded},
	{casefile.ChildOpen, casefile.ChildCrossed, journal.ChildEnded},
	{casefile.ChildOpen, casefile.ChildRecalled, journal.ChildEnded},
	{casefile.ChildOpen, casefile.ChildDeclined, journal.ChildEnded},
	{casefile.ChildStray, casefile.ChildFinished, journal.ChildEnded},
	{casefile.ChildStray, casefile.ChildSilent, journal.ChildEnded},
	{casefile.ChildStray, casefile.ChildCrossed, journal.ChildEnded},
	{casefile.ChildStray, casefile.ChildRecalled, journal.ChildEnded},
	{casefile.ChildStray, casefile.ChildDeclined, journal.ChildEnded},
	{casefile.ChildDeclined, casefile.ChildStray, journal.ChildReopened},
	{casefile.ChildFinished, casefile.ChildOpen, journal.ChildReopened},
	{casefile.ChildSilent, casefile.ChildOpen, journal.ChildReopened},
	{casefile.ChildCrossed, casefile.ChildOpen, journal.ChildReopened},
	{casefile.ChildRecalled, casefile.ChildOpen, journal.ChildReopened},
	{casefile.ChildRecalled, casefile.ChildOpen, journal.Reopened},

	{casefile.ChildInForce, casefile.ChildWithdrawn, journal.RequestChanged},
	{casefile.ChildInForce, casefile.ChildDropped, journal.Reopened},
	{casefile.ChildInForce, casefile.ChildDropped, journal.Moved},
	{casefile.ChildInForce, casefile.ChildDropped, journal.Stayed},
	{casefile.ChildInForce, casefile.ChildDropped, journal.RequestChanged},
	{casefile.ChildWithdrawn, casefile.ChildWithdrawnAndDropped, journal.Reopened},
	{casefile.ChildWithdrawn, casefile.ChildWithdrawnAndDropped, journal.Stayed},
	{casefile.ChildWithdrawn, casefile.ChildWithdrawnAndDropped, journal.RequestChanged},

	{casefile.RollbackNone, casefile.RollbackPending, journal.ChildReopened},
	{casefile.RollbackPending, casefile.RollbackDeclined, journal.CorrectionDeclined},
	{casefile.RollbackPending, casefile.RollbackNone, journal.Reopened},
	{casefile.RollbackDeclined, casefile.RollbackNone, journal.Reopened},
}

func stateOfRequest(ch casefile.Child) [3]any { return [3]any{ch.Progress, ch.Standing, ch.Rollback} }

// changesIn replays a journal, and returns the transitions that its requests make. It leaves out those of a take-back
// that restores a request as it was.
func changesIn(t *testing.T, entries []journal.Entry) (changes []stateChange) {
	var c casefile.Case
	after := [][]casefile.Child{nil} // the requests after each entry, by its sequence number
	stateAfter := func(seq int64, i int) [3]any {
		if i >= len(after[seq]) { // not requested yet
			return stateOfRequest(casefile.Child{})
		}
		return stateOfRequest(after[seq][i])
	}

	for _, e := range entries {
		if err := casefile.Apply(&c, &e); err != nil {
			t.Fatal(err)
		}
		after = append(after, slices.Clone(c.Children))

		for i, child := range c.Children {
			if child.Open() != (child.EndedSeq == 0) {
				t.Errorf("entry %d leaves Progress %d with EndedSeq %d", e.Seq, child.Progress, child.EndedSeq)
			}
			was, is := stateAfter(e.Seq-1, i), stateOfRequest(child)
			if e.Kind == journal.TakenBack && is == stateAfter(e.TakesBack-1, i) {
				continue
			}
			for part := range is {
				if was[part] != is[part] {
					changes = append(changes, stateChange{was[part], is[part], e.Kind})
				}
			}
		}
	}
	return changes
}

func TestRequestsMakeOnlyDeclaredTransitionsAndReachEachState(t *testing.T) {
	const steps = 200
	reached := map[any]bool{}
	for edition := journal.FirstRulesEdition; edition <= journal.RulesEdition; edition++ {
		for _, name := range []string{"banner", "boundary", "facts"} {
			w := newEditionWalk(t, edition, name, 1)
			w.run(steps)
			for _, f := range w.cases {
				for _, change := range changesIn(t, f.entries) {
					reached[change.to] = true
					if !slices.Contains(declaredChanges, change) {
						t.Errorf("%s of %s, edition %d: %v is not declared", f.c.ID, name, edition, change)
					}
				}
			}
		}
	}

	for _, change := range declaredChanges {
		if !reached[change.to] {
			t.Errorf("no walk reaches %T %[1]d", change.to)
		}
	}
}
