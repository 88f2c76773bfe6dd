package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"

	"github.com/inconshreveable/mousetrap"
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/listfile"
	"github.com/motcua/motcua/cmd/internal/today"
)

func init() {
	cobra.MousetrapHelpText = "" // otherwise cobra stops a program that was started by a double click
}

// runWithoutVerb handles a start without a command. The named lists and folders, typed or dropped on the program's
// icon, open as a page in the browser. Without names, a double click starts the server, and a terminal gets the help.
func (a *app) runWithoutVerb(cmd *cobra.Command, names []string) error {
	// Finder starts a program by its absolute path, which people rarely type.
	startedByFinder := runtime.GOOS == "darwin" && filepath.IsAbs(os.Args[0])
	clicked := mousetrap.StartedByExplorer() || startedByFinder

	if len(names) == 0 {
		if clicked {
			return a.serveOnClick(cmd.Context())
		}
		return cmd.Help()
	}

	err := a.showInBrowser(names)
	if err == nil {
		return nil
	}
	if !clicked {
		return err
	}

	// The window closes when the program exits, so keep it open for the user to read the error.
	a.PrintError(err)
	return a.promptForFiles()
}

// serveOnClick is `motcua serve` for somebody who has no shell. The window also takes dragged lists, and stays open
// after an error.
func (a *app) serveOnClick(ctx context.Context) error {
	// Look for a relative database file next to the program, because Finder starts a program in the home folder.
	// If the program's own path is unknown, the current folder is the best that is left.
	if isRelativeFile := !filepath.IsAbs(a.DB) && !cli.IsPostgres(a.DB); isRelativeFile {
		if self, err := os.Executable(); err == nil {
			a.DB = filepath.Join(filepath.Dir(self), a.DB)
		}
	}

	// The prompt starts when the server runs, or when it fails. Both can happen, but only one
	// goroutine may read the input.
	promptEnded := make(chan error, 1)
	startPrompt := sync.OnceFunc(func() {
		go func() { promptEnded <- a.promptForFiles() }()
	})

	server := &serve{app: a, onClickedStart: startPrompt}
	cmd := server.command()
	cmd.SetContext(ctx)
	if err := server.run(cmd, nil); err != nil {
		a.PrintError(err)
		// A likely cause is that an earlier double click holds the port. The errors are not told apart, hence the "if".
		fmt.Fprintln(a.Err, a.Say("If motcua is running in another window, open"), "http://"+server.Listen)
		startPrompt()
		return <-promptEnded
	}
	return nil
}

// promptForFiles asks for lists until the input ends. Every terminal types the name of a file that is dragged into its
// window.
func (a *app) promptForFiles() error {
	lines := bufio.NewScanner(a.In)
	for {
		fmt.Fprintln(a.Out, a.Say("Drag a list or a folder into this window and press Enter, or just press Enter to see a sample."))
		if !lines.Scan() {
			return lines.Err()
		}

		var names []string
		if name := unquotePath(lines.Text()); name != "" {
			names = []string{name}
		}
		if err := a.showInBrowser(names); err != nil {
			a.PrintError(err)
		}
	}
}

// unquotePath removes the quotes or backslashes that a terminal adds to a dragged file name.
func unquotePath(line string) string {
	name := strings.TrimSpace(line)
	last := len(name) - 1
	if isQuoted := last > 0 && name[0] == name[last] && (name[0] == '"' || name[0] == '\''); isQuoted {
		return name[1:last]
	}

	if runtime.GOOS == "windows" || pathExists(name) { // any backslashes are part of the path
		return name
	}
	return regexp.MustCompile(`\\(.)`).ReplaceAllString(name, "$1")
}

// existingPaths refuses arguments that are neither a command nor a file or folder.
func existingPaths(c *cobra.Command, names []string) error {
	for _, name := range names {
		if _, err := os.Stat(name); err != nil {
			return cobra.NoArgs(c, names)
		}
	}
	return nil
}

// showInBrowser opens the daily report for the lists, or for the sample if there are no names. If reading fails with a
// [listfile.FileError], it opens a page that explains why, and also returns the error. Other errors open no page.
func (a *app) showInBrowser(names []string) error {
	reader := &listReader{app: a}
	daily, readErr := reader.readDailyReport(names, "")
	unreadable, isUnreadable := errors.AsType[*listfile.FileError](readErr)

	var page bytes.Buffer
	var err error
	switch {
	case readErr == nil:
		err = daily.WritePage(&page, a.Lang)
	case isUnreadable:
		file := today.UnreadableFile{File: unreadable.File, Columns: unreadable.Columns(), Reason: unreadable.Reason()}
		err = today.WriteUnreadable(&page, file, a.Lang)
	default:
		// The page of explanation is about one file and its columns, and this error does not provide them.
		return readErr
	}
	if err != nil {
		return err
	}

	if err := a.OpenBrowser("today.html", page.Bytes()); err != nil {
		return cli.Failed(err, "cannot open the browser")
	}
	return readErr
}
