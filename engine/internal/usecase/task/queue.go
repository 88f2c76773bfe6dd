// Package task hands the tasks that programs perform to their workers: handlers in this process (worker.go), and
// programs that lease tasks through a client (lease.go).
//
// A subscription follows each district's log, and queues a [subscription.Task] for every case that waits for the task.
// A worker on any engine then takes the task's lease by compare-and-swap, so a task never has two live leases. The
// result is an ordinary command on the case, and the task is deleted once the case has moved on.
//
// A task is always read before its case, and an entry that queues a case always changes its task. A decision that was
// based on an outdated case therefore loses its compare-and-swap.
package task

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/storage/batch"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/usecase/query"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Queue is one engine's access to the queued tasks of all districts. It is safe for concurrent use.
type Queue struct {
	eng     *apicall.Engine
	swapper *batch.Swapper
	reader  *batch.Reader
	// saved holds what this engine last stored for a task. It is only a guess; see [Queue.updateFrom].
	saved  *cache.Recent[taskKey, []byte]
	opened time.Time         // by the system clock
	wakeup concurrent.Signal // tells Run that there is a new worker

	// isIdle is true if the last scan found no tasks, so that an engine without workers can scan rarely.
	isIdle atomic.Bool
	// runs counts the calls of handlers and the failure transitions, either of which can create more work.
	runs atomic.Int64

	mu      sync.Mutex
	feeds   map[string]*subscription.Subscription // by task
	workers map[string]*worker                    // by task
	offers  map[offerKey]*backlog
}

// taskKey identifies the task of one case.
type taskKey struct {
	name string
	store.Key
}

// savedGeneration limits Queue.saved, which needs to hold only the tasks that are running.
const savedGeneration = 10_000

// NewQueue returns the queue of eng.
func NewQueue(eng *apicall.Engine) *Queue {
	return &Queue{
		eng:     eng,
		swapper: batch.NewSwapper(eng.Store),
		reader:  batch.NewReader(eng.Node.Cases.Reader()),
		saved:   cache.NewRecent[taskKey, []byte](savedGeneration),
		opened:  eng.Config.Now(),
		wakeup:  concurrent.NewSignal(),
		feeds:   map[string]*subscription.Subscription{},
		workers: map[string]*worker{},
		offers:  map[offerKey]*backlog{},
	}
}

// ReadCase returns a case for its worker. Concurrent calls share their reads.
func (q *Queue) ReadCase(ctx context.Context, scope snapshot.Scope, id uuid.UUID) (view.CaseDetail, error) {
	return query.CaseForWorker(ctx, scope, q.reader, id.String())
}

// Check verifies the name of a task before a worker is given its cases.
//
// It returns ErrNotFound, suggesting similar names, if no published procedure has the task. A worker for a misspelt
// task would otherwise sit idle unnoticed.
//
// It returns ErrInvalid if the name is used only by steps that wait for a payment. A worker for such a step would run
// before the applicant has paid.
func (q *Queue) Check(ctx context.Context, task string) error {
	// Compile only the procedures whose source contains the word "task", because compiling a whole catalogue takes
	// seconds.
	candidates, err := q.eng.Node.Machines.Mentioning(ctx, "task")
	if err != nil {
		return errmap.Wrap(err)
	}

	var known namematch.Candidates
	isPayment := false
	for _, rulesHash := range candidates {
		machine, err := q.eng.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		for _, state := range machine.States {
			switch {
			case state.IsPayment(): // keep searching, because an automated step may use the same task name
				isPayment = isPayment || state.Task == task
			case state.Task == task:
				return nil
			case state.Task != "":
				known.Add(state.Task, false, i18n.Text{})
			}
		}
	}

	if isPayment {
		return errs.New(errs.ErrInvalid, "the task “%s” waits for the applicant to pay, so no worker can do it", task).
			WithHint("when the bank confirms the payment, send the step's transition as a command from your program")
	}
	return known.Unknown(errs.NounTask, task)
}

// feed returns the subscription that queues the cases of the named task, and registers it on first use.
func (q *Queue) feed(ctx context.Context, name string) (*subscription.Subscription, error) {
	q.mu.Lock()
	sub := q.feeds[name]
	q.mu.Unlock()
	if sub != nil {
		return sub, nil
	}
	if err := q.Check(ctx, name); err != nil {
		return nil, err
	}

	q.mu.Lock()
	defer q.mu.Unlock()
	if sub := q.feeds[name]; sub != nil {
		return sub, nil
	}
	sub = &subscription.Subscription{
		Name:         subscription.TaskPrefix + name,
		Wants:        concernsTask,
		ReadsPresent: true,
		Handle:       func(ctx context.Context, d subscription.Delivery) error { return q.enqueue(ctx, name, d) },
	}
	q.feeds[name] = sub
	return sub, q.eng.Subscribe(sub)
}

// concernsTask reports whether a journal entry may start a task, change a task's input, or end a task.
func concernsTask(entry *journal.Entry) bool {
	kinds := []journal.Kind{journal.Resumed, journal.TakenBack, journal.Migrated, journal.Expired}
	mayChangeTask := slices.Contains(kinds, entry.Kind) || entry.HasEffect(journal.ReplacesValues)
	return mayChangeTask || entry.Wait == procedure.WaitsForProgram || entry.Actor == journal.Program
}

