package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// rollout is the part of an [act] that concerns one procedure, or the calendar.
type rollout struct {
	*act
	Procedure string
	// Version is the version that is meant. A decision may have several versions of a procedure, of which lowest is the
	// first; all of them are cancelled or withdrawn together.
	Version, lowest int
	isEverywhere    bool                // the procedure is being introduced in all districts
	isAmended       bool                // some district was left alone, because it has a higher version
	subject         catalogue.Published // the version; zero for a calendar
	sameCode        []catalogue.Listed  // the versions of other procedures that have its code and level
	decisions       map[int]string      // the decision of each published version
	targets         []*target
}

// findSubject finds the version of the procedure.
func (r *rollout) findSubject(ctx context.Context) (err error) {
	if parent, child := procedure.SplitOpinion(r.Procedure); child != "" {
		return errs.New(errs.ErrInvalid, "an opinion comes with its procedure and is not adopted separately; name «%s» instead", parent)
	}
	if r.Version == 0 && !r.Cancel && !r.Withdraw {
		versions, err := r.call.Node.Machines.Versions(ctx, r.Procedure)
		if err != nil {
			return errmap.Wrap(err)
		}
		if r.Version = slices.Max(append(r.withdrawn.Without(r.Procedure, versions), 0)); !r.isCentral {
			if r.Version, err = r.call.Districts.UsualVersion(ctx, r.Procedure, r.withdrawn); err != nil {
				return err
			}
		}
	}
	r.subject, err = r.call.Districts.Procedure(ctx, r.Procedure, r.Version)
	if errors.Is(err, errs.ErrNotFound) && !r.Cancel && !r.Withdraw {
		err = r.publishShipped(ctx, err)
	}
	if err != nil {
		return err
	}
	if !r.Cancel && !r.Withdraw {
		r.Version = r.subject.Version
	}
	return nil
}

// publishShipped publishes the version from Config.Procedures, as loading a district file would. This happens before
// any district is checked, because a district can bind only the roles of published procedures. It returns the error
// missing if the version is not there either.
func (r *rollout) publishShipped(ctx context.Context, missing error) error {
	version := cmp.Or(r.Version, districts.DeclaredVersion(r.Procedure, r.Config.Procedures))
	file, err := r.call.Districts.FindProcedureFile(organisation.Procedure{Name: r.Procedure, Version: version}, nil)
	if err != nil || file.Text == nil {
		return missing
	}
	compiled, publish, err := r.call.Node.Machines.Prepare(ctx, []engine.File{file}, nil, r.Config.Procedures)
	if faulty, ok := errors.AsType[*source.Error](err); ok && slices.ContainsFunc(faulty.Faults, func(f source.Fault) bool { return f.Code == "C34" }) {
		return &errs.Error{
			Kind: errs.ErrInvalid, Err: err, Message: i18n.T("version %d of «%s» cannot open the parts that are published here", version, r.Procedure),
			Hint: i18n.T("adopt the new versions of its parts first"),
		}
	}
	if err != nil {
		return errmap.WrapFileError(err)
	}
	if !r.DryRun {
		if err := publish(ctx); err != nil {
			return errmap.WrapFileError(err)
		}
	}
	if r.subject = compiled[0]; r.subject.Name != r.Procedure || r.subject.Version != version {
		return missing
	}
	return nil
}

// covers reports whether a version is among those that are meant.
func (r *rollout) covers(version int) bool {
	return r.Version == 0 || cmp.Or(r.lowest, r.Version) <= version && version <= r.Version
}

