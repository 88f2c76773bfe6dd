package admin

import (
	"context"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/register"
)

// write publishes the files, records the withdrawals, and then records or schedules the act in the districts that it
// concerns. If that last step fails, the error names the districts that are left. In a dry run write does nothing.
func (x *act) write(ctx context.Context) error {
	if x.req.DryRun {
		return nil
	}

	if x.publish != nil {
		if err := x.publish(ctx); err != nil {
			x.leaveAll(err)
			return errmap.WrapFileError(err)
		}
	}

	// The bars come before the districts. If a cancellation failed between the two in the other order, repeating it
	// would find no plan left to cancel, and so would not lift the bar.
	if err := x.recordWithdrawals(ctx); err != nil {
		x.leaveAll(err)
		return err
	}
	if err := x.writeLineages(ctx); err != nil {
		return x.errUnfinished(err)
	}
	return nil
}

// leaveAll makes the response show every concerned district as left, after a failure that came before any was written.
func (x *act) leaveAll(cause error) {
	for _, l := range x.concerned {
		l.err = cause
	}
}

// writeLineages writes the districts in parallel. A district that fails keeps its error, and does not stop the others.
// The result is the first of those errors.
func (x *act) writeLineages(ctx context.Context) error {
	var mu sync.Mutex
	done := 0
	reportProgress := func() {
		mu.Lock()
		defer mu.Unlock()
		done++
		if x.req.Progress != nil {
			x.req.Progress(done, len(x.concerned))
		}
	}

	var group errgroup.Group
	group.SetLimit(parallelDistricts)
	if x.Districts.IsVirtual {
		// Each record moves a virtual clock, so the times of parallel writes would differ from run to run.
		group.SetLimit(1)
	}

	for _, l := range x.concerned {
		group.Go(func() error {
			// Once ctx has ended, a district is not tried, but still gets the error and so is reported as left.
			l.err = ctx.Err()
			if l.err == nil {
				l.err = x.writeLineage(ctx, l)
			}
			reportProgress()
			return l.err
		})
	}
	return group.Wait()
}

// writeLineage writes what the act does in one district, in up to three separate steps. Plans that a withdrawal
// rewrites come first, because a repeated call would no longer find a reason to rewrite them. What the district gets
// now comes next. Replaced plans are removed last, when the new ones are stored, so that they still stand if the
// adoption that replaces them cannot be recorded.
func (x *act) writeLineage(ctx context.Context, lin *lineage) (err error) {
	var immediate []*districts.Adoption
	var planned, replaced, rewritten []districts.Plan
	for _, t := range lin.targets {
		replaced = append(replaced, t.replaced...)
		rewritten = append(rewritten, t.rewritten...)
		// A cancelled or barred target has nothing to adopt, and an act with a refused one is not written at all.
		switch t.status {
		case RolloutScheduled:
			planned = append(planned, districts.Plan{
				District: lin.district,
				ID:       t.PlanID(t.on),
				At:       lin.state.LatestCalendar().Midnight(t.on),
				By:       lin.by,
				Adoption: &t.Adoption,
			})
		case RolloutAdopted, RolloutUnchanged:
			// An unchanged version is recorded as adopted too, so that no district file changes it later.
			immediate = append(immediate, &t.Adoption)
		}
	}

	if err := x.Districts.ReplacePlans(ctx, nil, rewritten, lin.by); err != nil {
		return err
	}
	if len(immediate) > 0 { // unlike ReplacePlans, RecordAdoptions cannot take an empty list
		lin.adjusted, err = x.Districts.RecordAdoptions(ctx, lin.district, immediate, 0, lin.by)
		if err != nil {
			return err
		}
	}
	return x.Districts.ReplacePlans(ctx, replaced, planned, lin.by)
}

// recordWithdrawals records the bars that the act puts on versions, or lifts, in every district that has not left this
// database, whether or not the act concerns it. A bar is thus still found while some districts do not answer.
func (x *act) recordWithdrawals(ctx context.Context) error {
	var changes []register.Withdrawal
	for _, r := range x.rollouts {
		changes = append(changes, r.withdrawals()...)
	}
	if len(changes) == 0 {
		return nil
	}

	logs, err := x.Node.Districts.Logs(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	metadata, err := x.Districts.ListMetadata(ctx, logs)
	if err != nil {
		return err
	}

	// The index comes first, because loading a district file does not look for bars while the index is empty.
	if err := x.Districts.IndexWithdrawals(ctx, changes); err != nil {
		return err
	}
	for _, meta := range metadata {
		if meta.HasLeft { // it has moved to another database, and is closed here
			continue
		}
		by, err := x.Rights.AuthorIn(ctx, meta.District)
		if err != nil {
			return err
		}
		if err := x.Districts.RecordWithdrawals(ctx, meta.District, by, changes); err != nil {
			return err
		}
	}
	return nil
}

// errUnfinished returns the error that names the districts which could not be written.
func (x *act) errUnfinished(cause error) error {
	var left []string
	for _, l := range x.concerned {
		if l.err != nil {
			left = append(left, l.district)
		}
	}

	total := len(x.concerned)
	done := total - len(left)
	names := strings.Join(left, ", ")
	return &errs.Error{
		Kind:    errs.ErrUnavailable,
		Message: i18n.T("%v: done in %d of %d districts; left: %s", x.subjectText(), done, total, names),
		Hint:    i18n.T("repeat the request to finish"),
		Err:     cause,
	}
}
