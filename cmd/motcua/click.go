package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"github.com/inconshreveable/mousetrap"
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

func init() {
	cobra.MousetrapHelpText = "" // otherwise cobra exits when the program is started by a double click
}

// runWithoutSubcommand handles a run of motcua without a subcommand. If the program was started by a double click, it
// runs the server. Otherwise it prints the help.
func (a *app) runWithoutSubcommand(cmd *cobra.Command) error {
	// Finder starts a program by its absolute path, which people rarely type.
	startedByFinder := runtime.GOOS == "darwin" && filepath.IsAbs(os.Args[0])
	if mousetrap.StartedByExplorer() || startedByFinder {
		return a.serveOnClick(cmd.Context())
	}
	return cmd.Help()
}

// serveOnClick runs `motcua serve` for a user who started the program by double-clicking it. If the server fails,
// serveOnClick waits for Enter, so that the window does not close before the user has read the error.
func (a *app) serveOnClick(ctx context.Context) error {
	// Look for a relative database file next to the program, because Finder starts programs in the home folder. If the
	// program's path is unknown, fall back to the current folder.
	if isRelativeFile := !filepath.IsAbs(a.DB) && !cli.IsPostgres(a.DB); isRelativeFile {
		if self, err := os.Executable(); err == nil {
			a.DB = filepath.Join(filepath.Dir(self), a.DB)
		}
	}

	server := &serve{app: a, isClicked: true}
	cmd := server.command()
	cmd.SetContext(ctx)
	if err := server.run(cmd, nil); err != nil {
		a.PrintError(err)
		// A likely cause is that a server from an earlier double click is using the port, so suggest opening that
		// server.
		fmt.Fprintln(a.Err, a.Tr("If motcua is running in another window, open"), "http://"+server.Listen)
		return a.waitForEnter()
	}
	return nil
}

// waitForEnter waits until the user presses Enter. This keeps a console window open that would close when the program
// exits.
func (a *app) waitForEnter() error {
	fmt.Fprintln(a.Err, a.Tr("Press Enter to exit."))
	lines := bufio.NewScanner(a.In)
	lines.Scan()
	return lines.Err()
}
