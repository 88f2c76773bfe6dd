package admin

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// lineage is a district as an [act] has read it, once for all its procedures.
type lineage struct {
	district, by string
	isAllowed    bool // the caller's right has been checked
	state        *register.State
	adoptions    []districts.Plan       // its planned adoptions
	files        []districts.Plan       // its scheduled district files, the earliest first
	targets      []*target              // what the act does here
	adjusted     []scheduler.Adjustment // the open cases whose due dates a calendar moved
	err          error                  // why it was not written
}

// target is the part of a rollout that concerns one district.
type target struct {
	*lineage
	districts.Adoption
	last      organisation.Adoption // its latest recorded adoption, or zero
	scheduled []districts.Plan      // its planned adoptions of the procedure, the earliest first
	notBefore calendar.Date         // when it was scheduled to start the procedure, or 0
	replaced  []districts.Plan      // the plans that the call cancels or replaces
	rewritten []districts.Plan      // the plans that a withdrawal changes
	on        calendar.Date         // 0 for now
	status    RolloutStatus
	machine   catalogue.Published // the version To
	obstacles source.Obstacles
	// isDuplicate reports that one of the obstacles is another procedure with the same code.
	isDuplicate bool
	warnings    []i18n.Text
}

// readLineage reads the register and the plans of a district.
func (x *act) readLineage(ctx context.Context, district string) (*lineage, error) {
	if known := x.lineages[district]; known != nil {
		return known, nil
	}

	state, err := x.Node.Registers.Refresh(ctx, district)
	if err != nil {
		return nil, errmap.NotFound(err, errmap.NoDistrict(district))
	}
	org := state.Timeline.Latest()
	if successor := org.ContinuedBy(); successor != "" {
		return nil, errs.New(errs.ErrInvalid, "«%s» is now part of «%s»", district, successor).
			WithHint("name that district")
	}

	// A merger leaves the planned adoptions of a predecessor in its log, and they apply to this district on their date.
	// The predecessor's scheduled files do not count, because the merger discards them.
	l := &lineage{district: district, state: state}
	for _, log := range append([]string{district}, org.Continues()...) {
		plans, err := x.Districts.Plans(ctx, log)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for _, plan := range plans {
			if plan.Adoption != nil {
				l.adoptions = append(l.adoptions, plan)
			} else if log == district {
				l.files = append(l.files, plan)
			}
		}
	}

	x.lineages[district] = l
	return l, nil
}

// readTarget reads what a district runs of the procedure, and what it has scheduled. For a calendar, r.Procedure is
// empty, which is also the name under which its adoptions are recorded and planned.
func (r *rollout) readTarget(ctx context.Context, district string) (*target, error) {
	l, err := r.readLineage(ctx, district)
	if err != nil {
		return nil, err
	}

	running := l.state.Timeline.Latest().Version(r.Procedure)
	t := &target{lineage: l, Adoption: districts.Adoption{Procedure: r.Procedure, From: running, To: r.Version}}
	if last := l.state.Timeline.Adoption(r.Procedure); last != nil {
		t.last = *last
	}

	for _, plan := range l.adoptions {
		if plan.Adoption.Procedure != r.Procedure {
			continue
		}
		t.scheduled = append(t.scheduled, plan)
		if r.replaces(plan.Adoption) {
			t.replaced = append(t.replaced, plan)
		}
	}
	return t, nil
}

// runsProcedure reports whether the district runs any version of the procedure now.
func (t *target) runsProcedure() bool { return t.From != 0 }

// replaces reports whether the call replaces a scheduled adoption.
func (r *rollout) replaces(a *districts.Adoption) bool {
	if r.req.Calendar != nil {
		return districts.CalendarEdition(*a.Calendar) == districts.CalendarEdition(r.req.Calendar.Data())
	}
	return r.covers(cmp.Or(a.Withdraws, a.To))
}

// checkTargets decides what will happen in each district, and finds the obstacles.
//
// A cancellation leaves a district's version as it is, and so does the withdrawal of a version that the district does
// not run. If no plan is affected either, the district is listed only because the version is being barred.
func (r *rollout) checkTargets(ctx context.Context) (err error) {
	for _, t := range r.targets {
		l := t.lineage
		if l.targets == nil { // the rollouts of one call share the lineage, so look its author up only once
			if l.by, err = r.Rights.AuthorIn(ctx, l.district); err != nil {
				return err
			}
		}
		l.targets = append(l.targets, t)

		keepsVersion := r.req.Cancel || (r.req.Withdraw && !r.isInForce(t))
		if keepsVersion {
			t.To = t.From
			t.status = RolloutBarred
			if r.takesBack(t) {
				t.status = RolloutCancelled
			}
		} else if err := r.checkTarget(ctx, t); err != nil {
			return err
		}

		if err := r.checkSchedule(ctx, t); err != nil {
			return err
		}
		if err := r.checkAuthority(ctx, t); err != nil {
			return err
		}
	}
	return nil
}

