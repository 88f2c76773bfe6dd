package districtconfig

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// An export is a district file that was generated from the configuration log. It is recognised by its key "base". The
// author of an export has seen the whole district, so anything missing from an export was removed on purpose. Any other
// file may simply be older than the latest changes.

// fileBase returns a digest of a district file's content, which is written to an exported file as its key "base". When
// the edited file is loaded, the digest shows whether the district has changed since the export. A change that the file
// does not show, such as a new holiday from the province, does not affect the digest.
//
// The digest uses salted hashes of the officers' names, so that it cannot reveal a name that is erased later.
func fileBase(file *organisation.File, names configlog.Names) string {
	content := []any{file.District, file.Title, file.Calendar, file.Overrides(), file.Facts(), names}
	sum := sha256.Sum256([]byte(jsonOf(content)))
	return hex.EncodeToString(sum[:16])
}

// checkBase stops an outdated export of a district file from overwriting newer changes. It returns ErrConflict if the
// district has changed since the edited file was exported. It does nothing for a file that is not an export.
//
// If the export is up to date, checkBase sets opts.Position, so that a change made during the rest of the load is
// detected too.
func (svc *Service) checkBase(ctx context.Context, edited *organisation.File, opts *LoadOptions) error {
	if edited.Base == "" || edited.District == "" {
		return nil
	}

	current, position, err := svc.CurrentFile(ctx, edited.District)
	if errors.Is(err, errs.ErrNotFound) { // the export creates the district in this database
		return nil
	}
	if err != nil {
		return err
	}
	if current.Base == edited.Base {
		opts.Position = position
		return nil
	}

	// A district that belongs to a province gets some units and roles from it, and its export includes them. If the
	// province's file is being loaded too, it may be what changed them. Exporting again would then not help, so give
	// different advice.
	title := svc.DistrictTitle(ctx, edited.District)
	if current.Membership != nil && slices.Contains(opts.Alongside, current.Province) {
		return errs.New(errs.ErrConflict,
			"this file may be out of date: %v has changed since the export, or is changed by the province's file that you are loading with it; load the province's file alone, then export this file again and repeat your edits",
			title)
	}
	return errs.New(errs.ErrConflict,
		"%v has changed since this file was exported; export the file again, and repeat your edits in the new copy",
		title)
}

// keepDays protects recent calendar changes, such as a closure for a storm, when an old copy of a district's
// configuration file is applied. Undoing such changes would move due dates. keepDays adds to the file, with a warning,
// any closures, extra working days and announced holidays that the district has but the file omits. base is the shared
// calendar that the file builds on.
//
// There are two exceptions:
//
//   - If the file was made from the current configuration, for example by editing an export, any omission is
//     deliberate. Nothing is added.
//   - If the file is being scheduled for a later date, an omission is an error. Such a file is stored as written, so
//     the added days would be lost.
func (o *organisations) keepDays(file *checkedFile, base *calendar.Data) error {
	isExport := file.Base != "" && !file.opts.IgnoresBase
	state := o.configLog(file.District)
	if isExport || file.opts.isMerged || state == nil {
		return nil
	}
	current, err := overridesOf(state)
	if err != nil {
		return err
	}
	file.checkedOverrides = state.LatestOverrides()

	isScheduled := file.opts.On != 0
	if closed := file.addOmittedClosures(current.Overrides.Closures, base); len(closed) > 0 {
		if isScheduled {
			return file.refusal("closures", i18n.T(
				"the file omits days on which the office is closed: %s; add them to the file, or export the current file, edit it and schedule that copy",
				joinDates(closed)))
		}
		file.warnOfKept("closures", i18n.T(
			"these days stay closed, although the file omits them: %s; to reopen a day, use the Admin page, or remove the day from a new export",
			joinDates(closed)))
	}

	for _, year := range file.addOmittedYears(current.Overrides.Announced, base) {
		if isScheduled {
			return file.refusal("announced", i18n.T(
				"the file does not list %d as a year whose days off are announced; add the year to the file, or export the current file, edit it and schedule that copy",
				year))
		}
		file.warnOfKept("announced", i18n.T(
			"the days off of %d stay announced, although the file omits the year; to return to the proposed days, remove the year from a new export",
			year))
	}

	if worked := file.addOmittedWorkedDays(current.Overrides.Worked, base); len(worked) > 0 {
		if isScheduled {
			return file.refusal("worked", i18n.T(
				"the file omits these make-up working days: %s; add them to the file, or export the current file, edit it and schedule that copy",
				joinDates(worked)))
		}
		file.warnOfKept("worked", i18n.T(
			"these days remain make-up working days, although the file omits them: %s; to remove a day, use the Admin page, or remove the day from a new export",
			joinDates(worked)))
	}
	return nil
}

// addOmittedClosures restores the district's closures that an old district file omits. It appends each missing closure
// to f.Closures, and returns the added dates in ascending order. It skips dates outside the range of the base calendar.
func (f *checkedFile) addOmittedClosures(closures []calendar.Closure, base *calendar.Data) (added []calendar.Date) {
	for _, closure := range closures {
		isListed := slices.ContainsFunc(f.Closures, func(c calendar.Closure) bool { return c.Date == closure.Date })
		if !isListed && base.From <= closure.Date && closure.Date <= base.To {
			f.Closures = append(f.Closures, closure)
			added = append(added, closure.Date)
		}
	}
	slices.Sort(added)
	return added
}

// addOmittedYears adds the given years to f.Announced if an old district file omits them, and returns the years that it
// added. f.Announced lists the years for which the district has replaced provisional holidays with the official ones.
//
// A year is skipped if its holidays are already final in the shared base calendar, or if adding it would make the
// file's calendar invalid.
func (f *checkedFile) addOmittedYears(years []int, base *calendar.Data) (added []int) {
	for _, year := range years {
		if slices.Contains(f.Announced, year) || !slices.Contains(base.Provisional, year) {
			continue
		}

		overrides := f.Overrides()
		overrides.Announced = append(slices.Clone(f.Announced), year)
		slices.Sort(overrides.Announced)
		if _, _, err := withOverrides(base, overrides); err == nil {
			f.Announced = overrides.Announced
			added = append(added, year)
		}
	}
	return added
}

// addOmittedWorkedDays restores the district's extra working days, such as a worked Saturday, that an old district file
// omits. It appends each missing day to f.Worked, and returns the added dates in ascending order. It skips a day that
// would make the calendar invalid, such as a holiday of the base calendar or a date outside its range.
func (f *checkedFile) addOmittedWorkedDays(days []calendar.WorkedDay, base *calendar.Data) (added []calendar.Date) {
	for _, day := range days {
		if slices.ContainsFunc(f.Worked, func(w calendar.WorkedDay) bool { return w.Date == day.Date }) {
			continue
		}

		overrides := f.Overrides()
		overrides.Worked = append(slices.Clone(f.Worked), day)
		if _, _, err := withOverrides(base, overrides); err == nil {
			f.Worked = overrides.Worked
			added = append(added, day.Date)
		}
	}
	slices.Sort(added)
	return added
}
