package storetest

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/motcua/motcua/engine/store"
)

// Upgrade checks a rolling upgrade of an SQL store. The next release, whose migrations are files
// plus step, migrates the database while a node of this release keeps working. work commits a
// change on that node. open opens the database with the given migrations and closes it again.
func Upgrade(t *testing.T, files fs.FS, step string, work func() error, open func(steps fs.FS, reading bool) error) {
	t.Helper()
	next := fstest.MapFS{}
	names, err := fs.Glob(files, "migration/*.sql")
	for _, name := range names {
		text, unread := fs.ReadFile(files, name)
		next[name], err = &fstest.MapFile{Data: text}, errors.Join(err, unread)
	}
	if err != nil || len(names) == 0 {
		t.Fatalf("%d steps, %v", len(names), err)
	}
	next[fmt.Sprintf("migration/%05d_next.sql", len(names)+1)] = &fstest.MapFile{Data: []byte("-- +goose Up\n" + step)}
	opens := func(steps fs.FS, reading bool, want error) {
		t.Helper()
		known, _ := fs.Glob(steps, "migration/*.sql") // it was read above
		if err := open(steps, reading); !errors.Is(err, want) {
			t.Errorf("whoever knows %d steps, reading %v: %v, want %v", len(known), reading, err, want)
		}
	}

	opens(next, true, store.ErrOlder) // reading changes nothing
	stop, done := make(chan struct{}), make(chan error)
	go func() {
		var err error
		for err == nil {
			select {
			case <-stop:
				done <- nil
				return
			default:
				err = work()
			}
		}
		done <- err
	}()
	opens(next, false, nil)
	close(stop)
	if err := errors.Join(<-done, work()); err != nil {
		t.Errorf("a node of the release before: %v", err)
	}
	opens(next, true, nil)
	opens(files, true, store.ErrNewer)
	opens(files, false, store.ErrNewer)
}

// Statements returns the SQL statements of a store by name, with white space collapsed. They are
// the constants in the given Go files whose names begin with "sql" or "SQL". A statement may be
// concatenated from constants that were declared before it.
func Statements(t *testing.T, files ...string) map[string]string {
	t.Helper()
	constants, statements := map[string]string{}, map[string]string{}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		ok(t, err)
		for node := range ast.Preorder(file) {
			spec, isValue := node.(*ast.ValueSpec)
			if !isValue {
				continue
			}
			var text strings.Builder
			for part := range ast.Preorder(spec.Values[0]) {
				switch part := part.(type) {
				case *ast.BasicLit:
					text.WriteString(strings.Trim(part.Value, "`"))
				case *ast.Ident:
					text.WriteString(constants[part.Name])
				}
			}
			name := spec.Names[0].Name
			constants[name] = text.String()
			if strings.HasPrefix(strings.ToLower(name), "sql") {
				statements[name] = strings.Join(strings.Fields(text.String()), " ")
			}
		}
	}
	if len(statements) < 30 {
		t.Fatalf("only %d statements found in %v", len(statements), files)
	}
	return statements
}
