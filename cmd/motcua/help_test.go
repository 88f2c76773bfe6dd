package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// allVerbs returns the arguments that name each verb and group of the program.
func allVerbs() (all [][]string) {
	root := &cobra.Command{}
	program.Setup(&cli.App{}, root)
	var walk func(c *cobra.Command, path []string)
	walk = func(c *cobra.Command, path []string) {
		all = append(all, path)
		for _, sub := range c.Commands() {
			walk(sub, slices.Concat(path, []string{sub.Name()}))
		}
	}
	walk(root, nil)
	return all
}

// The Vietnamese help names every argument and value in Vietnamese.
func TestPlaceholdersAreTranslated(t *testing.T) {
	syntax := regexp.MustCompile(`(?m)^Cách gọi:\n.*|^ +--\S+ \S+`)
	word, english := regexp.MustCompile(`[\pL-]+`), regexp.MustCompile(`^[A-Z]{3,}$|^(ID|TO)$`)
	seen := 0
	for _, verb := range allVerbs() {
		_, help, _ := run("", append(verb, "--help")...)
		for _, w := range word.FindAllString(strings.Join(syntax.FindAllString(help, -1), " "), -1) {
			if english.MatchString(w) {
				t.Errorf("%v: %s", verb, w)
			} else if w == "CÔNG-CHỨC" {
				seen++
			}
		}
	}
	if seen < 10 {
		t.Errorf("only %d flags take an officer", seen)
	}
}
