package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine/i18n"
)

// configured runs a command that has a server's flags, with the given settings file, environment and arguments.
func configured(t *testing.T, file string, env map[string]string, args ...string) (string, error) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "motcua.yaml")
	if err := os.WriteFile(name, []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	a := &App{Name: "motcua", Lang: i18n.EN, Getenv: func(name string) string { return env[name] }}
	var told strings.Builder
	c := &cobra.Command{SilenceErrors: true, SilenceUsage: true, RunE: func(c *cobra.Command, _ []string) error {
		all, err := a.LoadSettings(c, name, func() []i18n.Text { return []i18n.Text{{EN: "no door"}}[:len(env["NO_DOOR"])] })
		a.PrintSettings(&told, all)
		return err
	}}
	c.Flags().String("listen", "127.0.0.1:8080", "")
	c.Flags().String("public-url", "", "")
	c.Flags().String("db", "motcua.db", "")
	c.Flags().Bool("demo", false, "")
	MarkSecret(a.Flags(c).Add(new(""), "--oidc-secret SECRET", "%s", i18n.Text{VI: "", EN: ""}))
	a.Flags(c).Choice(new(""), "--lang vi|en", "%s", i18n.Text{VI: "", EN: ""})
	c.SetArgs(args)
	c.SetOut(io.Discard)
	err := c.Execute()
	return strings.ReplaceAll(told.String(), name, "FILE"), err
}

// The command line overrides the environment, which overrides the file. The listing shows each source and no password.
func TestSettingsPreferFlagsOverEnvironmentOverFileAndListSourceOfEachValue(t *testing.T) {
	env := map[string]string{
		"MOTCUA_PUBLIC_URL":  "https://other.example",
		"MOTCUA_DB":          "postgres://an:hunter2@h/d",
		"MOTCUA_OIDC_SECRET": "hunter2",
	}
	told, err := configured(t, "listen: 127.0.0.1:1\npublic-url: https://ward.example\ndemo: true\n", env,
		"--listen=127.0.0.1:2")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"127.0.0.1:2 command line",
		"https://other.example environment, MOTCUA_PUBLIC_URL",
		"demo true file FILE",
		"oidc-secret xxxxx environment",
		"postgres://an:xxxxx@h/d",
	} {
		if !strings.Contains(strings.Join(strings.Fields(told), " "), want) {
			t.Errorf("no %q in\n%s", want, told)
		}
	}
	if strings.Contains(told, "hunter2") {
		t.Errorf("a password is printed:\n%s", told)
	}
	if told, err := configured(t, "{}\n", nil); told != "" || err != nil {
		t.Errorf("defaults are printed: %v\n%s", err, told)
	}
}

func TestSettingsReportAllErrorsAtOnce(t *testing.T) {
	_, err := configured(t, "lisen: 127.0.0.1:1\ndemo: perhaps\npublic-url:\n", map[string]string{"NO_DOOR": "1"})
	if err == nil ||
		!strings.Contains(err.Error(), "no door") ||
		!strings.Contains(err.Error(), "lisen") ||
		!strings.Contains(err.Error(), "did you mean listen?") ||
		!strings.Contains(err.Error(), "invalid value for demo") {
		t.Errorf("got %v", err)
	}
	for _, file := range []string{
		"- listen\n", "listen: [a]\n", "listen: a\nlisten: b\n",
		"a: " + strings.Repeat("[", 100_000) + strings.Repeat("]", 100_000), "a: " + strings.Repeat("b", 300<<10),
	} {
		if _, err := configured(t, file, nil); err == nil || !strings.Contains(err.Error(), "not a list of settings") {
			t.Errorf("%.40q: got %v", file, err)
		}
	}
}

func TestLanguageEnvironmentVariableAcceptsFullLocaleName(t *testing.T) {
	if _, err := configured(t, "", map[string]string{"MOTCUA_LANG": "en_US.UTF-8"}); err != nil {
		t.Error(err)
	}
}
