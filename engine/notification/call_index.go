package notification

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// callIndex caches whom to ring about the cases in one district's log, because every counter asks every few seconds. It
// is built from the open and the recently ended cases, and then follows the log. It is never out of date: a case is
// examined again as soon as it has a new entry, or its [callStatus] may have changed without one.
type callIndex struct {
	mu       sync.Mutex
	isBuilt  bool
	position int64                    // how far the log has been read
	mark     []byte                   // the last mark that was seen; see [applicant.recordOf]
	stale    map[uuid.UUID]int64      // the cases to examine, each with the last entry that it is known to have
	watched  map[uuid.UUID]callStatus // the cases whose status is not zero
}

// callStatus is the result of examining a case for a [callIndex].
type callStatus struct {
	call *Call // nil unless a call is needed
	// isOwed means that the applicant is owed news that is worth a call, so that a new mark can change the status.
	isOwed bool
	// expires is when the status may change without an entry or a mark, or zero if it never does.
	expires time.Time
}

type callIndexKey struct {
	log  string
	lang i18n.Lang
}

// callsIn returns the calls that are needed about the cases in a district's log, in no particular order.
func (nf *notifier) callsIn(ctx context.Context, log string, lang i18n.Lang, now time.Time) (calls []Call, err error) {
	indexes := cache.Shared[callIndexKey, *callIndex](&nf.Node.Caches)
	index, isKnown := indexes.Get(callIndexKey{log, lang})
	if !isKnown {
		index = &callIndex{stale: map[uuid.UUID]int64{}, watched: map[uuid.UUID]callStatus{}}
		indexes.Put(callIndexKey{log, lang}, index)
	}

	index.mu.Lock()
	defer index.mu.Unlock()
	if err := index.findStale(ctx, nf.Store, log, now); err != nil {
		return nil, err
	}
	for page := range slices.Chunk(slices.Collect(maps.Keys(index.stale)), requeuePage) {
		if err := nf.examine(ctx, index, store.Keys(log, page), lang); err != nil {
			return nil, err
		}
	}

	for _, status := range index.watched {
		if status.call != nil {
			calls = append(calls, *status.call)
		}
	}
	return calls, nil
}

// findStale adds to index.stale the cases about which the index may be wrong.
func (index *callIndex) findStale(ctx context.Context, s store.Store, log string, now time.Time) error {
	if !index.isBuilt {
		if err := index.build(ctx, s, log, now); err != nil {
			return err
		}
	}
	for entry, err := range s.Log(ctx, log, index.position) {
		if err != nil {
			return err
		}
		index.stale[entry.Case] = entry.Seq
		index.position = entry.Position
	}

	mark, err := kv.Sent.Bytes(ctx, s, log, markName)
	if err != nil {
		return err
	}
	hasNewMark := !bytes.Equal(mark, index.mark)
	for id, status := range index.watched {
		hasExpired := !status.expires.IsZero() && !status.expires.After(now)
		if hasExpired || (hasNewMark && status.isOwed) {
			index.stale[id] = max(index.stale[id], 1)
		}
	}
	index.mark = mark
	return nil
}

// build marks as stale each case with contact details that is open, or has changed recently enough for its end to be
// news. It finds them by their summaries, and leaves index.position where those end.
func (index *callIndex) build(ctx context.Context, s store.Store, log string, now time.Time) error {
	heads, err := s.Districts(ctx, log)
	if err != nil || len(heads) == 0 {
		return err
	}

	lately := store.TimeRange{From: now.Add(-maxNotificationAge)}
	for _, filter := range []store.SummaryQuery{{District: log, Status: store.Open}, {District: log, Changed: lately}} {
		for summary, err := range store.AllSummaries(ctx, s, filter) {
			if err != nil {
				return err
			}
			if record.MayHaveContact(&summary) {
				index.stale[summary.Case] = summary.Seq
			}
		}
	}
	index.position, index.isBuilt = heads[0].Summarised, true
	return nil
}

// examine brings the index up to date on a page of stale cases. A case that cannot be read is tried again later, so
// that it does not hide the others.
func (nf *notifier) examine(ctx context.Context, index *callIndex, page []store.Key, lang i18n.Lang) error {
	stored, err := nf.Node.Cases.ReadCases(ctx, page)
	if err != nil {
		return err
	}
	var reachable []store.Key
	for i, key := range page {
		if stored[i].Err != nil || mayBeNotified(txn.StoredCase{Case: stored[i].Case, Machine: stored[i].Machine}) {
			reachable = append(reachable, key)
			continue
		}
		delete(index.watched, key.Case)
		delete(index.stale, key.Case)
	}

	ctx, call, err := apicall.Begin(ctx, nf.Operator().In(lang), apicall.Query)
	if err != nil {
		return err
	}
	if err := call.LoadWithRelatives(ctx, reachable); err != nil {
		return err
	}
	for _, key := range reachable {
		status, err := nf.callAbout(ctx, call, key)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			status = callStatus{expires: call.At}
		}
		delete(index.watched, key.Case)
		if status != (callStatus{}) {
			index.watched[key.Case] = status
		}

		// A query cannot see an entry that was written by an engine whose clock is ahead. Such a case stays stale.
		if seen, err := call.LoadCase(ctx, key); err != nil || seen.Seq >= index.stale[key.Case] {
			delete(index.stale, key.Case)
		}
	}
	return nil
}

// callAbout finds out whether a case needs a call, and for how long that answer holds.
func (nf *notifier) callAbout(ctx context.Context, call *apicall.Call, key store.Key) (status callStatus, err error) {
	current, err := call.Read.Case(ctx, key)
	if err != nil {
		return status, err
	}
	if err := call.Read.AddParts(ctx, current); err != nil {
		return status, err
	}
	a, err := nf.applicantOf(ctx, current)
	if err != nil {
		return status, err
	}
	needsCall, err := nf.needsCall(ctx, a)
	if err != nil {
		return status, err
	}

	status = callStatus{isOwed: a.isOwedNotification(a.Now) && a.isWorthACall(), expires: a.newsExpires()}
	if needsCall {
		since := a.History.LastChange().At
		status.call = &Call{ID: a.File.ID, Number: a.Number, News: a.news(), Since: since, machine: a.Machine}
	}
	return status, nil
}

// newsExpires returns when the news for the applicant may change although the case gets no entry, or zero if it never
// does. News that depends on another case expires at once, because that case may be in another district's log.
func (a *applicant) newsExpires() time.Time {
	if !a.File.Ended() {
		if slices.ContainsFunc(a.File.Children, mayBePart) {
			return a.Now
		}
		return calendar.Earliest(a.History.Wake(), a.owed.cancels)
	}

	tooOld := a.History.Ending().At.Add(maxNotificationAge)
	switch {
	case tooOld.Before(a.Now):
		return time.Time{}
	case a.File.IsTransferred() && a.notified.Status.Ending != transferred: // see [notifier.followTransfer]
		return a.Now
	}
	return tooOld
}

// mayBePart reports whether child is open and has its own procedure, so that it may come to need the applicant.
func mayBePart(child casefile.Child) bool {
	_, request := procedure.SplitRequest(child.Procedure)
	return child.Open() && request == ""
}
