package admin

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// target is the part of a rollout in one ward.
type target struct {
	tenant.Adoption
	district, by string
	state        *register.State
	last         organisation.Adoption // zero if there was none
	scheduled    []tenant.Plan         // its adoptions of the procedure, the earliest first
	notBefore    calendar.Date         // when it was to take up the procedure, or 0
	replaced     []tenant.Plan         // the plans that it cancels or replaces
	on           calendar.Date         // 0 for now
	status       view.RolloutStatus
	machine      node.Published // of To
	obstacles    source.Obstacles
	warnings     []i18n.Text
	toFill       []string          // the roles that it lacks and Adoption.Roles names
	adjusted     []node.Adjustment // the open cases whose dues a calendar moved
	err          error             // why it was not written
}

// readTarget reads what a ward runs and has scheduled.
func (r *rollout) readTarget(ctx context.Context, district string) (*target, error) {
	state, err := r.Node.Districts.Refresh(ctx, district)
	if err != nil {
		return nil, tenant.NotFound(err, errs.NoDistrict(district))
	}
	org := state.Timeline.Latest()
	if by := org.ContinuedBy(); by != "" {
		return nil, &errs.Error{
			Kind: errs.ErrInvalid, Message: i18n.Textf("«%s» nay thuộc «%s»", "«%s» is now part of «%s»", district, by),
			Hint: i18n.T("nêu địa phương đó", "name that district"),
		}
	}
	w := &target{district: district, state: state}
	if last := state.Timeline.Adoption(r.Procedure); last != nil {
		w.last = *last
	}
	w.Adoption = tenant.Adoption{Procedure: r.Procedure, From: org.Version(r.Procedure), To: r.Version}
	for _, log := range append([]string{district}, org.Continues()...) {
		plans, err := r.LoadPlans(ctx, log)
		if err != nil {
			return nil, tenant.Wrap(err)
		}
		w.scheduled = append(w.scheduled, slices.DeleteFunc(plans, func(p tenant.Plan) bool { return p.Adoption == nil || p.Adoption.Procedure != r.Procedure })...)
	}
	w.replaced = slices.DeleteFunc(slices.Clone(w.scheduled), func(p tenant.Plan) bool { return !r.replaces(p.Adoption) })
	return w, nil
}

// replaces reports whether the call takes the place of a scheduled adoption.
func (r *rollout) replaces(a *tenant.Adoption) bool {
	if r.Calendar != nil {
		return tenant.CalendarEdition(*a.Calendar) == tenant.CalendarEdition(r.Calendar.Data())
	}
	return r.Version == 0 || r.Version == cmp.Or(a.Withdraws, a.To)
}

// checkTargets decides what is to happen in each ward, and finds what stands in the way.
func (r *rollout) checkTargets(ctx context.Context) (err error) {
	for _, w := range r.targets {
		if w.by, err = r.AuthorIn(ctx, w.district); err != nil {
			return err
		}
		if r.Cancel || r.Withdraw && !r.isInForce(w) {
			if w.status, w.To = view.RolloutCancelled, w.From; len(w.replaced) == 0 {
				w.status = view.RolloutBarred
			}
		} else if err := r.checkTarget(ctx, w); err != nil {
			return err
		}
		if err := r.checkAuthority(ctx, w); err != nil {
			return err
		}
	}
	return nil
}

