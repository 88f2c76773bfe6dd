package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// rollout is the state of one call of [Client.Adopt].
type rollout struct {
	*call
	Adoption
	isCentral    bool // the caller is a central administrator
	isEverywhere bool // the procedure is being introduced in all districts
	isForAll     bool // a central administrator has named no district
	withdrawn    tenant.Withdrawals
	now          time.Time
	subject      node.Published // the version that the call names; zero for a calendar
	targets      []*target
}

// findSubject records the plans whose date has come, and then finds the version that the call is about.
func (r *rollout) findSubject(ctx context.Context) (err error) {
	if r.now, err = r.Now(ctx); err != nil {
		return err
	}
	if !r.DryRun {
		r.TryApplyPlans(ctx, r.now)
	}
	if r.Calendar != nil {
		return nil
	}
	if r.withdrawn, err = r.Withdrawals(ctx); err != nil {
		return tenant.Wrap(err)
	}
	if r.Version == 0 && !r.Cancel && !r.Withdraw {
		versions, err := r.Node.Machines.Versions(ctx, r.Procedure)
		if err != nil {
			return tenant.Wrap(err)
		}
		if r.Version = slices.Max(append(r.withdrawn.Without(r.Procedure, versions), 0)); !r.isCentral {
			if r.Version, err = r.UsualVersion(ctx, r.Procedure, r.withdrawn); err != nil {
				return err
			}
		}
	}
	r.subject, err = r.Registry.Procedure(ctx, r.Procedure, r.Version)
	if errors.Is(err, errs.ErrNotFound) && !r.Cancel && !r.Withdraw {
		err = r.publishShipped(ctx, err)
	}
	if err == nil && !r.Cancel && !r.Withdraw {
		r.Version = r.subject.Version
	}
	return err
}

// publishShipped publishes the version from Config.Procedures, as loading a district file would. This happens before
// any district is checked, because a district can bind only the roles of published procedures. It returns the error
// missing if the version is not there either.
func (r *rollout) publishShipped(ctx context.Context, missing error) error {
	version := cmp.Or(r.Version, tenant.DeclaredVersion(r.Procedure, r.Config.Procedures))
	file, err := r.FindProcedureFile(organisation.Procedure{Name: r.Procedure, Version: version}, nil)
	if r.DryRun && r.Draft.Text != nil {
		file, err = r.Draft, nil
	}
	if err != nil || file.Text == nil {
		return missing
	}
	compiled, publish, err := r.Node.Machines.Prepare(ctx, []engine.File{file}, tenant.Beside(r.Draft), r.Config.Procedures)
	if err == nil && !r.DryRun {
		err = publish(ctx)
	}
	if err != nil {
		return tenant.WrapFileError(err)
	}
	if r.subject = compiled[0]; r.subject.Name != r.Procedure || r.subject.Version != version {
		return missing
	}
	return nil
}

// findTargets finds the districts that the call is about, and checks the caller's right in each.
func (r *rollout) findTargets(ctx context.Context) error {
	names := slices.Compact(slices.Sorted(slices.Values(r.Districts)))
	if own := r.Within; own != "" && len(names) == 0 {
		names = []string{own}
	} else if r.IsConfined && !slices.Equal(names, []string{own}) {
		return errs.New(errs.ErrInvalid, "có địa phương khác trong danh sách", "the list names another district")
	}
	isNamed := len(names) > 0
	r.isForAll = r.isCentral && !isNamed
	var err error
	if !isNamed {
		if names, err = r.districtsToRead(ctx); err != nil {
			return err
		}
	}
	for _, name := range names {
		t, err := r.readTarget(ctx, name)
		if err != nil {
			return err
		}
		r.targets = append(r.targets, t)
	}
	if !isNamed {
		r.keepConcerned()
	} else if err := r.checkRights(ctx); err != nil { // before an error can reveal anything about them
		return err
	}
	if r.Cancel || r.Withdraw && !r.barsUnused() {
		r.targets = slices.DeleteFunc(r.targets, func(t *target) bool { return !r.takesBack(t) })
	}
	if len(r.targets) == 0 {
		return r.errNoTarget()
	}
	return r.checkRights(ctx)
}