// findTargets finds the districts that the procedure or calendar concerns, and checks the caller's right in each.
func (r *rollout) findTargets(ctx context.Context) error {
	names := slices.Compact(slices.Sorted(slices.Values(r.Districts)))
	if own := r.Within; own != "" && len(names) == 0 {
		names = []string{own}
	} else if r.IsConfined && !slices.Equal(names, []string{own}) {
		return errs.New(errs.ErrInvalid, "the list names another district")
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
	if r.isList() {
		r.isAmended = slices.ContainsFunc(r.targets, r.hasAmended)
		r.targets = slices.DeleteFunc(r.targets, func(t *target) bool { return r.hasAmended(t) && !r.Cancel && !r.Withdraw || r.isOfOtherLevel(t) })
	}
	if r.Cancel || r.Withdraw && !r.barsUnused() {
		r.targets = slices.DeleteFunc(r.targets, func(t *target) bool { return !r.takesBack(t) })
	}
	return r.checkRights(ctx)
}

// hasAmended reports whether a district runs a higher version.
func (r *rollout) hasAmended(t *target) bool { return t.From > r.Version }

// isOfOtherLevel reports whether a call with procedures of both levels would bring this one to a district of the other.
func (r *rollout) isOfOtherLevel(t *target) bool {
	if !r.hasBothLevels || t.From != 0 || len(t.scheduled) > 0 {
		return false
	}
	units := t.state.Timeline.Latest().Units()
	has := func(level string) bool {
		return slices.ContainsFunc(units, func(u organisation.Unit) bool { return u.Level == level })
	}
	return r.isOfProvince() != (has("province") && !has("commune"))
}

// isOfProvince reports whether the procedure has a level above the commune.
func (r *rollout) isOfProvince() bool {
	return r.Calendar == nil && cmp.Or(r.subject.Level, "commune") != "commune"
}

// districtsToRead returns the candidate districts for a call that names none. Where the caller has no post, it only
// matters whether the call concerns any such district, because the call is then denied. One district therefore
// represents all others that run and have scheduled the same.
func (r *rollout) districtsToRead(ctx context.Context) (names []string, err error) {
	all, err := r.call.Districts.AllMetadata(ctx)
	if err != nil || r.isCentral {
		return districts.DistrictsOf(all), err
	}
	scope, err := r.Scope(ctx)
	if err != nil {
		return nil, err
	}
	plans, err := r.call.Districts.UncheckedPlans(ctx, "")
	awaits := map[string]string{} // by district
	for _, p := range plans {
		if a := p.Adoption; a != nil && a.Procedure == r.Procedure {
			awaits[p.District] += fmt.Sprintln(a.To, r.replaces(a))
		}
	}
	withPost, seen := districts.NamesOf(scope), map[string]bool{}
	for _, lineage := range all {
		kind := fmt.Sprintln(lineage.Run(r.Procedure).Version, districts.BaseCalendarName(calendar.Data{Name: lineage.Calendar}), lineage.OnlyOversees, awaits[lineage.District])
		for _, log := range lineage.Continues {
			kind += awaits[log]
		}
		_, hasPost := slices.BinarySearch(withPost, lineage.District)
		if hasPost || !seen[kind] {
			names = append(names, lineage.District)
		}
		seen[kind] = seen[kind] || !hasPost
	}
	return names, errmap.Wrap(err)
}

// checkRights returns ErrDenied unless the caller may adopt in every target.
func (r *rollout) checkRights(ctx context.Context) error {
	for _, t := range r.targets {
		if t.isAllowed {
			continue
		}
		err := r.call.Rights.Check(ctx, auth.OpProcedureAdopt, t.district, "")
		t.isAllowed = err == nil
		if errors.Is(err, errs.ErrDenied) {
			return &errs.Error{
				Kind: errs.ErrDenied, Message: i18n.T("you do not administer %v", r.call.Districts.DistrictTitle(ctx, t.district)),
				Hint: i18n.T("name only districts that you administer"),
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
			return districts.BaseCalendarName(t.state.LatestCalendar().Data()) == r.Calendar.Name()
		}
	} else if !r.isOfProvince() && (!slices.ContainsFunc(r.targets, isConcerned) || slices.ContainsFunc(r.targets, wasBrought)) {
		r.isEverywhere = true
		isConcerned = func(t *target) bool { return !t.state.Timeline.Latest().OnlyOversees() && !r.skipsDepartment(t) }
	}
	r.targets = slices.DeleteFunc(r.targets, func(t *target) bool { return !r.joinsStart(t) && !isConcerned(t) })
}

// skipsDepartment reports whether the procedure is one of communes, and is new to a district whose units state only other
// levels. Only a central caller skips such a district: for any other, it may represent wards; see districtsToRead.
func (r *rollout) skipsDepartment(t *target) bool {
	if !r.isCentral || r.subject.Level != "commune" || t.From != 0 {
		return false
	}
	statesLevel := false
	for _, u := range t.state.Timeline.Latest().Units() {
		if u.Level == "commune" {
			return false
		}
		statesLevel = statesLevel || u.Level != ""
	}
	return statesLevel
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
			t.notBefore = cmp.Or(t.notBefore, p.Date())
			t.replaced = append(t.replaced, p)
		}
	}
	return joins
}

