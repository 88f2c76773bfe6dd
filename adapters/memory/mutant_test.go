package memory

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// mutant is a Store with a deliberate bug in Commit. The tests use mutants to show that the conformance suite detects
// such bugs.
type mutant struct {
	*Store
	commit func(s *Store, c *store.Change) store.Outcome // commits one change, with its own locking
	whole  bool                                          // if set, one bad change fails the whole batch
}

func (m *mutant) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	if m.whole {
		for i := range changes {
			if err := changes[i].Check(); err != nil {
				return nil, err
			}
		}
		return m.Store.Commit(ctx, changes)
	}
	if _, _, err := m.Now(ctx); err != nil { // closed, or the context has ended
		return nil, err
	}
	outcomes := make([]store.Outcome, len(changes))
	for i := range changes {
		outcomes[i] = m.commit(m.Store, &changes[i])
	}
	return outcomes, nil
}

// steps selects the checks of a commit. A mutant omits some, or runs them under another lock.
type steps struct{ replay, fence, compare, configLog bool }

var all = steps{true, true, true, true}

// guard runs the selected checks on a change. If the change must not be committed, guard returns its outcome and true.
func (g steps) guard(s *Store, c *store.Change) (store.Outcome, bool) {
	if err := c.Check(); err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}, true
	}
	d := s.districts[c.Row.District]
	if d == nil {
		return store.Outcome{Kind: store.Failed, Err: store.ErrNotFound}, true
	}
	if first := d.replay(c); g.replay && first != nil {
		return store.Outcome{Kind: store.Replayed, First: copyRecord(*first)}, true
	}
	if g.fence && c.Fence != 0 && c.Fence != d.lease.fence {
		return store.Outcome{Kind: store.Failed, Err: store.ErrFenced}, true
	}
	same := *c // altered so that it passes the omitted checks
	if f := d.cases[c.Row.Case]; f != nil && !g.compare {
		same.Expect, same.Since = f.row.Seq, f.row.At
	}
	if !d.isCurrent(&same) || g.configLog && !d.knewConfigLog(c) || s.hasLostClaim(c) {
		return store.Outcome{Kind: store.Conflict, Seq: d.seq(c.Row.Case), ConfigLog: int64(len(d.configLog))}, true
	}
	return store.Outcome{}, false
}

// without returns a commit that runs only the given checks, under one lock.
func without(g steps) func(*Store, *store.Change) store.Outcome {
	return func(s *Store, c *store.Change) store.Outcome {
		s.mu.Lock()
		defer s.mu.Unlock()
		if o, done := g.guard(s, c); done {
			return o
		}
		return won(s, c)
	}
}

// late returns a commit that runs some checks before it takes the write lock, and some after.
func late(before, behind steps) func(*Store, *store.Change) store.Outcome {
	return func(s *Store, c *store.Change) store.Outcome {
		s.mu.RLock()
		o, done := before.guard(s, c)
		s.mu.RUnlock()
		if done {
			return o
		}
		runtime.Gosched()
		return without(behind)(s, c)
	}
}

func won(s *Store, c *store.Change) store.Outcome { return s.apply(s.districts[c.Row.District], c) }

