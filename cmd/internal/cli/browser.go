package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// HasDesktop reports whether somebody probably sits at a screen of this machine.
func (a *App) HasDesktop() bool {
	alwaysHasScreen := runtime.GOOS == "windows" || runtime.GOOS == "darwin"
	hasDisplay := a.Getenv("DISPLAY") != "" || a.Getenv("WAYLAND_DISPLAY") != ""
	isRemote := a.Getenv("SSH_CONNECTION") != ""
	return (alwaysHasScreen || hasDisplay) && !isRemote
}

// OpenBrowser shows a page in the browser. It saves the page in a file that only the user can read, replacing the
// previous one, and waits for the command that opens the file.
func OpenBrowser(page []byte) error {
	// The browser may read the file after this program has ended, so it cannot be a temporary one that is removed.
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	dir := filepath.Join(cache, "motcua")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	path := filepath.Join(dir, "serve.html")
	if err := os.WriteFile(path, page, 0o600); err != nil {
		return err
	}
	return browserCommand(path).Run()
}

// browserCommand returns the command that opens a file in the user's browser.
func browserCommand(path string) *exec.Cmd {
	if browser := os.Getenv("BROWSER"); browser != "" {
		return exec.Command(browser, path)
	}

	switch runtime.GOOS {
	case "windows":
		return exec.Command("rundll32", "url.dll,FileProtocolHandler", path)
	case "darwin":
		return exec.Command("open", path)
	default:
		return exec.Command("xdg-open", path)
	}
}
