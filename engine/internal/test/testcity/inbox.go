package testcity

import (
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/motcua/motcua/engine/view"
)

// Inbox is an event subscriber for tests. It records the events that the engine delivers to it.
type Inbox struct {
	// Accept, if not nil, is called for each event, and can fail the delivery by returning an error. Set it before the
	// first event arrives.
	Accept func(context.Context, view.Event) error

	// Events holds the accepted events. Read it only while no delivery is running.
	Events []view.Event

	mu sync.Mutex
}

// Subscribe registers a new [Inbox] as an event subscriber with the given name, and returns the Inbox. The accept
// function becomes [Inbox.Accept], and may be nil.
func (c *City) Subscribe(name string, accept func(context.Context, view.Event) error) *Inbox {
	c.T.Helper()
	b := &Inbox{Accept: accept}
	Must(c.T, c.On(c.T.Context(), name, b.Handle))
	return b
}

// Handle appends e to b.Events. If [Inbox.Accept] returns an error, Handle returns that error instead. It is safe for
// concurrent use.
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

// Want returns the events received for the case with the given ID. kinds lists the expected entries in order, such as
// "opened moved". Want fails the test if the events differ.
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

// Parked returns the cases whose events are held back because delivery to a subscriber has failed, as
// [engine.Engine.Health] reports them.
func (c *City) Parked() []view.Parked {
	c.T.Helper()
	h, err := c.Health(c.T.Context())
	Must(c.T, err)
	return h.Parked
}
