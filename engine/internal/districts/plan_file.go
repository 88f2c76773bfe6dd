package districts

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// planFile checks a district file and stores it for the date opts.On.
func (svc *Service) planFile(ctx context.Context, file source.File, opts LoadOptions, now time.Time) (Loaded, error) {
	// The files that the check reads are needed again on the date, so the plan keeps them.
	plan := Plan{IsAlone: opts.IsAlone, Name: file.Name, File: file.Text, Beside: map[string][]byte{}}
	file.Beside = plan.recording(file.Beside)
	checked, err := svc.checkFile(ctx, file, opts)
	if err != nil {
		return Loaded{}, err
	}
	rehearsed, err := svc.rehearseFile(ctx, file, opts)
	if err != nil {
		return Loaded{}, err
	}
	effect, err := rehearsed.EffectIn(ctx, checked.District)
	if err != nil {
		return Loaded{}, err
	}
	loaded := checked.result()
	loaded.Position = effect.Before.Position

	// The date begins in the district's time zone, which a new district has only in the rehearsal.
	plan.At = effect.After.LatestCalendar().Midnight(opts.On)
	if !plan.At.After(now) {
		return Loaded{}, errs.New(errs.ErrInvalid, "a file cannot be scheduled for %s, because that day has already begun", opts.On.String()).
			WithHint("load the file without a date")
	}
	plan.File = pinnedText(file.Text, opts.Offered)
	plan.By = checked.opts.By
	plan.District = loaded.District
	plan.ID = filePlanID(opts.On, plan.By, file.Name)
	plan.Changes, err = rehearsed.linesInBothLanguages(ctx, effect)
	if err != nil {
		return Loaded{}, err
	}

	// For a district that exists, the plan keeps today's file, so that only its own changes are applied on the date.
	if districtExists := loaded.Position > 0; districtExists {
		current, err := svc.addBase(ctx, &plan, loaded.Position)
		if err != nil {
			return Loaded{}, err
		}
		if err := svc.previewPlans(ctx, &loaded, current, current, &plan, now); err != nil {
			return Loaded{}, err
		}
	}

	// The procedures are published now, so nobody can give their version numbers to other rules before the date.
	if err := checked.publish(ctx); err != nil {
		return Loaded{}, errmap.WrapFileError(err)
	}
	if err := svc.addRights(ctx, &plan); err != nil {
		return Loaded{}, err
	}
	if err := svc.putFile(ctx, plan, plan.By); err != nil {
		return Loaded{}, err
	}
	return loaded, nil
}

// rehearseFile records a file in memory, whatever its date.
func (svc *Service) rehearseFile(ctx context.Context, file source.File, opts LoadOptions) (*Rehearsed, error) {
	opts.OnMember = nil
	return svc.config.Callbacks.Rehearse(ctx, func(stage *Service) error {
		checked, err := stage.checkFile(ctx, file, opts)
		if err != nil {
			return err
		}
		_, err = stage.record(ctx, checked)
		return err
	})
}

// linesInBothLanguages is [Rehearsed.Lines] for a plan, whose readers are not known yet.
func (r *Rehearsed) linesInBothLanguages(ctx context.Context, effect *Effect) (lines []i18n.Text, err error) {
	vietnamese, err := r.Lines(ctx, effect, i18n.VI)
	if err != nil {
		return nil, err
	}
	english, err := r.Lines(ctx, effect, i18n.EN)
	if err != nil {
		return nil, err
	}

	for i := range min(len(vietnamese), len(english)) {
		lines = append(lines, i18n.Text{VI: vietnamese[i], EN: english[i]})
	}
	return lines, nil
}

// filePlanID returns the id of a scheduled file. An author who schedules a file of the same name for the same date
// gets the same id, and so replaces their plan.
func filePlanID(on calendar.Date, by, fileName string) string {
	sum := sha256.Sum256([]byte(by + "\n" + path.Base(fileName)))
	return fmt.Sprintf("%s-%x", on, sum[:4])
}

// recording returns a lookup that calls beside, and keeps every file that it finds in the plan. beside may be nil.
func (p *Plan) recording(beside source.Lookup) source.Lookup {
	var mu sync.Mutex // files are compiled in parallel
	return func(name string) ([]byte, error) {
		if beside == nil {
			return nil, nil
		}
		text, err := beside(name)
		if err != nil {
			return text, err
		}

		if text != nil {
			mu.Lock()
			defer mu.Unlock()
			p.Beside[name] = text
		}
		return text, nil
	}
}

