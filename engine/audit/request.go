package audit

import (
	"context"
	"maps"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
)

// AuditJob is an audit of a district that runs in the background.
type AuditJob struct {
	// State says how far the audit has come.
	State AuditState `json:"state"`
	// RequestedAt is when the audit was requested. It covers at least the entries made before then.
	RequestedAt time.Time `json:"requested_at"`
	// Done is the progress, in entries. It returns to 0 if the audit is interrupted and starts again.
	Done int64 `json:"done"`
	// Total is the number of entries to audit. It is 0 while the audit is queued, and the result's count once it is done.
	Total int64 `json:"total"`
	// Audit is the result. It is null unless the state is "done".
	Audit *auditview.Audit `json:"audit"`
}

// AuditState says how far an [AuditJob] has come.
type AuditState string

// The states of an audit.
const (
	AuditQueued  AuditState = "queued"  // no server has started it yet
	AuditRunning AuditState = "running" // a server has started it
	AuditDone    AuditState = "done"    // it has a result, which may be a discrepancy
	AuditFailed  AuditState = "failed"  // it could not be completed; the server log says why
)

// Request asks for an audit of the client's district in the background, and returns at once. The audit is that of
// [Client.Audit], and [Client.Latest] reports on it. While the audit that Latest reports to this caller is queued or
// running, Request returns that one.
//
// It needs the right [auth.OpAudit]. It returns [errs.ErrInvalid] if the engine lacks the [Plugin].
func (c Client) Request(ctx context.Context) (AuditJob, error) {
	// The request queues a job and adds nothing to a log or register, so it need not wait for a trusted system clock.
	ctx, call, err := c.begin(ctx, core.ChangeIgnoringClock)
	if err != nil {
		return AuditJob{}, err
	}
	scope, err := call.scope(ctx)
	if err != nil {
		return AuditJob{}, err
	}
	// Without the plugin, this engine would leave the job in the queue.
	if !call.Hooks.RunsAudits() {
		return AuditJob{}, errs.New(errs.ErrInvalid, "this server runs no audits in the background")
	}

	queued, found, err := readJob(ctx, call.Districts, kv.AuditQueue, scope)
	if err != nil {
		return AuditJob{}, errmap.Wrap(err)
	}
	if found { // a second request joins the audit under way, instead of replacing it and resetting its progress
		return queued.AuditJob, nil
	}

	now, err := call.Now(ctx)
	if err != nil {
		return AuditJob{}, err
	}
	epochs, err := readEpochs(ctx, call.Districts, scope.District)
	if err != nil {
		return AuditJob{}, errmap.Wrap(err)
	}

	job := storedJob{Scope: scope, Epochs: epochs, AuditJob: AuditJob{State: AuditQueued, RequestedAt: now}}
	if err := kv.AuditQueue.Put(ctx, call.Store, kv.WholeStore, scope.name(), job); err != nil {
		return AuditJob{}, errmap.Wrap(err)
	}
	return job.AuditJob, nil
}

// Latest returns the progress or the result of the audit that was last requested for the client's district. The audits
// of auditors tell of confidential cases, so auditors share one latest audit, and all other callers share another.
// The stored result is a convenience, not evidence: no seal covers it.
//
// It needs the right [auth.OpAudit]. It returns [errs.ErrNotFound] if no audit has been requested since the
// district was last restored or merged.
func (c Client) Latest(ctx context.Context) (AuditJob, error) {
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return AuditJob{}, err
	}
	scope, err := call.scope(ctx)
	if err != nil {
		return AuditJob{}, err
	}

	// Read the tables in the order in which a job passes through them, so that one that ends meanwhile is not missed.
	for _, table := range []kv.Table{kv.AuditQueue, kv.AuditResult} {
		job, found, err := readJob(ctx, call.Districts, table, scope)
		if err != nil {
			return AuditJob{}, errmap.Wrap(err)
		}
		if found {
			return job.AuditJob, nil
		}
	}
	return AuditJob{}, errs.New(errs.ErrNotFound, "no audit of this district has been requested")
}

// scope says which district is audited, and for whom.
type scope struct {
	District    string
	ForAuditors bool
}

// name returns the name of the scope's items.
func (s scope) name() string {
	if s.ForAuditors {
		return s.District + "/auditors"
	}
	return s.District
}

// scope checks that the caller may audit the client's district, and returns the scope of that audit.
func (c *call) scope(ctx context.Context) (scope, error) {
	district, err := c.Rights.DistrictFor(ctx, auth.OpAudit)
	if err != nil {
		return scope{}, err
	}
	reach, err := c.Rights.Reach(ctx, auth.OpAuditExport, district)
	return scope{District: district, ForAuditors: reach != auth.ReachNothing}, err
}

// storedJob is an item of [kv.AuditQueue] or [kv.AuditResult].
type storedJob struct {
	AuditJob
	Scope scope
	// Epochs are those of the audited logs at the time of the request.
	Epochs map[string]string
}

// readJob returns the job that a table has for a scope. A job from before a restore or a merger concerns another
// history, and is not found.
func readJob(ctx context.Context, svc *districts.Service, table kv.Table, s scope) (storedJob, bool, error) {
	job, found, err := kv.Get[storedJob](ctx, svc.Store, table, kv.WholeStore, s.name())
	if err != nil {
		return storedJob{}, false, err
	}
	if !found {
		return storedJob{}, false, nil
	}

	epochs, err := readEpochs(ctx, svc, s.District)
	if err != nil {
		return storedJob{}, false, err
	}
	if !maps.Equal(epochs, job.Epochs) {
		return storedJob{}, false, nil
	}
	return job, true, nil
}

// readEpochs returns the id of the current epoch of each log in a district's lineage.
func readEpochs(ctx context.Context, svc *districts.Service, district string) (map[string]string, error) {
	logs, err := svc.Logs(ctx, district)
	if err != nil {
		return nil, err
	}

	epochs := map[string]string{}
	for _, log := range logs {
		state, err := svc.Node.ConfigLogs.Recent(ctx, log)
		if err != nil {
			return nil, err
		}
		epochs[log] = state.Epoch().ID
	}
	return epochs, nil
}
