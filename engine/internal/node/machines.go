package node

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// Machines keeps compiled procedures by identity, and publishes new ones.
// Safe for concurrent use.
type Machines struct {
	store store.Definitions

	mu         sync.RWMutex
	defs       []store.Definition     // as many as were read, in the order they were put
	byIdentity map[string]Published   // by identity
	identities map[versionKey]string  // identities
	byFileHash map[[32]byte]Published // by the hash of their files
}

type versionKey struct {
	name   string
	number int
}

// newMachines returns an empty cache over the definitions of a store.
func newMachines(s store.Definitions) *Machines {
	return &Machines{store: s, byIdentity: map[string]Published{}, identities: map[versionKey]string{}, byFileHash: map[[32]byte]Published{}}
}

// definitions returns all that the store holds, in the order they were put, and reads
// those that it has not seen.
func (m *Machines) definitions(ctx context.Context) ([]store.Definition, error) {
	m.mu.RLock()
	all := m.defs
	m.mu.RUnlock()
	more, err := m.store.ListDefinitions(ctx, len(all))
	if err != nil || len(more) == 0 {
		return all, err
	}
	all = append(slices.Clip(all), more...)
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.defs) < len(all) {
		m.defs = all
	}
	return all, nil
}

// CopyFrom takes over what other machines have compiled. An identity means the same in every
// store, so the definitions of this one still say which of them it holds.
func (m *Machines) CopyFrom(others *Machines) {
	others.mu.RLock()
	defer others.mu.RUnlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.Copy(m.byIdentity, others.byIdentity)
}

// Source returns the file of an identity, in the wording put last.
func (m *Machines) Source(ctx context.Context, identity string) ([]byte, error) {
	all, err := m.definitions(ctx)
	for _, d := range slices.Backward(all) {
		if d.Identity == identity {
			return d.Source, err
		}
	}
	return nil, err
}

// Get returns the machine of an identity. A definition is compiled against the
// children that were published before it, so that what was sound when it was
// published stays so.
func (m *Machines) Get(ctx context.Context, identity string) (*procedure.Machine, error) {
	found, err := m.get(ctx, identity)
	return found.Machine, err
}

func (m *Machines) get(ctx context.Context, identity string) (Published, error) {
	if found := m.cached(identity); found.Machine != nil {
		return found, nil
	}
	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	for i, d := range slices.Backward(all) {
		if d.Identity == identity {
			return m.compileAndCache(all, i)
		}
	}
	return Published{}, fmt.Errorf("procedure of identity %q: %w", identity, store.ErrNotFound)
}

// Compile compiles the definition at i, of all in the order they were put,
// against the children that were published before it.
func Compile(all []store.Definition, i int) (*procedure.Machine, error) {
	found, err := compile(all, i)
	return found.Machine, err
}

func compile(all []store.Definition, i int) (Published, error) {
	found, def, faults := source.Procedure(all[i].Procedure, all[i].Source, firstOf(latestIn(all[:i])))
	return Published{found, def, faults}, faults.Err()
}

// Find returns the published machine of a procedure and version.
func (m *Machines) Find(ctx context.Context, name string, number int) (Published, error) {
	key := versionKey{name, number}
	m.mu.RLock()
	identity := m.identities[key]
	m.mu.RUnlock()
	if identity != "" {
		return m.get(ctx, identity)
	}
	all, err := m.definitions(ctx)
	if err != nil {
		return Published{}, err
	}
	for i := range all {
		if all[i].Procedure == name && all[i].Version == strconv.Itoa(number) {
			m.mu.Lock()
			m.identities[key] = all[i].Identity
			m.mu.Unlock()
			return m.get(ctx, all[i].Identity)
		}
	}
	return Published{}, fmt.Errorf("procedure %q version %d: %w", name, number, store.ErrNotFound)
}

// All returns every version that the store holds, by procedure and version, in the
// wording put last.
func (m *Machines) All(ctx context.Context) ([]Published, error) {
	defs, err := m.definitions(ctx)
	if err != nil {
		return nil, err
	}
	var all []Published
	seen := map[string]bool{}
	for i, d := range slices.Backward(defs) {
		if seen[d.Identity] {
			continue
		}
		seen[d.Identity] = true
		found := m.cached(d.Identity)
		if found.Machine == nil || found.Wording != d.Wording {
			if found, err = m.compileAndCache(defs, i); err != nil {
				return nil, err
			}
		}
		all = append(all, found)
	}
	slices.SortFunc(all, func(a, b Published) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Version, b.Version))
	})
	return all, nil
}

// Versions returns which versions of a procedure the store holds, the first one first.
func (m *Machines) Versions(ctx context.Context, name string) ([]int, error) {
	all, err := m.definitions(ctx)
	var numbers []int
	for _, d := range all {
		if d.Procedure == name {
			numbers = append(numbers, versionOf(d))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), err
}

// Latest returns the identity of each procedure's last version.
func (m *Machines) Latest(ctx context.Context) (map[string]string, error) {
	all, err := m.definitions(ctx)
	last, numbers := map[string]string{}, map[string]int{}
	for _, d := range all {
		if n := versionOf(d); n >= numbers[d.Procedure] {
			last[d.Procedure], numbers[d.Procedure] = d.Identity, n
		}
	}
	return last, err
}

// versionOf is the version of a definition, which was written from a number.
func versionOf(d store.Definition) int {
	n, _ := strconv.Atoi(d.Version)
	return n
}

// Published is a procedure that the store holds, as one of its files says it.
type Published struct {
	*procedure.Machine
	Definition *procedure.Definition
	// Warnings are the doubts about the file, which do not keep it out.
	Warnings source.Faults
}

func (m *Machines) cached(identity string) Published {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.byIdentity[identity]
}

// compileAndCache compiles the stored definition all[i], and checks its identity.
func (m *Machines) compileAndCache(all []store.Definition, i int) (Published, error) {
	found, err := compile(all, i)
	if d := &all[i]; err != nil || found.Identity != d.Identity {
		return Published{}, fmt.Errorf("%w: definition of %q does not compile to identity %s: %v", store.ErrCorrupt, d.Procedure, d.Identity, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.byIdentity[found.Identity] = found
	return found, nil
}
