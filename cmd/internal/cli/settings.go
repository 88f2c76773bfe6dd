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

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// Setting describes the value of a flag for display, and its source: the command line, the environment, a file or the
// default.
type Setting struct {
	Name, Value string // passwords in Value are hidden
	Source      i18n.Text
}

var sourceDefault = i18n.T("default")

const secretAnnotation = "secret"

// MarkSecret marks a flag as secret, so that its value is hidden in the settings that [App.LoadSettings] returns for
// printing.
func MarkSecret(f *pflag.Flag) { f.Annotations[secretAnnotation] = []string{"true"} }

// envName returns the environment variable of a flag, such as MOTCUA_PUBLIC_URL for --public-url.
func envName(flag string) string {
	return "MOTCUA_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// LoadSettings fills in the flags of cmd that were not given on the command line. For --public-url, for example, it
// tries the variable MOTCUA_PUBLIC_URL, and then the key public-url in the YAML file. Pass "" if there is no file.
// Finally it calls the check function, which returns any further problems with the values.
//
// It returns all settings, sorted by name, and an error that lists every problem found. It returns no settings if the
// file cannot be read. It also returns none if --attachments is invalid, because that value may contain a secret key.
func (a *App) LoadSettings(cmd *cobra.Command, file string, check func() []i18n.Text) ([]Setting, error) {
	inFile, err := readSettings(file)
	if err != nil {
		return nil, err
	}

	var all []Setting
	var diags []i18n.Text
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		// These are not settings: --config names the file itself.
		if flag.Name == "help" || flag.Name == "config" {
			return
		}

		value, source := a.findSetting(flag, file, inFile)
		delete(inFile, flag.Name) // whatever remains in the map is an unknown setting
		// Without a value, the flag keeps its default, or what the command line gave it.
		if value != "" {
			// The library's error is dropped, because it quotes the value, which may be a secret.
			if err := cmd.Flags().Set(flag.Name, value); err != nil {
				diags = append(diags, i18n.T("%v: invalid value for %s", source, flag.Name))
			}
		}
		all = append(all, Setting{Name: flag.Name, Value: printableValue(flag), Source: source})
	})
	slices.SortFunc(all, func(a, b Setting) int { return strings.Compare(a.Name, b.Name) })
	for _, name := range slices.Sorted(maps.Keys(inFile)) {
		diags = append(diags, unknownSetting(file, name, all))
	}

	// Return no settings if the URL for attachments is invalid, because it may contain a secret key that must not be
	// printed.
	if _, err := a.Attachments(a.DB); err != nil {
		return nil, err
	}

	diags = append(diags, check()...)
	if len(diags) > 0 {
		return all, &ExitError{Status: StatusBadInput, Message: i18n.Join(diags, "\n  ")}
	}
	return all, nil
}

// findSetting looks up a flag's value, and describes where it came from. The command line has priority, then the
// environment, then the settings file, whose contents are passed as inFile. The value is "" if the flag needs no
// change, because it was given on the command line or keeps its default.
func (a *App) findSetting(flag *pflag.Flag, file string, inFile map[string]string) (value string, source i18n.Text) {
	if flag.Changed {
		return "", i18n.T("command line")
	}

	// Skip MOTCUA_LANG, which has been read already. It may name a locale, such as en_GB, which --lang would reject.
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

// readSettings reads a YAML file of flag names and values. It returns an empty map if file is "". A syntax error gives
// at most the line number, because quoting the file could reveal a password.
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
	parsed, err := source.ParseYAML(file, text)
	if err == nil && len(parsed.Docs) > 0 && parsed.Docs[0].Body != nil {
		err = yaml.NodeToValue(parsed.Docs[0].Body, &settings)
	}
	if err == nil {
		return settings, nil
	}

	if invalid, ok := errors.AsType[*source.Error](err); ok {
		file += fmt.Sprintf(":%d", invalid.Diagnostics[0].Line)
	} else if syntax, ok := errors.AsType[yaml.Error](err); ok && syntax.GetToken() != nil {
		file += fmt.Sprintf(":%d", syntax.GetToken().Position.Line)
	}
	return nil, BadInput("file %s is not a list of settings; expected lines like listen: 127.0.0.1:8080, without nesting and up to 256 KB in all", file)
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

// PrintSettings prints a table of the settings that the user has set, with their values and sources. It prints nothing
// if all settings have their defaults.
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