// districtsToRead returns the candidate districts for a call that names none. Where the caller has no post, it only
// matters whether the call concerns any such district, because the call is then denied. One district therefore
// represents all others that run and have scheduled the same.
func (r *rollout) districtsToRead(ctx context.Context) (names []string, err error) {
	all, err := r.AllOutlines(ctx)
	if err != nil || r.isCentral {
		return tenant.DistrictsOf(all), err
	}
	scope, err := r.Scope(ctx)
	if err != nil {
		return nil, err
	}
	plans, err := r.Plans(ctx, "")
	awaits := map[string]string{} // by district
	for _, p := range plans {
		if a := p.Adoption; a != nil && a.Procedure == r.Procedure {
			awaits[p.District] += fmt.Sprintln(a.To, r.replaces(a))
		}
	}
	withPost, seen := tenant.NamesOf(scope), map[string]bool{}
	for _, lineage := range all {
		kind := fmt.Sprintln(lineage.Run(r.Procedure).Version, tenant.BaseCalendarName(calendar.Data{Name: lineage.Calendar}), lineage.OnlyOversees, awaits[lineage.District])
		for _, log := range lineage.Continues {
			kind += awaits[log]
		}
		_, hasPost := slices.BinarySearch(withPost, lineage.District)
		if hasPost || !seen[kind] {
			names = append(names, lineage.District)
		}
		seen[kind] = seen[kind] || !hasPost
	}
	return names, tenant.Wrap(err)
}

