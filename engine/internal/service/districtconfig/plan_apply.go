package districtconfig

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
)

// planPollInterval is how often an engine checks for scheduled district files that are due. It is short enough that a
// file scheduled through another engine is applied within the first minute of its date.
const planPollInterval = 30 * time.Second

// planSchedule tracks when to check next for plans, so that most calls of [Service.ApplyPlans] need not read the store.
type planSchedule struct {
	next atomic.Int64 // time of the next check, in Unix microseconds
	mu   sync.Mutex
	// known holds the plans as last read, or nil. On a real clock, the background job keeps it up to date.
	known atomic.Pointer[[]Plan]
	// isOutdated is true if this engine has stored a plan since the last check began.
	isOutdated atomic.Bool
}

// ApplyPlans applies the plans that are due at the given time, and reports whether it applied any. It continues after a
// failure, and returns all errors joined. A failed plan stays scheduled and is retried later, unless its author has
// lost the right to load it.
//
// ApplyPlans is cheap to call often. After the first call, it reads the store only when a known plan is due, or when
// this engine has stored a plan. On a real clock, it also polls every planPollInterval for other engines' plans. A
// virtual clock is advanced to each plan's date before the plan is applied.
func (svc *Service) ApplyPlans(ctx context.Context, now time.Time) (applied bool, err error) {
	if svc.IsRehearsal {
		return false, nil
	}
	if now.UnixMicro() < svc.plans.next.Load() { // until the next check is due, callers need not take the lock
		return false, nil
	}
	svc.plans.mu.Lock()
	defer svc.plans.mu.Unlock()
	if now.UnixMicro() < svc.plans.next.Load() {
		return false, nil // another caller made the check while this one waited for the lock
	}

	svc.plans.isOutdated.Store(false)

	// Report unreachable districts at the end, so that they do not delay the plans of other districts.
	plans, readErr := svc.UncheckedPlans(ctx, "")
	if _, err := directory.Missing(readErr); err != nil {
		return false, errmap.Wrap(err)
	}
	svc.plans.known.Store(&plans)
	failures := []error{errmap.Wrap(readErr)}

	nextCheck := now.Add(planPollInterval).UnixMicro()
	if svc.IsVirtual {
		nextCheck = math.MaxInt64 // no other engine is expected to store plans, so there is nothing to poll for
	}

	for _, plan := range plans {
		if plan.At.After(now) { // the plans are sorted by time, so none of the rest is due either
			nextCheck = min(nextCheck, plan.At.UnixMicro())
			break
		}

		isApplied, err := svc.applyPlan(ctx, plan)
		if err != nil {
			failures = append(failures, fmt.Errorf("%s, %s: %w", plan.District, plan.ID, err))
		}
		applied = applied || isApplied
	}

	svc.plans.next.Store(nextCheck)
	if svc.plans.isOutdated.Load() { // a plan was stored during this check, and may be due before nextCheck
		svc.plans.recheck()
	}
	return applied, errors.Join(failures...)
}

// ApplyDuePlans is the background job that applies scheduled district files when their date comes. It calls
// [Service.ApplyPlans] with the current time, and reports whether a file was applied. It does nothing if the clock
// cannot be read.
func (svc *Service) ApplyDuePlans(ctx context.Context) (again bool, err error) {
	now, err := svc.Node.Clock.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	return svc.ApplyPlans(ctx, now)
}

// TryApplyPlans applies the plans that are due, and reports whether it applied any. Unlike [Service.ApplyPlans], it
// logs an error instead of returning it. Nothing is logged if ctx is done.
func (svc *Service) TryApplyPlans(ctx context.Context, now time.Time) bool {
	applied, err := svc.ApplyPlans(ctx, now)
	if ctx.Err() != nil {
		return applied
	}
	if err != nil {
		svc.Node.Log.ErrorContext(ctx, "cannot record a scheduled district file", "error", err)
	}
	return applied
}

// ApplyPlansOf applies the scheduled configuration changes that are due, and reports whether it applied any. It is
// called before a command runs in a district, so that the command sees the new configuration. The district may be "" if
// it is not known. Errors are logged.
//
// To avoid delaying the command, ApplyPlansOf does nothing if the changes concern only other districts and a background
// job will apply them anyway.
func (svc *Service) ApplyPlansOf(ctx context.Context, district string, now time.Time) bool {
	isDueHere := func(plan Plan) bool {
		if plan.At.After(now) {
			return false
		}
		// One district's configuration file can affect other districts, by merging them or using their units. So count
		// any mention of this district's id.
		return bytes.Contains(plan.File, []byte(district))
	}

	known := svc.plans.known.Load()
	isKeptCurrent := known != nil && svc.Node.Health.IsRunning() && !svc.IsVirtual
	if isKeptCurrent && !slices.ContainsFunc(*known, isDueHere) {
		return false
	}
	return svc.TryApplyPlans(ctx, now)
}

// applyPlan verifies a plan whose date has come, applies it, and removes it from the store. If the plan does not match
// its digest in the configuration log, applyPlan returns false and no error.
func (svc *Service) applyPlan(ctx context.Context, unchecked Plan) (applied bool, err error) {
	genuine, err := svc.genuinePlans(ctx, []Plan{unchecked})
	if err != nil {
		return false, err
	}
	if len(genuine) == 0 { // for example, the plan was altered, or another engine has just applied it
		return false, nil
	}
	plan := &genuine[0]

	// Records get the clock's time, so advance a virtual clock to the plan's date first.
	if svc.IsVirtual {
		if err := svc.Store.Advance(ctx, plan.At); err != nil {
			return false, errmap.Wrap(err)
		}
	}

	if err := svc.applyFile(ctx, plan); err != nil {
		return false, err
	}
	return true, nil
}

// applyFile applies a scheduled district file whose date has come, and then removes it from the schedule. If the file's
// author has since lost the right to load it, applyFile discards the file and returns ErrDenied.
func (svc *Service) applyFile(ctx context.Context, plan *Plan) error {
	lapsed, err := svc.dropIfLapsed(ctx, plan)
	if err != nil {
		return err
	}
	if lapsed {
		return &errs.Error{Kind: errs.ErrDenied, Message: plan.lapsedText()}
	}

	// The scheduled changes are merged into the district's current file, so merge again after a concurrent change.
	var loaded Loaded
	err = RetryConflicts(func() error {
		checked, conflicts, err := svc.checkPlan(ctx, plan)
		if err != nil {
			return err
		}
		loaded, err = svc.record(ctx, checked)
		if err != nil {
			return err
		}

		// Scheduled changes that conflict with somebody else's edits are skipped, unless the author was warned of all
		// the conflicts when scheduling the file. Record what was skipped.
		if hasYielded := !plan.overrides(conflicts); hasYielded {
			return svc.recordOmission(ctx, plan, conflicts)
		}
		return nil
	})
	if err != nil {
		return err
	}

	// Take over the files scheduled for districts that have been merged into this one. Do that while the plan is still
	// stored, so that it is repeated after a crash. Pass the zero time to keep this district's own files, because
	// ApplyPlans may be about to apply another of them.
	if err := svc.dropSuperseded(ctx, &loaded, time.Time{}); err != nil {
		return err
	}
	return svc.DropPlan(ctx, plan, plan.By)
}
