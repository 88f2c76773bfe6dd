package behaviour

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

const (
	linearCallers = 16
	linearRounds  = 12
	linearCases   = 3
	// linearLost limits how many calls on one case may end without an answer. Each such call may take effect at any
	// later time, and so doubles the number of orders that the checker must try.
	linearLost = 5
)

// callHistory is the state that callers share: two engines over one store, and the history of
// calls.
type callHistory struct {
	engines []*City
	cases   []string
	lost    []atomic.Int32 // calls on each case without an answer
	clock   atomic.Int64   // counts the beginnings and ends of calls

	mu      sync.Mutex
	history []porcupine.Operation
	errs    []error
}

// call makes one call and records its result.
func (h *callHistory) call(ctx context.Context, caller int, w modelCall) modelResult {
	called := h.clock.Add(1)
	got, err := h.ask(ctx, h.engines[caller%len(h.engines)], w)
	returned := h.clock.Add(1)
	if got.kind == gotUnknown {
		returned = math.MaxInt64
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil {
		h.errs = append(h.errs, fmt.Errorf("%+v: %w", w, err))
	}
	h.history = append(h.history, porcupine.Operation{ClientId: caller, Input: w, Call: called, Output: got, Return: returned})
	return got
}

func (h *callHistory) ask(ctx context.Context, c *City, w modelCall) (modelResult, error) {
	var a engine.Result
	var err error
	switch w.event {
	case wantCase:
		return read(ctx, c, w)
	case wantOpen:
		a, err = c.OpenCase(ctx, PermitOpening(w.command))
	default:
		cmd := engine.Command{ID: w.command, Event: w.event, Actor: w.actor, IfMatch: baseAt(ctx, c, w), At: Monday}
		if w.event == engine.Note {
			cmd.Input = map[string]any{engine.KeyReason: w.command}
		}
		a, err = c.Do(ctx, w.c, cmd)
	}
	var r *errs.RefusedError
	switch {
	case errors.As(err, &r):
		return modelResult{kind: string(r.Detail.Code)}, nil
	case errors.Is(err, errs.ErrNotFound):
		return modelResult{kind: gotNothing}, nil
	case errors.Is(err, errs.ErrUnavailable) && isPastDeadline(ctx):
		return modelResult{kind: gotUnknown}, nil
	case err != nil:
		return modelResult{}, err
	case a.Replayed:
		return modelResult{gotReplay, a.Seq, entryOf(a).Assignee.Officer}, nil
	}
	return modelResult{gotEntry, a.Seq, entryOf(a).Assignee.Officer}, nil
}

// baseAt returns the ETag of the entry that a call expects to be the last, or "" if the call expects none. For an entry
// that does not exist, it returns an ETag that matches no journal.
func baseAt(ctx context.Context, c *City, w modelCall) string {
	if w.expect == 0 {
		return ""
	}
	for rec, err := range c.Store.Journal(context.WithoutCancel(ctx), "ward", uuid.MustParse(w.c), w.expect-1) {
		Must(c.T, err)
		return record.NewETag(rec.Seq, rec.Hash).String()
	}
	return record.NewETag(w.expect, [32]byte{1}).String()
}

// read reads a case in one of two ways. The actor An queries it through a client. Binh loads it directly from the
// store, and so sees the state on which the next command is decided.
func read(ctx context.Context, c *City, w modelCall) (modelResult, error) {
	if w.actor == "an" {
		v, err := c.Case(ctx, w.c)
		if errors.Is(err, errs.ErrNotFound) {
			return modelResult{kind: gotNothing}, nil
		}
		return modelResult{gotCase, v.Seq, Deref(Deref(v.Assignee).Officer)}, err
	}

	stored, err := c.Store.Load(ctx, []store.Key{{District: "ward", Case: uuid.MustParse(w.c)}})
	if err != nil {
		return modelResult{}, err
	}
	folded, err := record.Fold(&stored[0])
	if errors.Is(err, store.ErrNotFound) {
		return modelResult{kind: gotNothing}, nil
	}
	if err != nil {
		return modelResult{}, err
	}
	return modelResult{gotCase, stored[0].Seq, folded.Case.Assignee.Officer}, nil
}

// isPastDeadline reports whether the deadline has passed. A dialer can notice that before the
// context does.
func isPastDeadline(ctx context.Context) bool {
	end, bound := ctx.Deadline()
	return bound && !time.Now().Before(end)
}

// work runs one caller. The caller reads cases and sends commands with and without IfMatch. It sometimes sends one
// command twice concurrently, and sometimes gives up waiting.
func (h *callHistory) work(ctx context.Context, caller int) {
	rnd := rand.New(rand.NewSource(int64(caller)))
	seen, took := make([]int64, len(h.cases)), time.Millisecond
	for n := range linearRounds {
		i := rnd.Intn(len(h.cases))
		w := modelCall{
			c: h.cases[i], command: uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "%s %d %d", h.cases[0], caller, n)).String(),
			event: []string{engine.Claim, engine.Release, engine.Note, engine.Note, wantCase, wantCase, wantOpen}[rnd.Intn(7)],
			actor: []string{"an", "binh"}[rnd.Intn(2)],
		}
		switch {
		case n == 0 && rnd.Intn(2) == 0, w.event == wantOpen:
			w.event, w.command, w.actor = wantOpen, w.c, "an"
		case w.event != wantCase && rnd.Intn(2) == 0:
			// usually the last entry seen, and otherwise one that never exists
			w.expect = seen[i] + 1000*int64(rnd.Intn(8)/7)
		}
		begun := time.Now()
		var got modelResult
		switch {
		case w.event != wantCase && rnd.Intn(4) == 0:
			var repeat sync.WaitGroup
			repeat.Go(func() { h.call(ctx, caller+1, w) }) // through the other engine
			got = h.call(ctx, caller, w)
			repeat.Wait()
		case w.event != wantCase && rnd.Intn(4) == 0 && h.lost[i].Add(1) <= linearLost:
			short, cancel := context.WithTimeout(ctx, time.Duration(rnd.Int63n(int64(took)+1)))
			got = h.call(short, caller, w)
			cancel()
			if got.kind != gotUnknown {
				h.lost[i].Add(-1)
			} else if rnd.Intn(4) > 0 {
				got = h.call(ctx, caller, w) // as callers do
			}
		default:
			got = h.call(ctx, caller, w)
			took = time.Since(begun)
		}
		seen[i] = max(seen[i], got.seq)
	}
}

