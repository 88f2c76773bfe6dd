package postgres

import (
	"context"
	"io/fs"
	"regexp"
	"slices"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
)

// relation identifies a table or an index in the database schema "motcua".
type relation struct {
	Kind string `db:"kind"` // "table" or "index"
	Name string `db:"name"`
}

// CheckStorage implements [store.Checker]. It checks that none of the store's tables has been dropped or replaced by a
// view, and that all its indexes exist and are valid.
//
// It checks less than the SQLite store does. Verifying the tables' definitions would need permission to create a
// schema, and verifying the indexes' contents would need the extension amcheck. An auditor who wants those checks can
// run them on an SQLite copy of the database.
func (s *Store) CheckStorage(ctx context.Context) error {
	want, err := ownRelations()
	if err != nil {
		return err
	}

	var found []relation
	if err := s.all(ctx, &found, sqlRelations); err != nil {
		return err
	}

	for _, own := range want {
		if !slices.Contains(found, own) {
			return sqlstore.AlteredSchema(own.Name)
		}
	}
	return nil
}

// createsRelation matches a CREATE TABLE or CREATE INDEX statement in a migration file. The submatches are the kind
// ("table" or "index") and the name.
var createsRelation = regexp.MustCompile(`(?m)^create (?:unique )?(table|index) (?:motcua\.)?(\w+)`)

// ownRelations returns the tables and indexes that every motcua database must have. It finds them by scanning the SQL
// of the first migration, so later migrations must not drop any of them.
func ownRelations() ([]relation, error) {
	text, err := fs.ReadFile(migrations, "migration/00001_schema.sql")
	if err != nil {
		return nil, err
	}

	var all []relation
	for _, match := range createsRelation.FindAllStringSubmatch(string(text), -1) {
		all = append(all, relation{Kind: match[1], Name: match[2]})
	}
	return all, nil
}
