package audit

import (
	"context"
	"maps"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/view/auditview"
)

// AuditJob describes the progress and the result of a district audit that runs in the background.
type AuditJob struct {
	// State is the stage that the audit has reached.
	State AuditState `json:"state"`
	// RequestedAt is when the audit was requested. The audit covers at least the entries written before that time.
	RequestedAt time.Time `json:"requested_at"`
	// Done is the progress so far, measured in journal entries. It returns to 0 if the audit is interrupted and
	// restarts.
	Done int64 `json:"done"`
	// Total is the number of entries to audit. It is 0 while the audit is queued. Once the audit is done, it equals the
	// number of entries in the result.
	Total int64 `json:"total"`
	// Audit is the result. It is null unless State is "done".
	Audit *auditview.Audit `json:"audit"`
}

// AuditState is the stage that a background audit has reached.
type AuditState string

// The states of a background audit.
const (
	AuditQueued  AuditState = "queued"  // no server has started the audit yet
	AuditRunning AuditState = "running" // a server has started the audit
	AuditDone    AuditState = "done"    // the audit has a result, which may report a discrepancy
	AuditFailed  AuditState = "failed"  // the audit could not be completed; the server log says why
)

// Request queues an audit of the client's district, and returns immediately. The audit runs in the background and makes
// the same checks as [Client.Audit]. Call [Client.Latest] for its progress and result. If Latest would report a queued
// or running audit, Request returns that audit instead of queuing another.
//
// It needs the right [auth.OpAudit]. It returns [errs.ErrInvalid] if the engine was configured without the [Plugin].
func (c Client) Request(ctx context.Context) (AuditJob, error) {
	// Queuing a job adds no dated entry or configuration record, so allow it even while the system clock is not
	// trusted.
	ctx, call, err := c.begin(ctx, apicall.ChangeIgnoringClock)
	if err != nil {
		return AuditJob{}, err
	}
	scope, err := call.scope(ctx)
	if err != nil {
		return AuditJob{}, err
	}
	// Without the plugin, this engine would never run the job.
	if !call.Hooks.RunsAudits() {
		return AuditJob{}, errs.New(errs.ErrInvalid, "this server is not set up to run audits in the background")
	}

	queued, found, err := readJob(ctx, call.Districts, kv.AuditQueue, scope)
	if err != nil {
		return AuditJob{}, errmap.Wrap(err)
	}
	if found { // keep the existing job, so that a second request does not reset its progress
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

// Latest returns the progress or the result of the most recent audit that [Client.Request] queued for the client's
// district. The stored result is a convenience, not evidence, because nothing protects it from tampering.
//
// Audits that auditors request include information about confidential cases, so they are kept separately. An auditor
// sees the latest of those audits. Any other caller sees the latest audit that a non-auditor requested.
//
// It needs the right [auth.OpAudit]. It returns [errs.ErrNotFound] if no audit has been requested since the district
// was last restored or merged.
func (c Client) Latest(ctx context.Context) (AuditJob, error) {
	ctx, call, err := c.begin(ctx, apicall.Present)
	if err != nil {
		return AuditJob{}, err
	}
	scope, err := call.scope(ctx)
	if err != nil {
		return AuditJob{}, err
	}

	// Read the queue before the results, so that a job that finishes between the two reads is not missed.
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

// scope says which district an audit covers, and whether the audit is for auditors. Only an audit for auditors reports
// on confidential cases.
type scope struct {
	District    string
	ForAuditors bool
}

// name returns the key under which the background audit for s is stored, such as "borough" or "borough/auditors".
func (s scope) name() string {
	if s.ForAuditors {
		return s.District + "/auditors"
	}
	return s.District
}

// scope checks that the caller may audit the client's district. It returns that district, and whether the caller is an
// auditor and so may see information about confidential cases.
func (c *call) scope(ctx context.Context) (scope, error) {
	district, err := c.Rights.DistrictFor(ctx, auth.OpAudit)
	if err != nil {
		return scope{}, err
	}
	reach, err := c.Rights.Reach(ctx, auth.OpAuditExport, district)
	return scope{District: district, ForAuditors: reach != auth.ReachNothing}, err
}

// storedJob is the stored form of a background audit. It is kept in [kv.AuditQueue] until the audit ends, and then in
// [kv.AuditResult].
type storedJob struct {
	AuditJob
	Scope scope
	// Epochs identifies the generation of each audited district's data at the time of the request; see readEpochs. If
	// the current values differ, the district has been restored or merged, and the job is obsolete.
	Epochs map[string]string
	// Daily holds each district's [auditview.AuditFigures.Daily], which the JSON of the result omits.
	Daily map[string]auditview.DailyCounts
}

func (j *storedJob) setResult(result *auditview.Audit) {
	j.Audit = result
	j.Daily = map[string]auditview.DailyCounts{}
	for _, figures := range result.Figures {
		j.Daily[figures.District] = figures.Daily
	}
}

// restoreResult puts j.Daily back into the result after j has been decoded.
func (j *storedJob) restoreResult() {
	if j.Audit == nil {
		return
	}
	for i := range j.Audit.Figures {
		figures := &j.Audit.Figures[i]
		figures.Daily = j.Daily[figures.District]
	}
}

// readJob reads the background audit for s from table, which is kv.AuditQueue or kv.AuditResult, and reports whether it
// was found. An audit that was requested before the district was last restored or merged is reported as not found,
// because it describes a different history.
func readJob(ctx context.Context, svc *districtconfig.Service, table kv.Table, s scope) (storedJob, bool, error) {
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
	job.restoreResult()
	return job, true, nil
}

// readEpochs returns the current epoch ID of a district, and of each district that was merged into it, keyed by
// district ID. An epoch is a generation of the database; each restore begins a new one.
//
// The result is saved when an audit is requested. If a later result differs, there has been a restore or a merger, and
// the audit is obsolete.
func readEpochs(ctx context.Context, svc *districtconfig.Service, district string) (map[string]string, error) {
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
