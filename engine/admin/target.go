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
	parts        []*target              // what the act does here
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
	if l := x.lineages[district]; l != nil {
		return l, nil
	}
	state, err := x.call.Node.Registers.Refresh(ctx, district)
	if err != nil {
		return nil, errmap.NotFound(err, errmap.NoDistrict(district))
	}
	org := state.Timeline.Latest()
	if by := org.ContinuedBy(); by != "" {
		return nil, &errs.Error{
			Kind: errs.ErrInvalid, Message: i18n.T("«%s» is now part of «%s»", district, by),
			Hint: i18n.T("name that district"),
		}
	}
	l := &lineage{district: district, state: state}
	for _, log := range append([]string{district}, org.Continues()...) {
		plans, err := x.call.Districts.Plans(ctx, log)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for _, p := range plans {
			if p.Adoption != nil {
				l.adoptions = append(l.adoptions, p)
			} else if log == district {
				l.files = append(l.files, p)
			}
		}
	}
	x.lineages[district] = l
	return l, nil
}

// readTarget reads what a district runs of the procedure, and what it has scheduled.
func (r *rollout) readTarget(ctx context.Context, district string) (*target, error) {
	l, err := r.readLineage(ctx, district)
	if err != nil {
		return nil, err
	}
	t := &target{lineage: l, Adoption: districts.Adoption{Procedure: r.Procedure, From: l.state.Timeline.Latest().Version(r.Procedure), To: r.Version}}
	if last := l.state.Timeline.Adoption(r.Procedure); last != nil {
		t.last = *last
	}
	for _, p := range l.adoptions {
		if p.Adoption.Procedure == r.Procedure {
			t.scheduled = append(t.scheduled, p)
		}
	}
	t.replaced = slices.DeleteFunc(slices.Clone(t.scheduled), func(p districts.Plan) bool { return !r.replaces(p.Adoption) })
	return t, nil
}

// replaces reports whether the call replaces a scheduled adoption.
func (r *rollout) replaces(a *districts.Adoption) bool {
	if r.Calendar != nil {
		return districts.CalendarEdition(*a.Calendar) == districts.CalendarEdition(r.Calendar.Data())
	}
	return r.covers(cmp.Or(a.Withdraws, a.To))
}