// addBase adds the district's current file to a plan, and returns that file. It returns ErrConflict if the register
// has changed since the position at which the plan was checked.
func (svc *Service) addBase(ctx context.Context, plan *Plan, checkedAt int64) (*organisation.File, error) {
	base, position, err := svc.CurrentFile(ctx, plan.District)
	if err != nil {
		return nil, err
	}
	state, err := svc.Node.ConfigLogs.Get(ctx, plan.District)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if err := checkPosition(checkedAt, state.Changed, position); err != nil {
		return nil, err
	}

	plan.Base = source.FormatDistrict(base)
	return base, svc.dropUnchangedCalendar(plan, state)
}

// dropUnchangedCalendar removes the calendar beside a plan's file if the district already has that calendar.
// Otherwise the plan would, on its date, undo any later edition.
func (svc *Service) dropUnchangedCalendar(plan *Plan, state *configlog.State) error {
	kept, err := overridesOf(state)
	if err != nil {
		return err
	}
	if kept.Base == nil { // the district has no calendar of its own
		return nil
	}

	beside, err := source.Calendar(kept.Name, plan.Beside[kept.Name])
	if err != nil {
		return nil // the plan has no valid calendar of that name
	}
	if beside.JSON() == jsonOf(kept.Base) {
		delete(plan.Beside, kept.Name)
	}
	return nil
}

// addRights sets a plan's Author, and its Rights to those districts of its file that the author administers. There
// may be none, because the operator can name any officer as the author.
func (svc *Service) addRights(ctx context.Context, plan *Plan) error {
	if plan.By == configlog.CommandLine {
		return nil
	}

	orgs := &organisations{service: svc, ctx: ctx}
	file := source.District(plan.Name, plan.File).File
	home, officer := orgs.author(file, plan.By)
	plan.Author = planAuthor{District: home, Officer: officer}

	for _, district := range append([]string{file.District}, file.Continues...) {
		if orgs.administers(home, officer, district) {
			plan.Rights = append(plan.Rights, district)
		}
	}
	return errmap.Wrap(orgs.err)
}

// checkPlan applies the changes of a plan to the district's current file, and checks the result. conflicts are those
// of [Plan.AppliedTo].
func (svc *Service) checkPlan(ctx context.Context, plan *Plan) (_ *checkedFile, conflicts []i18n.Text, err error) {
	if plan.Base == nil { // the district did not exist, so the file describes all of it
		checked, err := svc.checkFile(ctx, plan.fileWith(plan.File), plan.options(0))
		return checked, nil, err
	}

	current, position, err := svc.CurrentFile(ctx, plan.District)
	if err != nil {
		return nil, nil, err
	}
	merged, conflicts, err := plan.AppliedTo(current)
	if err != nil {
		return nil, nil, err
	}

	// A merge has no revision. It gets that of the scheduled file unless the district has reached it meanwhile,
	// because a lower revision would be refused, whereas a file without one is not.
	revision := source.District(plan.Name, plan.File).Revision
	state, err := svc.Node.ConfigLogs.Get(ctx, plan.District)
	if err != nil {
		return nil, nil, errmap.Wrap(err)
	}
	if revision > state.Revision {
		merged.Revision = revision
	}

	checked, err := svc.checkFile(ctx, plan.fileWith(source.FormatDistrict(merged)), plan.options(position))
	if err != nil {
		return nil, nil, err
	}
	return checked, conflicts, nil
}

// fileWith returns the plan's file with another text.
func (p *Plan) fileWith(text []byte) source.File {
	return source.File{Name: p.Name, Text: text, Beside: p.lookup}
}

// options returns how the plan's file is loaded, once it has been merged with the register at a position.
func (p *Plan) options(position int64) LoadOptions {
	opts := LoadOptions{By: p.By, IsAlone: p.IsAlone, Position: position, plannedFor: p.Date()}
	opts.isMerged = p.Base != nil
	opts.isForecast = opts.isMerged && position == 0
	return opts
}

// lookup finds a file that was beside the plan's file when it was scheduled.
func (p *Plan) lookup(name string) ([]byte, error) { return p.Beside[name], nil }

