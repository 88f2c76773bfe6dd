package tenant

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// Lineages returns the sorted ids of the districts that no other district continues. It fails if any district
// cannot be read.
func (r *Registry) Lineages(ctx context.Context) ([]string, error) {
	all, err := r.AllOutlines(ctx)
	return DistrictsOf(all), err
}

// LineagesAmong returns those districts that no other district continues. It reads their registers, and reuses the
// slice.
func (r *Registry) LineagesAmong(ctx context.Context, districts []string) (_ []string, err error) {
	return slices.DeleteFunc(districts, func(name string) bool {
		state, readErr := r.Node.Districts.Get(ctx, name)
		if readErr != nil && !errors.Is(readErr, node.ErrNoDistrict) {
			err = errors.Join(err, Wrap(readErr))
		}
		return readErr == nil && state.Timeline.Latest().ContinuedBy() != ""
	}), err
}

// Logs returns the districts whose logs hold the cases of a lineage: the district itself, followed by those that it
// continues. For "" it returns all districts. A case never changes its log, because its opening names the district.
//
// As of a time before a district existed, its logs are those of the districts that it has continued since. Any
// other unknown district is returned as its own only log.
func (r *Registry) Logs(ctx context.Context, district string) ([]string, error) {
	if district == "" {
		all, err := r.Node.Logs(ctx)
		return r.ExistingDistricts(ctx, NamesOf(all)), Wrap(err)
	}
	state, err := r.Node.Districts.Recent(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		if r.Present != nil {
			continued, err := r.Present.Logs(ctx, district)
			if continued = r.ExistingDistricts(ctx, continued); err != nil || len(continued) > 0 {
				return continued, err
			}
		}
		return []string{district}, nil
	}
	if err != nil {
		return nil, Wrap(err)
	}
	return append([]string{district}, state.Timeline.Latest().Continues()...), nil
}

// ExistingDistricts removes the districts that did not exist yet at the registry's time, and reuses the slice. A
// registry of the present removes none.
func (r *Registry) ExistingDistricts(ctx context.Context, districts []string) []string {
	if r.Present == nil {
		return districts
	}
	return slices.DeleteFunc(districts, func(name string) bool {
		_, err := r.Node.Districts.Get(ctx, name)
		return errors.Is(err, node.ErrNoDistrict)
	})
}

// ContinuedBy returns the district that has taken over a district's cases. It returns "" if there is none, or if
// the register cannot be read.
func (r *Registry) ContinuedBy(ctx context.Context, district string) string {
	state, err := r.Node.Districts.Get(ctx, district)
	if err != nil {
		return ""
	}
	return state.Timeline.Latest().ContinuedBy()
}

// LineageLogs returns the logs of the lineage to which a district now belongs.
func (r *Registry) LineageLogs(ctx context.Context, district string) ([]string, error) {
	state, err := r.Node.Districts.Recent(ctx, district)
	if err == nil && state.Timeline.Latest().ContinuedBy() != "" {
		district = state.Timeline.Latest().ContinuedBy()
	}
	return r.Logs(ctx, district)
}

// LogOfCase returns the district whose log holds a case, among a district and those that it continues. If none of them
// has the case, it returns district.
func (r *Registry) LogOfCase(ctx context.Context, district string, id uuid.UUID) (string, error) {
	state, err := r.Node.Districts.Get(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		return district, nil
	}
	if err != nil {
		return "", Wrap(err)
	}
	continued := state.Timeline.Latest().Continues()
	if len(continued) == 0 {
		return district, nil
	}
	keys := []store.Key{{District: district, Case: id}}
	for _, name := range continued {
		keys = append(keys, store.Key{District: name, Case: id})
	}
	rows, err := r.Node.Rows(ctx, keys)
	if err != nil {
		return "", Wrap(err)
	}
	if i := slices.IndexFunc(rows, func(row store.Row) bool { return row.Seq > 0 }); i >= 0 {
		return keys[i].District, nil
	}
	return district, nil
}

// LineageOf returns the id and the organisation of the lineage to which a district belongs. That id is the district
// that continues it, or else the district itself. Officers have the same id in both. An unknown district is an
// ErrNotFound.
func (r *Registry) LineageOf(ctx context.Context, district string) (string, *organisation.View, error) {
	state, err := r.Register(ctx, district)
	if err != nil {
		return "", nil, err
	}
	if state.Timeline.Latest().ContinuedBy() != "" {
		district = state.Timeline.Latest().ContinuedBy()
		state, err = r.Register(ctx, district)
	}
	if err != nil {
		return "", nil, err
	}
	return district, state.Timeline.Latest(), nil
}

// IsEmpty reports whether the store has no district. It uses no cache, and never treats a district that does not
// answer as absent.
func (r *Registry) IsEmpty(ctx context.Context) (bool, error) {
	listed, err := r.Store.Directory(ctx)
	if err != nil || len(listed) == 0 {
		return err == nil, Wrap(err)
	}
	names := make([]string, len(listed))
	for i, l := range listed {
		names[i] = l.Name
	}
	found, err := r.Node.Logs(ctx, names...) // a listed district may have no record
	if len(found) > 0 {
		return false, nil
	}
	return err == nil, Wrap(err)
}

// LogsOfEach returns the [Registry.Logs] of each district, in the same order.
func (r *Registry) LogsOfEach(ctx context.Context, districts []string) (logs [][]string, err error) {
	logs = make([][]string, len(districts))
	for i, district := range districts {
		if logs[i], err = r.Logs(ctx, district); err != nil {
			return logs, err
		}
	}
	return logs, nil
}

// NamesOf returns the ids of districts, in the same order.
func NamesOf(districts []store.District) []string {
	names := make([]string, len(districts))
	for i := range districts {
		names[i] = districts[i].Name
	}
	return names
}
