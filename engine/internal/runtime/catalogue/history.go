package catalogue

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// A version's texts, which include its fee, can change after it is published. Each change appends a definition to the
// store, and its [Stamp] goes into [kv.Publication]. The two writes are not atomic, so the stamp is written first.
// If the definition does not follow, nothing refers to the stamp, and the next attempt replaces it.

// Author identifies who publishes a procedure. The zero Author is the server's operator.
type Author struct {
	District string `json:"district,omitempty"`
	Officer  string `json:"officer,omitempty"`
	// IsProgram means that a program published its own files as it started.
	IsProgram bool `json:"program,omitempty"`
}

// Stamp records who published one text of a procedure version, and when.
type Stamp struct {
	Author
	At time.Time `json:"at,omitzero"` // zero if the clock was virtual and had not been set
}

// Change is one publication of a procedure version: either its first, or a later one with other texts.
type Change struct {
	ID        string // see [ChangeIDs]
	TextsHash string
	Fee       i18n.Text
}

// Publisher is an author, together with the means to record what that author publishes.
type Publisher struct {
	Author
	Items store.Items
	Now   func(context.Context) (time.Time, error)
}

// Put stores the procedures that [Machines.Prepare] has compiled.
type Put func(context.Context, Publisher) error

// ChangeIDs returns the name of each definition's stamp. The definitions must be in order of publication.
//
// An ID has the form RULES/TEXTS/N, where N counts the publications of that text. Unlike a position in the store, it
// does not depend on what others publish at the same time, and stays valid when a version is copied to another store.
func ChangeIDs(definitions []store.Definition) []string {
	ids := make([]string, len(definitions))
	counts := map[string]int{}
	for i, def := range definitions {
		text := def.RulesHash + "/" + def.TextsHash
		counts[text]++
		ids[i] = text + "/" + strconv.Itoa(counts[text])
	}
	return ids
}

// Stamps returns the stamps of the changes that [Machines.List] has listed, by Change.ID. A change has none if it
// was made before release 0.8.0, or if its stamp is damaged. The result is shared and must not be modified.
func (m *Machines) Stamps(ctx context.Context, items store.Items) (map[string]Stamp, error) {
	cache := m.cache.Load()
	cache.mu.RLock()
	stamps := cache.stamps
	known := len(cache.defs)
	isFresh := cache.stampDefs == known
	cache.mu.RUnlock()
	if isFresh {
		return stamps, nil
	}

	stored, err := kv.Publication.Items(ctx, items, kv.WholeStore)
	if err != nil {
		return nil, err
	}
	stamps = make(map[string]Stamp, len(stored))
	for _, item := range stored {
		if stamp, err := kv.Decode[Stamp](item); err == nil {
			stamps[item.Name] = stamp
		}
	}

	cache.mu.Lock()
	defer cache.mu.Unlock()
	cache.stamps = stamps
	cache.stampDefs = known
	return stamps, nil
}

// changesOf returns those of pub's definitions that must be added to stored.
//
// A version returns to one of its earlier texts only on purpose. So a file that was merely found as a child procedure
// never does that. A starting program may undo only a change that a starting program made, because otherwise each
// restart would undo an administrator's change of the fee.
func (m *Machines) changesOf(
	ctx context.Context, pub *publication, stored []store.Definition, by Publisher,
) (changes []store.Definition, err error) {
	for _, def := range pub.pending {
		hasSameTexts := func(other store.Definition) bool {
			return other.RulesHash == def.RulesHash && other.TextsHash == def.TextsHash
		}
		if !slices.ContainsFunc(stored, hasSameTexts) {
			changes = append(changes, def)
			continue
		}

		latest := latestIndex(stored, def.RulesHash)
		if hasSameTexts(stored[latest]) || !pub.isGiven(def.Source) {
			continue
		}
		if by.IsProgram {
			stamps, err := m.Stamps(ctx, by.Items)
			if err != nil {
				return nil, err
			}
			if !stamps[ChangeIDs(stored)[latest]].IsProgram {
				continue
			}
		}
		changes = append(changes, def)
	}
	return changes, nil
}

// record writes a stamp for each of the changes with the given IDs.
func (p Publisher) record(ctx context.Context, ids []string) error {
	now, err := p.Now(ctx)
	if err != nil {
		return err
	}

	items := make([]store.Item, len(ids))
	for i, id := range ids {
		items[i] = kv.Publication.JSON(id, Stamp{Author: p.Author, At: now})
	}
	return kv.Write(ctx, p.Items, kv.WholeStore, items...)
}

// latestIndex returns the index of the last definition that has rulesHash, or -1 if there is none.
func latestIndex(definitions []store.Definition, rulesHash string) int {
	for i := range slices.Backward(definitions) {
		if definitions[i].RulesHash == rulesHash {
			return i
		}
	}
	return -1
}

// isLatestIn reports whether p has the latest texts of its version among definitions.
func (p Published) isLatestIn(definitions []store.Definition) bool {
	i := latestIndex(definitions, p.RulesHash)
	return i >= 0 && definitions[i].TextsHash == p.TextsHash
}
