package districtconfig

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// A country has thousands of districts, too many to read every configuration log for one query. A query about all
// districts therefore reads their metadata first, and then reads the logs of the few districts that matter.

// ListMetadata returns the metadata of the given districts, in the same order. If some districts cannot be read, it
// returns the others together with an error.
//
// For a query about a past time, it returns the metadata as it was then, and omits districts that did not exist yet.
// Any error then fails the whole call.
func (svc *Service) ListMetadata(ctx context.Context, districts []store.District) ([]*configlog.Metadata, error) {
	return svc.listMetadata(ctx, districts, anyChange)
}

// A lastChange returns the time of a district's last change that matters to the caller. For a query about the past,
// only the fields that it covers are then as they were. The others may be as they are today.
type lastChange func(today *configlog.Metadata) time.Time

func anyChange(today *configlog.Metadata) time.Time { return today.ChangedAt }

func (svc *Service) listMetadata(
	ctx context.Context, districts []store.District, changedAt lastChange,
) ([]*configlog.Metadata, error) {
	if svc.Present == nil {
		all, err := svc.Node.Districts.ListMetadata(ctx, districts)
		return all, errmap.Wrap(err)
	}

	today, err := svc.Present.ListMetadata(ctx, districts)
	if err != nil {
		return nil, err
	}
	then, _, err := svc.Store.Now(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	// Today's metadata is also valid for the past, unless the district's configuration has changed since. In that case
	// read the log as it was then, using Peek so that the logs are not all kept in memory. A change exactly at the
	// query's time counts as later, because a record is in force only after its timestamp.
	past := today[:0]
	for _, meta := range today {
		if existed := meta.Began.Before(then); !existed {
			continue
		}
		// An earlier release's metadata does not say what has changed, and an upgrade leaves it in a district that has
		// no cases. The rebuilt metadata is cached.
		if meta.ListedSince.IsZero() && !meta.ChangedAt.Before(then) {
			meta, err = svc.Present.Node.Districts.RebuildMetadata(ctx, meta.District)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
		}
		if hasChanged := !changedAt(meta).Before(then); hasChanged {
			state, err := svc.Node.ConfigLogs.Peek(ctx, meta.District)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			meta = state.Metadata()
		}
		past = append(past, meta)
	}
	return past, nil
}

// LineageMetadata is like [Service.ListMetadata], but omits districts that were merged into another.
func (svc *Service) LineageMetadata(ctx context.Context, districts []store.District) ([]*configlog.Metadata, error) {
	all, err := svc.ListMetadata(ctx, districts)
	return slices.DeleteFunc(all, isMergedAway), err
}

func isMergedAway(meta *configlog.Metadata) bool { return meta.ContinuedBy != "" }

// AllMetadata returns the metadata of all districts, sorted by id. It omits districts that were merged into another,
// and fails if any district cannot be read.
func (svc *Service) AllMetadata(ctx context.Context) ([]*configlog.Metadata, error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return svc.LineageMetadata(ctx, logs)
}

// ReachableMetadata is like [Service.AllMetadata], but omits unreachable districts instead of failing.
func (svc *Service) ReachableMetadata(ctx context.Context) ([]*configlog.Metadata, error) {
	return svc.reachableMetadata(ctx, anyChange)
}

func (svc *Service) reachableMetadata(ctx context.Context, changedAt lastChange) ([]*configlog.Metadata, error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}
	all, err := svc.listMetadata(ctx, logs, changedAt)
	return slices.DeleteFunc(all, isMergedAway), err
}

// LogsWithCode speeds up a search by case number. A case number begins with the code of the office that issued it, so
// only districts with a matching code need to be searched.
//
// It takes a function that lists districts, and a predicate on office codes. The returned function lists only the
// districts that have, or once had, a matching code. A list of at most [directory.FewDistricts] districts is not
// filtered, because searching them all is cheap.
func (svc *Service) LogsWithCode(
	ctx context.Context, logs func() ([]string, error), fits func(code string) bool,
) func() ([]string, error) {
	return func() ([]string, error) {
		names, err := logs()
		if err != nil {
			return nil, err
		}
		if len(names) <= directory.FewDistricts {
			return names, nil
		}

		districts, err := svc.Node.Districts.Logs(ctx, names...)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		all, err := svc.ListMetadata(ctx, districts)
		if err != nil {
			return nil, err
		}
		lacksCode := func(meta *configlog.Metadata) bool { return !slices.ContainsFunc(meta.Codes, fits) }
		return DistrictsOf(slices.DeleteFunc(all, lacksCode)), nil
	}
}

// DistrictsOf returns the district id of each element of metadata, in the same order.
func DistrictsOf(metadata []*configlog.Metadata) []string {
	names := make([]string, len(metadata))
	for i, meta := range metadata {
		names[i] = meta.District
	}
	return names
}

// TitledDistrict is the metadata of a district, with its title in one language.
type TitledDistrict struct {
	*configlog.Metadata
	Title string
}
