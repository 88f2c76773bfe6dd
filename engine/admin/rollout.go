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

// findSubject finds the version of the procedure, and sets r.Version if the request names none. For a cancellation or a
// withdrawal it leaves a Version of 0 as it is, because that means every version.
func (r *rollout) findSubject(ctx context.Context) (err error) {
	if parent, child := procedure.SplitRequest(r.Procedure); child != "" {
		return errs.New(errs.ErrInvalid, "an opinion comes with its procedure and is not adopted separately; name «%s» instead", parent)
	}
	// A version that is not published cannot have been adopted, so an undo does not publish a shipped file.
	if r.req.isUndo() {
		r.subject, err = r.Districts.Procedure(ctx, r.Procedure, r.Version)
		return err
	}

	if r.Version == 0 {
		if r.Version, err = r.defaultVersion(ctx); err != nil {
			return err
		}
	}

	// Version is still 0 if there was no default. The subject then supplies the number.
	r.subject, err = r.Districts.Procedure(ctx, r.Procedure, r.Version)
	if errors.Is(err, errs.ErrNotFound) {
		err = r.publishShipped(ctx, err)
	}
	if err != nil {
		return err
	}
	r.Version = r.subject.Version
	return nil
}

// defaultVersion returns the version for an adoption that names none, or 0 if there is none. A central administrator
// gets the highest that is not withdrawn. Others may only catch up with the version that most districts run.
func (r *rollout) defaultVersion(ctx context.Context) (int, error) {
	versions, err := r.Node.Machines.Versions(ctx, r.Procedure)
	if err != nil {
		return 0, errmap.Wrap(err)
	}
	if !r.isCentral {
		return r.Districts.UsualVersion(ctx, r.Procedure, r.withdrawn)
	}
	available := r.withdrawn.Without(r.Procedure, versions)
	return slices.Max(append(available, 0)), nil
}

// publishShipped publishes the version from Config.Procedures, as loading a district file would. This happens before
// any district is checked, because a district can bind only the roles of published procedures. A dry run only compiles
// the file. It returns the error missing if the version is not there either.
func (r *rollout) publishShipped(ctx context.Context, missing error) error {
	// r.Version is 0 if the caller has named no version and the catalogue offers no default. The shipped file then
	// says which version is meant.
	version := cmp.Or(r.Version, districts.DeclaredVersion(r.Procedure, r.Config.Procedures))
	file, err := r.Districts.FindProcedureFile(organisation.Procedure{Name: r.Procedure, Version: version}, nil)
	if err != nil {
		return errmap.WrapFileError(err)
	}
	if file.Text == nil {
		return missing
	}

	compiled, publish, err := r.Node.Machines.Prepare(ctx, []engine.File{file}, nil, r.Config.Procedures)
	// This fault can be cured without editing the shipped file, so it gets a hint instead of a list of faults.
	if isPartMismatch(err) {
		return &errs.Error{
			Kind:    errs.ErrInvalid,
			Message: i18n.T("version %d of «%s» cannot open the parts that are published here", version, r.Procedure),
			Hint:    i18n.T("adopt the new versions of its parts first"),
			Err:     err,
		}
	}
	if err != nil {
		return errmap.WrapFileError(err)
	}

	if !r.req.DryRun {
		if err := publish(ctx); err != nil {
			return errmap.WrapFileError(err)
		}
	}

	// This is a safeguard: FindProcedureFile passes over a file that declares another procedure or version.
	r.subject = compiled[0]
	if r.subject.Name != r.Procedure || r.subject.Version != version {
		return missing
	}
	return nil
}

// isPartMismatch reports whether err says that a procedure does not pass the values which one of its parts needs.
func isPartMismatch(err error) bool {
	faulty, ok := errors.AsType[*source.Error](err)
	return ok && slices.ContainsFunc(faulty.Faults, func(f source.Fault) bool { return f.Code == codePartMismatch })
}

