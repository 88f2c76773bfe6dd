package main

import (
	"io"
	"path/filepath"
	"testing"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// If a procedure is not published, the shipped one is used instead. This must not happen if reading the published one
// fails.
func TestFindVersionReturnsDatabaseReadErrorInsteadOfFallingBackToBuiltInProcedure(t *testing.T) {
	dir := t.TempDir()
	a := &app{&cli.App{Now: shiftedNow, Out: io.Discard, Err: io.Discard, AttachmentsAt: dir, Getenv: func(string) string { return "" }}}
	s, err := a.tryOpen(t.Context(), filepath.Join(dir, "motcua.db"), cli.Create)
	must(t, err)
	_, err = s.findVersion(t.Context(), "birth-registration")
	must(t, err)

	s.close()
	if _, err := s.findVersion(t.Context(), "birth-registration"); err == nil {
		t.Error("the shipped version was taken although the database could not be read")
	}
}

func TestFindVersionFindsBuiltInExampleProcedureWithEmptyDatabase(t *testing.T) {
	dir := t.TempDir()
	a := &app{&cli.App{Now: shiftedNow, Out: io.Discard, Err: io.Discard, AttachmentsAt: dir, Getenv: func(string) string { return "" }}}
	s, err := a.tryOpen(t.Context(), filepath.Join(dir, "motcua.db"), cli.Create)
	must(t, err)
	defer s.close()

	_, err = s.findVersion(t.Context(), "archive-search")
	must(t, err)
}
