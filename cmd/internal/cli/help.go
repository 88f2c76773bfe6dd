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

// localiseHelp replaces cobra's English help, for root and all its commands, with help in the user's language.
func (a *App) localiseHelp(root *cobra.Command) {
	root.PersistentFlags().BoolP("help", "h", false, a.Say("Show help for the command"))
	root.SetUsageFunc(func(c *cobra.Command) error {
		_, err := fmt.Fprint(c.OutOrStderr(), a.usage(c))
		return err
	})
	root.SetHelpFunc(func(c *cobra.Command, _ []string) {
		fmt.Fprint(c.OutOrStdout(), strings.TrimRight(cmp.Or(c.Long, c.Short), "\n"), "\n")
		if !c.IsAdditionalHelpTopicCommand() {
			fmt.Fprint(c.OutOrStdout(), "\n", a.usage(c))
		}
	})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		switch c.Name() {
		case "help":
			c.Use, c.Long = "help [COMMAND]", ""
			c.Short = a.Say("Show help for a command")
		case "completion":
			c.Long = ""
			c.Short = a.Say("Generate a completion script for bash, zsh, fish or PowerShell")
			for _, shell := range c.Commands() {
				shell.Short = a.Say("Generate the completion script for ") + shell.Name()
				shell.Long = a.Say("Print the completion script for %s. Load it from the shell's start-up file.", shell.Name())
			}
		}
	}
}

func (a *App) usage(c *cobra.Command) string {
	p := render.NewPrinter(a.Lang)
	p.Line("%s", p.Say("Usage:"))
	if c.Runnable() {
		line := translatePlaceholders(c.UseLine()).In(a.Lang)
		if c.HasAvailableFlags() {
			line = strings.TrimSuffix(line, "[flags]") + p.Say("[flags]")
		}
		p.Line("  %s", line)
	}
	if c.HasAvailableSubCommands() {
		p.Line("  %s %s", c.CommandPath(), p.Say("[command]"))
	}
	if c.HasExample() {
		p.Line("\n%s\n%s", p.Say("Examples:"), c.Example)
	}
	if c.HasAvailableSubCommands() {
		rest := &cobra.Group{Title: p.Say("Commands")}
		if len(c.Groups()) > 0 {
			rest.Title = p.Say("Other commands")
		}
		for _, section := range append(c.Groups(), rest) {
			p.Line("\n%s:", section.Title)
			for _, sub := range c.Commands() {
				if sub.GroupID == section.ID && (sub.IsAvailableCommand() || sub.Name() == "help") {
					p.Line("  %-*s  %s", sub.NamePadding(), sub.Name(), sub.Short)
				}
			}
		}
	}
	for _, sub := range c.Commands() {
		if sub.IsAdditionalHelpTopicCommand() {
			p.Line("\n%s help %s\n  %s", c.CommandPath(), sub.Name(), sub.Short)
		}
	}
	if c.HasAvailableLocalFlags() {
		p.Line("\n%s", p.Say("Flags:"))
		printFlags(p, c.LocalFlags())
	}
	if c.HasAvailableInheritedFlags() {
		p.Line("\n%s", p.Say("Global flags:"))
		printFlags(p, c.InheritedFlags())
	}
	if c.HasAvailableSubCommands() {
		p.Line("\n%s", p.Say("Use \"%s [command] --help\" for more information about a command.", c.CommandPath()))
	}
	return p.String()
}

func printFlags(p *render.Printer, set *pflag.FlagSet) {
	var rows [][]string
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		name := "    --" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", --" + f.Name
		}
		name += " " + translatePlaceholders(Placeholder(f)).In(p.Lang)
		rows = append(rows, []string{strings.TrimRight(name, " "), DescribeFlag(f, p.Lang)})
	})
	p.Table("  ", 2, rows...)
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

// placeholders translates the names of arguments and of the values of flags.
var placeholders = map[string]i18n.Msg{
	"ADDRESS":   "placeholder::ADDRESS",
	"BASE":      "placeholder::BASE",
	"CASE":      "placeholder::CASE",
	"CLOCK":     "placeholder::CLOCK",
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
	"TASK":      "placeholder::TASK",
	"TEXT":      "placeholder::TEXT",
	"TIME":      "placeholder::TIME",
	"TO":        "placeholder::TO",
	"UNIT":      "placeholder::UNIT",
	"URL":       "placeholder::URL",
	"VALUE":     "placeholder::VALUE",
	"VERSION":   "placeholder::VERSION",
	"YEAR":      "placeholder::YEAR",
	"ZONE":      "placeholder::ZONE",
}

var upperCaseWord = regexp.MustCompile(`[A-Z]+`)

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

// cobraErrors has a message for each error of cobra and pflag. $1, $2 and $3 stand for the groups of the pattern.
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
	{regexp.MustCompile(`^accepts (\d+) arg\(s\), received (\d+)`), "accepts $1 arg(s), received $2"},
	{regexp.MustCompile(`^requires at least (\d+) arg\(s\), only received (\d+)`), "requires at least $1 arg(s), only received $2"},
	{regexp.MustCompile(`^accepts at most (\d+) arg\(s\), received (\d+)`), "accepts at most $1 arg(s), received $2"},
	{regexp.MustCompile(`^accepts between (\d+) and (\d+) arg\(s\), received (\d+)`), "accepts between $1 and $2 arg(s), received $3"},
	{regexp.MustCompile(`^required flag\(s\) (.*) not set`), "required flag(s) $1 not set"},
	{regexp.MustCompile(`^if any flags in the group \[.*\] are set none of the others can be; \[(.*)\] were all set`), "these flags cannot be used together: $1"},
	{regexp.MustCompile(`^if any flags in the group \[(.*)\] are set they must all be set; missing \[(.*)\]`), "the flags $1 must be used together; missing $2"},
	{regexp.MustCompile(`^at least one of the flags in the group \[(.*)\] is required`), "at least one of the flags $1 is required"},
}

// goDetail matches the detail that strconv and time append to an error, which means nothing to a user.
var goDetail = regexp.MustCompile(`(?s): (strconv|time)[.:].*`)

// argumentCount matches the most arguments that a command accepts, and how many it got.
var argumentCount = regexp.MustCompile(`^accepts .*(\d) arg\(s\), received (\d)$`)

// translateUsageError returns an error of cobra or pflag in every language. Without a translation it keeps
// the library's own words, which may give a reason that the message lacks.
func translateUsageError(err error) i18n.Text {
	problem := i18n.Compose(func(in func(i18n.Text) string) string {
		for _, c := range cobraErrors {
			translation := in(i18n.T(c.msg))
			if translation != string(c.msg) && c.pattern.MatchString(err.Error()) {
				return c.pattern.ReplaceAllString(err.Error(), translation)
			}
		}
		return goDetail.ReplaceAllString(err.Error(), "")
	})
	hint := i18n.T("see --help")
	if m := argumentCount.FindStringSubmatch(err.Error()); m != nil && m[2] > m[1] {
		hint = i18n.T("put a value with spaces in quotes, or see --help")
	}
	return i18n.T("%s; %s", problem, hint)
}
