package storetest

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Upgrade checks rolling upgrades of an empty SQL store whose migrations are files. The next release
// adds step, and migrates while a node of this release works. Both then write side by side, and this
// release can start again, until a later migration no longer allows it.
//
// schema is what precedes the names of tables. open opens the database with the given migrations.
func Upgrade(
	t *testing.T, files fs.FS, schema, step string, open func(steps fs.FS, reading bool) (store.Store, error),
) {
	t.Helper()

	// allowing returns the statement by which the migration after a release allows that release.
	allowing := func(release fstest.MapFS) string {
		const insert = "insert into %scompatibility (version, oldest) values (%d, %d);"
		return fmt.Sprintf(insert, schema, len(release)+1, len(release))
	}
	this := readMigrations(t, files)
	next := withMigration(this, step+allowing(this))
	third := withMigration(next, allowing(next))
	undeclared := withMigration(third, "select 1;")

	// opens opens the database as a release would, and fails the test unless the error is want. If an error is wanted,
	// there is no store to close.
	opens := func(release fstest.MapFS, reading bool, want error) store.Store {
		t.Helper()
		s, err := open(release, reading)
		if err == nil {
			t.Cleanup(func() { _ = s.Close() })
		}
		if !errors.Is(err, want) {
			t.Fatalf("a program that knows %d migrations, reading %v: %v, want %v", len(release), reading, err, want)
		}
		return s
	}

	running := opens(this, false, nil)
	enrol(t, running, "d1")
	opens(next, true, store.ErrOlder) // a read-only store does not migrate, so it finds the schema too old

	// The next release migrates while this one commits.
	migrated := make(chan struct{})
	worked := make(chan error, 1)
	go func() { worked <- commitUntil(running, migrated) }()
	newer := opens(next, false, nil)
	close(migrated)
	ok(t, <-worked)

	// Both releases write to one case in turn, and this release can start again.
	for seq, s := range []store.Store{running, newer, opens(this, false, nil), newer} {
		win(t, s, change("d1", id(1), int64(seq), 1, cmd(seq+1)))
	}
	same(t, "entries", len(journal(t, opens(this, true, nil), "d1", id(1))), 4)

	// The third release allows only the one before it. A migration that declares nothing allows no earlier release.
	opens(third, false, nil)
	opens(next, false, nil)
	opens(this, false, store.ErrNewer)
	opens(this, true, store.ErrNewer)
	opens(undeclared, false, nil)
	opens(third, false, store.ErrNewer)
}

// commitUntil opens one case after another in district d1, until stop is closed or a commit fails.
func commitUntil(s store.Store, stop <-chan struct{}) error {
	for n := 100; ; n++ {
		if _, err := s.Commit(ctx, []store.Change{change("d1", id(n), 0, 1, cmd(n))}); err != nil {
			return err
		}

		select {
		case <-stop:
			return nil
		default:
		}
	}
}

// readMigrations returns the migrations of a store, each of which must state the oldest program
// that it allows.
func readMigrations(t *testing.T, files fs.FS) fstest.MapFS {
	t.Helper()
	names, err := fs.Glob(files, "migration/*.sql")
	ok(t, err)

	all := fstest.MapFS{}
	for i, name := range names {
		text, err := fs.ReadFile(files, name)
		ok(t, err)

		declaration := fmt.Sprintf("compatibility (version, oldest) values (%d, ", i+1)
		if !strings.Contains(strings.ToLower(string(text)), declaration) {
			t.Errorf("%s does not state the oldest program that it allows", name)
		}
		all[name] = &fstest.MapFile{Data: text}
	}
	return all
}

// withMigration returns a release's migrations and one more.
func withMigration(release fstest.MapFS, statements string) fstest.MapFS {
	name := fmt.Sprintf("migration/%05d_next.sql", len(release)+1)
	next := maps.Clone(release)
	next[name] = &fstest.MapFile{Data: []byte("-- +goose Up\n" + statements)}
	return next
}

// Statements returns the SQL statements of a store by name, with white space collapsed. They are the constants and
// variables in the given Go files whose names begin with "sql", in upper or lower case. A statement may be
// concatenated from other constants of those files.
func Statements(t *testing.T, files ...string) map[string]string {
	t.Helper()
	constants := map[string]ast.Expr{}
	for _, path := range files {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		ok(t, err)

		for node := range ast.Preorder(file) {
			// This matches a variable as well as a constant. One that is declared without a value has no text to read.
			spec, isValue := node.(*ast.ValueSpec)
			if isValue && len(spec.Values) > 0 {
				constants[spec.Names[0].Name] = spec.Values[0]
			}
		}
	}

	statements := map[string]string{}
	for name, expr := range constants {
		if strings.HasPrefix(strings.ToLower(name), "sql") {
			statements[name] = strings.Join(strings.Fields(concatenate(t, expr, constants)), " ")
		}
	}

	// A test that checks each statement would pass unnoticed if most of them were not found.
	if len(statements) < 30 {
		t.Fatalf("only %d statements found in %v", len(statements), files)
	}
	return statements
}

// concatenate returns the value of an expression that joins string literals and the given constants. It fails on
// anything else, because a test would otherwise check a statement with a part missing.
func concatenate(t *testing.T, expr ast.Expr, constants map[string]ast.Expr) string {
	t.Helper()
	switch expr := expr.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(expr.Value)
		ok(t, err)
		return text
	case *ast.BinaryExpr:
		return concatenate(t, expr.X, constants) + concatenate(t, expr.Y, constants)
	case *ast.SelectorExpr: // a constant of another package, whose file is among those given; the map has its bare name
		return concatenate(t, expr.Sel, constants)
	case *ast.Ident:
		if value, isKnown := constants[expr.Name]; isKnown {
			return concatenate(t, value, constants)
		}
	}

	t.Fatalf("a statement uses %v, which is no constant of the given files", expr)
	return ""
}

// DamageIsContained writes two cases to an empty SQL store, and lets damage alter a row of one. Load and Districts must
// go on working, and the district's head (its [store.District]) must still show the pending work of the other case. It
// returns the damaged case as it is loaded.
func DamageIsContained(t *testing.T, s store.Store, damage func(id uuid.UUID)) store.Loaded {
	t.Helper()
	enrol(t, s, "d1", "d2")
	for n := 1; n <= 2; n++ {
		setWake(t, s, "d1", n, 0, hour(int64(10*n)))
		setRenewal(t, s, "d1", n, 1, hour(int64(10*n)))
	}
	keys := store.Keys("d1", []uuid.UUID{id(1), id(2)})
	before, err := s.Load(ctx, keys)
	ok(t, err)

	damage(id(1))

	after, err := s.Load(ctx, keys)
	ok(t, err)
	same(t, "the other case", after[1], before[1])

	heads, err := s.Districts(ctx)
	ok(t, err)
	wantHeads(t, s, heads...)
	// The first head is that of d1. At hour 20 the undamaged case has a timer that is due and a summary to refresh.
	if !heads[0].MayHaveDue(hour(20)) || !heads[0].HasOutdated(1, hour(20)) {
		t.Errorf("the head hides the work of the other case: %+v", heads[0])
	}
	return after[0]
}
