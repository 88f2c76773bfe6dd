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
	Name:  "motcua",
	Short: i18n.T("A workflow engine for public administration"),
	Setup: func(base *cli.App, root *cobra.Command) {
		app := &app{base}
		app.IsAbroad = func() bool { return !app.storeZone(root.Context()).IsVietnam() }

		var showsVersion bool
		root.Args = cobra.NoArgs
		root.RunE = func(cmd *cobra.Command, _ []string) error {
			if showsVersion {
				return app.printVersion(cmd, nil)
			}
			return app.runWithoutSubcommand(cmd)
		}

		root.Long = app.Tr(`motcua is a workflow engine for public administration, with SLA deadlines in working time and a
tamper-evident audit trail.

Commands work directly on the database, so they show all data. Use --as to act as an officer, or to see
only what that officer may see. The language comes from --lang, MOTCUA_LANG or the locale; the default
is English, or Vietnamese on Windows.

The exit status is 0 on success, 1 if a command is refused or an audit or comparison fails, 2 for invalid
usage or input (including errors that procedure lint finds), and 3 if the database or the machine fails.`)
		root.Example = "  motcua serve\n  motcua serve --demo\n  motcua serve --demo permit.yaml\n  motcua case list --any-overdue"
		app.Flags(root).Add(&showsVersion, "--version", "flag::Print the version of motcua")

		cli.AddSection(root, app.Tr("Start"), serveCmd(app))
		cli.AddSection(root, app.Tr("Work"), caseCmd(app), clockCmd(app))
		cli.AddSection(root, app.Tr("Define"),
			procedureCmd(app), catalogueCmd(app), districtCmd(app), calendarCmd(app))
		cli.AddSection(root, app.Tr("Review"), reportCmd(app), auditCmd(app), eventLogCmd(app))
		cli.AddSection(root, app.Tr("Operate"),
			migrateCmd(app), backupCmd(app), restoreCmd(app), recoverCmd(app),
			officerCmd(app), tokenCmd(app), webhookCmd(app), versionCmd(app))
		root.AddCommand(demoCmd(app), languageTopic(app))

		app.addCompletions(root)
	},
}

// app extends [cli.App], which is shared with the program motcua-lab, with the methods that only motcua needs.
type app struct{ *cli.App }
