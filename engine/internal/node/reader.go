package node

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/store"
)

// The names under which the store keeps the cursors of a district.
const (
	deliveryReader   = "deliver" // log position: messages between cases are delivered
	summaryReader    = "summary" // log position: summary rows are written
	correctionReader = "correct" // register position: cases are corrected

	renewalTimeCursor    = "renewal-time"    // when all summaries were last renewed
	renewalEditionCursor = "renewal-edition" // and under which edition
)

const (
	// readerPage is how many records a reader handles at a time.
	readerPage = 256
	// maxOwnSpans is how many of its own commits a node remembers for a reader. Beyond that
	// it forgets them, and the reader reads the log.
	maxOwnSpans = 4096
	// maxUnsaved is how many entries a reader may pass without work before it saves its
	// cursor. After a restart they are read again.
	maxUnsaved = 10_000
)

// cursor is a number in the store that only grows, and is moved by compare-and-set.
type cursor struct {
	store          store.Store
	district, name string

	loaded  bool  // false until load, and after a move has failed
	value   int64 // as last read or written
	savedAt time.Time
}

// load reads the cursor from the store unless it is loaded.
func (c *cursor) load(ctx context.Context) error {
	if c.loaded {
		return nil
	}
	value, err := c.store.Cursor(ctx, c.district, c.name)
	if err != nil {
		return err
	}
	c.loaded = true
	c.value = value
	c.savedAt = time.Time{}
	return nil
}

// moveTo moves the cursor forward in the store.
func (c *cursor) moveTo(ctx context.Context, to int64) error {
	if to <= c.value {
		return nil
	}
	return c.moved(to, c.store.SetCursor(ctx, c.district, c.name, c.value, to))
}

// moved records the result of a store call that moves the cursor. A conflict is no error:
// another node has moved the cursor, and the next load continues from there.
func (c *cursor) moved(to int64, err error) error {
	if c.loaded = c.loaded && err == nil; err == nil {
		c.value, c.savedAt = to, time.Now()
	}
	if errors.Is(err, store.ErrConflict) {
		return nil
	}
	return err
}

// reader does the work that follows a commit. It passes through a district's log in order
// and saves its cursor with the effect or after it, so every entry is handled at least
// once. Handling an entry again must change nothing.
//
// Delivery and summaries are readers that differ in wants and in the function that they
// give to catchUp. Correction follows the register instead of the log, so it uses only
// cursor and progress. A subscriber has no barrier after each page, so it does without catchUp.
//
// progress is safe for concurrent use. Everything else needs districtWorker.working.
type reader struct {
	cursor
	// wants selects the records of the log to handle.
	wants    func(store.Record) bool
	read     int64               // the last position that was passed
	failed   map[int64]uuid.UUID // positions up to read that must be handled again, each with its case
	retryAt  time.Time           // when they may be
	progress progress
}

// catchUp calls handle for each page of records: first those that failed before, then
// those after r.read. end is where the log ended when the district was last looked at.
//
// handle reports a record that it could not process with r.fail. Such a record holds back
// the cursor, but not the records after it. If handle returns an error or loses the
// cursor to another node, catchUp stops, and its next call starts at the stored cursor.
func (r *reader) catchUp(ctx context.Context, end int64, handle func(page []store.Record) error) error {
	if !r.loaded {
		if err := r.load(ctx); err != nil {
			return err
		}
		r.read, r.failed = r.value, nil
	}
	page, readErr := r.takeFailed(ctx)
	flush := func() (err error) {
		if len(page) > 0 {
			err = handle(page)
		}
		page, r.loaded = nil, r.loaded && err == nil
		return err
	}
	for rec, err := range r.unread(ctx, end) {
		if err != nil {
			readErr = errors.Join(readErr, err)
			break
		}
		if page = append(page, rec); len(page) < readerPage {
			continue
		}
		if err := flush(); !r.loaded || ctx.Err() != nil {
			return errors.Join(readErr, err)
		}
	}
	err := flush()
	if r.loaded && len(r.failed) == 0 {
		r.progress.advanceTo(r.read)
	}
	return errors.Join(readErr, err)
}

// takeFailed reads the failed records again. Those that it cannot read stay failed.
func (r *reader) takeFailed(ctx context.Context) (records []store.Record, err error) {
	if time.Now().Before(r.retryAt) {
		return nil, nil
	}
	var errs concurrent.Errors
	failed := r.failed
	r.failed = nil
	for _, position := range slices.Sorted(maps.Keys(failed)) {
		for rec, err := range r.store.Log(ctx, r.district, position-1) {
			if err != nil {
				r.fail(position, failed[position])
				errs.Add(fmt.Errorf("position %d: %w", position, err))
			} else {
				records = append(records, rec)
			}
			break
		}
	}
	return records, errs.Join()
}

// unread yields the wanted records after r.read, and advances r.read. It takes this
// node's own commits from memory, and reads the log only to close a gap before end.
func (r *reader) unread(ctx context.Context, end int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		yieldOwn := func() bool {
			own, last := r.progress.ownAfter(r.read)
			for _, rec := range own {
				if r.read = rec.Position; !yield(rec, nil) {
					return false
				}
			}
			r.read = last
			return true
		}
		if !yieldOwn() || r.read >= end {
			return
		}
		for rec, err := range r.store.Log(ctx, r.district, r.read) {
			if err != nil {
				yield(rec, err)
				return
			}
			if r.read = rec.Position; r.wants(rec) && !yield(rec, nil) {
				return
			}
			if r.read >= end {
				break
			}
		}
		yieldOwn()
	}
}

// fail marks the position of an entry of a case to be handled again by the next catchUp.
func (r *reader) fail(position int64, id uuid.UUID) {
	if r.failed == nil {
		r.failed = map[int64]uuid.UUID{}
	}
	r.failed[position] = id
}

