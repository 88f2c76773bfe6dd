package concurrent

import (
	"errors"
	"sync"
)

// Retries is the maximum number of retries after an optimistic concurrency conflict. A conflict occurs when another
// writer changes the same case or configuration log between the read and the commit. A retry that only replaces a stale
// cached case is not counted.
const Retries = 64

// ErrOvertaken is returned when a change still conflicts with other writers after [Retries] retries.
var ErrOvertaken = errors.New("too many concurrent changes")

// MaxErrors is the maximum number of errors that an [Errors] keeps.
const MaxErrors = 20

// Errors collects the errors of an operation that continues after failures. It keeps only the first [MaxErrors]. The
// zero value is ready for use, and it is safe for concurrent use.
type Errors struct {
	mu   sync.Mutex
	errs []error
}

// Add records err. It discards err if [MaxErrors] errors have already been recorded.
func (e *Errors) Add(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.errs) < MaxErrors {
		e.errs = append(e.errs, err)
	}
}

// Join returns the recorded errors combined by [errors.Join], or nil if there are none.
func (e *Errors) Join() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return errors.Join(e.errs...)
}
