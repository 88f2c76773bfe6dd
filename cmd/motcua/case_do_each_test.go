package main

import (
	"encoding/json"
	"io"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func TestKilledBatchCaseCommandCanBeSafelyRepeated(t *testing.T) {
	testenv.NeedFull(t)
	t.Run("SQLite", func(t *testing.T) { killAndRepeat(t, filepath.Join(t.TempDir(), "motcua.db")) })
	t.Run("PostgreSQL", func(t *testing.T) { killAndRepeat(t, pgtest.Start(t)) })
}

// killAndRepeat kills a process that adds a note to 200 cases, and runs its command again. A case accepts any number of
// notes, so only the ids keep it from getting a second one.
func killAndRepeat(t *testing.T, db string) {
	const total = 200
	ctx := t.Context()
	attachments := t.TempDir()
	motcua := func(args ...string) *exec.Cmd {
		return exec.CommandContext(ctx, "motcua", append(args, "--db", db, "--attachments", attachments)...)
	}
	must(t, motcua("migrate", "--virtual-clock").Run())
	must(t, motcua("district", "load", "testdata/nodes/ward.yaml", "--at", "2026-03-02T09:00").Run())
	a := &app{&cli.App{Now: shiftedNow, Out: io.Discard, Err: io.Discard, AttachmentsAt: attachments, Getenv: func(string) string { return "" }}}
	s, err := a.open(ctx, db, cli.Existing)
	must(t, err)
	defer s.close()
	var numbers []string
	for range total {
		opened, err := s.OpenCase(ctx, engine.Opening{Procedure: "letter", Command: engine.Command{Actor: "thuy"}})
		must(t, err)
		numbers = append(numbers, opened.Number)
	}
	notesOf := func(number string) (n int) {
		for e, err := range audit.For(s.Client).Journal(ctx, number, 0) {
			if must(t, err); e.Kind == journal.Noted {
				n++
			}
		}
		return n
	}

	// On a busy machine the process may finish before it is killed. The next round then adds another note.
	for round := 1; round <= 5; round++ {
		args := append([]string{"case", "do"}, numbers...)
		args = append(args, "note", "--as", "thuy", "--reason", "Seen", "--json", "--id", "round "+strconv.Itoa(round))
		first := motcua(args...)
		must(t, first.Start())
		for end := time.Now().Add(2 * time.Minute); notesOf(numbers[total/3]) < round; time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				t.Error("timed out waiting for a third of the cases to move")
				break
			}
		}
		_ = first.Process.Kill() // it may be gone
		_ = first.Wait()
		moved := 0
		for _, number := range numbers {
			moved += notesOf(number) - (round - 1)
		}
		t.Logf("%d of %d cases had moved when the process was killed", moved, total)
		if moved == 0 {
			t.Fatal("the command moves no case")
		}

		out, err := motcua(args...).Output()
		must(t, err)
		var doc batchAnswer
		if must(t, json.Unmarshal(out, &doc)); len(doc.Cases) != total {
			t.Fatalf("the repeat answers for %d cases", len(doc.Cases))
		}
		for _, number := range numbers {
			if n := notesOf(number); n != round {
				t.Fatalf("case %s has %d notes, want %d", number, n, round)
			}
		}
		if moved < total {
			must(t, motcua("audit", "replay").Run())
			return
		}
	}
	t.Fatal("the process was never killed half-way")
}

func TestCaseDoCommandOnSeveralCasesWarnsThatFirstMayHaveChangedWhenItsWriteFails(t *testing.T) {
	d := newDesk(t)
	first := d.copy()
	second := d.copy()
	// The smallest integer has no absolute value, so the store fails to write any entry.
	d.query("create trigger fails before insert on journal begin select abs(-9223372036854775807 - 1); end")

	status, _, errs := d.run("case", "do", first, second, "submit", "--as", "em")
	if status == 0 || !strings.Contains(errs, "stopped at case "+first+", which may have changed") {
		t.Errorf("exit %d: %s", status, errs)
	}
}
