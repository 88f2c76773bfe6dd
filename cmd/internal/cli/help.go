package cli

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

// localiseHelp replaces cobra's English help with help in the user's language, for root and all its subcommands. It
// also translates the descriptions of cobra's built-in help and completion commands.
func (a *App) localiseHelp(root *cobra.Command) {
	root.PersistentFlags().BoolP("help", "h", false, a.Tr("Show help for the command"))
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		_, err := fmt.Fprint(cmd.OutOrStderr(), a.usage(cmd))
		return err
	})
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		fmt.Fprint(cmd.OutOrStdout(), strings.TrimRight(cmp.Or(cmd.Long, cmd.Short), "\n"), "\n")
		if !cmd.IsAdditionalHelpTopicCommand() { // a help topic cannot be run, so it has no usage
			fmt.Fprint(cmd.OutOrStdout(), "\n", a.usage(cmd))
		}
	})

	// Add cobra's built-in commands now. Cobra would add them only in Execute, too late to translate them. Clear their
	// English Long text, so that the help shows the translated Short.
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		switch cmd.Name() {
		case "help":
			cmd.Use = "help [COMMAND]"
			cmd.Long = ""
			cmd.Short = a.Tr("Show help for a command")
		case "completion":
			cmd.Long = ""
			cmd.Short = a.Tr("Generate a completion script for bash, zsh, fish or PowerShell")
			for _, shell := range cmd.Commands() {
				shell.Short = a.Tr("Generate the completion script for ") + shell.Name()
				shell.Long = a.Tr("Print the completion script for %s. Load it from the shell's start-up file.", shell.Name())
			}
		}
	}
}

// usage returns the part of a command's help that follows its description: the syntax, examples, subcommands and flags,
// in the user's language.
func (a *App) usage(cmd *cobra.Command) string {
	out := render.NewPrinter(a.Lang)
	out.Line("%s", out.Tr("Usage:"))
	if cmd.Runnable() { // false for cobra's "completion", which only has subcommands
		out.Line("  %s", usageLine(cmd).In(a.Lang))
	}
	if cmd.HasAvailableSubCommands() {
		out.Line("  %s %s", cmd.CommandPath(), out.Tr("[command]"))
	}

	if cmd.HasExample() {
		out.Line("\n%s\n%s", out.Tr("Examples:"), cmd.Example)
	}

	if cmd.HasAvailableSubCommands() {
		printSubcommands(out, cmd)
	}
	// Cobra does not count help topics as available commands, so printSubcommands has not listed them.
	for _, sub := range cmd.Commands() {
		if sub.IsAdditionalHelpTopicCommand() {
			out.Line("\n%s help %s\n  %s", cmd.CommandPath(), sub.Name(), sub.Short)
		}
	}

	printFlags(out, out.Tr("Flags:"), cmd.LocalFlags())
	printFlags(out, out.Tr("Global flags:"), cmd.InheritedFlags())

	if cmd.HasAvailableSubCommands() {
		out.Line("\n%s", out.Tr("Use \"%s [command] --help\" for more information about a command.", cmd.CommandPath()))
	}
	return out.String()
}

// usageLine returns the syntax of cmd, such as "motcua case show CASE [flags]".
func usageLine(cmd *cobra.Command) i18n.Text {
	syntax := translatePlaceholders(strings.TrimSuffix(cmd.UseLine(), " [flags]"))
	if !cmd.HasAvailableFlags() {
		return syntax
	}
	return i18n.Join([]i18n.Text{syntax, i18n.T("[flags]")}, " ")
}

// printSubcommands prints the subcommands of cmd for its help, grouped by section. Subcommands without a section come
// last.
func printSubcommands(out *render.Printer, cmd *cobra.Command) {
	rest := &cobra.Group{Title: out.Tr("Commands")}
	if len(cmd.Groups()) > 0 {
		rest.Title = out.Tr("Other commands")
	}

	for _, section := range append(cmd.Groups(), rest) {
		out.Line("\n%s:", section.Title)
		for _, sub := range cmd.Commands() {
			isListed := sub.IsAvailableCommand() || sub.Name() == "help" // cobra does not count help as available
			if sub.GroupID == section.ID && isListed {
				out.Line("  %-*s  %s", sub.NamePadding(), sub.Name(), sub.Short)
			}
		}
	}
}