// dropIfLapsed removes a plan whose author has lost the right to load it, and reports whether it did.
func (svc *Service) dropIfLapsed(ctx context.Context, plan *Plan) (bool, error) {
	orgs := &organisations{service: svc, ctx: ctx}
	hasLostRight := slices.ContainsFunc(plan.Rights, func(district string) bool {
		return !orgs.administers(plan.Author.District, plan.Author.Officer, district)
	})
	if orgs.err != nil { // a right that could not be read is not lost
		return false, errmap.Wrap(orgs.err)
	}

	if !hasLostRight {
		return false, nil
	}
	return true, svc.discard(ctx, plan)
}

// discard removes a scheduled file that will never be recorded, and says so in the register.
func (svc *Service) discard(ctx context.Context, p *Plan) error {
	if err := svc.recordOmission(ctx, p, nil); err != nil {
		return err
	}
	return svc.DropPlan(ctx, p, p.By)
}

// recordOmission records that a scheduled file has yielded in conflicts or, without any, that it was discarded. It
// records nothing for a district that does not exist yet, or if an earlier attempt or another node has done so since
// the plan's date began.
func (svc *Service) recordOmission(ctx context.Context, plan *Plan, conflicts []i18n.Text) error {
	// A file that was discarded before its date can be scheduled again under the same id. So a record from before the
	// date does not count, as it may be about that earlier plan.
	isThisOmission := func(rec configlog.Record) bool {
		return rec.Kind == configlog.OmissionKind && rec.Key == plan.ID && !rec.At.Before(plan.At)
	}

	return svc.AppendEvidence(ctx, plan.District, plan.By, func(state *configlog.State) ([]configlog.Record, error) {
		if state.Position == 0 { // a record would create the district
			return nil, nil
		}
		records, err := svc.Node.ConfigLogs.Records(ctx, plan.District, 0)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(records, isThisOmission) {
			return nil, nil
		}

		omission := configlog.Omission{On: plan.Date(), Conflicts: conflicts}
		return []configlog.Record{configlog.Evidence(configlog.OmissionKind, plan.ID, omission)}, nil
	})
}

// lapsedText says that the plan was discarded because its author lost the right to load it.
func (p *Plan) lapsedText() i18n.Text {
	return i18n.T("the file scheduled for %s has been discarded, because «%s» may no longer load it; if it is still wanted, load it again", p.Date(), p.By)
}

// dropSuperseded removes and returns the scheduled files that a recorded file supersedes: those of its district up
// to the time until, and all those of the districts that it continues. The former are overdue, and the latter are for
// districts that were merged. Neither must take effect unexpectedly at some later time.
func (svc *Service) dropSuperseded(ctx context.Context, loaded *Loaded, until time.Time) (dropped []Plan, err error) {
	for _, update := range append([]configLogUpdate{loaded.configLogUpdate}, loaded.Continued...) {
		plans, err := svc.Plans(ctx, update.District)
		if err != nil {
			return nil, err
		}

		isContinued := update.District != loaded.District
		for _, plan := range plans {
			// The plans are sorted by time, so the rest of the district's own plans are still to come.
			if !isContinued && plan.At.After(until) {
				break
			}
			// No file can undo an adoption. That of a continued district is recorded in its successor's register.
			if plan.Adoption != nil {
				continue
			}

			if err := svc.discard(ctx, &plan); err != nil {
				return nil, err
			}
			dropped = append(dropped, plan)
		}
	}
	return dropped, nil
}

// warnOfPlan adds a warning about a plan.
func (l *Loaded) warnOfPlan(p *Plan, message i18n.Text) {
	l.Warnings = append(l.Warnings, source.Diagnostic{File: p.Name, Diagnostic: procedure.Diagnostic{Warning: true}, Message: message})
}

// plansFailedUntil returns now if a district's files that are due cannot be recorded, and otherwise zero. A real load
// has just tried them. A rehearsal applies no plan, so it has to check them.
func (svc *Service) plansFailedUntil(ctx context.Context, district string, now time.Time) (time.Time, error) {
	if !svc.IsRehearsal {
		return now, nil
	}
	plans, err := svc.Plans(ctx, district)
	if err != nil {
		return time.Time{}, err
	}

	for _, plan := range plans {
		if plan.Adoption != nil || plan.At.After(now) {
			continue
		}
		if _, _, err := svc.checkPlan(ctx, &plan); err == nil {
			return time.Time{}, nil
		}
	}
	return now, nil
}

