package concurrent

import (
	"errors"
	"sync"
)

// Retries is how often a change is tried again after another writer has changed the same case or register between
// the read and the commit. Replacing a stale cached case does not count.
const Retries = 64

// ErrOvertaken is returned when other writers won more than Retries times in a row.
var ErrOvertaken = errors.New("too many concurrent changes")

// MaxErrors is how many errors an [Errors] keeps.
const MaxErrors = 20

// Errors collects the first errors of work that goes on after a failure. The zero value is ready for use, and it is
// safe for concurrent use.
type Errors struct {
	mu   sync.Mutex
	errs []error
}

// Add keeps an error, unless there are [MaxErrors] already.
func (e *Errors) Add(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.errs) < MaxErrors {
		e.errs = append(e.errs, err)
	}
}

// Join returns the errors as one, or nil if there are none.
func (e *Errors) Join() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return errors.Join(e.errs...)
}
