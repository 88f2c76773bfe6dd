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
	// pollInterval is how often a district's log is checked for new entries while clients are subscribed to its feed.
	pollInterval = 500 * time.Millisecond
	// heartbeatInterval is how often an idle feed sends a keep-alive comment and checks that the client is still
	// authorised.
	heartbeatInterval = 15 * time.Second
	// feedWriteTimeout limits how long a client may take to accept a batch of events.
	feedWriteTimeout = 30 * time.Second
	// maxEvents is the number of events that a tail buffers, and the most that are read from the log at once. A client
	// that is further behind reads the log directly.
	maxEvents = 1000
)

// event is a journal entry that has been encoded as a server-sent event for the feed.
type event struct {
	position int64
	frame    []byte
	// isConfidential is true if the entry belongs to a confidential case. Such an event is not sent from the buffer
	// that clients share; each client reads the entry again with its own rights.
	isConfidential bool
}

// tail buffers the latest journal entries of one district as server-sent events, in one language. Clients that follow
// the district's live feed share a tail, so that a new entry is not read and encoded again for each client.
type tail struct {
	subscribers int // guarded by tails.mu
	stop        context.CancelFunc
	lost        chan struct{} // closed if a database restore or failover has lost entries that the tail has read

	mu     sync.Mutex
	events []event       // in log order; the entries of damaged cases are left out, so positions may have gaps
	end    int64         // the log position up to which the tail has read
	grown  chan struct{} // closed and replaced when events are added
}

// tailKey identifies a [tail], the buffer of recent journal entries that the clients of an event feed share. There is
// one tail for each district, language and epoch. The epoch changes whenever the database is restored.
type tailKey struct {
	district string
	epoch    string
	lang     i18n.Lang
}

// tails keeps track of the event feeds that clients have open. Clients that follow the same district share a buffer of
// recent entries, called a [tail]. A tail stays in the map for as long as it has subscribers.
type tails struct {
	mu  sync.Mutex
	all map[tailKey]*tail
	// open counts the open feeds of each officer, keyed by "district/officer".
	open map[string]int
}

// defaultFeeds is the default of [Config.Feeds]. Each page that an officer has open in a browser uses one feed.
const defaultFeeds = 32