// checkAuthority returns ErrDenied if what is to happen in a ward is for those who administer all to decide.
func (r *rollout) checkAuthority(ctx context.Context, w *target) error {
	if r.isCommon {
		return nil
	}
	denied := &errs.Error{Kind: errs.ErrDenied, Hint: i18n.T("đề nghị cấp đó thay đổi", "ask them to change it")}
	isCommon := func(p tenant.Plan) bool { return p.Adoption.IsCommon }
	if slices.ContainsFunc(w.replaced, isCommon) || w.status != view.RolloutCancelled && w.UndoesCommon(w.state) {
		denied.Message = i18n.Textf("ở %v, việc này làm trái quyết định của cấp quản lý mọi địa phương",
			"in %v this would undo a decision of those who administer all districts", r.DistrictTitle(ctx, w.district))
		return denied
	}
	if w.To == 0 {
		return nil
	}
	if may, err := r.MayAdoptAlone(ctx, r.Procedure, w.From, w.To, r.withdrawn); may || err != nil {
		return err
	}
	denied.Message = i18n.Textf("một địa phương chỉ tự chuyển lên được phiên bản mà đa số đang áp dụng; phiên bản %d của «%v» phải do cấp quản lý mọi địa phương áp dụng",
		"a district can only catch up with the version that most run; version %d of «%v» must be adopted by those who administer all districts", w.To, w.machine.Title)
	return denied
}

func (r *rollout) checkTarget(ctx context.Context, w *target) (err error) {
	w.IsCommon, w.IsEverywhere = r.isCommon, r.isEverywhere
	if r.Calendar != nil {
		w.Calendar, w.FromEdition = new(r.Calendar.Data()), w.state.LatestCalendar().Data().Edition
	}
	if r.Withdraw {
		if w.To, err = r.versionBefore(ctx, w); err != nil {
			return err
		}
		w.Withdraws = r.Version
	}
	if w.To != 0 {
		if w.machine, err = r.version(ctx, w.To); err != nil {
			return err
		}
	}
	if w.on, err = r.dateIn(w); err != nil {
		return err
	}
	isSame := w.To == w.From
	if r.Calendar != nil {
		isSame, err = r.checkCalendar(ctx, w)
	} else if w.To != 0 && !isSame {
		err = r.findObstacles(w)
	}
	switch o := &w.obstacles; {
	case len(o.Unbound)+len(o.Vacant)+len(o.Others) > 0:
		w.status = view.RolloutRefused
	case isSame:
		w.status, w.on = view.RolloutUnchanged, 0
	case w.on != 0:
		w.status = view.RolloutScheduled
	default:
		w.status = view.RolloutAdopted
	}
	return err
}

// versionBefore returns the version to which a ward returns after a withdrawal, or 0.
func (r *rollout) versionBefore(ctx context.Context, w *target) (int, error) {
	if r.Version == 0 {
		return 0, nil
	}
	published, err := r.Node.Machines.Versions(ctx, r.Procedure)
	withdrawn := w.state.Timeline.Withdrawn(r.Procedure)
	for _, v := range slices.Backward(r.withdrawn.Without(r.Procedure, append(published, w.state.Timeline.Versions(r.Procedure)...))) {
		if v != 0 && v < r.Version && !slices.Contains(withdrawn, v) {
			return v, tenant.Wrap(err)
		}
	}
	return 0, tenant.Wrap(err)
}

// dateIn returns the date on which a ward's adoption takes effect, or 0 for now.
func (r *rollout) dateIn(w *target) (calendar.Date, error) {
	var legal calendar.Date
	if w.To != 0 {
		legal = w.machine.Legal.From
	}
	on, today := cmp.Or(r.On, legal), w.state.LatestCalendar().DateOf(r.now)
	switch {
	case r.On != 0 && r.On < today:
		return 0, &errs.Error{
			Kind: errs.ErrInvalid, Message: i18n.Textf("ngày %s đã qua", "%s is past", view.FormatDate(r.On)),
			Hint: i18n.T("không áp dụng lùi ngày được; bỏ ngày để áp dụng ngay", "nothing can be backdated; leave the date out to adopt it now"),
		}
	case on < legal:
		return 0, &errs.Error{
			Kind: errs.ErrInvalid, Hint: i18n.T("chọn ngày đó hoặc ngày sau", "choose that date or a later one"),
			Message: i18n.Textf("phiên bản %d của «%v» chỉ áp dụng từ %s", "version %d of «%v» applies only from %s", w.To, w.machine.Title, view.FormatDate(legal)),
		}
	case w.notBefore > today:
		return w.notBefore, nil
	case on <= today || r.On == 0 && r.now.IsZero(): // a virtual clock that has not started knows no today
		return 0, nil
	}
	return on, nil
}

