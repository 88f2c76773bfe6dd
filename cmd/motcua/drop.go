package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/inconshreveable/mousetrap"
	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/adapters/dossierlist"
	"github.com/motcua/motcua/cmd/internal/cli"
)

func init() {
	cobra.MousetrapHelpText = "" // else cobra stops a program that was started by a double click
}

// runWithoutVerb is the program without a verb. Lists or folders that are dropped on its
// icon open as a page in the browser. A double click opens a window to drag them
// into; in a terminal, the program says what it can do.
func (a *app) runWithoutVerb(c *cobra.Command, names []string) error {
	// Finder gives Terminal the whole path of what was clicked; nobody types that.
	clicked := mousetrap.StartedByExplorer() || runtime.GOOS == "darwin" && filepath.IsAbs(os.Args[0])
	switch {
	case len(names) == 0 && !clicked:
		return c.Help()
	case len(names) > 0:
		err := a.showInBrowser(names)
		if err == nil || !clicked {
			return err
		}
		a.PrintError(err) // and stay, for the window closes with the program
	}
	return a.promptForFiles()
}

// promptForFiles asks for lists: terminals of all systems write the name of a file that
// is dragged into their window. It ends with its input.
func (a *app) promptForFiles() error {
	lines := bufio.NewScanner(a.In)
	for {
		fmt.Fprintln(a.Out, a.Say("Kéo một danh sách hoặc thư mục vào cửa sổ này rồi nhấn Enter. Chỉ nhấn Enter: xem danh sách mẫu.", "Drag a list or a folder into this window and press Enter. Enter alone shows a sample."))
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

// unquotePath gives the name that a terminal wrote: in quotation marks, or with a
// backslash before what a shell would not take as it is.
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

// existingPaths refuses what is neither a verb nor a file or folder.
func existingPaths(c *cobra.Command, names []string) error {
	for _, name := range names {
		if _, err := os.Stat(name); err != nil {
			return cobra.NoArgs(c, names)
		}
	}
	return nil
}

// showInBrowser opens the morning's page in the browser, or the page that says why there
// is none.
func (a *app) showInBrowser(names []string) error {
	var page bytes.Buffer
	m, wrong := (&today{app: a}).readMorning(names)
	var refused *dossierlist.FileError
	switch {
	case wrong == nil:
		if err := console.RenderMorning(&page, m, a.Lang); err != nil {
			return err
		}
	case errors.As(wrong, &refused):
		unread := console.UnreadableFile{File: refused.File, Reason: refused.Reason()}
		var none *dossierlist.NoListError
		if errors.As(refused.Err, &none) {
			unread.Columns = none.Columns
		}
		if err := console.RenderUnreadable(&page, unread, a.Lang); err != nil {
			return err
		}
	default:
		return wrong
	}
	if err := a.openBrowser(page.Bytes()); err != nil {
		return cli.Failed(err, "không mở được trình duyệt", "the browser cannot be opened")
	}
	return wrong
}

// openBrowser shows a page in the browser. There is one file for it, replaced each
// time, where only its user can read it.
func (a *app) openBrowser(page []byte) error {
	dir, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	dir = filepath.Join(dir, "motcua")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	name := filepath.Join(dir, "today.html")
	if err := os.WriteFile(name, page, 0o600); err != nil {
		return err
	}
	fmt.Fprintln(a.Out, name)
	open := map[string][]string{"windows": {"rundll32", "url.dll,FileProtocolHandler"}, "darwin": {"open"}}[runtime.GOOS]
	if own := os.Getenv("BROWSER"); own != "" {
		open = []string{own}
	} else if open == nil {
		open = []string{"xdg-open"}
	}
	browser := exec.Command(open[0], append(open[1:], name)...)
	browser.Stdin, browser.Stdout, browser.Stderr = a.In, a.Out, a.Err // some are made for terminals
	return browser.Run()
}