// checkSchedule says what becomes of the district's other plans for the procedure.
func (r *rollout) checkSchedule(ctx context.Context, t *target) (err error) {
	if r.req.Calendar != nil || r.req.Cancel {
		return nil
	}

	for _, plan := range t.scheduled {
		if r.replaces(plan.Adoption) {
			continue
		}
		wasSkipped := plan.Adoption.IsBehind("", t.From)
		if r.req.Withdraw {
			if plan, err = r.rewriteForWithdrawal(ctx, t, plan); err != nil {
				return err
			}
		}
		r.warnOfPlan(t, plan, wasSkipped)
	}
	return nil
}

// rewriteForWithdrawal returns a plan as it must be after the withdrawal. If that differs, it is added to t.rewritten.
func (r *rollout) rewriteForWithdrawal(ctx context.Context, t *target, plan districts.Plan) (districts.Plan, error) {
	adoption := *plan.Adoption
	endsProcedure := r.isInForce(t) && t.To == 0
	isPlainAdoption := adoption.Withdraws == 0 && adoption.To != 0

	switch {
	case r.bringsBack(plan):
		// The plan withdraws a higher version, and must not return to the one that this call withdraws.
		earlier, err := r.versionBefore(ctx, t)
		if err != nil {
			return districts.Plan{}, err
		}
		adoption.To = earlier
		r.warnOfReturn(t, earlier)
	case endsProcedure && isPlainAdoption:
		// The plan would be skipped on its date, because the district would seem to have dropped the procedure. That
		// is right for a planned withdrawal, which has nothing left to withdraw, but an upgrade must keep its date.
		// With a From of 0, it counts as decided for a district that runs no version.
		adoption.From = 0
	}

	if adoption != *plan.Adoption {
		plan.Adoption = &adoption
		t.rewritten = append(t.rewritten, plan)
	}
	return plan, nil
}

// warnOfPlan tells the caller whether a plan will still take effect. wasSkipped says whether the plan would have been
// skipped without this call. A plan that is skipped either way gets no warning.
func (r *rollout) warnOfPlan(t *target, plan districts.Plan, wasSkipped bool) {
	planned := plan.Adoption
	// A plan that returns to an earlier version is named by the decision that it withdraws, not by that version. One
	// that withdraws every version has no Withdraws, and is known by its To of 0.
	what := i18n.T("version %d of «%v»%v", planned.To, r.subject.Title, r.decisionOf(planned.To))
	if planned.To == 0 || planned.Withdraws != 0 {
		what = i18n.T("the withdrawal of «%v»%v", r.subject.Title, r.decisionOf(planned.Withdraws))
	}

	// A plan from the date of the change onwards meets the new version, and is judged by it. An earlier plan is
	// recorded before the change takes effect, so its fate stays the same.
	isSkipped := wasSkipped
	if plan.Date() >= t.on {
		// checkSchedule leaves out the plans for the call's own versions, but joinsStart replaces lower ones too.
		isReplaced := slices.ContainsFunc(t.replaced, func(other districts.Plan) bool { return other.ID == plan.ID })
		isSkipped = planned.IsBehind("", t.To) || isReplaced
	}

	switch date := t.state.Zone().FormatDate(plan.Date()); {
	case isSkipped && !wasSkipped:
		t.warnings = append(t.warnings, i18n.T("%v, scheduled for %s, will be skipped, because this change replaces it", what, date))
	case wasSkipped && !isSkipped:
		t.warnings = append(t.warnings, i18n.T("%v is scheduled again, for %s", what, date))
	case !isSkipped:
		t.warnings = append(t.warnings, i18n.T("%v stays scheduled for %s", what, date))
	}
}

// warnOfReturn names the version to which a withdrawal takes a district. All procedures that end share one sentence.
func (r *rollout) warnOfReturn(t *target, version int) {
	text := i18n.T("procedures with no earlier version to return to take no new cases")
	if version != 0 {
		text = i18n.T("«%v» returns to version %d%v", r.subject.Title, version, r.decisionOf(version))
	}
	t.warnings = append(t.warnings, text)
}

