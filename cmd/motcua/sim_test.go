package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Each command has an action in the simulation, or a reason why it has none.
func TestEveryCommandHasSimulationActionOrExemption(t *testing.T) {
	const table = "../internal/sim/testdata/operations.txt"
	text, err := os.ReadFile(table)
	if err != nil {
		t.Fatal(err)
	}
	var listed, commands []string
	for _, m := range regexp.MustCompile(`(?m)(?:^|, )motcua ([a-z -]+)`).FindAllStringSubmatch(string(text), -1) {
		listed = append(listed, m[1])
	}
	root := newRoot()
	for _, words := range allVerbs() {
		if c, _, _ := root.Find(words); c.Runnable() && !c.HasSubCommands() {
			commands = append(commands, strings.Join(words, " "))
		}
	}
	for _, name := range commands {
		if !slices.Contains(listed, name) {
			t.Errorf("motcua %s is not in the simulation; give it an action or an exemption in %s", name, table)
		}
	}
	for _, name := range listed {
		if !slices.Contains(commands, name) {
			t.Errorf("motcua %s does not exist; remove it from %s", name, table)
		}
	}
}