// refusal returns an error that names the wards which refuse, and why. Wards with the same reasons
// share a line.
func (r *rollout) refusal(ctx context.Context) error {
	var reasons []i18n.Text
	districts := map[i18n.Text][]i18n.Text{}
	for _, w := range r.targets {
		if w.status != view.RolloutRefused {
			continue
		}
		why := tenant.ObstaclesText(w.obstacles, w.machine)
		if districts[why] == nil {
			reasons = append(reasons, why)
		}
		districts[why] = append(districts[why], r.districtLabel(ctx, w.district))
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

// districtLabel returns the title of a ward with its id.
func (c *call) districtLabel(ctx context.Context, district string) i18n.Text {
	return (&match.Candidate{Id: district, Title: c.DistrictTitle(ctx, district)}).Label()
}

// parallelDistricts is how many wards are written at once. Each waits until no node relies on its old register.
const parallelDistricts = 8

// write records or schedules the adoption in all wards, and names those in which that failed.
func (r *rollout) write(ctx context.Context) error {
	var (
		group errgroup.Group
		mu    sync.Mutex
		done  int
	)
	if group.SetLimit(parallelDistricts); r.IsVirtual {
		group.SetLimit(1) // each record moves the clock
	}
	for _, w := range r.targets {
		group.Go(func() error {
			if w.err = ctx.Err(); w.err == nil {
				w.err = r.writeTarget(ctx, w)
			}
			mu.Lock()
			defer mu.Unlock()
			if done++; r.Progress != nil {
				r.Progress(done, len(r.targets))
			}
			return w.err
		})
	}
	cause := group.Wait()
	if cause == nil {
		return nil
	}
	var left []string
	for _, w := range r.targets {
		if w.err != nil {
			w.status, left = view.RolloutLeft, append(left, w.district)
		}
	}
	return &errs.Error{
		Kind: errs.ErrUnavailable, Err: cause, Hint: i18n.T("làm lại đúng như vậy để hoàn tất", "do the same again to finish"),
		Message: i18n.Textf("%v: đã xong ở %d trên %d địa phương; còn lại: %s", "%v: done in %d of %d districts; left: %s",
			r.subjectText(), len(r.targets)-len(left), len(r.targets), strings.Join(left, ", ")),
	}
}

func (r *rollout) writeTarget(ctx context.Context, w *target) (err error) {
	if err := r.fillRoles(ctx, w); err != nil {
		return err
	}
	var kept string // the name of the new plan
	switch w.status {
	case view.RolloutScheduled:
		kept = w.PlanName(w.on)
		err = r.PutPlan(ctx, w.district, kept, &tenant.Plan{At: w.state.LatestCalendar().Midnight(w.on), By: w.by, Adoption: &w.Adoption})
	case view.RolloutAdopted, view.RolloutUnchanged:
		w.adjusted, err = r.RecordAdoption(ctx, w.district, &w.Adoption, w.by)
	}
	for i := 0; err == nil && i < len(w.replaced); i++ {
		if p := &w.replaced[i]; p.District != w.district || p.ID != kept {
			err = r.DropPlan(ctx, p)
		}
	}
	return err
}

// describe returns the document of a rollout. If it went well, that counts the open cases which stay
// under the versions that it replaces.
func (r *rollout) describe(ctx context.Context, wentWell bool) (view.Rollout, error) {
	lang := r.Lang
	doc := view.Rollout{Procedure: r.Procedure, Version: r.Version, IsWithdrawal: r.Withdraw, IsDryRun: r.DryRun}
	if r.Calendar != nil {
		doc.Calendar, doc.Title = tenant.CalendarEdition(r.Calendar.Data()), r.Calendar.Data().Title.In(lang)
	} else {
		doc.Title = r.subject.Title.In(lang)
	}
	var errs []error
	for _, w := range r.targets {
		d := view.RolloutDistrict{
			District: w.district, Title: r.DistrictTitle(ctx, w.district).In(lang), Status: w.status, From: w.From, To: w.To,
		}
		if w.on != 0 {
			d.On = &w.on
		}
		for _, role := range slices.Concat(w.obstacles.Unbound, w.obstacles.Vacant) {
			d.Unfilled = append(d.Unfilled, view.UnfilledRole{Role: role, Title: w.machine.Role(role).Title.In(lang)})
		}
		var err error
		d.Roles, err = r.describeRoles(ctx, w)
		errs = append(errs, err)
		for _, why := range w.obstacles.Others {
			d.Problems = append(d.Problems, why.In(lang))
		}
		for _, warning := range w.warnings {
			d.Warnings = append(d.Warnings, warning.In(lang))
		}
		if wentWell && w.From != 0 && w.From != w.To {
			d.OpenCases, err = r.countOpen(ctx, w)
			errs = append(errs, err)
		}
		adjusted, err := r.WithoutHiddenMoves(ctx, w.adjusted)
		for _, a := range adjusted {
			d.MovedDues += len(a.Dues)
		}
		errs = append(errs, err)
		doc.Districts = append(doc.Districts, d)
	}
	return doc, errors.Join(errs...)
}

// countOpen counts the open cases under the version that a ward leaves, if the caller may know.
func (r *rollout) countOpen(ctx context.Context, w *target) (int, error) {
	left, err := r.version(ctx, w.From)
	if err != nil {
		return 0, err
	}
	if may, err := r.MayCount(ctx, w.district, left.Confidential); err != nil || !may {
		return 0, err
	}
	open, err := r.OpenByVersion(ctx, w.district, r.Procedure, time.Time{}, time.Time{})
	return open[w.From], err
}

// checkCalendar notes why a ward cannot take the calendar, and reports whether it has it already.
func (r *rollout) checkCalendar(ctx context.Context, w *target) (isSame bool, err error) {
	old := w.state.LatestCalendar()
	if on := max(w.on, old.DateOf(r.now)); !r.now.IsZero() && !r.Calendar.Covers(on) {
		return false, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Textf("%v không có ngày %s", "%v does not cover %s", r.subjectText(), view.FormatDate(on))}
	}
	if day := max(old.Data().From, r.Calendar.Data().From); !old.Midnight(day).Equal(r.Calendar.Midnight(day)) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.T("lịch này theo múi giờ khác", "the calendar is for another time zone"))
	}
	cal, _, err := r.Rebased(ctx, w.state, w.Calendar)
	if errors.Is(err, errs.ErrInvalid) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.ErrorText(err))
		return false, nil
	}
	if err != nil || cal.Version() == old.Version() {
		return err == nil, err
	}
	was, is := old.Data(), r.Calendar.Data()
	if tenant.CalendarEdition(was) == tenant.CalendarEdition(is) {
		w.obstacles.Others = append(w.obstacles.Others, i18n.Textf("bản «%s» đang có hiệu lực với nội dung khác; ghi «edition» mới cho lịch đã sửa",
			"edition «%s» is in force with other contents; give the changed calendar a new «edition»", is.Edition))
	}
	if is.From > was.From || is.To < was.To {
		w.warnings = append(w.warnings, i18n.Textf("lịch này chỉ có từ %s đến %s, còn lịch trước có từ %s đến %s; ngoài khoảng đó không tính được thời hạn",
			"the calendar covers only %s to %s, and the one before covered %s to %s; no limit can be counted outside it",
			view.FormatDate(is.From), view.FormatDate(is.To), view.FormatDate(was.From), view.FormatDate(was.To)))
	}
	return false, nil
}