// decisionOf returns the decision of a version in brackets, after a space, or the zero text if the version names none.
func (r *rollout) decisionOf(version int) i18n.Text {
	if r.decisions[version] == "" {
		return i18n.Text{}
	}
	return i18n.T(" (decision %s)", r.decisions[version])
}

// checkAuthority returns ErrDenied if the change in a district needs a central administrator and the caller is not one.
func (r *rollout) checkAuthority(ctx context.Context, t *target) error {
	if r.isCentral {
		return nil
	}

	denied := &errs.Error{Kind: errs.ErrDenied, Hint: i18n.T("ask them to change it")}
	if t.overridesCentralDecision() {
		title := r.Districts.DistrictTitle(ctx, t.district)
		denied.Message = i18n.T("in %v this would undo a decision of an administrator of all districts", title)
		return denied
	}
	if t.To == 0 { // a calendar, or the district is left without the procedure: no version is chosen
		return nil
	}

	mayAdopt, err := r.Districts.MayAdoptAlone(ctx, r.Procedure, t.From, t.To, r.withdrawn)
	if err != nil {
		return err
	}
	if !mayAdopt {
		denied.Message = i18n.T("a district can only catch up with the version that most districts run; version %d of «%v» must be adopted by an administrator of all districts", t.To, t.machine.Title)
		return denied
	}
	return nil
}

// overridesCentralDecision reports whether the change would undo what a central administrator has scheduled or adopted.
func (t *target) overridesCentralDecision() bool {
	isCentralPlan := func(p districts.Plan) bool { return p.Adoption.IsCommon }
	if slices.ContainsFunc(slices.Concat(t.replaced, t.rewritten), isCentralPlan) {
		return true
	}
	return t.status != RolloutCancelled && t.UndoesCommon(t.state)
}

// checkTarget sets the version, date and status of an adoption or withdrawal in one district.
func (r *rollout) checkTarget(ctx context.Context, t *target) error {
	if err := r.completeAdoption(ctx, t); err != nil {
		return err
	}
	isSame, err := r.findObstacles(t)
	if err != nil {
		return err
	}

	switch {
	case hasAny(t.obstacles):
		t.status = RolloutRefused
	case isSame:
		t.status = RolloutUnchanged
		t.on = 0 // the district already has it, so there is no date to wait for
	case t.on != 0:
		t.status = RolloutScheduled
	default:
		t.status = RolloutAdopted
	}
	return nil
}

// completeAdoption fills in what the district gets, and on which date.
func (r *rollout) completeAdoption(ctx context.Context, tgt *target) (err error) {
	tgt.IsCommon = r.isCentral
	tgt.IsEverywhere = r.isEverywhere // so that a repeated call can finish an interrupted rollout; see goesEverywhere
	if r.isList() {
		// The adoptions of one list share this text. If a scheduled one is held up, the others of its date then wait
		// for it, so that the district does not get half of a decision. A list of files has no decision to be named by,
		// so its first procedure stands for it.
		tgt.Act = cmp.Or(r.req.Decision, r.rollouts[0].Procedure)
	}
	if r.req.Calendar != nil {
		tgt.Calendar = new(r.req.Calendar.Data())
		// On its date, a plan compares this with the district's edition, to notice a change of calendar since.
		tgt.FromEdition = tgt.state.LatestCalendar().Data().Edition
	}

	if r.req.Withdraw {
		if tgt.To, err = r.versionBefore(ctx, tgt); err != nil {
			return err
		}
		tgt.Withdraws = r.Version
		if r.isList() { // for a single procedure, the response has the versions anyway
			r.warnOfReturn(tgt, tgt.To)
		}
	}

	// To is 0 for a calendar, and for a withdrawal that leaves the district with no version.
	if tgt.To != 0 {
		if tgt.machine, err = r.version(ctx, tgt.To); err != nil {
			return err
		}
	}
	tgt.on, err = r.dateIn(tgt)
	return err
}

// findObstacles adds its obstacles and warnings to t, and reports whether the district already has what it would get.
func (r *rollout) findObstacles(t *target) (isSame bool, err error) {
	if r.req.Calendar != nil {
		return r.checkCalendar(t)
	}

	isSame = t.To == t.From
	if t.To != 0 && !isSame {
		t.obstacles = source.CheckAdoption(t.state.Timeline.Latest(), t.machine.Machine, t.machine.Definition)
		r.checkCode(t)
		t.listUnboundOffices()
		r.warnOfScheduledFiles(t)
		r.warnIfWithdrawn(t)
	}
	return isSame, nil
}

