package districts

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/presenter"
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
	// Position, unless 0, is a position of the register that the caller has just read. If the district has changed
	// since then, the error is ErrConflict.
	Position int64
	// IgnoresBase makes a file describe the whole district even if it names a base.
	IgnoresBase bool
	// By is the author: an officer's id or name, "district:officer", or [register.CommandLine].
	By string
	// Alongside lists districts that need not exist yet. A binding to one of them gives no warning.
	Alongside []string
	// IsAlone says that the author does not administer all districts, and so cannot choose versions.
	IsAlone bool
	// KeepsRules keeps the calendar and the indicators in force, even if this engine has other editions.
	KeepsRules bool
	// Amend, if set, changes the parsed file before it is checked against the store.
	Amend func(*source.DistrictFile)

	isPlanned bool // the author was checked when the file was scheduled
}

// Loaded is the result of loading a district file.
type Loaded struct {
	registerUpdate
	// Continued has one update for each district that the loaded district continues.
	Continued []registerUpdate
	// Calendar is the version of the calendar that the file puts in force.
	Calendar string
	// Adjusted lists the cases that got another holder or other due dates, or stopped being late.
	Adjusted []scheduler.Adjustment
	// Warnings are the faults of the file that do not prevent loading it.
	Warnings source.Faults
	// Changes describes the differences that the file makes. Previewed is the district with those changes, and has
	// no language. Both are set only if the file was previewed or scheduled.
	Changes   []i18n.Text
	Previewed *presenter.District
}

// Load checks a district file and then records, schedules or previews it, as the options say.
//
// It does not check the right to load the file. It does check the rights that depend on the file's changes, and
// returns ErrDenied if the author lacks one. A file with faults gives an ErrInvalid that carries all of them as a
// *source.Error. If the file has an older revision than the register, or conflicts with a change that was made
// after its base, the error is ErrConflict.
func (svc *Service) Load(ctx context.Context, file source.File, opts LoadOptions) (l Loaded, err error) {
	now, err := svc.Now(ctx)
	if err != nil {
		return l, err
	}
	if opts.On == 0 && !opts.DryRun {
		svc.TryApplyPlans(ctx, now)
	}
	var stale source.Faults
	if !opts.IgnoresBase {
		if stale, err = svc.rebase(ctx, &file, &opts); err != nil {
			return l, err
		}
	}
	if opts.On != 0 {
		l, err = svc.planFile(ctx, file, opts, now)
	} else {
		l, err = svc.loadNow(ctx, file, opts, now)
	}
	l.Warnings = slices.DeleteFunc(append(stale, l.Warnings...), func(w source.Fault) bool { return slices.Contains(opts.Alongside, w.MissingDistrict()) })
	return l, err
}

// loadNow records or previews a file, and then reviews the district's plans.
func (svc *Service) loadNow(ctx context.Context, file source.File, opts LoadOptions, now time.Time) (l Loaded, err error) {
	f, err := svc.checkFile(ctx, file, opts)
	if err != nil {
		return l, err
	}
	before, _, _ := svc.CurrentFile(ctx, f.District) // without it, the load warns of every conflict
	if opts.DryRun {
		l, err = svc.preview(ctx, f)
	} else if l, err = svc.record(ctx, f); err == nil {
		err = svc.reviewPlans(ctx, &l, now)
	}
	if err != nil {
		return l, err
	}
	return l, svc.previewPlans(ctx, &l, before, f.File, nil, now)
}

// record publishes the procedures of a checked file, and records the file in the registers of its
// district and of the districts that it continues.
func (svc *Service) record(ctx context.Context, f *checkedFile) (l Loaded, err error) {
	if err := f.publish(ctx); err != nil {
		return l, errmap.WrapFileError(err)
	}
	l = f.result()
	if l.registerUpdate, err = svc.recordFile(ctx, f.File, f, f.opts.Position); err != nil {
		return l, err
	}
	orgs := &organisations{service: svc, ctx: ctx}
	for _, name := range f.Continues { // if this is interrupted, the next load writes the rest
		before := orgs.find(name)
		if orgs.err != nil {
			return l, errmap.Wrap(orgs.err)
		}
		update, err := svc.recordFile(ctx, f.ForContinued(name, before), f, 0)
		if l.Continued = append(l.Continued, update); err != nil {
			return l, err
		}
	}
	if err := orgs.redirectOthers(f.File, f.opts.By); err != nil {
		return l, err
	}
	withdrawn, withdrawnErr := svc.withdrawalWarnings(ctx, f.DistrictFile, f.before)
	unfit, err := svc.scheduleWarnings(ctx, f.DistrictFile)
	if l.Warnings = slices.Concat(l.Warnings, withdrawn, unfit); withdrawnErr != nil || err != nil {
		return l, cmp.Or(withdrawnErr, err)
	}
	return l, svc.correctCases(ctx, &l)
}

// recordFile appends the differences between a file and its district's register. It stores the names that the file
// gives, and erases the name of each officer whom the file lists without one.
// The calendar, the indicators and the author are those of checked.
func (svc *Service) recordFile(ctx context.Context, f *organisation.File, checked *checkedFile, position int64) (registerUpdate, error) {
	by := checked.opts.By
	defer svc.titles.Clear()
	defer svc.names.Delete(f.District)
	return svc.AppendWithNames(ctx, f.District, f.People(), by, func(s *register.State, now time.Time) ([]register.Record, error) {
		if err := checkIsCurrent(f, position, s); err != nil {
			return nil, err
		}
		records, err := s.RecordsForFile(f, checked.calendar, checked.framework, by, now)
		if err != nil {
			return nil, err
		}
		if f.District == checked.District { // a continued district keeps its own title
			records, err = s.WithTitle(records, f.Title, by, now)
			if err != nil {
				return nil, err
			}
		}
		records, err = s.WithOverrides(records, jsonOf(checked.overrides), by, now)
		if err != nil || s.Position > 0 {
			return records, err
		}
		records, err = svc.withWaitingPlans(ctx, s, records, by, now)
		if err != nil {
			return nil, err
		}
		epoch, err := svc.Node.Epochs.Inherited(ctx, now)
		if err != nil || epoch.ID == "" {
			return records, err
		}
		if s, err = s.With(records); err != nil {
			return nil, err
		}
		more, err := s.RecordsForEpoch(epoch, by, now)
		return append(records, more...), err
	})
}

// correctCases applies the new records to the cases of the lineage, and adds the adjustments to l.
func (svc *Service) correctCases(ctx context.Context, l *Loaded) error {
	now, err := svc.Now(ctx)
	for _, update := range append([]registerUpdate{l.registerUpdate}, l.Continued...) {
		if err != nil {
			break
		}
		var moved []scheduler.Adjustment
		moved, err = svc.Node.Scheduler.Correct(ctx, update.District, now)
		l.Adjusted = append(l.Adjusted, moved...)
	}
	return errmap.Wrap(err)
}
