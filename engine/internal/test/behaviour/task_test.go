package behaviour

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// threeAttempts is a permit whose look-up gives up after three attempts.
var threeAttempts = strings.NewReplacer(
	"    task: registry\n", "    task: registry\n    attempts: 3\n",
	"      silent:", "      failed: {title: Lỗi | Gave up, after: failure, to: sign}\n      silent:",
).Replace(withTask.Replace(ProcedureTexts["permit"]))

// registryWorker is a service that performs the look-up.
var registryWorker = view.Identity{
	District: "ward", Service: &view.Service{Name: "robot", Procedures: []string{"permit"}, Tasks: []string{"registry"}},
}

// waitingCity returns a city on a virtual clock, and a case that has just begun to wait for the look-up.
func waitingCity(t *testing.T, permit string) (*City, string) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, permit)
	id := c.Open("").Case
	c.MustDo(id, "verify", "an", Monday)
	return c, id
}

// openWaiting opens n cases on a real clock, and sends them to the look-up.
func openWaiting(c *City, n int) (ids []string) {
	for range n {
		id := c.OpenNow()
		c.Act(id, "verify", "an")
		ids = append(ids, id)
	}
	return ids
}

func lastEvent(c *City, id string) string {
	entries := c.Entries("ward", id)
	return entries[len(entries)-1].Event
}

func leaseAll(t *testing.T, c *City) []view.TaskLease {
	t.Helper()
	doc, err := c.As(registryWorker).LeaseTasks(t.Context(), "registry", 100, time.Minute)
	Must(t, err)
	return doc.Leases
}

func TestTaskGivesUpOnlyAfterFailuresThatUseAttempts(t *testing.T) {
	failure := errors.New("secret text")
	unreachable, rejected := &errs.UnreachableError{Err: failure}, &errs.RejectedError{Err: failure}
	outage := errs.New(errs.ErrUnavailable, "down")
	for name, test := range map[string]struct {
		results  []error
		attempts []int
		event    string
	}{
		"three failures":       {[]error{failure, failure, failure}, []int{1, 2, 3}, "failed"},
		"success at the last":  {[]error{failure, failure, nil}, []int{1, 2, 3}, "found"},
		"a rejection":          {[]error{rejected}, []int{1}, "failed"},
		"errors without cause": {[]error{&errs.UnreachableError{}, &errs.RejectedError{}}, []int{1, 1}, "failed"},
		"outages use no tries": {[]error{unreachable, failure, outage, unreachable, failure, nil}, []int{1, 1, 2, 2, 2, 3}, "found"},
	} {
		t.Run(name, func(t *testing.T) {
			c, id := waitingCity(t, threeAttempts)
			var attempts []int
			Must(t, c.Work(t.Context(), "registry", func(ctx context.Context, _ view.CaseDetail) (engine.Command, error) {
				attempts = append(attempts, engine.Attempt(ctx))
				return found, test.results[len(attempts)-1]
			}))
			Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))

			if event := lastEvent(c, id); event != test.event || !slices.Equal(attempts, test.attempts) {
				t.Errorf("%s after the attempts %v, want %s after %v", event, attempts, test.event, test.attempts)
			}
			history := c.CaseOf("ward", id).History
			if message := history[len(history)-1].Message; strings.Contains(message, "the task failed") != (test.event == "failed") {
				t.Errorf("the history says %q", message)
			}
			items, err := c.Store.Items(t.Context(), "", "")
			Must(t, err)
			if stored := fmt.Sprint(c.Entries("ward", id)) + ItemsText(items); strings.Contains(stored, "secret text") {
				t.Error("the error's text outlives the task")
			}
			c.CheckAudit()
		})
	}
}