// enqueue brings the named task of a case up to date after the journal entry d. If the case waits for the task, the
// task becomes due at once, or as soon as its lease ends: a run that has failed may succeed now that the case has
// changed. [step.grant] still keeps to the state's "retry_after".
func (q *Queue) enqueue(ctx context.Context, name string, d subscription.Delivery) error {
	mayBeRejected := false
	key := taskKey{name, store.Key{District: d.District, Case: d.Case}}
	guess, _ := q.saved.Get(key)
	s, err := q.updateFrom(ctx, key, &guess, func(s *step) error {
		mayBeRejected = s.Stored == nil || s.Failures > 0 // saves a read after a task that succeeded at once
		isRepeat := d.Seq <= s.Seq
		s.Seq = max(s.Seq, d.Seq)
		if s.state == nil {
			return nil
		}
		switch {
		case isRepeat:
		case s.Lease.ID == "":
			s.Next = s.now
		default:
			s.Lease.IsOutdated = true
		}
		// Forget an earlier rejection before the task is queued, because its next run may be rejected too.
		return q.dropRejection(ctx, &s.Task)
	})
	if err != nil {
		return err
	}
	if s.state == nil && mayBeRejected {
		return q.dropRejection(ctx, &s.Task)
	}

	if w := q.worker(name); w != nil && s.state != nil && !s.Next.After(s.now) {
		w.backlog.push(s.Task)
		w.wakeup.Raise()
	}
	return nil
}

func (q *Queue) dropRejection(ctx context.Context, t *subscription.Task) error {
	letter := subscription.DeadLetter{Subscription: subscription.TaskPrefix + t.Name, Case: t.Case}

	// Most tasks have never been rejected, and concurrent calls can share the read that shows it.
	rejecters, err := kv.Rejecter.Items(ctx, q.reader, t.District)
	isOwn := func(item store.Item) bool { return item.Name == letter.Subscription }
	if err != nil || !slices.ContainsFunc(rejecters, isOwn) {
		return err
	}
	return subscription.DropDeadLetter(ctx, q.eng.Store, t.District, letter)
}

// Retry makes the failed cases of the named task due now, unless they are leased.
func (q *Queue) Retry(ctx context.Context, name string) error {
	all, err := q.eng.Deliveries.Tasks(ctx, "")
	for _, t := range all {
		if parked := t.Parked(); t.Name != name || !parked.HasFailed() {
			continue
		}
		_, retryErr := q.update(ctx, name, t.Key(), func(s *step) error {
			if s.Lease.ID == "" {
				s.Next = s.now
				s.AttemptFailed = time.Time{}
			}
			return nil
		})
		err = errors.Join(err, retryErr)
	}
	return errmap.Wrap(err)
}

// update reads the named task of a case, lets change modify it, and saves it. If another engine was faster, update
// starts again. The task is new if the store has none, and is then saved only if the case waits for it.
func (q *Queue) update(ctx context.Context, name string, key store.Key, change func(*step) error) (*step, error) {
	return q.updateFrom(ctx, taskKey{name, key}, nil, change)
}

// updateFrom is like update. If guess is not nil, it first assumes that the stored task is *guess, or absent if that is
// nil. The compare-and-swap then checks the guess, which saves a read.
func (q *Queue) updateFrom(ctx context.Context, key taskKey, guess *[]byte, change func(*step) error) (*step, error) {
	for ; ; guess = nil {
		t, err := q.read(ctx, key, guess)
		if err != nil {
			return nil, err
		}
		s, err := q.begin(ctx, t)
		if err != nil {
			return nil, err
		}
		if err := change(s); err != nil {
			return nil, err
		}

		isSaved, err := q.save(ctx, s)
		isUnchecked := guess != nil && bytes.Equal(s.Stored, *guess) // there was nothing to swap
		if (isSaved && !isUnchecked) || err != nil {
			return s, err
		}
	}
}

// read returns the stored task, or a new one. If value is not nil, it is used instead of what the store has.
func (q *Queue) read(ctx context.Context, key taskKey, value *[]byte) (subscription.Task, error) {
	t := subscription.Task{Name: key.name, District: key.District, Case: key.Case}
	if value == nil {
		stored, err := kv.Task.Bytes(ctx, q.eng.Store, t.District, t.ItemName())
		if err != nil {
			return t, err
		}
		value = &stored
	}
	if *value == nil {
		return t, nil
	}

	item := kv.Task.Item(t.ItemName(), *value)
	item.District = t.District
	decoded, err := subscription.DecodeTasks([]store.Item{item})
	if err != nil {
		return t, err
	}
	return decoded[0], nil
}

// backlog holds the tasks that were due when they were read, in the order in which to run them. Another worker may
// have leased them since.
type backlog struct {
	mu    sync.Mutex
	tasks []subscription.Task
}

func (b *backlog) push(t subscription.Task) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.tasks = append(b.tasks, t)
}

// pop removes and returns the first n tasks, or all if there are fewer.
func (b *backlog) pop(n int) []subscription.Task {
	b.mu.Lock()
	defer b.mu.Unlock()
	first := b.tasks[:min(n, len(b.tasks))]
	b.tasks = b.tasks[len(first):]
	return first
}

// refill replaces the backlog with those of all that are due and wanted, the longest due first.
func (b *backlog) refill(all []subscription.Task, now time.Time, isWanted func(*subscription.Task) bool) {
	var due []subscription.Task
	for i := range all {
		if !all[i].Next.After(now) && isWanted(&all[i]) {
			due = append(due, all[i])
		}
	}
	slices.SortStableFunc(due, func(x, y subscription.Task) int { return x.Next.Compare(y.Next) })

	b.mu.Lock()
	defer b.mu.Unlock()
	b.tasks = due
}
