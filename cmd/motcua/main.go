// Command motcua declares administrative procedures as state machines with
// deadlines in working time, journals every move, and says of any case who
// holds it, what they owe, by when, and how it got there.
//
// A verb parses flags, calls the engine and prints a view; rules live in the engine.
// Files are named after their verbs. What verbs share is in open.go (the database),
// files.go (files or shipped names) and meant.go (what people call things). Benchmarks
// and scored simulations are in motcua-lab.
//
//	motcua demo
//	motcua calendar due --rule working_days --n 3 --start 2026-11-20T16:00
//
// Exit status: 0 fine; 1 something is wrong (a command refused or overtaken,
// an audit failed, findings above --fail-on); 2 usage or bad input, a faulty
// definition included; 3 the store or the machine failed.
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
	Name:  "motcua",
	Short: i18n.Text{VI: "Theo dõi hồ sơ một cửa: ai đang xử lý, việc phải làm, thời hạn", EN: "One-stop workflow engine: who holds a case, what they owe, by when"},
	Setup: func(base *cli.App, root *cobra.Command) {
		a := &app{base}
		root.Args, root.RunE = existingPaths, a.runWithoutVerb
		root.AddCommand(
			auditCmd(a), backupCmd(a), calendarCmd(a), caseCmd(a), catalogueCmd(a), demoCmd(a), districtCmd(a), logCmd(a), migrateCmd(a),
			passwordCmd(a), procedureCmd(a), productsCmd(a), reportCmd(a), serveCmd(a), todayCmd(a), tokenCmd(a), versionCmd(a),
		)
	},
}

// app is what the verbs of this program share.
type app struct{ *cli.App }
