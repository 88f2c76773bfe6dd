package audit

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/store"
)

// progressInterval is how often a running audit stores its progress.
const progressInterval = 5 * time.Second

// Plugin makes an engine run the audits that [Client.Request] asks for, one at a time. Add it to the Plugins of
// [engine.Config]. If an engine dies during an audit, another starts that audit again once the lease has run out.
type Plugin struct{}

// New returns the plugin. Several engines may share it.
func New() *Plugin { return &Plugin{} }

// Attach implements [engine.Plugin]. It writes nothing, and never fails.
func (*Plugin) Attach(_ context.Context, e *engine.Engine) error {
	w := &worker{Engine: core.Unwrap(e)}
	w.AddHooks(plugin.Hooks{RunsAudits: true})
	w.Node.Scheduler.AddJob(scheduler.Job{Name: "audits", Do: w.runNext, OncePerPoll: true})
	return nil
}

// worker runs the audits of one engine.
type worker struct {
	*core.Engine
	busy sync.Mutex
}

// runNext runs the oldest queued audit of a district that no other engine is auditing. A district that fails holds up
// no other. A worker runs one audit at a time, so runNext does nothing while another call is under way.
func (w *worker) runNext(ctx context.Context) (again bool, err error) {
	// The scheduler may call a job twice at once, because RunOnce can be called while the engine runs.
	if !w.busy.TryLock() {
		return false, nil
	}
	defer w.busy.Unlock()

	queue, err := kv.All[storedJob](ctx, w.Store, kv.AuditQueue, kv.WholeStore)
	if err != nil {
		return false, err
	}
	slices.SortStableFunc(queue, func(a, b kv.Decoded[storedJob]) int {
		return a.Value.RequestedAt.Compare(b.Value.RequestedAt)
	})

	var failures error
	for _, item := range queue {
		scope := item.Value.Scope
		run := func(ctx context.Context) error { return w.run(ctx, scope) }
		isDone, err := w.Node.Leases.Exclusively(ctx, scope.District, "audit", run)
		if err != nil {
			failures = errors.Join(failures, err)
			continue
		}
		// isDone is false if another engine holds the lease, and the next audit in the queue is then tried. A call ends
		// after one audit, so that a long queue does not look to the scheduler like a call that hangs.
		if isDone {
			return true, failures
		}
	}
	return false, failures
}

// run takes an audit from the queue to its result. The caller holds the district's lease. An audit that is interrupted
// by a shutdown, a lost lease or an unavailable store stays in the queue. Any other error of the replay ends it as
// failed.
func (w *worker) run(ctx context.Context, audited scope) error {
	job, found, err := kv.Get[storedJob](ctx, w.Store, kv.AuditQueue, kv.WholeStore, audited.name())
	if err != nil {
		return err
	}
	if !found { // another engine has finished it meanwhile
		return nil
	}

	verdict, err := w.replay(ctx, &job)
	// An interruption is tested first, because the replay's error may only be its consequence. Like an outage it is
	// temporary, so the job stays queued. Another error would probably recur at every poll, so it ends the job. An
	// outage has two errors: the store's own from the replay, and the engine's from preparing the source.
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, store.ErrUnavailable), errors.Is(err, errs.ErrUnavailable):
		return err
	case err != nil:
		w.Config.Log.ErrorContext(ctx, "an audit could not be completed", "district", audited.District, "error", err)
		job.State = AuditFailed
	default:
		job.State = AuditDone
		job.Audit = &verdict
		job.Done = verdict.Entries
		job.Total = verdict.Entries
	}
	return w.save(ctx, &job, kv.AuditQueue.Deletion(audited.name()), kv.AuditResult.JSON(audited.name(), job))
}

// save writes items on behalf of a job, unless another request has replaced that job after a restore or a merger.
func (w *worker) save(ctx context.Context, job *storedJob, items ...store.Item) error {
	queued, found, err := kv.Get[storedJob](ctx, w.Store, kv.AuditQueue, kv.WholeStore, job.Scope.name())
	if err != nil {
		return err
	}
	if !found || !maps.Equal(queued.Epochs, job.Epochs) {
		return nil
	}
	return kv.Write(ctx, w.Store, kv.WholeStore, items...)
}

// replay audits a job's district from the beginning, and keeps the job's progress up to date. A panic becomes an error,
// because the job would otherwise bring down each server in turn.
func (w *worker) replay(ctx context.Context, job *storedJob) (_ auditview.Audit, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()

	var savedAt time.Time
	report := func(done, of int64) {
		if time.Since(savedAt) < progressInterval {
			return
		}
		savedAt = time.Now()
		// The audit counts steps, and a job counts entries. storeSource.Progress never reports a total of 0.
		job.Done = job.Total * done / of
		_ = w.save(ctx, job, kv.AuditQueue.JSON(job.Scope.name(), job)) // the audit can go on without showing progress
	}
	source, err := job.Scope.source(ctx, w.Source)
	if err != nil {
		return auditview.Audit{}, err
	}
	source.progress = report

	// A job that was interrupted still has the total of its earlier run, so the entries are counted afresh.
	job.State = AuditRunning
	job.Total = 0
	for _, d := range source.live {
		job.Total += d.Log
	}
	report(0, 1) // savedAt is still zero, so this saves the new state at once
	return replay.Audit(source, nil)
}
