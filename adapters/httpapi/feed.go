package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

const (
	// pollInterval is how often a district's log is read while it has subscribers.
	pollInterval = 500 * time.Millisecond
	// heartbeatInterval is how often an idle feed sends a comment and checks that the client
	// is still authorised.
	heartbeatInterval = 15 * time.Second
	// feedWriteTimeout limits how long a client may take to accept a batch of events.
	feedWriteTimeout = 30 * time.Second
	// maxEvents is the size of a tail's buffer. Clients further behind read the log itself.
	maxEvents = 1000
)

// event is a log entry, encoded as a server-sent event.
type event struct {
	position       int64
	frame          []byte
	isConfidential bool // each subscriber must ask for it under their own name
}

// tail buffers the end of a district's log in one language, so that each entry is read
// and encoded once however many clients subscribe.
type tail struct {
	subscribers int // guarded by tails.mu
	stop        context.CancelFunc
	lost        chan struct{} // closed when the tail's end is no longer part of the log

	mu     sync.Mutex
	events []event       // the latest events; the entries of a damaged journal leave gaps
	end    int64         // the position of the last event read
	grown  chan struct{} // closed and replaced when events are added
}

type tailKey struct {
	district string
	epoch    string
	lang     i18n.Lang
}

// tails holds the tails that have subscribers.
type tails struct {
	mu  sync.Mutex
	all map[tailKey]*tail
	// open counts the feeds of each officer.
	open map[string]int
}

// defaultFeeds is how many feeds one officer may have open on one server. Each open page uses one.
const defaultFeeds = 32

// admitFeed counts a feed of the caller until the request ends, or returns ErrQuota.
func (c *call) admitFeed() error {
	// A service has no right to a feed and has been refused already, so the caller is an officer.
	who := c.caller.District + "/" + c.caller.Officer
	limit := cmp.Or(c.Feeds, defaultFeeds)

	c.tails.mu.Lock()
	defer c.tails.mu.Unlock()
	if c.tails.open[who] >= limit {
		return &errs.Error{
			Kind:    errs.ErrQuota,
			Message: i18n.T("too many live feeds: one person can have at most %d open at a time", limit),
			Hint:    i18n.T("close some pages or connections"),
		}
	}

	if c.tails.open == nil { // this is the server's first feed
		c.tails.open = map[string]int{}
	}
	c.tails.open[who]++
	context.AfterFunc(c.r.Context(), func() {
		c.tails.mu.Lock()
		defer c.tails.mu.Unlock()
		c.tails.open[who]--
	})
	return nil
}

// subscribe returns the tail for key. If there is none yet, it starts one at position
// from. The caller must call unsubscribe exactly once.
func (s *server) subscribe(key tailKey, from int64) (t *tail, unsubscribe func()) {
	s.tails.mu.Lock()
	defer s.tails.mu.Unlock()

	t = s.tails.all[key]
	if t == nil {
		ctx, stop := context.WithCancel(context.Background()) // the tail may outlive its first subscriber
		t = &tail{stop: stop, end: from, lost: make(chan struct{}), grown: make(chan struct{})}
		s.tails.all[key] = t
		go t.poll(ctx, s, key)
	}
	t.subscribers++

	return t, func() {
		s.tails.mu.Lock()
		defer s.tails.mu.Unlock()
		t.subscribers--
		if t.subscribers == 0 {
			t.stop()
			delete(s.tails.all, key)
		}
	}
}

