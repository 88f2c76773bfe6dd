package storetest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// Upgrade checks that a running SQL store stops writing once a newer release has migrated its database. Every commit
// that the store acknowledged must survive the migration.
//
// The given store plays the old release, and must be empty. While it is committing, Upgrade calls the migrate function,
// which must migrate the database and return the newer release's store. Every later write to the old store must fail,
// and the error must contain the refusal text.
func Upgrade(t *testing.T, old store.Store, migrate func() store.Store, refusal string) {
	t.Helper()
	enrol(t, old, "d1")
	win(t, old, change("d1", id(1), 0, 1, cmd(1)))

	migrated := make(chan struct{})
	acknowledged := make(chan int64, 1)
	go func() { acknowledged <- commitUntil(old, migrated) }()
	newer := migrate()
	stored := int64(len(journal(t, newer, "d1", id(1))))
	close(migrated)
	same(t, "the acknowledged entries", <-acknowledged, stored)

	next := change("d1", id(1), stored, 1, cmd(int(stored)+1))
	for name, err := range tryWrites(old, next) {
		if err == nil || !strings.Contains(err.Error(), refusal) {
			t.Errorf("%s by the older release: %v, want an error with %q", name, err, refusal)
		}
	}
	for name, err := range tryWrites(newer, next) {
		if err != nil {
			t.Errorf("%s by the newer release: %v", name, err)
		}
	}
}

// commitUntil keeps a store busy during the migration in [Upgrade]. It adds one entry after another to a case that
// already has one entry, until stop is closed or a commit fails. It returns the sequence number of the last
// acknowledged entry.
func commitUntil(s store.Store, stop <-chan struct{}) (seq int64) {
	for seq = 1; ; seq++ {
		select {
		case <-stop:
			return seq
		case <-time.After(time.Millisecond): // lets the migration get its locks
		}

		if err := tryCommit(s, change("d1", id(1), seq, 1, cmd(int(seq)+1))); err != nil {
			return seq
		}
	}
}

// tryCommit commits one change, and returns an error unless the outcome is [store.Won].
func tryCommit(s store.Store, c store.Change) error {
	outcomes, err := s.Commit(ctx, []store.Change{c})
	if err != nil {
		return err
	}
	if outcomes[0].Kind != store.Won {
		return fmt.Errorf("the change was not committed: %+v", outcomes[0])
	}
	return nil
}

// tryWrites commits c and attempts several other kinds of write, so that [Upgrade] can check whether a store still
// accepts writes. It returns the error of each write, keyed by a description. The error is nil if the write succeeded.
func tryWrites(s store.Store, c store.Change) map[string]error {
	_, leaseErr := s.Lease(ctx, "d1", id(2), time.Minute)
	return map[string]error{
		"a commit":       tryCommit(s, c),
		"a lease":        leaseErr,
		"a record":       s.Append(ctx, "d2", 0, []store.ConfigLogRecord{record(1, start)}),
		"a cursor":       s.SetCursor(ctx, "d1", "reader", 0, 1),
		"a summary":      s.Summarise(ctx, "d1", store.SummaryCursor, 0, 0, []store.Summary{summary(1, 1)}),
		"an item":        s.PutItems(ctx, "d1", []store.Item{{Kind: "draft", Name: "a", Value: []byte("b")}}),
		"an erased item": s.PutItems(ctx, "d1", []store.Item{{Kind: "draft", Name: "a"}}),
		"a definition":   s.PutDefinitions(ctx, []store.Definition{sampleDefinition("copy", "1", "a", "b", "c")}),
	}
}

// Statements extracts the SQL statements from the Go source files of a store implementation, so that a test can check
// every statement. It returns the statements keyed by Go identifier, with white space collapsed.
//
// A statement is a constant or variable whose name begins with "sql", in upper or lower case. Its value may be
// concatenated from other constants in the given files.
func Statements(t *testing.T, files ...string) map[string]string {
	t.Helper()
	constants := map[string]ast.Expr{}
	for _, path := range files {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		ok(t, err)

		for node := range ast.Preorder(file) {
			// A ValueSpec declares a variable or a constant. Skip declarations that have no value.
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

	// Fail if suspiciously few statements were found, because the calling test would otherwise pass without checking
	// them.
	if len(statements) < 30 {
		t.Fatalf("only %d statements found in %v", len(statements), files)
	}
	return statements
}

// concatenate evaluates a Go expression that builds an SQL statement from string literals and named constants. It fails
// the test on any other expression, because the statement would otherwise be checked with a part missing.
func concatenate(t *testing.T, expr ast.Expr, constants map[string]ast.Expr) string {
	t.Helper()
	switch expr := expr.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(expr.Value)
		ok(t, err)
		return text
	case *ast.BinaryExpr:
		return concatenate(t, expr.X, constants) + concatenate(t, expr.Y, constants)
	case *ast.SelectorExpr: // a constant from another package, which the map holds under its unqualified name
		return concatenate(t, expr.Sel, constants)
	case *ast.Ident:
		if value, isKnown := constants[expr.Name]; isKnown {
			return concatenate(t, value, constants)
		}
	}

	t.Fatalf("a statement uses %v, which is no constant of the given files", expr)
	return ""
}

// DamageIsContained checks that a corrupt database row of one case does not affect other cases. It writes two cases to
// an empty SQL store, and calls damage to corrupt a row of the first case. Load and Districts must still succeed, and
// the [store.District] must still show the second case's pending background work.
//
// It returns the damaged case as Load reports it, for further checks by the caller.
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
	// heads[0] is district d1. At hour 20, the undamaged case has a due timer and a summary to refresh.
	if !heads[0].MayHaveDue(hour(20)) || !heads[0].HasOutdated(1, hour(20)) {
		t.Errorf("the head hides the work of the other case: %+v", heads[0])
	}
	return after[0]
}