// listUnboundOffices warns of each office of the new version that the district has not bound. That is no obstacle, but
// the office will get no request.
func (t *target) listUnboundOffices() {
	org := t.state.Timeline.Latest()
	machine := t.machine.Machine
	for _, role := range machine.Roles {
		isUnbound := org.BoundUnits(machine.Name, role.Name) == nil
		if isUnbound && machine.IsOffice(role.Name) && machine.MayBeUnbound(role.Name) {
			warning := i18n.T("the office «%v» (%s) is not bound, so the desk will record its answers", role.Title, role.Name)
			t.warnings = append(t.warnings, warning)
		}
	}
}

// checkCode refuses a procedure that is new to a district if the district runs or awaits another with the same national
// code and level, or gets one in this call. A confirmed variant and a withdrawal are exempt.
func (r *rollout) checkCode(t *target) {
	isNew := t.From == 0 && len(t.scheduled) == 0
	if !isNew || r.req.IsVariant || r.req.Withdraw {
		return
	}

	for _, other := range r.sameCode {
		if t.runsOrAwaits(other.Name, other.Version) {
			why := i18n.T("«%v» has the code %s, like «%v»; make it a new version of that procedure, or confirm that it is a variant", t.machine.Title, t.machine.Code, other.Title)
			t.obstacles.Others = append(t.obstacles.Others, why)
			t.isDuplicate = true
			return
		}
	}
}

// runsOrAwaits reports whether the district runs a version of a procedure, has it scheduled, or gets it in this call.
func (l *lineage) runsOrAwaits(name string, version int) bool {
	isPlanned := slices.ContainsFunc(l.adoptions, func(p districts.Plan) bool {
		return p.Adoption.Procedure == name && p.Adoption.To == version
	})
	isInCall := slices.ContainsFunc(l.targets, func(t *target) bool { return t.Procedure == name && t.To == version })
	return isPlanned || isInCall || l.state.Timeline.Latest().Version(name) == version
}

func hasAny(o source.Obstacles) bool { return len(o.Unbound)+len(o.Vacant)+len(o.Others) > 0 }

// warnOfScheduledFiles warns if a district is ready for its new version now, but not after one of its scheduled files.
func (r *rollout) warnOfScheduledFiles(t *target) {
	// A district with obstacles is refused anyway, and the warning would blame a file for what is wrong already.
	if len(t.files) == 0 || hasAny(t.obstacles) {
		return
	}

	timeline := t.state.Timeline
	file := timeline.Latest().File(t.district, nil)
	for _, plan := range t.files {
		next, _, err := plan.AppliedTo(file)
		// A file that does not apply or is invalid by now leaves no organisation to check the version against. That is
		// no fault of this adoption, so the files after it are tried without it.
		if err != nil {
			continue
		}
		after, err := timeline.Preview(next)
		if err != nil {
			continue
		}
		file = next

		if hasAny(source.CheckAdoption(after, t.machine.Machine, t.machine.Definition)) {
			date := t.state.Zone().FormatDate(plan.Date())
			t.warnings = append(t.warnings, i18n.T("after the file scheduled for %s, the district no longer fits this version, for example because a role is vacant; review that file", date))
			return
		}
	}
}

// warnIfWithdrawn warns if a district gets a version that was withdrawn. The procedures of a list share one sentence.
func (r *rollout) warnIfWithdrawn(t *target) {
	if !r.withdrawn.Has(r.Procedure, t.To) && !slices.Contains(t.state.Timeline.Withdrawn(r.Procedure), t.To) {
		return
	}

	text := i18n.T("version %d was withdrawn earlier; check that it is not faulty", t.To)
	if r.isList() {
		text = i18n.T("one or more of these versions were withdrawn earlier; check that they are not faulty")
	}
	t.warnings = append(t.warnings, text)
}

// versionBefore returns the version to which a district returns after a withdrawal, or 0 if there is none. A version
// that the district has never run is passed over if it is scheduled there, so that it waits for its date.
func (r *rollout) versionBefore(ctx context.Context, t *target) (int, error) {
	// Version 0 withdraws every version, so none is left to return to.
	if r.Version == 0 {
		return 0, nil
	}

	published, err := r.Node.Machines.Versions(ctx, r.Procedure)
	if err != nil {
		return 0, errmap.Wrap(err)
	}
	published = slices.DeleteFunc(published, t.awaitsVersion)

	// The search runs backwards, so the versions that the district has run come before the other published ones. Among
	// them, 0 stands for a time in which it ran none.
	candidates := append(published, t.state.Timeline.Versions(r.Procedure)...)
	candidates = r.withdrawn.Without(r.Procedure, candidates)
	// Besides the versions that are withdrawn from all districts, those that this one has gone back from are ruled out.
	withdrawnHere := t.state.Timeline.Withdrawn(r.Procedure)
	for _, version := range slices.Backward(candidates) {
		// A decision or a list may withdraw several versions, from r.lowest on, and the district must return to none of
		// them. For a procedure that is named alone, r.lowest is 0.
		isEarlier := version != 0 && version < cmp.Or(r.lowest, r.Version)
		if isEarlier && !slices.Contains(withdrawnHere, version) {
			return version, nil
		}
	}
	return 0, nil
}

