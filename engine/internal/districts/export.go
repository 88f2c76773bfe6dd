package districts

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/organisation"
)

// An export is a district file that was written from the register, and has the key base to prove it. The author of an
// export has seen the whole district, so whatever the export omits was removed on purpose. Any other file may be older
// than the latest changes.

// fileBase returns the base of an export, which is a digest of its content. A change that the file does not show, such
// as a province's holiday in the file of a ward, therefore leaves an export valid.
//
// The digest covers the register's salted commitments in place of the officers' names, so that it cannot reveal a name
// that is erased later.
func fileBase(file *organisation.File, names configlog.Names) string {
	content := []any{file.District, file.Title, file.Calendar, file.Overrides(), file.Facts(), names}
	sum := sha256.Sum256([]byte(jsonOf(content)))
	return hex.EncodeToString(sum[:16])
}

// checkBase returns ErrConflict if edited is an export of a district that has changed since. For a current export it
// sets opts.Position, so that the load also notices a concurrent change.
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

	// A member's export shows the standard's units and roles. If the province's file of the same load changes those, a
	// new export would be just as stale.
	title := svc.DistrictTitle(ctx, edited.District)
	if current.Membership != nil && slices.Contains(opts.Alongside, current.Province) {
		return errs.New(errs.ErrConflict,
			"%v has changed since this file was exported, or is changed by its province's file; first load the province's file alone, then export this file again and repeat your edits",
			title)
	}
	return errs.New(errs.ErrConflict,
		"%v has changed since this file was exported, or an earlier release of motcua exported it; export the file again, and repeat your edits in the new copy",
		title)
}

// keepDays adds to a file the closures, announced years and worked days of its district that the file omits, with a
// warning. Only an export may remove them, because otherwise an old staff file would move due dates, for example by
// removing a storm day or the Saturday that is worked in exchange. base is the calendar on which the file builds.
//
// A file that is being scheduled is refused instead, because its text is stored and would remove the days on its date.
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
				"the file omits days that are closed: %s; add them to the file, or schedule an edited export instead",
				joinDates(closed)))
		}
		file.warnOfKept("closures", i18n.T(
			"these days stay closed, although the file omits them: %s; to reopen a day, use the Admin page, or remove the day from a new export",
			joinDates(closed)))
	}

	for _, year := range file.addOmittedYears(current.Overrides.Announced, base) {
		if isScheduled {
			return file.refusal("announced", i18n.T(
				"the file does not list %d as a year whose days off are announced; add the year to the file, or schedule an edited export instead",
				year))
		}
		file.warnOfKept("announced", i18n.T(
			"the days off of %d stay announced, although the file omits the year; to return to the proposed days, remove the year from a new export",
			year))
	}

	if worked := file.addOmittedWorkedDays(current.Overrides.Worked, base); len(worked) > 0 {
		if isScheduled {
			return file.refusal("worked", i18n.T(
				"the file omits these make-up working days: %s; add them to the file, or schedule an edited export instead",
				joinDates(worked)))
		}
		file.warnOfKept("worked", i18n.T(
			"these days remain make-up working days, although the file omits them: %s; to remove a day, use the Admin page, or remove the day from a new export",
			joinDates(worked)))
	}
	return nil
}

// addOmittedClosures adds the closures whose dates the file lacks, and returns those dates in ascending order. A
// closure outside the range of base cannot be kept.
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

// addOmittedYears adds the announced years that the file lacks, and returns them. It skips a year that is not
// provisional in base, where an announcement has no effect, and a year that would make the file's calendar invalid.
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

// addOmittedWorkedDays adds the worked days whose dates the file lacks, and returns those dates in ascending order. A
// day cannot be kept if it would make the calendar invalid, because base does not cover the day or has a holiday on it.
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