// reviewPlans follows the recording of a file. It drops the plans that the file has superseded, the district's plans
// whose author has lost the right to load them, and its damaged ones whose date has come. It adds a warning to loaded
// for each. failedUntil is what plansFailedUntil gave before the recording.
func (svc *Service) reviewPlans(ctx context.Context, loaded *Loaded, failedUntil, now time.Time) error {
	damaged, err := svc.dropDamagedPlans(ctx, loaded.District, now)
	if err != nil {
		return err
	}
	for _, plan := range damaged {
		warning := i18n.T("the change scheduled for %s did not match the configuration log and has been discarded; if it is still wanted, make it again", plan.Date())
		loaded.warnOfPlan(&plan, warning)
	}

	superseded, err := svc.dropSuperseded(ctx, loaded, failedUntil)
	if err != nil {
		return err
	}
	for _, plan := range superseded {
		warning := i18n.T("the file scheduled for %s was never recorded and has been discarded; add its changes to the file just loaded", plan.Date())
		loaded.warnOfPlan(&plan, warning)
	}

	plans, err := svc.Plans(ctx, loaded.District)
	if err != nil {
		return err
	}
	for _, plan := range plans {
		lapsed, err := svc.dropIfLapsed(ctx, &plan)
		if err != nil {
			return err
		}
		if lapsed {
			loaded.warnOfPlan(&plan, plan.lapsedText())
		}
	}
	return nil
}

// previewPlans applies a district's files that are scheduled after now to a file, in the order of their dates, and
// writes nothing. It adds a warning to loaded for each that could not be recorded, or that conflicts with this load.
//
// before is the district's file without this load, or nil. added, which may be nil, is a plan that is about to be
// stored; if other files are scheduled, previewPlans sets its Overrides.
func (svc *Service) previewPlans(
	ctx context.Context, loaded *Loaded, before, file *organisation.File, added *Plan, now time.Time,
) error {
	plans, err := svc.Plans(ctx, loaded.District)
	if err != nil {
		return err
	}

	isAdded := func(plan *Plan) bool { return added != nil && plan.ID == added.ID }
	plans = slices.DeleteFunc(plans, func(plan Plan) bool {
		// Files that are due are left to ApplyPlans and reviewPlans.
		isFutureFile := plan.Adoption == nil && plan.At.After(now)
		return !isFutureFile || isAdded(&plan) // added replaces a stored plan with its id
	})
	if added != nil && len(plans) > 0 { // alone, it has just been checked
		plans = append(plans, *added)
		// An id begins with the date, so this puts added in its place among the others.
		slices.SortFunc(plans, func(a, b Plan) int { return cmp.Compare(a.ID, b.ID) })
	}

	// Each stored plan is also applied to before, if there is one, which tells new conflicts from old ones. The author
	// is warned of an old conflict again only if this load changes the thing that it is about.
	for i := range plans {
		plan := &plans[i]
		var known []i18n.Text // the conflicts that exist without this load, in things that it leaves alone
		if isAdded(plan) {
			// The author is warned below of the conflicts with earlier files, so the plan may prevail in them.
			plan = added
			_, plan.Overrides, _ = plan.AppliedTo(file) // previewPlan meets the same error
		} else if before != nil {
			changed := organisation.Differences(reparsed(file), reparsed(before))
			before, known, _ = plan.AppliedTo(before) // after an error, no conflict of a later plan counts as known
			known = without(known, changed)
		}

		next, conflicts, err := svc.previewPlan(ctx, plan, file)
		// A scheduled file that no longer fits does not stop this load. It would not be recorded on its date either,
		// so the later plans are previewed without it.
		if isRefusedFile(err) {
			warning := i18n.T(
				"the file scheduled for %s can no longer be recorded; correct it and load it again for that date: %v",
				plan.Date(), i18n.ErrorText(err))
			loaded.warnOfPlan(plan, warning)
			continue
		}
		if err != nil {
			return err
		}

		loaded.warnOfNewConflicts(plan, conflicts, known)
		file = next
	}
	return nil
}

