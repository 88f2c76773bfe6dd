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

// checkCommand refuses a command or help topic that does not exist, and suggests similar ones, if any. Cobra would
// first complain about the flags that follow it, or print the help of its parent and succeed.
func checkCommand(root *cobra.Command, args []string) error {
	words := commandWords(root, args)
	if len(words) > 0 && strings.HasPrefix(words[0], cobra.ShellCompRequestCmd) {
		return nil // the shell asks for completions of an unfinished line
	}

	wantsHelp := slices.Contains(args, "--help") || slices.Contains(args, "-h")
	if len(words) > 0 && words[0] == "help" { // the words after it name the command or topic that must exist
		words = words[1:]
		wantsHelp = true
	}

	parent, rest, err := root.Find(words)
	if err != nil {
		return nil // Find fails only for a root without Args, which Group sets; cobra would report the error itself
	}
	// Either no word is left over, or the command has no commands below it and the rest are its arguments.
	if !parent.HasSubCommands() || len(rest) == 0 {
		return nil
	}
	// A request for help takes no arguments, so there a word that is left over must be a mistyped command.
	if !wantsHelp && parent.ValidateArgs(rest) == nil {
		return nil // the words are arguments, such as the files that motcua takes without a command
	}
	return unknownCommandError(parent, rest[0])
}

// unknownCommandError refuses a word that names no command of parent. It suggests similar names, and the commands that
// have the word as their verb, such as "case open" for "open".
func unknownCommandError(parent *cobra.Command, typed string) error {
	isTyped := func(verb *cobra.Command) bool { return verb.Name() == typed }
	var known, withNoun []string
	for _, sub := range parent.Commands() {
		known = append(known, sub.Name())
		if slices.ContainsFunc(sub.Commands(), isTyped) {
			withNoun = append(withNoun, sub.Name()+" "+typed)
		}
	}

	message := i18n.T("unknown command %q for %q", typed, parent.CommandPath())
	return withSuggestion(message, append(withNoun, nearNames("", typed, known)...))
}

// commandWords returns the arguments that may name a command: those before the first flag that is not global.
func commandWords(root *cobra.Command, args []string) (words []string) {
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			words = append(words, args[i])
			continue
		}

		name, _, hasValue := strings.Cut(strings.TrimPrefix(args[i], "--"), "=")
		global := root.PersistentFlags().Lookup(name)
		if global == nil {
			return words
		}
		if needsValue := global.NoOptDefVal == ""; needsValue && !hasValue {
			i++ // the next argument is the value
		}
	}
	return words
}

// suggestFlag adds the flag that was probably meant to the error for an unknown one.
func suggestFlag(cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok || unknown.GetSpecifiedShortnames() != "" {
		return err
	}

	var known []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden {
			known = append(known, flag.Name)
		}
	})

	typed := unknown.GetSpecifiedName()
	return withSuggestion(i18n.T("unknown flag: --%s", typed), nearNames("--", typed, known))
}

// nearNames returns the known names that are close to the typed one, have the same letters, or begin with it if it has
// three bytes or more. Each follows the prefix.
func nearNames(prefix, typed string, known []string) (near []string) {
	letters := slices.Sorted(slices.Values([]rune(typed)))
	for _, name := range known {
		isShuffled := slices.Equal(letters, slices.Sorted(slices.Values([]rune(name))))
		isAbbreviated := len(typed) > 2 && strings.HasPrefix(name, typed)
		if isShuffled || isAbbreviated || i18n.IsNear(typed, name) {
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
