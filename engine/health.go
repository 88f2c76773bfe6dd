package engine

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Health describes the store and the background work, for monitoring.
type Health struct {
	// Now is [Engine.Now]. IsVirtual reports that the store has a virtual clock, which moves
	// only through [Engine.Advance] and commands that carry an instant.
	Now       time.Time
	IsVirtual bool
	// Hold is [Engine.Hold].
	Hold *view.ClockHold
	// Missing are the districts that [Engine.Run] could not read when it last tried, sorted.
	// OldestTimer is the earliest timer that was due and not yet fired then, or zero.
	Missing     []string
	OldestTimer time.Time
	// Failures counts the failures of the background work of Run.
	Failures int64
	// FailedNotices counts this engine's attempts to send a notice that have failed.
	FailedNotices int64
	// Commits counts this engine's calls to commit a batch of changes, and CommitTime is what they
	// have taken in all.
	Commits    int64
	CommitTime time.Duration
	// Planned are the dates of the district files that are not recorded yet, of all districts. They
	// are read only on a virtual clock, where they tell when Advance is needed.
	Planned []calendar.Date
	// Backup describes the store if it is a backup that nobody has written to since.
	Backup store.Copy
	// Parked are the cases that this engine's subscriptions have failed to handle, on any engine.
	Parked []view.Parked
}

// Health returns the state of the store. It needs no district to answer, so it fails only if the
// store does as a whole.
func (e *Engine) Health(ctx context.Context) (h Health, err error) {
	status := e.node.Status()
	h = Health{IsVirtual: e.registry.IsVirtual, Missing: status.Missing, OldestTimer: status.OldestTimer, Failures: status.Failures}
	h.Commits, h.CommitTime = e.node.Commits()
	h.FailedNotices = e.failedNotices.Load()
	if h.Now, err = e.Now(ctx); err != nil {
		return h, err
	}
	if h.Hold, err = e.Hold(ctx); err != nil {
		return h, err
	}
	if h.Backup, err = node.CopyInfo(ctx, e.store); err != nil {
		return h, tenant.Wrap(err)
	}
	if h.Parked, err = e.ownParked(ctx); err != nil {
		return h, err
	}
	if e.registry.IsVirtual {
		h.Planned, err = e.registry.PlannedDates(ctx, "")
		return h, err
	}
	_, err = e.node.Directory.Names(ctx) // the clock may have been read a while ago
	return h, tenant.Wrap(err)
}

// Lag says how far a reader has come in a district's log. Readers do the work that follows
// a commit: they open and join child cases, and write summaries.
type Lag struct {
	District, Reader string
	// Position is the last entry that it has done. Behind is the number of entries after it.
	Position, Behind int64
}

// Progress says where the logs of districts end, and how far their readers have come.
type Progress struct {
	// Positions are the ends of the logs, by district.
	Positions map[string]int64
	Lags      []Lag
	// Missing are the districts that failed, or did not answer within a second, sorted.
	Missing []string
}

// Progress returns the progress of the named districts, or of all if none is named. It reads no
// case, and fails only if none of them answers.
func (e *Engine) Progress(ctx context.Context, districts ...string) (p Progress, err error) {
	logs, err := e.node.Progress(ctx, districts...)
	p.Positions = make(map[string]int64, len(logs))
	for _, l := range logs {
		p.Positions[l.District] = l.End
		p.Lags = append(p.Lags, Lag{l.District, "deliver", l.Delivered, l.End - l.Delivered}, Lag{l.District, "summary", l.Summarised, l.End - l.Summarised})
	}
	p.Missing, err = node.Missing(err)
	return p, tenant.Wrap(err)
}
