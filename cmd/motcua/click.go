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
	cobra.MousetrapHelpText = "" // otherwise cobra stops a program that was started by a double click
}

// runWithoutVerb handles a start without a command. A double click starts the server, and a terminal gets the help.
func (a *app) runWithoutVerb(cmd *cobra.Command) error {
	// Finder starts a program by its absolute path, which people rarely type.
	startedByFinder := runtime.GOOS == "darwin" && filepath.IsAbs(os.Args[0])
	if mousetrap.StartedByExplorer() || startedByFinder {
		return a.serveOnClick(cmd.Context())
	}
	return cmd.Help()
}

// serveOnClick is `motcua serve` for somebody who has no shell. The window stays open after an error.
func (a *app) serveOnClick(ctx context.Context) error {
	// Look for a relative database file next to the program, because Finder starts a program in the home folder.
	// If the program's own path is unknown, the current folder is the best that is left.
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
		// A likely cause is that an earlier double click holds the port. The errors are not told apart, hence the "if".
		fmt.Fprintln(a.Err, a.Tr("If motcua is running in another window, open"), "http://"+server.Listen)
		return a.waitForEnter()
	}
	return nil
}

// waitForEnter gives the user time to read the window, which closes when the program exits.
func (a *app) waitForEnter() error {
	fmt.Fprintln(a.Err, a.Tr("Press Enter to exit."))
	lines := bufio.NewScanner(a.In)
	lines.Scan()
	return lines.Err()
}
