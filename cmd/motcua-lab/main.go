// Command motcua-lab measures motcua, for its developers. The verb simulate runs cities with planted misconduct and
// scores how much of it is found. The verb bench compares the engine's speed with the database's own ceiling.
//
//	motcua-lab simulate --score
//	motcua-lab bench --store postgres
//	motcua-lab bench --city 6000000 --steady 1m --program ./motcua
//
// It has the global flags and exit statuses of motcua.
//
// # Figures
//
// These were measured on 2 shared virtual cores (AMD EPYC), with Go 1.26 and PostgreSQL 15 on the same machine, and
// with 20 districts. The ceiling, 1, is the server writing the same rows over 16 connections, with one prepared
// statement and one commit per move.
//
//	callers     1     16     64    256
//	ratio    0.31   0.99   1.48   1.82
//	aim      0.30   1.50   2.50   3.00
//
// With 256 callers that is 8,200 transitions per second. One caller waits for the disk; many use both cores fully, two
// thirds of that in the server. SQLite commits 620 changes per second one by one, and 6,800 in batches of 64. Due takes
// 10 to 50 ns and Decide 1.1 to 1.3 µs. An XES log is read at 210,000 events per second.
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
	Short: i18n.Text{VI: "Đo motcua: phát hiện được bao nhiêu, nhanh thế nào", EN: "Measures motcua: how much it finds, how fast it is"},
	Setup: func(a *cli.App, root *cobra.Command) { root.AddCommand(simulateCmd(a), benchCmd(a)) },
}
