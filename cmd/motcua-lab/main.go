// Command motcua-lab measures motcua, for its developers. The verb simulate runs cities with planted misconduct and
// scores how much of it is found. The verb bench compares the engine's speed with the database's own ceiling.
//
//	motcua-lab simulate --score
//	motcua-lab bench --store postgres
//	motcua-lab bench --city 6000000 --program ./motcua
//
// It has the global flags and exit statuses of motcua.
//
// The measured figures are in cmd/motcua/docs/reference/performance.md.
package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
)

func main() {
	os.Exit(program.Run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Getenv))
}

var program = cli.Program{
	Name:  "motcua-lab",
	Short: i18n.T("Measure how much motcua detects and how fast it runs"),
	Setup: func(a *cli.App, root *cobra.Command) { root.AddCommand(simulateCmd(a), benchCmd(a)) },
}