// addsBar reports whether the call withdraws from all districts a version that is not barred yet.
func (r *rollout) addsBar() bool {
	return r.Withdraw && r.isForAll && r.Version != 0 && !r.withdrawn.Has(r.Procedure, r.Version)
}

// barsUnused reports whether the call only bars one version, which no district runs or has scheduled.
func (r *rollout) barsUnused() bool {
	return r.addsBar() && !r.isList() && !slices.ContainsFunc(r.targets, r.takesBack)
}

// takesBack reports whether a district has something to cancel or withdraw.
func (r *rollout) takesBack(t *target) bool {
	return len(t.replaced) > 0 || r.Withdraw && (r.isInForce(t) || slices.ContainsFunc(t.scheduled, r.bringsBack))
}

// bringsBack reports whether a plan withdraws a higher version, and returns to one that the call names.
func (r *rollout) bringsBack(p districts.Plan) bool {
	return !r.replaces(p.Adoption) && r.covers(p.Adoption.To)
}

// isInForce reports whether a district runs the version that the call names.
func (r *rollout) isInForce(t *target) bool {
	return t.From != 0 && r.covers(t.From)
}

// withdrawals returns the bars that the call puts on versions, or lifts. Withdrawing a version from all districts
// bars it. Adopting the version for all districts, or cancelling its withdrawal, lifts the bar.
func (r *rollout) withdrawals() (changes []register.Withdrawal) {
	if !r.isForAll || r.Version == 0 || len(r.targets) == 0 && !r.isAmended && !r.Withdraw {
		return nil
	}
	for version := cmp.Or(r.lowest, r.Version); version <= r.Version; version++ {
		lifts := r.isBarredAnywhere(version) && (r.Cancel || version == r.Version)
		if r.Withdraw || lifts {
			changes = append(changes, register.Withdrawal{Procedure: r.Procedure, Version: version, IsLifted: !r.Withdraw})
		}
	}
	return changes
}

// isBarredAnywhere reports whether a version is barred, or a district still says so because the lifting was interrupted.
func (r *rollout) isBarredAnywhere(version int) bool {
	bars := func(w register.Withdrawal) bool {
		return w.Procedure == r.Procedure && w.Version == version && !w.IsLifted
	}
	return r.withdrawn.Has(r.Procedure, version) || slices.ContainsFunc(r.targets, func(t *target) bool {
		return slices.ContainsFunc(t.state.Withdrawals(), bars)
	})
}

// version returns a published version of the procedure. The subject counts as published.
func (r *rollout) version(ctx context.Context, number int) (catalogue.Published, error) {
	p, err := r.call.Node.Machines.Find(ctx, r.Procedure, number)
	if errors.Is(err, store.ErrNotFound) && number == r.Version {
		return r.subject, nil
	}
	return p, errmap.Wrap(err)
}
