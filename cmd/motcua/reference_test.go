package main

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// The command reference says what the help says. release/build.sh makes a man page of each command's section.
func TestCommandReferencePageMatchesProgramsHelpText(t *testing.T) {
	fixClock(t) // the current year is the default of calendar new --from
	const file = "docs/reference/commands.md"
	var page strings.Builder
	page.WriteString("# Commands and flags\n\nThis page is generated from the program's help. `motcua COMMAND --help` prints the same text.\n")
	root := newRoot()
	describeCommand(&page, "##", root)
	for _, section := range append(root.Groups(), &cobra.Group{Title: "Other commands"}) {
		fmt.Fprintf(&page, "\n## %s\n", section.Title)
		for _, words := range allVerbs()[1:] {
			if top, _, _ := root.Find(words[:1]); top.GroupID == section.ID && !top.IsAdditionalHelpTopicCommand() {
				c, _, _ := root.Find(words)
				describeCommand(&page, "###", c)
			}
		}
	}
	if *update {
		must(t, os.WriteFile(file, []byte(page.String()), 0o644))
	}
	stored, err := os.ReadFile(file)
	must(t, err)
	if string(stored) != page.String() {
		t.Errorf("%s is out of date; run go test ./cmd/motcua -run TestCommandReference -update", file)
	}
}

func describeCommand(page *strings.Builder, heading string, c *cobra.Command) {
	part := func(title, text string) {
		if text != "" {
			fmt.Fprintf(page, "\n**%s**\n\n%s\n", title, strings.TrimSuffix(text, "\n"))
		}
	}
	usage := c.UseLine()
	if c.HasSubCommands() {
		usage = c.CommandPath() + " COMMAND"
	}
	fmt.Fprintf(page, "\n%s %s\n\n%s.\n\n```\n%s\n```\n", heading, c.CommandPath(), c.Short, usage)
	paragraphs := strings.Split(c.Long, "\n\n")
	for i, text := range paragraphs {
		paragraphs[i] = markCode(text)
		if isFile := strings.HasPrefix(text, "# "); isFile {
			paragraphs[i] = "```yaml\n" + text + "\n```"
		}
	}
	part("Description", strings.Join(paragraphs, "\n\n"))
	var commands strings.Builder
	for _, sub := range c.Commands() {
		if name := sub.CommandPath(); sub.IsAvailableCommand() && sub.Name() != "completion" {
			fmt.Fprintf(&commands, "- [%s](#%s): %s\n", name, strings.ReplaceAll(name, " ", "-"), sub.Short)
		}
	}
	part("Commands", commands.String())
	for _, group := range cli.GroupFlags(c.LocalFlags()) {
		var flags strings.Builder
		for _, f := range group.Flags {
			fmt.Fprintf(&flags, "- `%s`: %s\n", strings.TrimSpace("--"+f.Name+" "+cli.Placeholder(f)), markCode(cli.DescribeFlag(f, "en")))
		}
		part(cmp.Or(group.Heading, "Flags"), flags.String())
	}
	if c.Example != "" {
		part("Examples", "```\n"+strings.ReplaceAll(c.Example[2:], "\n  ", "\n")+"\n```")
	}
}

// codeWord matches the words of a help text that Markdown would change or link: flags, URLs and names with underscores.
var codeWord = regexp.MustCompile(`--[a-z]+(-[a-z]+)*|\w+://([^\s,;]*[^\s,;.)])?|\b\w+_\w*`)

func markCode(text string) string { return codeWord.ReplaceAllString(text, "`$0`") }
