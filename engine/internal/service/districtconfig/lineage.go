package districtconfig

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// Lineages returns the sorted ids of all current districts, which excludes districts that were merged into another. It
// fails if any district cannot be read.
func (svc *Service) Lineages(ctx context.Context) ([]string, error) {
	all, err := svc.AllMetadata(ctx)
	return DistrictsOf(all), err
}

// LineagesAmong filters a list of district ids, removing the districts that were merged into another. It modifies the
// slice in place. A district that cannot be read stays in the result, and its error is returned as well.
func (svc *Service) LineagesAmong(ctx context.Context, districts []string) ([]string, error) {
	var failures error
	isContinued := func(name string) bool {
		// Another process may have recorded a merger since this node cached the configuration log.
		state, err := svc.Node.ConfigLogs.Recent(ctx, name)
		if errors.Is(err, directory.ErrNoDistrict) {
			return false
		}
		if err != nil {
			failures = errors.Join(failures, errmap.Wrap(err))
			return false
		}
		return state.Timeline.Latest().ContinuedBy() != ""
	}

	lineages := slices.DeleteFunc(districts, isContinued)
	return lineages, failures
}

// Logs returns the ids of the districts to search for a district's cases: the district itself, followed by the
// districts merged into it. A case always stays in the log of the district that opened it, even after a merger. If
// district is "", Logs returns all districts.
//
// An unknown district is not an error; see [Service.logsOfUnknown].
func (svc *Service) Logs(ctx context.Context, district string) ([]string, error) {
	if district == "" {
		all, err := svc.Node.Districts.Logs(ctx)
		return svc.ExistingDistricts(ctx, NamesOf(all)), errmap.Wrap(err)
	}

	state, err := svc.Node.ConfigLogs.Recent(ctx, district)
	if errors.Is(err, directory.ErrNoDistrict) {
		return svc.logsOfUnknown(ctx, district)
	}
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return append([]string{district}, state.Timeline.Latest().Continues()...), nil
}

// logsOfUnknown returns the districts to search for cases when the requested district does not exist. Usually the
// result is just that district.
//
// The exception is a query about the past. If A and B were merged into a new district C in July, a query about C as of
// June searches A and B. Such a query learns of the merger from svc.Present, which reads today's data.
func (svc *Service) logsOfUnknown(ctx context.Context, district string) ([]string, error) {
	if svc.Present == nil {
		return []string{district}, nil
	}

	today, err := svc.Present.Logs(ctx, district)
	if err != nil {
		return nil, err
	}
	if predecessors := svc.ExistingDistricts(ctx, today); len(predecessors) > 0 {
		return predecessors, nil
	}
	return []string{district}, nil
}

// ExistingDistricts filters a list of district ids for a query about a past time, removing the districts that did not
// exist yet. It modifies the slice in place. For a query about the present, the list is returned unchanged.
func (svc *Service) ExistingDistricts(ctx context.Context, districts []string) []string {
	if svc.Present == nil {
		return districts
	}
	return slices.DeleteFunc(districts, func(name string) bool {
		_, err := svc.Node.ConfigLogs.Get(ctx, name)
		return errors.Is(err, directory.ErrNoDistrict)
	})
}

// ContinuedBy returns the id of the district that has taken over the given district, for example in a merger. It
// returns "" if there is none, or if the district cannot be read.
func (svc *Service) ContinuedBy(ctx context.Context, district string) string {
	state, err := svc.Node.ConfigLogs.Get(ctx, district)
	if err != nil {
		return ""
	}
	return state.Timeline.Latest().ContinuedBy()
}

// LineageLogs returns the ids of a district and of all districts joined with it by mergers, with the current district
// first. For example, if A and B were merged into C, the result for any of the three is C, A and B.
func (svc *Service) LineageLogs(ctx context.Context, district string) ([]string, error) {
	// Ignore a read error here, because Logs reads the district again and handles the error.
	if state, err := svc.Node.ConfigLogs.Recent(ctx, district); err == nil {
		district = cmp.Or(state.Timeline.Latest().ContinuedBy(), district)
	}
	return svc.Logs(ctx, district)
}

// LogOfCase returns the id of the district whose log holds the case with the given id. A case stays in its original log
// after a merger, so the result is either the given district or a district merged into it. If the case is not found,
// the given district is returned without an error.
func (svc *Service) LogOfCase(ctx context.Context, district string, id uuid.UUID) (string, error) {
	state, err := svc.Node.ConfigLogs.Get(ctx, district)
	if errors.Is(err, directory.ErrNoDistrict) { // the caller reports this when it reads the district or the case
		return district, nil
	}
	if err != nil {
		return "", errmap.Wrap(err)
	}
	continued := state.Timeline.Latest().Continues()
	if len(continued) == 0 { // there is one log to choose from, so the case need not be read
		return district, nil
	}

	keys := []store.Key{{District: district, Case: id}}
	for _, name := range continued {
		keys = append(keys, store.Key{District: name, Case: id})
	}
	rows, err := svc.Node.Cases.Rows(ctx, keys)
	if err != nil {
		return "", errmap.Wrap(err)
	}

	for i := range rows {
		if exists := rows[i].Seq > 0; exists {
			return keys[i].District, nil
		}
	}
	return district, nil // the caller finds out that the case does not exist when it reads that log
}

// LineageOf returns the id and the organisation of the district that now does the given district's work. That is its
// successor if it was merged into another district, and otherwise the district itself. Officers keep their ids in the
// successor. It returns ErrNotFound for an unknown district.
func (svc *Service) LineageOf(ctx context.Context, district string) (string, *organisation.View, error) {
	state, err := svc.ConfigLog(ctx, district)
	if err != nil {
		return "", nil, err
	}
	successor := state.Timeline.Latest().ContinuedBy()
	if successor == "" {
		return district, state.Timeline.Latest(), nil
	}

	state, err = svc.ConfigLog(ctx, successor)
	if err != nil {
		return "", nil, err
	}
	return successor, state.Timeline.Latest(), nil
}

// IsEmpty reports whether the store has no districts, as in a new installation. It reads the list of districts from the
// store, not from a cache. An unreachable district is never treated as absent: if no other district is found, the
// result is an error.
func (svc *Service) IsEmpty(ctx context.Context) (bool, error) {
	listed, err := svc.Store.Directory(ctx)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	if len(listed) == 0 {
		return true, nil
	}

	// The directory may list a district whose first record was never stored, and such a district does not count. One
	// district with a record is enough, even if others are unreachable.
	names := make([]string, len(listed))
	for i, district := range listed {
		names[i] = district.Name
	}
	found, err := svc.Node.Districts.Logs(ctx, names...)
	if len(found) > 0 {
		return false, nil
	}
	if err != nil {
		return false, errmap.Wrap(err)
	}
	return true, nil
}

// LogsOfEach returns, for each of the given districts, its id followed by the ids of the districts merged into it; see
// [Service.Logs]. The results are in the same order as the districts.
func (svc *Service) LogsOfEach(ctx context.Context, districts []string) (logs [][]string, err error) {
	logs = make([][]string, len(districts))
	for i, district := range districts {
		if logs[i], err = svc.Logs(ctx, district); err != nil {
			return nil, err
		}
	}
	return logs, nil
}

// NamesOf returns the ids of the given districts, in the same order.
func NamesOf(districts []store.District) []string {
	names := make([]string, len(districts))
	for i := range districts {
		names[i] = districts[i].Name
	}
	return names
}