func TestNeitherOfficerNorServiceCanSendFailureTransition(t *testing.T) {
	c, id := waitingCity(t, threeAttempts)
	cmd := engine.Command{Event: "failed", IfMatch: c.ETagAt(id, 2)}
	for who, client := range map[string]*engine.Client{"officer": c.AsOfficer("ward", "an"), "service": c.As(registryWorker)} {
		if _, err := client.Do(t.Context(), id, cmd); RefusalCode(err) != "automatic" {
			t.Errorf("the %s gets %v", who, err)
		}
	}
}

func TestLeaseExcludesOtherWorkersAndUsesAttemptWhenItRunsOut(t *testing.T) {
	c, id := waitingCity(t, threeAttempts)
	ctx, other := t.Context(), AnotherNode(t, c.Store, nil)
	first := leaseAll(t, c)[0]
	if first.Attempt != 1 || first.Case.Values.Text("name") != "Trần Thị B" {
		t.Errorf("attempt %d, with the values %v", first.Attempt, first.Case.Values)
	}

	handlerNode := AnotherNode(t, c.Store, nil)
	Must(t, handlerNode.Work(ctx, "registry", func(context.Context, view.CaseDetail) (engine.Command, error) {
		t.Error("a handler ran a leased task")
		return found, nil
	}))
	Must(t, handlerNode.Advance(ctx, Monday.Add(50*time.Second)))
	_, err := other.As(registryWorker).ExtendLease(ctx, "registry", first.ID, time.Minute)
	Must(t, err)
	Must(t, c.Advance(ctx, Monday.Add(100*time.Second)))
	if len(leaseAll(t, other)) > 0 {
		t.Fatal("an extended lease was granted again")
	}

	for attempt := 2; attempt <= 3; attempt++ {
		Must(t, c.Advance(ctx, Monday.Add(time.Duration(attempt)*2*time.Minute)))
		if leases := leaseAll(t, other); len(leases) != 1 || leases[0].Attempt != attempt {
			t.Fatalf("want attempt %d, got %d leases", attempt, len(leases))
		}
	}
	if _, err := c.As(registryWorker).FailTask(ctx, "registry", first.ID, errors.New("late")); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("failing with an old lease: %v", err)
	}

	// No worker comes back, and the engine has never heard of the task.
	Must(t, AnotherNode(t, c.Store, nil).Advance(ctx, Monday.Add(10*time.Minute)))
	if event := lastEvent(c, id); event != "failed" {
		t.Errorf("the last event is %s", event)
	}
	c.CheckAudit()
}

func TestLeaseThatRunsOutWhileNoEngineIsUpUsesNoAttempt(t *testing.T) {
	now := Monday
	config := engine.Config{Store: memory.New(memory.Config{}), SystemClock: func() time.Time { return now }, Skew: -1}
	c := CityWith(t, config, threeAttempts)
	now = now.Add(time.Minute)
	id := c.OpenWithContact("")
	c.Act(id, "verify", "an")
	now = now.Add(time.Minute)
	leaseAll(t, c)

	now = now.Add(2 * time.Minute)
	restarted := OpenCity(t, config)
	afterOutage := leaseAll(t, restarted)[0]
	now = now.Add(2 * time.Minute)
	if next := leaseAll(t, restarted)[0]; afterOutage.Attempt != 1 || next.Attempt != 2 {
		t.Errorf("the attempts are %d and %d, want 1 and 2", afterOutage.Attempt, next.Attempt)
	}
}

