package catalogue

import (
	"context"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// The procedure of an opinion is never stored. It is derived from the file of its parent, so it is wherever the parent
// is, and no list of stored procedures offers it for adoption.

// opinionKey names an opinion by the rules hash of its parent and the name of the child.
type opinionKey struct{ parent, child string }

// opinionProcedure returns the derived procedure of a child, or store.ErrNotFound.
func (p Published) opinionProcedure(child string) (Published, error) {
	derived := p.Machine.Opinion(child)
	if derived == nil {
		return Published{}, fmt.Errorf("opinion %q of procedure %q version %d: %w",
			child, p.Name, p.Version, store.ErrNotFound)
	}
	return Published{Machine: derived, Definition: p.Definition.Opinion(child)}, nil
}

func (m *Machines) knownOpinion(rulesHash string) (key opinionKey, isKnown bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	key, isKnown = m.opinions[rulesHash]
	return key, isKnown
}

// searchOpinion finds the opinion with a rules hash among those of the stored procedures, or returns store.ErrNotFound.
func (m *Machines) searchOpinion(ctx context.Context, rulesHash string) (Published, error) {
	// Compiling a whole catalogue takes seconds, and only a file with the key "opens" has children.
	candidates, err := m.Mentioning(ctx, "opens")
	if err != nil {
		return Published{}, err
	}

	// Each file that is tried may have to be compiled, so the newest, which are likeliest to be in use, come first.
	for _, candidate := range slices.Backward(candidates) {
		parent, err := m.get(ctx, candidate)
		if err != nil {
			return Published{}, err
		}
		i := slices.IndexFunc(parent.Opinions, func(o *procedure.Machine) bool { return o.RulesHash == rulesHash })
		if i < 0 {
			continue
		}

		_, child := procedure.SplitOpinion(parent.Opinions[i].Name)
		m.mu.Lock()
		m.opinions[rulesHash] = opinionKey{parent: candidate, child: child}
		m.mu.Unlock()
		return parent.opinionProcedure(child)
	}
	return Published{}, fmt.Errorf("procedure of rules hash %q: %w", rulesHash, store.ErrNotFound)
}

// opinionWithTexts returns the procedure of an opinion with a texts hash, if one of its parent's stored definitions
// yields that. Otherwise it returns latest.
func opinionWithTexts(all []store.Definition, latest Published, textsHash string) (Published, error) {
	parentName, child := procedure.SplitOpinion(latest.Name)
	// A version is stored once for each set of its texts. An opinion's texts hash is known only after compiling.
	for i, def := range all {
		if def.Procedure != parentName || versionOf(def) != latest.Version {
			continue
		}

		parent, err := compileStored(all, i)
		if err != nil {
			return Published{}, err
		}
		opinion, err := parent.opinionProcedure(child)
		if err != nil {
			return Published{}, err
		}
		if opinion.TextsHash == textsHash {
			return opinion, nil
		}
	}
	return latest, nil // the texts may have been left in another database; see [Machines.WithTexts]
}
