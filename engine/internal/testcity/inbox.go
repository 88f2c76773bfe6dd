package testcity

import (
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/motcua/motcua/engine/view"
)

// Inbox is a subscriber that keeps the events that it accepts.
type Inbox struct {
	// Accept, unless nil, rejects an event by returning an error. Set it before the first event arrives.
	Accept func(context.Context, view.Event) error

	// Events are the accepted events. Read them only while no delivery is running.
	Events []view.Event

	mu sync.Mutex
}

// Subscribe subscribes a new inbox under the given name. The function accept may be nil.
func (c *City) Subscribe(name string, accept func(context.Context, view.Event) error) *Inbox {
	c.T.Helper()
	b := &Inbox{Accept: accept}
	Must(c.T, c.On(c.T.Context(), name, b.Handle))
	return b
}

// Handle keeps an event, unless [Inbox.Accept] returns an error. It is safe for concurrent use.
func (b *Inbox) Handle(ctx context.Context, e view.Event) error {
	if b.Accept != nil {
		if err := b.Accept(ctx, e); err != nil {
			return err
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Events = append(b.Events, e)
	return nil
}

// Want fails the test unless the events of a case have the given kinds, such as "opened moved". It returns the events.
func (b *Inbox) Want(t *testing.T, id, kinds string) (events []view.Event) {
	t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()

	var got []string
	for _, e := range b.Events {
		if e.Case == id {
			events = append(events, e)
			got = append(got, string(e.Entry.Kind))
		}
	}

	if strings.Join(got, " ") != kinds {
		t.Fatalf("the events are %q, want %q", got, kinds)
	}
	return events
}

// Parked returns the cases whose delivery is parked, as [engine.Engine.Health] reports them.
func (c *City) Parked() []view.Parked {
	c.T.Helper()
	h, err := c.Health(c.T.Context())
	Must(c.T, err)
	return h.Parked
}
