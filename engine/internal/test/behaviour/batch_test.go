package behaviour

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// noteBatch opens three cases, and returns a batch that adds a note to each. A case accepts any number of notes.
func noteBatch(c *City) engine.Batch {
	b := engine.Batch{Command: engine.Command{ID: "notes", Event: engine.Note, Input: map[string]any{engine.KeyReason: "Seen"}}}
	for range 3 {
		b.Cases = append(b.Cases, engine.BatchCase{Ref: c.Open("").Case})
	}
	return b
}

// wantNotes checks how many notes each case of a batch has.
func wantNotes(c *City, b engine.Batch, want ...int) {
	c.T.Helper()
	got := make([]int, len(b.Cases))
	for i, one := range b.Cases {
		for _, e := range c.Entries("ward", one.Ref) {
			if e.Kind == journal.Noted {
				got[i]++
			}
		}
	}
	if !slices.Equal(got, want) {
		c.T.Errorf("the cases have %v notes, want %v", got, want)
	}
}

func TestCommandBatchContinuesWithRemainingCasesAfterOneIsRefused(t *testing.T) {
	c := VirtualCity(t)
	b := noteBatch(c)
	b.Command = engine.Command{Event: "pass"}
	for i := range b.Cases {
		b.Cases[i].IfMatch = c.CaseOf("ward", b.Cases[i].Ref).ETag
	}
	c.MustDo(b.Cases[1].Ref, engine.Claim, "an", time.Time{})
	var progress []int
	b.Progress = func(cases int) { progress = append(progress, cases) }
	results, err := c.AsOfficer("ward", "an").DoEach(t.Context(), b)
	Must(t, err)
	if len(results) != 3 || RefusalCode(results[1].Err) != string(casefile.CodeStale) || !slices.Equal(progress, []int{1, 2, 3}) {
		t.Fatalf("results %+v, progress %v", results, progress)
	}
	for i, want := range []string{"sign", "check", "sign"} {
		if state := c.CaseOf("ward", b.Cases[i].Ref).State; state != want {
			t.Errorf("case %d is in %s, want %s", i+1, state, want)
		}
	}
	c.CheckAudit()
}

// The ID of each command is derived from the ID of its case. It depends neither on the order of the batch nor on
// whether the case is given by ID or by number.
func TestRepeatedCommandBatchIsNotExecutedTwice(t *testing.T) {
	c := VirtualCity(t)
	an := c.AsOfficer("ward", "an")
	b := noteBatch(c)
	b.Command.ID = strings.Repeat("long ", 1000)
	Must(t, ErrOf(an.DoEach(t.Context(), b)))

	again := engine.Batch{Command: b.Command}
	for _, one := range slices.Backward(b.Cases) {
		again.Cases = append(again.Cases, engine.BatchCase{Ref: c.CaseOf("ward", one.Ref).Number})
	}
	results, err := an.DoEach(t.Context(), again)
	if Must(t, err); slices.ContainsFunc(results, func(r engine.BatchResult) bool { return !r.Result.Replayed }) {
		t.Errorf("a repeat gets %+v", results)
	}
	single := b.Command
	single.ID += "/" + b.Cases[0].Ref
	if r, err := an.Do(t.Context(), b.Cases[0].Ref, single); err != nil || !r.Replayed {
		t.Errorf("the same command to one case: replayed %t, %v", r.Replayed, err)
	}
	again.Command = WithInput(again.Command, engine.KeyReason, "Other words")
	results, err = an.DoEach(t.Context(), again)
	if Must(t, err); len(results) != 3 || !errors.Is(results[2].Err, errs.ErrConflict) {
		t.Errorf("the same id with other content gets %+v", results)
	}
	wantNotes(c, b, 1, 1, 1)

	b.Command.ID = ""
	Must(t, ErrOf(an.DoEach(t.Context(), b)))
	wantNotes(c, b, 2, 2, 2)
}

func TestInvalidCommandBatchIsRejectedWithoutChangingAnyCase(t *testing.T) {
	c := VirtualCity(t)
	good := noteBatch(c)
	number := c.CaseOf("ward", good.Cases[0].Ref).Number
	for name, x := range map[string]struct {
		spoil func(*engine.Batch)
		want  error
	}{
		"an unknown case":    {func(b *engine.Batch) { b.Cases[2].Ref = "01900000-0000-7000-8000-000000000000" }, errs.ErrNotFound},
		"a case named twice": {func(b *engine.Batch) { b.Cases[2].Ref = number }, errs.ErrInvalid},
		"a value":            {func(b *engine.Batch) { b.Command.Input = map[string]any{"size": "4"} }, errs.ErrInvalid},
		"a document":         {func(b *engine.Batch) { b.Command.Input = map[string]any{"form": engine.OnPaper} }, errs.ErrInvalid},
		"a shared base":      {func(b *engine.Batch) { b.Command.IfMatch = "1-0123456789abcdef" }, errs.ErrInvalid},
		"a transaction": {func(b *engine.Batch) {
			b.Command.InTx = func(context.Context, *sql.Tx, view.EntryRef) error { return nil }
		}, errs.ErrInvalid},
	} {
		b := engine.Batch{Command: good.Command, Cases: slices.Clone(good.Cases)}
		x.spoil(&b)
		if results, err := c.AsOfficer("ward", "an").DoEach(t.Context(), b); !errors.Is(err, x.want) || len(results) > 0 {
			t.Errorf("%s: %d results, %v", name, len(results), err)
		}
	}
	wantNotes(c, good, 0, 0, 0)
}

// When the operator acts for an officer who may not read a confidential case, that case is not found.
func TestCommandBatchTreatsConfidentialCaseAsNotFoundForOutsider(t *testing.T) {
	p := newConfidential(t, true)
	b := engine.Batch{Command: engine.Command{Event: engine.Claim, Actor: "binh"}, Cases: []engine.BatchCase{{Ref: p.id}}}
	if results, err := p.DoEach(t.Context(), b); !errors.Is(err, errs.ErrNotFound) || len(results) > 0 {
		t.Errorf("%d results, %v", len(results), err)
	}
}

func TestRetryingInterruptedCommandBatchAppliesCommandOnceToEachCase(t *testing.T) {
	for _, how := range []string{"the context ends", "the store fails"} {
		t.Run(how, func(t *testing.T) {
			faulty := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
			c := NewCity(t, faulty, nil)
			an := c.AsOfficer("ward", "an")
			b := noteBatch(c)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			b.Progress = func(int) {
				if how == "the context ends" {
					cancel()
				} else {
					faulty.Inject(storetest.Fault{Op: "Commit", Call: 1, Persistent: true})
				}
			}
			results, err := an.DoEach(ctx, b)
			if !errors.Is(err, errs.ErrUnavailable) || len(results) != 1 {
				t.Fatalf("%d results, %v", len(results), err)
			}
			faulty.Inject(storetest.Fault{})
			wantNotes(c, b, 1, 0, 0)

			b.Progress = nil
			Must(t, ErrOf(an.DoEach(t.Context(), b)))
			wantNotes(c, b, 1, 1, 1)
		})
	}
}
