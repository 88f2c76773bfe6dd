package districts

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure/source"
)

// preview returns what recording a file now would change. In a dry run it also finds the cases that
// the file would touch and, if it is being scheduled, the due dates that its office hours will move. It writes nothing.
func (svc *Service) preview(ctx context.Context, file *checkedFile) (Loaded, error) {
	loaded := file.result()
	for _, log := range append([]string{file.District}, file.Continues...) {
		trial, err := svc.tryFile(ctx, file, log)
		if err != nil {
			return Loaded{}, err
		}

		// The author is shown the changes of the file's own district, to whose register opts.Position also refers. The
		// continued districts matter here for their cases, and for the errors of their trials.
		if log == file.District {
			if err := checkIsCurrent(file.File, file.opts.Position, trial.before); err != nil {
				return Loaded{}, err
			}
			loaded.Records = len(trial.records)
			loaded.Calendar = trial.after.LatestCalendar().Version()
			loaded.Position = trial.before.Position
			if err := svc.describeChanges(ctx, &loaded, file, trial); err != nil {
				return Loaded{}, err
			}
		}

		adjusted, err := svc.previewCases(ctx, file, trial)
		if err != nil {
			return Loaded{}, errmap.Wrap(err)
		}
		loaded.Adjusted = append(loaded.Adjusted, adjusted...)
	}
	return loaded, nil
}

// previewCases returns what the trial of a file does to the cases of its register, as far as the author is to be told.
func (svc *Service) previewCases(
	ctx context.Context, file *checkedFile, trial fileTrial,
) ([]scheduler.Adjustment, error) {
	// A new district has no cases, and a file that adds no record changes none.
	if trial.before.Position == 0 || len(trial.records) == 0 {
		return nil, nil
	}
	if file.opts.DryRun {
		return svc.Node.Previewer.Preview(ctx, trial.before, trial.after)
	}

	// By the date of a scheduled file, the cases may have other holders. But new hours move the due dates after that
	// date whoever holds them, so the calendar alone is tried. On is 0 here if previewPlan is only checking that a
	// scheduled file still fits, and it has no use for the cases.
	cal := trial.after.LatestCalendar()
	if file.opts.On == 0 || register.HasSameHours(trial.before.LatestCalendar().Data(), cal.Data()) {
		return nil, nil
	}
	records, err := trial.before.RecordsForCalendar(cal, nil, file.opts.By, trial.after.At)
	if err != nil {
		return nil, err
	}
	withCalendar, err := trial.before.With(records)
	if err != nil {
		return nil, err
	}
	return svc.Node.Previewer.Preview(ctx, trial.before, withCalendar)
}

// fileTrial has the records that a file would add to a register, and the register before and after them.
type fileTrial struct {
	before, after *register.State
	records       []register.Record
}

// tryFile returns what a file would do to a register now. It leaves out the names, the calendar overrides, and the
// plans and the epoch of a new district. district is the file's district, or one that it
// continues. tryFile writes nothing.
func (svc *Service) tryFile(ctx context.Context, checked *checkedFile, district string) (fileTrial, error) {
	now, err := svc.Now(ctx)
	if err != nil {
		return fileTrial{}, err
	}
	before, err := svc.registerToChange(ctx, district)
	if err != nil {
		return fileTrial{}, err
	}

	// Date the records as AppendToRegister would: at VirtualEpoch if a virtual clock has not started, and not before
	// the register's last record.
	now = calendar.Later(now, VirtualEpoch)
	now = calendar.Later(now, before.At)

	isContinued := district != checked.District
	file := checked.File
	if isContinued {
		file = checked.ForContinued(district, before.Timeline.Latest())
	}
	cal, _, err := checked.calendarFor(before, now)
	if err != nil {
		return fileTrial{}, err
	}
	records, err := before.RecordsForFile(file, cal, checked.framework, checked.opts.By, now)
	if err != nil {
		return fileTrial{}, errmap.Wrap(err)
	}
	if !isContinued { // a continued district keeps its own title
		records, err = before.WithTitle(records, checked.Title, checked.opts.By, now)
		if err != nil {
			return fileTrial{}, errmap.Wrap(err)
		}
	}

	after, err := before.With(records)
	if err != nil {
		return fileTrial{}, errmap.Wrap(err)
	}
	return fileTrial{before: before, after: after, records: records}, nil
}

// describeChanges sets loaded.Changes and loaded.Previewed, from the trial of a file in its own district.
func (svc *Service) describeChanges(ctx context.Context, loaded *Loaded, file *checkedFile, trial fileTrial) error {
	oldNames, err := svc.DisplayNames(ctx, file.District)
	if err != nil {
		return err
	}
	newNames := &presenter.Names{District: file.Title, Officers: maps.Clone(oldNames.Officers)}
	maps.Copy(newNames.Officers, file.People())
	if file.Title.IsZero() { // DisplayNames uses the id too, so a missing title does not look like a change
		newNames.District = i18n.Verbatim(file.District)
	}
	loaded.Previewed = &presenter.District{Register: trial.after, Names: newNames}

	lines, err := svc.describeRecords(ctx, file, trial, newNames)
	if err != nil {
		return err
	}
	loaded.Changes = append(loaded.Changes, lines...)
	if isNew := loaded.Position == 0; isNew { // a new district has nobody to rename
		return nil
	}

	state, err := svc.Node.Registers.Get(ctx, file.District)
	if err != nil {
		return errmap.Wrap(err)
	}

	// The register has only commitments to names, so the changes of names are described separately. The serving
	// officers are added because the file may name one who has no stored name. A newcomer is not renamed.
	org := state.Timeline.Latest()
	officers := slices.Concat(slices.Collect(maps.Keys(oldNames.Officers)), org.People())
	slices.Sort(officers)
	loaded.Changes = slices.Concat(loaded.Changes, presenter.Renamed(oldNames, newNames, slices.Compact(officers)))
	return nil
}

// describeRecords returns the lines that the history of a file's district would show for the records of a trial.
func (svc *Service) describeRecords(
	ctx context.Context, file *checkedFile, trial fileTrial, names *presenter.Names,
) ([]i18n.Text, error) {
	stored, err := svc.Node.Registers.Records(ctx, file.District, 0)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	stored = stored[:min(int64(len(stored)), trial.before.Position)] // the register may have grown since the trial
	changes := register.Changes(append(stored, trial.records...))

	var runs []*source.Summary
	// The procedures in force supply the titles of those that the file drops. A new district has none.
	if trial.before.Position > 0 {
		runs, err = svc.Procedures(ctx, trial.before.Timeline.Latest())
		if err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(file.machines)) {
		runs = append(runs, source.Summarise(file.machines[name].Machine))
	}

	// A history is written in one language, and the result needs both.
	linesIn := map[i18n.Lang][]string{}
	firstNew := len(changes) - len(trial.records)
	for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
		district := &presenter.District{Lang: lang, Register: trial.after, Names: names}
		history, err := svc.config.Above.History(ctx, district, changes, runs)
		if err != nil {
			return nil, err
		}
		for _, change := range history.Changes[firstNew:] {
			linesIn[lang] = append(linesIn[lang], change.Lines...)
		}
	}

	// The two histories describe the same changes, so their lines pair up. min merely keeps the index in range.
	var lines []i18n.Text
	for i := range min(len(linesIn[i18n.VI]), len(linesIn[i18n.EN])) {
		lines = append(lines, i18n.Text{VI: linesIn[i18n.VI][i], EN: linesIn[i18n.EN][i]})
	}
	return lines, nil
}
