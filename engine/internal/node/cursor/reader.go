package cursor

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/store"
)

const (
	// PageSize is how many records a reader handles at a time.
	PageSize = 256
	// maxOwnRanges is how many of its own commits a node remembers for a reader. Beyond that
	// it drops them, and the reader reads the log.
	maxOwnRanges = 4096
	// maxUnsaved is how many entries a reader may pass without work before it saves its
	// cursor. After a restart they are read again.
	maxUnsaved = 10_000
)

// Reader does the work that follows a commit. It passes through a district's log in order
// and saves its cursor with the effect or after it, so every entry is handled at least
// once. Handling an entry again must change nothing.
//
// Delivery and summaries are readers that differ in wants and in the function that they
// give to CatchUp. Correction follows the register instead of the log, so it uses only
// Cursor and Progress. A subscriber has no barrier after each page, so it does without CatchUp.
//
// Progress is safe for concurrent use. Everything else is for one goroutine at a time.
type Reader struct {
	Cursor
	Progress Progress

	// wants selects the records of the log to handle.
	wants   func(store.Record) bool
	read    int64               // the last position that was passed
	failed  map[int64]uuid.UUID // positions up to read that must be handled again, each with its case
	hasGap  bool                // see TakeGap
	retryAt time.Time           // when they may be
}

// NewReader returns a reader that handles the records of a district's log that wants selects.
func NewReader(s store.Store, district, name string, wants func(store.Record) bool) *Reader {
	return &Reader{Cursor: Cursor{store: s, district: district, name: name}, wants: wants}
}

// Position returns the last position that the reader has passed.
func (r *Reader) Position() int64 { return r.read }

// ResumeAfter makes [Reader.Unread] go on after a position.
func (r *Reader) ResumeAfter(position int64) { r.read = position }

// TakeGap reports whether the log has lacked a position that the reader passed since the last call.
func (r *Reader) TakeGap() bool {
	hasGap := r.hasGap
	r.hasGap = false
	return hasGap
}

// DelayRetries keeps the failed records from being handled again for a while.
func (r *Reader) DelayRetries(delay time.Duration) { r.retryAt = time.Now().Add(delay) }

// CatchUp calls handle for each page of records: first those that failed before, unless their retry is delayed, then
// those that [Reader.Unread] yields. end is where the log ended when the district was last looked at.
//
// handle reports a record that it could not process with r.Fail. Such a record holds back
// the cursor, but not the records after it. If handle returns an error or loses the
// cursor to another node, CatchUp stops, and its next call starts at the stored cursor.
func (r *Reader) CatchUp(ctx context.Context, end int64, handle func(page []store.Record) error) error {
	if !r.loaded { // as at the first call, or after a page or a move of the cursor has failed
		if err := r.Load(ctx); err != nil {
			return err
		}
		// Start over at the stored cursor. This reader never saves it beyond a failed record, so the failures are met
		// again, unless another node has handled them.
		r.read = r.value
		r.failed = nil
	}

	// A failure to read does not keep the records that were read from being handled.
	page, readErr := r.takeFailed(ctx)
	for rec, err := range r.Unread(ctx, end) {
		if err != nil {
			readErr = errors.Join(readErr, err)
			break
		}
		page = append(page, rec)
		if len(page) < PageSize {
			continue
		}

		handleErr := r.handlePage(page, handle)
		// A failed page and a lost cursor both unload the cursor. If only ctx has ended, r.read stands just after this
		// page, and a later call goes on from there.
		if !r.loaded || ctx.Err() != nil {
			return errors.Join(readErr, handleErr)
		}
		page = nil
	}

	handleErr := r.handlePage(page, handle)
	// Progress tells the scheduler that nothing is left up to a position. That is not so after a failed page, or while
	// a record awaits its retry.
	if r.loaded && len(r.failed) == 0 {
		r.Progress.AdvanceTo(r.read)
	}
	return errors.Join(readErr, handleErr)
}

// handlePage calls handle unless the page is empty. After an error it unloads the cursor, because r.read has passed
// records that were not handled.
func (r *Reader) handlePage(page []store.Record, handle func(page []store.Record) error) error {
	if len(page) == 0 {
		return nil
	}
	if err := handle(page); err != nil {
		r.Unload()
		return err
	}
	return nil
}

// takeFailed reads the failed records again, unless their retry is delayed. Those that it cannot read stay failed.
func (r *Reader) takeFailed(ctx context.Context) ([]store.Record, error) {
	if time.Now().Before(r.retryAt) {
		return nil, nil
	}

	failed := r.failed
	r.failed = nil

	var records []store.Record
	var errs concurrent.Errors
	for _, position := range slices.Sorted(maps.Keys(failed)) {
		// If a restore has cut the log off before the position, nothing is yielded, and the failure is forgotten.
		for rec, err := range r.store.Log(ctx, r.district, position-1) {
			if err != nil {
				r.Fail(position, failed[position])
				errs.Add(fmt.Errorf("position %d: %w", position, err))
			} else {
				records = append(records, rec)
			}
			break // only the record at position is wanted
		}
	}
	return records, errs.Join()
}

// Unread yields the wanted records after r.read, and advances r.read. It takes this node's own commits from memory for
// as long as they follow one another, even beyond end. If they stop short of end, it reads the log up to there.
func (r *Reader) Unread(ctx context.Context, end int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		if !r.yieldOwn(yield) {
			return
		}
		if r.read >= end {
			return
		}

		for rec, err := range r.store.Log(ctx, r.district, r.read) {
			if err != nil {
				yield(rec, err)
				return
			}
			// A skipped position is a lost entry. The summary reader then looks for the case that it has damaged.
			r.hasGap = r.hasGap || rec.Position != r.read+1
			r.read = rec.Position
			if r.wants(rec) && !yield(rec, nil) {
				return
			}
			if r.read >= end {
				break
			}
		}

		// More of this node's own commits may follow what was read from the log.
		r.yieldOwn(yield)
	}
}

// yieldOwn yields the wanted records of the unbroken run of this node's commits after r.read, and advances r.read. It
// reports false if yield did.
func (r *Reader) yieldOwn(yield func(store.Record, error) bool) bool {
	records, last := r.Progress.ownAfter(r.read)
	for _, rec := range records {
		r.read = rec.Position
		if !yield(rec, nil) {
			return false
		}
	}
	r.read = last
	return true
}

// Fail marks the position of an entry of a case to be handled again by a later CatchUp.
func (r *Reader) Fail(position int64, id uuid.UUID) {
	if r.failed == nil {
		r.failed = map[int64]uuid.UUID{}
	}
	r.failed[position] = id
}

// FirstFailures returns the first failed position of each case that has one.
func (r *Reader) FirstFailures() map[uuid.UUID]int64 {
	first := map[uuid.UUID]int64{}
	for position, id := range r.failed {
		if earlier, ok := first[id]; !ok || position < earlier {
			first[id] = position
		}
	}
	return first
}

// Reached returns the position up to which everything is handled.
func (r *Reader) Reached() int64 {
	if len(r.failed) > 0 {
		return slices.Min(slices.Collect(maps.Keys(r.failed))) - 1
	}
	return r.read
}

// Save moves the stored cursor to the position reached.
func (r *Reader) Save(ctx context.Context) error {
	err := r.MoveTo(ctx, r.Reached())
	r.Progress.SetSaved(r.value)
	return err
}