// runConcurrently runs all callers at once.
func (h *callHistory) runConcurrently(ctx context.Context) {
	var all sync.WaitGroup
	for caller := range linearCallers {
		all.Go(func() { h.work(ctx, caller) })
	}
	all.Wait()
}

// checkLinearizable calls run on a city in the empty store s, and returns an error if the recorded calls are not
// linearizable.
func checkLinearizable(t *testing.T, s store.Store, run func(*callHistory, context.Context)) error {
	c := NewCity(t, s, nil)
	h := &callHistory{engines: []*City{c, AnotherNode(t, s, nil)}, lost: make([]atomic.Int32, linearCases)}
	for range linearCases {
		h.cases = append(h.cases, uuid.NewString())
	}
	run(h, t.Context())
	for _, part := range desks.Partition(h.history) {
		if got := porcupine.CheckOperationsTimeout(desks, part, 20*time.Second); got != porcupine.Ok {
			h.errs = append(h.errs, fmt.Errorf("no order of the %d calls on case %s explains the answers: %s", len(part), part[0].Input.(modelCall).c, got))
		}
	}
	kinds := map[string]int{}
	for _, op := range h.history {
		kinds[op.Output.(modelResult).kind]++
	}
	t.Logf("%d calls: %v", len(h.history), kinds)
	if err := errors.Join(h.errs...); err != nil {
		return err
	}
	c.CheckAudit()
	return nil
}

func TestConcurrentEngineCallsAreLinearizable(t *testing.T) {
	for name, open := range map[string]func(t *testing.T) (store.Store, error){
		"memory": func(*testing.T) (store.Store, error) { return memory.New(memory.Config{Virtual: true}), nil },
		"sqlite": func(t *testing.T) (store.Store, error) {
			return sqlite.Open(t.Context(), sqlite.Config{Path: filepath.Join(t.TempDir(), "city.db"), Mode: sqlite.Create, Virtual: true})
		},
		"postgres": func(t *testing.T) (store.Store, error) {
			return postgres.Open(t.Context(), postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create, Virtual: true, Conns: 8})
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := open(t)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			if err := checkLinearizable(t, s, (*callHistory).runConcurrently); err != nil {
				t.Fatal(err)
			}
		})
	}
}