// admitFeed enforces the limit on how many feeds one officer may have open at once. It returns ErrQuota if the caller
// has reached the limit. Otherwise it counts the new feed until the request ends.
func (c *call) admitFeed() error {
	// The caller is an officer, because services may not read feeds and have already been refused.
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

	if c.tails.open == nil {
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

// subscribe registers a client of a district's event feed. It returns the buffer of recent journal entries that the
// feed's clients share.
//
// The first subscriber creates the buffer, and starts a goroutine that fills it with the entries after the given log
// position. For later subscribers, the position is ignored.
//
// The caller must call unsubscribe exactly once. The goroutine stops when the last subscriber leaves.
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

// poll keeps a feed's shared buffer up to date. It runs in its own goroutine, and appends the district's new journal
// entries until ctx ends. If a database restore or failover loses entries that it has already read, poll closes t.lost
// and returns.
func (t *tail) poll(ctx context.Context, s *server, key tailKey) {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()

	// Read with full access, because the buffer serves all subscribers. Each subscriber's rights are checked before an
	// event is sent.
	reader := s.engine.Operator().InLanguage(key.lang).InDistrict(key.district)
	for {
		events, err := readEvents(ctx, reader, view.FeedID{Epoch: key.epoch, Position: t.end})
		switch {
		case errors.Is(err, errs.ErrGone):
			// The log was rolled back to before t.end. Closing the channel ends the subscribers' streams.
			close(t.lost)
			return
		case ctx.Err() != nil: // cancellation is not a failure
		case err != nil:
			// The error may be temporary, so keep the subscribers connected and try again.
			s.Log.ErrorContext(ctx, "cannot follow a log", "district", key.district, "error", err)
		}

		// Keep any events, even if they came with an error. More may follow, so read again at once.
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

// extend appends newly read events to a feed's shared buffer, and wakes the subscribers who are waiting for them. The
// buffer keeps only the latest maxEvents. The events slice must not be empty.
func (t *tail) extend(events []event) {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.events = append(t.events, events...)
	t.events = slices.Clone(t.events[max(0, len(t.events)-maxEvents):])
	t.end = events[len(events)-1].position

	close(t.grown)
	t.grown = make(chan struct{})
}

// after returns the buffered events that follow the given position in the district's log. It also returns a channel
// that is closed when more events arrive. If the position may be older than the start of the buffer, the last result is
// false, and the caller must read the log directly.
func (t *tail) after(position int64) (more []event, grown <-chan struct{}, buffered bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	// Estimate where the buffer starts by assuming that its positions are consecutive. If they have gaps, the buffer
	// really starts earlier, and the caller may read the log needlessly.
	first := t.end - int64(len(t.events))
	if position < first {
		return nil, nil, false
	}

	byPosition := func(e event, wanted int64) int { return cmp.Compare(e.position, wanted) }
	next, _ := slices.BinarySearchFunc(t.events, position+1, byPosition)
	return t.events[next:], t.grown, true
}

// lastPosition returns how far the buffer has been filled, as a position in the district's log of journal entries.
func (t *tail) lastPosition() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.end
}

// readEvents reads up to maxEvents journal entries that follow the given position in the log of the client's district,
// and encodes them as server-sent events. If reading fails midway, it returns the events read so far together with the
// error.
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

// mountFeed registers the feed operation, which streams a district's journal entries to the client as server-sent
// events. A client can resume after the last event that it received.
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
		// If the request gives no event ID, the nil position makes the feed send only new entries.
		var after *view.FeedID
		if seen, ok := view.ParseFeedID(cmp.Or(in.Last, in.After)); ok { // on a reconnect the header overrides the URL
			after = &seen
		}

		// Check the caller's rights, the position and the quota before the stream begins, while an error can still be
		// sent.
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

// stream sends a district's journal entries to the client as server-sent events. It begins after the given start
// position in the district's log, and keeps sending new entries as they are committed.
//
// It returns when the client disconnects or loses its rights, when the server stops, or when a read or write fails. It
// also returns if a database restore or failover loses entries. It sends no error, because the response has already
// begun.
func (c *call) stream(w http.ResponseWriter, district string, start view.FeedID) {
	ctx := c.ctx()
	web.LiftTimeLimit(ctx) // a feed must stay open longer than the timeout of a GET request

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
		readUpTo := position // how far the log has been read, including entries hidden from the caller

		// The events came from a buffer that all clients share. If that buffer does not reach back to this client's
		// position, read the log directly, with the caller's rights. Do the same if an event is confidential, because
		// the caller may lack the right to see it.
		if !isBuffered || slices.ContainsFunc(events, func(e event) bool { return e.isConfidential }) {
			// Note the end of the buffer before reading, so that the read below cannot miss an entry up to that
			// position.
			end := shared.lastPosition()
			visible, err := readEvents(ctx, c.within(district), view.FeedID{Epoch: start.Epoch, Position: position})
			if err != nil {
				return
			}
			events = visible
			// Fewer than maxEvents means that the read reached the end of the log. Advance at least to the end of the
			// buffer, because any entries that the read omitted are hidden from the caller.
			if reachedEnd := len(visible) < maxEvents; reachedEnd {
				readUpTo = end
			}
		}

		// The caller's session or rights may have ended since the feed was opened, so check before each batch.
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
			// A restore or failover has lost entries. When the client reconnects, it is told whether it was affected.
			return
		case <-grown:
		case <-heartbeat.C:
			// Send an empty comment to keep the idle connection open. The next iteration flushes it.
			if _, err := w.Write([]byte(":\n\n")); err != nil {
				return
			}
			if !c.mayFollow(district) {
				return
			}
		}
	}
}

// sendEvents writes server-sent events to the response and flushes it. It flushes even if events is empty, so that a
// pending response header or keep-alive comment reaches the client.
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

// mayFollow reports whether the caller is still allowed to read the district's event feed. It authenticates the
// request's token or session again, because either may have expired or been revoked since the feed was opened.
func (c *call) mayFollow(district string) bool {
	who, err := c.identify(c.r)
	if err != nil {
		return false
	}
	return who == c.caller && c.within(district).Can(c.ctx(), auth.OpFeed, "") == nil
}
