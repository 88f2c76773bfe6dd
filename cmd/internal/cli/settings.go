package cli

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/motcua/motcua/engine/i18n"
)

// Setting is the value of a flag, and where that came from.
type Setting struct {
	Name, Value string // Value has no passwords
	Source      i18n.Text
}

var sourceDefault = i18n.T("default")

const secretAnnotation = "secret"

// MarkSecret marks a flag whose value must never be printed.
func MarkSecret(f *pflag.Flag) { f.Annotations[secretAnnotation] = []string{"true"} }

// envName returns the environment variable of a flag, such as MOTCUA_PUBLIC_URL for --public-url.
func envName(flag string) string {
	return "MOTCUA_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// LoadSettings sets the flags that are not on the command line from the environment, or else from a YAML file with the
// same names; file may be "". It returns all settings, sorted by name. The error lists every fault, including those
// that check returns. But an unreadable or malformed file, or a faulty address of attachments, is reported alone,
// without settings.
func (a *App) LoadSettings(cmd *cobra.Command, file string, check func() []i18n.Text) ([]Setting, error) {
	inFile, err := readSettings(file)
	if err != nil {
		return nil, err
	}

	var all []Setting
	var diags []i18n.Text
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		// These are not settings: --config names the file itself, and a hidden flag is not offered to users.
		if flag.Name == "help" || flag.Name == "config" || flag.Hidden {
			return
		}

		value, source := a.findSetting(flag, file, inFile)
		delete(inFile, flag.Name) // the names that remain are unknown
		// Without a value, the flag keeps its default, or what the command line gave it.
		if value != "" {
			// The library's error is dropped, because it quotes the value, which may be a secret.
			if err := cmd.Flags().Set(flag.Name, value); err != nil {
				diags = append(diags, i18n.T("%v: invalid value for %s", source, flag.Name))
			}
		}
		all = append(all, Setting{Name: flag.Name, Value: printableValue(flag), Source: source})
	})
	for _, name := range slices.Sorted(maps.Keys(inFile)) {
		diags = append(diags, unknownSetting(file, name, all))
	}

	// A faulty address of attachments may hold a key, so the settings must not be printed.
	if _, err := a.Attachments(a.DB); err != nil {
		return nil, err
	}

	diags = append(diags, check()...)
	if len(diags) > 0 {
		return all, &ExitError{Status: StatusBadInput, Message: i18n.Join(diags, "\n  ")}
	}
	return all, nil
}

// findSetting says where the value of a flag comes from. It returns the value too, unless the flag has it already.
func (a *App) findSetting(flag *pflag.Flag, file string, inFile map[string]string) (value string, source i18n.Text) {
	if flag.Changed {
		return "", i18n.T("command line")
	}

	// MOTCUA_LANG has been read already. It may name a locale, which --lang would refuse.
	variable := envName(flag.Name)
	if value := a.Getenv(variable); value != "" && flag.Name != "lang" {
		return value, i18n.T("environment, %s", variable)
	}

	if value, ok := inFile[flag.Name]; ok {
		return value, i18n.T("file %s", file)
	}
	return "", sourceDefault
}

func unknownSetting(file, name string, all []Setting) i18n.Text {
	t := i18n.T("file %s: unknown setting %q", file, name)
	for _, s := range all {
		if i18n.IsNear(name, s.Name) {
			t = i18n.T("%v; did you mean %s?", t, s.Name)
		}
	}
	return t
}

// readSettings returns the values in a YAML file by name, or none for "". The error for a malformed file names the
// line, if that is known, and quotes nothing from the file.
func readSettings(file string) (map[string]string, error) {
	settings := map[string]string{}
	if file == "" {
		return settings, nil
	}

	text, err := ReadFile(file)
	if err != nil {
		return nil, err
	}

	// The parser's own message is dropped, because it quotes the file, which may hold passwords.
	if err := yaml.Unmarshal(text, &settings); err != nil {
		line := ""
		if syntax, ok := errors.AsType[yaml.Error](err); ok && syntax.GetToken() != nil {
			line = fmt.Sprintf(":%d", syntax.GetToken().Position.Line)
		}
		return nil, BadInput("file %s%s is not a list of settings; expected lines like listen: 127.0.0.1:8080", file, line)
	}
	return settings, nil
}

func printableValue(f *pflag.Flag) string {
	switch value := f.Value.String(); {
	case value == "" || value == "[]":
		return ""
	case f.Annotations[secretAnnotation] != nil:
		return redacted
	case f.Name == "db":
		return Redact(value)
	default:
		return value
	}
}

// PrintSettings prints a heading and one line for each setting that was given a value, or nothing if none was.
func (a *App) PrintSettings(w io.Writer, all []Setting) {
	isUnset := func(s Setting) bool { return s.Value == "" || s.Source == sourceDefault }
	given := slices.DeleteFunc(slices.Clone(all), isUnset)
	if len(given) == 0 {
		return
	}

	nameWidth, valueWidth := 0, 0
	for _, s := range given {
		nameWidth = max(nameWidth, len(s.Name))
		valueWidth = max(valueWidth, len(s.Value))
	}

	fmt.Fprintln(w, a.Tr("Settings that were given, and their sources:"))
	for _, s := range given {
		fmt.Fprintf(w, "  %-*s  %-*s  %s\n", nameWidth, s.Name, valueWidth, s.Value, s.Source.In(a.Lang))
	}
}
