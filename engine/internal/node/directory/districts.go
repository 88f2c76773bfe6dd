package directory

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/store"
)

// Districts reads the districts of one node's store. It is safe for concurrent use.
//
// A node that answers a query has its own, because its store is an overlay. It may still share the [Directory] and
// the [Registers] of the node below.
type Districts struct {
	store      store.Store
	directory  *Directory
	configLogs *ConfigLogs
}

// NewDistricts returns a reader of the districts in a store.
func NewDistricts(s store.Store, d *Directory, rs *ConfigLogs) *Districts {
	return &Districts{store: s, directory: d, configLogs: rs}
}

// Logs returns those of the named districts that exist, sorted, or all if none is named. Its errors
// are those of [Gather].
func (ds *Districts) Logs(ctx context.Context, names ...string) (all []store.District, err error) {
	if len(names) == 0 {
		if all, ok := ds.readAllAtOnce(ctx); ok {
			return all, nil
		}
		names, err = ds.directory.Names(ctx)
		if err != nil {
			return nil, err
		}
	}

	// With a *MissingError, the districts that did answer are returned too.
	parts, err := Gather(ctx, ds.directory, names, ds.readLogs)
	all = slices.Concat(parts...)
	slices.SortFunc(all, func(a, b store.District) int { return strings.Compare(a.Name, b.Name) })
	return all, err
}

// readAllAtOnce lists the districts and reads their heads in one call, if they are all on one machine. It reports false
// if they are not, or if the call fails or is slow. They must then be listed first, so that one can be left out.
func (ds *Districts) readAllAtOnce(ctx context.Context) (all []store.District, ok bool) {
	if !ds.directory.isOneHealthyMachine() {
		return nil, false
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	select {
	case result := <-Read[[]store.District](ds.readLogs).start(ctx, nil):
		if result.err != nil {
			return nil, false
		}
		ds.directory.setNames(result.value)
		return result.value, true
	case <-time.After(splitAfter):
		return nil, false
	}
}

// Reach returns a *MissingError unless a district answers, as [Ask] does.
func (ds *Districts) Reach(ctx context.Context, name string) error {
	_, err := Ask(ctx, ds.directory, name, ds.readLogs)
	return err
}

func (ds *Districts) readLogs(ctx context.Context, names []string) ([]store.District, error) {
	found, err := ds.store.Districts(ctx, names...)
	ds.configLogs.NoteCurrent(ctx, found)
	return found, err
}

// Zone returns the local time of a district. For "" it returns that of the first district that
// answers, or UTC if there is none.
func (ds *Districts) Zone(ctx context.Context, district string) (calendar.Zone, error) {
	if district == "" {
		logs, err := ds.Logs(ctx)
		if _, err := Missing(err); err != nil {
			return calendar.Zone{}, err
		}
		if len(logs) == 0 {
			return calendar.Zone{}, nil
		}
		district = logs[0].Name
	}

	state, err := ds.configLogs.Recent(ctx, district)
	if err != nil {
		return calendar.Zone{}, err
	}
	return state.Zone(), nil
}

// IsStored reports whether the store has the last record of a register.
func (ds *Districts) IsStored(ctx context.Context, known *configlog.State) (bool, error) {
	for rec, err := range ds.store.ConfigLog(ctx, known.District, known.Position-1) {
		if err != nil {
			return false, err
		}
		return rec.Hash == known.Head, nil
	}
	return false, nil
}