// listing returns the subject as the catalogue would list it.
func (r *rollout) listing() catalogue.Listed {
	return catalogue.Listed{Heading: source.Heading{
		Name:    r.Procedure,
		Version: r.Version,
		Title:   r.subject.Title,
		Code:    r.subject.Code,
		Level:   r.subject.Level,
	}}
}

// noteRelatedVersions sets r.decisions and r.sameCode from the catalogue.
func (r *rollout) noteRelatedVersions(published []catalogue.Listed) {
	own := r.listing()
	r.decisions = map[int]string{}
	for _, other := range published {
		if other.Name == own.Name {
			r.decisions[other.Version] = other.Decision
		} else if own.HasCodeOf(other.Heading) {
			r.sameCode = append(r.sameCode, other)
		}
	}
}

// covers reports whether a version is among those that are meant.
func (r *rollout) covers(version int) bool {
	if r.Version == 0 {
		return true
	}
	return cmp.Or(r.lowest, r.Version) <= version && version <= r.Version
}

// findTargets finds the districts that the procedure or calendar concerns, and checks the caller's right in each.
func (r *rollout) findTargets(ctx context.Context) error {
	names, err := r.namedDistricts()
	if err != nil {
		return err
	}
	isNamed := len(names) > 0
	// Only a call for all districts bars a version or lifts the bar; see withdrawals.
	r.isForAll = r.isCentral && !isNamed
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

	if isNamed {
		// The right is needed in every named district, even in one that dropUnaffected is about to remove. Otherwise
		// cancelling in a district that the caller does not administer would be denied only if it had a plan to cancel.
		if err := r.checkRights(ctx); err != nil {
			return err
		}
	} else {
		r.keepConcerned()
	}

	// If no district is named, the right is needed only in the targets that remain. Named ones were checked above, and
	// checkRights skips them.
	r.dropUnaffected()
	return r.checkRights(ctx)
}

// namedDistricts returns the sorted ids of the districts that the request names, or else the client's district, if it
// has one.
func (x *act) namedDistricts() ([]string, error) {
	names := slices.Compact(slices.Sorted(slices.Values(x.req.Districts)))
	own := []string{x.Within}
	if x.Within != "" && len(names) == 0 {
		return own, nil
	}
	if x.IsConfined && !slices.Equal(names, own) {
		return nil, errs.New(errs.ErrInvalid, "the list names another district")
	}
	return names, nil
}

// dropUnaffected removes the targets that a list leaves alone, and those that have nothing to cancel or withdraw.
func (r *rollout) dropUnaffected() {
	if r.isList() {
		r.isAmended = slices.ContainsFunc(r.targets, r.hasAmended)
		r.targets = slices.DeleteFunc(r.targets, func(t *target) bool {
			wouldDowngrade := r.hasAmended(t) && !r.req.isUndo()
			return wouldDowngrade || r.isOfOtherLevel(t)
		})
	}

	// A withdrawal that only bars a version keeps its targets, which the response lists as barred.
	if r.req.Cancel || (r.req.Withdraw && !r.barsUnused()) {
		r.targets = slices.DeleteFunc(r.targets, func(t *target) bool { return !r.takesBack(t) })
	}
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
	isProvincialDistrict := has("province") && !has("commune")
	return r.isOfProvince() != isProvincialDistrict
}

// isOfProvince reports whether the procedure has a level above the commune.
func (r *rollout) isOfProvince() bool {
	return r.req.Calendar == nil && cmp.Or(r.subject.Level, "commune") != "commune"
}

