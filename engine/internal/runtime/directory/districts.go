package directory

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/store"
)

// Districts reads basic information about the districts in a store, such as where their logs end. It tolerates
// districts that are slow or down. It is safe for concurrent use.
//
// A Districts is tied to one store. A query reads from its own snapshot of the store, so it needs its own Districts. It
// may still share the node's [Directory] and [ConfigLogs].
type Districts struct {
	store      store.Store
	directory  *Directory
	configLogs *ConfigLogs
}

// NewDistricts returns a Districts that reads from s. It uses d to track unreachable districts, and rs to cache their
// configuration.
func NewDistricts(s store.Store, d *Directory, rs *ConfigLogs) *Districts {
	return &Districts{store: s, directory: d, configLogs: rs}
}

// Logs returns the current log positions of the named districts, sorted by name, or of all districts if no names are
// given. Districts that do not exist are omitted. If only some districts can be read, Logs returns those together with
// a *MissingError; see [Gather].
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

	// After a *MissingError, still return the districts that were read.
	parts, err := Gather(ctx, ds.directory, names, ds.readLogs)
	all = slices.Concat(parts...)
	slices.SortFunc(all, func(a, b store.District) int { return strings.Compare(a.Name, b.Name) })
	return all, err
}

// readAllAtOnce is a fast path that reads the log positions of all districts in one store call. It returns false if the
// store is not known to be a single healthy machine, or if the call fails or is slow. The caller must then list the
// districts first and use [Gather], which can skip a failing district.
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

// Reach checks that the named district can be read. It returns a *MissingError if the read fails or takes more than a
// second, or if the district has timed out recently.
func (ds *Districts) Reach(ctx context.Context, name string) error {
	_, err := Ask(ctx, ds.directory, name, ds.readLogs)
	return err
}

func (ds *Districts) readLogs(ctx context.Context, names []string) ([]store.District, error) {
	found, err := ds.store.Districts(ctx, names...)
	ds.configLogs.NoteCurrent(ctx, found)
	return found, err
}

// Unapproved returns the metadata of the districts that await approval, for example after a restore. If some districts
// are unreachable, it returns the others together with a [*MissingError].
func (ds *Districts) Unapproved(ctx context.Context) (unapproved []*configlog.Metadata, err error) {
	districts, unreachable := ds.Logs(ctx)
	for _, district := range districts {
		meta, err := ds.Metadata(ctx, district)
		if err != nil {
			return unapproved, err
		}
		if !meta.UnapprovedSince.IsZero() {
			unapproved = append(unapproved, meta)
		}
	}
	return unapproved, unreachable
}

// Zone returns a district's time zone.
//
// Pass "" to get a zone for messages that concern no particular district. Zone then uses the first readable district in
// alphabetical order, or UTC if the store has no districts.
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

// IsStored checks that the database has not lost any part of a district configuration that was read earlier. It reports
// whether the store still has that configuration's last log record, with the same hash. A false result means that the
// record has been lost, for example in a restore.
func (ds *Districts) IsStored(ctx context.Context, known *configlog.State) (bool, error) {
	for rec, err := range ds.store.ConfigLog(ctx, known.District, known.Position-1) {
		if err != nil {
			return false, err
		}
		return rec.Hash == known.Head, nil
	}
	return false, nil
}
