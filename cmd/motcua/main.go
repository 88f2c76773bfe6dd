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
		EN: "Track one-stop cases: who holds each, what they must do, and by when",
	},
	Setup: func(base *cli.App, root *cobra.Command) {
		a := &app{base}
		a.IsAbroad = func() bool { return !a.storeZone(root.Context()).IsVietnam() }
		root.Args, root.RunE = existingPaths, a.runWithoutVerb
		root.Example = "  motcua serve\n  motcua serve --demo\n  motcua today\n  motcua case list --overdue"
		root.AddCommand(
			auditCmd(a), backupCmd(a), restoreCmd(a), calendarCmd(a), caseCmd(a), catalogueCmd(a), clockCmd(a), epochCmd(a), demoCmd(a), districtCmd(a), logCmd(a),
			migrateCmd(a), notificationsCmd(a), overviewCmd(a), passwordCmd(a), procedureCmd(a), workLogCmd(a), reportCmd(a), serveCmd(a), todayCmd(a), tokenCmd(a), versionCmd(a), webhookCmd(a),
			languageTopic(a),
		)
	},
}

// app adds the helpers of this program to those that it shares with motcua-lab.
type app struct{ *cli.App }