// printFlags prints a table of flags for the help, grouped by heading. The title is the heading for flags that were
// declared without one.
func printFlags(out *render.Printer, title string, set *pflag.FlagSet) {
	for _, group := range GroupFlags(set) {
		if group.Heading == "" {
			out.Line("\n%s", title)
		} else {
			out.Line("\n%s:", group.Heading)
		}

		var rows [][]string
		for _, flag := range group.Flags {
			name := "    --" + flag.Name
			if flag.Shorthand != "" {
				name = "-" + flag.Shorthand + ", --" + flag.Name
			}
			name += " " + translatePlaceholders(Placeholder(flag)).In(out.Lang)
			rows = append(rows, []string{strings.TrimRight(name, " "), DescribeFlag(flag, out.Lang)})
		}
		out.Table("  ", 2, rows...)
	}
}

// DescribeFlag returns the description of a flag for the help, with its default and whether it is required.
func DescribeFlag(f *pflag.Flag, lang i18n.Lang) string {
	switch {
	case f.Annotations[cobra.BashCompOneRequiredFlag] != nil:
		return i18n.T("%s (required)", f.Usage).In(lang)
	case slices.Contains([]string{"", "0", "false", "[]", "0s"}, f.DefValue):
		return f.Usage
	}
	return i18n.T("%s (default: %s)", f.Usage, f.DefValue).In(lang)
}

// placeholders maps the upper-case placeholders in usage lines, such as FILE in "--out FILE", to their translatable
// messages.
var placeholders = map[string]i18n.Msg{
	"ADDRESS":   "placeholder::ADDRESS",
	"AMOUNT":    "placeholder::AMOUNT",
	"CASE":      "placeholder::CASE",
	"CODE":      "placeholder::CODE",
	"COLUMN":    "placeholder::COLUMN",
	"COMMAND":   "placeholder::COMMAND",
	"CURSOR":    "placeholder::CURSOR",
	"DATABASE":  "placeholder::DATABASE",
	"DATE":      "placeholder::DATE",
	"DIGEST":    "placeholder::DIGEST",
	"DISTRICT":  "placeholder::DISTRICT",
	"DOCUMENT":  "placeholder::DOCUMENT",
	"DURATION":  "placeholder::DURATION",
	"ENTRY":     "placeholder::ENTRY",
	"ETAG":      "placeholder::ETAG",
	"EVENT":     "placeholder::EVENT",
	"FIELD":     "placeholder::FIELD",
	"FILE":      "placeholder::FILE",
	"FINDING":   "placeholder::FINDING",
	"FOLDER":    "placeholder::FOLDER",
	"FORMAT":    "placeholder::FORMAT",
	"FROM":      "placeholder::FROM",
	"HEADING":   "placeholder::HEADING",
	"HOST":      "placeholder::HOST",
	"ID":        "placeholder::ID",
	"INDICATOR": "placeholder::INDICATOR",
	"KEY":       "placeholder::KEY",
	"KIND":      "placeholder::KIND",
	"LEVEL":     "placeholder::LEVEL",
	"MEANING":   "placeholder::MEANING",
	"MONTH":     "placeholder::MONTH",
	"NAME":      "placeholder::NAME",
	"NEW":       "placeholder::NEW",
	"NUMBER":    "placeholder::NUMBER",
	"OFFICER":   "placeholder::OFFICER",
	"OFFSET":    "placeholder::OFFSET",
	"OLD":       "placeholder::OLD",
	"ORDER":     "placeholder::ORDER",
	"OTHER":     "placeholder::OTHER",
	"OUTCOME":   "placeholder::OUTCOME",
	"PORT":      "placeholder::PORT",
	"PERIOD":    "placeholder::PERIOD",
	"PROCEDURE": "placeholder::PROCEDURE",
	"ROLE":      "placeholder::ROLE",
	"RULE":      "placeholder::RULE",
	"SECRET":    "placeholder::SECRET",
	"STATE":     "placeholder::STATE",
	"STATUS":    "placeholder::STATUS",
	"STEP":      "placeholder::STEP",
	"TASK":      "placeholder::TASK",
	"TEXT":      "placeholder::TEXT",
	"TIME":      "placeholder::TIME",
	"TIMER":     "placeholder::TIMER",
	"TO":        "placeholder::TO",
	"UNIT":      "placeholder::UNIT",
	"URL":       "placeholder::URL",
	"VALUE":     "placeholder::VALUE",
	"VERSION":   "placeholder::VERSION",
	"YEAR":      "placeholder::YEAR",
	"ZONE":      "placeholder::ZONE",
}

