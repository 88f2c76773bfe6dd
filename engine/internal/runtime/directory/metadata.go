package directory

import (
	"bytes"
	"context"
	"encoding/json"
	"runtime"
	"slices"
	"sync"
	"unique"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// FewDistricts is the threshold for bulk reads. Up to this many districts are read with one call each. For more
// districts, a single call that covers all districts is used where one exists.
const FewDistricts = 16

// ListMetadata returns the metadata of each given district, in the same order. Each result is at least as new as the
// district's ConfigLog position. If some districts cannot be read, it returns the others together with an error.
//
// It suits queries across many districts, because it reads a full configuration log only if the saved metadata is
// missing or out of date.
func (ds *Districts) ListMetadata(ctx context.Context, districts []store.District) ([]*configlog.Metadata, error) {
	// One bulk read is cheaper than many single reads. But it fetches the metadata of every district, which is wasteful
	// if only a few are needed.
	if len(ds.configLogs.withStaleMetadata(districts)) > FewDistricts {
		ds.readAllMetadata(ctx, districts)
	}

	all := make([]*configlog.Metadata, 0, len(districts))
	var errs concurrent.Errors
	for _, district := range districts {
		meta, err := ds.Metadata(ctx, district)
		if err != nil {
			errs.Add(err)
			// One district's failure must not hide the others. But once ctx is done, their reads would fail too.
			if ctx.Err() != nil {
				break
			}
			continue
		}
		all = append(all, meta)
	}
	return all, errs.Join()
}

// readAllMetadata fills the cache with the metadata of the given districts, using a single store call. It is only an
// optimisation, so it ignores errors: [Districts.ListMetadata] then reads any missing districts separately.
func (ds *Districts) readAllMetadata(ctx context.Context, districts []store.District) {
	// Just after startup, many requests get here at once. Let only one of them read; the others then find the metadata
	// in the cache.
	select {
	case ds.configLogs.bulkRead <- struct{}{}:
		defer func() { <-ds.configLogs.bulkRead }()
	case <-ctx.Done():
		return
	}

	generation := ds.configLogs.currentCacheGeneration()
	wanted := ds.configLogs.withStaleMetadata(districts)
	if len(wanted) <= FewDistricts { // another caller has filled the cache meanwhile
		return
	}

	// The district "" means all districts. Ask limits the wait, in case a database host is down.
	items, _ := Ask(ctx, ds.directory, "", func(ctx context.Context, _ []string) ([]store.Item, error) {
		return kv.Metadata.Items(ctx, ds.store, "")
	})

	// There may be many districts, and requests are waiting, so decode on all CPUs.
	var decoding sync.WaitGroup
	itemsPerCPU := 1 + len(items)/runtime.GOMAXPROCS(0)
	for chunk := range slices.Chunk(items, itemsPerCPU) {
		decoding.Go(func() {
			for _, item := range chunk {
				if district, ok := wanted[item.District]; ok {
					ds.configLogs.putMetadata(generation, decodeMetadata(item.Value, district))
				}
			}
		})
	}
	decoding.Wait()
}

// Metadata returns a small summary of a district's configuration, at least as new as the position district.ConfigLog.
// It uses the cached or stored summary if that is up to date, and otherwise computes it from the configuration log. The
// result is cached and must not be modified.
func (ds *Districts) Metadata(ctx context.Context, district store.District) (*configlog.Metadata, error) {
	if meta := ds.configLogs.cachedMetadata(district.Name); meta != nil && meta.Position >= district.ConfigLog {
		return meta, nil
	}

	generation := ds.configLogs.currentCacheGeneration()
	value, err := kv.Metadata.Bytes(ctx, ds.store, district.Name, "")
	if err != nil {
		return nil, err
	}

	meta := decodeMetadata(value, district)
	if meta == nil {
		return ds.RebuildMetadata(ctx, district.Name)
	}
	ds.configLogs.putMetadata(generation, meta)
	return meta, nil
}

// RebuildMetadata is like [Districts.Metadata], but always computes the result from the configuration log.
func (ds *Districts) RebuildMetadata(ctx context.Context, district string) (*configlog.Metadata, error) {
	generation := ds.configLogs.currentCacheGeneration()
	state, err := ds.configLogs.Peek(ctx, district)
	if err != nil {
		return nil, err
	}
	meta := state.Metadata()
	ds.configLogs.putMetadata(generation, meta)
	return meta, nil
}

// decodeMetadata parses the stored JSON summary of a district's configuration. It returns nil if the value is empty or
// invalid, or belongs to another district. It also returns nil if the summary was made at a different position in the
// configuration log than district.ConfigLog.
func decodeMetadata(value []byte, district store.District) *configlog.Metadata {
	var meta configlog.Metadata
	if err := json.Unmarshal(value, &meta); err != nil {
		return nil
	}
	if meta.District != district.Name || meta.Position != district.ConfigLog {
		return nil
	}

	// Every district's metadata stays in memory. To save space, drop the slice's spare capacity and intern the
	// procedure names, which most districts share.
	meta.Runs = slices.Clone(meta.Runs)
	for i := range meta.Runs {
		meta.Runs[i].Name = unique.Make(meta.Runs[i].Name).Value()
	}
	return &meta
}

// SaveMetadata stores the metadata of a district: a small summary of its configuration. Queries across districts read
// the metadata instead of each full configuration log. The metadata includes hashes of the officers' logins, so that
// sign-in can find an officer's district. SaveMetadata does nothing if complete, current metadata is already stored.
//
// Errors are ignored, because readers fall back on the configuration log.
func (ds *Districts) SaveMetadata(ctx context.Context, state *configlog.State) {
	generation := ds.configLogs.currentCacheGeneration()
	// Treat an unreadable item as missing, and write it again.
	old, _ := kv.Metadata.Bytes(ctx, ds.store, state.District, "")
	stored := decodeMetadata(old, store.District{Name: state.District, ConfigLog: state.Position})
	// Rebuild metadata that has no logins, because the officers' names may have been stored since.
	if stored != nil && stored.Logins != nil {
		return
	}

	// The logins are stored with the officers' names, outside the configuration log.
	items, err := kv.Name.Items(ctx, ds.store, state.District)
	if err != nil {
		return
	}
	names := map[string]configlog.Name{}
	for _, item := range items {
		// Skip a record that cannot be decoded. If any officer's record is missing, SetLogins leaves meta.Logins nil,
		// meaning unknown.
		if name, err := kv.Decode[configlog.Name](item); err == nil {
			names[item.Name] = name
		}
	}

	meta := state.Metadata()
	meta.SetLogins(state, names)
	value, err := json.Marshal(meta)
	if err != nil {
		return
	}
	if bytes.Equal(value, old) { // the logins are still unknown, so nothing has changed
		return
	}

	// A restore may have removed the last log records of this configuration. If so, do not store its metadata. Readers
	// check only the log position, and would accept the wrong metadata once new records reach that position.
	if isStored, _ := ds.IsStored(ctx, state); isStored {
		_ = kv.Metadata.PutBytes(ctx, ds.store, state.District, "", value)
		ds.configLogs.putMetadata(generation, meta)
	}
}

// LastMetadata returns the newest summary of the named district's configuration that is available in memory, or nil if
// there is none. It does not access the store, so it also works while the district is unreachable.
func (rs *ConfigLogs) LastMetadata(name string) *configlog.Metadata {
	meta := rs.cachedMetadata(name)
	state := rs.Cached(name)
	if state == nil {
		return meta
	}
	if meta == nil || meta.Position < state.Position {
		return state.Metadata()
	}
	return meta
}

func (rs *ConfigLogs) cachedMetadata(name string) *configlog.Metadata {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return rs.metadata[name]
}

// withStaleMetadata returns the districts whose cached metadata is missing, or lacks the latest records of their
// configuration log. The result is keyed by district name.
func (rs *ConfigLogs) withStaleMetadata(districts []store.District) map[string]store.District {
	behind := map[string]store.District{}
	for _, district := range districts {
		if meta := rs.cachedMetadata(district.Name); meta == nil || meta.Position < district.ConfigLog {
			behind[district.Name] = district
		}
	}
	return behind
}

// putMetadata caches a district's metadata, unless meta is nil or the cached metadata is at least as new. generation is
// rs.cacheGeneration from before meta was read. If the cache has been cleared since then, meta is discarded.
func (rs *ConfigLogs) putMetadata(generation int, meta *configlog.Metadata) {
	if meta == nil {
		return
	}

	rs.mu.Lock()
	defer rs.mu.Unlock()
	if generation != rs.cacheGeneration {
		return // the database may have been rolled back since meta was read
	}
	// Metadata without logins is incomplete, as is all that an earlier release stored.
	cached := rs.metadata[meta.District]
	if cached == nil || cached.Position < meta.Position || (cached.Position == meta.Position && cached.Logins == nil) {
		rs.metadata[meta.District] = meta
	}
}

func (rs *ConfigLogs) currentCacheGeneration() int {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return rs.cacheGeneration
}
