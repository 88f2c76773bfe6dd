package catalogue

import (
	"context"

	"github.com/motcua/motcua/engine/procedure/source"
)

// Summary returns the summary of a stored version with its latest texts, or store.ErrNotFound.
func (m *Machines) Summary(ctx context.Context, name string, number int) (*source.Summary, error) {
	cache := m.cache.Load()
	version := Version{Name: name, Number: number}
	cache.mu.RLock()
	summary := cache.summaries[version]
	cache.mu.RUnlock()
	if summary != nil {
		return summary, nil
	}

	published, err := m.Peek(ctx, name, number)
	if err != nil {
		return nil, err
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.summaries[version] == nil { // otherwise later texts may have been published meanwhile
		cache.summaries[version] = source.Summarise(published.Machine)
	}
	return cache.summaries[version], nil
}

// Peek is [Machines.Find] for a caller that goes through many stored versions. It does not cache what it compiles.
func (m *Machines) Peek(ctx context.Context, name string, number int) (Published, error) {
	rulesHash, err := m.rulesHashOf(ctx, Version{Name: name, Number: number})
	if err != nil {
		return Published{}, err
	}
	return m.peek(ctx, rulesHash)
}
