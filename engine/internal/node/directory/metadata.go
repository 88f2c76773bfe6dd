package directory

import (
	"bytes"
	"context"
	"encoding/json"
	"runtime"
	"slices"
	"sync"
	"unique"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
)

// FewDistricts is the most districts of which something is read with a call for each, where one call for
// all would do too.
const FewDistricts = 16

// ListMetadata returns the metadata of districts in their order, each as of the district's Register position or a later
// one. It adds no register to the cache, and reads one only if neither the cached nor the stored metadata will do. With
// an error it returns those that it could read.
func (ds *Districts) ListMetadata(ctx context.Context, districts []store.District) ([]*configlog.Metadata, error) {
	// One call that fills the cache is cheaper than many single reads. It fetches the items of every district, though,
	// which does not pay for a few.
	if len(ds.configLogs.withStaleMetadata(districts)) > FewDistricts {
		ds.readAllMetadata(ctx, districts)
	}

	all := make([]*configlog.Metadata, 0, len(districts))
	var errs concurrent.Errors
	for _, district := range districts {
		meta, err := ds.Metadata(ctx, district)
		if err != nil {
			errs.Add(err)
			// One district's failure must not hide the others, but after ctx has ended their reads would fail too.
			if ctx.Err() != nil {
				break
			}
			continue
		}
		all = append(all, meta)
	}
	return all, errs.Join()
}

// readAllMetadata caches the stored metadata of districts with one call. It ignores a failure, because ListMetadata
// reads whatever is still missing one by one.
func (ds *Districts) readAllMetadata(ctx context.Context, districts []store.District) {
	// The first requests of a new node all come here. One of them reads, and the others then
	// find the metadata cached.
	select {
	case ds.configLogs.bulkRead <- struct{}{}:
		defer func() { <-ds.configLogs.bulkRead }()
	case <-ctx.Done():
		return
	}

	generation := ds.configLogs.currentCacheGeneration()
	wanted := ds.configLogs.withStaleMetadata(districts)
	if len(wanted) <= FewDistricts { // another caller has filled the cache since ListMetadata looked
		return
	}

	// The district "" stands for all. Ask limits the wait, so that a host which is down does not hold up the list.
	items, _ := Ask(ctx, ds.directory, "", func(ctx context.Context, _ []string) ([]store.Item, error) {
		return kv.Metadata.Items(ctx, ds.store, "")
	})

	// A store may have many districts, and requests are waiting, so the decoding is spread over the CPUs.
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

// Metadata returns the metadata of a district: the cached or the stored one if it is up to date, or else that of its
// register.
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
		state, err := ds.configLogs.Peek(ctx, district.Name)
		if err != nil {
			return nil, err
		}
		meta = state.Metadata()
	}

	ds.configLogs.putMetadata(generation, meta)
	return meta, nil
}

// decodeMetadata returns the metadata in an item. It returns nil if the item is missing or unreadable, or is not of the
// district's current register.
func decodeMetadata(value []byte, district store.District) *configlog.Metadata {
	var meta configlog.Metadata
	if err := json.Unmarshal(value, &meta); err != nil {
		return nil
	}
	if meta.District != district.Name || meta.Position != district.ConfigLog {
		return nil
	}

	// The metadata of every district stays in memory. So drop the spare capacity, and share the
	// names of procedures, which are much the same in all districts.
	meta.Runs = slices.Clone(meta.Runs)
	for i := range meta.Runs {
		meta.Runs[i].Name = unique.Make(meta.Runs[i].Name).Value()
	}
	return &meta
}

// SaveMetadata stores the metadata of a register, unless it is there with its logins. A failure only costs time,
// because the register is then read in its place.
func (ds *Districts) SaveMetadata(ctx context.Context, state *configlog.State) {
	// An item that cannot be read is treated like a missing one, and is written anew.
	old, _ := kv.Metadata.Bytes(ctx, ds.store, state.District, "")
	stored := decodeMetadata(old, store.District{Name: state.District, ConfigLog: state.Position})
	// Metadata without logins is made again, because the officers' names may have been stored since.
	if stored != nil && stored.Logins != nil {
		return
	}

	// The logins are not in the register, but in the items with the officers' names.
	items, err := kv.Name.Items(ctx, ds.store, state.District)
	if err != nil {
		return
	}
	names := map[string]configlog.Name{}
	for _, item := range items {
		// A name that cannot be decoded is left out. If the register commits to it, SetLogins records no logins.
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
	if bytes.Equal(value, old) { // the names still give no logins, so there is nothing new to store
		return
	}

	// Metadata is matched to a register by position alone. If the store has lost the end of this register, as by a
	// restore, other records will take its positions, so its metadata must not be stored.
	if isStored, _ := ds.IsStored(ctx, state); isStored {
		_ = kv.Metadata.PutBytes(ctx, ds.store, state.District, "", value)
	}
}

// LastMetadata returns the metadata of a district as it was last read, or nil. It asks no store.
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

// withStaleMetadata returns those districts whose cached metadata is missing or behind, by name.
func (rs *ConfigLogs) withStaleMetadata(districts []store.District) map[string]store.District {
	behind := map[string]store.District{}
	for _, district := range districts {
		if meta := rs.cachedMetadata(district.Name); meta == nil || meta.Position < district.ConfigLog {
			behind[district.Name] = district
		}
	}
	return behind
}

// putMetadata caches metadata that was read in a generation of the cache, unless it is nil or a later one is cached.
func (rs *ConfigLogs) putMetadata(generation int, meta *configlog.Metadata) {
	if meta == nil {
		return
	}

	rs.mu.Lock()
	defer rs.mu.Unlock()
	if generation != rs.cacheGeneration {
		return // the cache was cleared meanwhile, so meta may be of a lost history
	}
	if cached := rs.metadata[meta.District]; cached == nil || cached.Position < meta.Position {
		rs.metadata[meta.District] = meta
	}
}

func (rs *ConfigLogs) currentCacheGeneration() int {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return rs.cacheGeneration
}
