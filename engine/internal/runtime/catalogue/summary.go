package catalogue

import (
	"context"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
)

// Summary returns the title, roles and other basic properties of a published procedure version, with its latest
// wording. Use it for lists, because it avoids a full compilation. It returns store.ErrNotFound if there is no such
// version. The result is cached and must not be modified.
func (m *Machines) Summary(ctx context.Context, name string, number int) (*source.Summary, error) {
	cache := m.cache.Load()
	version := Version{Name: name, Number: number}
	cache.mu.RLock()
	summary := cache.summaries[version]
	cache.mu.RUnlock()
	if summary != nil {
		return summary, nil
	}

	unchecked, err := m.Unchecked(ctx, name, number)
	if err != nil {
		return nil, err
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.summaries[version] == nil {
		cache.summaries[version] = source.Summarise(unchecked.Machine)
	}
	return cache.summaries[version], nil
}

// Unchecked returns a published procedure version for display, with its latest wording, or store.ErrNotFound. It is
// faster than [Machines.Find] because it skips full compilation. The result may lack the guards, so it must not be used
// to run a case.
func (m *Machines) Unchecked(ctx context.Context, name string, number int) (Published, error) {
	rulesHash, err := m.rulesHashOf(ctx, Version{Name: name, Number: number})
	if err != nil {
		return Published{}, err
	}
	return m.peek(ctx, rulesHash, buildUnchecked)
}

// buildUnchecked builds the states and transitions of the stored procedure all[i], without a full compilation. The
// result is good enough for display, but cannot run a case. Its hashes are copied from the store and are not verified.
func buildUnchecked(all []store.Definition, i int) (Published, error) {
	stored := all[i]
	def, _, diags := source.Parse(stored.Procedure, stored.Source)
	if diags.Err() != nil || def.Open == nil {
		return compileStored(all, i) // to get an error that says how the file is damaged
	}

	machine := procedure.CompileUnchecked(def)
	machine.RulesHash = stored.RulesHash
	machine.TextsHash = stored.TextsHash
	return Published{Machine: machine, Definition: def}, nil
}

// Peek returns a published procedure version, fully compiled, or store.ErrNotFound. Unlike [Machines.Find], it does not
// cache what it compiles, so a caller can scan many versions without keeping them all in memory.
func (m *Machines) Peek(ctx context.Context, name string, number int) (Published, error) {
	rulesHash, err := m.rulesHashOf(ctx, Version{Name: name, Number: number})
	if err != nil {
		return Published{}, err
	}
	return m.peek(ctx, rulesHash, compileStored)
}
