package behaviour

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// withTask adds to a permit a step in which a program looks the applicant up.
var withTask = strings.NewReplacer(
	"      pass: {", `      verify: {title: Tra cứu | Look up, to: lookup}
      charge: {title: Thu phí | Charge, take_back: false, to: sign}
      pass: {`,
	"  sign:\n", `  lookup:
    owner: desk
    duty: Tra cứu | Look the applicant up
    task: registry
    within: 2 hours
    transitions:
      found: {title: Có | Found, by: program, needs: [size], to: sign}
      silent: {title: Không trả lời | No answer, after: expiry, to: sign}
  sign:
`)

func taskCity(t *testing.T) *City {
	return CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, withTask.Replace(ProcedureTexts["permit"]))
}

var found = engine.Command{Event: "found", Input: map[string]any{"size": "7"}}

func TestWorkerCompletesAutomatedStep(t *testing.T) {
	for name, permit := range map[string]string{"plain": ProcedureTexts["permit"], "confidential": ConfidentialPermit} {
		t.Run(name, func(t *testing.T) {
			c, ctx := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, withTask.Replace(permit)), t.Context()
			id := c.Open("").Case
			c.Open("")
			c.MustDo(id, "verify", "an", Monday)
			if waiting := c.FindCases("ward", view.Query{Task: "registry"}); len(waiting) != 1 || waiting[0].WaitsFor != "program" {
				t.Fatalf("waiting: %+v", waiting)
			}
			for _, cmd := range []engine.Command{
				{Event: "found", Actor: "an", Input: found.Input},
				{Event: "withdraw", Actor: engine.ActorProgram},
				{Event: engine.Claim, Actor: engine.ActorProgram},
				{Event: engine.Note, Actor: engine.ActorProgram, Input: map[string]any{engine.KeyReason: "x"}},
				{Event: engine.TakeBack, Actor: engine.ActorProgram},
			} {
				cmd.IfMatch = c.ETagAt(id, 2)
				if _, err := c.Do(ctx, id, cmd); RefusalCode(err) != "not_yours" {
					t.Errorf("%s by %s: %v", cmd.Event, cmd.Actor, err)
				}
			}
			if _, err := c.As(view.Identity{District: "ward", Officer: engine.ActorProgram}).Do(ctx, id, found); err == nil {
				t.Fatal("an officer posed as the program")
			}
			var seen []string
			Must(t, c.Work(ctx, "registry", func(_ context.Context, c view.CaseDetail) (engine.Command, error) {
				seen = append(seen, c.Values.Text("name"))
				return found, nil
			}))
			Must(t, c.RunOnce(ctx))
			v := c.CaseOf("ward", id)
			last := v.History[len(v.History)-1]
			if v.State != "sign" || v.Task != "" || v.Values.Text("size") != "7" ||
				last.Actor != "program" || !slices.Equal(seen, []string{"Trần Thị B"}) {
				t.Errorf("in %s after %+v; the program saw %q", v.State, last, seen)
			}
			if _, err := c.Do(ctx, id, engine.Command{Event: engine.TakeBack, Actor: "an"}); RefusalCode(err) != "final" {
				t.Errorf("taking back after the program: %v", err)
			}
			c.CheckAudit()
		})
	}
}

func TestFailingWorkerRunsOutOfTimeWithoutBlamingOfficers(t *testing.T) {
	c, ctx := taskCity(t), t.Context()
	var ids []string
	Must(t, c.Work(ctx, "registry", func(_ context.Context, c view.CaseDetail) (engine.Command, error) {
		if ids = append(ids, c.TaskID); len(ids) == 1 {
			return engine.Command{Event: "found"}, nil // refused: it lacks the size
		}
		return engine.Command{}, errors.New("down")
	}))
	id := c.Open("").Case
	c.MustDo(id, "verify", "an", Monday)
	Must(t, c.RunOnce(ctx))
	if p := c.Parked(); len(p) != 1 || p[0].Subscription != "task:registry" || !strings.Contains(p[0].Error, "Cỡ") {
		t.Fatalf("parked: %+v", p)
	}
	c.MustDo(id, engine.TakeBack, "an", Monday)
	c.MustDo(id, "verify", "an", Monday)
	c.MustDo(id, engine.Claim, "binh", Monday)
	Must(t, c.Retry(ctx, "registry"))
	Must(t, c.Advance(ctx, Monday.Add(2*time.Hour)))
	runs := len(ids)
	Must(t, c.Advance(ctx, Monday.Add(3*time.Hour)))
	v := c.CaseOf("ward", id)
	if v.State != "sign" || v.AnyOverdue || len(v.Findings) > 0 || len(c.Parked()) > 0 {
		t.Errorf("in %s, overdue %t, with %+v; parked %+v", v.State, v.AnyOverdue, v.Findings, c.Parked())
	}
	for _, span := range v.Breakdown.Spans {
		if Deref(Deref(span.Party).Officer) == "binh" && span.Seconds > 0 {
			t.Errorf("the wait for the program is charged: %+v", span)
		}
	}
	if runs < 3 || len(ids) != runs || len(slices.Compact(ids)) != 1 {
		t.Errorf("%d runs in time; task ids %q", runs, ids)
	}
	c.CheckAudit()
}

