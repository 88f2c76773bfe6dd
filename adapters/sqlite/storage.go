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

// CheckStorage implements [store.Checker]. An audit calls it to detect an altered schema or a damaged index, which
// could hide rows from queries. It compares the schema with the schema that motcua creates, and has SQLite compare
// every index with its table.
//
// Both checks are needed. An attacker could change an index's definition, or build the index from a false definition
// and then restore the true definition.
func (s *Store) CheckStorage(ctx context.Context) error {
	if err := s.checkSchema(ctx); err != nil {
		return err
	}

	var verdict string
	err := s.get(ctx, &verdict, "pragma integrity_check(1)")
	if errors.Is(err, store.ErrCorrupt) { // for some damage, SQLite returns an error instead of a description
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

// schemaObject describes a table, index, view or trigger, as listed in sqlite_schema.
type schemaObject struct {
	Name string `db:"name"`
	// Table is the table to which an index or trigger belongs. For a table or view, it equals Name.
	Table      string `db:"tbl_name"`
	Definition string `db:"definition"`
}

// checkSchema returns an error if somebody has altered the store's database schema. Every object that the migrations
// create must exist unchanged, and the store's tables must have no extra indexes or triggers. Other tables are allowed,
// because an application that embeds the engine may keep its own data in the file.
func (s *Store) checkSchema(ctx context.Context) error {
	var applied int64
	if err := s.get(ctx, &applied, sqlVersion); err != nil {
		return err
	}
	want, err := expectedSchema(ctx, s.migrations, applied)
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
		// Ignore case, because SQLite does so too, and stores a trigger's table name as it was typed.
		isItsTable := func(own schemaObject) bool { return strings.EqualFold(own.Name, object.Table) }
		if slices.ContainsFunc(want, isItsTable) && !slices.Contains(want, object) {
			return sqlstore.AlteredSchema(object.Name)
		}
	}
	return nil
}

// expectedSchema returns the schema that a database should have, by running the migrations on an empty database in
// memory. applied is the number of migrations to run. It may be less than the total, because a file that is opened
// read-only is not migrated.
func expectedSchema(ctx context.Context, steps sqlstore.Migrations, applied int64) ([]schemaObject, error) {
	if err := sqlstore.CheckVersion(applied, steps.Count()); err != nil {
		return nil, err
	}

	db, err := sqlx.Open("sqlite", ":memory:")
	if err != nil {
		return nil, err
	}
	defer db.Close()
	db.SetMaxOpenConns(1) // each connection would get a separate in-memory database

	if _, err := migrateTo(ctx, steps, db, applied); err != nil {
		return nil, err
	}

	var objects []schemaObject
	if err := db.SelectContext(ctx, &objects, sqlSchema); err != nil {
		return nil, err
	}
	return objects, nil
}
