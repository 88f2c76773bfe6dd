package districts

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
)

// preview returns what recording a file now would change. In a dry run it also finds the cases that
// the file would touch. It writes nothing.
func (svc *Service) preview(ctx context.Context, f *checkedFile) (Loaded, error) {
	l := f.result()
	for _, log := range append([]string{f.District}, f.Continues...) {
		state, next, records, err := svc.tryFile(ctx, f, log)
		if err != nil {
			return l, err
		}
		if log == f.District {
			if err := checkIsCurrent(f.File, f.opts.Position, state); err != nil {
				return l, err
			}
			l.Records, l.Position = len(records), state.Position
			if err := svc.describeChanges(ctx, &l, f, next, records); err != nil {
				return l, err
			}
		}
		if !f.opts.DryRun || state.Position == 0 || len(records) == 0 {
			continue
		}
		adjusted, err := svc.Node.Previewer.Preview(ctx, state, next)
		if l.Adjusted = append(l.Adjusted, adjusted...); err != nil {
			return l, errmap.Wrap(err)
		}
	}
	return l, nil
}

// tryFile returns a register before and after the records that a file would add to it now, and those records.
// district is the file's district, or one that it continues. tryFile writes nothing.
func (svc *Service) tryFile(ctx context.Context, f *checkedFile, district string) (before, after *register.State, records []register.Record, err error) {
	now, err := svc.Now(ctx)
	if err != nil {
		return nil, nil, nil, err
	}
	before, err = svc.registerToChange(ctx, district)
	if err != nil {
		return nil, nil, nil, err
	}
	file := f.File
	if district != f.District {
		file = f.ForContinued(district, before.Timeline.Latest())
	}
	now = calendar.Later(calendar.Later(now, VirtualEpoch), before.At)
	records, err = before.RecordsForFile(file, f.calendar, f.framework, f.opts.By, now)
	if err == nil && district == f.District {
		records, err = before.WithTitle(records, f.Title, f.opts.By, now)
	}
	if err != nil {
		return before, after, records, errmap.Wrap(err)
	}
	after, err = before.With(records)
	return before, after, records, errmap.Wrap(err)
}

// describeChanges sets l.Changes and l.Previewed. records are the records that the file would add, and next is the
// register with them.
func (svc *Service) describeChanges(ctx context.Context, l *Loaded, f *checkedFile, next *register.State, records []register.Record) error {
	before, err := svc.DisplayNames(ctx, f.District)
	if err != nil {
		return err
	}
	after := &presenter.Names{District: f.Title, Officers: maps.Clone(before.Officers)}
	if maps.Copy(after.Officers, f.People()); f.Title.IsZero() {
		after.District = i18n.Verbatim(f.District)
	}
	l.Previewed = &presenter.District{Register: next, Names: after}
	stored, err := svc.Node.Registers.Records(ctx, f.District, 0)
	if err != nil && !errors.Is(err, directory.ErrNoDistrict) {
		return errmap.Wrap(err)
	}
	changes := register.Changes(append(stored[:min(int64(len(stored)), l.Position)], records...))
	var runs []*procedure.Machine
	if l.Position > 0 { // for the titles of what the file drops
		if runs, err = svc.Procedures(ctx, svc.Node.Registers.Cached(f.District).Timeline.Latest()); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(f.machines)) {
		runs = append(runs, f.machines[name].Machine)
	}
	var described [2][]string
	for i, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
		history, err := svc.config.Above.History(ctx, &presenter.District{Lang: lang, Register: next, Names: after}, changes, runs)
		if err != nil {
			return err
		}
		for _, ch := range history.Changes[len(changes)-len(records):] {
			described[i] = append(described[i], ch.Lines...)
		}
	}
	for i := range min(len(described[0]), len(described[1])) {
		l.Changes = append(l.Changes, i18n.Text{VI: described[0][i], EN: described[1][i]})
	}
	if l.Position > 0 {
		known := slices.Concat(slices.Sorted(maps.Keys(before.Officers)), svc.Node.Registers.Cached(f.District).Timeline.Latest().People())
		l.Changes = slices.Concat(l.Changes, presenter.Renamed(before, after, slices.Compact(slices.Sorted(slices.Values(known)))))
	}
	return nil
}
