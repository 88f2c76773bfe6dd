package catalogue

import (
	"context"
	"fmt"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// The procedure of a request is never stored. It is derived from the file of its parent, so it is wherever the parent
// is, and no list of stored procedures offers it for adoption. No stored row has its rules hash either. It is found by
// its name, PARENT--NAME, and its number, which is that of the parent's version. A request's opening records both.

// isRequest reports whether a version is that of a request's procedure.
func (v Version) isRequest() bool {
	_, child := procedure.SplitRequest(v.Name)
	return child != ""
}

// requestProcedure returns the derived procedure of a child, or store.ErrNotFound.
func (p Published) requestProcedure(child string) (Published, error) {
	derived := p.Machine.Request(child)
	if derived == nil {
		return Published{}, fmt.Errorf("request %q of procedure %q version %d: %w",
			child, p.Name, p.Version, store.ErrNotFound)
	}
	return Published{Machine: derived, Definition: p.Definition.Request(child)}, nil
}

// latestRequest returns the procedure of a request with its latest texts. It returns store.ErrNotFound unless the
// stored parent yields the rules to which the request is pinned.
func (m *Machines) latestRequest(ctx context.Context, version Version, rulesHash string) (*procedure.Machine, error) {
	parentName, child := procedure.SplitRequest(version.Name)
	parent, err := m.Find(ctx, parentName, version.Number)
	if err != nil {
		return nil, err
	}

	derived := parent.Request(child)
	if derived == nil || derived.RulesHash != rulesHash {
		return nil, fmt.Errorf("procedure of rules hash %q: %w", rulesHash, store.ErrNotFound)
	}
	return derived, nil
}

// requestWithTexts is [Machines.WithTexts] for the procedure of a request.
func (m *Machines) requestWithTexts(
	ctx context.Context, version Version, rulesHash, textsHash string,
) (Published, error) {
	// Even the latest texts are cached here, because a definition is derived anew whenever it is asked for.
	return m.cacheByTexts(rulesHash, textsHash, func() (Published, error) {
		// latestRequest is called for its check of the rules hash, which Find does not make. Its result lacks the
		// definition, which Find supplies.
		if _, err := m.latestRequest(ctx, version, rulesHash); err != nil {
			return Published{}, err
		}
		latest, err := m.Find(ctx, version.Name, version.Number)
		if err != nil {
			return Published{}, err
		}
		if latest.TextsHash == textsHash {
			return latest, nil
		}

		all, err := m.definitions(ctx)
		if err != nil {
			return Published{}, err
		}
		return deriveWithTexts(all, latest, textsHash)
	})
}

// deriveWithTexts returns the procedure of a request with a texts hash, if one of its parent's stored definitions
// yields that. Otherwise it returns latest.
func deriveWithTexts(all []store.Definition, latest Published, textsHash string) (Published, error) {
	parentName, child := procedure.SplitRequest(latest.Name)
	// A version is stored once for each set of its texts. A request's texts hash is known only after compiling.
	for i, def := range all {
		if def.Procedure != parentName || versionOf(def) != latest.Version {
			continue
		}

		parent, err := compileStored(all, i)
		if err != nil {
			return Published{}, err
		}
		request, err := parent.requestProcedure(child)
		if err != nil {
			return Published{}, err
		}
		if request.TextsHash == textsHash {
			return request, nil
		}
	}
	return latest, nil // the texts may have been left in another database; see [Machines.WithTexts]
}
