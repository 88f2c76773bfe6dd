package browsertest

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"testing"
)

// fontConfig configures fontconfig, through which Chromium finds fonts on Linux. It takes two folders of fonts and
// one for the cache.
const fontConfig = `<fontconfig>
  <dir>%s</dir>
  <dir>%s</dir>
  <cachedir>%s</cachedir>
  <alias><family>sans-serif</family><prefer><family>Noto Sans</family></prefer></alias>
  <alias><family>serif</family><prefer><family>DejaVu Serif</family></prefer></alias>
  <alias><family>monospace</family><prefer><family>DejaVu Sans Mono</family></prefer></alias>
</fontconfig>
`

// FontEnv returns an environment variable, as NAME=VALUE, that hides the machine's fonts from a browser, so that a page
// has the same size everywhere. The browser gets Noto Sans, which the style sheet asks for, and DejaVu for everything
// else. FontEnv skips the test if their npm packages are not installed.
func FontEnv(t testing.TB) string {
	t.Helper()
	noto := FromNPM(t, "@expo-google-fonts/noto-sans", ".")
	dejaVu := FromNPM(t, "dejavu-fonts-ttf", "ttf")
	cache := filepath.Join(dejaVu, "..", "cache")
	config := fmt.Sprintf(fontConfig, html.EscapeString(noto), html.EscapeString(dejaVu), html.EscapeString(cache))

	file := filepath.Join(t.TempDir(), "fonts.conf")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	return "FONTCONFIG_FILE=" + file
}
