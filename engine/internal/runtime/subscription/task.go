package subscription

import (
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/lib/backoff"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// TaskPrefix is put before a task's name to form the name of the subscription that queues the task's cases.
const TaskPrefix = "task:"

// Task is a case that is queued for a program, as stored in the table [kv.Task]. The journal decides whether the case
// still waits for the program, so a Task can be out of date.
type Task struct {
	Name     string    `json:"-"`
	District string    `json:"-"`
	Case     uuid.UUID `json:"-"`
	// Stored is the item's value when it was read, or nil if there was no item.
	Stored []byte `json:"-"`

	// Seq is the latest journal entry that queued the case. Visit is the case's count of Visits in the task's state.
	Seq   int64
	Visit int
	// Input is the case's TaskID when the task was last saved. It changes with the case's values and documents.
	Input string `json:",omitempty"`
	// Procedure and IsConfidential let a worker skip the cases that it may not see, without loading them.
	Procedure      string
	IsConfidential bool `json:",omitempty"`

	// Next is when the task can be leased: the end of its lease, or else of its backoff.
	Next  time.Time
	Lease Lease `json:",omitzero"`

	// Failures counts all failed runs, and Attempts those that count towards the state's limit. Since is the time of
	// the first failure, and Reason is the latest error.
	Failures, Attempts int       `json:",omitzero"`
	Since              time.Time `json:",omitzero"`
	Reason             Reason    `json:",omitzero"`
	// AttemptFailed is when the latest attempt failed. The delay that the state sets with "retry_after" counts from it.
	AttemptFailed time.Time `json:",omitzero"`
	// HasGivenUp means that the task is not run again, and that only its failure transition remains to be made.
	HasGivenUp bool `json:",omitempty"`
}

// Lease is one worker's exclusive right to run a [Task], until Task.Next.
type Lease struct {
	ID string
	// Seq is the case's latest journal entry when the lease was granted.
	Seq int64 `json:",omitzero"`
	// Renewed is when the lease was granted or last extended.
	Renewed time.Time
	// IsRemote means that the worker is not an engine, and so needs one in order to report its result.
	IsRemote bool `json:",omitempty"`
	// IsOutdated means that the case has changed since the lease was granted, perhaps in what the worker objects to, or
	// that it was suspended meanwhile. A failure of that run uses no attempt, and a rejection does not end the task.
	IsOutdated bool `json:",omitempty"`
}

// Key returns the key of the task's case.
func (t *Task) Key() store.Key { return store.Key{District: t.District, Case: t.Case} }

// ItemName returns the name under which the task is stored.
func (t *Task) ItemName() string { return t.Name + " " + t.Case.String() }

// IsLeased reports whether the task has a lease that has not run out.
func (t *Task) IsLeased(now time.Time) bool { return t.Lease.ID != "" && t.Next.After(now) }

// Backoff returns how long the task waits after its latest failure.
func (t *Task) Backoff() time.Duration {
	return backoff.Delay(firstBackOff, maxBackOff, max(t.Failures, 1))
}

// Parked describes a task that waits for a retry in the form that alerts and health reports use.
func (t *Task) Parked() Parked {
	return Parked{
		Subscription: TaskPrefix + t.Name, District: t.District, Case: t.Case, Seq: t.Seq,
		Attempts: t.Failures, Since: t.Since, Next: t.Next, Reason: t.Reason,
	}
}

// DecodeTasks decodes items that were read from the table [kv.Task].
func DecodeTasks(items []store.Item) ([]Task, error) {
	all := make([]Task, len(items))
	for i, item := range items {
		task, err := kv.Decode[Task](item)
		if err != nil {
			return nil, err
		}

		name, id, _ := strings.Cut(item.Name, " ")
		task.Case, err = uuid.Parse(id)
		if err != nil {
			return nil, item.Unreadable(err)
		}
		task.Name, task.District, task.Stored = name, item.District, item.Value
		all[i] = task
	}
	return all, nil
}