// districtsToRead returns the candidate districts for a call that names none. Where the caller has no post, it only
// matters whether the call concerns any such district, because the call is then denied. One district therefore
// represents all others that run and have scheduled the same, which saves reading the register of each.
func (r *rollout) districtsToRead(ctx context.Context) (names []string, err error) {
	all, err := r.Districts.AllMetadata(ctx)
	if err != nil {
		return nil, err
	}
	// A central administrator has the right everywhere, and each district must be written, so none represents another.
	if r.isCentral {
		return districts.DistrictsOf(all), nil
	}

	scope, err := r.VisibleLogs(ctx)
	if err != nil {
		return nil, err
	}
	withPost := districts.NamesOf(scope)

	plans, err := r.Districts.UncheckedPlans(ctx, "")
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	scheduled := map[string]string{} // a fingerprint of the planned adoptions, by district
	for _, plan := range plans {
		if a := plan.Adoption; a != nil && a.Procedure == r.Procedure { // a is nil for a scheduled district file
			scheduled[plan.District] += fmt.Sprintln(a.To, r.replaces(a))
		}
	}

	isRepresented := map[string]bool{} // by fingerprint
	for _, meta := range all {
		if _, hasPost := slices.BinarySearch(withPost, meta.District); hasPost {
			names = append(names, meta.District)
			continue
		}
		if fingerprint := r.fingerprint(meta, scheduled); !isRepresented[fingerprint] {
			isRepresented[fingerprint] = true
			names = append(names, meta.District)
		}
	}
	return names, nil
}

// fingerprint returns a text that is equal for districts which run and have scheduled the same.
func (r *rollout) fingerprint(meta *register.Metadata, scheduled map[string]string) string {
	baseCalendar := districts.BaseCalendarName(calendar.Data{Name: meta.Calendar})
	text := fmt.Sprintln(meta.Run(r.Procedure).Version, baseCalendar, meta.OnlyOversees, scheduled[meta.District])
	for _, predecessor := range meta.Continues {
		text += scheduled[predecessor]
	}
	return text
}

// checkRights returns ErrDenied unless the caller may adopt in every target.
func (r *rollout) checkRights(ctx context.Context) error {
	for _, t := range r.targets {
		if t.isAllowed {
			continue
		}

		err := r.Rights.Check(ctx, auth.OpProcedureAdopt, t.district, "")
		if errors.Is(err, errs.ErrDenied) {
			return errs.New(errs.ErrDenied, "you do not administer %v", r.Districts.DistrictTitle(ctx, t.district)).
				WithHint("name only districts that you administer")
		}
		if err != nil {
			return err
		}
		t.isAllowed = true
	}
	return nil
}

// keepConcerned keeps the targets that a call concerns when it names no district.
func (r *rollout) keepConcerned() {
	// For a cancellation or a withdrawal, dropUnaffected selects the targets.
	if r.req.isUndo() {
		return
	}

	// A new version goes to the districts that run the procedure, and a calendar to those whose own is based on an
	// edition of it. A new procedure goes to the districts that handle cases themselves, with the exceptions in
	// goesEverywhere and skipsDepartment.
	isConcerned := (*target).runsProcedure
	switch {
	case r.req.Calendar != nil:
		isConcerned = func(t *target) bool {
			return districts.BaseCalendarName(t.state.LatestCalendar().Data()) == r.req.Calendar.Name()
		}
	case r.goesEverywhere():
		r.isEverywhere = true
		isConcerned = func(t *target) bool { return !t.state.Timeline.Latest().OnlyOversees() && !r.skipsDepartment(t) }
	}

	// A district that is scheduled to start the procedure in this or a lower version does not run it yet, but is kept
	// too, or it could start with an old version. joinsStart comes first, because it also updates the target.
	r.targets = slices.DeleteFunc(r.targets, func(t *target) bool { return !r.joinsStart(t) && !isConcerned(t) })
}

// goesEverywhere reports whether a call that names no district introduces the procedure in all districts.
func (r *rollout) goesEverywhere() bool {
	if r.isOfProvince() {
		return false
	}

	isNew := !slices.ContainsFunc(r.targets, (*target).runsProcedure)
	// If a rollout to all districts was interrupted, some districts already have the procedure.
	hasBegun := slices.ContainsFunc(r.targets, func(t *target) bool { return t.From == r.Version && t.last.IsEverywhere })
	return isNew || hasBegun
}

