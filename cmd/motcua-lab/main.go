// Command motcua-lab measures motcua, for its developers. The verb simulate runs cities with planted misconduct and
// scores how much of it is found. The verb bench compares the engine's speed with the database's own ceiling.
//
//	motcua-lab simulate --score
//	motcua-lab bench --store postgres
//	motcua-lab bench --city 6000000 --program ./motcua
//
// It has the global flags and exit statuses of motcua.
//
// # Figures
//
// These were measured on 2 shared virtual cores (AMD EPYC), with Go 1.26 and PostgreSQL 15 on the same machine, and
// with 20 districts. The ceiling, 1, is the database writing the same rows for 16 callers, with one prepared statement
// and one commit per move. Rates on that machine vary by a factor of two from hour to hour, and ratios by a fifth.
//
//	callers         1     16     64    256
//	SQLite       0.85   1.98   2.35   3.67
//	PostgreSQL   0.22   0.92   1.19   1.70
//	aim          0.30   1.50   2.50   3.00
//
// With 256 callers that is 4,800 transitions per second on SQLite and 10,100 on PostgreSQL. One caller waits for the
// disk. Many callers on PostgreSQL are limited by the processor, most of which the server uses. Due takes 10 to 100 ns
// and Decide 1 to 3 µs. An XES log is read at 210,000 events per second.
//
// These figures are older than release 0.4.0. The others are in cmd/motcua/docs/reference/performance.md.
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
