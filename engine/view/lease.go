package view

import "time"

// Lease is a worker's exclusive right to perform the task of one case, for a limited time.
type Lease struct {
	// ID identifies the lease, to extend it or to report a failure.
	ID string `json:"id"`
	// Attempt says which attempt at the task this is, counted from 1.
	Attempt int `json:"attempt"`
	// Expires is when the lease runs out, unless it is extended. The attempt has then failed.
	Expires time.Time `json:"expires"`
}

// TaskLease is a lease together with the case whose task it covers.
type TaskLease struct {
	Lease
	// Case is the case as the worker may read it. Its etag is needed for the command that completes the task.
	Case CaseDetail `json:"case"`
}

// TaskLeases lists the tasks that a worker has leased.
type TaskLeases struct {
	// Leases is empty if no task is waiting.
	Leases []TaskLease `json:"leases"`
}

// TaskFailure says what becomes of a task after a worker has reported a failure.
type TaskFailure struct {
	// Attempts is how many attempts the task has used.
	Attempts int `json:"attempts"`
	// NextTry is when the task can be leased again. It is null if the task has ended, or its case is suspended.
	NextTry *time.Time `json:"next_try"`
}
