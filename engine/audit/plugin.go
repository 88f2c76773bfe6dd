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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/service/plugin"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// progressInterval is the minimum time between two saves of a running audit's progress.
const progressInterval = 5 * time.Second

// Plugin runs the audits queued by [Client.Request] in the background, one at a time per engine. To enable it, add it
// to the Plugins of [engine.Config].
//
// If an engine dies during an audit, another engine restarts the audit once the dead engine's lease has expired.
type Plugin struct {
	// Release is the version of the program, which each result records. It is optional.
	Release string
}

// New returns a Plugin. Several engines may share one Plugin.
func New() *Plugin { return &Plugin{} }

// Attach implements [engine.Plugin] by registering the background job that runs audits. It writes nothing to the store,
// and never fails.
func (p *Plugin) Attach(_ context.Context, e *engine.Engine) error {
	w := &worker{Engine: apicall.Unwrap(e), release: p.Release}
	w.AddHooks(plugin.Hooks{RunsAudits: true})
	w.Node.Scheduler.AddJob(scheduler.Job{Name: "audits", Do: w.runNext, OncePerPoll: true})
	return nil
}

// worker runs queued audits in the background for one engine.
type worker struct {
	*apicall.Engine
	release string
	busy    sync.Mutex
}

// runNext runs the oldest queued audit, skipping districts that another engine is already auditing. The scheduler calls
// it periodically. The first result is true if an audit was run, which tells the scheduler to call again.
//
// If one audit returns an error, runNext tries the next audit, and returns all the errors joined. It does nothing if
// another call to runNext is in progress.
func (w *worker) runNext(ctx context.Context) (again bool, err error) {
	// Two calls can overlap, because a program can call Engine.RunOnce while Engine.Run is active.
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
		// Stop after one audit, so that the scheduler does not mistake a long queue for a hung job. If isDone is false,
		// another engine holds the lease, so try the next audit.
		if isDone {
			return true, failures
		}
	}
	return false, failures
}

// run performs one queued audit, stores its result and removes it from the queue. The caller must hold the district's
// audit lease, which keeps other engines from running the same audit.
//
// If the audit is interrupted by a shutdown, a lost lease or a database outage, it stays in the queue and run returns
// the error. If the audit cannot be completed for any other reason, it is stored as AuditFailed.
func (w *worker) run(ctx context.Context, audited scope) error {
	job, found, err := kv.Get[storedJob](ctx, w.Store, kv.AuditQueue, kv.WholeStore, audited.name())
	if err != nil {
		return err
	}
	if !found { // another engine has finished the audit in the meantime
		return nil
	}

	verdict, err := w.replay(ctx, &job)
	// Keep the job queued after an interruption or a database outage, which are temporary. Any other error would
	// probably recur, so mark the job as failed. Check for an interruption first, because it may be the cause of err.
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
		verdict.Release = w.release
		job.setResult(&verdict)
		job.Done = verdict.Entries
		job.Total = verdict.Entries
	}
	return w.save(ctx, &job, kv.AuditQueue.Deletion(audited.name()), kv.AuditResult.JSON(audited.name(), job))
}

// save writes the progress or the result of a background audit to the store, as the given items. It writes nothing if
// the job is no longer in the queue. After a database restore or a merger of districts, a new request can replace a job
// that is still running. The old job must then not overwrite the new one.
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

// replay audits the job's district from the beginning, and periodically saves the progress in job and in the queue. It
// converts a panic into an error, because otherwise the job would stay queued and crash each server in turn.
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
		// The audit reports steps, but the job counts journal entries, so scale the value. The divisor is never 0.
		job.Done = job.Total * done / of
		// Ignore the error, because the progress is only for display.
		_ = w.save(ctx, job, kv.AuditQueue.JSON(job.Scope.name(), job))
	}
	source, live, err := job.Scope.source(ctx, w.Source, ClientOptions{Progress: report})
	if err != nil {
		return auditview.Audit{}, err
	}

	// Reset Total, because an interrupted job still has the total from its previous run.
	job.State = AuditRunning
	job.Total = 0
	for _, d := range live {
		job.Total += d.Log
	}
	report(0, 1) // savedAt is still zero, so this saves the new state at once
	return replay.Audit(source, nil, replay.Config{})
}
