package behaviour

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// Two stores with the same case stand for a database before and after a restore: they reach the same sequence numbers
// by different entries.
func TestCommandWithETagOfEntryLostInDatabaseRestoreGetsConflict(t *testing.T) {
	lost, c := VirtualCity(t), VirtualCity(t)
	id := lost.Open("same").Case
	c.Open("same")
	lost.MustDo(id, engine.Claim, "an", Monday)
	c.MustDo(id, engine.Claim, "binh", Monday)
	why := map[string]any{engine.KeyReason: "x"}
	// the ETag names the last entry at first, and later an earlier one
	for _, at := range []time.Time{Monday, Monday.AddDate(0, 0, 2), Monday.AddDate(0, 0, 3)} {
		for _, cmd := range []engine.Command{{Event: engine.Release}, {Event: engine.Remind, Input: why}, Erasure("name")} {
			cmd.Actor, cmd.IfMatch, cmd.At = "an", lost.ETagAt(id, 2), at
			_, err := c.Do(t.Context(), id, cmd)
			if refused, ok := errors.AsType[*errs.RefusedError](err); !ok || !errors.Is(err, errs.ErrConflict) || len(refused.Detail.Since) > 0 {
				t.Errorf("%s at %v: %v", cmd.Event, at, err)
			}
		}
	}
	Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{Event: engine.Release, Actor: "an", IfMatch: c.ETagAt(id, 2)})))
}

func TestCaseHasSameETagInDetailListOptionsAndCommandResult(t *testing.T) {
	c, ctx := VirtualCity(t), t.Context()
	opened := c.Open("first")
	base := c.CaseOf("ward", opened.Case).ETag
	answer, err := c.Describe(ctx, opened)
	Must(t, err)
	replayed, err := c.Describe(ctx, c.Open("first"))
	Must(t, err)
	options, err := c.Options(ctx, opened.Case, engine.Command{})
	Must(t, err)
	listed := c.FindCases("ward", view.Query{})[0]
	if base == "" || answer.ETag != base || replayed.ETag != base || options.ETag != base || listed.ETag != base {
		t.Errorf("case %q, answer %q, replay %q, options %q, list %q", base, answer.ETag, replayed.ETag, options.ETag, listed.ETag)
	}
	for _, text := range []string{"1", "1-", "0-0123456789abcdef", base + "0", "+" + base} {
		if _, err := c.Do(ctx, opened.Case, engine.Command{Event: engine.Claim, Actor: "an", IfMatch: text}); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("Do with the base %q = %v, want ErrInvalid", text, err)
		}
	}
}

func TestCommandAcceptsETagOfTimerEntryThatIsDueButNotYetStored(t *testing.T) {
	c, ctx := VirtualCity(t), t.Context()
	id := c.Open("").Case
	Must(t, c.Store.Advance(ctx, Monday.AddDate(0, 0, 2)))
	seen := c.CaseOf("ward", id)
	if stored := c.Row("ward", id).Seq; seen.Seq <= stored {
		t.Fatalf("the query shows entry %d, and the store has %d", seen.Seq, stored)
	}
	Must(t, ErrOf(c.Do(ctx, id, engine.Command{Event: engine.Claim, Actor: "an", IfMatch: seen.ETag})))
}

// After a withdrawal, a query already shows the end of the recalled opinion, although that message is not delivered
// yet. The query's ETag must be accepted both before and after the delivery.
func TestETagStaysValidBeforeAndAfterChildCaseMessageIsDelivered(t *testing.T) {
	for _, isDelivered := range []bool{false, true} {
		c, ctx := VirtualCity(t), t.Context()
		id, _ := c.Consult(Monday)
		c.MustDo(id, "withdraw", "an", Monday.Add(time.Hour))
		seen := c.CaseOf("ward", id)
		if stored := c.Row("ward", id).Seq; seen.Seq <= stored {
			t.Fatalf("the query shows entry %d, and the store has %d", seen.Seq, stored)
		}

		Must(t, c.Store.Advance(ctx, Monday.Add(time.Hour+time.Second)))
		if isDelivered {
			Must(t, c.RunOnce(ctx))
		}

		reopening := engine.Command{Event: engine.Reopen, Actor: "an", IfMatch: seen.ETag}
		if _, err := c.Do(ctx, id, WithInput(reopening, engine.KeyReason, "a slip")); err != nil {
			t.Errorf("delivered: %t: %v", isDelivered, err)
		}
		c.CheckAudit()
	}
}

func TestExternalProgramsTaskAnswerIsRefusedWithoutCurrentETag(t *testing.T) {
	c, ctx := taskCity(t), t.Context()
	id := c.Open("").Case
	c.MustDo(id, "verify", "an", Monday)
	first := c.CaseOf("ward", id)
	Must(t, ErrOf(c.Do(ctx, id, engine.Command{Event: engine.Correct, Actor: "an", Input: map[string]any{"name": "Lê Thị C", engine.KeyReason: "misread"}})))
	second := c.CaseOf("ward", id)
	if first.TaskID == second.TaskID || second.Task != first.Task {
		t.Errorf("task %q has the id %q before and after the correction", second.Task, first.TaskID)
	}
	for _, x := range []struct{ base, code string }{{"", "if_match_required"}, {first.ETag, "stale"}} {
		answer := found
		answer.Actor, answer.IfMatch = engine.ActorProgram, x.base
		if _, err := c.Do(ctx, id, answer); RefusalCode(err) != x.code {
			t.Errorf("want %s: %v", x.code, err)
		}
	}
	Must(t, ErrOf(c.Do(ctx, id, engine.Command{Event: found.Event, Input: found.Input, Actor: engine.ActorProgram, IfMatch: second.ETag})))
	c.CheckAudit()
}
