package behaviour

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

var errNoAnswer = errors.New("the registry answered 500")

// lookupWith returns threeAttempts with other keys in place of its attempts. The look-up has a day, and can be
// suspended.
func lookupWith(keys ...string) string {
	return strings.NewReplacer(
		"attempts: 3\n    within: 2 hours", strings.Join(append(keys, "within: 24 hours"), "\n    "),
		"      silent:", "      hold: {title: Tạm dừng | Hold, needs: [reason], suspends: 5 days}\n      silent:",
	).Replace(threeAttempts)
}

var tenMinutes = lookupWith("attempts: 3", "retry_after: 10 minutes")

func suspendLookup(c *City, id string) {
	c.T.Helper()
	Must(c.T, ErrOf(c.Do(c.T.Context(), id, WithInput(engine.Command{Event: "hold", Actor: "an"}, engine.KeyReason, "A court has asked"))))
}

func resumeLookup(c *City, id string) {
	c.T.Helper()
	Must(c.T, ErrOf(c.Do(c.T.Context(), id, engine.Command{Event: engine.Resume, Actor: "an"})))
}

func TestRetryAfterSetsFirstDelayWhichDoublesUpToAnHour(t *testing.T) {
	for name, test := range map[string]struct {
		permit  string
		minutes []int // when the handler runs, from the start of the step
		event   string
	}{
		"doubling":                          {lookupWith("attempts: 6", "retry_after: 10 minutes"), []int{0, 10, 30, 70, 130, 190}, "failed"},
		"a long delay":                      {lookupWith("attempts: 3", "retry_after: 2 hours"), []int{0, 120, 240}, "failed"},
		"the step's time limit comes first": {lookupWith("retry_after: 10 hours"), []int{0, 600, 1200}, "silent"},
	} {
		t.Run(name, func(t *testing.T) {
			c, id := waitingCity(t, test.permit)
			var minutes []int
			Must(t, c.Work(t.Context(), "registry", func(ctx context.Context, _ view.CaseDetail) (engine.Command, error) {
				now, err := c.Now(ctx)
				minutes = append(minutes, int(now.Sub(Monday)/time.Minute))
				return found, errors.Join(err, errNoAnswer)
			}))
			Must(t, c.Advance(t.Context(), Monday.Add(25*time.Hour)))

			history := c.CaseOf("ward", id).History
			left := history[slices.IndexFunc(history, func(e view.Entry) bool { return e.Event == "failed" || e.Event == "silent" })]
			if !slices.Equal(minutes, test.minutes) || left.Event != test.event {
				t.Fatalf("%s after runs in the minutes %v, want %s after %v", left.Event, minutes, test.event, test.minutes)
			}
			if gaveUp := int(left.At.Sub(Monday) / time.Minute); left.Event == "failed" && gaveUp != minutes[len(minutes)-1] {
				t.Errorf("the task gave up in minute %d, and not after its last attempt", gaveUp)
			}
		})
	}
}

func TestOnlyNewValuesOrRetryCutDelayShort(t *testing.T) {
	note := engine.Command{Event: "note", Actor: "an", Input: anyReason}
	correction := engine.Command{Event: engine.Correct, Actor: "an", Input: map[string]any{"name": "Lê Thị C", engine.KeyReason: "misread"}}
	for name, test := range map[string]struct {
		meanwhile       func(c *City, id string) // what happens in minute 1
		minute, attempt int                      // the next lease
	}{
		"nothing":      {func(*City, string) {}, 10, 2},
		"a note":       {func(c *City, id string) { Must(c.T, ErrOf(c.Do(c.T.Context(), id, note))) }, 10, 2},
		"a correction": {func(c *City, id string) { Must(c.T, ErrOf(c.Do(c.T.Context(), id, correction))) }, 1, 1},
		"Retry":        {func(c *City, _ string) { Must(c.T, c.Retry(c.T.Context(), "registry")) }, 1, 2},
		"a suspension": {func(c *City, id string) {
			suspendLookup(c, id)
			Must(c.T, c.RunOnce(c.T.Context()))
			resumeLookup(c, id)
		}, 10, 2},
		"a migration to another delay": {func(c *City, _ string) {
			text := strings.NewReplacer("version: 1", "version: 2", "10 minutes", "4 minutes").Replace(tenMinutes)
			Must(c.T, ErrOf(admin.For(c.Client).Publish(c.T.Context(), source.File{Name: "permit.yaml", Text: []byte(text)})))
			c.Load(wardOn(2))
			migrate(c, 1, 2, true)
		}, 4, 2},
	} {
		t.Run(name, func(t *testing.T) {
			c, id := waitingCity(t, tenMinutes)
			failure, err := c.As(registryWorker).FailTask(t.Context(), "registry", leaseAll(t, c)[0].ID, errNoAnswer)
			Must(t, err)
			if failure.NextTry.Sub(Monday).Round(time.Second) != 10*time.Minute {
				t.Errorf("the next try is at %s", failure.NextTry)
			}
			Must(t, c.Advance(t.Context(), Monday.Add(time.Minute)))
			test.meanwhile(c, id)

			restarted := AnotherNode(t, c.Store, nil)
			if minute, attempt := nextLease(t, restarted, 1); minute != test.minute || attempt != test.attempt {
				t.Errorf("attempt %d in minute %d, want attempt %d in minute %d", attempt, minute, test.attempt, test.minute)
			}
		})
	}
}