func TestAdvancingVirtualClockExecutesEachWorkerRetryAtItsScheduledTime(t *testing.T) {
	c, ctx := taskCity(t), t.Context()
	var calls []time.Duration
	Must(t, c.Work(ctx, "registry", func(ctx context.Context, _ view.CaseDetail) (engine.Command, error) {
		now, err := c.Now(ctx)
		if calls = append(calls, now.Sub(Monday).Round(time.Second)); len(calls) < 3 {
			err = errors.New("down")
		}
		return found, err
	}))
	id := c.Open("").Case
	c.MustDo(id, "verify", "an", Monday)
	Must(t, c.Advance(ctx, Monday.Add(3*time.Hour))) // past the limit of the step
	if v := c.CaseOf("ward", id); v.Values.Text("size") != "7" || !slices.Equal(calls, []time.Duration{0, 5 * time.Second, 15 * time.Second}) {
		t.Errorf("the values are %v after calls at %v", v.Values, calls)
	}
	c.CheckAudit()
}

// A timer leads to the program's step, whose own limit also lies within the jump.
func TestAdvancingVirtualClockFiresTimerAndCallsWorkerAtDueTime(t *testing.T) {
	permit := strings.Replace(withTask.Replace(ProcedureTexts["permit"]),
		"      verify: {title: Tra cứu | Look up,", "      verify: {title: Tra cứu | Look up, after: expiry,", 1)
	c, ctx := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, permit), t.Context()
	Must(t, c.Work(ctx, "registry", func(context.Context, view.CaseDetail) (engine.Command, error) { return found, nil }))
	id := c.Open("").Case
	due := c.Row("ward", id).StepTimer.Due
	Must(t, c.Advance(ctx, Monday.AddDate(0, 1, 0)))
	journalEntries := c.Entries("ward", id)
	if i := slices.IndexFunc(journalEntries, func(e journal.Entry) bool { return e.Event == "found" }); i < 0 || journalEntries[i].At.Sub(due) > time.Millisecond {
		t.Errorf("the step was due at %s: %s", due, render.Text(c.CaseOf("ward", id), i18n.EN))
	}
	c.CheckAudit()
}

func TestAdvancingVirtualClockOneYearRetriesFailingDeliveryBoundedNumberOfTimes(t *testing.T) {
	c, calls, end := VirtualCity(t), 0, Monday.AddDate(1, 0, 0)
	c.Subscribe("mail", func(context.Context, view.Event) error {
		calls++
		return errors.New("down")
	})
	// End the case first. Otherwise Advance would also stop for the daily renewal of its summary, and a retry that is
	// due runs at every stop.
	c.MustDo(c.Open("").Case, "withdraw", "an", Monday.Add(time.Minute))
	Must(t, c.Advance(t.Context(), end))
	if now, err := c.Now(t.Context()); err != nil || now.Before(end) || calls < 100 || calls > 120 {
		t.Errorf("at %s after %d calls: %v", now, calls, err)
	}
}

// The worker's engine has a clock that is a little behind that of the engine which gave the task.
func TestWorkerWhoseClockLagsBehindTaskCreationStillCompletesTask(t *testing.T) {
	ctx, s, now := t.Context(), memory.New(memory.Config{}), Monday
	ahead := CityWith(t, engine.Config{
		Store:       s,
		SystemClock: func() time.Time { return now },
		Skew:        -1,
	}, withTask.Replace(ProcedureTexts["permit"]))
	now = now.Add(time.Minute)
	id := ahead.OpenWithContact("")
	now = now.Add(time.Minute)
	ahead.Act(id, "verify", "an")
	behind := OpenCity(t, engine.Config{
		Store:       s,
		SystemClock: func() time.Time { return now.Add(-time.Millisecond) },
		Skew:        -1,
	})
	Must(t, behind.Work(ctx, "registry", func(context.Context, view.CaseDetail) (engine.Command, error) { return found, nil }))
	Must(t, behind.RunOnce(ctx))
	now = now.Add(time.Minute)
	Must(t, behind.RunOnce(ctx))
	if state := behind.Row("ward", id).State; state != "sign" {
		t.Errorf("the case is in %s", state)
	}
}

