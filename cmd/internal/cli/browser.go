package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// HasDesktop reports whether somebody probably sits at a screen of this machine.
func (a *App) HasDesktop() bool {
	hasScreen := runtime.GOOS == "windows" || runtime.GOOS == "darwin" || a.Getenv("DISPLAY")+a.Getenv("WAYLAND_DISPLAY") != ""
	return hasScreen && a.Getenv("SSH_CONNECTION") == ""
}

// OpenBrowser shows a page in the browser. The page replaces the previous file of that name, which only the user can read.
func (a *App) OpenBrowser(file string, page []byte) error {
	dir, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	dir = filepath.Join(dir, "motcua")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	name := filepath.Join(dir, file)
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
	// some browsers run in the terminal
	browser.Stdin = a.In
	browser.Stdout = a.Out
	browser.Stderr = a.Err
	return browser.Run()
}
