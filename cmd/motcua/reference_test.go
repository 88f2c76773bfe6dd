package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// The command reference is a map of the help, and has the global flags. Only the help and the man pages, which
// release/build.sh makes from it, describe each command.
func TestCommandReferencePageMatchesProgramsHelpText(t *testing.T) {
	const file = "docs/reference/commands.md"
	root := newRoot()
	var page strings.Builder
	page.WriteString("# Commands\n\nThis page is generated from the program's help. For a command's flags and examples, " +
		"run `motcua COMMAND --help`, or read its man page, such as `motcua-case-list`.\n\n")
	_, conventions, _ := strings.Cut(root.Long, "\n\n") // the first paragraph says what motcua is
	page.WriteString(markCode(conventions) + "\n")

	for _, section := range append(root.Groups(), &cobra.Group{Title: "Other commands"}) {
		fmt.Fprintf(&page, "\n## %s\n\n", section.Title)
		for _, c := range root.Commands() {
			if c.GroupID == section.ID && c.IsAvailableCommand() && c.Name() != "completion" {
				page.WriteString(summariseCommand(c))
			}
		}
	}

	page.WriteString("\n## Global flags\n\n")
	for _, group := range cli.GroupFlags(root.PersistentFlags()) {
		for _, f := range group.Flags {
			name := strings.TrimSpace("--" + f.Name + " " + cli.Placeholder(f))
			fmt.Fprintf(&page, "- `%s`: %s\n", name, markCode(cli.DescribeFlag(f, "en")))
		}
	}

	if *update {
		must(t, os.WriteFile(file, []byte(page.String()), 0o644))
	}
	if readGuide(t, file) != page.String() {
		t.Errorf("%s is out of date; run go test ./cmd/motcua -run TestCommandReference -update", file)
	}
}

// summariseCommand returns a list item with the purpose of c, and the names of its subcommands.
func summariseCommand(c *cobra.Command) string {
	var names []string
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			names = append(names, "`"+sub.Name()+"`")
		}
	}

	item := fmt.Sprintf("- **%s**: %s.", c.CommandPath(), c.Short)
	if len(names) > 0 {
		item += " Subcommands: " + strings.Join(names, ", ") + "."
	}
	return item + "\n"
}

// codeWord matches the words of a help text that Markdown would change or link: flags, URLs and names with underscores.
var codeWord = regexp.MustCompile(`--[a-z]+(-[a-z]+)*|\w+://([^\s,;]*[^\s,;.)])?|\b\w+_\w*`)

func markCode(text string) string { return codeWord.ReplaceAllString(text, "`$0`") }