func TestFailureDuringOutageOfStoreUsesNoAttempt(t *testing.T) {
	for _, then := range []string{"the lease runs out", "the worker reports a failure"} {
		ctx, now, s := t.Context(), Monday, storetest.NewFaulty(memory.New(memory.Config{}))
		c := CityWith(t, engine.Config{Store: s, SystemClock: func() time.Time { return now }, Skew: -1}, threeAttempts)
		now = now.Add(time.Minute)
		c.Act(c.OpenWithContact(""), "verify", "an")
		now = now.Add(time.Minute)
		lease := leaseAll(t, c)[0]

		now = now.Add(time.Second)
		s.Inject(storetest.Fault{Op: "Commit", Call: 1, Persistent: true})
		cmd := found
		cmd.IfMatch = lease.Case.ETag
		_, outage := c.As(registryWorker).Do(ctx, lease.Case.ID, cmd)
		if !errors.Is(outage, errs.ErrUnavailable) {
			t.Fatalf("completing the task: %v", outage)
		}
		s.Inject(storetest.Fault{})

		var attempts []int
		for range 2 { // the second lease sees no outage
			if then == "the worker reports a failure" {
				Must(t, ErrOf(c.As(registryWorker).FailTask(ctx, "registry", lease.ID, errors.New("status 503"))))
			}
			now = now.Add(2 * time.Minute)
			lease = leaseAll(t, c)[0]
			attempts = append(attempts, lease.Attempt)
		}
		if !slices.Equal(attempts, []int{1, 2}) {
			t.Errorf("if %s, the next attempts are %v, want 1 and 2", then, attempts)
		}
	}
}

func TestRejectedTaskRunsAgainIfItsCaseChangedDuringLease(t *testing.T) {
	c, id := waitingCity(t, withTask.Replace(ProcedureTexts["permit"]))
	reject := func(lease view.TaskLease) {
		Must(t, ErrOf(c.As(registryWorker).FailTask(t.Context(), "registry", lease.ID, &errs.RejectedError{Err: errors.New("no")})))
	}
	lease := leaseAll(t, c)[0]
	c.MustDo(id, engine.TakeBack, "an", Monday)
	c.MustDo(id, "verify", "an", Monday)
	Must(t, c.RunOnce(t.Context()))
	reject(lease)

	again := leaseAll(t, c)
	if len(again) != 1 {
		t.Fatal("the changed case was not leased again")
	}
	reject(again[0])
	if len(leaseAll(t, c)) > 0 || c.CaseOf("ward", id).EventRejected == nil {
		t.Error("the unchanged case did not become a dead letter")
	}
}

func TestFailuresOnValueThatHasSinceBeenCorrectedDoNotCount(t *testing.T) {
	failure := errors.New("no such site")
	for name, last := range map[string]error{"a rejection": &errs.RejectedError{Err: failure}, "the last attempt": failure} {
		t.Run(name, func(t *testing.T) {
			c, id := waitingCity(t, threeAttempts)
			fail := func(lease view.TaskLease, cause error) {
				Must(t, ErrOf(c.As(registryWorker).FailTask(t.Context(), "registry", lease.ID, cause)))
			}
			for attempt := range 2 {
				fail(leaseAll(t, c)[0], failure)
				Must(t, c.Advance(t.Context(), Monday.Add(time.Duration(attempt+1)*time.Minute)))
			}

			// The worker reports at once, before any background work has seen the correction.
			old := leaseAll(t, c)[0]
			input := map[string]any{"name": "Lê Thị C", engine.KeyReason: "misread"}
			Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{Event: engine.Correct, Actor: "an", Input: input})))
			fail(old, last)

			again := leaseAll(t, c)
			if len(again) != 1 || again[0].Attempt != 1 || again[0].Case.TaskID == old.Case.TaskID {
				t.Fatalf("after %s, the leases are %+v; want a first attempt at the corrected case", lastEvent(c, id), again)
			}
			fail(again[0], &errs.RejectedError{Err: failure})
			if got := lastEvent(c, id); got != "failed" {
				t.Errorf("after a rejection of the corrected value, the last event is %s, want failed", got)
			}
		})
	}
}

