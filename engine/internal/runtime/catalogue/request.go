package catalogue

import (
	"context"
	"fmt"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
)

// A request is a child case that asks another office for work. Its procedure is never stored, but is generated from the
// parent procedure's file. It is therefore available wherever the parent is, and no district can adopt it separately.
//
// Because no stored definition has a request's rules hash, its procedure is looked up by name and version instead. The
// name has the form PARENT--NAME, and the version is the parent's. The entry that opens a request records both.

// isRequest reports whether v names the generated procedure of a request. Such names have the form
// "permit--fire_police".
func (v Version) isRequest() bool {
	_, child := procedure.SplitRequest(v.Name)
	return child != ""
}

// requestProcedure returns the generated procedure for one of p's requests. A request is a child case that asks another
// office for work. It returns store.ErrNotFound if p has no request with the given name.
func (p Published) requestProcedure(child string) (Published, error) {
	derived := p.Machine.Request(child)
	if derived == nil {
		return Published{}, fmt.Errorf("request %q of procedure %q version %d: %w",
			child, p.Name, p.Version, store.ErrNotFound)
	}
	return Published{Machine: derived, Definition: p.Definition.Request(child)}, nil
}

// latestRequest returns the procedure of a request, with its latest display texts. Such a procedure is not stored, so
// it is generated from the parent's procedure.
//
// rulesHash identifies the rules that the caller expects. If the generated procedure has other rules, the error is
// store.ErrNotFound.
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

// requestWithTexts returns the procedure of a request. Such a procedure is generated from the parent's procedure.
//
// A store may hold several wordings of a version, and a case keeps its original titles. textsHash selects the
// wording, and rulesHash identifies the expected rules. If the store lacks that wording, the latest wording is used.
func (m *Machines) requestWithTexts(
	ctx context.Context, version Version, rulesHash, textsHash string,
) (Published, error) {
	// Cache the result even if it has the latest wording, because Find generates a request's definition anew on every
	// call.
	return m.cacheByTexts(rulesHash, textsHash, func() (Published, error) {
		// Call latestRequest only to check the rules hash, which Find does not do. Find is still needed, because
		// latestRequest does not return the definition.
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

// deriveWithTexts returns a request's procedure with older titles and labels, namely the wording that textsHash
// identifies. A request is a child case that asks another office for work.
//
// A request's procedure is generated from its parent's, so deriveWithTexts tries each stored wording of the parent in
// turn. If none matches, it returns the given procedure unchanged.
func deriveWithTexts(all []store.Definition, latest Published, textsHash string) (Published, error) {
	parentName, child := procedure.SplitRequest(latest.Name)
	// A version is stored once for each wording. Compile each of them, because a request's texts hash is known only
	// after compiling.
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
	return latest, nil // a relocation from another database may not have copied the old wording
}
