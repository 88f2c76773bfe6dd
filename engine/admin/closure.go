package admin

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/procedure/source"
)

// MaxClosedDays is the length of the longest [Closure]. A longer one is taken for a mistyped date.
const MaxClosedDays = 60

// Closure closes the offices of some districts, as for a storm.
type Closure struct {
	// Districts are the ids of the districts.
	Districts []string
	// From and To are the first and the last day, which may have passed. To is 0 for a single day.
	From, To calendar.Date
	// Hours are the hours that are closed on each day, or nil for all.
	Hours []calendar.Session
	// Reason is shown in the explanation of each due date that it moves.
	Reason i18n.Text
	// DryRun reports the changes and the cases that they affect, and writes nothing.
	DryRun bool
	// Progress, if set, is called after each district has been checked, and after each has been changed.
	Progress func(done, total int)
}

// CloseDays adds a closure to the files of its districts, and recalculates their due dates. It checks all districts
// before it changes any. What is closed already stays as it is, so an interrupted call can be repeated.
//
// The rights and the errors are those of [Client.LoadDistrict].
func (c Client) CloseDays(ctx context.Context, closure Closure) (LoadResult, error) {
	if _, _, err := c.begin(ctx, core.Change); err != nil {
		return LoadResult{}, err
	}

	closure.To = cmp.Or(closure.To, closure.From)
	switch {
	case len(closure.Districts) == 0 || closure.From == 0 || closure.Reason.IsZero():
		return LoadResult{}, errs.New(errs.ErrInvalid, "a closure needs its districts, a date and a reason")
	case closure.To < closure.From || closure.To-closure.From >= MaxClosedDays:
		return LoadResult{}, errs.New(errs.ErrInvalid, "the last day must follow the first, by at most %d days", MaxClosedDays)
	}

	named := slices.Compact(slices.Sorted(slices.Values(closure.Districts)))
	passes := []districts.LoadOptions{{DryRun: true}}
	if !closure.DryRun {
		passes = append(passes, districts.LoadOptions{})
	}

	doc := LoadResult{Districts: make([]LoadedDistrict, len(named))}
	for pass, opts := range passes {
		for i, district := range named {
			loaded, err := For(c.client.Within(district)).addClosure(ctx, &closure, opts)
			if err != nil {
				return LoadResult{}, err
			}
			doc.Districts[i] = loaded.Districts[0]
			if closure.Progress != nil {
				closure.Progress(pass*len(named)+i+1, len(passes)*len(named))
			}
		}
	}
	return doc, nil
}

// addClosure loads the file of the client's district with a closure added.
func (c Client) addClosure(ctx context.Context, closure *Closure, opts districts.LoadOptions) (LoadResult, error) {
	current, err := c.DistrictFile(ctx)
	if err != nil {
		return LoadResult{}, err
	}

	file := source.District("", []byte(current.File)).File
	for day := closure.From; day <= closure.To; day++ {
		added := calendar.Closure{Date: day, Hours: closure.Hours, Title: closure.Reason}
		if i := slices.IndexFunc(file.Closures, func(old calendar.Closure) bool { return old.Date == day }); i >= 0 {
			file.Closures[i] = file.Closures[i].Merge(added)
		} else {
			file.Closures = append(file.Closures, added)
		}
	}
	return c.loadDistrict(ctx, engine.File{Name: current.District, Text: source.FormatDistrict(file)}, opts)
}
