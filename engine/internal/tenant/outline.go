package tenant

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// A country has thousands of wards. Whatever asks something of all of them reads their outlines, and then
// the registers of the few that matter.

// Outlines returns the outlines of those districts that exist at the engine's instant, in their order.
// For the past it reads the registers that have changed since.
func (r *Registry) Outlines(ctx context.Context, districts []store.District) ([]*register.Outline, error) {
	if r.Present == nil {
		all, err := r.Node.Outlines(ctx, districts)
		return all, Wrap(err)
	}
	all, err := r.Present.Outlines(ctx, districts)
	if err != nil {
		return nil, err
	}
	then, _, err := r.Store.Now(ctx)
	past := all[:0]
	for _, o := range all {
		if !o.Began.Before(then) {
			continue
		}
		if !o.ChangedAt.Before(then) {
			state, err := r.Node.Districts.Peek(ctx, o.District)
			if err != nil {
				return nil, Wrap(err)
			}
			o = state.Outline()
		}
		past = append(past, o)
	}
	return past, Wrap(err)
}

// LineageOutlines is outlines without the districts that another continues.
func (r *Registry) LineageOutlines(ctx context.Context, districts []store.District) ([]*register.Outline, error) {
	all, err := r.Outlines(ctx, districts)
	return slices.DeleteFunc(all, func(o *register.Outline) bool { return o.ContinuedBy != "" }), err
}

// AllLineages returns the outlines of all wards, sorted. It fails if any district does.
func (r *Registry) AllLineages(ctx context.Context) ([]*register.Outline, error) {
	logs, err := r.Node.Logs(ctx)
	if err != nil {
		return nil, Wrap(err)
	}
	return r.LineageOutlines(ctx, logs)
}

// AnsweringLineages is AllLineages without those that do not answer.
func (r *Registry) AnsweringLineages(ctx context.Context) ([]*register.Outline, error) {
	logs, err := r.Node.Logs(ctx)
	if _, err := node.Missing(err); err != nil {
		return nil, Wrap(err)
	}
	return r.LineageOutlines(ctx, logs)
}

// DistrictsByLogin narrows the search for somebody who signs in without naming their ward. asLogin has every
// ward that answers in which a serving officer has that login, and asID those in which one has it as their
// id and has no login. Both are sorted, and may have a few wards too many; [Registry.Officers] tells.
func (r *Registry) DistrictsByLogin(ctx context.Context, login string) (asLogin, asID []string, err error) {
	districts, err := r.AnsweringLineages(ctx)
	for _, o := range districts {
		if o.MayHaveLogin(login, false) {
			asLogin = append(asLogin, o.District)
		}
		if o.MayHaveLogin(login, true) {
			asID = append(asID, o.District)
		}
	}
	return asLogin, asID, err
}

// WithCode narrows many logs to those that have ever numbered cases under a code that fits.
func (r *Registry) WithCode(ctx context.Context, logs func() ([]string, error), fits func(code string) bool) func() ([]string, error) {
	return func() ([]string, error) {
		names, err := logs()
		if err != nil || len(names) <= node.FewDistricts {
			return names, err
		}
		districts, err := r.Node.Logs(ctx, names...)
		if err != nil {
			return nil, Wrap(err)
		}
		all, err := r.Outlines(ctx, districts)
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

// TitledDistrict is the outline of a ward, with its title in the caller's language.
type TitledDistrict struct {
	*register.Outline
	Title string
}

// Adopted returns since when the ward has run its version of a procedure, or the zero time if
// it has from the beginning.
func (w TitledDistrict) Adopted(run register.Run) time.Time {
	if since := w.Since(run); !since.Truncate(time.Second).Equal(VirtualEpoch) {
		return since
	}
	return time.Time{}
}
