package main

import (
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// serveWith returns the command serve with its flags parsed.
func serveWith(t *testing.T, flags ...string) *serve {
	s := &serve{app: &app{&cli.App{Now: shiftedNow, Lang: "en", Out: io.Discard, Err: io.Discard}}}
	must(t, s.command().ParseFlags(flags))
	return s
}

func TestServeCommandRequiresBuiltinsFlagForDatabaseOfProgramThatEmbedsEngine(t *testing.T) {
	ctx, log := t.Context(), slog.New(slog.DiscardHandler)
	st := memory.New(memory.Config{})
	if _, err := serveWith(t).openLiveEngine(ctx, st, nil, "", log); err != nil {
		t.Fatalf("a database without a program's files is refused: %v", err)
	}

	program, err := engine.Open(ctx, engine.Config{Store: st, Files: os.DirFS("../../engine/examples/first"), Log: log})
	must(t, err)
	alice := view.Identity{District: "borough", Officer: "alice"}
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	opened, err := program.As(alice).OpenCase(ctx, engine.Opening{Procedure: "permit", Command: site})
	must(t, err)

	_, err = serveWith(t).openLiveEngine(ctx, st, nil, "", log)
	if err == nil || !strings.Contains(err.Error(), "--builtins") || !strings.Contains(err.Error(), "InTx") {
		t.Errorf("without --builtins the error is %v, want one that names --builtins and InTx", err)
	}

	for flag, want := range map[string][2]bool{
		"all": {true, true}, "none": {false, false}, engine.Claim + "," + engine.Forward: {true, false},
	} {
		server, err := serveWith(t, "--builtins", flag).openLiveEngine(ctx, st, nil, "", log)
		must(t, err)
		seen, err := server.As(alice).Case(ctx, opened.Case)
		must(t, err)
		offered := map[string]bool{}
		for _, option := range seen.Next {
			offered[option.Event] = true
		}
		if got := [2]bool{offered[engine.Claim], offered[engine.Note]}; got != want {
			t.Errorf("--builtins %s offers claim and note: %v, want %v", flag, got, want)
		}
	}
}

func TestServeCommandRejectsUnknownCommandNameInBuiltinsFlag(t *testing.T) {
	for _, list := range []string{"claim,undo", "all,claim"} {
		diags := serveWith(t, "--builtins", list).checkSettings()
		if len(diags) != 1 || !strings.Contains(diags[0].EN, "is not a built-in command") {
			t.Errorf("--builtins %s has the faults %v, want one about a built-in command", list, diags)
		}
	}
}

func TestBuiltinsHelpNamesCommandsThatAreAlwaysOn(t *testing.T) {
	_, help, _ := runEnglish("", "serve", "--help")
	_, help, _ = strings.Cut(help, "Allow only these built-in")
	for _, event := range []string{engine.Resume, engine.Erase, engine.Confirm, engine.Decline} {
		if !strings.Contains(help, event) {
			t.Errorf("the help of --builtins does not name %s", event)
		}
	}
}
