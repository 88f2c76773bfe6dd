package cli

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine/i18n"
)

// Every usage error is translated. A new version of cobra may change its wording.
func TestUsageErrorsAreTranslated(t *testing.T) {
	verb := func(a *App) *cobra.Command {
		c := &cobra.Command{Use: "verb", Args: cobra.RangeArgs(1, 2), Run: func(*cobra.Command, []string) {}}
		c.Flags().IntP("number", "n", 0, "")
		c.Flags().Bool("one", false, "")
		c.Flags().Bool("two", false, "")
		c.Flags().Bool("three", false, "")
		c.MarkFlagsMutuallyExclusive("one", "two")
		c.MarkFlagsRequiredTogether("two", "three")
		c.MarkFlagsOneRequired("one", "two")
		for name, args := range map[string]cobra.PositionalArgs{"exact": cobra.ExactArgs(1), "least": cobra.MinimumNArgs(1), "most": cobra.MaximumNArgs(0)} {
			c.AddCommand(&cobra.Command{Use: name, Args: args, Run: c.Run})
		}
		return c
	}
	for _, line := range []string{
		"nothing", "verb x --what", "verb x -y", "verb x -n", "verb x --number", "verb x --number=y", "verb x --=",
		"verb exact", "verb least", "verb most x",
		"verb x --one --two", "verb x --two", "verb x",
	} {
		a := &App{Lang: i18n.VI, Out: io.Discard, Err: io.Discard, Getenv: func(string) string { return "" }}
		root := Program{Name: "program", Setup: func(a *App, root *cobra.Command) { root.AddCommand(verb(a)) }}.Command(a)
		root.SetArgs(strings.Fields(line))
		err := root.Execute()
		if err == nil {
			t.Errorf("%q is accepted", line)
			continue
		}
		_, message := classify(err)
		for _, word := range []string{"flag", "arg", "unknown", "required", "group", "command"} {
			if strings.Contains(message.VI, word) {
				t.Errorf("Vietnamese error of %q = %q, want it without the English %q", line, message.VI, word)
			}
		}
	}
}
