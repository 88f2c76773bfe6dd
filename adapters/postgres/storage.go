package postgres

import (
	"context"
	"io/fs"
	"regexp"
	"slices"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
)

// relation is a table or an index of the schema motcua.
type relation struct {
	Kind string `db:"kind"` // "table" or "index"
	Name string `db:"name"`
}

// CheckStorage implements [store.Checker]. It checks that every table that the program creates is still an ordinary
// table, and not a view, and that every index exists and is valid.
//
// It compares neither their definitions nor the contents of an index with its table. The first would need the right to
// create a schema, and the second the extension amcheck. An audit copy is an SQLite file, in which both are checked.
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

// createsRelation matches the statement of a migration that creates a table or an index, with its kind and its name.
var createsRelation = regexp.MustCompile(`(?m)^create (?:unique )?(table|index) (?:motcua\.)?(\w+)`)

// ownRelations returns the tables and indexes of the first migration. Every database has had that one, and any later
// one must keep what it has made.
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
