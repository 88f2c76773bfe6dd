package behaviour

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// The events of a modelCall in addition to the engine's.
const (
	wantOpen = "open"
	wantCase = "case" // a read
)

// The kinds of a modelResult in addition to the codes of refusals.
const (
	gotEntry   = "entry"
	gotReplay  = "replay"
	gotCase    = "case"
	gotNothing = "not found"
	gotUnknown = "unknown" // may or may not take effect, at any time
)

// modelCall is one call on a case.
type modelCall struct {
	c, event, command, actor string
	expect                   int64
}

// modelResult is the result of a call. It has the sequence number of the entry that the call wrote or last read, and
// the officer who was then the assignee.
type modelResult struct {
	kind    string
	seq     int64
	officer string
}

// modelCase is the state of a case in the model: its last sequence number, the officer who has claimed it, and the
// accepted commands.
type modelCase struct {
	seq     int64
	officer string
	last    *acceptance
}

// acceptance is a node in a linked list of accepted commands, each with its result.
type acceptance struct {
	command string
	entry   modelResult
	before  *acceptance
}

// apply returns what an engine with a single caller answers, and the case afterwards.
func (s modelCase) apply(w modelCall) (modelResult, modelCase) {
	if w.event == wantCase {
		if s.seq == 0 {
			return modelResult{kind: gotNothing}, s
		}
		return modelResult{gotCase, s.seq, s.officer}, s
	}
	for a := s.last; a != nil; a = a.before {
		if a.command == w.command {
			return modelResult{gotReplay, a.entry.seq, a.entry.officer}, s
		}
	}
	officer := s.officer
	switch {
	case s.seq == 0 && w.event != wantOpen:
		return modelResult{kind: gotNothing}, s
	case w.expect != 0 && w.expect != s.seq:
		return modelResult{kind: string(casefile.CodeStale)}, s
	case w.event == engine.Claim && officer != "":
		return modelResult{kind: string(casefile.CodeNotYours)}, s
	case w.event == engine.Claim:
		officer = w.actor
	case w.event == engine.Release && officer == "":
		return modelResult{kind: string(casefile.CodeNoSuchTransition)}, s
	case w.event == engine.Release && w.actor != officer && w.actor != "an": // the head
		return modelResult{kind: string(casefile.CodeNotYours)}, s
	case w.event == engine.Release:
		officer = ""
	}
	got := modelResult{gotEntry, s.seq + 1, officer}
	return got, modelCase{got.seq, officer, &acceptance{w.command, got, s.last}}
}

// desks is the sequential model against which linearizability is checked, for each case separately. A call that got no
// answer matches any result. If that call never took effect, the checker can place it last.
var desks = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		var parts [][]porcupine.Operation
		place := map[string]int{}
		for _, op := range history {
			c := op.Input.(modelCall).c
			n, there := place[c]
			if !there {
				n, place[c] = len(parts), len(parts)
				parts = append(parts, nil)
			}
			parts[n] = append(parts[n], op)
		}
		return parts
	},
	Init: func() any { return modelCase{} },
	Step: func(state, input, output any) (bool, any) {
		want, next := state.(modelCase).apply(input.(modelCall))
		return want == output.(modelResult) || output.(modelResult).kind == gotUnknown, next
	},
	Equal: func(a, b any) bool {
		v, w := a.(modelCase), b.(modelCase)
		if v.seq != w.seq || v.officer != w.officer {
			return false
		}
		x, y := v.last, w.last
		for ; x != y && x != nil && y != nil && x.command == y.command && x.entry == y.entry; x, y = x.before, y.before {
		}
		return x == y
	},
	Hash: func(state any) uint64 { return uint64(state.(modelCase).seq) },
	DescribeOperation: func(input, output any) string {
		return fmt.Sprintf("%+v: %+v", input, output)
	},
}

// lossyStore is a store that can be made faulty between two calls.
type lossyStore struct {
	store.Store
	old   map[store.Key]store.Loaded // loads of these cases get this stale copy
	drops bool                       // changes are acknowledged, but not stored
}

func (l *lossyStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := l.Store.Load(ctx, keys)
	for i := range all {
		if old, ok := l.old[keys[i]]; ok {
			all[i] = old
		}
	}
	return all, err
}

