package districts

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// A country has thousands of districts. A query about all of them reads their outlines first, and then the
// registers of the few that matter.

// Outlines returns the outlines of those districts that exist at the service's time, in the same order. For a time
// in the past, it reads the registers that have changed since then.
func (svc *Service) Outlines(ctx context.Context, districts []store.District) ([]*register.Outline, error) {
	if svc.Present == nil {
		all, err := svc.Node.Districts.Outlines(ctx, districts)
		return all, errmap.Wrap(err)
	}
	all, err := svc.Present.Outlines(ctx, districts)
	if err != nil {
		return nil, err
	}
	then, _, err := svc.Store.Now(ctx)
	past := all[:0]
	for _, o := range all {
		if !o.Began.Before(then) {
			continue
		}
		if !o.ChangedAt.Before(then) {
			state, err := svc.Node.Registers.Peek(ctx, o.District)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			o = state.Outline()
		}
		past = append(past, o)
	}
	return past, errmap.Wrap(err)
}

// LineageOutlines is [Service.Outlines] without the districts that another district continues.
func (svc *Service) LineageOutlines(ctx context.Context, districts []store.District) ([]*register.Outline, error) {
	all, err := svc.Outlines(ctx, districts)
	return slices.DeleteFunc(all, func(o *register.Outline) bool { return o.ContinuedBy != "" }), err
}

// AllOutlines returns the outlines of all lineages, sorted by id. It fails if any district cannot be read.
func (svc *Service) AllOutlines(ctx context.Context) ([]*register.Outline, error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return svc.LineageOutlines(ctx, logs)
}

// AnsweringOutlines is [Service.AllOutlines], except that it omits the districts that do not answer.
func (svc *Service) AnsweringOutlines(ctx context.Context) ([]*register.Outline, error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}
	return svc.LineageOutlines(ctx, logs)
}

// LogsWithCode returns a function that narrows the result of logs to the districts that have ever numbered cases under
// a code that fits. A result of at most [directory.FewDistricts] logs is not narrowed.
func (svc *Service) LogsWithCode(ctx context.Context, logs func() ([]string, error), fits func(code string) bool) func() ([]string, error) {
	return func() ([]string, error) {
		names, err := logs()
		if err != nil || len(names) <= directory.FewDistricts {
			return names, err
		}
		districts, err := svc.Node.Districts.Logs(ctx, names...)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		all, err := svc.Outlines(ctx, districts)
		return DistrictsOf(slices.DeleteFunc(all, func(o *register.Outline) bool { return !slices.ContainsFunc(o.Codes, fits) })), err
	}
}

// DistrictsOf returns the ids of the districts of outlines, in the same order.
func DistrictsOf(outlines []*register.Outline) []string {
	names := make([]string, len(outlines))
	for i, o := range outlines {
		names[i] = o.District
	}
	return names
}

// TitledDistrict is the outline of a district, with its title in one language.
type TitledDistrict struct {
	*register.Outline
	Title string
}

// Adopted returns the time since which the district has run its version of a procedure. It returns the zero time if
// the version was recorded before a virtual clock started.
func (d TitledDistrict) Adopted(run register.Run) time.Time {
	if since := d.Since(run); !since.Truncate(time.Second).Equal(VirtualEpoch) {
		return since
	}
	return time.Time{}
}
