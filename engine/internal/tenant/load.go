package tenant

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// LoadOptions says how a district file is loaded.
type LoadOptions struct {
	// On is the date for which the file is scheduled, or 0 to record it now.
	On calendar.Date
	// DryRun previews the changes, and writes nothing.
	DryRun bool
	// Position, unless 0, is the position of the register from which the file was made. If the district
	// has changed since, the error is ErrConflict.
	Position int64
	// By is the author: an officer's id or name, "district:officer", or [register.CommandLine].
	By string
	// Alongside are districts that need not exist yet. A binding to one of them gives no warning.
	Alongside []string
	// IsAlone says that the author does not administer all districts, and so cannot choose versions.
	IsAlone bool
	// KeepsRules keeps the calendar and the indicators in force, even if this engine has other editions.
	KeepsRules bool
	// Amend, if set, changes the parsed file before it is checked against the store.
	Amend func(*source.DistrictFile)

	isPlanned bool // the author was checked when the file was scheduled
}

// Loaded is what loading a district file changed.
type Loaded struct {
	registerUpdate
	// Continued are the updates of the districts that this one continues.
	Continued []registerUpdate
	// Calendar is the version of the calendar that is now in force.
	Calendar string
	// Adjusted are the open cases that got another holder or other dues.
	Adjusted []node.Adjustment
	// Warnings are the faults of the file that do not prevent loading it.
	Warnings source.Faults
	// Changes describes the differences, and foreseen is the district with them, without a language.
	// Both are set only if the file was not recorded.
	Changes  []i18n.Text
	Foreseen *describe.District
}

// Load checks a district file and then records, schedules or previews it, as the options say. It
// checks no right, except those that only the file's changes reveal. A faulty file gives an ErrInvalid
// that carries all faults, as a *source.Error.
func (r *Registry) Load(ctx context.Context, file source.File, opts LoadOptions) (l Loaded, err error) {
	switch {
	case opts.On != 0:
		l, err = r.planFile(ctx, file, opts)
	case opts.DryRun:
		var f *checkedFile
		if f, err = r.checkFile(ctx, file, opts); err == nil {
			l, err = r.preview(ctx, f)
		}
	default:
		l, err = r.loadNow(ctx, file, opts)
	}
	l.Warnings = slices.DeleteFunc(l.Warnings, func(w source.Fault) bool { return slices.Contains(opts.Alongside, w.MissingDistrict()) })
	return l, err
}

// loadNow records a file, after the planned ones whose date has come.
func (r *Registry) loadNow(ctx context.Context, file source.File, opts LoadOptions) (Loaded, error) {
	now, err := r.Now(ctx)
	if err != nil {
		return Loaded{}, err
	}
	r.TryApplyPlans(ctx, now)
	f, err := r.checkFile(ctx, file, opts)
	if err != nil {
		return Loaded{}, err
	}
	l, err := r.record(ctx, f)
	if err == nil {
		err = r.reviewPlans(ctx, &l, now)
	}
	return l, err
}

// record publishes the procedures of a checked file, and records the file in the registers of its
// district and of the districts that it continues.
func (r *Registry) record(ctx context.Context, f *checkedFile) (l Loaded, err error) {
	if err := f.publish(ctx); err != nil {
		return l, PublishError(err)
	}
	l = f.result()
	if l.registerUpdate, err = r.recordFile(ctx, f.File, f.calendar, f.framework, f.opts.By, f.opts.Position); err != nil {
		return l, err
	}
	orgs := &organisations{registry: r, ctx: ctx}
	for _, name := range f.Continues { // if this is interrupted, the next load writes the rest
		before := orgs.find(name)
		if orgs.err != nil {
			return l, Wrap(orgs.err)
		}
		update, err := r.recordFile(ctx, f.ForContinued(name, before), f.calendar, f.framework, f.opts.By, 0)
		if l.Continued = append(l.Continued, update); err != nil {
			return l, err
		}
	}
	if err := errors.Join(orgs.redirectOthers(f.File, f.opts.By), r.saveTitle(ctx, f.File), r.keepOverlay(ctx, f.District, f.overlay)); err != nil {
		return l, err
	}
	withdrawn, withdrawnErr := r.withdrawalWarnings(ctx, f.DistrictFile, f.before)
	unfit, err := r.scheduleWarnings(ctx, f.DistrictFile)
	if l.Warnings = slices.Concat(l.Warnings, withdrawn, unfit); withdrawnErr != nil || err != nil {
		return l, cmp.Or(withdrawnErr, err)
	}
	return l, r.correctOpenCases(ctx, &l)
}

// recordFile appends the differences between a file and its district's register. It stores the
// names that the file gives, and erases those that it no longer gives to officers it lists.
func (r *Registry) recordFile(
	ctx context.Context, f *organisation.File, cal *calendar.Calendar, framework *finding.Framework, by string, position int64,
) (registerUpdate, error) {
	return r.AppendWithNames(ctx, f.District, f.People(), by, func(s *register.State, now time.Time) ([]register.Record, error) {
		if err := checkIsCurrent(f, position, s); err != nil {
			return nil, err
		}
		return s.RecordsForFile(f, cal, framework, by, now)
	})
}

// correctOpenCases applies the new records to the open cases of the ward.
func (r *Registry) correctOpenCases(ctx context.Context, l *Loaded) error {
	now, err := r.Now(ctx)
	for _, update := range append([]registerUpdate{l.registerUpdate}, l.Continued...) {
		if err != nil {
			break
		}
		var moved []node.Adjustment
		moved, err = r.Node.Correct(ctx, update.District, now)
		l.Adjusted = append(l.Adjusted, moved...)
	}
	return Wrap(err)
}