// firstFailures returns the first failed position of each case that has one.
func (r *reader) firstFailures() map[uuid.UUID]int64 {
	first := map[uuid.UUID]int64{}
	for position, id := range r.failed {
		if earlier, ok := first[id]; !ok || position < earlier {
			first[id] = position
		}
	}
	return first
}

// reached returns the position up to which everything is handled.
func (r *reader) reached() int64 {
	if len(r.failed) > 0 {
		return slices.Min(slices.Collect(maps.Keys(r.failed))) - 1
	}
	return r.read
}

// save moves the stored cursor to the position reached.
func (r *reader) save(ctx context.Context) error {
	err := r.moveTo(ctx, r.reached())
	r.progress.setSaved(r.value)
	return err
}

// progress is the part of a reader that commits and the planning loop use while the
// reader works. Because it knows this node's own commits, a reader need not read them
// back, and need not run at all for those that hold nothing for it.
type progress struct {
	mu      sync.Mutex
	started bool           // done is known; a node that does no background work keeps no spans
	done    int64          // nothing is left to handle up to this position
	saved   int64          // the stored cursor
	own     map[int64]span // this node's commits after done, by their first position
	ownEnd  int64          // the last position of the furthest of them
}

// span is the part of a log that one commit appended.
type span struct {
	last    int64
	records []store.Record // those that the reader must handle
}

// addOwn records a commit of this node whose first entry is at position first.
func (p *progress) addOwn(first int64, s span) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.started || first <= p.done {
		return
	}
	if p.own == nil || len(p.own) == maxOwnSpans {
		p.own = map[int64]span{}
	}
	p.own[first], p.ownEnd = s, max(p.ownEnd, s.last)
	p.skipEmptySpans()
}

// ownAfter returns the records of the unbroken run of own commits after a position, and
// the last position of that run.
func (p *progress) ownAfter(position int64) (records []store.Record, last int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last = max(position, p.done)
	for s, ok := p.own[last+1]; ok; s, ok = p.own[last+1] {
		records, last = append(records, s.records...), s.last
	}
	return records, last
}

// hasGap reports whether own commits reach end, but not in an unbroken run after a position.
func (p *progress) hasGap(position, end int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := max(position, p.done)
	for s, ok := p.own[last+1]; ok; s, ok = p.own[last+1] {
		last = s.last
	}
	return last < end && p.ownEnd >= end
}

// advanceTo records that nothing is left to handle up to a position.
func (p *progress) advanceTo(position int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.started, p.done = true, max(p.done, position)
	maps.DeleteFunc(p.own, func(first int64, _ span) bool { return first <= p.done })
	p.skipEmptySpans()
}

func (p *progress) skipEmptySpans() {
	for s, ok := p.own[p.done+1]; ok && len(s.records) == 0; s, ok = p.own[p.done+1] {
		delete(p.own, p.done+1)
		p.done = s.last
	}
}

func (p *progress) setSaved(position int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.saved = max(p.saved, position)
}

// rewind forgets what was handled after the stored cursor.
func (p *progress) rewind() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done, p.own = p.saved, nil
}

func (p *progress) isStarted() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.started
}

// isBehind reports whether anything is left to handle up to a position.
func (p *progress) isBehind(position int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.done < position
}

// needsSave reports whether the stored cursor lags far enough behind to be saved although
// there was nothing to handle.
func (p *progress) needsSave() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.done-p.saved >= maxUnsaved
}

// feedReaders hands a commit of this node to the readers of its district, and reports
// whether it holds a message. first is the log position of the first entry, and after is
// the case with the entries applied.
func (n *Node) feedReaders(change *store.Change, first int64, after *casefile.Case, entries []casefile.Entry) (hasMessage bool) {
	last := first + int64(len(entries)) - 1
	var messages []store.Record
	for i, rec := range change.Entries {
		if isMessage(&entries[i], after.Parent.Case != "") {
			rec.Case, rec.Position = change.Row.Case, first+int64(i)
			messages = append(messages, rec)
		}
	}
	w := n.workers.get(change.Row.District)
	w.delivery.progress.addOwn(first, span{last, messages})
	w.summary.progress.addOwn(first, span{last, []store.Record{{Case: change.Row.Case, Position: last}}})
	n.feedSubscribers(w, change, first, entries)
	return len(messages) > 0
}

// Log says where a district's log ends, and how far its readers have come.
type Log struct {
	District string
	// End is the position of the last entry. Delivered and Summarised are the stored cursors.
	End, Delivered, Summarised int64
	// Renewed is the position of the register that all summaries reflect, or 0 if some may be of an older program.
	Renewed int64
}

// Progress returns the logs of the named districts that exist, sorted, or of all if none is named.
// Its errors are those of [Gather].
func (n *Node) Progress(ctx context.Context, names ...string) (logs []Log, err error) {
	if len(names) == 0 {
		if names, err = n.Directory.Names(ctx); err != nil {
			return nil, err
		}
	}
	parts, err := Gather(ctx, n.Directory, names, func(ctx context.Context, names []string) (logs []Log, err error) {
		cursors, err := n.Store.Cursors(ctx, names...)
		if err != nil {
			return nil, err
		}
		districts, err := n.Store.Districts(ctx, names...)
		for _, d := range districts {
			logs = append(logs, Log{d.Name, d.Log, cursors[d.Name][deliveryReader], cursors[d.Name][summaryReader], renewedUpTo(cursors[d.Name])})
		}
		return logs, err
	})
	logs = slices.Concat(parts...)
	slices.SortFunc(logs, func(a, b Log) int { return strings.Compare(a.District, b.District) })
	return logs, err
}