// skipsDepartment reports whether the procedure is one of communes, and is new to a district whose units state only
// other levels. Only a central caller skips such a district: for any other, it may represent wards; see
// districtsToRead.
func (r *rollout) skipsDepartment(t *target) bool {
	return r.isCentral && t.From == 0 && !isMeantFor(r.subject.Level, t.state.Timeline.Latest().IsDepartment())
}

// isMeantFor reports whether an adoption for all districts introduces a procedure of a level in a district that handles
// cases. A procedure above the commune is introduced only where it is named, and one without a level everywhere.
func isMeantFor(level string, isDepartment bool) bool {
	return level == "" || (level == "commune" && !isDepartment)
}

// joinsStart reports whether a district is scheduled to start running the procedure in this version or a lower one. The
// district then starts with this version, but no sooner than it would have with the lower one. joinsStart stores that
// date, and the plans that it replaces, in t.
func (r *rollout) joinsStart(t *target) (joins bool) {
	if t.From != 0 || r.req.Calendar != nil {
		return false
	}

	for _, plan := range t.scheduled {
		planned := plan.Adoption.To
		if planned <= 0 || planned > r.Version {
			continue
		}
		joins = true
		if planned < r.Version && plan.Date() >= max(r.req.On, r.subject.Legal.From) {
			t.notBefore = cmp.Or(t.notBefore, plan.Date())
			t.replaced = append(t.replaced, plan)
		}
	}
	return joins
}

// addsBar reports whether the call withdraws from all districts a version that is not barred yet.
func (r *rollout) addsBar() bool {
	return r.req.Withdraw && r.isForAll && r.Version != 0 && !r.withdrawn.Has(r.Procedure, r.Version)
}

// barsUnused reports whether the call only bars one version, which no district runs or has scheduled.
func (r *rollout) barsUnused() bool {
	return r.addsBar() && !r.isList() && !slices.ContainsFunc(r.targets, r.takesBack)
}

// takesBack reports whether a district has something to cancel or withdraw.
func (r *rollout) takesBack(t *target) bool {
	if len(t.replaced) > 0 {
		return true
	}
	return r.req.Withdraw && (r.isInForce(t) || slices.ContainsFunc(t.scheduled, r.bringsBack))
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
	if !r.isForAll || r.Version == 0 {
		return nil
	}
	concernsNoDistrict := len(r.targets) == 0 && !r.isAmended
	if concernsNoDistrict && !r.req.Withdraw {
		return nil
	}

	for version := cmp.Or(r.lowest, r.Version); version <= r.Version; version++ {
		lifts := r.isBarredAnywhere(version) && (r.req.Cancel || version == r.Version)
		if r.req.Withdraw || lifts {
			changes = append(changes, register.Withdrawal{Procedure: r.Procedure, Version: version, IsLifted: !r.req.Withdraw})
		}
	}
	return changes
}

// isBarredAnywhere reports whether a version is barred, or a district still says so because the lifting was
// interrupted.
func (r *rollout) isBarredAnywhere(version int) bool {
	if r.withdrawn.Has(r.Procedure, version) {
		return true
	}

	bars := func(w register.Withdrawal) bool {
		return w.Procedure == r.Procedure && w.Version == version && !w.IsLifted
	}
	return slices.ContainsFunc(r.targets, func(t *target) bool {
		return slices.ContainsFunc(t.state.Withdrawals(), bars)
	})
}

// version returns a published version of the procedure. The subject counts as published.
func (r *rollout) version(ctx context.Context, number int) (catalogue.Published, error) {
	p, err := r.Node.Machines.Find(ctx, r.Procedure, number)
	if errors.Is(err, store.ErrNotFound) && number == r.Version {
		return r.subject, nil
	}
	return p, errmap.Wrap(err)
}
