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

	"github.com/motcua/motcua/adapters/listfile"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/cmd/internal/cli"
)

func init() {
	cobra.MousetrapHelpText = "" // otherwise cobra stops a program that was started by a double click
}

// runWithoutVerb handles a start without a command. Lists and folders that were dropped on the program's icon open as a
// page in the browser. A double click starts the server, and in a terminal the program prints its help.
func (a *app) runWithoutVerb(c *cobra.Command, names []string) error {
	// Finder starts a program by its absolute path, which people rarely type.
	clicked := mousetrap.StartedByExplorer() || runtime.GOOS == "darwin" && filepath.IsAbs(os.Args[0])
	switch {
	case len(names) == 0 && !clicked:
		return c.Help()
	case len(names) == 0:
		return a.serveOnClick(c.Context())
	default:
		err := a.showInBrowser(names)
		if err == nil || !clicked {
			return err
		}
		a.PrintError(err) // and prompt, because the window closes when the program exits
	}
	return a.promptForFiles()
}

// serveOnClick is `motcua serve` for somebody who has no shell. The window also takes dragged lists, and stays open after an error.
func (a *app) serveOnClick(ctx context.Context) error {
	if self, err := os.Executable(); err == nil && !filepath.IsAbs(a.DB) && !cli.IsPostgres(a.DB) {
		a.DB = filepath.Join(filepath.Dir(self), a.DB) // Finder starts a program in the home folder
	}
	prompted := make(chan error, 1)
	prompt := sync.OnceFunc(func() { go func() { prompted <- a.promptForFiles() }() })
	s := &serve{app: a, onClickedStart: prompt}
	c := s.command()
	c.SetContext(ctx)
	if err := s.run(c, nil); err != nil {
		a.PrintError(err)
		fmt.Fprintln(a.Err, a.Say("If motcua is running in another window, open"), "http://"+s.Listen)
		prompt()
		return <-prompted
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
	if n := len(name); n > 1 && name[0] == name[n-1] && (name[0] == '"' || name[0] == '\'') {
		return name[1 : n-1]
	}
	if _, err := os.Stat(name); err == nil || runtime.GOOS == "windows" {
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

// showInBrowser opens the daily report for the lists, or a page that explains why they cannot be read.
func (a *app) showInBrowser(names []string) error {
	var page bytes.Buffer
	var err error
	m, readErr := (&listReader{app: a}).readDailyReport(names, "")
	switch file, isUnreadable := errors.AsType[*listfile.FileError](readErr); {
	case readErr == nil:
		err = webui.RenderDailyReport(&page, m, a.Lang)
	case isUnreadable:
		err = webui.RenderUnreadable(&page, webui.UnreadableFile{File: file.File, Columns: file.Columns(), Reason: file.Reason()}, a.Lang)
	default:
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
