package testcity

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
)

// Outbox is a fake notification sender for tests. It records notifications instead of sending them, and can simulate
// failures.
type Outbox struct {
	// IsDown makes every send fail as if the mail server were unreachable.
	IsDown bool
	// RejectedTopic makes notifications with this topic fail permanently. Rejected counts the permanent failures,
	// including those for email addresses that begin with "nobody".
	RejectedTopic view.Topic
	Rejected      int

	mu    sync.Mutex
	all   []outbound.Notification
	taken int
}

// SendNotification records n for [Outbox.Take], or simulates a failure. It fails temporarily if o.IsDown is set, or if
// the email address begins with "later". It fails permanently if the address begins with "nobody", or if n has the
// topic o.RejectedTopic. It is safe for concurrent use.
func (o *Outbox) SendNotification(_ context.Context, n outbound.Notification) error {
	o.mu.Lock()
	defer o.mu.Unlock()

	switch {
	case o.IsDown:
		return &errs.UnreachableError{Err: errors.New("down")}
	case strings.HasPrefix(n.To.Email, "nobody"):
		o.Rejected++
		return &errs.RejectedError{Err: errors.New("no such mailbox"), IsAddress: true}
	case strings.HasPrefix(n.To.Email, "later"):
		return errors.New("try later")
	case slices.Contains(n.Topics, o.RejectedTopic):
		o.Rejected++
		return &errs.RejectedError{Err: errors.New("unknown topic")}
	}

	o.all = append(o.all, n)
	return nil
}

// Take returns the notifications recorded since the previous call. Do not call it while the engine may be sending.
func (o *Outbox) Take() []outbound.Notification {
	arrived := o.all[o.taken:]
	o.taken = len(o.all)
	return arrived
}