var upperCaseWord = regexp.MustCompile(`[A-Z]+`)

// translatePlaceholders translates the known upper-case words in a usage line, such as FILE in "--out FILE".
func translatePlaceholders(usage string) i18n.Text {
	return i18n.Compose(func(in func(i18n.Text) string) string {
		return upperCaseWord.ReplaceAllStringFunc(usage, func(word string) string {
			if msg, ok := placeholders[word]; ok {
				return in(i18n.T(msg))
			}
			return word
		})
	})
}

// cobraErrors maps the English usage errors of cobra and pflag to translatable messages. In a message, $1, $2 and $3
// stand for the pattern's capture groups.
var cobraErrors = []struct {
	pattern *regexp.Regexp
	msg     i18n.Msg
}{
	{regexp.MustCompile(`^unknown command (".*?") for "(.*?)"`), "unknown command $1 for \"$2\""},
	{regexp.MustCompile(`^unknown flag: (.*)`), "unknown flag: $1"},
	{regexp.MustCompile(`^unknown shorthand flag: '(.*)' in .*`), "unknown flag: -$1"},
	{regexp.MustCompile(`^flag needs an argument: (?:'.*' in )?(.*)`), "flag needs an argument: $1"},
	{regexp.MustCompile(`(?s)^invalid argument (".*") for "(.*)" flag: .*`), "invalid argument $1 for \"$2\" flag"},
	{regexp.MustCompile(`^bad flag syntax: (.*)`), "bad flag syntax: $1"},
	{regexp.MustCompile(`^required flag\(s\) (.*) not set`), "required flag(s) $1 not set"},
	{regexp.MustCompile(`^if any flags in the group \[.*\] are set none of the others can be; \[(.*)\] were all set`), "these flags cannot be used together: $1"},
	{regexp.MustCompile(`^if any flags in the group \[(.*)\] are set they must all be set; missing \[(.*)\]`), "the flags $1 must be used together; missing $2"},
	{regexp.MustCompile(`^at least one of the flags in the group \[(.*)\] is required`), "at least one of the flags $1 is required"},
}

// goDetail matches the technical part of an error message from package strconv or package time. That part means nothing
// to a user.
var goDetail = regexp.MustCompile(`(?s): (strconv|time)[.:].*`)

// translateUsageError turns a usage error from cobra or pflag into a translated message that ends with the hint
// "see --help". In English, or if no translation matches, it keeps the library's wording, which can be more specific.
// Go's own details, such as "strconv.ParseInt: …", are removed.
func translateUsageError(err error) i18n.Text {
	problem := i18n.Compose(func(in func(i18n.Text) string) string {
		for _, known := range cobraErrors {
			translation := in(i18n.T(known.msg))
			isTranslated := translation != string(known.msg) // false in English, for example
			if isTranslated && known.pattern.MatchString(err.Error()) {
				return known.pattern.ReplaceAllString(err.Error(), translation)
			}
		}
		return goDetail.ReplaceAllString(err.Error(), "")
	})
	return i18n.T("%v; see --help", problem)
}