// poll appends new log entries to the tail until ctx ends, or until a restore or a failover loses the tail's end.
func (t *tail) poll(ctx context.Context, s *server, key tailKey) {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()

	// The operator reads everything. Each subscriber's right is checked before they get an event.
	reader := s.engine.Operator().InLanguage(key.lang).InDistrict(key.district)
	for {
		events, err := readEvents(ctx, reader, view.FeedID{Epoch: key.epoch, Position: t.end})
		switch {
		case errors.Is(err, errs.ErrGone):
			// The log was rolled back, and the tail's end is lost. Closing the channel ends the subscribers' streams.
			close(t.lost)
			return
		case ctx.Err() != nil: // being stopped is no failure
		case err != nil:
			// The error may be a passing outage, so the subscribers stay connected and the read is tried again.
			s.Log.ErrorContext(ctx, "cannot follow a log", "district", key.district, "error", err)
		}

		// Events that were read before an error count too. More may follow, so read again at once.
		if len(events) > 0 {
			t.extend(events)
			continue
		}

		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// extend appends at least one event, drops the oldest beyond maxEvents, and wakes the subscribers.
func (t *tail) extend(events []event) {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.events = append(t.events, events...)
	t.events = slices.Clone(t.events[max(0, len(t.events)-maxEvents):])
	t.end = events[len(events)-1].position

	close(t.grown)
	t.grown = make(chan struct{})
}

// after returns the buffered events after a position, and a channel that is closed when
// there are more. buffered is false if the position may be too old for the buffer.
func (t *tail) after(position int64) (more []event, grown <-chan struct{}, buffered bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	// With gaps the buffer reaches further back than this, and the caller then reads the log needlessly.
	first := t.end - int64(len(t.events))
	if position < first {
		return nil, nil, false
	}

	byPosition := func(e event, wanted int64) int { return cmp.Compare(e.position, wanted) }
	next, _ := slices.BinarySearchFunc(t.events, position+1, byPosition)
	return t.events[next:], t.grown, true
}

// lastPosition returns the position of the last event read.
func (t *tail) lastPosition() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.end
}

// readEvents reads up to maxEvents entries of the log of a client's district, and encodes them. If reading fails
// midway, it returns the earlier events with the error.
func readEvents(ctx context.Context, client *engine.Client, after view.FeedID) ([]event, error) {
	entries, readErr := client.Feed(ctx, after, maxEvents)

	events := make([]event, len(entries))
	for i, entry := range entries {
		data, err := json.Marshal(entry)
		if err != nil {
			return nil, err
		}
		events[i] = event{
			position:       entry.Position,
			frame:          fmt.Appendf(nil, "id: %s\nevent: entry\ndata: %s\n\n", entry.ID, data),
			isConfidential: entry.IsConfidential,
		}
	}
	return events, readErr
}

// mountFeed mounts the feed, which responds with an endless stream instead of a
// document.
func mountFeed(s *server, op huma.Operation) {
	op.Responses["200"] = &huma.Response{
		Description: "Server-sent events named entry; each has an id to resume after, and a JSON object as data",
		Content: map[string]*huma.MediaType{"text/event-stream": {
			Schema: s.api.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[view.Event](), true, ""),
		}},
	}

	huma.Register(s.api, op, func(
		ctx context.Context,
		in *struct {
			District string `query:"district" maxLength:"64" doc:"The district; defaults to the caller's. A position belongs to one log, so after a merger also follow each district listed in continues"`
			After    string `query:"after" pattern:"^([0-9a-f]{16}-)?[0-9]{1,18}$" doc:"Start after the event with this id, or 0 for the whole log; defaults to new entries only. An id that was lost in a restore gets status 410" example:"0"`
			Last     string `header:"Last-Event-ID" pattern:"^([0-9a-f]{16}-)?[0-9]{1,18}$" doc:"The same as after; browsers send it when they reconnect"`
		},
	) (*huma.StreamResponse, error) {
		c := ctx.Value(callKey{}).(*call)
		district := cmp.Or(in.District, c.caller.District)
		// If the request names no event, after stays nil and the feed has new entries only.
		var after *view.FeedID
		if seen, ok := view.ParseFeedID(cmp.Or(in.Last, in.After)); ok { // on a reconnect the header overrides the URL
			after = &seen
		}

		// The right, the position and the quota are checked before the stream begins, while an error can still be sent.
		start, err := c.within(district).FeedStart(ctx, after)
		if err != nil {
			return nil, c.toProblem(err)
		}
		if err := c.admitFeed(); err != nil {
			return nil, c.toProblem(err)
		}

		return &huma.StreamResponse{Body: func(ctx huma.Context) {
			_, w := humago.Unwrap(ctx)
			c.stream(w, district, start)
		}}, nil
	})
}

// stream sends the entries after a position until the client disconnects or fails a check of its right, the tail is
// lost, the server stops, or a write or its own read of the log fails. The response has begun, so no error is sent.
func (c *call) stream(w http.ResponseWriter, district string, start view.FeedID) {
	ctx := c.ctx()
	web.LiftTimeLimit(ctx) // the feed must outlast the limit of a query

	position := start.Position
	shared, unsubscribe := c.subscribe(tailKey{district, start.Epoch, c.lang}, position)
	defer unsubscribe()

	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("X-Accel-Buffering", "no") // proxies must not buffer the stream
	w.WriteHeader(http.StatusOK)

	heartbeat := time.NewTicker(heartbeatInterval)
	defer heartbeat.Stop()
	for {
		events, grown, isBuffered := shared.after(position)
		readUpTo := position // how far the log has been read, hidden entries included

		// Read the log as the caller if the buffer does not reach back far enough, or if it has events that the
		// caller may not be allowed to see.
		if !isBuffered || slices.ContainsFunc(events, func(e event) bool { return e.isConfidential }) {
			// The end is taken before the read, so that it cannot include an entry that the read has missed.
			end := shared.lastPosition()
			visible, err := readEvents(ctx, c.within(district), view.FeedID{Epoch: start.Epoch, Position: position})
			if err != nil {
				return
			}
			events = visible
			// A short read has covered the log up to end, so hidden entries after the last visible one can be skipped.
			if reachedEnd := len(visible) < maxEvents; reachedEnd {
				readUpTo = end
			}
		}

		// A feed may outlive the caller's session or right, so both are checked before each batch.
		if len(events) > 0 && !c.mayFollow(district) {
			return
		}
		if err := sendEvents(w, events); err != nil {
			return
		}
		if len(events) > 0 {
			position = max(events[len(events)-1].position, readUpTo)
			continue
		}
		if readUpTo > position { // all new entries were hidden from the caller
			position = readUpTo
			continue
		}

		select {
		case <-ctx.Done():
			return
		case <-c.Stopping:
			return
		case <-shared.lost:
			// The log was rolled back. If the client reconnects, FeedStart tells it whether its own position was lost.
			return
		case <-grown:
		case <-heartbeat.C:
			// An empty comment in the stream keeps an idle connection open. The next round of the loop flushes it.
			if _, err := w.Write([]byte(":\n\n")); err != nil {
				return
			}
			if !c.mayFollow(district) {
				return
			}
		}
	}
}

// sendEvents writes events to a feed. It flushes even if there are none, which sends the response's header or a
// heartbeat that was written before.
func sendEvents(w http.ResponseWriter, events []event) error {
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Now().Add(feedWriteTimeout)) // not every connection supports deadlines

	for _, e := range events {
		if _, err := w.Write(e.frame); err != nil {
			return err
		}
	}
	return control.Flush()
}

// mayFollow reports whether the client's token or session is still valid and still has
// the right to follow the district.
func (c *call) mayFollow(district string) bool {
	who, err := c.identify(c.r)
	if err != nil {
		return false
	}
	return who == c.caller && c.within(district).Can(c.ctx(), auth.OpFeed, "") == nil
}
