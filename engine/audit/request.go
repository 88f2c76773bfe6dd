package audit

import (
	"context"
	"maps"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/feature"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/view"
)

// Request asks for an audit of the client's district in the background, and returns at once. While one is queued or
// running, it returns that one. The audit is that of [Client.Audit], and [Client.Latest] reports on it.
//
// It needs the right [auth.OpAudit]. It returns [engine.ErrInvalid] if the engine lacks the [Plugin].
func (c Client) Request(ctx context.Context) (view.AuditJob, error) {
	ctx, call, err := c.begin(ctx, feature.UnheldChange)
	if err != nil {
		return view.AuditJob{}, err
	}
	s, err := call.scope(ctx)
	if err != nil {
		return view.AuditJob{}, err
	}
	if _, ok := feature.PluginOf[*Plugin](call.Host); !ok {
		return view.AuditJob{}, errs.New(engine.ErrInvalid, "this server runs no audits in the background")
	}
	job, found, err := readJob(ctx, call.Districts, kv.AuditQueue, s)
	if err != nil || found {
		return job.AuditJob, errmap.Wrap(err)
	}
	now, err := call.Engine.Now(ctx)
	if err != nil {
		return view.AuditJob{}, err
	}
	epochs, err := readEpochs(ctx, call.Districts, s.District)
	if err != nil {
		return view.AuditJob{}, errmap.Wrap(err)
	}
	job = storedJob{Scope: s, Epochs: epochs, AuditJob: view.AuditJob{State: view.AuditQueued, RequestedAt: now}}
	err = kv.AuditQueue.Put(ctx, call.Districts.Store, kv.WholeStore, s.name(), job)
	return job.AuditJob, errmap.Wrap(err)
}

// Latest returns the progress or the result of the audit that was last requested for the client's district. The audits
// of auditors tell of confidential cases, so auditors share one latest audit, and all other callers share another.
// The stored result is a convenience, not evidence: no seal covers it.
//
// It needs the right [auth.OpAudit]. It returns [engine.ErrNotFound] if no audit has been requested since the
// district was last restored or merged.
func (c Client) Latest(ctx context.Context) (view.AuditJob, error) {
	ctx, call, err := c.begin(ctx, feature.Present)
	if err != nil {
		return view.AuditJob{}, err
	}
	s, err := call.scope(ctx)
	if err != nil {
		return view.AuditJob{}, err
	}
	for _, table := range []kv.Table{kv.AuditQueue, kv.AuditResult} { // the order in which a job passes through them
		job, found, err := readJob(ctx, call.Districts, table, s)
		if err != nil || found {
			return job.AuditJob, errmap.Wrap(err)
		}
	}
	return view.AuditJob{}, errs.New(engine.ErrNotFound, "no audit of this district has been requested")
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
	district, err := c.DistrictFor(ctx, auth.OpAudit)
	if err != nil {
		return scope{}, err
	}
	reach, err := c.Reach(ctx, auth.OpAuditExport, district)
	return scope{District: district, ForAuditors: reach != auth.ReachNothing}, err
}

// storedJob is an item of [kv.AuditQueue] or [kv.AuditResult].
type storedJob struct {
	view.AuditJob
	Scope scope
	// Epochs are those of the audited logs at the time of the request.
	Epochs map[string]string
}

// readJob returns the job that a table has for a scope. A job from before a restore or a merger concerns another
// history, and is not found.
func readJob(ctx context.Context, r *districts.Service, table kv.Table, s scope) (job storedJob, found bool, err error) {
	job, found, err = kv.Get[storedJob](ctx, r.Store, table, kv.WholeStore, s.name())
	if !found {
		return storedJob{}, false, err
	}
	epochs, err := readEpochs(ctx, r, s.District)
	if err != nil || !maps.Equal(epochs, job.Epochs) {
		return storedJob{}, false, err
	}
	return job, true, nil
}

// readEpochs returns the id of the current epoch of each log in a district's lineage.
func readEpochs(ctx context.Context, r *districts.Service, district string) (map[string]string, error) {
	logs, err := r.Logs(ctx, district)
	if err != nil {
		return nil, err
	}
	epochs := map[string]string{}
	for _, log := range logs {
		state, err := r.Node.Districts.Recent(ctx, log)
		if err != nil {
			return nil, err
		}
		epochs[log] = state.Epoch().ID
	}
	return epochs, nil
}