// awaitsVersion reports whether the district is scheduled to adopt a version. A return to it does not count.
func (t *target) awaitsVersion(version int) bool {
	return slices.ContainsFunc(t.scheduled, func(p districts.Plan) bool {
		return p.Adoption.To == version && p.Adoption.Withdraws == 0
	})
}

// dateIn returns the date on which the adoption takes effect in a district, or 0 for now.
func (r *rollout) dateIn(t *target) (calendar.Date, error) {
	// The default date is the one from which the version applies in law. A calendar, or the end of a procedure, has no
	// version and so no such date.
	var legal calendar.Date
	if t.To != 0 {
		legal = t.machine.Legal.From
	}
	asked := r.req.On
	on := cmp.Or(asked, legal)
	today := t.state.LatestCalendar().DateOf(r.now)
	format := t.state.Zone().FormatDate

	switch {
	case asked != 0 && asked < today:
		return 0, errs.New(errs.ErrInvalid, "%s is past", format(asked)).
			WithHint("nothing can be backdated; leave the date out to adopt it now")
	case on < legal:
		return 0, errs.New(errs.ErrInvalid, "version %d of «%v» applies only from %s", t.To, t.machine.Title, format(legal)).
			WithHint("choose that date or a later one")
	case t.notBefore > today: // the district keeps the date on which it was to start the procedure; see joinsStart
		return t.notBefore, nil
	case on <= today:
		return 0, nil
	case asked == 0 && r.now.IsZero():
		// A virtual clock has no date before it starts, so any legal date would seem to lie ahead. The version is
		// recorded at once, unless the caller has asked for a date.
		return 0, nil
	}
	return on, nil
}

// checkCalendar adds to tgt the obstacles to a district's taking the calendar, and reports whether the district
// already has it. A calendar that does not cover the date of the adoption is an error instead.
func (r *rollout) checkCalendar(tgt *target) (isSame bool, err error) {
	current := tgt.state.LatestCalendar()
	adopted := r.req.Calendar
	// r.now is zero on a virtual clock that has not started, and there is then no date to check.
	if on := max(tgt.on, current.DateOf(r.now)); !r.now.IsZero() && !adopted.Covers(on) {
		return false, errs.New(errs.ErrInvalid, "%v does not cover %s", r.subjectText(), tgt.state.Zone().FormatDate(on))
	}
	// Compare the time zones by the instant at which the same date begins in both calendars.
	if day := max(current.Data().From, adopted.Data().From); !current.Midnight(day).Equal(adopted.Midnight(day)) {
		tgt.obstacles.Others = append(tgt.obstacles.Others, i18n.T("the calendar is for another time zone"))
	}

	// The district keeps its own hours and closures on top of the new calendar. If they do not fit it, that is an
	// obstacle in this district and not an error, so that the other districts are still checked.
	rebased, err := districts.RebasedCalendar(tgt.state, tgt.Calendar, tgt.on, r.now)
	if errors.Is(err, errs.ErrInvalid) {
		tgt.obstacles.Others = append(tgt.obstacles.Others, i18n.ErrorText(err))
		return false, nil
	}
	if err != nil {
		return false, err
	}
	// An unchanged calendar may keep its edition, which checkEdition would refuse.
	if rebased.Version() == current.Version() {
		return true, nil
	}
	tgt.checkEdition(current.Data(), adopted.Data())
	return false, nil
}

// checkEdition refuses a changed calendar that keeps the edition in force, and warns if it covers less than before.
func (t *target) checkEdition(before, after calendar.Data) {
	if districts.CalendarEdition(before) == districts.CalendarEdition(after) {
		why := i18n.T("edition «%s» is in force with other contents; give the changed calendar a new «edition»", after.Edition)
		t.obstacles.Others = append(t.obstacles.Others, why)
	}

	if after.From > before.From || after.To < before.To {
		format := t.state.Zone().FormatDate
		t.warnings = append(t.warnings, i18n.T(
			"the calendar covers only %s to %s, and the one before covered %s to %s; no limit can be counted outside it",
			format(after.From), format(after.To), format(before.From), format(before.To),
		))
	}
}