// isRefusedFile reports whether err says that a district file cannot be recorded, and not that the store has failed.
func isRefusedFile(err error) bool {
	return errors.Is(err, errs.ErrInvalid) || errors.Is(err, errs.ErrDenied) || errors.Is(err, errs.ErrConflict)
}

// warnOfNewConflicts adds a warning if a plan has conflicts besides the known ones, and says which side will prevail.
func (l *Loaded) warnOfNewConflicts(plan *Plan, conflicts, known []i18n.Text) {
	fresh := without(conflicts, known)
	if len(fresh) == 0 {
		return
	}

	outcome := i18n.T("the file will not overwrite the values set by that change, but anything that the file removes will still be removed")
	if plan.overrides(conflicts) {
		outcome = i18n.T("from that date, the file's values apply")
	}
	warning := i18n.T("the file scheduled for %s and a change before that date both alter %v; %v",
		plan.Date(), i18n.Join(fresh, ", "), outcome)
	l.warnOfPlan(plan, warning)
}

// AppliedTo returns what a scheduled file makes of a district's file, and where it conflicts with the changes that
// were made since it was scheduled. In a conflict it overwrites no value, unless its author was warned of every
// conflict. The result may have errors of its own.
func (p *Plan) AppliedTo(before *organisation.File) (after *organisation.File, conflicts []i18n.Text, err error) {
	if p.Base == nil { // the district did not exist, so the file describes all of it
		return source.District(p.Name, p.File).File, nil, nil
	}

	current := source.FormatDistrict(before)
	after, conflicts, err = mergeFiles(organisation.Merge, p.Base, p.File, current)
	if p.overrides(conflicts) {
		return after, conflicts, err
	}
	return mergeFiles(organisation.MergeYielding, p.Base, p.File, current)
}

// mergeFiles applies merge and [organisation.Conflicts] to three texts. Parsing all three makes equal values look
// alike. It returns the conflicts even if merge fails.
func mergeFiles(
	merge func(base, edited, current *organisation.File) (*organisation.File, error),
	baseText, editedText, currentText []byte,
) (merged *organisation.File, conflicts []i18n.Text, err error) {
	base := source.District("", baseText).File
	edited := source.District("", editedText).File
	current := source.District("", currentText).File

	conflicts = organisation.Conflicts(base, edited, current)
	merged, err = merge(base, edited, current)
	if err != nil {
		return nil, conflicts, errs.Invalid(err)
	}
	return merged, conflicts, nil
}

// overrides reports whether the plan's author was warned of all the conflicts.
func (p *Plan) overrides(conflicts []i18n.Text) bool {
	return len(without(conflicts, p.Overrides)) == 0
}

// without returns a copy of things that lacks the others.
func without(things, others []i18n.Text) []i18n.Text {
	return slices.DeleteFunc(slices.Clone(things), func(thing i18n.Text) bool { return slices.Contains(others, thing) })
}

// reparsed returns a copy of a file in which equal values look alike.
func reparsed(f *organisation.File) *organisation.File {
	return source.District("", source.FormatDistrict(f)).File
}

// previewPlan is [Plan.AppliedTo] that also checks the result.
func (svc *Service) previewPlan(
	ctx context.Context, plan *Plan, before *organisation.File,
) (after *organisation.File, conflicts []i18n.Text, err error) {
	after, conflicts, err = plan.AppliedTo(before)
	if err != nil {
		return nil, nil, err
	}
	text := source.FormatDistrict(after)

	// If an earlier change removes a unit, the register has yet to learn who succeeds it. Then only the file
	// itself can be checked. state is nil for a district that so far has only scheduled files.
	state := svc.Node.ConfigLogs.Cached(plan.District)
	isRemoved := func(u organisation.Unit) bool { return before.Unit(u.ID) == nil }
	if state != nil && slices.ContainsFunc(state.Timeline.Latest().Units(), isRemoved) {
		if err := source.District(plan.Name, text).Diagnostics().Err(); err != nil {
			return nil, nil, errmap.WrapFileError(err)
		}
		return after, conflicts, nil
	}

	if _, err := svc.rehearseFile(ctx, plan.fileWith(text), plan.options(0)); err != nil {
		return nil, nil, err
	}
	return after, conflicts, nil
}
