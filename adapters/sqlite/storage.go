package sqlite

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// CheckStorage implements [store.Checker]. It compares the schema with the one that this program creates, and has SQLite
// compare every index with its table. Neither check is enough alone: an index can be given a false definition, or be
// built from one and then be given the true definition back.
func (s *Store) CheckStorage(ctx context.Context) error {
	if err := s.checkSchema(ctx); err != nil {
		return err
	}

	var verdict string
	err := s.get(ctx, &verdict, "pragma integrity_check(1)")
	if errors.Is(err, store.ErrCorrupt) { // SQLite gives up on some damage instead of describing it
		return failedIntegrity(err.Error())
	}
	if err != nil {
		return err
	}

	if verdict != "ok" {
		return failedIntegrity(verdict)
	}
	return nil
}

func failedIntegrity(verdict string) error {
	oneLine := strings.Join(strings.Fields(verdict), " ")
	return &store.CorruptError{Why: i18n.T("the file fails SQLite's integrity check: %s", oneLine)}
}

// schemaObject is a table, an index, a view or a trigger.
type schemaObject struct {
	Name string `db:"name"`
	// Table is the table to which an index or a trigger belongs, and otherwise repeats Name.
	Table      string `db:"tbl_name"`
	Definition string `db:"definition"`
}

// checkSchema reports an object of the program's schema that is missing or altered, or an index or trigger that was
// added to one of its tables. A program that embeds the engine may keep tables of its own in the file.
func (s *Store) checkSchema(ctx context.Context) error {
	var applied int64
	if err := s.get(ctx, &applied, sqlVersion); err != nil {
		return err
	}
	want, err := ownSchema(ctx, s.migrations, applied)
	if err != nil {
		return translate(err)
	}

	var found []schemaObject
	if err := s.all(ctx, &found, sqlSchema); err != nil {
		return err
	}

	for _, object := range want {
		if !slices.Contains(found, object) {
			return sqlstore.AlteredSchema(object.Name)
		}
	}
	for _, object := range found {
		// SQLite records the table of a trigger as it was spelt, and ignores the case of names.
		isItsTable := func(own schemaObject) bool { return strings.EqualFold(own.Name, object.Table) }
		if slices.ContainsFunc(want, isItsTable) && !slices.Contains(want, object) {
			return sqlstore.AlteredSchema(object.Name)
		}
	}
	return nil
}

// ownSchema returns the schema that the migrations up to the version applied create, by running them in memory. A file
// that is opened read-only is not migrated, so it may lack the latest.
func ownSchema(ctx context.Context, steps sqlstore.Migrations, applied int64) ([]schemaObject, error) {
	if err := sqlstore.CheckVersion(applied, steps.Count()); err != nil {
		return nil, err
	}

	db, err := sqlx.Open("sqlite", ":memory:")
	if err != nil {
		return nil, err
	}
	defer db.Close()
	db.SetMaxOpenConns(1) // each connection would have a database of its own

	if _, err := migrateTo(ctx, steps, db, applied); err != nil {
		return nil, err
	}

	var objects []schemaObject
	if err := db.SelectContext(ctx, &objects, sqlSchema); err != nil {
		return nil, err
	}
	return objects, nil
}
