package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/motcua/motcua/engine/i18n"
)

// This file deals with commands, arguments and flags that were mistyped.

// checkCommand returns an error, with suggestions, if args name a command or help topic that does not exist. It runs
// before cobra, which handles a mistyped command badly: cobra complains about the flags that follow it, or prints the
// parent's help and succeeds.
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
		return nil // not expected, because Group sets Args on root; cobra would report the error itself
	}
	// The command exists if no word is left over, or if it has no subcommands and the remaining words are its
	// arguments.
	if !parent.HasSubCommands() || len(rest) == 0 {
		return nil
	}
	// A request for help takes no arguments, so any remaining word in it must be a mistyped command.
	if !wantsHelp && parent.ValidateArgs(rest) == nil {
		return nil // the words are arguments, such as the files that motcua takes without a command
	}
	return unknownCommandError(parent, rest[0])
}

// unknownCommandError returns the usage error for a word that is not a subcommand of parent. It suggests similarly
// spelled subcommands, and commands with that name one level down, such as "case open" for "open".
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

// commandWords returns the arguments that may name a command and its subcommands. It skips global flags and their
// values, and stops at any other flag. For example, "--db x.db case list --open" gives "case" and "list".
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

// explainArguments makes every command below parent answer a wrong number of arguments with its usage line.
func explainArguments(parent *cobra.Command) {
	for _, sub := range parent.Commands() {
		explainArguments(sub)
		if validate := sub.Args; validate != nil && !sub.HasSubCommands() {
			sub.Args = func(cmd *cobra.Command, args []string) error { return checkArguments(cmd, args, validate) }
		}
	}
}

func checkArguments(cmd *cobra.Command, args []string, validate cobra.PositionalArgs) error {
	err := validate(cmd, args)
	if err == nil {
		return nil
	}

	problem := i18n.T("an argument is missing")
	for i, arg := range args {
		if wasComplete := validate(cmd, args[:i]) == nil; wasComplete {
			problem = i18n.T("unexpected argument %q; put a value with spaces in quotes", arg)
		}
	}
	if explained, ok := errors.AsType[*ExitError](err); ok {
		problem = explained.Message
	}
	return BadInput("%v\nUsage: %v", problem, usageLine(cmd))
}

// suggestFlag rewrites cobra's error for an unknown long flag so that it suggests similarly spelled flags. Other errors
// are returned unchanged.
func suggestFlag(cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok || unknown.GetSpecifiedShortnames() != "" {
		return err
	}

	var known []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) { known = append(known, flag.Name) })

	typed := unknown.GetSpecifiedName()
	return withSuggestion(i18n.T("unknown flag: --%s", typed), nearNames("--", typed, known))
}

// nearNames returns the known names that the user may have meant to type. A name qualifies if it has a similar
// spelling, has the same letters in another order, starts with the typed text (of at least three bytes), or has that
// text as its last word. The prefix, such as "--", is prepended to each result.
func nearNames(prefix, typed string, known []string) (near []string) {
	letters := slices.Sorted(slices.Values([]rune(typed)))
	for _, name := range known {
		isShuffled := slices.Equal(letters, slices.Sorted(slices.Values([]rune(name))))
		isAbbreviated := len(typed) > 2 && (strings.HasPrefix(name, typed) || strings.HasSuffix(name, "-"+typed))
		if isShuffled || isAbbreviated || i18n.IsNear(typed, name) {
			near = append(near, prefix+name)
		}
	}
	return near
}

// withSuggestion returns a usage error that ends with "did you mean" and the given names, or with "see --help" if there
// are none.
func withSuggestion(message i18n.Text, meant []string) error {
	if len(meant) == 0 {
		return BadInput("%v; see --help", message)
	}
	return BadInput("%v; did you mean %v?", message, strings.Join(meant, ", "))
}
