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

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/store"
)

const (
	// PageSize is the number of log records at which a [Reader] passes a batch to its handler.
	PageSize = 256
	// maxOwnRanges is the most commits of this node that are kept in memory for a reader. At that limit they are all
	// dropped, and the reader fetches them from the store.
	maxOwnRanges = 4096
	// maxUnsaved is how many irrelevant entries a reader may skip before it saves its cursor. Entries after the saved
	// cursor are read again after a restart.
	maxUnsaved = 10_000
)

// Reader feeds the entries in a district's log, in order, to background work such as delivering messages between cases.
// Its position is stored in a [Cursor]. The cursor must be saved together with the work's effects or after them. Every
// entry is then processed at least once, so the work must be idempotent.
//
// Most callers use [Reader.CatchUp], which processes the log in batches. A caller that does not wait for each batch to
// finish uses [Reader.Unread] instead.
//
// The Progress field is safe for concurrent use. The rest of a Reader is not.
type Reader struct {
	Cursor
	Progress Progress

	// wants selects the log records to process.
	wants   func(store.Record) bool
	read    int64               // the last position that was read
	failed  map[int64]uuid.UUID // the case id for each log position that must be retried
	hasGap  bool                // see TakeGap
	retryAt time.Time           // failed records are not retried before this time
}

// NewReader returns a reader of a district's log that saves its position in the named cursor. The wants function
// selects the records to process.
func NewReader(s store.Store, district, name string, wants func(store.Record) bool) *Reader {
	return &Reader{Cursor: Cursor{store: s, district: district, name: name}, wants: wants}
}

// Position returns the last log position that the reader has read. Earlier records may still be waiting for a retry;
// see [Reader.Reached].
func (r *Reader) Position() int64 { return r.read }

// ResumeAfter makes the next call to [Reader.Unread] start just after the given log position.
func (r *Reader) ResumeAfter(position int64) { r.read = position }

// TakeGap reports whether the reader has come across a missing position in the log since the last call to TakeGap.
// Positions are consecutive, so a gap means that an entry has been lost.
func (r *Reader) TakeGap() bool {
	hasGap := r.hasGap
	r.hasGap = false
	return hasGap
}

// DelayRetries keeps [Reader.CatchUp] from retrying failed records until the delay has passed.
func (r *Reader) DelayRetries(delay time.Duration) { r.retryAt = time.Now().Add(delay) }

// CatchUp passes the log's unprocessed records to a callback, in batches. It starts with earlier failures that are due
// for a retry, and then reads new records at least up to the given position. The caller is responsible for saving the
// cursor; see [Reader.Save].
//
// To have a single record retried later, the callback calls [Reader.Fail]. Later records are still processed, but the
// cursor stays before the failed record.
//
// CatchUp stops if the callback returns an error, or if another node has moved the cursor. The next call then starts
// again from the stored cursor.
func (r *Reader) CatchUp(ctx context.Context, end int64, handle func(page []store.Record) error) error {
	if !r.loaded { // on the first call, or after a batch or a cursor update has failed
		if err := r.Load(ctx); err != nil {
			return err
		}
		// Start again from the stored cursor. This reader never saves the cursor beyond a failed record, so the list of
		// failures is no longer needed.
		r.read = r.value
		r.failed = nil
	}

	// Even if a read fails, process the records that were read.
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
		// Stop if ctx is done, or if r.loaded was cleared because the batch failed or another node moved the cursor.
		if !r.loaded || ctx.Err() != nil {
			return errors.Join(readErr, handleErr)
		}
		page = nil
	}

	handleErr := r.handlePage(page, handle)
	// Tell the scheduler that the log has been processed this far, unless a batch failed or a record is waiting for a
	// retry.
	if r.loaded && len(r.failed) == 0 {
		r.Progress.AdvanceTo(r.read)
	}
	return errors.Join(readErr, handleErr)
}

// handlePage passes one batch of log records to the callback, unless the batch is empty. If the callback fails, the
// next [Reader.CatchUp] starts again from the stored cursor, so that these records are not skipped.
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

// takeFailed reads the records that were marked with [Reader.Fail], so that they can be retried, and clears their
// marks. A record that cannot be read stays marked. It returns nothing while retries are delayed by
// [Reader.DelayRetries].
func (r *Reader) takeFailed(ctx context.Context) ([]store.Record, error) {
	if time.Now().Before(r.retryAt) {
		return nil, nil
	}

	failed := r.failed
	r.failed = nil

	var records []store.Record
	var errs concurrent.Errors
	for _, position := range slices.Sorted(maps.Keys(failed)) {
		// If a restore has truncated the log before this position, the loop yields nothing, and the failure is
		// forgotten.
		for rec, err := range r.store.Log(ctx, r.district, position-1) {
			if err != nil {
				r.Fail(position, failed[position])
				errs.Add(fmt.Errorf("position %d: %w", position, err))
			} else {
				records = append(records, rec)
			}
			break // only the record at position is needed
		}
	}
	return records, errs.Join()
}

// Unread iterates over the log records that the reader has not read yet, and advances the reader's position as it goes.
// It yields only the records that pass the filter given to [NewReader].
//
// It stops reading from the store at the given log position. This node's own commits are taken from memory where
// possible, and may go beyond that position.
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
			// A skipped position means a lost entry. The scheduler then looks for the damaged case; see TakeGap.
			r.hasGap = r.hasGap || rec.Position != r.read+1
			r.read = rec.Position
			if r.wants(rec) && !yield(rec, nil) {
				return
			}
			if r.read >= end {
				break
			}
		}

		// More of this node's own commits may follow the records from the store.
		r.yieldOwn(yield)
	}
}

// yieldOwn yields the next unread log records without querying the store. That is possible for this node's own commits,
// which are kept in memory. It advances r.read as it goes, and stops at the first commit that is not in memory. It
// returns false if yield asked to stop.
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

// Fail marks the record at the given log position to be retried by a later call to [Reader.CatchUp]. The id argument
// identifies the record's case.
func (r *Reader) Fail(position int64, id uuid.UUID) {
	if r.failed == nil {
		r.failed = map[int64]uuid.UUID{}
	}
	r.failed[position] = id
}

// FirstFailures returns, for each case with records that are waiting for a retry, the log position of the earliest such
// record. The map is keyed by case id.
func (r *Reader) FirstFailures() map[uuid.UUID]int64 {
	first := map[uuid.UUID]int64{}
	for position, id := range r.failed {
		if earlier, ok := first[id]; !ok || position < earlier {
			first[id] = position
		}
	}
	return first
}

// Reached returns the log position up to which every record has been processed. If some records are waiting for a
// retry, that is the position just before the first of them.
func (r *Reader) Reached() int64 {
	if len(r.failed) > 0 {
		return slices.Min(slices.Collect(maps.Keys(r.failed))) - 1
	}
	return r.read
}

// Save advances the stored cursor to [Reader.Reached], the position up to which every record has been processed.
func (r *Reader) Save(ctx context.Context) error {
	err := r.MoveTo(ctx, r.Reached())
	r.Progress.SetSaved(r.value)
	return err
}
