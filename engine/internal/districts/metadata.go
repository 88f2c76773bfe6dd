package districts

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// A country has thousands of districts. A query about all of them reads their metadata first, and then the
// registers of the few that matter.

// ListMetadata returns the metadata of those districts that exist at the service's time, in the same order. For a time
// in the past, it reads the registers that have changed since then. For the present, an error comes with the metadata
// that could be read.
func (svc *Service) ListMetadata(ctx context.Context, districts []store.District) ([]*configlog.Metadata, error) {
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

	// Today's metadata also serves for the past, unless the district has changed since. A record that is only evidence,
	// such as that of an issued token, does not count as a change. For a changed district, the node of this service
	// reads the register as it was then, with Peek so that it need not keep them all in memory. A record is in force
	// only after its instant, so one made exactly at that time counts as later.
	past := today[:0]
	for _, meta := range today {
		if existed := meta.Began.Before(then); !existed {
			continue
		}
		if hasChanged := !meta.ChangedAt.Before(then); hasChanged {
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

// LineageMetadata is [Service.ListMetadata] without the districts that another district continues.
func (svc *Service) LineageMetadata(ctx context.Context, districts []store.District) ([]*configlog.Metadata, error) {
	all, err := svc.ListMetadata(ctx, districts)
	return slices.DeleteFunc(all, func(meta *configlog.Metadata) bool { return meta.ContinuedBy != "" }), err
}

// AllMetadata returns the metadata of all lineages, sorted by id. It fails if any district cannot be read.
func (svc *Service) AllMetadata(ctx context.Context) ([]*configlog.Metadata, error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return svc.LineageMetadata(ctx, logs)
}

// ReachableMetadata is [Service.AllMetadata], except that it omits the districts that do not answer.
func (svc *Service) ReachableMetadata(ctx context.Context) ([]*configlog.Metadata, error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}
	return svc.LineageMetadata(ctx, logs)
}

// LogsWithCode returns a function that narrows the result of logs to the districts whose case numbers may begin with a
// code that fits. A result of at most [directory.FewDistricts] logs is not narrowed.
func (svc *Service) LogsWithCode(
	ctx context.Context, logs func() ([]string, error), fits func(code string) bool,
) func() ([]string, error) {
	return func() ([]string, error) {
		names, err := logs()
		if err != nil {
			return nil, err
		}
		if len(names) <= directory.FewDistricts { // so few can be searched one by one, without reading their metadata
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

// DistrictsOf returns the ids of the districts that the metadata describes, in the same order.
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
