package main

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

// enabledBuiltins returns the names of the built-in commands, such as "claim" and "forward", that --builtins enables.
// For "none" it returns an empty slice rather than nil, because openEngine treats nil as all.
func (s *serve) enabledBuiltins() []string {
	switch strings.Join(s.builtins, ",") {
	case "", "all":
		return engine.AllBuiltins()
	case "none":
		return []string{}
	}
	return s.builtins
}

// checkSettings validates the server's settings, including --builtins, and returns one message for each problem.
func (s *serve) checkSettings() []i18n.Text {
	diags := s.Check()
	known := engine.AllBuiltins()
	for _, event := range s.enabledBuiltins() {
		if !slices.Contains(known, event) {
			diags = append(diags, i18n.T("--builtins: %q is not a built-in command; write all, none, or a list from: %s",
				event, strings.Join(known, ", ")))
		}
	}
	return diags
}

// checkBuiltinsChosen requires the flag --builtins if the database belongs to another Go program that embeds the
// engine. The flag selects which built-in commands, such as "forward", the server offers. The default is all of them,
// but the other program may rely on some being disabled.
//
// The database deliberately does not store that selection. Otherwise any script that opened it with a default
// engine.Config would disable the commands for everyone.
func (s *serve) checkBuiltinsChosen(ctx context.Context, eng *engine.Engine) error {
	if len(s.builtins) > 0 {
		return nil
	}

	districts, err := admin.DistrictsFromFiles(ctx, eng)
	if err != nil {
		return err
	}

	if len(districts) > 0 {
		return cli.BadInput("district %q belongs to a program that embeds motcua, and that program may have disabled some built-in commands. Choose the commands that this server offers: --builtins all, --builtins none, or a list such as --builtins claim,forward. Note that the server never runs the program's InTx functions, so a transition made here does not update the program's own tables", districts[0])
	}
	return nil
}
