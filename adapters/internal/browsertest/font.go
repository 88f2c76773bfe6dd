package browsertest

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"testing"
)

// fontConfig is the template of a configuration file for fontconfig, through which Chromium finds fonts on Linux. Its
// arguments are two font directories and a cache directory.
const fontConfig = `<fontconfig>
  <dir>%s</dir>
  <dir>%s</dir>
  <cachedir>%s</cachedir>
  <alias><family>sans-serif</family><prefer><family>Noto Sans</family></prefer></alias>
  <alias><family>serif</family><prefer><family>DejaVu Serif</family></prefer></alias>
  <alias><family>monospace</family><prefer><family>DejaVu Sans Mono</family></prefer></alias>
</fontconfig>
`

// FontEnv returns an environment variable, as NAME=VALUE, that gives a browser a fixed set of fonts instead of the
// machine's. This makes a page's layout the same on every machine. The fonts are Noto Sans, which the style sheet asks
// for, and DejaVu for everything else. FontEnv skips the test if their npm packages are not installed.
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