// Up to release 0.11.0, the subscription of a task ran the handler itself, and parked the cases on which it failed.
func TestTaskThatOlderReleaseParkedIsRunWhenDue(t *testing.T) {
	c, id := waitingCity(t, withTask.Replace(ProcedureTexts["permit"]))
	ctx, due := t.Context(), Monday.Add(time.Minute)
	value := fmt.Sprintf(`{"Seq":2,"Attempts":4,"Since":%q,"Next":%q,"Error":"down"}`,
		Monday.Format(time.RFC3339), due.Format(time.RFC3339))
	Must(t, c.Store.PutItems(ctx, "ward", []store.Item{{Kind: "parked", Name: "task:registry " + id + " a", Value: []byte(value)}}))
	Must(t, c.Store.SetCursor(ctx, "ward", "on:task:registry", 0, int64(len(c.DistrictLog("ward")))))

	Must(t, c.Work(ctx, "registry", func(context.Context, view.CaseDetail) (engine.Command, error) { return found, nil }))
	Must(t, c.Advance(ctx, due.Add(-time.Second)))
	before := lastEvent(c, id)
	Must(t, c.Advance(ctx, due.Add(time.Second)))
	if after := lastEvent(c, id); before != "verify" || after != "found" || len(c.Parked()) > 0 {
		t.Errorf("the last events are %s and %s, with the parked cases %+v", before, after, c.Parked())
	}
}

func TestSuspendedAndConfidentialCasesAndPaymentsAreNotLeased(t *testing.T) {
	c, id := waitingCity(t, strings.Replace(threeAttempts, "      silent:",
		"      hold: {title: Tạm dừng | Hold, needs: [reason], suspends: 5 days}\n      silent:", 1))
	Must(t, ErrOf(c.Do(t.Context(), id, WithInput(engine.Command{Event: "hold", Actor: "an"}, engine.KeyReason, "x"))))
	if len(leaseAll(t, c)) > 0 {
		t.Error("a suspended case was leased")
	}
	c.MustDo(id, engine.Resume, "an", Monday)
	if len(leaseAll(t, c)) != 1 {
		t.Error("a resumed case was not leased")
	}

	if confidential, _ := waitingCity(t, withTask.Replace(ConfidentialPermit)); len(leaseAll(t, confidential)) > 0 {
		t.Error("a confidential case was leased to a service")
	}
	if _, err := chargedSearch(t).LeaseTasks(t.Context(), "payment", 1, time.Minute); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("leasing a payment: %v", err)
	}
}

func TestStoppingCommitsRunningTaskAndStartsNoOther(t *testing.T) {
	config := engine.Config{Store: memory.New(memory.Config{}), MaxHandlers: map[string]int{"registry": 1}}
	c := CityWith(t, config, threeAttempts)
	openWaiting(c, 2)

	ctx, stop := context.WithCancel(t.Context())
	var calls []string
	Must(t, c.Work(ctx, "registry", func(ctx context.Context, v view.CaseDetail) (engine.Command, error) {
		calls = append(calls, v.ID)
		stop()
		time.Sleep(1200 * time.Millisecond) // longer than Run waits for a cancelled handler
		return found, ctx.Err()
	}))
	Must(t, c.Run(ctx))
	if len(calls) != 1 || lastEvent(c, calls[0]) != "found" {
		t.Errorf("the calls %v ended with %s", calls, lastEvent(c, calls[0]))
	}
}

func TestStoppingLetsEventHandlerFinish(t *testing.T) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{})}, threeAttempts)
	ctx, stop := context.WithCancel(t.Context())
	calls := 0
	Must(t, c.On(ctx, "mail", func(ctx context.Context, _ view.Event) error {
		calls++
		stop()
		time.Sleep(50 * time.Millisecond)
		return ctx.Err()
	}))
	c.OpenNow()
	Must(t, errors.Join(c.Run(ctx), c.RunOnce(t.Context())))
	if calls != 1 {
		t.Errorf("the event was delivered %d times", calls)
	}
}

