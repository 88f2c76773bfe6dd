package cursor

import (
	"maps"
	"sync"

	"github.com/motcua/motcua/engine/store"
)

// Progress tracks in memory how far a [Reader] has got in a district's log. It is safe for concurrent use, so the
// scheduler can check for pending work while the reader is running.
//
// Progress also remembers this node's own commits. The reader then need not read those commits back from the store, and
// need not run at all if they contain nothing for it.
type Progress struct {
	mu      sync.Mutex
	started bool               // done is valid; until then, commits are not remembered
	done    int64              // everything up to this position has been processed
	saved   int64              // the value of the stored cursor
	own     map[int64]logRange // this node's commits after done, by their first position
	ownEnd  int64              // the highest position of any remembered commit
}

// logRange describes the consecutive entries that one commit appended to a district's log.
type logRange struct {
	last    int64
	records []store.Record // the entries that the reader must process
}

// AddOwn remembers a commit made by this node, so that the log's reader need not fetch it from the store. The commit
// occupies the log positions [first, last]. Pass only the records that the reader must process, which may be none.
//
// AddOwn does nothing until a reader has started and called [Progress.AdvanceTo].
func (p *Progress) AddOwn(first, last int64, records []store.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.started || first <= p.done {
		return
	}

	// Dropping the remembered commits is safe, because the reader then fetches them from the store.
	if p.own == nil || len(p.own) == maxOwnRanges {
		p.own = map[int64]logRange{}
	}
	p.own[first] = logRange{last: last, records: records}
	p.ownEnd = max(p.ownEnd, last)
	p.skipEmptyRanges()
}

// ownAfter returns the unprocessed log records that follow the given position, without reading the store. It takes them
// from this node's own commits, which are kept in memory, and stops at the first commit that is missing.
//
// The second result is the position reached. The caller continues reading the store from there.
func (p *Progress) ownAfter(position int64) (records []store.Record, last int64) {
	p.mu.Lock()
	defer p.mu.Unlock()

	last = max(position, p.done)
	for {
		next, ok := p.own[last+1]
		if !ok {
			return records, last
		}
		records = append(records, next.records...)
		last = next.last
	}
}

// HasGap looks for a hole in the commits that this node has made and kept in memory. It reports whether an unprocessed
// commit in the log range (position, end] is missing, although the kept commits reach the end of that range. For
// example, it is true for (10, 13] if 11 and 13 are in memory but 12 is not.
//
// Concurrent commits can be added out of order, so the caller may wait briefly for the missing one instead of reading
// the store.
func (p *Progress) HasGap(position, end int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	last := max(position, p.done)
	for {
		next, ok := p.own[last+1]
		if !ok {
			return last < end && p.ownEnd >= end
		}
		last = next.last
	}
}

// AdvanceTo records that the log has been processed up to and including the given position. It also drops the processed
// entries from p's in-memory cache of recent commits. It never moves the progress backwards.
func (p *Progress) AdvanceTo(position int64) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.started = true
	if position <= p.done { // the usual case, which need not scan p.own
		return
	}

	p.done = position
	maps.DeleteFunc(p.own, func(first int64, _ logRange) bool { return first <= p.done })
	p.skipEmptyRanges()
}

// skipEmptyRanges advances p.done, the last processed log position, past commits that need no processing. It looks at
// this node's own commits in log order, and stops at the first one that has records to process or is not in memory. The
// [Reader] then need not run for the skipped commits. The caller must hold p.mu.
func (p *Progress) skipEmptyRanges() {
	for {
		next, ok := p.own[p.done+1]
		if !ok || len(next.records) > 0 {
			return
		}
		delete(p.own, p.done+1)
		p.done = next.last
	}
}

// SetSaved records that the cursor in the store has reached the given position. It ignores a position lower than one
// recorded earlier.
func (p *Progress) SetSaved(position int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.saved = max(p.saved, position)
}

// Rewind resets the progress to the position that was last saved in the store, and forgets the commits that were kept
// in memory. Everything after that position counts as unprocessed again. Call Rewind if the progress could not be
// saved, or if the database has been rolled back.
func (p *Progress) Rewind() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done = p.saved
	p.own = nil
}

// IsStarted reports whether the reader's position is known, that is, whether [Progress.AdvanceTo] has been called.
func (p *Progress) IsStarted() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.started
}

// IsBehind reports whether the log still has to be processed up to the given position.
func (p *Progress) IsBehind(position int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.done < position
}

// NeedsSave reports whether the position saved in the store is at least maxUnsaved entries behind the progress in
// memory. The log's [Reader] should then run and save its position, even if it has nothing to process. Otherwise it
// would have to reread all those entries after a restart.
func (p *Progress) NeedsSave() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.done-p.saved >= maxUnsaved
}