var mutants = map[string]func() *mutant{
	"does not compare the sequence":         func() *mutant { return &mutant{commit: without(steps{true, true, false, true})} },
	"does not know commands":                func() *mutant { return &mutant{commit: without(steps{false, true, true, true})} },
	"does not ask the register":             func() *mutant { return &mutant{commit: without(steps{true, true, true, false})} },
	"does not check the fence":              func() *mutant { return &mutant{commit: without(steps{true, false, true, true})} },
	"fails the whole batch of a bad change": func() *mutant { return &mutant{whole: true} },
	"looks, then locks":                     func() *mutant { return &mutant{commit: late(all, steps{})} },
	"asks for replays before it locks": func() *mutant {
		return &mutant{commit: late(steps{replay: true}, steps{false, true, true, true})}
	},
	"ignores claims": func() *mutant {
		return &mutant{commit: func(s *Store, c *store.Change) store.Outcome {
			unclaimed := *c
			unclaimed.Claim = store.Claim{}
			return without(all)(s, &unclaimed)
		}}
	},
	"asks for conflicts before replays": func() *mutant {
		return &mutant{commit: func(s *Store, c *store.Change) store.Outcome {
			s.mu.Lock()
			defer s.mu.Unlock()
			if o, done := (steps{false, true, true, true}).guard(s, c); done {
				return o
			}
			if o, done := all.guard(s, c); done {
				return o
			}
			return won(s, c)
		}}
	},
	"numbers the log outside the lock": func() *mutant {
		var counter atomic.Int64
		return &mutant{commit: func(s *Store, c *store.Change) store.Outcome {
			next := counter.Add(int64(len(c.Entries))) - int64(len(c.Entries)) + 1
			runtime.Gosched()
			return renumbered(s, c, next)
		}}
	},
	"counts openings that lose, too": func() *mutant {
		return &mutant{commit: func(s *Store, c *store.Change) store.Outcome {
			s.mu.Lock()
			defer s.mu.Unlock()
			d := s.districts[c.Row.District]
			if o, done := all.guard(s, c); done {
				if d != nil && c.Row.Number.Series != "" {
					_, _ = d.assignNumber(c)
				}
				return o
			}
			return won(s, c)
		}}
	},
	"leaves gaps after conflicts": func() *mutant {
		var mu sync.Mutex
		next := map[string]int64{}
		return &mutant{commit: func(s *Store, c *store.Change) store.Outcome {
			mu.Lock()
			defer mu.Unlock()
			first := next[c.Row.District] + 1
			next[c.Row.District] += int64(len(c.Entries))
			return renumbered(s, c, first)
		}}
	},
	"keeps only the last entry of a change": func() *mutant {
		return &mutant{commit: func(s *Store, c *store.Change) store.Outcome {
			short := *c
			short.Entries = c.Entries[max(len(c.Entries)-1, 0):]
			s.mu.Lock()
			defer s.mu.Unlock()
			if o, done := all.guard(s, c); done {
				return o
			}
			return won(s, &short)
		}}
	},
	"acknowledges and forgets": func() *mutant {
		return &mutant{commit: func(s *Store, c *store.Change) store.Outcome {
			if c.Row.Seq%5 == 4 {
				return store.Outcome{Kind: store.Won, Seq: c.Row.Seq, Position: 1}
			}
			return without(all)(s, c)
		}}
	},
}

// renumbered commits a change whose entries get other positions.
func renumbered(s *Store, c *store.Change, first int64) store.Outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.decide(c)
	if o.Kind == store.Won {
		log := s.districts[c.Row.District].log
		for i, r := range log[len(log)-len(c.Entries):] {
			r.Position = first + int64(i)
		}
		o.Position = first
	}
	return o
}

// caught returns the names of the checks that a mutant fails.
func caught(t *testing.T, checks []storetest.Check, open func() *mutant) (names []string) {
	for _, c := range checks {
		if c.Random || c.Virtual { // random checks write what they find to testdata
			continue
		}
		s := open()
		s.Store = New(Config{})
		failures := c.Failures(t, s)
		_ = s.Close()
		if len(failures) > 0 {
			names = append(names, c.Name)
		}
	}
	return names
}

// TestStoreConformanceSuiteFailsForEveryDeliberatelyBrokenStore shows that the suite can fail: every mutant fails a check, and the
// correct store, run the same way, fails none. Mutants that fail only in a race get several
// attempts.
func TestStoreConformanceSuiteFailsForEveryDeliberatelyBrokenStore(t *testing.T) {
	testenv.NeedFull(t)
	whole := func() *mutant { return &mutant{commit: without(all)} }
	if names := caught(t, storetest.Checks(), whole); len(names) > 0 {
		t.Fatalf("the store without a mutation fails %q", names)
	}
	for name, open := range mutants {
		t.Run(name, func(t *testing.T) {
			names := caught(t, storetest.Checks(), open)
			for i := 0; i < 20 && len(names) == 0; i++ {
				names = caught(t, storetest.Races(), open)
			}
			if len(names) == 0 {
				t.Fatal("no check of the suite notices it")
			}
			t.Logf("noticed by %d checks, among them %q", len(names), names[0])
		})
	}
}

// TestConcurrencyChecksDetectInjectedRaceConditions shows that the race checks alone catch the mutants that are correct with
// a single caller.
func TestConcurrencyChecksDetectInjectedRaceConditions(t *testing.T) {
	for _, name := range []string{"looks, then locks", "numbers the log outside the lock", "asks for replays before it locks"} {
		t.Run(name, func(t *testing.T) {
			const attempts = 20 // the wrong interleaving has to happen
			for range attempts {
				if len(caught(t, storetest.Races(), mutants[name])) > 0 {
					return
				}
			}
			t.Fatalf("not noticed in %d attempts", attempts)
		})
	}
}
