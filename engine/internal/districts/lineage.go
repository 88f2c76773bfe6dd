package districts

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// Lineages returns the sorted ids of the districts that no other district continues. It fails if any district
// cannot be read.
func (svc *Service) Lineages(ctx context.Context) ([]string, error) {
	all, err := svc.AllMetadata(ctx)
	return DistrictsOf(all), err
}

// LineagesAmong returns those districts that no other district continues. It reads their registers, and reuses the
// slice.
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

// Logs returns the districts whose logs hold the cases of a lineage: the district itself, followed by those that it
// continues. For "" it returns all districts. A case never changes its log, because its opening names the district.
//
// As of a time before a district existed, its logs are those of the districts that it has continued since. Any
// other unknown district is returned as its own only log.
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

// logsOfUnknown is [Service.Logs] for a district that does not exist at the service's time.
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

// ExistingDistricts removes the districts that did not exist yet at the service's time, and reuses the slice. A
// service of the present removes none.
func (svc *Service) ExistingDistricts(ctx context.Context, districts []string) []string {
	if svc.Present == nil {
		return districts
	}
	return slices.DeleteFunc(districts, func(name string) bool {
		_, err := svc.Node.ConfigLogs.Get(ctx, name)
		return errors.Is(err, directory.ErrNoDistrict)
	})
}

// ContinuedBy returns the district that has taken over a district's cases. It returns "" if there is none, or if
// the register cannot be read.
func (svc *Service) ContinuedBy(ctx context.Context, district string) string {
	state, err := svc.Node.ConfigLogs.Get(ctx, district)
	if err != nil {
		return ""
	}
	return state.Timeline.Latest().ContinuedBy()
}

// LineageLogs returns the logs of the lineage to which a district now belongs.
func (svc *Service) LineageLogs(ctx context.Context, district string) ([]string, error) {
	// If the register cannot be read, Logs reads it again and deals with the error.
	if state, err := svc.Node.ConfigLogs.Recent(ctx, district); err == nil {
		district = cmp.Or(state.Timeline.Latest().ContinuedBy(), district)
	}
	return svc.Logs(ctx, district)
}

// LogOfCase returns the district whose log holds a case, among a district and those that it continues. If none of them
// has the case, it returns district.
func (svc *Service) LogOfCase(ctx context.Context, district string, id uuid.UUID) (string, error) {
	state, err := svc.Node.ConfigLogs.Get(ctx, district)
	if errors.Is(err, directory.ErrNoDistrict) { // left for the caller to report when it reads the district or the case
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

// LineageOf returns the id and the organisation of the lineage to which a district belongs. That id is the district
// that continues it, or else the district itself. Officers have the same id in both. An unknown district is an
// ErrNotFound.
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

// IsEmpty reports whether the store has no district. It reads the store's directory afresh, and never treats a district
// that does not answer as absent.
func (svc *Service) IsEmpty(ctx context.Context) (bool, error) {
	listed, err := svc.Store.Directory(ctx)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	if len(listed) == 0 {
		return true, nil
	}

	// The directory may list a district whose first record was never stored, and that one does not count. One that has
	// a record settles the question, even if others do not answer.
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

// LogsOfEach returns the [Service.Logs] of each district, in the same order.
func (svc *Service) LogsOfEach(ctx context.Context, districts []string) (logs [][]string, err error) {
	logs = make([][]string, len(districts))
	for i, district := range districts {
		if logs[i], err = svc.Logs(ctx, district); err != nil {
			return nil, err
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