// nextLease asks for a lease once a minute, from the given minute after Monday, until it gets one.
func nextLease(t *testing.T, c *City, from int) (minute, attempt int) {
	t.Helper()
	for minute = from; minute < 30; minute++ {
		Must(t, c.Advance(t.Context(), Monday.Add(time.Duration(minute)*time.Minute+time.Second)))
		if leases := leaseAll(t, c); len(leases) > 0 {
			return minute, leases[0].Attempt
		}
	}
	t.Fatal("the task was not offered again")
	return 0, 0
}

func TestFailureThatUsesNoAttemptIgnoresRetryAfter(t *testing.T) {
	c, _ := waitingCity(t, tenMinutes)
	unreachable := &errs.UnreachableError{Err: errNoAnswer, RetryAfter: 2 * time.Minute}
	Must(t, ErrOf(c.As(registryWorker).FailTask(t.Context(), "registry", leaseAll(t, c)[0].ID, unreachable)))
	if minute, attempt := nextLease(t, c, 1); minute != 2 || attempt != 1 {
		t.Errorf("attempt %d in minute %d, want attempt 1 in minute 2", attempt, minute)
	}
}

func TestLeaseThatRunsOutIsLoggedOnceAndDelayCountsFromItsEnd(t *testing.T) {
	var logged strings.Builder
	config := engine.Config{Store: memory.New(memory.Config{Virtual: true}), Log: slog.New(slog.NewTextHandler(&logged, nil))}
	c := CityWith(t, config, tenMinutes)
	id := c.Open("").Case
	c.MustDo(id, "verify", "an", Monday)
	leaseAll(t, c) // for one minute

	if minute, attempt := nextLease(t, c, 5); minute != 11 || attempt != 2 {
		t.Errorf("attempt %d in minute %d, want attempt 2 in minute 11", attempt, minute)
	}
	want := `level=WARN msg="the lease of a task ran out before its worker reported" task=registry district=ward case=` +
		id + " attempts=1 used_attempt=true"
	if strings.Count(logged.String(), "ran out") != 1 || !strings.Contains(logged.String(), want) {
		t.Errorf("the log is\n%s\nwant one line with\n%s", &logged, want)
	}
}

func TestSuspensionThatEndsWithinLeaseUsesNoAttempt(t *testing.T) {
	for name, then := range map[string]func(*testing.T, *City, view.TaskLease){
		// This engine has no worker, and so does not follow the task's cases.
		"the worker drops the case": func(t *testing.T, c *City, _ view.TaskLease) {
			Must(t, AnotherNode(t, c.Store, nil).Advance(t.Context(), Monday.Add(2*time.Minute)))
		},
		"the worker reports the refusal": func(t *testing.T, c *City, lease view.TaskLease) {
			Must(t, ErrOf(c.As(registryWorker).FailTask(t.Context(), "registry", lease.ID, errors.New("status 409"))))
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, id := waitingCity(t, lookupWith("attempts: 1"))
			lease := leaseAll(t, c)[0]
			suspendLookup(c, id)
			result := found
			result.IfMatch = lease.Case.ETag
			if _, err := c.As(registryWorker).Do(t.Context(), id, result); RefusalCode(err) != "suspended" {
				t.Fatalf("the result gets %v", err)
			}
			resumeLookup(c, id)
			then(t, c, lease)

			if again := leaseAll(t, c); len(again) != 1 || again[0].Attempt != 1 {
				t.Fatalf("after %s there are %d leases, want one for attempt 1", lastEvent(c, id), len(again))
			}
			// The suspension excuses only the lease in which it happened.
			Must(t, c.Advance(t.Context(), Monday.Add(5*time.Minute)))
			if event := lastEvent(c, id); event != "failed" {
				t.Errorf("after a second lease has run out, the last event is %s, want failed", event)
			}
		})
	}
}