func (l *lossyStore) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if l.drops {
		return []store.Outcome{{Kind: store.Won, Seq: changes[0].Row.Seq, Position: 2}}, nil
	}
	return l.Store.Commit(ctx, changes)
}

// One engine opens and claims a case, and then the other reads it. The calls do not overlap, so the read must show
// the claim, and a fault that hides the claim is observed in every run.
func TestLinearizabilityCheckRejectsFaultyStore(t *testing.T) {
	for name, diag := range map[string]struct{ lags, drops bool }{
		"no fault":                         {},
		"reads that lag behind":            {lags: true},
		"changes acknowledged and dropped": {drops: true},
	} {
		t.Run(name, func(t *testing.T) {
			l := &lossyStore{Store: memory.New(memory.Config{Virtual: true})}
			defer l.Close()
			err := checkLinearizable(t, l, func(h *callHistory, ctx context.Context) {
				id := h.cases[0]
				h.call(ctx, 0, modelCall{c: id, event: wantOpen, command: id, actor: "an"})
				key := store.Key{District: "ward", Case: uuid.MustParse(id)}
				opened, err := l.Load(ctx, []store.Key{key})
				Must(t, err)
				l.drops = diag.drops
				h.call(ctx, 0, modelCall{c: id, event: engine.Claim, command: "claim", actor: "an"})
				if diag.lags {
					l.old = map[store.Key]store.Loaded{key: opened[0]}
				}
				h.call(ctx, 1, modelCall{c: id, event: wantCase, actor: "binh"})
			})
			if !diag.lags && !diag.drops {
				Must(t, err)
			} else if err == nil || !strings.Contains(err.Error(), "explains the answers: Illegal") {
				t.Fatalf("not caught: %v", err)
			}
		})
	}
}

// A call that got no answer may take effect later or never, but it cannot take effect twice or be undone. A call that
// got an answer took effect before that answer.
func TestLinearizabilityModelAcceptsOnlyValidHistories(t *testing.T) {
	opened := call(1, 2, modelCall{event: wantOpen, command: "c"}, modelResult{kind: gotEntry, seq: 1})
	claim := modelCall{event: engine.Claim, command: "k", actor: "an"}
	lost := call(3, math.MaxInt64, claim, modelResult{kind: gotUnknown})
	read := modelCall{event: wantCase}
	free, held := modelResult{gotCase, 1, ""}, modelResult{gotCase, 2, "an"}
	for _, c := range []struct {
		name    string
		history []porcupine.Operation
		want    bool
	}{
		{"lost and never made", []porcupine.Operation{opened, lost, call(4, 5, read, free), call(6, 7, read, free)}, true},
		{"lost and made late", []porcupine.Operation{opened, lost, call(4, 5, read, free), call(6, 7, read, held)}, true},
		{"lost and undone", []porcupine.Operation{opened, lost, call(4, 5, read, held), call(6, 7, read, free)}, false},
		{"lost, sent again, made once", []porcupine.Operation{opened, lost, call(4, 5, claim, modelResult{gotReplay, 2, "an"})}, true},
		{"lost, sent again, replayed from nowhere", []porcupine.Operation{opened, call(4, 5, claim, modelResult{gotReplay, 2, "an"})}, false},
		{"answered and not seen", []porcupine.Operation{opened, call(3, 4, claim, modelResult{gotEntry, 2, "an"}), call(5, 6, read, free)}, false},
		{"seen before it was answered", []porcupine.Operation{opened, call(3, 6, claim, modelResult{gotEntry, 2, "an"}), call(4, 5, read, held)}, true},
		{"made twice", []porcupine.Operation{
			opened,
			call(3, 4, claim, modelResult{gotEntry, 2, "an"}),
			call(3, 4, claim, modelResult{gotEntry, 3, "an"}),
		}, false},
		{"a refusal without a reason", []porcupine.Operation{opened, call(3, 4, claim, modelResult{kind: string(casefile.CodeNotYours)})}, false},
		{"a stale expectation accepted", []porcupine.Operation{
			opened,
			call(3, 4, modelCall{event: engine.Claim, command: "k", actor: "an", expect: 2}, modelResult{gotEntry, 2, "an"}),
		}, false},
	} {
		if got := porcupine.CheckOperations(desks, c.history); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func call(called, returned int64, w modelCall, got modelResult) porcupine.Operation {
	return porcupine.Operation{Input: w, Call: called, Output: got, Return: returned}
}
