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
// that check returns.
func (a *App) LoadSettings(c *cobra.Command, file string, check func() []i18n.Text) ([]Setting, error) {
	inFile, err := readSettings(file)
	if err != nil {
		return nil, err
	}
	var all []Setting
	var faults []i18n.Text
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" || f.Name == "config" || f.Hidden {
			return
		}
		value, source := "", sourceDefault
		variable := envName(f.Name)
		fromEnv := a.Getenv(variable)
		fromFile, found := inFile[f.Name]
		delete(inFile, f.Name)
		switch {
		case f.Changed:
			source = i18n.T("command line")
		case fromEnv != "" && f.Name != "lang": // that variable has been read, and may name a locale
			value = fromEnv
			source = i18n.T("environment, %s", variable)
		case found:
			value = fromFile
			source = i18n.T("file %s", file)
		}
		if value != "" {
			if err := c.Flags().Set(f.Name, value); err != nil {
				faults = append(faults, i18n.T("%v: invalid value for %s", source, f.Name))
			}
		}
		all = append(all, Setting{Name: f.Name, Value: printableValue(f), Source: source})
	})
	for _, name := range slices.Sorted(maps.Keys(inFile)) {
		faults = append(faults, unknownSetting(file, name, all))
	}
	if _, err := a.Attachments(a.DB); err != nil { // a faulty address may hold a key, and must not be printed
		return nil, err
	}
	if faults = append(faults, check()...); len(faults) == 0 {
		return all, nil
	}
	return all, &ExitError{Status: StatusBadInput, Message: i18n.Join(faults, "\n  ")}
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

func readSettings(file string) (map[string]string, error) {
	in := map[string]string{}
	if file == "" {
		return in, nil
	}
	b, err := ReadFile(file)
	if err != nil {
		return nil, err
	}
	if err := yaml.Unmarshal(b, &in); err != nil {
		line := ""
		if syntax, ok := errors.AsType[yaml.Error](err); ok && syntax.GetToken() != nil {
			line = fmt.Sprintf(":%d", syntax.GetToken().Position.Line)
		}
		return nil, BadInput("file %s%s is not a list of settings; expected lines like listen: 127.0.0.1:8080", file, line)
	}
	return in, nil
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

// PrintSettings prints a heading and one line for each setting that was given, or nothing if all have their defaults.
func (a *App) PrintSettings(w io.Writer, all []Setting) {
	all = slices.DeleteFunc(slices.Clone(all), func(s Setting) bool { return s.Value == "" || s.Source == sourceDefault })
	if len(all) > 0 {
		fmt.Fprintln(w, a.Say("Settings that were given, and their sources:"))
	}
	nameWidth, valueWidth := 0, 0
	for _, s := range all {
		nameWidth = max(nameWidth, len(s.Name))
		valueWidth = max(valueWidth, len(s.Value))
	}
	for _, s := range all {
		fmt.Fprintf(w, "  %-*s  %-*s  %s\n", nameWidth, s.Name, valueWidth, s.Value, s.Source.In(a.Lang))
	}
}
