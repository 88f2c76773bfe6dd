// Command motcua-lab is a tool for motcua's developers that measures the engine's accuracy and speed.
//
// The simulate subcommand simulates a city in which some officers misbehave, for example by passing cases back and
// forth. It then scores how much of that misconduct the engine detects. The bench subcommand compares the engine's
// throughput with that of the bare database.
//
//	motcua-lab simulate --score
//	motcua-lab bench --store postgres
//	motcua-lab bench --reads samples --program ./motcua
//
// motcua-lab has the same global flags and exit statuses as motcua.
//
// Benchmark results are published in cmd/motcua/docs/reference/performance.md.
package main

import (
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
)

func main() {
	os.Exit(program.Run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Getenv, time.Now))
}

var program = cli.Program{
	Name:  "motcua-lab",
	Short: i18n.T("Measure how much motcua detects and how fast it runs"),
	Setup: func(a *cli.App, root *cobra.Command) { root.AddCommand(simulateCmd(a), benchCmd(a)) },
}
