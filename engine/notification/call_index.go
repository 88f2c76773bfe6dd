package notification

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// callIndex caches whom to ring about the cases in one district's log, because every counter asks every few seconds. It
// is built from the open and the recently ended cases, and then follows the log.
type callIndex struct {
	mu       sync.Mutex
	isBuilt  bool
	position int64               // how far the log has been read
	stale    map[uuid.UUID]int64 // the cases to examine, each with the last entry that it is known to have
	// watched holds the cases whose need of a call can change without an entry of their own, for example through a
	// rejected message or a child case. The value is nil unless a call is needed now.
	watched   map[uuid.UUID]*Call
	watchedAt time.Time // when they were last examined
	mark      []byte    // the value of [applicant.callMark] at that time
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
		index = &callIndex{stale: map[uuid.UUID]int64{}, watched: map[uuid.UUID]*Call{}}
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

	for _, call := range index.watched {
		if call != nil {
			calls = append(calls, *call)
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

	mark, err := kv.Sent.Bytes(ctx, s, log, "")
	if err != nil {
		return err
	}
	if !bytes.Equal(mark, index.mark) || now.Sub(index.watchedAt).Abs() >= relativePause {
		for id := range index.watched {
			index.stale[id] = max(index.stale[id], 1)
		}
		index.mark, index.watchedAt = mark, now
	}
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
		owed, isWatched, err := nf.callAbout(ctx, call, key)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		delete(index.watched, key.Case)
		if isWatched || err != nil {
			index.watched[key.Case] = owed
		}

		// A query cannot see an entry that was written by an engine whose clock is ahead. Such a case stays stale.
		if seen, err := call.LoadCase(ctx, key); err != nil || seen.Seq >= index.stale[key.Case] {
			delete(index.stale, key.Case)
		}
	}
	return nil
}

// callAbout returns the call that a case needs, or nil. isWatched says whether it belongs in [callIndex.watched].
func (nf *notifier) callAbout(ctx context.Context, call *apicall.Call, key store.Key) (_ *Call, isWatched bool, _ error) {
	current, err := call.Read.Case(ctx, key)
	if err != nil {
		return nil, false, err
	}
	if err := call.Read.AddParts(ctx, current); err != nil {
		return nil, false, err
	}
	a, err := nf.applicantOf(ctx, current)
	if err != nil {
		return nil, false, err
	}

	needsCall, err := nf.needsCall(ctx, a)
	if !needsCall {
		hasChildren := !a.File.Ended() && len(a.File.Children) > 0
		mayBeRejected := a.isOwedNotification(a.Now) && a.isWorthACall()
		return nil, hasChildren || mayBeRejected || a.yieldsToUnsent || presenter.MayNeedApplicant(a.File), err
	}
	since := a.History.LastChange().At
	return &Call{ID: a.File.ID, Number: a.Number, News: a.news(), Since: since, machine: a.Machine}, true, nil
}
