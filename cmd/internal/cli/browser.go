package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// HasDesktop reports whether the user is probably at this machine's graphical desktop, so that opening a browser is
// useful. It is false in an SSH session.
func (a *App) HasDesktop() bool {
	alwaysHasScreen := runtime.GOOS == "windows" || runtime.GOOS == "darwin"
	hasDisplay := a.Getenv("DISPLAY") != "" || a.Getenv("WAYLAND_DISPLAY") != ""
	isRemote := a.Getenv("SSH_CONNECTION") != ""
	return (alwaysHasScreen || hasDisplay) && !isRemote
}

// OpenBrowser shows an HTML page in the user's browser. It writes the page to a file that only the user can read,
// replacing the page of any earlier call. It waits for the command that opens the file to exit.
func OpenBrowser(page []byte) error {
	// Use a lasting file rather than a temporary one, because the browser may read it after this program has exited.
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
