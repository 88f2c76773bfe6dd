// Command motcua runs administrative procedures as state machines with deadlines in working time. It journals every
// move, and reports for any case who holds it, what they owe, by when, and how it got there.
//
//	motcua demo
//	motcua calendar due --rule working_days --n 3 --start 2026-11-20T16:00
//
// A verb parses flags, calls the engine and prints a view; it holds no rules. Files are named after their verbs. Verbs
// share session.go (opening the database), resolve.go (names to ids) and files.go (files and shipped names).
// Benchmarks and scored simulations are in motcua-lab.
//
// The exit status is 0 for success; 1 if a command was refused or overtaken, an audit failed, or findings exceed
// --fail-on; 2 for bad usage or input, including a faulty definition; and 3 if the store or the machine failed.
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
	Name: "motcua",
	Short: i18n.Text{
		VI: "Theo dõi hồ sơ một cửa: ai đang xử lý, việc phải làm, thời hạn",
		EN: "One-stop workflow engine: who holds a case, what they owe, by when",
	},
	Setup: func(base *cli.App, root *cobra.Command) {
		a := &app{base}
		root.Args, root.RunE = existingPaths, a.runWithoutVerb
		root.AddCommand(
			auditCmd(a), backupCmd(a), calendarCmd(a), caseCmd(a), catalogueCmd(a), demoCmd(a), districtCmd(a), logCmd(a), migrateCmd(a),
			passwordCmd(a), procedureCmd(a), productsCmd(a), reportCmd(a), serveCmd(a), todayCmd(a), tokenCmd(a), versionCmd(a),
		)
	},
}

// app adds the helpers of this program to those that it shares with motcua-lab.
type app struct{ *cli.App }
