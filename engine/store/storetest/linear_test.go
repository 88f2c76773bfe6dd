package storetest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/store"
)

// buggyStore is an in-memory store with a bug planted in some of its results.
type buggyStore struct {
	*memory.Store
	fault string
	every int // one call in every is wrong

	mu    sync.Mutex
	calls int
	old   map[store.Key]store.Row
}

const (
	staleReads = "reads from a copy that lags behind"
	dropped    = "acknowledges and drops a change"
	twoWin     = "lets two changes win on one expectation"
	lateIDs    = "knows a command later than its case"
)

// wrong reports whether this call is one of those with the fault.
func (f *buggyStore) wrong(fault string) bool {
	if f.fault != fault {
		return false
	}
	f.calls++
	return f.calls%f.every == 0
}

func (f *buggyStore) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	rows, err := f.Store.Rows(ctx, keys)
	for i := range rows {
		if old, ok := f.old[keys[i]]; ok && f.wrong(staleReads) {
			rows[i] = old
		} else {
			f.old[keys[i]] = rows[i]
		}
	}
	return rows, err
}

func (f *buggyStore) Command(ctx context.Context, district string, command uuid.UUID) (store.Record, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r, err := f.Store.Command(ctx, district, command)
	if err == nil && f.wrong(lateIDs) {
		return store.Record{}, store.ErrNotFound
	}
	return r, err
}

func (f *buggyStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var all []store.Outcome
	for i := range changes {
		out, err := f.one(ctx, changes[i])
		if err != nil {
			return nil, err
		}
		all = append(all, out)
	}
	return all, nil
}

func (f *buggyStore) one(ctx context.Context, c store.Change) (store.Outcome, error) {
	row, _ := store.Case(ctx, f.Store, c.Row.District, c.Row.Case) // a zero row: not opened
	if row.Seq == c.Expect && f.wrong(dropped) {
		all, err := f.Districts(ctx)
		for _, d := range all {
			if d.Name == c.Row.District {
				return store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Position: d.Log + 1}, err
			}
		}
	}
	out, err := f.Store.Commit(ctx, []store.Change{c})
	if err != nil || out[0].Kind != store.Conflict || !f.wrong(twoWin) {
		return out[0], err
	}
	again := change(c.Row.District, c.Row.Case, row.Seq, len(c.Entries), c.Command())
	again.Row.Follows = c.Row.Follows
	if out, err = f.Store.Commit(ctx, []store.Change{again}); err == nil && out[0].Kind == store.Won {
		out[0].Seq = c.Row.Seq
	}
	return out[0], err
}

// linearize checks a store with a planted bug for linearizability, and returns the failures.
func linearize(t *testing.T, fault string, every int) []string {
	s := &buggyStore{Store: memory.New(memory.Config{}), fault: fault, every: every, old: map[store.Key]store.Row{}}
	defer s.Close()
	return Check{Run: func(t testing.TB, s store.Store) { wantLinearizable(t, runCallers(t, s)) }}.Failures(t, s)
}

func TestLinearizabilityCheckDetectsStoreWithStaleReadsOrLostWrites(t *testing.T) {
	if failures := linearize(t, "", 1); len(failures) > 0 {
		t.Fatalf("the store without a fault: %q", failures)
	}
	for _, fault := range []string{staleReads, dropped, twoWin, lateIDs} {
		for _, every := range []int{3, 10} {
			t.Run(fmt.Sprintf("%s, one in %d", fault, every), func(t *testing.T) {
				var failures []string
				caught := func(s string) bool { return strings.Contains(s, "no order of the") && !strings.Contains(s, "Unknown") }
				for i := 0; i < 20 && !slices.ContainsFunc(failures, caught); i++ { // a wrong answer may fit by chance
					failures = linearize(t, fault, every)
				}
				if !slices.ContainsFunc(failures, caught) {
					t.Fatalf("not caught: %q", failures)
				}
			})
		}
	}
}

// The model rejects every result that a single caller cannot get.
func TestSequentialModelRejectsImpossibleResults(t *testing.T) {
	k := store.Key{District: "d1", Case: id(1)}
	opening, transition := change("d1", k.Case, 0, 2, cmd(1)), change("d1", k.Case, 2, 1, cmd(2))
	yes, opened := caseState{}.step(opInput{key: k, change: &opening}, opOutput{outcome: store.Outcome{Kind: store.Won, Seq: 2, Position: 5}})
	if !yes || opened.row.Seq != 2 {
		t.Fatalf("the opening: %v, %+v", yes, opened)
	}
	first := asStored(&opening, 5)[1]
	elsewhere := first
	elsewhere.Position = 5
	stale := change("d1", k.Case, 0, 1, cmd(3))
	for _, c := range []struct {
		name string
		in   opInput
		out  opOutput
		want bool
	}{
		{"a replay", opInput{key: k, change: &opening}, opOutput{outcome: store.Outcome{Kind: store.Replayed, First: first}}, true},
		{"a replay of another entry", opInput{key: k, change: &opening}, opOutput{outcome: store.Outcome{Kind: store.Replayed, First: elsewhere}}, false},
		{"a command that wins twice", opInput{key: k, change: &opening}, opOutput{outcome: store.Outcome{Kind: store.Won, Seq: 2, Position: 7}}, false},
		{"a replay of what never won", opInput{key: k, change: &transition}, opOutput{outcome: store.Outcome{Kind: store.Replayed, First: first}}, false},
		{"a move", opInput{key: k, change: &transition}, opOutput{outcome: store.Outcome{Kind: store.Won, Seq: 3, Position: 7}}, true},
		{"a move ahead of the opening", opInput{key: k, change: &transition}, opOutput{outcome: store.Outcome{Kind: store.Won, Seq: 3, Position: 6}}, false},
		{"a needless conflict", opInput{key: k, change: &transition}, opOutput{outcome: store.Outcome{Kind: store.Conflict, Seq: 2, ConfigLog: 1}}, false},
		{"a conflict", opInput{key: k, change: &stale}, opOutput{outcome: store.Outcome{Kind: store.Conflict, Seq: 2, ConfigLog: 1}}, true},
		{
			"a conflict with what never stood there",
			opInput{key: k, change: &stale},
			opOutput{outcome: store.Outcome{Kind: store.Conflict, Seq: 1, ConfigLog: 1}},
			false,
		},
		{"a stale change that wins", opInput{key: k, change: &stale}, opOutput{outcome: store.Outcome{Kind: store.Won, Seq: 1, Position: 7}}, false},
		{"the row", opInput{key: k}, opOutput{row: opening.Row}, true},
		{"another's row", opInput{key: k}, opOutput{row: transition.Row}, false},
		{"no row", opInput{key: k}, opOutput{}, false},
		{"a command", opInput{key: k, command: cmd(1)}, opOutput{entry: first}, true},
		{"a command elsewhere", opInput{key: k, command: cmd(1)}, opOutput{entry: elsewhere}, false},
		{"a command forgotten", opInput{key: k, command: cmd(1)}, opOutput{}, false},
		{"a command that never won", opInput{key: k, command: cmd(2)}, opOutput{}, true},
		{"a command out of nowhere", opInput{key: k, command: cmd(2)}, opOutput{entry: first}, false},
	} {
		if got, _ := opened.step(c.in, c.out); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}