func TestWorkerResultIsDiscardedOnlyIfItsTaskChangedMeanwhile(t *testing.T) {
	c, ctx := taskCity(t), t.Context()
	noted, corrected, withdrawn := c.Open("").Case, c.Open("").Case, c.Open("").Case
	runs := map[string]int{}
	Must(t, c.Work(ctx, "registry", func(ctx context.Context, v view.CaseDetail) (_ engine.Command, err error) {
		switch runs[v.ID]++; {
		case v.ID == withdrawn:
			_, err = c.Do(ctx, v.ID, engine.Command{Event: "withdraw", Actor: engine.ActorApplicant})
		case v.ID == noted:
			_, err = c.Do(ctx, v.ID, engine.Command{Event: engine.Claim, Actor: "an"})
		case runs[v.ID] == 1:
			input := map[string]any{"name": "Lê Thị C", engine.KeyReason: "misread"}
			_, err = c.Do(ctx, v.ID, engine.Command{Event: engine.Correct, Actor: "an", Input: input})
		}
		return found, err
	}))
	c.MustDo(noted, "verify", "an", Monday)
	c.MustDo(corrected, "verify", "an", Monday)
	c.MustDo(withdrawn, "verify", "an", Monday)
	c.Load(MergedWard) // the cases are now in the log of a ward that has been merged into another
	Must(t, c.RunOnce(ctx))
	a, b := c.Row("ward", noted), c.Row("ward", withdrawn)
	if a.State != "sign" || b.State != "withdrawn" ||
		runs[noted] != 1 || runs[corrected] != 2 || runs[withdrawn] != 1 || len(c.Parked()) > 0 {
		t.Errorf("in %s and %s after %v; parked %+v", a.State, b.State, runs, c.Parked())
	}
}

func TestTakingBackIsRefusedAndNotOfferedAfterTransitionThatForbidsIt(t *testing.T) {
	c := taskCity(t)
	id := c.Open("").Case
	c.MustDo(id, "charge", "an", Monday)
	_, err := c.Do(t.Context(), id, engine.Command{Event: engine.TakeBack, Actor: "an"})
	isOffered := slices.ContainsFunc(c.CaseOf("ward", id).Next, func(o view.Option) bool { return o.Event == engine.TakeBack && o.Possible })
	if RefusalCode(err) != "final" || isOffered {
		t.Errorf("offered %t: %v", isOffered, err)
	}
	c.CheckAudit()
}

func TestWorkRejectsUnknownTaskName(t *testing.T) {
	err := taskCity(t).Work(t.Context(), "regsitry", func(context.Context, view.CaseDetail) (engine.Command, error) { return found, nil })
	if !errors.Is(err, errs.ErrNotFound) || !strings.Contains(err.Error(), "registry") {
		t.Errorf("a mistyped task: %v", err)
	}
}

func TestLaterSuccessClearsWorkersDeadLetter(t *testing.T) {
	c, ctx := taskCity(t), t.Context()
	var answer error = &errs.RejectedError{Err: errors.New("no such person")}
	Must(t, c.Work(ctx, "registry", func(context.Context, view.CaseDetail) (engine.Command, error) { return found, answer }))
	id, other := c.Open("").Case, c.Open("").Case
	c.MustDo(id, "verify", "an", Monday)
	if Must(t, c.RunOnce(ctx)); c.CaseOf("ward", id).EventRejected == nil || c.CaseOf("ward", other).EventRejected != nil {
		t.Fatal("the rejection is not shown on its case alone")
	}
	answer = nil
	c.MustDo(id, engine.TakeBack, "an", Monday)
	c.MustDo(id, "verify", "an", Monday)
	Must(t, c.RunOnce(ctx))
	h, err := c.Health(ctx)
	if v := c.CaseOf("ward", id); err != nil || v.State != "sign" || v.EventRejected != nil || len(h.DeadLetters) > 0 {
		t.Errorf("in %s, rejected at %v, with the dead letters %+v, %v", v.State, v.EventRejected, h.DeadLetters, err)
	}
}
