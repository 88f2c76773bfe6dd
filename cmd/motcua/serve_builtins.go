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

// enabledBuiltins returns the built-in events that --builtins selects. The result is never nil.
func (s *serve) enabledBuiltins() []string {
	switch strings.Join(s.builtins, ",") {
	case "", "all":
		return engine.AllBuiltins()
	case "none":
		return []string{}
	}
	return s.builtins
}

// checkSettings returns the faults of the server's settings, including those of --builtins.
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

// checkBuiltinsChosen refuses to serve the database of a program that embeds the engine, unless --builtins is given.
// Such a program may rely on commands being off. The database does not record which are, because a script that opened
// it with a default Config would then turn them off for the whole office.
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
