package cursor

import (
	"maps"
	"sync"

	"github.com/motcua/motcua/engine/store"
)

// Progress is the part of a reader that commits and the planning loop use while the
// reader works. Because it knows this node's own commits, a reader need not read them
// back, and need not run at all for those that hold nothing for it.
type Progress struct {
	mu      sync.Mutex
	started bool               // done is known; a node that does no background work keeps no ranges
	done    int64              // nothing is left to handle up to this position
	saved   int64              // the stored cursor
	own     map[int64]logRange // this node's commits after done, by their first position
	ownEnd  int64              // the last position of the furthest of them
}

// logRange is the part of a log that one commit appended.
type logRange struct {
	last    int64
	records []store.Record // those that the reader must handle
}

// AddOwn records a commit of this node whose first entry is at position first, and whose last is at last.
// records are those of its entries that the reader must handle.
func (p *Progress) AddOwn(first, last int64, records []store.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.started || first <= p.done {
		return
	}

	// Dropping the ranges loses nothing, because the reader then reads them from the log.
	if p.own == nil || len(p.own) == maxOwnRanges {
		p.own = map[int64]logRange{}
	}
	p.own[first] = logRange{last: last, records: records}
	p.ownEnd = max(p.ownEnd, last)
	p.skipEmptyRanges()
}

// ownAfter returns the records of the unbroken run of own commits after a position, and
// the last position of that run.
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

// HasGap reports whether own commits reach end, but not in an unbroken run after a position.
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

// AdvanceTo records that nothing is left to handle up to a position.
func (p *Progress) AdvanceTo(position int64) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.started = true
	if position <= p.done { // as in most rounds of the loop, which need not walk the own commits
		return
	}

	p.done = position
	maps.DeleteFunc(p.own, func(first int64, _ logRange) bool { return first <= p.done })
	p.skipEmptyRanges()
}

// skipEmptyRanges advances p.done over the own commits that follow it and hold nothing for the reader. The caller
// holds p.mu.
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

// SetSaved records a value of the stored cursor.
func (p *Progress) SetSaved(position int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.saved = max(p.saved, position)
}

// Rewind drops what was handled after the stored cursor.
func (p *Progress) Rewind() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.done = p.saved
	p.own = nil
}

// IsStarted reports whether it is known how far the reader has come.
func (p *Progress) IsStarted() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.started
}

// IsBehind reports whether anything is left to handle up to a position.
func (p *Progress) IsBehind(position int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.done < position
}

// NeedsSave reports whether the stored cursor lags far enough behind to be saved although
// there was nothing to handle.
func (p *Progress) NeedsSave() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.done-p.saved >= maxUnsaved
}
