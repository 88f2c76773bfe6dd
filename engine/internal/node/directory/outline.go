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
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// FewDistricts is the most districts of which something is read with a call for each, where one call for
// all would do too.
const FewDistricts = 16

// Outlines returns the outlines of districts, in their order and no older than they are. It keeps no
// register in memory, and reads one only if its stored outline is behind. With an error it returns
// those that it could read.
func (ds *Districts) Outlines(ctx context.Context, districts []store.District) ([]*register.Outline, error) {
	if len(ds.registers.unoutlined(districts)) > FewDistricts {
		ds.readAllOutlines(ctx, districts)
	}
	all := make([]*register.Outline, 0, len(districts))
	var errs concurrent.Errors
	for _, d := range districts {
		if o, err := ds.Outline(ctx, d); err == nil {
			all = append(all, o)
		} else if errs.Add(err); ctx.Err() != nil {
			break
		}
	}
	return all, errs.Join()
}

// readAllOutlines caches the stored outlines of districts with one call. If that fails, they are read one by one.
func (ds *Districts) readAllOutlines(ctx context.Context, districts []store.District) {
	select { // the first requests of a new node all come here
	case ds.registers.outlining <- struct{}{}:
		defer func() { <-ds.registers.outlining }()
	case <-ctx.Done():
		return
	}
	era := ds.registers.currentEra()
	wanted := ds.registers.unoutlined(districts)
	if len(wanted) <= FewDistricts {
		return
	}
	items, _ := Ask(ctx, ds.directory, "", func(ctx context.Context, _ []string) ([]store.Item, error) {
		return kv.Outline.Items(ctx, ds.store, "")
	})
	var decoding sync.WaitGroup
	for some := range slices.Chunk(items, 1+len(items)/runtime.GOMAXPROCS(0)) {
		decoding.Go(func() {
			for _, item := range some {
				if d, ok := wanted[item.District]; ok {
					ds.registers.putOutline(era, decodeOutline(item.Value, d))
				}
			}
		})
	}
	decoding.Wait()
}

// Outline returns the outline of a district: the cached one, the stored one, or else that of its register.
func (ds *Districts) Outline(ctx context.Context, d store.District) (*register.Outline, error) {
	if o := ds.registers.cachedOutline(d.Name); o != nil && o.Position >= d.Register {
		return o, nil
	}
	era := ds.registers.currentEra()
	value, err := kv.Outline.Bytes(ctx, ds.store, d.Name, "")
	if err != nil {
		return nil, err
	}
	o := decodeOutline(value, d)
	if o == nil {
		state, err := ds.registers.Peek(ctx, d.Name)
		if err != nil {
			return nil, err
		}
		o = state.Outline()
	}
	ds.registers.putOutline(era, o)
	return o, nil
}

// decodeOutline returns the outline in an item, or nil unless it is that of the district as it is.
func decodeOutline(value []byte, d store.District) *register.Outline {
	var o register.Outline
	if json.Unmarshal(value, &o) != nil || o.District != d.Name || o.Position != d.Register {
		return nil
	}
	o.Runs = slices.Clone(o.Runs) // without the room to grow
	for i := range o.Runs {
		o.Runs[i].Name = unique.Make(o.Runs[i].Name).Value() // all districts have much the same
	}
	return &o
}

// SaveOutline stores the outline of a register, unless it is there. A failure only costs time, because
// the register is then read in its place.
func (ds *Districts) SaveOutline(ctx context.Context, state *register.State) {
	old, _ := kv.Outline.Bytes(ctx, ds.store, state.District, "")
	if o := decodeOutline(old, store.District{Name: state.District, Register: state.Position}); o != nil && o.Logins != nil {
		return
	}
	items, err := kv.Name.Items(ctx, ds.store, state.District)
	if err != nil {
		return
	}
	names := map[string]register.Name{}
	for _, item := range items {
		if name, err := kv.Decode[register.Name](item); err == nil {
			names[item.Name] = name
		}
	}
	o := state.Outline()
	o.SetLogins(state, names)
	value, err := json.Marshal(o)
	if err != nil || bytes.Equal(value, old) {
		return
	}
	if ok, _ := ds.IsStored(ctx, state); ok { // other records will take the positions of those that are lost
		_ = kv.Outline.PutBytes(ctx, ds.store, state.District, "", value)
	}
}

// LastOutline returns the outline of a district as it was last read, or nil. It asks no store.
func (rs *Registers) LastOutline(name string) *register.Outline {
	o, state := rs.cachedOutline(name), rs.Cached(name)
	if state != nil && (o == nil || o.Position < state.Position) {
		return state.Outline()
	}
	return o
}

func (rs *Registers) cachedOutline(name string) *register.Outline {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return rs.outlines[name]
}

// unoutlined returns those districts whose cached outline is missing or behind, by name.
func (rs *Registers) unoutlined(districts []store.District) map[string]store.District {
	behind := map[string]store.District{}
	for _, district := range districts {
		if o := rs.cachedOutline(district.Name); o == nil || o.Position < district.Register {
			behind[district.Name] = district
		}
	}
	return behind
}

// putOutline caches an outline that was read in an era, unless it is nil or a later one is cached.
func (rs *Registers) putOutline(era int, o *register.Outline) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if o != nil && era == rs.era && (rs.outlines[o.District] == nil || rs.outlines[o.District].Position < o.Position) {
		rs.outlines[o.District] = o
	}
}

func (rs *Registers) currentEra() int {
	rs.mu.RLock()
	defer rs.mu.RUnlock()
	return rs.era
}