// checkTargets decides what will happen in each district, and finds the obstacles.
func (r *rollout) checkTargets(ctx context.Context) (err error) {
	for _, t := range r.targets {
		if t.parts == nil {
			if t.by, err = r.Rights.AuthorIn(ctx, t.district); err != nil {
				return err
			}
		}
		t.parts = append(t.parts, t)
		if r.Cancel || r.Withdraw && !r.isInForce(t) {
			if t.status, t.To = RolloutCancelled, t.From; !r.takesBack(t) {
				t.status = RolloutBarred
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

// checkSchedule says what becomes of the district's other plans for the procedure. A withdrawal rewrites those that would
// bring the version back, and those that would take the gap that it leaves for the end of the procedure.
func (r *rollout) checkSchedule(ctx context.Context, t *target) (err error) {
	if r.Calendar != nil || r.Cancel {
		return nil
	}
	for _, p := range t.scheduled {
		if r.replaces(p.Adoption) {
			continue
		}
		a := *p.Adoption
		wasSkipped := p.Adoption.IsBehind("", t.From)
		switch {
		case r.Withdraw && r.bringsBack(p):
			if a.To, err = r.versionBefore(ctx, t); err != nil {
				return err
			}
			r.warnOfReturn(t, a.To)
		case r.Withdraw && r.isInForce(t) && t.To == 0 && a.Withdraws == 0 && a.To != 0:
			a.From = 0
		}
		if a != *p.Adoption {
			p.Adoption = &a
			t.rewritten = append(t.rewritten, p)
		}
		what := i18n.T("version %d of «%v»%v", a.To, r.subject.Title, r.decisionOf(a.To))
		if a.To == 0 || a.Withdraws != 0 {
			what = i18n.T("the withdrawal of «%v»%v", r.subject.Title, r.decisionOf(a.Withdraws))
		}
		isSkipped := wasSkipped
		if p.Date() >= t.on {
			isSkipped = a.IsBehind("", t.To) || slices.ContainsFunc(t.replaced, func(o districts.Plan) bool { return o.ID == p.ID })
		}
		switch date := t.state.Zone().FormatDate(p.Date()); {
		case isSkipped && !wasSkipped:
			t.warnings = append(t.warnings, i18n.T("%v, scheduled for %s, will be skipped, because this change replaces it", what, date))
		case wasSkipped && !isSkipped:
			t.warnings = append(t.warnings, i18n.T("%v is scheduled again, for %s", what, date))
		case !isSkipped:
			t.warnings = append(t.warnings, i18n.T("%v stays scheduled for %s", what, date))
		}
	}
	return nil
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
	isCommon := func(p districts.Plan) bool { return p.Adoption.IsCommon }
	if slices.ContainsFunc(slices.Concat(t.replaced, t.rewritten), isCommon) || t.status != RolloutCancelled && t.UndoesCommon(t.state) {
		denied.Message = i18n.T("in %v this would undo a decision of an administrator of all districts", r.call.Districts.DistrictTitle(ctx, t.district))
		return denied
	}
	if t.To == 0 {
		return nil
	}
	if may, err := r.call.Districts.MayAdoptAlone(ctx, r.Procedure, t.From, t.To, r.withdrawn); may || err != nil {
		return err
	}
	denied.Message = i18n.T("a district can only catch up with the version that most districts run; version %d of «%v» must be adopted by an administrator of all districts", t.To, t.machine.Title)
	return denied
}

// checkTarget sets the version, date and status of an adoption or withdrawal in one district.
func (r *rollout) checkTarget(ctx context.Context, t *target) (err error) {
	t.IsCommon, t.IsEverywhere = r.isCentral, r.isEverywhere
	if r.isList() {
		t.Act = cmp.Or(r.Decision, r.rollouts[0].Procedure)
	}
	if r.Calendar != nil {
		t.Calendar = new(r.Calendar.Data())
		t.FromEdition = t.state.LatestCalendar().Data().Edition
	}
	if r.Withdraw {
		if t.To, err = r.versionBefore(ctx, t); err != nil {
			return err
		}
		if t.Withdraws = r.Version; r.isList() { // the response has the versions of a single procedure
			r.warnOfReturn(t, t.To)
		}
	}
	if t.To != 0 {
		if t.machine, err = r.version(ctx, t.To); err != nil {
			return err
		}
	}
	if t.on, err = r.dateIn(t); err != nil {
		return err
	}
	isSame := t.To == t.From
	if r.Calendar != nil {
		isSame, err = r.checkCalendar(t)
	} else if t.To != 0 && !isSame {
		t.obstacles = source.CheckAdoption(t.state.Timeline.Latest(), t.machine.Machine, t.machine.Definition)
		r.checkCode(t)
		r.warnOfScheduledFiles(t)
		r.warnIfWithdrawn(t)
	}
	switch {
	case hasAny(t.obstacles):
		t.status = RolloutRefused
	case isSame:
		t.status, t.on = RolloutUnchanged, 0
	case t.on != 0:
		t.status = RolloutScheduled
	default:
		t.status = RolloutAdopted
	}
	return err
}

// checkCode refuses a procedure that is new to a district if the district runs or awaits another with the same national
// code and level, or gets one in this call.
func (r *rollout) checkCode(t *target) {
	if r.IsVariant || r.Withdraw || t.From != 0 || len(t.scheduled) > 0 {
		return
	}
	for _, other := range r.sameCode {
		isPlanned := slices.ContainsFunc(t.adoptions, func(p districts.Plan) bool {
			return p.Adoption.Procedure == other.Name && p.Adoption.To == other.Version
		})
		isInCall := slices.ContainsFunc(t.parts, func(o *target) bool { return o.Procedure == other.Name && o.To == other.Version })
		if isPlanned || isInCall || t.state.Timeline.Latest().Version(other.Name) == other.Version {
			t.isDuplicate = true
			t.obstacles.Others = append(t.obstacles.Others, i18n.T("«%v» has the code %s, like «%v»; make it a new version of that procedure, or confirm that it is a variant", t.machine.Title, t.machine.Code, other.Title))
			return
		}
	}
}

func hasAny(o source.Obstacles) bool { return len(o.Unbound)+len(o.Vacant)+len(o.Others) > 0 }

// warnOfScheduledFiles warns if a district is ready for its new version now, but not after one of its scheduled files.
func (r *rollout) warnOfScheduledFiles(t *target) {
	if len(t.files) == 0 || hasAny(t.obstacles) {
		return
	}
	timeline := t.state.Timeline
	file := timeline.Latest().File(t.district, nil)
	for _, p := range t.files {
		next, _, err := p.AppliedTo(file)
		if err != nil { // the change that broke the file has warned of that
			continue
		}
		after, err := timeline.Preview(next)
		if err != nil { // likewise
			continue
		}
		file = next
		if hasAny(source.CheckAdoption(after, t.machine.Machine, t.machine.Definition)) {
			t.warnings = append(t.warnings, i18n.T("after the file scheduled for %s, the district no longer fits this version, for example because a role is vacant; review that file", t.state.Zone().FormatDate(p.Date())))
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
// that is scheduled there waits for its date.
func (r *rollout) versionBefore(ctx context.Context, t *target) (int, error) {
	if r.Version == 0 {
		return 0, nil
	}
	published, err := r.call.Node.Machines.Versions(ctx, r.Procedure)
	published = slices.DeleteFunc(published, func(v int) bool {
		return slices.ContainsFunc(t.scheduled, func(p districts.Plan) bool { return p.Adoption.To == v && p.Adoption.Withdraws == 0 })
	})
	withdrawn := t.state.Timeline.Withdrawn(r.Procedure)
	for _, v := range slices.Backward(r.withdrawn.Without(r.Procedure, append(published, t.state.Timeline.Versions(r.Procedure)...))) {
		if v != 0 && v < cmp.Or(r.lowest, r.Version) && !slices.Contains(withdrawn, v) {
			return v, errmap.Wrap(err)
		}
	}
	return 0, errmap.Wrap(err)
}

// dateIn returns the date on which the adoption takes effect in a district, or 0 for now.
func (r *rollout) dateIn(t *target) (calendar.Date, error) {
	var legal calendar.Date
	if t.To != 0 {
		legal = t.machine.Legal.From
	}
	on := cmp.Or(r.On, legal)
	today := t.state.LatestCalendar().DateOf(r.now)
	switch {
	case r.On != 0 && r.On < today:
		return 0, &errs.Error{
			Kind: errs.ErrInvalid, Message: i18n.T("%s is past", t.state.Zone().FormatDate(r.On)),
			Hint: i18n.T("nothing can be backdated; leave the date out to adopt it now"),
		}
	case on < legal:
		return 0, &errs.Error{
			Kind: errs.ErrInvalid, Hint: i18n.T("choose that date or a later one"),
			Message: i18n.T("version %d of «%v» applies only from %s", t.To, t.machine.Title, t.state.Zone().FormatDate(legal)),
		}
	case t.notBefore > today:
		return t.notBefore, nil
	case on <= today || r.On == 0 && r.now.IsZero(): // a virtual clock has no date before it starts
		return 0, nil
	}
	return on, nil
}

// checkCalendar adds to t the reasons why a district cannot take the calendar, and reports whether the district already
// has it.
func (r *rollout) checkCalendar(t *target) (isSame bool, err error) {
	old := t.state.LatestCalendar()
	if on := max(t.on, old.DateOf(r.now)); !r.now.IsZero() && !r.Calendar.Covers(on) {
		return false, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("%v does not cover %s", r.subjectText(), t.state.Zone().FormatDate(on))}
	}
	if day := max(old.Data().From, r.Calendar.Data().From); !old.Midnight(day).Equal(r.Calendar.Midnight(day)) {
		t.obstacles.Others = append(t.obstacles.Others, i18n.T("the calendar is for another time zone"))
	}
	cal, _, err := districts.RebasedCalendar(t.state, t.Calendar)
	if errors.Is(err, errs.ErrInvalid) {
		t.obstacles.Others = append(t.obstacles.Others, i18n.ErrorText(err))
		return false, nil
	}
	if err != nil || cal.Version() == old.Version() {
		return err == nil, err
	}
	was, is := old.Data(), r.Calendar.Data()
	if districts.CalendarEdition(was) == districts.CalendarEdition(is) {
		t.obstacles.Others = append(t.obstacles.Others, i18n.T("edition «%s» is in force with other contents; give the changed calendar a new «edition»", is.Edition))
	}
	if is.From > was.From || is.To < was.To {
		t.warnings = append(t.warnings, i18n.T("the calendar covers only %s to %s, and the one before covered %s to %s; no limit can be counted outside it", t.state.Zone().FormatDate(is.From), t.state.Zone().FormatDate(is.To), t.state.Zone().FormatDate(was.From), t.state.Zone().FormatDate(was.To)))
	}
	return false, nil
}

// writeLineage records in one transaction what a district gets now, and then changes its plans in another. Plans that
// a withdrawal rewrites come first, because a repeated call would no longer find a reason to rewrite them.
func (x *act) writeLineage(ctx context.Context, l *lineage) (err error) {
	var now []*districts.Adoption
	var planned, replaced, rewritten []districts.Plan
	for _, t := range l.parts {
		replaced = append(replaced, t.replaced...)
		rewritten = append(rewritten, t.rewritten...)
		switch t.status {
		case RolloutScheduled:
			planned = append(planned, districts.Plan{
				District: l.district, ID: t.PlanID(t.on), At: l.state.LatestCalendar().Midnight(t.on), By: l.by, Adoption: &t.Adoption,
			})
		case RolloutAdopted, RolloutUnchanged:
			now = append(now, &t.Adoption)
		}
	}
	if len(rewritten) > 0 {
		if err := x.call.Districts.ReplacePlans(ctx, nil, rewritten, l.by); err != nil {
			return err
		}
	}
	if len(now) > 0 {
		if l.adjusted, err = x.call.Districts.RecordAdoptions(ctx, l.district, now, l.by); err != nil {
			return err
		}
	}
	return x.call.Districts.ReplacePlans(ctx, replaced, planned, l.by)
}
