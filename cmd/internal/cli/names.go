package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/motcua/motcua/engine/i18n"
)

// This file deals with commands and flags that were mistyped.

// checkCommand refuses a command or help topic that does not exist, and names the one that was probably meant. Cobra
// would first complain about the flags that follow it, or print the help of its parent and succeed.
func checkCommand(root *cobra.Command, args []string) error {
	words := commandWords(root, args)
	if len(words) > 0 && strings.HasPrefix(words[0], cobra.ShellCompRequestCmd) {
		return nil
	}
	wantsHelp := slices.Contains(args, "--help") || slices.Contains(args, "-h")
	if len(words) > 0 && words[0] == "help" {
		words, wantsHelp = words[1:], true
	}
	c, rest, err := root.Find(words)
	switch {
	case err != nil, !c.HasSubCommands(), len(rest) == 0:
		return nil
	case !wantsHelp && c.ValidateArgs(rest) == nil:
		return nil
	}
	var known, withNoun []string
	for _, sub := range c.Commands() {
		known = append(known, sub.Name())
		if slices.ContainsFunc(sub.Commands(), func(verb *cobra.Command) bool { return verb.Name() == rest[0] }) {
			withNoun = append(withNoun, sub.Name()+" "+rest[0])
		}
	}
	message := i18n.T("unknown command %q for %q", rest[0], c.CommandPath())
	return withSuggestion(message, append(withNoun, nearNames("", rest[0], known)...))
}

// commandWords returns the arguments that may name a command: those before the first flag that is not global.
func commandWords(root *cobra.Command, args []string) (words []string) {
	for i := 0; i < len(args); i++ {
		name, _, hasValue := strings.Cut(strings.TrimPrefix(args[i], "--"), "=")
		switch global := root.PersistentFlags().Lookup(name); {
		case !strings.HasPrefix(args[i], "-"):
			words = append(words, args[i])
		case global == nil:
			return words
		case !hasValue && global.NoOptDefVal == "":
			i++
		}
	}
	return words
}

// suggestFlag adds the flag that was probably meant to the error for an unknown one.
func suggestFlag(c *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok || unknown.GetSpecifiedShortnames() != "" {
		return err
	}
	var known []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			known = append(known, f.Name)
		}
	})
	typed := unknown.GetSpecifiedName()
	return withSuggestion(i18n.T("unknown flag: --%s", typed), nearNames("--", typed, known))
}

// nearNames returns the known names that are close to the typed one or begin with it, each after the prefix.
func nearNames(prefix, typed string, known []string) (near []string) {
	letters := slices.Sorted(slices.Values([]rune(typed)))
	for _, name := range known {
		isShuffled := slices.Equal(letters, slices.Sorted(slices.Values([]rune(name))))
		if isShuffled || i18n.IsNear(typed, name) || len(typed) > 2 && strings.HasPrefix(name, typed) {
			near = append(near, prefix+name)
		}
	}
	return near
}

// withSuggestion returns a usage error that offers the names which may have been meant.
func withSuggestion(message i18n.Text, meant []string) error {
	if len(meant) == 0 {
		return BadInput("%v; see --help", message)
	}
	return BadInput("%v; did you mean %v?", message, strings.Join(meant, ", "))
}
