package testcity

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/notification/outbound"
	"github.com/motcua/motcua/engine/view"
)

// Outbox is a sender of notifications that keeps what it is given.
type Outbox struct {
	// IsDown makes sending fail.
	IsDown bool
	// Notifications of the RejectedTopic, and those to an address that begins with "nobody", are rejected and counted.
	RejectedTopic view.Topic
	Rejected      int

	mu    sync.Mutex
	all   []outbound.Notification
	taken int
}

// SendNotification keeps a notification, unless [Outbox.IsDown] is set or it rejects it; see [Outbox.RejectedTopic].
// It also fails, but not for good, for an address that begins with "later". It is safe for concurrent use.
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

// Take returns the notifications that have arrived since the last call. The engine must not be sending meanwhile.
func (o *Outbox) Take() []outbound.Notification {
	arrived := o.all[o.taken:]
	o.taken = len(o.all)
	return arrived
}
