// Command motcua-lab measures motcua: simulate plays cities in which some
// people pass the buck and says how much of it is found, bench says how fast
// the engine is beside the store's own ceiling. It is for those who work on
// motcua; offices have no use for it.
//
//	motcua-lab simulate --score
//	motcua-lab bench --store postgres
//	motcua-lab bench --city 6000000 --steady 1m --program ./motcua
//
// It has the flags and exit statuses of motcua.
//
// # Figures
//
// On 2 shared virtual cores (AMD EPYC), Go 1.26, PostgreSQL 15 on the same machine;
// the ceiling, 1, is the server itself writing the same rows, one prepared statement
// and one commit each, over 16 connections. Over 20 districts the whole engine made
//
//	callers     1     16     64    256
//	ratio    0.31   0.99   1.48   1.82
//	aim      0.30   1.50   2.50   3.00
//
// 8,200 transitions a second at 256 callers. One caller waits for the disk; many use
// up both cores, two thirds of it in the server. SQLite commits 620 changes a second
// one by one and 6,800 in batches of 64. Due takes 10 to 50 ns, Decide 1.1 to 1.3 µs;
// 210,000 events of an XES log are read in a second.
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
