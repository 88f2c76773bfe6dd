package main

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
)

// newRoot returns the program's commands, with their help in English.
func newRoot() *cobra.Command {
	return program.Command(&cli.App{Now: shiftedNow, Lang: i18n.EN, Getenv: func(string) string { return "" }})
}

// allVerbs returns the arguments that name each command and group of the program, except those that cobra adds.
func allVerbs() (all [][]string) {
	var walk func(c *cobra.Command, path []string)
	walk = func(c *cobra.Command, path []string) {
		all = append(all, path)
		for _, sub := range c.Commands() {
			if sub.Name() != "help" && sub.Name() != "completion" {
				walk(sub, slices.Concat(path, []string{sub.Name()}))
			}
		}
	}
	walk(newRoot(), nil)
	return all
}

// The Vietnamese help names every argument and value in Vietnamese.
func TestHelpPlaceholdersAreTranslated(t *testing.T) {
	syntax := regexp.MustCompile(`(?m)^Cách dùng:\n.*|^ +--\S+ \S+`)
	word, english := regexp.MustCompile(`[\pL-]+`), regexp.MustCompile(`^[A-Z]{3,}$|^(ID|TO)$`)
	seen := 0
	for _, verb := range allVerbs() {
		_, help, _ := run("", append(verb, "--help")...)
		for _, w := range word.FindAllString(strings.Join(syntax.FindAllString(help, -1), " "), -1) {
			if english.MatchString(w) {
				t.Errorf("Vietnamese help of %v has the English placeholder %s", verb, w)
			} else if w == "CÁN-BỘ" {
				seen++
			}
		}
	}
	if seen < 10 {
		t.Errorf("only %d flags take an officer", seen)
	}
}

// Every example in the help names a verb, and gives it flags and arguments that it accepts.
func TestHelpExamplesUseValidFlagsAndArguments(t *testing.T) {
	argument := regexp.MustCompile(`(?:[^\s"]|"[^"]*")+`)
	examples := regexp.MustCompile(`(?m)^  motcua ([^|<>\n]*)`)
	count := 0
	for _, verb := range allVerbs() {
		c, _, err := newRoot().Find(verb)
		must(t, err)
		for _, example := range examples.FindAllStringSubmatch(c.Example, -1) {
			count++
			c, args, err := newRoot().Find(argument.FindAllString(example[1], -1))
			must(t, err)
			err = c.ParseFlags(args)
			if err := errors.Join(err, c.ValidateArgs(c.Flags().Args()), c.ValidateRequiredFlags(), c.ValidateFlagGroups()); err != nil {
				t.Errorf("the example %q is refused: %v", example[0], err)
			}
		}
	}
	if count < 50 {
		t.Errorf("only %d examples were read", count)
	}
}

func TestCaseListHelpShowsEverydayFlagsFirst(t *testing.T) {
	_, help, _ := runEnglish("", "case", "list", "--help")
	_, rest, _ := strings.Cut(help, "\nFlags:\n")
	everyday, _, _ := strings.Cut(rest, "\n\n")
	if !strings.HasPrefix(strings.TrimSpace(everyday), "--mine") || strings.Count(everyday, "\n") > 15 {
		t.Errorf("the first flags are not a short list that begins with --mine:\n%s", everyday)
	}

	for _, next := range []string{
		"Filter by status:", "--state ", "Filter by lateness:", "--missed-in", "Filter by date:", "--due-from",
		"--received-in", "--sample", "Global flags:",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, next); !found {
			t.Fatalf("%q is missing or out of order in:\n%s", next, help)
		}
	}
}

func TestHelpDividesLongListsOfFlagsIntoGroups(t *testing.T) {
	const longest = 15
	root := newRoot()
	for _, words := range allVerbs() {
		c, _, err := root.Find(words)
		must(t, err)
		for _, group := range cli.GroupFlags(c.LocalFlags()) {
			if len(group.Flags) > longest {
				t.Errorf("%s lists %d flags under %q, want at most %d", c.CommandPath(), len(group.Flags), group.Heading, longest)
			}
		}
	}
}