func TestTaskThatOutlastsGracePeriodIsReleasedWithoutUsingAttempt(t *testing.T) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{}), GracePeriod: time.Millisecond}, threeAttempts)
	openWaiting(c, 1)
	ctx, stop := context.WithCancel(t.Context())
	Must(t, c.Work(ctx, "registry", func(ctx context.Context, _ view.CaseDetail) (engine.Command, error) {
		stop()
		<-ctx.Done()
		return found, ctx.Err()
	}))
	Must(t, c.Run(ctx))
	if leases := leaseAll(t, c); len(leases) != 1 || leases[0].Attempt != 1 {
		t.Errorf("afterwards there are %d leases, want one for attempt 1", len(leases))
	}
}

func TestEnginesShareTasksUpToTheirLimits(t *testing.T) {
	const cases, limit = 12, 2
	config := engine.Config{
		Store: memory.New(memory.Config{}), Poll: 10 * time.Millisecond, Lease: time.Minute,
		MaxHandlers: map[string]int{"registry": limit},
	}
	first := CityWith(t, config, threeAttempts)
	openWaiting(first, cases)

	began, release := make(chan int, 2*cases), make(chan struct{})
	var running [2]atomic.Int32
	for i, node := range []*City{first, OpenCity(t, config)} {
		Must(t, node.Work(t.Context(), "registry", func(context.Context, view.CaseDetail) (engine.Command, error) {
			if n := running[i].Add(1); n > limit {
				t.Errorf("engine %d runs %d handlers", i, n)
			}
			defer running[i].Add(-1)
			began <- i
			<-release
			return found, nil
		}))
		defer StartRun(t, node.Engine)()
	}

	// No handler returns before both engines are at their limits.
	for range 2 * limit {
		testenv.Receive(t, "both engines to reach their limits", began)
	}
	close(release)
	for range cases - 2*limit {
		testenv.Receive(t, "the other tasks", began)
	}
}

func TestRetryRejectsUnknownName(t *testing.T) {
	c, _ := waitingCity(t, threeAttempts)
	AnotherNode(t, c.Store, nil).Subscribe("mail", nil)
	for name, want := range map[string]error{"mail": nil, "registry": nil, "task:registry": nil, "regsitry": errs.ErrNotFound} {
		if err := c.Retry(t.Context(), name); !errors.Is(err, want) {
			t.Errorf("Retry(%q) = %v, want %v", name, err, want)
		}
	}
}

// taskReads is a store that counts the reads of single tasks and dead letters.
type taskReads struct {
	store.Store
	n atomic.Int64
}

func (s *taskReads) Item(ctx context.Context, kind, district, name string) ([]byte, error) {
	if kind == "task" || kind == "dead-letter" {
		s.n.Add(1)
	}
	return s.Store.Item(ctx, kind, district, name)
}

func TestTaskThatSucceedsIsQueuedAndDeletedWithoutBeingRead(t *testing.T) {
	s := &taskReads{Store: memory.New(memory.Config{Virtual: true})}
	c := CityWith(t, engine.Config{Store: s}, threeAttempts)
	id := c.Open("").Case
	c.MustDo(id, "verify", "an", Monday)
	ward := c.Operator().InDistrict("ward")

	Must(t, c.Work(t.Context(), "registry", func(ctx context.Context, got view.CaseDetail) (engine.Command, error) {
		want, err := ward.Case(ctx, id)
		want.Next = slices.DeleteFunc(want.Next, func(o view.Option) bool { return o.Builtin })
		if err != nil || got.ETag != want.ETag || !reflect.DeepEqual(got.Next, want.Next) {
			t.Errorf("the worker gets %+v, want %+v, %v", got, want, err)
		}
		return found, nil
	}))
	Must(t, c.RunOnce(t.Context()))

	left, err := c.Store.Items(t.Context(), "task", "ward")
	if Must(t, err); lastEvent(c, id) != "found" || len(left) > 0 || s.n.Load() > 0 {
		t.Errorf("after %s, %d tasks are left, and %d were read", lastEvent(c, id), len(left), s.n.Load())
	}
}
