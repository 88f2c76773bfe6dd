package sqlite

import (
	"context"
	"fmt"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// PutDefinitions implements [store.Definitions].
func (s *Store) PutDefinitions(ctx context.Context, definitions []store.Definition) error {
	if err := store.CheckDefinitions(definitions); err != nil {
		return err
	}

	return s.write(ctx, func(t *tx) error {
		// Check all definitions before storing any, because a new version may come with several texts.
		var added []store.Definition
		for _, def := range definitions {
			isStored, err := t.hasDefinition(def)
			if err != nil {
				return err
			}
			if !isStored {
				added = append(added, def)
			}
		}

		for _, def := range added {
			_, err := t.exec(sqlNewDefinition, def.Procedure, def.Version,
				sqlstore.HexBytes(def.RulesHash), sqlstore.HexBytes(def.TextsHash), def.Source)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// hasDefinition reports whether def is stored. It returns [store.ErrConflict] if def's version is stored, but with
// other rules or texts.
func (t *tx) hasDefinition(def store.Definition) (bool, error) {
	var count int
	_, err := t.get(&count, sqlSameDefinition, sqlstore.HexBytes(def.RulesHash), sqlstore.HexBytes(def.TextsHash))
	if err != nil {
		return false, err
	}
	if count > 0 {
		return true, nil
	}

	if _, err := t.get(&count, sqlSameVersion, def.Procedure, def.Version); err != nil {
		return false, err
	}
	if count > 0 {
		return false, fmt.Errorf("procedure %q, version %s: %w", def.Procedure, def.Version, store.ErrConflict)
	}
	return false, nil
}