// checkRights returns ErrDenied unless the caller may adopt in every target.
func (r *rollout) checkRights(ctx context.Context) error {
	for _, t := range r.targets {
		err := r.call.Check(ctx, engine.OpProcedureAdopt, t.district, "")
		if errors.Is(err, errs.ErrDenied) {
			return &errs.Error{
				Kind: errs.ErrDenied, Message: i18n.Textf("không phải là quản trị viên của %v", "you do not administer %v", r.DistrictTitle(ctx, t.district)),
				Hint: i18n.T("nêu những địa phương mình quản trị", "name the districts that you do"),
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// keepConcerned keeps the targets that a call concerns when it names no district.
func (r *rollout) keepConcerned() {
	if r.Cancel || r.Withdraw {
		return
	}
	isConcerned := func(t *target) bool { return t.From != 0 }
	// If a rollout to all districts was interrupted, some districts already have the procedure.
	wasBrought := func(t *target) bool { return t.From == r.Version && t.last.IsEverywhere }
	if r.Calendar != nil {
		isConcerned = func(t *target) bool {
			return tenant.BaseCalendarName(t.state.LatestCalendar().Data()) == r.Calendar.Name()
		}
	} else if r.isEverywhere = !slices.ContainsFunc(r.targets, isConcerned) || slices.ContainsFunc(r.targets, wasBrought); r.isEverywhere {
		isConcerned = func(t *target) bool { return !t.state.Timeline.Latest().OnlyOversees() }
	}
	r.targets = slices.DeleteFunc(r.targets, func(t *target) bool { return !r.joinsStart(t) && !isConcerned(t) })
}

// joinsStart reports whether a district is scheduled to start running the procedure in this version or a lower one. The
// district then starts with this version, but no sooner than it would have with the lower one. joinsStart stores that
// date, and the plans that it replaces, in t.
func (r *rollout) joinsStart(t *target) (joins bool) {
	if t.From != 0 || r.Calendar != nil {
		return false
	}
	for _, p := range t.scheduled {
		if to := p.Adoption.To; 0 < to && to <= r.Version {
			joins = true
		}
		if to := p.Adoption.To; 0 < to && to < r.Version && p.Date() >= max(r.On, r.subject.Legal.From) {
			t.notBefore, t.replaced = cmp.Or(t.notBefore, p.Date()), append(t.replaced, p)
		}
	}
	return joins
}

// barsUnused reports whether the call withdraws from all districts a version that none runs or has scheduled.
func (r *rollout) barsUnused() bool {
	return r.isForAll && r.Version != 0 && !r.withdrawn.Has(r.Procedure, r.Version) && !slices.ContainsFunc(r.targets, r.takesBack)
}

// takesBack reports whether a district has something to cancel or withdraw.
func (r *rollout) takesBack(t *target) bool {
	return len(t.replaced) > 0 || r.Withdraw && r.isInForce(t)
}

// isInForce reports whether a district runs the version that the call names.
func (r *rollout) isInForce(t *target) bool {
	return t.From != 0 && (r.Version == 0 || r.Version == t.From)
}

// errNoTarget returns the error for a call that concerns no district.
func (r *rollout) errNoTarget() error {
	what := r.subjectText()
	err := &errs.Error{Kind: errs.ErrNotFound}
	switch {
	case r.Cancel:
		err.Message = i18n.Textf("%v không có trong lịch áp dụng", "%v is not scheduled", what)
		err.Hint = i18n.T("phiên bản đã có hiệu lực thì phải thu hồi", "a version that is in force already must be withdrawn")
	case r.Withdraw:
		err.Message = i18n.Textf("%v không có hiệu lực, cũng không có trong lịch áp dụng", "%v is neither in force nor scheduled", what)
	default:
		err.Message = i18n.Textf("chưa địa phương nào dùng %v", "no district uses %v", what)
		err.Kind, err.Hint, err.Noun = errs.ErrInvalid, i18n.T("nêu các địa phương", "name the districts"), errs.NounDistrict
	}
	return err
}

// refusal returns an error that names the districts that are not ready, or nil if all are. Districts with the same
// reasons share a line.
func (r *rollout) refusal(ctx context.Context) error {
	var reasons []i18n.Text
	districts := map[i18n.Text][]i18n.Text{}
	for _, t := range r.targets {
		if t.status != view.RolloutRefused {
			continue
		}
		why := tenant.ObstaclesText(t.obstacles, t.machine)
		if districts[why] == nil {
			reasons = append(reasons, why)
		}
		districts[why] = append(districts[why], r.districtLabel(ctx, t.district))
	}
	if reasons == nil {
		return nil
	}
	lines := []i18n.Text{i18n.Textf(
		"%v: chưa ghi gì ở địa phương nào, vì có nơi chưa sẵn sàng", "%v: nothing was recorded in any district, because some are not ready", r.subjectText())}
	for _, why := range reasons {
		lines = append(lines, i18n.Textf("  %v: %v", "  %v: %v", i18n.Join(districts[why], ", "), why))
	}
	return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Join(lines, "\n")}
}

// districtLabel returns the title of a district together with its id.
func (c *call) districtLabel(ctx context.Context, district string) i18n.Text {
	return (&match.Candidate{ID: district, Title: c.DistrictTitle(ctx, district)}).Label()
}

// recordWithdrawal bars a version that is withdrawn from all districts. Adopting the version for all districts, or
// cancelling its withdrawal, lifts the bar.
func (r *rollout) recordWithdrawal(ctx context.Context) error {
	if !r.isForAll || r.Version == 0 {
		return nil
	}
	name := tenant.WithdrawalName(r.Procedure, r.Version)
	switch {
	case r.Withdraw:
		return tenant.Wrap(kv.Withdrawal.PutBytes(ctx, r.Store, kv.WholeStore, name, []byte{1}))
	case r.withdrawn[name]:
		return tenant.Wrap(kv.Withdrawal.Delete(ctx, r.Store, kv.WholeStore, name))
	}
	return nil
}

// parallelDistricts is how many districts are written at once. Each write waits until no node relies on the district's
// old register.
const parallelDistricts = 8

// write records or schedules the adoption in all targets. Its error names the districts in which that failed.
func (r *rollout) write(ctx context.Context) error {
	var (
		group errgroup.Group
		mu    sync.Mutex
		done  int
	)
	if group.SetLimit(parallelDistricts); r.IsVirtual {
		group.SetLimit(1) // each record moves the clock
	}
	for _, t := range r.targets {
		group.Go(func() error {
			if t.err = ctx.Err(); t.err == nil {
				t.err = r.writeTarget(ctx, t)
			}
			mu.Lock()
			defer mu.Unlock()
			if done++; r.Progress != nil {
				r.Progress(done, len(r.targets))
			}
			return t.err
		})
	}
	cause := group.Wait()
	if cause == nil {
		return nil
	}
	var left []string
	for _, t := range r.targets {
		if t.err != nil {
			t.status, left = view.RolloutLeft, append(left, t.district)
		}
	}
	return &errs.Error{
		Kind: errs.ErrUnavailable, Err: cause, Hint: i18n.T("làm lại đúng như vậy để hoàn tất", "do the same again to finish"),
		Message: i18n.Textf("%v: đã xong ở %d trên %d địa phương; còn lại: %s", "%v: done in %d of %d districts; left: %s",
			r.subjectText(), len(r.targets)-len(left), len(r.targets), strings.Join(left, ", ")),
	}
}

// describe returns the response of a rollout. If the rollout succeeded, the response counts the open cases that remain
// on the replaced versions.
func (r *rollout) describe(ctx context.Context, succeeded bool) (view.Rollout, error) {
	lang := r.Lang
	doc := view.Rollout{Procedure: r.Procedure, Version: r.Version, IsWithdrawal: r.Withdraw, IsDryRun: r.DryRun}
	if r.Calendar != nil {
		doc.Calendar, doc.Title = tenant.CalendarEdition(r.Calendar.Data()), r.Calendar.Data().Title.In(lang)
	} else {
		doc.Title = r.subject.Title.In(lang)
	}
	var failures []error
	for _, t := range r.targets {
		d := view.RolloutDistrict{
			District: t.district, Title: r.DistrictTitle(ctx, t.district).In(lang), Status: t.status, From: t.From, To: t.To,
		}
		if t.on != 0 {
			d.On = &t.on
		}
		for _, role := range slices.Concat(t.obstacles.Unbound, t.obstacles.Vacant) {
			d.Unfilled = append(d.Unfilled, view.UnfilledRole{Role: role, Title: t.machine.Role(role).Title.In(lang)})
		}
		var err error
		d.Roles, err = r.describeRoles(ctx, t)
		failures = append(failures, err)
		for _, why := range t.obstacles.Others {
			d.Problems = append(d.Problems, why.In(lang))
		}
		for _, warning := range t.warnings {
			d.Warnings = append(d.Warnings, warning.In(lang))
		}
		if succeeded && t.From != 0 && t.From != t.To {
			open, err := r.OpenByVersion(ctx, t.district, r.Procedure, time.Time{}, time.Time{})
			d.OpenCases, failures = open[t.From], append(failures, err)
		}
		adjusted, err := r.WithoutHiddenMoves(ctx, t.adjusted)
		for _, a := range adjusted {
			d.MovedDues += len(a.Dues)
		}
		failures = append(failures, err)
		doc.Districts = append(doc.Districts, d)
	}
	return doc, errors.Join(failures...)
}

// subjectText names the calendar, procedure or version for a message.
func (r *rollout) subjectText() i18n.Text {
	switch {
	case r.Calendar != nil:
		return i18n.Textf("lịch «%s»", "calendar «%s»", r.Calendar.Name())
	case r.Version == 0:
		return i18n.Textf("«%v»", "«%v»", r.subject.Title)
	}
	return i18n.Textf("phiên bản %d của «%v»", "version %d of «%v»", r.Version, r.subject.Title)
}

// version returns a published version of the procedure. In a dry run, the subject counts as published.
func (r *rollout) version(ctx context.Context, number int) (node.Published, error) {
	p, err := r.Node.Machines.Find(ctx, r.Procedure, number)
	if errors.Is(err, store.ErrNotFound) && number == r.Version {
		return r.subject, nil
	}
	return p, tenant.Wrap(err)
}
