package districts

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
)

// planPollInterval is how often an engine checks for plans. It is short enough that a plan stored by another engine
// is applied within the first minute of its date.
const planPollInterval = 30 * time.Second

// planSchedule remembers when to check for plans next.
type planSchedule struct {
	next atomic.Int64 // in Unix microseconds
	mu   sync.Mutex
	// known are the plans as last read, or nil. While the node runs on a real clock, its job keeps them current.
	known atomic.Pointer[[]Plan]
}

// ApplyPlans applies the plans whose date has come by now, and reports whether any was applied. It first advances a
// virtual clock to the start of each plan's date. It continues after an error, and returns all errors together.
//
// A file that cannot be recorded stays until a later file supersedes it. On a real clock it is tried again every 30
// seconds. On a virtual clock it is tried again only when a plan is stored or another falls due.
func (svc *Service) ApplyPlans(ctx context.Context, now time.Time) (applied bool, err error) {
	if now.UnixMicro() < svc.plans.next.Load() {
		return false, nil
	}
	svc.plans.mu.Lock()
	defer svc.plans.mu.Unlock()
	if now.UnixMicro() < svc.plans.next.Load() {
		return false, nil // another caller has done it
	}
	plans, readErr := svc.UncheckedPlans(ctx, "")
	if _, err := directory.Missing(readErr); err != nil {
		return false, errmap.Wrap(err)
	}
	svc.plans.known.Store(&plans)
	next := now.Add(planPollInterval).UnixMicro()
	if svc.IsVirtual {
		next = math.MaxInt64 // only this engine stores plans
	}
	errs := []error{errmap.Wrap(readErr)}
	for rest := plans; len(rest) > 0; {
		batch := leadingBatch(rest)
		p := &batch[0]
		if p.At.After(now) {
			next = min(next, p.At.UnixMicro())
			break
		}
		isApplied, err := svc.applyBatch(ctx, batch)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s, %s: %w", p.District, p.ID, err))
		}
		applied, rest = applied || isApplied, rest[len(batch):]
	}
	svc.plans.next.Store(next)
	return applied, errors.Join(errs...)
}

// ApplyDuePlans is [Service.ApplyPlans] at the current time. It is the job that [New] adds to the node, so it does
// nothing if the clock cannot be read.
func (svc *Service) ApplyDuePlans(ctx context.Context) (again bool, err error) {
	now, err := svc.Node.Clock.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	return svc.ApplyPlans(ctx, now)
}

// TryApplyPlans is [Service.ApplyPlans] for callers that continue after an error. It logs the error.
func (svc *Service) TryApplyPlans(ctx context.Context, now time.Time) bool {
	applied, err := svc.ApplyPlans(ctx, now)
	if err != nil && ctx.Err() == nil {
		svc.Node.Log.ErrorContext(ctx, "cannot record a scheduled district file", "error", err)
	}
	return applied
}

// ApplyPlansOf is [Service.TryApplyPlans] before a change in a district, or in any district for "". While the node
// runs on a real clock, the change waits only if a plan that is due mentions the district.
func (svc *Service) ApplyPlansOf(ctx context.Context, district string, now time.Time) bool {
	concerns := func(p Plan) bool {
		return !p.At.After(now) && (p.Adoption != nil && p.District == district || bytes.Contains(p.File, []byte(district)))
	}
	if known := svc.plans.known.Load(); known != nil && svc.Node.Health.IsRunning() && !svc.IsVirtual && !slices.ContainsFunc(*known, concerns) {
		return false
	}
	return svc.TryApplyPlans(ctx, now)
}

// applyBatch records plans that [leadingBatch] has grouped and whose date has come, and then removes them. It
// skips those that do not match the register.
func (svc *Service) applyBatch(ctx context.Context, batch []Plan) (applied bool, err error) {
	batch, err = svc.genuinePlans(ctx, batch)
	if err != nil || len(batch) == 0 {
		return false, err
	}
	if slices.ContainsFunc(batch, func(p Plan) bool { return p.By != batch[0].By }) {
		batch[0].By = register.CommandLine // they are recorded together, and the author of some is not proved
	}
	if svc.IsVirtual {
		if err := svc.Store.Advance(ctx, batch[0].At); err != nil {
			return false, errmap.Wrap(err)
		}
	}
	if batch[0].Adoption != nil {
		return svc.applyAdoptions(ctx, batch)
	}
	err = svc.applyFile(ctx, &batch[0])
	return err == nil, err
}

// applyFile records a scheduled district file, and removes its plan.
func (svc *Service) applyFile(ctx context.Context, p *Plan) error {
	if lapsed, err := svc.dropIfLapsed(ctx, p); err != nil || lapsed {
		return cmp.Or[error](err, &errs.Error{Kind: errs.ErrDenied, Message: p.lapsedText()})
	}
	var l Loaded
	err := RetryConflicts(func() error {
		f, conflicts, err := svc.checkPlan(ctx, p)
		if err != nil {
			return err
		}
		l, err = svc.record(ctx, f)
		if err != nil {
			return err
		}
		if !p.overrides(conflicts) {
			err = svc.recordOmission(ctx, p, conflicts)
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := svc.DropPlan(ctx, p, p.By); err != nil {
		return err
	}
	_, err = svc.dropSuperseded(ctx, &l, time.Time{})
	return err
}
